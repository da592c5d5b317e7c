import { max } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { DAY_SEC, epochEndAt } from "../../protocol/units.ts";

// Take-or-pay rent is stalled if a period is not invoiced 15 days after its end, and up to 0.9.0 so is hourly rent. A
// facility then counts the lease's whole escrow as cover against its defaults (docs/rules/deal.md).

/** How long before a declaration of the oracles' silence people are warned. */
export const SILENCE_WARNING_SEC = 7n * DAY_SEC;

/** The pledged lots of a facility whose rent is stalled, with the escrow that counts. Older leases know none. */
export async function stalledRentOf({ leases }: Contracts, facility: string, lotIds: readonly bigint[]) {
  const lots = await Promise.all(
    lotIds.map(async (lotId) => ({ lotId, assets: await answerOr(leases.stalledAssets(lotId, facility), 0n) })),
  );
  return lots.filter(({ assets }) => assets > 0n);
}

/** From when silence can be declared, unless the oracles file first. Undefined in a halt, and on older contracts. */
export async function silentFromAtOf({ telemetry }: Contracts): Promise<bigint | undefined> {
  const silenceSec = await answerOr(telemetry.SILENCE_SEC(), undefined);
  if (silenceSec === undefined || (await telemetry.haltedFromEpoch()) !== 0n) return undefined;
  const [lastEpoch, resolvedAt, maxDelaySec] = await Promise.all([
    telemetry.lastEpoch(),
    telemetry.resolvedAt(),
    telemetry.maxDelaySec(),
  ]);
  return max(epochEndAt(lastEpoch), resolvedAt) + maxDelaySec + silenceSec;
}
