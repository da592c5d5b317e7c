// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {DAY_SEC} from "../calendar.sol";
import {Category, ILotIncome} from "../lease/ILotIncome.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, WAD, mulDivDown, mulDivUp} from "../units.sol";
import {Book, DAY_HOUR_COUNT, INCOME_DUE_SEC, Series} from "./ComputeBook.sol";
import {DayResult, IComputeMarket, Missed, Shortfall, Supply} from "./IComputeMarket.sol";
import {Prices} from "./Prices.sol";
import {Cursor, Sales, Timeline} from "./Timeline.sol";

/// @title What the market asks the telemetry beyond its common interface.
interface ISkips {
    /// @notice Whether a quorum skipped an epoch, so that no lot has counted anything in it.
    function skipped(uint64 epoch) external view returns (bool);
}

/// @title Settles the days of a series from the Final meters of its lot.
/// @notice A run is the time between two edges of the sales, inside one day. In a run every sold GPU counts as
/// delivered for the same part of the time as the lot's GPUs were available. Roundings favour the buyers.
///
///   missed = GPUs of the lot × seconds − Δavailable                                          [GPU-seconds]
///            of it, in this order: unmetered, maintenance, curtailed within the day's flexibility, undelivered
///   income = ⌊paid for the run × (1 − ⌈missed ÷ (GPUs × seconds)⌉)⌋, for spot and forward each  [assets]
///
/// A day needs the meters at its midnights. It needs those at the edges of its sold runs only if time is missing, and
/// none if nothing is sold. Runs as a linked library, on the market's own book and money.
library Delivery {
    using SafeERC20 for IERC20;
    using Timeline for Sales;
    using Timeline for uint256[3];

    struct Run {
        uint256 fromIndex;
        uint256 untilIndex;
        uint256 soldCount;
        uint256 spotAssets;
        Missed missed;
    }

    struct Day {
        uint256 seriesId;
        uint256 dayAt;
        uint256 lotGpuCount;
        Run[] runs; // those with sales
        uint256 runCount;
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
        Prices.update(book, series, seriesId);
        uint256 lotGpuCount = book.registry.lot(series.terms.lotId).gpuCount;
        for (uint256 i; i < dayCount && series.settled.hourIndex < series.endIndex; ++i) {
            Day memory day;
            (day.seriesId, day.lotGpuCount) = (seriesId, lotGpuCount);
            _settleDay(book, series, day);
        }
        book.sumLot(series.terms.lotId);
    }

    function _settleDay(Book storage book, Series storage series, Day memory day) private {
        uint256 dayIndex = series.settled.hourIndex - (series.settled.hourIndex % DAY_HOUR_COUNT);
        day.dayAt = series.timeOf(dayIndex);
        uint256 endAt = day.dayAt + DAY_SEC;
        require(block.timestamp >= endAt, IComputeMarket.Compute_TooEarly(endAt));
        _pass(series, day, Math.min(series.endIndex, dayIndex + DAY_HOUR_COUNT));
        if (day.runCount != 0 && !_meterDay(book, series, day)) _judge(book, series, day);
        for (uint256 i; i < day.runCount; ++i) _divide(series, day, day.runs[i]);

        DayResult memory result = day.result;
        uint256 incomeAssets = result.spotAssets + result.forwardAssets;
        series.funds.escrowAssets -= uint128(incomeAssets + result.refundAssets);
        series.funds.refundAssets += uint128(result.refundAssets);
        emit IComputeMarket.DaySettled(day.seriesId, day.dayAt, result, series.gpuHourWh);
        if (incomeAssets != 0) book.asset.forceApprove(address(book.leases), incomeAssets);
        _remit(book, series, Category.Spot, result.spotAssets, endAt);
        _remit(book, series, Category.Forward, result.forwardAssets, endAt);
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
            run.soldCount = cursor.spotCount + series.forwardCount;
            if (run.soldCount == 0) continue;
            run.spotAssets = hourCount * cursor.spotAssets;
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
        uint256 hourCount = run.untilIndex - run.fromIndex;
        uint256 forwardAssets = hourCount * series.forwardCount * series.forwardAssets;
        uint256 paidAssets = run.spotAssets + forwardAssets;
        Shortfall memory shortfall = _shortfallOf(day, run);
        uint256 missedWad = shortfall.excusedWad + shortfall.faultWad;
        uint256 spotAssets = mulDivDown(run.spotAssets, WAD - missedWad, WAD);
        forwardAssets = mulDivDown(forwardAssets, WAD - missedWad, WAD);
        day.result.spotAssets += spotAssets;
        day.result.forwardAssets += forwardAssets;
        if (missedWad == 0) return;
        day.result.refundAssets += paidAssets - spotAssets - forwardAssets;
        series.missedWad += paidAssets * missedWad;
        series.faultWad += paidAssets * shortfall.faultWad;
        series.shortfalls.push(shortfall);
        emit IComputeMarket.HoursMissed(day.seriesId, run.soldCount, run.missed, shortfall);
    }

    function _remit(
        Book storage book,
        Series storage series,
        Category category,
        uint256 assets,
        uint256 endAt
    ) private {
        if (assets == 0) return;
        ILotIncome leases = ILotIncome(address(book.leases));
        leases.remit(series.terms.lotId, address(book.asset), category, assets, endAt + INCOME_DUE_SEC);
    }

    /// @dev Finds what each run missed, the index, and whether the day is penalised.
    function _judge(Book storage book, Series storage series, Day memory day) private view {
        uint256 allGpuSec = day.lotGpuCount * DAY_SEC;
        day.flexibleGpuSec = (allGpuSec * series.terms.service.flexibilityBps) / BPS;
        uint256 undeliveredGpuSec;
        for (uint256 i; i < day.runCount; ++i) {
            _meterRun(book, series, day, day.runs[i]);
            undeliveredGpuSec += day.runs[i].missed.undeliveredGpuSec;
        }
        if (undeliveredGpuSec == 0) return;
        day.isPenalised = undeliveredGpuSec * BPS > allGpuSec * (BPS - series.terms.service.availabilityBps);
        day.indexAssets = book.indexAssets(series, day.dayAt);
        if (day.indexAssets != 0) return;
        day.indexAssets = book.weekIndexAssets(series, day.dayAt);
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
        uint256 leftGpuSec = day.lotGpuCount * (untilAt - fromAt);
        leftGpuSec = Math.saturatingSub(leftGpuSec, to.availableGpuSec - from.availableGpuSec);
        Missed memory missed = run.missed;
        // An hour without a report is missing whole.
        if (leftGpuSec >= day.lotGpuCount * EPOCH_SEC) {
            missed.unmeteredGpuSec = Math.min(leftGpuSec, _unmeteredSec(book, fromAt, untilAt) * day.lotGpuCount);
            leftGpuSec -= missed.unmeteredGpuSec;
        }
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
        uint256 allGpuSec = (run.untilIndex - run.fromIndex) * EPOCH_SEC * day.lotGpuCount;
        uint256 excusedGpuSec = missed.unmeteredGpuSec + missed.maintenanceGpuSec + missed.curtailedGpuSec;
        uint64 missedWad = uint64(mulDivUp(excusedGpuSec + missed.undeliveredGpuSec, WAD, allGpuSec));
        (shortfall.fromIndex, shortfall.untilIndex) = (uint16(run.fromIndex), uint16(run.untilIndex));
        shortfall.faultWad = uint64(mulDivUp(missed.undeliveredGpuSec, WAD, allGpuSec));
        shortfall.excusedWad = missedWad - shortfall.faultWad;
        (shortfall.indexAssets, shortfall.isPenalised) = (uint72(day.indexAssets), day.isPenalised);
    }
}
