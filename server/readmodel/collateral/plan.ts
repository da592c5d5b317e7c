import {
  gpusText,
  hasOtherTraits,
  isOtherModel,
  SERIES,
  SERIES_WITHOUT_CARDS,
} from "../../protocol/hardware/modelNames.ts";
import { counted } from "../../protocol/plural.ts";
import { allocationBasis } from "../../protocol/telemetry/basis.ts";
import type { Plan } from "../../schemas/plan.ts";
import type { Schedule } from "../../schemas/schedule.ts";
import { columnsOf, dayText, type PaperCell, type PaperTable } from "../audit/paperTable.ts";
import type { Use } from "./use.ts";
import { ageDayCountOf, type Holding } from "./valuation.ts";

// The page that compares a loan's plan with the meters. Audits recompute saved months with this file, so it uses nothing
// of the credit model. A figure that cannot be known is NaN, and so is all that follows from it.

export interface Actuals {
  readonly schedule: Pick<Schedule, "currency" | "lifeMonthCount" | "debt">;
  readonly fromAt: number;
  readonly asOfAt: number;
  readonly holdings: readonly Pick<Holding, "modelName" | "gpuCount" | "ageDayCount" | "cents" | "counts">[];
  readonly use: Use;
  readonly isCertified: boolean;
}

type Line = [item: string, cellOf: (value: number) => PaperCell, plan: number | null, actual: number, basis: string];

const total = <T>(items: readonly T[], of: (item: T) => number) => items.reduce((sum, item) => sum + of(item), 0);
const countOf = (items: readonly { gpuCount: number }[]) => total(items, ({ gpuCount }) => gpuCount);
const money = (cents: number) => ({ assets: BigInt(Math.round(cents)) });
const whole = (value: number) => ({ count: Math.round(value) });
const ratio = (value: number) => ({ count: Number(value.toFixed(2)), digitCount: 2 });
const percent = (share: number) => ratio(100 * share);

export function planTables(plan: Plan, actuals: Actuals): PaperTable[] {
  const rows = Object.entries(differencesOf(plan, actuals)).flatMap(([item, text]) =>
    text ? { cells: [item, text] } : [],
  );
  const lead = `Amounts in ${actuals.schedule.currency}. Prices are declared: meters show no cash, so this page does not show what was earned or paid.`;
  return [
    { name: "plan", title: "The plan against the meters", lead, columns: columnsOf({ Item: 1, Value: 4.6 }), rows },
    tableOf("plan-cover", "Use, energy and debt service cover", "At measured use", coverLines(plan, actuals)),
    tableOf(
      "plan-loss",
      "The loss if the borrower stopped paying at the period's end",
      "As pledged",
      lossLines(plan, actuals),
    ),
  ];
}

function tableOf(name: string, title: string, column: string, lines: readonly Line[]): PaperTable {
  const rows = lines.map(([item, cellOf, plan, actual, basis]) => {
    const cell = (value: number | null) => (value === null ? null : Number.isFinite(value) ? cellOf(value) : "unknown");
    return { cells: [item, cell(plan), cell(actual), basis] };
  });
  return { name, title, lead: "", columns: columnsOf({ Item: 2.6, Plan: 1.7, [column]: 1.9, Basis: 5 }), rows };
}

/** Compares the pledged GPUs with the planned ones, model by model. */
function fleetOf({ lots, usesCatalogue, knowsCards }: Plan, { holdings }: Actuals) {
  const isOther = usesCatalogue === true ? isOtherModel : hasOtherTraits;
  const known = knowsCards === true ? SERIES : SERIES_WITHOUT_CARDS;
  const lotOf = (name: string) =>
    lots.find(({ model }) => model === name) ?? lots.find(({ model }) => !isOther(model, name, known));
  const matchedCount = total([...Map.groupBy(lots, ({ model }) => model)], ([model, own]) =>
    Math.min(countOf(own), countOf(holdings.filter(({ modelName }) => lotOf(modelName)?.model === model))),
  );
  return { lotOf, matchedCount, hasOtherModel: holdings.some(({ modelName }) => lotOf(modelName) === undefined) };
}

