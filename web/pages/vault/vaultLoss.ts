import { resultsOf } from "../../../server/model/buying.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { VaultHolding } from "../../../server/schemas/exchange.ts";
import type { EquityOutcomes } from "../../../server/schemas/outcomes.ts";

export interface HeldTranche {
  readonly holding: VaultHolding;
  readonly facility: Facility | undefined;
  readonly outcomes: EquityOutcomes | undefined;
}

/**
 * The part of a vault's value that is lost if the largest lessee of each facility defaults. Each tranche counts by its
 * value, and cash loses nothing. Null if the loss or the value of any tranche is not known.
 */
export function vaultLossBps(allAssets: bigint, held: readonly HeldTranche[]): number | null {
  let weighted = 0n;
  for (const { holding, facility, outcomes } of held) {
    const assets = BigInt(holding.exitAssets);
    if (facility === undefined || !holding.isUsable) return null;
    if (assets === 0n) continue;
    const priceWad = (assets * WAD) / BigInt(holding.shares);
    const result = resultsOf(facility, facility.classes[holding.classIndex]!, outcomes, priceWad).Default;
    if (result === undefined) return null;
    weighted += assets * BigInt(result.lossBps);
  }
  return allAssets === 0n ? null : Number(weighted / allAssets);
}
