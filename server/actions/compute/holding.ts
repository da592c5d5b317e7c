import { owedOf } from "../../model/compute/claims.ts";
import { lacksPremiums } from "../../older/marks.ts";
import { max } from "../../protocol/bigints.ts";
import { premiumsOf, rightName, type Claim } from "../../protocol/compute/book.ts";
import { rightIdOf, rightOf } from "../../protocol/compute/rights.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { counted } from "../../protocol/plural.ts";
import { chainTimeAt, defineAction, type ActionContext, type Call, type Input, type Plan } from "../action.ts";
import { optional } from "../fields.ts";
import { amount, figureText } from "../figures.ts";
import { hourField, period, receiverField } from "../quantities.ts";
import { leading } from "../ranks.ts";
import { stopping } from "../risks.ts";
import { keyWarnings } from "./accessKey.ts";
import { demandTrueRight, bookOf, hasHandOver, marketOf, seriesOf } from "./book.ts";
import { ALLOCATION, gpusField, KEY, priceField, RIGHT, SERIES } from "./fields.ts";
import { eventsIn, hourPrice, hoursEffect, LABELS, marketPlan, unitsOf } from "./plan.ts";

// What somebody does who holds rights or allocations, or is owed money.

const HELD = { right: RIGHT, gpus: optional(gpusField("number of its GPUs; default: all")) };

/** The GPUs of a right that are asked for; by default all. */
async function partOf(context: ActionContext, { right, gpus: gpuCount = right.gpuCount }: Input<typeof HELD>) {
  const { rightId, fromAt, untilAt } = right;
  await demandTrueRight(context, rightId, right);
  demand(gpuCount <= right.gpuCount, "Compute_NotEnough", {
    en: `The account has ${counted(right.gpuCount, "GPU")} of this right, not ${gpuCount}. Choose fewer GPUs.`,
    ja: `保有しているGPUは${right.gpuCount}基です。GPUの数を減らしてください。`,
  });
  return { right: rightName(rightId), rightId, fromAt, untilAt, gpuCount };
}

function partEffects(part: Awaited<ReturnType<typeof partOf>>) {
  return [
    { label: LABELS.period, after: period(part) },
    { label: LABELS.gpus, after: String(part.gpuCount) },
  ];
}

export const SPLIT = defineAction({
  group: "compute",
  name: "split",
  title: { en: "Split these hours", ja: "このGPU時間を分割" },
  about: "divide a right into an earlier and a later one",
  fields: { ...HELD, at: hourField({ en: "Split at", ja: "分割する時刻" }, "first hour of the later right") },
  async plan(context, { at: splitAt, ...input }): Promise<Plan> {
    const part = await partOf(context, input);
    const { rightId, gpuCount, fromAt, untilAt } = part;
    const after = { en: `GPUs: ${gpuCount}`, ja: `GPU数：${gpuCount}` };
    return await marketPlan(context, SPLIT.title, {
      calls: [await marketOf(context).split.populateTransaction(rightId, gpuCount, splitAt)],
      effects: [
        { label: period({ fromAt, untilAt: splitAt }), after },
        { label: period({ fromAt: splitAt, untilAt }), after },
      ],
      preview: { ...part, splitAt },
      outcome() {
        const right = rightOf(rightId);
        const index = right.fromIndex + (splitAt - fromAt) / HOUR_SEC;
        const rightIds = [rightIdOf({ ...right, untilIndex: index }), rightIdOf({ ...right, fromIndex: index })];
        return { rights: rightIds.map(rightName), rightIds };
      },
    });
  },
});

export const RESELL = defineAction({
  group: "compute",
  name: "resell",
  title: { en: "List for resale", ja: "転売に出品" },
  about: "offer a right to other buyers until it begins",
  fields: { ...HELD, price: priceField(LABELS.price, "price of one GPU-hour") },
  losses: ["price"],
  async plan(context, { price: priceAssets, ...input }): Promise<Plan> {
    const part = await partOf(context, input);
    const totalAssets = unitsOf(part, part.gpuCount) * priceAssets;
    const first = figureText(hourPrice(context, input.right.priceAssets));
    const cheap = {
      en: `This is less than half of the first price of ${first}. Anyone can buy at once.`,
      ja: `当初価格${first}の半額未満です。誰でもすぐに購入できます。`,
    };
    const premiumAssets = totalAssets - unitsOf(part, part.gpuCount) * input.right.priceAssets;
    const premium = figureText(amount(premiumAssets, context.asset));
    const held = {
      en: `Of this, ${premium} is above the first price. You get it when the hours are settled, less what goes back for missed hours. You can lose all of it if the operator takes the hours back.`,
      ja: `このうち${premium}は当初価格への上乗せ分です。すべての時間の精算後に、未提供分を差し引いて支払われます。GPU事業者が時間を回収すると、全額を失うことがあります。`,
    };
    const isHeld = premiumAssets > 0n && !(await lacksPremiums(marketOf(context)));
    return await marketPlan(context, RESELL.title, {
      calls: [await marketOf(context).list.populateTransaction(part.rightId, part.gpuCount, priceAssets)],
      effects: [
        hoursEffect(context, part, part.gpuCount, priceAssets),
        leading({
          label: { en: "You get, if all is sold", ja: "完売時の受取額" },
          after: amount(totalAssets, context.asset),
        }),
      ],
      warnings: 2n * priceAssets < input.right.priceAssets ? [stopping("price", cheap)] : isHeld ? [held] : [],
      preview: { ...part, priceAssets, totalAssets },
      outcome: (receipts) => ({ listingId: eventsIn(context, receipts, "RightListed")[0]!.listingId }),
    });
  },
});

