import { readFileSync } from "node:fs";

import { expect } from "chai";
import fc from "fast-check";

import { assumptionWarningsIn, dealIn } from "../../../server/model/deal/application.ts";
import { staleWarningsOf, withoutAssumptions } from "../../../server/model/deal/assumptions.ts";
import { reviewOf } from "../../../server/model/deal/review.ts";
import { NEW_DEAL } from "../../../server/model/deal/reading.ts";
import { checkDeal, parseDeal } from "../../../server/model/dealFile.ts";
import { cashAssets, sumReceipts } from "../../../server/model/facility.ts";
import { caseOf, onSchedule } from "../../../server/model/risk/cases.ts";
import { leadCourse, randomCourse, type Course } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { lossOf, salesOf, yieldOf } from "../../../server/model/risk/measures.ts";
import { randomOf, seedOf } from "../../../server/model/risk/random.ts";
import { randomPaths } from "../../../server/model/risk/randomPaths.ts";
import type { CaseDate } from "../../../server/model/risk/reportData.ts";
import { stressesOf } from "../../../server/model/risk/scenarios.ts";
import { startOf } from "../../../server/model/risk/start.ts";
import { dealWith, fileWith, read, type Changes } from "./deal/files.ts";

// A loan of 600,000 on a lot of 1,000,000, with a rent of 90,000. It repays 50,000 on each of 12 dates.

/** Power costs 7,300 a month and staff 10,700, so the fee is a fifth of the rent. */
const operatingCosts = {
  powerPerKWh: "1.25",
  load: "100%",
  itPerGpu: "1x",
  pue: "1x",
  colocationPerKWMonth: 0,
  staffPerGpuMonth: "1337.50",
  sparesAYear: 0,
  insuranceAYear: 0,
  contingency: 0,
};
const METERED = { rent: undefined, gpuHourRate: "20" };
const DAYS = [28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31, 31];

const loanWith = ({ lot, senior, ...changes }: Changes = {}): Changes => ({
  ownership: "loan",
  reserveMonths: 0,
  ...changes,
  lot: { tdpW: 1_000, ...lot },
  senior: { coupon: "0%", amortisation: "linear", ...senior },
});

function run(changes: Changes, stress: Partial<Course> | string = {}) {
  const start = economyOf(dealWith(loanWith(changes)));
  const course =
    typeof stress === "string"
      ? stressesOf(start).find(({ name }) => name === stress)!.course
      : { ...leadCourse(start), ...stress };
  const { path, dates } = caseOf(start, course);
  const column = (key: Exclude<keyof CaseDate, "on" | "classes">) => dates.map((date) => Math.round(date[key]!));
  return { start, path, dates, column };
}

const repeated = (count: number, amount: number) => Array.from({ length: count }, () => amount);
const isNear = (value: number | null, wanted: number, gap = 1e-6) =>
  expect(value).to.be.within(wanted - gap, wanted + gap);

describe("a deal after its real bills", () => {
  it("keeps its bills when the rent falls, while the covenant counts the smaller fee", () => {
    for (const costs of [{ operatingCosts }, { fees: [{ name: "Operating costs", collections: "20%" }] }]) {
      const { dates } = run(costs, { paid: () => 0.8 });
      expect(dates[2]).to.include({ rent: 72_000, bills: 18_000, fees: 18_000, realCover: 1.08, cover: 1.152 });
      expect(read(costs).notes.join()).not.to.contain("leave these costs out");
    }
  });

  it("keeps the covenant's cover on every date, but leaves the dates after a forced sale out of the papers", () => {
    const { dates } = run({ operatingCosts, minDscr: "1.1x", lease: METERED }, { paid: () => 0.3 });
    expect(dates[2]!.rentCover).to.equal(dates[2]!.cover).and.be.above(0);
    expect(dates.filter(({ cover, rentCover }) => cover !== null && rentCover === null)).not.to.have.length(0);
  });

  it("pays a bill only once if the fee is above its cap", () => {
    const fees = [{ name: "Operating costs", collections: "20%", cap: "5k" }];
    expect(run({ operatingCosts, fees }).column("fees")).to.deep.equal(repeated(12, 18_000));
  });

  it("pays for dearer power before the lenders, and for no power in an empty lot", () => {
    isNear(run({ operatingCosts }, "dear-power").dates[6]!.realCover, (90_000 - 25_300) / 50_000);
    expect(run({ operatingCosts }, "default").column("bills").slice(4, 6)).to.deep.equal([18_000, 10_700]);
  });

  it("loses on random paths what it would with the bills as a fixed fee", () => {
    const cloud = { lease: METERED, lot: { residual: ["100%", "5%"] }, minDscr: 0, covenants: { maxLtv: 0 } };
    const lossWith = (costs: Changes, open = economyOf) => {
      const paths = { defaultAYear: 0, rentDriftAYear: "-60%" };
      const pathOf = randomPaths(open(dealWith(loanWith({ ...cloud, ...costs, paths }))), "1");
      return totalOf(repeated(50, 0).map((_, number) => lossOf(pathOf(number), 0))) / 50;
    };
    const fixed = lossWith({ fees: [{ name: "Bills", fixed: "18k" }] }, startOf);
    expect(lossWith({ operatingCosts }) / fixed).to.be.within(0.8, 1.05);
    expect(lossWith({ operatingCosts }, startOf) / fixed).to.be.below(0.6);
  });

  it("sells its hours on the file's trend, and a quarter fewer in the scenario with lower use", () => {
    const changes = { lease: METERED, paths: { rentDriftAYear: "-20%" } };
    const rents = (use: number) =>
      DAYS.map((days, month) => Math.round(8 * 24 * days * 20 * use * 0.8 ** (month / 12)));
    expect(run(changes, "trend").column("rent")).to.deep.equal(rents(0.9));
    expect(run(changes, "low-use").column("rent")).to.deep.equal(rents(0.675));
  });

  it("has a cover on schedule for the weak dates that an enforcement cuts off", () => {
    const { start } = run({
      operatingCosts,
      senior: { coupon: "12%" },
      lease: { steps: [{ fromMonth: 9, rent: "80%" }] },
    });
    const { dates } = caseOf(onSchedule(start), { ...leadCourse(start), paid: () => 0.2 });
    isNear(dates[11]!.realCover, (14_400 - 18_000) / 51_000);
  });

  it("has the same cover in the check of its file", () => {
    const file = fileWith(loanWith({ operatingCosts, lease: { steps: [{ fromMonth: 9, rent: "80%" }] } }));
    expect(reviewOf(file).summary.join()).to.contain("after the real bills: 1.08x");
  });
});

