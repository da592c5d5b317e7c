import { BPS, DAY_SEC, HOUR_SEC } from "../protocol/units.ts";

// The steps of a batch of redemptions in the vault, by docs/rules/capital.md.

/** How long a request waits at least (contracts/vault/Redemptions.sol). */
export const BATCH_OPEN_SEC = HOUR_SEC;
/** A batch takes at most one step in this time. */
export const BATCH_STEP_SEC = DAY_SEC;
const STEP_BPS = 100n;

/** The vault's exit value, and the least at which its oldest batch is filled after `stepCount` steps. */
export interface FillLimit {
  readonly exitAssets: bigint;
  readonly leastAssets: bigint;
  readonly maxDiscountBps: bigint;
  readonly stepCount: bigint;
}

/** The steps that a batch needs in all before it is filled, if neither exit nor entry moves. */
export function neededStepCount({ exitAssets, leastAssets, maxDiscountBps, stepCount }: FillLimit): bigint {
  if (leastAssets === 0n) return 0n;
  // The entry value without call premiums, which the vault does not return by itself.
  const entryAssets = (leastAssets * BPS) / (BPS - maxDiscountBps - stepCount * STEP_BPS);
  const lackingBps = BPS - maxDiscountBps - (exitAssets * BPS) / entryAssets;
  return lackingBps > 0n ? (lackingBps + STEP_BPS - 1n) / STEP_BPS : 0n;
}
