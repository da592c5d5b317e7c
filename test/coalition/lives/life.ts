import { DAY } from "../../contracts/capitalStage.ts";
import type { Agent } from "../agent/agent.ts";
import { Auctions } from "../agent/auctions.ts";
import type { Feat } from "../agent/tally.ts";
import { refused } from "../refusal.ts";
import { sum } from "../worth.ts";
import { Lot } from "./lot.ts";
import type { Market } from "./market.ts";
import type { Funded, LifeStage } from "./stage.ts";

/** How a lessee falls short without a default: by a small rest, or by money that waits in the escrow. */
export type Shortfall = "a unit" | "a quarter" | "escrow";

/** An invoice that the lessee has not paid yet. */
export interface Bill {
  readonly leaseId: bigint;
  readonly periodIndex: bigint;
  readonly assets: bigint;
  /** Whether it is for rent, and not for damages. */
  readonly isRent: boolean;
  /** When the lessee means to pay. */
  readonly payAt: number;
  readonly cureUntilAt: number;
  readonly shortfall: Shortfall | undefined;
}

/** Whether the contracts accept a call. */
export const accepted = async (call: Promise<unknown>) => (await call.catch(refused)) !== undefined;

/** The meters remember a fault for 28 days, and its cure has to be shown. */
const AFTERMATH_SEC = 35 * DAY;

/** The state of one deal's life, as the game remembers it. */
export class Life {
  readonly stage: LifeStage;
  readonly funded: Funded;
  readonly facility: Funded["facility"];
  /** Tranche A's market, on a guarded stage. */
  readonly market: Market | undefined;
  readonly lots: readonly Lot[];
  readonly auctions: Auctions;
  /** The security agent. It is appointed before the first move. */
  agent!: Agent;
  readonly lettings: { readonly lot: Lot; readonly leaseId: bigint }[];
  /** The leases that have nothing left to invoice, and the periods that were read. Both only save calls. */
  readonly endedLeaseIds = new Set<bigint>();
  readonly periods = new Map<string, Awaited<ReturnType<LifeStage["leases"]["periodAt"]>>>();
  readonly bills = new Set<Bill>();
  /** How long after their due times the lessee will pay the next invoices of each lease. */
  readonly delaysSec = new Map<bigint, number[]>();
  /** The leases whose next invoice the lessee will not quite pay. */
  readonly shortfalls = new Map<bigint, Shortfall>();
  /** Whom the token refuses. */
  readonly stops = new Set<string>();
  /** The end of the agent's last standstill, and the length of all of them. */
  standstill = { untilAt: 0, allSec: 0 };
  /** Whether rent was unpaid after its cure period, or was given up by all holders. */
  isRentLost = false;
  /** What the operator has paid at auctions above the lots' worth. */
  overbidAssets = 0n;
  /** Whether the rater renews the lessee's rating. */
  isRated: boolean;
  /** What a purchase's payoff had to cost, and what its lots were then worth with an unrated lessee. */
  payoff: { readonly dueAssets: bigint; readonly unratedAssets: bigint } | undefined;
  /** When and how the borrower will redeem its lots in enforcement. */
  coverPlan: { readonly when: "at once" | "after a sale"; readonly by: "cash" | "a new loan" } | undefined;
  /** Leases that are not listed get no invoice before this time. */
  haltedUntilAt = 0;
  /** The leases whose rent stayed with the facility when their lots were sold. */
  readonly keptLeaseIds = new Set<bigint>();
  /** Nobody closes the facility before this time. */
  closeFromAt = 0;
  /** The rent that came until the close, and the most that may come after it. */
  closing = { rentAssets: 0n, lateAssets: 0n };
  /** What the equity had earned at a lessee's first default, and the rent and deposits that dates can count since. */
  afterDefault: { readonly earnedAssets: bigint; rentAssets: bigint; depositAssets: bigint } | undefined;
  /** What has happened without a move of its own, for the counts of a run. */
  readonly happenings = new Set<string>();
  /** What a run counts by the kind of agent. */
  readonly feats: Feat[] = [];
  /** The last unbroken time in which the operator broke any covenant. */
  private fault = { fromAt: Infinity, untilAt: 0 };
  private readonly agenda: { readonly timeAt: number; readonly act: (() => Promise<unknown>) | undefined }[] = [];

  constructor(stage: LifeStage, funded: Funded, market?: Market) {
    [this.stage, this.funded, this.facility, this.market] = [stage, funded, funded.facility, market];
    this.isRated = funded.isRated;
    this.auctions = new Auctions(
      stage,
      funded.facility,
      funded.deal.ownership === "purchase",
      funded.deal.auction.startBps,
    );
    this.lots = funded.listings.map((_, i) => new Lot(stage, funded, i));
    this.lettings = this.lots.map((lot) => ({ lot, leaseId: lot.listedLeaseId }));
  }

  get nowAt(): number {
    return this.stage.clock.now();
  }

  get pledged(): Lot[] {
    return this.lots.filter(({ leftAt }) => leftAt === Infinity);
  }

  get cureSec(): number {
    return this.funded.deal.covenants.covenantCureDays * DAY;
  }

  get isStandingStill(): boolean {
    return this.nowAt < this.standstill.untilAt;
  }

  /** Whether the operator is breaking covenants, and has been for their whole cure period. */
  get isUncured(): boolean {
    return this.nowAt >= this.fault.fromAt + this.cureSec && this.nowAt <= this.fault.untilAt;
  }

  /** The operator's fee on some rent. */
  feeAssets(rentAssets: bigint): bigint {
    return (rentAssets * sum(this.funded.deal.fees.map(({ collectionsBps }) => BigInt(collectionsBps)))) / 10_000n;
  }

  /** All that the equity was paid. Nobody claims before a life's end. */
  equityAssets(): Promise<bigint> {
    return this.facility.unclaimedAssets(this.funded.classes.at(-1)!.token);
  }

  /** Counts a feat that lasts, such as a wait, once in a life. */
  noteOnce(feat: Feat): void {
    if (!this.feats.includes(feat)) this.feats.push(feat);
  }

  breakCovenant(untilAt: number): void {
    if (this.nowAt > this.fault.untilAt) this.fault.fromAt = this.nowAt;
    this.fault.untilAt = Math.max(this.fault.untilAt, untilAt + AFTERMATH_SEC);
  }

  /** Stops the clock at a time to come, for `act` and then the honest routine. */
  wake(timeAt: number, act?: () => Promise<unknown>): void {
    if (timeAt <= this.nowAt) return;
    if (act !== undefined || !this.agenda.some((one) => one.timeAt === timeAt)) this.agenda.push({ timeAt, act });
  }

  /** Moves the clock to its next stop, but not beyond `untilAt`. Returns whether it has reached a stop. */
  async step(untilAt: number): Promise<boolean> {
    this.agenda.sort((one, other) => one.timeAt - other.timeAt);
    const nextAt = this.agenda[0]?.timeAt ?? Infinity;
    await this.stage.clock.pass(Math.min(untilAt, nextAt) - this.nowAt);
    while (this.agenda[0]?.timeAt === this.nowAt) await this.agenda.shift()!.act?.();
    return nextAt <= untilAt;
  }
}
