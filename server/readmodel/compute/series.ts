import type { LotDetail } from "../../schemas/api.ts";
import type { Hosting, LotRecord, Series } from "../../schemas/compute/series.ts";
import { countryText } from "../../protocol/bytes.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { MAINTENANCE_REASONS } from "../../protocol/leasing/maintenance.ts";
import { horizonAt, nextHourAt, powerAssets } from "../../protocol/compute/sale.ts";
import { trial } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { lotsWith } from "../registry/lots.ts";
import { auctionsOf, type AuctionBook } from "./auctions.ts";
import { hostingsOf } from "./hosting.ts";
import type { Issued } from "./issued.ts";
import { committedFrom, largest, sellableAssetsOf, smallest, type MarketNow, type Status } from "./marketNow.ts";
import { recordsOf } from "./records.ts";

// Series: terms and notices from events, with the supply, the funds and the price that the contract has at the block.

/** What the events say about a series. */
export interface StoredSeries extends Issued {
  readonly lot: LotDetail;
  readonly lotRecord: LotRecord;
  readonly hosting: Hosting | null;
  readonly auction: AuctionBook | undefined;
  readonly maintenance: Series["maintenance"];
}

const WEEK_DAY_COUNT = 7;

export async function storedSeries(view: View, series: readonly Issued[]): Promise<StoredSeries[]> {
  const lots = await lotsOf(view, series);
  const records = await recordsOf(view, [...lots.keys()]);
  const auctions = await auctionsOf(view, series);
  const seriesIds = series.map(({ seriesId }) => seriesId);
  const hostings = await hostingsOf(view, seriesIds);
  const announced = eventSql("compute", "MaintenanceAnnounced", "e");
  const { rows } = await view.db.query<{ args: EventArgs<"compute", "MaintenanceAnnounced"> }>(
    `select e.args from events e where ${announced.is} and ${announced.text("seriesId")} = any($1)
     order by ${announced.text("fromAt")}::int8`,
    [seriesIds],
  );
  const windows = Map.groupBy(rows, ({ args }) => args.seriesId);
  return series.map((one) => ({
    ...one,
    lot: lots.get(one.terms.lotId)!,
    lotRecord: records.get(one.terms.lotId)!,
    hosting: hostings.get(one.seriesId) ?? null,
    auction: auctions.get(one.seriesId),
    maintenance: (windows.get(one.seriesId) ?? []).map(({ args: { fromAt, untilAt, reason } }) => ({
      fromAt,
      untilAt,
      reason: MAINTENANCE_REASONS[Number(reason)]!,
    })),
  }));
}

/** The lots of these series, by id. */
export async function lotsOf(view: View, series: readonly Issued[]): Promise<Map<string, LotDetail>> {
  const lots = await lotsWith(view, [...new Set(series.map(({ terms }) => terms.lotId))]);
  return new Map(lots.map((lot) => [lot.lotId, lot]));
}

export async function shownSeries(now: MarketNow, stored: StoredSeries): Promise<Series> {
  const { seriesId, terms, floor, lot, auction } = stored;
  const status = await now.market.statusOf(seriesId);
  const [sale, dayAssets] = await Promise.all([saleOf(now, stored, status), dayFloorOf(now, stored, status)]);
  const { supply, funds, doubtedAt = 0n }: Status & { readonly doubtedAt?: bigint } = status;
  return {
    seriesId,
    eventId: String(stored.eventId),
    issuedAt: String(stored.issuedAt),
    ...sale,
    lotId: terms.lotId,
    siteId: lot.siteId,
    seller: terms.seller,
    asset: terms.asset,
    firstDeviceIndex: Number(terms.firstDeviceIndex),
    gpuCount: Number(terms.gpuCount),
    fromAt: terms.fromAt,
    untilAt: terms.untilAt,
    endAt: String(status.endAt),
    settledUntilAt: String(status.settledUntilAt),
    doubtedAt: doubtedAt === 0n ? null : String(doubtedAt),
    grade: {
      modelId: terms.modelId,
      modelName: stored.modelName,
      country: countryText(terms.country),
      minEvidenceClass: Number(terms.minEvidenceClass),
      interconnect: INTERCONNECTS[Number(terms.interconnect)]!,
      gpuHourWh: String(status.gpuHourWh),
    },
    service: numbersOf(terms.service),
    pricing: {
      ...terms.pricing,
      postedAssets: String(status.postedAssets),
      targetBps: Number(terms.pricing.targetBps),
      stepBps: Number(terms.pricing.stepBps),
    },
    floor: { minAssets: floor.minAssets, centsPerMWh: floor.centsPerMWh.map(Number), dayAssets: String(dayAssets) },
    supply: {
      issuedUnits: Number(supply.issuedUnits),
      freeUnits: Number(supply.freeUnits),
      heldUnits: Number(supply.heldUnits),
      usedUnits: Number(supply.usedUnits),
      retiredUnits: Number(supply.retiredUnits),
      lapsedUnits: Number(supply.lapsedUnits),
    },
    funds: {
      escrowAssets: String(funds.escrowAssets),
      refundAssets: String(funds.refundAssets),
      bondAssets: String(funds.bondAssets),
      lockedAssets: String(status.lockedAssets),
      sellableAssets: sellableAssetsOf(now, stored, status)?.toString() ?? null,
    },
    auction:
      auction === undefined
        ? null
        : {
            ...auction,
            gpuCount: Number(terms.forward.gpuCount),
            closesAt: terms.forward.closesAt,
          },
    maintenance: stored.maintenance,
    lotRecord: stored.lotRecord,
    hosting: stored.hosting,
  };
}

