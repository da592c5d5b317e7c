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
