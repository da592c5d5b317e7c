import { openProviderChecks } from "../../base/providerChecks.ts";
import { isOlder } from "../../older/marks.ts";
import type { Match } from "../../schemas/compute/match.ts";
import type { ProviderCheck } from "../../schemas/compute/series.ts";
import { utcText } from "../../protocol/calendar.ts";
import { horizonAt, nextHourAt } from "../../protocol/compute/sale.ts";
import { isSignalled } from "../../protocol/compute/signals.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { demand } from "../../protocol/refusal.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { BlockRow, View } from "../../chain/events.ts";
import { createdAt } from "../facility/deals.ts";
import type { PageBefore } from "../pages.ts";
import { lotAt } from "../registry/lots.ts";
import type { Proofs } from "../telemetry/proofIndexes.ts";
import type { Tokens } from "../tokens.ts";
import type { InView } from "../views.ts";
import { allocationsBefore, shownAllocation, shownDetail } from "./allocations.ts";
import { bidsBefore } from "./auctions.ts";
import { curvesOf, forwardsOf, spotPricesBefore } from "./curves.ts";
import { hostingsOf, statedBastionOf } from "./hosting.ts";
import { daysBefore, hoursOf } from "./hours.ts";
import { incomeOf } from "./income.ts";
import { isModel, issuedBefore, issuedWith, type Issued, type SeriesFilter } from "./issued.ts";
import { listingsBefore, shownListing, type ListingFilter } from "./listings.ts";
import type { MarketNow } from "./marketNow.ts";
import { match } from "./matching/match.ts";
import { assetsOf, type Piece, type Request } from "./matching/offer.ts";
import { openSolver } from "./matching/solver.ts";
import { filedHoursBefore, openMeasuring } from "./measured.ts";
import { demandOf, ordersBefore } from "./orders.ts";
import { readPayments } from "./payments.ts";
import { refundsBefore, rightsBefore, shownRefund, shownRight } from "./rights.ts";
import { shownSeries, storedSeries } from "./series.ts";
import { MAX_STOCK_COUNT, offersOf, stocksOf, type SeriesOffer, type Wanted } from "./supply.ts";

export interface ComputeOptions {
  readonly view: InView;
  readonly chainId?: number;
  readonly addresses: Addresses;
  readonly tokens: Tokens;
  readonly proofs: Proofs;
  readonly contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts;
}

/** A request for hours. Without `fromAt` they begin with the next one. */
export type MatchRequest = Request & Omit<Wanted, "fromAt"> & { readonly fromAt?: bigint | undefined };

export type ComputeSources = ReturnType<typeof computeSources>;

type Page = PageBefore<bigint>;

/**
 * The queries on the compute market. An answer is undefined if its series, allocation, model, lot or facility does not exist. A
 * deployment without the market has empty lists, and refuses to match. The routes decide who may see what an account has.
 */
