import { MaxUint256 } from "ethers";

import { max, min, minus } from "../../protocol/bigints.ts";
import { claimsOf, hoursOf, type Series } from "../../protocol/compute/book.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC, WAD } from "../../protocol/units.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { amount, figureText, type Text } from "../figures.ts";
import { bookOf } from "./book.ts";

// Sold hours bind a lessee who buys their lot, until a notice has run out (docs/rules/compute.md#limits).

const UNCOUNTED = {
  en: "The sold hours could not be read from the node, so the amount at risk is not known.",
  ja: "販売済みのGPU時間をノードから取得できなかったため、失うおそれのある金額は不明です。",
};

/** The sales that a notice given now would not reach. An open auction counts as sold at its lowest bid. */
function boundSalesOf(series: Series, nowAt: bigint) {
  const { terms, bids } = series;
  const sales = claimsOf(series).map(({ rightId, gpuCount }) => ({ ...hoursOf(series, rightId), gpuCount }));
  if (series.isAuctionOpen && bids.length > 0) {
    const bidCount = bids.reduce((sum, bid) => sum + bid.gpuCount, 0n);
    const gpuCount = min(bidCount, terms.forward.gpuCount);
    const priceAssets = bids.map((bid) => bid.priceAssets).reduce((lowest, price) => min(lowest, price));
    sales.push({ ...hoursOf(series, series.seriesId), gpuCount, priceAssets });
  }
  const freeAt = min(series.endAt, nextHourAt(nowAt + terms.service.noticeSec));
  return sales.map(({ fromAt, untilAt, gpuCount, priceAssets }) => ({
    units: (gpuCount * minus(min(untilAt, freeAt), max(fromAt, nextHourAt(nowAt)))) / HOUR_SEC,
    priceAssets,
  }));
}

/** Tells a lot's buyer how many hours it must deliver, and how far their price is below the index. */
export async function boundHoursWarnings(context: ActionContext, lotId: bigint): Promise<Text[]> {
  const { compute, computeIndex } = context.contracts;
  if (compute === undefined) return [];
  const nowAt = await chainTimeAt(context);
  if (!((await answerOrRefusal(compute.requireUnissued(lotId, nowAt, MaxUint256))) instanceof Refusal)) return [];
  const offered = {
    en: `The operator has offered GPU-hours of lot ${lotId}, and can sell more until it hands the lot over. Sold hours bind you at their price, however low, for a notice of up to 30 days. Check them with: rackbond compute list`,
    ja: `GPU事業者はロット${lotId}のGPU時間を出品しており、引き渡しまでは追加で販売できます。販売済みの分は、価格が低くても最長30日の予告期間中は引き継がれます。rackbond compute list で確認してください。`,
  };
  // A node may refuse to search so many blocks. That must not stop a purchase, because its option has a deadline.
  const market = await bookOf(context).catch(() => undefined);
  if (market === undefined) return [offered, UNCOUNTED];
  const own = [...market.book.series.values()].filter(({ terms }) => terms.lotId === lotId);
  const sales = own.flatMap((series) => boundSalesOf(series, nowAt));
  const units = sales.reduce((sum, sale) => sum + sale.units, 0n);
  if (units === 0n) return [offered];

  const { newestWad } = await computeIndex.newest(own[0]!.terms.modelId);
  const indexAssets = (newestWad * 10n ** BigInt(context.asset.decimalCount)) / WAD;
  const soldAssets = sales.reduce((sum, sale) => sum + sale.units * sale.priceAssets, 0n);
  const riskAssets = sales.reduce((sum, sale) => sum + sale.units * minus(indexAssets, sale.priceAssets), 0n);
  const [sold, index, risk] = [soldAssets, indexAssets, riskAssets].map((assets) =>
    figureText(amount(assets, context.asset)),
  );
  const worth =
    indexAssets === 0n
      ? {
          en: "The model has no index, so compare that with what you could earn.",
          ja: "このモデルには指数がないため、ご自身で見込める収入と比べてください。",
        }
      : {
          en: `At the latest index of ${index} per GPU-hour, the amount at risk is ${risk}.`,
          ja: `直近の指数（1 GPU時間あたり${index}）で計算すると、失うおそれのある金額は${risk}です。`,
        };
  const count = units.toLocaleString("en-US");
  return [
    offered,
    {
      en: `GPU-hours that are sold or bid for, and that a notice given now would not reach: ${count}, for ${sold} in all. ${worth.en}`,
      ja: `販売済みまたは入札済みで、今予告しても回収できない分は${count} GPU時間（合計${sold}）です。${worth.ja}`,
    },
  ];
}
