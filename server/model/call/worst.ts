import { BPS } from "../../protocol/units.ts";
import type { EquityOutcomes, Payoff } from "../../schemas/outcomes.ts";
import { xirr } from "../yields.ts";

// The yield to worst at a price (docs/reference/methods.md).

/** One way in which a callable purchase can end for its equity. */
export interface Ending {
  /** Undefined for the base case, in which nobody pays off. */
  readonly payoff: Pick<Payoff, "payoffAt" | "state"> | undefined;
  /** Yearly, as a fraction; −1 if nothing comes back. */
  readonly rate: number;
  readonly backAssets: bigint;
}

/** Amounts are those of the whole equity. */
export interface Worst {
  readonly priceAssets: bigint;
  readonly base: Ending;
  /** The ending with the lowest yield. If any ending is a loss, it is the greatest loss. */
  readonly lowest: Ending;
  /** The ending with the lowest sum. It is often an earlier one. */
  readonly least: Ending;
}

export function worstOf(
  basePayments: Payoff["payments"],
  payoffs: readonly Payoff[],
  priceAssets: bigint,
  nowAt: number,
): Worst {
  const endingOf = (payments: Payoff["payments"], payoff?: Payoff): Ending => {
    const flows = payments.map(({ dueAt, assets }) => ({ at: Number(dueAt), assets: BigInt(assets) }));
    const backAssets = flows.reduce((sum, { assets }) => sum + assets, 0n);
    const rate = backAssets === priceAssets ? 0 : (xirr([{ at: nowAt, assets: -priceAssets }, ...flows]) ?? -1);
    return { payoff, rate, backAssets };
  };
  const base = endingOf(basePayments);
  const endings = payoffs.map((payoff) => endingOf(payoff.payments, payoff));
  const least = endings.reduce((one, other) => (other.backAssets < one.backAssets ? other : one), base);
  const lowest = endings.reduce((one, other) => (other.rate < one.rate ? other : one), base);
  return { priceAssets, base, lowest: least.backAssets < priceAssets ? least : lowest, least };
}

/** The part of the price that an ending does not bring back. It is negative for a gain. */
export function endingLossBps({ priceAssets, lowest }: Worst, { backAssets }: Ending = lowest): number {
  return Number(BPS - (backAssets * BPS) / priceAssets);
}

export type Endings = Pick<EquityOutcomes, "asOfAt" | "outcomes" | "payoffs">;

/** The same from the API's answer. Undefined if it is not known. */
export function worstAt(answer: Endings | undefined, priceAssets: bigint): Worst | undefined {
  const base = answer?.outcomes.find(({ scenario }) => scenario === "Base");
  if (answer?.payoffs === undefined || base === undefined || priceAssets === 0n) return undefined;
  return worstOf(base.payments, answer.payoffs, priceAssets, Number(answer.asOfAt));
}
