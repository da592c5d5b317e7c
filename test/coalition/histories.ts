import { Game } from "./game.ts";
import { Counts, draw, play, settingOf, shorten, testOf, type Setting } from "./history.ts";
import { KNOWN } from "./known.ts";
import type { Move } from "./move.ts";
import { COMPUTE_MOVES } from "./moves/all.ts";

// `npm run invariants` sets these variables. An ordinary run plays the same few histories each time.
const RUNS = Number(process.env["COALITION_RUNS"] ?? 6);
const DEPTH = Number(process.env["COALITION_DEPTH"] ?? 30);
const SEED = Number(process.env["COALITION_SEED"] ?? 1);
const isDeep = process.env["COALITION_RUNS"] !== undefined;
/** Whether the seeds that follow a violation are played too, to see all that is wrong with the contracts. */
const isPlayedOn = process.env["COALITION_ALL"] === "true";
/** Runs with planted faults skip the shortening: they only need to know that the fault is found. */
const isShortened = process.env["COALITION_SHORTEN"] !== "false";
/** The test fails if a move was refused this often and never succeeded, because such a move tests nothing. */
const MOST_IN_VAIN = 40;

interface Run {
  readonly name: string;
  readonly setting: Setting;
  readonly moves: () => Iterable<Move>;
}

const PLAIN: Setting = { isListed: false, isFunding: false };
/** The known attacks are played first, then the random histories. */
const RUNS_TO_PLAY: readonly Run[] = [
  ...Object.entries(KNOWN).map(([name, moves]) => ({ name, setting: PLAIN, moves: () => moves })),
  ...Array.from({ length: RUNS }, (_, i) => SEED + i).map((seed) => ({
    name: `seed ${seed}`,
    setting: settingOf(seed),
    moves: () => draw(seed),
  })),
];

describe("Coalition", () => {
  it("takes nothing from anyone, whatever it signs, and blocks nothing for good", async function () {
    this.timeout(24 * 3_600_000);
    const counts = new Counts();
    const [unlisted, listed] = [await Game.create(), await Game.create(undefined, true)];
    const foreign = await Game.create(undefined, true, true);
    const broken = [];
    for (const { name, setting, moves } of RUNS_TO_PLAY) {
      const game = setting.isForeign === true ? foreign : setting.isListed ? listed : unlisted;
      const found = await play(game, moves(), { depth: DEPTH, counts, isFunding: setting.isFunding });
      if (found === undefined) {
        if (isDeep) process.stdout.write(`    ${name}: held\n`);
        continue;
      }
      const test = isShortened ? `\n\n${testOf(await shorten(game, found, setting), setting)}` : "";
      const report = `${name}, ${JSON.stringify(found.moves.at(-1))}: ${found.message}${test}`;
      if (!isPlayedOn) throw new Error(report);
      process.stdout.write(`    ${report}\n`);
      broken.push(name);
    }
    show(counts);
    if (broken.length > 0) throw new Error(`broken: ${broken.join(", ")}`);
    const inVain = [...counts.refused].filter(([name, count]) => count >= MOST_IN_VAIN && !counts.done.has(name));
    // The known lists contain every compute and power move, so each must have succeeded.
    const missed = Object.keys(COMPUTE_MOVES).filter((name) => !counts.done.has(name));
    const names = new Set([...inVain.map(([name]) => name), ...missed]);
    if (names.size > 0) throw new Error(`never done: ${[...names].join(", ")}`);
  });
});

/** Prints how often each move was done, refused or idle, with the most common reasons for refusal. */
function show(counts: Counts): void {
  const lines = [
    `${Object.keys(KNOWN).length} known lists, seeds ${SEED} to ${SEED + RUNS - 1}, ${DEPTH} moves each`,
    "    done refused    idle",
  ];
  for (const name of [...new Set([...counts.done.keys(), ...counts.refused.keys(), ...counts.idle.keys()])].sort()) {
    const reasons = [...counts.reasons]
      .filter(([reason]) => reason.startsWith(`${name}: `))
      .sort(([, one], [, other]) => other - one)
      .slice(0, 3)
      .map(([reason, count]) => `${count} ${reason.slice(name.length + 2)}`);
    const figures = [counts.done, counts.refused, counts.idle]
      .map((count) => String(count.get(name) ?? 0).padStart(8))
      .join("");
    lines.push(`${figures}  ${name.padEnd(24)}${reasons.join(", ")}`.trimEnd());
  }
  process.stdout.write(`${lines.join("\n")}\n`);
}
