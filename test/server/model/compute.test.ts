import { expect } from "chai";

import { settleDay, type Day } from "../../../server/model/compute/days.ts";
import { curtailment, idlePower, likeDays, powerIncome } from "../../../server/model/compute/power.ts";
import { refundOf } from "../../../server/model/compute/refunds.ts";
import { maintenanceGpuSec } from "../../../server/model/invoice.ts";
import { OLDER_MARKET_RULES } from "../../../server/older/compute.ts";
import { OLDER_POWER_RULES } from "../../../server/older/power.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { DAY_SEC, HOUR_SEC, WAD } from "../../../server/protocol/units.ts";

// Cases worked out from docs/rules. test/job/income.test.ts compares the model with the contracts.

const SERVICE = {
  availabilityBps: 9_500n,
  flexibilityBps: 250n,
  refundCapBps: 15_000n,
  penaltyBps: 1_000n,
  noticeSec: DAY_SEC,
  maintenanceCount: 1n,
  maintenanceSec: HOUR_SEC,
};
const TENTH = WAD / 10n;

/** The meter of ten GPUs after some hours. `hours` has the GPUs that were down and curtailed, and the energy. */
const meterOf = (hours: Record<number, { down?: number; curtailed?: number; wh?: number }>) => (index: bigint) => {
  const meter = { ...emptyMeter(10n) };
  for (let hour = 0; hour < index; hour++) {
    const { down = 0, curtailed = 0, wh = 8_000 } = hours[hour] ?? {};
    meter.availableGpuSec += BigInt(10 - down - curtailed) * HOUR_SEC;
    meter.curtailedGpuSec += BigInt(curtailed) * HOUR_SEC;
    meter.facilityEnergyWh += BigInt(wh);
  }
  return meter;
};

const hoursOf = (from: number, until: number) => ({
  fromAt: BigInt(from) * HOUR_SEC,
  untilAt: BigInt(until) * HOUR_SEC,
});

describe("the model of a series' day", () => {
  /** All GPUs are sold for each hour by itself, for 1,000. Hour 2 has maintenance, and hour 3 no report. */
  const dayOf = (hours: Parameters<typeof meterOf>[0]): Day => ({
    service: SERVICE,
    lotGpuCount: 10n,
    fromIndex: 0n,
    untilIndex: 24n,
    indexAssets: 1_200n,
    hourAt: (index) => ({
      gpuCount: 10n,
      spotAssets: 1_000n,
      forwardAssets: 0n,
      isEdge: true,
      isMaintenance: index === 2n,
    }),
    meterAt: meterOf(hours),
    isReported: (index) => index !== 3n,
  });
  const partsOf = (day: Day) =>
    settleDay(day).shortfalls.map((one) => [one.fromIndex, one.excusedWad / TENTH, one.faultWad / TENTH].map(Number));

  it("excuses maintenance, hours without a report, and curtailment until the day's flexibility is used up", () => {
    const day = dayOf({ 1: { curtailed: 4 }, 2: { down: 5 }, 3: { down: 10 }, 4: { curtailed: 4, down: 1 } });
    expect(partsOf(day)).to.deep.equal([
      [1, 4, 0],
      [2, 5, 0],
      [3, 10, 0],
      [4, 2, 3],
    ]);
    expect(settleDay(day)).to.include({ soldUnits: 240n, spotAssets: 21_600n, refundAssets: 2_400n });
  });

  it("refunds only what the available time is below the sold time, where older markets share all downtime", () => {
    const day = dayOf({ 5: { down: 5 }, 6: { down: 8 } });
    const half: Day = { ...day, hourAt: (index) => ({ ...day.hourAt(index), gpuCount: 5n }), isReported: () => true };
    expect(partsOf(half)).to.deep.equal([[6, 0, 6]]);
    expect(OLDER_MARKET_RULES.settleDay(half).refundAssets).to.equal(1_300n);
  });

  it("judges each hour of a run by itself", () => {
    const dark = Object.fromEntries(Array.from({ length: 12 }, (_, hour) => [hour, { down: 10 }]));
    const day = { ...dayOf(dark), isReported: () => true };
    const sold = { ...day.hourAt(0n), forwardCount: 5n, forwardAssets: 400n, isEdge: false };
    expect(settleDay({ ...day, hourAt: () => sold })).to.include({ forwardAssets: 4_800n, spotAssets: 12_000n });
  });

  it("takes proven time out of the sold time", () => {
    const day = { ...dayOf({ 5: { down: 6 } }), isReported: () => true };
    const proven = { gpuSec: 5n * HOUR_SEC, spotAssetSec: 500n * HOUR_SEC, forwardAssetSec: 0n };
    const shown: Day = {
      ...day,
      hourAt: (index) => ({ ...day.hourAt(index), proven: index === 5n ? proven : undefined }),
    };
    expect(partsOf(shown)).to.deep.equal([[5, 0, 2]]);
    expect(settleDay(shown)).to.include({ refundAssets: 600n, deliveredGpuSec: 234n * HOUR_SEC });
  });

  it("penalises a day below the availability floor, and not one at it", () => {
    const isPenalised = (down: number) => settleDay(dayOf({ 5: { down: 10 }, 6: { down } })).shortfalls[0]!.isPenalised;
    expect([2, 3].map(isPenalised)).to.deep.equal([false, true]);
  });

  it("refunds the price, the index up to the cap, and the penalty, for the right's own hours", () => {
    const shortfall = { fromIndex: 4n, untilIndex: 8n, excusedWad: TENTH, faultWad: 5n * TENTH, isPenalised: true };
    const holding = { fromIndex: 6n, untilIndex: 20n, gpuCount: 3n, priceAssets: 1_000n };
    const refundAt = (indexAssets: bigint) => refundOf(SERVICE, [{ ...shortfall, indexAssets }], holding);
    expect(refundAt(1_200n)).to.include({ paidAssets: 3_600n, indexAssets: 600n, penaltyAssets: 300n });
    expect([900n, 9_000n].map((assets) => refundAt(assets).indexAssets)).to.deep.equal([0n, 1_500n]);
  });
});

