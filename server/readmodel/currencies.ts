import { eventSql } from "../chain/eventFields.ts";
import type { View } from "../chain/events.ts";
import type { Currency } from "../schemas/money.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { DOLLAR, codeText, indexSourceOf, type ListedToken } from "../protocol/currencies.ts";
import { RAY } from "../protocol/units.ts";
import type { TokenFacts } from "./tokens.ts";

type Listed = Pick<ListedToken, "token" | "code">;

/** The settlement token, and then the other listed tokens in the order of their listing. */
export async function listedIn({ db, head }: View, asset: string): Promise<Listed[]> {
  const listed = eventSql("currencies", "CurrencyListed", "e");
  const { rows } = await db.query<Listed>(
    `select ${listed.text("token")} token, ${listed.text("code")} code from events e
     where ${listed.is} and ${listed.text("token")} <> $1 and e.block <= $2 group by 1, 2 order by min(e.block), 1`,
    [asset, head.number],
  );
  return [{ token: asset, code: DOLLAR }, ...rows.map(({ token, code }) => ({ token, code: codeText(code) }))];
}

/** A listed token with its present rate. A dollar's rate is never stale, and it has no base rate of its own. */
export async function currencyOf(contracts: Contracts, listed: Listed, facts: TokenFacts): Promise<Currency> {
  const [rate, indexSource] = await Promise.all([
    contracts.currencies?.rateOf(listed.token),
    indexSourceOf(contracts, listed),
  ]);
  return {
    asset: listed.token,
    code: listed.code,
    assetSymbol: facts.symbol,
    assetDecimalCount: facts.decimalCount,
    rateRay: String(rate?.rateRay ?? RAY),
    freshUntilAt: rate?.isForeign === true ? String(rate.freshUntilAt) : null,
    baseRateBps: rate?.isForeign === true ? Number(rate.baseRateBps) : null,
    indexSource,
  };
}
