import { toneOf } from "../../../server/actions/lending/markets.ts";
import { ltvBpsOf } from "../../../server/protocol/cover.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { Position } from "../../../server/schemas/money.ts";
import { ownShares, type Loan } from "./figures.ts";
import { findMarket, listClaims, listTranches, type Books } from "./holdings.ts";

// What in a portfolio needs its owner's attention.

/** A loan without a price counts as a warning, because nobody knows how far it is from its limit. */
export type LoanState = "unpriced" | "near" | "tight" | "over";

export type Task =
  | { readonly kind: "loan"; readonly loan: Loan; readonly state: LoanState }
  | { readonly kind: "trouble" | "refund"; readonly facility: Facility }
  | { readonly kind: "frozen" | "price"; readonly position: Position }
  | { readonly kind: "unchecked" | "claim" };

const WORST_FIRST = ["over", "tight", "trouble", "near", "unpriced", "frozen", "unchecked", "price", "refund", "claim"];

/** How close a loan is to its limit; undefined if it is far away, or has no debt. */
export function judgeLoan({ borrowAssets, healthWad }: Loan): LoanState | undefined {
  if (borrowAssets === "0") return undefined;
  if (healthWad === null) return "unpriced";
  if (BigInt(healthWad) < WAD) return "over";
  const tone = toneOf({ healthWad: BigInt(healthWad) });
  return tone && (tone === "warn" ? "near" : "tight");
}

/** A loan's loan to value; null without a price or its market, and if the collateral is worth nothing. */
export function measureLoan({ healthWad }: Loan, market: Market | undefined): number | null {
  return market === undefined ? null : ltvBpsOf(BigInt(market.params.lltv), BigInt(healthWad ?? 0));
}

/** Whether a facility is behind with its payments, or is being wound down. */
export function isTroubled({ state, arrears, unwoundAt }: Facility): boolean {
  const isWoundDown = state === "EarlyAmortisation" || state === "Enforcement" || unwoundAt !== null;
  return state !== "Closed" && (arrears !== null || isWoundDown);
}

/** The tasks of a portfolio, the worst first. */
export function listTasks(books: Books): Task[] {
  const { loans, facilityLoans = [] } = books.portfolio;
  const held = listTranches(books).filter(({ position }) => ownShares(position) > 0n);
  const stakes = new Set([
    ...held.map(({ position }) => position.facility),
    ...facilityLoans.map(({ facility }) => facility),
    ...loans.filter(({ supplyAssets }) => supplyAssets !== "0").map((loan) => findMarket(books, loan)?.facility),
  ]);
  const facilities = books.facilities.filter(({ address }) => stakes.has(address));
  const isUnchecked = held.some(({ facility }) => facility === undefined);
  const tasks: (Task | false)[] = [
    ...loans.map((loan): Task | false => {
      const state = judgeLoan(loan);
      return state !== undefined && { kind: "loan", loan, state };
    }),
    ...facilities.map((facility): Task | false =>
      facility.state === "Refunding"
        ? { kind: "refund", facility }
        : isTroubled(facility) && { kind: "trouble", facility },
    ),
    ...held.flatMap(({ position, facility }): (Task | false)[] => {
      const { frozenShares, valueState } = position;
      const isPriced = valueState === "Usable" || valueState === "Escrow" || facility?.state === "Closed";
      return [frozenShares !== "0" && { kind: "frozen", position }, !isPriced && { kind: "price", position }];
    }),
    isUnchecked && { kind: "unchecked" },
    listClaims(books).length > 0 && { kind: "claim" },
  ];
  const rank = (task: Task) => WORST_FIRST.indexOf(task.kind === "loan" ? task.state : task.kind);
  return tasks.filter((task) => task !== false).sort((one, other) => rank(one) - rank(other));
}
