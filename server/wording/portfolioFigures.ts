import type { Wealth } from "../schemas/money.ts";
import { shownSum } from "./shownAmounts.ts";

// What the portal, the commands and the tax workbook all say about an account's totals.

/** An account's wealth with the net value that its shown parts add up to. */
export function roundedWealth(wealth: Wealth): Wealth {
  const { classAssets, vaultAssets, lentAssets, claimableAssets, debtAssets } = wealth;
  if (classAssets === null) return wealth;
  const parts = [classAssets, vaultAssets, lentAssets, claimableAssets, -BigInt(debtAssets)];
  return { ...wealth, netAssets: String(shownSum(parts, wealth.assetDecimalCount)) };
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
