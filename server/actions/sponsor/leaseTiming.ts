import type { Deal } from "../../model/dealFile.ts";
import type { Listing } from "../../protocol/financing/listing.ts";
import { counted } from "../../protocol/plural.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";

// A deal's covenants and payment dates are derived from the times that its file gives a lessee to pay and to cure. The
// lease on the chain can give more. `demandSuitableLots` compares its rent and its end with the rules of letting.

/** Warns of each listed lease that lets rent come later than any lease of the deal file. */
export async function compareLeaseTimes(
  { contracts }: Pick<ActionContext, "contracts">,
  deal: Pick<Deal, "leases" | "covenants">,
  listings: readonly Listing[],
): Promise<Text[]> {
  const longest = (count: (lease: Deal["leases"][number]) => number) => Math.max(0, ...deal.leases.map(count));
  const [filedDueDays, filedCureDays] = [longest((one) => one.dueDays), longest((one) => one.cureDays)];
  const filedUnpaidDays = longest((one) => one.dueDays + one.cureDays);
  const { interestCureDays } = deal.covenants;
  const warnings: Text[] = [];
  for (const { lotId, leaseId } of listings.filter((one) => one.leaseId !== 0n)) {
    const { payment } = (await contracts.leases.lease(leaseId)).terms;
    const [dueDays, cureDays] = [countDaysUp(payment.dueSec), countDaysUp(payment.cureSec)];
    if (dueDays <= filedDueDays && cureDays <= filedCureDays && dueDays + cureDays <= filedUnpaidDays) continue;
    const risks = [
      dueDays > filedDueDays && {
        en: "A payment date can come before its rent is due.",
        ja: "賃料の支払期限より前に分配日が来ることがあります。",
      },
      interestCureDays <= cureDays && {
        en: `Enforcement can begin after ${counted(interestCureDays, "day")} of unpaid interest, while a late rent is still in its cure period.`,
        ja: `遅れた賃料がまだ猶予期間内でも、利息の未払いが${interestCureDays}日続くと担保権の実行が始まることがあります。`,
      },
      dueDays + cureDays > filedUnpaidDays && {
        en: "The covenant on early amortisation may not allow for rent that is so late.",
        ja: "早期償還の条項は、これほど遅い賃料を見込んでいない可能性があります。",
      },
    ].filter((risk) => risk !== false);
    warnings.push({
      en: [
        `Lease ${leaseId} of lot ${lotId} gives ${counted(dueDays, "day")} to pay and ${cureDays} to cure, but the deal's terms are made for ${filedDueDays} and ${filedCureDays}.`,
        ...risks.map(({ en }) => en),
        `The terms cannot be changed later, so give that lease "dueDays": ${dueDays} and "cureDays": ${cureDays} in the deal file.`,
      ].join(" "),
      ja: [
        `ロット${lotId}のリース${leaseId}は支払期限が${dueDays}日、猶予期間が${cureDays}日ですが、案件の条件は${filedDueDays}日と${filedCureDays}日を前提としています。`,
        ...risks.map(({ ja }) => ja),
        `条件は後から変更できません。案件ファイルでこのリースを"dueDays": ${dueDays}、"cureDays": ${cureDays}としてください。`,
      ].join(""),
    });
  }
  return warnings;
}

const countDaysUp = (sec: bigint) => Math.ceil(Number(sec) / DAY_SEC);
