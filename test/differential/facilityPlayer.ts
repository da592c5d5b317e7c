import type { Interface } from "ethers";
import { ROLES } from "../../server/deploy/governance.ts";
import { CHARACTERS, nameFeat, type Character } from "../coalition/agent/tally.ts";
import { createWorld } from "../contracts/facilityWorld.ts";
import type { Surroundings } from "../../server/model/collateral.ts";
import type * as model from "../../server/model/facility.ts";
import type { PaymentDate } from "../../server/model/payment.ts";
import { RAY } from "../../server/protocol/units.ts";
import { PAYEES } from "./deal.ts";
import type { Feat } from "./feats.ts";
import { describeLeases, type Lease } from "./leaseBook.ts";
import { Player, type Contract } from "./player.ts";
import type { Random } from "./random.ts";
import { Stage } from "./stage.ts";

// The actors and the state of a facility's history.

export const HOLDERS = ["holder0", "holder1", "holder2"] as const;
export const LOTS = ["1", "2", "3"] as const;
export const [SPONSOR, ANYONE, FIRST_HOLDER] = [0, 1, 2] as const;
export const ADMIN = SPONSOR;
/** The last holder operates every lot, and borrows in a loan. */
export const OPERATOR = FIRST_HOLDER + HOLDERS.length - 1;
const FIRST_PAYEE = FIRST_HOLDER + HOLDERS.length;
export const AGENT = FIRST_PAYEE + PAYEES.length;
const ACTOR_COUNT = AGENT + 1;

/** A call that the agent has scheduled. */
export interface Notice {
  readonly verb: "offerLot" | "accelerate" | "releaseLost";
  readonly args: [lotId: string, assets: bigint] | [];
  /** Bytes after the arguments, which tell equal calls apart. */
  readonly suffix: string;
  readonly dueAt: bigint;
  /** Whether it is neither used nor cancelled. */
  isOpen: boolean;
}

/** A facility in the model together with its contracts on the chain. */
export interface Both {
  /** The book value of each listed lot at the creation, as a part of its cost. */
  readonly listedBookBps: ReadonlyMap<string, bigint>;
  readonly facility: model.Facility;
  readonly address: string;
  readonly tokens: readonly string[];
  /** Payment dates that were run but are not yet compared. */
  readonly newDates: PaymentDate[];
  /** Money that the leases hold for the facility, with the day on which it arrived. */
  waiting: model.Receipt[];
  /** How well rents cover what is due, as an index into `MOODS`. */
  mood: number;
  /** The lots that were released as lost, and whose leases pay the facility. */
  lostLotIds: string[];
  readonly listedLeaseIds: ReadonlySet<number>;
  /** The calls that a dishonest agent has scheduled ahead of any cause. */
  readonly stock: Notice[];
  /** From this date on no rent comes in. */
  readonly doomIndex: number;
}

/** The small world, with leases that a facility can list. */
export async function openWorld() {
  const world = await createWorld();
  const rent = await world.ethers.deployContract("MockListedRent", [world.facilities, world.asset]);
  return { ...world, rent, settings: { ...world.settings, leases: await rent.getAddress() } };
}

export type World = Awaited<ReturnType<typeof openWorld>>;

/** A stage whose actors are admitted and rich. The agent has a deployment's roles and delays. */
export async function openStage(world: World): Promise<Stage> {
  const { asset, rent, facility, senior, manager, pledges } = world;
  const stage = await Stage.create(world, ACTOR_COUNT, [facility.interface, senior.interface]);
  const data = asset.interface.encodeFunctionData("approve", [await rent.getAddress(), 2n ** 256n - 1n]);
  const acts = [];
  for (const [actorIndex, actor] of stage.actors.entries()) {
    await world.admit(actor);
    await asset.mint(actor, 10n ** 40n);
    acts.push({ actorIndex, target: await asset.getAddress(), data, isRefused: false, text: "approve" });
  }
  await pledges.setOperator(stage.actors[OPERATOR]!);
  for (const { roleId, delaySec } of [ROLES.AGENT, ROLES.ENFORCER])
    await manager.getFunction("grantRole")(roleId, stage.actors[AGENT], delaySec);
  await manager.getFunction("grantRole")(0, stage.actors[ADMIN], 0);
  await stage.play((await stage.latestAt()) + 1n, acts, true);
  return stage;
}

