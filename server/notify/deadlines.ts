import { utcText } from "../protocol/calendar.ts";
import { printable } from "../protocol/printable.ts";
import { checkCommand } from "../schemas/deadlineCommands.ts";
import { isOfRole, type Deadline } from "../schemas/deadlines.ts";
import { ROLE_WORDS } from "../wording/deadlineWords.ts";
import { runText, type Notice, type Subject } from "./notice.ts";
import type { Watched } from "./settings.ts";

// Turns deadlines into notices. Only whoever must act gets the command.

export const SUBJECT_OF: Readonly<Record<Deadline["kind"], Subject>> = {
  InvoiceDue: "InvoiceDue",
  LeaseDefault: "LeaseDefault",
  LeaseEnding: "LeaseNotice",
  HandOver: "LeaseNotice",
  RatingExpiring: "RatingExpiring",
  RatingMissing: "RatingExpiring",
  CurveExpiring: "CurveExpiring",
  CurveMissing: "CurveExpiring",
  IndexStale: "IndexStale",
  FixingDue: "FixingDue",
  OracleSetExpiring: "OracleSetExpiring",
  ProposalReady: "ProposalReady",
  ProposalLapsed: "ProposalReady",
  EvidenceExpiring: "EvidenceExpiring",
  Dispute: "Dispute",
  BondUnlocked: "BondUnlocked",
  RaiseEnding: "RaiseEnding",
  FundingEnding: "RaiseEnding",
  PaymentDate: "PaymentWaiting",
  PaymentStuck: "PaymentStuck",
  CurePeriod: "CurePeriod",
  LowDscr: "LowDscr",
  PaymentMissed: "CurePeriod",
  StandstillEnding: "Standstill",
  CallDate: "Maturity",
  AnticipatedRepayment: "Maturity",
  Maturity: "Maturity",
  CredentialExpiring: "CredentialExpiring",
  CredentialRequests: "CredentialRequests",
  RentStalled: "RentStalled",
  OracleSilence: "OracleSilence",
  TelemetryHalted: "TelemetryHalted",
  FaultSearch: "FaultSearch",
  LotRelease: "LotRelease",
  PauseBorrowing: "PauseBorrowing",
  LoanHeld: "LoanHeld",
  IncomeUnswept: "IncomeUnswept",
  OracleBondShort: "OracleBondShort",
  ListedLeaseEnd: "ListedLeaseEnd",
  Acceleration: "Acceleration",
  AuctionEnding: "AuctionEnding",
  Casualty: "Casualty",
  CallScheduled: "CallScheduled",
  CallToCancel: "CallToCancel",
};

/** Those who need not act hear of these only once they are a warning. */
const ROUTINE: readonly Subject[] = ["InvoiceDue", "RatingExpiring", "CurveExpiring", "FixingDue", "OracleSetExpiring"];
/** These change what shares are worth, so whoever watches a facility hears of them as early as the office. */
const OF_VALUE: readonly Subject[] = ["RatingExpiring", "CurveExpiring"];

/**
 * The others hear of a coming default through its invoice, of an auction by `LotForSale`, and of a dark lot by its cure
 * period. News of a coming pause would invite them to borrow first.
 */
const ONLY_FOR_ACTOR: readonly Deadline["kind"][] = ["LeaseDefault", "AuctionEnding", "Casualty", "PauseBorrowing"];

export function deadlineNotices(
  given: Deadline,
  {
    api,
    account,
    roles = [],
    facilities: held = [],
  }: Pick<Watched, "api" | "account" | "roles"> & Partial<Pick<Watched, "facilities">>,
): Notice[] {
  const deadline = checkCommand(given, { portal: api.href, account });
  const { deadlineId: id, kind, severity, role, accounts, command, actByAt, dueAt, isOverdue } = deadline;
  // A newer server can have kinds and roles that this program does not know.
  const subject = SUBJECT_OF[kind] as Subject | undefined;
  if (severity === null) return [];
  const mustAct =
    role === "anyone" || accounts.some((one) => one === account) || roles.some((one) => isOfRole(deadline, one));
  const isOfHolding = OF_VALUE.some((one) => one === subject) && deadline.facilities.some((one) => held.includes(one));
  const isRoutine = severity === "notice" && ROUTINE.some((one) => one === subject) && !isOfHolding;
  if (!mustAct && (ONLY_FOR_ACTOR.includes(kind) || isRoutine)) return [];
  const hasCommand = mustAct && command !== null;
  const sentences = [
    isOverdue && "Overdue.",
    !mustAct && `For the ${(role in ROLE_WORDS ? ROLE_WORDS[role].en : role).toLowerCase()}:`,
    deadline.what.en,
    deadline.otherwise.en,
    kind !== "InvoiceDue" &&
      actByAt !== dueAt &&
      !isOverdue &&
      `Act by ${utcText(actByAt)}, so that it takes effect in time.`,
    kind === "InvoiceDue" && `PDF: ${new URL(`v1/invoices/${deadline.target}.pdf`, api).href}`,
    hasCommand && runText(command),
  ];
  const { blanks, isChoice, target, lotId, leaseId, facilities } = deadline;
  return [
    {
      id,
      subject: subject ?? "Unwatched",
      severity,
      text: printable(sentences.filter(Boolean).join(" ")),
      page: mustAct ? deadline.page : facilities.length === 1 ? `facilities/${facilities[0]}` : "deadlines",
      // The end of its week does not mean that anybody has searched.
      ...(kind === "FaultSearch" && { isRecord: true }),
      task: {
        kind,
        role,
        accounts,
        actByAt,
        dueAt,
        isChoice,
        target,
        lotId,
        leaseId,
        ...(hasCommand && { command, blanks }),
      },
    },
  ];
}
