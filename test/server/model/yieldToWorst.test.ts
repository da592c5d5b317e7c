import { readdirSync, readFileSync } from "node:fs";

import { expect } from "chai";

import { callWarnings } from "../../../server/actions/sponsor/platform.ts";
import { describeCallRisks } from "../../../server/actions/sponsor/prospectus.ts";
import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { yieldToWorstOf } from "../../../server/model/call/dealWorst.ts";
import { worstOf } from "../../../server/model/call/worst.ts";
import { yieldText } from "../../../server/model/call/worstWords.ts";
import { reviewOf } from "../../../server/model/deal/review.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { reportBooklet } from "../../../server/model/risk/reportBooklet.ts";
import { markOf } from "../../../server/model/risk/marks.ts";
import { termRows } from "../../../server/model/risk/termWords.ts";
import { YEAR_SEC } from "../../../server/protocol/seconds.ts";

describe("the yield to worst", () => {
  /** A shipped deal as a purchase without its table of call prices. */
  const readUntabled = (name: string) => ({
    ...(JSON.parse(readFileSync(`simulate/deals/${name}`, "utf8")) as object),
    ownership: "purchase",
    callPricesBps: undefined,
  });
  const file = readUntabled("xai-2026.json");

  it("stands beside the base yield in the check, the report and the issuer's warning", () => {
    const { deal, summary } = reviewOf(file);
    const report = creditReport(deal!, { paths: 1 });
    const { base, text } = report.yieldToWorst!;
    expect(Math.abs(base.yield - report.classes.at(-1)!.yield)).to.be.below(1e-6);
    expect(text.en).to.match(/yield to worst is 1\.\d\d %, against 18\.\d\d %.*early amortisation.*\$2,067,000,000/);
    const tables = reportBooklet({ content: deal!, figures: [] }, report, {
      on: "2027-02-01",
      version: "1.0.0",
    }).parts.slice(0, 2);
    expect(JSON.stringify(tables)).to.match(/"18\.\d\d %; 1\.\d\d % to worst"/);
    for (const shown of [summary.at(-1), JSON.stringify(tables), callWarnings(deal!)[0]!.en])
      expect(shown).to.contain(text.en);
  });

  it("counts a table of call prices under take-or-pay rent, and not under rent by the hour", () => {
    const yieldsOf = (name: string) => {
      const deal = reviewOf(readUntabled(`${name}.json`)).deal!;
      return [yieldToWorstOf(deal)!, yieldToWorstOf({ ...deal, callPricesBps: proposeCallPrices(deal) })!] as const;
    };
    const [[firm, firmTabled], [hourly, hourlyTabled]] = [yieldsOf("xai-2026"), yieldsOf("crusoe-2023")];
    expect(firmTabled.yield).to.be.above(firm.yield + 0.05);
    expect(hourlyTabled.least).to.deep.equal(hourly.least);
    expect(hourlyTabled.text.en).to.contain("only on lots with a listed take-or-pay lease");
  });

  it("comes with the table in the report's terms, and in risks that fit a prospectus", () => {
    for (const name of readdirSync("simulate/deals")) {
      const plain = reviewOf(readUntabled(name)).deal!;
      const deal = { ...plain, callPricesBps: proposeCallPrices(plain) };
      const texts = describeCallRisks(deal).map(({ text }) => text);
      expect(Math.max(...texts.map(({ length }) => length)), name).to.be.at.most(600);
      expect(texts.join()).to.match(/runs from [\d.]+% of the draws.*yield to worst is.*does not bind a casualty/);
      expect(termRows(deal, markOf(undefined)).join()).to.match(/least call price from [\d.]+% of the draws/);
    }
  });

  it("is not shown for a loan, or without a call date", () => {
    const { deal, summary } = reviewOf({ ...file, callableMonth: undefined });
    expect(summary.join()).not.to.contain("worst");
    expect(yieldToWorstOf({ ...deal!, ownership: "loan", callableMonth: 24 })).to.equal(undefined);
  });

  it("comes from the ending that is the worst at the price", () => {
    const paid = (years: number, assets: number) => [{ dueAt: String(years * YEAR_SEC), assets: String(assets) }];
    const payoffs = [paid(1, 110), paid(2, 144)].map(
      (payments) => ({ payoffAt: payments[0]!.dueAt, state: "CashTrap", payments }) as const,
    );
    const texts = [125n, 100n, 64n, 8n].map((price) => yieldText(worstOf(paid(3, 512), payoffs, price, 0)).en);
    expect(texts).to.deep.equal(["a loss of 12.00 %", "10.00 %", "50.00 %", "300.00 %"]);
  });
});
