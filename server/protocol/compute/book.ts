import { ZeroAddress } from "ethers";

import type { ArgsOf, PlainEvent } from "../plainEvent.ts";
import { HOUR_SEC } from "../units.ts";
import { rightOf } from "./rights.ts";

// Rebuilds who holds what in the compute market from its events. The contract has no lists: it answers only for ids.

type Args<Event extends PlainEvent<"compute">["name"]> = ArgsOf<"compute", Event>;
export type SeriesTerms = Args<"SeriesIssued">["terms"];
export type Floor = Args<"FloorSet">["floor"];
/** Without `isAuctioned` it is for all rights, as at the end of a series and in older markets. */
export type Shortfall = Args<"HoursMissed">["shortfall"] & {
  readonly isAuctioned?: boolean;
  /** It is for the proven seconds of its hour, and not for the others. */
  readonly isProven?: boolean;
};
export type Premium = Args<"PremiumHeld">["premium"];
export type Bastion = Args<"BastionSet">["bastion"];

export interface Hosting {
  readonly hostGpuCount: bigint;
  bastion: Bastion;
  /** The operator that set the bastion. After a sale of the lot, its daemon has no say. */
  operator: string;
  /** Undefined if anyone may buy. */
  readonly buyers: Set<string> | undefined;
}

export interface Series {
  readonly seriesId: bigint;
  readonly terms: SeriesTerms;
  floor: Floor;
  /** The end of its window, or the hour from which it was ended early. */
  endAt: bigint;
  settledUntilAt: bigint;
  isAuctionOpen: boolean;
  /** The price at which its auction cleared. */
  forwardAssets: bigint;
  readonly bids: Args<"BidPlaced">[];
  readonly maintenance: Args<"MaintenanceAnnounced">[];
  readonly shortfalls: Shortfall[];
  /** Units by right and holder. The id is text: V8 hashes only the last 64 bits of a bigint, which rights share. */
  readonly balances: Map<string, Map<string, bigint>>;
  /** The allocations that were neither stopped nor refunded. */
  readonly allocations: Map<bigint, Allocation>;
  /** The stopped allocations whose other hours were not refunded. */
  readonly stopped: Map<bigint, Allocation>;
  /** The premiums of resales that the market still holds. */
  premiums?: Map<bigint, Premium>;
  hosting?: Hosting;
  isPaused: boolean;
  /** The devices that are out of service. */
  markedIndexes?: Set<bigint>;
  /** Whether its price takes steps. Undefined in older markets, which know neither that nor stops and proofs. */
  isRecordedOpen?: boolean;
}

export interface Allocation {
  readonly allocationId: bigint;
  readonly rightId: bigint;
  readonly user: string;
  readonly gpuCount: bigint;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly accessKey: string;
  deviceIndexes?: readonly bigint[];
  /** Later than `fromAt` if the devices were named late. Until then they may be another allocation's. */
  devicesFromAt?: bigint;
  isWaived?: boolean;
  /** The allocation that it extends, and the one that extended it last. */
  previousId?: bigint;
  nextId?: bigint;
  /** By the start of the hour. */
  provenGpuSec?: Map<bigint, bigint>;
  stop?: Args<"Stopped">;
}

export interface Order extends Args<"OrderPlaced"> {
  openGpuCount: bigint;
}

export interface Listing extends Omit<Args<"RightListed">["listing"], "gpuCount"> {
  readonly listingId: bigint;
  gpuCount: bigint;
}

export interface Book {
  /** By the key of the series, which the id of each of its rights has. */
  readonly series: Map<bigint, Series>;
  /** The orders and listings that are open. */
  readonly orders: Map<bigint, Order>;
  readonly listings: Map<bigint, Listing>;
  /** The last extension of each allocation that has one, also after their refunds. */
  readonly nextIds: ReadonlyMap<bigint, bigint>;
  /** Notes the market's next event. */
  add(event: PlainEvent<"compute">): void;
}

