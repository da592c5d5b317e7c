import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { Failure, messageOf } from "../base/failure.ts";
import { readExposition } from "../protocol/telemetry/exposition.ts";
import { parseScaled } from "../protocol/units.ts";
import { WALL_SCALES, WALL_SELECTOR, WALL_UNITS, findNamedUnit, type WallUnit } from "../protocol/wallUnits.ts";
import { openSource, type ExporterAccess } from "./source.ts";

/**
 * The source of the host's own power meter: a metric of an exporter, or a program that prints the value. Without `unit`,
 * the metric's name or what the program prints after the value decides.
 */
export type WallMeter = { readonly unit?: WallUnit | undefined } & (
  { readonly url: string; readonly metric: string; readonly access?: ExporterAccess } | { readonly command: string }
);

/** What a meter shows: power in mW, or cumulative energy in mJ. */
export interface WallValue {
  readonly unit: WallUnit;
  readonly isPower: boolean;
  readonly millis: bigint;
}

export interface WallOptions {
  readonly timeoutMs: number;
  /** Between two values of power that are further apart, no energy is counted. */
  readonly maxGapSec: number;
  readonly nowMs: () => number;
}

const LABELS = /^\s*(?:[a-zA-Z_]\w*\s*=\s*"[^"]*"\s*(?:,\s*|$))*$/;
/** What sensors of 16 and 32 bits show when they have no value, in thousandths. */
const NO_VALUES = [32_767n, 65_534n, 65_535n, 2_147_483_647n, 4_294_967_295n].map((value) => 1000n * value);

/** The function that reads a wall meter's cumulative energy in mJ. Energy from power is counted since the start. */
export function openWall(meter: WallMeter, { timeoutMs, maxGapSec, nowMs }: WallOptions): () => Promise<bigint> {
  // A first start has refused a bare number. An agent that ran before keeps counting one as joules.
  const read = wallReader(meter, timeoutMs, "J");
  let energyMJ = 0n;
  let last: { readonly atMs: number; readonly powerMilliW: bigint } | undefined;
  return async () => {
    const { isPower, millis } = await read();
    if (!isPower) return millis;
    const atMs = nowMs();
    const spanMs = last === undefined ? 0 : atMs - last.atMs;
    if (last !== undefined && spanMs > 0 && spanMs <= 1000 * maxGapSec)
      energyMJ += ((last.powerMilliW + millis) * BigInt(Math.round(spanMs))) / 2000n;
    last = { atMs, powerMilliW: millis };
    return energyMJ;
  };
}

/** The function that reads what a meter shows now. It throws for a value that was not measured, or that has no unit. */
export function wallReader(meter: WallMeter, timeoutMs: number, bareUnit?: WallUnit): () => Promise<WallValue> {
  const read = "url" in meter ? exporterReader(meter, timeoutMs) : () => fromCommand(meter.command, timeoutMs);
  return async () => {
    const { texts, named } = await read();
    const unit = meter.unit ?? named ?? bareUnit;
    if (unit === undefined) throw refuseBareNumber();
    const { isPower, micros } = WALL_SCALES[unit];
    const bad = (why: string) =>
      new Failure(
        "Wall_BadValue",
        `the wall meter returned ${JSON.stringify(texts.join(" + ").slice(0, 80))}${why}; check --wall-metric and --wall-unit`,
      );
    let sum = 0n;
    for (const text of texts) {
      const value = parseScaled(text, 6);
      if (value === null || value < 0n) throw bad("; a number is needed, such as 850 W");
      if (isPower && NO_VALUES.includes(value / 1000n)) throw bad(", which is what a sensor shows that has no value");
      sum += value;
    }
    const millis = (sum * micros) / 1_000_000_000n;
    if (millis >= 1n << 63n) throw bad(`, which is too much in ${unit}`);
    if (isPower && millis === 0n) throw bad(` ${unit}, but a host that runs draws power`);
    return { unit, isPower, millis };
  };
}

/** Refuses a meter that names no unit. One that does not answer stops nothing, unless its metric's name shows that. */
export async function demandWallUnit(meter: WallMeter, timeoutMs: number): Promise<void> {
  if (meter.unit !== undefined) return;
  const shown =
    "url" in meter
      ? { named: findNamedUnit(meter.metric) }
      : await fromCommand(meter.command, timeoutMs).catch(() => undefined);
  if (shown !== undefined && shown.named === undefined) throw refuseBareNumber();
}

function refuseBareNumber(): Failure {
  return new Failure(
    "Config_WallUnit",
    "the wall meter names no unit, so its number could be power or energy; set --wall-unit (RACKBOND_AGENT_WALL_UNIT) to W, kW or mW for power, or to J, kJ, Wh or kWh for a counter",
  );
}

interface Shown {
  readonly texts: readonly string[];
  readonly named: WallUnit | undefined;
}

function exporterReader({ url, metric, access }: Extract<WallMeter, { url: string }>, timeoutMs: number) {
  const [, opened, name, labels = "", closed] = WALL_SELECTOR.exec(metric.trim()) ?? [];
  if (name === undefined || (opened === undefined) !== (closed === undefined) || !LABELS.test(labels))
    throw new Failure(
      "Config_Invalid",
      `the wall meter's metric must look like NAME, NAME{label="value"} or sum(NAME)`,
    );
  const wanted = [...labels.matchAll(/(\w+)\s*=\s*"([^"]*)"/g)];
  const named = findNamedUnit(metric);
  const source = openSource(url, timeoutMs, access);
  let mostCount = 1;
  return async (): Promise<Shown> => {
    const all = readExposition(await source.read(), (one) => one === name);
    const series = all.filter((one) => wanted.every(([, label, value]) => (one.labels.get(label!) ?? "") === value));
    if (series.length === 0)
      throw new Failure(
        "Wall_NoMetric",
        `${source.name} has no metric ${metric}; correct the name of the wall meter's metric`,
      );
    if (series.length > 1 && opened === undefined) {
      const [label, value] = [...series[0]!.labels].find(([key, text]) => series[1]!.labels.get(key) !== text) ?? [
        "label",
        "value",
      ];
      throw new Failure(
        "Wall_Ambiguous",
        `${source.name} has ${series.length} series of ${metric}; choose one, as in ${name}{${label}=${JSON.stringify(value)}}, or add them up with sum(${metric})`,
      );
    }
    if (series.length < mostCount)
      throw new Failure(
        "Wall_NoMetric",
        `${source.name} has only ${series.length} of its ${mostCount} series of ${name}; if one is gone for good, restart the agent`,
      );
    mostCount = series.length;
    return { texts: series.map(({ value }) => value), named };
  };
}

async function fromCommand(command: string, timeoutMs: number): Promise<Shown> {
  let printed: string;
  try {
    printed = (await promisify(execFile)(command, [], { timeout: timeoutMs, maxBuffer: 65_536 })).stdout.trim();
  } catch (error) {
    throw new Failure(
      "Wall_NoAnswer",
      `the wall meter's program ${command} failed: ${messageOf(error)}; run it by hand as the agent's user`,
      {
        cause: error,
      },
    );
  }
  const [, number = "", word = ""] = /^(.*\d)\s*([a-z]+)$/i.exec(printed) ?? [];
  const named =
    WALL_UNITS.find((unit) => unit === word) ?? WALL_UNITS.find((unit) => WALL_SCALES[unit].ending.test(`_${word}`));
  return { texts: [named === undefined ? printed : number], named };
}
