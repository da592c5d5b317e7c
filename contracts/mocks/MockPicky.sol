// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {MockToken} from "./MockToken.sol";

/// @title A settlement token that refuses a new allowance while some of the old one is left, as USDT does.
contract MockPicky is MockToken {
    error MockPicky_Allowance(uint256 leftUnits, uint256 askedUnits);

    constructor(uint8 decimals_) MockToken(decimals_) {}

    function approve(address spender, uint256 units) public override returns (bool) {
        uint256 leftUnits = allowance(msg.sender, spender);
        require(leftUnits == 0 || units == 0, MockPicky_Allowance(leftUnits, units));
        return super.approve(spender, units);
    }
}
