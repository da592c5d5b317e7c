import { setTimeout as sleep } from "node:timers/promises";

import type { Command } from "commander";

import { verdictOf } from "../../actions/risks.ts";
import { toldToEnd } from "../../base/closing.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { NVIDIA_ROOT } from "../../attestation/gpuEvidence.ts";
import { evidenceMadeAt, expiryOf } from "../../audit/attestation.ts";
import { recordAccepted } from "../../audit/inventory.ts";
import { utcText } from "../../protocol/calendar.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { demandAccepted } from "../../protocol/losses.ts";
import { boardLine, namesOf } from "../../protocol/telemetry/boardNames.ts";
import { canonicalDeviceName } from "../../protocol/telemetry/identity.ts";
import { keepEvidence } from "./evidenceFile.ts";
import { fromNodes } from "./fromNodes.ts";
import {
  VENDOR_LEVEL,
  attestedUntil,
  callOf,
  openLotChain,
  sendAttestation,
  throwInWords,
  tryAttestation,
  type LotChain,
} from "./lotChain.ts";
import { attestOptions, everyHoursOf, lotIdOf, validDaysOf, type AttestOptions } from "./options.ts";
import { requireRegistered } from "./registered.ts";
import { fromFiles, type Gathered } from "./vendorFiles.ts";
import { demandConsent, isAtTerminal } from "../asking.ts";
import { readBoards } from "../operator/boardFiles.ts";
import { portalOf, takePortalDeployment } from "../portalDefault.ts";
import { portalOracles } from "../portalOracles.ts";
import { jsonText, plainLines, planLines } from "../printer.ts";
import { runSaving } from "../verb.ts";

const HOUR_MS = 3_600_000;
const DAY_SEC = 86_400n;
const UNSEEN =
  "With --with-inventory you also vouch that you saw these GPUs under the listed names. The vendor's evidence shows neither a serial nor a UUID, so under false names the same GPUs could get level 1 in another lot. If you have not seen them, leave the flag out and use rackbond auditor inventory.";

/**
 * `rackbond attest`: checks the vendor's attestation of a lot's devices, stores it as evidence, and attests the lot in
 * the registry. `rootFingerprint` is that of the vendor's root certificate.
 */
export function attestCommand(rootFingerprint = NVIDIA_ROOT): Command {
  return attestOptions().action(async (_, command: Command) => {
    const options = command.opts<AttestOptions>();
    lotIdOf(options);
    validDaysOf(options);
    const everyHours = everyHoursOf(options);
    await takeFromPortal(command);
    const once = async () => {
      const chain = await openLotChain(options);
      try {
        await attest(command, chain, rootFingerprint);
      } finally {
        await chain?.close();
      }
    };
    await (everyHours === undefined ? once() : again(once, everyHours * HOUR_MS));
  });
}

/** Fills in the deployment and the oracles that a run needs and was not given. `--tokens` alone needs neither. */
async function takeFromPortal(command: Command): Promise<void> {
  const { deployment, rpcUrl, tokens, key, as, files } = command.opts<AttestOptions>();
  const portal = portalOf(command);
  if (portal === undefined || rpcUrl === undefined) return;
  if (deployment === undefined && (tokens === undefined || (key ?? as) !== undefined))
    await takePortalDeployment(command, portal, rpcUrl, (key ?? as) === undefined);
  if (tokens !== undefined || files.length > 0) return;
  const { urls, isPrivateAllowed } = (await portalOracles(command, "--files"))!;
  command.setOptionValue("files", urls).setOptionValue("allowPrivate", isPrivateAllowed);
}

/** Does the work at an interval until the process is stopped. After a failure, it is tried again within the hour. */
async function again(work: () => Promise<void>, everyMs: number): Promise<void> {
  const stopping = new AbortController();
  void toldToEnd().then(() => stopping.abort());
  while (!stopping.signal.aborted) {
    let waitMs = everyMs;
    try {
      await work();
    } catch (error) {
      if (error instanceof Failure && error.code.startsWith("Config_")) throw error;
      waitMs = Math.min(everyMs, HOUR_MS);
      process.stderr.write(`rackbond attest: trying again in an hour: ${messageOf(error)}\n`);
    }
    await sleep(waitMs, undefined, { signal: stopping.signal }).catch(() => undefined);
  }
}

