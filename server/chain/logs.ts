import { setTimeout as sleep } from "node:timers/promises";

import { toQuantity } from "ethers";

import { Failure, codeOf } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import { isHistoryPruned, kindOf, reasonIn } from "../protocol/nodeError.ts";
import { atMost } from "./atMost.ts";
import { readInParts } from "./filterParts.ts";
import { isInformative, isWanted, mayHold, type LogFilter } from "./logsBloom.ts";
import { openRangeSize } from "./rangeSize.ts";
import { isLateNode, noHistory, proposedEnd, type RpcError } from "./rpcError.ts";

// Reads logs so that none is missed. Many nodes answer behind one address, and some are late: for a block that a node
// does not have yet, eth_getLogs says that there are no logs. So new blocks are read one by one, by their hash: a node
// without the block refuses that. Older blocks are read in ranges, together with the header of the last one, which a late
// node does not have.

/** An event as eth_getLogs returns it. */
export interface RpcLog {
  address: string;
  topics: string[];
  data: string;
  blockNumber: string;
  blockHash: string;
  logIndex: string;
  transactionHash: string;
  transactionIndex?: string;
  removed?: boolean;
}

/** A block's header as eth_getBlockByNumber returns it. */
export interface RpcHeader {
  readonly number: string;
  readonly hash: string;
  readonly parentHash?: string;
  readonly timestamp: string;
  readonly logsBloom?: string;
  /** Hashes of the block's transactions. */
  readonly transactions?: readonly unknown[];
}

/** The parameter of eth_getLogs. */
export type LogRequest = LogFilter & {
  readonly fromBlock?: string;
  readonly toBlock?: string;
  readonly blockHash?: string;
};

export interface RpcCall {
  readonly method: string;
  readonly params: readonly unknown[];
}

export interface RpcAnswer {
  readonly result?: unknown;
  readonly error?: RpcError;
}

/**
 * Sends calls to one node, together if it takes that, and returns the answers in their order. If `isWhole` is false, the
 * node lacks a block: another one is asked, if there is one.
 */
export type AskNode = (
  calls: readonly RpcCall[],
  isWhole: (answers: readonly RpcAnswer[]) => boolean,
) => Promise<readonly RpcAnswer[]>;

export interface LogOptions {
  readonly ask: AskNode;
  /** No earlier block has a log that anyone asks for. */
  readonly startBlock?: number;
  /**
   * Whether the chain is a single node on this machine. On other chains, the blocks of the last minute count as new.
   */
  readonly isLocal?: boolean;
}

export interface LogReader {
  /** The logs that eth_getLogs should return for these parameters. */
  read(request: LogRequest): Promise<RpcLog[]>;
  /** Notes the newest block, if another request happened to return it. */
  see(newest: RpcHeader): void;
  /** The header of a block that a node did not have. Other nodes are asked if the block is not newer than the newest. */
  headerAgain(number: string): Promise<RpcHeader | null>;
}

/** Blocks younger than this count as new. A node that lags further is assumed to be out of service. */
const NEW_SEC = 60;
const LEAST_NEW_COUNT = 4;
/** The follower may leave the new blocks for its next turn, and calls at its own head need one of a node's 128 states. */
const MOST_NEW_COUNT = 64;
/** Blocks have their time in whole seconds, so a few of them can seem to have no interval. */
const LEAST_BLOCK_SEC = 0.1;
/** The number of blocks over which the block interval is measured. */
const MEASURED_COUNT = 1_000n;
/** The newest block is asked for again after this time. */
const NEWEST_MS = 5_000;
const HEADERS_AT_ONCE = 10;
const BLOCKS_AT_ONCE = 4;
/** Pauses before a node that lacks a block is asked again. */
const PAUSES_MS = [100, 300, 800, 2_000];
/** How often a range is shortened because the answer broke off, before that counts as a failure. */
const BROKEN_COUNT = 3;
const FAILED = ["Chain_Unreachable", "Url_TooLong", "Audit_BadRpc"];

