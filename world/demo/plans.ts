import type { Wallet } from "ethers";

import type { Plan } from "../../server/actions/action.ts";
import { send } from "../../server/protocol/contracts.ts";

/** Carries out a plan for a simulated party, which needs no confirmation. */
export async function carryOut(signer: Wallet, { steps }: Plan): Promise<void> {
  for (const step of steps) {
    const call = "data" in step ? step : await step.run(signer, []);
    if (call !== undefined) await send(signer.sendTransaction({ to: call.to, data: call.data }));
  }
}
