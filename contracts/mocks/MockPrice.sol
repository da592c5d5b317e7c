// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IShareFacts} from "../credit/Loan.sol";
import {IPrice} from "../valuation/IPrice.sol";

/// @title A price source whose price and facts a test sets.
contract MockPrice is IPrice, IShareFacts {
    uint256 public aliveAt;
    bool public isEnding;
    uint256 private _price;
    bool private _isKnown;

    error MockPrice_None();

    function set(uint256 price_, bool isKnown) external {
        (_price, _isKnown) = (price_, isKnown);
    }

    function setAlive(uint256 aliveAt_) external {
        aliveAt = aliveAt_;
    }

    function setEnding(bool isEnding_) external {
        isEnding = isEnding_;
    }

    function price() external view returns (uint256) {
        require(_isKnown, MockPrice_None());
        return _price;
    }
}
