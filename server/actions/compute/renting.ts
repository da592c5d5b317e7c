import type { TransactionReceipt } from "ethers";

import {
  allocationIn,
  chainOf,
  unfinishedFrom,
  unfinishedIn,
  type Placed,
} from "../../protocol/compute/allocations.ts";
import { hoursOf, premiumsOf } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { sshKeyIn } from "../../protocol/compute/sshKey.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { counted } from "../../protocol/plural.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { chainTimeAt, defineAction, type ActionContext, type Input, type LateStep, type Plan } from "../action.ts";
import { optional, switchField } from "../fields.ts";
import { amount, figureText, sentence, time } from "../figures.ts";
import { leading } from "../ranks.ts";
import { KEY_FAULTS } from "./accessKey.ts";
import { bookOf, factsOf, handOverOf, marketOf, seriesOf, type RightFacts } from "./book.ts";
import { purchasePlan, type Purchase } from "./buying.ts";
import { ALLOCATION, gpusField, KEY, LIMIT, RIGHT, SERIES, SPAN, spanOf } from "./fields.ts";
import { eventsIn, LABELS, marketPlan, numbered } from "./plan.ts";
import { checkProviders, UNCHECKED } from "./providers.ts";
import { signingWarnings } from "../signingDelay.ts";

// Whole hosts of a hosted series: renting them, keeping them longer, and leaving.

/** A purchase and the allocation that follows it must fall into one hour. Otherwise the first hour is paid and lost. */
const LEAD_SEC = 60n;
const LEAD_PER_HOST_SEC = 15n;
const MAX_HOST_COUNT = 128n;

const DELETED = { en: "Your files are deleted", ja: "ファイルの削除日時" };
const ALLOCATE = { en: "Allocate a host to your key", ja: "ホストを鍵に割り当てる" };
const STOP_FEE = { en: "Fee", ja: "停止手数料" };
const MUST_WATCH = {
  en: "If you are not let in, stop the allocation. Hours that have not begun are refunded, less one of them.",
  ja: "ログインできない場合は割り当てを停止してください。未開始の時間は、1時間分を除いて返金されます。",
};

/** The first hour for which so many hosts can still be bought and allocated. */
export async function firstHourAt(context: ActionContext, hostCount: bigint): Promise<bigint> {
  const laterCount = (hostCount < MAX_HOST_COUNT ? hostCount : MAX_HOST_COUNT) - 1n;
  return nextHourAt((await chainTimeAt(context)) + LEAD_SEC + laterCount * LEAD_PER_HOST_SEC);
}

/** The GPUs of one host of a series. Refuses a series that has no bastion. */
export async function hostGpuCountOf(context: ActionContext, seriesId: bigint | string): Promise<bigint> {
  const { isHosted, hostGpuCount } = await (await handOverOf(context)).saleOf(seriesId);
  demand(isHosted, "Compute_NotHosted", {
    en: 'This series has no bastion, so nobody would let you in. Choose another, or ask its seller and use "buy".',
    ja: "このシリーズには踏み台サーバーがありません。別のシリーズを選んでください。",
  });
  return hostGpuCount;
}

const allocatedIn = (context: ActionContext, receipts: readonly TransactionReceipt[]) =>
  eventsIn(context, receipts, "Allocated").map(({ allocationId }) => allocationId);

/**
 * Buys these hours in one transaction, and allocates them host by host, so that each can be stopped by itself.
 * `hasAskedSellers` is for a caller that has asked the bastions about their providers. Otherwise the API is asked.
 */
