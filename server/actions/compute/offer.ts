import { toUtf8String } from "ethers";

import { max, min } from "../../protocol/bigints.ts";
import { seriesName, type Floor, type SeriesTerms } from "../../protocol/compute/book.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { bondFor } from "../../protocol/compute/sale.ts";
import { printable } from "../../protocol/printable.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC, formatAssets } from "../../protocol/units.ts";
import { defineAction, type ActionContext, type Effect, type Field, type Input, type Plan } from "../action.ts";
import { optional } from "../fields.ts";
import { amount, figureText, percent, time, type Text } from "../figures.ts";
import { countField, hourField, lengthIn, period } from "../quantities.ts";
import { folded, leading } from "../ranks.ts";
import { marketOf } from "./book.ts";
import {
  assetsField,
  gpusField,
  idField,
  percentIn,
  placeField,
  powerPricesIn,
  priceField,
  priceIn,
} from "./fields.ts";
import { HOSTING, hostingEffects, hostingOf } from "./hosting.ts";
import { hourPrice, LABELS, marketPlan } from "./plan.ts";

// The operator of a lot issues a series.

/** A term that is a part of a whole: the range that the contract takes, and the default in per cent. */
function part(label: Text, about: string, leastBps: bigint, mostBps: bigint, byDefault: string) {
  const read = (text: string) => percentIn(text, leastBps, mostBps);
  return { kind: "percent", label, about, leastBps, mostBps, byDefault, read };
}

function length(label: Text, about: string, byDefault: string): Field<bigint> {
  return { kind: "length", label, about, byDefault, read: lengthIn };
}

export const PARTS = {
  availability: part(
    { en: "Availability promised", ja: "保証稼働率" },
    "a day below this is penalised",
    0n,
    10_000n,
    "99",
  ),
  flexibility: part(
    { en: "May be curtailed", ja: "需要抑制（下げDR）の上限" },
    "part of a day's GPU time that may be curtailed",
    0n,
    5_000n,
    "0",
  ),
  refundCap: part(
    { en: "Refund, at most", ja: "返金上限" },
    "largest refund, as a part of the price paid",
    10_000n,
    20_000n,
    "150",
  ),
  penalty: part(LABELS.penalty, "penalty, as a part of the price paid", 0n, 10_000n, "10"),
  target: part(
    { en: "Target utilization", ja: "目標使用率" },
    "utilization toward which the price moves",
    1n,
    9_999n,
    "80",
  ),
  step: part(
    { en: "Largest price step per hour", ja: "1時間あたりの最大変動幅" },
    "largest move of the price in an hour",
    0n,
    500n,
    "2",
  ),
};

export const LEAST_PRICE = { en: "Least price per GPU-hour", ja: "GPU時間あたりの最低価格" };
export const SELLERS_BOND = { en: "Seller's bond", ja: "売り手の保証金" };
export const POWER_PRICE = optional({
  kind: "dollars",
  label: { en: "Power price", ja: "電力価格" },
  about: "power price of the site for a MWh: one, or 24 by UTC hour",
  read: powerPricesIn,
});

const FIELDS = {
  lot: idField({ en: "Lot", ja: "ロット" }, "id of the lot"),
  from: hourField({ en: "First day (UTC)", ja: "初日（UTC）" }, "first UTC day, such as 2027-01-04 or tomorrow", "day"),
  days: { ...countField({ en: "Days", ja: "日数" }, "number of days, at most 31", 1, 31), suggested: "30" },
  price: priceField(
    { en: "Start price per GPU-hour", ja: "GPU時間あたりの開始価格" },
    "price of one GPU-hour at the start",
  ),
  floor: optional(priceField(LEAST_PRICE, "least price of one GPU-hour; default: half of --price")),
  cap: optional(priceField({ en: "Cap", ja: "上限価格" }, "highest price of one GPU-hour; default: twice --price")),
  powerPrice: { ...POWER_PRICE, suggested: "80" },
  gpus: optional(gpusField("number of GPUs; default: all from the first GPU on")),
  firstDevice: {
    ...countField({ en: "First GPU", ja: "最初のGPU" }, "index of the first GPU", 0, 2 ** 32 - 1, "index"),
    byDefault: "0",
  },
  evidence: optional(
    countField(
      { en: "Evidence class", ja: "検証レベル" },
      "lowest evidence class that you promise; default: the lot's",
      1,
      4,
      "class",
    ),
  ),
  interconnect: { ...placeField({ en: "Interconnect", ja: "インターコネクト" }, INTERCONNECTS), byDefault: "Ethernet" },
  ...PARTS,
  notice: length(
    { en: "Notice to take hours back", ja: "回収の予告期間" },
    "notice before sold hours are taken back",
    "24h",
  ),
  maintenanceWindows: {
    ...countField({ en: "Maintenance windows", ja: "メンテナンスの回数" }, "number of windows of maintenance", 0, 72),
    byDefault: "1",
  },
  maintenanceLength: length(
    { en: "Length of each window", ja: "1回あたりの時間" },
    "longest window of maintenance",
    "4h",
  ),
  auctionGpus: optional(
    gpusField("GPUs that are auctioned for the whole window", { en: "GPUs to auction", ja: "オークションに出すGPU数" }),
  ),
  auctionCloses: optional(
    hourField({ en: "End of the bidding", ja: "入札の締切" }, "end of the bidding; default: a day before the window"),
  ),
  bond: optional(assetsField(SELLERS_BOND, "first bond; default: what the auction needs")),
  ...HOSTING,
};

