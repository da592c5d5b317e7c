import type { Command } from "commander";

import { replaceFileSync } from "../../base/disk.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import {
  bestModes,
  dispatch,
  idleMWOf,
  outcomeOf,
  type Advice,
  type Mode,
  type PricedHour,
  type Site,
} from "../../model/power/dispatch.ts";
import { MAX_PRICES_BYTES, readPrices } from "../../model/power/prices.ts";
import { parseRecord, recordText, standingAdvice, withAdvice, type RecordedHour } from "../../model/power/record.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { printable } from "../../protocol/printable.ts";
import { hourText } from "../../protocol/power/windows.ts";
import { readBounded } from "../attest/boundedFiles.ts";
import { tableLines } from "../printer.ts";
import { printVerbResult } from "../verb.ts";
import { countFrom, numberFrom } from "./numbers.ts";

// `rackbond power dispatch`: advice for a site's idle power from a table of prices. It needs no chain and no key.

interface Options {
  readonly prices: string;
  readonly gpus: number;
  readonly wallWatts: number;
  readonly switchCost: number;
  readonly smoothingHours: number;
  readonly record?: string;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

/** Gives a command the options and the action of `dispatch`. */
export function withDispatch(command: Command): Command {
  return command
    .description("say hour by hour what idle power earns most with, beside the best possible in hindsight")
    .requiredOption("--prices <file>", "table (CSV) with the prices of each hour (docs/guide/power.md)")
    .requiredOption("--gpus <count>", "number of GPUs, allocated or not", countFrom(1, 1e7))
    .option(
      "--wall-watts <watts>",
      "a working GPU's power at the wall, with host and cooling",
      numberFrom(1, 1e5),
      1000,
    )
    .option("--switch-cost <dollars>", "cost of a change of mode, for each MW of idle power", numberFrom(0, 1e6), 20)
    .option("--smoothing-hours <hours>", "span of the average over past real-time prices", numberFrom(1, 168), 3)
    .option("--record <file>", "file that keeps the advice, for rackbond power compare")
    .option("--dry-run", "do not write the record")
    .option("--json", "print the result as one line of JSON")
    .action(async (options: Options) => {
      const result = await advise(options);
      printVerbResult({ json: result, lines: linesOf(result) }, options.json === true);
    });
}

/** The hours of a record; undefined if the file is not there. */
export function readRecord(file: string): RecordedHour[] | undefined {
  try {
    return parseRecord(readJsonFile(file));
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw new Failure("Config_Record", `${file}: ${messageOf(error)}`);
  }
}

async function advise(options: Options) {
  const { gpus: gpuCount, wallWatts: wallW, switchCost: switchUsdPerMW, smoothingHours } = options;
  const site: Site = { gpuCount, wallW, switchUsdPerMW, smoothingHours };
  const hours = await pricesIn(options.prices, gpuCount);
  const record = (options.record === undefined ? undefined : readRecord(options.record)) ?? [];
  const nowAt = Date.now() / 1000;
  // The hour before the table says which mode the site is in, also if that hour is still to come.
  const before = record.find(({ epoch }) => epoch === hours[0]!.epoch - 1);
  const given = standingAdvice(record, nowAt);
  if (before !== undefined) given.set(before.epoch, before);
  const advice = dispatch(hours, site, given);
  if (options.record !== undefined && options.dryRun !== true)
    replaceFileSync(options.record, recordText(withAdvice(record, hours, advice, nowAt)));
  return resultOf(hours, site, advice, before?.mode);
}

async function pricesIn(file: string, gpuCount: number): Promise<PricedHour[]> {
  const note = (text: string) => void process.stderr.write(`rackbond: ${file}: ${printable(text)}\n`);
  try {
    return readPrices(new TextEncoder().encode(await readBounded(file, MAX_PRICES_BYTES)), gpuCount, note);
  } catch (error) {
    throw error instanceof FileFault ? new Failure("Config_Prices", error.in(file)) : error;
  }
}

/** Hindsight covers the hours that have a real-time price, or all if no energy is for sale. */
function resultOf(hours: readonly PricedHour[], site: Site, advice: readonly Advice[], before: Mode | undefined) {
  const isForSale = hours.some((hour) => (hour.realTimeUsdPerMWh ?? hour.dayAheadUsdPerMWh) !== undefined);
  const known = hours.filter((hour) => !isForSale || hour.realTimeUsdPerMWh !== undefined);
  const bestOnes = bestModes(known, site, before);
  const advised = outcomeOf(
    known,
    site,
    advice.map(({ mode }) => mode),
    before,
  );
  const best = outcomeOf(known, site, bestOnes, before);
  const cents = (usd: number) => Math.round(usd * 100) / 100;
  const centsOrNull = (usd: number | undefined) => (usd === undefined ? null : cents(usd));
  const totalOf = ({ netUsd, switchCount }: typeof best) => ({ netUsd: cents(netUsd), switchCount });
  return {
    hours: advice.map(({ epoch, mode, expectedUsd }, index) => ({
      hour: hourText(BigInt(epoch)),
      idleMW: idleMWOf(hours[index]!, site),
      mode,
      expectedUsd: cents(expectedUsd),
      earnedUsd: centsOrNull(advised.hoursUsd[index]),
      bestMode: bestOnes[index] ?? null,
      bestUsd: centsOrNull(best.hoursUsd[index]),
    })),
    knownHourCount: known.length,
    advised: totalOf(advised),
    hindsight: totalOf(best),
  };
}

function linesOf({ hours, knownHourCount, advised, hindsight }: ReturnType<typeof resultOf>): string[] {
  const dollars = (usd: number | null) => usd?.toFixed(2) ?? "";
  const table = tableLines(
    ["hour", "idle MW", "advice", "expected $", "earned $", "hindsight", "hindsight $"],
    hours.map((one) => [
      one.hour,
      one.idleMW.toFixed(3),
      one.mode,
      dollars(one.expectedUsd),
      dollars(one.earnedUsd),
      one.bestMode ?? "",
      dollars(one.bestUsd),
    ]),
  );
  if (knownHourCount === 0) return table;
  const total = ({ netUsd, switchCount }: typeof advised) => `$${dollars(netUsd)} after ${switchCount} switches`;
  return [...table, `${knownHourCount} hours: the advice earns ${total(advised)}, hindsight ${total(hindsight)}`];
}
