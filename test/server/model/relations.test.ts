import { expect } from "chai";

import { parseDeal } from "../../../server/model/dealFile.ts";
import { collateralOf } from "../../../server/model/risk/collateral.ts";
import { leadCourse, randomCourse, type Course } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { lossOf } from "../../../server/model/risk/measures.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { randomOf, seedOf } from "../../../server/model/risk/random.ts";
import { randomPaths } from "../../../server/model/risk/randomPaths.ts";
import { scheduledCoverOf, sensitivityOf } from "../../../server/model/risk/sensitivity.ts";
import { sizerOf } from "../../../server/model/risk/sizing.ts";
import { defaultsOf } from "../../../server/model/risk/worstDefault.ts";
import { IS_DEEP } from "../../deep.ts";
import { edited, randomLoan, scaleDebts, scalePrices, type LoanFile } from "../../randomLoans.ts";

// Each loan is compared with changed copies of itself. CI tries a third of the changes on each of a few loans.

const [LOAN_COUNT, SHARE] = IS_DEEP ? [40, 1] : [4, 3];
const [PATH_COUNT, PATH_SEED] = [20, "1"];

/** Each figure is computed when it is first asked for. */
function figuresOf(file: LoanFile) {
  const start = economyOf(parseDeal(file.name, file).content);
  const once = <T>(compute: () => T) => {
    let result: T | undefined;
    return () => (result ??= compute());
  };
  const sensitivity = once(() => sensitivityOf(start, true));
  const sizing = once(() => sizerOf(file, start).size());
  const pathOf = randomPaths(start, PATH_SEED);
  const losses = once(() => Array.from({ length: PATH_COUNT }, (_, path) => lossOf(pathOf(path), 0)));
  return {
    file,
    start,
    sizing,
    losses,
    size: () => sizing().largestDebt,
    cover: once(() => scheduledCoverOf(start)!.ratio),
    price: () => sensitivity().breakEvenPrice ?? Infinity,
    worst: once(() => defaultsOf(start, leadCourse(start)).debt.loss),
    expected: () => totalOf(losses()) / PATH_COUNT,
  };
}

type Name = "size" | "cover" | "price" | "worst" | "expected";
type Change = (file: LoanFile) => unknown;

/** Whether a higher figure is better, and by how much rounding and the order of events can move it. */
const SENSES: Record<Name, [sign: number, slack: number]> = {
  size: [1, 0],
  cover: [1, 0.001],
  price: [-1, 0.002],
  worst: [-1, 0.001],
  expected: [-1, 0.003],
};
const ALL = Object.keys(SENSES) as Name[];
const leaseOf = ({ lots }: LoanFile) => lots[0]!.lease;

/** What makes a deal worse or a policy stricter, and the figures that it must not improve. */
const WORSE: Record<string, [Change, Name[]]> = {
  "a lower price": [(file) => scalePrices(file, 0.9), ALL],
  "a lower use": [(file) => (file["operation"] = { allocated: "75%" }), ALL],
  "older hardware": [({ lots }) => (lots[0]!.ageMonths = (lots[0]!.ageMonths ?? 0) + 6), ["size", "worst", "expected"]],
  "a worse grade": [(file) => (leaseOf(file).grade += 2), ["size", "worst", "expected"]],
  "dearer power": [(file) => (file.operatingCosts["powerPerKWh"] = 0.16), ALL],
  "more debt": [(file) => scaleDebts(file, 1.1), ALL],
  "a shorter lease": [(file) => (leaseOf(file).months = (leaseOf(file).months ?? file.termMonths) - 2), ALL],
  "a limit on the draw": [(file) => (file["advance"] = "50%"), ["size"]],
  "a higher target cover": [({ policy }) => (policy["targetCover"] = "1.6x"), ["size"]],
  "a lower target advance": [({ policy }) => (policy["targetAdvance"] = "45%"), ["size"]],
  "a lower sale price": [({ policy }) => (policy["salePrice"] = "45%"), ["size", "worst", "expected"]],
  "a later sale": [({ policy }) => policy["saleMonths"] && (policy["saleMonths"] = 12), ["worst"]],
  // By the contracts' rules a reserve delays the sale, so this holds only with the lender's own time.
  "no reserve": [
    (file) => file.policy["saleMonths"] && Object.assign(file, { reserveMonths: 0, reserve: {} }),
    ["worst"],
  ],
};

function scaleAmounts(file: LoanFile, factor: number): void {
  scaleDebts(file, factor);
  for (const lot of file.lots) {
    lot.cost *= factor;
    if (lot.lease.prepayment) lot.lease.prepayment.amount = Math.round(lot.lease.prepayment.amount * factor);
  }
}

/** Other ways of writing the same deal, with the factor of its amounts. */
const SAME: Record<string, [Change, number]> = {
  "ten times the size": [
    (file) => {
      scaleAmounts(file, 10);
      for (const lot of file.lots) lot.gpus *= 10;
    },
    10,
  ],
  yen: [
    (file) => {
      scaleAmounts(file, 150);
      scalePrices(file, 150);
      for (const key of Object.keys(file.operatingCosts)) file.operatingCosts[key]! *= 150;
      file["currency"] = { code: "JPY", perDollar: 150, baseRate: "4%" };
    },
    150,
  ],
  "two half tranches": [
    (file) => {
      if (file.classes.length > 1) return;
      scaleDebts(file, 0.5);
      file.classes.push({ ...file.classes[0]!, pariPassu: true });
    },
    1,
  ],
};