export type Offer = Input<typeof FIELDS>;

/** The floor and the cap that go with a start price. */
export function limitsFor(startAssets: bigint) {
  return { floor: (startAssets + 1n) / 2n, cap: 2n * startAssets };
}

/** The bond for an auction at the cap. Spot hours need none. */
export function bondOf(offer: Offer): bigint {
  const { days, price, cap = limitsFor(price).cap, auctionGpus = 0n } = offer;
  const soldAssets = auctionGpus * days * 24n * cap;
  return bondFor(soldAssets, { refundCapBps: Number(offer.refundCap), penaltyBps: Number(offer.penalty) });
}

export function powerEffect({ centsPerMWh }: Floor): Effect {
  const [least, most] = [min, max].map((pick) =>
    figureText(
      amount(
        centsPerMWh.reduce((a, b) => pick(a, b)),
        { symbol: "", decimalCount: 2 },
      ),
    ),
  );
  return { label: POWER_PRICE.label, after: { en: `${least} – ${most} USD/MWh`, ja: `${least}〜${most} USD/MWh` } };
}

const UNBOUND_BUYER = {
  en: "A spot booking does not bind its buyer, who can leave at any time and pays only for the hours begun and one more. If the buyer complains, you do not get that fee.",
  ja: "スポットの予約はGPU利用者を拘束しません。GPU利用者はいつでも停止でき、支払うのは開始済みの時間と、さらに1時間分だけです。苦情付きの停止では、この手数料は受け取れません。",
};

