import type { Ownership } from "../../server/protocol/deal.ts";
import { Random } from "../differential/random.ts";
import { appointAgents } from "./actors/agent.ts";
import { fundAsPlanned } from "./actors/sponsor.ts";
import { CHARACTERS, FEATS, Tally, type Character } from "./agent/tally.ts";
import { end } from "./ending.ts";
import type { Game } from "./game.ts";
import type { Move } from "./move.ts";
import { COMPUTE_MOVES, MOVES } from "./moves/all.ts";
import { RATE_MOVES } from "./moves/rates.ts";
import { TIME_MOVES } from "./moves/time.ts";
import { isIdle, reasonOf } from "./refusal.ts";
import { computeTacticOf, moveOf, tacticOf } from "./tactics.ts";
import { Violation } from "./violation.ts";

// Draws lists of moves from a seed, plays them, and shortens a list that breaks a rule.

/** Counts how often each move was done, refused (and why), or idle because it had nothing to act on. */
export class Counts {
  readonly done = new Map<string, number>();
  readonly refused = new Map<string, number>();
  readonly idle = new Map<string, number>();
  readonly reasons = new Map<string, number>();
  readonly feats = new Tally(FEATS);

  add(kind: "done" | "refused" | "idle" | "reasons", name: string): void {
    this[kind].set(name, (this[kind].get(name) ?? 0) + 1);
  }
}

/** A violation, and the moves that led to it. */
export interface Break {
  readonly message: string;
  readonly moves: readonly Move[];
  /** Whether the final checks found it. */
  readonly isAtEnd: boolean;
}

/** Where a history starts. */
export interface Setting {
  /** Whether the first facility lists its lots and leases, and has a reserve. */
  readonly isListed: boolean;
  /** Whether the facilities are still in Funding, so that the group chooses what is pledged. */
  readonly isFunding: boolean;
  /** Whether the stage has euros, floating coupons and steps of rent. Only one that lists can. */
  readonly isForeign?: boolean;
  /** Who owns the hardware of a facility that lists. By default it is a loan, as all others are. */
  readonly ownership?: Ownership | undefined;
  /** By default the agent is absent. */
  readonly agent?: Character;
}

/** A series lasts for days, so its moves must come close together. */
const COMPUTE_FACTOR = 4;

/**
 * Of any twelve seeds in a row, six list and four start in Funding. Every eighth is in euros. Two in five of those that
 * list are a purchase. The agent changes with every fourth seed.
 */
export function settingOf(seed: number): Setting {
  const isListed = seed % 4 >= 2;
  const ownership = isListed && [2, 4].includes(seed % 5) ? "purchase" : "loan";
  const agent = CHARACTERS[Math.floor((seed + Math.floor(seed / 12)) / 4) % CHARACTERS.length]!;
  return { isListed, isFunding: seed % 3 === 0, isForeign: seed % 8 === 6, ownership, agent };
}

/**
 * Yields the endless sequence of moves for a seed. Odd seeds play mostly in the compute market and the power
 * programmes. Even seeds leave those out, because they would make the long paths to a default or a sale too rare. Each
 * seed also favours some moves and leaves others out, so that the histories differ in kind.
 */
export function* draw(seed: number): Generator<Move> {
  const random = new Random(seed);
  const isCompute = seed % 2 === 1;
  const factorOf = (name: string) => {
    if (name in COMPUTE_MOVES) return isCompute ? COMPUTE_FACTOR : 0;
    return name in TIME_MOVES || name in RATE_MOVES ? 1 : random.pick([0, 1, 1, 2]);
  };
  const weights = Object.entries(MOVES).map(([name, { weight }]) => ({ name, weight: weight * factorOf(name) }));
  const allWeight = weights.reduce((sum, { weight }) => sum + weight, 0);
  if (settingOf(seed).isFunding) for (let count = 0; count < 5; ++count) yield moveOf(random, "draw");
  if (settingOf(seed).isFunding && random.chance(0.5)) yield moveOf(random, "start performing");
  for (;;) {
    if (settingOf(seed).isForeign === true && random.chance(0.12))
      yield moveOf(random, random.pick(Object.keys(RATE_MOVES)));
    if (random.chance(isCompute ? 0.02 : 0.12)) yield* tacticOf(random);
    if (isCompute && random.chance(0.04)) yield* computeTacticOf(random);
    let at = random.next() * allWeight;
    yield moveOf(random, (weights.find(({ weight }) => (at -= weight) < 0) ?? weights[0]!).name);
  }
}

