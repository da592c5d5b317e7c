import { toQuantity } from "ethers";

import { openRangeSize } from "../../server/chain/rangeSize.ts";
import { backoffMsOf, isLimit, type RpcError } from "../../server/chain/rpcError.ts";
import type { Eip1193Provider } from "../wallet/eip1193.ts";

type Request = Parameters<Eip1193Provider["request"]>[0];

/** The pauses after a provider said that there were too many requests. */
const PAUSES_MS = [250, 1_000, 2_000, 4_000, 8_000, 15_000, 30_000];

/** A wallet whose reads keep to the limits of the provider behind it: requests a second, and blocks in a search. */
export function patientWallet(wallet: Eip1193Provider, startBlock: number): Eip1193Provider {
  const size = openRangeSize();

  const read = async (request: Request): Promise<unknown> => {
    for (const pauseMs of PAUSES_MS) {
      try {
        return await wallet.request(request);
      } catch (error) {
        // Some wallets put the provider's error inside their own.
        const limit = ([error, (error as RpcError).data ?? {}] as RpcError[]).find((one) => isLimit(one));
        if (limit === undefined) throw error;
        await new Promise((resolve) => setTimeout(resolve, backoffMsOf(limit) ?? pauseMs));
      }
    }
    return await wallet.request(request);
  };

  const readLogs = async (filter: { fromBlock: string; toBlock: string }): Promise<unknown[]> => {
    const logs: unknown[] = [];
    const last = Number(filter.toBlock);
    for (let from = Math.max(Number(filter.fromBlock), startBlock); from <= last;) {
      const count = Math.min(Number(size.count()), last - from + 1);
      const params = [{ ...filter, fromBlock: toQuantity(from), toBlock: toQuantity(from + count - 1) }];
      try {
        logs.push(...((await read({ method: "eth_getLogs", params })) as unknown[]));
        size.taken(BigInt(count));
        from += count;
      } catch (error) {
        if (count === 1) throw error;
        size.refused(BigInt(count));
      }
    }
    return logs;
  };

  return {
    request(request) {
      // A transaction is never repeated: it may be on its way despite the error.
      if (request.method === "eth_sendTransaction") return wallet.request(request);
      return request.method === "eth_getLogs"
        ? readLogs(...(request.params as Parameters<typeof readLogs>))
        : read(request);
    },
  };
}
