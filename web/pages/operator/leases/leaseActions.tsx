import type { Invoice, Lease } from "../../../../server/protocol/api/leases.ts";
import type { Action, Plan } from "../../../action/action.tsx";
import { approvalOf } from "../../../action/approval.ts";
import type { Chain } from "../../../wallet/chain.ts";
import { Amount } from "../../../components/Amount.tsx";
import { When } from "../../../components/When.tsx";
import type { leasesWords } from "./leasesWords.ts";
import type { Money } from "../money.ts";

type LeasesWords = (typeof leasesWords)["en"];

/** Pays the rest of an invoice, with its late fee up to now. */
export function payAction(words: LeasesWords, lease: Lease, { periodIndex }: Invoice, money: Money): Action {
  const { leaseId } = lease;
  const amount = (assets: bigint) => <Amount assets={assets} {...money} />;
  const plan = async (chain: Chain): Promise<Plan> => {
    const { leases, classToken } = chain.contracts;
    const [left, , lateFee] = await leases.receivable(leaseId, periodIndex);
    const assets = left + lateFee;
    const balance = await classToken(lease.asset).balanceOf(chain.account); // `classToken` fits any ERC-20
    const allow = await approvalOf(chain, {
      token: lease.asset,
      spender: chain.addresses.leases,
      units: assets,
      label: words.stepPayAllow,
    });
    return {
      effects: [
        { label: words.left, before: amount(left), after: amount(0n), tone: "good" },
        { label: words.lateFees, before: amount(lateFee), after: amount(0n) },
        { label: words.balance, before: amount(balance), after: amount(balance < assets ? 0n : balance - assets) },
      ],
      steps: [...allow, { label: words.stepPay, run: () => leases.pay(leaseId, periodIndex, assets) }],
      ...(balance < assets ? { warnings: [words.lacksBalance] } : {}),
    };
  };
  return { title: words.payTitle(leaseId, String(periodIndex + 1)), plan };
}

/** Invoices the next month. Anyone may do this once the month is over and Final. */
export function settleAction(words: LeasesWords, { leaseId, settledCount }: Lease): Action {
  const plan = async ({ contracts: { leases } }: Chain): Promise<Plan> => {
    await leases.settle.staticCall(leaseId, settledCount);
    return {
      effects: [{ label: words.periods, before: settledCount, after: settledCount + 1 }],
      steps: [{ label: words.stepSettle, run: () => leases.settle(leaseId, settledCount) }],
    };
  };
  return { title: words.settleTitle(leaseId), plan };
}

/** The lessee's notice: the lease ends early, and the fee for the remaining months falls due. */
export function terminateAction(words: LeasesWords, lease: Lease, money: Money): Action {
  const { leaseId, exit } = lease;
  const plan = async ({ contracts: { leases }, provider }: Chain): Promise<Plan> => {
    await leases.terminate.staticCall(leaseId);
    const nowAt = (await provider.getBlock("latest"))?.timestamp ?? 0;
    return {
      effects: [
        { label: words.endsAt, before: "—", after: <When at={nowAt + exit.noticeSec} /> },
        { label: words.exitFee, after: <Amount assets={exit.terminationFeeAssets} {...money} /> },
      ],
      steps: [{ label: words.stepTerminate, run: () => leases.terminate(leaseId) }],
    };
  };
  return { title: words.terminateTitle(leaseId), plan };
}
