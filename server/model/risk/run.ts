import { DAY_SEC } from "../../protocol/seconds.ts";
import { cloneFacility, type ClassBook, type Facility, type MoneyKind, type Receipt } from "../facility.ts";
import type { Course } from "./course.ts";
import type { LeasePlan, Start } from "./start.ts";

/** One path, running or finished. Amounts that are floats are base units of the token too. */
export interface Run {
  readonly start: Start;
  readonly course: Course;
  readonly facility: Facility;
  /** By lot; undefined for a lot without a lease. */
  readonly tenancies: readonly (Tenancy | undefined)[];
  /** Money that lessees will pay, and when. */
  coming: { readonly at: number; readonly lotId: string; readonly receipt: Receipt }[];
  readonly happenings: Happening[];
  /** By class: what it got on the first day and on each payment date, as `Start.years` counts them. */
  readonly flows: readonly number[][];
  /** Each month of a lease's term in which the facility had its lot. Only a path with a listener keeps them. */
  lotMonths?: LotMonth[];
  /** The months whose real bills no date has had yet, the oldest first. */
  readonly unbilled: LotMonth[];
  /** The index of the next moment. */
  place: number;
  /** All rent so far, after the capped fees. */
  net: number;
  /** `Infinity` until the cover is tested. */
  lowestDscr: number;
  /** The last date left interest or principal unpaid. */
  isShort: boolean;
  /** The last date's rent after the bills was less than its debt service. */
  isUncovered: boolean;
  /** The month at whose end a lender with its own time to a sale sells the lots; undefined before a default. */
  saleMonth: number | undefined;
  /** By lot: when the security agent makes its next offer. */
  readonly offersAt: Map<string, number>;
  /** When it accelerates the loan, and the last appraisal before that. */
  acceleration: { readonly at: number; readonly valueAssets: bigint } | undefined;
  /** Until it has, the path is the same as without it. */
  hasAgentActed: boolean;
}

interface LotMonth {
  readonly lot: number;
  readonly month: number;
  readonly isLet: boolean;
}

/** A lot's lease, and those that follow it after a default. */
export interface Tenancy {
  readonly plan: LeasePlan;
  /** The first month that the present lessee does not pay for. */
  stopMonth: number;
  /** The first month in which the empty lot can be let again; undefined while it has a lessee. */
  freeMonth: number | undefined;
  /** A later lessee's rent as a part of the first day's; undefined under the deal's own lease. */
  level: number | undefined;
  /** When the deal's own lease is declared in default. */
  defaultAt: number;
  /** The credit for a prepayment that earlier months had too little rent for. */
  credit: number;
}

/** A turn in the life of a lot, or the first time that the facility is in a state while it has senior debt. */
export interface Happening {
  readonly kind:
    | "relet"
    | "offered"
    | "accelerated"
    | "bought"
    | "declined"
    | "sold"
    | "released"
    | "CashTrap"
    | "EarlyAmortisation"
    | "Enforcement";
  readonly at: number;
  readonly amount: number;
}

/** A path on its first day, or one that goes on from another in which no lessee has stopped paying. */
export function openRun(start: Start, course: Course, from?: Run): Run {
  const facility = cloneFacility((from ?? start).facility);
  const tenancies = start.deal.lots.map((_, lot) => {
    const plan = start.leases.find(({ lease }) => lease.lot === lot);
    if (plan === undefined) return undefined;
    const stopMonth = course.stopMonths[plan.lesseeIndex]!;
    return { plan, stopMonth, freeMonth: undefined, level: undefined, defaultAt: Infinity, credit: 0 };
  });
  const { coming = [], happenings = [], place = 0, net = 0, lowestDscr = Infinity, isShort = false } = from ?? {};
  const flows = from?.flows.map((own) => [...own]) ?? facility.classes.map((book) => [claim(book)]);
  return {
    start,
    course,
    facility,
    tenancies,
    coming: [...coming],
    happenings: [...happenings],
    unbilled: [...(from?.unbilled ?? [])],
    flows,
    place,
    net,
    lowestDscr,
    isShort,
    isUncovered: from?.isUncovered ?? false,
    saleMonth: from?.saleMonth,
    offersAt: new Map(from?.offersAt),
    acceleration: from?.acceleration,
    hasAgentActed: from?.hasAgentActed ?? false,
  };
}

/** Takes what a class was paid since the last claim. */
export function claim(book: ClassBook): number {
  const amount = Number(book.unclaimedAssets);
  book.unclaimedAssets = 0n;
  return amount;
}

/** Adds to the last date's flow of a loan's residual class what its operator gets beside its shares. */
export function payOperator({ flows }: Run, amount: number): void {
  const own = flows.at(-1)!;
  own[own.length - 1]! += amount;
}

export function units(amount: number): bigint {
  return BigInt(Math.round(amount));
}

export function receiptOf(kind: MoneyKind, amount: number, belongsAt: number): Receipt {
  return { kind, assets: units(amount), dayIndex: BigInt(Math.floor(belongsAt / DAY_SEC)) };
}
