import { FeeData } from "ethers";

import { Failure, messageOf } from "../base/failure.ts";
import { max } from "../protocol/bigints.ts";

/** The node's answers to `eth_gasPrice` and `eth_maxPriorityFeePerGas`, and its newest block. */
interface FeeAnswers {
  readonly price: Promise<unknown>;
  readonly tip: Promise<unknown>;
  readonly block: Promise<{ readonly baseFeePerGas: bigint | null }>;
}

/**
 * The fees that a node suggests. If it names no tip, that is its price less the base fee. ethers would offer 1 gwei,
 * which is some hundred times the price on an L2.
 */
export async function suggestFeeData({ price, tip, block }: FeeAnswers): Promise<FeeData> {
  const faults: unknown[] = [];
  const weiIn = (answer: Promise<unknown>) =>
    answer.then((wei) => BigInt(wei as string)).catch((error: unknown) => void faults.push(error));
  const [priceWei, namedTipWei, newest] = await Promise.all([weiIn(price), weiIn(tip), block]);
  const baseFeeWei = newest.baseFeePerGas ?? 0n;
  if (baseFeeWei === 0n) return new FeeData(priceWei);
  const tipWei = namedTipWei ?? (priceWei === undefined ? undefined : max(priceWei - baseFeeWei, 0n));
  if (tipWei === undefined)
    throw new Failure(
      "Chain_Unreachable",
      `the chain node names neither a tip nor a price of gas (${messageOf(faults[0])}); try again, or use another node`,
      { cause: faults[0] },
    );
  return new FeeData(priceWei, 2n * baseFeeWei + tipWei, tipWei);
}
