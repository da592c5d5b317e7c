import { toQuantity, type JsonRpcApiProvider } from "ethers";

import { openLogs, type RpcLog } from "../../server/chain/logs.ts";
import { giveShortcuts } from "../../server/protocol/searches.ts";

// Gives a provider the hints of a portal that changes what it has seen.

export type Lie = (logs: readonly RpcLog[]) => readonly object[];

/** A portal is asked only about blocks that are older than these. */
export const YOUNG_COUNT = 400;

export const LIES = {
  "hides all events": () => [],
  "hides the first event": (logs) => logs.slice(1),
  "hides the second event": (logs) => logs.toSpliced(1, 1),
  "hides the last event": (logs) => logs.slice(0, -1),
  "invents an event": (logs) => [{ ...logs[0], blockNumber: toQuantity(1) }, ...logs],
  "changes what the events say": (logs) => logs.map((log) => ({ ...log, data: log.data.replaceAll(/[1-9]/g, "7") })),
} satisfies Record<string, Lie>;

/** The result counts the questions to the portal, and the times that its hints were not used. */
export function giveFalsePortal(provider: JsonRpcApiProvider, lie: Lie) {
  const seen = { askedCount: 0, unusedCount: 0 };
  const send = async (method: string, params: readonly unknown[]) =>
    (await provider.send(method, [...params])) as unknown;
  const reader = openLogs({
    ask: (calls) => Promise.all(calls.map(async ({ method, params }) => ({ result: await send(method, params) }))),
    isLocal: true,
  });
  giveShortcuts(provider, {
    hints: {
      async portal(search) {
        seen.askedCount++;
        return lie((await send("eth_getLogs", [search])) as RpcLog[]);
      },
      // The reader would read nearby blocks as one range, and find a hidden event between them.
      async readAt(filter, blocks) {
        const found = await Promise.all(blocks.map((block) => reader.readAt(filter, [block])));
        return found.includes(undefined) ? undefined : found.flatMap((logs) => logs!);
      },
      onUnused: () => seen.unusedCount++,
    },
  });
  return seen;
}
