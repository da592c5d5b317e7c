import { spawn, type ChildProcess } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";

import { replaceFileSync } from "../server/base/disk.ts";
import { freePort } from "../server/base/freePort.ts";
import { ask } from "../server/base/lock.ts";

/** A local EVM behind JSON-RPC on loopback (docs/adr/0006). Its clock moves only when it is told to. */
export interface LocalChain {
  url: string;
  chainId: number;
  /** Stops the process. If the state is kept, it is written first. */
  stop(): Promise<void>;
}

export interface LocalChainOptions {
  /** The time of the first block, unix seconds. */
  genesisAt: number;
  /** 0 takes any free port. */
  port: number;
  /** The folder for the chain's state, and for the process id of a chain that outlived its program. */
  folder: string;
  /** Whether to keep the state for the next run. */
  isKept: boolean;
  /** A file with the state that anvil begins with. It is only read, and not used if the state is kept. */
  stateFile?: string;
  engine?: ChainEngine;
  /** Whether anvil follows the newest rules of public chains: Osaka, with its limit on a transaction's gas (EIP-7825). */
  isStrict?: boolean;
  /** With another id than the local one, the programs treat the chain as a public one. */
  chainId?: number;
}

/** anvil keeps its state on disk. Hardhat's node does not; it is used if no anvil is installed for the platform. */
export type ChainEngine = "anvil" | "hardhat";

export const LOCAL_CHAIN_ID = 31_337;
const STATE_FILE = "chain.state.json";
const STATE_INTERVAL_SEC = 5;
/** How many blocks' states the chain keeps, as a full node does. The API stores what it needs of older ones. */
const STATE_COUNT = 128;
const START_MS = 60_000;

/** Starts the chain, or takes over the one that still runs for this folder because its program was killed. */
export async function startChain(options: LocalChainOptions): Promise<LocalChain> {
  const runFile = join(options.folder, "chain.run.json");
  const { chainId = LOCAL_CHAIN_ID } = options;
  const stop = async (pid: number, url: string) => {
    // Windows ends a process at once, so anvil cannot write its state on the way out.
    const state = options.isKept && process.platform === "win32" ? stateOf(url) : undefined;
    await state?.catch(() => undefined);
    await stopProcess(pid, runFile);
    if (state !== undefined) replaceFileSync(join(options.folder, STATE_FILE), await state);
  };
  const running = await adopt(runFile);
  if (running !== undefined) {
    // Its program may have been killed while it collected transactions for one block.
    await call(running.url, "anvil_dropAllTransactions", []);
    await call(running.url, "evm_setAutomine", [true]);
    return { url: running.url, chainId: LOCAL_CHAIN_ID, stop: () => stop(running.pid, running.url) };
  }

  const port = options.port === 0 ? await freePort() : options.port;
  const url = `http://127.0.0.1:${port}`;
  if ((await chainIdOf(url)) !== undefined) {
    throw new Error(`port ${port} already serves a JSON-RPC chain; choose another with --rpc-port, or 0 for any`);
  }
  const { program, args } = commandOf(options, port, chainId);
  const child = spawn(program, args, {
    stdio: ["ignore", "ignore", "pipe"],
    // The chain has a process group of its own. So an interrupt from the terminal reaches only the program, which then
    // stops the chain last.
    detached: true,
    windowsHide: true,
  });
  let complaint = "";
  child.once("error", (error) => (complaint = error.message));
  child.stderr.on("data", (chunk: Buffer) => (complaint = (complaint + chunk.toString()).slice(-2000)));
  await untilServing(child, url, () => complaint);
  // Each block is a second later than the one before, whatever the real time is. Hardhat's node does not know this
  // call.
  await call(url, "anvil_setBlockTimestampInterval", [1]);
  writeFileSync(runFile, JSON.stringify({ pid: child.pid, url }));
  return { url, chainId, stop: () => stop(child.pid as number, url) };
}

async function stateOf(url: string): Promise<string> {
  const packed = (await call(url, "anvil_dumpState", [], START_MS)) as string;
  return gunzipSync(Buffer.from(packed.slice(2), "hex")).toString();
}

