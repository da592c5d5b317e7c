import { exactText } from "../../audit/exactAmounts.ts";
import { utcText } from "../../protocol/calendar.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { counted } from "../../protocol/plural.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { epochStartAt, parseAssets } from "../../protocol/units.ts";
import { columnsOf, type PaperTable } from "../audit/paperTable.ts";
import type { FiledHour } from "../telemetry/epochs.ts";
import type { CollateralFacts } from "./facts.ts";
import { isDeducted, type Figures, type Loan, type Terms } from "./figures.ts";
import { COVERED_SECS, type HostTally } from "./hostTally.ts";
import { NOT_CERTIFIED, availabilityOf, gpuSecOf, lostTimeOf, shareText, windowText } from "./tables.ts";
import type { Use } from "./use.ts";
import { advanceOn, centsOf, digitCountOf, type Holding, type ValuedGpu, type ValuedLot } from "./valuation.ts";

// The sentences of a collateral report: its warnings, summary and limits.

/** The items of the summary that stand at the top of every form of the report. */
export const WARNINGS: readonly unknown[] = ["Not certified", "Warning", "Draft", "Restated"];
/** A larger share of time without a measurement gets a warning. */
const WARNED_PERCENT = 5;

interface Findings {
  readonly facts: CollateralFacts;
  readonly loan: Loan;
  readonly terms: Terms;
  readonly holder: string | undefined;
  readonly lots: readonly ValuedLot[];
  readonly holdings: readonly Holding[];
  readonly hours: readonly FiledHour[];
  readonly use: Use;
  readonly own: HostTally | undefined;
  readonly figures: Figures;
}

export function moneyText(cents: bigint | string, terms: Terms): string {
  return `${exactText(BigInt(cents), 2, digitCountOf(terms))} ${terms.currency}`;
}

export function summaryOf(findings: Findings, checks: string, certificateHash: string) {
  const { facts, loan, terms, holder, lots, holdings, hours, use, figures } = findings;
  const { schedule, previous } = loan;
  const named = (given: string | undefined, accounts: readonly string[]) => {
    if (schedule && given !== undefined) return given;
    const [first, ...others] = new Set(accounts);
    if (first === undefined) return "none";
    const rest = others.length === 0 ? [] : `and ${others.length} more (see the workbook's lots)`;
    return [given ?? facts.names.get(first) ?? [], first, rest].flat().join(", ");
  };
  const held = lots.filter(({ isHeld }) => isHeld);
  const left = schedule ? [] : lots.filter(({ isHeld }) => !isHeld);
  const leftCount = left.reduce((sum, lot) => sum + lot.gpuCount, 0);
  const operators = (held.length > 0 ? held : lots).map(({ operator }) => operator);
  const availability = availabilityOf(use);
  const [down, broken, unknown] = lostTimeOf(use).map(({ count }) => count.toLocaleString("en"));
  const earlyCount = Math.round(use.beforeServiceSec / HOUR_SEC);
  const early = earlyCount === 0 ? "" : `, ${earlyCount.toLocaleString("en")} before a GPU was first seen`;
  const observedCount = hours.filter(({ isObserved }) => isObserved).length;
  const firstAt = epochStartAt(hours[0]?.epoch ?? 0n);
  const imported =
    figures.importedHourCount === 0 ? "" : `; the first ${figures.importedHourCount} imported from Prometheus' history`;
  const excess = figures.amounts?.excessCents;
  return {
    ...warningsOf(findings),
    Borrower: named(terms.borrower, operators),
    "Lien holder": named(terms.lender, holder === undefined ? lots.flatMap((lot) => lot.lienHolder ?? []) : [holder]),
    Reference: terms.reference,
    Period: `${facts.fromDay} to ${facts.toDay}, UTC${facts.asOfAt < facts.untilAt ? `; so far only up to ${utcText(facts.asOfAt)}` : ""}`,
    GPUs: countsText(findings),
    ...(left.length > 0 && {
      "Left out": `${counted(left.length, "lot")} released or retired in the period, with ${counted(leftCount, "GPU")} at a cost of ${moneyText(centsOf(left, "cost"), terms)}`,
    }),
    Value: schedule && !figures.amounts ? NOT_CERTIFIED : valueText(centsOf(holdings, "eligible"), terms),
    Debt: schedule?.debt && `${moneyText(figures.debtCents!, terms)}, as declared for ${schedule.debt.day}`,
    ...(excess && { [excess.startsWith("-") ? "Deficiency" : "Excess"]: moneyText(excess.replace("-", ""), terms) }),
    "Changed terms": schedule && previous?.closing ? changedTermsText(previous.closing.terms, terms) : undefined,
    "Renamed hosts": renamedText(findings),
    Availability:
      availability === "absent"
        ? availability
        : `${availability.count.toFixed(2)} % of the observed GPU-hours, measured`,
    "GPU-hours":
      schedule && hours.length > 0 ? `${down!} down, ${broken!} broken, ${unknown!} unknown${early}` : undefined,
    Coverage: findings.own && hours.length > 0 ? coverageText(findings.own) : undefined,
    Hours: `${observedCount} observed, ${hours.length - observedCount} unobserved${firstAt > facts.fromAt ? `, counted from ${utcText(firstAt)}` : ""}${imported}`,
    Checks: checks,
    "Certificate hash": certificateHash,
    "Last report hash": facts.hours.at(-1)?.reportHash ?? "none",
    "Previous report hash": facts.previous?.reportHash ?? "none",
    "Previous certificate": schedule && (previous?.hash ?? "none"),
  };
}

