import { statSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";

import { readAtMost } from "../server/base/boundedFile.ts";
import { describeCurrency } from "../server/protocol/currencyNames.ts";
import { Records } from "../server/protocol/files/records.ts";
import type { ColumnNames } from "../server/protocol/files/table.ts";
import { FileFault, decodeText } from "../server/protocol/files/text.ts";
import { printable } from "../server/protocol/printable.ts";
import { HOUR_SEC } from "../server/protocol/seconds.ts";
import { TableCurrencies } from "../server/protocol/tableCurrencies.ts";
import { readExposition, type Series } from "../server/protocol/telemetry/exposition.ts";
import { energyValueIn, isCounted, scrapeOf } from "../server/protocol/telemetry/scrape.ts";
import { gpuModel } from "./catalogue.ts";
import { madeUpUuid, type ExportedGpu, type Exporter } from "./exporter.ts";
import { POWER_COLUMNS, spansOf } from "./traceSpans.ts";

const MAX_FILE_BYTES = 64 * 1024 * 1024;

/**
 * Makes hosts from recorded dcgm-exporter scrapes, one for each Hostname label. A recording is of one moment, so its
 * energy counters are advanced by the recorded power; every other row of a board is served as it was recorded. Several
 * recordings of one host take turns, an hour each, and its counters continue from the first one's.
 */
export function replayScrapes(files: string[], startAt: number): Exporter[] {
  const hosts = new Map<string, { recordings: Recording[]; gpus: Map<string, string> }>();
  for (const file of files) {
    const rows = rowsIn(file);
    if (rows.length === 0) {
      throw new Error(`${file}: no dcgm-exporter sample with a UUID label; is this Prometheus text?`);
    }
    for (const [hostname, own] of groupBy(rows, ({ labels }) => labels.get("Hostname") ?? basename(file))) {
      const host = hosts.get(hostname) ?? { recordings: [], gpus: new Map<string, string>() };
      host.recordings.push(recordingOf(own));
      for (const { uuid, labels } of own) host.gpus.set(uuid, labels.get("modelName") ?? "unknown");
      hosts.set(hostname, host);
    }
  }
  return [...hosts].map(([hostname, { recordings, gpus }]) => ({
    hostname,
    gpus: [...gpus].map(([uuid, modelName]): ExportedGpu => ({ uuid, modelName })),
    scrape: (at) => scrapeAfter(recordings, at - startAt),
  }));
}

/** A row about a board, with its text. */
interface Row extends Series {
  readonly uuid: string;
  readonly text: string;
}

interface Recording {
  rows: readonly Row[];
  /** By UUID. */
  energyMJ: Map<string, bigint>;
  powerMW: Map<string, bigint>;
}

/** The rows of a recording that the agent uses. Refuses a text that the agent would refuse hour after hour. */
function rowsIn(file: string): Row[] {
  const text = readText(file);
  const lines = text.split("\n");
  try {
    return readExposition(text, isCounted).flatMap((series) => {
      const uuid = series.labels.get("UUID");
      return uuid === undefined ? [] : [{ ...series, uuid, text: lines[series.line - 1]! }];
    });
  } catch (error) {
    throw new Error(`${file}: not dcgm-exporter text: ${(error as Error).message}`, { cause: error });
  }
}

function recordingOf(rows: readonly Row[]): Recording {
  const recording: Recording = { rows, energyMJ: new Map(), powerMW: new Map() };
  for (const { uuid, energyMJ, powerMilliW } of scrapeOf(rows).samples) {
    if (energyMJ !== null) recording.energyMJ.set(uuid, energyMJ);
    if (powerMilliW !== null) recording.powerMW.set(uuid, powerMilliW);
  }
  return recording;
}

/** The host's metrics after this many seconds of replay. The end of an hour still shows that hour. */
function scrapeAfter(recordings: Recording[], elapsedSec: number): string {
  const count = recordings.length;
  const hour = Math.max(0, Math.ceil(elapsedSec / HOUR_SEC) - 1);
  const energyMJ = (uuid: string) => {
    const first = recordings.find((recording) => recording.energyMJ.has(uuid))?.energyMJ.get(uuid) ?? 0n;
    const spent = recordings.reduce((sum, { powerMW }, turn) => {
      const hours = Math.floor(hour / count) + (turn < hour % count ? 1 : 0);
      const sec = hours * HOUR_SEC + (turn === hour % count ? elapsedSec - hour * HOUR_SEC : 0);
      return sum + (powerMW.get(uuid) ?? 0n) * BigInt(sec);
    }, 0n);
    return first + spent;
  };
  const shown = recordings[hour % count] as Recording;
  const lines = shown.rows.map((row) => {
    // A blank value stays blank.
    const value = shown.energyMJ.has(row.uuid) ? energyValueIn(row.name, energyMJ(row.uuid)) : undefined;
    return value === undefined ? row.text : `${row.text.slice(0, row.text.lastIndexOf("}") + 1)} ${value}`;
  });
  return `${lines.join("\n")}\n`;
}

/** A recording of wall power, without its pauses. The replay starts again after the end. */
export interface PowerTrace {
  lengthSec: number;
  energyMJ: bigint;
  /** Cumulative mJ after this many seconds of replay. */
  energyAfterMJ(elapsedSec: number): bigint;
}

/** Reads a CSV (or .csv.gz) with a `watts` column and a `time` or `time_ms` column. */
export function readPowerTrace(file: string): PowerTrace {
  return readRecords(file, POWER_COLUMNS, traceOf);
}

function traceOf(records: Records<keyof typeof POWER_COLUMNS>): PowerTrace {
  let [ms, mJ] = [0, 0n];
  const cumulative = [{ sec: 0, mJ }];
  for (const span of spansOf(records)) {
    ms += span.ms;
    mJ += BigInt(Math.round((span.mW * span.ms) / 1000));
    cumulative.push({ sec: ms / 1000, mJ });
  }
  const end = cumulative.at(-1)!;
  return {
    lengthSec: end.sec,
    energyMJ: end.mJ,
    energyAfterMJ(elapsedSec) {
      const rounds = Math.floor(elapsedSec / end.sec);
      const within = elapsedSec - rounds * end.sec;
      let low = 0;
      let high = cumulative.length - 1;
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if ((cumulative[middle] as { sec: number }).sec <= within) low = middle;
        else high = middle;
      }
      const a = cumulative[low] as { sec: number; mJ: bigint };
      const b = cumulative[high] as { sec: number; mJ: bigint };
      const part = b.sec === a.sec ? 0 : (within - a.sec) / (b.sec - a.sec);
      return BigInt(rounds) * end.mJ + a.mJ + BigInt(Math.floor(Number(b.mJ - a.mJ) * part));
    },
  };
}

