import { sum } from "../../protocol/bigints.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import { blockTimeOf } from "../../protocol/history.ts";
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
  const [before, last] = await Promise.all([lastBlockAt(context, invoicedAt - 1n), lastBlockAt(context, invoicedAt)]);
  const events = await Promise.all([
    leases.queryFilter(leases.filters.Invoiced(leaseId, period), before, last),
    leases.queryFilter(leases.filters.FeeInvoiced(leaseId, period), before, last),
  ]).catch(() => []);
  return events.flat()[0]?.args.payee;
}

/** The number of the last block up to a time. A block that the node has pruned counts as older. */
async function lastBlockAt({ provider, deployment }: ActionContext, at: bigint): Promise<number> {
  let [low, high] = [deployment.startBlock, await provider.getBlockNumber()];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (((await blockTimeOf(provider, middle)) ?? 0) <= at) low = middle;
    else high = middle - 1;
  }
  return low;
}
