import type { TaxYear } from "../schemas/money.ts";

// What the portal, the commands and the tax workbook all say about an account's totals.

/** The names of the net value and of its parts. */
export const NET_VALUE_WORDS = {
  en: {
    net: "Net value",
    tranches: "Tranches",
    vault: "Income vault",
    lent: "Lent",
    held: "Held money of loans",
    claimable: "Ready to claim",
    cash: "Cash in the wallet",
    marketDebt: "Debt to markets",
    facilityDebt: "Debt to facilities",
    notCounted:
      "Net value does not count hardware, performance and lease deposits, GPU-hours, or rent, fees and draws that you have not withdrawn.",
  },
  ja: {
    net: "純資産",
    tranches: "トランシェ",
    vault: "インカム・ボールト",
    lent: "貸出額",
    held: "留保中の借入金",
    claimable: "受取可能額",
    cash: "ウォレット内の現金",
    marketDebt: "市場からの借入",
    facilityDebt: "案件からの借入",
    notCounted:
      "純資産には、ハードウェア、履行保証金、リース保証金、GPU時間、および未引出の賃料・手数料・融資実行金を含みません。",
  },
};

type TaxTotal = TaxYear["totals"][number];

const TAX_SUMS = [
  ["interestAssets", "Interest of tranches", "トランシェの利息"],
  ["principalAssets", "Principal repaid", "元本の償還"],
  ["proceedsAssets", "Proceeds of shares sold", "売却代金"],
  ["basisAssets", "Cost of shares sold", "売却した持分の取得原価"],
  ["gainAssets", "Gain on tranches, with write-offs", "トランシェの損益（償却を含む）"],
  ["lossAssets", "Cost written off", "償却した取得原価"],
  ["feeAssets", "Fees", "手数料"],
  ["vaultGainAssets", "Gain on the vault", "ボールトの損益"],
  ["knownGainAssets", "Of these gains, on shares of known cost", "損益のうち取得原価が判明している分"],
  ["lendingInterestAssets", "Interest on money lent", "貸出の受取利息"],
  ["lendingLossAssets", "Money lent that was written off", "償却した貸出"],
  ["loanInterestAssets", "Interest paid on loans", "借入の支払利息"],
  ["debtReliefAssets", "Own debt written off", "償却された借入金"],
  ["claimedAssets", "Cash claimed from tranches", "受取済みの分配金"],
] as const;

/** The sums of a tax year with their titles. One that depends on an unknown cost is null. */
export function taxSumsOf(total: TaxTotal): { title: { en: string; ja: string }; assets: string | null }[] {
  return TAX_SUMS.flatMap(([field, en, ja]) => {
    const assets = total.unknownFields?.some((unknown) => unknown === field) === true ? null : total[field];
    return assets === undefined ? [] : [{ title: { en, ja }, assets }];
  });
}

export const UNKNOWN = { en: "unknown", ja: "不明" };

export const UNKNOWN_COST_NOTE = {
  en: "Some shares came from another account without a price, so their cost and the gain on them are unknown. Take the cost from your own records.",
  ja: "他のアカウントから価格の記録なく受領した持分は、取得原価と損益が不明です。取得原価はお手元の記録でご確認ください。",
};

const WIND_UP_NOTE = {
  en: "Money that you collect in a wind-up first returns what you lent, and only the rest is interest. What can no longer come is written off once the facility has closed. Late money makes up for that first.",
  ja: "終了手続で回収した金額は、まず貸出元本に充当され、残りだけが利息になります。回収できなくなった分は、案件の終了後に償却されます。その後の入金は、まず償却の戻入れになります。",
};

/** The notes below the totals of a tax year. `entries` are those that stand beside them. */
export function taxNotesOf(
  totals: readonly TaxTotal[],
  entries: readonly { readonly unknownCostShares?: bigint; readonly kind?: string }[] = [],
): { en: string; ja: string }[] {
  const lacksCost =
    totals.some((total) => total.unknownFields !== undefined) ||
    entries.some((entry) => entry.unknownCostShares !== undefined);
  const isWindingUp =
    totals.some((total) => total.lendingLossAssets !== undefined) || entries.some(({ kind }) => kind === "Collected");
  return [
    ...(lacksCost ? [UNKNOWN_COST_NOTE] : []),
    ...(isWindingUp ? [WIND_UP_NOTE] : []),
    ...Object.values(TAX_NOTES),
  ];
}

/** Why the totals of a tax year differ from the cash that the account got. */
export const TAX_NOTES = {
  interest: {
    en: "Interest is net of the accrued interest that you paid to sellers, so it can be negative until the next payment date.",
    ja: "利息は購入時に支払った経過利息を差し引いた額のため、次回の分配日まではマイナスになることがあります。",
  },
  claimed: {
    en: "Claimed cash is not counted again: interest and principal count on their payment date, for the holder of that day. If the platform moves shares with their unclaimed interest, that interest counts for the new account. The earlier account keeps its trades, repaid principal and claimed interest in its own records.",
    ja: "受取額は重ねて計上しません。利息と元本は、分配日時点の保有者に計上されます。プラットフォームが持分とともに移した未受取の利息は、移転先のアカウントに計上されます。移転前の売買、元本の償還、受取済みの利息は、移転元のアカウントの記録に残ります。",
  },
};
