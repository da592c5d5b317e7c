import { max, min, minus, sum } from "../../../protocol/bigints.ts";
import { WAD } from "../../../protocol/units.ts";
import type { Account, CashMoves } from "../../../readmodel/facility/monthLedger.ts";
import type { PaidDate, ReportFacts } from "../../../readmodel/facility/reportFacts.ts";
import type { Payment } from "../../../schemas/facilities.ts";
import { centOf, coinDigitCount, roundedParts } from "../../../wording/shownAmounts.ts";

// The report's money in whole coins, so that every printed table adds up. A balance is cut to coins, and so is the same
// in the next month's report. A movement is rounded so that it leads from one printed balance to the next.

export interface Money {
  readonly tranches: readonly TrancheMonth[];
  readonly waterfalls: readonly Waterfall[];
  readonly accounts: Readonly<Record<Account, Record<"start" | "in" | "out" | "end", bigint>>>;
  /** What led from the sum of the opening balances to that of the closing ones. What left is negative. */
  readonly cash: Readonly<CashMoves & Record<"fees" | "tranches" | "other" | "rounding", bigint>>;
}

/** start + issued − principal − loss = end. */
export type Balance = Readonly<Record<"start" | "issued" | "income" | "principal" | "loss" | "end", bigint>>;

export interface TrancheMonth {
  readonly whole: Balance;
  /** In millionths. Null while there are no shares. */
  readonly share: Balance | null;
}

/** The sources add up to what the lines were paid. */
export interface Waterfall {
  readonly date: PaidDate;
  readonly sources: Readonly<Record<"rent" | "principal" | "reserve" | "trapped", bigint>>;
  readonly lines: readonly WaterfallLine[];
}

export interface WaterfallLine {
  readonly kind: Payment["steps"][number]["kind"] | "Refill" | "Recourse";
  readonly subjectIndex: number;
  readonly paid: bigint;
  readonly unpaid: bigint;
}

/** A line before rounding. Its `fixed` part changes a balance, and the rest of what it is paid is `free`. */
interface Part extends Pick<WaterfallLine, "kind" | "subjectIndex"> {
  /** What was due, in coins; null if all of it was paid. */
  readonly shortOf: bigint | null;
  fixed: bigint;
  free: bigint;
}

export const MILLION = 1_000_000n;
export const SENIOR_STEPS: readonly string[] = ["Interest", "Principal", "Turbo"];
const REPAYING: readonly string[] = ["Principal", "Turbo", "Residual"];

export type Coins = ReturnType<typeof coinsOf>;

/** Rounds to cents, or to whole coins for a currency without cents. */
export function coinsOf({ report: { assetDecimalCount }, currency }: ReportFacts) {
  const digitCount = Math.min(2, coinDigitCount(currency));
  const coin = centOf(assetDecimalCount, digitCount);
  const cut = (assets: bigint | string) => BigInt(assets) - (BigInt(assets) % coin);
  return {
    digitCount,
    coin,
    cut,
    /** A debt is rounded up, so that the smallest one shows. */
    up: (assets: bigint | string) => cut(BigInt(assets) + coin - 1n),
    parts: (amounts: readonly (bigint | string)[], opening = 0n) =>
      roundedParts(amounts, assetDecimalCount, opening, digitCount),
  };
}

export function summarizeMoney(facts: ReportFacts): Money {
  const coins = coinsOf(facts);
  const parts = facts.dates.map((date) => partsOf(date, coins));
  const balances = facts.report.classes.map((one) => balanceOf(one, parts.flat(), coins));
  const waterfalls = facts.dates.map((date, place) => waterfallOf(date, parts[place]!, coins));
  const tranches = balances.map(({ steps, ...balance }, classIndex) => {
    const whole = { ...balance, income: balance.income + sum(steps.map(({ free }) => free)) };
    return { whole, share: shareOf(facts, classIndex) };
  });
  const { start, inflows, end } = facts.accounts;
  const accountOf = (name: Account) => {
    const [opening, closing] = [coins.cut(start[name]), coins.cut(end[name])];
    const hasOut = start[name] + inflows[name] !== end[name];
    const out = hasOut ? minus(opening + coins.cut(inflows[name]), closing) : 0n;
    return { start: opening, in: closing + out - opening, out, end: closing };
  };
  const accounts = {
    escrow: accountOf("escrow"),
    collections: accountOf("collections"),
    principal: accountOf("principal"),
    reserve: accountOf("reserve"),
    trapped: accountOf("trapped"),
  };
  return { tranches, waterfalls, accounts, cash: cashOf(facts, { tranches, waterfalls, accounts }, coins) };
}

/** The reserve and the cash held back pass through every date whole, so only their growth is a payment. */
function partsOf({ payment, reserveAssets, trappedAssets, refilledAssets }: PaidDate, { cut }: Coins): Part[] {
  const recourseAssets = BigInt(payment.recourseAssets);
  return payment.steps.flatMap(({ kind, subjectIndex, dueAssets, paidAssets }): Part[] => {
    const paid = BigInt(paidAssets);
    const isKept = kind === "Reserve" || kind === "Trap";
    const kept = isKept ? cut(min(paid, kind === "Trap" ? trappedAssets : reserveAssets)) : 0n;
    const shortOf = dueAssets === paidAssets ? null : cut(dueAssets) - kept;
    const part = { kind, subjectIndex, shortOf, fixed: 0n, free: paid };
    if (isKept) return [{ ...part, free: 0n, fixed: cut(paid) - kept }];
    if (kind !== "Residual") return [part];
    return [
      { ...part, kind: "Refill", free: refilledAssets },
      { ...part, kind: "Recourse", free: recourseAssets },
      { ...part, free: paid - recourseAssets },
    ];
  });
}