export function openLogs({ ask, startBlock = 0, isLocal = false }: LogOptions): LogReader {
  const size = openRangeSize();
  let newest: { readonly header: RpcHeader; readonly seenMs: number } | undefined;
  let measuredCount: number | undefined;

  const isThere = ([answer]: readonly RpcAnswer[]) => answer?.result !== undefined && answer.result !== null;
  const headerAt = (tag: string) => ({ method: "eth_getBlockByNumber", params: [tag, false] });

  /** Repeats a question while nodes answer that lack the block. */
  const patiently = async <T>(block: string, work: () => Promise<T | undefined>): Promise<T> => {
    for (const pauseMs of [...PAUSES_MS, undefined]) {
      const found = await work();
      if (found !== undefined) return found;
      // The pause is random, so that requests which were sent together are repeated apart and reach different nodes.
      if (pauseMs !== undefined) await sleep(pauseMs * (0.5 + Math.random()));
    }
    throw new Failure(
      "Chain_NodeLate",
      `the chain node does not have the block ${block} yet; it is asked again later; if this lasts, use another node`,
    );
  };

  const headerOf = (tag: string): Promise<RpcHeader> =>
    patiently(tag, async () => {
      const answers = await ask([headerAt(tag)], isThere);
      const [{ result, error } = {}] = answers;
      if (error !== undefined && !isLateNode(error)) throw refusal(error);
      return (result as RpcHeader | null | undefined) ?? undefined;
    });

  /** The newest block; one that was seen some seconds ago is enough to tell new blocks from old ones. */
  const newestHeader = async (isExact: boolean): Promise<RpcHeader> => {
    const isOld = newest === undefined || Date.now() - newest.seenMs > NEWEST_MS;
    if (isExact || isOld) see(await headerOf("latest"));
    return newest!.header;
  };

  const see = (header: RpcHeader) => {
    newest = { header, seenMs: Date.now() };
  };

  /** How many of the newest blocks are new. */
  const newCountNow = async (last: RpcHeader): Promise<number> => {
    if (isLocal) return LEAST_NEW_COUNT;
    const number = BigInt(last.number);
    if (measuredCount === undefined && number > 0n) {
      const tag = toQuantity(number > MEASURED_COUNT ? number - MEASURED_COUNT : 0n);
      const before = await headerOf(tag).catch((error: unknown) => {
        if (codeOf(error) !== "Chain_NoHistory") throw error;
        return headerOf(toQuantity(number - 1n));
      });
      const blockSec =
        Number(BigInt(last.timestamp) - BigInt(before.timestamp)) / Number(number - BigInt(before.number));
      measuredCount = newCountOf(blockSec);
    }
    return measuredCount ?? LEAST_NEW_COUNT;
  };

  /** Older blocks, in ranges that the service takes. */
  const inRanges = async (filter: LogFilter, from: bigint, to: bigint): Promise<RpcLog[]> => {
    const logs: RpcLog[] = [];
    let brokenCount = 0;
    for (let next = from; next <= to;) {
      const most = next + size.count() - 1n;
      const end = most < to ? most : to;
      const found = await rangeOf(filter, next, end).catch((error: unknown) => {
        // A service may break off an answer that takes too long.
        const isBroken = error instanceof Failure && FAILED.includes(error.code);
        if (!isBroken || end === next || ++brokenCount > BROKEN_COUNT) throw error;
        return {};
      });
      if (Array.isArray(found)) {
        size.taken(end - next + 1n);
        for (const log of found as RpcLog[]) logs.push(log);
        next = end + 1n;
        continue;
      }
      if (end === next) {
        size.reset();
        throw refusal(found);
      }
      const proposed = proposedEnd(found, next);
      size.refused(end - next + 1n, proposed === undefined ? undefined : proposed - next + 1n);
    }
    return logs;
  };

  /** The logs of one range, or the service's refusal. */
  const rangeOf = async (filter: LogFilter, from: bigint, to: bigint): Promise<RpcLog[] | RpcError> => {
    const [fromBlock, toBlock] = [toQuantity(from), toQuantity(to)];
    // If the logs fill the answer to a batch, Geth sends them and refuses the header.
    const errorIn = ([logs, last]: readonly RpcAnswer[]) => logs?.error ?? last?.error;
    const hasBlock = (answers: readonly RpcAnswer[]) => {
      const error = errorIn(answers);
      return error === undefined ? isThere(answers.slice(1)) : !isLateNode(error);
    };
    const hasFailed = (answers: readonly RpcAnswer[]) => kindOf(errorIn(answers) ?? {}, "eth_getLogs") === "failed";
    return await patiently(toBlock, async () => {
      const calls = [{ method: "eth_getLogs", params: [{ ...filter, fromBlock, toBlock }] }, headerAt(toBlock)];
      const answers = await ask(calls, (given) => hasBlock(given) && !hasFailed(given) && !isPruned(given));
      // A shorter range would begin at the same block.
      if (isPruned(answers)) throw refusal(errorIn(answers)!);
      if (!hasBlock(answers)) return undefined;
      // One block cannot be split, but a request by its hash needs no batch.
      if (from === to && (answers[1]?.error !== undefined || hasFailed(answers)))
        return await ofBlock(filter, (await headerOf(toBlock)).hash);
      return errorIn(answers) ?? (answers[0]!.result as RpcLog[]);
    });
  };

  /** New blocks, one by one. */
  const oneByOne = async (filter: LogFilter, from: bigint, to: bigint): Promise<RpcLog[]> => {
    const headers = await patiently(toQuantity(to), async () => {
      const found = await headersOf(from, to);
      return isChain(found) ? found : undefined;
    });
    const read = await atMost(BLOCKS_AT_ONCE, headers, (header) =>
      readInParts(filter, async (part) => (mayHaveLogs(header, part) ? await ofBlock(part, header.hash, header) : [])),
    );
    return read.flat();
  };

  const headersOf = async (from: bigint, to: bigint): Promise<RpcHeader[]> => {
    const headers: RpcHeader[] = [];
    for (let next = from; next <= to; next += BigInt(HEADERS_AT_ONCE)) {
      const count = Math.min(HEADERS_AT_ONCE, Number(to - next) + 1);
      const tags = Array.from({ length: count }, (_, place) => toQuantity(next + BigInt(place)));
      const found = new Map<string, RpcHeader>();
      const isWhole = (answers: readonly RpcAnswer[]) => answers.every((answer) => isThere([answer]));
      await patiently(tags.at(-1)!, async () => {
        const missing = tags.filter((tag) => !found.has(tag));
        const answers = await ask(missing.map(headerAt), isWhole);
        missing.forEach((tag, place) => {
          const { result } = answers[place]!;
          if (result !== undefined && result !== null) found.set(tag, result as RpcHeader);
        });
        return found.size === count ? true : undefined;
      });
      for (const tag of tags) headers.push(found.get(tag)!);
    }
    return headers;
  };

  /** The logs of a block, by its hash. With the header, an empty answer is checked. */
  const ofBlock = (filter: LogFilter, blockHash: string, header?: RpcHeader): Promise<RpcLog[]> =>
    patiently(blockHash, async () => {
      const isWhole = ([answer]: readonly RpcAnswer[]) => answer?.error === undefined || !isLateNode(answer.error);
      const answers = await ask(
        [{ method: "eth_getLogs", params: [{ ...filter, blockHash }] }],
        (given) => isWhole(given) && !isPruned(given),
      );
      if (!isWhole(answers)) return undefined;
      const { result, error } = answers[0]!;
      if (error !== undefined) throw refusal(error);
      const logs = result as RpcLog[];
      const isDoubtful = logs.length === 0 && header !== undefined && bloomShowsLogs(header);
      return isDoubtful ? await fromReceipts(filter, blockHash) : logs;
    });

  /** The logs of a block out of its receipts. Undefined if the node does not have the block. */
  const fromReceipts = async (filter: LogFilter, blockHash: string): Promise<RpcLog[] | undefined> => {
    const answers = await ask([{ method: "eth_getBlockReceipts", params: [blockHash] }], isThere);
    const { result, error } = answers[0]!;
    if (isPruned(answers)) throw refusal(error!);
    if (error !== undefined && !isLateNode(error)) return []; // the service does not have this method
    const receipts = result as { logs: RpcLog[] }[] | null | undefined;
    return receipts?.flatMap(({ logs }) => logs).filter((log) => isWanted(log, filter));
  };

  return {
    see,
    async headerAgain(number) {
      if (newest === undefined || BigInt(number) > BigInt(newest.header.number)) return null;
      try {
        return await headerOf(number);
      } catch (error) {
        if (codeOf(error) !== "Chain_NodeLate") throw error;
        return null;
      }
    },
    async read({ fromBlock = "latest", toBlock = "latest", blockHash, ...filter }) {
      if (blockHash !== undefined) return await readInParts(filter, (part) => ofBlock(part, blockHash));
      const last = await newestHeader(fromBlock === "latest" || toBlock === "latest");
      const numberOf = async (tag: string) => {
        if (tag.startsWith("0x")) return BigInt(tag);
        if (tag === "earliest") return 0n;
        return BigInt(tag === "latest" ? last.number : (await headerOf(tag)).number);
      };
      const [given, to] = [await numberOf(fromBlock), await numberOf(toBlock)];
      const from = given < BigInt(startBlock) ? BigInt(startBlock) : given;
      if (from > to) return [];
      const newFrom = BigInt(last.number) - BigInt(await newCountNow(last)) + 1n;
      const old = await readInParts(filter, (part) => inRanges(part, from, to < newFrom ? to : newFrom - 1n));
      return to < newFrom ? old : [...old, ...(await oneByOne(filter, from < newFrom ? newFrom : from, to))];
    },
  };
}

