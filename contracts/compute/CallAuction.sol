// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Settlement} from "../settlement.sol";
import {Book, DAY_HOUR_COUNT, Series} from "./ComputeBook.sol";
import {Bid, Forward, IComputeMarket} from "./IComputeMarket.sol";
import {Prices} from "./Prices.sol";

/// @title Sells GPUs for the whole window of a series, at one price: that of the lowest bid that wins.
/// @notice A bid that loses has no effect on the price, so a seller can bid the price up only by buying its own
/// hours, and never above a winner's bid. Bids are paid in full and cannot be withdrawn. The book keeps the best 64,
/// and each is for at least a 64th of the GPUs, so a bid that is pushed out could not have won. Runs as a linked
/// library, on the market's own book and money.
library CallAuction {
    using Settlement for IERC20;

    uint256 private constant MAX_BID_COUNT = 64;
    // An auction that could not be cleared for this long has failed.
    uint256 private constant CLEARING_SEC = 3 days;

    /// @notice See `ComputeMarket.bid`.
    function bid(Book storage book, uint256 seriesId, uint16 gpuCount, uint72 priceAssets) external {
        Series storage series = book.known(seriesId);
        Forward memory forward = series.terms.forward;
        require(
            block.timestamp < forward.closesAt && !_isFailed(series),
            IComputeMarket.Compute_AuctionClosed(seriesId)
        );
        book.requireForSale(series, seriesId);
        book.requireBuyer(seriesId, msg.sender);
        book.requireUncommitted(series, series.terms.fromAt, series.terms.untilAt);
        series.requireGpus(gpuCount, Math.ceilDiv(forward.gpuCount, MAX_BID_COUNT), forward.gpuCount);
        uint256 freeCount = series.freeCount(0);
        require(forward.gpuCount <= freeCount, IComputeMarket.Compute_TooFewInService(freeCount, forward.gpuCount));
        _requirePrice(book, series, priceAssets);

        Bid[] storage bids = series.bids;
        if (bids.length < MAX_BID_COUNT) bids.push();
        else _close(book, seriesId, bids[MAX_BID_COUNT - 1], 0);
        uint256 i = bids.length - 1;
        for (; i > 0 && bids[i - 1].priceAssets < priceAssets; --i) bids[i] = bids[i - 1];
        bids[i] = Bid(msg.sender, gpuCount, priceAssets);
        emit IComputeMarket.BidPlaced(seriesId, msg.sender, gpuCount, priceAssets);
        book.asset.pullExact(msg.sender, series.hourCount() * gpuCount * priceAssets);
    }

    /// @notice See `ComputeMarket.clear`. Afterwards each bid has the number of GPUs that it won.
    function clear(Book storage book, uint256 seriesId) external {
        Series storage series = book.known(seriesId);
        require(series.isAuctionOpen, IComputeMarket.Compute_AuctionClosed(seriesId));
        series.isAuctionOpen = false;
        if (!_isFailed(series)) _sell(book, series);
        uint256 leftCount = series.forwardCount;
        emit IComputeMarket.AuctionCleared(seriesId, leftCount, series.forwardAssets);
        for (uint256 i; i < series.bids.length; ++i) {
            Bid memory one = series.bids[i];
            uint256 wonCount = Math.min(one.gpuCount, leftCount);
            leftCount -= wonCount;
            series.bids[i].gpuCount = uint16(wonCount);
            _close(book, seriesId, one, wonCount);
        }
        Prices.refresh(book, series, seriesId);
    }

    /// @dev It does not ask whether the series may sell: the seller could then cancel after it has seen the bids.
    function _sell(Book storage book, Series storage series) private {
        Forward memory forward = series.terms.forward;
        require(block.timestamp >= forward.closesAt, IComputeMarket.Compute_TooEarly(forward.closesAt));
        uint256 floorAssets = Prices.floorAssets(book, series, 0, DAY_HOUR_COUNT);
        uint256 gpuCount;
        for (uint256 i; i < series.bids.length && gpuCount < forward.gpuCount; ++i) {
            Bid memory one = series.bids[i];
            if (one.priceAssets < floorAssets) break;
            gpuCount = Math.min(forward.gpuCount, gpuCount + one.gpuCount);
            series.forwardAssets = one.priceAssets;
        }
        series.forwardCount = uint16(gpuCount);
        series.forwardEscrowAssets = uint128(series.hourCount() * gpuCount * series.forwardAssets);
        book.bookSale(series, series.hourCount() * gpuCount, series.forwardAssets);
    }

    /// @dev Returns what a bid paid beyond the price of what it won.
    function _close(Book storage book, uint256 seriesId, Bid memory one, uint256 wonCount) private {
        Series storage series = book.known(seriesId);
        uint256 hourAssets = uint256(one.gpuCount) * one.priceAssets - wonCount * series.forwardAssets;
        uint256 assets = hourAssets * series.hourCount();
        emit IComputeMarket.BidClosed(seriesId, one.buyer, one, wonCount, assets);
        book.pay(one.buyer, assets);
    }

    function _requirePrice(Book storage book, Series storage series, uint256 priceAssets) private view {
        uint256 minAssets = Prices.floorAssets(book, series, 0, DAY_HOUR_COUNT);
        if (series.bids.length == MAX_BID_COUNT) {
            minAssets = Math.max(minAssets, uint256(series.bids[MAX_BID_COUNT - 1].priceAssets) + 1);
        }
        require(priceAssets >= minAssets, IComputeMarket.Compute_PriceBelow(priceAssets, minAssets));
        uint256 capAssets = series.terms.pricing.capAssets;
        require(priceAssets <= capAssets, IComputeMarket.Compute_PriceAbove(priceAssets, capAssets));
    }

    /// @dev Whether an auction can sell nothing any more: it is too late, or hours of the window were taken back.
    function _isFailed(Series storage series) private view returns (bool) {
        uint256 lateAt = Math.min(series.terms.fromAt, series.terms.forward.closesAt + CLEARING_SEC);
        return block.timestamp >= lateAt || series.endIndex != series.hourCount();
    }
}
