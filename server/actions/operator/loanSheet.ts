import { committedRent } from "../../model/committedRent.ts";
import type { Loan } from "../../model/financing/loan.ts";
import { LOAN_TERMS } from "../../model/financing/loanFile.ts";
import { BPS } from "../../protocol/units.ts";
import { LOAN_WORDS } from "../../wording/loanWords.ts";
import type { PriceFormatter } from "../../wording/priceWords.ts";
import { coverLimitText, coverText } from "../../wording/ratios.ts";
import type { Effect } from "../action.ts";
import type { Language } from "../figures.ts";
import { folded, leading } from "../ranks.ts";
import { bothLanguages } from "./amounts.ts";
import type { Proposal } from "./loanProposal.ts";

type Formatter = Omit<PriceFormatter, "words">;

/** The five main figures of a loan. The offer and every dialog take them from here. */
export function loanFiguresOf(loan: Loan, language: Language, format: Formatter) {
  const words = LOAN_WORDS[language];
  const amount = (assets: bigint) => format.amount(String(assets));
  const day = (at: bigint) => format.day(String(at));
  const { dates, monthCount, operatingCosts: costs } = loan;
  // The last date also returns the reserve.
  const usual = dates.slice(0, monthCount - 1).toSorted((one, other) => Number(one.backAssets - other.backAssets));
  const least = usual[0]!;
  const isLevel = amount(least.backAssets) === amount(usual.at(-1)!.backAssets);
  return [
    {
      label: words.received,
      value: amount(loan.netCashAssets),
      note: words.receivedNote(amount(loan.principalAssets), amount(loan.reserveAssets), amount(loan.depositAssets)),
    },
    {
      label: words.rate,
      value: format.percent(loan.allInRateBps),
      note: words.rateNote(format.percent(loan.couponBps), amount(loan.interestAssets)),
    },
    {
      label: words.payment,
      value: amount(dates[1]!.paymentAssets),
      note: words.paymentNote(monthCount, day(dates[0]!.dueAt)),
    },
    {
      label: isLevel ? words.back : words.leastBack,
      value: amount(least.backAssets),
      note: costs === null ? words.netNote : words.backNote(amount(least.costsAssets)),
    },
    { label: words.lienEnd, value: day(loan.lienEndAt), note: words.lienNote(day(loan.callableAt)) },
  ];
}

/** The main figures for a preview, with the debt that they come from. */
export function sheetEffects({ loan }: { loan: Loan }, format: Formatter): Effect[] {
  const figures = { en: loanFiguresOf(loan, "en", format), ja: loanFiguresOf(loan, "ja", format) };
  const effects = figures.en.map((_, place) => ({
    label: bothLanguages((to) => figures[to][place]!.label),
    after: bothLanguages((to) => figures[to][place]!.value),
  }));
  const [principal, first] = [format.amount(String(loan.principalAssets)), format.day(String(loan.dates[0]!.dueAt))];
  const debt = {
    label: bothLanguages((to) => LOAN_WORDS[to].debt),
    after: bothLanguages((to) =>
      LOAN_WORDS[to].debtText(principal, format.percent(loan.couponBps), loan.monthCount, first),
    ),
  };
  const deposit = {
    label: bothLanguages((to) => LOAN_WORDS[to].deposit),
    after: bothLanguages(() => format.amount(String(loan.depositAssets))),
  };
  return [...effects.slice(0, -1).map(leading), debt, ...effects.slice(-1), ...folded(deposit)];
}

export function covenantsText(language: Language, format: Formatter): string {
  const { trapDscrBps, maxLtvBps, minCoverageBps } = LOAN_TERMS;
  return LOAN_WORDS[language].covenants(
    coverLimitText(trapDscrBps),
    format.percent(maxLtvBps),
    format.percent(minCoverageBps),
  );
}

/** What the lot's evidence and the lessee's options mean for a borrower. */
export function dutiesOf(
  { lease, attestedUntilAt }: Proposal["leased"],
  language: Language,
  format: Formatter,
): string[] {
  const words = LOAN_WORDS[language];
  const day = (at: bigint) => format.day(String(at));
  const { renewalPeriodCount } = lease.terms.exit;
  const { exit, purchase } = committedRent(lease, lease.terms.startAt);
  return [
    words.evidence(attestedUntilAt === null ? null : day(attestedUntilAt)),
    exit !== null && words.mayLeave(day(exit.at)),
    purchase !== null && words.mayBuy(format.amount(String(purchase.assets)), day(purchase.at)),
    renewalPeriodCount > 0 && lease.periodCount === lease.terms.periodCount && words.mayRenew,
  ].filter((line) => line !== false);
}

/** The term sheet of a proposed loan: its five main figures, its terms as sentences, and what could block its draw. */
export function termSheetOf(
  { loan, leased }: Pick<Proposal, "loan" | "leased">,
  language: Language,
  format: Formatter,
) {
  const words = LOAN_WORDS[language];
  const amount = (assets: bigint) => format.amount(String(assets));
  const day = (at: bigint) => format.day(String(at));
  const percent = (bps: number | bigint) => format.percent(Number(bps));
  const { currency, attestedUntilAt } = leased;
  const { openInvoices, operatingCosts: costs } = loan;
  const terms = [
    words.size(
      amount(loan.byCoverAssets),
      amount(loan.byValueAssets),
      coverText(loan.dscrBps),
      percent(loan.ltvBps),
      amount(loan.bookAssets),
    ),
    words.proposal,
    words.closing(day(loan.closingAt), amount((loan.principalAssets * BigInt(loan.couponBps)) / BPS / 360n)),
    words.window(LOAN_TERMS.earlyDays, day(loan.lastDrawAt)),
    costs !== null &&
      words.costs(`${costs.powerPerKWh} ${currency.code}`, `${costs.colocationPerKWMonth} ${currency.code}`),
    words.punctual,
    ...dutiesOf(leased, language, format),
    covenantsText(language, format),
  ];
  const warnings = [
    loan.netCashAssets <= 0n && words.noCash,
    attestedUntilAt !== null && attestedUntilAt <= loan.closingAt && words.expiresFirst(day(attestedUntilAt)),
    openInvoices.count > 0 && words.slowPayer(openInvoices.count, amount(openInvoices.assets)),
  ].filter((line) => line !== false);
  return { figures: loanFiguresOf(loan, language, format), terms: terms.filter((line) => line !== false), warnings };
}
