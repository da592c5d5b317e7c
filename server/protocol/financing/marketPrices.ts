import { isError } from "ethers";

import { explainRevert, type Contracts } from "../contracts.ts";
import { FACILITY_STATES } from "../deal.ts";
import { WAD } from "../units.ts";

// What the price source of a lending market says about its shares. Prices have a market's scale.

export interface MarketPrices {
  /** The price that limits loans; null if there is no usable one. */
  readonly price: bigint | null;
  /** The value of a share: its exit price, and 0 after the facility's close. Null if it is not known. */
  readonly sharePrice: bigint | null;
  /** The account whose blocklisting is the cause of the missing prices. */
  readonly blocklistedAccount: string | undefined;
}

export async function readMarketPrices(contracts: Contracts, oracle: string): Promise<MarketPrices> {
  const source = contracts.classPrice(oracle);
  const [answer, address, classIndex] = await Promise.all([
    askSource(source.price()),
    askSource(source.facility()),
    askSource(source.classIndex()),
  ]);
  const price = answer === 0n ? null : answer;
  const blocklistedAccount = answer === null ? await findBlocklisting(contracts, oracle) : undefined;
  if (address === null || classIndex === null) return { price, sharePrice: price, blocklistedAccount };
  const [state, exitWad] = await Promise.all([
    askSource(contracts.facility(address).state()),
    // The price of an older market is the exit price.
    contracts.released === undefined ? askSource(contracts.valuation.exitPriceWad(address, classIndex)) : undefined,
  ]);
  if (FACILITY_STATES[Number(state)] === "Closed") return { price, sharePrice: 0n, blocklistedAccount };
  if (exitWad === undefined) return { price, sharePrice: price, blocklistedAccount };
  // The appraisal ignores a blocklisting. A share has the decimals of its facility's token.
  const isKnown = exitWad !== null && blocklistedAccount === undefined;
  return { price, sharePrice: isKnown ? exitWad * WAD : null, blocklistedAccount };
}

/** The account whose blocklisting leaves a price source without a price; undefined if that is not so. */
export async function findBlocklisting({ classPrice }: Contracts, oracle: string): Promise<string | undefined> {
  try {
    await classPrice(oracle).price();
    return undefined;
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION") && !isError(error, "BAD_DATA")) throw error;
    const refusal = explainRevert(error);
    return refusal?.code === "ClassPrice_Blocklisted" ? String(refusal.facts["account"]) : undefined;
  }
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
