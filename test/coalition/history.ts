import { Random } from "../differential/random.ts";
import { end } from "./ending.ts";
import type { Game } from "./game.ts";
import type { Move } from "./move.ts";
import { COMPUTE_MOVES, MOVES } from "./moves/all.ts";
import { isIdle, reasonOf } from "./refusal.ts";
import { Violation } from "./violation.ts";

// Draws lists of moves from a seed, plays them, and shortens a list that breaks a rule.

/** Counts how often each move was done, refused (and why), or idle because it had nothing to act on. */
export class Counts {
  readonly done = new Map<string, number>();
  readonly refused = new Map<string, number>();
  readonly idle = new Map<string, number>();
  readonly reasons = new Map<string, number>();

  add(kind: "done" | "refused" | "idle" | "reasons", name: string): void {
    this[kind].set(name, (this[kind].get(name) ?? 0) + 1);
  }
}

/** A violation, and the successful moves that led to it. */
export interface Break {
  readonly message: string;
  readonly moves: readonly Move[];
}

/** A series lasts for days, so its moves must come close together. */
const COMPUTE_FACTOR = 4;

/**
 * Yields the endless sequence of moves for a seed. Odd seeds play mostly in the compute market and the power
 * programmes. Even seeds leave those out, because they would make the long paths to a default or a sale too rare.
 */
export function* draw(seed: number): Generator<Move> {
  const random = new Random(seed);
  const factor = (seed % 2) * COMPUTE_FACTOR;
  const weights = Object.entries(MOVES).map(([name, { weight }]) => ({
    name,
    weight: name in COMPUTE_MOVES ? factor * weight : weight,
  }));
  const allWeight = weights.reduce((sum, { weight }) => sum + weight, 0);
  for (;;) {
    let at = random.next() * allWeight;
    const { name } = weights.find(({ weight }) => (at -= weight) < 0) ?? weights[0]!;
    yield [name, ...MOVES[name]!.choices.map((choice) => choice.pick(random))];
  }
}

/** Plays one move, and returns whether it was done, refused by a contract, or idle. */
async function attempt(game: Game, [name, ...words]: Move, counts: Counts): Promise<"done" | "refused" | "idle"> {
  try {
    const isDone = (await MOVES[name]!.play(game, ...(words as never[]))) !== false;
    return isDone ? "done" : "idle";
  } catch (error) {
    const reason = reasonOf(error);
    if (reason === undefined) throw error;
    if (isIdle(reason)) return "idle";
    counts.add("reasons", `${name}: ${reason}`);
    return "refused";
  }
}

/**
 * Restarts the game, plays up to `depth` moves (idle ones do not count), and runs the final checks. Returns the
 * violation, if there was one.
 */
export async function play(
  game: Game,
  moves: Iterable<Move>,
  { depth = Infinity, counts = new Counts() } = {},
): Promise<Break | undefined> {
  await game.restart();
  const done: Move[] = [];
  let triedCount = 0;
  try {
    for (const move of moves) {
      if (triedCount === depth) break;
      done.push(move);
      const result = await attempt(game, move, counts);
      counts.add(result, move[0]);
      if (result !== "idle") ++triedCount;
      if (result !== "done") done.pop();
    }
    await end(game);
  } catch (error) {
    if (error instanceof Violation) return { message: error.message, moves: done };
    throw new Error(`${String(error)}\nafter\n${linesOf(done)}`, { cause: error });
  }
  return undefined;
}

/**
 * Removes the moves that a violation does not need: halves first, then ever smaller runs. A shorter list counts only if
 * it causes the same kind of violation.
 */
export async function shorten(game: Game, found: Break): Promise<Break> {
  let shortest = found;
  const kindOf = ({ message }: Break) => message.split(/[\d;:]/)[0];
  for (let size = Math.ceil(found.moves.length / 2); ; size = Math.ceil(size / 2)) {
    for (let at = shortest.moves.length - size; at > -size; at -= size) {
      const left = shortest.moves.filter((_, i) => i < at || i >= at + size);
      const other = await play(game, left);
      if (other !== undefined && kindOf(other) === kindOf(found)) shortest = other;
      at = Math.min(at, shortest.moves.length);
    }
    if (size === 1) return shortest;
  }
}

const linesOf = (moves: readonly Move[]) =>
  moves.map((move) => `      [${move.map((word) => JSON.stringify(word)).join(", ")}],\n`).join("");

/** Returns the source of a test for test/findings that reproduces a violation. */
export function testOf({ message, moves }: Break): string {
  // A line that begins with "describe" would make this file count as a file of tests.
  return `import { expect } from "chai";
import { playOnce } from "../coalition/coalition.ts";

// ${message}\n\ndescribe("Finding: WHAT THE GROUP DID", () => {
  it("takes nothing from anyone", async () => {
    const found = await playOnce([
${linesOf(moves)}    ]);
    expect(found).to.equal(undefined);
  });
});
`;
}
