import { expect } from "chai";
import fc from "fast-check";

import {
  MODES,
  bestModes,
  dispatch,
  incomeUsd,
  outcomeOf,
  type Mode,
  type PricedHour,
  type Site,
} from "../../../server/model/power/dispatch.ts";
import { readPrices } from "../../../server/model/power/prices.ts";
import { modeDone, parseRecord, recordText, standingAdvice, withAdvice } from "../../../server/model/power/record.ts";
import { FileFault } from "../../../server/protocol/files/text.ts";
import vectors from "../../vectors/dispatch.json" with { type: "json" };

/** One MW. */
const SITE: Site = { gpuCount: 1000, wallW: 1000, switchUsdPerMW: 20, smoothingHours: 3 };
const FIRST_EPOCH = 500_000;

const hoursOf = (all: readonly Partial<PricedHour>[]): PricedHour[] =>
  all.map((one, at) => ({ epoch: FIRST_EPOCH + at, allocatedGpuCount: 0, powerUsdPerMWh: 0, ...one }));
const advised = (hours: readonly PricedHour[], site = SITE) => dispatch(hours, site).map(({ mode }) => mode);
const pricesOf = (lines: readonly string[], gpuCount = 1000) => readPrices(Buffer.from(lines.join("\n")), gpuCount);
const repeated = <T>(count: number, value: T) => Array.from({ length: count }, () => value);

const price = fc.integer({ min: -50, max: 400 });
const offered = fc.option(price, { nil: undefined });
const anyHours = (maxLength: number) =>
  fc
    .array(
      fc.record({
        allocatedGpuCount: fc.constantFrom(0, 500, 1000),
        powerUsdPerMWh: fc.integer({ min: 0, max: 100 }),
        computeUsdPerGpuHour: offered.map((usd) => (usd === undefined ? undefined : usd / 1000)),
        miningUsdPerMWh: offered,
        demandResponseUsdPerMWh: offered,
        dayAheadUsdPerMWh: price,
        realTimeUsdPerMWh: price,
      }),
      { minLength: 1, maxLength },
    )
    .map(hoursOf);

