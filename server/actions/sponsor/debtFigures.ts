import { sum } from "../../protocol/bigints.ts";
import type { Facility } from "../../schemas/api.ts";
import type { FacilityClass } from "../../schemas/facilities.ts";
import type { DateForecast } from "../../schemas/servicing.ts";
import { averageRateBpsOf } from "../../wording/debtTerms.ts";
import type { PriceFormatter } from "../../wording/priceWords.ts";
import { SERVICING_WORDS } from "../../wording/servicingWords.ts";
import type { Language } from "../figures.ts";

export interface Debt extends Pick<Facility, "state" | "marginBps" | "nextPaymentAt"> {
  readonly classes: readonly Pick<
    FacilityClass,
    "kind" | "couponBps" | "floating" | "outstandingAssets" | "owedAssets"
  >[];
}

interface Outlook {
  readonly asOfAt: string;
  readonly forecast: Pick<DateForecast, "dueAt" | "steps"> | null;
}

export interface DebtFigure {
  readonly label: string;
  readonly value: string;
  readonly note: string;
  readonly tone?: "bad" | undefined;
}

/** The balance, the rate and the next payment of the senior debt, for the portal and the command alike. */
export function debtFiguresOf(debt: Debt, outlook: Outlook, language: Language, format: PriceFormatter): DebtFigure[] {
  const words = SERVICING_WORDS[language].debt;
  const seniors = debt.classes.filter(({ kind }) => kind === "Senior");
  const balanceAssets = sum(seniors.map((one) => BigInt(one.outstandingAssets)));
  const owedAssets = sum(seniors.map((one) => BigInt(one.owedAssets)));
  const balance = {
    label: words.balance,
    value: format.amount(String(balanceAssets)),
    note: words.withInterest(format.amount(String(owedAssets))),
  };
  if (owedAssets === 0n) return [balance];
  const kinds = [
    words.coupon,
    seniors.length > 1 && words.average,
    seniors.some((one) => one.floating) && words.floating,
  ];
  const rate = {
    label: words.rate,
    value: format.percent(averageRateBpsOf(seniors, debt.marginBps)),
    note: kinds.filter(Boolean).join(words.separator),
  };
  return [balance, rate, ...nextPaymentOf(debt, outlook, language, format)];
}

/** What is due, arrears included, and not merely what the rent will pay of it. */
function nextPaymentOf(
  debt: Debt,
  { asOfAt, forecast }: Outlook,
  language: Language,
  format: PriceFormatter,
): DebtFigure[] {
  const words = SERVICING_WORDS[language].debt;
  const dueAt = forecast?.dueAt ?? debt.nextPaymentAt;
  if (dueAt === null) return [];
  const steps = forecast?.steps.filter(({ kind }) => ["Interest", "Principal", "Turbo"].includes(kind)) ?? [];
  // Early repayment takes only what is spare, so it never falls short.
  const isSwept = debt.state === "EarlyAmortisation";
  const isEarly = (kind: string) => kind === "Turbo" || (isSwept && kind === "Principal");
  const dueAssets = sum(steps.map((step) => BigInt(isEarly(step.kind) ? step.paidAssets : step.dueAssets)));
  const shortAssets = dueAssets - sum(steps.map(({ paidAssets }) => BigInt(paidAssets)));
  const notes = [
    words[BigInt(dueAt) < BigInt(asOfAt) ? "dueSince" : "dueOn"](format.day(dueAt)),
    isSwept && words.swept,
    debt.state === "Enforcement" && words.allDue,
    shortAssets > 0n && words.short(format.amount(String(shortAssets))),
  ];
  const value = forecast === null ? words.unknown : format.amount(String(dueAssets));
  const note = notes.filter(Boolean).join(words.separator);
  return [{ label: words.next, value, note, tone: shortAssets > 0n ? "bad" : undefined }];
}
