import { codeOf, Failure, messageOf } from "../../server/base/failure.ts";
import {
  openLogs,
  type AskNode,
  type LogReader,
  type LogRequest,
  type RpcAnswer,
  type RpcCall,
  type RpcHeader,
} from "../../server/chain/logs.ts";
import { isLocalChain } from "../../server/protocol/localChain.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { nodeErrorIn, walletFaultOf, WalletProblem } from "./walletFault.ts";

// Searches for events through a wallet, with the reader that the commands use. A browser keeps no file, so a search of
// the whole history can need more requests than anyone waits for. Such a search is refused after its first few.

/** The deployment whose events are searched. */
export interface Searched {
  readonly chainId: number;
  readonly startBlock: number;
}

/** How a page takes part in the long searches of its wallet. */
export interface SearchWatch {
  /** The most ranges of one search. */
  readonly maxRangeCount?: number;
  /** Is told which share of a search is done, from 0 to 1. It may throw to end the search. */
  onProgress(share: number): void;
  /** Is told who has answered a search, or null if the wallet's node could not. */
  onEnd(source: "wallet" | "portal" | null): void;
  /** Whether the visitor has chosen the portal's answer. That also ends a search that is running. */
  isPortalChosen?(): boolean;
}

interface Options {
  readonly portal?: Eip1193Provider | undefined;
  readonly watch?: SearchWatch | undefined;
}

/** At MetaMask's limit of 10,000 blocks, these cover seven years of Ethereum, or 46 days of Base. */
const MAX_RANGE_COUNT = 2_000;
/** A search of more blocks is long. */
const SHORT_COUNT = 10_000;
/** Repeated and shortened ranges may multiply the requests by this much. */
const SPARE_FACTOR = 4;
/** The reader does without any other method that a wallet lacks. */
const NEEDED = ["eth_getLogs", "eth_getBlockByNumber"];

/** Answers `eth_getLogs` for any range of blocks. No search begins before the deployment. */
export function walletLogs(
  wallet: Eip1193Provider,
  { chainId, startBlock }: Searched,
  { portal, watch }: Options,
): Eip1193Provider & Pick<LogReader, "readAt"> {
  const ask = openAsking(wallet);
  const isLocal = isLocalChain(chainId);
  const shortReader = openLogs({ ask, startBlock, isLocal, isOwn: isLocal });
  const chosenPortal = () => (watch?.isPortalChosen?.() === true ? portal : undefined);

  /** Each long search has a reader of its own, whose ranges show how far it has come. */
  const ownSearch = (filter: LogRequest, from: number, to: number) => {
    const isTooNarrow = judgeRanges(to - from, watch?.maxRangeCount ?? MAX_RANGE_COUNT);
    const watched: AskNode = async (calls, isWhole) => {
      if (chosenPortal() !== undefined) throw new Error("the visitor has chosen the portal's answer");
      const answers = await ask(calls, isWhole);
      if (!isRange(calls)) return answers;
      const { fromBlock, toBlock } = calls[0]!.params[0] as LogRequest;
      const isTaken = answers[0]!.error === undefined;
      if (isTooNarrow(Number(toBlock) - Number(fromBlock) + 1, isTaken)) throw new WalletProblem("Wallet_NarrowSearch");
      if (isTaken) watch?.onProgress((Number(toBlock) - from) / (to - from));
      return answers;
    };
    return openLogs({ ask: watched, startBlock, isLocal, isOwn: isLocal }).read(filter);
  };

  const search = async (given: LogRequest) => {
    if (given.blockHash !== undefined) return await shortReader.read(given);
    const numbered = async (tag = "latest") => (tag.startsWith("0x") ? tag : (await shortReader.header(tag)).number);
    const [fromBlock, toBlock] = await Promise.all([numbered(given.fromBlock), numbered(given.toBlock)]);
    const filter = { ...given, fromBlock, toBlock };
    const [from, to] = [Math.max(Number(fromBlock), startBlock), Number(toBlock)];
    if (to - from < SHORT_COUNT) return await shortReader.read(filter);
    try {
      const logs = await ownSearch(filter, from, to);
      watch?.onEnd("wallet");
      return logs;
    } catch (error) {
      const chosen = chosenPortal();
      watch?.onEnd(chosen === undefined ? null : "portal");
      if (chosen === undefined) throw error;
      return await chosen.request({ method: "eth_getLogs", params: [filter] });
    }
  };

  return {
    request: ({ params }) => search(...(params as [LogRequest])),
    readAt: (filter, blocks) => shortReader.readAt(filter, blocks),
  };
}

/** Whether the reader asks for a range of blocks. It then also asks for the header of the last one. */
function isRange([first, second]: readonly RpcCall[]): boolean {
  return first?.method === "eth_getLogs" && second?.method === "eth_getBlockByNumber";
}

/** A function that is told the size and the outcome of each range, and says whether the search needs too many. */
function judgeRanges(blockCount: number, maxRangeCount: number): (count: number, isTaken: boolean) => boolean {
  let [askedCount, widestCount] = [0, 0];
  /** The refused sizes that are larger than all accepted ones. Smaller ones were crowded, or met a passing fault. */
  let refusedCounts: number[] = [];
  return (count, isTaken) => {
    if (isTaken) widestCount = Math.max(widestCount, count);
    else if (!refusedCounts.includes(count)) refusedCounts.push(count);
    refusedCounts = refusedCounts.filter((refused) => refused > widestCount);
    // A node that takes no range at all has another fault, and one refusal may be an accident.
    const isLimited = isTaken && refusedCounts.length > 1;
    if (isLimited && blockCount / Math.min(...refusedCounts) > maxRangeCount) return true;
    return ++askedCount > SPARE_FACTOR * maxRangeCount;
  };
}

/** Puts the reader's questions to a wallet, which takes no batch and wraps its node's errors. */
function openAsking(wallet: Eip1193Provider): AskNode {
  /** Searches that run together need the same headers. */
  const awaited = new Map<unknown, Promise<RpcAnswer>>();
  let newest: RpcHeader | null | undefined;

  const send = async ({ method, params }: RpcCall): Promise<RpcAnswer> => {
    try {
      const result = await wallet.request({ method, params: [...params] });
      if (params[0] === "latest") newest = result as RpcHeader | null;
      return { result };
    } catch (thrown) {
      const isLacked = !NEEDED.includes(method) && walletFaultOf(thrown) === "Wallet_Unable";
      const error = isLacked ? { code: -32_601 } : nodeErrorIn(thrown);
      if (error !== undefined) return { error };
      // After this code the reader tries a shorter range.
      throw codeOf(thrown) === "ETIMEDOUT" ? new Failure("Chain_Unreachable", messageOf(thrown)) : thrown;
    }
  };

  const answer = async (call: RpcCall, isOfRange: boolean): Promise<RpcAnswer> => {
    const [tag] = call.params;
    if (call.method !== "eth_getBlockByNumber") return await send(call);
    // A range's header should show that the searched node has the block. Without a batch, the newest one shows as much.
    // The reader takes only its number, unless it keeps the logs.
    if (isOfRange && Number(tag) <= Number(newest?.number)) return { result: { number: tag } };
    const header = awaited.get(tag) ?? send(call).finally(() => awaited.delete(tag));
    awaited.set(tag, header);
    return await header;
  };

  return (calls) => Promise.all(calls.map((call) => answer(call, isRange(calls))));
}
