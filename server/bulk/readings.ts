import type { Spool } from "../agent/spool.ts";
import { openApart } from "../base/apart.ts";
import { openQueue } from "../base/queue.ts";
import type { NodeHours, SigningJobs } from "./readingsThread.ts";

/** A node's past hours, and the spool of its agent. */
export type SpooledHours = Omit<NodeHours, "state"> & { readonly spool: Spool };

/** Signs the readings of many hours in a thread. */
export interface BulkSigner {
  /**
   * Puts the nodes' readings and new states into their agents' spools, as a close does. So no hour is signed twice, also
   * after a crash, and the agents continue where this ends. `nodes` is called when all earlier work has ended.
   */
  sign(nodes: () => readonly SpooledHours[]): Promise<void>;
  /** Resolves when all work that was given until now has ended. */
  ended(): Promise<void>;
  stop(): Promise<void>;
}

export function openBulkSigner(): BulkSigner {
  const queue = openQueue();
  const thread = openApart<SigningJobs>(new URL("readingsThread.ts", import.meta.url));

  const sign = async (nodes: readonly SpooledHours[]): Promise<void> => {
    if (nodes.length === 0) return;
    const signed = await thread.run(
      "sign",
      nodes.map(({ spool, ...node }) => ({ ...node, state: spool.stateOf(node.settings.nodeId) })),
    );
    const results = nodes.map(({ spool, settings }, index) => ({ spool, nodeId: settings.nodeId, ...signed[index]! }));
    for (const [spool, own] of Map.groupBy(results, (result) => result.spool)) {
      await spool.commit({
        states: new Map(own.map(({ nodeId, state }) => [nodeId, state])),
        readings: own.flatMap(({ readings }) => readings),
        dropped: spool.dropped,
        kept: spool.kept,
      });
    }
  };

  return {
    sign: (nodes) => queue.run(() => sign(nodes())),
    ended: () => queue.ended(),
    async stop() {
      await queue.ended();
      await thread.stop();
    },
  };
}
