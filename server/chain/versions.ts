import { isError, parseEther, type JsonRpcProvider, type Transaction } from "ethers";

import { isOutage } from "../base/outage.ts";
import { explainRevert } from "../protocol/contracts.ts";
import {
  allowanceIn,
  demandSize,
  gasLimitOf,
  mostGasOf,
  spareGasOf,
  TRANSACTION_FEE_WEI,
  TRANSFER_GAS,
} from "../protocol/gasLimit.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { Refusal } from "../protocol/refusal.ts";
import { eip1559, feesOf, firstFees, priceCapOf, raisedFees, suggestedFees, type FeeRules } from "./fees.ts";

// Decides what a sender signs next for a transaction that is not mined. A signed version can never be taken back,
// because another node may have it. So every further version has the same nonce, and a block takes at most one of them.
// A call is given up by a cancellation: an empty transfer to the sender itself, which uses the nonce.

interface Call {
  readonly to: string | null;
  readonly data: string;
  /** The chain's coins that go with it. */
  readonly value?: bigint | undefined;
}

/** How one key sends. */
export interface Signing extends FeeRules {
  readonly provider: JsonRpcProvider;
  readonly from: string;
  readonly marginPercent: bigint;
  /** The most data of a call, if the node takes more than public ones do. */
  readonly maxDataBytes?: number | undefined;
  /** Gets the error of a creation's estimate, and returns its gas if that is known to be above the node's cap. */
  readonly gasAboveCap?: ((error: unknown) => Promise<bigint | undefined>) | undefined;
}

export interface Rejected {
  readonly version: Transaction;
  readonly reason: string;
  readonly error: unknown;
}

/** What a node made of the versions of a transaction. */
export interface Reception {
  /** The newest version that it has, or would take with higher fees. */
  readonly accepted: Transaction | undefined;
  /** The versions after that one, the newest first. */
  readonly rejected: readonly Rejected[];
}

/** Rejections for what a version may cost. */
const TOO_DEAR = /funds|balance|fee/i;
/** Rejections that would meet the sender's next call as well. */
const OF_SENDER = /funds|balance|sender|account|nonce/i;

/** The gas that a call needs now. Throws if it would revert, or is too large for the node. */
export async function gasOf(signing: Signing, { to, data, value }: Call): Promise<bigint> {
  demandSize(data, signing.maxDataBytes);
  try {
    return await signing.provider.estimateGas({ from: signing.from, to, data, ...(value ? { value } : {}) });
  } catch (error) {
    const knownGas = to === null ? await signing.gasAboveCap?.(error) : undefined;
    if (knownGas !== undefined) return knownGas;
    const maxGasUnits = allowanceIn(error);
    if (maxGasUnits !== undefined) throw new Refusal("Transaction_TooMuchGas", { maxGasUnits });
    throw explainRevert(error) ?? error;
  }
}

/** Whether an error of `gasOf` is the chain's answer, and no failure of the node. */
export function isCallRefused(error: unknown): boolean {
  if (error instanceof Refusal) return error.code !== "Chain_WrongId";
  return isError(error, "CALL_EXCEPTION") && !isOutage(error);
}

/** Whether a version gives its call up. */
export function isCancellation(version: Call, call: Call): boolean {
  return version.data === "0x" && (call.data !== "0x" || version.to?.toLowerCase() !== call.to?.toLowerCase());
}

/** Offers versions, the newest first, until the node does not reject one. */
export async function offerVersions(
  versions: readonly Transaction[],
  offer: (version: Transaction) => Promise<void>,
): Promise<Reception> {
  const rejected: Rejected[] = [];
  for (const version of versions) {
    try {
      await offer(version);
      return { accepted: version, rejected };
    } catch (error) {
      const said = nodeErrorOf(error);
      if (said === undefined || isOutage(error)) throw error;
      rejected.push({ version, reason: said.reason, error });
    }
  }
  return { accepted: undefined, rejected };
}

