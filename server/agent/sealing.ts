import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

import { replaceFileSync } from "../base/disk.ts";
import { Failure } from "../base/failure.ts";
import { outboundUrl } from "../base/outbound.ts";
import { LEAST_HIDING_HOSTS, keyOf, scopeText } from "../protocol/sealed/keys.ts";
import { MILLI, epochEndAt } from "../protocol/units.ts";
import { sealingRefusal } from "./delivery.ts";
import type { NodeSettings } from "./node.ts";
import type { Spool } from "./spool.ts";

// What an agent or a gateway makes sure of before it seals readings, or stops sealing them.

export interface SealingSettings {
  readonly nodes: readonly NodeSettings[];
  readonly folder: string;
  readonly oracles: readonly string[];
  readonly isPrivateAllowed: boolean;
  readonly timeoutMs: number;
}

const JOURNAL_STEP_BYTES = 64 * 1024 * 1024;

/** This file lists each node from its first sealed run until it runs open, so that a lost setting is noticed. */
const markOf = (folder: string) => join(folder, "sealed");

export function isSealing({ sealKeys }: NodeSettings): boolean {
  return sealKeys !== undefined;
}

/** Whether a host of this folder sealed its readings when it last ran. */
function hasSealed(folder: string): boolean {
  return existsSync(markOf(folder));
}

function markedIn(folder: string): Set<string> {
  return new Set(hasSealed(folder) ? readFileSync(markOf(folder), "utf8").match(/\d+/g) : []);
}

/** Notes the mode of these nodes. A node that is left out keeps its mode. */
function mark({ nodes, folder }: SealingSettings): void {
  const sealedIds = markedIn(folder);
  for (const node of nodes)
    if (isSealing(node)) sealedIds.add(String(node.nodeId));
    else sealedIds.delete(String(node.nodeId));
  if (sealedIds.size === 0) rmSync(markOf(folder), { force: true });
  else replaceFileSync(markOf(folder), `${[...sealedIds].join("\n")}\n`);
}

/** The journal's size for a metric. It is rounded up if hosts seal, because a busy board's rows are longer. */
export function shownJournalBytes(byteCount: number, nodes: readonly NodeSettings[]): number {
  return nodes.some(isSealing) ? Math.ceil(byteCount / JOURNAL_STEP_BYTES) * JOURNAL_STEP_BYTES : byteCount;
}

/** Refuses settings with which hosts cannot seal, or would stop sealing unasked. Otherwise notes and logs the mode. */
export async function beginSealing(
  settings: SealingSettings,
  spool: Spool,
  nowMs: number,
  log: (line: string) => void,
) {
  const { nodes, folder, oracles } = settings;
  requireKeys(settings);
  const isFirst = !hasSealed(folder);
  if (!isFirst) requireClosed(settings, spool, nowMs);
  if (!nodes.some(isSealing)) {
    if (!isFirst) log("sealing has ended: readings are open from now on, also that of the present hour");
    mark(settings);
    return;
  }
  const { refusals, silences } = await askOracles(settings);
  // Once hosts seal, a single oracle must not be able to stop their metering.
  if (isFirst || refusals.length === oracles.length) requireNone(refusals);
  for (const why of [...refusals, ...silences]) log(`${why}; its readings wait until it takes sealed ones`);
  for (const line of lotLines(nodes)) log(line);
  mark(settings);
  const openCount = await openCountOf(spool, nodes);
  if (openCount > 0)
    log(
      `readings that were signed before sealing began are still sent open (${openCount}), because a node signs each hour only once`,
    );
}

/** What `rackbond agent check` says about sealing. It changes nothing. */
export async function checkSealing(settings: SealingSettings): Promise<string> {
  requireKeys(settings);
  if (!settings.nodes.some(isSealing)) return "off; this host's load and energy are public";
  const { refusals, silences } = await askOracles(settings);
  requireNone(refusals);
  if (silences.length > 0) throw new Failure("Check_Failed", `${silences.join("; ")}. Try again later`);
  return ["every oracle takes sealed readings", ...lotLines(settings.nodes)].join("; ");
}

