// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {EPOCH_SEC, LotId} from "../units.sol";
import {AHEAD_HOUR_COUNT, Book, ComputeBook, Series} from "./ComputeBook.sol";
import {Allocation, IComputeMarket} from "./IComputeMarket.sol";
import {Right, rightOf} from "./rights.sol";
import {Cursor, Sales, Step, Timeline} from "./Timeline.sol";

/// @title Turns rights into allocations, and names their devices.
/// @notice Devices are named from the next hour on, and never further ahead. So a device that is free in that hour is
/// free in all later ones: each allocation keeps the same devices to its end, and nobody can scatter allocations so
/// that another finds none. Runs as a linked library, on the market's own book.
library Allocations {
    using Timeline for Sales;

    /// @notice See `ComputeMarket.allocate`. The caller has burnt the right, or has not minted it.
    function allocate(
        Book storage book,
        Allocation memory allocation,
        string memory accessKey
    ) external returns (uint256 allocationId) {
        (Series storage series, uint256 seriesId) = book.seriesOf(allocation.rightId);
        ComputeBook.requireGpus(allocation.gpuCount, 1, series.terms.gpuCount);
        Right memory left = _leftOf(series, allocation.rightId);
        _use(series, left, allocation.gpuCount);
        allocationId = ++book.allocationCount;
        book.allocations[allocationId] = allocation;
        (uint256 fromAt, uint256 untilAt) = (series.timeOf(left.fromIndex), series.timeOf(left.untilIndex));
        emit IComputeMarket.Allocated(allocationId, seriesId, allocation, fromAt, untilAt, accessKey);
        if (left.fromIndex == series.nextIndex()) assign(book, allocationId);
    }

    /// @notice See `ComputeMarket.assign`.
    function assign(Book storage book, uint256 allocationId) public {
        Allocation storage allocation = book.allocations[allocationId];
        require(
            allocation.gpuCount != 0 && !allocation.isAssigned,
            IComputeMarket.Compute_AllocationNotOpen(allocationId)
        );
        (Series storage series, ) = book.seriesOf(allocation.rightId);
        Right memory left = _leftOf(series, allocation.rightId);
        uint256 fromAt = series.timeOf(left.fromIndex);
        require(left.fromIndex == series.nextIndex(), IComputeMarket.Compute_TooEarly(fromAt - EPOCH_SEC));

        allocation.isAssigned = true;
        uint32[] memory deviceIndexes = new uint32[](allocation.gpuCount);
        uint256 place;
        // Enough devices are free, because no more GPUs are sold for an hour than the series has.
        for (uint256 i; i < deviceIndexes.length; ++i) {
            while (series.busyUntilIndexes[place] > left.fromIndex) ++place;
            series.busyUntilIndexes[place] = uint16(left.untilIndex);
            deviceIndexes[i] = series.terms.firstDeviceIndex + uint32(place++);
        }
        emit IComputeMarket.DevicesAssigned(allocationId, fromAt, series.timeOf(left.untilIndex), deviceIndexes);
    }

    /// @notice See `ILotHours.soldGpuCount`.
    function soldGpuCount(Book storage book, LotId lotId, uint256 hourAt) external view returns (uint256 gpuCount) {
        uint160[] storage keys = book.lots[lotId].seriesKeys;
        for (uint256 i; i < keys.length; ++i) {
            Series storage series = book.series[keys[i]];
            Cursor memory cursor = series.settled;
            if (hourAt < series.timeOf(cursor.hourIndex) || hourAt >= series.timeOf(series.endIndex)) continue;
            series.sales.skip(cursor, (hourAt - series.terms.fromAt) / EPOCH_SEC + 1);
            gpuCount += cursor.spotCount + series.forwardCount;
        }
    }

    /// @notice See `ILotHours.mostSoldGpuCount`.
    function mostSoldGpuCount(
        Book storage book,
        LotId lotId,
        uint256[2] memory timesAt,
        bool isCurtailment
    ) external view returns (uint256 gpuCount) {
        uint256[] memory soldCounts = new uint256[]((timesAt[1] - timesAt[0]) / EPOCH_SEC);
        uint160[] storage keys = book.lots[lotId].seriesKeys;
        for (uint256 i; i < keys.length; ++i) {
            Series storage series = book.series[keys[i]];
            if (!isCurtailment || series.terms.service.flexibilityBps == 0) _addSold(series, timesAt[0], soldCounts);
        }
        for (uint256 i; i < soldCounts.length; ++i) gpuCount = Math.max(gpuCount, soldCounts[i]);
    }

    /// @dev Adds what a series has sold to the counts of the hours from `fromAt` on. Each spot sale moves the price's
    /// cursor, so none lies further ahead of it than hours are for sale.
    function _addSold(Series storage series, uint256 fromAt, uint256[] memory soldCounts) private view {
        Cursor memory cursor = series.priced;
        uint256 horizonIndex = cursor.hourIndex + AHEAD_HOUR_COUNT;
        uint256 forwardCount = series.isAuctionOpen ? series.terms.forward.gpuCount : series.forwardCount;
        for (uint256 i; i < soldCounts.length; ++i) {
            uint256 hourAt = fromAt + i * EPOCH_SEC;
            if (hourAt < series.terms.fromAt || hourAt >= series.timeOf(series.endIndex)) continue;
            uint256 index = (hourAt - series.terms.fromAt) / EPOCH_SEC;
            if (index < horizonIndex) series.sales.skip(cursor, index + 1);
            soldCounts[i] += forwardCount + (index < horizonIndex ? cursor.spotCount : 0);
        }
    }

    function _use(Series storage series, Right memory right, uint32 gpuCount) private {
        series.sales.add(right.fromIndex, right.untilIndex, Step(0, int32(gpuCount), 0));
        uint32 usedUnits = uint32(right.untilIndex - right.fromIndex) * gpuCount;
        series.supply.heldUnits -= usedUnits;
        series.supply.usedUnits += usedUnits;
    }

    /// @dev The hours of a right that have not begun and were not taken back. Reverts if there is none.
    function _leftOf(Series storage series, uint256 rightId) private view returns (Right memory left) {
        left = rightOf(rightId);
        left.fromIndex = Math.max(left.fromIndex, series.nextIndex());
        left.untilIndex = Math.min(left.untilIndex, series.endIndex);
        require(
            left.fromIndex < left.untilIndex,
            IComputeMarket.Compute_TooLate(series.timeOf(left.untilIndex) - EPOCH_SEC)
        );
    }
}
