import { printable } from "../../base/apiClient.ts";
import { messageOf } from "../../base/failure.ts";
import { askPatiently } from "../../base/retryAfter.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { parseBoards, type Board } from "../../protocol/telemetry/boardNames.ts";
import { FILE_LIMITS } from "../../protocol/telemetry/publication.ts";
import { keptBoards } from "./boardFiles.ts";
import type { HandOver } from "./handOver.ts";

const FETCH_MS = 300_000;

/** The boards under a root: from the folder, or else from the first oracle that has them. */
export async function knownBoards(
  identityRoot: Hex,
  folder: string,
  { oracles, isPrivateAllowed }: Pick<HandOver, "oracles" | "isPrivateAllowed">,
): Promise<Board[] | undefined> {
  const kept = await keptBoards(folder, identityRoot);
  if (kept !== undefined) return kept;
  const outbound = { timeoutMs: FETCH_MS, limitBytes: FILE_LIMITS.identities.maxBytes, isPrivateAllowed };
  for (const oracle of oracles) {
    try {
      const { status, body } = await askPatiently(new URL(`v1/files/identities/${identityRoot}`, oracle), outbound);
      if (status === 200) return await parseBoards(body.toString("utf8").trimEnd().split("\n"));
    } catch (error) {
      process.stderr.write(
        `${oracle.origin} did not give the identities ${identityRoot}: ${printable(messageOf(error))}\n`,
      );
    }
  }
  return undefined;
}
