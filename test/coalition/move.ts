import type { Random } from "../differential/random.ts";
import type { Game } from "./game.ts";
import { ALL_LOTS } from "./lots.ts";
import { reasonOf } from "./refusal.ts";
import { GROUP, type Accomplice } from "./stage.ts";

// A move is its name and a few plain words, so that a list of moves can be drawn by a seed, played, shortened and
// printed as a test.

export type Word = string | number;
export type Move = readonly [name: string, ...words: Word[]];

/** Draws one argument of a move at random. */
export interface Choice<T extends Word = Word> {
  readonly pick: (random: Random) => T;
}

export type Words<C extends readonly Choice[]> = { -readonly [K in keyof C]: C[K] extends Choice<infer T> ? T : never };

/** A kind of move. `play` returns false if there was nothing to act on. */
export interface Kind {
  readonly weight: number;
  readonly choices: readonly Choice[];
  readonly play: (game: Game, ...words: never[]) => Promise<unknown>;
}

/** Defines a kind of move, so that the types of `play`'s arguments follow from the choices. */
export function kind<const C extends readonly Choice[]>(
  weight: number,
  choices: C,
  play: (game: Game, ...words: Words<C>) => Promise<unknown>,
): Kind {
  return { weight, choices, play: play as unknown as Kind["play"] };
}

/** Picks one of the words. Repeat a word to make it more likely. */
export function one<const T extends Word>(...words: readonly T[]): Choice<T> {
  return { pick: (random) => random.pick(words) };
}

/** Usually picks a lot that is pledged. */
export const lot = one(1, 2, 3, 1, 2, 3, 4, ...ALL_LOTS);
export const anyone: Choice<Accomplice> = one(...GROUP);
/** Usually picks the trader, who starts with shares. */
export const holder: Choice<Accomplice> = one("trader", "trader", "trader", "trader", "borrower", "operator");
/** A part of the available amount: often all of it, sometimes zero, one unit, or an impossibly large number. */
export const amount = one(
  ...(["all", "all", "all", "all", "all", "half", "half", "half", "half"] as const),
  ...(["a tenth", "a tenth", "a tenth", "a tenth", "1", "0", "2^128-1"] as const),
);

export type Amount = ReturnType<(typeof amount)["pick"]>;

export function amountOf(amount: Amount, all: bigint): bigint {
  const amounts: Record<Amount, bigint> = {
    all,
    half: all / 2n,
    "a tenth": all / 10n,
    0: 0n,
    1: 1n,
    "2^128-1": 2n ** 128n - 1n,
  };
  return amounts[amount];
}

/**
 * Tries `act` on each thing until one succeeds. If none does, throws the last refusal, or returns false if there was
 * none.
 */
export async function first<T>(things: Iterable<T>, act: (thing: T) => Promise<unknown>): Promise<boolean> {
  let last: unknown;
  for (const thing of things) {
    try {
      if ((await act(thing)) !== false) return true;
    } catch (error) {
      if (reasonOf(error) === undefined) throw error;
      last = error;
    }
  }
  if (last !== undefined) throw last as Error;
  return false;
}
