import { max, minus, sum } from "../../protocol/bigints.ts";
import type { PaymentBasis } from "../../schemas/paymentBasis.ts";
import type { Formula } from "../formulas.ts";
import type { ComparedFigure } from "../replay.ts";
import type { StepKind } from "../types.ts";
import type { CheckedInvoice } from "./invoices.ts";
import type { Payout, ShareCredit } from "./payouts.ts";

// The check of one payout, from its invoices to one share. Something counts as checked only if it was recomputed. What
// could not be recomputed is never a difference.

/** `partly`: all that was recomputed agrees, but something was not. `none`: there is nothing to check. */
export type CheckState = "checked" | "differs" | "partly" | "unchecked" | "none";

export const MONEY_STEPS = ["invoices", "rent", "payments", "shares"] as const;
export type MoneyStep = (typeof MONEY_STEPS)[number];

/** An amount of a payout. */
export interface Line {
  readonly key: string;
  /** On the chain. */
  readonly assets: bigint;
  /** Undefined if it was not recomputed. */
  readonly modelledAssets: bigint | undefined;
  readonly differences: readonly ComparedFigure<bigint | string>[];
}

/**
 * Money that came in. `income`: from GPU-hours or power. `rent`: rent for which no invoice is known. `proceeds`: from the
 * principal account.
 */
export interface Source extends Line {
  readonly kind: "invoice" | "income" | "rent" | "proceeds" | "reserve" | "trap";
  /** Whether it is a part of the rent of the date. */
  readonly isRent: boolean;
  readonly lotId?: bigint;
  readonly category?: string;
  readonly invoice?: CheckedInvoice;
}

/** Money that was paid or kept. Of the reserve and the trapped cash, it is the increase. */
export interface Use extends Line {
  readonly kind: StepKind | "Recourse" | "Refill";
  readonly subjectIndex: number;
  /** Whether the money left the facility. */
  readonly isPaidOut: boolean;
  readonly unpaidAssets: bigint;
  readonly formula?: Formula;
}

export interface PayoutCheck {
  readonly payout: Payout;
  readonly states: Readonly<Record<MoneyStep, CheckState>>;
  readonly sources: readonly Source[];
  readonly rent: Line;
  readonly uses: readonly Use[];
  readonly paidOut: Line;
  /** The date's other figures that differ, such as its reserve and its state. */
  readonly others: readonly ComparedFigure<bigint | string>[];
  readonly shares: readonly (Line & ShareCredit)[];
  /** The first figure that differs, with its step and the key of its line. */
  readonly first: { step: MoneyStep; key: string; figure: ComparedFigure<bigint | string> } | undefined;
}

/** The invoices and the other income of a date. */
export interface Earnings {
  readonly invoices: readonly CheckedInvoice[];
  readonly incomes: PaymentBasis["incomes"];
}

/**
 * Checks a payout whose events are whole. `earnings` is undefined if they could not be read. An older facility counts
 * termination fees as rent, and gives rent to its dates by other rules.
 */
export function checkPayout(payout: Payout, earnings: Earnings | undefined, isOlder: boolean): PayoutCheck {
  const { date, rentAssets } = payout;
  const known = earnedSources(earnings, isOlder);
  const earned = isOlder && rentOf(known) > rentAssets ? [] : known;
  const { drawn, refillAssets } = drawnSources(payout, earned);
  const sources = [...earned, ...drawn];
  const uses = usesOf(payout, refillAssets);

  const rents = sources.filter(({ isRent }) => isRent);
  const modelled = sum(rents.map(({ assets, modelledAssets }) => modelledAssets ?? assets));
  const isExplained = sources.every(({ kind }) => kind !== "rent");
  const rent = isExplained
    ? lineOf("rent", { name: "receivedAssets", modelled, onChain: rentAssets })
    : { key: "rent", assets: rentAssets, modelledAssets: undefined, differences: [] };
  const paid = uses.filter(({ isPaidOut }) => isPaidOut);
  const paidOut = lineOf("paid", {
    name: "paidAssets",
    modelled: sum(paid.map(({ modelledAssets }) => modelledAssets!)),
    onChain: sum(paid.map(({ assets }) => assets)),
  });
  const list = { name: "list", modelled: "same", onChain: date.isSameList ? "same" : "other" };
  const others = unequal([list, ...date.figures, date.state]);
  const shares = payout.shares.map((credit) => ({
    ...credit,
    ...lineOf(`share ${credit.classIndex}`, credit.credited, credit.figures),
    ...(credit.figures.length === 0 && { modelledAssets: undefined }),
  }));

  const invoiced = earned.flatMap(({ key, invoice }) => (invoice === undefined ? [] : { key, ...invoice }));
  const wrongInvoices = invoiced.flatMap(({ key, figures }) => ({ key, differences: unequal(figures) }));
  const isInvoiceWrong = wrongInvoices.some(({ differences }) => differences.length > 0);
  // Receipts are compared with the recomputed invoices, so a wrong invoice says nothing about them.
  const wrongReceipts = isInvoiceWrong
    ? []
    : [...invoiced.map(({ key, received }) => ({ key, differences: unequal([received]) })), rent];
  const compared: Record<MoneyStep, readonly Pick<Line, "key" | "differences">[]> = {
    invoices: wrongInvoices,
    rent: wrongReceipts,
    payments: [...uses, { key: "others", differences: others }],
    shares,
  };
  const wrong = MONEY_STEPS.flatMap((step) =>
    compared[step].flatMap(({ key, differences }) => differences.map((figure) => ({ step, key, figure }))),
  );
  const stateOf = (step: MoneyStep, areChecked: readonly boolean[]): CheckState => {
    if (wrong.some((one) => one.step === step)) return "differs";
    if (areChecked.length === 0) return "none";
    return areChecked.every(Boolean) ? "checked" : areChecked.some(Boolean) ? "partly" : "unchecked";
  };
  const isRecomputed = ({ modelledAssets }: Line) => modelledAssets !== undefined;
  const outside = sources.filter(({ kind }) => kind !== "reserve" && kind !== "trap");
  const received = sources.filter(({ isRent, invoice }) => isRent || invoice !== undefined);
  const states = {
    invoices: stateOf("invoices", outside.map(isRecomputed)),
    rent: stateOf(
      "rent",
      received.map(({ kind }) => kind !== "rent" && !isInvoiceWrong),
    ),
    payments: stateOf("payments", [true]),
    shares: stateOf("shares", shares.map(isRecomputed)),
  };
  return { payout, states, sources, rent, uses, paidOut, others, shares, first: wrong[0] };
}

