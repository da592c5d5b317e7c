import type { Interface } from "ethers";

import { RANGE_REFUSALS, type RpcCall } from "../../../scripts/rehearse/limits.ts";
import type { Plan } from "../../../scripts/rehearse/provider.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";

// Counts what a job asks of the user's node, which takes ranges of 10,000 blocks.
// Each call of a batch counts, and so does a refused one.

/** After so many calls a job is cut off. The node then drops its limit on ranges, so that the job can end. */
export const CUT_COUNT = 4_000;

/** The data of views that are sent as one call begins like this. */
const GATHERED = "0x00000000";

export interface Count {
  readonly callCount: number;
  /** The most frequent kinds of calls. */
  readonly kinds: string;
  /** The code with which a form refused. It is then counted up to that point. */
  readonly refusal?: string | undefined;
}

export interface Meter extends Plan {
  /** Counts the calls that are made while some work runs. At other times the node has no limit. */
  during(work: (calls: readonly RpcCall[]) => Promise<unknown>, isLast?: (call: RpcCall) => boolean): Promise<Count>;
}

export function openMeter(): Meter {
  let span: { readonly calls: RpcCall[]; readonly isLast: (call: RpcCall) => boolean } | undefined;
  return {
    refuseRange: (from, to) => span && RANGE_REFUSALS["QuickNode, paid"](from, to),
    isTooMany(calls) {
      if (span === undefined) return false;
      span.calls.push(...calls);
      if (span.calls.length >= CUT_COUNT || calls.some(span.isLast)) span = undefined;
      return false;
    },
    async during(work, isLast = () => false) {
      const calls: RpcCall[] = [];
      span = { calls, isLast };
      await work(calls).finally(() => (span = undefined));
      const kinds = [...Map.groupBy(calls, kindOf)].toSorted(([, a], [, b]) => b.length - a.length).slice(0, 4);
      return {
        callCount: Math.min(calls.length, CUT_COUNT),
        kinds: kinds.map(([kind, { length }]) => `${length} ${kind}`).join(", "),
      };
    },
  };
}

/** A call's method, with the function that it calls or the first event that it searches. */
function kindOf({ method, params }: RpcCall): string {
  const { data, topics, blockHash } = (params[0] ?? {}) as { data?: string; topics?: unknown[]; blockHash?: string };
  const abis: Interface[] = Object.values(INTERFACES);
  if (method === "eth_call" && data?.startsWith(GATHERED) === true) return "eth_call of several views";
  if (method === "eth_call" && data !== undefined && data.length >= 10) {
    const selector = data.slice(0, 10);
    return `eth_call ${abis.map((abi) => abi.getFunction(selector)?.name).find(Boolean) ?? selector}`;
  }
  if (method !== "eth_getLogs") return method;
  const [topic] = [topics?.[0]].flat();
  const event = typeof topic === "string" ? abis.map((abi) => abi.getEvent(topic)?.name).find(Boolean) : undefined;
  return `eth_getLogs ${event ?? "of any event"}${blockHash === undefined ? "" : " by hash"}`;
}
