import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { Failure, messageOf } from "../base/failure.ts";
import { readExposition } from "../protocol/telemetry/exposition.ts";
import { parseScaled } from "../protocol/units.ts";
import { openSource, type ExporterAccess } from "./source.ts";

/** Each unit with the ending of a metric's name that means it, and its size in µW or µJ. Longer endings come first. */
const UNITS = {
  kWh: { ending: /_(kilo_?watt_?hours?|kwh)$/i, isPower: false, micros: 3_600_000_000_000n },
  Wh: { ending: /_(watt_?hours?|wh)$/i, isPower: false, micros: 3_600_000_000n },
  kJ: { ending: /_(kilojoules?|kj)$/i, isPower: false, micros: 1_000_000_000n },
  kW: { ending: /_(kilo_?watts?|kw)$/i, isPower: true, micros: 1_000_000_000n },
  mW: { ending: /_milli_?watts?$/i, isPower: true, micros: 1_000n },
  W: { ending: /_(watts?|w)$/i, isPower: true, micros: 1_000_000n },
  J: { ending: /_(joules?|j)$/i, isPower: false, micros: 1_000_000n },
} as const;
export type WallUnit = keyof typeof UNITS;
export const WALL_UNITS = Object.keys(UNITS) as WallUnit[];

/**
 * The source of the host's own power meter: a metric of an exporter, or a program that prints the value. Without `unit`,
 * the metric's name or what the program prints after the value decides; if neither does, the value is in joules.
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

/** A metric, with labels that choose among its series, and `sum(…)` around it if they are to be added up. */
const SELECTOR = /^(sum\s*\(\s*)?([a-zA-Z_:][\w:]*)\s*(?:\{(.*)\})?\s*(\))?$/;
const LABELS = /^\s*(?:[a-zA-Z_]\w*\s*=\s*"[^"]*"\s*(?:,\s*|$))*$/;
/** What sensors of 16 and 32 bits show when they have no value, in thousandths. */
const NO_VALUES = [32_767n, 65_534n, 65_535n, 2_147_483_647n, 4_294_967_295n].map((value) => 1000n * value);

/** The function that reads a wall meter's cumulative energy in mJ. Energy from power is counted since the start. */
export function openWall(meter: WallMeter, { timeoutMs, maxGapSec, nowMs }: WallOptions): () => Promise<bigint> {
  const read = wallReader(meter, timeoutMs);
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

/** The function that reads what a meter shows now. It throws for a value that was not measured. */
export function wallReader(meter: WallMeter, timeoutMs: number): () => Promise<WallValue> {
  const read = "url" in meter ? exporterReader(meter, timeoutMs) : () => fromCommand(meter.command, timeoutMs);
  return async () => {
    const { texts, named } = await read();
    const unit = meter.unit ?? named ?? "J";
    const { isPower, micros } = UNITS[unit];
    const bad = (why: string) =>
      new Failure(
        "Wall_BadValue",
        `the wall meter returned ${JSON.stringify(texts.join(" + ").slice(0, 80))}${why}; check --wall-metric and --wall-unit`,
      );
    let sum = 0n;
    for (const text of texts) {
      const value = parseScaled(text, 6);
      if (value === null || value < 0n) throw bad("; a number of joules, or of watts with a W after it, is needed");
      if (isPower && NO_VALUES.includes(value / 1000n)) throw bad(", which is what a sensor shows that has no value");
      sum += value;
    }
    const millis = (sum * micros) / 1_000_000_000n;
    if (millis >= 1n << 63n) throw bad(`, which is too much in ${unit}`);
    if (isPower && millis === 0n) throw bad(` ${unit}, but a host that runs draws power`);
    return { unit, isPower, millis };
  };
}

interface Shown {
  readonly texts: readonly string[];
  readonly named: WallUnit | undefined;
}

function exporterReader({ url, metric, access }: Extract<WallMeter, { url: string }>, timeoutMs: number) {
  const [, opened, name, labels = "", closed] = SELECTOR.exec(metric.trim()) ?? [];
  if (name === undefined || (opened === undefined) !== (closed === undefined) || !LABELS.test(labels))
    throw new Failure(
      "Config_Invalid",
      `the wall meter's metric must look like NAME, NAME{label="value"} or sum(NAME)`,
    );
  const wanted = [...labels.matchAll(/(\w+)\s*=\s*"([^"]*)"/g)];
  const named = WALL_UNITS.find((unit) => UNITS[unit].ending.test(name.replace(/_total$/, "")));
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
    WALL_UNITS.find((unit) => unit === word) ?? WALL_UNITS.find((unit) => UNITS[unit].ending.test(`_${word}`));
  return { texts: [named === undefined ? printed : number], named };
}