function differencesOf(plan: Plan, actuals: Actuals): Record<string, string | false> {
  const { schedule, holdings, fromAt, asOfAt } = actuals;
  const { matchedCount, hasOtherModel } = fleetOf(plan, actuals);
  const listed = (byModel: Map<string, { gpuCount: number }[]>) =>
    [...byModel].map(([model, own]) => gpusText(countOf(own), model)).join(", ") || "none";
  const firstAt = plan.months[0]?.fromAt ?? plan.balances[0]!.at;
  const untilAt = plan.months.at(-1)?.untilAt ?? firstAt;
  return {
    "Deal file": plan.title,
    "Days compared": `${dayText(BigInt(fromAt))} to ${dayText(BigInt(asOfAt - 1))}`,
    "Planned GPUs": listed(Map.groupBy(plan.lots, ({ model }) => model)),
    "Pledged GPUs": listed(Map.groupBy(holdings, ({ modelName }) => modelName)),
    "Other model": hasOtherModel && "The plan lacks a pledged model, so its power, rent and market value are unknown.",
    "Other number":
      !hasOtherModel &&
      matchedCount < Math.max(countOf(plan.lots), countOf(holdings)) &&
      "The plan is for another number of GPUs. The rent at measured use counts only pledged GPUs, up to the planned number, against all planned costs and debt service.",
    "Other currency":
      plan.currency !== schedule.currency &&
      `The plan is in ${plan.currency}, but the loan is in ${schedule.currency}, so the plan's amounts are not used.`,
    "Other dates":
      (fromAt < firstAt || asOfAt > untilAt) &&
      `The plan runs from ${dayText(BigInt(firstAt))} to ${dayText(BigInt(untilAt - 1))}. It has no rent or cover for other days.`,
  };
}

function measuredUse(use: Use): { share: number; basis: string } {
  const { owedSec, unknownSec, availableSec, allocatedSec, unlabelledSec } = use;
  if (owedSec <= unknownSec) return { share: NaN, basis: "absent: too few GPU-hours are known" };
  const basis = availableSec === 0 ? "measured" : allocationBasis(BigInt(allocatedSec), BigInt(availableSec));
  if (basis === "absent")
    return { share: NaN, basis: "absent: the GPUs were idle, or the exporters name no workloads" };
  if (basis === "assumed")
    return { share: NaN, basis: "absent: always allocated, as even idle dedicated hosts report" };
  const doubt = unlabelledSec > 0 ? "; may be too low, as GPUs were busy without a workload label" : "";
  return {
    share: allocatedSec / owedSec,
    basis: `measured: known GPU-hours with a workload, paid for or not; downtime is unused${doubt}`,
  };
}

/** The period's cash, if a part of the planned GPUs is used for a part of the time. */
function cashOf({ months, fees, currency }: Plan, { fromAt, asOfAt, schedule }: Actuals, use: number, fleetShare = 1) {
  const own = months.filter((month) => month.fromAt < asOfAt && month.untilAt > fromAt);
  const shareOf = (month: Plan["months"][number]) =>
    (Math.min(month.untilAt, asOfAt) - Math.max(month.fromAt, fromAt)) / (month.untilAt - month.fromAt);
  const sum = (name: keyof Plan["months"][number]) =>
    own.length === 0 || currency !== schedule.currency ? NaN : total(own, (month) => month[name] * shareOf(month));
  const rent = Math.max(0, sum("fixedRent") + sum("hourlyRent") * use) * fleetShare;
  const feeOf = ({ fixed, rentBps, cap }: Plan["fees"][number]) =>
    Math.min(fixed * sum("dateShare") + (rent * rentBps) / 10_000, cap * sum("dateShare"));
  const topUp = Math.max(0, sum("bills") - total(fees, (fee) => (fee.paysBills ? feeOf(fee) : 0)));
  const costs = total(fees, feeOf) + topUp;
  return { rent, costs, sum, service: sum("service"), cover: (rent - costs) / sum("service") };
}