const isCountedUnseen = ({ state, isSilent }: ValuedGpu) => isSilent && !isDeducted(state);

function coverageText({ gpus, total }: HostTally): string {
  const pledged = [...gpus.values()].filter(({ covered }) => covered.isPledged);
  const coverOf = (figure: keyof typeof COVERED_SECS, wholeSec = total.availableSec) => {
    const count = pledged.filter(({ covered }) => covered[figure]).length;
    return `${shareText(total[COVERED_SECS[figure]], wholeSec)} (${counted(count, "GPU")})`;
  };
  return `The period had ${counted(pledged.length, "GPU")}. Of their recorded time, availability covers ${coverOf("availability", gpuSecOf(total))}. Of their working time, activity covers ${coverOf("activity")}, energy ${coverOf("energy")}, and the check of row remapping ${coverOf("remapping")}.`;
}

function renamedText({ loan }: Findings): string | undefined {
  const [first, ...others] = loan.schedule?.hosts.filter(({ formerNames }) => formerNames) ?? [];
  const rest = others.length === 0 ? "" : `; ${counted(others.length, "other host")} also changed names`;
  return first && `${first.formerNames![0]!.name} is now called ${first.name}${rest}`;
}

/** What the certificate would show if the GPUs that are counted, but not seen, were deducted. */
function withoutUnseenText({ holdings, terms, figures }: Findings): string | undefined {
  const unseen = holdings.flatMap(({ gpus }) => gpus.filter(isCountedUnseen));
  if (unseen.length === 0) return undefined;
  const eligible = unseen.reduce((rest, gpu) => rest - gpu.bookCents!, centsOf(holdings, "eligible"));
  const base = advanceOn(eligible, terms);
  const lead = `Without ${unseen.length === 1 ? "it" : "them"}, the`;
  if (base === null) return `${lead} eligible collateral is ${moneyText(eligible, terms)}.`;
  const excess = figures.debtCents === null ? null : base - BigInt(figures.debtCents);
  const rest =
    excess === null
      ? ""
      : `, and the ${excess < 0n ? `deficiency ${moneyText(-excess, terms)}` : `excess ${moneyText(excess, terms)}`}`;
  return `${lead} borrowing base is ${moneyText(base, terms)}${rest}.`;
}

/** A sentence on some GPUs of a schedule, with their hosts and value. */
function stakeText({ holdings, terms }: Findings, lead: string, isMeant: (gpu: ValuedGpu) => boolean) {
  const meant = holdings.flatMap(({ host, gpus }) => gpus.filter(isMeant).map((gpu) => ({ ...gpu, host })));
  if (meant.length === 0) return undefined;
  const cents = meant.reduce((sum, gpu) => sum + gpu.bookCents!, 0n);
  const names = [...new Set(meant.map(({ host }) => host!.name))];
  const hosts = names.length > 2 ? `${names[0]!} and ${names.length - 1} other hosts` : names.join(" and ");
  return `${lead}: ${counted(meant.length, "GPU")} of ${hosts}, book value ${moneyText(cents, terms)}.`;
}

function warningsOf(findings: Findings) {
  const { facts, figures, hours, use, terms } = findings;
  const { schedule, isDraft, restatement } = findings.loan;
  const warnings: Record<string, string> = {};
  const gpuCount = Object.values(figures.counts).reduce((sum, count) => sum + count);
  const fleet = counted(gpuCount, "GPU");
  const lack = `The record lacks evidence of the last ${windowText(terms)} for ${figures.counts.unverified} of ${fleet}.`;
  // An import cannot tell a GPU that was bought late from one that was down until then.
  const unmeasuredSec = use.unknownSec + use.beforeServiceSec;
  const percent = (100 * unmeasuredSec) / (use.owedSec + unmeasuredSec);
  const doubts = schedule && [
    percent > WARNED_PERCENT && `Availability and energy leave out ${percent.toFixed(1)} % of the GPU time.`,
    stakeText(findings, "Counted, but not seen in the last hour", isCountedUnseen),
    withoutUnseenText(findings),
    stakeText(findings, "Deducted for lack of data", ({ state }) => state === "unverified"),
    schedule.debt && schedule.debt.day < facts.fromDay && `The debt was last declared for ${schedule.debt.day}.`,
  ];
  if (figures.amounts === null && schedule)
    warnings["Not certified"] =
      `${hours.length === 0 ? "No hour is recorded yet." : lack} This does not show that the GPUs are gone.`;
  else if (figures.amounts === null)
    warnings["Warning"] = `${lack} They are deducted as unverified, so do not rely on the amounts below.`;
  else if (doubts?.some(Boolean)) warnings["Warning"] = doubts.filter(Boolean).join(" ");
  if (isDraft === true) warnings["Draft"] = "Computed on request. It is not the saved certificate of a month.";
  if (restatement) {
    const base = restatement.base ? `, whose base was ${moneyText(parseAssets(restatement.base, 2), terms)}` : "";
    warnings["Restated"] = `Replaces the certificate ${restatement.hash}${base}. Reason: ${restatement.reason}`;
  }
  return warnings;
}

