import { sum } from "../../protocol/bigints.ts";
import { DAY_SEC, YEAR_SEC } from "../../protocol/seconds.ts";
import { dayOf, later, noonOf } from "../deal/dates.ts";
import { delay, listFaults, listPrincipals, listWeights, splitDelivery, type DrawnDeal } from "../deal/draws.ts";
import { resolveDeal } from "../deal/resolve.ts";
import type { DealPolicy } from "../deal/types.ts";
import { assetsOf, decimalOf } from "../dealFigures.ts";
import { amountOf } from "../dealFile.ts";
import { rateOf } from "../yields.ts";
import { openWithoutAgent } from "./agent.ts";
import { agreedDatesOf, caseOf } from "./cases.ts";
import { leadCourse } from "./course.ts";
import { economyOf } from "./economy.ts";
import { totalOf } from "./lettings.ts";
import { findWorstState, lossOf } from "./measures.ts";
import { runPath } from "./path.ts";
import type { CreditReport } from "./reportData.ts";
import type { Run as Path } from "./run.ts";
import { lowestTestOf } from "./sensitivity.ts";
import { sizerOf } from "./sizing.ts";
import type { Start } from "./start.ts";
import { defaultsOf } from "./worstDefault.ts";

// The figures of a deal with draws. Each delivery is run and sized alone, as its facility would be, so none supports
// another. Amounts are whole units of the deal's currency.

export type DrawsReport = ReturnType<typeof reportDraws>;
export type DrawsCase = DrawsReport["planned"];

type Run = ReturnType<typeof runDraw>;
/** A delivery that comes after the availability has no run. */
type Runs = readonly (Run | undefined)[];
interface Flow {
  readonly at: number;
  readonly amount: number;
}

/** The plan, and the case that every delivery is late. That case is null if it has faults. */
export function reportDraws(drawn: DrawnDeal, policy: DealPolicy = {}) {
  const { lateMonths, availableUntil, deliveries } = drawn.draws;
  const lateFaults = listFaults(drawn, lateMonths);
  const runAll = (months: number) =>
    deliveries.map((one, index) =>
      delay(one, months).on > availableUntil
        ? undefined
        : runDraw(openDraw(splitDelivery(drawn, index, months), policy)!),
    );
  const plan = runAll(0);
  const late = lateFaults.length === 0 ? sumDraws(drawn, policy, lateMonths, runAll(lateMonths), plan) : null;
  return { planned: sumDraws(drawn, policy, 0, plan, plan), late, lateMonths, lateFaults };
}

/**
 * A delay can lower a loss, because a shorter term repays faster or fails sooner. No lender can count on that, so the
 * `plan`'s loss on the same draws then stands, and `isAsPlanned` says so.
 */
function sumDraws(drawn: DrawnDeal, policy: DealPolicy, lateMonths: number, runs: Runs, plan: Runs) {
  const { committedOn, availableUntil, commitmentFeeBps, deliveries } = drawn.draws;
  const sizes = settleSizes(drawn, runs, (index, weights) =>
    openDraw(splitDelivery(drawn, index, lateMonths, weights), policy)?.size(),
  );
  const [flows, parked]: [Flow[], Flow[]] = [[], []];
  const rows = listPrincipals(drawn).map((assets, index) => {
    const [principal, run, { on }] = [Number(decimalOf(assets)), runs[index], delay(deliveries[index]!, lateMonths)];
    const [fromAt, untilAt] = [noonOf(committedOn), noonOf(run ? on : availableUntil)];
    const commitmentFee = (principal * commitmentFeeBps * (untilAt - fromAt)) / (10_000 * 360 * DAY_SEC);
    flows.push({ at: untilAt, amount: commitmentFee }, ...(run?.flows ?? []));
    parked.push({ at: fromAt, amount: -principal }, { at: untilAt, amount: principal });
    const { worstLoss } = plan[index]!.figures;
    const kept = run && run.figures.worstLoss < worstLoss ? { worstLoss, isAsPlanned: true } : undefined;
    return { on, isDrawn: run !== undefined, principal, commitmentFee, ...run?.figures, ...sizes[index], ...kept };
  });
  const months = poolMonths(runs.filter((run) => run !== undefined));
  const findWorst = (key: "withAgent" | "withoutAgent") => {
    const { worst } = sumLosses(runs.map((run) => run?.[key]));
    const planned = sumLosses(plan.map((run, index) => runs[index] && run?.[key])).worst;
    return worst.amount < planned.amount ? { ...planned, isAsPlanned: true } : worst;
  };
  return {
    deliveries: rows,
    drawn: totalOf(rows.map((row) => (row.isDrawn ? row.principal : 0))),
    largestDebt: totalOf(rows.map((row) => row.largestDebt ?? 0)),
    largestDebtByCost: sizeByCost(drawn, runs),
    lowestCover: findLowest(rows.map((row) => row.cover)),
    pooledCover: findLowest(months.map((one) => one.cover)),
    commitmentFee: totalOf(rows.map((row) => row.commitmentFee)),
    yieldOnDrawn: computeYield(flows),
    yieldOnCommitted: computeYield([...flows, ...parked]),
    worstDefault: findWorst("withAgent"),
    worstDefaultWithoutAgent: findWorst("withoutAgent"),
    months,
    losses: sumLosses(runs.map((run) => run?.withAgent)).losses,
  };
}

