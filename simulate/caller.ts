import { AbiCoder, isHexString, type ContractRunner } from "ethers";

import type { Caller } from "../server/actions/due/call.ts";
import { contractsAt, explainRevert } from "../server/protocol/contracts.ts";
import { Refusal } from "../server/protocol/refusal.ts";
import { epochEndAt } from "../server/protocol/units.ts";
import type { System } from "./parties.ts";
import type { Reporter } from "./reporter.ts";

/** The time from the last transaction to the close. Interest accrues by the second, so the deals' results depend on it. */
const CLOSE_AFTER_SEC = 2;

/** Returns a contract's refusal if its code is expected, and undefined if the call succeeds. All else is thrown. */
export async function expectedRefusal(call: Promise<unknown>, codes: readonly string[]): Promise<Refusal | undefined> {
  try {
    await call;
    return undefined;
  } catch (error) {
    const refusal = error instanceof Refusal ? error : explainRevert(asFromNode(error));
    if (refusal !== undefined && codes.includes(refusal.code)) return refusal;
    throw refusal ?? error;
  }
}

/** Sends due calls on the simulation's clock. A refusal that a call does not expect ends the run. */
export function callerOf(
  { chain, addresses, parties: { keeper } }: System,
  reporter: Pick<Reporter, "record">,
): Caller {
  const runner: ContractRunner = {
    provider: keeper.provider,
    sendTransaction: (request) => keeper.sendTransaction(request),
    call: (request) =>
      keeper.call(request).catch((error: unknown) => {
        throw asFromNode(error);
      }),
  };
  return {
    contracts: contractsAt(addresses, runner),
    get nowAt() {
      return BigInt(chain.nowAt());
    },
    dustAssets: () => Promise.resolve(1n),
    async attempt({ method, args, verb, notDue = [] }) {
      // The transaction comes later than its trial, so it can still be refused.
      const send = async () => {
        await method.staticCall(...args);
        if (verb === "close") chain.moveTo(chain.nowAt() + CLOSE_AFTER_SEC);
        await chain.send(() => method(...args));
      };
      for (let recordedEpoch; ;) {
        const refusal = await expectedRefusal(send(), [...notDue, "Telemetry_NotRecorded"]);
        if (refusal?.code !== "Telemetry_NotRecorded") return refusal?.code;
        if (refusal.facts["epoch"] === recordedEpoch) throw refusal;
        recordedEpoch = refusal.facts["epoch"]!;
        await reporter.record(Number(epochEndAt(BigInt(recordedEpoch))));
      }
    },
  };
}

/** Hardhat's network in this process gives the data of a revert, but not in the error that ethers makes for a node. */
function asFromNode(error: unknown): unknown {
  const data = error instanceof Error && "data" in error ? error.data : undefined;
  return isHexString(data, true) ? AbiCoder.getBuiltinCallException("call", {}, data) : error;
}