/** The GPUs that somebody has for the hours of a right: as tokens, or in an allocation. */
export interface Claim {
  readonly holder: string;
  readonly rightId: bigint;
  readonly gpuCount: bigint;
  readonly allocationId?: bigint;
}

export function openBook(): Book {
  const all = new Map<bigint, Series>();
  const orders = new Map<bigint, Order>();
  const listings = new Map<bigint, Listing>();
  const nextIds = new Map<bigint, bigint>();
  /** The allocations that may still get a refund, stopped or not. */
  const open = new Map<bigint, Allocation>();
  /** The access key of the order that was filled last. Its allocation is the next event, apart from a payment. */
  let filled: { readonly allocationId: bigint; readonly accessKey: string } | undefined;
  /** The rights that the next `HoursMissed` is for. */
  let part: Pick<Shortfall, "isAuctioned"> = {};
  const premiumSeries = new Map<bigint, Series>();
  const seriesOf = (rightId: bigint) => all.get(rightOf(rightId).seriesKey)!;

  const move = (from: string, to: string, rightId: bigint, units: bigint) => {
    if (units === 0n) return; // anyone can transfer zero units of any id
    const { balances } = seriesOf(rightId);
    const held = balances.get(String(rightId)) ?? new Map<string, bigint>();
    if (from !== ZeroAddress) held.set(from, held.get(from)! - units);
    if (to !== ZeroAddress) held.set(to, (held.get(to) ?? 0n) + units);
    if (held.get(from) === 0n) held.delete(from);
    if (held.size === 0) balances.delete(String(rightId));
    else balances.set(String(rightId), held);
  };

  const addOfSeries = ({ name, args }: PlainEvent<"compute">) => {
    if (name === "SeriesIssued") all.set(rightOf(args.seriesId).seriesKey, issued(args));
    else if (name === "FloorSet") seriesOf(args.seriesId).floor = args.floor;
    else if (name === "MaintenanceAnnounced") seriesOf(args.seriesId).maintenance.push(args);
    else if (name === "PartMissed") part = { isAuctioned: args.isAuctioned };
    else if (name === "HoursMissed") seriesOf(args.seriesId).shortfalls.push({ ...args.shortfall, ...part });
    else if (name === "ProofsJudged")
      seriesOf(args.seriesId).shortfalls.push({ ...args.shortfall, isAuctioned: true, isProven: true });
    else if (name === "BidPlaced") seriesOf(args.seriesId).bids.push(args);
    else if (name === "BidClosed") dropBid(seriesOf(args.seriesId), args.bid);
    else if (name === "AuctionCleared") {
      Object.assign(seriesOf(args.seriesId), { isAuctionOpen: false, forwardAssets: args.priceAssets });
    } else if (name === "SeriesEnded") {
      const series = seriesOf(args.seriesId);
      series.endAt = args.endAt;
      if (args.refundAssets > 0n) series.shortfalls.push(args.shortfall);
    } else if (name === "DaySettled") {
      const series = seriesOf(args.seriesId);
      const dayEndAt = args.dayAt + 24n * HOUR_SEC;
      series.settledUntilAt = dayEndAt < series.endAt ? dayEndAt : series.endAt;
    }
  };

  const addOfRights = ({ name, args }: PlainEvent<"compute">) => {
    if (name === "TransferSingle") move(args.from, args.to, args.id, args.value);
    else if (name === "TransferBatch") args.ids.forEach((id, at) => move(args.from, args.to, id, args.values[at]!));
    else if (name === "RightListed") listings.set(args.listingId, { listingId: args.listingId, ...args.listing });
    else if (name === "RightDelisted") listings.delete(args.listingId);
    else if (name === "ListingLowered") {
      if ((listings.get(args.listingId)!.gpuCount = args.gpuCount) === 0n) listings.delete(args.listingId);
    } else if (name === "PremiumHeld") {
      (seriesOf(args.seriesId).premiums ??= new Map()).set(args.premiumId, args.premium);
      premiumSeries.set(args.premiumId, seriesOf(args.seriesId));
    } else if (name === "PremiumSettled") {
      premiumSeries.get(args.premiumId)!.premiums!.delete(args.premiumId);
      premiumSeries.delete(args.premiumId);
    } else if (name === "RightResold") {
      if ((listings.get(args.listingId)!.gpuCount -= args.gpuCount) === 0n) listings.delete(args.listingId);
    } else if (name === "RightRefunded") seriesOf(args.seriesId).allocations.delete(args.allocationId);
  };

  const addOfUse = ({ name, args }: PlainEvent<"compute">) => {
    if (name === "OrderPlaced") orders.set(args.orderId, { ...args, openGpuCount: args.terms.gpuCount });
    else if (name === "OrderClosed") orders.delete(args.orderId);
    else if (name === "OrderFilled") {
      const order = orders.get(args.orderId)!;
      filled = { allocationId: args.allocationId, accessKey: order.accessKey };
      order.openGpuCount = args.openGpuCount;
      if (args.openGpuCount === 0n) orders.delete(args.orderId);
    } else if (name === "Allocated") {
      const { allocationId, fromAt, untilAt } = args;
      const { rightId, user, gpuCount } = args.allocation;
      const { accessKey } = filled?.allocationId === allocationId ? filled : args;
      const allocation = { allocationId, rightId, user, gpuCount, fromAt, untilAt, accessKey };
      seriesOf(rightId).allocations.set(allocationId, allocation);
      open.set(allocationId, allocation);
    } else if (name === "DevicesAssigned") {
      Object.assign(open.get(args.allocationId)!, {
        deviceIndexes: args.deviceIndexes,
        devicesFromAt: args.fromAt,
      });
    }
  };

  const addOfHosts = ({ name, args }: PlainEvent<"compute">) => {
    if (name === "SeriesHosted") {
      const series = seriesOf(args.seriesId);
      series.hosting = {
        hostGpuCount: args.hostGpuCount,
        bastion: { endpoint: "", hostKey: "", daemon: ZeroAddress }, // the next event sets it
        operator: series.terms.seller,
        buyers: args.hasBuyerList ? new Set() : undefined,
      };
    } else if (name === "BastionSet") {
      Object.assign(seriesOf(args.seriesId).hosting!, { bastion: args.bastion, operator: args.operator });
    } else if (name === "BuyersSet") {
      const buyers = seriesOf(args.seriesId).hosting!.buyers!;
      for (const buyer of args.buyers) buyers[args.isListed ? "add" : "delete"](buyer);
    } else if (name === "DevicesMarked") {
      const marked = (seriesOf(args.seriesId).markedIndexes ??= new Set());
      for (let i = 0n; i < args.gpuCount; i++)
        marked[args.isOutOfService ? "add" : "delete"](args.firstDeviceIndex + i);
    } else if (name === "SalesPaused" || name === "SalesResumed") {
      seriesOf(args.seriesId).isPaused = name === "SalesPaused";
    } else if (name === "SaleRecorded") seriesOf(args.seriesId).isRecordedOpen = args.isOpen;
  };

  const addOfDelivery = ({ name, args }: PlainEvent<"compute">) => {
    if (name === "FeeWaived") open.get(args.allocationId)!.isWaived = true;
    else if (name === "Extended") {
      open.get(args.allocationId)!.nextId = args.nextId;
      nextIds.set(args.allocationId, args.nextId);
      open.get(args.nextId)!.previousId = args.allocationId;
    } else if (name === "HourProven") {
      const proven = (open.get(args.allocationId)!.provenGpuSec ??= new Map<bigint, bigint>());
      proven.set(args.hourAt, (proven.get(args.hourAt) ?? 0n) + args.missingGpuSec);
    } else if (name === "Stopped") {
      const [series, allocation] = [seriesOf(args.seriesId), open.get(args.allocationId)!];
      allocation.stop = args;
      const { fromAt, untilAt } = hoursOf(series, allocation.rightId);
      if (fromAt < args.fromAt || args.untilAt < untilAt) series.stopped.set(args.allocationId, allocation);
    } else if (name === "RestRefunded") {
      seriesOf(open.get(args.allocationId)!.rightId).stopped.delete(args.allocationId);
      open.delete(args.allocationId);
    } else if (name === "RightRefunded" && !seriesOf(args.seriesId).stopped.has(args.allocationId)) {
      open.delete(args.allocationId);
    }
  };

  return {
    series: all,
    orders,
    listings,
    nextIds,
    add(event) {
      addOfSeries(event);
      addOfRights(event);
      addOfUse(event);
      addOfHosts(event);
      addOfDelivery(event);
    },
  };
}

