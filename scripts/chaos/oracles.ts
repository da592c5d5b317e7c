import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { freePort } from "../../server/base/freePort.ts";
import { launch, type Running } from "../../world/launch.ts";
import type { Ground } from "./ground.ts";
import { openWire, type Tap, type Wire } from "./wire.ts";

/** Four oracle processes, and the wires that connect them. */
export interface Oracles {
  /** The address at which each oracle takes readings and requests, directly and not through a wire. */
  readonly urls: readonly string[];
  readonly databases: readonly Wire[];
  readonly chains: readonly Wire[];
  /** The wire from one oracle to another: `peers[from][to]`. An oracle has none to itself. */
  readonly peers: readonly (readonly (Wire | undefined)[])[];
  readonly folders: readonly string[];
  /** Starts a process if none runs: the oracle, or a program that replaces it. */
  start(oracle: number, overrides?: Overrides): void;
  /** Waits until the four processes that were just started listen. */
  ready(): Promise<unknown>;
  signal(oracle: number, signal: "SIGKILL" | "SIGSTOP" | "SIGCONT" | "SIGTERM"): Promise<void>;
  /** The processes that ended although nobody ended them. */
  endings(): readonly string[];
  close(): Promise<void>;
}

/** The replacement for an oracle: another program, or the oracle with a wrong clock. */
export interface Overrides {
  readonly script?: string;
  readonly clockOffsetSec?: number;
}

export interface OraclesOptions {
  readonly ground: Ground;
  readonly settings: Readonly<Record<string, string>>;
  /** Sees the bytes that oracles send each other. */
  readonly tap: (from: number, to: number) => Tap;
  readonly chooseByte: (length: number) => number;
}

const PROJECT = join(import.meta.dirname, "../..");
const RACKBOND = "server/cli/rackbond.ts";
const AGAIN_MS = 500;
const SHOWN_LINES = 20;

interface Seat {
  readonly env: Record<string, string>;
  running: Running | undefined;
  isWanted: boolean;
  overrides: Overrides;
}

/** Opens the wires; no process is started yet. */
export async function seatOracles({ ground, settings, tap, chooseByte }: OraclesOptions): Promise<Oracles> {
  const { reportKeys, gasKeys, postgres, chain, folder, deploymentFile } = ground;
  const indices = reportKeys.map((_, index) => index);
  const ports = await Promise.all(indices.map(() => freePort()));
  const peerPorts = await Promise.all(indices.map(() => freePort()));
  const chainPort = Number(new URL(chain.url).port);
  const chains = await Promise.all(indices.map(() => openWire({ port: chainPort, chooseByte })));
  const databases = await Promise.all(indices.map(() => openWire({ port: postgres.port })));
  const openPeer = async (from: number, to: number) =>
    from === to ? undefined : await openWire({ port: peerPorts[to]!, chooseByte, tap: tap(from, to) });
  const peers = await Promise.all(indices.map((from) => Promise.all(indices.map((to) => openPeer(from, to)))));
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const folders = indices.map((index) => join(folder, `oracle${index}`));
  const endings: string[] = [];
  let isClosed = false;

  const seats = indices.map((index): Seat => {
    const through = (wire: Wire | undefined) => `http://127.0.0.1:${wire?.port ?? peerPorts[index]!}`;
    mkdirSync(folders[index]!, { recursive: true });
    return {
      running: undefined,
      isWanted: false,
      overrides: {},
      env: {
        ...settings,
        RACKBOND_DEPLOYMENT: deploymentFile,
        RACKBOND_RPC_URL: through(chains[index]),
        RACKBOND_REPORT_KEY: `plain:${reportKeys[index]!.privateKey}`,
        RACKBOND_GAS_KEY: `plain:${gasKeys[index]!.privateKey}`,
        RACKBOND_PEERS: peers[index]!.map(through).join(","),
        RACKBOND_DATA: folders[index]!,
        DATABASE_URL: postgres.urlOf(index, databases[index]!.port),
        RACKBOND_HOST: "127.0.0.1",
        RACKBOND_PORT: String(ports[index]),
        RACKBOND_PEER_PORT: String(peerPorts[index]),
        RACKBOND_PEER_RELAY: "off",
      },
    };
  });

  const run = (index: number) => {
    const seat = seats[index]!;
    const { script, clockOffsetSec = 0 } = seat.overrides;
    const running = launch([process.execPath, ...(script === undefined ? [RACKBOND, "oracle"] : [script])], {
      folder: PROJECT,
      variables: { ...seat.env, RACKBOND_CLOCK_OFFSET_SEC: String(clockOffsetSec), CHAOS_ORACLE: String(index) },
      logFile: join(folder, `oracle${index}.log`),
    });
    seat.running = running;
    running.child.once("exit", (code, signal) => {
      seat.running = undefined;
      if (!seat.isWanted || isClosed) return;
      const lastLines = running.transcript().trimEnd().split("\n").slice(-SHOWN_LINES);
      const ending = `oracle ${index} ended unexpectedly (${signal ?? `exit code ${code}`}); its last lines:`;
      endings.push([ending, ...lastLines.map((line) => line.slice(0, 400))].join("\n         "));
      // Starts it again, as a service manager would.
      setTimeout(() => {
        if (seat.isWanted && seat.running === undefined && !isClosed) run(index);
      }, AGAIN_MS);
    });
  };

  const signal: Oracles["signal"] = async (index, name) => {
    const seat = seats[index]!;
    if (name === "SIGSTOP" || name === "SIGCONT") return void seat.running?.child.kill(name);
    seat.isWanted = false;
    await seat.running?.stop(name);
  };
  return {
    urls,
    databases,
    chains,
    peers,
    folders,
    signal,
    start(index, overrides = {}) {
      const seat = seats[index]!;
      seat.isWanted = true;
      seat.overrides = overrides;
      if (seat.running === undefined) run(index);
    },
    ready: () => Promise.all(seats.map((seat) => seat.running!.ready())),
    endings: () => endings,
    async close() {
      isClosed = true;
      await Promise.all(indices.map((index) => signal(index, "SIGKILL")));
      const wires = [...chains, ...databases, ...peers.flat()];
      for (const wire of wires) await wire?.close();
    },
  };
}