/** Other ways of writing the same repayment, and the part by which they may move the cover. */
const ALIKE: Record<string, [Change, number]> = {
  "another day count": [
    ({ classes: [one] }) => (one!.dayCount = one!.dayCount === "30/360" ? "actual/365" : "30/360"),
    0.02,
  ],
  "equal principal for a sweep": [
    ({ classes: [one] }) => one!.amortisation === "sequential" && (one!.amortisation = "linear"),
    1e-6,
  ],
  "a whole balloon for a bullet": [
    ({ classes: [one] }) =>
      one!.amortisation === "bullet" && Object.assign(one!, { amortisation: "level", balloon: one!.principal }),
    0.005,
  ],
  "no early repayment": [
    (file) => Object.assign(file, { anticipatedRepaymentMonth: undefined, reserve: undefined }),
    1e-6,
  ],
};

type Figures = ReturnType<typeof figuresOf>;

function isNoBetter(name: Name, base: Figures, other: Figures): boolean {
  const [sign, slack] = SENSES[name];
  // The same lack of cash is a less negative cover of a larger debt, so every negative cover counts as none.
  const [before, after] = [Math.max(0, base[name]()), Math.max(0, other[name]())];
  return before === after || sign * (after - before) <= slack;
}

function failsWithAllRent({ start }: Figures, course: Course): boolean {
  const stopMonths = course.stopMonths.map(() => Infinity);
  return lossOf(runPath(start, { ...course, stopMonths }), 0) > 0;
}

/** Whether a loss falls only where the loan fails although all rent is paid. Each random path has its own prices. */
function fallsOnlyWhereItFails(name: "worst" | "expected", base: Figures, other: Figures): boolean {
  if (name === "worst") return failsWithAllRent(base, leadCourse(base.start));
  const falls = base.losses().map((loss, path) => {
    const course = randomCourse(base.start, randomOf(seedOf(PATH_SEED, path)));
    return failsWithAllRent(base, course) ? 0 : loss - other.losses()[path]!;
  });
  return totalOf(falls) / PATH_COUNT <= SENSES.expected[1];
}

function withoutCovenants(file: LoanFile): Figures {
  return figuresOf({ ...file, minDscr: 0, covenants: { maxLtv: 0 } });
}

function brokenRelationsOf(number: number): string[] {
  const file = randomLoan(number);
  const base = figuresOf(file);
  const broken: string[] = [];
  const hold = (isSound: boolean, relation: string, before: number, after: number) => {
    if (!isSound) broken.push(`${relation}: ${before} became ${after}`);
  };
  const changed = <T>(changes: Record<string, [Change, T]>, share = SHARE) =>
    Object.entries(changes).flatMap(([title, [change, detail]], place) => {
      const copy = edited(file, change);
      const isTried = (place + number) % share === 0 && JSON.stringify(copy) !== JSON.stringify(file);
      return isTried ? { title, detail, other: figuresOf(copy) } : [];
    });

  for (const { title, detail: names, other } of changed(WORSE))
    for (const name of names) {
      if (isNoBetter(name, base, other)) continue;
      // A running loan keeps the reserve of its first principal, which can pay more of a balloon.
      if (title === "more debt" && name === "size" && file.asOf !== undefined) continue;
      // If a loan fails although all rent is paid, an earlier end of the rent sells younger hardware.
      const isLoss = name === "worst" || name === "expected";
      if (isLoss && /grade|lease/.test(title) && fallsOnlyWhereItFails(name, base, other)) continue;
      // A worse deal breaches a covenant sooner, and the cash that this traps does lower a loss.
      const isSound = isLoss && isNoBetter(name, withoutCovenants(file), withoutCovenants(other.file));
      hold(isSound, `${name} with ${title}`, base[name](), other[name]());
    }
  for (const { title, detail: factor, other } of changed(SAME))
    for (const name of ["size", "cover", "price", "worst"] as const) {
      const [before, after] = [base[name](), other[name]() / (name === "size" ? factor : 1)];
      const slack = name === "size" ? 0.011 * before : 0.002;
      hold(before === after || Math.abs(after - before) <= slack, `${name} with ${title}`, before, after);
    }
  for (const { title, detail: slack, other } of changed(ALIKE, 1))
    hold(Math.abs(other.cover() / base.cover() - 1) <= slack, `cover with ${title}`, base.cover(), other.cover());

  const { largestDebt, targets } = base.sizing();
  if (largestDebt === 0) return broken;
  const factor = largestDebt / collateralOf(base.start).debt;
  const sized = figuresOf(
    edited(file, (copy) => {
      if (copy.asOf === undefined) scaleDebts(copy, factor);
      else
        for (const [index, one] of copy.classes.entries())
          one.balance = Number(((base.start.stakes[index]! * factor) / 1e6).toFixed(2));
    }),
  );
  const { debt, hardware } = collateralOf(sized.start);
  hold(Math.abs(debt - largestDebt) < 1, "debt at the size", largestDebt, debt);
  hold(sized.cover() >= targets.cover - 1e-6, "cover at the size", targets.cover, sized.cover());
  hold(debt <= targets.advance * hardware + 1, "advance at the size", targets.advance, debt / hardware);
  return broken;
}

describe("a credit report gives no better figure for a worse deal or a stricter policy, and the same for the same deal", () => {
  for (let number = 0; number < LOAN_COUNT; number++)
    it(`of loan ${number}`, () => expect(brokenRelationsOf(number)).to.deep.equal([])).timeout(120_000);
});
