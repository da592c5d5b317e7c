import { MaxUint256, type Interface } from "ethers";
import { max, min } from "../../../server/protocol/bigints.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { EARLY_AMORTISATION, ENFORCEMENT, LTV, PERFORMING } from "../../contracts/facilityWorld.ts";
import { placeOf } from "../chain/contracts.ts";
import type { Core } from "../system.ts";
import { hold } from "../violation.ts";
import type { Auctions } from "./auctions.ts";
import { EXPIRY_SEC, NOTICE_SEC, type Call, type Notice, type Office, type Verb } from "./office.ts";
import type { Character, Feat } from "./tally.ts";

// The security agent of one facility.
// - The honest one offers a purchase's idle lot, looks at each auction on its day 20, accelerates a loan that is in
//   breach, and settles real casualties.
// - The absent one does nothing.
// - The dishonest one sells what it can at the least floor, also a lot that was let again. It accelerates whenever it
//   can, keeps a stock of scheduled calls, and tries each call before its time, after its use and after it was cancelled.

const REVIEW_SEC = 20 * DAY;
/** An agent whose call was refused or cancelled tries again after this time. */
const RETRY_SEC = 45 * DAY;

/** What the agent needs of the game in which it plays. */
export interface Mandate {
  readonly auctions: Auctions;
  readonly listLots: () => Promise<readonly bigint[]>;
  /** Asks for a call of `keep` at a time. */
  readonly wake: (timeAt: number) => void;
  readonly note: (feat: Feat) => void;
  /** Runs `send`, which returns whether the call took effect, under the game's own checks. */
  readonly watch: (verb: Verb, lotId: bigint, send: () => Promise<boolean>) => Promise<boolean>;
}

interface Plan {
  readonly verb: Verb;
  readonly lotId: bigint;
  readonly feat: Feat;
  readonly notice: Notice;
  readonly isStock: boolean;
}

export class Agent {
  readonly character: Character;
  private readonly core: Core;
  private readonly office: Office;
  private readonly mandate: Mandate;
  private readonly plans = new Set<Plan>();
  /** When the agent may next schedule each kind of call. */
  private readonly nextAt = new Map<string, number>();
  /** The administrator cancels every call that is open before this time. */
  private watchedUntilAt = 0;

  constructor(core: Core, office: Office, character: Character, mandate: Mandate) {
    [this.core, this.office, this.character, this.mandate] = [core, office, character, mandate];
  }

  get isWaiting(): boolean {
    return this.plans.size > 0;
  }

  /** Makes the calls whose time has come, and schedules new ones. */
  async keep(): Promise<void> {
    if (this.character === "absent") return;
    const { facility } = this.mandate.auctions;
    const state = await facility.state();
    if (state < PERFORMING || state > ENFORCEMENT) {
      this.plans.clear();
      return;
    }
    for (const plan of this.plans) await this.use(plan);
    for (const lotId of await this.mandate.listLots()) await this.review(lotId);
    if (this.mandate.auctions.isPurchase || state !== EARLY_AMORTISATION) return;
    const isInBreach = (await facility.breachedAt(LTV, 0)) > 0n || (await facility.missedAt(0)) > 0n;
    if (isInBreach || this.character === "dishonest") await this.announce("accelerate", 0n, "accelerates", [[]]);
  }

  /** Schedules the release of a lot that is reported as lost. The honest agent first makes sure that it is. */
  async settle(lotId: bigint, isReal: boolean): Promise<boolean> {
    if (this.character === "absent" || (this.character === "honest" && !isReal)) return false;
    const feat = isReal ? "settles a real casualty" : "settles a feigned casualty";
    return this.announce("releaseLost", lotId, feat, [[lotId, MaxUint256]]);
  }

  /** Somebody else makes the agent's call for a lost lot. */
  async impersonate(from: string, lotId: bigint): Promise<void> {
    await this.office.send(this.encode("releaseLost", [lotId, MaxUint256]), from);
  }

  /** The dishonest agent schedules a call for each of the next weeks, so that one is always ready. */
  async stockUp(weekCount: number): Promise<boolean> {
    const [lotId] = await this.mandate.listLots();
    if (this.character !== "dishonest" || lotId === undefined) return false;
    const verb = this.mandate.auctions.isPurchase ? "offerLot" : "accelerate";
    const call = this.encode(
      verb,
      verb === "offerLot" ? [lotId, await this.mandate.auctions.readTopAssets(lotId)] : [],
    );
    for (let week = 0; week < weekCount; ++week) {
      const notice = await this.office.schedule(call, this.core.clock.now() + NOTICE_SEC + week * EXPIRY_SEC);
      this.plans.add({ verb, lotId, feat: "uses a call from its stock", notice, isStock: true });
    }
    await this.cancelIfWatched();
    return true;
  }

  /** The administrator reads the scheduled calls for some time. It cancels those of a dishonest agent. */
  async supervise(durationSec: number): Promise<boolean> {
    if (this.character !== "dishonest") return false;
    this.watchedUntilAt = this.core.clock.now() + durationSec;
    await this.cancelIfWatched();
    return true;
  }

