// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BPS, WAD, mulDivDown} from "../units.sol";
import {Book, Series} from "./ComputeBook.sol";
import {IComputeMarket, Refund, Shortfall} from "./IComputeMarket.sol";
import {Right, rightOf} from "./rights.sol";

/// @title Pays the holder of a right, used or not, for its hours that were missed.
/// @notice Sums run over the GPU-hours of the right, and are rounded down once. The last refund that is owed takes what
/// the roundings left in escrow.
///
///   paid    = Σ (excused + fault) × price                                   from escrow
///   index   = Σ fault × (min(index, ⌊price × cap⌋) − price), where above 0  from the bond
///   penalty = Σ fault × price × penalty, where penalised                    from the bond
///
/// Runs as a linked library, on the market's own book and money.
library Refunds {
    /// Exact sums, in assets × 10^18.
    struct Sums {
        uint256 missedWad;
        uint256 faultWad;
        uint256 indexWad;
        uint256 penalisedWad;
    }

    /// @notice Pays for a right that the caller has burnt, or whose allocation it has closed.
    function pay(Book storage book, address holder, uint256 rightId, uint256 gpuCount, uint256 allocationId) external {
        (Series storage series, uint256 seriesId) = book.seriesOf(rightId);
        _requireSettled(series, seriesId, rightOf(rightId));
        Sums memory sums = _sumsOf(series, rightOf(rightId), gpuCount);
        Refund memory refund = _rounded(series, sums);

        series.missedWad -= sums.missedWad;
        series.faultWad -= sums.faultWad;
        series.funds.refundAssets -= uint128(refund.paidAssets);
        series.funds.bondAssets -= uint128(refund.indexAssets + refund.penaltyAssets);
        emit IComputeMarket.RightRefunded(seriesId, holder, rightId, allocationId, gpuCount, refund);
        book.pay(holder, refund.paidAssets + refund.indexAssets + refund.penaltyAssets);
    }

    /// @notice See `ComputeMarket.refundOf`.
    function refundOf(Book storage book, uint256 rightId, uint256 gpuCount) external view returns (Refund memory) {
        (Series storage series, ) = book.seriesOf(rightId);
        return _rounded(series, _sumsOf(series, rightOf(rightId), gpuCount));
    }

    function _requireSettled(Series storage series, uint256 seriesId, Right memory right) private view {
        (uint256 endIndex, uint256 settledIndex) = (series.endIndex, series.settled.hourIndex);
        require(
            right.fromIndex >= endIndex || Math.min(right.untilIndex, endIndex) <= settledIndex,
            IComputeMarket.Compute_NotSettled(seriesId, series.timeOf(settledIndex))
        );
    }

    function _sumsOf(
        Series storage series,
        Right memory right,
        uint256 gpuCount
    ) private view returns (Sums memory sums) {
        uint256 priceAssets = series.paidAssets(right);
        uint256 capAssets = series.refundCapAssets(priceAssets);
        for (uint256 i; i < series.shortfalls.length; ++i) {
            Shortfall memory one = series.shortfalls[i];
            uint256 untilIndex = Math.min(right.untilIndex, one.untilIndex);
            uint256 hitUnits = Math.saturatingSub(untilIndex, Math.max(right.fromIndex, one.fromIndex)) * gpuCount;
            if (hitUnits == 0) continue;
            uint256 faultWad = hitUnits * one.faultWad;
            sums.missedWad += (hitUnits * one.excusedWad + faultWad) * priceAssets;
            sums.faultWad += faultWad * priceAssets;
            sums.indexWad += Math.saturatingSub(Math.min(one.indexAssets, capAssets), priceAssets) * faultWad;
            if (one.isPenalised) sums.penalisedWad += faultWad * priceAssets;
        }
    }

    function _rounded(Series storage series, Sums memory sums) private view returns (Refund memory) {
        return
            Refund(
                sums.missedWad == series.missedWad ? series.funds.refundAssets : sums.missedWad / WAD,
                sums.indexWad / WAD,
                mulDivDown(sums.penalisedWad, series.terms.service.penaltyBps, BPS * WAD)
            );
    }
}