const RECEIVER = receiverField("account that gets it");

export const TRANSFER = defineAction({
  group: "compute",
  name: "transfer",
  title: { en: "Transfer these hours", ja: "このGPU時間を譲渡" },
  about: "give a right to another account",
  fields: { ...HELD, to: RECEIVER },
  async plan(context, { to, ...input }): Promise<Plan> {
    const part = await partOf(context, input);
    const units = unitsOf(part, part.gpuCount);
    const { safeTransferFrom } = marketOf(context);
    return await marketPlan(context, TRANSFER.title, {
      calls: [await safeTransferFrom.populateTransaction(context.account, to, part.rightId, units, "0x")],
      effects: [...partEffects(part), { label: RECEIVER.label, after: to }],
      warnings: [
        {
          en: "A transfer cannot be undone. Any refund goes to the receiver.",
          ja: "譲渡は取り消せません。返金は受取人に支払われます。",
        },
      ],
      preview: { ...part, to },
    });
  },
});

export const USE = defineAction({
  group: "compute",
  name: "use",
  title: { en: "Use these hours", ja: "このGPU時間を使用" },
  about: "turn a right into an allocation of GPUs; this cannot be undone",
  fields: { ...HELD, key: KEY },
  async plan(context, { key: accessKey, ...input }): Promise<Plan> {
    const { fromAt, endAt } = input.right;
    const part = {
      ...(await partOf(context, input)),
      fromAt: max(fromAt, nextHourAt(await chainTimeAt(context))),
      untilAt: endAt,
    };
    const late = {
      en: "The present hour has begun, so you get the GPUs from the next one on.",
      ja: "現在の時間はすでに始まっているため、GPUは次の正時から利用できます。",
    };
    return await marketPlan(context, USE.title, {
      calls: [await marketOf(context).allocate.populateTransaction(part.rightId, part.gpuCount, accessKey)],
      effects: [...partEffects(part), { label: LABELS.accessKey, after: `…${accessKey.slice(-12)}` }],
      warnings: [
        {
          en: "Used hours cannot be resold or transferred. The operator lets the holder of this key onto the GPUs.",
          ja: "使用を申し込んだGPU時間は転売も譲渡もできません。GPU事業者はこの鍵の保有者にGPUへのアクセスを許可します。",
        },
        ...(part.fromAt > fromAt ? [late] : []),
        ...keyWarnings(accessKey),
      ],
      preview: { ...part, accessKey },
      outcome: (receipts) => ({
        allocationId: eventsIn(context, receipts, "Allocated")[0]!.allocationId,
        devices: eventsIn(context, receipts, "DevicesAssigned")[0]?.deviceIndexes ?? [],
      }),
    });
  },
});

const ASSIGN = defineAction({
  group: "compute",
  name: "assign",
  title: { en: "Name the GPUs", ja: "GPUを指定する" },
  about: "name the GPUs of an allocation without waiting for the keeper",
  fields: { allocation: ALLOCATION },
  plan: async (context, { allocation: allocationId }): Promise<Plan> =>
    await marketPlan(context, ASSIGN.title, {
      calls: [await marketOf(context).assign.populateTransaction(allocationId)],
      effects: [{ label: LABELS.allocation, after: String(allocationId) }],
      preview: { allocationId },
      outcome: (receipts) => ({ devices: eventsIn(context, receipts, "DevicesAssigned")[0]!.deviceIndexes }),
    }),
});

function refundCall(context: ActionContext, { holder, rightId, allocationId }: Claim): Promise<Call> {
  return allocationId === undefined
    ? marketOf(context).refundRight.populateTransaction(holder, rightId)
    : marketOf(context).refundAllocation.populateTransaction(allocationId);
}

