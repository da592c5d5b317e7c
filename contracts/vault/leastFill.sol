// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {BPS} from "../units.sol";

// Each step of a batch allows a fill at one more hundredth below the entry value.
uint256 constant STEP_BPS = 100;

/// @dev The least exit value at which a batch is filled: the entry value less the discount and the batch's steps,
/// rounded up. An operator can lower an exit value, so redeemers get time to cancel before it becomes their price.
function leastFillAssets(uint256 entryAssets, uint256 maxDiscountBps, uint256 stepCount) pure returns (uint256) {
    uint256 offBps = maxDiscountBps + stepCount * STEP_BPS;
    return offBps < BPS ? (entryAssets * (BPS - offBps) + BPS - 1) / BPS : 0;
}

/// @dev The fewest steps after which `exitAssets` reach `leastFillAssets`. The entry value is above 0.
function neededStepCount(uint256 exitAssets, uint256 entryAssets, uint256 maxDiscountBps) pure returns (uint256) {
    uint256 reachedBps = (exitAssets * BPS) / entryAssets + maxDiscountBps;
    return reachedBps < BPS ? (BPS - reachedBps + STEP_BPS - 1) / STEP_BPS : 0;
}
