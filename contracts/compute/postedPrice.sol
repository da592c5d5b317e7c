// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BPS, mulDivDown, mulDivUp} from "../units.sol";
import {Pricing} from "./IComputeMarket.sol";

/// @dev The posted price after an hour in which `soldCount` of `gpuCount` GPUs were sold. It rounds up.
///
///   price′ = price × (1 + step × (utilization − target) ÷ max(target, 1 − target)), between floor and cap
///
/// Both directions have the same slope, so the price rests where the mean utilization is the target.
function nextPriceAssets(
    uint256 priceAssets,
    uint256 soldCount,
    uint256 gpuCount,
    uint256 floorAssets,
    Pricing memory pricing
) pure returns (uint256) {
    // A price has 72 bits and each other factor at most 16, and a step is less than the price.
    unchecked {
        (uint256 sold, uint256 wanted) = (soldCount * BPS, gpuCount * pricing.targetBps);
        uint256 range = gpuCount * Math.max(pricing.targetBps, BPS - pricing.targetBps) * BPS;
        if (sold > wanted) priceAssets += mulDivUp(priceAssets, (sold - wanted) * pricing.stepBps, range);
        if (sold < wanted) priceAssets -= mulDivDown(priceAssets, (wanted - sold) * pricing.stepBps, range);
    }
    return Math.min(pricing.capAssets, Math.max(floorAssets, priceAssets));
}