/** Has the refunds of these rights and allocations paid to their holders, and these premiums paid out. */
export async function refundPlan(
  context: ActionContext,
  claims: readonly Claim[],
  premiums: ReturnType<typeof premiumsOf> = [],
): Promise<Plan> {
  const [market, hasProofs] = [marketOf(context), await hasHandOver(context)];
  const parts = await Promise.all(
    claims.map(({ rightId, gpuCount, allocationId }) =>
      hasProofs && allocationId !== undefined
        ? market.allocationRefundOf(allocationId)
        : market.refundOf(rightId, gpuCount),
    ),
  );
  const sum = (name: "paidAssets" | "indexAssets" | "penaltyAssets") =>
    amount(
      parts.reduce((total, part) => total + part[name], 0n),
      context.asset,
    );
  const refunds = claims.map(({ rightId, allocationId, holder, gpuCount }, at) => {
    const { paidAssets, indexAssets, penaltyAssets } = parts[at]!;
    const refundAssets = paidAssets + indexAssets + penaltyAssets;
    return { right: rightName(rightId), rightId, allocationId, holder, gpuCount, refundAssets };
  });
  const totalOf = (some: typeof refunds) => some.reduce((total, { refundAssets }) => total + refundAssets, 0n);
  return await marketPlan(context, REFUND.title, {
    calls: await Promise.all([
      ...claims.map((claim) => refundCall(context, claim)),
      ...premiums.map(({ premiumId }) => market.settlePremium.populateTransaction(premiumId)),
    ]),
    paidAssets: -totalOf(refunds.filter(({ holder }) => holder === context.account)),
    effects: [
      { label: { en: "Of the price paid", ja: "支払価格の分" }, after: sum("paidAssets") },
      { label: { en: "Index above that price", ja: "指数が価格を上回った分" }, after: sum("indexAssets") },
      { label: LABELS.penalty, after: sum("penaltyAssets") },
      ...premiums.map(({ premiumId, heldAssets }) => ({
        label: {
          en: `Premium ${premiumId}, divided between reseller and buyer`,
          ja: `上乗せ分${premiumId}（出品者とGPU利用者に配分）`,
        },
        after: amount(heldAssets, context.asset),
      })),
    ],
    preview: {
      refunds,
      totalAssets: totalOf(refunds),
      ...(premiums.length > 0 && {
        premiums: premiums.map(({ premiumId, heldAssets }) => ({ premiumId, heldAssets })),
      }),
    },
  });
}

export const REFUND = defineAction({
  group: "compute",
  name: "refund",
  title: { en: "Get the refund", ja: "返金を受け取る" },
  about: "have your refunds for missed hours paid, and the premiums of your resales",
  fields: {
    series: optional({ ...SERIES, about: "have the refunds of all holders of this series paid, which frees its bond" }),
  },
  isRepeatable: true,
  async plan(context, { series }): Promise<Plan> {
    const { provider, account } = context;
    const market = await bookOf(context);
    const all =
      series === undefined
        ? [...market.book.series.values()].flatMap(owedOf).filter(({ holder }) => holder === account)
        : owedOf(seriesOf(market, series.seriesId));
    const owed = all.filter(({ refundAssets }) => refundAssets > 0n);
    const due = [];
    for (const claim of owed.filter(({ isOver }) => isOver)) {
      const call = { ...(await refundCall(context, claim)), from: account };
      // For 90 days, a contract that holds a right has to ask for its refund itself.
      if (claim.holder === account || !((await answerOrRefusal(provider.call(call))) instanceof Refusal))
        due.push(claim);
    }
    const premiums = (series === undefined ? [...market.book.series.values()] : [seriesOf(market, series.seriesId)])
      .flatMap(premiumsOf)
      .filter(({ isOver, seller, buyer }) => isOver && (series !== undefined || [seller, buyer].includes(account)));
    demand(due.length + premiums.length > 0, "Compute_NoRefund", {
      en: `No refund is due: ${owed.length === 0 ? "nothing is owed for missed hours" : "a right is refunded once all its hours are settled"}. Check again after the next settlement.`,
      ja: "受け取れる返金はありません。返金は、すべての時間が精算された後に支払われます。次の精算後にもう一度確認してください。",
    });
    return await refundPlan(context, due, premiums);
  },
});

export const COLLECT = defineAction({
  group: "compute",
  name: "collect",
  title: { en: "Collect", ja: "受け取る" },
  about: "take your income, and payments that the token once refused",
  fields: { to: optional(receiverField("account that gets the refused payments, if yours is still frozen")) },
  isRepeatable: true,
  async plan(context, { to = context.account }): Promise<Plan> {
    const { contracts, deployment, account } = context;
    const { asset } = deployment.addresses;
    const keptAssets = await marketOf(context).keptAssets(account);
    // The leases pay only the account itself.
    const incomeAssets = to === account ? await contracts.leases.collectableAssets(account, asset) : 0n;
    demand(keptAssets + incomeAssets > 0n, "Compute_NothingHeld", {
      en: `Nothing waits for ${account}. Check that this is the account that bought or sold.`,
      ja: `${account}が受け取れるものはありません。売買に使ったアカウントか確認してください。`,
    });
    const calls = [];
    if (keptAssets > 0n) calls.push(await marketOf(context).collect.populateTransaction(to));
    if (incomeAssets > 0n) calls.push(await contracts.leases.collect.populateTransaction(asset));
    return await marketPlan(context, COLLECT.title, {
      calls,
      paidAssets: to === account ? -keptAssets - incomeAssets : 0n,
      effects: [
        { label: { en: "Refused payments", ja: "拒否された支払い" }, after: amount(keptAssets, context.asset) },
        leading({ label: { en: "Income", ja: "収入" }, after: amount(incomeAssets, context.asset) }),
        { label: RECEIVER.label, after: to },
      ],
      preview: { keptAssets, incomeAssets, to },
    });
  },
});

export const HOLDING_ACTIONS = [SPLIT, RESELL, TRANSFER, USE, ASSIGN, REFUND, COLLECT];
