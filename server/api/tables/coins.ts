import { getAddress } from "ethers";
import type { FastifyRequest } from "fastify";
import type { Hex } from "../../protocol/bytes.ts";
import type { Sources } from "../../readmodel/readmodel.ts";

/** The token of the amounts in an item, and the decimals of the shares in it. */
export interface Coin {
  readonly symbol: string;
  readonly decimalCount: number;
  readonly shareDecimalCount: number;
}

export type CoinSources = Pick<Sources, "token" | "facility" | "lease" | "deployment" | "market">;

/** Where an item itself names the token of its amounts. */
interface Named {
  readonly asset?: string;
  readonly shareDecimalCount?: number;
  readonly marketId?: string;
  readonly order?: { readonly asset: string };
  readonly terms?: { readonly asset: string };
  readonly params?: { readonly loanToken: string; readonly collateralToken: string };
}

interface Tokens {
  readonly asset: string | undefined;
  /** The token of the shares, if its decimals can differ from those of `asset`. */
  readonly share?: string | undefined;
}

/**
 * Finds the token of each item in an answer: the one that the item names; else that of the market, lease or facility
 * that the request is about; else the token that the whole system settles in. Undefined if no such token answers.
 */
export function coinsOf(sources: CoinSources, request: FastifyRequest): (item: unknown) => Promise<Coin | undefined> {
  const { url = "" } = request.routeOptions;
  const params = request.params as Readonly<Record<string, string>>;
  const found = new Map<string, Promise<Coin | undefined>>();

  const ofMarket = async (id: string): Promise<Tokens> => {
    const market = await sources.market(id as Hex);
    return { asset: market?.params.loanToken, share: market?.params.collateralToken };
  };
  const ofRequest = async (): Promise<Tokens> => {
    if (url.startsWith("/v1/markets/:id/")) return await ofMarket(params["id"]!);
    if (url.startsWith("/v1/leases/:leaseId/"))
      return { asset: (await sources.lease(BigInt(params["leaseId"]!)))?.asset };
    if (url.startsWith("/v1/facilities/:address/"))
      return { asset: (await sources.facility(getAddress(params["address"]!)))?.asset };
    return { asset: sources.deployment().addresses.asset };
  };

  const coinOf = async (tokens: Promise<Tokens> | Tokens): Promise<Coin | undefined> => {
    const { asset, share } = await tokens;
    const coin = asset === undefined ? undefined : await sources.token(asset);
    const shares = share === undefined ? coin : await sources.token(share);
    return coin && shares && { ...coin, shareDecimalCount: shares.decimalCount };
  };
  const once = (name: string, tokens: () => Promise<Tokens> | Tokens): Promise<Coin | undefined> => {
    if (!found.has(name)) found.set(name, coinOf(tokens()));
    return found.get(name)!;
  };

  return (item) => {
    const { asset, shareDecimalCount, marketId, order, terms, params: market } = item as Named;
    if (asset !== undefined && shareDecimalCount !== undefined)
      return once(asset, () => ({ asset })).then((coin) => coin && { ...coin, shareDecimalCount });
    const named = asset ?? order?.asset ?? terms?.asset;
    if (named !== undefined) return once(named, () => ({ asset: named }));
    if (market !== undefined)
      return once(`${market.loanToken} ${market.collateralToken}`, () => ({
        asset: market.loanToken,
        share: market.collateralToken,
      }));
    if (marketId !== undefined) return once(marketId, () => ofMarket(marketId));
    return once("", ofRequest);
  };
}
