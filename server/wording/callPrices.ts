import { utcDayText } from "../protocol/calendar.ts";

// Call prices in the words that every output uses.

export const CALL_PRICE_WORDS = {
  binding: { en: "The price is set by", ja: "価格の決定基準" },
  Table: { en: "the table of call prices", ja: "償還価格表" },
  Appraisal: { en: "the appraised value", ja: "評価額" },
  Claims: { en: "the tranches' claims", ja: "各トランシェの債権額" },
  least: { en: "Least price by the table", ja: "償還価格表による最低価格" },
  scope: {
    en: "The table of call prices is the least price of a payoff or refinancing. It does not bind a casualty release, an auction or a listed purchase option. It can protect the equity's profit only while a listed take-or-pay lessee pays in full, and does not protect rent by the hour.",
    ja: "償還価格表は、一括返済または借り換えの最低価格です。滅失ロットの精算、オークション、対象リースの購入オプションには適用されません。劣後持分の利益を守れるのは、対象のテイク・オア・ペイのリース先が全額を支払う間だけで、従量制の賃料は保護しません。",
  },
  inWorst: {
    en: "The yield to worst counts the table of call prices only on lots with a listed take-or-pay lease. A casualty release, an auction or a purchase option can pay less than the table.",
    ja: "最低利回りには、対象のテイク・オア・ペイのリースがあるロットに限り償還価格表を反映しています。滅失ロットの精算、オークション、購入オプションでは、この表を下回ることがあります。",
  },
};

/** Says when a table rules out a refinancing, and how the lots can move then. `limit` is the most that a successor draws. */
export function describeBlockedRefinancing(
  periods: readonly { readonly fromAt: bigint; readonly untilAt: bigint | undefined }[],
  limit: string,
): Readonly<Record<"en" | "ja", string>> {
  const days = periods.map(({ fromAt, untilAt }) => [utcDayText(fromAt), untilAt && utcDayText(untilAt)] as const);
  const en = days.map(([from, until]) => (until ? `from ${from} until ${until}` : `from ${from} on`)).join(" and ");
  const ja = days.map(([from, until]) => (until ? `${from}から${until}まで` : `${from}以降`)).join("と");
  return {
    en: `No refinancing is possible ${en}, because the table of call prices exceeds the ${limit} that a successor can draw at most. To move the lots then, the sponsor pays the whole price in cash (\`rackbond workout pay-off\`), each operator offers its lots to the successor (\`rackbond operator pledge\`), and the sponsor draws on them (\`rackbond sponsor draw\`).`,
    ja: `${ja}は、償還価格表の価格が後継の案件の引き出し上限${limit}を超えるため、借り換えできません。この間にロットを移すには、スポンサーが全額を現金で一括返済し（\`rackbond workout pay-off\`）、各GPU事業者が後継の案件にロットを提供し（\`rackbond operator pledge\`）、スポンサーが引き出します（\`rackbond sponsor draw\`）。`,
  };
}