function coverLines(plan: Plan, actuals: Actuals): Line[] {
  const { use, fromAt, asOfAt } = actuals;
  const { matchedCount, hasOtherModel } = fleetOf(plan, actuals);
  const { share, basis } = measuredUse(use);
  const gpuSec = use.owedSec + use.unknownSec;
  const plannedCount = hasOtherModel ? NaN : countOf(plan.lots);
  const planned = cashOf(plan, actuals, plan.useBps / 10_000);
  const actual = cashOf(plan, actuals, share, Math.min(matchedCount, gpuSec / (asOfAt - fromAt)) / plannedCount);
  const meanW = total(plan.lots, (lot) => lot.meanW * lot.gpuCount) / plannedCount;
  const rent =
    planned.sum("hourlyRent") === 0
      ? "take-or-pay, owed whatever the use, before any credit for downtime"
      : "the file's prices on its trend, at the planned and the measured use";
  const costs =
    planned.sum("bills") === 0 ? "fees only; the file has no operating costs" : "fees follow rent, bills stay";
  return [
    ["Known GPU-hours (%)", percent, null, use.owedSec / gpuSec, "measured: their use stands for all hours"],
    ["Use (%)", percent, plan.useBps / 10_000, share, basis],
    [
      "GPU energy (kWh)",
      whole,
      (meanW * use.owedSec) / 3.6e6 || NaN,
      Number(use.energyMJ) / 3.6e9 || NaN,
      `measured${use.meteredSec < use.availableSec ? ", but incomplete" : ""}; the plan is scaled to the same known GPU-hours`,
    ],
    ["Rent, less prepaid rent", money, planned.rent, actual.rent, `declared: ${rent}`],
    ["Operating costs and fees", money, planned.costs, actual.costs, `declared: ${costs}`],
    [
      "Debt service",
      money,
      planned.service,
      actual.service,
      "declared: the interest and principal that this rent must pay; a bullet counts in equal parts, and a balloon not at all",
    ],
    [
      "Cover (DSCR)",
      ratio,
      planned.cover,
      actual.cover,
      "rent less costs and fees, divided by debt service; not the covenant's test",
    ],
    ...targetLines("Target cover", ratio, plan.policy?.targetCoverBps, actual.cover, (cover, least) => cover >= least),
  ];
}

/** The line of a limit that the lender's policy sets, beside the actual figure; none if it sets no such limit. */
function targetLines(
  item: string,
  cellOf: Line[1],
  bps: number | undefined,
  actual: number,
  isMet: (actual: number, limit: number) => boolean,
): Line[] {
  if (bps === undefined) return [];
  const verdict = Number.isNaN(actual) ? "unknown whether it is met" : isMet(actual, bps / 10_000) ? "met" : "not met";
  return [[item, cellOf, bps / 10_000, actual, `declared: the lender's policy; ${verdict}`]];
}

/** Lots of one model can have different curves. A holding then follows the lot whose GPUs cost most nearly the same. */
function curveOf({ lots }: Plan, model: string | undefined, { cents, gpuCount }: Actuals["holdings"][number]) {
  const distanceOf = (lot: Plan["lots"][number]) => Math.abs(lot.cost / lot.gpuCount - Number(cents.cost) / gpuCount);
  const own = lots.filter((lot) => lot.model === model).sort((one, other) => distanceOf(one) - distanceOf(other));
  return own[0]?.residualBps ?? [NaN];
}

function curveAt(residualBps: readonly number[], ageDayCount: bigint): number {
  const years = Math.min(Number(ageDayCount) / 360, residualBps.length - 1);
  const from = residualBps[Math.floor(years)]!;
  return (from + (residualBps[Math.ceil(years)]! - from) * (years % 1)) / 10_000;
}

