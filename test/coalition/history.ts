import { Random } from "../differential/random.ts";
import { end } from "./ending.ts";
import type { Game } from "./game.ts";
import type { Move } from "./move.ts";
import { COMPUTE_MOVES, MOVES } from "./moves/all.ts";
import { isIdle, reasonOf } from "./refusal.ts";
import { Violation } from "./violation.ts";

// Lists of moves: drawn by a seed, played, and shortened where something breaks.

/** How often each move was done, how often refused and what for, and how often there was nothing to do it with. */
export class Counts {
  readonly done = new Map<string, number>();
  readonly refused = new Map<string, number>();
  readonly idle = new Map<string, number>();
  readonly reasons = new Map<string, number>();

  add(kind: "done" | "refused" | "idle" | "reasons", name: string): void {
    this[kind].set(name, (this[kind].get(name) ?? 0) + 1);
  }
}

/** What broke, and the moves up to there that did anything. */
export interface Break {
  readonly message: string;
  readonly moves: readonly Move[];
}

/** A series lasts for days, so its moves must come close together. */
const COMPUTE_FACTOR = 4;

/**
 * All the moves of a seed: there is always a next one. Odd seeds play mostly in the compute market and the power
 * programmes. Even ones leave them out, because their moves would make the long ways to a default or a sale too rare.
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

/** Does a move; a contract may refuse it. */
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
 * Plays moves from the beginning, so many of them that could be tried, and what must still be possible after them;
 * answers what broke.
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

/** Leaves out moves that the break does not need: halves first, then single ones. Another break is no shorter one. */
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

/** A break as a file for test/findings. */
export function testOf({ message, moves }: Break): string {
  return `import { expect } from "chai";
import { playOnce } from "../coalition/coalition.ts";

// ${message}

describe("Finding: WHAT THE GROUP DID", () => {
  it("takes nothing from anyone", async () => {
    const found = await playOnce([
${linesOf(moves)}    ]);
    expect(found).to.equal(undefined);
  });
});
`;
}