function issued({ seriesId, terms, issuedUnits }: Args<"SeriesIssued">): Series {
  return {
    seriesId,
    terms,
    floor: { minAssets: 0n, centsPerMWh: [] }, // the next event sets it
    endAt: terms.untilAt,
    // Hours that had begun were not issued.
    settledUntilAt: terms.untilAt - (issuedUnits / terms.gpuCount) * HOUR_SEC,
    isAuctionOpen: terms.forward.gpuCount > 0n,
    forwardAssets: 0n,
    bids: [],
    maintenance: [],
    shortfalls: [],
    balances: new Map(),
    allocations: new Map(),
    stopped: new Map(),
    isPaused: false,
  };
}

function dropBid({ bids }: Series, { buyer, gpuCount, priceAssets }: Args<"BidClosed">["bid"]): void {
  const isIt = (bid: Args<"BidPlaced">) =>
    bid.buyer === buyer && bid.gpuCount === gpuCount && bid.priceAssets === priceAssets;
  bids.splice(bids.findLastIndex(isIt), 1);
}

/** The rights and allocations of a series that were neither stopped nor refunded. */
export function claimsOf({ balances, allocations }: Series): Claim[] {
  const held = [...balances].flatMap(([id, holders]) => {
    const rightId = BigInt(id);
    const { fromIndex, untilIndex } = rightOf(rightId);
    return [...holders].map(([holder, units]) => ({ holder, rightId, gpuCount: units / (untilIndex - fromIndex) }));
  });
  const used = [...allocations.values()].map(({ user, rightId, gpuCount, allocationId }) => ({
    holder: user,
    rightId,
    gpuCount,
    allocationId,
  }));
  return [...held, ...used];
}

