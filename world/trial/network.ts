import { mkdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import type { JsonRpcProvider } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { Failure } from "../../server/base/failure.ts";
import { takeLock } from "../../server/base/lock.ts";
import { connectChain } from "../../server/local.ts";
import { startChain } from "../chain.ts";
import { launch } from "../launch.ts";
import { urlOf, type Trial } from "./folder.ts";

// The processes of a trial network: its chain, and commands of `rackbond` with their logs.

/** A command that was started. */
export interface Started {
  /** Rejects, with the end of the log, unless the command ends with 0. */
  readonly ended: Promise<void>;
  /** Waits until the service listens, however long that takes. Returns false if it ends first. */
  listens(): Promise<boolean>;
}

const BLOCK_MS = 2000;
/** Each transaction of the deployment takes a second of the chain's time, so the chain begins this much earlier. */
export const HEAD_START_SEC = 300;

/** Starts the trial's chain, or goes on with it. */
export async function startTrialChain(trial: Trial, closing: Closing): Promise<JsonRpcProvider> {
  const folder = trial.at();
  closing.add(
    takeLock(trial.at("trial.lock"), { code: "Trial_InUse", what: `the trial in ${folder}`, remedy: "stop it first" }),
  );
  const nowAt = () => Math.floor(Date.now() / 1000);
  const chain = await startChain({ genesisAt: nowAt() - HEAD_START_SEC, port: trial.chainPort, folder, isKept: true });
  closing.add(() => chain.stop());
  const provider = await connectChain(chain.url, chain.chainId);
  closing.add(() => provider.destroy());
  return provider;
}

/** Lets the chain's time follow this machine's until the network is closed. */
export function keepTime(provider: JsonRpcProvider, closing: Closing): void {
  const stopping = new AbortController();
  const running = (async () => {
    while (!stopping.signal.aborted) {
      // The chain refuses a time that is not after its newest block; the next turn tries again.
      await provider.send("evm_mine", [Math.floor(Date.now() / 1000)]).catch(() => undefined);
      await sleep(BLOCK_MS, undefined, { signal: stopping.signal }).catch(() => undefined);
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
  settings: Readonly<Record<string, string>>,
): Started {
  mkdirSync(trial.at("logs"), { recursive: true });
  const file = trial.at("logs", `${name}.log`);
  const place = { RACKBOND_DEPLOYMENT: trial.at("deployment.json"), RACKBOND_RPC_URL: urlOf(trial.chainPort) };
  const { ended, ready, stop, transcript } = launch([process.execPath, process.argv[1]!, ...args], {
    folder: trial.at(),
    variables: { ...place, ...settings },
    logFile: file,
  });
  closing.add(stop);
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
