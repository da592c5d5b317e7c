import { withoutAssumptions, type AssumptionName } from "../deal/assumptions.ts";
import type { ReadingRules } from "../deal/reading.ts";
import { readWritten, resolveWritten } from "../deal/resolve.ts";
import { amountOf, type Deal } from "../dealFile.ts";
import { agreedDatesOf, caseOf, termCountOf, withoutRemedies } from "./cases.ts";
import { collateralOf } from "./collateral.ts";
import { leadCourse } from "./course.ts";
import { economyOf } from "./economy.ts";
import { shortfallsOf } from "./gap.ts";
import { totalOf } from "./lettings.ts";
import { policyOf } from "./policy.ts";
import type { Sizing, SizingTest } from "./reportData.ts";
import { units } from "./run.ts";
import { lastHolding, lowestTestOf } from "./sensitivity.ts";
import type { Start } from "./start.ts";

// The largest debt by the tests of `operator borrow`. That command scales one level loan. A file can also have reserves,
// balloons and sweeps that do not scale, so here each size is written into the file and run.

const TESTS: readonly SizingTest[] = ["cover", "advance", "value", "repayment"];

type Trial = ReturnType<typeof trialOf>;

/** Sizes have three significant digits: 100, 101, … 999, 1000, 1010. So the next one is at most 1 % larger. */
function sizeAt(rung: number): number {
  return (100 + (rung % 900)) * 10 ** Math.floor(rung / 900);
}

function rungOf(amount: number): number {
  return lastHolding(0, 900 * 20, (rung) => sizeAt(rung) <= amount);
}

/** Sizes the debt to any policy, and runs no size twice. `start` is the deal of the file `json`, without the `dropped` assumptions. */
export function sizerOf(json: unknown, start: Start, dropped: AssumptionName[] = [], rules?: ReadingRules) {
  const { debt, cost, hardware } = collateralOf(start);
  const tried = new Map<number, Trial | undefined>();
  const trialAt = (rung: number) => {
    if (!tried.has(rung)) {
      const size = sizeAt(rung);
      const deal =
        start.deal.asOf === undefined ? scaledDeal(json, size, dropped, rules) : scaledBalances(start, size / debt);
      tried.set(rung, deal && trialOf(deal, start));
    }
    return tried.get(rung);
  };
  const least = Math.max(0, rungOf(cost / 1000));
  const most = Math.max(least, rungOf(cost));
  const lendable = Math.min(debt, (cost * start.deal.advanceBps) / 10_000);
  const limitOf = (holds: (trial: Trial, size: number) => boolean) => {
    // A file is refused if its debt is below its reserve, or above what is left to finance or may be drawn.
    const isBelow = (rung: number) => (trialAt(rung) ? holds(trialAt(rung)!, sizeAt(rung)) : sizeAt(rung) < lendable);
    const rung = isBelow(most) ? most : lastHolding(least, most, isBelow);
    return rung >= least && trialAt(rung) ? sizeAt(rung) : 0;
  };
  const size = (policy = policyOf(start.deal)): Sizing => {
    const value = Math.min(1, start.deal.covenants.maxLtvBps / 10_000 || 1);
    const targets = { cover: policy.targetCover, advance: policy.targetAdvance, value };
    const tests: Record<SizingTest, Parameters<typeof limitOf>[0]> = {
      cover: (trial) => trial.cover() >= targets.cover,
      advance: (_, amount) => amount <= targets.advance * hardware,
      value: (trial) => trial.value() <= targets.value,
      repayment: (trial) => trial.isRepaid(),
    };
    const financeable = limitOf(() => true);
    const limits: Sizing["limits"] = TESTS.map((test) => ({
      test,
      debt: limitOf(tests[test]),
    }))
      .filter((limit) => limit.debt < financeable)
      .sort((one, other) => one.debt - other.debt);
    limits.push({ test: "cost", debt: financeable });
    return { targets, largestDebt: limits[0]!.debt, binding: limits[0]!.test, limits };
  };
  return { size, gapCashAt: (amount: number) => (amount === 0 ? 0 : trialAt(rungOf(amount))!.cash()) };
}

