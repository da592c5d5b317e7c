import { high, KNOWN_ISSUES, medium, type KnownIssue, type SetUp } from "../protocol/financing/knownIssues.ts";

// The known issues of facilities up to 0.10.0, whose security agent can only give time. Those up to 17 are all high there.

const LAST_HIGH = 17;
const LAST_NUMBER = 33;

const ENDED_ISSUES = [
  high(
    7,
    "unlisted leases",
    "A long halt enforces a prepaid hourly deal",
    "報告の停止が続くと前払済みの従量制案件でも担保権が実行されます",
  ),
  high(9, ["lending"], "An operator can block liquidations", "GPU事業者は清算を妨げられます"),
  high(10, ["lending"], "An operator can lower the shares' price", "GPU事業者は持分の価格を下げられます"),
  high(11, ["lending"], "Burnt GPUs keep their value for days", "焼失したGPUの評価額が何日も残ります"),
  medium(31, ["lending"], "Loans at 77 % outrun their price", "77%の借入では価格の反映が間に合いません"),
  medium(32, ["lending"], "A sound tranche can dip below par", "健全なトランシェが額面を下回ることがあります"),
];

export const OLDER_ISSUES: readonly KnownIssue[] = [...KNOWN_ISSUES, ...ENDED_ISSUES]
  .filter(({ number }) => number <= LAST_NUMBER)
  .map((issue): KnownIssue => (issue.number <= LAST_HIGH ? { ...issue, severity: "high" } : issue))
  .sort((one, other) => one.number - other.number);

interface OlderSetUp extends Omit<SetUp, "ownership" | "listsLots" | "hasGap"> {
  /** Null if the deal declares no owner. It may then be a loan or a purchase in effect, and counts as both. */
  readonly ownership: SetUp["ownership"] | null;
}

export function listOlderExposures({
  ownership,
  isCallable,
  isPool,
  hasUnlistedLease,
  hasCredits,
}: OlderSetUp): number[] {
  const isPurchase = ownership !== "loan";
  const isExposed: Record<number, boolean> = {
    1: isPurchase || isPool,
    2: isPurchase && hasUnlistedLease,
    4: isPool,
    6: hasCredits || hasUnlistedLease,
    7: hasUnlistedLease,
    8: hasUnlistedLease,
    15: isPurchase && isCallable,
    16: ownership === null,
    18: ownership !== "purchase",
    19: isPurchase,
    20: hasUnlistedLease,
    22: isPurchase,
  };
  return OLDER_ISSUES.filter(({ number, exposed }) => typeof exposed === "string" && (isExposed[number] ?? true)).map(
    ({ number }) => number,
  );
}
