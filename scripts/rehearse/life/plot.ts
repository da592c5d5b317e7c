import { join } from "node:path";

import { calendarOf, later } from "../../../server/model/dealTerms.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { readDeal } from "../../../simulate/deal.ts";

// The deal of the story, and when something happens to it from outside.

export const DEAL_FILE = join(import.meta.dirname, "deal.json");
export const DEAL = readDeal(DEAL_FILE).content;
export const START_AT = calendarOf(DEAL).startAt;

/** A day of a month of the deal. Both count from 1. */
const dayAt = (month: number, day: number) => later(START_AT, month - 1) + (day - 1) * DAY_SEC;

/** What the two depositors supply, and how many of its shares the investor posts. */
export const LENDING = { deposits: { lender: "600000", saver: "400000" }, posted: "2000000" } as const;

export const COMMISSIONED_ON = "2027-01-01";
/** The lot's curve after GPU prices have fallen by 47 %. */
export const SLUMP_BPS = DEAL.lots[0]!.residualBps.map((bps) => Math.round(bps * 0.53));
/** The most that the only buyer pays for the lot. That is below its book value, and below the debt. */
export const BID = "6000000";
/** The floor that the agent sets once a held price has found no buyer. */
export const FLOOR = "5000000";

type LendingIncident = "openLending" | "resumeLending" | "loan" | "bidder" | "slump" | "leave";
export type Incident = "brokenBoard" | "stolenKey" | "newOperator" | "payoff" | LendingIncident;

export interface Plot {
  /** How long ratings, curves, attestations and credentials last; undefined for the commands' defaults. */
  readonly validMonths?: number;
  /** The month whose rent the lessee pays only when it is overdue. */
  readonly lateMonth?: number;
  /** The month whose rent it pays only when a standstill is about to end. */
  readonly standstillMonth?: number;
  /** The first month whose rent it never pays. */
  readonly failMonth?: number;
  /** For each of its loans, the part of its shares' lending price up to which the investor borrows. */
  readonly loansBps: readonly number[];
  readonly incidents: readonly { readonly at: number; readonly what: Incident }[];
  readonly endAt: number;
}

export const PLOTS = {
  whole: {
    lateMonth: 7,
    standstillMonth: 30,
    loansBps: [3_500, 3_500, 3_500],
    // One loan is open during the late rent, one during the standstill, and one at the payoff.
    incidents: [
      { at: dayAt(3, 5), what: "openLending" },
      { at: dayAt(5, 22), what: "loan" },
      { at: dayAt(22, 10), what: "stolenKey" },
      { at: dayAt(28, 14), what: "resumeLending" },
      { at: dayAt(28, 22), what: "loan" },
      { at: dayAt(40, 10), what: "newOperator" },
      { at: dayAt(45, 10), what: "brokenBoard" },
      { at: dayAt(56, 14), what: "resumeLending" },
      { at: dayAt(56, 22), what: "loan" },
      { at: dayAt(58, 10), what: "payoff" },
      { at: dayAt(59, 20), what: "leave" },
    ],
    endAt: dayAt(61, 15),
  },
  /** The same events in four months. The lease outlasts this story. */
  short: {
    validMonths: 3,
    lateMonth: 1,
    standstillMonth: 2,
    // One payment date repays the first loan, and the payoff the second.
    loansBps: [50, 3_500],
    incidents: [
      { at: dayAt(1, 1), what: "stolenKey" },
      { at: dayAt(1, 1), what: "openLending" },
      { at: dayAt(1, 4), what: "newOperator" },
      { at: dayAt(1, 6), what: "brokenBoard" },
      { at: dayAt(1, 10), what: "loan" },
      { at: dayAt(2, 20), what: "resumeLending" },
      { at: dayAt(2, 26), what: "loan" },
      { at: dayAt(4, 9), what: "payoff" },
      { at: dayAt(5, 10), what: "leave" },
    ],
    endAt: dayAt(5, 15),
  },
  /** GPU prices fall and the lessee fails. The lending market winds up, and the story ends when the lot's price is paid out. */
  default: {
    failMonth: 2,
    loansBps: [4_500],
    incidents: [
      { at: dayAt(1, 1), what: "openLending" },
      { at: dayAt(1, 1), what: "bidder" },
      { at: dayAt(1, 6), what: "loan" },
      { at: dayAt(2, 10), what: "slump" },
    ],
    endAt: dayAt(14, 1),
  },
} as const satisfies Record<string, Plot>;