/** The expected loss of the whole debt, from the draws' own reports. */
export function averageExpectedLoss(reports: readonly CreditReport[]): number {
  const tranches = reports.flatMap(({ classes }) => classes.slice(0, -1));
  const lost = totalOf(tranches.map(({ opening, expectedLoss }) => opening.stake * expectedLoss));
  return lost / totalOf(tranches.map(({ opening }) => opening.stake));
}

/**
 * The loss if all rent stops in a month, on the draws that have been made by its end. A draw whose leases have ended by
 * then still loses what it does with all rent paid.
 */
function sumLosses(runs: readonly (Run["withAgent"] | undefined)[]) {
  const sumEnded = (month: string) =>
    totalOf(runs.map((run) => (run && run.losses.at(-1)!.on.slice(0, 7) < month ? run.paidLoss : 0)));
  const losses = groupByMonth(runs.flatMap((run) => run?.losses ?? [])).map(([month, own]) => ({
    month,
    amount: totalOf(own.map(({ amount }) => amount)) + sumEnded(month),
  }));
  const none: { month: string | null; amount: number; isAsPlanned?: boolean } = { month: null, amount: 0 };
  return { losses, worst: losses.reduce<typeof none>((one, other) => (other.amount > one.amount ? other : one), none) };
}

/** The most that passes in every draw while it is divided by cost, to four digits. Null if the file has principals. */
function sizeByCost({ file, draws }: DrawnDeal, runs: Runs): number | null {
  if (draws.deliveries[0]!.principal !== undefined) return null;
  const costs = listWeights(file);
  const least = findLowest(
    runs.map((run, at) => run && Number((BigInt(run.size.largestDebt) * sum(costs)) / costs[at]!)),
  );
  return least && least - (least % 10 ** Math.max(0, String(least).length - 4));
}

/** Undefined if the draw's file has a fault. */
function openDraw(json: unknown, policy: DealPolicy) {
  const { deal, reading, file, timetable } = resolveDeal(json);
  if (reading.faults.length > 0) return undefined;
  const start = economyOf({ ...deal, policy: { ...deal.policy, ...policy } });
  const size = () => {
    const { largestDebt, binding } = sizerOf(json, start).size();
    return { largestDebt, binding };
  };
  const months = Math.max(...file.classes.map((one) => one.termMonths ?? one.months ?? file.termMonths!));
  return { start, size, months, testedMonths: deal.covenants.dscrPeriods * timetable.periodMonths };
}

