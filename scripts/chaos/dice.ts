import { createHash } from "node:crypto";

import { randomOf } from "../../world/random.ts";

/** A stream of random numbers. It depends only on the seed and the name, not on the use of other streams. */
export interface Dice {
  /** A whole number from `min` to `max`, both included. */
  between(min: number, max: number): number;
  /** Whether something of this probability happens. */
  chance(probability: number): boolean;
  pick<T>(list: readonly T[]): T;
  /** The list in random order. */
  shuffled<T>(list: readonly T[]): T[];
}

/** The stream called `name` of a seed. */
export function diceOf(seed: string, name: string): Dice {
  const random = randomOf(createHash("sha256").update(`rackbond chaos/${seed}/${name}`).digest().readUInt32BE());
  const between = (min: number, max: number) => min + Math.floor(random() * (max - min + 1));
  return {
    between,
    chance: (probability) => random() < probability,
    pick: (list) => list[between(0, list.length - 1)]!,
    shuffled(list) {
      const left = [...list];
      return list.map(() => left.splice(between(0, left.length - 1), 1)[0]!);
    },
  };
}
