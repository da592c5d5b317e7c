import type { JsonRpcProvider, Transaction } from "ethers";

import { Failure } from "../base/failure.ts";
import { max } from "../protocol/bigints.ts";
import { newestBlock, TRANSACTION_FEE_WEI, type Room } from "../protocol/gasLimit.ts";

/** The gas fees that a transaction offers (EIP-1559), wei. */
export interface Fees {
  readonly maxFeePerGasWei: bigint;
  readonly priorityFeePerGasWei: bigint;
}

/** The limit on gas fees, and when a transaction's fees are raised. */
export interface FeeRules {
  /** The highest fee that is ever offered for a unit of gas. */
  readonly maxFeePerGasWei: bigint;
  /** The most that one transaction offers for all its gas; one ether by default. */
  readonly maxFeeWei?: bigint;
  /** A transaction that is not mined after this time is sent again with higher fees. */
  readonly bumpAfterMs: number;
}

/** The rules that the settings give. */
export function feeRulesOf(settings: { maxFeeGwei: number; maxTxFeeGwei?: number; bumpAfterSec: number }): FeeRules {
  const { maxFeeGwei, maxTxFeeGwei, bumpAfterSec } = settings;
  return {
    maxFeePerGasWei: BigInt(maxFeeGwei) * 10n ** 9n,
    ...(maxTxFeeGwei !== undefined && { maxFeeWei: BigInt(maxTxFeeGwei) * 10n ** 9n }),
    bumpAfterMs: bumpAfterSec * 1_000,
  };
}

/** The highest fee for a unit of gas that a transaction with this gas limit may offer. */
export function priceCapOf({ maxFeePerGasWei, maxFeeWei = TRANSACTION_FEE_WEI }: FeeRules, gasLimit: bigint): bigint {
  return gasLimit * maxFeePerGasWei > maxFeeWei ? maxFeeWei / gasLimit : maxFeePerGasWei;
}

/** The fees that the chain suggests now, its base fee, and the gas that it has for a transaction. */
export async function suggestedFees(
  provider: JsonRpcProvider,
): Promise<{ fees: Fees; baseFeeWei: bigint; room: Room }> {
  const [{ maxFeePerGas, maxPriorityFeePerGas }, block] = await Promise.all([
    provider.getFeeData(),
    newestBlock(provider),
  ]);
  if (maxFeePerGas === null || maxPriorityFeePerGas === null)
    throw new Failure("Send_NoFees", "the chain names no EIP-1559 fees; use a chain and a node that support them");
  const fees = { maxFeePerGasWei: maxFeePerGas, priorityFeePerGasWei: maxPriorityFeePerGas };
  return { fees, ...block };
}

/** A node's pool accepts another version of a transaction only if both fees are higher by at least this much. */
const RAISE_BPS = 1_000n;

/**
 * The fees of a first version: those that the chain suggests, but at most the cap. None if the base fee alone is above
 * the cap.
 */
export function firstFees(suggested: Fees, baseFeeWei: bigint, capWei: bigint): Fees | undefined {
  if (baseFeeWei > capWei) return undefined;
  return capped(suggested, capWei);
}

/**
 * The fees of the next version: both at least a tenth higher, or what the chain suggests by now if that is more. None
 * if a tenth more would exceed the cap.
 */
export function raisedFees(last: Fees, suggested: Fees, capWei: bigint): Fees | undefined {
  const lowest = {
    maxFeePerGasWei: raised(last.maxFeePerGasWei),
    priorityFeePerGasWei: raised(last.priorityFeePerGasWei),
  };
  if (lowest.maxFeePerGasWei > capWei) return undefined;
  const wanted = {
    maxFeePerGasWei: max(lowest.maxFeePerGasWei, suggested.maxFeePerGasWei),
    priorityFeePerGasWei: max(lowest.priorityFeePerGasWei, suggested.priorityFeePerGasWei),
  };
  const fees = capped(wanted, capWei);
  return fees.priorityFeePerGasWei < lowest.priorityFeePerGasWei ? undefined : fees;
}

function raised(feeWei: bigint): bigint {
  return feeWei + (feeWei * RAISE_BPS + 9_999n) / 10_000n + (feeWei === 0n ? 1n : 0n);
}

function capped({ maxFeePerGasWei, priorityFeePerGasWei }: Fees, capWei: bigint): Fees {
  const maxFee = maxFeePerGasWei < capWei ? maxFeePerGasWei : capWei;
  return {
    maxFeePerGasWei: maxFee,
    priorityFeePerGasWei: priorityFeePerGasWei < maxFee ? priorityFeePerGasWei : maxFee,
  };
}

/** Fees under the names that ethers uses in a transaction. */
export function eip1559({ maxFeePerGasWei, priorityFeePerGasWei }: Fees) {
  return { maxFeePerGas: maxFeePerGasWei, maxPriorityFeePerGas: priorityFeePerGasWei };
}

/** The fees that a transaction offers. */
export function feesOf({ maxFeePerGas, maxPriorityFeePerGas }: Transaction): Fees {
  return { maxFeePerGasWei: maxFeePerGas ?? 0n, priorityFeePerGasWei: maxPriorityFeePerGas ?? 0n };
}
