import { toUtf8String } from "ethers";

import { plainText } from "../../exit/reasons.ts";
import { Failure } from "../../base/failure.ts";
import { owedOf } from "../../model/compute/claims.ts";
import { min } from "../../model/waterfall.ts";
import { hoursOf, rightName, seriesName, type Allocation, type Series } from "../../protocol/compute/book.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { authorizedLine, sshKeyOf } from "./accessKeys.ts";
import { headOf, modelNamed, seriesNamed, seriesOf, type MarketContext } from "./context.ts";

// What the verbs show that only read.

export async function list(
  context: MarketContext,
  options: { readonly model?: string; readonly all?: boolean },
): Promise<object> {
  const { book, market, nextAt } = context;
  const modelId = options.model === undefined ? undefined : modelNamed(context, options.model);
  const isOfModel = ({ terms }: Series) => modelId === undefined || terms.modelId === modelId;
  const chosen = [...book.series.values()].filter(
    (one) => isOfModel(one) && (options.all === true || one.endAt > nextAt),
  );
  const series = await Promise.all(
    chosen.map(async (one) => {
      const { terms, endAt } = one;
      const { postedAssets, isBacked, isAuctionOpen } = await market.statusOf(one.seriesId);
      const onSale = isAuctionOpen ? "auction" : "spot";
      return {
        ...headOf(context, one),
        lotId: terms.lotId,
        country: toUtf8String(terms.country),
        evidenceClass: terms.minEvidenceClass,
        interconnect: INTERCONNECTS[Number(terms.interconnect)],
        gpuCount: terms.gpuCount,
        fromAt: terms.fromAt,
        untilAt: endAt,
        priceAssets: postedAssets,
        sale: endAt <= nextAt ? "ended" : isBacked ? onSale : "not backed",
      };
    }),
  );
  const auctions = chosen
    .filter(({ isAuctionOpen, terms }) => isAuctionOpen && context.nowAt < terms.forward.closesAt)
    .map(({ seriesId, terms, floor, bids }) => ({
      series: seriesName(seriesId),
      ...terms.forward,
      floorAssets: floor.minAssets,
      capAssets: terms.pricing.capAssets,
      bidGpuCount: bids.reduce((sum, { gpuCount }) => sum + gpuCount, 0n),
    }));
  const listings = listingsOf(context).filter(({ rightId }) => isOfModel(seriesOf(context, rightId)));
  return { series, auctions, listings };
}

/** The listings that can be bought. A listed right stays with its seller, who may have given it away since. */
function listingsOf(context: MarketContext) {
  return [...context.book.listings.values()].flatMap(
    ({ listingId, rightId, seller, gpuCount: listedCount, priceAssets }) => {
      const series = seriesOf(context, rightId);
      const { fromAt, untilAt, hourCount } = hoursOf(series, rightId);
      const gpuCount = min(listedCount, (series.balances.get(rightId)?.get(seller) ?? 0n) / hourCount);
      if (gpuCount === 0n || fromAt < context.nextAt || untilAt > series.endAt) return [];
      return [{ listingId, right: rightName(rightId), rightId, fromAt, untilAt, gpuCount, priceAssets, seller }];
    },
  );
}