/**
 * The version to sign next, or undefined if none would help. It outbids an accepted version, and otherwise has today's
 * fees. A call is cancelled if it is rejected and no longer possible. So is one that no version would help, if it lacks
 * gas, or is rejected and `isInTheWay`.
 */
export async function nextVersion(signing: Signing, reception: Reception, isInTheWay: boolean) {
  const { accepted, rejected } = reception;
  const newest = rejected[0]?.version ?? accepted!;
  const { fees: suggested, baseFeeWei, room } = await suggestedFees(signing.provider);
  const maxFeeWei = feeCapOf(signing, rejected);

  const gasIfPossible = async (call: Call) => {
    try {
      const gas = await gasOf(signing, call);
      return gas <= room.blockGas ? gas : undefined;
    } catch (error) {
      if (isCallRefused(error) || rejected.length === 0) return undefined;
      throw error;
    }
  };
  const versionOf = ({ to, data, value }: Call, gas: bigint, keptLimit = 0n) => {
    const fits = (limit: bigint) => gas <= limit && limit <= mostGasOf(gas, room);
    const freshLimit = gasLimitOf(gas, signing.marginPercent, room, spareGasOf(data));
    const gasLimit = fits(keptLimit) && keptLimit < freshLimit ? keptLimit : freshLimit;
    const capWei = priceCapOf({ ...signing, maxFeeWei }, gasLimit);
    const fees = accepted ? raisedFees(feesOf(accepted), suggested, capWei) : firstFees(suggested, baseFeeWei, capWei);
    if (fees === undefined) return undefined;
    // Fees change with every block, so a version counts as cheaper only from a tenth less.
    const cures = ({ version }: Rejected) =>
      isCancellation({ to, data }, version) ||
      !fits(version.gasLimit) ||
      offeredWei(version) > maxFeeWei ||
      10n * gasLimit * fees.maxFeePerGasWei < 9n * offeredWei(version);
    const { chainId, nonce } = newest;
    const call = { to, data, ...(value ? { value } : {}) };
    return rejected.every(cures) ? { type: 2, chainId, nonce, ...call, gasLimit, ...eip1559(fees) } : undefined;
  };

  // Each version is estimated again: Geth keeps a transaction that a fork made invalid, and calls it known.
  const gas = await gasIfPossible(newest);
  if (gas !== undefined) {
    const version = versionOf(newest, gas, newest.gasLimit);
    const isHopeless = accepted ? accepted.gasLimit < gas : isInTheWay && !OF_SENDER.test(rejected[0]!.reason);
    if (version !== undefined || !isHopeless) return version;
  } else if (accepted !== undefined && rejected.every(({ reason }) => TOO_DEAR.test(reason))) {
    // The call may only seem to revert, because some nodes estimate on top of their pool.
    return versionOf(newest, newest.gasLimit < room.blockGas ? newest.gasLimit : room.blockGas, newest.gasLimit);
  }
  const empty = { to: signing.from, data: "0x" };
  return versionOf(empty, (await gasIfPossible(empty)) ?? TRANSFER_GAS);
}

/** The cap that a rejection names, or 0. Geth gives it in ether and Reth in wei. Besu gives none, so half is tried. */
function capIn({ reason, version }: Rejected): bigint {
  const [, wei, ether] = /configured cap \((?:(\d+) wei|(\d{1,18}\.\d{1,18}) )/.exec(reason) ?? [];
  if (/fee cap exceeded/i.test(reason)) return offeredWei(version) / 2n;
  return wei === undefined ? parseEther(ether ?? "0") : BigInt(wei);
}

function offeredWei(version: Transaction): bigint {
  return version.gasLimit * feesOf(version).maxFeePerGasWei;
}

/** The most that a transaction may offer. A node tells its own cap only when it rejects one. */
function feeCapOf({ maxFeeWei = TRANSACTION_FEE_WEI }: FeeRules, rejected: readonly Rejected[]): bigint {
  return rejected
    .map(capIn)
    .reduce((lowestWei, capWei) => (capWei > 0n && capWei < lowestWei ? capWei : lowestWei), maxFeeWei);
}
