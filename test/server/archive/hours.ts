import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { busyFleet } from "../../../server/cli/measure/busyFleet.ts";
import { placedReportOf } from "../../../server/cli/measure/filedHours.ts";
import { totalsByLot } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState, type VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import type { Lot } from "../../../server/protocol/telemetry/lot.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingDomain } from "../../../server/protocol/telemetry/reading.ts";
import type { Files } from "../../../server/store/files.ts";

export const domain = readingDomain(31_337n, `0x${"42".repeat(20)}`);
/** 2026-01-01 at 00:00. */
export const EPOCH = 490_896n;

export const fleetOf = (gpuCount: number) => busyFleet(gpuCount, domain);

export async function publish(files: Files, epoch: bigint, lots: readonly Lot[], readings: readonly VerifiedReading[]) {
  const report = aggregate(epoch, initialState(epoch), lots, readings, totalsByLot(lots, readings));
  const lines = [...readingSetLines(epoch, report.state, readings)];
  await files.put("readings", report.dataHash, lines);
  return { report, lines, placed: placedReportOf(report) };
}

export async function all(lines: Iterable<string> | AsyncIterable<string>, mostCount = Infinity): Promise<string[]> {
  const found: string[] = [];
  for await (const line of lines) if (found.push(line) === mostCount) break;
  return found;
}

export function filesBelow(folder: string): string[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return entries.map(({ parentPath, name }) => join(parentPath, name));
}

/** Changes some bytes near the start of each file below a folder. */
export function damage(folder: string): void {
  for (const file of filesBelow(folder)) writeFileSync(file, readFileSync(file).fill(0x55, 30, 60));
}
