import { Failure } from "../../base/failure.ts";
import { owedOf } from "../../model/compute/claims.ts";
import { max, min } from "../../model/waterfall.ts";
import { rightName } from "../../protocol/compute/book.ts";
import { rightIdOf, rightOf } from "../../protocol/compute/rights.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { accessKeyIn } from "./accessKeys.ts";
import { callOf, eventsIn } from "./calls.ts";
import { rightNamed, seriesNamed, type Held, type AccountContext } from "./context.ts";
import { priceIn, type When } from "./input.ts";
import type { Plan } from "./running.ts";

// The verbs of somebody who holds rights or allocations, or is owed money.

interface RightOptions {
  readonly right: string;
  readonly gpus?: bigint;
}

function shown({ rightId, fromAt, untilAt, gpuCount }: Held) {
  return { right: rightName(rightId), rightId, fromAt, untilAt, gpuCount };
}

export async function split(context: AccountContext, options: RightOptions & { readonly at: When }): Promise<Plan> {
  const held = rightNamed(context, options.right, options.gpus);
  const splitAt = options.at(context.nowAt);
  const index = (splitAt - held.series.terms.fromAt) / HOUR_SEC;
  const right = rightOf(held.rightId);
  return {
    preview: { ...shown(held), splitAt },
    calls: [await callOf(context.market.split.populateTransaction(held.rightId, held.gpuCount, splitAt))],
    resultOf() {
      const rightIds = [rightIdOf({ ...right, untilIndex: index }), rightIdOf({ ...right, fromIndex: index })];
      return { rights: rightIds.map(rightName), rightIds };
    },
  };
}

export async function resell(
  context: AccountContext,
  options: RightOptions & { readonly price: string },
): Promise<Plan> {
  const held = rightNamed(context, options.right, options.gpus);
  const priceAssets = priceIn("--price", options.price, context.asset);
  return {
    preview: { ...shown(held), priceAssets, totalAssets: held.gpuCount * held.hourCount * priceAssets },
    calls: [await callOf(context.market.list.populateTransaction(held.rightId, held.gpuCount, priceAssets))],
    resultOf: (receipt) => ({ listingId: eventsIn(context, receipt, "RightListed")[0]!.listingId }),
  };
}

export async function transfer(
  context: AccountContext,
  options: RightOptions & { readonly to: string },
): Promise<Plan> {
  const held = rightNamed(context, options.right, options.gpus);
  const units = held.gpuCount * held.hourCount;
  const call = context.market.safeTransferFrom.populateTransaction(
    context.account,
    options.to,
    held.rightId,
    units,
    "0x",
  );
  return { preview: { ...shown(held), to: options.to }, calls: [await callOf(call)] };
}

export async function use(context: AccountContext, options: RightOptions & { readonly key: string }): Promise<Plan> {
  const held = rightNamed(context, options.right, options.gpus);
  const accessKey = await accessKeyIn(options.key);
  const hours = { fromAt: max(held.fromAt, context.nextAt), untilAt: min(held.untilAt, held.series.endAt) };
  return {
    preview: { ...shown(held), ...hours, accessKey },
    calls: [await callOf(context.market.allocate.populateTransaction(held.rightId, held.gpuCount, accessKey))],
    resultOf: (receipt) => ({
      allocationId: eventsIn(context, receipt, "Allocated")[0]!.allocationId,
      devices: eventsIn(context, receipt, "DevicesAssigned")[0]?.deviceIndexes ?? [],
    }),
  };
}

export async function assign(context: AccountContext, options: { readonly allocation: bigint }): Promise<Plan> {
  return {
    preview: { allocationId: options.allocation },
    calls: [await callOf(context.market.assign.populateTransaction(options.allocation))],
    resultOf: (receipt) => ({ devices: eventsIn(context, receipt, "DevicesAssigned")[0]!.deviceIndexes }),
  };
}

/** Has the refunds paid that are due: the account's own, or those of all holders of a series, which lock its bond. */
export async function refund(context: AccountContext, options: { readonly series?: string }): Promise<Plan> {
  const { book, market, provider, account } = context;
  const all =
    options.series === undefined
      ? [...book.series.values()].flatMap(owedOf).filter(({ holder }) => holder === account)
      : owedOf(seriesNamed(context, options.series));
  const owed = all.filter(({ refundAssets }) => refundAssets > 0n);
  const refunds = [];
  const calls = [];
  for (const { holder, rightId, allocationId, gpuCount, refundAssets } of owed.filter(({ isOver }) => isOver)) {
    const call = await callOf(
      allocationId === undefined
        ? market.refundRight.populateTransaction(holder, rightId)
        : market.refundAllocation.populateTransaction(allocationId),
    );
    // For 90 days, a contract that holds a right has to ask for its refund itself.
    if (holder !== account && (await answerOrRefusal(provider.call({ from: account, ...call }))) instanceof Refusal)
      continue;
    refunds.push({ right: rightName(rightId), rightId, allocationId, holder, gpuCount, refundAssets });
    calls.push(call);
  }
  if (calls.length === 0) {
    const why =
      owed.length === 0 ? "nothing is owed for missed hours" : "a right is refunded once all its hours are settled";
    throw new Failure("Compute_NoRefund", `no refund is due: ${why}`);
  }
  return { preview: { refunds, totalAssets: refunds.reduce((sum, one) => sum + one.refundAssets, 0n) }, calls };
}

/** Takes what the token once refused to pay, and the income that waits in the leases. */
export async function collect(
  context: AccountContext,
  { to = context.account }: { readonly to?: string },
): Promise<Plan> {
  const { market, contracts, deployment, account } = context;
  const { asset } = deployment.addresses;
  const keptAssets = await market.keptAssets(account);
  // The leases pay only the account itself.
  const incomeAssets = to === account ? await contracts.leases.collectableAssets(account, asset) : 0n;
  if (keptAssets + incomeAssets === 0n) throw new Failure("Compute_NothingHeld", `nothing waits for ${account}`);
  const calls = [];
  if (keptAssets > 0n) calls.push(await callOf(market.collect.populateTransaction(to)));
  if (incomeAssets > 0n) calls.push(await callOf(contracts.leases.collect.populateTransaction(asset)));
  return { preview: { keptAssets, incomeAssets, to }, calls };
}
