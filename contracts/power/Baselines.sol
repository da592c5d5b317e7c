// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {DAY_SEC} from "../calendar.sol";
import {skippedSec} from "../lease/skippedTime.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, LotId, mulDivDown, mulDivUp} from "../units.sol";
import {Measurement} from "./IPower.sol";

/// A lot in the hours of an event. Hours are epochs: `untilEpoch` is the one after the last.
struct Span {
    ITelemetry telemetry;
    LotId lotId;
    uint256 gpuCount;
    uint256 tdpW;
    uint256 fromEpoch;
    uint256 untilEpoch;
}

/// Earlier days that are like an event's.
struct LikeDays {
    uint256[] backCounts; // how many days before the event each lies
    uint256 paidWh; // what the payer has paid the lot for not using in the event's hours of these days
}

/// @title Measures from a lot's Final meters how much power it gave up. Roundings favour the payer.
/// @notice Energy is that at the wall. An hour that the oracles skipped is left out, in the event and in a baseline.
///
///   same day  = ⌊mean energy of 3 hours before and 2 after, one hour away on each side × hours⌋     [Wh]
///   like days = ⌊mean of metered and paid energy in the same hours of the like days × hours⌋,
///               the lower of those before the event and those before its announcement               [Wh]
///   used      = metered + ⌈GPU time that was not reported × 3 × design power⌉                       [Wh]
///   curtailed = min(same day, like days) − used, where above 0                                      [Wh]
///   idle      = min(⌊unallocated free GPU time × 1.5 × design power⌋,
///                   ⌊available GPU time × 1.5 × design power⌋ − metered)                            [Wh]
library Baselines {
    uint256 internal constant DAY_HOUR_COUNT = 24;
    // The hours that the same-day baseline reaches before and after an event, with the one that is left out.
    uint256 internal constant BEFORE_HOUR_COUNT = 4;
    uint256 internal constant AFTER_HOUR_COUNT = 3;
    // More than a GPU draws at the wall, in parts of its design power: the meters' bound of 1.6 × a PUE of 1.875. So
    // an operator gains nothing by stopping the agent of a busy host.
    uint256 internal constant MOST_DRAW_BPS = 30_000;
    // The power that a site keeps ready for a GPU: 1.25 at the host's plug × a PUE of 1.2.
    uint256 private constant READY_BPS = 15_000;
    uint256 private constant LIKE_DAY_COUNT = 10;
    uint256 private constant LOOK_BACK_DAY_COUNT = 45;

    /// @dev How many days before the event the newest like days lie whose hours were over by a time.
    function likeDays(
        Span memory span,
        uint256 byAt,
        int256 utcOffsetSec
    ) internal view returns (uint256[] memory all) {
        uint256 firstEpoch = span.telemetry.firstEpoch(span.lotId);
        uint256 newest = Math.ceilDiv(span.untilEpoch * EPOCH_SEC - byAt, DAY_SEC);
        uint256 oldest = firstEpoch == 0 ? 0 : Math.saturatingSub(span.fromEpoch, firstEpoch) / DAY_HOUR_COUNT;
        oldest = Math.min(oldest, newest + LOOK_BACK_DAY_COUNT - 1);
        uint256 dayIndex = uint256(int256(span.fromEpoch * EPOCH_SEC) + utcOffsetSec) / DAY_SEC;
        uint256[LIKE_DAY_COUNT] memory found;
        uint256 count;
        for (uint256 back = newest; back <= oldest && count < LIKE_DAY_COUNT; ++back) {
            if (_isWeekend(dayIndex - back) == _isWeekend(dayIndex)) found[count++] = back;
        }
        all = new uint256[](count);
        for (uint256 i; i < count; ++i) all[i] = found[i];
    }

    /// @param sets the like days before the event, and those before its announcement
    function curtailed(
        Span memory span,
        LikeDays[2] memory sets,
        uint256 toleranceBps
    ) internal view returns (Measurement memory m) {
        m.sameDayWh = _sameDayWh(span);
        (m.likeDaysWh, m.likeDayCount) = (_likeDaysWh(span, sets[0]), sets[0].backCounts.length);
        uint256 earlierWh = _likeDaysWh(span, sets[1]);
        if (earlierWh < m.likeDaysWh) (m.likeDaysWh, m.likeDayCount) = (earlierWh, sets[1].backCounts.length);
        m.usedWh = _usedWh(span);

        (uint256 lowWh, uint256 highWh) = (Math.min(m.sameDayWh, m.likeDaysWh), Math.max(m.sameDayWh, m.likeDaysWh));
        m.deliveredWh = Math.saturatingSub(lowWh, m.usedWh);
        m.isFlagged = (highWh - lowWh) * BPS > highWh * toleranceBps;
    }

    /// @dev Only available time has power to spare, so a GPU that is switched off or curtailed earns nothing.
    function idle(Span memory span, uint256 freeGpuCount) internal view returns (Measurement memory m) {
        (ITelemetry.Meter memory from, ITelemetry.Meter memory to) = _ends(span, span.fromEpoch, span.untilEpoch);
        uint256 upGpuSec = to.availableGpuSec - from.availableGpuSec;
        uint256 idleGpuSec = Math.min(
            Math.saturatingSub(upGpuSec, to.allocatedGpuSec - from.allocatedGpuSec),
            freeGpuCount * _countedSec(span, span.fromEpoch, span.untilEpoch)
        );
        m.usedWh = to.facilityEnergyWh - from.facilityEnergyWh;
        m.deliveredWh = Math.min(_readyWh(span, idleGpuSec), Math.saturatingSub(_readyWh(span, upGpuSec), m.usedWh));
    }

    function _sameDayWh(Span memory span) private view returns (uint256) {
        (uint256 firstEpoch, uint256 endEpoch) = (
            span.fromEpoch - BEFORE_HOUR_COUNT,
            span.untilEpoch + AFTER_HOUR_COUNT
        );
        return
            _baselineWh(
                span,
                _energyWh(span, firstEpoch, span.fromEpoch - 1) + _energyWh(span, span.untilEpoch + 1, endEpoch),
                _countedSec(span, firstEpoch, span.fromEpoch - 1) + _countedSec(span, span.untilEpoch + 1, endEpoch)
            );
    }

    function _likeDaysWh(Span memory span, LikeDays memory set) private view returns (uint256) {
        uint256 energyWh = set.paidWh;
        uint256 countedSec;
        for (uint256 i; i < set.backCounts.length; ++i) {
            uint256 hourCount = set.backCounts[i] * DAY_HOUR_COUNT;
            energyWh += _energyWh(span, span.fromEpoch - hourCount, span.untilEpoch - hourCount);
            countedSec += _countedSec(span, span.fromEpoch - hourCount, span.untilEpoch - hourCount);
        }
        return _baselineWh(span, energyWh, countedSec);
    }

    /// @dev What the lot would have used in the event, at the mean power of another time. 0 without such a time.
    function _baselineWh(Span memory span, uint256 energyWh, uint256 countedSec) private view returns (uint256) {
        if (countedSec == 0) return 0;
        return mulDivDown(energyWh, _countedSec(span, span.fromEpoch, span.untilEpoch), countedSec);
    }

    function _countedSec(Span memory span, uint256 fromEpoch, uint256 untilEpoch) private view returns (uint256) {
        (uint256 fromAt, uint256 untilAt) = (fromEpoch * EPOCH_SEC, untilEpoch * EPOCH_SEC);
        return untilAt - fromAt - skippedSec(span.telemetry, fromAt, untilAt);
    }

    function _usedWh(Span memory span) private view returns (uint256) {
        (ITelemetry.Meter memory from, ITelemetry.Meter memory to) = _ends(span, span.fromEpoch, span.untilEpoch);
        uint256 unreportedGpuSec = Math.saturatingSub(
            span.gpuCount * _countedSec(span, span.fromEpoch, span.untilEpoch),
            (to.availableGpuSec - from.availableGpuSec) + (to.curtailedGpuSec - from.curtailedGpuSec)
        );
        uint256 unreportedWh = mulDivUp(unreportedGpuSec * span.tdpW, MOST_DRAW_BPS, BPS * EPOCH_SEC);
        return to.facilityEnergyWh - from.facilityEnergyWh + unreportedWh;
    }

    function _readyWh(Span memory span, uint256 gpuSec) private pure returns (uint256) {
        return mulDivDown(gpuSec * span.tdpW, READY_BPS, BPS * EPOCH_SEC);
    }

    function _energyWh(Span memory span, uint256 fromEpoch, uint256 untilEpoch) private view returns (uint256) {
        (ITelemetry.Meter memory from, ITelemetry.Meter memory to) = _ends(span, fromEpoch, untilEpoch);
        return to.facilityEnergyWh - from.facilityEnergyWh;
    }

    /// @dev The meters at the starts of two epochs, which are those of the epochs before.
    function _ends(
        Span memory span,
        uint256 fromEpoch,
        uint256 untilEpoch
    ) private view returns (ITelemetry.Meter memory from, ITelemetry.Meter memory to) {
        from = span.telemetry.meterAt(span.lotId, uint64(fromEpoch - 1));
        to = span.telemetry.meterAt(span.lotId, uint64(untilEpoch - 1));
    }

    /// @dev Day 0, 1 January 1970, was a Thursday.
    function _isWeekend(uint256 dayIndex) private pure returns (bool) {
        return (dayIndex + 3) % 7 >= 5;
    }
}
