import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import type { JsonRpcProvider } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { Failure } from "../../server/base/failure.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { processMark, takeLock } from "../../server/base/lock.ts";
import { connectChain } from "../../server/local.ts";
import { parseDeployment } from "../../server/protocol/deployment.ts";
import { headAt } from "../blockTime.ts";
import { requireContract, startChain } from "../chain.ts";
import { wallClockAt } from "../clock.ts";
import { launch, type Variables } from "../launch.ts";
import { endOrphan, isRunning } from "../../server/localChain/orphans.ts";
import { portsPlace, urlOf, type Trial } from "./folder.ts";

// The processes of a trial network: its chain, and commands of `rackbond` with their logs.

/** A command that was started. */
export interface Started {
  /** Rejects, with the end of the log, unless the command ends with 0. */
  readonly ended: Promise<void>;
  /** Waits until the service listens, however long that takes. Returns false if it ends first. */
  listens(): Promise<boolean>;
}

const CLOCK_MS = 1000;
/**
 * Without transactions, a block comes at each multiple of this time, and so at each hour's end. Blocks are kept for
 * ever, but services take a chain without one for ten minutes as stalled.
 */
const IDLE_BLOCK_SEC = 300;
/** `rackbond` in the form that stops when its parent is killed. */
const PROGRAM = join(import.meta.dirname, "../../packages/rackbond/child.ts");
/** Has the mark of the newest run, and then of each command that it has started. */
const COMMANDS_FILE = "commands.run";
/** Each transaction of the deployment takes a second of the chain's time, so the chain begins this much earlier. */
export const HEAD_START_SEC = 300;

/** Starts the trial's chain, or goes on with it. */
export async function startTrialChain(trial: Trial, closing: Closing): Promise<JsonRpcProvider> {
  return (await openTrialChain(trial, closing)).provider;
}

/** Does the same, and also gives a promise that rejects if the chain cannot go on. */
export async function openTrialChain(
  trial: Trial,
  closing: Closing,
): Promise<{ provider: JsonRpcProvider; failed: Promise<never> }> {
  const folder = trial.at();
  closing.add(
    takeLock(trial.at("trial.lock"), { code: "Trial_InUse", what: `the trial in ${folder}`, remedy: "stop it first" }),
  );
  await endEarlierCommands(trial.at(COMMANDS_FILE));
  writeFileSync(trial.at(COMMANDS_FILE), `${processMark(process.pid) ?? ""}\n`);
  closing.add(() => rmSync(trial.at(COMMANDS_FILE), { force: true }));
  const chain = await startChain({
    genesisAt: wallClockAt() - HEAD_START_SEC,
    port: trial.chainPort,
    portPlace: portsPlace(trial),
    folder,
    isKept: true,
  });
  closing.add(() => chain.stop());
  const provider = await connectChain(chain.url, chain.chainId);
  closing.add(() => provider.destroy());
  if (existsSync(trial.at("deployment.json"))) {
    const { addresses } = parseDeployment(readJsonFile(trial.at("deployment.json")));
    await requireContract(provider, folder, addresses.telemetry);
  }
  return { provider, failed: chain.failed };
}

/** The commands of a run that was killed stop by themselves, but may still hold their ports and folders. */
async function endEarlierCommands(file: string): Promise<void> {
  const [owner = "", ...marks] = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  if (isRunning(owner)) return; // this folder is a copy of a running trial
  await Promise.all(marks.map((mark) => endOrphan(mark, /rackbond\/child\.[jt]s /)));
}

/** Dates the chain's next block at this time, and mines it if an idle chain is due one. */
export async function showTime(provider: JsonRpcProvider, nowAt: number): Promise<void> {
  const lastAt = await headAt(provider);
  if (nowAt <= lastAt) return;
  const isDue = lastAt < nowAt - (nowAt % IDLE_BLOCK_SEC);
  await provider.send(isDue ? "evm_mine" : "evm_setNextBlockTimestamp", [nowAt]);
}

/** Lets the chain's time follow this machine's until the network is closed. */
export function keepTime(provider: JsonRpcProvider, closing: Closing): void {
  const stopping = new AbortController();
  const running = (async () => {
    while (!stopping.signal.aborted) {
      // The chain refuses a time that a transaction has just passed; the next turn tries again.
      await showTime(provider, wallClockAt()).catch(() => undefined);
      await sleep(CLOCK_MS, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  })();
  closing.add(async () => {
    stopping.abort();
    await running;
  });
}

/** Starts `rackbond` with the trial's chain and deployment, and none of the caller's own. Its log is `logs/NAME.log`. */
export function startCommand(
  trial: Trial,
  closing: Closing,
  name: string,
  args: readonly string[],
  settings: Variables,
): Started {
  mkdirSync(trial.at("logs"), { recursive: true });
  const file = trial.at("logs", `${name}.log`);
  const place = { RACKBOND_DEPLOYMENT: trial.at("deployment.json"), RACKBOND_RPC_URL: urlOf(trial.chainPort) };
  const { child, ended, ready, stop, transcript } = launch([process.execPath, PROGRAM, ...args], {
    folder: trial.at(),
    variables: { ...place, ...settings },
    logFile: file,
    hasChannel: true,
  });
  closing.add(stop);
  appendFileSync(trial.at(COMMANDS_FILE), `${processMark(child.pid ?? 0) ?? ""}\n`);
  return {
    ended: ended.then(({ code }) => {
      if (code === 0) return;
      const last = transcript().trimEnd().split("\n").slice(-3).join("\n");
      throw new Failure(
        "Trial_ServiceEnded",
        `${name} has ended; correct the cause and start the trial again. ${file} says:\n${last}`,
      );
    }),
    listens: () => ready(undefined, Infinity).then(Boolean, () => false),
  };
}

/** The number of GPUs that `rackbond agent enrol` lists with the caller's exporter settings; 0 if it fails. */
export async function countHostGpus(trial: Trial): Promise<number> {
  const exporter = Object.entries(process.env).filter(([name]) => name.startsWith("RACKBOND_AGENT_EXPORTER"));
  const { code, out } = await launch([process.execPath, PROGRAM, "agent", "enrol"], {
    variables: { ...Object.fromEntries(exporter), ...agentFilesOf(trial) },
    hasChannel: true,
  }).ended;
  return code === 0 ? out.trimEnd().split("\n").length - 1 : 0;
}

/** The settings that name the agent's key and folder. */
export const agentFilesOf = (trial: Trial) => ({
  RACKBOND_AGENT_KEY: `pem:${trial.at("node.pem")}`,
  RACKBOND_AGENT_DATA: trial.at("agent"),
});
