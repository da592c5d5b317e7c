// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {EPOCH_SEC, mulDivUp} from "../units.sol";
import {Book, DAY_HOUR_COUNT, Series} from "./ComputeBook.sol";
import {IComputeMarket, Pricing} from "./IComputeMarket.sol";
import {nextPriceAssets} from "./postedPrice.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title Keeps the posted price of a series, and computes its floor.
/// @notice The price of an hour follows from what was sold for the hours up to it, and nothing can be sold for an hour
/// that has begun. So no purchase moves the price of its own hour, and it does not matter who touches a series when.
library Prices {
    using Timeline for Sales;

    // Cents in a dollar × Wh in a MWh.
    uint256 private constant CENT_MWH_SCALE = 100 * 1e6;

    /// @dev Stores the posted price of this hour. It must be called before an input of the floor changes.
    function update(Book storage book, Series storage series, uint256 seriesId) internal {
        (uint256 assets, Cursor memory cursor) = posted(book, series);
        if (cursor.hourIndex == series.priced.hourIndex) return;
        series.postedAssets = uint72(assets);
        series.priced = cursor;
        emit IComputeMarket.Repriced(seriesId, series.timeOf(cursor.hourIndex) - EPOCH_SEC, assets);
    }

    /// @dev The posted price now, after one step for each hour since it was stored, and the place that it has reached.
    function posted(
        Book storage book,
        Series storage series
    ) internal view returns (uint256 assets, Cursor memory cursor) {
        (assets, cursor) = (series.postedAssets, series.priced);
        uint256 untilIndex = Math.min(series.nextIndex(), series.endIndex);
        if (cursor.hourIndex >= untilIndex) return (assets, cursor);
        uint256 leastAssets = _sellerAssets(book, series, 0, DAY_HOUR_COUNT);
        uint256 gpuCount = series.terms.gpuCount - series.forwardCount;
        Pricing memory pricing = series.terms.pricing;
        while (cursor.hourIndex < untilIndex) {
            for (uint256 i = series.sales.advance(cursor, untilIndex); i > 0; --i) {
                assets = nextPriceAssets(assets, cursor.spotCount, gpuCount, leastAssets, pricing);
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
        if (book.registry.lienHolder(series.terms.lotId) == address(0)) return assets;
        return Math.max(assets, book.weekIndexAssets(series, block.timestamp) / 2);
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
