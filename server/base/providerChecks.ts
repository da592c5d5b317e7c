import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { LRUCache } from "lru-cache";

import { bastionIn, SIMULATED_HOST, type Login } from "../protocol/compute/ssh.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import type { ProviderState } from "../schemas/compute/series.ts";
import { signalledBy } from "./bastionSignals.ts";
import { codeOf } from "./failure.ts";
import { isLoopback, isPrivate, resolved } from "./outbound.ts";

// Lets a service ask whether a seller's provider is running. The seller chooses the address, and anyone can cause the
// question. So no private network is reached, the questions are limited in time and number, and answers are kept.

/** A bastion as the market has it. */
export interface StatedBastion {
  readonly endpoint: string;
  readonly hostKey: string;
}

export type CheckProvider = (seriesId: bigint, bastion: StatedBastion) => Promise<ProviderState>;

const LOOKUP_MS = 5_000;
const LIMIT_SEC = 10;
const KEPT = { max: 1_000, ttl: 15_000 };
const MAX_RUNNING_COUNT = 16;
/** sshd holds each failed login against the client for five seconds, and shuts it out when that adds up to fifteen. */
const PENALTY_MS = 5_000;
const MAX_WAIT_MS = 10_000;

/** On a local chain, a bastion may also be on this machine. */
export function openProviderChecks(chainId: number | undefined): CheckProvider {
  const isLocal = chainId !== undefined && isLocalChain(chainId);
  const running = new Map<string, Promise<ProviderState>>();
  const kept = new LRUCache<string, ProviderState>(KEPT);
  /** By address: when its penalties are over. */
  const clearAtMs = new LRUCache<string, number>({ max: KEPT.max });

  /** Waits until an address may be asked again. Returns false if that would take too long. */
  const awaitTurn = async (address: string) => {
    const nowMs = performance.now();
    const fromMs = Math.max(nowMs, clearAtMs.get(address) ?? 0);
    const waitMs = fromMs - nowMs - PENALTY_MS;
    if (waitMs > MAX_WAIT_MS) return false;
    clearAtMs.set(address, fromMs + PENALTY_MS);
    if (waitMs > 0) await sleep(waitMs);
    return true;
  };

  const ask = async (seriesId: bigint, bastion: Login): Promise<ProviderState> => {
    const host = await resolved(bastion.host, LOOKUP_MS);
    if (host === undefined) return "Down";
    if (isPrivate(host) && !(isLocal && isLoopback(host))) return "Unchecked";
    if (!(await awaitTurn(host))) return "Busy";
    const scratch = mkdtempSync(join(tmpdir(), "rackbond-"));
    try {
      // ssh gets the address that was checked, because a second lookup could give another.
      return await signalledBy({ ...bastion, host }, scratch, seriesId, LIMIT_SEC);
    } catch (error) {
      if (codeOf(error) === "Compute_BastionSilent") return "Down";
      if (codeOf(error) === "Compute_NoSsh") return "Unchecked";
      throw error;
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  };

  return async (seriesId, { endpoint, hostKey }) => {
    const bastion = bastionIn(endpoint, hostKey);
    if (bastion === undefined) return "Down";
    if (bastion.host === SIMULATED_HOST) return isLocal ? "NoSignals" : "Down";
    const key = `${seriesId} ${endpoint} ${hostKey}`;
    const known = kept.get(key) ?? running.get(key);
    if (known !== undefined) return await known;
    if (running.size >= MAX_RUNNING_COUNT) return "Busy";
    const asked = ask(seriesId, bastion);
    running.set(key, asked);
    try {
      const state = await asked;
      if (state !== "Busy") kept.set(key, state);
      return state;
    } finally {
      running.delete(key);
    }
  };
}
