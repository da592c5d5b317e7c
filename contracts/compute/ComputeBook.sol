// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {isContract} from "../accounts.sol";
import {DAY_SEC} from "../calendar.sol";
import {ILeases, ILienholder, Letting} from "../lease/ILeases.sol";
import {IRateIndex} from "../lease/IRateIndex.sol";
import {YEAR_HOURS, askConsent} from "../lease/letting.sol";
import {IRegistry} from "../registry/IRegistry.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, LotId, WAD, mulDivDown, mulDivUp} from "../units.sol";
import {
    Allocation,
    Bid,
    Floor,
    Funds,
    IComputeMarket,
    IForwardIncome,
    Listing,
    Order,
    SeriesTerms,
    Service,
    Shortfall,
    Supply
} from "./IComputeMarket.sol";
import {Right, idOf, keyOf} from "./rights.sol";
import {Cursor, Sales} from "./Timeline.sol";

uint256 constant DAY_HOUR_COUNT = 24;
// Only so many hours from the next one on are for spot sale: today's price says little about later ones.
uint256 constant AHEAD_HOUR_COUNT = 168;
// The most GPUs of a series: that many can be assigned in one transaction.
uint256 constant MAX_GPU_COUNT = 4096;
// The income of a day is due this long after the day's end, when its last meter is Final at the latest.
uint256 constant INCOME_DUE_SEC = 4 days;

/// A series. Hours count from the start of its window.
struct Series {
    SeriesTerms terms;
    Floor floor;
    Supply supply;
    Funds funds;
    uint16 endIndex; // the hour after its last
    uint16 forwardCount; // GPUs that the auction sold …
    uint72 forwardAssets; // … and their price
    uint72 postedAssets;
    uint32 gpuHourWh;
    uint8 maintenanceCount; // announced so far
    bool isAuctionOpen;
    uint32 foreclosureCount; // of its lot, when the series was issued
    uint64 floorSetAt;
    uint64 doubtedAt;
    uint128 firmHourAssets;
    uint256 missedWad; // the exact price of missed hours that are not refunded yet, in assets × 10^18 …
    uint256 faultWad; // … and the part of it for which the bond answers
    Cursor priced; // the posted price has seen the hours before it
    Cursor settled;
    Sales sales;
    uint256[3] maintenance; // a bit for each hour
    Shortfall[] shortfalls;
    Bid[] bids; // the best first
    uint16[MAX_GPU_COUNT] busyUntilIndexes; // of each device
}

/// The unsettled series of a lot, and a time that payment dates read at a fixed cost.
struct LotHours {
    uint160[] seriesKeys;
    uint64 unsettledAt; // the end of the earliest unsettled day of a series that holds escrow; 0: none does
}

struct Book {
    IERC20 asset;
    uint96 oneAssets; // one whole token, which counts as a dollar
    IRegistry registry;
    ITelemetry telemetry;
    ILeases leases;
    IRateIndex index;
    IForwardIncome forwardIncome;
    uint64 orderCount;
    uint64 listingCount;
    uint64 allocationCount;
    mapping(uint160 seriesKey => Series) series;
    mapping(LotId lotId => LotHours) lots;
    mapping(uint256 orderId => Order) orders;
    mapping(uint256 listingId => Listing) listings;
    mapping(uint256 allocationId => Allocation) allocations;
    mapping(address account => uint256) keptAssets;
}

using ComputeBook for Book global;
using ComputeBook for Series global;

