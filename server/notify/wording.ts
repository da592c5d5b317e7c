import { coverLimitText, coverText, percentDownText, percentExactText, percentUpText } from "../wording/ratios.ts";
import { decimalText } from "../wording/shownAmounts.ts";
import { printable } from "../base/apiClient.ts";
import type { Facility, LotDetail, LotMeterRecord } from "../schemas/api.ts";
import type { EnergyMonth } from "../schemas/energy.ts";
import type { NextPayment } from "../schemas/facilities.ts";
import type { Invoice, Lease } from "../schemas/leases.ts";
import type { Alert } from "../schemas/registry.ts";
import { addMonths, utcText } from "../protocol/calendar.ts";
import { invoiceNumber } from "../protocol/leasing/invoiceNumber.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import { DAY_SEC, epochStartAt } from "../protocol/units.ts";
import { BUDGET_WORDS } from "../wording/budgetWords.ts";
import { HOLDER_WORDS, holderNotesOf, type HolderFacts, type HolderNote } from "../wording/holderNotes.ts";
import { runText, type Notice } from "./notice.ts";

// Turns the API's answers into notices: when something needs attention, and in which words.

/** A sum of base units with its token's symbol. */
export type Money = (assets: bigint | string) => string;

/** A keeper normally runs a payment date within minutes. */
const KEEPER_SEC = BigInt(HOUR_SEC);
const LEASE_END_SEC = 30n * DAY_SEC;
const NEW_INVOICE_SEC = 30n * DAY_SEC;
const STANDSTILL_END_SEC = 7n * DAY_SEC;
/** Occasional failed scrapes cost a large lot a few GPU-hours, so losses below this share are not reported. */
const LOST_PART = 0.05;

export function alertNotice(alert: Alert, money: Money): Notice {
  const { alertId: id, severity, lotId, sinceAt, deadlineAt } = alert;
  const notice = (subject: Notice["subject"], text: string): Notice => ({
    id,
    subject,
    severity,
    text,
    page: "operator",
  });
  switch (alert.kind) {
    case "MissingNode": {
      const since =
        sinceAt === null ? "has no reading in the newest report" : `has sent no reading since ${utcText(sinceAt)}`;
      return notice(
        "NodeMissing",
        `Node ${alert.nodeId} of lot ${lotId} ${since}. Its GPUs count as down: check the host and its agent.`,
      );
    }
    case "BondShort": {
      const command = ["operator", "bond", "--lot", lotId!];
      const text = `The performance deposit of lot ${lotId} is ${money(alert.assets ?? 0n)} short. ${runText(command)}`;
      return { ...notice("BondShort", text), task: { command, blanks: [] } };
    }
    case "EvidenceExpiring": {
      const verb = severity === "notice" ? "expires" : "expired";
      return notice(
        "EvidenceExpiring",
        `Level ${alert.level} of the evidence of lot ${lotId} ${verb} at ${utcText(deadlineAt ?? 0n)}. Ask an auditor to attest it again.`,
      );
    }
    case "Frozen":
      return notice(
        "Duplicate",
        `Lot ${lotId} is frozen, because one of its GPUs is registered elsewhere too. Replace that GPU.`,
      );
    case "Duplicate":
      return notice("Duplicate", `A GPU of lot ${lotId} was registered in another lot too. That lot is frozen.`);
    case "Dispute": {
      const until = deadlineAt === null ? "" : ` The deadline is ${utcText(deadlineAt)}.`;
      const next =
        severity === "critical"
          ? `Without an answer the lot's performance deposit pays. The operator answers with: rackbond dispute answer --dispute ${alert.disputeId} --evidence FILE`
          : "It is answered, and waits for the arbiter.";
      return notice(
        "Dispute",
        `The hour from ${utcText(epochStartAt(BigInt(alert.epoch!)))} of lot ${lotId} is disputed (dispute ${alert.disputeId}).${until} ${next}`,
      );
    }
    case "Halted":
      return notice(
        "TelemetryHalted",
        `Telemetry is halted from ${utcText(epochStartAt(BigInt(alert.epoch!)))} on. No invoice is made until the halt is resolved.`,
      );
  }
}

