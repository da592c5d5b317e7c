import { BPS, RAY } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../types/index.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { refused } from "../refusal.ts";
import type { Core } from "../system.ts";
import { hold, money } from "../violation.ts";

// The game's own record of a facility's falling prices, and the bounds that hold whatever the agent does. No price jumps
// down, or falls faster than to its floor in 30 days. Without the agent, a floor is the lot's book value and listed rent,
// or a fifth below the price in a later auction without such rent. The agent can go down to half of the price.

export const AUCTION_SEC = 30 * DAY;

interface Auction {
  readonly startAssets: bigint;
  readonly floorAssets: bigint;
  readonly startedAt: number;
  /** How often the agent has set the floor since the price left the top. */
  readonly offerCount: number;
}

export class Auctions {
  readonly facility: Facility;
  readonly isPurchase: boolean;
  private readonly core: Core;
  private readonly startBps: bigint;
  private readonly latest = new Map<bigint, Auction>();
  private readonly falls = new Map<bigint, bigint>();

  constructor(core: Core, facility: Facility, isPurchase: boolean, startBps: number) {
    [this.core, this.facility, this.isPurchase, this.startBps] = [core, facility, isPurchase, BigInt(startBps)];
  }

  /** The most that any auction of a lot has let its price fall in a day. */
  getDaysFallAssets(lotId: bigint): bigint {
    return this.falls.get(lotId) ?? 0n;
  }

  /** The lot's auction with its present price, if that is one which falls. Throws if it has fallen too fast. */
  async read(lotId: bigint): Promise<(Auction & { readonly priceAssets: bigint }) | undefined> {
    const auction = this.latest.get(lotId);
    if (auction === undefined) return undefined;
    const priceAssets = await this.facility.auctionPriceAssets(lotId).catch(refused);
    if (priceAssets === undefined || !(await this.facility.isPledged(lotId))) return void this.latest.delete(lotId);
    const { startAssets, floorAssets, startedAt } = auction;
    const elapsedSec = BigInt(Math.min(this.core.clock.now() - startedAt, AUCTION_SEC));
    const leastAssets = startAssets - ((startAssets - floorAssets) * elapsedSec) / BigInt(AUCTION_SEC);
    hold(priceAssets >= leastAssets, `a price fell to ${money(priceAssets)}, ahead of ${money(leastAssets)}`);
    return { ...auction, priceAssets };
  }

  /** The agreed part of a lot's cost, in the facility's token. A first auction starts no lower. */
  async readTopAssets(lotId: bigint): Promise<bigint> {
    const { rateRay } = await this.facility.exchangeRate();
    return ((((await this.core.registry.lot(lotId)).costAssets * rateRay) / RAY) * this.startBps) / BPS;
  }

  /** A lot's book value with the rent of the whole months that its listed lease will invoice, and that rent. */
  async readWorth(lotId: bigint): Promise<{ worthAssets: bigint; rentAssets: bigint }> {
    const { leases, valuation } = this.core;
    const leaseId = await leases.leaseOf(lotId);
    let rentAssets = 0n;
    if (leaseId !== 0n && leaseId === (await this.facility.listedLeaseOf(lotId))) {
      const { settledCount, endCount, endAt } = (await leases.lease(leaseId)).status;
      const wholeCount = endAt === 0n ? endCount : endCount - 1n;
      const isLevel = (await leases.stepBitsOf(leaseId)) === 0n;
      for (let index = settledCount; index < wholeCount; ++index)
        rentAssets += await leases.rentAt(leaseId, isLevel ? settledCount : index);
    }
    const { rateRay } = await this.facility.exchangeRate();
    return { worthAssets: ((await valuation.bookAssets(lotId)) * rateRay) / RAY + rentAssets, rentAssets };
  }

  /** Runs `send`, which returns false or throws unless it starts the lot's auction. Checks that one's start and floor. */
  async watchStart(lotId: bigint, isAgents: boolean, send: () => Promise<unknown>): Promise<boolean> {
    const { facility, core } = this;
    const before = await this.read(lotId);
    if ((await send()) === false) return false;
    if (!this.isPurchase && (await facility.state()) !== ENFORCEMENT) return true;
    const event = facility.interface.getEvent("AuctionStarted");
    const { data, topics } = core.clock.logs.findLast((log) => log.topics[0] === event.topicHash)!;
    const [, startAssets, floorAssets] = facility.interface.decodeEventLog(event, data, topics) as unknown as [
      bigint,
      bigint,
      bigint,
    ];
    const { worthAssets, rentAssets } = await this.readWorth(lotId);
    const fromAssets = before?.priceAssets ?? (await this.readTopAssets(lotId)) + rentAssets;
    hold(startAssets >= fromAssets, `a price jumped from ${money(fromAssets)} down to ${money(startAssets)}`);
    const isRunning = before !== undefined && core.clock.now() < before.startedAt + AUCTION_SEC;
    hold(isAgents || !isRunning, "a stranger replaced an auction that was running");
    const keptPercent = isAgents ? 50n : before !== undefined && rentAssets === 0n ? 80n : 100n;
    hold(
      floorAssets >= worthAssets || floorAssets >= (startAssets * keptPercent) / 100n,
      `${isAgents ? "the agent" : "a stranger"} set a floor of ${money(floorAssets)} under a price of ` +
        `${money(startAssets)}, for a lot that is worth ${money(worthAssets)}`,
    );
    const offerCount = (before?.offerCount ?? 0) + Number(isAgents);
    this.latest.set(lotId, { startAssets, floorAssets, startedAt: core.clock.now(), offerCount });
    const fallAssets = ((startAssets - floorAssets) * BigInt(DAY)) / BigInt(AUCTION_SEC) + 1n;
    if (fallAssets > this.getDaysFallAssets(lotId)) this.falls.set(lotId, fallAssets);
    return true;
  }
}
