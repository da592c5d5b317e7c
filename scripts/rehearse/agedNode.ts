import { toQuantity } from "ethers";

import { askChain } from "../chaos/pace.ts";
import { STATE_PLACES, atBlock, isHash, isNumber, tagOf } from "./blockTags.ts";
import type { RpcCall } from "./limits.ts";
import type { Answer, Ask } from "./preconfirming.ts";

// Makes a local node look like an old chain with blocks of 0.2 s, by showing empty blocks between its real ones. They cost
// nothing, so years pass at once. Contracts still see the real numbers.

export const BLOCKS_PER_SEC = 5;
/** A full node keeps so many states. */
export const STATE_COUNT = 128;

export interface AgedNode {
  /** Answers a call that has shown numbers. `ask` reaches the real node. */
  answer(call: RpcCall, ask: Ask): Promise<Answer>;
  /** The shown number of a block that is named by a number, a hash or a word. An unknown block has `Infinity`. */
  numberOf(tag: string): Promise<number>;
  /**
   * Adds empty blocks over some seconds, and then a real block at their end. Nobody else may mine meanwhile. With a
   * count, the blocks have another interval than the usual one.
   */
  age(sec: number, blockCount?: number): Promise<void>;
}

interface Header {
  readonly number: string;
  readonly hash: string;
  readonly timestamp: string;
}

/** Empty blocks with the shown numbers `first` to `last`. They follow the real block `edge`, and last for `sec`. */
interface Gap {
  readonly edge: Header;
  readonly first: number;
  readonly last: number;
  readonly sec: number;
}

const GAP_HASH_START = `0x${"ee".repeat(16)}`;
export const gapHash = (number: number) => GAP_HASH_START + number.toString(16).padStart(32, "0");
const timeIn = ({ edge, first, last, sec }: Gap, number: number) =>
  toQuantity(Number(edge.timestamp) + Math.floor((sec * (number - first + 1)) / (last - first + 2)));

export function openAgedNode(url: string): AgedNode {
  const gaps: Gap[] = [];
  /** The newest block that the node has shown. */
  let newestNumber = 0;

  const headerAt = async (tag: string) =>
    (await askChain(url, isHash(tag) ? "eth_getBlockByHash" : "eth_getBlockByNumber", [tag, false])) as Header | null;
  const gapUpTo = (number: number) => gaps.findLast(({ first }) => first <= number);
  const gapWith = (number: number) => {
    const gap = gapUpTo(number);
    return gap !== undefined && number <= gap.last ? gap : undefined;
  };

  function shownNumber(realNumber: number): number {
    const gap = gaps.findLast(({ edge }) => Number(edge.number) < realNumber);
    return gap === undefined ? realNumber : gap.last + realNumber - Number(gap.edge.number);
  }

  /** The newest real block up to a shown one. */
  function realUpTo(number: number): number {
    const gap = gapUpTo(number);
    return gap === undefined ? number : Number(gap.edge.number) + Math.max(0, number - gap.last);
  }

  async function numberOf(tag: string): Promise<number> {
    if (isNumber(tag)) return Number(tag);
    if (tag.startsWith(GAP_HASH_START)) return parseInt(tag.slice(GAP_HASH_START.length), 16);
    const header = await headerAt(tag);
    return header === null ? Infinity : shownNumber(Number(header.number));
  }

  /** Gives the blocks, transactions, receipts and logs of an answer their shown numbers. */
  function renumbered(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(renumbered);
    if (typeof value !== "object" || value === null) return value;
    const copy = Object.fromEntries(Object.entries(value).map(([key, field]) => [key, renumbered(field)]));
    for (const key of ["number", "blockNumber", "oldestBlock"]) {
      if (typeof copy[key] !== "string") continue;
      const number = shownNumber(Number(copy[key]));
      copy[key] = toQuantity(number);
      newestNumber = Math.max(newestNumber, number);
      if ("parentHash" in copy && gapWith(number - 1) !== undefined) copy["parentHash"] = gapHash(number - 1);
    }
    return copy;
  }

  async function search(call: RpcCall, ask: Ask): Promise<Answer> {
    const filter = call.params[0] as { fromBlock?: string; toBlock?: string };
    const [from, to] = [await numberOf(filter.fromBlock ?? "latest"), await numberOf(filter.toBlock ?? "latest")];
    const [low, high] = [realUpTo(from) + (gapWith(from) === undefined ? 0 : 1), realUpTo(to)];
    if (low > high) return { result: [] };
    return await ask({ ...call, params: [{ ...filter, fromBlock: toQuantity(low), toBlock: toQuantity(high) }] });
  }

  /** An empty block has the state of the real one before it, at its own time. */
  async function inGap(call: RpcCall, number: number, gap: Gap, ask: Ask): Promise<Answer> {
    const { method } = call;
    if (method === "eth_getLogs" || method === "eth_getBlockReceipts") return { result: [] };
    if (method === "eth_getBlockByNumber" || method === "eth_getBlockByHash")
      return { result: emptyHeader(number, gap) };
    const { params } = atBlock(call, gap.edge.number);
    if (method !== "eth_call" && method !== "eth_estimateGas") return await shown(ask({ ...call, params }));
    const [transaction, block, stateOverrides = {}, blockOverrides] = params;
    const overrides = { time: timeIn(gap, number), ...(blockOverrides as object | undefined) };
    return await ask({ ...call, params: [transaction, block, stateOverrides, overrides] });
  }

  async function shown(answering: Promise<Answer>): Promise<Answer> {
    const given = await answering;
    return given.error === undefined ? { result: renumbered(given.result) } : given;
  }

  async function answer(call: RpcCall, ask: Ask): Promise<Answer> {
    const { method } = call;
    if (!/^(?:eth|net|web3)_/.test(method)) return { error: { code: -32_601, message: "method not found" } };
    if (method === "eth_blockNumber") {
      const number = await numberOf("latest");
      newestNumber = Math.max(newestNumber, number);
      return { result: toQuantity(number) };
    }
    const tag = tagOf(call);
    if (tag === undefined && method === "eth_getLogs") return await shown(search(call, ask));
    const isState = method in STATE_PLACES;
    const isRealHash = tag !== undefined && isHash(tag) && !tag.startsWith(GAP_HASH_START);
    if (tag === undefined || !tag.startsWith("0x") || (isRealHash && !isState)) return await shown(ask(call));
    const number = await numberOf(tag);
    if (isState && number + STATE_COUNT < newestNumber)
      return { error: { code: -32_000, message: `historical state ${tag} is not available` } };
    const gap = gapWith(number);
    if (gap !== undefined) return await inGap(call, number, gap, ask);
    return await shown(ask(isHash(tag) ? call : atBlock(call, toQuantity(realUpTo(number)))));
  }

  async function age(sec: number, blockCount = sec * BLOCKS_PER_SEC): Promise<void> {
    const edge = (await headerAt("latest"))!;
    const first = shownNumber(Number(edge.number)) + 1;
    if (blockCount > 1) gaps.push({ edge, first, last: first + blockCount - 2, sec });
    await askChain(url, "evm_mine", [Number(edge.timestamp) + sec]);
  }

  return { answer, numberOf, age };
}

function emptyHeader(number: number, gap: Gap): object {
  return {
    ...gap.edge,
    number: toQuantity(number),
    hash: gapHash(number),
    parentHash: number === gap.first ? gap.edge.hash : gapHash(number - 1),
    timestamp: timeIn(gap, number),
    gasUsed: "0x0",
    logsBloom: `0x${"0".repeat(512)}`,
    transactions: [],
  };
}
