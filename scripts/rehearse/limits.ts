import { toQuantity } from "ethers";

// The limits and prices of public JSON-RPC services.

export interface RpcCall {
  readonly id: number;
  readonly method: string;
  readonly params: readonly unknown[];
}

/** Refuses a range of blocks; undefined if the service takes it. */
export type RefuseRange = (from: number, to: number) => { readonly status: number; readonly error: object } | undefined;

/** What Infura's free account may use. */
export const FREE_CREDITS = { perSec: 500, perDay: 3_000_000 } as const;

/** How the services refuse a range that is too large for them. */
export const RANGE_REFUSALS = {
  "Alchemy, free": (from: number, to: number) =>
    refusing(to - from + 1 > 10, 400, {
      code: -32_600,
      message:
        "Under the Free tier plan, you can make eth_getLogs requests with up to a 10 block range. " +
        `Based on your parameters, this block range should work: [${toQuantity(from)}, ${toQuantity(from + 9)}].`,
    }),
  "QuickNode, free": (from: number, to: number) =>
    refusing(to - from + 1 > 5, 413, { code: -32_614, message: "eth_getLogs is limited to a 5 range" }),
  "QuickNode, paid": (from: number, to: number) =>
    refusing(to - from + 1 > 10_000, 413, { code: -32_614, message: "eth_getLogs is limited to a 10,000 range" }),
  Infura: (from: number, to: number) =>
    refusing(to - from > 10_000, 200, {
      code: -32_602,
      message: `range ${to - from} exceeds limit of 10000`,
    }),
  "a node that limits the results": (from: number, to: number) =>
    refusing(to - from + 1 > 700, 200, { code: -32_005, message: "query returned more than 10000 results" }),
} satisfies Record<string, RefuseRange>;

function refusing(isRefused: boolean, status: number, error: object) {
  return isRefused ? { status, error } : undefined;
}

/** What calls cost in Infura's credits. */
export function creditsOf(calls: readonly Pick<RpcCall, "method">[]): number {
  return calls.reduce((sum, { method }) => sum + (CREDITS[method] ?? OTHER_CREDITS), 0);
}

const CREDITS: Record<string, number> = {
  eth_chainId: 5,
  eth_getLogs: 255,
  eth_estimateGas: 300,
  eth_getBlockReceipts: 1_000,
};
const OTHER_CREDITS = 80;
