import { expect } from "chai";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal, type Deal, type DealLease } from "../../../server/model/dealFile.ts";
import { calmCourse, randomCourse, type Course } from "../../../server/model/risk/course.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { hasHappened, lossOf, salesOf, yieldOf } from "../../../server/model/risk/measures.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { chanceAbove, randomOf, seedOf } from "../../../server/model/risk/random.ts";
import { randomPaths } from "../../../server/model/risk/randomPaths.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { stressesOf } from "../../../server/model/risk/scenarios.ts";
import { startOf } from "../../../server/model/risk/start.ts";
import { xirr } from "../../../server/model/yields.ts";
import { DEAL_NAMES, readDeal } from "../../../simulate/deal.ts";
import { monthAt, readScenario, rentBps } from "../../../simulate/scenario.ts";
import { shippedWithoutCosts } from "../../earlierDeals.ts";

const dealOf = (name: string) => readDeal(name).content;
const mean = (values: readonly number[]) => totalOf(values) / values.length;

function isNear(actual: number | null | undefined, expected: number, tolerance: number): void {
  expect(Math.abs((actual ?? NaN) - expected) <= tolerance, `${actual}, not ${expected}`).to.equal(true);
}

function withLeases(deal: Deal, change: Partial<DealLease>): Deal {
  return { ...deal, leases: deal.leases.map((lease) => ({ ...lease, ...change })) };
}

/** A path that is calm but for a change, with the rent and the exit value of each date in base units. */
function pathOf(deal: Deal, change: Partial<Course> = {}) {
  const start = startOf(deal);
  const [rents, values]: [number[], number[]] = [[], []];
  const path = runPath(start, { ...calmCourse(start), ...change }, (_facility, date, _nowAt, value) => {
    rents.push(Number(date.rentAssets));
    values.push(value);
  });
  return { ...path, rents, values };
}

