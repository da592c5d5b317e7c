import type { LogDescription } from "ethers";
import { rightIdOf, rightOf } from "../../../server/protocol/compute/rights.ts";
import type * as Market from "../../../types/compute/ComputeMarket.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import type { Cell, Sheet } from "../chain/sheet.ts";
import { PEOPLE, type CoalitionStage, type Person } from "../stage.ts";
import { hold } from "../violation.ts";
import { Gpus, hoursOf } from "./gpus.ts";
import { Series } from "./series.ts";

// Tracks who holds which hours and at what price, from the market's events alone. It also tracks power events.

/** GPUs that somebody holds as a right or as an allocation. */
export interface Holding {
  readonly who: Person;
  readonly series: Series;
  readonly rightId: bigint;
  readonly gpuCount: bigint;
  /** What its holder paid for a GPU-hour. */
  readonly priceAssets: bigint;
  readonly allocationId?: bigint;
}

/** An allocation. */
export interface Use {
  readonly id: bigint;
  readonly who: Person;
  readonly series: Series;
  readonly rightId: bigint;
  readonly gpuCount: bigint;
  readonly untilAt: number;
  /** The GPUs that were proven missing, by hour. */
  readonly proven: Map<number, number>;
  devices: readonly number[];
  assignedAt?: number;
  isWaived?: boolean;
  /** The first hour that a stop returned, and the end of the last. */
  stoppedAt?: number;
  returnedUntilAt?: number;
  /** Its extension. */
  next?: Use;
}

/** A lot in a power event. */
export interface Commitment {
  readonly lotId: number;
  /** How many leases had been opened before it was made. */
  readonly leaseCount: number;
}

/** An open bid or order, whose money the market holds. */
interface Offer {
  readonly who: Person;
  readonly series: Series;
  readonly priceAssets: bigint;
  readonly hourCount: bigint;
  gpuCount: bigint;
}

/** An event of a power programme, and the lots that are committed to it and not settled. */
export interface Call {
  readonly eventId: bigint;
  readonly payer: Person;
  readonly isMining: boolean;
  readonly assetsPerMWh: bigint;
  readonly announcedAt: number;
  readonly fromAt: number;
  readonly untilAt: number;
  readonly escrow: Cell;
  readonly commitments: Map<bigint, Commitment>;
}

/** The list of every hosted series. */
export const HOSTED_BUYERS: readonly Person[] = ["customer", "trader", "operator"];

const sum = (values: readonly bigint[]) => values.reduce((total, value) => total + value, 0n);
/** Parts of a unit, so that sums over hours are rounded once. */
const FINE = 10n ** 9n;
/** The most that the roundings of a day cost its payee. */
const ROUNDING = 100n;
const offeredAssets = ({ gpuCount, hourCount, priceAssets }: Offer) => gpuCount * hourCount * priceAssets;

export class Ledger {
  readonly gpus: Gpus;
  /** The newest first. */
  readonly series: Series[] = [];
  readonly calls: Call[] = [];
  readonly orders = new Map<bigint, Offer>();
  readonly bids: Offer[] = [];
  /** The hours of lots that a payer has paid for. */
  readonly paidHours = new Set<string>();
  readonly uses = new Map<bigint, Use>();
  readonly premiums = new Map<bigint, Holding>();
  /** The days of lots that a series has settled. */
  readonly settledDays = new Set<string>();
  holdings: Holding[] = [];
  /** What complaints have burned. */
  burnedAssets = 0n;
  private readonly stage: CoalitionStage;
  private readonly sheet: Sheet;
  private readonly listings = new Map<bigint, Market.ListingStructOutput>();
  /** The stopped allocation that the next refund is for. */
  private restId: bigint | undefined;

  constructor(stage: CoalitionStage, sheet: Sheet) {
    [this.stage, this.sheet, this.gpus] = [stage, sheet, new Gpus(stage)];
  }

  /** What the market holds for open bids and orders. */
  offeredAssets(who?: Person): bigint {
    const offers = [...this.bids, ...this.orders.values()];
    return sum(offers.filter((offer) => who === undefined || offer.who === who).map(offeredAssets));
  }

  /** The hours of a holding that no stop has returned. */
  hoursOf({ series, rightId, allocationId }: Holding): number[] {
    const { stoppedAt = 0, returnedUntilAt = 0 } = this.uses.get(allocationId ?? 0n) ?? {};
    return hoursOf(...series.spanOf(rightId)).filter((hourAt) => hourAt < stoppedAt || hourAt >= returnedUntilAt);
  }