/** A tranche's month, without the income of its steps. This fixes the principal in those of `parts` that pay it. */
function balanceOf(of: ReportFacts["report"]["classes"][number], parts: readonly Part[], coins: Coins) {
  const [start, end, loss] = [BigInt(of.startAssets), BigInt(of.endAssets), BigInt(of.lossAssets)];
  const principal = BigInt(of.principalPaidAssets);
  const steps = parts.filter(
    ({ kind, subjectIndex }) => subjectIndex === of.classIndex && (kind === "Interest" || REPAYING.includes(kind)),
  );
  // Money that was not drawn, a payoff and a recovery reach the holders without a step.
  let otherPrincipal = principal;
  const repaid = steps.map((step) => {
    const assets = REPAYING.includes(step.kind) ? min(step.free, otherPrincipal) : 0n;
    step.free -= assets;
    otherPrincipal -= assets;
    return -assets;
  });
  const changes = [end - start + principal + loss, -loss, -otherPrincipal, ...repaid];
  const [issued = 0n, lost = 0n, ...falls] = coins.parts(changes, start);
  for (const [place, step] of steps.entries()) step.fixed = -falls[place + 1]!;
  const income = coins.cut(BigInt(of.interestPaidAssets) - sum(steps.map(({ free }) => free)));
  return { steps, start: coins.cut(start), issued, income, principal: -sum(falls), loss: -lost, end: coins.cut(end) };
}

/** Rounds the free parts of a date, so that it pays out what its sources bring. */
function waterfallOf(date: PaidDate, parts: readonly Part[], { coin, cut, ...coins }: Coins): Waterfall {
  const { payment } = date;
  const sources = {
    rent: cut(date.rentAssets),
    principal: cut(payment.principalAssets),
    reserve: minus(cut(date.reserveAssets), cut(payment.reserveAssets)),
    trapped: minus(cut(date.trappedAssets), cut(payment.trappedAssets)),
  };
  const free = parts.map((part) => part.free);
  const freeAssets = sum(Object.values(sources)) - sum(parts.map(({ fixed }) => fixed));
  // An opening balance just below a coin rounds the sum of the parts up.
  const rounded = coins.parts(free, freeAssets > sum(free) ? coin - 1n : 0n);
  for (const [place, part] of parts.entries()) part.free = rounded[place]!;
  const rest = freeAssets - sum(rounded);
  const largest = parts.reduce((one, other) => (other.free > one.free ? other : one));
  const source = (["rent", "principal", "reserve", "trapped"] as const).reduce((one, other) =>
    sources[other] > sources[one] ? other : one,
  );
  if (largest.free > 0n && largest.free + rest > 0n) largest.free += rest;
  else sources[source] -= rest;
  const lines = parts.map(({ kind, subjectIndex, shortOf, ...part }) => {
    const paid = part.fixed + part.free;
    return { kind, subjectIndex, paid, unpaid: shortOf === null ? 0n : max(coin, shortOf - paid) };
  });
  return { date, sources, lines };
}

/** A factor in millionths, to the nearest one. */
export function factorOf(outstandingAssets: bigint | string, shares: bigint | string): bigint {
  return (((BigInt(outstandingAssets) * WAD) / BigInt(shares)) * MILLION + WAD / 2n) / WAD;
}

function shareOf({ report, start, end }: ReportFacts, classIndex: number): Balance | null {
  const shares = BigInt(end.facility.classes[classIndex]!.totalShares);
  if (shares === 0n) return null;
  const { interestPaidAssets, principalPaidAssets, lossAssets, endAssets } = report.classes[classIndex]!;
  const before = start?.facility.classes[classIndex];
  const opening =
    before && before.totalShares !== "0" ? factorOf(before.outstandingAssets, before.totalShares) : MILLION;
  const closing = factorOf(endAssets, shares);
  const loss = principalPaidAssets === "0" ? opening - closing : min(factorOf(lossAssets, shares), opening - closing);
  const income = (BigInt(interestPaidAssets) * MILLION) / shares;
  return { start: opening, issued: 0n, income, principal: opening - closing - loss, loss, end: closing };
}

function cashOf({ report, moves }: ReportFacts, money: Omit<Money, "cash">, { cut }: Coins): Money["cash"] {
  const paid = (...kinds: string[]) =>
    sum(
      money.waterfalls.flatMap(({ lines }) => lines.filter(({ kind }) => kinds.includes(kind)).map((one) => one.paid)),
    );
  const cash = {
    ...(Object.fromEntries(Object.entries(moves).map(([name, assets]) => [name, cut(assets)])) as CashMoves),

    other: cut(BigInt(report.cash.rentAssets) + BigInt(report.cash.otherAssets) - sum(Object.values(moves))),
    fees: -paid("Fee", "FeeExcess"),
    tranches: -sum(money.tranches.map(({ whole }) => whole.income + whole.principal)),
  };
  const change = sum(Object.values(money.accounts).map(({ start, end }) => end - start));
  return { ...cash, rounding: change - sum(Object.values(cash)) };
}
