import { counted } from "../../protocol/plural.ts";
import type { Bilingual } from "../risk/reportData.ts";
import { percent, times } from "./figureTexts.ts";
import type { DealPolicy } from "./types.ts";

/** What a lender has set of its own policy; undefined if it has set nothing. */
export function ownPolicyWords(policy: DealPolicy = {}): Bilingual | undefined {
  const { targetCoverBps: cover, targetAdvanceBps: advance, salePriceBps: price, saleMonths: months } = policy;
  const parts = [
    cover !== undefined && [`a cover of ${times(cover)}`, `DSCR ${cover / 10_000}倍`],
    advance !== undefined && [`an advance of ${percent(advance)}`, `融資比率${percent(advance)}`],
    price !== undefined && [`a sale at ${percent(price)} of the market curve value`, `簿価の${percent(price)}で売却`],
    months !== undefined && [`a sale ${counted(months, "month")} after a default`, `債務不履行の${months}か月後に売却`],
  ].filter((part) => part !== false);
  if (parts.length === 0) return undefined;
  return {
    en: `The credit report follows the lender's own policy, which a facility would not: ${parts.map(([en]) => en).join(", ")}.`,
    ja: `審査報告書は貸し手独自の基準（${parts.map(([, ja]) => ja).join("、")}）に従います。作成する案件には適用されません。`,
  };
}