/** Whether the sponsor holds every share of a class. */
export function isWithSponsor({ shares }: model.ClassBook): boolean {
  return shares.holders.get("sponsor")?.shares === shares.supply;
}

export class FacilityPlayer extends Player {
  readonly world: World;
  /** The book values that were set; the others are the lots' cost. */
  readonly bookValues = new Map<string, bigint>();

  /** Draws the agent, the tables of call prices, and the events of outside.ts. */
  readonly side = this.random.fork();
  readonly agent: Character = this.side.pick(CHARACTERS);
  /** The live lease of each lot, and how many leases and notices there were. */
  readonly leases = new Map<string, Lease>();
  serial = 0;
  /** Whom the token refuses. */
  frozen: Surroundings["frozen"];
  /** The evidence classes that were set since the draw. */
  readonly evidenceClasses = new Map<string, number>();

  /** Whether lessees buy lots. The mock of the leases has no event for that, which a replay would need. */
  hasPurchases = true;

  /** With these, its facilities have debt terms and a foreign token. */
  readonly rateSources: Record<"feed" | "referenceRates", Contract> | undefined;
  readonly rates: model.Facility["rates"] = new Map();
  rateRay = RAY;

  constructor(stage: Stage, random: Random, world: World, rateSources?: FacilityPlayer["rateSources"]) {
    super(stage, random);
    this.world = world;
    this.rateSources = rateSources;
  }

  /** The facts outside the facility's books that a lot's price depends on. */
  around({ waiting, listedLeaseIds }: Both): Surroundings {
    const { bookValues, rateRay, frozen } = this;
    return { waiting, bookValues, rateRay, frozen, ...describeLeases(this.leases, listedLeaseIds, this.nowAt) };
  }

  /** Counts a feat under the agent of this history. */
  note(feat: Feat): void {
    this.count(nameFeat(this.agent, feat));
  }

  setBookValue(lotId: string, assets: bigint): void {
    this.queue(ANYONE, this.world.appraisal, "setLotAssets", [lotId, 0n, assets]);
    this.bookValues.set(lotId, assets);
  }

  /** Queues a call of the facility, by default from any account. `isDone` says whether the model accepted it. */
  attempt(both: Both, verb: string, args: unknown[], isDone: boolean, actorIndex: number = ANYONE): void {
    this.act(actorIndex, both, verb, args, !isDone);
    this.count(isDone ? verb : `${verb} refused`);
  }

  act(actorIndex: number, { address }: Both, verb: string, args: unknown[] = [], isRefused = false): void {
    this.queue(actorIndex, { target: address, interface: this.calls }, verb, args, isRefused);
  }

  /** Queues a call of a class token. */
  ask(
    actorIndex: number,
    { tokens }: Both,
    classIndex: number,
    verb: string,
    args: unknown[],
    isRefused = false,
  ): void {
    const token = { target: tokens[classIndex], interface: this.world.senior.interface };
    this.queue(actorIndex, token, verb, args, isRefused);
  }

  accounts(): { holders: Map<string, string>; payees: Map<string, string> } {
    const named = (names: readonly string[], first: number) =>
      new Map(names.map((name, index) => [name, this.stage.actors[first + index]!]));
    return {
      holders: named(HOLDERS, FIRST_HOLDER),
      payees: named(PAYEES, FIRST_PAYEE).set("operator", this.stage.actors[OPERATOR]!),
    };
  }

  payeeActor(payeeIndex: number): number {
    return FIRST_PAYEE + payeeIndex;
  }

  private get calls(): Interface {
    return this.world.facility.interface;
  }
}
