import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { expect } from "chai";

import { wantedGpus } from "../../simulate/spot/demand.ts";
import { readInputs, type MarketSources } from "../../simulate/spot/inputs.ts";
import { measurePath } from "../../simulate/spot/measures.ts";
import type { HourResult, MarketResult } from "../../simulate/spot/result.ts";
import { MARKET_SCENARIO, parseMarketScenario, readMarketScenario } from "../../simulate/spot/scenario.ts";
import { Tally } from "../../simulate/spot/tally.ts";
import { brokenRules } from "../../simulate/spot/verdict.ts";
import { needsDataSet } from "../dataSets.ts";

// The parts of the market's simulation that need no chain. test/job/spotMarket.test.ts runs the command.

const NOTHING: MarketSources = { demand: undefined, rents: undefined, seed: "1" };
const TRACE = "TIMESTAMP,ContextTokens,GeneratedTokens\n2023-11-16 18:00:00.0000000,9,100\n";
const RENTS = "date,gpu,median\n2026-07-05,h100-sxm,3.00\n";

describe("The simulation of the spot market", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-spot-"));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));
  const saved = (name: string, text: string) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const read = (sources: Partial<MarketSources>) => readInputs({ ...NOTHING, ...sources });

  describe("inputs", () => {
    it("are generated unless they are named, by the seed, and say so", () => {
      const { demand, rents } = read({});
      expect([demand.isReal, rents.isReal]).to.deep.equal([false, false]);
      expect(demand.about).to.contain('Generated from seed "1"');
      expect(read({}).demand.loads).to.deep.equal(demand.loads);
      expect(read({ seed: "2" }).demand.loads).not.to.deep.equal(demand.loads);
    });

    it("come from the folders that are named", () => {
      saved("data/azure_llm/a.csv", `${TRACE}2023-11-16 19:00:00,9,100\n`);
      saved("data/prices/gpu_median_daily.csv", RENTS);
      const { demand, rents } = read({ demand: [join(folder, "data/azure_llm")], rents: join(folder, "data/prices") });
      expect([demand.isReal, rents.isReal]).to.deep.equal([true, true]);
    });

    it("stretch all traces together over the hours, by their generated tokens", () => {
      const other = saved("other.csv", "time;output tokens\n2023-11-16 18:28:00;300\n2023-11-16 18:56:00;272\n");
      const { loads, about } = read({ demand: [saved("one.csv", TRACE), other] }).demand;
      expect([...loads.entries()].filter(([, load]) => load > 0)).to.deep.equal([
        [0, 100],
        [336, 300],
        [671, 272],
      ]);
      expect(about).to.contain("3 requests").and.contain("56.0 minutes").and.contain("5.0 seconds");
    });

    it("carry a rent over the days that have none", () => {
      const file = saved("gaps.csv", `${RENTS}2026-07-06,b200,9\n2026-07-07,H100 SXM,$2.50\n2026-09-01,h100-sxm,90\n`);
      const { dayAssets, about } = read({ rents: file }).rents;
      expect(dayAssets).to.deep.equal([3_000_000n, 3_000_000n, ...new Array<bigint>(26).fill(2_500_000n)]);
      expect(about).to.contain("2 daily medians").and.contain("other 26 days");
    });

    it("are those that the docs describe", function () {
      const { demand, rents } = read({
        demand: [needsDataSet(this, "azure_llm")],
        rents: needsDataSet(this, "prices"),
      });
      expect(demand.about).to.contain("28,185 requests").and.contain("58.6 minutes").and.contain("5.2 seconds");
      expect(rents.about).to.contain("28 daily medians").and.contain("2026-07-05");
    });

    for (const [flag, text, said] of [
      ["demand", TRACE, "all requests have the same time"],
      ["demand", `${TRACE}yesterday,1,1\n`, "bad.csv:3: not a time and a number of tokens: yesterday,1"],
      ["demand", `${TRACE}2023-11-16 19:00,1,-1\n`, "bad.csv:3: not a time and a number of tokens"],
      ["demand", "time,output tokens\n2023-11-16 18:00,0\n2023-11-16 19:00,0\n", "no request generated a token"],
      ["demand", RENTS, "no column timestamp"],
      ["rents", "date,gpu,median\n2026-07-05,b200,3\n", "no price is of the GPU h100-sxm"],
      ["rents", `${RENTS}2026-07-06,h100-sxm,0\n`, "bad.csv:3: not a date and a price"],
      ["rents", `${RENTS}2026-07-05,h100-sxm,3.10\n`, "bad.csv:3: a second price of 2026-07-05"],
      ["rents", `${RENTS}2026-07-06,h100-sxm,4.51\n`, "bad.csv:3: the index refuses a move of over 50 % in a day"],
    ] as const) {
      it(`are refused: ${said}`, () => {
        const file = saved("bad.csv", text);
        expect(() => read(flag === "demand" ? { demand: [file] } : { rents: file })).to.throw(said);
      });
    }

    it("are refused if a named file is missing, or a folder has no trace", () => {
      expect(() => read({ rents: join(folder, "gone.csv") })).to.throw("gone.csv: cannot be read");
      expect(() => read({ demand: [dirname(saved("empty/notes.txt", ""))] })).to.throw("the folder has no CSV file");
    });
  });

  describe("scenario", () => {
    const { content } = readMarketScenario(MARKET_SCENARIO);
    const outage = { kind: "outage", fromHour: 10, hourCount: 5, lostBps: 1 };

    it("lets buyers want a quarter as much at twice the rent", () => {
      expect(wantedGpus(content, 1, 1) * 6).to.be.within(0.8 * 256 - 1e-9, 0.8 * 256 + 1e-9);
      expect(wantedGpus(content, 1, 1 / 2) * 6).to.be.within(0.2 * 256 - 1e-9, 0.2 * 256 + 1e-9);
    });

    for (const [changed, said] of [
      [
        { pricing: { ...content.pricing, start: "9" } },
        '/pricing/start is "9": must be from least (1.00) to cap (8.00)',
      ],
      [{ pricing: { ...content.pricing, least: "0" } }, '/pricing/least is "0": must be above 0'],
      [{ pricing: { ...content.pricing, stepBps: 501 } }, "/pricing/stepBps is 501"],
      [{ centsPerMWh: 800_000 }, "/centsPerMWh is 800000: puts the floor above the cap"],
      [{ incidents: [outage, outage] }, "/incidents/1/fromHour is 10: must be after the incident before it"],
      [{ incidents: [{ ...outage, fromHour: 670 }] }, "must end by hour 672"],
      [{ incidents: [{ ...outage, kind: "maintenance", hourCount: 73 }] }, "at most 72 hours"],
    ] as const) {
      it(`is refused: ${said}`, () =>
        expect(() => parseMarketScenario("mine.json", { ...content, ...changed })).to.throw(said));
    }

    it("of a deal is refused with the missing option", () => {
      const json: unknown = JSON.parse(
        readFileSync(join(import.meta.dirname, "../../simulate/scenarios/base.json"), "utf8"),
      );
      expect(() => parseMarketScenario("mine.json", json)).to.throw("mine.json is a scenario of a deal; name the deal");
    });
  });

  describe("measures", () => {
    const measure = (priceAt: (hour: number) => number, soldAt: (hour: number) => number = () => 80) => {
      const hours = Array.from({ length: 240 }, (_, hour): HourResult => {
        const price = String(priceAt(hour));
        return { at: "", price, posted: price, floor: "100", rent: "300", soldGpuCount: soldAt(hour) };
      });
      return measurePath(hours, { gpuCount: 100, targetBps: 8_000, capAssets: 800n });
    };

    it("ignore the price's movement in the first three days", () => {
      const path = measure(
        (hour) => (hour < 72 ? 600 : 300),
        (hour) => (hour < 48 ? 0 : 80),
      );
      expect(path).to.include({ settles: true, swing: 0, settledUtilization: 0.8, utilization: 0.64 });
      // 23 of 24 hours at 80 % are the first within five points.
      expect(path).to.include({ withinBounds: true, reachedAfterHours: 71, largestStep: 0.5 });
    });

    it("detect a swing even if the mean utilization is on target", () =>
      expect(measure((hour) => (hour % 12 < 6 ? 270 : 330))).to.include({ settles: false, swing: 0.2 }));

    it("see a calm price that misses the target", () => {
      const path = measure(
        () => 300,
        () => 74,
      );
      expect(path).to.include({ settles: false, reachedAfterHours: null });
    });

    it("see one hour below the floor or above the cap", () => {
      const isWithin = (price: number) => measure((hour) => (hour === 5 ? price : 300)).withinBounds;
      expect([99, 100, 800, 801].map(isWithin)).to.deep.equal([false, true, true, false]);
    });

    it("count hours that are sold beyond the devices", () => {
      const tally = new Tally(8);
      tally.sell(0, 4 * 3600, 6);
      tally.sell(4 * 3600, 6 * 3600, 8);
      expect(tally.overUnits).to.equal(0);
      tally.sell(3600, 3 * 3600, 3);
      expect([tally.overUnits, tally.soldAt(3600)]).to.deep.equal([2, 9]);
    });

    it("count a device that is assigned twice, or that the lot does not have", () => {
      const tally = new Tally(8);
      tally.assign(0, 7200, [0, 7]);
      tally.assign(7200, 10_800, [0]);
      expect(tally.overUnits).to.equal(0);
      tally.assign(3600, 7200, [1, 7, 8]);
      expect(tally.overUnits).to.equal(2);
    });

    it("fail the run for each broken rule", () => {
      const kept = {
        withinBounds: true,
        issuedOverCapacity: 0,
        unbalancedBlocks: 0,
        overCapacityAttempts: { made: 3, refused: 3 },
        money: { paid: "10", income: "7", refunded: "3" },
      };
      const countOf = (changed: object) =>
        brokenRules({ market: { ...kept, ...changed } as MarketResult["market"] }).length;
      const breaches = [
        { withinBounds: false },
        { issuedOverCapacity: 1 },
        { unbalancedBlocks: 1 },
        { overCapacityAttempts: { made: 3, refused: 2 } },
        { money: { ...kept.money, refunded: "2" } },
      ];
      expect([{}, ...breaches].map(countOf)).to.deep.equal([0, 1, 1, 1, 1, 1]);
    });
  });
});