async function adopt(runFile: string): Promise<{ pid: number; url: string } | undefined> {
  if (!existsSync(runFile)) return undefined;
  try {
    const { pid, url } = JSON.parse(readFileSync(runFile, "utf8")) as { pid: number; url: string };
    if (isChain(pid) && (await chainIdOf(url)) === LOCAL_CHAIN_ID) return { pid, url };
  } catch {
    // The file was half written when its program was killed.
  }
  rmSync(runFile, { force: true });
  return undefined;
}

async function untilServing(child: ChildProcess, url: string, complaint: () => string): Promise<void> {
  for (let waitedMs = 0; waitedMs < START_MS; waitedMs += 25) {
    if (child.exitCode !== null || child.pid === undefined) break;
    if ((await chainIdOf(url)) !== undefined) return;
    await sleep(25);
  }
  child.kill("SIGKILL");
  throw new Error(`the local chain did not start at ${url}: ${complaint().trim() || `exit code ${child.exitCode}`}`);
}

async function stopProcess(pid: number, runFile: string): Promise<void> {
  try {
    process.kill(pid, "SIGTERM");
    for (let waitedMs = 0; isAlive(pid) && waitedMs < 15_000; waitedMs += 20) await sleep(20);
    if (isAlive(pid)) process.kill(pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
  rmSync(runFile, { force: true });
}

/** Whether a process with this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Whether the process may be a chain that we started. Process ids are reused, so its command is checked. */
export function isChain(pid: number): boolean {
  try {
    return /anvil|hardhat/.test(commandLineOf(pid));
  } catch {
    return false;
  }
}

function commandLineOf(pid: number): string {
  if (process.platform === "linux") return readFileSync(`/proc/${pid}/cmdline`, "latin1");
  if (process.platform === "win32") return ask("tasklist", ["/NH", "/FI", `PID eq ${pid}`]);
  return ask("ps", ["-o", "command=", "-p", String(pid)]);
}

async function chainIdOf(url: string): Promise<number | undefined> {
  try {
    const result = await call(url, "eth_chainId", []);
    return result === undefined ? undefined : Number(result);
  } catch {
    return undefined; // nothing listens there, or it is no chain
  }
}

async function call(url: string, method: string, params: unknown[], timeoutMs = 2_000): Promise<unknown> {
  const answer = await fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  return ((await answer.json()) as { result?: unknown }).result;
}

function commandOf(options: LocalChainOptions, port: number, chainId: number): { program: string; args: string[] } {
  const anvil = options.engine === "hardhat" ? undefined : anvilPath();
  const where = ["--port", String(port), "--chain-id", String(chainId)];
  if (anvil !== undefined) {
    const state = ["--state", join(options.folder, STATE_FILE), "--state-interval", String(STATE_INTERVAL_SEC)];
    const rules =
      options.isStrict === true ? ["--hardfork", "osaka", "--enable-tx-gas-limit"] : ["--hardfork", "prague"];
    const world = ["--timestamp", String(options.genesisAt), ...rules, "--accounts", "0", "--quiet"];
    // By default anvil writes a megabyte to the disk for each old block.
    const states = ["--prune-history", String(STATE_COUNT)];
    rmSync(join(options.folder, "chain.cache"), { recursive: true, force: true }); // of earlier versions
    const given = options.stateFile === undefined ? [] : ["--load-state", options.stateFile];
    const args = ["--host", "127.0.0.1", ...where, ...world, ...states, ...(options.isKept ? state : given)];
    return { program: anvil, args };
  }
  const platform = `${process.platform} ${process.arch}`;
  if (options.engine === "anvil") throw new Error(`no anvil for ${platform} is installed; take --chain hardhat`);
  if (options.isKept) {
    throw new Error(`--data needs anvil, which is not installed for ${platform}; without it nothing is kept`);
  }
  const node = join(import.meta.dirname, "hardhatNode.ts");
  return { program: process.execPath, args: [node, String(port), String(LOCAL_CHAIN_ID)] };
}

function anvilPath(): string | undefined {
  const cpu = process.arch === "x64" ? "amd64" : process.arch;
  const file = process.platform === "win32" ? "bin/anvil.exe" : "bin/anvil";
  try {
    // The platform package's own binary: the launcher in front of it hides exit codes.
    return createRequire(import.meta.url).resolve(`@foundry-rs/anvil-${process.platform}-${cpu}/${file}`);
  } catch {
    return undefined;
  }
}
