// The figures of a credit committee's report, as plain JSON. Amounts are whole units of the deal's currency, ratios are
// fractions (0.05 is 5 %), and days are ISO dates. definitions.ts says what each figure means.

export interface Bilingual {
  en: string;
  ja: string;
}

export interface CreditReport {
  deal: string;
  currency: string;
  /** What each class pays in. */
  sources: { name: string; amount: number }[];
  uses: { lots: number; reserve: number; returned: number };
  cashFlow: CashFlow;
  /** The loan to value on the first day. */
  collateral: Collateral;
  /** The most senior first, the residual class last. */
  classes: ClassRisk[];
  /** Only a purchase with a call date has it. */
  yieldToWorst?: YieldToWorst;
  /** The first is the base case. */
  scenarios: ScenarioReport[];
  /** The payment dates of the base case. */
  dates: DateReport[];
  paths: { count: number; seed: string; trappedShare: number; amortisedShare: number; enforcedShare: number };
  /** The scenario that the report leads with, and its mean month while it has rent, on the agreed schedule. */
  lead: { name: string; cashFlow: CashFlow; monthlyService: number };
  /** Money at the closing beside `sources` and `uses`. */
  closing: { prepayment: number; upfrontFees: number };
  /** If false, the equity's yields and losses mean nothing. */
  hasEquityStake: boolean;
  /** Only if the report was given the deal's file. */
  sizing?: Sizing;
  sensitivity: Sensitivity;
  /** Of all senior tranches together. */
  worstDefault: WorstDefault & { lossAtHalfResale: number; sale: Sale | null };
  /** Every other figure assumes a security agent that acts in time. These losses, by class, have none. */
  withoutAgent: {
    worstDefault: WorstDefault & { sale: Sale | null };
    classes: { expectedLoss: number; worstDefault: WorstDefault }[];
  };
  /** Debt and hardware on the first day and on each date of the agreed schedule. */
  outlook: { on: string; debt: number; hardware: number; straightLine: number }[];
  keyFigures: KeyFigures;
  /** The terms that a facility on the contracts would lack. Several are followed by one named "all". */
  assumptions: { name: string; text: Bilingual; without: KeyFigures }[];
  policy: Policy;
  /** Only if the lender has a policy of its own: the figures without it. Expected losses are by senior tranche. */
  underContractRules?: {
    policy: Policy;
    sizing?: Sizing;
    sizingOnPayingMonths?: Sizing;
    worstDefault: WorstDefault & { sale: Sale | null };
    expectedLosses: number[];
  };
  /** Only if months without rent set the lowest cover. */
  gap?: Gap;
  /** Only if the file gives balances: the lowest cover on the instalments that they replace. */
  unscaledCover?: CoverTest | null;
}

export interface Policy {
  targetCover: number;
  targetAdvance: number;
  /** What a forced sale brings, as a part of the market curve value. */
  salePrice: number;
  /** From a default to the sale; null if the contracts' rules decide. */
  saleMonths: number | null;
  /** What the lender has set. The others are Rackbond's assumptions. */
  own: ("targetCover" | "targetAdvance" | "salePrice" | "saleMonths")[];
  /** Those in a sentence, if there are any. */
  text?: Bilingual;
}

/** The forced sale after a default: its last day, the months from the end of the first unpaid month, and its proceeds. */
export interface Sale {
  on: string;
  months: number;
  amount: number;
}

/** The figures on the months that pay, without the tests that include a date in `untestedOn`. */
export interface Gap {
  pauses: Pause[];
  on: string[];
  untestedOn: string[];
  /** By payment date: what paused lots would bring after their bills while others pay. These figures count it. */
  pausedRents: readonly number[];
  /** What the dates `on` lack for bills and debt service: with the deal's debt, and in `sizing` with the largest. */
  cash: number;
  sizing?: Sizing & { cash: number };
  sensitivity: Sensitivity;
}

/** Months of the deal, from 1, in which a lot lacks rent. It is "empty" between its lease and a reletting. */
export interface Pause {
  lot: string;
  cause: "notStarted" | "free" | "prepaid" | "empty" | "ended";
  firstMonth: number;
  lastMonth: number;
}

