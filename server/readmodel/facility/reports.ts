import { ltvBpsOf } from "../../protocol/cover.ts";
import type { Facility } from "../../schemas/api.ts";
import type { EnergyMonth } from "../../schemas/energy.ts";
import type { Arrears, Payment } from "../../schemas/facilities.ts";
import type { MonthlyReport, ReportListItem } from "../../schemas/reports.ts";
import type { Invoice, Receivable } from "../../schemas/leases.ts";
import type { FacilityTelemetry } from "../../schemas/values.ts";
import type { Workout } from "../../schemas/workout.ts";
import { monthNameOf, monthOf, type Month } from "../../protocol/calendar.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { BlockRow, View } from "../../chain/events.ts";
import { noteGap } from "../asOf.ts";
import { arrearsHistory, arrearsOf } from "./arrears.ts";
import { createdAt } from "./deals.ts";
import { energyAt } from "./energy.ts";
import { facilityAt } from "./facilities.ts";
import { invoicesOf, receivablesAfter } from "../lease/invoices.ts";
import { ALL } from "../pages.ts";
import { paymentsBefore } from "./payments.ts";
import type { MetricGaps } from "../telemetry/metricGaps.ts";
import { telemetryOver } from "../telemetry/telemetry.ts";
import { appraisedBefore, type PastPrices } from "./appraisals.ts";
import { priceWad } from "./values.ts";
import type { Tokens } from "../tokens.ts";

// A facility's monthly report for its investors: the read model at the month's start and at its end, and what happened
// between. The report of a month that is not over goes up to the newest block.

/**
 * The months that have a report, the newest first: from the facility's creation up to the newest block. Undefined for
 * an address that is no facility.
 */
export async function reportsOf(view: View, address: string): Promise<ReportListItem[] | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const payments = (await paymentsBefore(view, address, { limit: ALL })) ?? [];
  const arrears = await arrearsHistory(view, created);
  const months: ReportListItem[] = [];
  for (let month = monthOf(monthNameOf(created.createdAt)); month.fromAt <= view.head.time;) {
    months.unshift(listed(month, view, payments, arrearsOf(arrears, month.untilAt)));
    month = monthOf(monthNameOf(month.untilAt));
  }
  return months;
}

function listed(
  { name, fromAt, untilAt }: Month,
  { head }: View,
  payments: readonly Payment[],
  arrears: Arrears | null,
): ReportListItem {
  const payment = payments.find(({ dueAt }) => BigInt(dueAt) >= fromAt && BigInt(dueAt) < untilAt);
  return {
    month: name,
    fromAt: String(fromAt),
    untilAt: String(untilAt),
    isOver: untilAt <= head.time,
    paymentIndex: payment?.paymentIndex ?? null,
    arrears,
  };
}

/** The data of a month's report that comes from events. `reportOf` adds the values from the contracts. */
export interface MonthFacts {
  readonly month: Month;
  readonly item: ReportListItem;
  readonly before: Facility | undefined;
  readonly after: Facility;
  readonly startHead: BlockRow | undefined;
  readonly head: BlockRow;
  readonly payments: readonly Payment[];
  readonly rentAssets: bigint;
  readonly invoices: readonly Invoice[];
  readonly overdue: readonly Receivable[];
  readonly telemetry: FacilityTelemetry | undefined;
  readonly energy: EnergyMonth;
  readonly appraised: Awaited<ReturnType<typeof appraisedBefore>>;
}

