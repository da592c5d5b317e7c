// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Settlement} from "../settlement.sol";
import {EPOCH_SEC, LotId, WAD} from "../units.sol";
import {Book, ComputeBook, EXACT_SCALE, LotHours, Series} from "./ComputeBook.sol";
import {IComputeMarket, MaintenanceReason, Service, Shortfall, Supply} from "./IComputeMarket.sol";
import {Income} from "./Income.sol";
import {keyOf} from "./rights.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title Takes hours out of a series ahead of time: for maintenance, by the operator's notice, or because the lot no
/// longer backs them.
/// @notice Runs as a linked library, on the market's own book.
library Notices {
    using Settlement for IERC20;
    using Timeline for Sales;
    using Timeline for uint256[3];

    /// The sales of the hours that are taken out.
    struct Retired {
        uint256 firstSoldAt; // 0: none is sold
        uint256 soldUntilAt; // the end of the last sold hour
        uint256 soldUnits;
        uint256 assets;
        uint256 forwardAssets; // the part of that for the auction's rights
    }

    uint256 private constant MAINTENANCE_NOTICE_SEC = 1 days;
    // A fault that can be cured voids a window only from this long before it, or from its notice if that is longer.
    uint256 private constant NEAR_SEC = 7 days;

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
        Retired memory sold = _end(book, seriesId, endIndex, false);
        if (sold.firstSoldAt != 0) _requireNotice(sold.firstSoldAt, series.terms.service.noticeSec);
        if (sold.forwardAssets == 0 || !book.isPledged(series)) return;
        // A sale above today's index is worth the difference to the lien holder.
        uint256 feeAssets = (sold.forwardAssets * book.fallAssets(series)) / series.forwardAssets;
        if (feeAssets != 0) book.asset.pullExact(msg.sender, feeAssets);
        Income.payFee(book, seriesId, feeAssets, false);
    }

    /// @notice See `ComputeMarket.declareVoid`.
    function declareVoid(Book storage book, uint256 seriesId) external {
        Series storage series = book.known(seriesId);
        LotId lotId = series.terms.lotId;
        bool isForeclosed = book.leases.foreclosureCount(lotId) != series.foreclosureCount;
        if (!isForeclosed && !book.registry.isRetired(lotId)) {
            require(
                !book.hasEvidence(series) || book.registry.country(lotId) != series.terms.country,
                IComputeMarket.Compute_NoDoubt(seriesId)
            );
            uint256 earliestAt = series.terms.fromAt - Math.max(series.terms.service.noticeSec, NEAR_SEC);
            require(block.timestamp >= earliestAt, IComputeMarket.Compute_TooEarly(earliestAt));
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
        Retired memory sold = _end(book, seriesId, nextIndex, true);
        uint256 untilAt = Math.min(noticeAt, sold.soldUntilAt);
        if (sold.firstSoldAt < untilAt && !isForeclosed) _bar(book, series, seriesId, untilAt);
    }

    /// @notice See `ComputeMarket.fallAssets`.
    function fallAssets(Book storage book, uint256 seriesId) external view returns (uint256) {
        return book.fallAssets(book.series[keyOf(seriesId)]);
    }

    /// @dev Keeps the lot from promising the sold hours of a notice again. Otherwise its operator could void a series
    /// at will, by a move on paper, and sell the hours at a better price.
    function _bar(Book storage book, Series storage series, uint256 seriesId, uint256 untilAt) private {
        LotId lotId = series.terms.lotId;
        untilAt = Math.max(untilAt, book.barredUntilAt(lotId));
        LotHours storage lot = book.lots[lotId];
        (lot.barredUntilAt, lot.foreclosureCount) = (uint64(untilAt), series.foreclosureCount);
        emit IComputeMarket.LotBarred(lotId, seriesId, untilAt);
    }

    /// @dev Retires the hours from `endIndex` on and makes their price refundable. An auction that has closed must be
    /// cleared first: it would fail, and its bids would bind nobody.
    function _end(
        Book storage book,
        uint256 seriesId,
        uint256 endIndex,
        bool isPenalised
    ) private returns (Retired memory sold) {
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
        sold = _retire(series, endIndex);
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
        book.sumLot(series.terms.lotId);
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
            if (cursor.spotCount + forwardUnits == 0) continue;
            if (sold.firstSoldAt == 0) sold.firstSoldAt = series.timeOf(cursor.hourIndex - hourCount);
            sold.soldUntilAt = series.timeOf(cursor.hourIndex);
        }
        sold.assets += sold.forwardAssets;
        uint256 allUnits = (series.endIndex - fromIndex) * series.terms.gpuCount;
        Supply storage supply = series.supply;
        supply.freeUnits -= uint32(allUnits - sold.soldUnits);
        supply.heldUnits -= uint32(sold.soldUnits - usedUnits);
        supply.usedUnits -= uint32(usedUnits);
        supply.retiredUnits += uint32(allUnits);
    }

    /// @dev A series whose lot the caller operates, or that it sold. Once the lot's buyer has taken the series over,
    /// the seller has a say only while its bond answers for unsettled hours.
    function _own(Book storage book, uint256 seriesId) private view returns (Series storage series) {
        series = book.known(seriesId);
        bool hasSay = msg.sender == series.operator || (series.forwardEscrowAssets != 0 && series.lockedAssets() != 0);
        if (msg.sender != series.terms.seller || !hasSay) ComputeBook.requireCaller(book.operatorOf(series));
    }

    function _requireNotice(uint256 timeAt, uint256 noticeSec) private view {
        uint256 earliestAt = block.timestamp + noticeSec;
        require(timeAt >= earliestAt, IComputeMarket.Compute_NoticeTooShort(timeAt, earliestAt));
    }
}
