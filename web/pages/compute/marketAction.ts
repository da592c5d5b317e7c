import type { ContractTransaction } from "ethers";
import type { Contracts } from "../../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Action, Effect } from "../../action/action.tsx";
import { approvalOf, demandHeld, demandPossibleAfter } from "../../action/approval.ts";
import type { Chain } from "../../wallet/chain.ts";
import type { Formatter } from "./formatter.tsx";

type Market = NonNullable<Contracts["compute"]>;

/** One call of the compute market, and what it does. */
export interface Call {
  readonly transaction: Promise<ContractTransaction>;
  readonly effects: Effect[];
  /** What it takes from the wallet; below zero, what it pays into it. */
  readonly paidAssets?: bigint;
  readonly warnings?: string[];
}

/** An action of one call, with the approval that it needs. The contract is asked first whether it would take it. */
export function marketAction(
  { words, field, money, cash }: Formatter,
  title: string,
  callOf: (market: Market, chain: Chain) => Call | Promise<Call>,
): Action {
  return {
    title,
    async plan(chain) {
      const { effects, paidAssets = 0n, warnings = [], ...call } = await callOf(chain.contracts.compute!, chain);
      const transaction = await call.transaction;
      const heldAssets = await chain.contracts.classToken(money.asset).balanceOf(chain.account);
      demandHeld(paidAssets, heldAssets, money);
      const label = field.allow(words.theMarket, money.unit);
      const approval = await approvalOf(chain, {
        token: money.asset,
        spender: transaction.to,
        units: paidAssets,
        label,
      });
      await demandPossibleAfter(approval, () => chain.signer.call(transaction));
      const wallet = {
        label: field.inWallet(money.unit),
        before: cash(heldAssets),
        after: cash(heldAssets - paidAssets),
      };
      return {
        effects: paidAssets === 0n ? effects : [...effects, wallet],
        warnings,
        steps: [...approval, { label: title, run: ({ signer }) => signer.sendTransaction(transaction) }],
      };
    },
  };
}

/** The GPU-hours of so many GPUs from one hour to another. */
export function unitsOf({ fromAt, untilAt }: { fromAt: number | string; untilAt: number | string }, gpuCount: number) {
  return BigInt(((Number(untilAt) - Number(fromAt)) / HOUR_SEC) * gpuCount);
}
