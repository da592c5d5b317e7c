import { workerData } from "node:worker_threads";

import { askApart, noteApart, serveApart } from "../base/apart.ts";
import { openRegistry, type DirectoryOptions } from "../chain/registry.ts";
import type { TelemetryHead } from "../chain/telemetryHead.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { KeyClaim } from "../protocol/sealed/handover.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import type { Window } from "../protocol/telemetry/rules.ts";
import { openFiles } from "../store/files.ts";
import { openStore, type StoreOptions } from "../store/store.ts";
import { openDesk, type Desk } from "./desk.ts";
import { openPeerBook } from "./peerBook.ts";
import type { TokenClaim } from "./peerToken.ts";
import { startReadings } from "./readings.ts";

// The thread of `openDeskApart`. It reads the database, the files and the peers itself, so no reading is copied.

export interface DeskSettings extends Window, Pick<DirectoryOptions, "identities" | "methodology" | "chainId"> {
  readonly oracleId: number;
  readonly store: Pick<StoreOptions, "dataDir" | "statementTimeoutMs"> & { readonly databaseUrl: string };
  readonly filesFolder: string;
  readonly peerTimeoutMs: number;
  readonly readingDomain: Hex;
  readonly methodologyHash: Hex;
  readonly graceSec: bigint;
}

/** A line for the log, with the peer's address if a request to a peer failed. */
export interface DeskNote {
  readonly line: string;
  readonly peerUrl?: string;
}

/** What the desk asks the report key to sign. */
export type DeskClaim = KeyClaim | TokenClaim;

const CONNECTION_COUNT = 2;
const settings = workerData as DeskSettings;
const note: (note: DeskNote) => void = noteApart;
const signToken = (claim: TokenClaim) => askApart(claim) as Promise<string>;
const { peers, set: setPlaces } = openPeerBook(settings.peerTimeoutMs, signToken, note);
/** The time at which readings from peers count as received. Only a proposal asks for it. */
let nowAt = 0n;
let isSealingAllowed = false;

async function open() {
  const log = (line: string) => note({ line });
  const files = await openFiles(settings.filesFolder);
  const store = await openStore({ ...settings.store, connectionCount: CONNECTION_COUNT, log });
  let version = 0; // the follower is in another thread, so the database is asked for changes each time
  const registry = openRegistry({
    ...settings,
    db: store.db,
    files,
    version: () => version++,
    fetchIdentities: (root, index) => peers()[index]!.file("identities", root),
    peerCount: () => peers().length,
  });
  const signClaim = (claim: KeyClaim) => askApart(claim) as Promise<Hex>;
  const shared = {
    ...settings,
    signClaim,
    isSealingAllowed: () => isSealingAllowed,
    store,
    files,
    registry,
    log,
    peers,
    now: () => nowAt,
  };
  return { registry, desk: openDesk({ ...shared, readings: startReadings(shared) }) };
}

let opening: ReturnType<typeof open> | undefined;
const opened = () =>
  (opening ??= open().catch((error: unknown) => {
    opening = undefined;
    throw error;
  }));

const jobs = {
  setPlaces,
  async follow(head: TelemetryHead) {
    const { desk, registry } = await opened();
    await desk.follow(head);
    await registry.at(head.block.time); // the next vote then finds the identities loaded
  },
  hold: async (report: Report) => await (await opened()).desk.hold(report),
  deviceCount: async (epoch: bigint) => await (await opened()).desk.deviceCount(epoch),
  areForeign: async (...args: Parameters<Desk["areForeign"]>) => await (await opened()).desk.areForeign(...args),
  async propose(at: bigint, isAllowed: boolean, ...args: Parameters<Desk["propose"]>) {
    [nowAt, isSealingAllowed] = [at, isAllowed];
    return await (await opened()).desk.propose(...args);
  },
  async judge(isAllowed: boolean, ...args: Parameters<Desk["judge"]>) {
    isSealingAllowed = isAllowed;
    const { verdict, reason } = await (await opened()).desk.judge(...args);
    return { verdict, reason: reason && { code: reason.code, facts: reason.facts } };
  },
};

export type DeskJobs = typeof jobs;

serveApart(jobs);