  /** What a holder paid for its hours. The holding is valued at this until it is delivered or refunded. */
  paidAssets(holding: Holding): bigint {
    return BigInt(this.hoursOf(holding).length) * holding.gpuCount * holding.priceAssets;
  }

  /** What a second-hand buyer risks on a GPU-hour: all that it paid above the first price, up to the refund cap. */
  premiumAssets({ series, rightId, priceAssets }: Holding): bigint {
    if (!series.isForward(rightId)) return 0n;
    const capAssets = (series.forwardAssets * series.terms.service.refundCapBps) / 10_000n;
    const aboveAssets = (priceAssets < capAssets ? priceAssets : capAssets) - series.forwardAssets;
    return aboveAssets > 0n ? aboveAssets : 0n;
  }

  /** The part of `paidAssets` that is for delivered hours. */
  deliveredAssets(holding: Holding): bigint {
    const { series, gpuCount, priceAssets, allocationId } = holding;
    const use = this.uses.get(allocationId ?? 0n);
    const allCount = use?.gpuCount ?? gpuCount;
    const fineOf = (hourAt: number) =>
      this.fineShareOf(series, hourAt, series.isForward(holding.rightId)) *
      (allCount - BigInt(use?.proven.get(hourAt) ?? 0));
    return (sum(this.hoursOf(holding).map(fineOf)) * gpuCount * priceAssets) / (allCount * FINE);
  }

  /** What a lot has delivered at least, in hours that are over and not settled. */
  earnedAssets(lotId: number): bigint {
    const overAt = this.stage.clock.now() - HOUR;
    const own = this.series.filter((series) => series.lotId === lotId);
    return sum(own.map((series) => this.incomeAssets(series, overAt)));
  }

  /** Whether a series may not sell an hour, because its lot is committed to a power event. */
  isCommitted({ lotId, terms }: Series, hourAt: number): boolean {
    return this.calls.some(
      ({ isMining, fromAt, untilAt, commitments }) =>
        (isMining || terms.service.flexibilityBps === 0n) &&
        fromAt <= hourAt &&
        hourAt < untilAt &&
        [...commitments.values()].some((commitment) => commitment.lotId === lotId),
    );
  }

  /** Starts tracking a power event. */
  call(call: Omit<Call, "escrow" | "commitments">): void {
    const escrow = this.sheet.add(this.stage.power, "eventOf", [call.eventId])(6);
    this.calls.unshift({ ...call, escrow, commitments: new Map() });
  }

  /** Applies an event of the market to the ledger. */
  note({ name, args }: LogDescription): void {
    const { shortfall, seriesId } = args as unknown as Partial<Market.HoursMissedEvent.OutputObject>;
    if (shortfall !== undefined && shortfall.indexAssets > this.seriesOf(seriesId!).mostIndexAssets)
      this.seriesOf(seriesId!).mostIndexAssets = shortfall.indexAssets;
    (this.notes as Record<string, ((args: unknown) => void) | undefined>)[name]?.(args);
  }