export async function rentPlan(
  context: ActionContext,
  purchases: readonly Purchase[],
  key: string,
  { hasAskedSellers = false } = {},
): Promise<Plan> {
  demandNewBusiness(context.deployment);
  const market = marketOf(context);
  const accessKey = sshKeyIn(key);
  demand(accessKey !== undefined, "Config_NoAccessKey", KEY_FAULTS.Weak);
  const hosts: { readonly place: number; readonly gpuCount: bigint }[] = [];
  for (const [place, { series, gpuCount }] of purchases.entries()) {
    const hostGpuCount = await hostGpuCountOf(context, series.seriesId);
    demand(gpuCount % hostGpuCount === 0n, "Compute_PartOfHost", { gpuCount, hostGpuCount });
    for (let count = 0n; count < gpuCount; count += hostGpuCount) hosts.push({ place, gpuCount: hostGpuCount });
  }
  demand(hosts.length <= MAX_HOST_COUNT, "Compute_TooManyHosts", {
    en: `Each host takes a transaction, so rent at most ${MAX_HOST_COUNT} at a time.`,
    ja: `一度に借りられるホストは${MAX_HOST_COUNT}台までです。`,
  });
  const bought = await purchasePlan(context, purchases);
  const earliestAt = await firstHourAt(context, BigInt(hosts.length));
  demand(
    purchases.every(({ fromAt }) => fromAt >= earliestAt),
    "Compute_HourTooNear",
    {
      en: "The first hour could begin before its hosts are allocated. Begin an hour later.",
      ja: "ホストの割り当て前に最初の時間が始まるおそれがあります。開始を1時間遅らせてください。",
    },
  );
  const allocating = hosts.map(({ place, gpuCount }, at): LateStep => ({
    label: numbered(ALLOCATE, at, hosts),
    afterwards: {
      en: "Allocate hosts on the page “Your hours”, before the hours begin. Do not rent them again.",
      ja: "開始前に「保有GPU時間」のページでホストを割り当ててください。もう一度借りる必要はありません。",
    },
    command: `rackbond compute use --right RIGHT --key PUBLIC_KEY --as ${context.account}`,
    run(_, receipts) {
      const { rightId } = eventsIn(context, receipts, "HoursBought")[place]!;
      return market.allocate.populateTransaction(rightId, gpuCount, accessKey);
    },
  }));
  return {
    ...bought,
    done: sentence(
      "You rented the GPUs, and their hosts are allocated to you.",
      "GPUを借り、ホストが割り当てられました。",
    ),
    steps: [...bought.steps, ...allocating],
    effects: [
      ...bought.effects,
      { label: LABELS.accessKey, after: `…${accessKey.slice(-12)}` },
      ...purchases.map(({ untilAt }, at) => ({ label: numbered(DELETED, at, purchases), after: time(untilAt) })),
    ],
    warnings: [
      MUST_WATCH,
      ...(hasAskedSellers ? [] : context.api === undefined ? [UNCHECKED] : await checkProviders(context, purchases)),
      ...(await signingWarnings(context, "hour", () => purchases[0]!.fromAt)),
    ],
    preview: { ...bought.preview, hostCount: hosts.length, accessKey },
    outcome: (receipts) => ({ allocationIds: allocatedIn(context, receipts) }),
  };
}

/** What `rent` buys of one series. */
export const RENTED = {
  series: SERIES,
  ...SPAN,
  gpus: optional(gpusField("number of GPUs, in whole hosts; default: one host")),
  price: LIMIT,
};

export async function rentedOf(context: ActionContext, input: Input<typeof RENTED>): Promise<Purchase> {
  const { series, price: maxPriceAssets } = input;
  const hostGpuCount = await hostGpuCountOf(context, series.seriesId);
  const gpuCount = input.gpus ?? hostGpuCount;
  const from = input.from ?? (await firstHourAt(context, (gpuCount + hostGpuCount - 1n) / hostGpuCount));
  return { series, ...(await spanOf(context, { ...input, from })), gpuCount, maxPriceAssets };
}

export const RENT = defineAction({
  group: "compute",
  name: "rent",
  title: { en: "Rent these hosts", ja: "このホストを借りる" },
  about: "buy hosts from the next hour on, and allocate them to your key",
  fields: { ...RENTED, key: KEY },
  plan: async (context, { key, ...input }) => await rentPlan(context, [await rentedOf(context, input)], key),
});

/** The extension that runs once an allocation is over. Otherwise it is the given number. */
async function runningIdOf(context: ActionContext, givenId: bigint): Promise<bigint> {
  const { book } = await bookOf(context);
  return unfinishedFrom(book, givenId, await chainTimeAt(context))?.allocation.allocationId ?? givenId;
}

