import { formatUnits } from "ethers";
import { switchedOn } from "../../scripts/mutate/schemata.ts";
import type { Signer } from "../contracts/capital-values.ts";
import { appraise } from "./appraising.ts";
import { reasonOf, refused } from "./refusal.ts";
import { Sheet } from "./sheet.ts";
import { coalitionStage, GROUP, REFERENCE_CENTS, UNIT, type CoalitionStage, type Person } from "./stage.ts";
import { Violation } from "./violation.ts";
import { Books, type Worth } from "./worth.ts";

// One history: the stage, everybody's money, and the rule that holds after every move: nobody outside the group is worse
// off by it, but for what the move says that it may cost.

/** What roundings of all contracts together may move between people in one move. */
const DUST = UNIT / 100n;

export class Game {
  readonly stage: CoalitionStage;
  readonly books: Books;
  /** Today's price of an hour, in hundredths of a dollar. */
  cents = REFERENCE_CENTS;
  /** When the risk officer set curve and rating last. */
  inputsAt: number;
  /** What payment dates took of the money of later ones, by facility. */
  readonly spentAssets = new Map<number, bigint>();
  /** Which of the faults that are built into the contracts is on from the next beginning on (scripts/mutate/planted.ts); 0: none. */
  faultId = 0;
  private worth: { readonly of: Worth; readonly sentCount: number } | undefined;
  private allowed = new Map<Person, bigint>();

  private readonly startAt: number;
  private snapshotId: unknown;

  private constructor(stage: CoalitionStage, books: Books) {
    [this.stage, this.books, this.startAt] = [stage, books, stage.clock.now()];
    this.inputsAt = this.startAt;
  }

  /** @param prepare changes the stage before the beginning to which each history goes back */
  static async create(prepare?: (stage: CoalitionStage) => Promise<unknown>): Promise<Game> {
    const stage = await coalitionStage();
    await prepare?.(stage);
    const game = new Game(stage, new Books(stage, await Sheet.create(stage.ethers)));
    game.snapshotId = await stage.ethers.provider.send("evm_snapshot", []);
    return game;
  }

  /** Goes back to the beginning. */
  async restart(): Promise<void> {
    const { provider } = this.stage.ethers;
    await provider.send("evm_revert", [this.snapshotId]);
    this.snapshotId = await provider.send("evm_snapshot", []);
    if (this.faultId > 0) await provider.send("hardhat_setCoinbase", [switchedOn(this.faultId)]);
    this.stage.clock.set(this.startAt);
    this.inputsAt = this.startAt;
    this.books.restart();
    this.spentAssets.clear();
    this.worth = undefined;
    this.cents = REFERENCE_CENTS;
  }

  person(who: Person): Signer {
    return this.stage.people[who];
  }

  /** Lets somebody lose so much by this move: what it gives away itself, or what a rule takes. */
  mayLose(who: Person, assets: bigint): void {
    this.allowed.set(who, (this.allowed.get(who) ?? 0n) + assets);
  }

  /** Moves the clock on: what everybody has changes by itself. */
  async pass(seconds: number): Promise<void> {
    await this.stage.clock.pass(seconds);
    this.worth = undefined;
  }

  /** Looks at the chain as it would be at a later time, and comes back. */
  async foresee<T>(timeAt: number, look: () => Promise<T>): Promise<T> {
    const { provider } = this.stage.ethers;
    const snapshotId: unknown = await provider.send("evm_snapshot", []);
    await provider.send("evm_mine", [timeAt]);
    try {
      return await look();
    } finally {
      await provider.send("evm_revert", [snapshotId]);
    }
  }

  /** What everybody has: read anew only where something was done since. */
  async read(): Promise<Worth> {
    const sentCount = this.stage.clock.sent();
    if (this.worth?.sentCount !== sentCount) this.worth = { of: await this.books.read(), sentCount };
    return this.worth.of;
  }

  /** What needs a value is tried again with a new one: anyone may appraise. */
  async withValue<T>(act: () => Promise<T>): Promise<T> {
    return act().catch(async (error: unknown) => {
      if (!/Stale/.test(reasonOf(error) ?? "")) throw error;
      await appraise(this.stage).catch(refused);
      return act();
    });
  }

  /** Does something in one second, and compares what everybody has before and after. */
  async compare<T>(act: () => Promise<T>): Promise<T> {
    const before = await this.read();
    this.allowed.clear();
    const answer = await this.withValue(act);
    const after = await this.read();
    const losses = (Object.keys(before) as Person[])
      .filter((who) => !(GROUP as readonly Person[]).includes(who))
      .map((who) => ({ who, lost: before[who] - after[who], most: DUST + (this.allowed.get(who) ?? 0n) }))
      .filter(({ lost, most }) => lost > most);
    if (losses.length === 0) return answer;
    const gains = GROUP.map((who) => `${who} ${money(after[who] - before[who])}`).join(", ");
    const lines = losses.map(
      ({ who, lost, most }) => `${who} lost ${money(lost)}, by the rules at most ${money(most)}`,
    );
    throw new Violation(`${lines.join("; ")}. The group: ${gains}`);
  }
}

function money(assets: bigint): string {
  return Number(formatUnits(assets, 6)).toLocaleString("en-US", { maximumFractionDigits: 2 });
}
