import { amountText, dateText, withSigns } from "../../../format.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { buyWords } from "../../../parts/tranche/buyWords.ts";

/** The words of buying, and a facility's amounts, shares and dates as they stand in them. */
export function textsOf({ facility, language, signs }: Pick<Facts, "facility" | "language" | "signs">) {
  const count = (units: bigint, digitCount = 2) => amountText(units, facility.assetDecimalCount, language, digitCount);
  const money = (assets: bigint, digitCount = 2) =>
    withSigns(`${count(assets, digitCount)} ${facility.assetSymbol}`, signs);
  const hundred = 100n * 10n ** BigInt(facility.assetDecimalCount);
  return {
    words: buyWords[language],
    coin: { unit: facility.assetSymbol, decimalCount: facility.assetDecimalCount },
    count,
    money,
    roughly: (assets: bigint) => money(assets, assets < hundred && -assets < hundred ? 2 : 0),
    date: (at: bigint | string, part?: Parameters<typeof dateText>[2]) => dateText(at, language, part),
  };
}

/** The address of a part of a facility's page. On that page it keeps the query, so that nothing is loaded again. */
export function anchorOn(address: string, id: string): string {
  return location.pathname.startsWith("/facilities/") ? `#${id}` : `/facilities/${address}#${id}`;
}