  private readonly notes = {
    SeriesIssued: ({ seriesId, terms }: Market.SeriesIssuedEvent.OutputObject) => {
      this.series.unshift(new Series(seriesId, terms, this.nameOf(terms.seller), this.stage, this.sheet));
    },
    SeriesHosted: ({ seriesId, hostGpuCount }: Market.SeriesHostedEvent.OutputObject) => {
      this.seriesOf(seriesId).hostGpuCount = hostGpuCount;
    },
    SalesPaused: ({ seriesId }: Market.SalesPausedEvent.OutputObject) => {
      this.seriesOf(seriesId).isPaused = true;
    },
    SalesResumed: ({ seriesId }: Market.SalesResumedEvent.OutputObject) => {
      this.seriesOf(seriesId).isPaused = false;
    },
    FloorSet: ({ seriesId, floor }: Market.FloorSetEvent.OutputObject) => {
      this.seriesOf(seriesId).floor = floor;
    },
    DevicesMarked: ({
      seriesId,
      firstDeviceIndex,
      gpuCount,
      isOutOfService,
    }: Market.DevicesMarkedEvent.OutputObject) => {
      const { marked } = this.seriesOf(seriesId);
      for (let i = 0n; i < gpuCount; i++) marked[isOutOfService ? "add" : "delete"](firstDeviceIndex + i);
    },
    SeriesEnded: ({ seriesId, endAt }: Market.SeriesEndedEvent.OutputObject) => {
      const series = this.seriesOf(seriesId);
      const isClosed = series.isAuctionOpen && this.stage.clock.now() >= series.terms.forward.closesAt;
      hold(!isClosed, "an auction was cancelled after its close");
      series.endAt = Number(endAt);
    },
    DaySettled: ({ seriesId, dayAt, result }: Market.DaySettledEvent.OutputObject) => {
      const series = this.seriesOf(seriesId);
      const lastAt = Number(dayAt) + DAY - HOUR;
      const assets = result.spotAssets + result.forwardAssets;
      const earnedAssets = this.incomeAssets(series, lastAt);
      hold(assets + ROUNDING >= earnedAssets, "a seller was not paid for delivered hours");
      hold(assets - ROUNDING <= earnedAssets, "a seller was paid for missing hours");
      series.settledUntilAt = Number(dayAt) + DAY;
      this.settledDays.add(`${series.lotId} ${dayAt}`);
    },
    HoursBought: ({ buyer, rightId, gpuCount }: Market.HoursBoughtEvent.OutputObject) =>
      this.sell(buyer, rightId, gpuCount),
    OrderPlaced: ({ orderId, buyer, terms }: Market.OrderPlacedEvent.OutputObject) => {
      const { seriesId, gpuCount, hourCount, maxPriceAssets: priceAssets } = terms;
      const [who, series] = [this.nameOf(buyer), this.seriesOf(seriesId)];
      this.orders.set(orderId, { who, series, gpuCount, hourCount, priceAssets });
    },
    OrderFilled: ({ orderId, openGpuCount }: Market.OrderFilledEvent.OutputObject) => {
      if (openGpuCount === 0n) this.orders.delete(orderId);
      else this.orders.get(orderId)!.gpuCount = openGpuCount;
    },
    OrderClosed: ({ orderId }: Market.OrderClosedEvent.OutputObject) => this.orders.delete(orderId),
    BidPlaced: ({ seriesId, buyer, gpuCount, priceAssets }: Market.BidPlacedEvent.OutputObject) => {
      const [who, series] = [this.nameOf(buyer), this.seriesOf(seriesId)];
      this.bids.push({ who, series, gpuCount, priceAssets, hourCount: rightOf(seriesId).untilIndex });
    },
    AuctionCleared: ({ seriesId, priceAssets }: Market.AuctionClearedEvent.OutputObject) => {
      Object.assign(this.seriesOf(seriesId), { isAuctionOpen: false, forwardAssets: priceAssets });
    },
    BidClosed: ({ seriesId, buyer, bid, wonGpuCount }: Market.BidClosedEvent.OutputObject) => {
      const isIt = ({ who, series, gpuCount, priceAssets }: Offer) =>
        series.id === seriesId &&
        who === this.nameOf(buyer) &&
        gpuCount === bid.gpuCount &&
        priceAssets === bid.priceAssets;
      const [{ who, series }] = this.bids.splice(this.bids.findIndex(isIt), 1) as [Offer];
      series.wonCounts.set(who, (series.wonCounts.get(who) ?? 0n) + wonGpuCount);
      if (wonGpuCount > 0n) this.sell(buyer, seriesId, wonGpuCount);
    },
    RightSplit: ({ rightId, holder, gpuCount, splitAt }: Market.RightSplitEvent.OutputObject) => {
      const series = this.seriesOf(rightId);
      const index = (splitAt - BigInt(series.fromAt)) / BigInt(HOUR);
      for (const holding of this.take(holder, rightId, gpuCount))
        for (const part of [{ untilIndex: index }, { fromIndex: index }])
          this.holdings.push({ ...holding, rightId: rightIdOf({ ...rightOf(rightId), ...part }) });
    },
    RightListed: ({ listingId, listing }: Market.RightListedEvent.OutputObject) => {
      const { rightId, priceAssets } = listing;
      const series = this.seriesOf(rightId);
      const isCovered = series.isForward(rightId) || priceAssets <= series.firstAssets(rightId);
      hold(isCovered, "a spot right is listed above its price");
      this.listings.set(listingId, listing);
    },
    RightResold: ({ listingId, buyer, gpuCount }: Market.RightResoldEvent.OutputObject) => {
      const { seller, rightId, priceAssets } = this.listings.get(listingId)!;
      for (const holding of this.take(seller, rightId, gpuCount))
        this.hand({ ...holding, who: this.nameOf(buyer), priceAssets });
    },
    PremiumHeld: ({ premiumId, premium }: Market.PremiumHeldEvent.OutputObject) => {
      const { rightId, buyer, gpuCount, hourAssets: priceAssets } = premium;
      this.premiums.set(premiumId, {
        who: this.nameOf(buyer),
        series: this.seriesOf(rightId),
        rightId,
        gpuCount,
        priceAssets,
      });
    },
    PremiumSettled: ({ premiumId, buyerAssets }: Market.PremiumSettledEvent.OutputObject) => {
      const premium = this.premiums.get(premiumId)!;
      const { series, gpuCount, priceAssets } = premium;
      const sold = this.hoursOf(premium).filter((hourAt) => series.forwardCounts.get(hourAt)! > 0);
      const missedFine = sum(sold.map((hourAt) => FINE - this.fineShareOf(series, hourAt, true)));
      const aboveAssets = series.mostIndexAssets - series.forwardAssets;
      const leastAssets = (missedFine * gpuCount * (priceAssets - (aboveAssets > 0n ? aboveAssets : 0n))) / FINE;
      hold(buyerAssets + ROUNDING >= leastAssets, "a reseller kept the premium of missed hours");
      this.premiums.delete(premiumId);
    },
    MaintenanceAnnounced: ({ seriesId, fromAt, untilAt }: Market.MaintenanceAnnouncedEvent.OutputObject) => {
      for (const hourAt of hoursOf(Number(fromAt), Number(untilAt)))
        this.seriesOf(seriesId).maintenanceHours.add(hourAt);
    },
    Allocated: ({ allocationId, seriesId, allocation }: Market.AllocatedEvent.OutputObject) => {
      const series = this.seriesOf(seriesId);
      const { user, rightId, gpuCount } = allocation;
      const use = { id: allocationId, who: this.nameOf(user), series, rightId, gpuCount };
      this.uses.set(allocationId, { ...use, untilAt: series.spanOf(rightId)[1], proven: new Map(), devices: [] });
      for (const holding of this.take(user, rightId, gpuCount)) this.holdings.push({ ...holding, allocationId });
    },
    DevicesAssigned: ({ allocationId, fromAt, untilAt, deviceIndexes }: Market.DevicesAssignedEvent.OutputObject) => {
      const use = this.uses.get(allocationId)!;
      [use.assignedAt, use.devices] = [Number(fromAt), [...deviceIndexes].map(Number)];
      hold(
        fromAt <= this.stage.clock.now() + HOUR || [...this.uses.values()].some(({ next }) => next === use),
        "devices were named before the hour before their start",
      );
      use.series.assign(Number(fromAt), Number(untilAt), use.devices);
    },
    Extended: ({ allocationId, nextId }: Market.ExtendedEvent.OutputObject) => {
      this.uses.get(allocationId)!.next = this.uses.get(nextId)!;
    },
    FeeWaived: ({ allocationId }: Market.FeeWaivedEvent.OutputObject) => {
      this.uses.get(allocationId)!.isWaived = true;
    },
    HourProven: ({ allocationId, hourAt, missingGpuSec }: Market.HourProvenEvent.OutputObject) => {
      const { series, rightId, proven } = this.uses.get(allocationId)!;
      const [fromAt, count] = [Number(hourAt), Number(missingGpuSec) / HOUR];
      proven.set(fromAt, (proven.get(fromAt) ?? 0) + count);
      series.sell(rightId, BigInt(-count), [fromAt, fromAt + HOUR]);
      series.provenCounts.set(fromAt, (series.provenCounts.get(fromAt) ?? 0) + count);
    },
    Stopped: ({ allocationId, fromAt, untilAt, feeAssets, isComplaint }: Market.StoppedEvent.OutputObject) => {
      const use = this.uses.get(allocationId)!;
      const span: [number, number] = [Number(fromAt), Number(untilAt)];
      [use.stoppedAt, use.returnedUntilAt] = span;
      if (fromAt < untilAt) use.series.sell(use.rightId, -use.gpuCount, span);
      use.series.free(...span, use.devices);
      if (isComplaint) this.burnedAssets += feeAssets;
      this.holdings = this.holdings.filter((holding) => this.hoursOf(holding).length > 0);
    },
    RestRefunded: ({ allocationId }: Market.RestRefundedEvent.OutputObject) => {
      this.restId = allocationId;
    },
    RightRefunded: ({ holder, rightId, allocationId, gpuCount, refund }: Market.RightRefundedEvent.OutputObject) => {
      const isPriceOnly = refund.indexAssets + refund.penaltyAssets === 0n;
      hold(isPriceOnly || this.seriesOf(rightId).isForward(rightId), "a spot right returned more than its price");
      if (this.uses.get(allocationId)?.stoppedAt !== undefined) return;
      const id = this.restId ?? allocationId;
      this.restId = undefined;
      if (id === 0n) this.take(holder, rightId, gpuCount);
      else this.holdings = this.holdings.filter((holding) => holding.allocationId !== id);
    },
  };

