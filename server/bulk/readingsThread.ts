import type { KeyObject } from "node:crypto";

import { startNode, type NodeSettings, type NodeState } from "../agent/node.ts";
import { signReading } from "../attestation/nodekey.ts";
import { serveApart } from "../base/apart.ts";
import type { Hex } from "../protocol/bytes.ts";
import { lineOf } from "../protocol/telemetry/exposition.ts";
import { sentJson, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { readUsedSeries, scrapeOf, type Scrape } from "../protocol/telemetry/scrape.ts";
import { MILLI } from "../protocol/units.ts";

// The thread that makes and signs the readings of many hours. It does what an agent does, without a journal.

/** An exporter's answer at a time, and the host's wall meter if it has one. */
export interface PastScrape {
  readonly atSec: number;
  readonly text: string;
  readonly wallEnergyMJ: bigint | undefined;
}

/** One node's scrapes, hour by hour. */
export interface NodeHours {
  readonly settings: NodeSettings;
  readonly domain: Hex;
  readonly key: KeyObject;
  readonly state: NodeState;
  readonly hours: readonly (readonly PastScrape[])[];
}

/** A node's readings, and its state after the last one. */
interface SignedHours {
  readonly readings: readonly SignedReadingJson[];
  readonly state: NodeState;
}

function signHours({ settings, domain, key, state: before, hours }: NodeHours): SignedHours {
  const readings: SignedReadingJson[] = [];
  let state = before;
  for (const scrapes of hours) {
    const node = startNode(settings, domain, state);
    for (const { text, atSec, wallEnergyMJ } of scrapes)
      node.observe(collated(text), BigInt(atSec) * MILLI, wallEnergyMJ);
    for (const epoch of node.open()) {
      const closed = node.close(epoch);
      if (closed !== undefined) readings.push(sentJson(closed.reading, signReading(key, closed.hash)));
    }
    state = node.state();
  }
  return { readings, state };
}

/** The scrape that an agent makes of a text: each row once, in the order of its journal. */
function collated(text: string): Scrape {
  const rows = new Map(readUsedSeries(text).map((series) => [lineOf(series), series]));
  return scrapeOf([...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, series]) => series));
}

const JOBS = { sign: (nodes: readonly NodeHours[]) => nodes.map(signHours) };
export type SigningJobs = typeof JOBS;

serveApart(JOBS);
