import { toQuantity, type JsonRpcApiProvider } from "ethers";

import { PERMITTING_CODE, runCalls } from "../../protocol/callRunner.ts";
import type { ActionContext, Call } from "../action.ts";

// Runs several calls in one eth_call, as if every office's delay were over. The deployed contracts then compute the
// effect of a change themselves, whatever their version.

/**
 * What each call would return after the calls before it, or null if it reverts. The whole result is undefined if the
 * node refuses or ignores state overrides.
 */
export async function whatIf(
  { provider, deployment }: Pick<ActionContext, "provider" | "deployment">,
  blockNumber: number,
  calls: readonly Call[],
): Promise<(string | null)[] | undefined> {
  const node = provider as typeof provider & Pick<JsonRpcApiProvider, "send">;
  return await runCalls((params) => node.send("eth_call", params), calls, {
    block: toQuantity(blockNumber),
    isStatic: false,
    overrides: { [deployment.addresses.authority]: { code: PERMITTING_CODE } },
  });
}
