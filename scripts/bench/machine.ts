import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

import { type Row, rowOf } from "./rows.ts";

// Measures this machine as an oracle, with `rackbond measure`.

const PROGRAM = join(import.meta.dirname, "../../server/cli/rackbond.ts");

type Log = (line: string) => void;
type Printed = Record<string, number | string>;

/** Verified and durable ingest, as a share of what the same threads reach when they only verify signatures. */
export async function ingestRows(log: Log): Promise<Row[]> {
  const value = Number((await measure("ingest", log))["packedShareOfBare"]);
  return [
    rowOf({ name: "packed ingest, readings a second", unit: "of bare P-256", value, target: 0.5, isLeast: true }),
  ];
}

/** One epoch of a million devices. */
export async function epochRows(log: Log): Promise<Row[]> {
  const { seconds, processMiB, databaseMiB } = await measure("epoch", log);
  return [
    rowOf({ name: "epoch of 1,000,000 devices, time", unit: "s", value: Number(seconds), target: 60 }),
    rowOf({
      name: "epoch of 1,000,000 devices, memory",
      unit: "MiB",
      value: Number(processMiB) + Number(databaseMiB),
      target: 2048,
    }),
  ];
}

/** The last row that `rackbond measure` prints. All rows are logged. */
async function measure(what: string, log: Log): Promise<Printed> {
  const child = spawn(process.execPath, [PROGRAM, "measure", what], { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => {
    output += chunk.toString();
    log(chunk.toString().trimEnd());
  });
  const [code] = (await once(child, "close")) as [number | null];
  if (code !== 0) throw new Error(`rackbond measure ${what} ended with ${code ?? "a signal"}`);
  return JSON.parse(output.trim().split("\n").at(-1)!) as Printed;
}
