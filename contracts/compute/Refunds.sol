// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BPS, EPOCH_SEC, WAD, mulDivDown} from "../units.sol";
import {Book, EXACT_SCALE, MAX_HOUR_COUNT, Series, Use} from "./ComputeBook.sol";
import {Allocation, IComputeMarket, Premium, Refund, Shortfall} from "./IComputeMarket.sol";
import {Right, hourCountOf, rightOf} from "./rights.sol";

/// @title Pays the holder of a right, used or not, for its time that was missed.
/// @notice Sums run over the GPU time of the right, without hours that a stop returned, and are rounded down once. The
/// last refund that is owed takes what the roundings left in escrow. Only an auction's right earns from the bond: a
/// spot right can be bought when an outage is already known.
///
///   paid    = Σ proven × price + Σ (excused + fault) × price                from escrow
///   index   = Σ fault × (min(index, ⌊price × cap⌋) − price), where above 0  from the bond
///   penalty = Σ fault × price × penalty, where penalised                    from the bond
///
/// Runs as a linked library, on the market's own book and money.
library Refunds {
    /// Exact sums, in parts of `EXACT_SCALE`.
    struct Sums {
        uint256 missedScaled;
        uint256 faultScaled;
        uint256 indexScaled;
        uint256 penalisedScaled;
    }

    /// @notice Pays for a right that the caller has burnt, or whose allocation it has closed.
    function pay(Book storage book, address holder, uint256 rightId, uint256 gpuCount, uint256 allocationId) external {
        (Series storage series, uint256 seriesId) = book.seriesOf(rightId);
        Use storage use = book.uses[allocationId];
        _requireSettled(series, seriesId, rightId, use);
        Refund memory refund = _take(series, _sumsOf(series, rightOf(rightId), gpuCount, use));
        if (use.isStopped) {
            // The stop has named the allocation already, and readers count on its one refund.
            emit IComputeMarket.RestRefunded(allocationId);
            allocationId = 0;
        }
        emit IComputeMarket.RightRefunded(seriesId, holder, rightId, allocationId, gpuCount, refund);
        book.pay(holder, refund.paidAssets + refund.indexAssets + refund.penaltyAssets);
    }

    /// @notice See `ComputeMarket.settlePremium`.
    function settlePremium(Book storage book, uint256 premiumId) external {
        Premium memory premium = book.premiums[premiumId];
        require(premium.gpuCount != 0, IComputeMarket.Compute_PremiumNotHeld(premiumId));
        (Series storage series, uint256 seriesId) = book.seriesOf(premium.rightId);
        _requireSettled(series, seriesId, premium.rightId, book.uses[0]);
        delete book.premiums[premiumId];
        uint256 buyerAssets = _takeMissed(series, premium) / EXACT_SCALE;
        uint256 sellerAssets = hourCountOf(premium.rightId) * premium.gpuCount * premium.hourAssets - buyerAssets;
        emit IComputeMarket.PremiumSettled(premiumId, sellerAssets, buyerAssets);
        book.pay(premium.seller, sellerAssets);
        book.pay(premium.buyer, buyerAssets);
    }

    /// @notice See `ComputeMarket.refundOf`.
    function refundOf(Book storage book, uint256 rightId, uint256 gpuCount) external view returns (Refund memory) {
        (Series storage series, ) = book.seriesOf(rightId);
        // No allocation has the id 0.
        return _rounded(series, _sumsOf(series, rightOf(rightId), gpuCount, book.uses[0]));
    }

    /// @notice See `ComputeMarket.allocationRefundOf`.
    function allocationRefundOf(Book storage book, uint256 allocationId) external view returns (Refund memory) {
        Allocation memory one = book.allocations[allocationId];
        require(one.gpuCount != 0 && !one.isRefunded, IComputeMarket.Compute_AllocationNotOpen(allocationId));
        (Series storage series, ) = book.seriesOf(one.rightId);
        return _rounded(series, _sumsOf(series, rightOf(one.rightId), one.gpuCount, book.uses[allocationId]));
    }

    function _take(Series storage series, Sums memory sums) private returns (Refund memory refund) {
        refund = _rounded(series, sums);
        series.missedScaled -= sums.missedScaled;
        series.faultScaled -= sums.faultScaled;
        series.funds.refundAssets -= uint128(refund.paidAssets);
        series.funds.bondAssets -= uint128(refund.indexAssets + refund.penaltyAssets);
    }

    /// @dev The exact part of a premium that goes back for missed time. It uses its buyer's proven seconds up.
    function _takeMissed(Series storage series, Premium memory premium) private returns (uint256 scaled) {
        Right memory right = rightOf(premium.rightId);
        uint256 hourGpuSec = uint256(premium.gpuCount) * EPOCH_SEC;
        uint32[MAX_HOUR_COUNT] storage provenGpuSecs = series.provenGpuSecs[premium.buyer];
        uint256[] memory takenGpuSecs = new uint256[](right.untilIndex);
        for (uint256 i; i < series.provenShortfalls.length; ++i) {
            Shortfall memory one = series.provenShortfalls[i];
            if (_sharedCount(one, right.fromIndex, right.untilIndex) == 0) continue;
            uint256 gpuSec = Math.min(provenGpuSecs[one.fromIndex], hourGpuSec);
            provenGpuSecs[one.fromIndex] -= uint32(gpuSec);
            // The buyer may have passed the right on, so it has at least its share of what all have proven.
            uint256 allGpuSec = series.proven[one.fromIndex].forwardGpuSec;
            gpuSec = Math.max((allGpuSec * premium.gpuCount) / series.forwardCount, gpuSec);
            takenGpuSecs[one.fromIndex] = gpuSec;
            scaled += _returnedWad(series, one, premium.hourAssets) * gpuSec;
        }
        for (uint256 i; i < series.forwardShortfalls.length; ++i) {
            Shortfall memory one = series.forwardShortfalls[i];
            uint256 gpuSec = _sharedCount(one, right.fromIndex, right.untilIndex) * hourGpuSec;
            if (gpuSec == 0) continue;
            scaled += _returnedWad(series, one, premium.hourAssets) * (gpuSec - takenGpuSecs[one.fromIndex]);
        }
    }

    /// @dev What a shortfall returns of a GPU-hour's premium. The reseller keeps what the bond pays for the index.
    /// Otherwise a seller could buy a right back at any premium, take its hours back, and owe the damages to itself.
    function _returnedWad(Series storage series, Shortfall memory one, uint256 assets) private view returns (uint256) {
        return one.excusedWad * assets + one.faultWad * Math.saturatingSub(assets, _aboveAssets(series, one));
    }

    /// @dev What the index of a shortfall is above the auction's price, up to the cap.
    function _aboveAssets(Series storage series, Shortfall memory one) private view returns (uint256) {
        uint256 capAssets = mulDivDown(series.forwardAssets, series.terms.service.refundCapBps, BPS);
        return Math.saturatingSub(Math.min(one.indexAssets, capAssets), series.forwardAssets);
    }

    function _requireSettled(Series storage series, uint256 seriesId, uint256 rightId, Use storage use) private view {
        (uint256 fromIndex, uint256 untilIndex) = series.hoursOf(rightId);
        if (use.isStopped) untilIndex = Math.min(untilIndex, use.stoppedFromIndex);
        uint256 settledIndex = series.settled.hourIndex;
        require(
            fromIndex >= untilIndex || untilIndex <= settledIndex,
            IComputeMarket.Compute_NotSettled(seriesId, series.timeOf(settledIndex))
        );
    }

    function _sumsOf(
        Series storage series,
        Right memory right,
        uint256 gpuCount,
        Use storage use
    ) private view returns (Sums memory sums) {
        uint256 priceAssets = series.paidAssets(right);
        sums.missedScaled = _provenGpuSec(series, right, use) * WAD * priceAssets;
        Shortfall[] storage shortfalls = right.priceAssets == 0 ? series.forwardShortfalls : series.spotShortfalls;
        for (uint256 i; i < shortfalls.length; ++i) {
            Shortfall memory one = shortfalls[i];
            uint256 gpuSec = _gpuSecIn(one, right, gpuCount, use);
            sums.missedScaled += gpuSec * (one.excusedWad + one.faultWad) * priceAssets;
            if (right.priceAssets == 0) _addDamages(series, sums, one, gpuSec);
        }
        if (right.priceAssets != 0 || !use.hasProofs) return sums;
        for (uint256 i; i < series.provenShortfalls.length; ++i) {
            Shortfall memory one = series.provenShortfalls[i];
            _addDamages(series, sums, one, use.provenGpuSecs[one.fromIndex]);
        }
    }

    function _addDamages(Series storage series, Sums memory sums, Shortfall memory one, uint256 gpuSec) private view {
        uint256 faultWad = gpuSec * one.faultWad;
        sums.faultScaled += faultWad * series.forwardAssets;
        sums.indexScaled += faultWad * _aboveAssets(series, one);
        if (one.isPenalised) sums.penalisedScaled += faultWad * series.forwardAssets;
    }

    /// @dev The time of a right in the hours of a shortfall that was neither returned nor proven.
    function _gpuSecIn(
        Shortfall memory one,
        Right memory right,
        uint256 gpuCount,
        Use storage use
    ) private view returns (uint256 gpuSec) {
        uint256 hourCount = _sharedCount(one, right.fromIndex, right.untilIndex);
        if (hourCount == 0) return 0;
        hourCount -= _sharedCount(one, use.stoppedFromIndex, use.stoppedUntilIndex);
        gpuSec = hourCount * gpuCount * EPOCH_SEC;
        // A proven hour is a run of its own, so it can only be the first hour of a shortfall.
        if (use.hasProofs) gpuSec -= use.provenGpuSecs[one.fromIndex];
    }

    /// @dev The proven time of the settled days.
    function _provenGpuSec(
        Series storage series,
        Right memory right,
        Use storage use
    ) private view returns (uint256 gpuSec) {
        if (!use.hasProofs) return 0;
        uint256 untilIndex = Math.min(right.untilIndex, series.settled.hourIndex);
        for (uint256 i = use.assignedIndex; i < untilIndex; ++i) gpuSec += use.provenGpuSecs[i];
    }

    function _rounded(Series storage series, Sums memory sums) private view returns (Refund memory) {
        return
            Refund(
                sums.missedScaled == series.missedScaled ? series.funds.refundAssets : sums.missedScaled / EXACT_SCALE,
                sums.indexScaled / EXACT_SCALE,
                mulDivDown(sums.penalisedScaled, series.terms.service.penaltyBps, BPS * EXACT_SCALE)
            );
    }

    function _sharedCount(Shortfall memory one, uint256 fromIndex, uint256 untilIndex) private pure returns (uint256) {
        return Math.saturatingSub(Math.min(untilIndex, one.untilIndex), Math.max(fromIndex, one.fromIndex));
    }
}
