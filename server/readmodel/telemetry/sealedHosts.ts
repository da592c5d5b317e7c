import { LRUCache } from "lru-cache";

import type { Hex } from "../../protocol/bytes.ts";
import type { SignedReadingJson } from "../../protocol/telemetry/reading.ts";
import type { Files } from "../../store/files.ts";

/** Returns a function that counts a set's sealed readings by lot; undefined if the set cannot be read. */
export function sealedHostCounter(files: Pick<Files, "open">) {
  const kept = new LRUCache<Hex, Map<string, number>>({
    max: 2,
    ignoreFetchAbort: true,
    fetchMethod: (dataHash) => countsIn(files.open("readings", dataHash)),
  });
  // A lot is shown also while its set cannot be read. The routes of files and proofs say why.
  return (dataHash: Hex) => kept.fetch(dataHash).catch(() => undefined);
}

/** Lines have only one form, so those without a seal need not be parsed. An open set ends the search at its first line. */
async function countsIn(lines: AsyncIterable<string>): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  for await (const line of lines) {
    if (!line.startsWith('{"reading":') && !line.includes('"sealed":')) break;
    if (!line.includes('"seal":')) continue;
    const { lotId } = (JSON.parse(line) as SignedReadingJson).reading;
    counts.set(lotId, (counts.get(lotId) ?? 0) + 1);
  }
  return counts;
}
