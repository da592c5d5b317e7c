import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { replaceFileSync } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { NVIDIA_ROOT, evidencesIn, verifyGpus } from "../attestation/gpuEvidence.ts";
import { sendOutbound, outboundUrl } from "../base/outbound.ts";
import { evidenceHash, evidenceNonce, evidenceText, type SignedEvidence } from "../audit/nodeEvidence.ts";
import type { Hex } from "../protocol/bytes.ts";
import { recentBlock } from "./evidenceBlock.ts";
import type { NodeSettings } from "./node.ts";

// Collects the evidence of this host's GPUs at an interval, and hands it to the oracles. Auditors get it there.

export interface EvidenceSettings {
  /** NVIDIA's program nvattest, or one that takes the same arguments. */
  readonly command: string;
  readonly everySec: number;
  /** The root certificate of the GPUs' vendor, if it is not NVIDIA's. */
  readonly rootFingerprint?: string;
}

/** A node, and the oracles that its evidence goes to. */
export interface EvidencePlace {
  readonly node: Pick<NodeSettings, "nodeId" | "lotId" | "deviceIndex">;
  readonly domain: Hex;
  readonly oracles: readonly string[];
  readonly isPrivateAllowed: boolean;
}

export interface EvidenceOptions extends EvidencePlace {
  readonly evidence: EvidenceSettings;
  readonly sign: (hash: Hex) => Promise<Hex>;
  readonly folder: string;
  readonly nowMs: () => number;
  readonly log: (line: string) => void;
  /** The wait after something failed. */
  readonly retryMs?: number;
}

export interface EvidenceRounds {
  /** When the newest evidence was collected, in unix seconds. */
  collectedAt(): number | undefined;
  stop(): Promise<void>;
}

interface Kept extends SignedEvidence {
  readonly collectedAt: number;
}

const RETRY_MS = 600_000;
const CLOCK_STEP_MS = 3_600_000;
// nvattest asks one GPU after the other, and each takes a few seconds.
const COMMAND_TIMEOUT_MS = 300_000;
// An agent that is told to stop waits for a request under way, and systemd gives it 30 s.
const REQUEST_TIMEOUT_MS = 20_000;
const OUTPUT_LIMIT_BYTES = 1 << 24;
const ANSWER_LIMIT_BYTES = 1 << 16;

