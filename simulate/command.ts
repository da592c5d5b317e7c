import { Command, InvalidArgumentError } from "commander";

import { DEAL_NAMES } from "./deal.ts";
import { SCENARIO_NAMES } from "./scenario.ts";
import type { MarketSources } from "./spot/inputs.ts";
import { MARKET_SCENARIO } from "./spot/scenario.ts";

/** The options of a simulation. */
export interface SimulateOptions {
  deal: string;
  scenario: string;
  /** Print the result as JSON, and nothing else, on standard output. */
  json: boolean;
  csv: string | undefined;
  html: string | undefined;
  /**
   * How many random paths to run with the model. If there are any, nothing runs on a chain unless a scenario is named.
   */
  paths: number;
  seed: string;
  /** Whether the deal is run on a chain. */
  isOnChain: boolean;
}

/** The options of the compute market's simulation, which has no deal. */
export interface MarketOptions extends MarketSources, Pick<SimulateOptions, "scenario" | "json" | "csv" | "html"> {
  deal: undefined;
  svg: string | undefined;
}

const MARKET_FLAGS = ["demand", "rents", "generated", "svg"] as const;
const MAX_PATHS = 1_000_000;

/** Reads the command line; a wrong one ends the program with an error message. */
export function readSimulateOptions(args: string[], usage?: string): SimulateOptions | MarketOptions {
  const command: Command = new Command(usage)
    .description(
      "Simulates a deal over several years, on the real contracts and a local chain, or with the model on many random paths. " +
        "Or simulates four weeks of the compute market.",
    )
    .option("--deal <name>", `deal to simulate: ${DEAL_NAMES.join(", ")}, or a JSON file`)
    .option(
      "--scenario <name>",
      `scenario to simulate: ${SCENARIO_NAMES.join(", ")}; without a deal, ${MARKET_SCENARIO}; or a JSON file`,
    )
    .option("--json", "print only the result on standard output, as JSON", false)
    .option(
      "--csv [file]",
      "write one row per payment date and step, or per hour of the market, to the file, or to standard output",
    )
    .option("--html <file>", "write a report with charts as one HTML file")
    .option("--paths <n>", "simulate this many random paths with the model, on all cores", paths, 0)
    .option("--seed <text>", "text from which the random paths are derived; the same seed gives the same paths", "1")
    .option("--demand <paths...>", "market: traces of inference requests (CSV), or a folder of them")
    .option("--rents <path>", "market: daily median rents (CSV of date, gpu, median), or their folder")
    .option("--generated", "market: generate what is not named; this is the default")
    .option("--svg <file>", "market: write the paths of price and utilization as a picture")
    .showHelpAfterError()
    .parse(args, { from: "user" });
  const given = command.opts<Given>();
  if (given.json && given.csv === true)
    command.error("error: --json and --csv both write to standard output; give --csv a file");
  const csv = given.csv === true ? "-" : given.csv;
  if (given.deal === undefined) {
    const { scenario, json, html, svg, demand, rents, seed } = given;
    if (scenario === undefined || given.paths > 0 || SCENARIO_NAMES.some((name) => name === scenario))
      command.error(
        `error: required option '--deal <name>' not specified; only --scenario ${MARKET_SCENARIO} needs none`,
      );
    return {
      deal: undefined,
      scenario,
      json,
      csv,
      html,
      svg,
      demand,
      rents,
      seed,
    };
  }
  if (given.scenario === MARKET_SCENARIO)
    command.error(`error: ${MARKET_SCENARIO} has lots of its own; leave out --deal`);
  const stray = MARKET_FLAGS.find((flag) => given[flag] !== undefined);
  if (stray !== undefined) command.error(`error: --${stray} is for --scenario ${MARKET_SCENARIO}, without --deal`);
  const isOnChain = given.paths === 0 || given.scenario !== undefined;
  if (given.csv !== undefined && !isOnChain) command.error("error: with --paths, --csv also needs a --scenario");
  return {
    deal: given.deal,
    scenario: given.scenario ?? "base",
    json: given.json,
    html: given.html,
    csv,
    paths: given.paths,
    seed: given.seed,
    isOnChain,
  };
}

interface Given {
  deal?: string;
  demand?: string[];
  rents?: string;
  generated?: true;
  svg?: string;
  scenario?: string;
  json: boolean;
  csv?: string | true;
  html?: string;
  paths: number;
  seed: string;
}

function paths(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < 1 || value > MAX_PATHS) {
    throw new InvalidArgumentError(`must be a whole number from 1 to ${MAX_PATHS}.`);
  }
  return value;
}
