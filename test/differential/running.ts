import { Random } from "./random.ts";

/** How often each event happened. */
export type Events = Record<string, number>;

/** A chain of its own, on which one history after another is played. */
export interface Lane {
  play: (random: Random, monthCount: number) => Promise<Events>;
  restart: () => Promise<void>;
}

const seedsFrom = (first: number, count: number) => Array.from({ length: count }, (_, i) => first + i);

/**
 * Seeds that together show every event, unless a test has its own. After a change of the moves, add a seed for
 * each event that the test names as missing.
 */
const CHOSEN_SEEDS = [...seedsFrom(1, 26), 32, 41, 43, 76, 79, 113, 125];
/** A deep run plays the first seeds, which show every event too. */
const DEEP_COUNT = 150;
/** So many histories show every event, whatever their seeds. The rarest happen in about one of a hundred. */
const COUNT_OF_ALL = 1_000;
/** The chain computes beside the model: two lanes keep two cores busy. */
const LANE_COUNT = 2;

/** The seeds that `npm run differential` asks for, else those of a deep run or the chosen ones. */
function seedsToPlay(chosen: readonly number[]): readonly number[] {
  const { DIFFERENTIAL_HISTORIES: count, DIFFERENTIAL_SEED: first = 1, SUITE_DEEP: deep } = process.env;
  if (count !== undefined) return seedsFrom(Number(first), Number(count));
  return deep === "true" ? seedsFrom(1, DEEP_COUNT) : chosen;
}

/** Plays the histories, and prints the seeds and what happened; the events named must be among it. */
export async function runHistories(
  createLane: () => Promise<Lane>,
  expected: readonly string[],
  chosen: readonly number[] = CHOSEN_SEEDS,
): Promise<void> {
  const events: Events = {};
  const seeds = seedsToPlay(chosen);
  const waiting = seeds.toReversed();
  const runLane = async () => {
    const lane = await createLane();
    for (let seed = waiting.pop(); seed !== undefined; seed = waiting.pop()) {
      const random = new Random(seed);
      try {
        const happened = await lane.play(random, monthCountOf(random));
        for (const [event, count] of Object.entries(happened)) events[event] = (events[event] ?? 0) + count;
      } catch (error) {
        waiting.length = 0; // the other lane stops too
        const again = `npm run differential -- --histories 1 --seed ${seed}`;
        throw new Error(`seed ${seed} (${again}): ${(error as Error).message}`, { cause: error });
      }
      await lane.restart();
    }
  };
  await Promise.all(Array.from({ length: LANE_COUNT }, runLane));
  const lines = Object.entries(events).sort(([one], [other]) => (one < other ? -1 : 1));
  process.stdout.write(`${seeds.length} seeds, from ${seeds[0]} to ${seeds.at(-1)}\n`);
  for (const [event, count] of lines) process.stdout.write(`${String(count).padStart(8)} ${event}\n`);
  // Only the chosen seeds must show a feat under each of its agents.
  const nameOf = (event: string) => (seeds === chosen ? event : event.replace(/ \(\w+ agent\)$/, ""));
  const seen = new Set(Object.keys(events).map(nameOf));
  const missing = [...new Set(expected.map(nameOf))].filter((event) => !seen.has(event));
  const mustShowAll = process.env["DIFFERENTIAL_HISTORIES"] === undefined || seeds.length >= COUNT_OF_ALL;
  if (mustShowAll && missing.length > 0) throw new Error(`never happened: ${missing.join(", ")}`);
}

/** Two to six years, the shorter the more often. */
function monthCountOf(random: Random): number {
  return 24 + Math.floor(48 * random.next() ** 2.5);
}
