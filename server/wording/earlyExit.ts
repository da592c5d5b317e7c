import { counted } from "../protocol/plural.ts";
import type { EarlyExit } from "../schemas/pool.ts";

// The warning that a lessee can leave before the debt is repaid. Pages, dialogs, commands and the prospectus all use it.

export interface ExitFormatter {
  money(assets: bigint | string): string;
  day(at: bigint | string): string;
}

/**
 * Qualifies a statement that a lessee owes all its remaining rent. The exit fee leaves out a month that has begun, so
 * even a fee of the whole rent lets it save up to `hopedAssets` of its `CommittedRent`. Empty if it can save nothing.
 */
export function describeSaving(hopedAssets: bigint | null, money: (assets: bigint) => string) {
  if (!hopedAssets) return { en: "", ja: "" };
  return {
    en: `, except for at most ${money(hopedAssets)}, which a well-timed notice saves`,
    ja: `（解約の時期によっては最大${money(hopedAssets)}減ります）`,
  };
}

/** The sentence begins in lower case, so that it can follow a label. */
export function earlyExitClause(exit: EarlyExit, format: ExitFormatter) {
  const { lotId, leaseCount } = exit;
  const day = format.day(exit.exitAt);
  const fee = exit.feeAssets === "0" ? undefined : format.money(exit.feeAssets);
  const owed = exit.owedAssets === null ? undefined : format.money(exit.owedAssets);
  return {
    en:
      `the lessee of lot ${lotId} may leave on ${day} ${fee ? `for a fee of ${fee}` : "without a fee"}, ` +
      (owed ? `while ${owed} of senior debt is still owed.` : "while senior debt may still be owed.") +
      (leaseCount > 1 ? ` ${counted(leaseCount - 1, "other lease")} can end early too.` : ""),
    ja:
      `ロット${lotId}のリース先は${day}に${fee ? `解約金${fee}で` : "解約金なしで"}解約でき、その時点で` +
      (owed ? `シニア債務が${owed}残ります。` : "シニア債務が残っているおそれがあります。") +
      (leaseCount > 1 ? `ほかに${leaseCount - 1}件のリースも中途解約できます。` : ""),
  };
}

export function earlyExitText(exit: EarlyExit, format: ExitFormatter) {
  const { en, ja } = earlyExitClause(exit, format);
  return { en: `Not all rent is committed: ${en}`, ja: `賃料の一部は確定していません。${ja}` };
}
