import type { Contracts } from "../../protocol/contracts.ts";
import { exactText } from "../../audit/exactAmounts.ts";

/** A function that writes amounts of a token for people: in whole units, with every digit and the symbol. */
export async function moneyTextOf(contracts: Contracts, asset: string): Promise<(assets: bigint) => string> {
  const token = contracts.classToken(asset);
  const [symbol, decimalCount] = await Promise.all([token.symbol(), token.decimals()]);
  return (assets) => `${exactText(assets, Number(decimalCount))} ${symbol}`;
}
