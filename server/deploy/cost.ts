import { Transaction, type JsonRpcProvider } from "ethers";

import type { PlannedStep } from "./plan.ts";
import { readDataFee, readOperatorFee } from "../protocol/dataFee.ts";
import { gasLimitOf, newestBlock, TRANSACTION_FEE_WEI } from "../protocol/gasLimit.ts";

/** The fees that the chain asks now, wei for a unit of gas. */
export interface GasPrice {
  readonly paidWei: bigint;
  /** The most that a transaction offers. The balance has to cover it until the transaction is mined. */
  readonly offeredWei: bigint;
  /** The most that a transaction offers for all its gas; one ether by default. */
  readonly maxFeeWei?: bigint | undefined;
}

/** The cost of the steps that are left. */
export interface Cost {
  readonly gasUnits: bigint;
  /** The fee for the transactions' data on L1; undefined if the chain has no contract that tells it. */
  readonly l1FeeWei: bigint | undefined;
  readonly costWei: bigint;
  /** The coins that the steps send to other keys. They are no part of `costWei`. */
  readonly sentWei: bigint;
  /** The balance that the deployer needs. */
  readonly neededWei: bigint;
}

/** An amount for later steps, with a fifth in reserve: their gas is not exact, and fees may rise meanwhile. */
export function withReserve(wei: bigint): bigint {
  return wei + wei / 5n;
}

/** Adds up what the steps cost at this price. */
export async function costOf(provider: JsonRpcProvider, steps: readonly PlannedStep[], price: GasPrice): Promise<Cost> {
  const l1FeeWei = await l1FeeOf(provider, steps, price);
  const { room } = await newestBlock(provider);
  const { maxFeeWei = TRANSACTION_FEE_WEI } = price;
  let [gasUnits, spentWei, sentWei, neededWei] = [0n, l1FeeWei ?? 0n, 0n, 0n];
  for (const step of steps) {
    const offeredWei = gasLimitOf(step.gasUnits, 5n, room) * price.offeredWei;
    sentWei += step.valueWei ?? 0n;
    const untilHereWei = sentWei + withReserve(spentWei) + (offeredWei < maxFeeWei ? offeredWei : maxFeeWei);
    if (untilHereWei > neededWei) neededWei = untilHereWei;
    gasUnits += step.gasUnits;
    spentWei += step.gasUnits * price.paidWei;
    if (l1FeeWei !== undefined) spentWei += await readOperatorFee(provider, step.gasUnits);
  }
  return { gasUnits, l1FeeWei, costWei: spentWei, sentWei, neededWei };
}

async function l1FeeOf(
  provider: JsonRpcProvider,
  steps: readonly PlannedStep[],
  { offeredWei }: GasPrice,
): Promise<bigint | undefined> {
  if ((await readDataFee(provider, "0x")) === undefined) return undefined;
  const { chainId } = await provider.getNetwork();
  let sumWei = 0n;
  for (const { to, data, gasUnits } of steps) {
    const fees = { maxFeePerGas: offeredWei, maxPriorityFeePerGas: offeredWei };
    const transaction = Transaction.from({ type: 2, chainId, nonce: 0, to, data, gasLimit: gasUnits, ...fees });
    sumWei += (await readDataFee(provider, transaction.unsignedSerialized))!;
  }
  return sumWei;
}
