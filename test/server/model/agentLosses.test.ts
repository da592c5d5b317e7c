import { expect } from "chai";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { reviewedDeal } from "../../../server/model/deal/review.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { openRunOff, runOff, stressedLots, type LotAhead } from "../../../server/model/equityOutcomes.ts";
import { openWithoutAgent } from "../../../server/model/risk/agent.ts";
import { calmCourse, type Course } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { lossOf } from "../../../server/model/risk/measures.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { randomPaths } from "../../../server/model/risk/randomPaths.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { reportBooklet } from "../../../server/model/risk/reportBooklet.ts";
import type { Happening } from "../../../server/model/risk/run.ts";
import { startOf, type Start } from "../../../server/model/risk/start.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { readDeal } from "../../../simulate/deal.ts";

const TEMPLATE = dealTemplate("2027-03-01");
const open = (changes: object = {}) => startOf(parseDeal("deal", { ...TEMPLATE, ...changes }).content);

/** The day of the deal on which each kind of thing first happens. */
function listDays(start: Start, change: Partial<Course>): Partial<Record<Happening["kind"], number>> {
  const { happenings } = runPath(start, { ...calmCourse(start), ...change });
  return Object.fromEntries(happenings.toReversed().map(({ kind, at }) => [kind, (at - start.fundedAt) / DAY_SEC]));
}

describe("the security agent on a path", () => {
  const stopped = { stopMonths: [0] };

  it("sells an enforced lot when the contracts do, if it acts at once, after its delay, or never", () => {
    // The days are those of test/findings/facility/limitsOfTheAgent.test.ts, whose agent offers no idle lot.
    const start = open({ paths: { reletMonths: 24 } });
    const days = [0, 7, Infinity].map(
      (dayCount) =>
        listDays({ ...start, agentSec: dayCount * DAY_SEC }, { ...stopped, nextLesseeMonths: () => 0 }).sold!,
    );
    for (const [place, day] of [239, 245, 321].entries()) expect(days[place]).to.be.closeTo(day, 5);
  });

  it("offers a purchase's lot 30 days after its lease's default, and renews the offer before it lapses", () => {
    const start = open();
    const { offered, sold, Enforcement } = listDays(start, stopped);
    const { dueDays, cureDays } = start.deal.leases[0]!;
    expect(offered).to.be.closeTo(31 + dueDays + cureDays + 30, 1);
    expect([sold! - offered! < 30, Enforcement]).to.deep.equal([true, undefined]);
    // One offer can only halve the price, which a bid of a third does not meet.
    const weak = listDays(start, { ...stopped, resale: () => 0.5 });
    expect(weak.sold! - weak.offered!).to.be.within(30, 59);
  });

  it("offers no lot whose last rent is about to repay the debt, or whose next lessee is coming", () => {
    expect(listDays(startOf(readDeal("ddtl-floating").content), {})).not.to.have.property("offered");
    const relet = listDays(open(), { ...stopped, nextLesseeMonths: () => Infinity });
    expect(relet).to.have.property("relet");
    expect(relet).not.to.have.property("offered");
  });

  it("accelerates a loan 30 days after its low cover has outlasted the cure period", () => {
    const [start, low] = [open({ ownership: "loan" }), { paid: () => 0.5 }];
    const { EarlyAmortisation, accelerated, Enforcement } = listDays(start, low);
    expect([accelerated, Enforcement]).to.deep.equal([EarlyAmortisation! + 30, accelerated]);
    // Without it, the lenders wait until principal is half a year behind.
    expect(listDays(openWithoutAgent(start), low).Enforcement).to.be.above(accelerated! + 365);
  });

  it("keeps an enforced lot until its lease ends, unless the listed rent is less than the hardware loses", () => {
    const findWait = (part: number) => {
      const { Enforcement, sold } = listDays(open({ ownership: "loan" }), { paid: () => part });
      return sold! - Enforcement!;
    };
    expect(findWait(0.4)).to.be.above(700);
    expect(findWait(0.05)).to.be.within(30, 150);
  });
});

