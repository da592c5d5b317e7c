import { toQuantity } from "ethers";

import { codeOf } from "../base/failure.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";

// Several nodes can answer behind one address, and a late one gives the state from before a sender's own transaction.
// So for some seconds after that transaction, a request for `latest` names a block instead, which a late node must
// refuse, and is repeated until a node has the block. This adds no request to a read, and keeps its batch.

/** A block that includes a sender's settled transaction. */
export interface OwnBlock {
  readonly number: number;
  /** When a node first showed the transaction in a block. */
  readonly atMs: number;
  /** The transaction's hash, if nodes find it by that. */
  readonly txHash?: string | undefined;
}

type Send = (method: string, params: unknown[]) => Promise<unknown>;

export interface OwnBlockReader {
  /** Until `OWN_BLOCK_MS` after its time, no answer is from before this block. */
  keepTo(block: OwnBlock): void;
  readonly send: Send;
}

/** At five blocks a second these are 75 blocks, so a node with 128 states still has the first. */
export const OWN_BLOCK_MS = 15_000;
const FIRST_PAUSE_MS = 50;
const LAST_PAUSE_MS = 500;

/** The place of the block among the parameters of the methods that read state. */
export const BLOCK_PLACES: Readonly<Record<string, number>> = {
  eth_call: 1,
  eth_estimateGas: 1,
  eth_getBalance: 1,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
  eth_getStorageAt: 2,
};
/** Rejections that are about the call, and not about its block. */
const OF_CALL = /funds|balance|allowance|exceeds/i;

export function openOwnBlock(send: Send): OwnBlockReader {
  let own: OwnBlock = { number: 0, atMs: -Infinity };
  /** State is read at the newest block that a node has named since, so that it is never older than a known head. */
  let stateNumber = 0;
  /** A clock that is set back must not prolong it. */
  const isKept = () => Math.abs(Date.now() - own.atMs) < OWN_BLOCK_MS;

  /** Repeats a request while late nodes answer. Once the time is over, any answer counts. */
  const fromCaughtUp = async (request: () => Promise<unknown>, isBehind = (_: unknown) => false): Promise<unknown> => {
    for (let pauseMs = FIRST_PAUSE_MS; isKept(); pauseMs = Math.min(2 * pauseMs, LAST_PAUSE_MS)) {
      try {
        const answer = await request();
        if (!isBehind(answer)) return answer;
      } catch (error) {
        if (nodeErrorOf(error)?.kind !== "late" && codeOf(error) !== "Chain_NodeLate") throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, pauseMs * (0.5 + Math.random())));
    }
    return await request();
  };

  const readState = async (method: string, params: unknown[], place: number): Promise<unknown> => {
    if (!isKept()) return await send(method, params);
    try {
      return await send(method, params.toSpliced(place, 1, toQuantity(stateNumber)));
    } catch (error) {
      const said = nodeErrorOf(error);
      // Some nodes take no block in an estimate, and one that has dropped the state is not late.
      if (said?.kind !== "pruned" && (said?.kind !== "rejected" || OF_CALL.test(said.reason))) throw error;
      return await send(method, params);
    }
  };

  const readHead = async (method: string, params: unknown[]): Promise<unknown> => {
    const numberIn = (head: unknown) => Number((head as { number?: string } | null)?.number ?? head);
    const head = await fromCaughtUp(
      () => send(method, params),
      (answer) => numberIn(answer) < own.number,
    );
    if (numberIn(head) > stateNumber) stateNumber = numberIn(head);
    return head;
  };

  const readLogs = async (filter: { readonly toBlock?: string; readonly blockHash?: string }): Promise<unknown> => {
    const isToHead = filter.blockHash === undefined && (filter.toBlock ?? "latest") === "latest";
    if (isToHead) await readHead("eth_blockNumber", []);
    const asked = () => (isToHead && isKept() ? { ...filter, toBlock: toQuantity(stateNumber) } : filter);
    return await fromCaughtUp(() => send("eth_getLogs", [asked()]));
  };

  return {
    keepTo(block) {
      if (isKept() && block.number < own.number) return;
      stateNumber = isKept() ? Math.max(stateNumber, block.number) : block.number;
      own = block;
    },
    send(method, params) {
      const [first] = params;
      const isNewestHeader = method === "eth_getBlockByNumber" && first === "latest";
      if (!isKept()) return send(method, params);
      const place = BLOCK_PLACES[method];
      const asItIs = () => send(method, params);
      if (place !== undefined)
        return fromCaughtUp((params[place] ?? "latest") === "latest" ? () => readState(method, params, place) : asItIs);
      if (method === "eth_getLogs") return readLogs(first as object);
      if (method === "eth_blockNumber" || isNewestHeader) return readHead(method, params);
      const mustExist =
        method === "eth_getBlockByNumber" ? Number(first) <= stateNumber : first !== undefined && first === own.txHash;
      return mustExist ? fromCaughtUp(asItIs, (answer) => answer === null) : asItIs();
    },
  };
}