/** A lot whose nodes sent readings for the newest hour, in which much of their GPUs' time is missing. */
export function lostTimeNotices(
  lot: LotDetail,
  [before, last]: readonly LotMeterRecord[],
  missingGpuCount: number,
): Notice[] {
  if (before === undefined || last === undefined || last.state === "Skipped") return [];
  const upSec = ({ meter }: LotMeterRecord) => Number(BigInt(meter.availableGpuSec) + BigInt(meter.curtailedGpuSec));
  const expectedCount = lot.gpuCount - missingGpuCount;
  const lostCount = expectedCount - (upSec(last) - upSec(before)) / HOUR_SEC;
  if (lostCount < Math.max(0.9, expectedCount * LOST_PART)) return [];
  const text = `The nodes of lot ${lot.lotId} report, but ${lostCount.toFixed(1)} of their ${expectedCount} GPU-hours were not measured in the newest hour. An exporter is frozen or GPUs are down: run rackbond agent check on the hosts.`;
  return [{ id: `unmeasured/${lot.lotId}`, subject: "ExporterFrozen", severity: "warning", text, page: "operator" }];
}

export function paymentNotices(facility: Facility, { asOfAt, dueAt, paymentIndex, wait }: NextPayment): Notice[] {
  if (dueAt === null || wait?.kind === "NotPaying" || BigInt(asOfAt) < BigInt(dueAt) + KEEPER_SEC) return [];
  const why =
    wait === null
      ? "no rent holds it back, so the token refuses it or no keeper runs; anyone can run rackbond keeper --once, with a deployment file that lists the facility"
      : wait.text;
  return [
    {
      id: `payment/${facility.address}/${paymentIndex}`,
      subject: "PaymentWaiting",
      // A punctual deal waits in these two ways every month. An overdue invoice has a warning of its own.
      severity: wait?.kind === "NotPaid" || wait?.kind === "HourNotFinal" ? "notice" : "warning",
      text: `The payment of ${nameOf(facility)} that was due at ${utcText(dueAt)} waits: ${printable(why)}.`,
      page: `facilities/${facility.address}`,
    },
  ];
}

/** The covenants that are broken, or within `marginBps` of their limit. */
export function covenantNotices(facility: Facility, ltvBps: number | null, marginBps: number): Notice[] {
  const { address, covenants, dscrBps, coverageBps } = facility;
  const percentLimit = (bps: number) => percentExactText(bps, " %");
  const times = { now: coverText, limit: coverLimitText };
  const least = { now: (bps: number) => percentDownText(bps, 2, " %"), limit: percentLimit };
  const most = { now: (bps: number) => percentUpText(bps, 2, " %"), limit: percentLimit };
  const amortises = `the deal amortises early${facility.hasWorkout ? " after the cure period" : ""}`;
  const tests = [
    ["trap", "debt service cover", dscrBps, covenants.trapDscrBps, times, "below", "cash is trapped"],
    ["amortise", "debt service cover", dscrBps, covenants.amortiseDscrBps, times, "below", amortises],
    ["coverage", "telemetry coverage", coverageBps, covenants.minCoverageBps, least, "below", "the covenant is broken"],
    ["ltv", "loan to value", ltvBps, covenants.maxLtvBps, most, "above", "the covenant is broken"],
  ] as const;
  return tests.flatMap(([key, name, nowBps, limitBps, shown, side, result]): Notice[] => {
    if (nowBps === null || limitBps === 0) return [];
    const roomBps = side === "below" ? nowBps - limitBps : limitBps - nowBps;
    // Coverage cannot exceed 100 %, so its margin is measured against the share that may be missing.
    const scaleBps = key === "coverage" ? 10_000 - limitBps : limitBps;
    if (roomBps * 10_000 >= scaleBps * marginBps) return [];
    return [
      {
        id: `covenant/${address}/${key}`,
        subject: "CovenantNear",
        severity: roomBps < 0 ? "critical" : "warning",
        text: `The ${name} of ${nameOf(facility)} is ${shown.now(nowBps)}; ${side} ${shown.limit(limitBps)}, ${result}.`,
        page: `facilities/${address}`,
      },
    ];
  });
}

/** A facility's trouble, the sale of its lots, and its early end. */
export function holderNotices(facts: HolderFacts, nowAt: bigint, money: Money): Notice[] {
  const { facility } = facts;
  const severityOf = ({ subject, isPast }: HolderNote): Notice["severity"] => {
    // Only this severity is never told again.
    if (isPast) return "notice";
    if (subject === "Standstill")
      return BigInt(facility.standstill!.untilAt!) - nowAt > STANDSTILL_END_SEC ? "notice" : "warning";
    return subject === "Unwind" || subject === "LowDscr" ? "critical" : "warning";
  };
  return holderNotesOf(facts, { words: HOLDER_WORDS.en, amount: money, time: utcText }).map((note) => ({
    id: `facility/${facility.address}/${note.subject}/${note.key}`,
    subject: note.subject,
    severity: severityOf(note),
    text: `${nameOf(facility)}: ${note.text}${note.subject === "LotForSale" ? ` To buy it: rackbond operator buy --lot ${note.lotId} --max-price PRICE` : ""}`,
    page: `facilities/${facility.address}`,
  }));
}

