// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

import {DAY_SEC} from "../calendar.sol";
import {IRegistry} from "../registry/IRegistry.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, LotId, mulDivUp} from "../units.sol";

/// The working share of a lot, as its meters last showed it.
struct Observation {
    uint64 dayAt; // the midnight at which the observed days end; 0: the lot was never observed
    uint16 workingShareBps;
    uint64 movedAt; // when the share last changed …
    bool hasRisen; // … and in which direction
}

using {shareBps} for Observation global;

/// @dev The working share by an observation. A lot that nobody has observed counts in full.
function shareBps(Observation storage observation) view returns (uint16) {
    return observation.dayAt == 0 ? uint16(BPS) : observation.workingShareBps;
}

/// In the 28 days up to `dayAt`, a lot's GPUs count as available for `availableGpuSec` of `requiredGpuSec`.
event Observed(
    LotId indexed lotId,
    uint64 dayAt,
    uint256 availableGpuSec,
    uint256 requiredGpuSec,
    uint16 workingShareBps
);

error Valuation_NotMidnight(uint64 dayAt);
error Valuation_NoEnergy(uint64 fromAt, uint64 untilAt);
/// This day, or a later one, was observed already.
error Valuation_DayObserved(LotId lotId, uint64 dayAt, uint64 observedDayAt);
/// The midnight has not come yet, or is more than three days ago.
error Valuation_DayNotRecent(LotId lotId, uint64 dayAt, uint256 nowAt);
/// The working share moved the other way less than a day ago.
error Valuation_TurnTooSoon(LotId lotId, uint16 workingShareBps, uint256 untilAt);

