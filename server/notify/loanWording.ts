import { OVERDUE_SEC } from "../model/heldMoney.ts";
import { HOLD_SEC, PRICE_SCALE } from "../model/market.ts";
import { utcText } from "../protocol/calendar.ts";
import { printable } from "../protocol/printable.ts";
import { DAY_SEC, WAD } from "../protocol/units.ts";
import { shownDebt } from "../wording/shownAmounts.ts";
import type { LoanChange } from "./loanChanges.ts";
import { runText, type Notice } from "./notice.ts";
import type { Money } from "./wording.ts";

// What a borrower is told, and when.

export interface LoanPlace {
  readonly id: string;
  /** Of the collateral. */
  readonly symbol: string;
  readonly money: Money;
  /** Of the loan token, and so of the shares. */
  readonly decimalCount: number;
}

export interface HeldLoan {
  readonly assets: bigint;
  readonly borrowedAt: bigint;
  readonly hasDebt: boolean;
  /** Why `settleLoan` is refused now. */
  readonly refusalCode: string | undefined;
}

export interface OlderLoan {
  readonly debtAssets: bigint;
  readonly collateralShares: bigint;
  readonly lltvWad: bigint;
  /** Null if there is no usable one. */
  readonly price: bigint | null;
}

/** It shows life, and pays out or takes back. */
const SETTLE = ["exit", "claim"];

const OBSTACLES: Readonly<Record<string, string>> = {
  Market_NotShownAlive: "nobody has shown that the GPUs worked after the loan",
  Market_BorrowingPaused: "the guardian has paused borrowing",
  Market_WindingUp: "the market is in a wind-up",
  Market_Unhealthy: "the debt is above 60 % of the shares' price",
  Market_MayNotSend: "your wallet may not send these shares",
};

function addCommand({ id }: LoanPlace, words: readonly string[], text: string): Pick<Notice, "text" | "page" | "task"> {
  const command = [...words, "--market", id];
  return { text: `${text} ${runText(command)}`, page: `markets/${id}`, task: { command, blanks: [] } };
}

/** Money in a market that waits for its owner. `key` has the amount, so that new money is told too. */
export function describeClaim(place: LoanPlace, key: string, text: string, words: readonly string[]): Notice {
  const id = `claim/${place.id}/${key}`;
  return { id, subject: "ClaimReady", severity: "notice", isRecord: true, ...addCommand(place, words, text) };
}

/** Held money that is overdue, or that is the borrower's own. */
export function listHeldNotices(place: LoanPlace, loan: HeldLoan, nowAt: bigint): Notice[] {
  const { assets, borrowedAt, hasDebt, refusalCode } = loan;
  const name = `The ${place.money(assets)} that you borrowed against ${printable(place.symbol)}`;
  if (!hasDebt) return [describeClaim(place, `held/${assets}`, `${name} are still held, and you owe nothing.`, SETTLE)];
  if (nowAt <= borrowedAt + OVERDUE_SEC) return [];
  const expiresAt = borrowedAt + HOLD_SEC;
  const cause =
    refusalCode === undefined
      ? "nobody has asked for their payment"
      : (OBSTACLES[refusalCode] ?? "the shares have no price, or the token refuses the payment");
  const text =
    nowAt > expiresAt
      ? `${name} were not paid out by ${utcText(expiresAt)}. They cost interest until they are taken back.`
      : `${name} are overdue, because ${cause}. After ${utcText(expiresAt)} they are taken back, and you owe the interest until then.`;
  return [
    {
      id: `loan/${place.id}/held`,
      subject: "LoanAtRisk",
      severity: nowAt >= expiresAt - DAY_SEC ? "critical" : "warning",
      endText: `${name} are no longer overdue.`,
      ...addCommand(place, SETTLE, text),
    },
  ];
}

export function describeChange(
  { id, symbol, money }: LoanPlace,
  { kind, transactionHash, assets }: LoanChange,
): Notice {
  const name = `your loan against ${printable(symbol)}`;
  const texts = {
    PaidOut: `${money(assets)} of ${name} were paid out to your wallet.`,
    TakenBack: `${money(assets)} of ${name} were not paid out in seven days. They were taken back, and have repaid that much of your debt. You still owe the interest.`,
    Repaid: `The income of your shares has repaid ${name}. You can take the shares back, and their further income is yours.`,
  };
  return {
    id: `loan/${id}/${kind}/${transactionHash}`,
    subject: "LoanChanged",
    // Only this severity is never told again.
    severity: "notice",
    text: texts[kind],
    page: `markets/${id}`,
    isRecord: true,
  };
}

/** Income of posted shares stays in the market until somebody takes it. */
export function incomeNotices(place: LoanPlace, assets: bigint, hasDebt: boolean): Notice[] {
  if (assets === 0n) return [];
  const use = hasDebt ? "It earns no interest, and has not lowered your debt yet" : "It is not sent by itself";
  const text = `Your collateral in ${printable(place.symbol)} has earned ${place.money(assets)}. ${use}.`;
  return [describeClaim(place, String(assets), text, ["invest", hasDebt ? "repay-from-income" : "claim-income"])];
}

/** A price can fall in one step, so every such loan gets a warning. It is critical within a tenth of its limit. */
export function describeOlderLoan(place: LoanPlace, loan: OlderLoan): Notice {
  const { debtAssets, collateralShares, lltvWad, price } = loan;
  const limitAssets = price === null ? null : (((collateralShares * price) / PRICE_SCALE) * lltvWad) / WAD;
  const isNear = limitAssets !== null && debtAssets * 10n > limitAssets * 9n;
  const name = `loan of ${place.money(shownDebt(debtAssets, place.decimalCount))} against ${printable(place.symbol)}`;
  const limit = limitAssets === null ? "is not known now" : `is now ${place.money(limitAssets)}`;
  const text = `Your ${name} is on contracts of 0.10.0 or earlier, where strangers can liquidate it once it exceeds its limit. That limit ${limit}, and can fall in one step. Repay the loan, or add collateral.`;
  return {
    id: `loan/${place.id}/older`,
    subject: "LoanAtRisk",
    severity: isNear ? "critical" : "warning",
    endText: `Your loan against ${printable(place.symbol)} has ended. Its page shows whether it was repaid or liquidated.`,
    isToldOnce: !isNear,
    ...addCommand(place, ["invest", "repay", "--amount", "all"], text),
  };
}
