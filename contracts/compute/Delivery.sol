// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {DAY_SEC} from "../calendar.sol";
import {ITelemetry} from "../telemetry/ITelemetry.sol";
import {BPS, EPOCH_SEC, LotId, WAD, mulDivUp} from "../units.sol";
import {Book, DAY_HOUR_COUNT, EXACT_SCALE, LotHours, Proven, Series, SharedDay, Tally} from "./ComputeBook.sol";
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
/// was down, so it refunds only as far as the lot's available time in an hour was below the sold time. Seconds that a
/// buyer has proven are refunded to it, and count as not sold. Roundings favour the buyers.
///
/// A spot right can be bought when its GPUs are known to be dead, and that must add nothing to the damages. So the
/// auction's rights have the available time first and are judged as if nothing else were sold, and the spot rights
/// share the time that is left. All series of a lot share its one meter in this way: see `_rankOf`. For each of the two
/// parts of a run:
///
///   sold    = sold GPUs × seconds − proven                                                [GPU-seconds]
///   missed  = Σ of its hours: sold − its share of the time; all without a report          [GPU-seconds]
///             of it, in this order: unmetered, maintenance, curtailed within the day's flexibility, undelivered
///   income  = ⌊price of the sold time × (1 − ⌈missed ÷ sold⌉)⌋                            [assets]
///
/// A day needs the meters at its midnights. It needs others only to find the sold hours in which time is missing, and
/// none if nothing is sold. Runs as a linked library, on the market's own book and money.
library Delivery {
    using Timeline for Sales;
    using Timeline for uint256[3];

    /// What the auction, or the spot sale, has in a run.
    struct Part {
        uint256 soldCount;
        uint256 paidAssets;
        uint256 soldGpuSec; // without the proven ones …
        uint256 soldAssetSec; // … and their price × their seconds
        Missed missed;
        uint256 provenGpuSec;
        uint256 faultGpuSec; // the proven seconds that earn damages
    }

    struct Run {
        uint256 fromIndex;
        uint256 untilIndex;
        Part[2] parts;
    }

    /// Some hours of a run, and what the lot's meter counted in them.
    struct Span {
        uint256 fromAt;
        uint256 untilAt;
        uint256 upGpuSec;
        uint256 curtailedGpuSec;
    }

    /// What a part has of the time that the lot's meter counted in an hour.
    struct Share {
        uint256 upGpuSec;
        uint256 curtailedGpuSec;
        uint256 confirmedGpuSec; // its proven seconds, as far as the meter lacks them too
    }

    /// What the auction, or the spot sale, has in a day.
    struct Total {
        uint256 soldGpuSec;
        uint256 excusedGpuSec; // curtailed so far, within the flexibility
        uint256 undeliveredGpuSec;
    }

    struct Day {
        uint256 seriesId;
        uint256 dayAt;
        uint256 lotGpuCount;
        Run[] runs; // those with sales
        uint256 runCount;
        Total[2] totals;
        uint256 deliveredGpuSec;
        uint256 indexAssets;
        DayResult result;
        Tally[] tallies; // of its hours, if time is missing
    }

    // The parts of a run, in the order in which they get the available time.
    uint256 private constant FORWARD = 0;
    uint256 private constant SPOT = 1;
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
        Cursor memory cursor = _pass(series, day, Math.min(series.endIndex, dayIndex + DAY_HOUR_COUNT));
        if (day.runCount != 0 && !_meterDay(book, series, day)) _judge(book, series, day);
        series.settled = cursor;
        for (uint256 i; i < day.runCount; ++i) {
            day.result.forwardAssets += _divide(series, day, day.runs[i], FORWARD);
            day.result.spotAssets += _divide(series, day, day.runs[i], SPOT);
            _judgeProofs(series, day, day.runs[i]);
        }
        Income.payDay(book, day.seriesId, dayIndex, day.result, day.deliveredGpuSec);
    }

    /// @dev Walks over the hours of a day, lists its sold runs, and lets the hours lapse that were not used.
    function _pass(Series storage series, Day memory day, uint256 untilIndex) private returns (Cursor memory cursor) {
        cursor = series.settled;
        uint256 allUnits = (untilIndex - cursor.hourIndex) * series.terms.gpuCount;
        uint256 usedUnits;
        while (cursor.hourIndex < untilIndex) {
            Run memory run;
            run.fromIndex = cursor.hourIndex;
            uint256 hourCount = series.sales.advance(cursor, untilIndex);
            run.untilIndex = cursor.hourIndex;
            uint256 soldCount = cursor.spotCount + series.forwardCountAt(cursor);
            if (soldCount == 0) continue;
            _fill(series, run, cursor);
            // Proven time counts here, or a proof would shrink the day's flexibility and so create damages.
            day.totals[FORWARD].soldGpuSec += hourCount * run.parts[FORWARD].soldCount * EPOCH_SEC;
            day.totals[SPOT].soldGpuSec += hourCount * run.parts[SPOT].soldCount * EPOCH_SEC;
            usedUnits += hourCount * cursor.usedCount;
            day.result.soldUnits += hourCount * soldCount;
            if (day.runCount == 0) day.runs = new Run[](untilIndex - run.untilIndex + 1);
            day.runs[day.runCount++] = run;
        }
        Supply storage supply = series.supply;
        supply.freeUnits -= uint32(allUnits - day.result.soldUnits);
        supply.heldUnits -= uint32(day.result.soldUnits - usedUnits);
        supply.lapsedUnits += uint32(allUnits - usedUnits);
    }

    /// @dev Notes what the parts of a run have sold, from the cursor at its end.
    function _fill(Series storage series, Run memory run, Cursor memory cursor) private view {
        uint256 hourCount = run.untilIndex - run.fromIndex;
        // A proven hour is a run of its own.
        Proven memory proven;
        if (hourCount == 1) proven = series.proven[run.fromIndex];
        (Part memory forward, Part memory spot) = (run.parts[FORWARD], run.parts[SPOT]);
        (forward.provenGpuSec, spot.provenGpuSec) = (proven.forwardGpuSec, proven.gpuSec - proven.forwardGpuSec);
        forward.soldCount = series.forwardCountAt(cursor);
        forward.paidAssets = hourCount * forward.soldCount * series.forwardAssets;
        forward.soldGpuSec = hourCount * forward.soldCount * EPOCH_SEC - forward.provenGpuSec;
        forward.soldAssetSec = forward.soldGpuSec * series.forwardAssets;
        spot.soldCount = cursor.spotCount;
        spot.paidAssets = hourCount * cursor.spotAssets;
        spot.soldGpuSec = hourCount * spot.soldCount * EPOCH_SEC - spot.provenGpuSec;
        spot.soldAssetSec = spot.paidAssets * EPOCH_SEC - proven.spotAssetSec;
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

    /// @dev Divides the price of a part of a run between the refunds and the lot's payee, and returns the payee's.
    function _divide(
        Series storage series,
        Day memory day,
        Run memory run,
        uint256 kind
    ) private returns (uint256 incomeAssets) {
        Part memory part = run.parts[kind];
        if (part.soldCount == 0) return 0;
        Shortfall memory shortfall = _shortfallOf(series, day, run, kind);
        uint256 incomeScaled = part.soldAssetSec * (WAD - shortfall.excusedWad - shortfall.faultWad);
        incomeAssets = incomeScaled / EXACT_SCALE;
        day.result.refundAssets += part.paidAssets - incomeAssets;
        day.deliveredGpuSec += _deliveredGpuSec(part);
        series.missedScaled += part.paidAssets * EXACT_SCALE - incomeScaled;
        if (kind == FORWARD) {
            series.forwardEscrowAssets -= uint128(part.paidAssets);
            series.faultScaled += part.soldAssetSec * shortfall.faultWad;
        }
        if (shortfall.excusedWad + shortfall.faultWad == 0) return incomeAssets;
        (kind == FORWARD ? series.forwardShortfalls : series.spotShortfalls).push(shortfall);
        emit IComputeMarket.PartMissed(day.seriesId, kind == FORWARD);
        emit IComputeMarket.HoursMissed(day.seriesId, part.soldCount, part.missed, shortfall);
    }

    /// @dev Stores which part of the seconds that the auction's rights have proven in a run earns damages.
    function _judgeProofs(Series storage series, Day memory day, Run memory run) private {
        Part memory part = run.parts[FORWARD];
        if (part.provenGpuSec == 0) return;
        Shortfall memory shortfall = _emptyShortfall(series, day, run, FORWARD);
        shortfall.faultWad = uint64(mulDivUp(part.faultGpuSec, WAD, part.provenGpuSec));
        shortfall.excusedWad = uint64(WAD) - shortfall.faultWad;
        series.faultScaled += part.provenGpuSec * series.forwardAssets * shortfall.faultWad;
        series.provenShortfalls.push(shortfall);
        emit IComputeMarket.ProofsJudged(day.seriesId, shortfall);
    }

    /// @dev What all series of a lot have sold in each hour of a day, whichever of them is settled first.
    function _tally(Book storage book, LotHours storage lot, uint256 dayAt) private returns (Tally[] memory tallies) {
        SharedDay storage shared = lot.sharedDays[dayAt];
        tallies = new Tally[](DAY_HOUR_COUNT);
        if (shared.isTallied) {
            for (uint256 i; i < DAY_HOUR_COUNT; ++i) tallies[i] = shared.tallies[i];
            return tallies;
        }
        uint256 seriesCount;
        for (uint256 i; i < lot.seriesKeys.length; ++i) {
            if (_addSales(book.series[lot.seriesKeys[i]], dayAt, tallies)) ++seriesCount;
        }
        if (seriesCount == 1) return tallies;
        shared.isTallied = true;
        for (uint256 i; i < DAY_HOUR_COUNT; ++i) shared.tallies[i] = tallies[i];
    }

    /// @dev Adds the sales of a series to the tallies of a day, and returns whether it has any.
    function _addSales(
        Series storage series,
        uint256 dayAt,
        Tally[] memory tallies
    ) private view returns (bool isSold) {
        if (dayAt < series.terms.fromAt) return false;
        Cursor memory cursor = series.settled;
        uint256 index = (dayAt - series.terms.fromAt) / EPOCH_SEC;
        uint256 untilIndex = Math.min(series.endIndex, index + DAY_HOUR_COUNT);
        if (index >= untilIndex) return false;
        series.sales.skip(cursor, index);
        while (cursor.hourIndex < untilIndex) {
            Run memory run;
            run.fromIndex = cursor.hourIndex;
            run.untilIndex = run.fromIndex + series.sales.advance(cursor, untilIndex);
            _fill(series, run, cursor);
            for (uint256 kind = FORWARD; kind <= SPOT; ++kind) {
                Part memory part = run.parts[kind];
                if (part.soldCount == 0) continue;
                isSold = true;
                uint256 rank = _rankOf(series, run, kind);
                for (index = run.fromIndex; index < run.untilIndex; ++index) {
                    Tally memory tally = tallies[index % DAY_HOUR_COUNT];
                    tally.soldGpuSecs[rank] += uint32(part.soldCount * EPOCH_SEC);
                    tally.provenGpuSecs[rank] += uint32(part.provenGpuSec);
                }
            }
        }
    }

    /// @dev The order in which sales get a lot's available time: firm auctions, flexible auctions, firm spot sales,
    /// flexible spot sales, and then the auctions and spot sales that are in maintenance.
    function _rankOf(Series storage series, Run memory run, uint256 kind) private view returns (uint256) {
        if (series.maintenance.isMarked(run.fromIndex)) return 4 + kind;
        return 2 * kind + (series.terms.service.flexibilityBps == 0 ? 0 : 1);
    }

    /// @dev Finds what each run missed, and the index.
    function _judge(Book storage book, Series storage series, Day memory day) private {
        day.tallies = _tally(book, book.lots[series.terms.lotId], day.dayAt);
        for (uint256 i; i < day.runCount; ++i) {
            Run memory run = day.runs[i];
            Span memory span = _spanOf(book, series, series.timeOf(run.fromIndex), series.timeOf(run.untilIndex));
            _search(book, series, day, run, span);
        }
        if (day.totals[FORWARD].undeliveredGpuSec + day.totals[SPOT].undeliveredGpuSec == 0) return;
        day.indexAssets = book.indexAssets(series.terms.modelId, day.dayAt);
        if (day.indexAssets != 0) return;
        day.indexAssets = book.weekIndexAssets(series.terms.modelId, day.dayAt);
        uint256 untilAt = day.dayAt + DAY_SEC + INDEX_WAIT_SEC;
        require(
            day.indexAssets == 0 || block.timestamp >= untilAt,
            IComputeMarket.Compute_IndexNotFixed(day.dayAt, untilAt)
        );
    }

    /// @dev Judges each hour of a span by itself. Recording a meter costs gas, so the span is halved only while its
    /// hours can differ: not if it counted nothing, or lacks no more than the unsold GPUs have in one hour.
    function _search(
        Book storage book,
        Series storage series,
        Day memory day,
        Run memory run,
        Span memory span
    ) private view {
        uint256 hourCount = (span.untilAt - span.fromAt) / EPOCH_SEC;
        if (span.upGpuSec >= (hourCount - 1) * day.lotGpuCount * EPOCH_SEC + _mostSoldGpuSec(day, span)) return;
        if (hourCount == 1 || span.upGpuSec + span.curtailedGpuSec == 0) {
            _share(series, day, run, span, span.upGpuSec == 0 ? _unmeteredSec(book, span.fromAt, span.untilAt) : 0);
            return;
        }
        uint256 middleAt = span.fromAt + (hourCount / 2) * EPOCH_SEC;
        _search(book, series, day, run, _spanOf(book, series, span.fromAt, middleAt));
        _search(book, series, day, run, _spanOf(book, series, middleAt, span.untilAt));
    }

    /// @dev Gives the time of a span to the parts of its run, and adds what they lack to their missed time.
    function _share(
        Series storage series,
        Day memory day,
        Run memory run,
        Span memory span,
        uint256 unmeteredSec
    ) private view {
        for (uint256 kind = FORWARD; kind <= SPOT; ++kind) {
            Part memory part = run.parts[kind];
            if (part.soldCount == 0) continue;
            // Only a proven hour, which is a run of its own, has less sold time than its GPUs.
            uint256 soldGpuSec = Math.min(part.soldGpuSec, (span.untilAt - span.fromAt) * part.soldCount);
            uint256 unmeteredGpuSec = Math.min(soldGpuSec, unmeteredSec * part.soldCount);
            part.missed.unmeteredGpuSec += unmeteredGpuSec;
            Share memory share = _shareOf(_rankOf(series, run, kind), day, part, span);
            if (kind == SPOT || unmeteredSec != 0) share.confirmedGpuSec = 0;
            uint256 lackingGpuSec = Math.saturatingSub(soldGpuSec - unmeteredGpuSec, share.upGpuSec);
            if (series.maintenance.isMarked(run.fromIndex)) part.missed.maintenanceGpuSec += lackingGpuSec;
            else _explain(series, day.totals[kind], part, lackingGpuSec, share);
        }
    }

    /// @dev Excuses lacking time as far as it was curtailed and the day's flexibility lasts. The rest is undelivered.
    /// Proven seconds that the meter confirms are judged with it, so that a proof gives up no damages.
    function _explain(
        Series storage series,
        Total memory total,
        Part memory part,
        uint256 lackingGpuSec,
        Share memory share
    ) private view {
        uint256 allGpuSec = lackingGpuSec + share.confirmedGpuSec;
        if (allGpuSec == 0) return;
        uint256 flexibleGpuSec = (total.soldGpuSec * series.terms.service.flexibilityBps) / BPS - total.excusedGpuSec;
        uint256 faultGpuSec = Math.saturatingSub(allGpuSec, Math.min(share.curtailedGpuSec, flexibleGpuSec));
        total.excusedGpuSec += allGpuSec - faultGpuSec;
        total.undeliveredGpuSec += faultGpuSec;
        part.faultGpuSec = mulDivUp(faultGpuSec, share.confirmedGpuSec, allGpuSec);
        part.missed.undeliveredGpuSec += faultGpuSec - part.faultGpuSec;
        part.missed.curtailedGpuSec += lackingGpuSec + part.faultGpuSec - faultGpuSec;
    }

    /// @dev A part shares pro rata with its rank what the ranks before it leave of a span, which is one hour or has
    /// counted nothing.
    function _shareOf(
        uint256 rank,
        Day memory day,
        Part memory part,
        Span memory span
    ) private pure returns (Share memory share) {
        Tally memory tally = day.tallies[(span.fromAt - day.dayAt) / EPOCH_SEC];
        (uint256 soldGpuSec, uint256 provenGpuSec) = (tally.soldGpuSecs[rank], tally.provenGpuSecs[rank]);
        (uint256 upGpuSec, uint256 offGpuSec) = _leftFor(rank, tally, span);
        if (soldGpuSec != provenGpuSec) {
            share.upGpuSec =
                ((part.soldCount * EPOCH_SEC - part.provenGpuSec) * upGpuSec) / (soldGpuSec - provenGpuSec);
        }
        if (upGpuSec >= soldGpuSec) return share;
        if (provenGpuSec != 0) {
            share.confirmedGpuSec = mulDivUp(
                part.provenGpuSec,
                Math.min(soldGpuSec - upGpuSec, provenGpuSec),
                provenGpuSec
            );
        }
        // Curtailed time explains the same part of what each series of the rank lacks.
        uint256 lackingGpuSec = Math.saturatingSub(part.soldCount * EPOCH_SEC - part.provenGpuSec, share.upGpuSec);
        share.curtailedGpuSec = ((lackingGpuSec + share.confirmedGpuSec) * offGpuSec) / (soldGpuSec - upGpuSec);
    }

    /// @dev The available and the curtailed time that is left for a rank. Only flexible GPUs may be curtailed, so firm
    /// spot sales come before flexible auctions for as many seconds as were curtailed.
    function _leftFor(uint256 rank, Tally memory tally, Span memory span) private pure returns (uint256, uint256) {
        uint256 gpuSec;
        for (uint256 i; i < rank; ++i) gpuSec += tally.soldGpuSecs[i] - tally.provenGpuSecs[i];
        uint256 passedGpuSec = Math.min(span.curtailedGpuSec, tally.soldGpuSecs[2] - tally.provenGpuSecs[2]);
        passedGpuSec = Math.min(
            passedGpuSec,
            Math.saturatingSub(span.upGpuSec, tally.soldGpuSecs[0] - tally.provenGpuSecs[0])
        );
        if (rank == 1) gpuSec += passedGpuSec;
        uint256 upGpuSec = Math.max(Math.saturatingSub(span.upGpuSec, gpuSec), rank == 2 ? passedGpuSec : 0);
        return (upGpuSec, Math.saturatingSub(span.upGpuSec + span.curtailedGpuSec, gpuSec + upGpuSec));
    }

    /// @dev The most that the lot has sold in one hour of a span.
    function _mostSoldGpuSec(Day memory day, Span memory span) private pure returns (uint256 mostGpuSec) {
        for (uint256 hourAt = span.fromAt; hourAt < span.untilAt; hourAt += EPOCH_SEC) {
            uint32[6] memory sold = day.tallies[(hourAt - day.dayAt) / EPOCH_SEC].soldGpuSecs;
            mostGpuSec = Math.max(mostGpuSec, sold[0] + sold[1] + sold[2] + sold[3] + sold[4] + sold[5]);
        }
    }

    function _spanOf(
        Book storage book,
        Series storage series,
        uint256 fromAt,
        uint256 untilAt
    ) private view returns (Span memory) {
        ITelemetry.Meter memory from = _meterAt(book, series, fromAt);
        ITelemetry.Meter memory to = _meterAt(book, series, untilAt);
        return
            Span(fromAt, untilAt, to.availableGpuSec - from.availableGpuSec, to.curtailedGpuSec - from.curtailedGpuSec);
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

    function _shortfallOf(
        Series storage series,
        Day memory day,
        Run memory run,
        uint256 kind
    ) private view returns (Shortfall memory shortfall) {
        Part memory part = run.parts[kind];
        uint256 missedGpuSec = part.soldGpuSec - _deliveredGpuSec(part);
        if (missedGpuSec == 0) return shortfall;
        shortfall = _emptyShortfall(series, day, run, kind);
        shortfall.faultWad = uint64(mulDivUp(part.missed.undeliveredGpuSec, WAD, part.soldGpuSec));
        shortfall.excusedWad = uint64(mulDivUp(missedGpuSec, WAD, part.soldGpuSec)) - shortfall.faultWad;
    }

    function _emptyShortfall(
        Series storage series,
        Day memory day,
        Run memory run,
        uint256 kind
    ) private view returns (Shortfall memory shortfall) {
        Total memory total = day.totals[kind];
        (shortfall.fromIndex, shortfall.untilIndex) = (uint16(run.fromIndex), uint16(run.untilIndex));
        shortfall.indexAssets = uint72(day.indexAssets);
        shortfall.isPenalised =
            total.undeliveredGpuSec * BPS >
            total.soldGpuSec * (BPS - series.terms.service.availabilityBps);
    }

    function _deliveredGpuSec(Part memory part) private pure returns (uint256) {
        Missed memory missed = part.missed;
        uint256 excusedGpuSec = missed.unmeteredGpuSec + missed.maintenanceGpuSec + missed.curtailedGpuSec;
        return part.soldGpuSec - excusedGpuSec - missed.undeliveredGpuSec;
    }
}