function unequal<Figure extends ComparedFigure<bigint | string>>(figures: readonly Figure[]): Figure[] {
  return figures.filter(({ modelled, onChain }) => modelled !== onChain);
}

function lineOf(key: string, amount: ComparedFigure, figures: readonly ComparedFigure[] = [amount]): Line {
  return { key, assets: amount.onChain, modelledAssets: amount.modelled, differences: unequal(figures) };
}

function rentOf(sources: readonly Source[]): bigint {
  return sum(sources.map(({ isRent, assets }) => (isRent ? assets : 0n)));
}

/** The invoices and the other income, the largest first. */
function earnedSources(earnings: Earnings | undefined, isOlder: boolean): Source[] {
  const invoices = (earnings?.invoices ?? []).map((invoice): Source => {
    const { leaseId, periodIndex, terms, figures, received } = invoice;
    return {
      ...lineOf(`invoice ${leaseId} ${periodIndex}`, received, [...figures, received]),
      ...(figures.length === 0 && { modelledAssets: undefined }),
      kind: "invoice",
      isRent: isOlder || invoice.kind === "rent",
      lotId: terms.lotId,
      invoice,
    };
  });
  const incomes = (earnings?.incomes ?? []).map(({ lotId, category, assets }): Source => ({
    key: `income ${lotId} ${category}`,
    assets: BigInt(assets),
    modelledAssets: undefined,
    differences: [],
    kind: "income",
    isRent: true,
    lotId: BigInt(lotId),
    category,
  }));
  return [...invoices, ...incomes].sort((a, b) => Number(b.isRent) - Number(a.isRent) || Number(b.assets - a.assets));
}

/** The rest of the date's money, and what the date put back into the principal account or left for later dates. */
function drawnSources(payout: Payout, earned: readonly Source[]): { drawn: Source[]; refillAssets: bigint } {
  const { date, rentAssets, reserveAssets, trappedAssets } = payout;
  const feeAssets = sum(earned.map(({ assets }) => assets)) - rentOf(earned);
  const restAssets = date.cashAssets - rentAssets - reserveAssets - trappedAssets - feeAssets;
  const proceedsAssets = max(minus(payout.accountAssets, feeAssets), restAssets);
  const taken = (kind: "rent" | "proceeds", assets: bigint): Source => ({
    key: `other ${kind}`,
    assets,
    modelledAssets: undefined,
    differences: [],
    kind,
    isRent: kind === "rent",
  });
  const released = (kind: "reserve" | "trap", name: string, beforeAssets: bigint): Source => {
    const { modelled, onChain } = date.figures.find((figure) => figure.name === name)!;
    const change = {
      name: "paidAssets",
      modelled: minus(beforeAssets, modelled),
      onChain: minus(beforeAssets, onChain),
    };
    return { ...lineOf(kind, change), kind, isRent: false };
  };
  const drawn = [
    taken("rent", minus(rentAssets, rentOf(earned))),
    taken("proceeds", proceedsAssets),
    released("reserve", "reserveAssets", reserveAssets),
    released("trap", "trappedAssets", trappedAssets),
  ];
  return { drawn: drawn.filter(({ assets }) => assets > 0n), refillAssets: proceedsAssets - restAssets };
}

/** The steps that paid something, left something unpaid, or differ. */
function usesOf({ date, reserveAssets, trappedAssets, recourse }: Payout, refillAssets: bigint): Use[] {
  const same = (assets: bigint) => ({ modelled: assets, onChain: assets });
  const passing = { Reserve: same(reserveAssets), Trap: same(trappedAssets), Residual: recourse };
  const extra = (kind: "Refill" | "Recourse", amount: ComparedFigure): Use => ({
    ...lineOf(kind, amount),
    kind,
    subjectIndex: 0,
    isPaidOut: kind === "Recourse",
    unpaidAssets: 0n,
  });
  const uses = date.steps.flatMap(({ step: { kind, subjectIndex }, formula, due, paid }, place): Use[] => {
    const passed = kind in passing ? passing[kind as keyof typeof passing] : same(0n);
    const amount = {
      ...paid,
      modelled: minus(paid.modelled, passed.modelled),
      onChain: minus(paid.onChain, passed.onChain),
    };
    const use = {
      ...lineOf(`step ${place}`, amount, [paid, due]),
      kind,
      subjectIndex,
      isPaidOut: kind !== "Reserve" && kind !== "Trap",
      unpaidAssets: minus(due.modelled, paid.modelled),
      formula,
    };
    if (kind !== "Residual") return [use];
    return [extra("Refill", { name: "paidAssets", ...same(refillAssets) }), use, extra("Recourse", recourse)];
  });
  return uses.filter((use) => use.assets > 0n || use.unpaidAssets > 0n || use.differences.length > 0);
}