/** Of the wall energy, what the GPU boards take: 1 ÷ 1.30, wall watts per GPU ÷ TDP of 8×B200 (V, MLPerf power logs). */
const GPU_SHARE_E4 = 7_692n;

/** A host of eight GPUs whose wall meter replays a trace. Its boards share their part of the metered energy evenly. */
export function replayPower(file: string, startAt: number): Exporter {
  const trace = readPowerTrace(file);
  const model = gpuModel(/[HB][12]00/i.exec(basename(file))?.[0].toUpperCase() ?? "H100");
  const gpus = Array.from({ length: 8 }, (_, index) => ({
    uuid: madeUpUuid(`${basename(file)}/${index}`),
    modelName: model.name,
  }));
  const wallMJ = (at: number) => trace.energyAfterMJ(at - startAt);
  return {
    hostname: basename(file).replace(/\.csv(\.gz)?$/, ""),
    gpus,
    wallEnergyMJ: wallMJ,
    scrape: (at) =>
      gpus
        .map(({ uuid, modelName }, index) => {
          const labels = `gpu="${index}",UUID="${uuid}",modelName="${modelName}",pod="mlperf"`;
          const energyMJ = (wallMJ(at) * GPU_SHARE_E4) / 10_000n / 8n;
          return `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{${labels}} ${energyMJ}\n`;
        })
        .join(""),
  };
}

/** Reads a text file, unpacked if its name ends in .gz. Throws if it is too large. */
export function readText(file: string): string {
  return located(file, () => decodeText(readBytes(file)));
}

/** Reads a table, and says on standard error what was not used. An error names the file and the line. */
export function readRecords<C extends string, T>(
  file: string,
  names: ColumnNames<C>,
  read: (records: Records<C>, bytes: Uint8Array) => T,
): T {
  return located(file, () => {
    const bytes = readBytes(file);
    const records = new Records(bytes, names);
    const result = read(records, bytes);
    for (const note of records.notes()) process.stderr.write(`rackbond: ${file}: ${printable(note)}\n`);
    return result;
  });
}

/** As `readRecords`, for a table of prices, which must name no other currency than the dollar. */
export function readDollarRecords<C extends string, T>(
  file: string,
  names: ColumnNames<C>,
  read: (records: Records<C>) => T,
): T {
  return readRecords(file, names, (records, bytes) => {
    const [named, dollar] = [new TableCurrencies(bytes, names), describeCurrency("USD")];
    for (const line of records.lines) named.requireOwn(line, dollar, "give the price in USD");
    records.markUsed(named.places);
    return read(records);
  });
}

function located<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof FileFault ? new Error(error.in(file), { cause: error }) : error;
  }
}

function readBytes(file: string): Buffer {
  let bytes: Buffer;
  let size: number;
  try {
    ({ size } = statSync(file));
    bytes = size > MAX_FILE_BYTES ? Buffer.alloc(0) : readAtMost(file, MAX_FILE_BYTES);
    if (file.endsWith(".gz") && bytes.length > 0) bytes = gunzipSync(bytes, { maxOutputLength: MAX_FILE_BYTES });
  } catch (error) {
    throw new Error(`${file}: cannot be read: ${(error as Error).message}`, { cause: error });
  }
  if (size > MAX_FILE_BYTES) throw new Error(`${file}: ${size} bytes, over ${MAX_FILE_BYTES}`);
  return bytes;
}

function groupBy<T>(items: T[], key: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(key(item), [...(groups.get(key(item)) ?? []), item]);
  return groups;
}