/** A running deal that owes so many times as much. Its closing is past, and limits nothing. */
function scaledBalances({ deal, stakes }: Start, factor: number): Deal {
  const balanceOf = (index: number) => ((stakes[index]! * factor) / Number(amountOf(deal, "1"))).toFixed(2);
  return { ...deal, classes: deal.classes.map((one, index) => ({ ...one, balance: balanceOf(index) })) };
}

/**
 * The file with tranches that lend this much together, and an equity that pays the rest. It is undefined if the file is
 * refused, or if its limit on the draw would send some of that money back.
 */
function scaledDeal(json: unknown, size: number, dropped: AssumptionName[], rules?: ReadingRules): Deal | undefined {
  const { file, reading } = readWritten(json, rules);
  delete file.residual;
  delete file.vendorTies;
  file.classes = file.classes.filter(({ residual }) => residual !== true);
  const factor = size / totalOf(file.classes.map(({ target }) => Number(target)));
  for (const one of file.classes)
    for (const key of ["target", "balloon", "scheduleBalloon", "balance"] as const)
      if (one[key] !== undefined) one[key] = (Number(one[key]) * factor).toFixed(2);
  // A reserve that follows the debt takes its amounts with it, or a smaller debt would be refused for them.
  for (const key of ["initial", "floor", "balance"] as const)
    if (file.reserve[key] !== undefined && file.reserve.target === undefined && factor < 1)
      file.reserve[key] = String(Math.floor(Number(file.reserve[key]) * factor));
  if (dropped.includes("prepayment"))
    for (const lease of [...file.leases, ...file.lots.map((lot) => lot.lease)]) delete lease?.prepayment;
  const { deal } = resolveWritten({ file, reading });
  const drawable = (totalOf(deal.lots.map(({ cost }) => Number(cost))) * deal.advanceBps) / 10_000;
  if (reading.faults.length > 0 || size > drawable + Number(deal.reserve.initial)) return undefined;
  return { ...withoutAssumptions(deal, dropped), advanceBps: 10_000 };
}

function once<T>(compute: () => T): () => T {
  let result: T | undefined;
  return () => (result ??= compute());
}

/**
 * The figures of the deal of `like` at one size. Each is computed only if a test asks for it. Outside cash meets the
 * dates of a gap, but the rent of the other dates must be able to pay it back.
 */
function trialOf(deal: Deal, like: Start) {
  const { untested = [], pausedRents = [] } = like;
  const start = once(() => ({
    ...withoutRemedies(economyOf({ ...deal, policy: like.deal.policy ?? {} }, like)),
    untested,
    pausedRents,
  }));
  const agreed = once(() => agreedDatesOf(start()));
  const shortfalls = () => (untested.length === 0 ? [] : shortfallsOf(agreed(), like));
  const dates = once(() => {
    const outsideAssets = shortfalls().map((amount) => units(Math.ceil(amount) * Number(amountOf(deal, "1"))));
    return caseOf({ ...start(), outsideAssets }, leadCourse(start())).dates.slice(0, termCountOf(start()));
  });
  const first = once(() => collateralOf(start()));
  const cash = () => totalOf(shortfalls());
  const spare = () =>
    first().reserve + totalOf(agreed().map(({ net, interest, principal }) => net - interest - principal));
  const atMaturity = (months: number) => dates()[months - start().facility.nextIndex - 1] ?? dates().at(-1)!;
  return {
    cash,
    cover: () => lowestTestOf(deal, agreed())?.ratio ?? Infinity,
    value: () =>
      Math.max(...[first(), ...dates()].map(({ debt, loanToValue }) => (debt === 0 ? 0 : (loanToValue ?? Infinity)))),
    isRepaid: () =>
      deal.classes.every(({ months }, index) => atMaturity(months).classes[index]!.balance === 0) &&
      (cash() === 0 || spare() >= 0),
  };
}
