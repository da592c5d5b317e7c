// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {DAY_SEC} from "../calendar.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, LotId, WAD, mulDivDown, mulDivUp} from "../units.sol";
import {Book, DAY_HOUR_COUNT, EXACT_SCALE, Proven, Series} from "./ComputeBook.sol";
import {DayResult, IComputeMarket, Missed, Shortfall, Supply} from "./IComputeMarket.sol";
import {Income} from "./Income.sol";
import {Prices} from "./Prices.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title What the market asks the telemetry beyond its common interface.
interface ISkips {
    /// @notice Whether a quorum skipped an epoch, so that no lot has counted anything in it.
    function skipped(uint64 epoch) external view returns (bool);
}

/// @title Settles the days of a series from the Final meters of its lot.
/// @notice A run is the time between two edges of the sales, inside one day. The meter of a lot cannot say whose GPU
/// was down, so it refunds only as far as the lot's available time was below the sold time. All sold GPUs share that
/// alike. Seconds that a buyer has proven are refunded to it, and count as not sold. Roundings favour the buyers.
///
///   sold   = sold GPUs × seconds − proven                                                 [GPU-seconds]
///   missed = sold − Δavailable, and all of an hour without a report                       [GPU-seconds]
///            of it, in this order: unmetered, maintenance, curtailed within the day's flexibility, undelivered
///   income = ⌊price of the sold time × (1 − ⌈missed ÷ sold⌉)⌋, for spot and forward each    [assets]
///
/// A day needs the meters at its midnights. It needs those at the edges of its sold runs only if time is missing, and
/// none if nothing is sold. Runs as a linked library, on the market's own book and money.
library Delivery {
    using Timeline for Sales;
    using Timeline for uint256[3];

    struct Run {
        uint256 fromIndex;
        uint256 untilIndex;
        uint256 soldCount;
        uint256 spotAssets;
        uint256 forwardAssets;
        Proven proven;
        uint256 soldGpuSec; // without the proven ones
        Missed missed;
    }

    struct Day {
        uint256 seriesId;
        uint256 dayAt;
        uint256 lotGpuCount;
        Run[] runs; // those with sales
        uint256 runCount;
        uint256 soldGpuSec;
        uint256 deliveredGpuSec;
        uint256 flexibleGpuSec; // what may still be curtailed
        uint256 indexAssets;
        bool isPenalised;
        DayResult result;
    }

    // How long after its end a day with undelivered time waits for its index. Then the week before counts.
    uint256 private constant INDEX_WAIT_SEC = 3 days;

    /// @notice See `ComputeMarket.settle`.
    function settle(Book storage book, uint256 seriesId, uint256 dayCount) external {
        Series storage series = book.known(seriesId);
        require(series.settled.hourIndex < series.endIndex, IComputeMarket.Compute_AllSettled(seriesId));
        Prices.refresh(book, series, seriesId);
        uint256 lotGpuCount = book.registry.lot(series.terms.lotId).gpuCount;
        for (uint256 i; i < dayCount && series.settled.hourIndex < series.endIndex; ++i) {
            Day memory day;
            (day.seriesId, day.lotGpuCount) = (seriesId, lotGpuCount);
            _settleDay(book, series, day);
        }
        book.sumLot(series.terms.lotId);
    }

    /// @notice See `ILotHours.rentLimitAssets`.
    function rentLimitAssets(
        Book storage book,
        LotId lotId,
        uint256 gpuSec,
        uint256 timeAt
    ) external view returns (uint256) {
        return Income.rentLimitAssets(book, book.registry.lot(lotId).modelId, gpuSec, timeAt);
    }

    function _settleDay(Book storage book, Series storage series, Day memory day) private {
        uint256 dayIndex = series.settled.hourIndex - (series.settled.hourIndex % DAY_HOUR_COUNT);
        day.dayAt = series.timeOf(dayIndex);
        uint256 endAt = day.dayAt + DAY_SEC;
        require(block.timestamp >= endAt, IComputeMarket.Compute_TooEarly(endAt));
        _pass(series, day, Math.min(series.endIndex, dayIndex + DAY_HOUR_COUNT));
        if (day.runCount != 0 && !_meterDay(book, series, day)) _judge(book, series, day);
        for (uint256 i; i < day.runCount; ++i) _divide(series, day, day.runs[i]);
        Income.payDay(book, day.seriesId, dayIndex, day.result, day.deliveredGpuSec);
    }

    /// @dev Walks over the hours of a day, lists its sold runs, and lets the hours lapse that were not used.
    function _pass(Series storage series, Day memory day, uint256 untilIndex) private {
        Cursor memory cursor = series.settled;
        uint256 allUnits = (untilIndex - cursor.hourIndex) * series.terms.gpuCount;
        uint256 usedUnits;
        while (cursor.hourIndex < untilIndex) {
            Run memory run;
            run.fromIndex = cursor.hourIndex;
            uint256 hourCount = series.sales.advance(cursor, untilIndex);
            run.untilIndex = cursor.hourIndex;
            run.soldCount = cursor.spotCount + series.forwardCountAt(cursor);
            if (run.soldCount == 0) continue;
            run.spotAssets = hourCount * cursor.spotAssets;
            run.forwardAssets = hourCount * series.forwardCountAt(cursor) * series.forwardAssets;
            // A proven hour is a run of its own.
            if (hourCount == 1) run.proven = series.proven[run.fromIndex];
            run.soldGpuSec = hourCount * run.soldCount * EPOCH_SEC - run.proven.gpuSec;
            day.soldGpuSec += run.soldGpuSec;
            usedUnits += hourCount * cursor.usedCount;
            day.result.soldUnits += hourCount * run.soldCount;
            if (day.runCount == 0) day.runs = new Run[](untilIndex - run.untilIndex + 1);
            day.runs[day.runCount++] = run;
        }
        series.settled = cursor;
        Supply storage supply = series.supply;
        supply.freeUnits -= uint32(allUnits - day.result.soldUnits);
        supply.heldUnits -= uint32(day.result.soldUnits - usedUnits);
        supply.lapsedUnits += uint32(allUnits - usedUnits);
    }

    /// @dev Returns whether all GPUs were available all day. If they were for half of it, the day's energy at the wall
    /// counts in the floor from now on.
    function _meterDay(Book storage book, Series storage series, Day memory day) private returns (bool) {
        ITelemetry.Meter memory from = _meterAt(book, series, day.dayAt);
        ITelemetry.Meter memory to = _meterAt(book, series, day.dayAt + DAY_SEC);
        (uint256 upGpuSec, uint256 allGpuSec) = (to.availableGpuSec - from.availableGpuSec, day.lotGpuCount * DAY_SEC);
        if (2 * upGpuSec >= allGpuSec) {
            uint256 energyWh = mulDivUp(to.facilityEnergyWh - from.facilityEnergyWh, EPOCH_SEC, upGpuSec);
            series.gpuHourWh = uint32(Math.min(energyWh, type(uint32).max));
        }
        return upGpuSec >= allGpuSec;
    }

    /// @dev Divides the price of a run between the lot's payee and the refunds.
    function _divide(Series storage series, Day memory day, Run memory run) private {
        Shortfall memory shortfall = _shortfallOf(day, run);
        uint256 missedWad = shortfall.excusedWad + shortfall.faultWad;
        uint256 forwardAssetSec =
            run.forwardAssets * EPOCH_SEC - uint256(run.proven.forwardGpuSec) * series.forwardAssets;
        uint256 spotScaled = (run.spotAssets * EPOCH_SEC - run.proven.spotAssetSec) * (WAD - missedWad);
        uint256 forwardScaled = forwardAssetSec * (WAD - missedWad);
        uint256 paidAssets = run.spotAssets + run.forwardAssets;

        day.result.spotAssets += spotScaled / EXACT_SCALE;
        day.result.forwardAssets += forwardScaled / EXACT_SCALE;
        day.result.refundAssets += paidAssets - spotScaled / EXACT_SCALE - forwardScaled / EXACT_SCALE;
        day.deliveredGpuSec += run.soldGpuSec - mulDivDown(run.soldGpuSec, missedWad, WAD);
        series.forwardEscrowAssets -= uint128(run.forwardAssets);
        series.missedScaled += paidAssets * EXACT_SCALE - spotScaled - forwardScaled;
        if (missedWad == 0) return;
        series.faultScaled += forwardAssetSec * shortfall.faultWad;
        series.shortfalls.push(shortfall);
        emit IComputeMarket.HoursMissed(day.seriesId, run.soldCount, run.missed, shortfall);
    }

    /// @dev Finds what each run missed, the index, and whether the day is penalised.
    function _judge(Book storage book, Series storage series, Day memory day) private view {
        day.flexibleGpuSec = (day.soldGpuSec * series.terms.service.flexibilityBps) / BPS;
        uint256 undeliveredGpuSec;
        for (uint256 i; i < day.runCount; ++i) {
            _meterRun(book, series, day, day.runs[i]);
            undeliveredGpuSec += day.runs[i].missed.undeliveredGpuSec;
        }
        if (undeliveredGpuSec == 0) return;
        day.isPenalised = undeliveredGpuSec * BPS > day.soldGpuSec * (BPS - series.terms.service.availabilityBps);
        day.indexAssets = book.indexAssets(series.terms.modelId, day.dayAt);
        if (day.indexAssets != 0) return;
        day.indexAssets = book.weekIndexAssets(series.terms.modelId, day.dayAt);
        uint256 untilAt = day.dayAt + DAY_SEC + INDEX_WAIT_SEC;
        require(
            day.indexAssets == 0 || block.timestamp >= untilAt,
            IComputeMarket.Compute_IndexNotFixed(day.dayAt, untilAt)
        );
    }

    function _meterRun(Book storage book, Series storage series, Day memory day, Run memory run) private view {
        (uint256 fromAt, uint256 untilAt) = (series.timeOf(run.fromIndex), series.timeOf(run.untilIndex));
        ITelemetry.Meter memory from = _meterAt(book, series, fromAt);
        ITelemetry.Meter memory to = _meterAt(book, series, untilAt);
        uint256 upGpuSec = to.availableGpuSec - from.availableGpuSec;
        Missed memory missed = run.missed;
        // An hour without a report is missing whole, for all GPUs of the lot.
        uint256 darkSec = Math.saturatingSub(untilAt - fromAt, Math.ceilDiv(upGpuSec, day.lotGpuCount));
        if (darkSec >= EPOCH_SEC) {
            darkSec = Math.min(darkSec, _unmeteredSec(book, fromAt, untilAt));
            missed.unmeteredGpuSec = Math.min(run.soldGpuSec, darkSec * run.soldCount);
        }
        uint256 leftGpuSec = Math.saturatingSub(run.soldGpuSec - missed.unmeteredGpuSec, upGpuSec);
        if (series.maintenance.isMarked(run.fromIndex)) {
            missed.maintenanceGpuSec = leftGpuSec;
            return;
        }
        uint256 curtailedGpuSec = Math.min(leftGpuSec, to.curtailedGpuSec - from.curtailedGpuSec);
        missed.curtailedGpuSec = Math.min(curtailedGpuSec, day.flexibleGpuSec);
        day.flexibleGpuSec -= missed.curtailedGpuSec;
        missed.undeliveredGpuSec = leftGpuSec - missed.curtailedGpuSec;
    }

    /// @dev The time for which the oracles filed no report: they skipped it, or were gone.
    function _unmeteredSec(Book storage book, uint256 fromAt, uint256 untilAt) private view returns (uint256 sec) {
        uint256 reportedUntilAt = book.telemetry.reportedUntilAt();
        for (uint256 hourAt = fromAt; hourAt < untilAt; hourAt += EPOCH_SEC) {
            if (hourAt >= reportedUntilAt || ISkips(address(book.telemetry)).skipped(uint64(hourAt / EPOCH_SEC))) {
                sec += EPOCH_SEC;
            }
        }
    }

    function _meterAt(
        Book storage book,
        Series storage series,
        uint256 timeAt
    ) private view returns (ITelemetry.Meter memory) {
        return book.telemetry.meterAt(series.terms.lotId, uint64(timeAt / EPOCH_SEC - 1));
    }

    function _shortfallOf(Day memory day, Run memory run) private pure returns (Shortfall memory shortfall) {
        Missed memory missed = run.missed;
        uint256 excusedGpuSec = missed.unmeteredGpuSec + missed.maintenanceGpuSec + missed.curtailedGpuSec;
        if (excusedGpuSec + missed.undeliveredGpuSec == 0) return shortfall;
        uint64 missedWad = uint64(mulDivUp(excusedGpuSec + missed.undeliveredGpuSec, WAD, run.soldGpuSec));
        (shortfall.fromIndex, shortfall.untilIndex) = (uint16(run.fromIndex), uint16(run.untilIndex));
        shortfall.faultWad = uint64(mulDivUp(missed.undeliveredGpuSec, WAD, run.soldGpuSec));
        shortfall.excusedWad = missedWad - shortfall.faultWad;
        (shortfall.indexAssets, shortfall.isPenalised) = (uint72(day.indexAssets), day.isPenalised);
    }
}
