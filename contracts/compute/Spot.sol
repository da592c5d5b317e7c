// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Settlement} from "../settlement.sol";
import {EPOCH_SEC} from "../units.sol";
import {AHEAD_HOUR_COUNT, Book, ComputeBook, DAY_HOUR_COUNT, Series} from "./ComputeBook.sol";
import {IComputeMarket, Order, OrderTerms, Purchase} from "./IComputeMarket.sol";
import {Prices} from "./Prices.sol";
import {Right, hourCountOf, idOf, keyOf} from "./rights.sol";
import {Cursor, Sales, Step, Timeline} from "./Timeline.sol";

/// @title Sells hours at the posted price, at once or to standing orders.
/// @notice Runs as a linked library, on the market's own book and money.
library Spot {
    using Settlement for IERC20;
    using Timeline for Sales;

    // Hours that the oracles do not report are free, so spot sales stop after so long without a report.
    uint256 private constant UNREPORTED_SEC = 3 days;

    /// @notice See `ComputeMarket.buy`.
    function buy(Book storage book, Purchase memory purchase) external returns (uint256 rightId) {
        uint256 assets;
        (rightId, assets) = _sell(book, purchase, msg.sender, 0);
        book.asset.pullExact(msg.sender, assets);
    }

    /// @notice See `ComputeMarket.placeOrder`.
    function placeOrder(
        Book storage book,
        OrderTerms memory terms,
        string calldata accessKey
    ) external returns (uint256 orderId) {
        Series storage series = book.known(terms.seriesId);
        series.requireGpus(terms.gpuCount, 1, series.terms.gpuCount);
        book.requireBuyer(terms.seriesId, msg.sender);
        require(
            terms.hourCount != 0 &&
                terms.hourCount <= AHEAD_HOUR_COUNT &&
                block.timestamp < terms.expiresAt &&
                terms.expiresAt <= series.terms.untilAt,
            IComputeMarket.Compute_BadOrder(terms.hourCount, AHEAD_HOUR_COUNT, terms.expiresAt)
        );
        uint256 minAssets = series.floor.minAssets;
        require(terms.maxPriceAssets >= minAssets, IComputeMarket.Compute_PriceBelow(terms.maxPriceAssets, minAssets));
        orderId = ++book.orderCount;
        book.orders[orderId] = Order(terms, msg.sender, terms.gpuCount);
        emit IComputeMarket.OrderPlaced(orderId, msg.sender, terms, accessKey);
        book.asset.pullExact(msg.sender, _limitAssets(terms, terms.gpuCount));
    }

    /// @notice See `ComputeMarket.fillOrder`. The caller makes the next allocation of what was bought.
    function fillOrder(Book storage book, uint256 orderId) external returns (uint256 rightId, uint16 gpuCount) {
        Order storage order = _open(book, orderId);
        Purchase memory purchase = _purchaseOf(book, order);
        gpuCount = purchase.gpuCount;
        uint256 assets;
        (rightId, assets) = _sell(book, purchase, order.buyer, orderId);
        order.openGpuCount -= gpuCount;
        uint256 returnedAssets = _limitAssets(order.terms, gpuCount) - assets;
        emit IComputeMarket.OrderFilled(orderId, book.allocationCount + 1, order.openGpuCount, returnedAssets);
        book.pay(order.buyer, returnedAssets);
    }

    /// @notice See `ComputeMarket.closeOrder`.
    function closeOrder(Book storage book, uint256 orderId) external {
        Order storage order = _open(book, orderId);
        if (block.timestamp < order.terms.expiresAt) ComputeBook.requireCaller(order.buyer);
        uint256 assets = _limitAssets(order.terms, order.openGpuCount);
        order.openGpuCount = 0;
        emit IComputeMarket.OrderClosed(orderId, assets);
        book.pay(order.buyer, assets);
    }

    /// @notice See `ComputeMarket.quote`.
    function quote(
        Book storage book,
        uint256 seriesId,
        uint256 fromAt,
        uint256 untilAt
    ) public view returns (uint256 priceAssets, uint256 freeGpuCount) {
        Right memory right;
        (right, freeGpuCount) = _offer(book, book.known(seriesId), seriesId, fromAt, untilAt);
        return (right.priceAssets, freeGpuCount);
    }

    /// @notice See `ComputeMarket.reprice`.
    function reprice(Book storage book, uint256 seriesId) external {
        Prices.refresh(book, book.known(seriesId), seriesId);
    }

    /// @notice See `ComputeMarket.requireForSale`.
    function requireOpen(Book storage book, uint256 seriesId) external view {
        Series storage series = book.known(seriesId);
        _requireOnSale(book, series, seriesId);
        _floorAssets(book, series, 0, DAY_HOUR_COUNT);
    }

    /// @notice The posted price of a series now.
    function postedAssets(Book storage book, Series storage series) external view returns (uint256 assets) {
        (assets, ) = Prices.posted(book, series);
    }

    function _sell(
        Book storage book,
        Purchase memory p,
        address buyer,
        uint256 orderId
    ) private returns (uint256 rightId, uint256 assets) {
        book.requireBuyer(p.seriesId, buyer);
        rightId = _book(book, p);
        uint256 priceAssets = uint72(rightId);
        assets = hourCountOf(rightId) * p.gpuCount * priceAssets;
        emit IComputeMarket.HoursBought(
            p.seriesId,
            buyer,
            rightId,
            p.fromAt,
            p.untilAt,
            p.gpuCount,
            priceAssets,
            orderId
        );
    }

    function _book(Book storage book, Purchase memory p) private returns (uint256 rightId) {
        Series storage series = book.known(p.seriesId);
        series.requireGpus(p.gpuCount, 1, series.terms.gpuCount);
        Prices.update(book, series, p.seriesId);
        (Right memory right, uint256 freeCount) = _offer(book, series, p.seriesId, p.fromAt, p.untilAt);
        uint256 priceAssets = right.priceAssets;
        require(priceAssets <= p.maxPriceAssets, IComputeMarket.Compute_PriceAbove(priceAssets, p.maxPriceAssets));
        require(p.gpuCount <= freeCount, IComputeMarket.Compute_SoldOut(p.seriesId, p.gpuCount, freeCount));

        Step memory step = Step(int32(uint32(p.gpuCount)), 0, int128(uint128(priceAssets * p.gpuCount)), 0);
        series.sales.add(right.fromIndex, right.untilIndex, step);
        book.bookSale(series, (right.untilIndex - right.fromIndex) * p.gpuCount, priceAssets);
        Prices.record(series, p.seriesId, true);
        return idOf(right);
    }

    /// @dev The right that a purchase of some hours would get now, and the number of GPUs that are free in all of them.
    function _offer(
        Book storage book,
        Series storage series,
        uint256 seriesId,
        uint256 fromAt,
        uint256 untilAt
    ) private view returns (Right memory right, uint256 freeCount) {
        _requireOnSale(book, series, seriesId);
        right.seriesKey = keyOf(seriesId);
        right.fromIndex = series.indexOf(fromAt, series.nextIndex(), series.endIndex);
        right.untilIndex = series.indexOf(untilAt, right.fromIndex + 1, _horizonIndex(series));
        book.requireUncommitted(series, fromAt, untilAt);
        Cursor memory cursor;
        (right.priceAssets, cursor) = Prices.posted(book, series);
        uint256 floorAssets = _floorAssets(book, series, right.fromIndex, right.untilIndex);
        right.priceAssets = Math.max(right.priceAssets, floorAssets);
        freeCount = _freeCount(series, cursor, right);
    }

    function _requireOnSale(Book storage book, Series storage series, uint256 seriesId) private view {
        require(!series.isAuctionOpen, IComputeMarket.Compute_AuctionOpen(seriesId, series.terms.forward.closesAt));
        book.requireForSale(series, seriesId);
        uint256 sinceAt = book.telemetry.reportedUntilAt();
        if (sinceAt == 0) sinceAt = series.terms.fromAt; // a new deployment has no report yet
        require(block.timestamp <= sinceAt + UNREPORTED_SEC, IComputeMarket.Compute_Unreported(sinceAt));
    }

    function _floorAssets(
        Book storage book,
        Series storage series,
        uint256 fromIndex,
        uint256 untilIndex
    ) private view returns (uint256 assets) {
        assets = Prices.floorAssets(book, series, fromIndex, untilIndex);
        uint256 capAssets = series.terms.pricing.capAssets;
        require(assets <= capAssets, IComputeMarket.Compute_FloorAboveCap(assets, capAssets));
    }

    function _freeCount(
        Series storage series,
        Cursor memory cursor,
        Right memory right
    ) private view returns (uint256) {
        series.sales.skip(cursor, right.fromIndex);
        uint256 soldCount;
        while (cursor.hourIndex < right.untilIndex) {
            series.sales.advance(cursor, right.untilIndex);
            soldCount = Math.max(soldCount, cursor.spotCount + series.forwardCountAt(cursor));
        }
        return series.freeCount(soldCount);
    }

    function _horizonIndex(Series storage series) private view returns (uint256) {
        uint256 horizonEpoch = block.timestamp / EPOCH_SEC + 1 + AHEAD_HOUR_COUNT;
        return Math.min(series.endIndex, Math.saturatingSub(horizonEpoch, series.terms.fromAt / EPOCH_SEC));
    }

    /// @dev What an order buys now. It waits for an hour after the floor was set. Otherwise the seller could raise the
    /// floor to the order's limit, fill it and lower the floor again, all in one transaction.
    function _purchaseOf(Book storage book, Order storage order) private view returns (Purchase memory p) {
        OrderTerms memory terms = order.terms;
        require(block.timestamp < terms.expiresAt, IComputeMarket.Compute_TooLate(terms.expiresAt));
        Series storage series = book.known(terms.seriesId);
        uint256 earliestAt = series.floorSetAt + EPOCH_SEC;
        require(block.timestamp >= earliestAt, IComputeMarket.Compute_TooEarly(earliestAt));
        uint64 fromAt = uint64(series.timeOf(series.nextIndex()));
        uint64 untilAt = fromAt + uint64(terms.hourCount * EPOCH_SEC);
        p = Purchase(terms.seriesId, fromAt, untilAt, order.openGpuCount, terms.maxPriceAssets);
        if (terms.isAllOrNone) return p;
        (, uint256 freeCount) = quote(book, terms.seriesId, fromAt, untilAt);
        if (freeCount != 0) p.gpuCount = uint16(Math.min(p.gpuCount, freeCount));
    }

    function _open(Book storage book, uint256 orderId) private view returns (Order storage order) {
        order = book.orders[orderId];
        require(order.openGpuCount != 0, IComputeMarket.Compute_OrderNotOpen(orderId));
    }

    function _limitAssets(OrderTerms memory terms, uint256 gpuCount) private pure returns (uint256) {
        return gpuCount * terms.hourCount * terms.maxPriceAssets;
    }
}
