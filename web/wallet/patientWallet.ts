import { BLOCK_PLACES } from "../../server/chain/ownBlock.ts";
import { backoffMsOf, isLateNode, isLimit } from "../../server/chain/rpcError.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { READS } from "./timedWallet.ts";
import { nodeErrorIn } from "./walletFault.ts";

/** The pauses after a provider said that there were too many requests. */
const PAUSES_MS = [250, 1_000, 2_000, 4_000, 8_000, 15_000, 30_000];
/** So many of them are also made for a late node. */
const LATE_COUNT = 4;

/**
 * A wallet that repeats a read if its provider gets too many requests, and a read of state if a late node lacks its block. A
 * transaction is never repeated, because it may be on its way despite the error.
 */
export function patientWallet(wallet: Eip1193Provider): Eip1193Provider {
  return {
    async request(call) {
      const { method, params = [] } = call;
      for (const [attempt, pauseMs] of READS.test(method) ? PAUSES_MS.entries() : []) {
        try {
          return await wallet.request(call);
        } catch (error) {
          const said = nodeErrorIn(error) ?? {};
          const isLate = method in BLOCK_PLACES && attempt < LATE_COUNT && isLateNode(said);
          if (!isLate && !isLimit(said, { method, params })) throw error;
          await new Promise((resolve) => setTimeout(resolve, backoffMsOf(said) ?? pauseMs));
        }
      }
      return await wallet.request(call);
    },
  };
}
