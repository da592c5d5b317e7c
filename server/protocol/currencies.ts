import { ZeroAddress, getAddress, getBytes, isAddress, type Provider } from "ethers";

import { contractsAt, type Contracts } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { Refusal } from "./refusal.ts";
import { allEvents } from "./systemEvents.ts";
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

/** How a token is listed; undefined if it is not. An older deployment has only its settlement token. */
export async function listingOf(
  contracts: Contracts,
  { addresses }: Place,
  address: string,
): Promise<ListedToken | undefined> {
  const token = getAddress(address);
  if (token === getAddress(addresses.asset))
    return { token, code: DOLLAR, decimalCount: Number(await contracts.classToken(token).decimals()) };
  const currency = await contracts.currencies?.currencyOf(token);
  if (currency === undefined || currency.decimalCount === 0n) return undefined;
  return { token, code: codeText(currency.code), decimalCount: Number(currency.decimalCount) };
}

/** The listed tokens, the settlement token first. It reads the events since the deployment. */
export async function listedTokens(provider: Provider, deployment: Place): Promise<ListedToken[]> {
  const { addresses } = deployment;
  if (addresses.currencies === undefined)
    return [(await listingOf(contractsAt(addresses, provider), deployment, addresses.asset))!];
  const listed = new Map<string, ListedToken>();
  for (const { name, args } of await allEvents(provider, deployment, "currencies", ["CurrencyListed"]))
    if (name === "CurrencyListed")
      listed.set(args.token, { token: args.token, code: codeText(args.code), decimalCount: Number(args.decimalCount) });
  return [...listed.values()];
}

/** The listed token with this address, or the only one of this currency. "USD" is the settlement token. */
export async function tokenNamed(provider: Provider, deployment: Place, name: string): Promise<ListedToken> {
  const wanted = name.trim().toUpperCase();
  const address = wanted === DOLLAR ? deployment.addresses.asset : name.trim();
  const known =
    isAddress(address) && (await listingOf(contractsAt(deployment.addresses, provider), deployment, address));
  if (known) return known;
  const listed = await listedTokens(provider, deployment);
  const found = listed.filter(({ code }) => code === wanted);
  if (found.length === 1) return found[0]!;
  const [shown, all] = [name.slice(0, 60), listed.map(({ token, code }) => `${code} ${token}`).join(", ")];
  throw new Refusal("Config_NoCurrency", {
    en: `"${shown}" names ${found.length} listed tokens. Give the address of one of these, or have the risk manager list yours: ${all}.`,
    ja: `「${shown}」に該当する登録済みトークンは${found.length}件です。次のいずれかのアドレスを指定するか、リスク担当に登録を依頼してください：${all}。`,
  });
}

/** The index that an index-linked lease in a token names; null until the keeper has converted it. */
export async function indexSourceOf(
  { currencies, computeIndex }: Contracts,
  { token, code }: Pick<ListedToken, "token" | "code">,
): Promise<string | null> {
  const inDollars = await computeIndex.getAddress();
  const source = code === DOLLAR ? inDollars : await currencies!.convertedIndexOf(inDollars, token);
  return source === ZeroAddress ? null : source;
}

export type Vault = NonNullable<Contracts["vault"]>;

/** An income vault, and the token that it holds. */
export interface VaultPlace {
  readonly code: string;
  readonly address: string;
  readonly asset: string;
}

type Vaults = Pick<PublicDeployment, "addresses" | "vaults">;

/** The vaults of an older deployment, the dollar's first. A new deployment has none. */
export function vaultsOf({ addresses, vaults = [] }: Vaults): VaultPlace[] {
  if (addresses.vault === undefined) return [];
  return [{ code: DOLLAR, address: addresses.vault, asset: addresses.asset }, ...vaults];
}

/** An older system's contracts, with this vault in the place of the dollar's. */
export function withVault(
  contracts: Contracts,
  { code, address }: Omit<VaultPlace, "asset">,
): Contracts & { readonly vault: Vault } {
  return { ...contracts, vault: code === DOLLAR ? contracts.vault! : (contracts.vault!.attach(address) as Vault) };
}
