import { existsSync } from "node:fs";

import { cardListBeside } from "../base/cardFiles.ts";
import { replaceFile } from "../base/disk.ts";
import { messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { printable } from "../protocol/printable.ts";
import { checkNetwork, type Checked, type Known } from "../status/checks.ts";
import { UNSEEN, joinSentences, type CheckLine } from "../status/findings.ts";
import type { Notice } from "./notice.ts";
import type { Findings } from "./outbox.ts";
import type { WatchedNetwork } from "./settings.ts";

// Turns the lines of `rackbond deploy status` into notices. A fault begins when two checks in a row have found it, and
// ends when two in a row have not, so that a restart or a lost request wakes nobody.

interface Fault {
  readonly notice: Notice;
  /** The fault stays as it is while one of these is unknown. */
  readonly needs: readonly string[];
  readonly stage: "suspected" | "lasting" | "ending";
}

interface Memory {
  readonly format: 1;
  readonly api: string;
  readonly known: Known;
  readonly faults: readonly Fault[];
}

export interface NetworkWatchOptions {
  /** Keeps the faults, the deployment and the cards between runs. */
  readonly file: string;
  /** Whether every fault is shown at once, and the file is only read. */
  readonly isDryRun: boolean;
  /** The network is checked in every so-manyth turn. */
  readonly turnCount: number;
  readonly log: (line: string) => void;
}

/** Every fault needs the checks to run at all. */
const CHECKS = "Checks";
/** These faults blind the watcher, so every recipient hears of them. Each makes some other sources fail too. */
const BLINDING = new Map([
  ["network/Portal/away", { lead: "The portal is away", sources: /^failed\/(?:api$|vault$|gas\/)/ }],
  ["network/Chain/away", { lead: "The node is away", sources: /^failed\/(?:vault$|gas\/)/ }],
  [`network/${CHECKS}/failed`, { lead: "The network cannot be checked", sources: undefined }],
]);

/** Adds the network's faults to what `checkOthers` finds. */
export function watchNetwork(
  checkOthers: () => Promise<Findings>,
  watched: WatchedNetwork,
  { file, isDryRun, turnCount, log }: NetworkWatchOptions,
): () => Promise<Findings> {
  let memory: Memory | undefined;
  let leftCount = 0;
  let failedCount = 0;

  const check = async ({ known: before, faults: older }: Memory): Promise<Memory> => {
    const { lines, known, unknown } = await runChecks(watched, before);
    const found = lines.flatMap(suspectFault);
    const faults = isDryRun
      ? found.map((fault): Fault => ({ ...fault, stage: "lasting" }))
      : advanceFaults(older, found, unknown);
    const next: Memory = { format: 1, api: watched.api, known, faults };
    for (const { stage, notice } of faults)
      if (stage === "suspected") log(`to be told if the next check finds it too: ${notice.text}`);
    if (!isDryRun) await replaceFile(file, JSON.stringify(next));
    return next;
  };

  return async () => {
    const others = await checkOthers();
    const [bySource, unasked] = [new Map(others.bySource), new Set(others.unasked)];
    const failed = [...bySource.keys()].filter((source) => source.startsWith("failed/"));
    // A source that has just failed may only show that the portal or the node is away.
    if (memory === undefined || --leftCount <= 0 || failed.length > failedCount) {
      memory = await check(memory ?? readMemory(file, watched.api, log));
      leftCount = turnCount;
    }
    failedCount = failed.length;
    for (const { notice, stage } of memory.faults) {
      if (stage === "suspected") unasked.add(notice.id);
      else bySource.set(notice.id, [notice]);
      for (const source of failed.filter((one) => BLINDING.get(notice.id)?.sources?.test(one))) {
        bySource.delete(source);
        unasked.add(source);
      }
    }
    return { bySource, unasked };
  };
}

/** The files are read for each check, because the platform adds facilities and cards to them. */
async function runChecks({ deploymentFile: file, ...target }: WatchedNetwork, before: Known): Promise<Checked> {
  try {
    const [deployment, listFile] = file === undefined ? [] : [readOwnDeployment(file), cardListBeside(file)];
    return await checkNetwork({ ...target, deployment, listFile }, before);
  } catch (error) {
    const line = { subject: CHECKS, state: "fail", text: messageOf(error) } as const;
    return { lines: [line], known: before, unknown: new Set([CHECKS]) };
  }
}

function readOwnDeployment(file: string): Deployment {
  try {
    return parseDeployment(readJsonFile(file));
  } catch (error) {
    throw new Error(`cannot read ${file}: ${messageOf(error)}; copy the platform's file there`, { cause: error });
  }
}

function suspectFault(line: CheckLine): Fault[] {
  // Only a check that could not run fails without a consequence.
  const { subject, state, text, consequence = UNSEEN, watch } = line;
  const key = watch?.key ?? (state === "fail" ? "failed" : undefined);
  if (key === undefined || (state !== "fail" && state !== "warn")) return [];
  const id = `network/${subject}/${key}`;
  const blinding = BLINDING.get(id);
  const lead = blinding?.lead ?? subject;
  const notice: Notice = {
    id,
    subject: blinding === undefined ? "NetworkFault" : "Unwatched",
    severity: state === "fail" ? "critical" : "warning",
    text: printable(`${lead}: ${joinSentences({ ...line, consequence })}.`),
    endText: printable(`${lead}: ${text}.`),
    page: "",
    isToldOnce: true,
  };
  return [{ notice, needs: [CHECKS, subject, ...(watch?.needs ?? [])], stage: "suspected" }];
}

function advanceFaults(older: readonly Fault[], found: readonly Fault[], unknown: ReadonlySet<string>): Fault[] {
  const faults = new Map(found.map((fault) => [fault.notice.id, fault]));
  for (const was of older) {
    const { id, severity } = was.notice;
    const now = faults.get(id);
    if (now !== undefined) {
      // A figure near its limit would otherwise change the severity back and forth.
      const staysCritical = was.stage !== "suspected" && severity === "critical";
      faults.set(id, { ...now, notice: staysCritical ? { ...now.notice, severity } : now.notice, stage: "lasting" });
    } else if (was.needs.some((name) => unknown.has(name))) faults.set(id, was);
    else if (was.stage === "lasting") faults.set(id, { ...was, stage: "ending" });
  }
  return [...faults.values()];
}

/** A lost memory only delays the notices by one check, so it does not stop the watcher. */
function readMemory(file: string, api: string, log: (line: string) => void): Memory {
  try {
    const kept = existsSync(file) ? (readJsonFile(file) as Partial<Memory>) : undefined;
    if (kept?.format === 1 && kept.api === api) return kept as Memory;
  } catch (error) {
    log(`cannot read ${file}, and starts without it: ${messageOf(error)}`);
  }
  return { format: 1, api, known: {}, faults: [] };
}