/** Names the premiums that the account has paid in an allocation's series. Only an auction's right can have one. */
async function premiumWarnings(context: ActionContext, allocationId: bigint) {
  const { rightId } = await marketOf(context).allocationOf(allocationId);
  if (rightOf(rightId).priceAssets !== 0n) return [];
  const own = premiumsOf(seriesOf(await bookOf(context), rightId)).filter(({ buyer }) => buyer === context.account);
  if (own.length === 0) return [];
  const paidAssets = own.reduce((sum, { heldAssets }) => sum + heldAssets, 0n);
  const paid = figureText(amount(paidAssets, context.asset));
  return [
    {
      en: `You have paid ${paid} above the first price in this series. A stop returns none of that.`,
      ja: `このシリーズでは当初価格に${paid}を上乗せして支払っています。停止してもこの分は戻りません。`,
    },
  ];
}

export const STOP = defineAction({
  group: "compute",
  name: "stop",
  title: { en: "Stop this allocation", ja: "この割り当てを停止" },
  about: "leave an allocation and its extensions at once; hours that have not begun are refunded, less a fee",
  fields: {
    allocation: ALLOCATION,
    complain: switchField(
      { en: "I was not served", ja: "提供を受けられなかった" },
      "burn the fee, which the seller then does not get; you pay the same",
    ),
  },
  async plan(context, { allocation: givenId, complain }): Promise<Plan> {
    const market = await handOverOf(context);
    const isComplaint = complain === true;
    // The market is asked first, so that a usual stop reads no events.
    const isOver = (await answerOrRefusal(market.stopOf(givenId))) instanceof Refusal;
    const allocationId = isOver ? await runningIdOf(context, givenId) : givenId;
    const { refundAssets, feeAssets } = await market.stopOf(allocationId, { from: context.account });
    const burned = { en: "Fee, which is burned", ja: "停止手数料（焼却されます）" };
    return await marketPlan(context, STOP.title, {
      calls: [await market.stop.populateTransaction(allocationId, isComplaint)],
      paidAssets: -refundAssets,
      effects: [
        { label: LABELS.allocation, after: String(allocationId) },
        leading({ label: { en: "Refund", ja: "返金額" }, after: amount(refundAssets, context.asset) }),
        { label: isComplaint ? burned : STOP_FEE, after: amount(feeAssets, context.asset) },
      ],
      warnings: [
        {
          en: "Your access ends at once, and your files on its hosts are deleted. An hour that has begun is not refunded.",
          ja: "アクセスは直ちに終了し、ホスト上のファイルは削除されます。開始済みの時間は返金されません。",
        },
        ...(await premiumWarnings(context, allocationId)),
      ],
      preview: { allocationId, isComplaint, refundAssets, feeAssets },
      outcome(receipts) {
        const stops = eventsIn(context, receipts, "Stopped");
        const sum = (name: "refundAssets" | "feeAssets") => stops.reduce((total, stop) => total + stop[name], 0n);
        return { refundAssets: sum("refundAssets"), feeAssets: sum("feeAssets") };
      },
    });
  },
});

export function notOpen(allocationId: bigint): Refusal {
  return new Refusal("Compute_AllocationNotOpen", {
    en: `Allocation ${allocationId} is unknown, stopped or over; "rackbond compute positions" shows yours.`,
    ja: `割り当て${allocationId}は存在しないか、すでに終了しています。`,
  });
}

/** The last allocation of a chain. Refuses what `extend` would, because its hours are bought before it is called. */
async function extensibleOf(context: ActionContext, allocationId: bigint): Promise<Placed> {
  const placed = allocationIn((await bookOf(context)).book, allocationId);
  if (placed === undefined) throw notOpen(allocationId);
  const last = chainOf(placed).at(-1)!;
  const { user, untilAt, deviceIndexes } = last.allocation;
  const nowAt = await chainTimeAt(context);
  demand(user === context.account, "Compute_NotAllowed", { caller: context.account, allowed: user });
  demand(deviceIndexes !== undefined, "Compute_NotAssigned", { allocationId });
  demand(nowAt + LEAD_SEC < untilAt, "Compute_TooLate", { latestAt: untilAt - LEAD_SEC });
  const isTaken = unfinishedIn([last.series], untilAt).some(({ allocation }) =>
    allocation.deviceIndexes?.some((device) => deviceIndexes.includes(device)),
  );
  demand(!isTaken, "Compute_DevicesTaken", { allocationId });
  const isMarked = deviceIndexes.some((device) => last.series.markedIndexes?.has(device));
  demand(!isMarked, "Compute_OutOfService", { allocationId });
  return last;
}