/** All that an account has in the market, as a buyer and as a seller. What is over and owed nothing is left out. */
export async function positions(context: MarketContext, account: string): Promise<object> {
  const { book, market, contracts, deployment } = context;
  const all = [...book.series.values()];
  const claims = all.flatMap((series) =>
    owedOf(series)
      .filter(({ holder, isOver, refundAssets }) => holder === account && (!isOver || refundAssets > 0n))
      .map(({ rightId, allocationId, gpuCount, refundAssets, isOver: isRefundDue }) => {
        const allocation = allocationId === undefined ? undefined : series.allocations.get(allocationId);
        const { priceAssets, ...hours } = hoursOf(series, rightId);
        const { fromAt, untilAt } = allocation ?? hours;
        const row = { fromAt, untilAt, gpuCount, priceAssets, refundAssets, isRefundDue };
        return { series, rightId, allocation, row };
      }),
  );
  const sold = await Promise.all(
    all
      .filter(({ terms }) => terms.seller === account)
      .map(async ({ seriesId, terms }) => {
        const { funds, lockedAssets, settledUntilAt, endAt, supply } = await market.statusOf(seriesId);
        if (settledUntilAt >= endAt && funds.bondAssets === 0n) return [];
        const { escrowAssets, bondAssets } = funds;
        const hours = { settledUntilAt, untilAt: endAt, freeGpuHourCount: supply.freeUnits };
        return [
          {
            series: seriesName(seriesId),
            seriesId,
            lotId: terms.lotId,
            ...hours,
            escrowAssets,
            bondAssets,
            lockedAssets,
          },
        ];
      }),
  );
  return {
    account,
    rights: claims.flatMap(({ rightId, allocation, row }) =>
      allocation === undefined ? [{ right: rightName(rightId), rightId, ...row }] : [],
    ),
    allocations: claims.flatMap(({ series, allocation, row }) => {
      if (allocation === undefined) return [];
      const { allocationId, deviceIndexes: devices = [] } = allocation;
      return [{ allocationId, series: seriesName(series.seriesId), lotId: series.terms.lotId, devices, ...row }];
    }),
    orders: [...book.orders.values()]
      .filter(({ buyer }) => buyer === account)
      .map(({ orderId, terms, openGpuCount }) => ({
        orderId,
        series: seriesName(terms.seriesId),
        ...terms,
        openGpuCount,
      })),
    bids: all.flatMap(({ seriesId, terms, bids }) =>
      bids
        .filter(({ buyer }) => buyer === account)
        .map(({ gpuCount, priceAssets }) => ({
          series: seriesName(seriesId),
          gpuCount,
          priceAssets,
          closesAt: terms.forward.closesAt,
        })),
    ),
    listings: listingsOf(context).filter(({ seller }) => seller === account),
    series: sold.flat(),
    keptAssets: await market.keptAssets(account),
    incomeAssets: await contracts.leases.collectableAssets(account, deployment.addresses.asset),
  };
}

export interface AllocationsOptions {
  readonly lot?: bigint;
  readonly series?: string;
  readonly device?: bigint;
  readonly authorizedKeys?: boolean;
}

/** The allocations of a lot or a series that have not ended, with the keys that its operator has to let in. */
export function allocations(context: MarketContext, options: AllocationsOptions): object | string {
  const { lot, device, authorizedKeys } = options;
  if ((lot === undefined) === (options.series === undefined))
    throw new Failure("Config_NoSource", "say whose allocations with either --lot or --series");
  if (authorizedKeys === true && device === undefined)
    throw new Failure("Config_NoDevice", "--authorized-keys needs --device, because each key has only its own devices");
  const chosen =
    options.series === undefined
      ? [...context.book.series.values()].filter(({ terms }) => terms.lotId === lot)
      : [seriesNamed(context, options.series)];
  const isWanted = ({ deviceIndexes }: Allocation) => device === undefined || deviceIndexes?.includes(device) === true;
  const rows = chosen
    .flatMap(({ seriesId, endAt, allocations: own }) =>
      [...own.values()]
        .filter(isWanted)
        .map(({ allocationId, user, fromAt, untilAt, gpuCount, deviceIndexes, devicesFromAt, accessKey }) => ({
          allocationId,
          series: seriesName(seriesId),
          user,
          fromAt: devicesFromAt ?? fromAt,
          untilAt: min(untilAt, endAt),
          gpuCount,
          devices: deviceIndexes ?? [],
          accessKey: sshKeyOf(accessKey) ?? null,
          otherKey: sshKeyOf(accessKey) === undefined ? plainText(accessKey) : null,
        })),
    )
    .filter(({ fromAt, untilAt }) => untilAt > context.nowAt && untilAt > fromAt);
  if (authorizedKeys !== true) return { allocations: rows };
  return rows
    .filter(({ fromAt, accessKey }) => fromAt <= context.nowAt && accessKey !== null)
    .map(
      ({ accessKey, untilAt, allocationId }) =>
        `${authorizedLine(accessKey!, untilAt, `allocation-${allocationId}`)}\n`,
    )
    .join("");
}
