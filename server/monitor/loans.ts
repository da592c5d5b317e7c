import { Failure } from "../base/failure.ts";
import { partyKey } from "../protocol/partyNames.ts";
import { FIRST_LOAN } from "../schemas/schedule.ts";
import { amountFault, amountIn } from "../wording/typedAmount.ts";
import { dayOf, loansAt, type Declarations, type DeclaredTerms, type Loan } from "./declarations.ts";
import { clockAt, hasFile } from "./folder.ts";
import { keysOf } from "./keys.ts";

// Finds the loan that a user means, and declares its terms.

const TERMS = [
  "lender",
  "borrower",
  "reference",
  "currency",
  "advanceRate",
  "lifeMonths",
  "windowHours",
  "plan",
] as const;

export type LoanOptions = Pick<DeclaredTerms, (typeof TERMS)[number]> & {
  readonly loan?: string;
  readonly addLender?: string;
  readonly debt?: string;
  readonly asOf?: string;
};

export const loanText = ({ loanId, lender }: Loan) => (lender === undefined ? loanId : `${lender} (${loanId})`);
export const notifyFileOf = (loanId: string) => (loanId === FIRST_LOAN ? "notify.json" : `notify-${loanId}.json`);

/** The one loan with this id, lender or reference. An only loan needs no name. */
export function findLoan(loans: readonly Loan[], name = ""): Loan | undefined {
  const isNamed = (loan: Loan) =>
    [loan.loanId, loan.lender, loan.reference, loanText(loan)].some((one) => one && partyKey(one) === partyKey(name));
  const found = name === "" ? loans : loans.filter(isNamed);
  return found.length === 1 ? found[0] : undefined;
}

export function loanNamed(loans: readonly Loan[], name?: string): Loan {
  const loan = findLoan(loans, name);
  if (loan !== undefined) return loan;
  throw new Failure("Monitor_WhichLoan", `name one of these loans with --loan: ${loans.map(loanText).join(", ")}`);
}

export function centsIn(text: string, currency: string): bigint {
  const typed = amountIn(text, 2, undefined, currency);
  if (typed.kind === "amount") return typed.units;
  throw new Failure("Config_Invalid", `correct ${JSON.stringify(text)}. ${amountFault(typed, 2, currency).en}`);
}

/** The dates of a declaration that holds from now on, or from an earlier day. */
export function datedFrom(day?: string) {
  const madeAt = clockAt();
  const fromAt = day === undefined ? madeAt : Date.parse(day) / 1000;
  if (fromAt > madeAt) throw new Failure("Config_Invalid", `--as-of must not be after ${dayOf(madeAt)}, today in UTC`);
  return { madeAt, fromAt };
}

/** Adds the given terms to `declared`, and returns their loan's id, if any is meant. */
export function declareTerms(folder: string, declared: Declarations, options: LoanOptions): string | undefined {
  const { addLender, debt, currency, reference } = options;
  const given = TERMS.flatMap((name) => (options[name] === undefined ? [] : [[name, options[name]] as const]));
  if (given.length === 0 && (addLender ?? debt ?? options.loan) === undefined) return undefined;
  const loans = loansAt(declared);
  let name = options.loan ?? (options.lender && findLoan(loans, options.lender)?.loanId);
  if (addLender !== undefined) {
    // A repeated command adds nothing, but a lender can have a second loan under another reference.
    name = loans.find((one) => findLoan([one], addLender) && (!reference || findLoan([one], reference)))?.loanId;
    if (name === undefined) {
      name = `loan-${loans.length + 1}`;
      const parties = { holder: keysOf(folder).holderOf(name).address, borrower: loans[0]!.borrower ?? "" };
      declared.terms.push({ madeAt: 0, fromAt: 0, loanId: name, lender: addLender, ...parties });
    }
  }
  const loan = loanNamed(loansAt(declared), name);
  const { loanId } = loan;
  const hasBegun =
    declared.hosts.length === 0
      ? loanId === FIRST_LOAN && hasFile(folder, "deployment")
      : declared.hosts.some((host) => host.loanId === loanId);
  if (hasBegun && currency !== undefined && currency !== loan.currency)
    throw new Failure(
      "Config_Invalid",
      `the costs of ${loanText(loan)} are recorded in ${loan.currency}; add a loan in ${currency} with --add-lender and --reference, and move the hosts to it`,
    );
  const dated = hasBegun ? datedFrom(options.asOf) : { madeAt: 0, fromAt: 0 };
  if (given.length > 0) declared.terms.push({ ...dated, loanId, ...Object.fromEntries(given) });
  if (debt !== undefined) {
    const debtCents = String(centsIn(debt, currency ?? loan.currency));
    declared.terms.push({ ...datedFrom(options.asOf ?? dayOf(clockAt())), loanId, debtCents });
  }
  return loanId;
}
