import { Command, InvalidArgumentError, Option } from "commander";

import { someOf } from "../server/protocol/files/records.ts";
import { FileFault } from "../server/protocol/files/text.ts";
import { WATTS, oneUnit, pricesPer } from "../server/protocol/files/units.ts";
import { DEAL, GPU_MODELS, KALOS, type Quantile } from "./catalogue.ts";
import type { ChainEngine } from "./chain.ts";
import type { Quantiles } from "./exporter.ts";
import { readDollarRecords, readRecords } from "./replay.ts";

/** The options of the main job. */
export interface RunOptions {
  once: boolean;
  months: number;
  seed: string;
  /** Simulated seconds in a real second; 0 is as fast as possible. */
  factor: number;
  /** Whether a new world begins a month before today, and time follows the wall clock once it has caught up. */
  followsWallClock?: boolean;
  /** How many payment dates lie behind a new world that follows the wall clock; by default one. */
  historyMonths?: number | undefined;
  /** How many of the last hours run through the live agents and oracles; by default all. Earlier ones are written in bulk. */
  liveHours?: number | undefined;
  /** Whether a new world is seeded for visitors, and the portal offers the demo. */
  hasDemo?: boolean;
  /** Whether the hosts of the facility's lots seal their readings. */
  isSealed?: boolean;
  data: string | undefined;
  /** The API's port; by default the one in the settings. */
  port: number | undefined;
  rpcPort: number;
  /** The local chain's program; by default the one that is installed for the platform. */
  chain: ChainEngine | undefined;
  scrapeFiles: string[];
  powerFiles: string[];
  quantiles: Quantiles | undefined;
  /** US cents per GPU-hour by price-panel name; they replace the built-in rates. */
  rateCents: ReadonlyMap<string, number>;
}

/** The arguments with which the help ends. */
export const EXAMPLE = "--data .data/demo --history 3";
const DEFAULT_FACTOR = 36_000; // ten simulated hours a second, if the machine is that fast
const DEFAULT_LIVE_HOURS = 24;
/** The demo's second facility raises for 300 days. */
const MAX_HISTORY_MONTHS = 8;

/** Reads the command line; a wrong one ends the program with an error message. */
export function readOptions(args: string[], usage = "rackbond start"): RunOptions {
  const command = new Command(usage)
    .description(
      "Runs the whole system on a local chain: simulated GPUs report each hour, lessees pay rent, and investors are paid.",
    )
    .option("--once", "run a fixed number of months as fast as possible, print a JSON summary last, and exit", false)
    .option("--months <n>", "how many payment dates --once runs", whole(1, Number(DEAL.termMonths)), 3)
    .addOption(
      new Option(
        "--history <months>",
        "how many paid months of history a new demo begins with (1); with --once, use --months",
      )
        .argParser(whole(1, MAX_HISTORY_MONTHS))
        .conflicts(["once", "factor"]),
    )
    .option(
      "--live-hours <n>",
      "how many of the last hours run through the live oracles (24; with --once, all); earlier ones are written in bulk",
      whole(0, 1e6),
    )
    .option("--seed <text>", "seed of the generated telemetry and keys", "1")
    .option(
      "--factor <n>",
      "simulated seconds a second, instead of the wall clock; 0 is as fast as possible",
      whole(0, 1e9),
    )
    .option("--demo", "offer the demo in the portal; this is the default without --once")
    .option("--no-demo", "offer no demo, and create only the facility that pays")
    .option("--sealed", "seal the readings of the facility's lots, so that only their totals are public", false)
    .option("--data <dir>", "keep all data in this folder, and continue from it at the next start")
    .option("--port <n>", "port of the portal and the API on 127.0.0.1 (3000); 0 takes any", whole(0, 65_535))
    .option("--rpc-port <n>", "port of the chain's JSON-RPC on 127.0.0.1; 0 takes any", whole(0, 65_535), 8545)
    .addOption(new Option("--chain <engine>", "the local chain's program").choices(["anvil", "hardhat"]))
    .option("--scrape <files...>", "replay recorded dcgm-exporter text instead of generating telemetry", [])
    .option("--power <file...>", "replay wall-power traces (CSV, .gz too) of hosts of eight GPUs", [])
    .option("--quantiles <file>", "sample these quantiles of real telemetry (AcmeTrace's CSV) in the generator")
    .option("--cluster <name>", "which cluster's columns of --quantiles", "kalos")
    .option("--prices <file>", "rents are the newest daily medians of this CSV (date,gpu,…,median,…)")
    .addHelpText("after", `\nExample:\n  ${usage} ${EXAMPLE}`)
    .showHelpAfterError()
    .parse(args, { from: "user" });
  const given = command.opts<Record<string, never> & Given>();
  const followsWallClock = !given.once && given.factor === undefined;
  if (given.liveHours !== undefined && !given.once && !followsWallClock)
    command.error("error: a run with --factor has no last hours; add --once, or leave out --live-hours");
  return {
    once: given.once,
    months: given.months,
    seed: given.seed,
    data: given.data,
    factor: given.factor ?? (given.once ? 0 : DEFAULT_FACTOR),
    followsWallClock,
    historyMonths: given.history,
    liveHours: given.liveHours ?? (followsWallClock ? DEFAULT_LIVE_HOURS : undefined),
    hasDemo: given.demo ?? !given.once,
    isSealed: given.sealed,
    port: given.port,
    rpcPort: given.rpcPort,
    chain: given.chain,
    scrapeFiles: given.scrape,
    powerFiles: given.power,
    quantiles: given.quantiles === undefined ? undefined : readQuantiles(given.quantiles, given.cluster),
    rateCents: given.prices === undefined ? new Map() : readPrices(given.prices),
  };
}

