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

/**
 * The gas limit of a transaction: its estimate and a margin, because the estimate is for an earlier block. The margin
 * ends at the cap. An estimate above the cap comes from a chain without one, and is asked for as it is.
 */
export function gasLimitOf(estimateGas: bigint, marginPercent = 20n): bigint {
  const wantedGas = estimateGas + (estimateGas * marginPercent) / 100n;
  if (wantedGas <= TRANSACTION_GAS) return wantedGas;
  return estimateGas > TRANSACTION_GAS ? estimateGas : TRANSACTION_GAS;
}
