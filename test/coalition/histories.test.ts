import { Game } from "./game.ts";
import { Counts, draw, play, settingOf, shorten, testOf, type Setting } from "./history.ts";
import { DARK_LISTED_LOTS, KNOWN } from "./known.ts";
import { KEPT_PRICE, NO_PRICE } from "./lives/evidence.ts";
import { playStory, storyOf, UNRATED, type Story } from "./lives/history.ts";
import { KNOWN_LIVES } from "./lives/known.ts";
import { KEPT_RISK, LATE_DRAW, REFUNDED } from "./lives/lateDraw.ts";
import { NO_LOANS, PAID_OUT, REPAID, SWEPT, TAKEN_BACK, WOUND_UP } from "./lives/lending.ts";
import { ALL_LIFE_MOVES, MATURE_TRAP, OWN_MARKET } from "./lives/moves.ts";
import { LACKS_ROLE } from "./lives/ownMarket.ts";
import { PARKED_DEFAULT, PLANTINGS } from "./lives/parked.ts";
import { TABLE_BINDS, TABLE_FREES } from "./lives/payoff.ts";
import { CALL_RISK, DEPOSIT_RISK } from "./lives/risks.ts";
import { guardedStage, lifeStage, type LifeStage } from "./lives/stage.ts";
import type { Move } from "./move.ts";
import { COMPUTE_MOVES } from "./moves/all.ts";

// `npm run invariants` sets these variables. An ordinary run plays the same few histories each time.
const RUNS = Number(process.env["COALITION_RUNS"] ?? 9);
const DEPTH = Number(process.env["COALITION_DEPTH"] ?? 30);
const SEED = Number(process.env["COALITION_SEED"] ?? 1);
const isDeep = process.env["COALITION_RUNS"] !== undefined;
/** Whether the seeds that follow a violation are played too, to see all that is wrong with the contracts. */
const isPlayedOn = process.env["COALITION_ALL"] === "true";
/** Runs with planted faults skip the shortening: they only need to know that the fault is found. */
const isShortened = process.env["COALITION_SHORTEN"] !== "false";
/** Of several processes, only one needs to play the known attacks. */
const areKnownPlayed = process.env["COALITION_KNOWN"] !== "false";
/** Whether the seeds that are no lives are left out. */
const areLivesOnly = process.env["COALITION_LIVES"] === "true";
/** The test fails if a move was refused this often and never succeeded, because such a move tests nothing. */
const MOST_IN_VAIN = 40;

/** Four of any eleven seeds in a row play the life of a deal file. */
const isLife = (seed: number) => seed % 11 >= 7;
/** Two of those four are guarded deals. */
const isGuarded = (seed: number) => seed % 11 >= 9;
const SEEDS = Array.from({ length: RUNS }, (_, i) => SEED + i).filter((seed) => !areLivesOnly || isLife(seed));

/** Plays histories, and deploys each stage once. Both methods return the report of a violation, if there is one. */
class Table {
  readonly counts = new Counts();
  private readonly games = new Map<string, Game>();
  private stage: LifeStage | undefined;
  private guardedStage: LifeStage | undefined;

  async history(setting: Setting, moves: Iterable<Move>): Promise<string | undefined> {
    const { isListed, isForeign = false, ownership = "loan", isFunding, agent = "absent" } = setting;
    const key = [isListed, isForeign, ownership].join();
    const game = this.games.get(key) ?? (await Game.create(undefined, isListed, isForeign, ownership));
    this.games.set(key, game);
    const found = await play(game, moves, { depth: DEPTH, counts: this.counts, isFunding, agent });
    if (found === undefined) return undefined;
    const replay = (left: readonly Move[]) => play(game, left, { isFunding, agent, isEnded: found.isAtEnd });
    const test = isShortened ? `\n\n${testOf(await shorten(found, replay), setting)}` : "";
    return `${JSON.stringify(found.moves.at(-1))}: ${found.message}${test}`;
  }

