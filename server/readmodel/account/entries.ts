import type { UnknownCost } from "../../model/basis.ts";
import { sum } from "../../protocol/bigints.ts";
import type { HistoryRow } from "../../schemas/accountHistory.ts";
import type { Flow } from "../../schemas/money.ts";
import type { TokenFacts } from "../tokens.ts";
import type { Ledger } from "./flows.ts";

// One form for everything that an account did with its money: in classes, in the vault and in lending markets.

/** An event of an account. Amounts are positive to the account and negative from it. */
export interface Entry extends UnknownCost {
  /** Block, position in the block, and part. */
  readonly key: string;
  readonly at: bigint;
  readonly transactionHash: string;
  readonly product: HistoryRow["product"];
  readonly kind: HistoryRow["kind"];
  /** The settlement token. */
  readonly asset: string;
  readonly coin: TokenFacts;
  /** The class or the vault; for a market, its collateral. */
  readonly token: TokenFacts;
  /** The address of the class or the vault; null for a market. */
  readonly shareToken: string | null;
  readonly shares: bigint;
  /** Of a class, the change of its outstanding principal; of the vault, the shares. */
  readonly quantityUnits: bigint;
  /** Money that was paid or received, and money that was set aside to be claimed or is held for a borrower. */
  readonly assets: bigint;
  readonly accruedAssets: bigint;
  /** The interest in that money. */
  readonly incomeAssets: bigint;
  readonly feeAssets: bigint;
  readonly basisAssets: bigint;
  readonly gainAssets: bigint;
  readonly counterparty: string | null;
}

/** The figures of an entry that has none but those that it names. */
export const NO_FIGURES = {
  shares: 0n,
  quantityUnits: 0n,
  assets: 0n,
  accruedAssets: 0n,
  incomeAssets: 0n,
  feeAssets: 0n,
  basisAssets: 0n,
  gainAssets: 0n,
  counterparty: null,
} as const;

/** The flows of a class as entries. */
export function classEntries({ flows, carried, asset, principals }: Ledger): Entry[] {
  return [...flows, ...carried].map((flow: Flow) => ({
    key: flow.key,
    at: BigInt(flow.at),
    transactionHash: flow.transactionHash,
    product: "Class",
    kind: carried.includes(flow) ? "Carried" : flow.kind,
    asset: flow.asset,
    coin: asset,
    token: { symbol: flow.symbol, decimalCount: asset.decimalCount },
    shareToken: flow.token,
    shares: BigInt(flow.shares),
    quantityUnits: principals.get(flow.key) ?? 0n,
    assets: BigInt(flow.assets),
    accruedAssets: BigInt(flow.accruedAssets),
    incomeAssets: BigInt(flow.incomeAssets),
    feeAssets: BigInt(flow.feeAssets),
    basisAssets: BigInt(flow.basisAssets),
    gainAssets: BigInt(flow.gainAssets),
    counterparty: flow.counterparty,
    ...(flow.unknownCostShares !== undefined && { unknownCostShares: BigInt(flow.unknownCostShares) }),
    ...(flow.uncertainGainAssets !== undefined && { uncertainGainAssets: BigInt(flow.uncertainGainAssets) }),
  }));
}

/** What is unknown about a position: the cost of shares that it has, and the gains of its `parts`. */
export function unknownCostFields(
  unknownShares: bigint,
  parts: readonly { readonly uncertainGainAssets?: bigint | string }[],
): Pick<Flow, keyof UnknownCost> {
  const gains = parts.flatMap(({ uncertainGainAssets }) => uncertainGainAssets ?? []).map(BigInt);
  return {
    ...(unknownShares > 0n && { unknownCostShares: String(unknownShares) }),
    ...(gains.length > 0 && { uncertainGainAssets: String(sum(gains)) }),
  };
}

/** Compares two keys (`block-log-part`) by their place on the chain. */
export function comparePlaces(a: string, b: string): number {
  const [one, other] = [a.split("-").map(Number), b.split("-").map(Number)];
  const place = one.findIndex((part, at) => part !== other[at]);
  return place === -1 ? 0 : one[place]! - other[place]!;
}

/** The calendar year of a time, in UTC. */
export function yearOf(at: bigint | string): number {
  return new Date(Number(at) * 1000).getUTCFullYear();
}
