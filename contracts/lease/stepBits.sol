// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BPS} from "../units.sol";

// Reads the word of a rent's steps, which `RentSteps` describes.

uint256 constant STEP_BITS = 24;

/// @dev A period's part of the base rent, and the period in which the next step begins: the greatest number if
/// none does.
function stepAt(uint256 stepBits, uint256 periodIndex) pure returns (uint256 rentBps, uint256 nextIndex) {
    for (rentBps = BPS; stepBits != 0; stepBits >>= STEP_BITS) {
        unchecked {
            nextIndex = uint8(stepBits >> 16) - 1;
        }
        if (nextIndex > periodIndex) return (rentBps, nextIndex);
        rentBps = uint16(stepBits);
    }
    nextIndex = type(uint256).max;
}

/// @dev The mean part of the base rent over a term, rounded down.
function meanStepBps(uint256 stepBits, uint256 periodCount) pure returns (uint256) {
    uint256 sumBps;
    for (uint256 i = 0; i < periodCount;) {
        (uint256 rentBps, uint256 nextIndex) = stepAt(stepBits, i);
        sumBps += rentBps * (Math.min(nextIndex, periodCount) - i);
        i = nextIndex;
    }
    return sumBps / periodCount;
}
