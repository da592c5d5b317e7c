import { writeFileSync } from "node:fs";

import { startBar } from "../server/base/bar.ts";
import { readSimulateOptions, type MarketOptions, type SimulateOptions } from "./command.ts";
import { csvOf } from "./output/csv.ts";
import { readDeal } from "./deal.ts";
import type { Deal } from "../server/model/dealFile.ts";
import { yieldToWorstOf } from "../server/model/call/dealWorst.ts";
import type { Marked } from "../server/model/dealFigures.ts";
import { htmlOf } from "./output/html.ts";
import { runPaths, type PathsResult } from "./montecarlo.ts";
import type { SimulationResult } from "./result.ts";
import { readScenario } from "./scenario.ts";
import { dealText, pathsText, periodText, summaryText } from "./output/text.ts";
import { timesOf } from "./output/words.ts";
import { dayText, marketCsv, marketHtml, marketSvg, marketText } from "./output/spot.ts";
import { readInputs } from "./spot/inputs.ts";
import { HOUR_COUNT, readMarketScenario } from "./spot/scenario.ts";
import { brokenRules } from "./spot/verdict.ts";

// Runs a multi-year deal on the real contracts in this process, or on random paths with the independent model; or runs
// four weeks of the compute market. Progress goes to standard error; standard output carries the result and nothing else.

const PLAIN_LINE_MONTHS = 3;
const PLAIN_LINE_PATHS = 5_000;
const PLAIN_LINE_HOURS = 168;

async function main(options: SimulateOptions | MarketOptions): Promise<void> {
  const toOutput = options.json || options.csv === "-";
  const say = (text: string) => {
    if (!toOutput) process.stdout.write(`${text}\n`);
  };
  await (options.deal === undefined ? runMarket(options, say) : runDeal(options, say));
}

async function runMarket(options: MarketOptions, say: (text: string) => void): Promise<void> {
  const scenario = readMarketScenario(options.scenario);
  const inputs = readInputs(options);
  const { demand, rents } = inputs;
  process.stderr.write(`Demand: ${demand.about}${demand.isReal ? "" : " Name real traces with --demand."}\n`);
  process.stderr.write(`Rents: ${rents.about}${rents.isReal ? "" : " Name real ones with --rents."}\n`);
  const { simulateMarket } = await import("./spot/run.ts");
  const bar = startBar(PLAIN_LINE_HOURS);
  const run = await simulateMarket(scenario, inputs, (hours) => {
    bar.end();
    say(dayText(hours, scenario.content.gpuCount));
    bar.show(hours.length, HOUR_COUNT, "hours");
  });
  bar.end();
  say(marketText(run));
  if (options.json) process.stdout.write(`${JSON.stringify(run)}\n`);
  if (options.csv === "-") process.stdout.write(marketCsv(run));
  else if (options.csv !== undefined) write(options.csv, marketCsv(run));
  if (options.html !== undefined) write(options.html, marketHtml(run));
  if (options.svg !== undefined) write(options.svg, marketSvg(run));
  const broken = brokenRules(run);
  if (broken.length > 0) throw new Error(broken.join("; "));
}

async function runDeal(options: SimulateOptions, print: (text: string) => void): Promise<void> {
  const deal = readDeal(options.deal);
  const scenario = readScenario(options.scenario);
  // The heading waits for the first result, so that a refusal leaves standard output empty.
  let heading = `${dealText(deal.content)}\n`;
  const say = (text: string) => {
    print(heading + text);
    heading = "";
  };
  const run = options.isOnChain ? await onChain(options, deal, scenario, say) : undefined;
  const paths = options.paths === 0 ? undefined : await onPaths(options, deal, say);
  const worst = yieldToWorstOf(deal.content);
  if (worst !== undefined) say(`No simulation has a payoff by the sponsor. ${worst.text.en}`);
  if (options.json)
    process.stdout.write(`${JSON.stringify({ ...run, ...(paths && { deal: deal.content.name, paths }) })}\n`);
  if (run !== undefined && options.csv === "-") process.stdout.write(csvOf(run));
  else if (run !== undefined && options.csv !== undefined) write(options.csv, csvOf(run));
  if (options.html !== undefined) write(options.html, htmlOf(deal.content.title, run, paths));
}

async function onChain(
  options: SimulateOptions,
  deal: Marked<Deal>,
  scenario: ReturnType<typeof readScenario>,
  say: (text: string) => void,
): Promise<SimulationResult> {
  // Hardhat takes a second to load, so random paths and wrong options do without it.
  const { simulate } = await import("./run.ts");
  const { code: currency = "USD", decimals = 6 } = deal.content.currency ?? {};
  const bar = startBar(PLAIN_LINE_MONTHS);
  const run = await simulate(deal, scenario, (period, done, of) => {
    bar.end();
    say(periodText(period, { currency, decimals }));
    bar.show(done, Math.max(done, of), `${period.dueOn} · ${period.state} · DSCR ${timesOf(period.dscrBps)}`);
  });
  bar.end();
  say(summaryText(run));
  return run;
}

async function onPaths(
  options: SimulateOptions,
  deal: Marked<Deal>,
  say: (text: string) => void,
): Promise<PathsResult> {
  const bar = startBar(PLAIN_LINE_PATHS);
  const result = await runPaths(deal.content, options, (done) => bar.show(done, options.paths, "paths"));
  bar.end();
  say(pathsText(result));
  return result;
}

function write(file: string, text: string): void {
  writeFileSync(file, text);
  process.stderr.write(`wrote ${file}\n`);
}

/** Runs the simulation that these arguments ask for, and sets the exit code. `usage` is the command that help shows. */
export async function runSimulation(args: string[], usage: string): Promise<void> {
  // Standard output is for the result, so messages of libraries go to standard error.
  console.log = console.error;
  try {
    await main(readSimulateOptions(args, usage));
  } catch (error) {
    process.stderr.write(`simulate: ${error instanceof Error ? error.message : String(error)}\n`);
    if (process.env["RACKBOND_LOG"] === "debug") console.error(error);
    process.exitCode = 1;
  }
}