describe("a credit report's loss without an agent", () => {
  const deal = reviewedDeal("deal", TEMPLATE);

  it("is that of every path run again, although only those with a forced sale are", () => {
    const pool = readDeal("equipment-abs").content;
    const { withoutAgent, classes } = creditReport(pool, { paths: 100 });
    const pathOf = randomPaths(openWithoutAgent(economyOf(pool)), "1");
    const losses = Array.from({ length: 100 }, (_, number) => lossOf(pathOf(number), 4));
    expect(withoutAgent.classes[4]!.expectedLoss).to.be.closeTo(losses.reduce((a, b) => a + b) / 100, 1e-12);
    expect(withoutAgent.classes[4]!.expectedLoss).not.to.equal(classes[4]!.expectedLoss);
  });

  it("stands beside the loss with one, and takes no months of the lender's own", () => {
    const report = creditReport(deal.content, { paths: 1 });
    const { worstDefault, withoutAgent, scenarios } = report;
    expect(withoutAgent.worstDefault.loss).to.be.above(worstDefault.loss);
    const { classes, lossesWithoutAgent } = scenarios.find(({ name }) => name === "default")!;
    expect(lossesWithoutAgent[0]).to.be.above(classes[0]!.loss);
    const rows = reportBooklet(deal, report, { on: "2027-02-01", version: "1.0.0" }).parts[0]![1]!.rows;
    expect(rows.slice(-2).map((row) => row.slice(0, 2).join(": "))).to.deep.equal([
      `Loss in the worst month: ${(100 * worstDefault.loss).toFixed(2)} %`,
      `Loss without an agent: ${(100 * withoutAgent.worstDefault.loss).toFixed(2)} %`,
    ]);
    const own = creditReport(deal.content, { paths: 1, policy: { saleMonths: 2 } });
    expect(own.withoutAgent).to.deep.equal(withoutAgent);
  });

  it("is given for a file that the factory would refuse", () => {
    const file = { ...TEMPLATE, ownership: undefined, auction: { days: 7, floorBps: 1_000 } };
    const { worstDefault, withoutAgent } = creditReport(parseDeal("deal", file).content, { paths: 20 });
    for (const { loss, sale } of [worstDefault, withoutAgent.worstDefault])
      expect([loss > 0.1 && loss < 0.6, sale!.months < 12]).to.deep.equal([true, true]);
  });
});

describe("the security agent in the portal's outcomes", () => {
  /** The days until the lot is sold, if a part of the rent is paid. With none, its lease is over after 90 days. */
  function countDays(ownership: string, lacksAgentPowers: boolean, part: number, isListed = false) {
    const { facility, fundedAt, leases, endsAt } = open({ ownership, reserveMonths: 12 });
    const nowAt = BigInt(fundedAt);
    const rents = endsAt.slice(0, 36).map((at, month) => {
      const [endAt, assets] = [BigInt(at), BigInt(Math.round(leases[0]!.rents[month]! * part))];
      return { belongsAt: endAt, paidAt: endAt, periodEndAt: endAt, assets };
    });
    const hardware = { lotId: "0", lessee: "one", optionAssets: 0n, bookAt: () => 5e12 };
    const lot: LotAhead = { ...hardware, rents, leasedUntilAt: BigInt(endsAt[35]!), isListed };
    const books = { ...facility, terms: { ...facility.terms, lacksAgentPowers } };
    const run = openRunOff(books, stressedLots(part === 0 ? "Default" : "Base", [lot], nowAt), nowAt, 0n);
    runOff(run);
    return run.sale?.isForced ? Math.round(Number(run.sale.soldAt - nowAt) / DAY_SEC) : Infinity;
  }

  it("sells a purchase's idle lot 90 days after its lease, where an older facility waits for a default", () => {
    expect(countDays("purchase", false, 0)).to.equal(180);
    expect(countDays("purchase", true, 0)).to.be.within(270, 500);
  });

  it("accelerates a loan whose cover stays low, but keeps a lot with listed rent, and does neither in an older facility", () => {
    // Three dates give the first test, four more the cure period, and the next the call.
    expect(countDays("loan", false, 0.5)).to.be.closeTo(8 * 30.5 + 90, 32);
    expect(countDays("loan", false, 0.5, true)).to.be.above(1_000);
    expect(countDays("loan", true, 0.5)).to.be.above(countDays("loan", false, 0.5) + 365);
  });
});
