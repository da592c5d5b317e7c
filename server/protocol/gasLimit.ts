import { id } from "ethers";

import { untilGiven } from "./blocks.ts";
import { nodeErrorOf } from "./nodeError.ts";
import { Refusal } from "./refusal.ts";

/** The highest gas limit that a transaction may have. Nodes refuse a higher one, whatever is used (EIP-7825). */
export const TRANSACTION_GAS = 16_777_216n;

/** The size of the largest signed transaction that the pools of nodes take. They estimate larger ones all the same. */
export const TRANSACTION_BYTES = 131_072;

/** The most data of a call. The signature, the receiver, the fees and the other fields need less than the rest. */
export const CALL_DATA_BYTES = TRANSACTION_BYTES - 150;

/** The most that a transaction may offer for all its gas: one ether, the default of Geth's `--rpc.txfeecap`. */
export const TRANSACTION_FEE_WEI = 10n ** 18n;

/** The most gas that a node gives to an estimate or a trial: the default of Geth's `--rpc.gascap`. */
export const TRIAL_GAS = 50_000_000n;
/** The gas of a transfer of the chain's coins to a key. */
export const TRANSFER_GAS = 21_000n;

/** The least margin. It pays for two unforeseen slots of storage, which cost about 110,000 each under Amsterdam. */
const LEAST_MARGIN_GAS = 250_000n;

/** The parties of a lease choose its index, and that contract can cost more in a block than it did in the estimate. */
export const INDEX_SPARE_GAS = 400_000n;

const SETTLE_SELECTOR = id("settle(uint64,uint32)").slice(0, 10);

/** The gas that a call gets beyond the usual margin. Unused gas costs nothing, so the invoice of any lease gets it. */
export function spareGasOf(data?: string | null): bigint {
  return data?.startsWith(SETTLE_SELECTOR) === true ? INDEX_SPARE_GAS : 0n;
}

/** The gas that a chain has for a transaction. */
export interface Room {
  readonly blockGas: bigint;
  /** Whether a gas limit may be above `TRANSACTION_GAS`. Since Amsterdam, the excess pays for new state (EIP-8037). */
  readonly isCapLifted: boolean;
}

interface ChainNode {
  send(method: string, params: unknown[]): Promise<unknown>;
}

/** Whether a provider of ethers takes JSON-RPC requests. */
export function isChainNode(provider: object | null | undefined): provider is ChainNode {
  return "send" in (provider ?? {});
}

/** What the newest block says about the next transaction. Only the headers of Amsterdam and later have an access list. */
export async function newestBlock(node: ChainNode): Promise<{ room: Room; baseFeeWei: bigint }> {
  const header = (await untilGiven(() => node.send("eth_getBlockByNumber", ["latest", false]))) as {
    gasLimit: string;
    baseFeePerGas?: string | null;
    blockAccessListHash?: string | null;
  };
  const room = { blockGas: BigInt(header.gasLimit), isCapLifted: typeof header.blockAccessListHash === "string" };
  return { room, baseFeeWei: BigInt(header.baseFeePerGas ?? 0) };
}

/** The highest gas limit that is known to be valid. An estimate above the cap shows that the chain allows more. */
export function mostGasOf(estimateGas: bigint, room?: Room): bigint {
  const isAboveCap = estimateGas > TRANSACTION_GAS;
  if (room === undefined) return isAboveCap ? estimateGas : TRANSACTION_GAS;
  return isAboveCap || room.isCapLifted || room.blockGas < TRANSACTION_GAS ? room.blockGas : TRANSACTION_GAS;
}

/**
 * The gas limit of a transaction: its estimate and a margin, because the estimate is for an earlier block. The margin
 * ends at the highest valid limit. Refuses an estimate that no block holds.
 */
export function gasLimitOf(estimateGas: bigint, marginPercent = 20n, room?: Room, spareGas = 0n): bigint {
  const maxGasUnits = mostGasOf(estimateGas, room);
  if (estimateGas > maxGasUnits) throw new Refusal("Transaction_TooMuchGas", { maxGasUnits });
  const marginGas = (estimateGas * marginPercent) / 100n;
  const wantedGas = estimateGas + spareGas + (marginGas > LEAST_MARGIN_GAS ? marginGas : LEAST_MARGIN_GAS);
  return wantedGas < maxGasUnits ? wantedGas : maxGasUnits;
}

/** The gas limit for the estimate of a call with this data, on the chain of this provider. */
export async function gasLimitOn(
  provider: object | null | undefined,
  estimateGas: bigint,
  data?: string | null,
): Promise<bigint> {
  const room = isChainNode(provider) ? (await newestBlock(provider)).room : undefined;
  return gasLimitOf(estimateGas, undefined, room, spareGasOf(data));
}

/** Refuses the data of a call that the pools of nodes would not take. */
export function demandSize(data: string, maxByteCount = CALL_DATA_BYTES): void {
  const byteCount = data.length / 2 - 1;
  if (byteCount > maxByteCount) throw new Refusal("Transaction_TooLarge", { byteCount, maxByteCount });
}

/** The gas at which a node gave an estimate up, if its error says so. */
export function allowanceIn(error: unknown): bigint | undefined {
  const [, gas] = /exceeds allowance \((\d+)\)/.exec(nodeErrorOf(error)?.reason ?? "") ?? [];
  return gas === undefined ? undefined : BigInt(gas);
}
