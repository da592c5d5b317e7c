import { formatUnits } from "ethers";
import { switchedOn } from "../../scripts/mutate/schemata.ts";
import type { Signer } from "../contracts/capital-values.ts";
import { appraise } from "./appraising.ts";
import { reasonOf, refused } from "./refusal.ts";
import { Sheet } from "./sheet.ts";
import { coalitionStage, GROUP, REFERENCE_CENTS, UNIT, type CoalitionStage, type Person } from "./stage.ts";
import { Violation } from "./violation.ts";
import { Books, type Worth } from "./worth.ts";

// The state of one history, and the rule that is checked after every move: nobody outside the group loses more than the
// move has declared with `mayLose`.

/** The most that one move may cost a person through rounding, in all contracts together. */
const DUST = UNIT / 100n;

export class Game {
  readonly stage: CoalitionStage;
  readonly books: Books;
  /** Today's price of a GPU-hour, in cents. */
  cents = REFERENCE_CENTS;
  /** When the risk officer last set the depreciation curve and the ratings. */
  inputsAt: number;
  /** For each facility, the money of later payment dates that earlier dates have spent. */
  readonly spentAssets = new Map<number, bigint>();
  /** The planted fault that the next `restart` switches on (scripts/mutate/planted.ts); 0 for none. */
  faultId = 0;
  private worth: { readonly of: Worth; readonly sentCount: number } | undefined;
  private allowed = new Map<Person, bigint>();

  private readonly startAt: number;
  private snapshotId: unknown;

  private constructor(stage: CoalitionStage, books: Books) {
    [this.stage, this.books, this.startAt] = [stage, books, stage.clock.now()];
    this.inputsAt = this.startAt;
  }

  /** @param prepare changes the stage before the snapshot that every history starts from */
  static async create(prepare?: (stage: CoalitionStage) => Promise<unknown>): Promise<Game> {
    const stage = await coalitionStage();
    await prepare?.(stage);
    const game = new Game(stage, new Books(stage, await Sheet.create(stage.ethers)));
    game.snapshotId = await stage.ethers.provider.send("evm_snapshot", []);
    return game;
  }

  /** Reverts the chain and the books to the initial snapshot. */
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

  /** Allows `who` to lose up to `assets` in this move, because they give it away or a documented rule takes it. */
  mayLose(who: Person, assets: bigint): void {
    this.allowed.set(who, (this.allowed.get(who) ?? 0n) + assets);
  }

  /** Advances the clock. Time alone changes everybody's worth, so the cached figures are dropped. */
  async pass(seconds: number): Promise<void> {
    await this.stage.clock.pass(seconds);
    this.worth = undefined;
  }

  /** Runs `look` on the chain as it would be at a later time, then reverts. */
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

  /** Returns everybody's worth. The figures are cached until the next transaction. */
  async read(): Promise<Worth> {
    const sentCount = this.stage.clock.sent();
    if (this.worth?.sentCount !== sentCount) this.worth = { of: await this.books.read(), sentCount };
    return this.worth.of;
  }

  /** Runs `act`. If it is refused for a stale valuation, appraises (which anyone may do) and tries once more. */
  async withValue<T>(act: () => Promise<T>): Promise<T> {
    return act().catch(async (error: unknown) => {
      if (!/Stale/.test(reasonOf(error) ?? "")) throw error;
      await appraise(this.stage).catch(refused);
      return act();
    });
  }

  /** Runs `act` without moving the clock, and throws if somebody outside the group lost more than is allowed. */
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
