import { toQuantity } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { openQueue } from "../../server/base/queue.ts";
import { askChain } from "../chaos/pace.ts";
import { startChain } from "../../world/chain.ts";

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
  /** The time of the newest block. */
  nowAt(): number;
  /** Makes a block at a time, by default after the usual interval. */
  mine(at?: number): Promise<void>;
  /** Makes as many blocks as the programs look at to learn the interval. The last one is not after `at`. */
  mineUpTo(at: number): Promise<void>;
  /** The number of the block that `safe` or `finalized` names. Any other parameter is returned as it is. */
  resolveTag(parameter: unknown): unknown;
  /** Called when a transaction is in the pool. Its sender gets the answer afterwards. By default it makes a block. */
  onSent: (raw: string) => Promise<void>;
}

const STEADY_COUNT = 1_001;

export async function startNetwork(
  shape: Shape,
  folder: string,
  genesisAt: number,
  closing: Closing,
): Promise<Network> {
  const { chainId, blockSec, lagSec } = shape;
  const chain = await startChain({
    genesisAt,
    chainId,
    folder,
    port: 0,
    isKept: false,
    isStrict: true,
    engine: "anvil",
  });
  closing.add(() => chain.stop());
  const { url } = chain;
  await askChain(url, "evm_setAutomine", [false]);
  await askChain(url, "anvil_setBlockTimestampInterval", [blockSec]);
  const times = [genesisAt];
  const nowAt = () => times.at(-1)!;
  const queue = openQueue();
  const mine = (at = 0) =>
    queue.run(async () => {
      const blockAt = Math.max(at, nowAt() + blockSec);
      await askChain(url, "evm_mine", [blockAt]);
      times.push(blockAt);
    });
  return {
    url,
    shape,
    nowAt,
    mine,
    async mineUpTo(at) {
      await mine(at - STEADY_COUNT * blockSec);
      await queue.run(async () => {
        const count = Math.max(0, Math.floor((at - nowAt()) / blockSec));
        await askChain(url, "anvil_mine", [count]);
        for (let index = 0; index < count; index++) times.push(nowAt() + blockSec);
      });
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
    onSent: () => mine(),
  };
}
