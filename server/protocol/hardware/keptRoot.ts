import type { Hex } from "../bytes.ts";
import { DAY_SEC } from "../units.ts";

// A swap voids level 1 of a lot, because nobody has seen the new boards. The boards that stay were seen, so their readings
// count until an auditor has had time to come (docs/rules/telemetry.md §3). Oracles and audits both follow this file.

/** How long after a swap the boards that stayed still count. */
export const KEPT_SEC = 14n * DAY_SEC;

/** The identity root that was attested last, while the leaves that it shares with the lot's root still count. */
export interface KeptRoot {
  readonly identityRoot: Hex;
  readonly untilAt: bigint;
}

/**
 * What is kept when the devices of a lot are swapped at a time. `attestedUntilAt` is the end of its newest level 1. A
 * further swap before the next attestation prolongs nothing, and a frozen lot keeps nothing.
 */
export function keptAfterSwap(
  lot: { readonly identityRoot: Hex; readonly isFrozen: boolean; readonly kept?: KeptRoot | undefined },
  attestedUntilAt: bigint | undefined,
  at: bigint,
): KeptRoot | undefined {
  if (lot.isFrozen) return undefined;
  if (attestedUntilAt === undefined || attestedUntilAt <= at) return lot.kept;
  const latestAt = at + KEPT_SEC;
  return { identityRoot: lot.identityRoot, untilAt: attestedUntilAt < latestAt ? attestedUntilAt : latestAt };
}

/** A leaf of an identity tree, without its index. */
export interface BoardLeaf {
  readonly deviceId: Hex;
  readonly keyHash: Hex;
}

/** Whether a board stayed: the same board in the same host, at the index at which both leaves are. */
export function isSameLeaf(leaf: BoardLeaf | undefined, former: BoardLeaf | undefined): boolean {
  return leaf !== undefined && leaf.deviceId === former?.deviceId && leaf.keyHash === former.keyHash;
}
