import { demand } from "../refusal.ts";
import type { Lot } from "../telemetry/lot.ts";
import type { Reading } from "../telemetry/reading.ts";
import { MAX_WORK_UNITS, energyBoundMJ } from "../telemetry/rules.ts";
import { E4, EPOCH_SEC, MILLI, U64_MAX } from "../units.ts";
import { GROUP_ORDER, addCommitments, blindingOf, commitToSums } from "./commitment.ts";
import { opened } from "./seal.ts";
import { itE4MJOf, lotSumsOf, type SealedTotals } from "./sums.ts";

// The totals of a lot's sealed readings: oracles compute them with the keys, and anyone checks them without.

/** The sealed ones among the readings, by lot. */
export function sealedByLot(readings: readonly { readonly reading: Reading }[]): Map<bigint, Reading[]> {
  const sealed = readings.map(({ reading }) => reading).filter(({ seal }) => seal !== undefined);
  return Map.groupBy(sealed, ({ lotId }) => lotId);
}

/** The totals of each lot that has sealed readings. All of these must have their keys. */
export function totalsByLot(
  lots: readonly Lot[],
  readings: readonly { readonly reading: Reading }[],
): Map<bigint, SealedTotals> {
  const byLot = sealedByLot(readings);
  const sealedLots = lots.filter(({ lotId }) => byLot.has(lotId));
  return new Map(sealedLots.map((lot) => [lot.lotId, totalsOf(lot, byLot.get(lot.lotId)!)]));
}

/** The totals of a lot's sealed readings, which must have their keys. */
export function totalsOf(lot: Lot, sealed: readonly Reading[]): SealedTotals {
  const sums = lotSumsOf(lot, sealed.map(opened));
  return { ...sums, blinding: sealed.reduce((sum, { seal }) => sum + blindingOf(seal!.key!), 0n) % GROUP_ORDER };
}

/**
 * Refuses totals that the boards of a lot's sealed readings cannot have reached, or that are not the sums to which
 * these readings commit. It needs no key.
 */
export function checkTotals(lot: Lot, sealed: readonly Reading[], totals: SealedTotals): void {
  const { lotId } = lot;
  const devices = sealed.flatMap((reading) => reading.devices);
  const availableSec = devices.reduce((sum, device) => sum + device.availableSec, 0n);
  const boundMJ = energyBoundMJ(lot.tdpW, BigInt(devices.length), EPOCH_SEC);
  const within = (name: string, value: bigint, least: bigint, most: bigint) =>
    demand(least <= value && value <= most, "Seal_TotalOutOfBounds", { lotId, name, value, least, most });
  within("allocatedSec", totals.allocatedSec, 0n, availableSec);
  within("smActiveMilliSec", totals.smActiveMilliSec, 0n, availableSec * MILLI);
  within("gpuMJ", totals.gpuMJ, 0n, boundMJ);
  within("unmeteredGpuMJ", totals.unmeteredGpuMJ, 0n, totals.gpuMJ);
  within("meteredItMJ", totals.meteredItMJ, totals.gpuMJ - totals.unmeteredGpuMJ, BigInt(sealed.length) * U64_MAX);
  within("workUnits", totals.workUnits, 0n, BigInt(devices.length) * MAX_WORK_UNITS);
  within("itE4MJ", itE4MJOf(totals, lot), totals.gpuMJ * E4, boundMJ * E4);
  within("blinding", totals.blinding, 0n, GROUP_ORDER - 1n);
  const sum = addCommitments(sealed.map(({ seal }) => seal!.commitment));
  demand(sum === commitToSums(totals), "Seal_WrongSum", { lotId, readingCount: sealed.length });
}