describe("the risk of a deal", () => {
  // The real deal's size, whose level payment is known, as a purchase.
  const real = [{ name: "A", principal: "200m", coupon: "12%", dayCount: "30/360", termMonths: 36 }];
  const [xai, crusoe, pool, japan] = [
    dealOf("xai-2026"),
    parseDeal("crusoe", { ...shippedWithoutCosts("crusoe-2023"), ownership: "purchase", classes: real }).content,
    dealOf("equipment-abs"),
    dealOf("h200-japan"),
  ];

  describe("random courses", () => {
    const coursesOf = (correlationBps: number) => {
      const start = startOf(pool);
      return Array.from({ length: 4_000 }, (_, number) =>
        randomCourse(start, randomOf(seedOf("1", number)), correlationBps),
      );
    };
    const chance = 1 - 0.96 ** 4;
    const stops = ({ stopMonths }: Course, lessee: number) => stopMonths[lessee]! < 48;

    it("use the normal distribution", () => {
      isNear(chanceAbove(1.959964), 0.025, 1e-8);
      isNear(chanceAbove(-3), 0.998650102, 1e-8);
    });

    for (const correlationBps of [0, 5_000])
      it(`keep the stated chances at a correlation of ${correlationBps} bps, and link them only if it is not 0`, () => {
        const courses = coursesOf(correlationBps);
        const figuresOf = (some: Course[]) => [
          mean(some.map((one) => one.rent(23))) / 0.85 ** 2,
          mean(some.map((one) => one.resale(23))),
          mean(some.map((one) => Number(!stops(one, 1)))) / (1 - chance),
        ];
        for (const figure of figuresOf(courses)) isNear(figure, 1, 0.025);
        for (const figure of figuresOf(courses.filter((one) => stops(one, 0))))
          if (correlationBps === 0) isNear(figure, 1, 0.06);
          else expect(figure < 0.85, String(figure)).to.equal(true);
      });

    it("give the same path whether it begins on the first day or at its first default", () => {
      for (const name of DEAL_NAMES) {
        const deal = dealOf(name);
        const start = startOf({ ...deal, paths: { ...deal.paths, defaultBpsAYear: 1_500 } });
        const resumed = randomPaths(start, "1");
        for (let number = 0; number < 20; number++) {
          const { flows, happenings, net, lowestDscr } = runPath(
            start,
            randomCourse(start, randomOf(seedOf("1", number))),
          );
          expect(resumed(number), name).to.deep.include({ flows, happenings, net, lowestDscr });
        }
      }
    });
  });

  describe("a path", () => {
    it("without randomness is the agreed deal: no loss, the level payment's yield and cover", () => {
      const path = pathOf(crusoe);
      expect([lossOf(path, 0), path.happenings.map(({ kind }) => kind)]).to.deep.equal([0, ["sold"]]);
      const flows = Array.from({ length: 37 }, (_, month) => ({
        at: Date.UTC(2023, 10 + month) / 1000,
        assets: month === 0 ? -200_000_000_00n : 6_642_861_96n,
      }));
      isNear(yieldOf(path, 0), xirr(flows)!, 1e-6);
      // February to April have 89 days.
      const rent = (7500 * 89 * 24 * 0.95 * 2.1) / 3;
      isNear(path.lowestDscr, (rent * 0.99 - 10_000) / 6_642_861.96, 1e-3);
    });

    it("of lessees that all default loses principal, junior first", () => {
      const doomed = { ...crusoe, paths: { ...crusoe.paths, defaultBpsAYear: 10_000, reletMonths: 36 } };
      const path = randomPaths(startOf(doomed), "1")(0);
      expect(hasHappened(path, "Enforcement")).to.equal(true);
      expect(lossOf(path, 0)).to.be.greaterThan(0).and.lessThan(1);
      expect([lossOf(path, 1), yieldOf(path, 1)]).to.deep.equal([1, -1]);
    });

    it("stops all leases of a lessee together, and recovers only the deposits", () => {
      const { rents } = pathOf(withLeases(pool, { lessee: "one" }), { stopMonths: [3] });
      expect([rents[2], rents[3], totalOf(rents)]).to.deep.equal([11e12, 0, 44e12]);
    });

    it("lets an empty lot again at the market's rent, but not in enforcement", () => {
      const change = { stopMonths: [10], rent: () => 0.5, nextLesseeMonths: () => Infinity };
      expect(pathOf(xai, change).rents.slice(9, 16)).to.deep.equal([115e12, 0, 0, 0, 0, 0, 46e12]);
      const slow = { ...xai, auction: { ...xai.auction, days: 90 }, paths: { ...xai.paths, reletMonths: 6 } };
      expect(hasHappened(pathOf(slow, change), "relet")).to.equal(false);
    });

    it("uses a purchase option only if the hardware is worth its price", () => {
      expect([1, 0.99].map((level) => hasHappened(pathOf(xai, { resale: () => level }), "bought"))).to.deep.equal([
        true,
        false,
      ]);
      const balloon = dealOf("xai-2026-balloon");
      expect([0.5, 1.6].map((level) => lossOf(pathOf(balloon, { resale: () => level }), 0) > 0)).to.deep.equal([
        true,
        false,
      ]);
    });

    it("lowers a metered rent with the market, and never a take-or-pay rent", () => {
      const part = (deal: Deal, level: number) =>
        pathOf(deal, { rent: () => level }).rents[0]! / pathOf(deal).rents[0]!;
      expect([part(crusoe, 0.5), part(crusoe, 2), part(xai, 0.5)]).to.deep.equal([0.5, 1, 1]);
    });

    it("follows quarterly dates, a free month and steps, in yen", () => {
      const { rents } = pathOf(japan);
      for (const [date, months] of [2, 3, 3, 3, 2.7].entries())
        isNear(rents[date]! / 1e18, months * 380 * 256 * 730, 1);
    });

    it("has no rent on a date before it is paid", () => {
      expect(pathOf(withLeases(xai, { dueDays: 30 })).rents[0]).to.equal(0);
    });

    it("moves values and sales with the exchange rate, and each lot by its own curve", () => {
      const [level, weak] = [1, 0.8].map((rate) => pathOf(japan, { stopMonths: [0], exchange: () => rate }));
      isNear(salesOf(weak!) / salesOf(level!), 0.8, 1e-4);
      isNear(weak!.values[0]! / level!.values[0]!, 0.8, 0.01);
      const lots = pool.lots.map((lot, index) => ({
        ...lot,
        model: lot.name,
        residualBps: [index === 0 ? 5_000 : 2_500],
      }));
      isNear(salesOf(pathOf({ ...pool, lots }, { stopMonths: [0, 0, 0, 0] })) / 1e12, 0.65 * (80 + 60), 0.01);
    });

    it("pays a floating coupon between its floor and its cap", () => {
      const deal = dealOf("ddtl-floating");
      const { couponBps, floating } = deal.classes[0]!;
      const start = startOf(deal);
      const second = (shiftBps: number) => {
        const interest: number[] = [];
        runPath(start, { ...calmCourse(start), shiftBps: () => shiftBps }, (_, date) =>
          interest.push(Number(date.interestAssets[0])),
        );
        return interest[1]!;
      };
      const { assumedBps, floorBps, capBps } = floating!;
      isNear(second(10_000) / second(0), (couponBps + capBps) / (couponBps + assumedBps), 1e-9);
      isNear(second(-10_000) / second(0), (couponBps + floorBps) / (couponBps + assumedBps), 1e-9);
    });

    it("traps cash above the loan to value, and amortises if that lasts", () => {
      const { happenings } = pathOf({ ...xai, covenants: { ...xai.covenants, maxLtvBps: 5_000 } });
      expect(happenings.slice(0, 2).map(({ kind }) => kind)).to.deep.equal(["CashTrap", "EarlyAmortisation"]);
    });
  });

  describe("the report", () => {
    it("has the scenarios that run on a chain", () => {
      const [, crash, stop] = stressesOf(startOf(xai));
      const { content } = readScenario("rent-crash");
      for (let month = 0; month < 60; month++)
        expect(crash!.course.paid(month)).to.equal(rentBps(xai, content, month) / 10_000);
      expect(stop!.course.stopMonths).to.deep.equal([monthAt(xai, readScenario("default").content.stops[0]!.at)]);
    });

    it("sells a purchase's lots for the equity, and measures a loan by its operator's own money", () => {
      const [purchase, loan] = ["purchase", "loan"].map((ownership) =>
        creditReport(
          parseDeal("deal", { ...dealTemplate("2027-02-01"), ownership, operatingCosts: { contingency: "0%" } })
            .content,
          { paths: 1 },
        ),
      );
      const { sales } = purchase!.scenarios[0]!;
      expect(sales).to.be.above(1e6);
      expect(purchase!.dates.at(-1)!.residual).to.equal(sales);
      expect(loan!.scenarios[0]!.sales).to.equal(0);
      expect(loan!.scenarios[0]!.story.en).to.include("go back to the operator");
      // The operator has the stake and the income of the purchase's equity, and gets the lots a few months younger.
      expect(loan!.sources[1]!.amount).to.equal(1);
      isNear(loan!.classes[1]!.amount, purchase!.classes[1]!.amount, 1);
      expect(loan!.classes[1]!.yield - purchase!.classes[1]!.yield).to.be.within(0.01, 0.05);
    });

    it("follows its definitions", () => {
      const lots = crusoe.lots.map((lot) => ({ ...lot, evidenceClass: 1 }));
      const deal = { ...crusoe, lots, covenants: { ...crusoe.covenants, maxLtvBps: 0 } };
      const { classes, collateral, uses } = creditReport(deal, { paths: 1 });
      expect(uses).to.deep.equal({ lots: 270e6, reserve: 12.5e6, returned: 0 });
      isNear(collateral.loanToValue, 200 / (270 * (1 - (0.375 * 1.5) / 365) * 0.5 + 12.5 - 9 * 0.01), 1e-9);
      const { averageLifeYears, breakEvenRentFall, breakEvenDefault, exposedUntilMonth } = classes[0]!;
      // All interest is principal × coupon × average life.
      isNear(averageLifeYears, (36 * 6_642_861.96 - 200e6) / 200e6 / 0.12, 0.005);
      const isEdge = (level: number, step: number, changeOf: (level: number) => Partial<Course>) =>
        expect([level, level + step].map((one) => lossOf(pathOf(deal, changeOf(one)), 0) > 0)).to.deep.equal([
          true,
          false,
        ]);
      isEdge(breakEvenRentFall!, -0.01, (fall) => ({ paid: () => 1 - fall, resale: () => 1 - fall }));
      isEdge(breakEvenDefault!, -0.01, (rate) => ({ paid: (month) => (1 - rate) ** ((month + 1) / 12) }));
      isEdge(exposedUntilMonth!, 1, (month) => ({ stopMonths: [month - 1] }));
      // The residual class has earned more than its money, although the contract still shows principal.
      expect([classes[1]!.loss, pathOf(deal).facility.classes[1]!.outstandingAssets > 0n]).to.deep.equal([0, true]);
    });

    it("is plain JSON, also for lots without a value or a lease, and money that is not drawn", () => {
      const lots = pool.lots.map((lot) => ({ ...lot, evidenceClass: 0, residualBps: [0] }));
      const auction = { ...pool.auction, floorBps: 10_000 };
      const report = creditReport(
        { ...pool, lots, auction, leases: pool.leases.slice(3), advanceBps: 9_000 },
        { paths: 5 },
      );
      expect(JSON.parse(JSON.stringify(report))).to.deep.equal(report);
      expect(report.uses).to.deep.equal({ lots: 360e6, reserve: 4e6, returned: 40e6 });
    });
  });
});
