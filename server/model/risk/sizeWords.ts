import { counted } from "../../protocol/plural.ts";
import { applying } from "../deal/figureTexts.ts";
import type { Deal } from "../dealFile.ts";
import { SIZING_TESTS } from "./definitions.ts";
import { shareText, wholeText } from "./figureWords.ts";
import { PLACES, type Mark } from "./marks.ts";
import type { CreditReport, Gap, Pause, Sizing } from "./reportData.ts";

// The largest debt on the report's first page, and what a gap in the rent does to it.

const CAUSES: Record<Pause["cause"], string> = {
  notStarted: "is not yet let",
  free: "is rent-free",
  prepaid: "has prepaid rent",
  empty: "stands empty after its lease",
  ended: "has no lease left",
};
const NAMED_PAUSE_COUNT = 3;

/** If only the months that pay bear any debt, their size is the one that the page leads with. */
export function sizeRows(deal: Deal, report: CreditReport, mark: Mark): string[][] {
  const { sizing, gap, underContractRules: usual, policy, collateral, currency } = report;
  if (sizing === undefined) return [];
  const money = (amount: number) => (amount === 0 ? "none" : wholeText(amount, currency));
  const isOnPayingMonths = sizing.largestDebt === 0 && (gap?.sizing?.largestDebt ?? 0) > 0;
  const [shown, beside] = isOnPayingMonths ? [gap!.sizing!, usual?.sizingOnPayingMonths] : [sizing, usual?.sizing];
  const { largestDebt, binding, limits, targets } = shown;
  const others = limits.slice(1, -1).map(({ test, debt }) => `${testText(deal, test, shown)}, ${money(debt)}`);
  const excess = Math.round(collateral.debt - largestDebt);
  const sentences = applying(
    isOnPayingMonths && "If the months without rent are tested too, no size is left.",
    `Binding test: ${testText(deal, binding, shown)}.`,
    largestDebt === 0 && "No size meets it on this schedule.",
    gap === undefined && (report.sensitivity.cover?.net ?? 1) <= 0 && "Some dates have no rent left for debt service.",
    largestDebt > 0 && (excess > 0 ? `The deal is ${money(excess)} above it.` : "The deal is within it."),
    others.length > 0 && `Other limits: ${others.join("; ")}.`,
    targets.cover < deal.covenants.trapDscrBps / 10_000 && `This target is below the covenant${mark(...PLACES.trap)}.`,
    beside !== undefined &&
      policy.own.some((name) => name.startsWith("target")) &&
      `Under the contracts' rules, with ${beside.targets.cover}x and ${shareText(beside.targets.advance)}: ${money(beside.largestDebt)}.`,
    "A size is no offer.",
  );
  const title = `Largest debt at ${targets.cover}x${isOnPayingMonths ? ", on the months that pay" : ""}`;
  return [[title, money(largestDebt), sentences.join(" ")], ...(gap ? [gapRow(gap, sizing, currency)] : [])];
}

function testText({ advanceBps, asOf }: Deal, test: Sizing["binding"], { targets }: Sizing): string {
  const name = SIZING_TESTS[test].en;
  if (test === "cover") return `${name} of ${targets.cover}x`;
  if (test === "cost" && advanceBps < 10_000 && asOf === undefined)
    return `the file's limit on the draw, which is ${shareText(advanceBps / 10_000)} of the cost, plus the reserve`;
  return test === "advance" || test === "value" ? `${name} of ${shareText(targets[test])}` : name;
}

function gapRow({ pauses, on, cash, sizing: paying }: Gap, { largestDebt }: Sizing, currency: string): string[] {
  const causes = pauses.slice(0, NAMED_PAUSE_COUNT).map(({ lot, cause, firstMonth, lastMonth }) => {
    const months = firstMonth === lastMonth ? `month ${firstMonth}` : `months ${firstMonth} to ${lastMonth}`;
    return `${lot} ${CAUSES[cause]} in ${months}.`;
  });
  const days = [...new Set([on[0]!, on.at(-1)!])].join(" to ");
  const sentences = applying(
    ...causes,
    pauses.length > NAMED_PAUSE_COUNT && "Other lots lack rent too.",
    `Before any reserve, the gap leaves this much missing for bills and debt service on ${counted(on.length, "date")} (${days}).`,
    paying !== undefined &&
      paying.largestDebt > largestDebt &&
      `The months that pay bear a debt of ${wholeText(paying.largestDebt, currency)}, if ${wholeText(paying.cash, currency)} is set aside or paid in for the gap.`,
  );
  return ["Cash that the gap needs", wholeText(cash, currency), sentences.join(" ")];
}
