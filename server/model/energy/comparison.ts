import { id } from "ethers";

import { max, min, sum } from "../../protocol/bigints.ts";
import { monthNameOf, monthOf, type Month } from "../../protocol/calendar.ts";
import { STEP_KINDS } from "../../protocol/deal.ts";
import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { emptyMeter, subtractMeter, unpackMeter, type LotMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import { BPS, DAY_SEC, E4, epochOf, HOUR_SEC } from "../../protocol/units.ts";
import type { EnergyComparison, EnergyMonth, LotBudget } from "../../schemas/energy.ts";
import { earnedRentOf, leasesIn } from "./earnedRent.ts";
import {
  lengthOf,
  LOT_EXITS,
  outside,
  within,
  type EnergyFacts,
  type GrowthOf,
  type LotSpan,
  type Span,
} from "./facts.ts";

// A month of a facility's operating budget beside its meters and its fee. docs/reference/methods.md has the rules.

/** Load follows the days of the week, so a shorter time says little about a month. */
const TELLING_SEC = 7n * DAY_SEC;
const MWH_WH = 1_000_000n;

/** Hours in which a lot ran on a budget. */
interface Budgeted extends LotSpan {
  readonly gpuCount: bigint;
  readonly budget: LotBudget;
}

/** The month with this name. Without a name it is the newest one, or the one before during its first week. */
export async function energyMonthOf(facts: EnergyFacts, name?: string): Promise<EnergyMonth> {
  const month = name === undefined ? newestMonthOf(facts) : monthOf(name);
  const signed = facts.prospectuses.filter(({ prospectus }) => (prospectus.budgets ?? []).length > 0);
  // A new budget does not rewrite the months that are over.
  const inForce = signed.find(({ receivedAt }) => BigInt(receivedAt) < month.untilAt) ?? signed.at(-1);
  const held = heldIn(facts, month);
  const { lots, spans } = sortedOut(facts, held, inForce?.prospectus.budgets ?? []);
  if (inForce === undefined || spans.length === 0) return { month: month.name, lots, comparison: null };

  const growthOf = growthReader(facts);
  const parts: Costs[] = [];
  for (const span of spans) parts.push(costsOf(span, await growthOf(span), month));
  const costs = totalOf(parts);
  const whole = {
    fromAt: spans.map(({ fromAt }) => fromAt).reduce(min),
    untilAt: spans.map(({ untilAt }) => untilAt).reduce(max),
  };
  // The fee is a share of all rent, so the lots without a budget earn it too.
  const earning = held.flatMap((span) => within(span, whole));
  const { rentAssets, isInvoiced } = await earnedRentOf(facts, month, earning, growthOf);
  const fee = feeOf(facts, new Set(spans.map(({ budget }) => budget.feeIndex)), month);
  const feeAssets = (rentAssets * fee.rentBps) / BPS + (fee.monthlyAssets * lengthOf(whole)) / lengthOf(month);
  const comparison: EnergyComparison = {
    prospectusVersion: inForce.prospectus.version,
    prospectusDigest: inForce.digest,
    fromAt: String(whole.fromAt),
    untilAt: String(whole.untilAt),
    ...costs,
    rentAssets: String(rentAssets),
    isInvoiced,
    feeBps: Number(fee.rentBps),
    feeAssets: String(feeAssets),
    feePaidAssets: String(fee.paidAssets),
    isOverFee: lengthOf(whole) >= TELLING_SEC && BigInt(costs.metered.costAssets) > feeAssets,
  };
  return { month: month.name, lots, comparison };
}

function newestMonthOf(facts: EnergyFacts): Month {
  const ends = pledgesOf(facts).map(({ untilAt }) => untilAt);
  const endAt = ends.length === 0 ? facts.filedUntilAt : ends.reduce(max);
  const weekBefore = monthOf(monthNameOf(endAt - TELLING_SEC));
  return heldIn(facts, weekBefore).length > 0 ? weekBefore : monthOf(monthNameOf(endAt - 1n));
}

/** The filed hours in which the facility held each lot. An hour belongs to whoever held the lot at its end. */
function pledgesOf({ events, filedUntilAt }: EnergyFacts): LotSpan[] {
  const spans: { lotId: string; fromAt: bigint; untilAt: bigint }[] = [];
  for (const { name, args, at } of events) {
    const hourAt = at - (at % HOUR_SEC);
    if (name === "Pledged") spans.push({ lotId: args.lotId, fromAt: hourAt, untilAt: filedUntilAt });
    if (!("lotId" in args) || !LOT_EXITS.some((exit) => exit === name)) continue;
    const span = spans.findLast(({ lotId }) => lotId === args.lotId);
    if (span !== undefined) span.untilAt = min(span.untilAt, hourAt);
  }
  return spans;
}

/** The pledges in a month. A lot that waits for its first lease to begin is not in service yet. */
function heldIn(facts: EnergyFacts, month: Span): LotSpan[] {
  const leases = leasesIn(facts.events).filter(({ openedAt }) => openedAt < month.untilAt);
  return pledgesOf(facts).flatMap((span) => {
    const inServiceAt = leases.find(({ lotId }) => lotId === span.lotId)?.fromAt ?? 0n;
    return within({ ...span, fromAt: max(span.fromAt, inServiceAt) }, month);
  });
}

/** Says who pays for each lot, and finds the hours that ran on a budget. */
function sortedOut({ events }: EnergyFacts, held: readonly LotSpan[], budgets: readonly LotBudget[]) {
  const registered = new Map(
    events.flatMap(({ name, args }) => (name === "LotRegistered" ? [[args.lotId, args.lot] as const] : [])),
  );
  const tripleNet = leasesIn(events).filter(({ terms }) => terms.tripleNet);
  const lots: EnergyMonth["lots"] = [];
  const spans: Budgeted[] = [];
  for (const lotId of new Set(held.map((span) => span.lotId))) {
    const { modelId, gpuCount } = registered.get(lotId)!;
    const budget =
      budgets.find((row) => row.lotId === lotId) ??
      budgets.find((row) => row.lotId === "0" && id(row.model) === modelId);
    const all = held.filter((span) => span.lotId === lotId);
    const left = tripleNet
      .filter((lease) => lease.lotId === lotId)
      .reduce((rest, lease) => rest.flatMap((span) => outside(span, lease)), all);
    if (sum(left.map(lengthOf)) < sum(all.map(lengthOf))) lots.push({ lotId, basis: "TripleNet" });
    if (left.length > 0) lots.push({ lotId, basis: budget === undefined ? "NoBudget" : "Budget" });
    if (budget !== undefined) spans.push(...left.map((span) => ({ ...span, gpuCount: BigInt(gpuCount), budget })));
  }
  return { lots, spans };
}

/** Reads each report once, however many lots need it. */
function growthReader(facts: EnergyFacts): GrowthOf {
  const reports = new Map<bigint, LotMeter[]>();
  const meterAt = async (lotId: string, at: bigint) => {
    if (!reports.has(at)) reports.set(at, metersOfWords(await facts.meterWordsAt(epochOf(at) - 1n)));
    const words = reports.get(at)!.find((one) => one.lotId === BigInt(lotId));
    return words && unpackMeter(words);
  };
  return async ({ lotId, fromAt, untilAt }) => {
    const [start, end] = [await meterAt(lotId, fromAt), await meterAt(lotId, untilAt)];
    // Reports lack a lot before its attestation, and may drop it once it is retired.
    return end === undefined ? emptyMeter(0n) : subtractMeter(end, start ?? emptyMeter(0n));
  };
}

type Costs = ReturnType<typeof costsOf>;

function costsOf({ budget, gpuCount, ...span }: Budgeted, growth: Meter, month: Span) {
  const gpuSec = gpuCount * lengthOf(span);
  const measuredGpuSec = min(gpuSec, growth.availableGpuSec + growth.curtailedGpuSec);
  const itWhOf = (sec: bigint) => (BigInt(budget.itW) * sec) / (BigInt(budget.gpuCount) * HOUR_SEC);
  const atSite = (itWh: bigint) => (itWh * BigInt(budget.pueE4)) / E4;
  const priced = (energyWh: bigint) => (energyWh * BigInt(budget.mwhPriceAssets)) / MWH_WH;
  const prorated = (assets: string) => (BigInt(assets) * gpuSec) / (BigInt(budget.gpuCount) * lengthOf(month));
  const budgetedItWh = itWhOf(measuredGpuSec);
  // The mean price is weighted by the budget's energy, which a lot has also when nothing was measured.
  const weightWh = max(1n, atSite(itWhOf(gpuSec)));
  return {
    measuredGpuSec,
    unmeasuredGpuSec: gpuSec - measuredGpuSec,
    budgetedItWh,
    budgetedSiteWh: atSite(budgetedItWh),
    budgetedAssets: priced(atSite(budgetedItWh)),
    meteredItWh: growth.itEnergyWh,
    meteredSiteWh: growth.facilityEnergyWh,
    meteredAssets: priced(growth.facilityEnergyWh),
    atBudgetedPueAssets: priced(atSite(growth.itEnergyWh)),
    pueTenthAssets: priced(growth.itEnergyWh) / 10n,
    unmeasuredAssets: priced(atSite(itWhOf(gpuSec - measuredGpuSec))),
    colocationAssets: prorated(budget.colocationAssets),
    otherAssets: prorated(budget.otherAssets),
    weightWh,
    weightedPrice: weightWh * BigInt(budget.mwhPriceAssets),
  };
}

function totalOf(parts: readonly Costs[]) {
  const total = (field: keyof Costs) => sum(parts.map((part) => part[field]));
  const sideOf = (side: "budgeted" | "metered") => {
    const [itWh, siteWh, powerAssets] = [total(`${side}ItWh`), total(`${side}SiteWh`), total(`${side}Assets`)];
    return {
      itEnergyWh: String(itWh),
      facilityEnergyWh: String(siteWh),
      pueE4: itWh === 0n ? null : Number((siteWh * E4 + itWh / 2n) / itWh),
      powerAssets: String(powerAssets),
      costAssets: String(powerAssets + total("unmeasuredAssets") + total("colocationAssets") + total("otherAssets")),
    };
  };
  return {
    measuredGpuSec: String(total("measuredGpuSec")),
    unmeasuredGpuSec: String(total("unmeasuredGpuSec")),
    budgeted: sideOf("budgeted"),
    metered: sideOf("metered"),
    mwhPriceAssets: String(total("weightedPrice") / total("weightWh")),
    unmeasuredPowerAssets: String(total("unmeasuredAssets")),
    colocationAssets: String(total("colocationAssets")),
    otherAssets: String(total("otherAssets")),
    loadVarianceAssets: String(total("atBudgetedPueAssets") - total("budgetedAssets")),
    pueVarianceAssets: String(total("meteredAssets") - total("atBudgetedPueAssets")),
    pueTenthAssets: String(total("pueTenthAssets")),
  };
}

/** The terms of the fees that pay the budget, and what was paid of them in a month. */
function feeOf({ settings, datesAt, events }: EnergyFacts, indices: ReadonlySet<number>, month: Span) {
  const fees = settings.fees.filter((_, index) => indices.has(index));
  const paid = events.flatMap(({ name, args, at }) => {
    if (name !== "StepPaid" || at < month.fromAt || at >= month.untilAt) return [];
    const isFee = STEP_KINDS[Number(args.step.kind)]!.startsWith("Fee");
    return isFee && indices.has(Number(args.step.subjectIndex)) ? [BigInt(args.paidAssets)] : [];
  });
  return {
    rentBps: sum(fees.map(({ collectionsBps }) => BigInt(collectionsBps))),
    monthlyAssets: sum(fees.map(({ fixedAssets }) => BigInt(fixedAssets))) / monthsApart(datesAt ?? []),
    paidAssets: sum(paid),
  };
}

/** The usual number of months between two payment dates. */
export function monthsApart(datesAt: readonly string[]): bigint {
  if (datesAt.length < 2) return 1n;
  const meanSec = (Number(datesAt.at(-1)) - Number(datesAt[0])) / (datesAt.length - 1);
  return max(1n, BigInt(Math.round(meanSec / Number(MONTH_HOURS * HOUR_SEC))));
}