function demandFollowing({ series, allocation }: Placed, right: RightFacts): void {
  const { fromAt } = hoursOf(series, right.rightId);
  demand(fromAt === allocation.untilAt, "Compute_NotFollowing", { rightId: right.rightId, fromAt: allocation.untilAt });
  demand(right.gpuCount >= allocation.gpuCount, "Compute_NotEnough", {
    en: `The account has ${counted(right.gpuCount, "GPU")} of this right, and the allocation has ${allocation.gpuCount}. Buy the missing GPUs first.`,
    ja: `保有しているGPUは${right.gpuCount}基で、割り当ては${allocation.gpuCount}基です。先に不足分のGPUを購入してください。`,
  });
}

export const EXTEND = defineAction({
  group: "compute",
  name: "extend",
  title: { en: "Extend this allocation", ja: "この割り当てを延長" },
  about: "keep the GPUs of an allocation for more hours, without a wipe",
  fields: {
    allocation: ALLOCATION,
    hours: { ...SPAN.hours, about: "number of hours to buy", suggested: "1" },
    price: optional({ ...LIMIT, about: "most to pay for one GPU-hour; default: the present price" }),
    right: optional({ ...RIGHT, about: "a right of yours that begins where the allocation ends, in place of --hours" }),
  },
  async plan(context, { allocation: givenId, hours, price, right }): Promise<Plan> {
    demand((hours === undefined) !== (right === undefined), "Config_NoHours", {
      en: "Say how long with either --hours or --right.",
      ja: "時間数と保有GPU時間のどちらか一方を入力してください。",
    });
    const market = await handOverOf(context);
    const last = await extensibleOf(context, await runningIdOf(context, givenId));
    const { allocationId, gpuCount, accessKey, untilAt: fromAt } = last.allocation;
    const untilAt = right?.endAt ?? fromAt + hours! * HOUR_SEC;
    const extension = (rightId: bigint) => market.extend.populateTransaction(allocationId, rightId, accessKey);
    const effects = [{ label: LABELS.end, before: time(fromAt), after: time(untilAt) }];
    const preview = { extendedId: allocationId, fromAt, untilAt, gpuCount };
    const outcome = (receipts: readonly TransactionReceipt[]) => ({ allocationId: allocatedIn(context, receipts)[0]! });
    if (right !== undefined) {
      demandFollowing(last, right);
      return await marketPlan(context, EXTEND.title, {
        calls: [await extension(right.rightId)],
        effects,
        preview,
        outcome,
      });
    }
    const series = factsOf(await bookOf(context), last.series);
    // The provider is not asked: a refusal would cost the buyer the files on its host.
    const bought = await purchasePlan(context, [{ series, fromAt, untilAt, gpuCount, maxPriceAssets: price }]);
    const extending: LateStep = {
      label: EXTEND.title,
      afterwards: {
        en: "Extend again on the portal's page /actions, with the hours that you now hold instead of a number of hours.",
        ja: "ポータルの /actions ページで、時間数の代わりに購入済みの保有GPU時間を指定して、もう一度延長してください。",
      },
      command: `rackbond compute extend --allocation ${allocationId} --right RIGHT --as ${context.account}`,
      run: (_, receipts) => extension(eventsIn(context, receipts, "HoursBought")[0]!.rightId),
    };
    return {
      ...bought,
      done: sentence(
        "You bought more hours, and extended allocation {0}.",
        "GPU時間を追加購入し、割り当て{0}を延長しました。",
        allocationId,
      ),
      steps: [...bought.steps, extending],
      effects: [...effects, ...bought.effects],
      warnings: await signingWarnings(context, "hour", () => fromAt),
      preview: { ...bought.preview, ...preview },
      outcome,
    };
  },
});

export const RENTING_ACTIONS = [RENT, EXTEND, STOP];