/** Plays and counts one move. Returns whether it was done, refused by a contract, or idle. */
export async function attempt(name: string, act: () => Promise<unknown>, counts: Counts) {
  let result: "done" | "refused" | "idle";
  try {
    result = (await act()) === false ? "idle" : "done";
  } catch (error) {
    const reason = reasonOf(error);
    if (reason === undefined) throw error;
    result = isIdle(reason) ? "idle" : "refused";
    if (result === "refused") counts.add("reasons", `${name}: ${reason}`);
  }
  counts.add(result, name);
  return result;
}

interface Playing extends Partial<Pick<Setting, "isFunding" | "agent">> {
  readonly depth?: number;
  readonly counts?: Counts;
  /** Whether the final checks are run. */
  readonly isEnded?: boolean;
}

/**
 * Restarts the game, plays up to `depth` moves (idle ones do not count), and runs the final checks. Returns the
 * violation, if there was one.
 */
export async function play(
  game: Game,
  moves: Iterable<Move>,
  { depth = Infinity, counts = new Counts(), isFunding = false, isEnded = true, agent = "absent" }: Playing = {},
): Promise<Break | undefined> {
  await game.restart();
  game.agents = appointAgents(game, agent);
  game.note = (feat) => counts.feats.add(agent, feat);
  if (!isFunding) await fundAsPlanned(game);
  const done: Move[] = [];
  let triedCount = 0;
  let isAtEnd = false;
  try {
    for (const move of moves) {
      if (triedCount === depth) break;
      // An idle or refused move stays in the list, because it can have done a part of its work.
      done.push(move);
      const [name, ...words] = move;
      const result = await attempt(name, () => MOVES[name]!.play(game, ...(words as never[])), counts);
      if (result !== "idle") ++triedCount;
    }
    if (!isEnded) return undefined;
    isAtEnd = true;
    await end(game);
  } catch (error) {
    if (error instanceof Violation) return { message: error.message, moves: done, isAtEnd };
    throw new Error(`${String(error)}\nafter\n${linesOf(done)}`, { cause: error });
  }
  return undefined;
}

/**
 * Removes the moves that a violation does not need: halves first, then ever smaller runs. A shorter list counts only if
 * it causes the same kind of violation.
 */
export async function shorten(
  found: Break,
  replay: (moves: readonly Move[]) => Promise<Break | undefined>,
): Promise<Break> {
  let shortest = found;
  const kindOf = ({ message }: Break) => message.split(/[\d;:]/)[0];
  for (let size = Math.ceil(found.moves.length / 2); ; size = Math.ceil(size / 2)) {
    for (let at = shortest.moves.length - size; at > -size; at -= size) {
      const left = shortest.moves.filter((_, i) => i < at || i >= at + size);
      const other = await replay(left);
      if (other !== undefined && kindOf(other) === kindOf(found)) shortest = other;
      at = Math.min(at, shortest.moves.length);
    }
    if (size === 1) return shortest;
  }
}

export const linesOf = (moves: readonly Move[]) =>
  moves.map((move) => `      [${move.map((word) => JSON.stringify(word)).join(", ")}],\n`).join("");

/** Returns the source of a test for a folder of test/findings that reproduces a violation. */
export function testOf({ message, moves }: Break, setting: Setting): string {
  // A line that begins with "describe" would make this file count as a file of tests.
  return `import { expect } from "chai";
import { playOnce } from "../../coalition/coalition.ts";

// ${message}\n\ndescribe("Finding: WHAT THE GROUP DID", () => {
  it("takes nothing from anyone", async () => {
    const found = await playOnce([
${linesOf(moves)}    ], ${JSON.stringify(setting)});
    expect(found).to.equal(undefined);
  });
});
`;
}
