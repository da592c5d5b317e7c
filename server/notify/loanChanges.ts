import type { ActionContext } from "../actions/action.ts";
import { firstBlockSince } from "../protocol/history.ts";
import { DAY_SEC } from "../protocol/units.ts";

// What others have done to a loan. A position does not show whether its held money was paid out or taken back.

/** A change is still told after an outage of this program of up to this length. */
const RECENT_SEC = 7n * DAY_SEC;

export interface LoanChange {
  /** `Repaid`: the income of its shares has ended the debt. */
  readonly kind: "PaidOut" | "TakenBack" | "Repaid";
  readonly transactionHash: string;
  readonly assets: bigint;
}

export async function readLoanChanges(
  { contracts: { markets }, deployment, provider }: Pick<ActionContext, "contracts" | "deployment" | "provider">,
  id: string,
  { account, hasDebt, nowAt }: { readonly account: string; readonly hasDebt: boolean; readonly nowAt: bigint },
): Promise<LoanChange[]> {
  const last = await provider.getBlockNumber();
  const first = await firstBlockSince(provider, Number(nowAt - RECENT_SEC), [deployment.startBlock, last]);
  const { PayOut, TakeBack, Repay, TakeIncome } = markets.filters;
  const [paid, takenBack, repaid, swept] = await Promise.all([
    markets.queryFilter(PayOut(id, account), first, last),
    markets.queryFilter(TakeBack(id, account), first, last),
    hasDebt ? [] : markets.queryFilter(Repay(id, undefined, account), first, last),
    hasDebt ? [] : markets.queryFilter(TakeIncome(id, undefined, account, deployment.addresses.markets), first, last),
  ]);
  // A sweep emits `TakeIncome` and then `Repay`, also when it finds no debt.
  const end = repaid.findLast(({ args }) => args.shares > 0n);
  const ending = swept.filter((one) => one.transactionHash === end?.transactionHash && one.index + 1 === end.index);
  const describe = (kind: LoanChange["kind"], logs: readonly { transactionHash: string; args: { assets: bigint } }[]) =>
    logs.map(({ transactionHash, args }) => ({ kind, transactionHash, assets: args.assets }));
  return [...describe("PaidOut", paid), ...describe("TakenBack", takenBack), ...describe("Repaid", ending)];
}
