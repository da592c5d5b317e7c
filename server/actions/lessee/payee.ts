import { sum } from "../../protocol/bigints.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import { firstBlockSince } from "../../protocol/history.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";

// Who gets a lessee's rent.

/** A payee's address. A facility has its name before it. */
export async function payeeText({ contracts }: Pick<ActionContext, "contracts">, payee: string): Promise<Text> {
  if (!(await contracts.facilities.isFacility(payee))) return { en: payee, ja: payee };
  const facility = contracts.facility(payee);
  const classNames = Array.from({ length: Number(await facility.classCount()) }, async (_, classIndex) =>
    contracts.classToken(await facility.classToken(classIndex)).name(),
  );
  const name = facilityNameOf(await Promise.all(classNames));
  return { en: `facility ${name}, ${payee}`, ja: `案件${name}（${payee}）` };
}

/**
 * The payee of an unpaid invoice. It keeps its payee when the rent is assigned, so an older one is looked up in its
 * event. Undefined if the node no longer has that.
 */
export async function payeeOf(context: ActionContext, leaseId: bigint, period: bigint): Promise<string | undefined> {
  const { leases } = context.contracts;
  const { terms, status } = await leases.lease(leaseId);
  const recentAssets = sum([...(await answerOr(leases.unpaidAssets(leaseId, status.payee), []))]);
  if (recentAssets === status.owedAssets) return status.payee;
  const invoicedAt = (await leases.receivable(leaseId, period)).dueAt - terms.payment.dueSec;
  const { provider, deployment } = context;
  const head = await provider.getBlockNumber();
  const first = await firstBlockSince(provider, Number(invoicedAt), [deployment.startBlock, head]);
  const last = await firstBlockSince(provider, Number(invoicedAt) + 1, [first, head]);
  const events = await Promise.all([
    leases.queryFilter(leases.filters.Invoiced(leaseId, period), first, last),
    leases.queryFilter(leases.filters.FeeInvoiced(leaseId, period), first, last),
  ]).catch(() => []);
  return events.flat()[0]?.args.payee;
}