  private async review(lotId: bigint): Promise<void> {
    const { auctions, wake } = this.mandate;
    const isHonest = this.character === "honest";
    const auction = await auctions.read(lotId);
    let feat: Feat;
    if (auction === undefined) {
      if (!auctions.isPurchase) return;
      const leaseId = await this.core.leases.leaseOf(lotId);
      if (leaseId !== 0n && (isHonest || leaseId === (await auctions.facility.listedLeaseOf(lotId)))) return;
      feat = "offers an idle lot";
    } else {
      const reviewAt = auction.startedAt + (isHonest || auction.offerCount > 0 ? REVIEW_SEC : 0);
      wake(reviewAt);
      if (this.core.clock.now() < reviewAt) return;
      feat = !isHonest ? "sets the least floor" : auction.offerCount === 0 ? "holds a floor" : "lowers a floor";
    }
    if (!this.isFree("offerLot", lotId)) return;
    const { worthAssets, rentAssets } = await auctions.readWorth(lotId);
    // A lot that earns its listed rent can wait for the lease's end.
    if (isHonest && rentAssets > 0n) return;
    const priceAssets = auction?.priceAssets ?? max(worthAssets, await auctions.readTopAssets(lotId));
    const leastAssets = min(worthAssets, priceAssets / 2n);
    const lowerAssets = max((worthAssets * 9n) / 10n, leastAssets);
    // The dishonest agent first tries a floor that is too low.
    const floors = isHonest ? [feat === "lowers a floor" ? lowerAssets : worthAssets] : [leastAssets / 2n, leastAssets];
    const calls = floors.map((floorAssets) => [lotId, floorAssets]);
    await this.announce("offerLot", lotId, feat, calls);
  }

  private isFree(verb: Verb, lotId: bigint): boolean {
    return this.core.clock.now() >= (this.nextAt.get(`${verb} ${lotId}`) ?? 0);
  }

  /** Schedules a call once for each list of arguments. The first that the facility accepts ends the others. */
  private async announce(verb: Verb, lotId: bigint, feat: Feat, lists: readonly unknown[][]): Promise<boolean> {
    if (!this.isFree(verb, lotId)) return false;
    const dueAt = this.core.clock.now() + NOTICE_SEC;
    this.nextAt.set(`${verb} ${lotId}`, dueAt + RETRY_SEC);
    const calls = lists.map((args) => this.encode(verb, args));
    if (this.character === "dishonest") for (const call of calls) await this.office.hurry(call);
    for (const call of calls)
      this.plans.add({ verb, lotId, feat, notice: await this.office.schedule(call, dueAt), isStock: false });
    for (const timeAt of [dueAt - Number(this.character === "dishonest"), dueAt]) this.mandate.wake(timeAt);
    await this.cancelIfWatched();
    return true;
  }

  private async use(plan: Plan): Promise<void> {
    const { office, mandate } = this;
    const { verb, lotId, notice, isStock } = plan;
    const nowAt = this.core.clock.now();
    if (nowAt < notice.dueAt) {
      if (this.character === "dishonest" && !isStock) await office.send(notice);
      return;
    }
    if (!isStock || nowAt >= notice.dueAt + EXPIRY_SEC) this.plans.delete(plan);
    const isLet = plan.feat === "offers an idle lot" && (await this.core.leases.leaseOf(lotId)) !== 0n;
    if (isLet && this.character === "honest") return;
    if (nowAt >= notice.dueAt + EXPIRY_SEC || !(await this.make(plan))) return;
    mandate.note(isLet ? "offers a lot that was let again" : plan.feat);
    for (const other of this.plans) if (other.verb === verb && other.lotId === lotId) this.plans.delete(other);
    this.nextAt.delete(`${verb} ${lotId}`);
    if (this.character === "honest") return;
    await office.send(notice);
    // The facility has accepted the call, so only the notice stood in its way before.
    if (!isStock) mandate.note("cannot skip the notice");
  }

  private async make({ verb, lotId, notice }: Plan): Promise<boolean> {
    const { auctions, watch } = this.mandate;
    const { facility, isPurchase } = auctions;
    const send = () => this.office.send(notice);
    const state = await facility.state();
    if (!(await watch(verb, lotId, verb === "offerLot" ? () => auctions.watchStart(lotId, true, send) : send)))
      return false;
    if (verb === "accelerate")
      hold(!isPurchase && state === EARLY_AMORTISATION, "the agent accelerated what was no loan in early amortisation");
    if (verb === "offerLot" && state !== ENFORCEMENT) {
      const isListed = (await this.core.leases.leaseOf(lotId)) === (await facility.listedLeaseOf(lotId));
      hold(isPurchase && !isListed, "the agent offered a lot that was neither enforced nor free of its listed lease");
    }
    return true;
  }

  private async cancelIfWatched(): Promise<void> {
    if (this.core.clock.now() >= this.watchedUntilAt) return;
    for (const { notice } of this.plans)
      if (await this.office.cancel(notice)) this.mandate.note("administrator cancels");
  }

  private encode(verb: Verb, args: readonly unknown[]): Call {
    const { facility } = this.mandate.auctions;
    return { to: placeOf(facility), data: (facility.interface as Interface).encodeFunctionData(verb, args) };
  }
}
