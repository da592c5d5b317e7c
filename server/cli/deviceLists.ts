import type { Command } from "commander";

import type { BoardsOf } from "../actions/action.ts";
import { printable } from "../base/apiClient.ts";
import { messageOf } from "../base/failure.ts";
import { outboundUrl } from "../base/outbound.ts";
import { askPatiently } from "../base/retryAfter.ts";
import { parseIdentities } from "../protocol/telemetry/identityTree.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import { apiOption } from "./apiOption.ts";
import { MannerOption } from "./interruption.ts";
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

/** Adds the flags that a verb lacks for reading lists. */
export function withListSources(command: Command): Command {
  for (const option of [
    apiOption("which has the other lots' identities"),
    new MannerOption(
      "--publish <folder>",
      "folder with published identities, to compare with other lots; default: published",
    ),
    new MannerOption(
      "--oracles <urls>",
      "addresses of oracles that have the other lots' identities, comma-separated",
    ).env("RACKBOND_ORACLE_URLS"),
    new MannerOption("--allow-private", "allow oracles on this machine or in a private network"),
  ])
    if (!command.options.some(({ long }) => long === option.long)) command.addOption(option);
  return command;
}

/**
 * Reads a list from the folder, or else from the first oracle that has it, or else from the portal. Reading hands nothing
 * to the portal, so RACKBOND_API also serves the verbs whose `--api` has no default.
 */
export function deviceLists(
  { publish = "published", oracles, allowPrivate = false, api = process.env["RACKBOND_API"] }: ListSources,
  { readsFolder = true } = {},
): BoardsOf {
  const failureCounts = new Map<string, number>();
  return async (root, accepts = () => true) => {
    const kept = readsFolder ? await keptBoards(publish, root) : undefined;
    if (kept !== undefined && (await accepts(kept))) return kept;
    const sources = oracleUrls(oracles).map((base) => ({ base, isPrivateAllowed: allowPrivate }));
    if (api) sources.push({ base: outboundUrl(api.endsWith("/") ? api : `${api}/`, "--api"), isPrivateAllowed: true });
    for (const { base, isPrivateAllowed } of sources) {
      const key = `${base.href} ${isPrivateAllowed}`;
      if ((failureCounts.get(key) ?? 0) >= FAILURE_COUNT) continue;
      try {
        const url = new URL(`v1/files/identities/${root}`, base);
        const { status, body } = await askPatiently(url, { ...LIMITS, isPrivateAllowed });
        failureCounts.delete(key);
        if (status !== 200) continue;
        // The root vouches for no further name of a GPU, so a source may give none.
        const boards = await parseIdentities(body.toString("utf8").trimEnd().split("\n"));
        if (await accepts(boards)) return boards;
        process.stderr.write(`${base.origin} did not give the identities ${root}: its list has another root\n`);
      } catch (error) {
        failureCounts.set(key, (failureCounts.get(key) ?? 0) + 1);
        process.stderr.write(`${base.origin} did not give the identities ${root}: ${printable(messageOf(error))}\n`);
      }
    }
    return undefined;
  };
}
