import type { RpcError } from "./rpcError.ts";

// The calls that the reader of logs makes to a node, and their answers.

/** An event as eth_getLogs returns it. */
export interface RpcLog {
  address: string;
  topics: string[];
  data: string;
  blockNumber: string;
  blockHash: string;
  logIndex: string;
  transactionHash: string;
  transactionIndex?: string;
  removed?: boolean;
}

/** A block's header as eth_getBlockByNumber returns it. */
export interface RpcHeader {
  readonly number: string;
  readonly hash: string;
  readonly parentHash?: string;
  readonly timestamp: string;
  readonly logsBloom?: string;
  /** Hashes of the block's transactions. */
  readonly transactions?: readonly unknown[];
}

export interface RpcCall {
  readonly method: string;
  readonly params: readonly unknown[];
}

export interface RpcAnswer {
  readonly result?: unknown;
  readonly error?: RpcError;
}

/**
 * Sends calls to one node, together if it takes that, and returns the answers in their order. If `isWhole` is false, the
 * node lacks a block: another one is asked, if there is one.
 */
export type AskNode = (
  calls: readonly RpcCall[],
  isWhole: (answers: readonly RpcAnswer[]) => boolean,
) => Promise<readonly RpcAnswer[]>;