async function attest(command: Command, chain: LotChain | undefined, rootFingerprint: string): Promise<void> {
  const options = command.opts<AttestOptions>();
  const { out, withInventory, tokens } = options;
  const lotId = lotIdOf(options);
  if (withInventory) process.stderr.write(`Warning: ${UNSEEN}\n`);
  const boards = await readBoards(options.identities);
  let nowAt = BigInt(Math.floor(Date.now() / 1000));
  let gathered: Gathered;
  if (tokens !== undefined) gathered = await fromFiles({ ...options, tokens }, boards, nowAt, rootFingerprint);
  else if (chain === undefined || options.files.length === 0)
    throw new Failure(
      "Config_Tokens",
      "name the hosts' files with --tokens, or let their agents' evidence be used with --deployment, --rpc-url and --files",
    );
  else {
    nowAt = chain.nowAt; // this evidence is as old as a block, so the chain's clock counts
    gathered = await fromNodes(options, boards, chain, rootFingerprint);
  }
  const { devices, attested, notChecked } = gathered;
  const others = (await Promise.all(options.others.map(readBoards))).flat();
  const madeAt = evidenceMadeAt(devices, attested, others);
  const validDays = validDaysOf(options);
  const expiresAt = expiryOf(madeAt, validDays, nowAt);
  const passed = chain && (await requireRegistered(options, chain, devices, attested));
  const { stops, asks } = verdictOf(passed ?? {});
  try {
    demandAccepted(options, stops);
  } catch (error) {
    throwInWords(error);
  }

  if (options.every !== undefined && chain !== undefined) {
    const untilAt = await attestedUntil(chain, withInventory, lotId);
    const renewAt = untilAt - (validDays * DAY_SEC) / 2n;
    if (nowAt < renewAt || expiresAt <= untilAt) {
      process.stderr.write(
        `lot ${lotId}: the evidence of all ${devices.length} GPUs is in order; attested until ${untilAt}, to be renewed from ${renewAt} on\n`,
      );
      return;
    }
  }

  const notes = passed === undefined ? [] : planLines({ ...passed, steps: [] });
  process.stderr.write(plainLines(notes));
  if (chain?.account !== undefined && !options.dryRun && options.every === undefined && asks && isAtTerminal()) {
    const planAgain = async () => ({ ...(await requireRegistered(options, chain, devices, attested)), steps: [] });
    const asked = { plan: { ...passed!, steps: [] }, planAgain };
    await demandConsent({ provider: chain.provider, account: chain.account }, asked).catch(throwInWords);
  }

  const text = evidenceText(gathered, {
    version: "1",
    lotId: String(lotId),
    checkedAt: String(nowAt),
    madeAt: String(madeAt),
    validDays: String(validDays),
    expiresAt: String(expiresAt),
    ...recordAccepted(stops),
  });
  const evidenceHash = keccakText(text);
  const file = await keepEvidence(out, evidenceHash, text);
  const attestation = [lotId, VENDOR_LEVEL, expiresAt, evidenceHash] as const;
  const seen = passed?.seen;
  const { verb, data } = callOf(withInventory, attestation, seen);
  let txHash: string | null = null;
  if (chain?.account !== undefined && options.dryRun) await tryAttestation(chain, data);
  else if (chain?.account !== undefined) txHash = await sendAttestation(chain, withInventory, attestation, seen);
  const result = {
    lotId: String(lotId),
    deviceCount: devices.length,
    madeAt: String(madeAt),
    expiresAt: String(expiresAt),
    evidenceHash,
    file,
    // Only a call that has passed the gate is handed out.
    ...(passed === undefined ? { verb: null, data: null } : { verb, data }),
    notChecked: notChecked ?? null,
    registration: passed?.registration ?? null,
    txHash,
  };
  const sent = txHash === null ? "nothing was sent" : `sent in ${txHash}`;
  const summary =
    passed === undefined
      ? `the vendor's evidence of ${devices.length} GPUs is valid; nothing was sent. To compare it with lot ${lotId} and attest that, add --deployment and --rpc-url`
      : `lot ${lotId}: ${devices.length} GPUs attested until ${expiresAt}, evidence ${evidenceHash}; ${verb}: ${sent}`;
  if (notChecked !== undefined) process.stderr.write(`${notChecked}\n`);
  if (options.as !== undefined) {
    const en = `Attest ${devices.length} GPUs of lot ${lotId} until ${utcText(String(expiresAt))}, with the evidence in ${file}`;
    const steps = [{ label: { en, ja: en }, to: await chain!.contracts.registry.getAddress(), data }];
    const place = { as: options.as, deployment: options.deployment!, rpc: options.rpcUrl! };
    await runSaving({ ...options, ...place }, command, { steps, effects: [], preview: result }, { notes });
    return;
  }
  process.stdout.write(`${options.json ? jsonText(result) : summary}\n`);
}

/** The evidence file. Its first line says what it is, and has what its expiry is computed from. */
function evidenceText(
  { devices, attested, about, lines }: Gathered,
  { version, ...times }: Readonly<Record<string, unknown>>,
): string {
  const byUeid = new Map(attested.map((device) => [canonicalDeviceName(device.ueid), device]));
  const boardKeys = devices.flatMap(
    (device) => namesOf(device).flatMap((name) => byUeid.get(name)?.boardKey ?? [])[0] ?? [],
  );
  // With its names, the evidence says which board each token is about. Its hash is on-chain, so this cannot change.
  const isNamed = boardKeys.length > 0 || devices.some((device) => namesOf(device).length > 1);
  const header = {
    version: Number(version),
    ...about,
    ...times,
    ...(isNamed ? { boards: devices.map((device) => JSON.parse(boardLine(device)) as unknown) } : {}),
    ...(boardKeys.length === 0 ? {} : { boardKeys }),
  };
  return `${[JSON.stringify(header), ...lines].join("\n")}\n`;
}
