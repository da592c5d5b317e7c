import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { Failure, messageOf } from "../base/failure.ts";
import { ask, outboundUrl } from "../base/outbound.ts";
import { readExposition } from "../protocol/telemetry/exposition.ts";
import { parseScaled } from "../protocol/units.ts";

/**
 * The source of the host's own power meter: a metric of an exporter, or a program that prints the value. The value is
 * cumulative energy in joules. It is power if the metric's name ends in `_watts`, or if the program prints W after it.
 */
export type WallMeter = { readonly url: string; readonly metric: string } | { readonly command: string };

export interface WallOptions {
  readonly timeoutMs: number;
  /** Between two values of power that are further apart, no energy is counted. */
  readonly maxGapSec: number;
  readonly nowMs: () => number;
}

const LIMIT_BYTES = 4_000_000;
const WATTS = /\s*W(?:atts?)?$/i;

/** The function that reads a wall meter's cumulative energy in mJ. Energy from power is counted since the start. */
export function openWall(meter: WallMeter, { timeoutMs, maxGapSec, nowMs }: WallOptions): () => Promise<bigint> {
  let energyMJ = 0n;
  let last: { readonly atMs: number; readonly powerMilliW: bigint } | undefined;
  return async () => {
    const text = "url" in meter ? await fromExporter(meter, timeoutMs) : await fromCommand(meter.command, timeoutMs);
    const isPower = "url" in meter ? meter.metric.endsWith("_watts") : WATTS.test(text);
    const value = parseScaled(text.replace(WATTS, ""), 3);
    if (value === null || value < 0n || value >= 1n << 63n)
      throw new Failure(
        "Wall_BadValue",
        `the wall meter returned ${JSON.stringify(text.slice(0, 80))}; a number of joules, or of watts with a W after it, is needed`,
      );
    if (!isPower) return value;
    const atMs = nowMs();
    const spanMs = last === undefined ? 0 : atMs - last.atMs;
    if (last !== undefined && spanMs > 0 && spanMs <= 1000 * maxGapSec)
      energyMJ += ((last.powerMilliW + value) * BigInt(Math.round(spanMs))) / 2000n;
    last = { atMs, powerMilliW: value };
    return energyMJ;
  };
}

async function fromExporter({ url, metric }: { url: string; metric: string }, timeoutMs: number): Promise<string> {
  const where = outboundUrl(url, "the wall meter's address");
  const { status, body } = await ask(where, { timeoutMs, limitBytes: LIMIT_BYTES, isPrivateAllowed: true });
  if (status !== 200) throw new Failure("Wall_NoAnswer", `${where.href} answered with status ${status}`);
  const [series, ...more] = readExposition(body.toString("utf8"), (name) => name === metric);
  if (series === undefined)
    throw new Failure(
      "Wall_NoMetric",
      `${where.href} has no metric ${metric}; correct the name of the wall meter's metric`,
    );
  if (more.length > 0)
    throw new Failure(
      "Wall_Ambiguous",
      `${where.href} has ${more.length + 1} series of ${metric}; the wall meter needs a metric with exactly one`,
    );
  return series.value;
}

async function fromCommand(command: string, timeoutMs: number): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(command, [], { timeout: timeoutMs, maxBuffer: 65_536 });
    return stdout.trim();
  } catch (error) {
    throw new Failure("Wall_NoAnswer", `the wall meter's program ${command} failed: ${messageOf(error)}`, {
      cause: error,
    });
  }
}