export function computeSources({ view, chainId, addresses, tokens, proofs, contractsAfter }: ComputeOptions) {
  const solver = openSolver();
  const measuring = openMeasuring(proofs);
  const checkProvider = openProviderChecks(chainId);

  const marketAt = async (head: BlockRow): Promise<MarketNow> => {
    const contracts = contractsAfter(head);
    const { decimalCount } = await tokens.factsOf(addresses.asset, head);
    const market = demandContract(contracts, "compute");
    return {
      market,
      index: contracts.computeIndex,
      power: contracts.power,
      isOlder: await isOlder("compute", market),
      nowAt: head.time,
      oneAssets: 10n ** BigInt(decimalCount),
    };
  };

  /** Reads items from the events, and then adds to each what only the contract knows. */
  const shown = async <Stored, Shown>(
    read: (now: View) => Promise<Stored[]>,
    show: (now: MarketNow, stored: Stored) => Promise<Shown>,
  ): Promise<Shown[]> => {
    const { head, stored } = await view(async (now) => ({ head: now.head, stored: await read(now) }));
    if (stored.length === 0) return [];
    const now = await marketAt(head);
    return await Promise.all(stored.map((one) => show(now, one)));
  };

  const ofSeries = <T>(seriesId: string, read: (now: View, series: Issued) => T | Promise<T>) =>
    view(async (now) => {
      const series = (await issuedWith(now, [seriesId])).get(seriesId);
      return series && (await read(now, series));
    });

  const filedHours = (allocationId: string, page: Page) =>
    view(async (now) => {
      const [allocation] = await allocationsBefore(now, { allocationId }, { limit: 1 });
      return allocation && { head: now.head, allocation, hours: await filedHoursBefore(now, allocation, page) };
    });

  const ofModel = <T>(model: string, read: (now: View) => Promise<T>) =>
    view(async (now) => ((await isModel(now, model)) ? await read(now) : undefined));

  return {
    seriesList: (page: Page, filter: SeriesFilter) =>
      shown(async (now) => await storedSeries(now, await issuedBefore(now, page, filter)), shownSeries),
    async series(seriesId: string) {
      const read = async (now: View) => await storedSeries(now, [...(await issuedWith(now, [seriesId])).values()]);
      return (await shown(read, shownSeries)).at(0);
    },
    async provider(seriesId: string): Promise<ProviderCheck | undefined> {
      const found = await ofSeries(seriesId, async (now, { terms }) => ({
        bastion: await statedBastionOf(now, seriesId),
        isAsked: isSignalled({ fromAt: BigInt(terms.fromAt), untilAt: BigInt(terms.untilAt) }, now.head.time),
      }));
      if (found === undefined) return undefined;
      if (found.bastion === undefined) return { state: "NotHosted" };
      return { state: found.isAsked ? await checkProvider(BigInt(seriesId), found.bastion) : "Unchecked" };
    },
    hours: (seriesId: string) => ofSeries(seriesId, hoursOf),
    days: (seriesId: string, page: Page) => ofSeries(seriesId, (now, series) => daysBefore(now, series, page)),

    /** The accounts that have to let the users of a series in: its seller, and its lot's present operator. */
    hostsOf: (seriesId: string) =>
      ofSeries(seriesId, async (now, { terms }) => [terms.seller, (await lotAt(now, BigInt(terms.lotId)))!.operator]),

    allocations: (whose: Parameters<typeof allocationsBefore>[1], page: Page) =>
      shown((now) => allocationsBefore(now, whose, page), shownAllocation),
    async allocation(allocationId: string) {
      const read = async (now: View) => {
        const found = await allocationsBefore(now, { allocationId }, { limit: 1 });
        const hostings = await hostingsOf(
          now,
          found.map(({ series }) => series.seriesId),
        );
        return found.map((one) => ({ ...one, hosting: hostings.get(one.series.seriesId) ?? null }));
      };
      return (await shown(read, shownDetail)).at(0);
    },
    async allocationHours(allocationId: string, page: Page) {
      const found = await filedHours(allocationId, page);
      return found && (await measuring.hoursOf(await marketAt(found.head), found.allocation, found.hours));
    },
    async hourProof(allocationId: string, hourAt: bigint) {
      const { allocation, hours: [hour] = [] } =
        (await filedHours(allocationId, { limit: 1, before: hourAt + 1n })) ?? {};
      return hour?.hourAt === hourAt ? await measuring.proofOf(allocation!, hour) : undefined;
    },
    rights: (holder: string, page: Page) => shown((now) => rightsBefore(now, holder, page), shownRight),
    refunds: (holder: string, page: Page) => shown((now) => refundsBefore(now, holder, page), shownRefund),
    payments: (account: string, page: Page) => view((now) => readPayments(now, account, page)),
    orders: (buyer: string, page: Page) => view((now) => ordersBefore(now, buyer, page)),
    bids: (buyer: string, page: Page) => view((now) => bidsBefore(now, buyer, page)),
    listings: (page: Page, filter: ListingFilter) => shown((now) => listingsBefore(now, page, filter), shownListing),

    spotPrices: (model: string, stepSec: bigint, page: Page) =>
      ofModel(model, (now) => spotPricesBefore(now, model, stepSec, page)),
    forwards: (model: string) => ofModel(model, (now) => forwardsOf(now, model)),

    async curves(model: string, hourAt?: bigint) {
      const stored = await ofModel(model, async (now) => {
        const wanted = { model, hourCount: 1, fromAt: firstHourOf(now.head, hourAt, 1) };
        const { stocks } = await stocksOf(now, wanted);
        const seriesIds = stocks.map(({ seriesId }) => seriesId);
        return { head: now.head, wanted, stocks, orders: await demandOf(now, seriesIds, wanted.fromAt) };
      });
      if (stored === undefined) return undefined;
      const { head, wanted, stocks, orders } = stored;
      if (stocks.length === 0) return [];
      return curvesOf(wanted.fromAt, await offersOf(await marketAt(head), stocks, wanted), orders);
    },

    async match(request: MatchRequest): Promise<Match | undefined> {
      demandContract(addresses, "compute");
      const stored = await ofModel(request.model, async (now) => {
        const wanted = { ...request, fromAt: firstHourOf(now.head, request.fromAt, request.hourCount) };
        return { head: now.head, wanted, ...(await stocksOf(now, wanted)) };
      });
      if (stored === undefined) return undefined;
      const { head, wanted, stocks, silentSeriesCount } = stored;
      const offers = await offersOf(await marketAt(head), stocks, wanted);
      const { pieces = [], method, isOptimal, mostGpuCount } = await match(offers, request, solver);
      return {
        fromAt: String(wanted.fromAt),
        untilAt: String(wanted.fromAt + BigInt(request.hourCount) * HOUR_SEC),
        isMatched: pieces.length > 0,
        totalAssets: String(assetsOf(pieces)),
        method,
        isOptimal: isOptimal && stocks.length < MAX_STOCK_COUNT,
        seriesCount: offers.length,
        mostGpuCount,
        purchases: pieces.toSorted((a, b) => a.from - b.from).map((piece) => purchaseOf(piece, wanted.fromAt)),
        silentSeriesCount,
        hostGpuCounts: [...new Set(offers.map(({ hostGpuCount }) => hostGpuCount))]
          .filter((gpuCount) => gpuCount > 1)
          .sort((a, b) => a - b),
      };
    },

    lotIncome: (lotId: bigint) => view(async (now) => (await lotAt(now, lotId)) && (await incomeOf(now, { lotId }))),
    facilityIncome: (address: string) =>
      view(async (now) => {
        const created = await createdAt(now, address);
        return created && (await incomeOf(now, { payee: address, asset: created.settings.asset }));
      }),
  };
}

