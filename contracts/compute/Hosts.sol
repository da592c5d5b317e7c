// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Book, ComputeBook, MAX_KEY_BYTE_COUNT, Series} from "./ComputeBook.sol";
import {Bastion, Hosting, IComputeMarket, SaleStatus} from "./IComputeMarket.sol";
import {Prices} from "./Prices.sol";

/// @title Keeps what the hand-over of a series needs: its hosts and their marks, its bastion, its buyers and its pause.
/// @notice All of it belongs to the lot's present operator. Runs as a linked library, on the market's own book.
library Hosts {
    uint256 private constant MAX_ENDPOINT_BYTE_COUNT = 255;

    /// @notice See `ComputeMarket.issueHosted`. The caller has just issued the series.
    function host(Book storage book, uint256 seriesId, Hosting calldata hosting) external {
        Series storage series = book.known(seriesId);
        require(hosting.hostGpuCount != 0, IComputeMarket.Compute_PartOfHost(series.terms.gpuCount, 0));
        (series.hostGpuCount, series.hasBuyerList) = (hosting.hostGpuCount, hosting.hasBuyerList);
        series.requireHosts(series.terms.gpuCount);
        series.requireHosts(series.terms.forward.gpuCount);
        emit IComputeMarket.SeriesHosted(seriesId, hosting.hostGpuCount, hosting.hasBuyerList);
        _setBastion(series, seriesId, hosting.bastion);
        if (hosting.buyers.length != 0) setBuyers(book, seriesId, hosting.buyers, true);
    }

    /// @notice See `ComputeMarket.setBastion`.
    function setBastion(Book storage book, uint256 seriesId, Bastion calldata bastion) external {
        Series storage series = _operated(book, seriesId);
        require(series.hostGpuCount != 0, IComputeMarket.Compute_NotHosted(seriesId));
        _setBastion(series, seriesId, bastion);
        Prices.refresh(book, series, seriesId);
    }

    /// @notice See `ComputeMarket.setBuyers`.
    function setBuyers(Book storage book, uint256 seriesId, address[] calldata buyers, bool isListed) public {
        Series storage series = _operated(book, seriesId);
        require(series.hasBuyerList, IComputeMarket.Compute_NoBuyerList(seriesId));
        for (uint256 i; i < buyers.length; ++i) series.isListed[buyers[i]] = isListed;
        emit IComputeMarket.BuyersSet(seriesId, buyers, isListed);
    }

    /// @notice See `ComputeMarket.pause`.
    function pause(Book storage book, uint256 seriesId) external {
        Series storage series = book.known(seriesId);
        book.requireProvider(series);
        if (series.isPaused) return;
        series.isPaused = true;
        emit IComputeMarket.SalesPaused(seriesId, msg.sender);
        Prices.update(book, series, seriesId);
        Prices.record(series, seriesId, false);
    }

    /// @notice See `ComputeMarket.resume`.
    function resume(Book storage book, uint256 seriesId) external {
        Series storage series = _operated(book, seriesId);
        if (!series.isPaused) return;
        series.isPaused = false;
        emit IComputeMarket.SalesResumed(seriesId);
        Prices.refresh(book, series, seriesId);
    }

    /// @notice See `ComputeMarket.markDevices`.
    function markDevices(
        Book storage book,
        uint256 seriesId,
        uint256 firstDeviceIndex,
        uint256 gpuCount,
        bool isOutOfService
    ) external {
        Series storage series = _operated(book, seriesId);
        series.requireGpus(gpuCount, 1, series.terms.gpuCount);
        (uint256 firstIndex, uint256 hostGpuCount) = (series.terms.firstDeviceIndex, Math.max(series.hostGpuCount, 1));
        uint256 untilIndex = firstIndex + series.terms.gpuCount;
        require(
            firstIndex <= firstDeviceIndex &&
                firstDeviceIndex + gpuCount <= untilIndex &&
                (firstDeviceIndex - firstIndex) % hostGpuCount == 0,
            IComputeMarket.Compute_OtherDevices(firstIndex, untilIndex - 1, hostGpuCount)
        );
        Prices.update(book, series, seriesId);
        _mark(series, firstDeviceIndex - firstIndex, gpuCount, isOutOfService);
        emit IComputeMarket.DevicesMarked(seriesId, firstDeviceIndex, gpuCount, isOutOfService);
    }

    /// @notice See `ComputeMarket.saleOf`.
    function saleOf(Book storage book, uint256 seriesId) external view returns (SaleStatus memory s) {
        Series storage series = book.known(seriesId);
        (s.operator, s.daemon, s.isHosted) = (series.operator, series.daemon, series.hostGpuCount != 0);
        s.hostGpuCount = s.isHosted ? series.hostGpuCount : 1;
        (s.hasBuyerList, s.isPaused) = (series.hasBuyerList, series.isPaused);
        (s.isRecordedOpen, s.isOpen) = (!series.isClosed, Prices.isOpen(seriesId));
    }

    function _mark(Series storage series, uint256 firstPlace, uint256 gpuCount, bool isOutOfService) private {
        uint16 changedCount;
        for (uint256 place = firstPlace; place < firstPlace + gpuCount; ++place) {
            (uint256 bits, uint256 bit) = (series.marks[place >> 8], 1 << (place & 0xff));
            if ((bits & bit != 0) == isOutOfService) continue;
            series.marks[place >> 8] = bits ^ bit;
            ++changedCount;
        }
        if (isOutOfService) series.markedCount += changedCount;
        else series.markedCount -= changedCount;
    }

    function _setBastion(Series storage series, uint256 seriesId, Bastion calldata bastion) private {
        (uint256 endpointByteCount, uint256 keyByteCount) = (
            bytes(bastion.endpoint).length,
            bytes(bastion.hostKey).length
        );
        require(
            endpointByteCount != 0 &&
                endpointByteCount <= MAX_ENDPOINT_BYTE_COUNT &&
                keyByteCount != 0 &&
                keyByteCount <= MAX_KEY_BYTE_COUNT,
            IComputeMarket.Compute_BadBastion(endpointByteCount, keyByteCount)
        );
        (series.bastionOperator, series.daemon) = (msg.sender, bastion.daemon);
        emit IComputeMarket.BastionSet(seriesId, msg.sender, bastion);
    }

    function _operated(Book storage book, uint256 seriesId) private view returns (Series storage series) {
        series = book.known(seriesId);
        ComputeBook.requireCaller(book.operatorOf(series));
    }
}
