import { toUtf8String } from "ethers";

import { chainTimeAt, type ActionContext, type Input } from "../../actions/action.ts";
import { accessKeyIn } from "../../actions/compute/accessKey.ts";
import {
  bookOf,
  factsOf,
  hasHandOver,
  headOf,
  marketOf,
  seriesOf,
  type MarketBook,
  type SeriesFacts,
} from "../../actions/compute/book.ts";
import { quoted } from "../../actions/compute/buying.ts";
import { idField, SERIES, spanOf, type SPAN } from "../../actions/compute/fields.ts";
import { machineText } from "../../actions/compute/machine.ts";
import { optional, switchField } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { Failure } from "../../base/failure.ts";
import { owedOf } from "../../model/compute/claims.ts";
import { min } from "../../protocol/bigints.ts";
import {
  hoursOf,
  premiumsOf,
  rightName,
  seriesName,
  type Allocation,
  type Series,
} from "../../protocol/compute/book.ts";
import { machineIn } from "../../protocol/compute/machine.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { printable } from "../../protocol/printable.ts";
import { machineRows, MODEL } from "./matching.ts";

// What the verbs show that only read.

export type MarketContext = ActionContext & MarketBook & { readonly nowAt: bigint; readonly isJson?: boolean };

export async function withMarket(chain: Omit<ActionContext, "account">, account: string): Promise<MarketContext> {
  const context = { ...chain, account, nowAt: await chainTimeAt(chain) };
  return Object.assign(context, await bookOf(context));
}

export async function quote(
  context: MarketContext,
  { series, gpus, ...hours }: Input<typeof SPAN> & { series: SeriesFacts; gpus: bigint },
): Promise<object> {
  const { purchases } = await quoted(context, [{ series, ...(await spanOf(context, hours)), gpuCount: gpus }]);
  const {
    terms: { service },
    hosting,
  } = seriesOf(context, series.seriesId);
  const machine = hosting && machineIn(hosting.bastion.hostKey);
  // Programs keep all terms of the series. In a market of version 0.2.0, they all apply to spot hours too.
  if (context.isJson === true || !(await hasHandOver(context))) return { ...purchases[0], ...service, machine };
  const { noticeSec, maintenanceCount, maintenanceSec, flexibilityBps } = service;
  return {
    ...purchases[0],
    machine: machine && machineText(machine).en,
    missingTime: "refunded at its price",
    isInterruptible: flexibilityBps > 0n,
    noticeSec,
    ...(maintenanceCount > 0n && { maintenanceCount, maintenanceSec }),
  };
}

export const LIST = {
  model: optional({ ...MODEL, about: "only this model; a part of its name is enough" }),
  all: switchField({ en: "All", ja: "すべて" }, "also series that have ended"),
};

