import { printable } from "../protocol/printable.ts";
import type { Facility } from "../schemas/api.ts";
import type { Lease } from "../schemas/leases.ts";
import { TRIGGER_WORDS } from "../wording/triggerNames.ts";
import { describeClaim, type LoanPlace } from "./loanWording.ts";
import type { Notice } from "./notice.ts";
import { nameOf } from "./wording.ts";

// What a depositor is told. Nobody sells shares for it, and the first to withdraw gets the idle cash, so nothing waits.

const COLLECT = ["invest", "withdraw", "--amount", "all"];

export interface Deposit {
  readonly facility: Facility;
  /** Those that pay the facility, the oldest first. */
  readonly leases: readonly Lease[];
  /** Overdue rent, or a lot that is down or unattested, leaves the shares without a value. */
  readonly isInDoubt: boolean;
  readonly isPaused: boolean;
  readonly isWindingUp: boolean;
  readonly collectableAssets: bigint;
}

export function listDepositNotices(place: LoanPlace, deposit: Deposit): Notice[] {
  const { facility, isPaused, isWindingUp, collectableAssets } = deposit;
  const symbol = printable(place.symbol);
  const tell = (key: string, severity: Notice["severity"], text: string): Notice => ({
    id: `deposit/${place.id}/${key}`,
    subject: "DepositAtRisk",
    severity,
    text,
    page: `markets/${place.id}`,
    // A depositor can do nothing about a wind-up, and it never ends.
    ...(isWindingUp && { isToldOnce: true }),
  });
  const advice = isWindingUp ? "" : " You can withdraw only the cash that is not lent, for as long as it lasts.";
  const stake = `Its payments repay the loans against ${symbol} in which your deposit is.${advice}`;
  const notices = listTroubles(deposit).map(({ key, text }) => ({
    ...tell(key, "critical", `${nameOf(facility)}: ${text} ${stake}`),
    endText: `${nameOf(facility)}: this warning has ended, which does not mean that your deposit is safe. ${text}`,
  }));
  if (isPaused) {
    const text = `The guardian has paused borrowing against ${symbol}, where you have a deposit. It does so when it fears a loss that the shares' price does not show.${advice}`;
    notices.push({ ...tell("paused", "warning", text), endText: `Borrowing against ${symbol} is open again.` });
  }
  if (!isWindingUp) return notices;
  const text = `The market for ${symbol} is in a wind-up, because ${nameOf(facility)} is ending. You can no longer withdraw. Instead you collect your part of its cash and of each repayment, which may be less than your deposit. Collecting early gains nothing.`;
  const endText = `The loans against ${symbol} are repaid, so you can withdraw your deposit again.`;
  const claim = `You can collect ${place.money(collectableAssets)} of your deposit in the market for ${symbol}.`;
  return [
    { ...tell("wind-up", "critical", text), endText },
    ...notices,
    ...(collectableAssets === 0n ? [] : [describeClaim(place, `collect/${collectableAssets}`, claim, COLLECT)]),
  ];
}

function listTroubles({ facility, leases, isInDoubt }: Deposit): { key: string; text: string }[] {
  // A former lessee's default says nothing about a lot that is let again.
  const defaulted = facility.lotIds
    .flatMap((lotId) => leases.findLast((lease) => lease.lotId === lotId) ?? [])
    .filter(({ isInDefault }) => isInDefault);
  const breaches = facility.breaches.map(({ trigger, subjectId }) => ({
    key: `breach/${trigger}/${subjectId}`,
    text: `A covenant is breached: ${TRIGGER_WORDS[trigger].toLowerCase()}.`,
  }));
  return [
    ...defaulted.map(({ leaseId, lotId }) => ({
      key: `default/${leaseId}`,
      text: `The lessee of lot ${lotId} is in default.`,
    })),
    ...breaches,
    ...(isInDoubt
      ? [
          {
            key: "doubt",
            text: "Its shares' value is unknown, because rent is overdue, or a lot is down or lacks evidence or a rating.",
          },
        ]
      : []),
    ...(facility.classes[0]!.missedAt === null
      ? []
      : [{ key: "missed", text: "Its senior tranche has missed interest." }]),
  ];
}
