import type { Deadline } from "../schemas/deadlines.ts";
import { commandLine } from "../wording/deadlineWords.ts";

// The notices that `rackbond notify` sends, and the messages that carry them.

export const SUBJECTS = [
  "NodeMissing",
  "ExporterFrozen",
  "BondShort",
  "EvidenceExpiring",
  "Duplicate",
  "Dispute",
  "TelemetryHalted",
  "PaymentWaiting",
  "PaymentStuck",
  "CovenantNear",
  "LeaseNotice",
  "Standstill",
  "LowDscr",
  "RentInDoubt",
  "CostsOverFee",
  "LotForSale",
  "LossSettled",
  "PaidOff",
  "Unwind",
  "InvoiceDue",
  "RentAssigned",
  "LeaseDefault",
  "ClaimReady",
  "RatingExpiring",
  "CurveExpiring",
  "IndexStale",
  "FixingDue",
  "OracleSetExpiring",
  "ProposalReady",
  "BondUnlocked",
  "RaiseEnding",
  "CurePeriod",
  "Maturity",
  "CredentialExpiring",
  "CredentialRequests",
  "RentStalled",
  "OracleSilence",
  "FaultSearch",
  "LotRelease",
  "PauseBorrowing",
  "LoanHeld",
  "IncomeUnswept",
  "OracleBondShort",
  "ListedLeaseEnd",
  "Acceleration",
  "AuctionEnding",
  "Casualty",
  "CallScheduled",
  "CallToCancel",
  "LoanAtRisk",
  "LoanChanged",
  "DepositAtRisk",
  "Archive",
  "GasLow",
  "GpuMissing",
  "ReportsStalled",
  "CollateralReport",
  "Monitor",
  "NetworkFault",
  "Unwatched",
] as const;

export type Subject = (typeof SUBJECTS)[number];
export const SEVERITIES = ["critical", "warning", "notice"] as const;

/** What a program needs to act on a notice. Only whoever must act gets `command` and `blanks`. */
export type Task = Partial<
  Pick<Deadline, "kind" | "role" | "accounts" | "actByAt" | "dueAt" | "isChoice" | "target" | "lotId" | "leaseId"> &
    Record<"command" | "blanks", string[]>
>;

/** Something that needs attention, for as long as its cause lasts. */
export interface Notice {
  /** Stays the same as long as the cause does. */
  readonly id: string;
  readonly subject: Subject;
  readonly severity: (typeof SEVERITIES)[number];
  /** What happened and what to do, in one line. */
  readonly text: string;
  /** The portal's page about it. */
  readonly page: string;
  /** What is said at its end, if not the same. */
  readonly endText?: string;
  readonly task?: Task;
  /** It records something that has happened, so its end is no news. */
  readonly isRecord?: boolean;
  /** Nobody is reminded of it while it lasts. */
  readonly isToldOnce?: boolean;
}

/** How a notice changed since the last message. `changed` means a new severity or command; `lasting` is a reminder. */
export type Change = "began" | "changed" | "lasting" | "ended";

export interface NoticeUpdate extends Omit<Notice, "page" | "endText" | "task" | "isRecord" | "isToldOnce">, Task {
  readonly change: Change;
  readonly url: string;
}

/** Everything that one check has to report to one recipient. */
export interface Message {
  /** The same in every attempt to deliver it. */
  readonly id: string;
  readonly madeMs: number;
  readonly notices: readonly NoticeUpdate[];
  /** Whether its text leaves out the links, because the reader cannot reach the portal. */
  readonly isUnlinked?: boolean;
}

/** A mail with its own words and files. */
export interface Letter extends Pick<Message, "id" | "madeMs"> {
  readonly subject: string;
  readonly text: string;
  readonly attachments?: readonly { readonly filename: string; readonly content: Uint8Array }[];
}

/** A notice as recipients get it. One that has ended has no command any more. */
export function updateOf(
  { id, subject, severity, text, endText, page, task }: Notice,
  change: Change,
  portal: URL,
): NoticeUpdate {
  const update = { id, subject, severity, change, text, url: new URL(page, portal).href };
  if (change !== "ended") return { ...update, ...task };
  if (endText !== undefined) return { ...update, text: endText };
  return task?.command === undefined ? update : { ...update, text: text.replace(runText(task.command), "").trimEnd() };
}

/** The last sentence of a notice that has a command. */
export function runText(command: readonly string[]): string {
  return `Run: ${commandLine(command)}`;
}

const SHOWN_COUNT = 50;
const TITLE_LENGTH = 160;

const labelOf = ({ change, severity }: NoticeUpdate) =>
  change === "ended" ? "over" : change === "lasting" ? "still" : severity;

/** The title names the most severe notice, and how many others there are. */
export function titleOf({ notices }: Message): string {
  const [first, ...others] = notices as [NoticeUpdate, ...NoticeUpdate[]];
  const text = first.text.length > TITLE_LENGTH ? `${first.text.slice(0, TITLE_LENGTH)}…` : first.text;
  return `Rackbond, ${labelOf(first)}: ${text}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}

/**
 * The notices as text, as many as fit, and the number of the others.
 * @param escape keeps a notice's text from being read as the receiver's markup
 */
export function bodyOf({ notices, isUnlinked }: Message, escape = (text: string) => text, maxBytes = Infinity): string {
  const shown: string[] = [];
  let leftBytes = maxBytes - Buffer.byteLength(`… and ${notices.length} more.`);
  for (const notice of notices.slice(0, SHOWN_COUNT)) {
    const [head, tail] = [`${labelOf(notice)}: `, isUnlinked ? "" : `\n${notice.url}`];
    leftBytes -= Buffer.byteLength(`${head}${tail}\n\n`);
    // The first notice is always shown, if need be in part.
    const text = cut(escape(notice.text), shown.length === 0 ? leftBytes : Infinity);
    leftBytes -= Buffer.byteLength(text);
    if (leftBytes < 0 && shown.length > 0) break;
    shown.push(head + text + tail);
  }
  const hiddenCount = notices.length - shown.length;
  return [...shown, ...(hiddenCount > 0 ? [`… and ${hiddenCount} more.`] : [])].join("\n\n");
}

/** A text of at most so many bytes in UTF-8. A longer one ends in "…", after a whole character. */
export function cut(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(Math.max(0, maxBytes - Buffer.byteLength("…"))));
  return `${text.slice(0, read)}…`;
}
