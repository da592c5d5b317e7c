import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { deserialize } from "node:v8";

import type { Roster } from "../../chain/roster.ts";
import { BUDGET_LIMITS } from "../../ingest/budget.ts";
import { startIngest, type Ingest } from "../../ingest/ingest.ts";
import type { VerifierPool } from "../../ingest/verifierPool.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { Store } from "../../store/store.ts";

// The fleet that make.ts has written, and an ingest that takes its readings.

export const EPOCH = 490_000n;
export const TELEMETRY = `0x${"11".repeat(20)}`;
export const CHAIN_ID = 31_337n;
export const DOMAIN = readingDomain(CHAIN_ID, TELEMETRY);
export const ORACLE_ID = 0;
// One gateway sends all readings, so only the limits on false signatures apply.
const BUDGET = { ...BUDGET_LIMITS, readingsPerMinute: 1e9 };

export interface Fleet {
  readonly roster: Roster;
  readonly batches: () => Generator<Buffer>;
}

export function readFleet(folder: string): Fleet {
  const plain = deserialize(readFileSync(join(folder, "roster"))) as Roster;
  const roster: Roster = { ...plain };
  for (const [name, values] of Object.entries(plain) as [string, Roster[keyof Roster]][]) {
    const buffer = new SharedArrayBuffer(values.byteLength);
    new Uint8Array(buffer).set(new Uint8Array(values.buffer, values.byteOffset, values.byteLength));
    const Values = values.constructor as new (from: SharedArrayBuffer) => typeof values;
    Object.assign(roster, { [name]: new Values(buffer) });
  }
  const ends = JSON.parse(readFileSync(join(folder, "ends.json"), "utf8")) as number[];
  return {
    roster,
    *batches() {
      const file = openSync(join(folder, "readings.ndjson"), "r");
      try {
        let from = 0;
        for (const end of ends) {
          const bytes = Buffer.allocUnsafeSlow(end - from);
          readSync(file, bytes, 0, bytes.length, from);
          from = end;
          yield bytes;
        }
      } finally {
        closeSync(file);
      }
    },
  };
}

export function linesIn(batch: Buffer): string[] {
  return batch.toString().trimEnd().split("\n");
}

export function ingestOf(roster: Roster, store: Store, verifiers: VerifierPool, oracleId = ORACLE_ID): Ingest {
  const window = { maxDelaySec: 259_200n, skewSec: 120n };
  const now = () => epochEndAt(EPOCH) + 60n;
  return startIngest({
    oracleId,
    store,
    roster,
    domain: DOMAIN,
    verifiers,
    window,
    now,
    budget: BUDGET,
  });
}
