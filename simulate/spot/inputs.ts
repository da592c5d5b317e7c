import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { generateDemand, readDemand, type Demand } from "./demand.ts";
import { flatRents, readRents, type Rents } from "./rents.ts";

/** The files that the user named. */
export interface MarketSources {
  demand: string[] | undefined;
  rents: string | undefined;
  seed: string;
}

export interface MarketInputs {
  demand: Demand;
  rents: Rents;
}

const RENTS_FILE = "gpu_median_daily.csv";
const MAX_TRACE_COUNT = 16;

/** Demand and rents from the named files. What is not named is generated. */
export function readInputs({ demand = [], rents, seed }: MarketSources): MarketInputs {
  const traces = demand.flatMap(tracesIn);
  if (traces.length > MAX_TRACE_COUNT)
    throw new Error(`there are ${traces.length} traces; name at most ${MAX_TRACE_COUNT} with --demand`);
  return {
    demand: traces.length === 0 ? generateDemand(seed) : readDemand(traces),
    rents: rents === undefined ? flatRents() : readRents(isFolder(rents) ? join(rents, RENTS_FILE) : rents),
  };
}

function tracesIn(path: string): string[] {
  if (!isFolder(path)) return [path];
  const names = readdirSync(path).filter((name) => /\.csv(?:\.gz)?$/i.test(name));
  if (names.length === 0) throw new Error(`${path}: the folder has no CSV file; name a trace, or a folder of traces`);
  return names.sort().map((name) => join(path, name));
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}
