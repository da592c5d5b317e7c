// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {MockToken} from "../../contracts/mocks/MockToken.sol";

/// A token with switchable faults that stands for a class, and for the facility that pays it in `asset`.
contract ClassPaper is MockToken(6) {
    address public immutable facility = address(this);
    address public immutable asset;

    constructor(address asset_) {
        asset = asset_;
    }
}