/** Undefined for an address that is no facility, and for a month that has no report. */
export async function monthOfFacility(
  view: View,
  tokens: Tokens,
  address: string,
  name: string,
  gaps?: MetricGaps,
): Promise<MonthFacts | undefined> {
  const month = monthOf(name);
  const created = await createdAt(view, address);
  if (created === undefined || month.untilAt <= created.createdAt || month.fromAt > view.head.time) return undefined;
  // These never change. They are read at the head first, because the node may no longer have the month's states.
  await Promise.all([
    tokens.factsOf(created.settings.asset, view.head),
    tokens.accruesByDays(address, view.head),
    tokens.isOlder(address, view.head),
    tokens.hasWorkout(address, view.head),
  ]);
  const [start, end] = [await viewUntil(view, month.fromAt), await viewUntil(view, month.untilAt)];
  const after = end && (await facilityAt(end, tokens, address, false));
  if (end === undefined || after === undefined) return undefined;
  const before = start && (await facilityAt(start, tokens, address, false));
  const run = (await paymentsBefore(end, address, { limit: ALL })) ?? [];
  const payments = run.filter(({ paymentIndex }) => Number(paymentIndex) >= (before?.paymentCount ?? 0)).toReversed();
  const epochs = { fromEpoch: month.fromAt / EPOCH_SEC, toEpoch: month.untilAt / EPOCH_SEC - 1n };
  return {
    month,
    item: listed(month, view, run, after.arrears),
    before,
    after,
    startHead: start?.head,
    head: end.head,
    payments,
    rentAssets: await rentOf(end, address, start?.head.number ?? 0n),
    invoices: await invoicesOf(end, address, month),
    overdue: await receivablesAfter(end, { limit: ALL }, { payee: address, state: "Overdue" }),
    // The month's last hour is reported, and becomes Final, after the month.
    telemetry: await telemetryOver(view, after.lotIds, epochs, gaps),
    energy: (await energyAt(view, address, name))!,
    appraised: await appraisedBefore(end, address, { limit: 1 }),
  };
}

/** The read model as it was at a time, with the events before it only; undefined if there was no block before it. */
async function viewUntil({ db, head }: View, untilAt: bigint): Promise<View | undefined> {
  if (head.time < untilAt) return { db, head };
  const { rows } = await db.query<BlockRow>(
    "select number, hash, time from blocks where time < $1 and number <= $2 order by number desc limit 1",
    [untilAt, head.number],
  );
  const [last] = rows;
  return last && { db, head: { ...last, time: untilAt } };
}

/** Rent that a facility collected after one block. */
async function rentOf({ db, head }: View, address: string, afterBlock: bigint): Promise<bigint> {
  const collected = eventSql("facility", "Collected", "e");
  const { rows } = await db.query<{ assets: bigint }>(
    `select coalesce(sum(${collected.text("rentAssets")}::numeric), 0) assets from events e
     where e.address = $1 and ${collected.is} and e.block > $2 and e.block <= $3`,
    [address, afterBlock, head.number],
  );
  return rows[0]?.assets ?? 0n;
}

/** The report, with the values of the last appraisal before the month's end. */
export async function reportOf(facts: MonthFacts, pastPrices: PastPrices): Promise<MonthlyReport> {
  const { item, after, head, payments, telemetry, appraised } = facts;
  const [appraisal] = appraised?.rows ?? [];
  const prices = appraisal && (await pastPrices.at(after.address, appraised!.tokens, appraisal));
  if (appraisal !== undefined && prices === undefined) noteGap();
  const seniorOwed = after.classes.reduce((sum, { owedAssets }) => sum + BigInt(owedAssets), 0n);
  return {
    facility: after.address,
    name: after.name,
    asset: after.asset,
    assetSymbol: after.assetSymbol,
    assetDecimalCount: after.assetDecimalCount,
    ...item,
    state: after.state,
    block: String(head.number),
    blockHash: head.hash,
    classes: after.classes.map((each, classIndex) => {
      const worth = prices?.classes[classIndex];
      return classOf(facts, classIndex, worth === undefined ? null : priceWad(worth.exitAssets, worth.shares));
    }),
    payments: [...payments],
    cash: cashOf(facts),
    reserveAssets: after.reserveAssets,
    reserveTargetAssets: after.reserveRule?.dueAssets ?? after.reserveTargetAssets,
    trappedAssets: after.trappedAssets,
    dscrBps: after.dscrBps,
    cover: after.cover,
    relatedPartyBps: after.relatedPartyBps,
    ...(after.marginBps > 0 && { marginBps: after.marginBps }),
    ltvBps: prices === undefined ? null : ltvBpsOf(seniorOwed, prices.exitAssets),
    breaches: after.breaches,
    invoices: {
      invoiceCount: facts.invoices.length,
      invoicedAssets: sumOf(facts.invoices, ({ dueAssets }) => dueAssets),
      slaCreditAssets: sumOf(facts.invoices, ({ slaCreditAssets }) => slaCreditAssets),
      paidAssets: sumOf(facts.invoices, ({ paidAssets }) => paidAssets),
      overdueAssets: sumOf(facts.overdue, ({ leftAssets }) => leftAssets),
    },
    telemetry: telemetry ?? null,
    ...(facts.energy.lots.length > 0 && { energy: facts.energy }),
    value: {
      computedAt: prices === undefined ? null : appraisal!.appraisal.computedAt,
      exitAssets: prices === undefined ? null : String(prices.exitAssets),
      entryAssets: prices === undefined ? null : String(prices.entryAssets),
    },
    ...(after.ownership !== null && { ownership: after.ownership }),
    ...(after.hasWorkout && { workout: workoutIn(facts) }),
  };

  function sumOf<T>(items: readonly T[], field: (item: T) => string): string {
    return String(items.reduce((sum, each) => sum + BigInt(field(each)), 0n));
  }
}