  async life(story: Story): Promise<string | undefined> {
    const stage = story.isGuarded ? (this.guardedStage ??= await guardedStage()) : (this.stage ??= await lifeStage());
    const found = await playStory(stage, story, { counts: this.counts });
    if (found === undefined || !isShortened) return found?.message;
    const { message, moves } = await shorten(found, (left) => playStory(stage, { ...story, moves: left }));
    return `${message}\n\nFor test/coalition/lives/known.ts: ${JSON.stringify({ ...story, moves })}`;
  }
}

type Run = readonly [name: string, run: (table: Table) => Promise<string | undefined>];

const PLAIN: Setting = { isListed: false, isFunding: false };
const KNOWN_RUNS: readonly Run[] = [
  ...Object.entries(KNOWN).map(([name, moves]): Run => [name, (table) => table.history(PLAIN, moves)]),
  ["dark listed lots", (table) => table.history({ ...PLAIN, isListed: true, ownership: "loan" }, DARK_LISTED_LOTS)],
  ...Object.entries(KNOWN_LIVES).map(([name, story]): Run => [name, (table) => table.life(story)]),
];
/** The known attacks are played first, then the random histories. */
const RUNS_TO_PLAY: readonly Run[] = [
  ...(areKnownPlayed ? KNOWN_RUNS : []),
  ...SEEDS.map((seed): Run => [
    `seed ${seed}`,
    (table) =>
      isLife(seed) ? table.life(storyOf(seed, DEPTH, isGuarded(seed))) : table.history(settingOf(seed), draw(seed)),
  ]),
];

describe("Coalition", () => {
  it("takes nothing from anyone, whatever it signs, and blocks nothing for good", async function () {
    this.timeout(24 * 3_600_000);
    const table = new Table();
    const { counts } = table;
    const broken = [];
    for (const [name, run] of RUNS_TO_PLAY) {
      const before = process.cpuUsage();
      const found = await run(table);
      const { user, system } = process.cpuUsage(before);
      if (found === undefined) {
        if (isDeep)
          process.stdout.write(`    ${name}: held (${((user + system) / 1e6).toFixed(1)} s of processor time)\n`);
        continue;
      }
      const report = `${name}, ${found}`;
      if (!isPlayedOn) throw new Error(report);
      process.stdout.write(`    ${report}\n`);
      broken.push(name);
    }
    show(counts);
    if (broken.length > 0) throw new Error(`broken: ${broken.join(", ")}`);
    // A life tries most of its moves on days when they must be refused.
    const inVain = [...counts.refused].filter(
      ([name, count]) => count >= MOST_IN_VAIN && !counts.done.has(name) && !(name in ALL_LIFE_MOVES),
    );
    // The known lists contain these moves and happenings, so each must have happened.
    const known = [
      ...Object.keys({ ...COMPUTE_MOVES, ...ALL_LIFE_MOVES }),
      "sell at the exit value",
      "sell at the entry value",
    ].filter((name) => !["enforce", OWN_MARKET].includes(name));
    const guarded = [LACKS_ROLE, LATE_DRAW, REFUNDED, KEPT_RISK, REPAID, ...NO_LOANS];
    const loans = [PAID_OUT, TAKEN_BACK, SWEPT, WOUND_UP, "show life", "settle a loan", "collect a deposit"];
    const prices = [TABLE_BINDS, TABLE_FREES, NO_PRICE, KEPT_PRICE];
    const happenings = [UNRATED, MATURE_TRAP, PARKED_DEFAULT, ...PLANTINGS];
    const missed = [...known, ...guarded, ...loans, ...prices, ...happenings, CALL_RISK, DEPOSIT_RISK].filter(
      (name) => areKnownPlayed && !counts.done.has(name),
    );
    const feats = areKnownPlayed ? counts.feats.listMissing() : [];
    const names = new Set([...inVain.map(([name]) => name), ...missed, ...feats]);
    if (names.size > 0) throw new Error(`never done: ${[...names].join(", ")}`);
  });
});

/** Prints how often each move was done, refused or idle, with the most common reasons, and the feats by agent. */
function show(counts: Counts): void {
  const lines = [
    `${RUNS_TO_PLAY.length - SEEDS.length} known lists, seeds ${SEED} to ${SEED + RUNS - 1}, ${DEPTH} moves each`,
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
  process.stdout.write(`${lines.join("\n")}\n${counts.feats.formatTable()}`);
}