function countsText({ holdings, figures, loan }: Findings): string {
  const shown = Object.entries(figures.counts).filter(([, count], place) => place < 3 || count > 0);
  const silentCount = holdings.flatMap(({ gpus }) => gpus.filter(isCountedUnseen)).length;
  const hour = loan.schedule ? "hour" : "observed hour";
  const warning = silentCount === 0 ? "" : `; ${silentCount} still counted, but not seen in the last ${hour}`;
  return shown.map(([state, count]) => `${exactText(BigInt(count), 0)} ${state}`).join(", ") + warning;
}

function valueText(eligible: bigint, terms: Terms): string {
  const base = advanceOn(eligible, terms);
  return `eligible collateral ${moneyText(eligible, terms)}${base === null ? "" : `, borrowing base ${moneyText(base, terms)}`}`;
}

function changedTermsText(old: Terms, now: Terms): string {
  const worded = (terms: Terms): Record<string, string | undefined> => {
    const { advanceRateBps, lifeMonthCount, windowHourCount: _, ...names } = terms;
    return {
      "advance rate": advanceRateBps === undefined ? undefined : `${advanceRateBps / 100} %`,
      "useful life": counted(lifeMonthCount, "month"),
      "window of eligibility": windowText(terms),
      ...names,
    };
  };
  const before = worded(old);
  const changed = Object.entries(worded(now)).filter(([term, value]) => before[term] !== value);
  return (
    changed.map(([term, value]) => `${term} from ${before[term] ?? "none"} to ${value ?? "none"}`).join("; ") || "none"
  );
}

export function checksText(differing: readonly bigint[], sampleCount: number, failedCount: number): string {
  const sums =
    differing.length === 0
      ? "the readings add up to the meters on the chain"
      : `EXCEPTION: the readings of lot ${differing.join(", ")} do not add up to the meters on the chain`;
  return `${sums}; ${counted(sampleCount, "GPU-hour")} sampled, ${failedCount === 0 ? "no exceptions" : `EXCEPTIONS: ${failedCount}`}`;
}

export function limitsOf(chainId: number, schedule: Terms | undefined): Record<string, string> {
  const hasSchedule = schedule !== undefined;
  return {
    "It shows": `The measured figures follow from signed hourly readings. The last report hash covers the readings of all earlier hours, and returns in the next report as the previous one. The certificate hash also covers ${hasSchedule ? "the schedule, the figures and the previous certificate" : "the lots and terms"}. Keep them, because with them an auditor notices a rewritten history.`,
    "It does not prove":
      "Nothing shows that Prometheus or the hosts' exporters told the truth. Nor does the report prove the GPUs' location, ownership, cost or market value. It is no auditor's opinion.",
    "The lien":
      "The lien is only a note in this registry. It neither perfects a security interest nor reveals pledges made elsewhere.",
    "The keys": isLocalChain(chainId)
      ? "One party keeps this record and holds all keys, so its attestations are self-declared, and it could sign false readings. Preferably that party is the lender."
      : "The operator holds the hosts' keys. The oracles and auditors are only as independent as those who hold theirs.",
    ...(hasSchedule && {
      Eligibility: `A GPU counts if it worked in the last hour or for a total of one hour in the last ${windowText(schedule)}, was not broken in the last hour in which it answered, and is not excluded. One that worked less is missing if it was down for most of those hours, and otherwise unverified. A GPU is listed under the host with which it was pledged, even if it has moved.`,
      Health:
        "A GPU works while one of its values changes. It is broken if it draws no power, or if its exporter reports failed row remapping (NVIDIA only, and only where that metric is collected). It stays broken until a value shows the end of the fault. XID and ECC errors, overheating, throttling, NVLink and speed are not checked, so a GPU that counts can still be faulty.",
    }),
  };
}

export function itemsTable(
  name: string,
  title: string,
  lead: string,
  items: Readonly<Record<string, string | undefined>>,
): PaperTable {
  const rows = Object.entries(items).flatMap(([item, value]) => (value === undefined ? [] : { cells: [item, value] }));
  return { name, title, lead, columns: columnsOf({ Item: 1, Value: 4.6 }), rows };
}