describe("the usual terms of a loan", () => {
  const prepayment = { amount: "120k", fromMonth: 6, months: 4 };
  const reletting = { gpuHourRate: "20", emptyMonths: 1 };

  it("repay in equal parts, with a balloon on the last date", () => {
    expect(run({ senior: { balloon: "24k" } }).column("principal")).to.deep.equal([...repeated(11, 48_000), 72_000]);
  });

  it("take a prepayment off the equity and off the rent", () => {
    const { start, column, dates } = run({ lease: { prepayment } });
    expect(start.stakes).to.deep.equal([600_000e6, 280_000e6]);
    expect(run({ lease: { prepayment: { amount: "400k" } } }).start.hasStake).to.equal(false);
    expect(column("rent")).to.deep.equal([...repeated(6, 90_000), ...repeated(4, 60_000), 90_000, 90_000]);
    // The last credit is a month away, and a speculative lessee is discounted at 8.5 %.
    isNear(run({}).dates[8]!.value - dates[8]!.value, 30_000 / (1 + 0.085 / 12));
  });

  it("carry a credit forward that the rent could not absorb", () => {
    const { column } = run({ lease: { prepayment } }, { paid: (month) => (month === 6 ? 0.2 : 1) });
    expect(column("rent").slice(6, 9)).to.deep.equal([0, 48_000, 60_000]);
  });

  it("let a lot by the hour after its lease, unless its lessee has left it empty", () => {
    for (const ownership of ["loan", "purchase"]) {
      const changes = { ownership, operatingCosts, senior: { termMonths: 9 }, lease: { months: 9, reletting } };
      const { column } = run(changes);
      const rents = [10, 11].map((month) => Math.round(8 * 24 * 31 * 20 * 0.9 * 0.85 ** (month / 12)));
      expect(column("rent").slice(8, 12)).to.deep.equal([90_000, 0, ...rents]);
      expect(column("bills").slice(8, 12)).to.deep.equal([18_000, 10_700, 18_000, 18_000]);
      expect(totalOf(run(changes, { stopMonths: [8] }).column("rent"))).to.equal(720_000);
    }
  });

  it("value old hardware like a curve that begins at its age", () => {
    const aged = run({ lot: { ageMonths: 12 } }, "default");
    const shifted = run({ lot: { residual: ["62.5%", "42.5%", "30%"] } }, "default");
    expect(aged.start.stakes[1]).to.equal(25_000e6);
    expect(aged.column("hardware")).to.deep.equal(shifted.column("hardware"));
    expect(aged.start.hasStake).to.equal(false);
  });

  it("go on from an as-of date as the whole deal would", () => {
    const floating = { amortisation: "level", coupon: "3%", floating: "SOFR" };
    for (const dueDays of [10, 45])
      for (const paymentFrequency of ["monthly", "quarterly"])
        for (const asOf of ["2027-02-01", "2027-08-01", "2027-09-20"]) {
          const lease = { dueDays, prepayment: { amount: "12k" } };
          const changes = { operatingCosts, paymentFrequency, minDscr: 0, reserveMonths: 3, lease, senior: floating };
          const rowsOf = (dates: CaseDate[]) =>
            dates.map((date) => [date.on, date.net, date.debt, date.residual, date.hardware]);
          const whole = run(changes).dates.filter(({ on }) => on > asOf);
          expect(rowsOf(run({ ...changes, asOf }).dates)).to.deep.equal(rowsOf(whole));
        }
  });

  it("start from today's balances and prices, and put every stress after today", () => {
    const changes = { asOf: "2027-08-10", senior: { balance: "240k" } };
    const { start, column, path } = run({
      ...changes,
      reserveMonths: undefined,
      reserve: { target: "9k", balance: "7k" },
    });
    expect(column("principal")).to.deep.equal(repeated(6, 40_000));
    expect([column("residual")[0], lossOf(path, 0)]).to.deep.equal([48_000, 0]);
    expect(run({ asOf: changes.asOf }, "default").column("rent").slice(0, 3)).to.deep.equal([90_000, 90_000, 0]);
    const course = randomCourse({ ...start, defaultBps: [10_000] }, randomOf(seedOf("1", 0)));
    expect([
      course.rent(5),
      leadCourse(run({ asOf: changes.asOf, lease: METERED }).start).rent(6),
      ...course.stopMonths,
    ]).to.deep.equal([1, 1, 6]);
  });

  it("warn of figures that are over three months old", () => {
    const countOf = (changes: Changes, on: string) => staleWarningsOf(dealWith(changes), on).length;
    expect([
      countOf({}, "2027-05-01"),
      countOf({}, "2027-05-02"),
      countOf({ asOf: "2027-04-01" }, "2027-05-02"),
    ]).to.deep.equal([0, 1, 0]);
  });

  it("move an upfront fee from the equity to the lender's yield", () => {
    const { start, path } = run({ lease: { rent: "700k" }, senior: { amortisation: "bullet", upfrontFee: "2%" } });
    expect(start.stakes[1]).to.equal(412_000e6);
    isNear(yieldOf(path, 0), 1 / 0.98 - 1);
  });

  it("give equal tranches the payments and the loss of one tranche of their size", () => {
    const tranche = (principal: string, pariPassu = false) => ({ principal, coupon: "8%", pariPassu });
    const early = fileWith({ lot: { cost: "100k" }, lease: { rent: "9k", months: 2, purchase: "50k" } }).lots;
    for (const more of [{}, { anticipatedRepaymentMonth: 1 }, { lots: [...fileWith().lots, ...early] }]) {
      const split = run({ ...more, classes: [tranche("400k"), tranche("200k", true), tranche("50k")] }, "downturn");
      const merged = run({ ...more, classes: [tranche("600k"), tranche("50k")] }, "downturn");
      expect(lossOf(merged.path, 0)).to.be.above(0.01);
      for (const index of [0, 1]) isNear(lossOf(split.path, index), lossOf(merged.path, 0));
      for (const [place, { classes, service }] of merged.dates.entries()) {
        isNear(split.dates[place]!.classes[1]!.flow, classes[0]!.flow / 3, 0.01);
        isNear(split.dates[place]!.service, service, 0.01);
      }
    }
  });

  it("read a grade as a name or a rating", () => {
    const grades = ["Prime", "AA–", "A1", " BBB− ", "Baa2", "BB+", "B", "B-", "Caa1", "CCC", "3", 5];
    expect(grades.map((grade) => dealWith({ lease: { grade } }).leases[0]!.bucket).join("")).to.equal("001223456735");
  });

  it("are refused at the field that cannot hold", () => {
    const cases: [Changes, string][] = [
      [{ lease: { grade: "NR" } }, "/lots/0/lease/grade"],
      [{ lease: { prepayment: { amount: "91k", months: 1 } } }, "/lots/0/lease/prepayment/amount"],
      [{ lease: { prepayment: { amount: "401k" } } }, "/lots/0/lease/prepayment/amount"],
      [{ lease: { prepayment: { amount: 1, fromMonth: 12 } } }, "/lots/0/lease/prepayment/fromMonth"],
      [{ lease: { prepayment: { amount: 1, months: 13 } } }, "/lots/0/lease/prepayment/months"],
      [{ lease: { reletting } }, "/lots/0/lease/reletting/months"],
      [{ lease: { reletting, months: 6, tripleNet: true } }, "/lots/0/lease/reletting"],
      [{ senior: { pariPassu: true } }, "/classes/0/pariPassu"],
      [{ senior: { balance: 1 } }, "/classes/0/balance"],
      [{ asOf: "2027-06-01", senior: { balance: "1,000,001" } }, "/classes/0/balance"],
      [{ asOf: "2027-06-01", senior: { amortisation: "sequential" } }, "/classes/0/balance"],
      [{ asOf: "2027-01-31" }, "/asOf"],
      [{ asOf: "2028-02-01" }, "/asOf"],
    ];
    for (const [changes, path] of cases)
      expect(checkDeal(fileWith(loanWith(changes))).map((fault) => fault.path)).to.deep.equal([path]);
  });

  it("stay out of an application and of the contracts' run, with a warning for each", () => {
    const text = /{\s+"name": "running-loan"[^`]+/.exec(readFileSync("docs/reference/deal-file.md", "utf8"))![0];
    const assumed = /^(prepayment|reletting|ageMonths|asOf|balance|upfrontFee|pariPassu)$/;
    const bare = parseDeal(
      "bare",
      JSON.parse(text, (key, value: unknown) => (assumed.test(key) ? undefined : value)),
      NEW_DEAL,
    );
    const { content, notes } = parseDeal("whole", JSON.parse(text), NEW_DEAL);
    for (const deal of [dealIn(text), startOf(content).deal])
      expect(JSON.stringify(deal)).to.equal(JSON.stringify(bare.content));
    expect(assumptionWarningsIn(text)).to.have.length(6);
    expect(notes).to.include.members(assumptionWarningsIn(text).map(({ en }) => en));
    expect(parseDeal("again", content).content).to.deep.equal(content);
    expect(withoutAssumptions(content, ["age"]).asOf).to.equal("2027-01-20");
  });

  it("conserve cash in any combination, on any path", () => {
    const maybe = (...values: unknown[]) => fc.constantFrom(undefined, ...values);
    const tranche = (pariPassu = maybe(true, true)) =>
      fc.record({
        principal: fc.constantFrom("100k", "230k"),
        coupon: fc.constantFrom("0%", "7%", "19%"),
        amortisation: maybe("linear", "bullet"),
        termMonths: maybe(12),
        upfrontFee: maybe("2%"),
        balance: maybe("90k"),
        pariPassu,
      });
    const files = fc.record({
      ownership: fc.constantFrom("loan", "purchase"),
      currency: maybe({ code: "EUR", decimals: 18 }),
      asOf: maybe("2027-07-15"),
      paymentFrequency: maybe("quarterly"),
      anticipatedRepaymentMonth: maybe(8),
      operatingCosts: maybe(operatingCosts),
      reserve: maybe({ debt: "5%" }),
      lot: fc.record({ ageMonths: maybe(7, 30) }),
      lease: fc.record({
        pricing: maybe("metered"),
        dueDays: maybe(30),
        prepayment: maybe(prepayment),
        reletting: maybe(reletting),
      }),
      classes: fc.tuple(tranche(maybe()), tranche(), tranche()),
    });
    const conserves = fc.property(fc.noBias(files), fc.nat(), (file, number) => {
      const lease = { ...file.lease, rent: undefined, rentPerGpuHour: "15", months: 12, grade: "CCC" };
      const classes = file.classes.map((one) => ({ ...one, balance: file.asOf && one.balance }));
      const start = economyOf(dealWith({ ...file, termMonths: 18, lease, classes }));
      const unit = file.currency ? 1e18 : 1e6;
      const course = () => randomCourse(start, randomOf(seedOf("1", number)));
      const { path, dates } = caseOf(start, course());
      const { facility, flows, happenings } = path;
      const reserve = Number(start.facility.reserveAssets);
      const released = totalOf(happenings.map(({ kind, amount }) => (kind === "released" ? amount : 0)));
      const cameIn = reserve + Number(sumReceipts(facility.rents)) + salesOf(path) + released + start.upfrontFees;
      // A loan's operator is paid its fee, and its flows count again what the bills leave of that.
      const spare = totalOf(dates.map(({ rent, net, bills }) => (file.ownership === "loan" ? rent - net - bills : 0)));
      const wentOut =
        (totalOf(flows.flat()) + Number(cashAssets(facility))) / unit + totalOf(dates.map(({ fees }) => fees));
      isNear(wentOut - spare, cameIn / unit, 0.001);
      for (const index of classes.keys()) {
        const own = dates.map((date) => date.classes[index]!);
        isNear(totalOf(own.map(({ principal }) => principal)) + own.at(-1)!.balance, start.stakes[index]! / unit);
        expect(own.filter((one) => Math.min(one.interest, one.principal, one.balance) < 0)).to.deep.equal([]);
      }
      if (!file.asOf && !file.lot.ageMonths)
        isNear((totalOf(start.stakes) + start.prepayment - start.upfrontFees - reserve) / unit, 1_000_000);
      expect(randomPaths(start, "1")(number).flows).to.deep.equal(flows);
    });
    fc.assert(conserves, { seed: 1, numRuns: 80 });
  });
});
