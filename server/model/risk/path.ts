import { DAY_SEC } from "../../protocol/seconds.ts";
import * as model from "../facility.ts";
import type { PaymentDate } from "../payment.ts";
import {
  cureLtv,
  declareAmortisation,
  declareInterestDefault,
  declareLtv,
  declareMaturityDefault,
} from "../triggers.ts";
import { accelerateBefore, planAcceleration } from "./agent.ts";
import { chargeBills, NO_BILLS, spareOf, type DateBills } from "./bills.ts";
import type { Course } from "./course.ts";
import { distributeByRank } from "./equalRanks.ts";
import { enforceByPolicy } from "./lendersDefault.ts";
import { invoice, standingOf } from "./lettings.ts";
import { claim, openRun, payOperator, units, type Run } from "./run.ts";
import { auctionLots, OPERATOR, sellLots, windUp } from "./sales.ts";
import { publishRates, type Moment, type Start } from "./start.ts";
import { poolValue, type HeldLot } from "./value.ts";
import { RECEIVABLES_HAIRCUT_BPS } from "./valueInputs.ts";

// Runs a deal through one course with the independent model. Whatever anyone may declare is declared.

/** Called after each payment date, with the facility's exit value. */
export type DateListener = (
  facility: model.Facility,
  date: PaymentDate,
  nowAt: bigint,
  value: number,
  details: DateMoment & DateBills,
) => void;

type DateMoment = Extract<Moment, { kind: "date" }>;

const COUNTED_DEBTS = 1 - Number(RECEIVABLES_HAIRCUT_BPS[0]) / 10_000;

export function runPath(start: Start, course: Course, onDate?: DateListener): Run {
  const run = openRun(start, course);
  if (onDate !== undefined) run.lotMonths = [];
  return advance(run, Infinity, onDate);
}

/** Goes on until a month is next to be invoiced, or the path is over. */
export function advance(run: Run, untilMonth: number, onDate?: DateListener): Run {
  const { start, facility } = run;
  while (run.place < start.moments.length) {
    const moment = start.moments[run.place]!;
    if (moment.month >= untilMonth) break;
    run.place++;
    const { state } = facility;
    if (run.coming.length > 0) collect(run, moment.at);
    if (moment.kind === "date") payDate(run, moment, onDate);
    else if (moment.kind === "invoice")
      for (const tenancy of run.tenancies) if (tenancy !== undefined) invoice(run, tenancy, moment.month);
    if (run.isShort) declareDefaults(facility, moment.nowAt);
    enforceByPolicy(run, moment);
    if (facility.state !== state) noteState(run, moment.at);
    if (moment.kind === "date" && isOver(run)) run.place = start.moments.length;
    const untilAt = start.moments[run.place]?.at ?? moment.at;
    const acceleratedAt = accelerateBefore(run, untilAt);
    if (acceleratedAt !== undefined) {
      noteState(run, acceleratedAt);
      enforceByPolicy(run, moment);
    }
    if (run.saleMonth !== undefined) {
      if (moment.kind === "invoice" && moment.month >= run.saleMonth) sellLots(run, moment.month);
    } else if (facility.state === "Enforcement" || model.isPurchase(facility))
      auctionLots(run, moment.month, acceleratedAt ?? moment.at, untilAt);
  }
  return run;
}

function payDate(run: Run, moment: DateMoment, onDate: DateListener | undefined): void {
  const { start, course, facility, flows } = run;
  const bills = start.paysBills ? chargeBills(run) : NO_BILLS;
  // The waterfall spends trapped cash like rent, but no fee and no cover counts it.
  if (start.outsideAssets) facility.trappedAssets += start.outsideAssets[flows[0]!.length - 1] ?? 0n;
  const date = distributeByRank(facility, moment.nowAt, start.equalRanks);
  publishRates(facility, start.indexBps, moment.dueAt, course.shiftBps(moment.month));
  facility.classes.forEach((book, index) => flows[index]!.push(claim(book)));
  if (start.deal.ownership === "loan")
    payOperator(run, Number(model.withdraw(facility, OPERATOR) + spareOf(run, bills)));
  run.net += Number(date.netAssets - bills.topUpAssets);
  run.lowestDscr = Math.min(run.lowestDscr, computeDscr(facility, date) ?? Infinity);
  run.isShort = hasMissed(date);
  run.isUncovered = date.netAssets - bills.topUpAssets < date.serviceAssets;
  onDate?.(facility, date, moment.nowAt, valueOf(run, moment), { ...moment, ...bills });
  if (model.areSeniorsWhole(facility)) windUp(run, moment, moment.worths);
  else testValue(run, moment);
  if (isAcceleratable(run)) planAcceleration(run, moment, valueOf(run, moment));
}