/// @title The storage of the compute market, and the rules that more than one of its libraries needs.
library ComputeBook {
    using SafeERC20 for IERC20;

    uint256 private constant WEEK_DAY_COUNT = 7;

    // Money

    /// @dev Pays an account. If the token refuses, the sum is kept for it, so that a frozen account blocks nobody.
    function pay(Book storage book, address to, uint256 assets) internal {
        if (assets == 0 || book.asset.trySafeTransfer(to, assets)) return;
        book.keptAssets[to] += assets;
        emit IComputeMarket.PaymentKept(to, assets);
    }

    /// @dev The bond that covers the worst refund and penalty of all that is sold, or may be sold by an open auction.
    function lockedAssets(Series storage series) internal view returns (uint256) {
        SeriesTerms storage terms = series.terms;
        uint256 assets = series.funds.escrowAssets;
        if (series.isAuctionOpen) assets += hourCount(series) * terms.forward.gpuCount * terms.pricing.capAssets;
        Service storage service = terms.service;
        return mulDivUp(assets * WAD + series.faultWad, service.refundCapBps - BPS + service.penaltyBps, BPS * WAD);
    }

    /// @dev What the first buyer of a right paid for a GPU-hour.
    function paidAssets(Series storage series, Right memory right) internal view returns (uint256) {
        return right.priceAssets == 0 ? series.forwardAssets : right.priceAssets;
    }

    /// @dev The largest refund of a GPU-hour that was bought at a price, without the penalty.
    function refundCapAssets(Series storage series, uint256 priceAssets) internal view returns (uint256) {
        return mulDivDown(priceAssets, series.terms.service.refundCapBps, BPS);
    }

    function requireBond(Series storage series, uint256 seriesId) internal view {
        (uint256 bondAssets, uint256 neededAssets) = (series.funds.bondAssets, lockedAssets(series));
        require(bondAssets >= neededAssets, IComputeMarket.Compute_BondShort(seriesId, bondAssets, neededAssets));
    }

    /// @dev Books the price of GPU-hours that were sold.
    function bookSale(Book storage book, Series storage series, uint256 soldUnits, uint256 priceAssets) internal {
        bool isFirst = series.funds.escrowAssets == 0;
        series.supply.freeUnits -= uint32(soldUnits);
        series.supply.heldUnits += uint32(soldUnits);
        series.funds.escrowAssets += uint128(soldUnits * priceAssets);
        if (isFirst) sumLot(book, series.terms.lotId);
    }

    /// @dev Finds the earliest unsettled day of a lot, and drops its series that are settled.
    function sumLot(Book storage book, LotId lotId) internal {
        LotHours storage lot = book.lots[lotId];
        uint160[] storage keys = lot.seriesKeys;
        uint256 unsettledAt;
        for (uint256 i = keys.length; i > 0; --i) {
            Series storage series = book.series[keys[i - 1]];
            uint256 settledIndex = series.settled.hourIndex;
            if (settledIndex == series.endIndex) {
                keys[i - 1] = keys[keys.length - 1];
                keys.pop();
            } else if (series.funds.escrowAssets != 0) {
                uint256 dayEndAt = timeOf(series, settledIndex - (settledIndex % DAY_HOUR_COUNT)) + DAY_SEC;
                if (unsettledAt == 0 || dayEndAt < unsettledAt) unsettledAt = dayEndAt;
            }
        }
        lot.unsettledAt = uint64(unsettledAt);
    }

    // Series

    /// @dev The series with this id; reverts for any other number, the id of a part of it included.
    function known(Book storage book, uint256 seriesId) internal view returns (Series storage series) {
        uint256 knownId;
        (series, knownId) = seriesOf(book, seriesId);
        require(seriesId == knownId, IComputeMarket.Compute_UnknownSeries(seriesId));
    }

    /// @dev The series of a right, and its id.
    function seriesOf(Book storage book, uint256 rightId) internal view returns (Series storage series, uint256) {
        series = book.series[keyOf(rightId)];
        require(series.terms.gpuCount != 0, IComputeMarket.Compute_UnknownSeries(rightId));
        return (series, idOf(Right(keyOf(rightId), 0, hourCount(series), 0)));
    }

    /// @dev Whether the lot has the evidence and the country of the series. A frozen or retired lot has no evidence.
    function isBacked(Book storage book, Series storage series) internal view returns (bool) {
        SeriesTerms storage terms = series.terms;
        return
            book.registry.evidenceClass(terms.lotId) >= terms.minEvidenceClass &&
            book.registry.country(terms.lotId) == terms.country;
    }

    function requireBacked(Book storage book, Series storage series) internal view {
        SeriesTerms storage terms = series.terms;
        require(
            isBacked(book, series),
            IComputeMarket.Compute_NotBacked(terms.lotId, terms.minEvidenceClass, terms.country)
        );
    }

    /// @dev Reverts unless the series is backed, its seller still operates the lot, and the holder of the lot's lien
    /// would accept a lease at the seller's least price.
    function requireForSale(Book storage book, Series storage series) internal view {
        requireBacked(book, series);
        LotId lotId = series.terms.lotId;
        IRegistry.Lot memory lot = book.registry.lot(lotId);
        require(lot.operator == series.terms.seller, IComputeMarket.Compute_LotPassed(lotId, lot.operator));
        address holder = book.registry.lienHolder(lotId);
        if (!isContract(holder)) return;
        address asset = address(book.asset);
        uint256 yearAssets = YEAR_HOURS * lot.gpuCount * series.floor.minAssets;
        Letting memory letting = Letting(lotId, asset, series.terms.untilAt, 0, yearAssets, 0);
        askConsent(book.leases, holder, abi.encodeCall(ILienholder.requireLet, (lotId, asset)));
        askConsent(book.leases, holder, abi.encodeCall(ILienholder.requireLetting, (letting)));
    }

    // The index

    /// @dev The index of the series' model on a day; 0 if it is not fixed.
    function indexAssets(Book storage book, Series storage series, uint256 dayAt) internal view returns (uint256) {
        uint256 rateWad = book.index.rateWad(series.terms.modelId, uint64(dayAt));
        return Math.min(mulDivDown(rateWad, book.oneAssets, WAD), type(uint72).max);
    }

    /// @dev The mean index of the fixed days among the seven before a time's day; 0 if none is fixed.
    function weekIndexAssets(Book storage book, Series storage series, uint256 timeAt) internal view returns (uint256) {
        uint256 sumAssets;
        uint256 dayCount;
        for (uint256 i = 1; i <= WEEK_DAY_COUNT; ++i) {
            uint256 assets = indexAssets(book, series, (timeAt / DAY_SEC - i) * DAY_SEC);
            sumAssets += assets;
            if (assets != 0) ++dayCount;
        }
        return dayCount == 0 ? 0 : sumAssets / dayCount;
    }

    // Hours

    function hourCount(Series storage series) internal view returns (uint256) {
        return (series.terms.untilAt - series.terms.fromAt) / EPOCH_SEC;
    }

    function timeOf(Series storage series, uint256 hourIndex) internal view returns (uint256) {
        return series.terms.fromAt + hourIndex * EPOCH_SEC;
    }

    /// @dev The first hour of the window that has not begun. It may be past the end.
    function nextIndex(Series storage series) internal view returns (uint256) {
        return Math.saturatingSub(block.timestamp / EPOCH_SEC + 1, series.terms.fromAt / EPOCH_SEC);
    }

    /// @dev The hour that begins at a time. Reverts unless it is one from `minIndex` to `maxIndex`.
    function indexOf(
        Series storage series,
        uint256 timeAt,
        uint256 minIndex,
        uint256 maxIndex
    ) internal view returns (uint256) {
        (uint256 earliestAt, uint256 latestAt) = (timeOf(series, minIndex), timeOf(series, maxIndex));
        require(
            timeAt % EPOCH_SEC == 0 && earliestAt <= timeAt && timeAt <= latestAt,
            IComputeMarket.Compute_BadHour(timeAt, earliestAt, latestAt)
        );
        return (timeAt - series.terms.fromAt) / EPOCH_SEC;
    }

    // Arguments

    function requireCaller(address allowed) internal view {
        require(msg.sender == allowed, IComputeMarket.Compute_NotAllowed(msg.sender, allowed));
    }

    function requireGpus(uint256 gpuCount, uint256 minCount, uint256 maxCount) internal pure {
        require(
            minCount <= gpuCount && gpuCount <= maxCount,
            IComputeMarket.Compute_BadGpuCount(gpuCount, minCount, maxCount)
        );
    }
}
