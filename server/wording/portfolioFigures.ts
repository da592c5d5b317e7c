import type { Wealth } from "../schemas/money.ts";
import { roundedParts } from "./shownAmounts.ts";

// What the portal, the commands and the tax workbook all say about an account's totals.

/** An account's wealth with parts that add up to its net value as it is shown. */
export function roundedWealth(wealth: Wealth): Wealth {
  if (wealth.classAssets === null) return wealth;
  const names = ["classAssets", "vaultAssets", "lentAssets", "claimableAssets"] as const;
  const parts = roundedParts(
    names.map((name) => wealth[name] ?? 0n).concat(-BigInt(wealth.debtAssets)),
    wealth.assetDecimalCount,
  );
  return {
    ...wealth,
    ...Object.fromEntries(names.map((name, place) => [name, String(parts[place])])),
    debtAssets: String(-parts.at(-1)!),
  };
}

/** Why the totals of a tax year differ from the cash that the account got. */
export const TAX_NOTES = {
  interest: {
    en: "Interest is net of the accrued interest that you paid to sellers, so it can be negative until the next payment date.",
    ja: "利息は購入時に支払った経過利息を差し引いた額のため、次の支払日まではマイナスになることがあります。",
  },
  claimed: {
    en: "Claimed cash is not counted again: interest and principal count on their payment date, for the holder of that day. Unclaimed income that came with a recovered account, as in the demo, is in no other total, so tell your tax adviser about it.",
    ja: "受取額は重ねて計上しません。利息と元本は、支払日にその日の保有者に計上されます。アカウントの復旧(デモの付与を含む)で引き継いだ未受取額は他の合計に含まれないため、税理士にお伝えください。",
  },
};