/** How many of the newest blocks are new, if they come at this interval. */
export function newCountOf(blockSec: number): number {
  return Math.min(Math.max(LEAST_NEW_COUNT, blockCountIn(NEW_SEC, blockSec)), MOST_NEW_COUNT);
}

/** How many blocks come in a time. */
export function blockCountIn(seconds: number, blockSec: number): number {
  return Math.ceil(seconds / Math.max(blockSec, LEAST_BLOCK_SEC));
}

/** Whether a block may have such logs. Some chains leave the filter in their headers empty. */
export function mayHaveLogs({ logsBloom, transactions }: RpcHeader, filter: LogFilter): boolean {
  if (logsBloom === undefined) return true;
  if (/^0x0*$/.test(logsBloom)) return transactions === undefined || transactions.length > 0;
  return mayHold(logsBloom as Hex, filter);
}

/**
 * Whether a match in a block's Bloom filter most probably means real logs. This is needed because older versions of
 * Besu and Reth return no logs, and no error, for a block that they lack.
 */
export function bloomShowsLogs({ logsBloom }: RpcHeader): boolean {
  return logsBloom !== undefined && isInformative(logsBloom as Hex);
}

/** Whether each block follows the one before it. If not, the chain changed between two answers. */
function isChain(headers: readonly RpcHeader[]): boolean {
  return headers.every(({ parentHash }, place) => {
    const before = headers[place - 1];
    return before === undefined || parentHash === undefined || parentHash === before.hash;
  });
}

function isPruned(answers: readonly RpcAnswer[]): boolean {
  return answers.some(({ error }) => isHistoryPruned(error ?? {}));
}

function refusal(error: RpcError): Failure {
  if (kindOf(error) === "pruned") return noHistory(reasonIn(error));
  const { code, message } = error;
  const reason = `${message ?? "no reason"}${code === undefined ? "" : ` (${code})`}`.slice(0, 300);
  return new Failure(
    "Chain_LogsRefused",
    `the chain node refuses to give the events of a block: ${reason}; use a node with higher limits`,
  );
}