  /** The price of the delivered hours of a series that are not settled, up to one that is included. */
  private incomeAssets(series: Series, lastAt: number): bigint {
    let fineAssets = 0n;
    for (const [hourAt, assets] of series.paidAssets) {
      if (hourAt < series.settledUntilAt || hourAt > lastAt) continue;
      const forwardAssets = BigInt(series.forwardCounts.get(hourAt) ?? 0) * series.forwardAssets;
      fineAssets += forwardAssets * this.fineShareOf(series, hourAt, true);
      fineAssets += (assets - forwardAssets) * this.fineShareOf(series, hourAt, false);
    }
    return fineAssets / FINE;
  }

  /**
   * The part of an hour's price that the lot's meter shows as earned. GPUs that are not sold may be off. The sales of all
   * its series get the available ones by rank.
   */
  private fineShareOf(series: Series, hourAt: number, isForward: boolean): bigint {
    const countOf = (one: Series, isAuctioned: boolean) => {
      const forwardCount = one.forwardCounts.get(hourAt) ?? 0;
      if (hourAt >= one.endAt) return 0;
      return isAuctioned ? forwardCount : (one.soldCounts.get(hourAt) ?? 0) - forwardCount;
    };
    const soldCount = countOf(series, isForward);
    if (soldCount === 0) return 0n;
    if (!this.gpus.isTouched(series.lotId)) return FINE;
    const rankOf = ({ maintenanceHours, terms }: Series, isAuctioned: boolean) =>
      (isAuctioned ? 0 : 2) + (maintenanceHours.has(hourAt) ? 4 : Number(terms.service.flexibilityBps > 0n));
    const counts = Array<number>(7).fill(0);
    for (const one of this.series.filter(({ lotId }) => lotId === series.lotId))
      for (const isAuctioned of [true, false]) counts[rankOf(one, isAuctioned)]! += countOf(one, isAuctioned);
    // As many firm spot GPUs as were curtailed are served before the flexible auctions.
    const passedCount = Math.min(counts[2]!, this.gpus.curtailedCount(series.lotId, hourAt));
    const queue = counts
      .map((count, rank) => ({ rank, count: rank === 2 ? count - passedCount : count }))
      .toSpliced(1, 0, { rank: 2, count: passedCount });
    const served = queue
      .flatMap(({ rank, count }) => Array<number>(count).fill(rank))
      .slice(0, this.gpus.upCount(series.lotId, hourAt));
    const own = rankOf(series, isForward);
    const upGpuSec = Math.floor((served.filter((rank) => rank === own).length * HOUR * soldCount) / counts[own]!);
    const fine = (FINE * BigInt(upGpuSec)) / BigInt(soldCount * HOUR);
    return fine < FINE ? fine : FINE;
  }

