import type { ContractTransaction } from "ethers";
import type { Contracts } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Action, Effect, Plan } from "../../action.tsx";
import { approvalOf } from "../../approval.ts";
import type { Chain } from "../../chain.ts";
import type { Talk } from "./talk.tsx";

type Market = NonNullable<Contracts["compute"]>;

/** One call of the compute market, and what it does. */
export interface Call {
  readonly transaction: Promise<ContractTransaction>;
  readonly effects: Effect[];
  /** What it takes from the wallet; below zero, what it pays into it. */
  readonly paidAssets?: bigint;
  readonly warnings?: string[];
}

/** An action of one call. The contract is asked first, and its refusal becomes a sentence. */
export function marketAction(
  talk: Talk,
  title: string,
  callOf: (market: Market, chain: Chain) => Call | Promise<Call>,
): Action {
  const explained = async <T>(work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (error) {
      const { FailedAction, failureOf } = await import("../../chain.ts");
      const { code, facts } = failureOf(error);
      const sentence = refusalText(talk, code, facts);
      throw sentence === undefined ? error : new FailedAction(code, {}, sentence);
    }
  };

  const plan = async (chain: Chain): Promise<Plan> => {
    const { words, field, money, cash } = talk;
    const { effects, paidAssets = 0n, warnings = [], ...call } = await callOf(chain.contracts.compute!, chain);
    const transaction = await call.transaction;
    const heldAssets = await chain.contracts.classToken(money.asset).balanceOf(chain.account);
    const label = field.allow(words.theMarket, money.unit);
    const approval = await approvalOf(chain, { token: money.asset, spender: transaction.to, units: paidAssets, label });
    try {
      await chain.signer.call(transaction);
    } catch (error) {
      // The token refuses until the approval is sent, but the market has checked its own rules before that.
      const { code } = (await import("../../chain.ts")).failureOf(error);
      const isOfToken = !/^(Compute|Facility|Lease|Registry)_/.test(code);
      if (isOfToken && heldAssets < paidAssets)
        throw new Refusal("Wallet_Short", { neededAssets: paidAssets, heldAssets });
      if (!isOfToken || approval.length === 0) throw error;
    }
    const wallet = {
      label: field.inWallet(money.unit),
      before: cash(heldAssets),
      after: cash(heldAssets - paidAssets),
    };
    return {
      effects: paidAssets === 0n ? effects : [...effects, wallet],
      warnings,
      steps: [...approval, { label: title, run: ({ signer }) => explained(() => signer.sendTransaction(transaction)) }],
    };
  };

  return { title, plan: (chain) => explained(() => plan(chain)) };
}

/** The sentence for an error of a contract; undefined if there is none. */
export function refusalText(
  { refusals, price, time }: Pick<Talk, "refusals" | "price" | "time">,
  code: string,
  facts: Readonly<Record<string, string>>,
): string | undefined {
  return refusals[code]?.replace(/\{(\w+)\}/g, (_all, name: string) => {
    const fact = facts[name] ?? "0";
    return name.endsWith("Assets") ? price(fact) : name.endsWith("At") ? time(fact) : fact;
  });
}

/** The GPU-hours of so many GPUs from one hour to another. */
export function unitsOf({ fromAt, untilAt }: { fromAt: number | string; untilAt: number | string }, gpuCount: number) {
  return BigInt(((Number(untilAt) - Number(fromAt)) / HOUR_SEC) * gpuCount);
}
