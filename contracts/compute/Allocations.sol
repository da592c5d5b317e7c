// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {EPOCH_SEC, LotId} from "../units.sol";
import {AHEAD_HOUR_COUNT, Book, ComputeBook, Series, Use} from "./ComputeBook.sol";
import {Allocation, IComputeMarket} from "./IComputeMarket.sol";
import {Right, keyOf, rightOf} from "./rights.sol";
import {Cursor, Sales, Step, Timeline} from "./Timeline.sol";

/// @title Turns rights into allocations, and names their devices.
/// @notice Devices are named from the next hour on, and never further ahead. So a device that is free in that hour is
/// free in all later ones: each allocation keeps the same devices to its end, and nobody can scatter allocations so
/// that another finds none. An extension keeps that true, because it follows its allocation without a gap.
/// Runs as a linked library, on the market's own book.
library Allocations {
    using Timeline for Sales;

    /// @notice See `ComputeMarket.allocate`. The caller has burnt the right, or has not minted it.
    function allocate(
        Book storage book,
        Allocation memory allocation,
        string memory accessKey
    ) external returns (uint256 allocationId) {
        bool isDue;
        (allocationId, isDue) = _add(book, allocation, accessKey);
        if (isDue) assign(book, allocationId);
    }

    /// @notice See `ComputeMarket.extend`. The caller burns the right.
    function extend(
        Book storage book,
        uint256 allocationId,
        uint256 rightId,
        string memory accessKey
    ) external returns (uint256 nextId) {
        (Allocation storage allocation, Series storage series, ) = book.running(allocationId);
        ComputeBook.requireCaller(allocation.user);
        require(allocation.isAssigned, IComputeMarket.Compute_NotAssigned(allocationId));
        uint256 fromIndex = rightOf(allocation.rightId).untilIndex;
        require(
            keyOf(rightId) == keyOf(allocation.rightId) && rightOf(rightId).fromIndex == fromIndex,
            IComputeMarket.Compute_NotFollowing(rightId, series.timeOf(fromIndex))
        );
        (nextId, ) = _add(book, Allocation(rightId, msg.sender, allocation.gpuCount, false, false), accessKey);
        book.uses[allocationId].nextId = uint64(nextId);
        emit IComputeMarket.Extended(allocationId, nextId);
        uint256[] memory places = book.placesOf(allocationId);
        uint256[] memory marks = _marksOf(series);
        for (uint256 i; i < places.length; ++i) {
            require(series.busyUntilIndexes[places[i]] <= fromIndex, IComputeMarket.Compute_DevicesTaken(allocationId));
            require(!_has(marks, places[i]), IComputeMarket.Compute_OutOfService(allocationId));
        }
        _give(book, series, nextId, places);
    }

    /// @notice See `ComputeMarket.assign`.
    function assign(Book storage book, uint256 allocationId) public {
        Allocation storage allocation = book.allocations[allocationId];
        require(
            allocation.gpuCount != 0 && !allocation.isAssigned && !book.uses[allocationId].isStopped,
            IComputeMarket.Compute_AllocationNotOpen(allocationId)
        );
        (Series storage series, ) = book.seriesOf(allocation.rightId);
        uint256 fromIndex = _leftOf(series, allocation.rightId).fromIndex;
        uint256 earliestAt = series.timeOf(fromIndex) - EPOCH_SEC;
        require(block.timestamp >= earliestAt, IComputeMarket.Compute_TooEarly(earliestAt));
        _give(book, series, allocationId, _freePlaces(series, fromIndex, allocation.gpuCount));
    }

    /// @notice See `ILotHours.soldGpuCount`.
    function soldGpuCount(Book storage book, LotId lotId, uint256 hourAt) external view returns (uint256 gpuCount) {
        uint160[] storage keys = book.lots[lotId].seriesKeys;
        for (uint256 i; i < keys.length; ++i) {
            Series storage series = book.series[keys[i]];
            Cursor memory cursor = series.settled;
            if (hourAt < series.timeOf(cursor.hourIndex) || hourAt >= series.timeOf(series.endIndex)) continue;
            series.sales.skip(cursor, (hourAt - series.terms.fromAt) / EPOCH_SEC + 1);
            gpuCount += cursor.spotCount + series.forwardCountAt(cursor);
        }
    }

    /// @notice See `ILotHours.mostSoldGpuCount`.
    function mostSoldGpuCount(
        Book storage book,
        LotId lotId,
        uint256[2] memory timesAt,
        bool isCurtailment
    ) external view returns (uint256 gpuCount) {
        // Voided hours count as sold until the lot's bar ends.
        if (timesAt[0] < book.barredUntilAt(lotId)) return book.registry.lot(lotId).gpuCount;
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
            soldCounts[i] += forwardCount;
            if (index >= horizonIndex) continue;
            series.sales.skip(cursor, index + 1);
            soldCounts[i] = soldCounts[i] + cursor.spotCount - cursor.returnedCount;
        }
    }

    /// @dev Stores an allocation, and returns whether it begins with the next hour.
    function _add(
        Book storage book,
        Allocation memory allocation,
        string memory accessKey
    ) private returns (uint256 allocationId, bool) {
        (Series storage series, uint256 seriesId) = book.seriesOf(allocation.rightId);
        series.requireGpus(allocation.gpuCount, 1, series.terms.gpuCount);
        Right memory left = _leftOf(series, allocation.rightId);
        _use(series, left, allocation.gpuCount);
        allocationId = ++book.allocationCount;
        book.allocations[allocationId] = allocation;
        (uint256 fromAt, uint256 untilAt) = (series.timeOf(left.fromIndex), series.timeOf(left.untilIndex));
        emit IComputeMarket.Allocated(allocationId, seriesId, allocation, fromAt, untilAt, accessKey);
        return (allocationId, fromAt <= block.timestamp + EPOCH_SEC);
    }

    /// @dev Gives an allocation the devices at these places, which are in ascending order.
    function _give(Book storage book, Series storage series, uint256 allocationId, uint256[] memory places) private {
        Right memory left = _leftOf(series, book.allocations[allocationId].rightId);
        book.allocations[allocationId].isAssigned = true;
        Use storage use = book.uses[allocationId];
        use.assignedIndex = uint16(left.fromIndex);
        uint32[] memory deviceIndexes = new uint32[](places.length);
        uint32 firstDeviceIndex = series.terms.firstDeviceIndex;
        for (uint256 i; i < places.length;) {
            // The bits of a word are stored together, so that the largest allocation fits into a transaction.
            uint256 wordIndex = places[i] >> 8;
            uint256 bits;
            for (; i < places.length; ++i) {
                uint256 place = places[i];
                if (place >> 8 != wordIndex) break;
                series.busyUntilIndexes[place] = uint16(left.untilIndex);
                bits |= 1 << (place & 0xff);
                deviceIndexes[i] = firstDeviceIndex + uint32(place);
            }
            use.places[wordIndex] = bits;
        }
        (uint256 fromAt, uint256 untilAt) = (series.timeOf(left.fromIndex), series.timeOf(left.untilIndex));
        emit IComputeMarket.DevicesAssigned(allocationId, fromAt, untilAt, deviceIndexes);
    }

    /// @dev The first devices that are free in the next hour. There are enough, because no more GPUs are sold for an
    /// hour than the series has. A hosted series takes those first that are idle now: they can be opened at once, and
    /// the others stay free for an extension. Marked devices come last, so that no holder can choose a dead one.
    function _freePlaces(
        Series storage series,
        uint256 fromIndex,
        uint256 gpuCount
    ) private view returns (uint256[] memory places) {
        uint256[] memory marks = _marksOf(series);
        uint256 placeCount = series.terms.gpuCount;
        uint256 busyCount = gpuCount; // the most that may be taken of those which are in use until the next hour
        if (series.hostGpuCount != 0) {
            for (uint256 place; place < placeCount && busyCount != 0; place += series.hostGpuCount) {
                if (series.busyUntilIndexes[place] < fromIndex && !_has(marks, place)) busyCount -= series.hostGpuCount;
            }
        }
        places = new uint256[](gpuCount);
        uint256 count;
        for (uint256 place; place < placeCount; ++place) {
            if (_has(marks, place)) continue;
            uint256 busyUntilIndex = series.busyUntilIndexes[place];
            if (busyUntilIndex > fromIndex || (busyUntilIndex == fromIndex && busyCount == 0)) continue;
            places[count] = place;
            // Neither count can pass its bound: both were just compared with it.
            unchecked {
                if (busyUntilIndex == fromIndex) --busyCount;
                if (++count == gpuCount) return places;
            }
        }
        _addMarked(series, fromIndex, places, count);
    }

    /// @dev Fills up places, of which `count` are taken, with the last marked devices that are free. The order stays.
    function _addMarked(Series storage series, uint256 fromIndex, uint256[] memory places, uint256 count) private view {
        uint256[] memory marks = _marksOf(series);
        uint256 place = series.terms.gpuCount;
        // An index that passed zero would be out of its array's bounds, which reverts.
        unchecked {
            for (uint256 i = places.length; i > count;) {
                if (!_has(marks, --place) || series.busyUntilIndexes[place] > fromIndex) continue;
                while (count != 0 && places[count - 1] > place) places[--i] = places[--count];
                places[--i] = place;
            }
        }
    }

    function _marksOf(Series storage series) private view returns (uint256[] memory marks) {
        marks = new uint256[](Math.ceilDiv(series.terms.gpuCount, 256));
        for (uint256 i; i < marks.length; ++i) marks[i] = series.marks[i];
    }

    function _has(uint256[] memory marks, uint256 place) private pure returns (bool) {
        return (marks[place >> 8] >> (place & 0xff)) & 1 != 0;
    }

    function _use(Series storage series, Right memory right, uint32 gpuCount) private {
        series.sales.add(right.fromIndex, right.untilIndex, Step(0, int32(gpuCount), 0, 0));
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
