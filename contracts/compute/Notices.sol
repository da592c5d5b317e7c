// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {EPOCH_SEC, LotId, WAD} from "../units.sol";
import {Book, ComputeBook, EXACT_SCALE, LotHours, Series} from "./ComputeBook.sol";
import {DayResult, IComputeMarket, MaintenanceReason, Service, Shortfall, Supply} from "./IComputeMarket.sol";
import {Income} from "./Income.sol";
import {Prices} from "./Prices.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title Takes hours out of a series ahead of time: for maintenance, by the operator's notice, or because the lot no
/// longer backs them.
/// @notice Runs as a linked library, on the market's own book.
library Notices {
    using Timeline for Sales;
    using Timeline for uint256[3];

    /// The sales of the hours that are taken out.
    struct Retired {
        uint256 firstSoldAt; // 0: none is sold
        uint256 soldUnits;
        uint256 assets;
        uint256 forwardAssets; // the part of that for the auction's rights
    }

    uint256 private constant MAINTENANCE_NOTICE_SEC = 1 days;
    // The time to have a lot attested again, after a board was swapped or an auditor withdrew its word.
    uint256 private constant CURE_SEC = 7 days;
    // A doubt is forgotten this long after its cure ended, so that it cannot be kept for a later swap.
    uint256 private constant VOID_SEC = 2 days;

    // Nothing reverts with it. It stays because the library's ABI is shipped, and older markets do.
    error Compute_Firm(uint256 seriesId);

    /// @notice See `ComputeMarket.announce`.
    function announce(
        Book storage book,
        uint256 seriesId,
        uint256 fromAt,
        uint256 untilAt,
        MaintenanceReason reason
    ) external {
        Series storage series = _own(book, seriesId);
        Service storage service = series.terms.service;
        require(
            series.maintenanceCount < service.maintenanceCount,
            IComputeMarket.Compute_NoMaintenanceLeft(seriesId, service.maintenanceCount)
        );
        _requireNotice(fromAt, MAINTENANCE_NOTICE_SEC);
        uint256 fromIndex = series.indexOf(fromAt, 0, series.endIndex);
        uint256 lastIndex = Math.min(series.endIndex, fromIndex + service.maintenanceSec / EPOCH_SEC);
        uint256 untilIndex = series.indexOf(untilAt, fromIndex + 1, lastIndex);

        ++series.maintenanceCount;
        series.sales.edges.mark(fromIndex);
        series.sales.edges.mark(untilIndex);
        for (uint256 i = fromIndex; i < untilIndex; ++i) series.maintenance.mark(i);
        emit IComputeMarket.MaintenanceAnnounced(seriesId, fromAt, untilAt, reason);
    }

    /// @notice See `ComputeMarket.reclaim`.
    function reclaim(Book storage book, uint256 seriesId, uint256 endAt) external {
        Series storage series = _own(book, seriesId);
        uint256 endIndex = series.indexOf(endAt, series.nextIndex(), series.endIndex);
        uint256 firstSoldAt = _end(book, seriesId, endIndex, false);
        if (firstSoldAt != 0) _requireNotice(firstSoldAt, series.terms.service.noticeSec);
    }

    /// @notice See `ComputeMarket.doubt`.
    function doubt(Book storage book, uint256 seriesId) external {
        Series storage series = book.known(seriesId);
        bool isBacked = book.isBacked(series);
        if (isBacked) {
            require(series.doubtedAt != 0, IComputeMarket.Compute_NoDoubt(seriesId));
        } else {
            uint256 forgottenAt = series.doubtedAt + CURE_SEC + VOID_SEC;
            require(block.timestamp >= forgottenAt, IComputeMarket.Compute_TooEarly(forgottenAt));
        }
        series.doubtedAt = isBacked ? 0 : uint64(block.timestamp);
        emit IComputeMarket.Doubted(seriesId, series.doubtedAt);
        Prices.refresh(book, series, seriesId);
    }

    /// @notice See `ComputeMarket.declareVoid`.
    function declareVoid(Book storage book, uint256 seriesId) external {
        Series storage series = book.known(seriesId);
        LotId lotId = series.terms.lotId;
        // A lot can be moved home and abroad again in one transaction, so a doubt about its country could never stand.
        bool isAbroad = book.registry.country(lotId) != series.terms.country;
        bool isForeclosed = book.leases.foreclosureCount(lotId) != series.foreclosureCount;
        if (!isAbroad && !isForeclosed && !book.registry.isRetired(lotId) && !book.registry.isFrozen(lotId)) {
            uint256 curedAt = series.doubtedAt + CURE_SEC;
            require(
                !book.isBacked(series) && block.timestamp < curedAt + VOID_SEC,
                IComputeMarket.Compute_NoDoubt(seriesId)
            );
            require(block.timestamp >= curedAt, IComputeMarket.Compute_TooEarly(curedAt));
        }
        uint256 nextIndex = series.nextIndex();
        uint256 noticeAt = Math.min(block.timestamp + series.terms.service.noticeSec, series.timeOf(series.endIndex));
        if (book.operatorOf(series) != series.terms.seller) {
            // The buyer of a lot could retire it to drain the seller's bond. So the seller pays the penalty only for
            // the hours that a notice would not have reached.
            uint256 noticeIndex = Math.ceilDiv(Math.saturatingSub(noticeAt, series.terms.fromAt), EPOCH_SEC);
            if (noticeIndex < series.endIndex) {
                _end(book, seriesId, noticeIndex, false);
                if (noticeIndex == nextIndex) return;
            }
        }
        uint256 firstSoldAt = _end(book, seriesId, nextIndex, true);
        if (firstSoldAt != 0 && firstSoldAt < noticeAt && !isForeclosed) _bar(book, series, seriesId, noticeAt);
    }

    /// @dev Keeps the lot from promising the hours of a notice again. Otherwise its operator could void a series at
    /// will, by a move on paper, and sell the hours at a better price.
    function _bar(Book storage book, Series storage series, uint256 seriesId, uint256 untilAt) private {
        LotId lotId = series.terms.lotId;
        untilAt = Math.max(untilAt, book.barredUntilAt(lotId));
        LotHours storage lot = book.lots[lotId];
        (lot.barredUntilAt, lot.foreclosureCount) = (uint64(untilAt), series.foreclosureCount);
        emit IComputeMarket.LotBarred(lotId, seriesId, untilAt);
    }

    /// @dev Retires the hours from `endIndex` on and makes their price refundable. Returns the first of them that was
    /// sold, or 0. An auction that has closed must be cleared first: it would fail, and its bids would bind nobody.
    function _end(Book storage book, uint256 seriesId, uint256 endIndex, bool isPenalised) private returns (uint256) {
        Series storage series = book.known(seriesId);
        require(
            endIndex < series.endIndex,
            IComputeMarket.Compute_HoursEnded(seriesId, series.timeOf(series.endIndex))
        );
        uint256 closesAt = series.terms.forward.closesAt;
        require(
            !series.isAuctionOpen || block.timestamp < closesAt,
            IComputeMarket.Compute_AuctionOpen(seriesId, closesAt)
        );
        Shortfall memory shortfall = Shortfall(uint16(endIndex), series.endIndex, 0, uint64(WAD), 0, isPenalised);
        Retired memory sold = _retire(series, endIndex);
        series.endIndex = uint16(endIndex);
        if (sold.assets != 0) {
            shortfall.indexAssets = uint72(book.weekIndexAssets(series.terms.modelId, block.timestamp));
            if (sold.forwardAssets != 0) series.forwardShortfalls.push(shortfall);
            if (sold.forwardAssets != sold.assets) series.spotShortfalls.push(shortfall);
            series.funds.escrowAssets -= uint128(sold.assets);
            series.forwardEscrowAssets -= uint128(sold.forwardAssets);
            series.funds.refundAssets += uint128(sold.assets);
            series.missedScaled += sold.assets * EXACT_SCALE;
            series.faultScaled += sold.forwardAssets * EXACT_SCALE;
        }
        emit IComputeMarket.SeriesEnded(seriesId, series.timeOf(endIndex), sold.soldUnits, sold.assets, shortfall);
        // No day is left that could take the fees of stops along.
        if (series.settled.hourIndex == endIndex && series.feeAssets != 0) {
            Income.payDay(book, seriesId, endIndex, DayResult(0, 0, 0, 0), 0);
        }
        book.sumLot(series.terms.lotId);
        return sold.firstSoldAt;
    }

    function _retire(Series storage series, uint256 fromIndex) private returns (Retired memory sold) {
        Cursor memory cursor = series.settled;
        series.sales.skip(cursor, fromIndex);
        uint256 usedUnits;
        while (cursor.hourIndex < series.endIndex) {
            uint256 hourCount = series.sales.advance(cursor, series.endIndex);
            uint256 forwardUnits = hourCount * series.forwardCountAt(cursor);
            sold.soldUnits += hourCount * cursor.spotCount + forwardUnits;
            usedUnits += hourCount * cursor.usedCount;
            sold.assets += hourCount * cursor.spotAssets;
            sold.forwardAssets += forwardUnits * series.forwardAssets;
            if (sold.firstSoldAt == 0 && sold.soldUnits != 0) {
                sold.firstSoldAt = series.timeOf(cursor.hourIndex - hourCount);
            }
        }
        sold.assets += sold.forwardAssets;
        uint256 allUnits = (series.endIndex - fromIndex) * series.terms.gpuCount;
        Supply storage supply = series.supply;
        supply.freeUnits -= uint32(allUnits - sold.soldUnits);
        supply.heldUnits -= uint32(sold.soldUnits - usedUnits);
        supply.usedUnits -= uint32(usedUnits);
        supply.retiredUnits += uint32(allUnits);
    }

    /// @dev A series that the caller sold, or whose lot it operates now.
    function _own(Book storage book, uint256 seriesId) private view returns (Series storage series) {
        series = book.known(seriesId);
        if (msg.sender != series.terms.seller) ComputeBook.requireCaller(book.operatorOf(series));
    }

    function _requireNotice(uint256 timeAt, uint256 noticeSec) private view {
        uint256 earliestAt = block.timestamp + noticeSec;
        require(timeAt >= earliestAt, IComputeMarket.Compute_NoticeTooShort(timeAt, earliestAt));
    }
}