  private sell(buyer: string, rightId: bigint, gpuCount: bigint): void {
    const series = this.seriesOf(rightId);
    series.sell(rightId, gpuCount);
    this.hand({ who: this.nameOf(buyer), series, rightId, gpuCount, priceAssets: series.firstAssets(rightId) });
  }

  private hand(holding: Holding): void {
    const { hostGpuCount } = holding.series;
    hold(holding.gpuCount % (hostGpuCount ?? 1n) === 0n, "a part of a host was sold");
    hold(
      hostGpuCount === undefined || HOSTED_BUYERS.includes(holding.who),
      "a series was sold past its list of buyers",
    );
    this.holdings.push(holding);
  }

  /** Removes `gpuCount` GPUs from a holder's right, and returns them with their prices. */
  private take(holder: string, rightId: bigint, gpuCount: bigint): Holding[] {
    const taken: Holding[] = [];
    let leftCount = gpuCount;
    this.holdings = this.holdings.flatMap((holding) => {
      const isIt = holding.rightId === rightId && holding.who === this.nameOf(holder);
      if (!isIt || holding.allocationId !== undefined || leftCount === 0n) return [holding];
      const count = holding.gpuCount < leftCount ? holding.gpuCount : leftCount;
      leftCount -= count;
      taken.push({ ...holding, gpuCount: count });
      return count === holding.gpuCount ? [] : [{ ...holding, gpuCount: holding.gpuCount - count }];
    });
    return taken;
  }

  private seriesOf(rightId: bigint): Series {
    return this.series.find(({ id }) => rightOf(id).seriesKey === rightOf(rightId).seriesKey)!;
  }

  private nameOf(address: string): Person {
    return PEOPLE.find((who) => this.stage.people[who].address === address)!;
  }
}
