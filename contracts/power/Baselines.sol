// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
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

/// @title Measures from a lot's Final meters how much power it gave up. Roundings favour the payer.
/// @notice Energy is that at the wall.
///
///   same day  = ⌊energy of 3 hours before and 2 after, one hour away on each side × hours ÷ 5⌋      [Wh]
///   like days = ⌊mean energy of the same hours on the like days⌋                                    [Wh]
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

    /// @param likeDayCounts how many days before the event each like day lies
    function curtailed(
        Span memory span,
        uint256[] memory likeDayCounts,
        uint256 toleranceBps
    ) internal view returns (Measurement memory m) {
        (uint256 fromEpoch, uint256 untilEpoch) = (span.fromEpoch, span.untilEpoch);
        uint256 aroundWh =
            _energyWh(span, fromEpoch - BEFORE_HOUR_COUNT, fromEpoch - 1) +
                _energyWh(span, untilEpoch + 1, untilEpoch + AFTER_HOUR_COUNT);
        m.sameDayWh = mulDivDown(aroundWh, untilEpoch - fromEpoch, BEFORE_HOUR_COUNT + AFTER_HOUR_COUNT - 2);
        m.likeDayCount = likeDayCounts.length;
        for (uint256 i; i < likeDayCounts.length; ++i) {
            uint256 hourCount = likeDayCounts[i] * DAY_HOUR_COUNT;
            m.likeDaysWh += _energyWh(span, fromEpoch - hourCount, untilEpoch - hourCount);
        }
        if (m.likeDayCount != 0) m.likeDaysWh /= m.likeDayCount;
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
            freeGpuCount * (span.untilEpoch - span.fromEpoch) * EPOCH_SEC
        );
        m.usedWh = to.facilityEnergyWh - from.facilityEnergyWh;
        m.deliveredWh = Math.min(_readyWh(span, idleGpuSec), Math.saturatingSub(_readyWh(span, upGpuSec), m.usedWh));
    }

    function _usedWh(Span memory span) private view returns (uint256) {
        (ITelemetry.Meter memory from, ITelemetry.Meter memory to) = _ends(span, span.fromEpoch, span.untilEpoch);
        uint256 unreportedGpuSec = Math.saturatingSub(
            span.gpuCount * (span.untilEpoch - span.fromEpoch) * EPOCH_SEC,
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
}