describe("the dispatch helper", () => {
  it("August 2023: curtails as Riot did, which earns twice what mining all month would; GPUs would have gone on", () => {
    const { published, publishedAYearLater: later, assumed, derived } = vectors.august2023;
    expect(derived.siteMW).to.equal(later.deployedEHPerSec * assumed.joulesPerTH);
    expect(derived.miningHourCount).to.equal(Math.round((744 * later.operatingEHPerSec) / later.deployedEHPerSec));
    const hour = (usdPerMWh: number, more: Partial<PricedHour> = {}) => ({
      miningUsdPerMWh: derived.miningUsdPerMWh,
      dayAheadUsdPerMWh: usdPerMWh,
      realTimeUsdPerMWh: usdPerMWh,
      ...more,
    });
    const kinds = [
      [derived.miningHourCount, hour(assumed.quietUsdPerMWh)],
      [derived.energySaleHourCount, hour(derived.energySaleUsdPerMWh)],
      [
        derived.demandResponseHourCount,
        hour(assumed.quietUsdPerMWh, { demandResponseUsdPerMWh: derived.demandResponseUsdPerMWh }),
      ],
    ] as const;
    const share = (count: number, day: number) => Math.floor((count * (day + 1)) / 31) - Math.floor((count * day) / 31);
    const days = Array.from({ length: 31 }, (_, day) =>
      kinds.flatMap(([count, one]) => repeated(share(count, day), one)),
    );
    const hours = hoursOf(days.flat());
    expect(hours).to.have.length(744);
    const site = { ...SITE, gpuCount: derived.siteMW * 1000 };
    const modes = advised(hours, site);
    const { hoursUsd, netUsd } = outcomeOf(hours, site, modes);
    const earned = (mode: Mode) => hoursUsd.reduce((sum, usd, at) => (modes[at] === mode ? sum + usd : sum), 0);
    expect(earned("mining")).to.be.closeTo(published.minedUsd, 1000);
    expect(earned("energySale")).to.be.closeTo(published.energySaleUsd, 1000);
    expect(earned("demandResponse")).to.be.closeTo(published.demandResponseUsd, 1000);
    expect(netUsd / outcomeOf(hours, site, repeated(744, "mining")).netUsd).to.be.closeTo(1.96, 0.01);
    const withBuyers = hours.map((one) => ({ ...one, computeUsdPerGpuHour: 2.5 }));
    expect(new Set(advised(withBuyers, site))).to.deep.equal(new Set(["compute"]));
  });

  it("a Texas summer day: earns 94 % of the best possible in hindsight", () => {
    const { site, prices, advice, hindsight } = vectors.texasDay;
    const hours = pricesOf(prices, site.gpuCount);
    for (const [modes, { runs, netUsd }] of [
      [advised(hours, site), advice],
      [bestModes(hours, site), hindsight],
    ] as const) {
      expect(modes).to.deep.equal(runs.flatMap(([mode, count]) => repeated(count as number, mode)));
      expect(outcomeOf(hours, site, modes).netUsd).to.be.closeTo(netUsd, 0.005);
    }
  });

  it("never sees the real-time price of the hour that it advises, or of a later one", () => {
    fc.assert(
      fc.property(anyHours(12), fc.nat(11), price, (hours, from, realTimeUsdPerMWh) => {
        const other = hours.map((hour, at) => (at < from ? hour : { ...hour, realTimeUsdPerMWh }));
        expect(dispatch(other, SITE).slice(0, from + 1)).to.deep.equal(dispatch(hours, SITE).slice(0, from + 1));
      }),
    );
  });

  it("finds in hindsight what trying every sequence finds, and the advice never earns more", () => {
    fc.assert(
      fc.property(anyHours(4), fc.option(fc.constantFrom(...MODES), { nil: undefined }), (hours, before) => {
        const sequences = hours.reduce<Mode[][]>(
          (all, hour) => {
            const possible = MODES.filter((mode) => incomeUsd(hour, SITE, mode) !== undefined);
            return all.flatMap((modes) => possible.map((mode) => [...modes, mode]));
          },
          [[]],
        );
        const netOf = (modes: readonly Mode[]) => outcomeOf(hours, SITE, modes, before).netUsd;
        const mostUsd = Math.max(...sequences.map(netOf));
        expect(netOf(bestModes(hours, SITE, before))).to.be.closeTo(mostUsd, 1e-6);
        expect(netOf(advised(hours))).to.be.at.most(mostUsd + 1e-6);
      }),
    );
  });

  it("does not flap: a switch must earn its cost, and real-time prices are averaged", () => {
    const switches = (hours: PricedHour[], site: Partial<Site>) =>
      outcomeOf(hours, SITE, advised(hours, { ...SITE, ...site })).switchCount;
    const alternating = (hourOf: (isOdd: boolean) => Partial<PricedHour>) =>
      hoursOf(Array.from({ length: 24 }, (_, at) => ({ miningUsdPerMWh: 100, ...hourOf(at % 2 === 1) })));
    const posted = alternating((isOdd) => ({ computeUsdPerGpuHour: isOdd ? 0.11 : 0.09 }));
    expect([switches(posted, { switchUsdPerMW: 0 }), switches(posted, {})]).to.deep.equal([23, 0]);
    const noisy = alternating((isOdd) => ({ realTimeUsdPerMWh: isOdd ? 130 : 30 }));
    expect([switches(noisy, { smoothingHours: 1 }), switches(noisy, {})]).to.deep.equal([22, 0]);
  });

  it("leaves allocated GPUs alone, whatever mining pays", () => {
    const hours = hoursOf([1000, 600].map((allocatedGpuCount) => ({ allocatedGpuCount, miningUsdPerMWh: 1e6 })));
    expect(dispatch(hours, SITE).map(({ mode, expectedUsd }) => [mode, expectedUsd])).to.deep.equal([
      ["off", 0],
      ["mining", 400_000],
    ]);
  });

  it("advises nothing that costs more than it earns", () => {
    expect(advised(hoursOf([{ powerUsdPerMWh: 120, miningUsdPerMWh: 95, computeUsdPerGpuHour: 0.1 }]))).to.eql(["off"]);
  });
});

