import { salesCoveredBy } from "../../protocol/compute/sale.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Issued } from "./issued.ts";

type Market = NonNullable<Contracts["compute"]>;
export type Status = Awaited<ReturnType<Market["statusOf"]>>;

/** The compute market at a block. It is asked after the view is closed, so that no database connection waits for a node. */
export interface MarketNow {
  readonly market: Market;
  readonly index: Contracts["computeIndex"];
  readonly power: Contracts["power"];
  /** An older market has no stops and proofs, bonds its spot sales, and sells hours that are committed to power. */
  readonly isOlder: boolean;
  readonly nowAt: bigint;
  /** One whole token. */
  readonly oneAssets: bigint;
}

/** Says of the 256 hours from a time on whether a series cannot sell them, because its lot is committed to power. */
export async function committedFrom({ power, isOlder }: MarketNow, { terms }: Issued, fromAt: bigint) {
  const isFlexible = terms.service.flexibilityBps !== "0";
  const bits = isOlder || power === undefined ? 0n : await power.committedHours(terms.lotId, fromAt, isFlexible);
  return (hour: number) => ((bits >> BigInt(hour)) & 1n) === 1n;
}

/** The further spot sales that the bond of a series covers; undefined if they need none. */
export function sellableAssetsOf({ isOlder }: MarketNow, { terms }: Issued, status: Status): bigint | undefined {
  return isOlder ? salesCoveredBy(status.funds.bondAssets - status.lockedAssets, terms.service) : undefined;
}

export function largest(first: bigint, ...others: bigint[]): bigint {
  return others.reduce((most, value) => (value > most ? value : most), first);
}

export function smallest(first: bigint, ...others: bigint[]): bigint {
  return others.reduce((least, value) => (value < least ? value : least), first);
}
