import { EPOCH_SEC } from "../units.ts";

// The amounts of docs/rules/power.md that are known before an event.

const MWH_WH = 1_000_000n;
/** Energy is typed and shown in kWh, which is Wh with three decimals. */
export const KWH_DECIMAL_COUNT = 3;

/** What a lot earns for an amount of energy, rounded down. */
export function earnedAssets(energyWh: bigint, mwhPriceAssets: bigint): bigint {
  return (energyWh * mwhPriceAssets) / MWH_WH;
}

/** What a payer puts into escrow for an amount of energy, rounded up. */
export function escrowAssets(energyWh: bigint, mwhPriceAssets: bigint): bigint {
  return (energyWh * mwhPriceAssets + MWH_WH - 1n) / MWH_WH;
}

/** The most that a lot can offer: what is still wanted, and three times its design power over the event. */
export function mostOfferedWh(
  lot: { readonly gpuCount: bigint | number; readonly tdpW: bigint | number },
  event: { readonly fromAt: string; readonly untilAt: string; readonly openWh: string },
): bigint {
  const hourCount = (BigInt(event.untilAt) - BigInt(event.fromAt)) / EPOCH_SEC;
  const lotWh = 3n * BigInt(lot.gpuCount) * BigInt(lot.tdpW) * hourCount;
  return lotWh < BigInt(event.openWh) ? lotWh : BigInt(event.openWh);
}
