import { min, minus, sum } from "../../../protocol/bigints.ts";
import { PAYING_STATES } from "../../../protocol/deal.ts";
import { BPS } from "../../../protocol/units.ts";
import type { Position, ReportFacts } from "../../../readmodel/facility/reportFacts.ts";

// How far the facility was from each covenant at the month's end.

export interface CovenantTest {
  /** A breach counts once somebody has declared it on the chain. Until then the figure is only past its limit. */
  readonly result: "Met" | "Breached" | "Past its limit" | "Not tested yet" | "Not tested" | "Not known" | "No limit";
  /** Whether the figure is within its limit, even if a breach is still open; null if it is not known. */
  readonly isMet: boolean | null;
  /** How far the rent, the value or the reporting GPUs can fall; null if that is not known. */
  readonly headroomPercent: number | null;
}

export type CovenantTests = Readonly<Record<"Dscr" | "Ltv" | "Coverage" | "Country", CovenantTest>>;

/** The values of the last appraisal, if it gave any. */
export function valueOf(position: Position | undefined): Position["prices"] {
  return position?.prices?.computedAt === 0n ? undefined : position?.prices;
}

export function isStale({ end, asOfAt }: ReportFacts): boolean {
  const prices = valueOf(end);
  return prices !== undefined && asOfAt > prices.computedAt + prices.maxAgeSec;
}

export function covenantTestsOf(facts: ReportFacts): CovenantTests {
  const { report, end, coverageBps, lots, leases } = facts;
  const { covenants, lotIds } = end.facility;
  const { trapDscrBps, amortiseDscrBps, maxLtvBps, minCoverageBps, countries } = covenants;
  const test = (trigger: keyof CovenantTests, hasLimit: boolean, isMet: boolean | null, headroomPercent = 0) => {
    const result = ((): CovenantTest["result"] => {
      if (!PAYING_STATES.includes(report.state)) return "Not tested";
      if (report.breaches.some((breach) => breach.trigger === trigger)) return "Breached";
      if (!hasLimit) return "No limit";
      if (lotIds.length === 0 && (trigger === "Coverage" || trigger === "Country")) return "Not tested";
      if (trigger === "Dscr" && report.dscrBps === null) return "Not tested yet";
      return isMet === null ? "Not known" : isMet ? "Met" : "Past its limit";
    })();
    const isKnown = hasLimit && isMet !== null && result !== "Not tested";
    return { result, isMet, headroomPercent: isKnown ? Math.max(0, Math.floor(headroomPercent)) : null };
  };
  const dscrLimit = Math.max(trapDscrBps, amortiseDscrBps);
  const ltvBps = valueOf(end) === undefined || isStale(facts) ? null : report.ltvBps;
  const isAllowed = (list: readonly string[], country: string) => list.length === 0 || list.includes(country);
  const places = lots
    .filter(({ lotId }) => lotIds.includes(lotId))
    .map(({ lotId, country }) => {
      const own = leases.filter((lease) => lease.lotId === lotId && lease.state === "Running");
      return [countries, ...own.map((lease) => lease.countries)].every((list) => isAllowed(list, country));
    });
  return {
    Dscr: test(
      "Dscr",
      dscrLimit > 0,
      report.cover && report.cover.ratioBps >= dscrLimit,
      rentHeadroom(facts, dscrLimit),
    ),
    Ltv: test(
      "Ltv",
      maxLtvBps > 0,
      ltvBps === null ? null : ltvBps <= maxLtvBps,
      100 - (100 * (ltvBps ?? 0)) / maxLtvBps,
    ),
    Coverage: test(
      "Coverage",
      minCoverageBps > 0,
      coverageBps === null ? null : coverageBps >= minCoverageBps,
      ((coverageBps ?? 0) - minCoverageBps) / 100,
    ),
    Country: test(
      "Country",
      countries.length > 0 || places.includes(false),
      places.length === 0 ? null : !places.includes(false),
    ),
  };
}

/** The whole percent by which the rent of each date in the cover could have been lower. Fees fall with it, below their caps. */
function rentHeadroom({ report, coverRents, fees }: ReportFacts, limitBps: number): number {
  const netOf = (rent: bigint) =>
    minus(
      rent,
      sum(
        fees.map((fee) =>
          min(BigInt(fee.fixedAssets) + (rent * BigInt(fee.collectionsBps)) / BPS, BigInt(fee.capAssets)),
        ),
      ),
    );
  const neededAssets = BigInt(limitBps) * BigInt(report.cover?.serviceAssets ?? 0);
  let percent = 100n;
  while (percent > 0n && sum(coverRents.map((rent) => netOf((rent * (100n - percent)) / 100n))) * BPS < neededAssets)
    percent--;
  return Number(percent);
}
