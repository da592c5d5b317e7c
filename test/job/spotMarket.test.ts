import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import type { MarketResult } from "../../simulate/spot/result.ts";
import { MARKET_SCENARIO, readMarketScenario } from "../../simulate/spot/scenario.ts";
import { dataSet } from "../dataSets.ts";
import { run, type Outcome } from "./simulating.ts";

// The market's scenario as people run it: on the real data where that is here, and else on generated demand. A second
// reader recomputes the price of every hour from docs/rules/compute.md.

const [DEMAND, RENTS] = [dataSet("azure_llm"), dataSet("prices")];
const isHere = DEMAND !== undefined && RENTS !== undefined;
const INPUTS = isHere ? ["--demand", DEMAND, "--rents", RENTS] : [];
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

describe("npm run simulate -- --scenario spot-market", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-spot-"));
  const file = (name: string) => join(folder, name);
  after(() => rmSync(folder, { recursive: true, force: true }));

  context("as it is shipped", () => {
    let outcome: Outcome;
    let result: MarketResult;

    before(async () => {
      const files = ["csv", "html", "svg"].flatMap((kind) => [`--${kind}`, file(`market.${kind}`)]);
      outcome = await run(["--scenario", MARKET_SCENARIO, "--json", ...INPUTS, ...files]);
      expect(outcome.code, outcome.stderr).to.equal(0);
      result = JSON.parse(outcome.stdout) as MarketResult;
    });

    it("says where its demand comes from", () => {
      expect(result.demand.isReal).to.equal(isHere);
      expect(outcome.stderr).to.contain(isHere ? "They span 58.6 minutes" : "Demand: Generated");
    });

    it("brings the price to the target without swinging, within floor and cap", () => {
      const { market, hours } = result;
      expect(market).to.include({ withinBounds: true, settles: true });
      expect(market.settledUtilization).to.be.within(0.78, 0.82);
      expect(market.reachedAfterHours).to.be.within(25, 72);
      expect(Number(hours.at(-24)!.price) / Number(hours.at(-24)!.rent)).to.be.within(0.9, 1.1);
    });

    it("posts the prices that the formula gives", () => {
      let price = 5_000_000;
      for (const { posted, soldGpuCount, at } of result.hours) {
        expect(Number(posted), at).to.be.within(price - 1, price + 1);
        price = Number(posted) * (1 + (0.03 * (soldGpuCount / 256 - 0.8)) / 0.8);
      }
    });

    it("issues nothing over capacity at any block, although it is tried", () => {
      const { market, hours } = result;
      expect(market).to.include({ issuedOverCapacity: 0, unbalancedBlocks: 0 });
      expect(market.checkedBlocks).to.be.above(3 * hours.length);
      expect(market.overCapacityAttempts).to.deep.equal({ made: 84, refused: 84 });
      const sold = sum(hours.map(({ soldGpuCount }) => soldGpuCount));
      expect(market.gpuHours).to.deep.equal({ issued: 256 * 672, sold, used: sold, lapsed: 256 * 672 - sold });
    });

    it("refunds the hours of each incident, and sets the income beside the lease", () => {
      const { missedGpuHours, money, revenue } = result.market;
      // No buyer proves its own devices, so the meter refunds what was sold beyond the GPUs that were left.
      const beyond = (from: number, count: number, leftCount: number) =>
        sum(result.hours.slice(from, from + count).map(({ soldGpuCount }) => Math.max(0, soldGpuCount - leftCount)));
      const missed = {
        undelivered: beyond(226, 8, 192),
        curtailed: beyond(382, 3, 192),
        maintenance: beyond(534, 4, 128),
      };
      expect(missedGpuHours).to.deep.equal({ ...missed, unmetered: 0 });
      expect(Number(money.refunded) / sum(Object.values(missed))).to.be.within(2_900_000, 3_600_000);
      expect(money.fromBond).to.equal("0");
      expect(BigInt(revenue.spot)).to.equal(BigInt(money.paid) - BigInt(money.refunded) - BigInt(money.fromBond));
      expect(BigInt(revenue.lease)).to.equal(256n * 672n * 2_650_000n);
    });

    it("writes a table, a page and a picture", () => {
      const text = (kind: string) => readFileSync(file(`market.${kind}`), "utf8");
      expect(text("csv").trim().split("\n")).to.have.length(1 + 672);
      expect(text("html")).to.contain("the price settles").and.contain("</svg>").and.not.contain("<script");
      expect(text("svg").match(/<path d="M/g)).to.have.length(6);
    });
  });

  it("finds that the price swings where the rule is not stable", async () => {
    const { content } = readMarketScenario(MARKET_SCENARIO);
    const pricing = { ...content.pricing, stepBps: 500 };
    const demand = { ...content.demand, elasticityBps: 200_000, hourCount: 24 };
    writeFileSync(file("wild.json"), JSON.stringify({ ...content, pricing, demand }));
    const { code, stdout, stderr } = await run(["--scenario", file("wild.json"), "--generated", "--json"]);
    expect(code, stderr).to.equal(0);
    const { market } = JSON.parse(stdout) as MarketResult;
    expect(market).to.include({ settles: false, withinBounds: true, issuedOverCapacity: 0 });
    expect(market.swing).to.be.above(0.25);
  });

  for (const [args, said] of [
    [["--scenario", "spot-market", "--deal", "ddtl"], "error: spot-market has lots of its own; leave out --deal"],
    [["--deal", "ddtl", "--generated"], "error: --generated is for --scenario spot-market, without --deal"],
    [["--scenario", "outage"], "error: required option '--deal <name>' not specified"],
    [["--scenario", "spot-market", "--rents", "gone.csv"], "simulate: gone.csv: cannot be read"],
  ] as [string[], string][]) {
    it(`ends with 1 and what is wrong: ${args.join(" ")}`, async () => {
      const { code, stdout, stderr } = await run(args);
      expect([code, stdout]).to.deep.equal([1, ""]);
      expect(stderr).to.contain(said);
    });
  }
});
