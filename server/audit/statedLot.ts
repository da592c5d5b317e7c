import { canonicalDeviceName } from "../protocol/telemetry/identity.ts";
import { MAX_LOT_DEVICES, type NamedDevice } from "../protocol/telemetry/identityTree.ts";

// A lot's count of GPUs and its first day of service are its operator's word, and no contract bounds either of them.
// These rules say when they cannot be true.

/** The GPUs of a list. One that is listed twice counts once. */
export function countListedGpus(boards: readonly NamedDevice[]): number {
  return new Set(boards.map(({ name }) => canonicalDeviceName(name))).size;
}

/** Whether a registered count differs from the lot's list. Without the list, only one that no list can have does. */
export function isWrongCount(gpuCount: bigint, listedCount: number | undefined): boolean {
  return listedCount === undefined ? gpuCount > MAX_LOT_DEVICES : gpuCount !== BigInt(listedCount);
}

/** Whether a first day of service has not come, neither by the chain's clock nor by this machine's. */
export function isFutureDay(commissionedAt: bigint, chainAt: bigint): boolean {
  return commissionedAt > chainAt && commissionedAt > Date.now() / 1000;
}