function workoutIn({ after, month }: MonthFacts): Workout {
  const { standstill, lowDscr, paidOffAt, unwindableAt, unwoundAt } = after;
  const workoutEvents = after.workoutEvents.filter(({ at }) => BigInt(at) >= month.fromAt);
  return { standstill, lowDscr, paidOffAt, unwindableAt, unwoundAt, workoutEvents };
}

type CountedField = "interestPaidAssets" | "principalPaidAssets" | "lossAssets" | "claimedAssets";

function classOf(facts: MonthFacts, classIndex: number, exitPriceWad: string | null): MonthlyReport["classes"][number] {
  const [now, then] = [facts.after.classes[classIndex]!, facts.before?.classes[classIndex]];
  const grown = (field: CountedField) => String(BigInt(now[field]) - BigInt(then?.[field] ?? "0"));
  const due = facts.payments.flatMap(({ steps }) =>
    steps.filter(({ kind, subjectIndex }) => kind === "Interest" && subjectIndex === classIndex),
  );
  return {
    classIndex,
    name: now.name,
    symbol: now.symbol,
    token: now.token,
    couponBps: now.couponBps,
    ...(now.floating && { floating: now.floating }),
    startAssets: then?.outstandingAssets ?? "0",
    interestDueAssets: String(due.reduce((sum, { dueAssets }) => sum + BigInt(dueAssets), 0n)),
    interestPaidAssets: grown("interestPaidAssets"),
    principalPaidAssets: grown("principalPaidAssets"),
    lossAssets: grown("lossAssets"),
    endAssets: now.outstandingAssets,
    endPoolFactorWad: now.poolFactorWad,
    exitPriceWad,
    claimedAssets: grown("claimedAssets"),
  };
}

/**
 * How the cash changed from the month's start to its end. `otherAssets` is the change that rent, fees and payments to
 * classes do not explain.
 */
function cashOf({ before, after, rentAssets }: MonthFacts): MonthlyReport["cash"] {
  const [start, end] = [ledgerOf(before), ledgerOf(after)];
  const fees = end.fees - start.fees;
  const classes = end.classes - start.classes;
  return {
    startAssets: String(start.cash),
    rentAssets: String(rentAssets),
    otherAssets: String(end.cash - start.cash - rentAssets + fees + classes),
    feesAssets: String(fees),
    classesAssets: String(classes),
    endAssets: String(end.cash),
  };
}

/** The cash of a facility, and all that it ever paid in fees and to its classes. */
function ledgerOf(facility: Facility | undefined): { cash: bigint; fees: bigint; classes: bigint } {
  if (facility === undefined) return { cash: 0n, fees: 0n, classes: 0n };
  const { escrowAssets, collectionsAssets, reserveAssets, trappedAssets, feesPaidAssets } = facility;
  const cash = [escrowAssets, collectionsAssets, reserveAssets, trappedAssets];
  const paid = facility.classes.flatMap(({ interestPaidAssets, principalPaidAssets }) => [
    interestPaidAssets,
    principalPaidAssets,
  ]);
  const sum = (amounts: readonly string[]) => amounts.reduce((total, amount) => total + BigInt(amount), 0n);
  return { cash: sum(cash), fees: BigInt(feesPaidAssets), classes: sum(paid) };
}
