import { KNOWN_ISSUES, SEVERITIES, listExposures, listUses } from "../../protocol/financing/knownIssues.ts";
import { applying } from "./figureTexts.ts";
import { findDealGap } from "./gap.ts";
import type { Deal } from "./types.ts";

// The known issues of the contracts that a deal file is exposed to, once its lots and leases are listed.

/** The notes of the check that say what an issue means for one deal, by the issue's number. */
export type IssueNotes = Readonly<Record<number, string | false>>;

/** A file without an owner has none, because no facility can be created from it. */
export function findKnownIssues(deal: Deal): number[] {
  const { ownership, callableMonth, lots, leases } = deal;
  if (ownership === undefined) return [];
  const leasesByLot = lots.map((_, index) => leases.filter(({ lot }) => lot === index));
  return listExposures({
    ownership,
    listsLots: true,
    isCallable: callableMonth !== undefined,
    isPool: lots.length > 1,
    hasGap: findDealGap(deal) !== undefined,
    // A facility lists one take-or-pay lease of each lot.
    hasUnlistedLease: leasesByLot.some((own) => own.length !== 1 || own[0]!.pricing !== "TakeOrPay"),
    hasCredits: leases.some(({ sla }) => sla.some(({ creditBps }) => creditBps > 0)),
  });
}

/** The lines of `deal --check`. */
export function describeKnownIssues(numbers: readonly number[], notes: IssueNotes): string[] {
  const issues = KNOWN_ISSUES.filter(({ number }) => numbers.includes(number));
  const { high = [], assumed = [], medium = [] } = Object.groupBy(issues, ({ severity }) => severity);
  const withNotes = (line: string, own: readonly number[]) =>
    applying(`  ${line}.`, ...own.map((number) => notes[number] ?? false)).join(" ");
  const listGroup = (severity: keyof typeof SEVERITIES, group: typeof issues) => {
    const own = group.map(({ number }) => number);
    return withNotes(`${SEVERITIES[severity].en}: ${own.join(", ") || "none"}`, own);
  };
  return [
    "Known issues of the contracts that can hurt this deal (docs/rules/known-issues.md):",
    ...high.map(({ number, title }) => withNotes(`${number} (high): ${title.en}`, [number])),
    ...(high.length === 0 ? [listGroup("high", high)] : []),
    listGroup("assumed", assumed),
    listGroup("medium", medium),
    ...listUses().map((use) => `  With ${use.words.en}, also ${use.numbers.join(", ")}.`),
  ];
}
