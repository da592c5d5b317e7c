import { toQuantity } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { openQueue } from "../../server/base/queue.ts";
import { askChain } from "../chaos/pace.ts";
import { startChain } from "../../world/chain.ts";
import { startGeth, type Fork, type Geth } from "./geth.ts";

// A local chain that looks like a public one. The rehearsal makes every block, so it decides how fast the time passes.

/** The ids are those of Sepolia and Base Sepolia. `lagSec` is how far each tag is behind the newest block. */
export const SHAPES = {
  l1: { chainId: 11_155_111, blockSec: 12, lagSec: { safe: 384, finalized: 768 }, hasSequencer: false },
  l2: { chainId: 84_532, blockSec: 1, lagSec: { safe: 180, finalized: 1_200 }, hasSequencer: true },
} as const;

export type Shape = (typeof SHAPES)[keyof typeof SHAPES];

export interface Network {
  readonly url: string;
  readonly shape: Shape;
  readonly geth: Pick<Geth, "untilPooled" | "stop" | "start"> | undefined;
  /** Gives ether to new accounts, and makes a block. */
  fund(addresses: readonly string[], wei: bigint): Promise<void>;
  /** The time of the newest block. */
  nowAt(): number;
  headNumber(): number;
  /** The newest block that providers show, while they hide newer ones and give their receipts early. */
  sealedNumber(): number | undefined;
  /** Changes the usual interval, and how many of the newest blocks are not sealed. Geth needs whole seconds. */
  setPace(blockMs: number, unsealedCount: number): void;
  /** Makes a block at a time, by default after the usual interval. */
  mine(at?: number): Promise<void>;
  /** Makes as many blocks as the programs look at to learn the interval. The last one is not after `at`. */
  mineUpTo(at: number): Promise<void>;
  /** The number of the block that `safe` or `finalized` names. Any other parameter is returned as it is. */
  resolveTag(parameter: unknown): unknown;
  /** Called when the node has accepted a transaction. Its sender gets the answer afterwards. By default it makes a block. */
  onSent: (raw: string) => Promise<void>;
}

/** The programs learn the interval of blocks from so many. */
export const STEADY_COUNT = 1_001;

export interface NetworkOptions {
  readonly shape: Shape;
  readonly folder: string;
  /** With a fork, the node is a real Geth under its rules. Otherwise it is anvil. */
  readonly fork?: Fork | undefined;
}

export async function startNetwork(options: NetworkOptions, genesisAt: number, closing: Closing): Promise<Network> {
  const { shape, folder, fork } = options;
  const { chainId, blockSec, lagSec } = shape;
  const geth = fork && (await startGeth({ fork, folder, chainId, genesisAt }, closing));
  const node = geth ?? (await startAnvil(options, genesisAt, closing));
  const times = [genesisAt];
  const nowAt = () => times.at(-1)!;
  const headNumber = () => times.length - 1;
  let nowMs = 1_000 * genesisAt;
  let pace = { blockMs: 1_000 * blockSec, unsealedCount: 0, sinceNumber: 0 };
  const queue = openQueue();
  const addBlock = (make: (blockAt: number) => Promise<unknown>, at = 0) =>
    queue.run(async () => {
      nowMs = Math.max(1_000 * at, nowMs + pace.blockMs);
      const blockAt = Math.floor(nowMs / 1_000);
      await make(blockAt);
      times.push(blockAt);
    });
  const mine = (at?: number) => addBlock(node.mine, at);
  return {
    url: node.url,
    shape,
    geth,
    nowAt,
    headNumber,
    sealedNumber: () =>
      pace.unsealedCount === 0 ? undefined : Math.max(pace.sinceNumber, headNumber() - pace.unsealedCount),
    setPace(blockMs, unsealedCount) {
      pace = { blockMs, unsealedCount, sinceNumber: headNumber() };
    },
    mine,
    fund: (addresses, wei) => addBlock((at) => node.fund(addresses, wei, at)),
    async mineUpTo(at) {
      await mine(at - STEADY_COUNT * blockSec);
      while (nowAt() + blockSec <= at) await mine();
    },
    resolveTag(tag) {
      if (tag !== "safe" && tag !== "finalized") return tag;
      return toQuantity(
        Math.max(
          0,
          times.findLastIndex((at) => at <= nowAt() - lagSec[tag]),
        ),
      );
    },
    async onSent(raw) {
      await geth?.untilPooled(raw);
      await mine();
    },
  };
}

async function startAnvil({ shape, folder }: NetworkOptions, genesisAt: number, closing: Closing) {
  const chain = await startChain({
    genesisAt,
    chainId: shape.chainId,
    folder,
    port: 0,
    isKept: false,
    isStrict: true,
    engine: "anvil",
  });
  closing.add(() => chain.stop());
  const { url } = chain;
  await askChain(url, "evm_setAutomine", [false]);
  await askChain(url, "anvil_setBlockTimestampInterval", [shape.blockSec]);
  const mine = (at: number) => askChain(url, "evm_mine", [at]);
  const fund = async (addresses: readonly string[], wei: bigint, at: number) => {
    for (const address of addresses) await askChain(url, "anvil_setBalance", [address, toQuantity(wei)]);
    await mine(at);
  };
  return { url, mine, fund };
}
