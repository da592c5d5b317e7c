import { MaxUint256 } from "ethers";

import { decodeAgentCall } from "../../protocol/scheduledCalls.ts";
import { formatAssets } from "../../protocol/units.ts";
import type { Operation } from "../../schemas/access.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { namedUnitOf } from "../operator/amounts.ts";

/** The command that makes a ready call of the agent. It also ends a standstill that holds the call back. */
export async function buildExecution(
  chain: Omit<ActionContext, "account">,
  { operationId, target, callData }: Operation,
): Promise<string[]> {
  const call = decodeAgentCall(callData);
  const facility = chain.contracts.facility(target);
  if (
    call === undefined ||
    call.name === "releaseLost" ||
    (await facility.standstillUntilAt()) <= (await chainTimeAt(chain))
  )
    return ["staff", "execute", "--proposal", operationId];
  if (call.name === "accelerate") return ["workout", "accelerate", "--facility", target, "--end-standstill"];
  const { decimalCount } = await namedUnitOf(chain, await facility.asset());
  const floor = call.floorAssets === MaxUint256 ? [] : ["--floor", formatAssets(call.floorAssets, decimalCount)];
  return ["workout", "offer", "--lot", String(call.lotId), ...floor, "--end-standstill"];
}
