import { openOwnBlock, type OwnBlockReader } from "../../server/chain/ownBlock.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { READS } from "./timedWallet.ts";
import { nodeErrorIn } from "./walletFault.ts";

/** A wallet that reads nothing from before the visitor's last transaction, although some of its nodes may be late. */
export function ownBlockWallet(wallet: Eip1193Provider): Eip1193Provider & Pick<OwnBlockReader, "keepTo"> {
  const reader = openOwnBlock((method, params) =>
    wallet.request({ method, params }).catch((cause: unknown) => {
      // The reader expects the node's answer where ethers puts it.
      throw Object.assign(new Error(method, { cause }), { error: nodeErrorIn(cause), payload: { method } });
    }),
  );
  let caughtUp: Promise<unknown> | undefined;
  return {
    keepTo(block) {
      reader.keepTo(block);
      // A receipt can be hours old when the page sees it. Reads then name the newest block instead.
      caughtUp = reader.send("eth_blockNumber", []).catch(() => undefined);
    },
    async request(call) {
      const { method, params = [] } = call;
      if (!READS.test(method) || !Array.isArray(params)) return await wallet.request(call);
      if (caughtUp !== undefined) await caughtUp;
      return await reader.send(method, params).catch((error: unknown) => {
        throw (error as Error).cause ?? error;
      });
    },
  };
}
