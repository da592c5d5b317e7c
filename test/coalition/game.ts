import { switchedOn } from "../../scripts/mutate/schemata.ts";
import type { Ownership } from "../../server/protocol/deal.ts";
import type { Signer } from "../contracts/capitalValues.ts";
import type { Agent } from "./agent/agent.ts";
import type { Feat } from "./agent/tally.ts";
import { appraise } from "./appraising.ts";
import { ANYTHING } from "./chain/chain.ts";
import { Sheet } from "./chain/sheet.ts";
import { reasonOf, refused } from "./refusal.ts";
import { coalitionStage, GROUP, PEOPLE, REFERENCE_CENTS, UNIT, type CoalitionStage, type Person } from "./stage.ts";
import { money, Violation } from "./violation.ts";
import { Books, least, type Count } from "./worth.ts";

// The state of one history, and the rule that is checked after every move: nobody outside the group loses more than the
// move has declared with `mayLose`.

/** The most that one move may cost a person through rounding, in all contracts together. */
export const DUST = UNIT / 100n;
const OUTSIDERS = PEOPLE.filter((who) => !(GROUP as readonly Person[]).includes(who));

/** Everybody's worth by the two readings that a loss is measured with. */
export interface Standing {
  readonly low: Count;
  readonly high: Count;
}

export class Game {
  readonly stage: CoalitionStage;
  readonly books: Books;
  /** Today's price of a GPU-hour, in cents. */
  cents = REFERENCE_CENTS;
  /** When the risk officer last set the depreciation curve and the ratings. */
  inputsAt = 0;
  /** The planted fault that the next `restart` switches on (scripts/mutate/planted.ts); 0 for none. */
  faultId = 0;
  /** The security agent, once for each facility. */
  agents: readonly Agent[] = [];
  /** Counts a feat under the agent of this history. */
  note: (feat: Feat) => void = () => undefined;
  private readonly allowed = new Map<Person, bigint>();
  private readonly restore: () => Promise<void>;
  private readVersion = -1;

  private constructor(stage: CoalitionStage, books: Books, restore: () => Promise<void>) {
    [this.stage, this.books, this.restore] = [stage, books, restore];
  }

  /**
   * @param prepare changes the stage before the snapshot that every history starts from
   * @param isListed whether the first facility lists its lots and leases
   * @param isForeign whether the stage has euros, floating coupons and steps of rent
   * @param ownership who owns the listed lots
   */
  static async create(
    prepare?: (stage: CoalitionStage) => Promise<unknown>,
    isListed = false,
    isForeign = false,
    ownership?: Ownership,
  ): Promise<Game> {
    const stage = await coalitionStage(isListed, isForeign, ownership);
    await prepare?.(stage);
    const sheet = new Sheet(stage.clock, await stage.ethers.deployContract("MockReader"));
    return new Game(stage, new Books(stage, sheet), await stage.clock.mark());
  }

  /** Takes the chain and the books back to the stage's start. */
  async restart(): Promise<void> {
    const { clock } = this.stage;
    await this.restore();
    if (this.faultId > 0) await clock.request("hardhat_setCoinbase", [switchedOn(this.faultId)]);
    this.inputsAt = clock.now();
    this.cents = REFERENCE_CENTS;
    this.books.restart();
  }

  person(who: Person): Signer {
    return this.stage.people[who];
  }

  /** Allows `who` to lose up to `assets` in this move, because they give it away or a documented rule takes it. */
  mayLose(who: Person, assets: bigint): void {
    this.allowed.set(who, (this.allowed.get(who) ?? 0n) + assets);
  }

  /** Brings the books up to date, and returns everybody's worth. */
  async read(): Promise<Standing> {
    const version = this.stage.clock.versionOf(ANYTHING);
    if (version !== this.readVersion) await this.books.read();
    this.readVersion = version;
    return { low: this.books.count("low"), high: this.books.count("high") };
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
  async compare<T>(act: (before: Standing) => Promise<T>): Promise<T> {
    const before = await this.read();
    const debtor = this.books.cells.places[0]!.loans.find(({ who }) => who === "debtor")!;
    const [debtShares, postedShares] = [debtor.debt(), debtor.collateral()];
    const debtAssets = this.books.debtAssets(0, debtShares);
    const answer = await this.withValue(() => {
      this.allowed.clear();
      return act(before);
    });
    const after = await this.read();
    if (debtor.collateral() < postedShares) throw new Violation("the debtor lost shares that it had posted");
    // The market books the interest of the time before with its next transaction.
    const interest = this.books.debtAssets(0, debtShares) - debtAssets;
    if (interest > 0n) this.mayLose("debtor", interest);
    const lostOf = (who: Person) =>
      least(before.low.worth[who] - after.low.worth[who], before.high.worth[who] - after.high.worth[who]);
    const mostOf = (who: Person) => DUST + (this.allowed.get(who) ?? 0n);
    const losers = OUTSIDERS.filter((who) => lostOf(who) > mostOf(who));
    if (losers.length === 0) return answer;
    await this.books.verify();
    const gains = GROUP.map((who) => `${who} ${money(after.low.worth[who] - before.low.worth[who])}`).join(", ");
    const lines = losers.map((who) => `${who} lost ${money(lostOf(who))}, by the rules at most ${money(mostOf(who))}`);
    throw new Violation(`${lines.join("; ")}. The group: ${gains}`);
  }
}
