// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Settlement} from "../settlement.sol";
import {Book, ComputeBook, Series} from "./ComputeBook.sol";
import {IComputeMarket, Listing, Premium} from "./IComputeMarket.sol";
import {Right, hourCountOf, idOf, keyOf, rightOf} from "./rights.sol";
import {Timeline} from "./Timeline.sol";

/// @title Divides rights in time, and sells them from one holder to the next.
/// @notice A listed right stays with its holder. The price of a resale is at most the right's largest refund, and
/// changes neither the posted price nor a refund. The part above the first price is held until the hours are settled.
/// Runs as a linked library, on the market's own book and money; the caller moves the rights.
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
        uint256 capAssets = series.refundCapAssets(rightOf(listing.rightId));
        require(listing.priceAssets <= capAssets, IComputeMarket.Compute_PriceAbove(listing.priceAssets, capAssets));
        listingId = ++book.listingCount;
        book.listings[listingId] = listing;
        emit IComputeMarket.RightListed(listingId, seriesId, listing);
        book.listingIds[msg.sender][listing.rightId].push(uint64(listingId));
        trim(book, msg.sender, listing.rightId, heldCount);
    }

    /// @notice Lowers a holder's listings of a right, the oldest first, until they offer no more than it holds.
    function trim(Book storage book, address holder, uint256 rightId, uint256 heldCount) public {
        // These listings are over anyway, and a holder must not be able to make its refund too dear to send.
        (Series storage series, Right memory right) = (book.series[keyOf(rightId)], rightOf(rightId));
        if (right.fromIndex < series.nextIndex() || right.untilIndex > series.endIndex) return;
        uint64[] storage ids = book.listingIds[holder][rightId];
        uint256 listedCount;
        for (uint256 i; i < ids.length; ++i) listedCount += book.listings[ids[i]].gpuCount;
        uint256 openCount;
        for (uint256 i; i < ids.length; ++i) {
            Listing storage listing = book.listings[ids[i]];
            uint256 goneCount = Math.min(listing.gpuCount, Math.saturatingSub(listedCount, heldCount));
            if (goneCount != 0) {
                listedCount -= goneCount;
                listing.gpuCount -= uint16(goneCount);
                emit IComputeMarket.ListingLowered(ids[i], listing.gpuCount);
            }
            if (listing.gpuCount != 0) ids[openCount++] = ids[i];
        }
        while (ids.length > openCount) ids.pop();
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
        assets -= _holdPremium(book, listing, gpuCount);
        book.asset.moveExact(msg.sender, listing.seller, assets);
    }

    /// @dev Takes what a purchase costs above the first price. Otherwise a seller could give hours to a friend, who
    /// sells them dearly, and then not deliver.
    function _holdPremium(Book storage book, Listing memory listing, uint16 gpuCount) private returns (uint256 assets) {
        (Series storage series, uint256 seriesId) = book.seriesOf(listing.rightId);
        uint256 hourAssets = Math.saturatingSub(listing.priceAssets, series.paidAssets(rightOf(listing.rightId)));
        if (hourAssets == 0) return 0;
        Premium memory premium = Premium(listing.rightId, listing.seller, msg.sender, gpuCount, uint72(hourAssets));
        book.premiums[++book.premiumCount] = premium;
        emit IComputeMarket.PremiumHeld(book.premiumCount, seriesId, premium);
        assets = hourCountOf(listing.rightId) * gpuCount * hourAssets;
        book.asset.pullExact(msg.sender, assets);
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