/** The premiums that the market holds for a series, each with its sum and whether it can be paid out. */
export function premiumsOf(series: Series) {
  return [...(series.premiums ?? [])].map(([premiumId, premium]) => ({
    ...premium,
    premiumId,
    heldAssets: hoursOf(series, premium.rightId).hourCount * premium.gpuCount * premium.hourAssets,
    isOver: isOver(series, premium.rightId),
  }));
}

/** The hours of a right of a series, and what was paid for a GPU-hour of it. */
export function hoursOf({ terms, forwardAssets }: Pick<Series, "terms" | "forwardAssets">, rightId: bigint) {
  const { fromIndex, untilIndex, priceAssets } = rightOf(rightId);
  return {
    fromAt: terms.fromAt + fromIndex * HOUR_SEC,
    untilAt: terms.fromAt + untilIndex * HOUR_SEC,
    hourCount: untilIndex - fromIndex,
    priceAssets: priceAssets === 0n ? forwardAssets : priceAssets,
  };
}

/** Whether all hours of a right are settled or taken back, so that its refund can be paid. */
export function isOver(series: Series, rightId: bigint): boolean {
  const { fromAt, untilAt } = hoursOf(series, rightId);
  return fromAt >= series.endAt || series.settledUntilAt >= (untilAt < series.endAt ? untilAt : series.endAt);
}

/** The name of a series for people: the first twelve hexadecimal digits of its id. */
export function seriesName(seriesId: bigint): string {
  return seriesId.toString(16).padStart(64, "0").slice(0, 12);
}

/** The name of a right for people: that of its series, its hours in the window, and its price in base units. */
export function rightName(rightId: bigint): string {
  const { fromIndex, untilIndex, priceAssets } = rightOf(rightId);
  return [seriesName(rightId), fromIndex, untilIndex, priceAssets].join("-");
}
