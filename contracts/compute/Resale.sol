// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Settlement} from "../settlement.sol";
import {Book, ComputeBook, Series} from "./ComputeBook.sol";
import {IComputeMarket, Listing} from "./IComputeMarket.sol";
import {Right, hourCountOf, idOf, keyOf, rightOf} from "./rights.sol";
import {Timeline} from "./Timeline.sol";

/// @title Divides rights in time, and sells them from one holder to the next.
/// @notice A listed right stays with its holder. The price of a resale is at most the right's largest refund, and
/// changes neither the posted price nor a refund. Runs as a linked library, on the market's own book; the caller moves
/// the rights.
library Resale {
    using Settlement for IERC20;
    using Timeline for uint256[3];

    /// @notice See `ComputeMarket.split`.
    function split(
        Book storage book,
        uint256 rightId,
        uint256 gpuCount,
        uint256 splitAt
    ) external returns (uint256 earlyId, uint256 lateId) {
        (Series storage series, ) = book.seriesOf(rightId);
        series.requireGpus(gpuCount, 1, series.terms.gpuCount);
        (Right memory early, Right memory late) = (rightOf(rightId), rightOf(rightId));
        uint256 firstIndex = Math.max(early.fromIndex + 1, series.nextIndex());
        early.untilIndex = late.fromIndex = series.indexOf(splitAt, firstIndex, late.untilIndex - 1);
        series.sales.edges.mark(late.fromIndex);
        emit IComputeMarket.RightSplit(rightId, msg.sender, gpuCount, splitAt);
        return (idOf(early), idOf(late));
    }

    /// @notice See `ComputeMarket.list`.
    function list(Book storage book, Listing memory listing, uint256 heldCount) external returns (uint256 listingId) {
        Series storage series = book.series[keyOf(listing.rightId)];
        series.requireGpus(listing.gpuCount, 1, heldCount);
        require(listing.priceAssets != 0, IComputeMarket.Compute_PriceBelow(0, 1));
        uint256 seriesId = _requireWhole(book, listing.rightId);
        // Otherwise a seller could give hours to a friend for nothing, who sells them dearly, and then not deliver.
        uint256 capAssets = series.refundCapAssets(rightOf(listing.rightId));
        require(listing.priceAssets <= capAssets, IComputeMarket.Compute_PriceAbove(listing.priceAssets, capAssets));
        listingId = ++book.listingCount;
        book.listings[listingId] = listing;
        emit IComputeMarket.RightListed(listingId, seriesId, listing);
    }

    /// @notice See `ComputeMarket.delist`.
    function delist(Book storage book, uint256 listingId) external {
        ComputeBook.requireCaller(book.listings[listingId].seller);
        delete book.listings[listingId];
        emit IComputeMarket.RightDelisted(listingId);
    }

    /// @notice See `ComputeMarket.buyListed`.
    function buy(Book storage book, uint256 listingId, uint16 gpuCount, uint256 maxPriceAssets) external {
        Listing memory listing = book.listings[listingId];
        book.series[keyOf(listing.rightId)].requireGpus(gpuCount, 1, listing.gpuCount);
        book.requireBuyer(listing.rightId, msg.sender);
        uint256 priceAssets = listing.priceAssets;
        require(priceAssets <= maxPriceAssets, IComputeMarket.Compute_PriceAbove(priceAssets, maxPriceAssets));
        _requireWhole(book, listing.rightId);
        book.listings[listingId].gpuCount -= gpuCount;
        uint256 assets = hourCountOf(listing.rightId) * gpuCount * priceAssets;
        emit IComputeMarket.RightResold(listingId, msg.sender, gpuCount, assets);
        book.asset.moveExact(msg.sender, listing.seller, assets);
    }

    /// @dev Reverts unless all hours of a right are still to come, and its lot backs them.
    function _requireWhole(Book storage book, uint256 rightId) private view returns (uint256) {
        (Series storage series, uint256 seriesId) = book.seriesOf(rightId);
        Right memory right = rightOf(rightId);
        require(right.fromIndex >= series.nextIndex(), IComputeMarket.Compute_TooLate(series.timeOf(right.fromIndex)));
        require(
            right.untilIndex <= series.endIndex,
            IComputeMarket.Compute_HoursEnded(seriesId, series.timeOf(series.endIndex))
        );
        book.requireBacked(series);
        return seriesId;
    }
}
