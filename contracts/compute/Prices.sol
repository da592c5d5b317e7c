// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IPowerHours} from "../lease/IPowerHours.sol";
import {EPOCH_SEC, mulDivUp} from "../units.sol";
import {Book, DAY_HOUR_COUNT, Series} from "./ComputeBook.sol";
import {IComputeMarket, Pricing} from "./IComputeMarket.sol";
import {nextPriceAssets} from "./postedPrice.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title What the market asks itself, so that it can catch a refusal.
interface ISale {
    /// @notice Reverts with the reason if a series may not sell on the spot now.
    function requireForSale(uint256 seriesId) external view;
}

/// @title Keeps the posted price of a series, and computes its floor.
/// @notice The price of an hour follows from what was sold for the hours up to it, and nothing can be sold for an hour
/// that has begun. So no purchase moves the price of its own hour. An hour in which nobody may buy says nothing about
/// demand and takes no step: the series is recorded as closed, or its lot is committed to a power event.
library Prices {
    using Timeline for Sales;

    // Cents in a dollar × Wh in a MWh.
    uint256 private constant CENT_MWH_SCALE = 100 * 1e6;
    // The most that the question whether a series may sell can use. So a lien holder cannot block a settlement.
    uint256 private constant QUESTION_GAS_UNITS = 500_000;

    /// @dev Stores the posted price of this hour, and records whether the series may sell from now on.
    function refresh(Book storage book, Series storage series, uint256 seriesId) internal {
        update(book, series, seriesId);
        if (series.priced.hourIndex < series.endIndex) record(series, seriesId, isOpen(seriesId));
    }

    /// @dev Records whether a series may sell. Its price must be up to date.
    function record(Series storage series, uint256 seriesId, bool maySell) internal {
        if (series.isClosed != maySell) return;
        series.isClosed = !maySell;
        emit IComputeMarket.SaleRecorded(seriesId, maySell);
    }

    /// @dev Whether a series may sell now. A refusal counts only if the question had all its gas.
    function isOpen(uint256 seriesId) internal view returns (bool) {
        uint256 gasUnits = gasleft();
        try ISale(address(this)).requireForSale{gas: QUESTION_GAS_UNITS}(seriesId) {
            return true;
        } catch {
            uint256 neededUnits = QUESTION_GAS_UNITS + QUESTION_GAS_UNITS / 32;
            require(gasUnits >= neededUnits, IComputeMarket.Compute_TooLittleGas(neededUnits));
            return false;
        }
    }

    /// @dev Stores the posted price of this hour. It must be called before an input of a step changes.
    function update(Book storage book, Series storage series, uint256 seriesId) internal {
        (uint256 assets, Cursor memory cursor) = posted(book, series);
        if (cursor.hourIndex == series.priced.hourIndex) return;
        series.postedAssets = uint72(assets);
        series.priced = cursor;
        emit IComputeMarket.Repriced(seriesId, series.timeOf(cursor.hourIndex) - EPOCH_SEC, assets);
    }

    /// @dev The posted price now, after a step for each open hour since it was stored, and the place that it reached.
    function posted(
        Book storage book,
        Series storage series
    ) internal view returns (uint256 assets, Cursor memory cursor) {
        (assets, cursor) = (series.postedAssets, series.priced);
        uint256 untilIndex = Math.min(series.nextIndex(), series.endIndex);
        if (cursor.hourIndex >= untilIndex) return (assets, cursor);
        if (series.isClosed) {
            series.sales.skip(cursor, untilIndex);
            return (assets, cursor);
        }
        uint256 leastAssets = _sellerAssets(book, series, 0, DAY_HOUR_COUNT);
        Pricing memory pricing = series.terms.pricing;
        while (cursor.hourIndex < untilIndex) {
            uint256 committedBits = _committedBits(book, series, cursor.hourIndex);
            uint256 knownIndex = Math.min(untilIndex, uint256(cursor.hourIndex) + 256);
            while (cursor.hourIndex < knownIndex) {
                uint256 hourCount = series.sales.advance(cursor, knownIndex);
                uint256 gpuCount = Math.max(cursor.spotCount, series.freeCount(series.forwardCountAt(cursor)));
                for (; hourCount > 0; --hourCount) {
                    if (committedBits & 1 == 0) {
                        assets = nextPriceAssets(assets, cursor.spotCount, gpuCount, leastAssets, pricing);
                    }
                    committedBits >>= 1;
                }
            }
        }
    }

    /// @dev The floor for some hours. That of a pledged lot is at least half of last week's index: otherwise its
    /// operator could give the hours to an accomplice.
    function floorAssets(
        Book storage book,
        Series storage series,
        uint256 fromIndex,
        uint256 untilIndex
    ) internal view returns (uint256 assets) {
        assets = _sellerAssets(book, series, fromIndex, untilIndex);
        if (!book.isPledged(series)) return assets;
        return Math.max(assets, book.weekIndexAssets(series.terms.modelId, block.timestamp) / 2);
    }

    /// @dev A bit for each of 256 hours from this one on that a power event keeps from sale.
    function _committedBits(Book storage book, Series storage series, uint256 index) private view returns (uint256) {
        IPowerHours power = book.powerOf();
        if (address(power) == address(0)) return 0;
        return power.committedHours(series.terms.lotId, series.timeOf(index), series.terms.service.flexibilityBps != 0);
    }

    /// @dev The seller's least price, or what a GPU-hour's power costs on average in these hours if that is more.
    function _sellerAssets(
        Book storage book,
        Series storage series,
        uint256 fromIndex,
        uint256 untilIndex
    ) private view returns (uint256) {
        uint256 cents;
        for (uint256 i = fromIndex; i < untilIndex; ++i) cents += series.floor.centsPerMWh[i % DAY_HOUR_COUNT];
        uint256 scale = (untilIndex - fromIndex) * CENT_MWH_SCALE;
        return Math.max(series.floor.minAssets, mulDivUp(cents * series.gpuHourWh, book.oneAssets, scale));
    }
}