/** The grid and the break-evens that the papers show: those of the months that pay, if no price can close a gap. */
export function shownSensitivityOf({ sensitivity, gap }: CreditReport): Sensitivity & { isOnPayingMonths: boolean } {
  const isOnPayingMonths = gap !== undefined && sensitivity.breakEvenPrice === null;
  return { ...(isOnPayingMonths ? gap.sensitivity : sensitivity), isOnPayingMonths };
}

export function leadOf({ scenarios, lead }: CreditReport): ScenarioReport {
  return scenarios.find(({ name }) => name === lead.name)!;
}

export function leadFirst(report: CreditReport): ScenarioReport[] {
  return [...new Set([leadOf(report), ...report.scenarios])];
}

/** The classes that have something at stake, with their figures in the leading case. */
export function classesOf(report: CreditReport): ClassRisk[] {
  const classes = report.classes.map((one, index) => ({ ...one, ...leadOf(report).classes[index]! }));
  return report.hasEquityStake ? classes : classes.slice(0, -1);
}

export type SizingTest = "cover" | "advance" | "value" | "repayment";

export interface Sizing {
  targets: { cover: number; advance: number; value: number };
  /** 0 if no size meets the tests. */
  largestDebt: number;
  binding: SizingTest | "cost";
  /** The lowest first. The last is the cost that is left to finance; tests which allow that much are left out. */
  limits: { test: SizingTest | "cost"; debt: number }[];
}

/** A cover after the real bills, with the sums over the dates of its test. */
export interface CoverTest {
  ratio: number;
  on: string;
  net: number;
  service: number;
}

/** The lowest covers on the agreed schedule. Prices are parts of the assumed ones. */
export interface Sensitivity {
  cover: CoverTest | null;
  /** Null if none gives a cover of 1, or if use does not matter. */
  breakEvenPrice: number | null;
  breakEvenUse: number | null;
  prices: number[];
  /** If use does not matter, there is one row, whose use is null. */
  rows: { use: number | null; covers: (CoverTest | null)[] }[];
  /** The cover without the empty months before a reletting; null if there are none. */
  gaplessCover: number | null;
}

/** The worst month for all rent to stop, and the last with a loss. Both count from 1, and are null without a loss. */
export interface WorstDefault {
  loss: number;
  month: number | null;
  untilMonth: number | null;
}

export interface KeyFigures {
  largestDebt?: number;
  cover: number | null;
  /** By senior class. */
  worstLoss: number[];
  /** By class; null for an equity without a stake. */
  yields: (number | null)[];
}

/** What the equity gets in one ending. Day and state are those of the payoff, and null in the base case. */
export interface EndingReport {
  yield: number;
  amount: number;
  on: string | null;
  state: "Performing" | "CashTrap" | "EarlyAmortisation" | null;
}

/** The ending with the lowest yield, beside the base case and the ending with the least amount. */
export interface YieldToWorst extends EndingReport {
  stake: number;
  base: EndingReport;
  least: EndingReport;
  text: Bilingual;
}

/** The base case from rent to the cash for debt service, summed over the deal's life. */
export interface CashFlow {
  /** The months in which a lease runs. */
  monthCount: number;
  rent: number;
  /** What the operator spends on the lots that have a budget. */
  costs: Record<"power" | "colocation" | "staff" | "spares" | "insurance", number>;
  /** What the facility pays the operator for these costs. */
  operatingFee: number;
  otherFees: number;
  /** The rent less `operatingFee` and `otherFees`. */
  forDebtService: number;
  /** All interest and principal that the senior classes get. */
  debtService: number;
}

export interface Collateral {
  debt: number;
  cost: number;
  reserve: number;
  /** What the fixed senior fees take from the lots' values. */
  fixedFees: number;
  /** The lots' values and the reserve, less `fixedFees`. */
  value: number;
  loanToCost: number;
  /** Null if nothing has a value. */
  loanToValue: number | null;
  /** The same if the lots had no leases. */
  loanToHardware: number | null;
  lots: LotReport[];
  /** The lots' market curve value. */
  hardware: number;
}