function requireKeys({ nodes, folder }: SealingSettings): void {
  const isExpected = hasSealed(folder);
  for (const { lotId, nodeId, sealKeys, isOpen = false } of nodes) {
    if (sealKeys === undefined && isExpected && !isOpen)
      throw new Failure(
        "Config_Seal",
        `the readings in ${folder} were sealed until now, but --seal is not set; set it again, or publish the figures from now on with --seal no`,
      );
    if (sealKeys === undefined || keyOf(sealKeys, { lotId, nodeId }) !== undefined) continue;
    const scope = scopeText({ lotId, nodeId });
    const hasPart = [...sealKeys.keys()].some((one) => one.startsWith(`${scope} `));
    const why = hasPart ? `has only some months of ${scope}, which would run out` : `has no key of ${scope}`;
    const other = nodes.length > 1 ? `, or leave this host open with "seal": false` : "";
    throw new Failure(
      "Config_Seal",
      `the file of keys ${why}; make the node's key with rackbond seal share --hosts ${nodeId} --months all${other}`,
    );
  }
}

/** Refuses to open a sealed host before it has signed the last hour. Scrapes of unsigned hours may still come. */
function requireClosed({ nodes, folder }: SealingSettings, spool: Spool, nowMs: number): void {
  const sealedIds = markedIn(folder);
  for (const { nodeId } of nodes.filter((node) => !isSealing(node)))
    if (sealedIds.has(String(nodeId)) && epochEndAt(spool.stateOf(nodeId).epoch + 1n) * MILLI <= nowMs)
      throw new Failure(
        "Config_Seal",
        `node ${nodeId} has not signed the last hour, so hours measured under seal could go out open; run with its key until it has, or delete ${markOf(folder)} to publish them`,
      );
}

function requireNone(refusals: readonly string[]): void {
  if (refusals.length > 0)
    throw new Failure(
      "Agent_CannotSeal",
      `cannot seal: ${refusals.join("; ")}. Ask the platform to upgrade, or send open readings with --seal no`,
    );
}

/** A sentence for each oracle that says no, and for each that does not answer. */
async function askOracles(settings: SealingSettings) {
  const urls = settings.oracles.map((text) => outboundUrl(text.replace(/\/?$/, "/"), "an oracle's address"));
  const answers = await Promise.allSettled(urls.map((url) => sealingRefusal(url, settings)));
  const [refusals, silences]: [string[], string[]] = [[], []];
  for (const [index, answer] of answers.entries()) {
    const { origin, pathname } = urls[index]!;
    const oracle = `${origin}${pathname.slice(0, -1)}`;
    if (answer.status === "rejected") silences.push(`${oracle} has not said whether it takes sealed readings`);
    else if (answer.value !== undefined) refusals.push(`${oracle}: ${answer.value}`);
  }
  return { refusals, silences };
}

/** A line for each lot with sealed hosts. Hosts that report elsewhere may be sealed too, so the count is a bound. */
function lotLines(nodes: readonly NodeSettings[]): string[] {
  return [...Map.groupBy(nodes, ({ lotId }) => lotId)].flatMap(([lotId, own]) => {
    const sealedCount = own.filter(isSealing).length;
    if (sealedCount === 0) return [];
    const hostCount = own[0]!.lotHostCount ?? own.length;
    const mostCount = hostCount - (own.length - sealedCount);
    const line = `lot ${lotId}: ${sealedCount} of ${hostCount} hosts sealed here`;
    return mostCount < LEAST_HIDING_HOSTS
      ? `${line}; warning: fewer than ${LEAST_HIDING_HOSTS} sealed hosts hide little, because their totals are public`
      : line;
  });
}

/** How many open readings of nodes that seal now are still to be sent. */
async function openCountOf(spool: Spool, nodes: readonly NodeSettings[]): Promise<number> {
  const nodeIds = new Set(nodes.filter(isSealing).map(({ nodeId }) => String(nodeId)));
  let count = 0;
  try {
    for (const closeIndex of spool.closes())
      for await (const { reading } of spool.read(closeIndex))
        if (reading.seal === undefined && nodeIds.has(reading.nodeId)) count++;
  } catch {
    // The sender reports a damaged file. It must not stop the metering.
  }
  return count;
}