/** The first of so many hours, by default the next one. Refuses hours that are not sold on the spot. */
function firstHourOf({ time }: BlockRow, askedAt: bigint | undefined, hourCount: number): bigint {
  const [earliestAt, latestAt] = [nextHourAt(time), horizonAt(time)];
  const fromAt = askedAt ?? earliestAt;
  const isSold = fromAt % HOUR_SEC === 0n && fromAt >= earliestAt && fromAt + BigInt(hourCount) * HOUR_SEC <= latestAt;
  demand(isSold, "Match_BadHours", {
    fromAt,
    hourCount,
    remedy: `ask for whole hours between ${utcText(earliestAt)} and ${utcText(latestAt)}; later ones are sold by auction`,
  });
  return fromAt;
}

function purchaseOf(piece: Piece<SeriesOffer>, firstAt: bigint): Match["purchases"][number] {
  const { offer, from, until, gpuCount } = piece;
  return {
    seriesId: offer.seriesId,
    fromAt: String(firstAt + BigInt(from) * HOUR_SEC),
    untilAt: String(firstAt + BigInt(until) * HOUR_SEC),
    gpuCount,
    maxPriceAssets: String(offer.priceOf(from, until)),
    lotId: offer.lotId,
    siteId: offer.siteId,
    country: offer.country,
    assets: String(assetsOf([piece])),
    lotRecord: offer.lotRecord,
    hostGpuCount: offer.hostGpuCount,
    hasBastion: offer.hasBastion,
  };
}