/** value = min(cost, rent + hardware × (1 − haircut)). Under a take-or-pay lease, `hardware` is what is left after it. */
export interface LotReport {
  name: string;
  cost: number;
  /** After the senior fees' share. */
  rent: number;
  hardware: number;
  haircut: number;
  /** Null if no rent counts. */
  discountRate: number | null;
  value: number;
}

export interface ClassFigures {
  /** −1 if nothing came back. */
  yield: number;
  /** Null if nothing came back. */
  averageLifeYears: number | null;
  loss: number;
}

/** A class: its figures in the base case, on random paths, and under growing stress. */
export interface ClassRisk extends ClassFigures {
  name: string;
  /** What it paid in. A loan's residual class is its operator, and also has the book value that was not drawn. */
  amount: number;
  expectedLoss: number;
  /** The standard error of `expectedLoss`. */
  expectedLossError: number;
  /** The expected loss at a correlation of 0. */
  unlinkedLoss: number;
  lossChance: number;
  tailLoss: number;
  /** These three are null if the class never loses in that way. */
  breakEvenDefault: number | null;
  breakEvenRentFall: number | null;
  /** Counted from 1. */
  exposedUntilMonth: number | null;
  worstDefault: WorstDefault;
  /** The first day: its flow is minus the stake, plus any upfront fee and undrawn money. */
  opening: { stake: number; balance: number; flow: number };
  /** Only if the file gives a balance in its place: what the tranche's schedule leaves on the first day. */
  scheduledBalance?: number;
}

export interface ScenarioReport {
  name: string;
  title: Bilingual;
  /** What is assumed and what happened, in a few sentences. */
  story: Bilingual;
  /** The worst state while a senior class was owed anything. */
  worstState: "Performing" | "CashTrap" | "EarlyAmortisation" | "Enforcement";
  lowestCover: { ratio: number; on: string } | null;
  highestLoanToValue: { ratio: number; on: string } | null;
  rent: number;
  sales: number;
  /** What the operator gets and spends for running the lots. Null if the deal has no budget. */
  operator: { fee: number; costs: number } | null;
  classes: ClassFigures[];
  /** By class. */
  lossesWithoutAgent: number[];
  /** The lowest `rentCover`, which the papers show as the covenant's cover. */
  lowestRentCover: { ratio: number; on: string } | null;
  /** After the real bills; `lowestCover` is the covenant's. */
  lowestRealCover: CoverTest | null;
  dates: CaseDate[];
  /** After the real bills too, but as if no breach swept cash or sold the lots. */
  scheduledCover: CoverTest | null;
}

export interface DateReport {
  on: string;
  rent: number;
  fees: number;
  interest: number;
  principal: number;
  residual: number;
  /** These are as the date leaves them. */
  debt: number;
  reserve: number;
  trapped: number;
  value: number;
  cover: number | null;
  loanToValue: number | null;
}

/** A payment date, in whole units of the deal's currency. */
export interface CaseDate extends DateReport {
  /** The last month of the deal that has ended, from 0. */
  month: number;
  /** The real operating costs, and the part of them that the operating fee does not pay. */
  bills: number;
  topUp: number;
  /** What the operating fee takes of the rent before interest. */
  operatingFee: number;
  /** The rent less the senior fees, and at least 0. */
  covenantNet: number;
  /** The rent less the senior fees and the top-up. */
  net: number;
  /** Interest and scheduled principal, as the covenant counts them. */
  service: number;
  /** The same, but without any balloon. A tranche that is all balloon counts in equal parts. */
  realService: number;
  /** Only on the months that pay: what paused lots would bring after their bills. */
  pausedRent?: number;
  /** `net` ÷ `realService` over the covenant's number of dates, or over all dates of a shorter term. */
  realCover: number | null;
  /** As `cover`, but null after a forced sale or the term if a lessee still pays. */
  rentCover: number | null;
  /** The lots that are still held, by their resale curves. */
  hardware: number;
  /** The equity is last. Its flow includes what a loan's operator gets beside the waterfall. */
  classes: { interest: number; principal: number; flow: number; balance: number }[];
}
