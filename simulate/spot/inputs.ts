import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { generateDemand, readDemand, type Demand } from "./demand.ts";
import { flatRents, readRents, type Rents } from "./rents.ts";

/** The files that the user named. */
export interface MarketSources {
  demand: string[] | undefined;
  rents: string | undefined;
  /** Read nothing that the user did not name. */
  isGenerated: boolean;
  seed: string;
}

export interface MarketInputs {
  demand: Demand;
  rents: Rents;
}

/** The public data sets, where they lie beside the project. */
export const DATA_FOLDER = join(import.meta.dirname, "../../../shared/data");
const RENTS_FILE = "gpu_median_daily.csv";
const MAX_TRACE_COUNT = 16;

/** Demand and rents from the named files, or else from the data folder, or else generated. */
export function readInputs({ demand, rents, isGenerated, seed }: MarketSources, folder = DATA_FOLDER): MarketInputs {
  const found = (name: string) => (isGenerated || !existsSync(join(folder, name)) ? undefined : join(folder, name));
  const traces = (demand ?? [found("azure_llm")]).flatMap((path) => (path === undefined ? [] : tracesIn(path)));
  if (traces.length > MAX_TRACE_COUNT)
    throw new Error(`there are ${traces.length} traces; name at most ${MAX_TRACE_COUNT} with --demand`);
  const prices = rents ?? found(join("prices", RENTS_FILE));
  return {
    demand: traces.length === 0 ? generateDemand(seed) : readDemand(traces),
    rents: prices === undefined ? flatRents() : readRents(isFolder(prices) ? join(prices, RENTS_FILE) : prices),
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