interface Given {
  once: boolean;
  months: number;
  seed: string;
  history?: number;
  liveHours?: number;
  factor?: number;
  demo?: boolean;
  sealed: boolean;
  data?: string;
  port?: number;
  rpcPort: number;
  chain?: ChainEngine;
  scrape: string[];
  power: string[];
  quantiles?: string;
  cluster: string;
  prices?: string;
}

/** A parser for an option that is a whole number. */
export function whole(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`a whole number from ${min} to ${max} is expected.`);
    }
    return value;
  };
}

/** The option for the seed of random histories: by default another one each second. */
export function historySeed(): Option {
  return new Option("--seed <n>", "seed of the first history; each further one uses the next number")
    .argParser(whole(0, 2 ** 31))
    .default(Math.floor(Date.now() / 1000), "the time");
}

/** The most power that the telemetry contract accepts of a board, as a multiple of its design power. */
const POWER_BOUND = 1.6;
const PERCENT = oneUnit("per cent", /^%$/);

/**
 * Reads the columns `<cluster>_sm_active_pct` and `<cluster>_a100_power_w` by `percentile`: inverse distribution
 * functions.
 */
function readQuantiles(file: string, cluster: string): Quantiles {
  const [active, power] = [`${cluster}_sm_active_pct`, `${cluster}_a100_power_w`];
  return readRecords(file, { percentile: [], [active]: [], [power]: [] }, (records) => {
    const points = (column: string, max: number): Quantile[] => {
      const values = records.numbers(column, column === power ? WATTS : PERCENT);
      const percentiles = records.numbers("percentile", PERCENT);
      let above: Quantile = [-1, 0];
      return records.lines.map((line, index) => {
        const point: Quantile = [percentiles[index]!, values[index]!];
        const isNext = point[0] > above[0] && point[0] <= 100 && point[1] >= above[1] && point[1] <= max;
        if (!isNext) {
          const shown = `${records.texts("percentile")[index]},${records.texts(column)[index]}`.slice(0, 100);
          throw new FileFault(`${column} is no quantile up to ${max}: ${shown}`, line);
        }
        above = point;
        return point;
      });
    };
    return { smActivePct: points(active, 100), powerW: points(power, POWER_BOUND * KALOS.tdpW), tdpW: KALOS.tdpW };
  });
}

/** Dollars for a GPU-hour. No recorded offer is near this. */
const MAX_PRICE = 1000;
const PRICE_COLUMNS = {
  date: ["day"],
  gpu: ["gpu name", "gpu model", "model"],
  median: ["median price", "median usd", "p50"],
} as const;

/** The newest median of each GPU, in whole cents. */
function readPrices(file: string): Map<string, number> {
  return readDollarRecords(file, PRICE_COLUMNS, (records) => {
    const [days, names] = [records.moments("date"), records.texts("gpu")];
    const priceNames = priceNamesOf(names);
    const medians = records.numbers("median", pricesPer("GPU-hour"));
    const newest = new Map<string, { ms: number; cents: number; line: number }>();
    records.lines.forEach((line, index) => {
      const [day, gpu, median] = [days[index], priceNames[index]!, medians[index]!];
      if (day === undefined || gpu === "" || !(median >= 0.01 && median <= MAX_PRICE)) {
        const shown = [records.texts("date")[index], names[index], records.texts("median")[index]].join(",");
        throw new FileFault(`not a date, a GPU and a price: ${shown.slice(0, 100)}`, line);
      }
      const before = newest.get(gpu);
      const cents = Math.round(median * 100);
      if (before?.ms === day.ms && before.cents !== cents)
        throw new FileFault(
          `line ${before.line} has another price of ${gpu.slice(0, 40)} for this day; keep one`,
          line,
        );
      if (before === undefined || before.ms < day.ms) newest.set(gpu, { ms: day.ms, cents, line });
    });
    const known = GPU_MODELS.map(({ priceName }) => priceName);
    if (!known.some((name) => newest.has(name)))
      throw new FileFault(`no price is of a GPU that this program knows; call them ${known.join(", ")}`);
    const [others, missing] = [
      [...newest.keys()].filter((name) => !known.includes(name)),
      known.filter((name) => !newest.has(name)),
    ];
    if (others.length > 0) records.note(`the prices of these GPUs are not used: ${someOf(others)}`);
    if (missing.length > 0) records.note(`these GPUs keep their built-in price: ${someOf(missing)}`);
    return new Map([...newest].map(([gpu, { cents }]) => [gpu, cents]));
  });
}

/**
 * The GPUs' names as price panels write them, if they are known ones in other letters: `H100 SXM` is `h100-sxm`. So is
 * `H100`, unless the panel has both.
 */
function priceNamesOf(texts: readonly string[]): string[] {
  const plain = (name: string) => name.toLowerCase().replace(/^(?:nvidia|tesla)\b|(?<=\d)gb\b|[^a-z0-9]/g, "");
  const given = new Set(texts.map(plain));
  const known = new Map<string, string>();
  for (const { name, priceName } of GPU_MODELS) {
    const own = [priceName, name].map(plain).filter((one) => given.has(one));
    for (const one of own.length > 0 ? own : [priceName.split("-")[0]!]) known.set(one, priceName);
  }
  return texts.map((text) => known.get(plain(text)) ?? text);
}
