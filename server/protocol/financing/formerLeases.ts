// A lot can be let again before a lease in default has its last invoice. Up to 0.9.0, the payee can later assign that
// lease to the lot's facility, whose appraisal then takes the invoice for a debt of the listed lessee.

/** A lease from before its lot's listed lease. It owes the facility, or else has a period that is not invoiced. */
export interface FormerLease {
  readonly leaseId: string;
  readonly isOwing: boolean;
}

const WORDS = {
  FormerLeaseOwes: (ids: string) => ({
    en: `A former lease of a listed lot was assigned to this facility and owes it rent (lease ${ids}). Do not count on that money. While it is unpaid, the appraisal can leave out the listed lease's rent, which can breach an LTV covenant and leave the equity without a price. The close can wait for a year.`,
    ja: `対象ロットの旧リースがこの案件に譲渡され、賃料が未払いです（リース${ids}）。この入金は見込まないでください。未払いの間は、対象リースの賃料が評価から除かれ、LTV条項に抵触したり、劣後持分の価格が付かなくなったりすることがあります。案件の終了も1年遅れることがあります。`,
  }),
  FormerLeaseOpen: (ids: string) => ({
    en: `A former lease of a listed lot still lacks its last invoice (lease ${ids}). That is usual for some days after a default. But once the lot is pledged, the payee can pass that rent to the facility, where it lowers the appraised value until it is paid. Nobody should invest before the invoice is made. The keeper makes it, and anyone can with rackbond operator lease settle.`,
    ja: `対象ロットの旧リースに、最後の請求書がまだ発行されていません（リース${ids}）。債務不履行後の数日間は通常のことです。ただし、ロットが担保に入ると、受取人はその賃料を案件に譲渡でき、支払われるまで評価額が下がります。投資は請求書の発行を待ってください。請求書はキーパーが発行し、誰でも rackbond operator lease settle で発行できます。`,
  }),
};

/** One caution for the former leases that owe, and one for the others. */
export function formerLeaseWords(former: readonly FormerLease[]) {
  return (["FormerLeaseOwes", "FormerLeaseOpen"] as const).flatMap((code) => {
    const ids = former.filter(({ isOwing }) => isOwing === (code === "FormerLeaseOwes")).map(({ leaseId }) => leaseId);
    return ids.length === 0 ? [] : [{ code, words: WORDS[code](ids.join(", ")) }];
  });
}
