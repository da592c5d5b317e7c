// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// How the sales of a series change at the start of an hour.
struct Step {
    int32 spotCount;
    int32 usedCount;
    int128 spotAssets;
    int32 returnedCount;
}

/// The sales of a series over its window. Only changes are stored, so a purchase costs the same for an hour as for a
/// week. An edge is an hour at which a right, an allocation, a window of maintenance or a proven hour
/// begins or ends.
struct Sales {
    uint256[3] edges;
    mapping(uint256 hourIndex => Step) steps;
}

/// A place in the sales: an hour, and what is sold in the hour before it.
struct Cursor {
    uint16 hourIndex;
    uint32 spotCount; // GPUs sold on the spot
    uint32 usedCount; // GPUs in allocations, however they were sold
    uint128 spotAssets; // paid on the spot for one hour
    uint32 returnedCount; // GPUs of the auction that stops have returned to the spot sale
}

/// @title Writes and walks the sales of a series. No step may be written before the hour of a cursor that is kept.
library Timeline {
    function add(Sales storage sales, uint256 fromIndex, uint256 untilIndex, Step memory step) internal {
        _shift(sales, fromIndex, step);
        _shift(sales, untilIndex, Step(-step.spotCount, -step.usedCount, -step.spotAssets, -step.returnedCount));
    }

    function mark(uint256[3] storage bits, uint256 hourIndex) internal {
        bits[hourIndex >> 8] |= 1 << (hourIndex & 0xff);
    }

    function isMarked(uint256[3] storage bits, uint256 hourIndex) internal view returns (bool) {
        return (bits[hourIndex >> 8] >> (hourIndex & 0xff)) & 1 != 0;
    }

    /// @dev Moves a cursor to the next edge, or to `untilIndex` if that comes first. Returns the number of hours that
    /// it passed. The cursor then says what is sold in each of them.
    function advance(
        Sales storage sales,
        Cursor memory cursor,
        uint256 untilIndex
    ) internal view returns (uint256 hourCount) {
        uint256 index = cursor.hourIndex;
        if (isMarked(sales.edges, index)) {
            Step memory step = sales.steps[index];
            cursor.spotCount = uint32(int32(cursor.spotCount) + step.spotCount);
            cursor.usedCount = uint32(int32(cursor.usedCount) + step.usedCount);
            cursor.spotAssets = uint128(int128(cursor.spotAssets) + step.spotAssets);
            cursor.returnedCount = uint32(int32(cursor.returnedCount) + step.returnedCount);
        }
        index = _nextEdge(sales, index + 1, untilIndex);
        hourCount = index - cursor.hourIndex;
        cursor.hourIndex = uint16(index);
    }

    /// @dev Moves a cursor on to an hour.
    function skip(Sales storage sales, Cursor memory cursor, uint256 hourIndex) internal view {
        while (cursor.hourIndex < hourIndex) advance(sales, cursor, hourIndex);
    }

    /// @dev The first edge from an hour on, or `untilIndex` if that comes first. Each word of edges is read once.
    function _nextEdge(Sales storage sales, uint256 index, uint256 untilIndex) private view returns (uint256) {
        while (index < untilIndex) {
            uint256 bits = sales.edges[index >> 8] >> (index & 0xff);
            if (bits & 1 != 0) return index;
            // Subtracting 1 flips the lowest bit that is set, and all below it.
            if (bits != 0) return Math.min(untilIndex, index + Math.log2(bits ^ (bits - 1)));
            index = (index | 0xff) + 1;
        }
        return untilIndex;
    }

    function _shift(Sales storage sales, uint256 hourIndex, Step memory by) private {
        Step memory step = sales.steps[hourIndex];
        sales.steps[hourIndex] = Step(
            step.spotCount + by.spotCount,
            step.usedCount + by.usedCount,
            step.spotAssets + by.spotAssets,
            step.returnedCount + by.returnedCount
        );
        mark(sales.edges, hourIndex);
    }
}