export function startEvidence(options: EvidenceOptions): EvidenceRounds {
  const { evidence, domain, sign, oracles, nowMs, log, retryMs = RETRY_MS } = options;
  const file = join(options.folder, "evidence.json");
  const stopping = new AbortController();
  const isStopping = () => stopping.signal.aborted;
  const faults = new Map<string, string>();
  let kept = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Kept) : undefined;
  let waiting = new Set(kept === undefined ? [] : oracles);

  /** Does the work, and logs a failure once until it changes. Returns whether the work was done. */
  const tried = async (what: string, work: () => Promise<void>): Promise<boolean> => {
    try {
      await work();
      faults.delete(what);
      return true;
    } catch (error) {
      if (!isStopping() && faults.get(what) !== messageOf(error)) log(`${what}, trying again: ${messageOf(error)}`);
      faults.set(what, messageOf(error));
      return false;
    }
  };

  const dueMs = () => {
    if (kept === undefined) return 0;
    const collectedMs = kept.collectedAt * 1000;
    // A collection time in the future means that this host's clock was wrong, so collect again now.
    return collectedMs > nowMs() + CLOCK_STEP_MS ? 0 : collectedMs + evidence.everySec * 1000;
  };

  const collect = async () => {
    const text = await collectEvidence(options, evidence, stopping.signal);
    const signed = { text, signature: await sign(evidenceHash(domain, text)) };
    const fresh = { collectedAt: Math.floor(nowMs() / 1000), ...signed };
    replaceFileSync(file, `${JSON.stringify(fresh)}\n`);
    kept = fresh;
    waiting = new Set(oracles);
  };

  const run = async () => {
    while (!isStopping()) {
      let isDone = nowMs() < dueMs() || (await tried("cannot collect the GPUs' evidence", collect));
      for (const oracle of waiting) {
        if (isStopping()) break;
        const { text, signature } = kept!;
        const send = () => handOver(options, oracle, { text, signature });
        if (await tried(`${oracle} did not take the GPUs' evidence`, send)) waiting.delete(oracle);
        else isDone = false;
      }
      // The wait is kept short, because the clock may be set meanwhile and a timer cannot run longer than 24 days.
      const waitMs = isDone ? Math.min(Math.max(dueMs() - nowMs(), 1000), RETRY_MS) : retryMs;
      await sleep(waitMs, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  };
  const running = run();

  return {
    collectedAt: () => kept?.collectedAt,
    async stop() {
      stopping.abort();
      await running;
    },
  };
}

/** Collects the evidence of a host's GPUs once, checks it as an auditor will, and returns it as the text to be signed. */
export async function collectEvidence(
  place: EvidencePlace,
  { command, rootFingerprint = NVIDIA_ROOT }: EvidenceSettings,
  signal?: AbortSignal,
): Promise<string> {
  const { lotId, nodeId, deviceIndex } = place.node;
  const { isPrivateAllowed } = place;
  const bounds = { timeoutMs: REQUEST_TIMEOUT_MS, limitBytes: ANSWER_LIMIT_BYTES, isPrivateAllowed };
  const {
    blockNumber,
    blockHash: hash,
    blockAt,
  } = await recentBlock(place.oracles, (oracle, path) => sendOutbound(placeAt(oracle, path), bounds));
  const blockHash = hash as Hex;
  const nonce = evidenceNonce(place.domain, { lotId, nodeId, blockHash });
  const json = await outputOf(command, nonce, signal);
  const rules = { nonce, madeAt: BigInt(blockAt), nowAt: BigInt(Math.floor(Date.now() / 1000)), rootFingerprint };
  const { length: count } = verifyGpus(json, rules);
  if (count < deviceIndex.size)
    throw new Failure(
      "Evidence_GpuMissing",
      `${command} shows ${count} GPUs, and this node has ${deviceIndex.size} boards in the lot; look for the missing ones with nvidia-smi`,
    );
  return evidenceText({ nodeId, lotId, blockNumber: BigInt(blockNumber), blockHash, evidences: evidencesIn(json) });
}

async function outputOf(command: string, nonce: string, signal: AbortSignal | undefined): Promise<unknown> {
  const args = ["--format", "json", "collect-evidence", "--device", "gpu", "--nonce", nonce];
  const limits = { timeout: COMMAND_TIMEOUT_MS, maxBuffer: OUTPUT_LIMIT_BYTES, ...(signal && { signal }) };
  let output: string;
  try {
    output = (await promisify(execFile)(command, args, limits)).stdout;
  } catch (error) {
    // If a GPU gives no evidence, the program fails, and its output has the reason.
    output = (error as { stdout?: string }).stdout ?? "";
    if (!output.trimStart().startsWith("{"))
      throw new Failure(
        "Evidence_CommandFailed",
        `the program ${command} failed: ${messageOf(error)}; run it by hand as the agent's user`,
        {
          cause: error,
        },
      );
  }
  try {
    return JSON.parse(output);
  } catch {
    throw new Failure(
      "Evidence_CommandFailed",
      `the program ${command} did not print JSON; let it print only the evidence`,
    );
  }
}

async function handOver({ node, isPrivateAllowed }: EvidencePlace, oracle: string, signed: SignedEvidence) {
  const { status, body } = await sendOutbound(placeAt(oracle, `v1/nodes/${node.nodeId}/evidence`), {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(signed),
    timeoutMs: REQUEST_TIMEOUT_MS,
    limitBytes: ANSWER_LIMIT_BYTES,
    isPrivateAllowed,
  });
  if (status !== 200)
    throw new Failure(
      "Evidence_NotTaken",
      `status ${status}, ${body.toString("utf8").slice(0, 300)}; check the agent with: rackbond agent check`,
    );
}

function placeAt(oracle: string, path: string): URL {
  return new URL(path, outboundUrl(oracle.endsWith("/") ? oracle : `${oracle}/`, "an oracle's address"));
}
