import { Amount } from "../../components/Amount.tsx";
import { useMoney, type MoneyUnit } from "../../components/Money.tsx";
import type { Wealth } from "../../../server/schemas/money.ts";
import { splitAmount } from "../../format.ts";
import { useWords } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import { portfolioWords } from "./portfolioWords.ts";

// The page names a token once, above its figures, so the amounts go without its symbol.

export function toMoneyUnit(of: Pick<Wealth, "assetSymbol" | "assetDecimalCount">): MoneyUnit {
  return { unit: of.assetSymbol, decimalCount: of.assetDecimalCount };
}

/** An estimate has no cents, unless it is below a hundred tokens. */
function countDigits(assets: bigint, decimalCount: number, isEstimate: boolean): number | undefined {
  return isEstimate && (assets < 0n ? -assets : assets) >= 100n * 10n ** BigInt(decimalCount) ? 0 : undefined;
}

/** An amount in the token of this part of the page. Null is an amount that is not known. */
export function Bare({ assets, isEstimate = false }: { assets: bigint | string | null; isEstimate?: boolean }) {
  const { unknown } = useWords(portfolioWords);
  const coin = useMoney();
  if (assets === null) return unknown;
  const digitCount = countDigits(BigInt(assets), coin.decimalCount, isEstimate);
  return <Amount assets={assets} {...coin} {...(digitCount !== undefined && { digitCount })} isBare />;
}

/** Writes such amounts for a sentence. */
export function useBareText(): (assets: bigint | string, isEstimate?: boolean) => string {
  const [coin, signs] = [useMoney(), useSigns()];
  return (assets, isEstimate = false) =>
    splitAmount(assets, coin, signs, countDigits(BigInt(assets), coin.decimalCount, isEstimate))[0];
}
