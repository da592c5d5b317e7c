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
  "CovenantNear",
  "RedemptionReady",
  "LeaseNotice",
  "Unwatched",
] as const;

export type Subject = (typeof SUBJECTS)[number];
export const SEVERITIES = ["critical", "warning", "notice"] as const;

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
}

/** How a notice changed since the last message. `changed` means a new severity; `lasting` is a reminder. */
export type Change = "began" | "changed" | "lasting" | "ended";

export interface NoticeUpdate extends Omit<Notice, "page"> {
  readonly change: Change;
  readonly url: string;
}

/** Everything that one check has to report to one recipient. */
export interface Message {
  /** The same in every attempt to deliver it. */
  readonly id: string;
  readonly madeMs: number;
  readonly notices: readonly NoticeUpdate[];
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

export function bodyOf({ notices }: Message): string {
  const shown = notices.slice(0, SHOWN_COUNT).map((one) => `${labelOf(one)}: ${one.text}\n${one.url}`);
  const hiddenCount = notices.length - shown.length;
  return [...shown, ...(hiddenCount > 0 ? [`… and ${hiddenCount} more.`] : [])].join("\n\n");
}