export const OFFER = defineAction({
  group: "compute",
  name: "offer",
  title: { en: "Offer these hours", ja: "このGPU時間を販売に出す" },
  about: "issue a series: GPUs of your lot for whole days; its terms never change",
  fields: FIELDS,
  async plan(context, offer): Promise<Plan> {
    const market = marketOf(context);
    const terms = await termsOf(context, offer);
    const { lotId, fromAt, untilAt, gpuCount, service, pricing, forward } = terms;
    const floor = {
      minAssets: offer.floor ?? limitsFor(offer.price).floor,
      centsPerMWh: [...(offer.powerPrice ?? powerPricesIn("0"))],
    };
    const hosting = hostingOf(offer);
    const neededAssets = bondOf(offer);
    const bondAssets = offer.bond ?? neededAssets;
    // The market checks this after it has taken the bond, so a trial without an allowance would not find it.
    demand(bondAssets >= neededAssets, "Compute_BondShort", { bondAssets, neededAssets });
    const seriesId = await market.seriesIdOf(terms);
    const country = toUtf8String(terms.country);
    const interconnect = INTERCONNECTS[Number(terms.interconnect)]!;
    const auction = `${forward.gpuCount} GPU · ${figureText(time(forward.closesAt))}`;
    return await marketPlan(context, OFFER.title, {
      calls: [
        hosting === undefined
          ? await market.issue.populateTransaction(terms, floor, bondAssets)
          : await market.issueHosted.populateTransaction(terms, floor, bondAssets, hosting),
      ],
      paidAssets: bondAssets,
      effects: [
        {
          label: period(terms),
          after: {
            en: `${gpuCount} GPU · lot ${lotId}, ${country}`,
            ja: `${gpuCount} GPU · ロット${lotId}・${country}`,
          },
        },
        ...(forward.gpuCount === 0n ? [] : [{ label: { en: "Auction", ja: "オークション" }, after: auction }]),
        leading({ label: FIELDS.price.label, after: hourPrice(context, pricing.startAssets) }),
        { label: LEAST_PRICE, after: hourPrice(context, floor.minAssets) },
        { label: FIELDS.cap.label, after: hourPrice(context, pricing.capAssets) },
        powerEffect(floor),
        ...folded(
          { label: FIELDS.firstDevice.label, after: String(terms.firstDeviceIndex) },
          { label: FIELDS.evidence.label, after: String(terms.minEvidenceClass) },
          { label: FIELDS.interconnect.label, after: interconnect },
          ...Object.entries(PARTS).map(([name, { label }]) => ({
            label,
            after: percent(offer[name as keyof typeof PARTS]),
          })),
          { label: FIELDS.notice.label, after: `${service.noticeSec / HOUR_SEC} h` },
          {
            label: FIELDS.maintenanceWindows.label,
            after: `${service.maintenanceCount} × ${service.maintenanceSec / HOUR_SEC} h`,
          },
        ),
        leading({ label: SELLERS_BOND, after: amount(bondAssets, context.asset) }),
        ...(hosting === undefined ? [] : hostingEffects(hosting)),
      ],
      warnings: [
        UNBOUND_BUYER,
        {
          en: "The bond pays damages for hours that you do not deliver. You can withdraw the part that no sale needs.",
          ja: "提供できなかったGPU時間の補償は保証金から支払われます。販売に不要な分は引き出せます。",
        },
        {
          en: "If the lot's attestation is withdrawn, even briefly, anyone can void a window that is running or near. Its buyers are refunded, an auction's with damages.",
          ja: "ロットの証明が一時的にでも取り消されると、提供中または開始間近のシリーズを誰でも無効にできます。GPU利用者には返金され、オークション分には補償も支払われます。",
        },
        {
          en: "No lease can be opened over these hours while the series has them.",
          ja: "シリーズが対象とする時間帯には、リースを開始できません。",
        },
      ],
      preview: {
        lotId,
        model: printable((await context.contracts.registry.models(terms.modelId)).name),
        country,
        evidenceClass: terms.minEvidenceClass,
        interconnect,
        firstDevice: terms.firstDeviceIndex,
        gpuCount,
        fromAt,
        untilAt,
        startPriceAssets: pricing.startAssets,
        floorAssets: floor.minAssets,
        capAssets: pricing.capAssets,
        targetBps: pricing.targetBps,
        stepBps: pricing.stepBps,
        ...service,
        auctionGpuCount: forward.gpuCount,
        auctionClosesAt: forward.gpuCount === 0n ? null : forward.closesAt,
        bondAssets,
        hosting,
      },
      outcome: () => ({ series: seriesName(seriesId), seriesId }),
    });
  },
});

async function termsOf({ contracts, deployment, account, asset }: ActionContext, offer: Offer): Promise<SeriesTerms> {
  const { lot: lotId, from: fromAt, firstDevice: firstDeviceIndex, auctionGpus = 0n } = offer;
  const { registry } = contracts;
  demand(fromAt % DAY_SEC === 0n, "Config_NoDay", {
    en: "A series begins at midnight UTC. Give --from a day, such as today or 2027-01-04.",
    ja: "シリーズはUTCの0時に始まります。日付を入力してください。",
  });
  demand(auctionGpus > 0n || offer.auctionCloses === undefined, "Config_NoAuction", {
    en: "--auction-closes needs --auction-gpus.",
    ja: "入札の締切には、オークションに出すGPU数が必要です。",
  });
  const lot = await registry.lot(lotId);
  return {
    lotId,
    seller: account,
    firstDeviceIndex,
    gpuCount: offer.gpus ?? min(max(lot.gpuCount - firstDeviceIndex, 0n), 0xffffn),
    fromAt,
    untilAt: fromAt + offer.days * DAY_SEC,
    country: await registry.country(lotId),
    minEvidenceClass: offer.evidence ?? max(await registry.evidenceClass(lotId), 1n),
    interconnect: offer.interconnect,
    modelId: lot.modelId,
    asset: deployment.addresses.asset,
    service: {
      availabilityBps: offer.availability,
      flexibilityBps: offer.flexibility,
      refundCapBps: offer.refundCap,
      penaltyBps: offer.penalty,
      noticeSec: offer.notice,
      maintenanceCount: offer.maintenanceWindows,
      maintenanceSec: offer.maintenanceLength,
    },
    pricing: {
      startAssets: offer.price,
      capAssets: offer.cap ?? priceIn(formatAssets(limitsFor(offer.price).cap, asset.decimalCount), asset),
      targetBps: offer.target,
      stepBps: offer.step,
    },
    forward: { gpuCount: auctionGpus, closesAt: auctionGpus === 0n ? 0n : (offer.auctionCloses ?? fromAt - DAY_SEC) },
  };
}
