import { isError } from "ethers";

import type { Contracts } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { WAD } from "../../protocol/units.ts";
import { readTokenStatus, type TokenReader } from "../stablecoin/tokenStatus.ts";

// What the price source of a lending market says about its shares. Prices have a market's scale.

export interface MarketPrices {
  /** The price that limits loans; null if there is no usable one. */
  readonly price: bigint | null;
  /** The value of a share: its exit price, and 0 after the facility's close. Null if it is not known. */
  readonly sharePrice: bigint | null;
  /** The facility or the leases, if there is no price and the token blocklists it. */
  readonly blocklistedAccount: string | undefined;
  readonly isEnforced: boolean;
}

export async function readMarketPrices(
  contracts: Contracts,
  { oracle, loanToken }: { readonly oracle: string; readonly loanToken: string },
): Promise<MarketPrices> {
  const source = contracts.classPrice(oracle);
  const [answer, address, classIndex] = await Promise.all([
    askSource(source.price()),
    askSource(source.facility()),
    askSource(source.classIndex()),
  ]);
  const price = answer === 0n ? null : answer;
  if (address === null || classIndex === null)
    return { price, sharePrice: price, blocklistedAccount: undefined, isEnforced: false };
  const [blocklistedAccount, state, exitWad] = await Promise.all([
    price === null ? findBlocklisting(contracts, loanToken, address) : undefined,
    askSource(contracts.facility(address).state()),
    // The price of an older market is the exit price.
    contracts.released === undefined ? askSource(contracts.valuation.exitPriceWad(address, classIndex)) : undefined,
  ]);
  const known = { price, blocklistedAccount, isEnforced: FACILITY_STATES[Number(state)] === "Enforcement" };
  if (FACILITY_STATES[Number(state)] === "Closed") return { ...known, sharePrice: 0n };
  if (exitWad === undefined) return { ...known, sharePrice: price };
  // The appraisal ignores a blocklisting. A share has the decimals of its facility's token.
  const isKnown = exitWad !== null && blocklistedAccount === undefined;
  return { ...known, sharePrice: isKnown ? exitWad * WAD : null };
}

/** The facility or the leases, if the token blocklists it. A price source asks that only while its facility performs. */
async function findBlocklisting({ leases }: Contracts, token: string, facility: string): Promise<string | undefined> {
  // The read model's contracts are bound to a block, and have no provider.
  const reader: TokenReader = { call: (call) => leases.runner!.call!(call) };
  const { blocklisted } = await readTokenStatus(reader, token, [facility, await leases.getAddress()]);
  return blocklisted?.[0];
}

/** An answer, or null if the call reverts. Anyone could open an older market with any source, which may answer nonsense. */
async function askSource<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await asked;
  } catch (error) {
    if (isError(error, "CALL_EXCEPTION") || isError(error, "BAD_DATA")) return null;
    throw error;
  }
}