describe("a table of prices", () => {
  it("is read as a spreadsheet writes it", () => {
    const hours = pricesOf([
      "Prices",
      "Time;Power price;Real-time price",
      "17.08.2026 21:00;$40,5;-3,25",
      "17.08.2026 22:00;41;",
    ]);
    const epoch = Date.UTC(2026, 7, 17, 21) / 3_600_000;
    expect(hours[0]).to.include({ epoch, powerUsdPerMWh: 40.5, realTimeUsdPerMWh: -3.25, allocatedGpuCount: 0 });
    expect(hours[1]).to.include({ epoch: epoch + 1, realTimeUsdPerMWh: undefined });
  });

  const HEAD = "hour,power,day_ahead,real_time,allocated";
  const FIRST = "2026-08-17 21:00,40,30,,0";
  const faults: [rows: string[], line: number | undefined, words: string][] = [
    [[HEAD, "2026-08-17 21:30,40,30,30,0"], 2, "is not the start of a UTC hour"],
    [[HEAD, "2026-08-17 23:00-05:00,40,30,,0", "2026-08-17 24:00-05:00,40,30,,0"], 3, "name the column hour_ending"],
    [[`date,${HEAD}`, "2026-08-17,24,40,30,,0"], 2, "the ends of hours"],
    [[HEAD, FIRST, FIRST], 3, "give every hour once"],
    [[HEAD, "2026-08-17 21:00,,30,30,0"], 2, "power is empty"],
    [[HEAD, "2026-08-17 21:00,40,,30,0"], 2, "day_ahead is empty"],
    [[HEAD, "2026-08-17 21:00,40,n/a,30,0"], 2, 'day_ahead is "n/a"'],
    [[HEAD, "2026-08-17 21:00,40,30,30,1001"], 2, "from 0 to 1000"],
    [[HEAD, FIRST, "2026-08-17 22:00,40,30,30,0"], 3, "only the hours at the end may lack it"],
    [["hour,power", "2026-08-17 21:00,40"], undefined, "no mode has a price"],
    [["hour,mining", "2026-08-17 21:00,40"], undefined, "no column power"],
    [["hour,power", ...repeated(8785, 0).map((_, at) => `${(FIRST_EPOCH + at) * 3600},1`)], undefined, "at most 8784"],
  ];
  for (const [rows, line, words] of faults)
    it(`is refused: ${words}`, () => {
      expect(() => pricesOf(rows))
        .to.throw(FileFault, words)
        .that.includes({ line });
    });
});

describe("the record of the advice", () => {
  const mining = hoursOf(repeated(3, { miningUsdPerMWh: 100 }));
  const nowAt = (offset: number) => (FIRST_EPOCH + offset) * 3600;

  it("keeps the advice for hours that have begun, and renews that for later ones", () => {
    const first = parseRecord(JSON.parse(recordText(withAdvice([], mining, dispatch(mining, SITE), nowAt(0.5)))));
    expect(first.map(({ isLate }) => isLate)).to.deep.equal([true, false, false]);
    const changed = mining.map((hour) => ({ ...hour, computeUsdPerGpuHour: 2 }));
    const advice = dispatch(changed, SITE, standingAdvice(first, nowAt(1.5)));
    expect(advice.map(({ mode }) => mode)).to.deep.equal(["mining", "mining", "compute"]);
    const second = withAdvice(first, changed, advice, nowAt(1.5));
    expect(second).to.deep.equal([first[0], first[1], { ...first[2], mode: "compute", expectedUsd: 2000 }]);
  });

  it("goes on from the mode of the hour before", () => {
    const close = mining.map((hour) => ({ ...hour, computeUsdPerGpuHour: 0.101 }));
    const before = new Map([[FIRST_EPOCH - 1, { epoch: FIRST_EPOCH - 1, mode: "mining", expectedUsd: 0 } as const]]);
    expect([dispatch(close, SITE)[0]!.mode, dispatch(close, SITE, before)[0]!.mode]).to.eql(["compute", "mining"]);
  });

  it("takes what was done from the commitment, or else from the meter", () => {
    const hour = { epoch: 1, mode: "compute", expectedUsd: 0, allocatedGpuCount: 6, isLate: false } as const;
    const done = (committedTo: Mode | undefined, allocatedGpuSec?: number) =>
      modeDone(hour, { committedTo, allocatedGpuSec });
    const all = [done("mining", 8 * 3600), done(undefined, 7 * 3600), done(undefined, 6 * 3600), done(undefined)];
    expect(all).to.deep.equal(["mining", "compute", "off", undefined]);
  });

  it("refuses another file", () => {
    expect(() => parseRecord({ version: 1, windows: [] })).to.throw("not a record of rackbond power dispatch");
  });
});
