// The ids of the compute market's rights, as contracts/compute/rights.sol lays them out.

/** A right to GPUs for some hours of a series. Hours count from the start of the series' window. */
export interface Right {
  /** The first 160 bits of the hash of the series' terms. */
  readonly seriesKey: bigint;
  readonly fromIndex: bigint;
  readonly untilIndex: bigint;
  /** What was paid for a GPU-hour; 0 stands for the clearing price of the series' auction. */
  readonly priceAssets: bigint;
}

export function rightOf(rightId: bigint): Right {
  return {
    seriesKey: rightId >> 96n,
    fromIndex: BigInt.asUintN(12, rightId >> 84n),
    untilIndex: BigInt.asUintN(12, rightId >> 72n),
    priceAssets: BigInt.asUintN(72, rightId),
  };
}

export function rightIdOf({ seriesKey, fromIndex, untilIndex, priceAssets }: Right): bigint {
  return (seriesKey << 96n) | (fromIndex << 84n) | (untilIndex << 72n) | priceAssets;
}