export async function list(context: MarketContext, { model, all }: Input<typeof LIST>): Promise<object> {
  const [{ book }, market, nextAt] = [context, marketOf(context), nextHourAt(context.nowAt)];
  const isOfModel = ({ terms }: Series) => model === undefined || terms.modelId === model;
  const chosen = [...book.series.values()].filter((one) => isOfModel(one) && (all === true || one.endAt > nextAt));
  const series = await Promise.all(
    chosen.map(async (one) => {
      const { terms, endAt } = one;
      const { postedAssets, isBacked, isAuctionOpen } = await market.statusOf(one.seriesId);
      const onSale = one.isPaused ? "paused" : isAuctionOpen ? "auction" : "spot";
      return {
        ...headOf(factsOf(context, one)),
        lotId: terms.lotId,
        country: toUtf8String(terms.country),
        evidenceClass: terms.minEvidenceClass,
        interconnect: INTERCONNECTS[Number(terms.interconnect)],
        gpuCount: terms.gpuCount,
        fromAt: terms.fromAt,
        untilAt: endAt,
        priceAssets: postedAssets,
        sale: endAt <= nextAt ? "ended" : isBacked ? onSale : "not backed",
        hostGpuCount: one.hosting?.hostGpuCount ?? null,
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
  return { series, machines: machineRows(chosen), auctions, listings };
}

/** The listings that can be bought. A listed right stays with its seller, who may have given it away since. */
function listingsOf(context: MarketContext) {
  return [...context.book.listings.values()].flatMap(
    ({ listingId, rightId, seller, gpuCount: listedCount, priceAssets }) => {
      const series = seriesOf(context, rightId);
      const { fromAt, untilAt, hourCount, priceAssets: firstAssets } = hoursOf(series, rightId);
      const gpuCount = min(listedCount, (series.balances.get(String(rightId))?.get(seller) ?? 0n) / hourCount);
      if (gpuCount === 0n || fromAt <= context.nowAt || untilAt > series.endAt) return [];
      const prices = { priceAssets, premiumAssets: priceAssets - min(priceAssets, firstAssets) };
      return [{ listingId, right: rightName(rightId), rightId, fromAt, untilAt, gpuCount, ...prices, seller }];
    },
  );
}

/** All that an account has in the market, as a buyer and as a seller. What is over and owed nothing is left out. */
export async function positions(context: MarketContext): Promise<object> {
  const { book, account, contracts, deployment } = context;
  const market = marketOf(context);
  const all = [...book.series.values()];
  const claims = all.flatMap((series) =>
    owedOf(series)
      .filter(({ holder, isOver, refundAssets }) => holder === account && (!isOver || refundAssets > 0n))
      .map(({ rightId, allocationId, gpuCount, refundAssets, isOver: isRefundDue }) => {
        const allocation = series.allocations.get(allocationId ?? 0n) ?? series.stopped.get(allocationId ?? 0n);
        const { priceAssets, ...hours } = hoursOf(series, rightId);
        const { fromAt, untilAt: paidUntilAt } = allocation ?? hours;
        const untilAt = min(paidUntilAt, allocation?.stop?.fromAt ?? paidUntilAt);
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
      const place = { series: seriesName(series.seriesId), lotId: series.terms.lotId, devices };
      return [{ allocationId, ...place, ...row, isStopped: allocation.stop !== undefined }];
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
    premiums: all
      .flatMap(premiumsOf)
      .filter(({ seller, buyer }) => seller === account || buyer === account)
      .map(({ premiumId, rightId, heldAssets, isOver }) => ({
        premiumId,
        right: rightName(rightId),
        heldAssets,
        isDue: isOver,
      })),
    series: sold.flat(),
    keptAssets: await market.keptAssets(account),
    incomeAssets: await contracts.leases.collectableAssets(account, deployment.addresses.asset),
  };
}

export const ALLOCATIONS = {
  lot: optional(idField({ en: "Lot", ja: "ロット" }, "id of the lot")),
  series: optional(SERIES),
  device: optional(countField({ en: "GPU", ja: "GPU" }, "only the allocations of this GPU", 0, 2 ** 32 - 1, "index")),
  authorizedKeys: switchField({ en: "Keys", ja: "鍵" }, "print the key that has the GPU now, for sshd"),
};

/** The allocations of a lot or a series that have not ended, with the keys that its operator has to let in. */
export function allocations(context: MarketContext, options: Input<typeof ALLOCATIONS>): object | string[] {
  const { lot, device, authorizedKeys } = options;
  if ((lot === undefined) === (options.series === undefined))
    throw new Failure("Config_NoSource", "say whose allocations with either --lot or --series");
  if (authorizedKeys === true && device === undefined)
    throw new Failure("Config_NoDevice", "--authorized-keys needs --device, because each key has only its own GPUs");
  const chosen =
    options.series === undefined
      ? [...context.book.series.values()].filter(({ terms }) => terms.lotId === lot)
      : [seriesOf(context, options.series.seriesId)];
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
          accessKey: accessKeyIn(accessKey).key ?? null,
          otherKey: accessKeyIn(accessKey).key === undefined ? printable(accessKey).slice(0, 300) : null,
        })),
    )
    .filter(({ fromAt, untilAt }) => untilAt > context.nowAt && untilAt > fromAt);
  if (authorizedKeys !== true) return { allocations: rows };
  return rows
    .filter(({ fromAt, accessKey }) => fromAt <= context.nowAt && accessKey !== null)
    .map(({ accessKey, untilAt, allocationId }) => {
      // OpenSSH reads the Z for UTC since version 9.1.
      const time = new Date(Number(untilAt) * 1000).toISOString().slice(0, 16).replace(/\D/g, "");
      return `expiry-time="${time}Z" ${accessKey} allocation-${allocationId}`;
    });
}