describe("the model of a power commitment", () => {
  const lotOf = (hours: Parameters<typeof meterOf>[0]) => ({
    ...hoursOf(34, 36),
    gpuCount: 10n,
    tdpW: 700n,
    meterAt: (at: bigint) => meterOf(hours)(at / HOUR_SEC),
  });

  it("takes ten days of the same kind by the site's clock, with what the payer has paid for in them", () => {
    const fromAt = BigInt(Date.UTC(2026, 7, 18, 2) / 1000); // Tuesday in UTC, Monday evening in Texas
    const event = { fromAt, untilAt: fromAt + HOUR_SEC };
    const paid = [{ fromAt: fromAt - 4n * DAY_SEC, untilAt: fromAt - 4n * DAY_SEC + 3n * HOUR_SEC, paidWh: 100n }];
    const calendarOf = (firstAt: bigint) => ({ utcOffsetSec: -5n * HOUR_SEC, firstAt });
    const backOf = (days: readonly { fromAt: bigint }[]) => days.map((day) => Number((fromAt - day.fromAt) / DAY_SEC));
    expect(backOf(likeDays(event, calendarOf(0n)))).to.deep.equal([3, 4, 5, 6, 7, 10, 11, 12, 13, 14]);
    const young = calendarOf(fromAt - 5n * DAY_SEC);
    expect(likeDays(event, young, paid).map(({ paidWh }) => paidWh)).to.deep.equal([0n, 33n, 0n]);
    expect(backOf(likeDays(event, young, [], fromAt - 3n * DAY_SEC))).to.deep.equal([4, 5]);
    const older = OLDER_POWER_RULES.likeDaySets({ ...event, announcedAt: 0n }, calendarOf(0n), paid);
    for (const days of older) expect(backOf(days)).to.deep.equal([3, 5, 6, 7, 10, 11, 12, 13, 14, 17]);
  });

  it("takes the lower set of like days, and leaves skipped hours out", () => {
    const skippedSec = (fromAt: bigint, untilAt: bigint) =>
      fromAt <= 35n * HOUR_SEC && 35n * HOUR_SEC < untilAt ? HOUR_SEC : 0n;
    const lot = { ...lotOf({ 1: { wh: 0 }, 34: { wh: 900 }, 35: { down: 10, wh: 0 } }), skippedSec };
    const measurement = curtailment(lot, [hoursOf(10, 12)], 1_000n, [{ ...hoursOf(1, 3), paidWh: 2_000n }]);
    expect(measurement).to.include({ sameDayWh: 8_000n, likeDaysWh: 5_000n, usedWh: 900n, deliveredWh: 4_100n });
  });

  it("pays by the lower baseline, flags a raised one, and counts a silent GPU with three times its design power", () => {
    const lot = lotOf({ 31: { wh: 13_000 }, 34: { curtailed: 9, down: 1, wh: 1_000 }, 35: { curtailed: 10, wh: 900 } });
    const measurement = curtailment(lot, [hoursOf(10, 12)], 1_000n);
    expect(measurement).to.deep.equal({
      sameDayWh: 18_000n,
      likeDaysWh: 16_000n,
      likeDayCount: 1n,
      usedWh: 4_000n,
      deliveredWh: 12_000n,
      isFlagged: true,
    });
    expect(powerIncome(measurement, 10_000n, 333n)).to.deep.equal({ paidWh: 10_000n, assets: 3n });
    expect(curtailment(lot, [], 1_000n).deliveredWh).to.equal(0n);
  });

  it("pays mining for the free GPUs, as far as the site has power to spare", () => {
    expect([1n, 10n].map((freeGpuCount) => idlePower(lotOf({}), freeGpuCount).deliveredWh)).to.deep.equal([
      2_100n,
      5_000n,
    ]);
  });
});

describe("the model of a lease's maintenance", () => {
  it("excuses only the downtime inside announced windows, up to an early end", () => {
    const meterAt = (at: bigint) =>
      meterOf({ 1: { down: 9 }, 2: { down: 3, curtailed: 4 }, 5: { down: 1 }, 6: { down: 7 } })(at / HOUR_SEC);
    const windows = [hoursOf(2, 4), hoursOf(5, 7), hoursOf(8, 9)];
    expect(maintenanceGpuSec(windows, { fromAt: 0n, endAt: 6n * HOUR_SEC }, meterAt)).to.equal(4n * HOUR_SEC);
  });
});