/** Lots that cost more to run than the facility's fee pays. */
export function costNotices(facility: Facility, { month, comparison }: EnergyMonth, money: Money): Notice[] {
  if (comparison?.isOverFee !== true) return [];
  const { metered, budgeted, feeAssets } = comparison;
  const text = BUDGET_WORDS.en.overFee(month, money(metered.costAssets), money(feeAssets), money(budgeted.costAssets));
  return [
    {
      id: `costs/${facility.address}`,
      subject: "CostsOverFee",
      severity: "warning",
      text: `${nameOf(facility)}: ${text}`,
      page: `facilities/${facility.address}`,
    },
  ];
}

/** A lease that was given notice, is in default with money owed, or ends within thirty days. */
export function leaseNotices(lease: Lease, nowAt: bigint): Notice[] {
  const name = `Lease ${lease.leaseId} on lot ${lease.lotId}`;
  const notice = (key: string, severity: Notice["severity"], text: string): Notice[] => [
    { id: `lease/${lease.leaseId}/${key}`, subject: "LeaseNotice", severity, text, page: "operator/leases" },
  ];
  if (lease.isInDefault)
    return lease.owedAssets === "0"
      ? []
      : notice("default", "critical", `${name} is in default: its lessee has not paid.`);
  const endAt = lease.endAt === null ? addMonths(BigInt(lease.startAt), lease.periodCount) : BigInt(lease.endAt);
  if (endAt <= nowAt) return [];
  if (lease.endCause === "Sale") {
    const cause =
      "its lot was sold in enforcement or by the investors who owned it, and the buyer does not keep the lease";
    return notice("sale", "critical", `${name} ends early, at ${utcText(endAt)}: ${cause}.`);
  }
  if (lease.endAt !== null)
    return notice("notice", "notice", `${name} ends early, at ${utcText(endAt)}: its lessee has given notice.`);
  return endAt - nowAt > LEASE_END_SEC ? [] : notice("end", "notice", `${name} ends at ${utcText(endAt)}.`);
}

/** Tells a lessee that a facility now gets its rent. */
export function assignmentNotice({ leaseId, lotId }: Lease, facility: Facility): Notice {
  return {
    id: `lease/${leaseId}/assigned/${facility.address}`,
    subject: "RentAssigned",
    severity: "notice",
    text: `The rent of lease ${leaseId} on lot ${lotId} is assigned to the facility ${nameOf(facility)}. Keep paying through the lease contract: money that is sent to the operator or the facility settles no invoice.`,
    endText: `New rent of lease ${leaseId} no longer goes to ${nameOf(facility)}. Each invoice names its payee, and is paid as before.`,
    page: `lessee?lease=${leaseId}`,
  };
}

/** An invoice that prepaid rent settled at once has no deadline, but the lessee must still book it. */
export function prepaidNotices(invoice: Invoice, nowAt: bigint, money: Money): Notice[] {
  const { leaseId, periodIndex, invoicedAt, dueAssets, leftAssets, receipts } = invoice;
  const isPrepaid = leftAssets === "0" && receipts.every(({ payer, at }) => payer === null && at === invoicedAt);
  if (!isPrepaid || nowAt > BigInt(invoicedAt) + NEW_INVOICE_SEC) return [];
  const number = invoiceNumber(leaseId, periodIndex);
  const text = `Invoice ${number} for ${money(dueAssets)} was issued at ${utcText(invoicedAt)}. Prepaid rent covers it, so there is nothing to pay.`;
  return [
    {
      id: `invoice/${number}/prepaid`,
      subject: "InvoiceDue",
      severity: "notice",
      text,
      page: `v1/invoices/${number}.pdf`,
      isRecord: true,
    },
  ];
}

export function createAmountFormatter(decimalCount: number, symbol = "dollars"): Money {
  return (assets) => `${decimalText(BigInt(assets), decimalCount).replace(/\.00$/, "")} ${printable(symbol)}`;
}

export function nameOf({ name, address }: Facility): string {
  return `${printable(name)} (${address.slice(0, 8)}…)`;
}