function runDraw({ start, size, months, testedMonths }: NonNullable<ReturnType<typeof openDraw>>) {
  const { deal } = start;
  const [unit, startAt, course] = [Number(amountOf(deal, "1")), noonOf(deal.startOn), leadCourse(start)];
  const seniors = start.stakes.slice(0, -1);
  const { path, dates } = caseOf(start, course);
  const flows = seniors.flatMap((stake, place) => [
    { at: startAt, amount: (path.flows[place]![0]! - stake) / unit },
    ...dates.map((date) => ({ at: noonOf(date.on), amount: date.classes[place]!.flow })),
  ]);
  const agreed = agreedDatesOf(start);
  const withAgent = listLosses(start, path);
  const unaided = openWithoutAgent(start);
  const withoutAgent = listLosses(unaided, runPath(unaided, leadCourse(unaided)));
  const gain = totalOf(flows.map(({ amount }) => amount));
  const cover = lowestTestOf(deal, agreed)?.ratio ?? null;
  const figures = { months, cover, worstLoss: withAgent.worstLoss, worstState: findWorstState(path), gain } as const;
  return { figures, size: size(), flows, agreed, withAgent, withoutAgent, testedMonths };
}

/** What a draw's debt loses if all rent stops in each month, and on the `paid` path. */
function listLosses(start: Start, paid: Path) {
  const [unit, startAt] = [Number(amountOf(start.deal, "1")), noonOf(start.deal.startOn)];
  const seniors = start.stakes.slice(0, -1);
  const { debt, debtLosses } = defaultsOf(start, paid.course);
  const losses = debtLosses.map((loss, month) => ({
    on: dayOf(later(startAt, month)),
    amount: (loss * totalOf(seniors)) / unit,
  }));
  const paidLoss = totalOf(seniors.map((stake, place) => stake * lossOf(paid, place))) / unit;
  return { worstLoss: debt.loss, losses, paidLoss };
}

/**
 * Fixed fees and a written reserve are divided as the debt is, so other principals move them between the draws. The
 * sizes are lowered until each one passes with the share that these sizes would give it.
 */
function settleSizes(
  { file: { fees, reserve } }: DrawnDeal,
  runs: Runs,
  resize: (index: number, weights: bigint[]) => Run["size"] | undefined,
) {
  const shared = [reserve.target, reserve.initial, reserve.floor, ...fees.flatMap(({ fixed, cap }) => [fixed, cap])];
  let sizes = runs.map((run) => run?.size);
  let isSettled = !shared.some((amount) => Number(amount) > 0);
  while (!isSettled) {
    const weights = sizes.map((size) => assetsOf(String(size?.largestDebt ?? 0)));
    const lowered = sizes.map((size, index) => {
      const other = size?.largestDebt ? resize(index, weights) : undefined;
      return other !== undefined && other.largestDebt < size!.largestDebt ? other : size;
    });
    isSettled = lowered.every((size, index) => size === sizes[index]);
    sizes = lowered;
  }
  return sizes;
}

/** The months in which a draw pays. Their cover is summed over as long as a draw's own, whenever a draw is tested. */
function poolMonths(runs: readonly Run[]) {
  const months = groupByMonth(runs.flatMap((run) => run.agreed)).map(([month, dates]) => ({
    month,
    net: totalOf(dates.map(({ net }) => net)),
    service: totalOf(dates.map(({ realService }) => realService)),
    isTested: dates.some(({ realCover }) => realCover !== null),
  }));
  return months.map(({ isTested, ...one }) => {
    const testedFrom = dayOf(later(noonOf(`${one.month}-01`), 1 - runs[0]!.testedMonths)).slice(0, 7);
    const tested = months.filter(({ month }) => testedFrom <= month && month <= one.month);
    const cover = totalOf(tested.map(({ net }) => net)) / totalOf(tested.map(({ service }) => service));
    return { ...one, cover: isTested ? cover : null, testedFrom };
  });
}

function groupByMonth<Dated extends { on: string }>(items: readonly Dated[]): [string, Dated[]][] {
  return [...Map.groupBy(items, ({ on }) => on.slice(0, 7))].sort(([one], [other]) => one.localeCompare(other));
}

function findLowest(ratios: readonly (number | null | undefined)[]): number | null {
  const known = ratios.filter((ratio) => typeof ratio === "number");
  return known.length === 0 ? null : Math.min(...known);
}

function computeYield(flows: readonly Flow[]): number | null {
  const firstAt = Math.min(...flows.map(({ at }) => at));
  const rate = rateOf(flows.map(({ at, amount }) => ({ years: (at - firstAt) / YEAR_SEC, amount })));
  // Money that only waits must not show a loss in a float's last digit.
  return rate && (Math.round(rate * 1e12) / 1e12 || 0);
}
