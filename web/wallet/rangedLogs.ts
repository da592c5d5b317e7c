import { toQuantity } from "ethers";
import { kindOf, type RpcError } from "../../server/protocol/nodeError.ts";
import { counted } from "../../server/protocol/plural.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { walletFaultOf } from "./walletFault.ts";

// Most nodes behind wallets search only so many blocks at a time, and none says how many beforehand.

interface Search {
  readonly fromBlock?: string;
  readonly toBlock?: string;
}

/** The limits that services have, in blocks. After a refusal the next lower one is tried. */
const LIMITS = [100_000, 10_000, 5_000, 2_000, 1_000, 500, 100, 50, 10, 5, 1];
/** The most parts of all searches of one preview or refresh. At MetaMask's limit they cover seven years of Ethereum. */
const MAX_PART_COUNT = 2_000;
const AT_ONCE = 4;
/** The pauses after a service said that there were too many requests. */
const PAUSES_MS = [250, 1_000, 4_000, 15_000];

/** The code of a search that would take too many requests. */
export const NARROW_SEARCH = "Wallet_NarrowSearch";

/**
 * A wallet that makes a search in ranges if its node refuses the whole. No search begins before the deployment, because a
 * node that has pruned its oldest blocks would refuse that.
 */
export function rangedLogs(wallet: Eip1193Provider, startBlock: number): Eip1193Provider {
  let leftCount = MAX_PART_COUNT;

  const ask = async (search: Search): Promise<unknown[]> => {
    for (let attempt = 0; ; attempt++) {
      try {
        return (await wallet.request({ method: "eth_getLogs", params: [search] })) as unknown[];
      } catch (error) {
        if (kindIn(error) !== "limited" || attempt === PAUSES_MS.length) throw error;
        await new Promise((resolve) => setTimeout(resolve, PAUSES_MS[attempt]));
      }
    }
  };

  const inParts = async (search: Search, refusal: unknown): Promise<unknown[]> => {
    if (!isAboutRange(refusal)) throw refusal;
    const { fromBlock, toBlock } = search;
    const last = Number(toBlock?.startsWith("0x") ? toBlock : await wallet.request({ method: "eth_blockNumber" }));
    return await inRanges(search, Number(fromBlock), last, last - Number(fromBlock) + 1, refusal);
  };

  const inRanges = async (search: Search, first: number, last: number, refusedCount: number, refusal: unknown) => {
    const size = LIMITS.find((limit) => limit < refusedCount);
    if (size === undefined || !isAboutRange(refusal)) throw refusal;
    const part = (from: number) =>
      ask({ ...search, fromBlock: toQuantity(from), toBlock: toQuantity(Math.min(from + size - 1, last)) });
    let logs: unknown[] = [];
    // The first part goes alone, because it may be refused too.
    for (let [from, count] = [first, 1]; from <= last; [from, count] = [from + count * size, AT_ONCE]) {
      const neededCount = Math.ceil((last - from + 1) / size);
      if (neededCount > leftCount) throw tooNarrow(refusedCount);
      const parts = Array.from({ length: Math.min(count, neededCount) }, (_, place) => part(from + place * size));
      leftCount -= parts.length;
      try {
        logs = logs.concat(...(await Promise.all(parts)));
      } catch (error) {
        const rest: unknown[] = await inRanges(search, from, last, size, error);
        return logs.concat(rest);
      }
    }
    return logs;
  };

  return {
    request(call) {
      const [given] = call.method === "eth_getLogs" ? (call.params as [Search]) : [];
      if (given?.fromBlock?.startsWith("0x") !== true) return wallet.request(call);
      const search = given.fromBlock === "0x0" ? { ...given, fromBlock: toQuantity(startBlock) } : given;
      return ask(search).catch((error: unknown) => inParts(search, error));
    },
  };
}

/** What the node's error means. Some wallets put it inside their own. The portal's API has names for codes. */
function kindIn(error: unknown): string {
  const outer = Object(error) as RpcError;
  if (typeof outer.code === "string" || walletFaultOf(error) !== undefined) return "other";
  const inner = Object(outer.data) as RpcError;
  return kindOf(typeof inner.message === "string" ? inner : outer, "eth_getLogs");
}

/** A wallet may report its service's refusal as an internal error. */
const isAboutRange = (error: unknown) => ["rejected", "failed"].includes(kindIn(error));

/** It has the form of a node's refusal, so a caller that chooses its own ranges goes on with shorter ones. */
function tooNarrow(refusedCount: number): Error {
  const message = `the wallet's node refuses a range of ${counted(refusedCount, "block")}; choose another node in the wallet`;
  return Object.assign(new Error(message), { code: -32_602, data: { code: NARROW_SEARCH } });
}
