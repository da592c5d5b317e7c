// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// The ERC-1155 id of a right says all that it is, so a right needs no storage but its balances:
//
//   bits 255–96  the first 160 bits of the hash of the series' terms
//   bits  95–84  its first hour, counted from the start of the window
//   bits  83–72  the hour after its last
//   bits  71–0   the price that was paid for a GPU-hour; 0: the clearing price of the series' auction
//
// The id of a series is that of the right which its auction sells: the whole window, at the clearing price.

struct Right {
    uint160 seriesKey;
    uint256 fromIndex;
    uint256 untilIndex;
    uint256 priceAssets;
}

uint256 constant HOUR_MASK = 0xfff;

function rightOf(uint256 rightId) pure returns (Right memory) {
    return Right(keyOf(rightId), (rightId >> 84) & HOUR_MASK, (rightId >> 72) & HOUR_MASK, uint72(rightId));
}

function idOf(Right memory right) pure returns (uint256) {
    return (uint256(right.seriesKey) << 96) | (right.fromIndex << 84) | (right.untilIndex << 72) | right.priceAssets;
}

function keyOf(uint256 rightId) pure returns (uint160) {
    return uint160(rightId >> 96);
}

/// @dev The number of a right's hours, which is the number of units that make one GPU. It is 1 for an id that no right
/// can have.
function hourCountOf(uint256 rightId) pure returns (uint256) {
    (uint256 fromIndex, uint256 untilIndex) = ((rightId >> 84) & HOUR_MASK, (rightId >> 72) & HOUR_MASK);
    unchecked {
        return untilIndex > fromIndex ? untilIndex - fromIndex : 1;
    }
}
