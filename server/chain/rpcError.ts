import { Failure } from "../base/failure.ts";
import { isHistoryPruned, kindOf, namesRate, nodeErrorOf, type RpcError } from "../protocol/nodeError.ts";

// What the readers and senders of a chain take from a node's error. Its meaning is decided in protocol/nodeError.ts,
// which the portal and the actions use too.

export type { RpcError };

const INTERNAL_ERROR = -32_603;

/**
 * Whether a service refuses a request because there were too many. The same request is accepted later. The codes for
 * that also stand for too many events, so a search of several blocks is rather split, unless the error names a rate.
 */
export function isLimit(error: RpcError, call?: { readonly method: string; readonly params: object }): boolean {
  const [range] = call?.method === "eth_getLogs" ? (call.params as Record<string, unknown>[]) : [];
  const canSplit = range?.["fromBlock"] !== range?.["toBlock"];
  return kindOf(error) === "limited" && (!canSplit || namesRate(error) || backoffMsOf(error) !== undefined);
}

/** The time after which a service wants to be asked again, if its error says so. */
export function backoffMsOf({ data }: RpcError): number | undefined {
  const rate = (data as { rate?: { backoff_seconds?: unknown } } | null | undefined)?.rate;
  const seconds = Number(rate?.backoff_seconds);
  return seconds > 0 ? seconds * 1_000 : undefined;
}

/** Whether a node says that it does not have a block. */
export function isLateNode(error: RpcError): boolean {
  return kindOf(error) === "late";
}

/** Whether another node may answer otherwise. Nodes use one code both for rejections and for faults of their own. */
export function mayDependOnNode(error: RpcError): boolean {
  return isLateNode(error) || isHistoryPruned(error) || (error.code === INTERNAL_ERROR && kindOf(error) === "rejected");
}

/** Whether a call failed because the node no longer has the state of an old block. */
export function isStateMissing(error: unknown): boolean {
  return (nodeErrorOf(error)?.kind ?? kindOf({ message: String(error) })) === "pruned";
}

/** The error for blocks, events or states that a node lacks. */
export function noHistory(reason: string): Failure {
  return new Failure(
    "Chain_NoHistory",
    `this cannot be checked with this node: ${reason}; use a node that is up to date and has all blocks and events since the deployment`,
  );
}

/** The error for a transaction that a node does not take. */
export function rejection(reason: string, cause: unknown): Failure {
  return new Failure(
    "Chain_Rejected",
    `the chain node rejects the transaction: ${reason}; correct that and try again, or use another node`,
    { cause },
  );
}

/** The last block of the range that a refusal proposes, for a range that begins at `from`. */
export function proposedEnd({ message = "" }: RpcError, from: bigint): bigint | undefined {
  const found = /\[(0x[0-9a-f]+), *(0x[0-9a-f]+)\]/i.exec(message) ?? /range (\d+) ?- ?(\d+)/i.exec(message);
  if (found === null) return undefined;
  const [first, last] = [BigInt(found[1]!), BigInt(found[2]!)];
  return first === from && last >= from ? last : undefined;
}