/** The debt service cover after a date on which debt service was due. */
export function computeDscr(facility: model.Facility, { serviceAssets }: PaymentDate): number | null {
  const bps = serviceAssets === 0n ? undefined : model.dscrBps(facility);
  return bps === undefined ? null : Number(bps) / 10_000;
}

/** Books what lessees pay up to the end of the day. */
function collect(run: Run, nowAt: number): void {
  const untilAt = nowAt - (nowAt % DAY_SEC) + DAY_SEC;
  for (const { at, receipt } of run.coming) if (at < untilAt) model.receive(run.facility, receipt);
  run.coming = run.coming.filter(({ at }) => at >= untilAt);
}

function hasMissed({ steps, dueAssets, paidAssets }: PaymentDate): boolean {
  return steps.some(
    ({ kind }, at) => (kind === "Interest" || kind === "Principal") && paidAssets[at]! < dueAssets[at]!,
  );
}

function declareDefaults(facility: model.Facility, nowAt: bigint): void {
  for (let index = 0; index < facility.classes.length - 1; index++)
    if (declareInterestDefault(facility, nowAt, index) || declareMaturityDefault(facility, nowAt, index)) return;
}

/** The exit value of the facility. A lease that follows a default is not listed, so its rent does not count. */
function valueOf(run: Run, { at, month, worths }: DateMoment): number {
  const { start, facility, course, tenancies, coming } = run;
  const lots: HeldLot[] = [];
  for (const lotId of facility.lots.keys()) {
    const index = Number(lotId);
    let debts = 0;
    for (const one of coming) if (one.lotId === lotId) debts += Number(one.receipt.assets) * COUNTED_DEBTS;
    lots.push({ worth: worths[index]!, lease: standingOf(run, tenancies[index], at), debts: debts * start.netShare });
  }
  const capital = Number(facility.reserveAssets + model.principalAssets(facility));
  return capital + poolValue(lots, course.exchange(month), course.paid(month));
}

function testValue(run: Run, moment: DateMoment): void {
  const { facility, start } = run;
  const { maxLtvBps } = start.deal.covenants;
  const isTested = facility.state === "Performing" || facility.state === "CashTrap" || isAcceleratable(run);
  if (maxLtvBps === 0 || !isTested) return;
  const value = valueOf(run, moment);
  if (facility.breaches.ltvAt > 0n) {
    if (!cureLtv(facility, moment.nowAt, units(value))) declareAmortisation(facility, moment.nowAt, "Ltv", "");
    return;
  }
  // The exact test is slow, and the interest since the date is less than a hundredth of the debt.
  let debt = 0n;
  for (const book of facility.classes)
    if (book.terms.kind === "Senior") debt += book.outstandingAssets + book.interestDueAssets;
  if (Number(debt) * 10_100 > maxLtvBps * value) declareLtv(facility, moment.nowAt, units(value));
}

/** In early amortisation, only the agent's right to accelerate a loan depends on the covenants. */
function isAcceleratable({ facility, start }: Run): boolean {
  return facility.state === "EarlyAmortisation" && !model.isPurchase(facility) && start.agentSec < Infinity;
}

function noteState({ facility, happenings, offersAt }: Run, at: number): void {
  const { state } = facility;
  // Enforcement voids all offers, so the agent begins anew.
  if (state === "Enforcement") offersAt.clear();
  if (state !== "CashTrap" && state !== "EarlyAmortisation" && state !== "Enforcement") return;
  if (!model.areSeniorsWhole(facility) && !happenings.some(({ kind }) => kind === state))
    happenings.push({ kind: state, at, amount: 0 });
}

function isOver({ facility, coming }: Run): boolean {
  return facility.lots.size === 0 && coming.length === 0 && model.cashAssets(facility) === 0n;
}