/// @title Computes coverage, efficiency and working share from recorded Final meters at the boundaries of hours.
/// @notice Time before a lot's first report counts as if all its GPUs had worked. For a lot that never reported, this
/// ends a week after it was commissioned.
///
///   required      = GPUs × (28 days − hours that the oracles skipped since the lot's first report)  [GPU-seconds]
///   available     = Δ available + GPUs × time before the first report                               [GPU-seconds]
///   working share = min(1, ⌊available ÷ (required × 95 %)⌋)                                         [bps]
library Meters {
    uint256 private constant COVERAGE_DAYS = 7;
    uint256 private constant OBSERVED_SEC = 28 days;
    /// The availability from which a lot counts in full.
    uint256 private constant FULL_BPS = 9500;
    /// The greatest age of a day that is observed. It leaves the caller little choice between good and bad days.
    uint256 private constant RECENT_SEC = 3 days;

    /// @dev See `Valuation.observe`.
    function observe(
        Observation storage last,
        ITelemetry telemetry,
        IRegistry.Lot memory lot,
        LotId lotId,
        uint64 dayAt
    ) internal {
        require(dayAt % DAY_SEC == 0, Valuation_NotMidnight(dayAt));
        require(dayAt > last.dayAt, Valuation_DayObserved(lotId, dayAt, last.dayAt));
        require(
            dayAt <= block.timestamp && block.timestamp <= dayAt + RECENT_SEC,
            Valuation_DayNotRecent(lotId, dayAt, block.timestamp)
        );
        (uint256 availableGpuSec, uint256 requiredGpuSec) = _availability(telemetry, lot, lotId, dayAt);
        // Days that were skipped throughout say nothing about the lot.
        uint16 workingShareBps =
            requiredGpuSec == 0
                ? last.shareBps()
                : uint16(Math.min(BPS, (availableGpuSec * BPS * BPS) / (requiredGpuSec * FULL_BPS)));
        if (workingShareBps != last.shareBps()) {
            // Otherwise one caller could observe a bad day, act on the value, and observe a good one.
            bool hasRisen = workingShareBps > last.shareBps();
            uint256 untilAt = last.movedAt + DAY_SEC;
            require(
                hasRisen == last.hasRisen || block.timestamp >= untilAt,
                Valuation_TurnTooSoon(lotId, workingShareBps, untilAt)
            );
            (last.movedAt, last.hasRisen) = (uint64(block.timestamp), hasRisen);
        }
        (last.dayAt, last.workingShareBps) = (dayAt, workingShareBps);
        emit Observed(lotId, dayAt, availableGpuSec, requiredGpuSec, workingShareBps);
    }

    /// @dev See `IAppraisal.coverageBps`.
    function coverageBps(
        ITelemetry telemetry,
        IRegistry.Lot memory lot,
        LotId lotId,
        uint64 dayAt
    ) internal view returns (uint16) {
        require(dayAt % DAY_SEC == 0, Valuation_NotMidnight(dayAt));
        uint256 firstEpoch = telemetry.firstEpoch(lotId);
        uint256 testedFromAt = firstEpoch > 0 ? (firstEpoch + 1) * EPOCH_SEC : _expectedAt(lot);
        uint256 reportingCount = 0;
        for (uint256 i = 0; i < COVERAGE_DAYS; ++i) {
            uint256 midnightAt = dayAt - i * DAY_SEC;
            uint256 count = _meterAt(telemetry, lotId, midnightAt).reportingCount;
            // An hour that the oracles skipped is required of nobody.
            uint64 epoch = _epochTo(midnightAt);
            bool isTested =
                midnightAt >= testedFromAt && telemetry.skippedCount(epoch) == telemetry.skippedCount(epoch - 1);
            reportingCount += isTested ? count : lot.gpuCount;
        }
        // No meter counts more GPUs than the lot has, so this is at most 10,000.
        return uint16((reportingCount * BPS) / (lot.gpuCount * COVERAGE_DAYS));
    }

    /// @dev See `IAppraisal.pueE4`.
    function pueE4(
        ITelemetry telemetry,
        LotId[] calldata lotIds,
        uint64 fromAt,
        uint64 untilAt
    ) internal view returns (uint256) {
        uint256 facilityWh = 0;
        uint256 itWh = 0;
        for (uint256 i = 0; i < lotIds.length; ++i) {
            ITelemetry.Meter memory start = _meterAt(telemetry, lotIds[i], fromAt);
            ITelemetry.Meter memory end = _meterAt(telemetry, lotIds[i], untilAt);
            facilityWh += end.facilityEnergyWh - start.facilityEnergyWh;
            itWh += end.itEnergyWh - start.itEnergyWh;
        }
        require(itWh > 0, Valuation_NoEnergy(fromAt, untilAt));
        return mulDivUp(facilityWh, 1e4, itWh);
    }

    /// @dev The GPU time of the 28 days up to a midnight. Curtailed time is not available: the operator reports it.
    function _availability(
        ITelemetry telemetry,
        IRegistry.Lot memory lot,
        LotId lotId,
        uint256 dayAt
    ) private view returns (uint256 availableGpuSec, uint256 requiredGpuSec) {
        uint256 fromAt = dayAt - OBSERVED_SEC;
        uint256 testedFromAt = telemetry.firstEpoch(lotId) * EPOCH_SEC;
        if (testedFromAt == 0) testedFromAt = (_expectedAt(lot) / EPOCH_SEC) * EPOCH_SEC;
        testedFromAt = Math.min(dayAt, Math.max(fromAt, testedFromAt));
        availableGpuSec = _meterAt(telemetry, lotId, dayAt).availableGpuSec + lot.gpuCount * (testedFromAt - fromAt);
        if (testedFromAt == fromAt) availableGpuSec -= _meterAt(telemetry, lotId, fromAt).availableGpuSec;
        uint256 skippedCount = telemetry.skippedCount(_epochTo(dayAt)) - telemetry.skippedCount(_epochTo(testedFromAt));
        requiredGpuSec = lot.gpuCount * (OBSERVED_SEC - skippedCount * EPOCH_SEC);
    }

    /// @dev The time from which a lot that never reported is expected to. A date in the future excuses nothing.
    function _expectedAt(IRegistry.Lot memory lot) private view returns (uint256) {
        return lot.commissionedAt > block.timestamp ? 0 : lot.commissionedAt + COVERAGE_DAYS * DAY_SEC;
    }

    /// @dev The Final meter at the start of the hour that a time is in.
    function _meterAt(
        ITelemetry telemetry,
        LotId lotId,
        uint256 timeAt
    ) private view returns (ITelemetry.Meter memory) {
        return telemetry.meterAt(lotId, _epochTo(timeAt));
    }

    /// @dev The last epoch that has ended by a time.
    function _epochTo(uint256 timeAt) private pure returns (uint64) {
        return uint64(timeAt / EPOCH_SEC - 1);
    }
}