function lossLines(plan: Plan, actuals: Actuals): Line[] {
  const { schedule, holdings, fromAt, asOfAt } = actuals;
  const { lotOf } = fleetOf(plan, actuals);
  const balance = plan.balances.findLast(({ at }) => at < asOfAt);
  const applies = plan.currency === schedule.currency && balance !== undefined && plan.balances.at(-1)!.at >= fromAt;
  const planned = (shareOf: (curve: number[], ageDayCount: bigint) => number) =>
    applies
      ? total(
          plan.lots,
          (lot) => lot.cost * shareOf(lot.residualBps, ageDayCountOf(BigInt(lot.commissionedAt), BigInt(asOfAt))),
        )
      : NaN;
  const straight = planned((_, ageDayCount) => Math.max(0, 1 - Number(ageDayCount) / (30 * schedule.lifeMonthCount)));
  const held = (name: "cost" | "book") => total(holdings, ({ cents }) => Number(cents[name]));
  const marketOf = (one: Actuals["holdings"][number], laterDayCount = 0n) =>
    Number(one.cents.cost) * curveAt(curveOf(plan, lotOf(one.modelName)?.model, one), one.ageDayCount + laterDayCount);
  const eligibleAfter = (dayCount: bigint) =>
    actuals.isCertified
      ? total(holdings, (one) => (marketOf(one, dayCount) * (one.counts.present + one.counts.replaced)) / one.gpuCount)
      : NaN;
  const eligible = eligibleAfter(0n);
  const { saleMonths, salePriceBps, targetAdvanceBps } = plan.policy ?? {};
  const saleDayCount = BigInt(30 * (saleMonths ?? 0));
  const plannedAtSale = planned((curve, ageDayCount) => curveAt(curve, ageDayCount + saleDayCount));
  const eligibleAtSale = eligibleAfter(saleDayCount);
  const ageing: Line[] =
    saleMonths === undefined
      ? []
      : [
          [
            "Of that, left at the sale",
            money,
            plannedAtSale,
            eligibleAtSale,
            `declared: the lender's policy sells ${counted(saleMonths, "month")} later`,
          ],
        ];
  const saleOf = (value: number) => Math.round((value * plan.bidBps) / 10_000);
  const market = planned(curveAt);
  const scheduled = applies ? balance.debt : NaN;
  const declared = Number(schedule.debt?.cents);
  const debt = schedule.debt ? declared : scheduled;
  const plannedLoss = Math.max(0, scheduled - saleOf(plannedAtSale));
  const loss = Math.max(0, debt - saleOf(eligibleAtSale));
  const debtBasis = schedule.debt
    ? `declared for ${schedule.debt.day}`
    : "none is declared, so the loss takes the scheduled debt";
  return [
    ["Cost", money, planned(() => 1), held("cost"), "declared: in the deal file, and in the list of hosts"],
    [
      "Straight-line book value",
      money,
      straight,
      held("book"),
      `assumed: over ${schedule.lifeMonthCount} months; the basis of the borrowing base`,
    ],
    [
      "Market curve value",
      money,
      market,
      total(holdings, (one) => marketOf(one)),
      "assumed: the file's resale curve by age; the basis of losses",
    ],
    [
      "Of that, eligible GPUs",
      money,
      market,
      eligible,
      "measured: as the certificate counts them, if it has enough evidence",
    ],
    ...ageing,
    [
      "Proceeds of a forced sale",
      money,
      saleOf(plannedAtSale),
      saleOf(eligibleAtSale),
      `${salePriceBps === undefined ? "assumed:" : "declared: the lender's policy expects"} ${plan.bidBps / 100} % of the line above`,
    ],
    ["Debt: scheduled, declared", money, scheduled, declared, `the principal of all tranches; ${debtBasis}`],
    [
      "Loss",
      money,
      plannedLoss,
      loss,
      `debt less proceeds; unlike the credit report, without reserves and deposits, or the ${saleMonths === undefined ? "interest, bills and ageing" : "interest and bills"} until a sale`,
    ],
    ["Loss (% of debt)", percent, plannedLoss && plannedLoss / scheduled, loss && loss / debt, ""],
    ...targetLines(
      "Advance on eligible GPUs (%)",
      percent,
      targetAdvanceBps,
      debt && debt / eligible,
      (advance, most) => advance <= most,
    ),
  ];
}