type Sale = Pick<Series, "state" | "suspendedBy" | "spot">;

async function saleOf(now: MarketNow, series: Issued, status: Status): Promise<Sale> {
  const [{ market, nowAt }, { seriesId, terms }] = [now, series];
  const unsold = (state: Series["state"]): Sale => ({ state, suspendedBy: null, spot: null });
  const firstAt = largest(nextHourAt(nowAt), BigInt(terms.fromAt));
  if (status.isAuctionOpen) return unsold("Auction");
  if (status.settledUntilAt >= status.endAt) return unsold("Settled");
  if (firstAt >= status.endAt) return unsold("Ended");
  if (firstAt >= horizonAt(nowAt)) return unsold("Upcoming");
  const isCommitted = await committedFrom(now, series, firstAt);
  const hourCount = Number((smallest(status.endAt, horizonAt(nowAt)) - firstAt) / HOUR_SEC);
  const hourAt = firstAt + BigInt([...Array(hourCount).keys()].find((hour) => !isCommitted(hour)) ?? 0) * HOUR_SEC;
  const quote = await trial(market.quote(seriesId, hourAt, hourAt + HOUR_SEC));
  if (quote instanceof Refusal) return { state: "Suspended", suspendedBy: quote.code, spot: null };
  const { priceAssets, freeGpuCount } = quote;
  const spot = { hourAt: String(hourAt), priceAssets: String(priceAssets), freeGpuCount: Number(freeGpuCount) };
  return { state: "Selling", suspendedBy: null, spot };
}

async function dayFloorOf(now: MarketNow, { terms, floor, lot }: StoredSeries, status: Status): Promise<bigint> {
  const sumCents = floor.centsPerMWh.reduce((sum, cents) => sum + Number(cents), 0);
  const power = powerAssets(sumCents, floor.centsPerMWh.length, status.gpuHourWh, now.oneAssets);
  const pledged = lot.lienHolder === null ? 0n : (await weekIndexOf(now, terms.modelId)) / 2n;
  return largest(BigInt(floor.minAssets), power, pledged);
}

/** The mean index of the fixed days among the seven before today; 0 if none is fixed. */
async function weekIndexOf({ index, nowAt, oneAssets }: MarketNow, modelId: string): Promise<bigint> {
  const days = Array.from({ length: WEEK_DAY_COUNT }, (_, back) => (nowAt / DAY_SEC - BigInt(back + 1)) * DAY_SEC);
  const rates = await Promise.all(days.map((dayAt) => index.rateWad(modelId, dayAt)));
  const fixed = rates.map((rateWad) => (rateWad * oneAssets) / WAD).filter((assets) => assets !== 0n);
  return fixed.length === 0 ? 0n : fixed.reduce((sum, assets) => sum + assets) / BigInt(fixed.length);
}

function numbersOf<Key extends string>(texts: Record<Key, string>): Record<Key, number> {
  return Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Number(text)])) as Record<Key, number>;
}
