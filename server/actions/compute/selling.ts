import { ZeroAddress } from "ethers";

import { lacksPremiums } from "../../older/marks.ts";
import { max, min } from "../../protocol/bigints.ts";
import { claimsOf, hoursOf, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { MAINTENANCE_REASONS, type MaintenanceReason } from "../../protocol/leasing/maintenance.ts";
import { demand } from "../../protocol/refusal.ts";
import { BPS, HOUR_SEC, formatAssets } from "../../protocol/units.ts";
import { defineAction, type ActionContext, type Plan } from "../action.ts";
import { optional, orAll } from "../fields.ts";
import { amount, change, figureText, time, type Text } from "../figures.ts";
import { hourField, period } from "../quantities.ts";
import { leading } from "../ranks.ts";
import { reportingWarnings } from "../operator/reportingCovenant.ts";
import { bookOf, hasHandOver, headOf, marketOf, seriesOf, type SeriesFacts } from "./book.ts";
import { assetsField, placeField, priceField, SERIES, SPAN, spanOf } from "./fields.ts";
import { LEAST_PRICE, OFFER, POWER_PRICE, powerEffect, SELLERS_BOND } from "./offer.ts";
import { hourPrice, LABELS, marketPlan } from "./plan.ts";

// What a seller can change of a series.

export const BOND_TITLES = {
  add: { en: "Add to the bond", ja: "保証金を追加" },
  withdraw: { en: "Withdraw from the bond", ja: "保証金を引き出す" },
};

export const REASON_NAMES: Readonly<Record<MaintenanceReason, Text>> = {
  Firmware: { en: "Firmware", ja: "ファームウェア" },
  Hardware: { en: "Hardware", ja: "ハードウェア" },
  Network: { en: "Network", ja: "ネットワーク" },
  Power: { en: "Power", ja: "電源" },
  Cooling: { en: "Cooling", ja: "冷却" },
  Other: { en: "Other", ja: "その他" },
};

export const FLOOR = defineAction({
  group: "compute",
  name: "floor",
  title: { en: "Set the floor", ja: "下限価格を設定" },
  about: "set the least price and the power prices of your series",
  fields: {
    series: SERIES,
    price: optional(priceField(LEAST_PRICE, "least price of one GPU-hour")),
    powerPrice: POWER_PRICE,
  },
  async plan(context, { series, price, powerPrice }): Promise<Plan> {
    demand(price !== undefined || powerPrice !== undefined, "Config_NoFloor", {
      en: "Say what to change with --price, --power-price or both.",
      ja: "最低価格か電力価格を入力してください。",
    });
    const { minAssets: oldFloorAssets, centsPerMWh } = series.floor;
    const floor = { minAssets: price ?? oldFloorAssets, centsPerMWh: [...(powerPrice ?? centsPerMWh)] };
    const powerPrices = floor.centsPerMWh.map((cents) => formatAssets(cents, 2));
    return await marketPlan(context, FLOOR.title, {
      calls: [await marketOf(context).setFloor.populateTransaction(series.seriesId, floor)],
      effects: [
        { label: LEAST_PRICE, before: hourPrice(context, oldFloorAssets), after: hourPrice(context, floor.minAssets) },
        powerEffect(floor),
      ],
      warnings: [
        {
          en: "Standing orders are not filled for an hour after this.",
          ja: "設定後の1時間は、指値注文が約定しません。",
        },
      ],
      preview: { ...headOf(series), oldFloorAssets, floorAssets: floor.minAssets, powerPrices },
    });
  },
});

export const BOND = defineAction({
  group: "compute",
  name: "bond",
  title: SELLERS_BOND,
  about: "add to the bond of your series, or withdraw what is free",
  fields: {
    series: SERIES,
    add: optional(assetsField(BOND_TITLES.add, "amount to add")),
    withdraw: optional(orAll(assetsField(BOND_TITLES.withdraw, "amount to withdraw, or all"))),
  },
  async plan(context, { series, add, withdraw }) {
    demand((add === undefined) !== (withdraw === undefined), "Config_NoAmount", {
      en: "Say what to do with either --add or --withdraw.",
      ja: "追加額と引き出し額のどちらか一方を入力してください。",
    });
    const market = marketOf(context);
    const { funds, lockedAssets } = await market.statusOf(series.seriesId);
    const { bondAssets } = funds;
    const freeAssets = max(bondAssets - lockedAssets, 0n);
    const gotAssets = withdraw === "all" ? freeAssets : (withdraw ?? 0n);
    const facts = { bondAssets, neededAssets: lockedAssets + gotAssets, freeAssets };
    demand(add !== undefined || (gotAssets > 0n && gotAssets <= freeAssets), "Compute_BondShort", facts);
    const paidAssets = add ?? -gotAssets;
    const call =
      add === undefined
        ? market.withdrawBond.populateTransaction(series.seriesId, gotAssets, context.account)
        : market.postBond.populateTransaction(series.seriesId, add);
    const moved = add === undefined ? { gotAssets } : { paidAssets };
    return await marketPlan(context, add === undefined ? BOND_TITLES.withdraw : BOND_TITLES.add, {
      calls: [await call],
      paidAssets,
      effects: [{ label: SELLERS_BOND, ...change(bondAssets, paidAssets, context.asset) }],
      preview: { ...headOf(series), lockedAssets, ...moved, bondAssets: bondAssets + paidAssets },
    });
  },
});

export const MAINTENANCE = defineAction({
  group: "compute",
  name: "maintenance",
  title: { en: "Announce maintenance", ja: "メンテナンスを予告" },
  about: "announce maintenance, at least a day ahead",
  fields: {
    series: SERIES,
    ...SPAN,
    reason: { ...placeField({ en: "Reason", ja: "理由" }, MAINTENANCE_REASONS), suggested: "Firmware" },
  },
  async plan(context, { series, reason: place, ...hours }): Promise<Plan> {
    const span = await spanOf(context, hours);
    const reason = MAINTENANCE_REASONS[Number(place)]!;
    return await marketPlan(context, MAINTENANCE.title, {
      calls: [await marketOf(context).announce.populateTransaction(series.seriesId, span.fromAt, span.untilAt, place)],
      effects: [{ label: period(span), after: REASON_NAMES[reason] }],
      warnings: await reportingWarnings(context, BigInt(series.lotId)),
      preview: { ...headOf(series), ...span, reason, leftWindowCount: series.leftWindowCount - 1n },
    });
  },
});

/** What a reclaim pays the holder of the lot's lien: the fall of the index on the auction's hours. */
async function reclaimFeeOf(context: ActionContext, { seriesId, lotId }: SeriesFacts, endAt: bigint): Promise<bigint> {
  const market = marketOf(context);
  if ((await context.contracts.registry.lienHolder(lotId)) === ZeroAddress || (await lacksPremiums(market))) return 0n;
  const fallAssets = await market.fallAssets(seriesId);
  if (fallAssets === 0n) return 0n;
  const taken = takenFrom(seriesOf(await bookOf(context), seriesId), endAt);
  return taken.reduce((sum, { units, isAuctioned }) => (isAuctioned ? sum + units * fallAssets : sum), 0n);
}

/** The GPU-hours that each holder loses if a series ends at a time. */
function takenFrom(series: Series, endAt: bigint) {
  return claimsOf(series).map(({ rightId, gpuCount }) => {
    const { fromAt, untilAt, priceAssets } = hoursOf(series, rightId);
    const units = (gpuCount * max(min(untilAt, series.endAt) - max(fromAt, endAt), 0n)) / HOUR_SEC;
    return { units, priceAssets, isAuctioned: rightOf(rightId).priceAssets === 0n };
  });
}

/** Takes back all hours from `endAt` on, of which so many GPU-hours are sold. */
export async function takeBackPlan(context: ActionContext, series: SeriesFacts, endAt: bigint, soldUnits: bigint) {
  const feeAssets = await reclaimFeeOf(context, series, endAt);
  const fee = figureText(amount(feeAssets, context.asset));
  const fallen = {
    en: `The lot is pledged and the index has fallen, so you pay ${fee} to the holder of its lien.`,
    ja: `ロットは担保に入っており、指数が下落しているため、担保権者に${fee}を支払います。`,
  };
  return await marketPlan(context, RECLAIM.title, {
    paidAssets: feeAssets,
    calls: [await marketOf(context).reclaim.populateTransaction(series.seriesId, endAt)],
    effects: [
      { label: LABELS.end, before: time(series.endAt), after: time(endAt) },
      { label: { en: "GPU-hours that are sold", ja: "販売済みのGPU時間" }, before: String(soldUnits), after: "0" },
    ],
    warnings: [
      {
        en: "This cannot be undone. Buyers get their price back. Where your bond covers the hours, it pays what last week's index is above that.",
        ja: "この操作は取り消せません。GPU利用者には支払価格が返金されます。保証金の対象となる時間では、先週の指数が価格を上回った分を保証金から支払います。",
      },
      ...(feeAssets > 0n ? [fallen] : []),
    ],
  });
}

export const RECLAIM = defineAction({
  group: "compute",
  name: "reclaim",
  title: { en: "Take these hours back", ja: "このGPU時間を回収" },
  about: "take back all hours from a time on; sold ones are refunded",
  fields: {
    series: SERIES,
    from: hourField({ en: "Take back all hours from", ja: "回収を始める時刻" }, "first hour that is taken back"),
  },
  async plan(context, { series, from: endAt }): Promise<Plan> {
    const sold = seriesOf(await bookOf(context), series.seriesId);
    const bondsSpot = !(await hasHandOver(context));
    let [soldGpuHourCount, refundAssets, bondedAssets] = [0n, 0n, 0n];
    for (const { units, priceAssets, isAuctioned } of takenFrom(sold, endAt)) {
      soldGpuHourCount += units;
      refundAssets += units * priceAssets;
      if (bondsSpot || isAuctioned) bondedAssets += units * priceAssets;
    }
    // The bond pays what last week's index is above an auction's price, up to the cap. Older markets do so for all hours.
    const mostFromBondAssets = (bondedAssets * (sold.terms.service.refundCapBps - BPS)) / BPS;
    const plan = await takeBackPlan(context, series, endAt, soldGpuHourCount);
    return {
      ...plan,
      effects: [
        ...plan.effects,
        leading({ label: { en: "To be refunded", ja: "返金対象" }, after: amount(refundAssets, context.asset) }),
        {
          label: { en: "From the bond, at most", ja: "保証金からの上限" },
          after: amount(mostFromBondAssets, context.asset),
        },
      ],
      preview: { ...headOf(series), endAt, soldGpuHourCount, refundAssets, mostFromBondAssets },
    };
  },
});

export const SELLING_ACTIONS = [OFFER, FLOOR, BOND, MAINTENANCE, RECLAIM];
