import { getBytes, type Provider } from "ethers";

import { contractsAt, type Contracts } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { Refusal } from "./refusal.ts";
import { eventsBetween } from "./systemEvents.ts";
import { RAY } from "./units.ts";

// The tokens that facilities may use. Lots' costs, bonds, compute and power are in the settlement token, a dollar.

type Place = Pick<PublicDeployment, "addresses" | "startBlock">;

export const DOLLAR = "USD";

export interface ListedToken {
  readonly token: string;
  /** The currency by ISO 4217. */
  readonly code: string;
  readonly decimalCount: number;
}

/** Units of a listed token for one unit of a lot's cost. An older deployment takes every token for a dollar. */
export async function rateRayOf({ currencies }: Pick<Contracts, "currencies">, token: string): Promise<bigint> {
  return currencies === undefined ? RAY : (await currencies.rateOf(token)).rateRay;
}

/** A cost or a book value in another token, rounded down as by the contracts. */
export function convertedAssets(costAssets: bigint, rateRay: bigint): bigint {
  return (costAssets * rateRay) / RAY;
}

/** The letters of a currency's code on the chain. */
export function codeText(code: string): string {
  return String.fromCharCode(...getBytes(code)).replace(/[^A-Za-z]/g, "?");
}

/** The listed tokens, the settlement token first. An older deployment has only that one. */
export async function listedTokens(provider: Provider, deployment: Place): Promise<ListedToken[]> {
  const { asset, currencies } = deployment.addresses;
  if (currencies === undefined) {
    const decimals = await contractsAt(deployment.addresses, provider).classToken(asset).decimals();
    return [{ token: asset, code: DOLLAR, decimalCount: Number(decimals) }];
  }
  const blocks = [deployment.startBlock, await provider.getBlockNumber()] as const;
  const listed = new Map<string, ListedToken>();
  for (const { name, args } of await eventsBetween(provider, deployment, ["currencies"], blocks, ["CurrencyListed"]))
    if (name === "CurrencyListed")
      listed.set(args.token, { token: args.token, code: codeText(args.code), decimalCount: Number(args.decimalCount) });
  return [...listed.values()];
}

/** The listed token with this address, or the only one of this currency. "USD" is the settlement token. */
export async function tokenNamed(provider: Provider, deployment: Place, name: string): Promise<ListedToken> {
  const listed = await listedTokens(provider, deployment);
  const wanted = name.trim().toUpperCase();
  const found = listed.filter(({ token, code }) => code === wanted || token.toUpperCase() === wanted);
  if (found.length === 1 || (found.length > 1 && wanted === DOLLAR)) return found[0]!;
  const [shown, all] = [name.slice(0, 60), listed.map(({ token, code }) => `${code} ${token}`).join(", ")];
  throw new Refusal("Config_NoCurrency", {
    en: `"${shown}" names ${found.length} listed tokens. Give the address of one of these, or have the risk office list yours: ${all}.`,
    ja: `「${shown}」に該当する登録済みトークンは ${found.length} 件です。次のいずれかのアドレスを指定するか、リスク担当に登録を依頼してください: ${all}。`,
  });
}
