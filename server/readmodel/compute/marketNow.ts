import type { Contracts } from "../../protocol/contracts.ts";

type Market = NonNullable<Contracts["compute"]>;
export type Status = Awaited<ReturnType<Market["statusOf"]>>;

/** The compute market at a block. It is asked after the view is closed, so that no database connection waits for a node. */
export interface MarketNow {
  readonly market: Market;
  readonly index: Contracts["computeIndex"];
  readonly nowAt: bigint;
  /** One whole token. */
  readonly oneAssets: bigint;
}

export function largest(first: bigint, ...others: bigint[]): bigint {
  return others.reduce((most, value) => (value > most ? value : most), first);
}

export function smallest(first: bigint, ...others: bigint[]): bigint {
  return others.reduce((least, value) => (value < least ? value : least), first);
}
