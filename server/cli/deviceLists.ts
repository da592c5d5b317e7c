import { Option, type Command } from "commander";

import type { BoardsOf } from "../actions/action.ts";
import { printable } from "../base/apiClient.ts";
import { messageOf } from "../base/failure.ts";
import { outboundUrl } from "../base/outbound.ts";
import { askPatiently } from "../base/retryAfter.ts";
import { parseBoards } from "../protocol/telemetry/boardNames.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import { keptBoards } from "./operator/boardFiles.ts";
import { oracleUrls } from "./operator/handOver.ts";

// Where a command finds the lots' published device lists.

const LIMITS = { timeoutMs: 300_000, limitBytes: FILE_LIMITS.identities.maxBytes };
/** A source that has failed this often in a row is left out, so that it does not cost a wait for each lot. */
const FAILURE_COUNT = 3;

export interface ListSources {
  readonly publish?: string | undefined;
  readonly oracles?: string | undefined;
  readonly allowPrivate?: boolean | undefined;
  readonly api?: string | undefined;
}

/** Adds the flags for a verb that only reads lists. */
export function withListSources(command: Command): Command {
  return command
    .option("--publish <folder>", "folder with published identities, to compare with other lots; default: published")
    .addOption(
      new Option("--oracles <urls>", "addresses of oracles that have the other lots' identities, comma-separated").env(
        "RACKBOND_ORACLE_URLS",
      ),
    )
    .option("--allow-private", "allow oracles on this machine or in a private network");
}

/** Reads a list from the folder, or else from the first oracle that has it, or else from the portal. */
export function deviceLists({ publish = "published", oracles, allowPrivate = false, api }: ListSources): BoardsOf {
  const failureCounts = new Map<string, number>();
  return async (root) => {
    const kept = await keptBoards(publish, root);
    if (kept !== undefined) return kept;
    const sources = oracleUrls(oracles).map((base) => ({ base, isPrivateAllowed: allowPrivate }));
    if (api) sources.push({ base: outboundUrl(api.endsWith("/") ? api : `${api}/`, "--api"), isPrivateAllowed: true });
    for (const { base, isPrivateAllowed } of sources) {
      const key = `${base.href} ${isPrivateAllowed}`;
      if ((failureCounts.get(key) ?? 0) >= FAILURE_COUNT) continue;
      try {
        const url = new URL(`v1/files/identities/${root}`, base);
        const { status, body } = await askPatiently(url, { ...LIMITS, isPrivateAllowed });
        failureCounts.delete(key);
        if (status === 200) return await parseBoards(body.toString("utf8").trimEnd().split("\n"));
      } catch (error) {
        failureCounts.set(key, (failureCounts.get(key) ?? 0) + 1);
        process.stderr.write(`${base.origin} did not give the identities ${root}: ${printable(messageOf(error))}\n`);
      }
    }
    return undefined;
  };
}
