import { dayOf, paymentAtOf } from "../../server/model/deal/dates.ts";
import { amountOf, periodCountOf, raisedOf, type Deal } from "../../server/model/dealFile.ts";
import { definitionRows } from "../../server/model/risk/definitions.ts";
import { percentOf, signOf } from "../../server/model/risk/figureWords.ts";
import type { Distribution, PathsResult } from "../montecarlo.ts";
import type { ClassResult, PeriodResult, SimulationResult } from "../result.ts";
import { CLASS_HEADS, classAmounts, moneyWriter, stepName, timesOf, type Money } from "./words.ts";

/** The heading of a simulation: the deal's title, its size and its term. */
export function dealText(deal: Deal): string {
  const money = moneyWriter({ currency: deal.currency?.code, decimals: deal.currency?.decimals ?? 6 });
  const debt = deal.classes.reduce((sum, { target }) => sum + amountOf(deal, target), 0n);
  const count = periodCountOf(deal);
  return (
    `${deal.title} · ${money(raisedOf(deal))}, of which ${money(debt)} is debt · ` +
    `${deal.startOn} to ${dayOf(paymentAtOf(deal, count - 1))} · ${count} payment dates`
  );
}

/**
 * A payment date for a terminal: collections, what was due and paid for each step, the tests, the classes and the
 * events.
 */
export function periodText(period: PeriodResult, unit: Money, title = `Payment ${period.index + 1}`): string {
  const { dueOn, state, rent, collections, debt, value } = period;
  const money = moneyWriter(unit);
  const behind = debt === undefined || period.ltvBps === null ? "" : ` (debt ${money(debt)} ÷ value ${money(value)})`;
  const lines = [
    `${title} · ${dueOn} · ${state} · rent ${money(rent)} · collections ${money(collections)}`,
    `  ${"step".padEnd(22)}${"due".padStart(20)}${"paid".padStart(20)}`,
    ...period.steps.map(
      (step) => `  ${stepName(step).padEnd(22)}${money(step.due).padStart(20)}${money(step.paid).padStart(20)}`,
    ),
    `  DSCR ${timesOf(period.dscrBps)} · LTV ${percentOf(period.ltvBps === null ? null : period.ltvBps / 10_000)}${behind} · ` +
      `reserve ${money(period.reserve)} · trapped ${money(period.trapped)}`,
    `  pool factors ${period.classes.map(({ name, poolFactor }) => `${name} ${poolFactor}`).join(", ")}`,
    ...period.events.map((event) => `  * ${event}`),
  ];
  return lines.join("\n");
}

function classLine(one: ClassResult, unit: Money): string {
  const amounts = classAmounts(one).map((units) => moneyWriter(unit)(units).padStart(20));
  return `  ${one.name.padEnd(10)}${amounts.join("")}${percentOf(one.yield).padStart(11)}${(one.multiple?.toFixed(3) ?? "–").padStart(8)}`;
}

/** The result of the whole deal, for a terminal. */
export function summaryText(result: SimulationResult): string {
  const { cash, checks } = result;
  const money = moneyWriter(result);
  const heads = CLASS_HEADS.map((head) => head.padStart(20));
  return [
    ...(result.closing === undefined ? [] : [periodText(result.closing, result, "Close")]),
    `${result.title} · scenario ${result.scenario} · ${result.periods.length} payment dates · ${result.state}`,
    ...(result.levelPayment === undefined
      ? []
      : [`  level payment ${signOf(result.currency)}${result.levelPayment} a month`]),
    `  ${"tranche".padEnd(10)}${heads.join("")}${"XIRR".padStart(11)}${"x".padStart(8)}`,
    ...result.classes.map((one) => classLine(one, result)),
    ...definitionRows("loss", "writtenOff", "loanToValue", "value").map((row) => `  ${row.join(": ")}`),
    `  received ${money(cash.received)} = fees ${money(cash.fees)} + claimed ${money(cash.claimed)} + ` +
      `claimable ${money(cash.claimable)} + reserve ${money(cash.reserve)} + trapped ` +
      `${money(cash.trapped)} + collections ${money(cash.collections)} + escrow ${money(cash.escrow)}`,
    `  held in every period: cash conserved (${checks.conserved}), senior before junior (${checks.seniorFirst}), level ` +
      `payment (${checks.levelPayments})`,
    `  ${result.reports} reports, ${result.transactions} transactions, ${result.seconds} s`,
  ].join("\n");
}

/** The result of random paths, class by class, for a terminal. */
export function pathsText(result: PathsResult): string {
  const times = (value: number) => timesOf(value * 10_000);
  const percent = (value: number) => percentOf(value);
  const line = (name: string, { mean, quantiles }: Distribution, format: (value: number) => string) =>
    `  ${name.padEnd(22)}${[mean, ...Object.values(quantiles)].map((value) => format(value).padStart(10)).join("")}`;
  const heads = ["mean", ...Object.keys(result.lowestDscr.quantiles)].map((head) => head.padStart(10)).join("");
  return [
    `${result.paths} paths, seed ${result.seed}: ${Math.round(result.pathsPerSecond)} a second on ${result.threads} threads`,
    `  trapped ${percentOf(result.trappedShare)} · early amortisation ${percentOf(result.amortisedShare)} · enforcement ` +
      percentOf(result.enforcedShare),
    `  ${"".padEnd(22)}${heads}`,
    line("lowest DSCR", result.lowestDscr, times),
    ...result.classes.flatMap((one) => [
      `  tranche ${one.name}: a loss on ${percentOf(one.lossShare)} of the paths`,
      line("  loss", one.loss, percent),
      line("  coverage over life", one.coverage, times),
      line("  yield", one.yield, percent),
    ]),
  ].join("\n");
}
