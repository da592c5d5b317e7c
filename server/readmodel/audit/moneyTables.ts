import { FORMULA_WORDS, formulaText } from "../../model/formulas.ts";
import type { LedgerPart, ReplayedDate, ReplayedStep } from "../../model/replay.ts";
import type { SettingsJson } from "../../model/settings.ts";
import { stepName } from "../../model/stepName.ts";
import type { Reserve } from "../../schemas/history.ts";
import { exactText } from "../../audit/exactAmounts.ts";
import { arrearsOfStep, type ArrearsChange } from "../facility/arrears.ts";
import {
  columnsOf,
  dayText,
  totalOf,
  type Checked,
  type PaperPeriod,
  type PaperRow,
  type PaperTable,
} from "./paperTable.ts";
import { LEDGER_PARTS, ledgerTotal, type Ledger, type PeriodBooks } from "./periodBooks.ts";

// The tables of working papers about a facility's money: balances, their movements, the classes and the payment dates.

const PARTS: Readonly<Record<LedgerPart, string>> = {
  escrow: "Raised, not yet drawn",
  collections: "Collected, not yet paid out",
  reserve: "Liquidity reserve",
  trapped: "Cash held back",
  payees: "Owed to sponsor and payees",
  holders: "Owed to holders",
};

const MOVEMENTS: Readonly<Record<string, string>> = {
  Subscribed: "Subscriptions",
  DrawsUndone: "Draws undone",
  RefundingStarted: "Raise failed",
  Refunded: "Refunds",
  Drawn: "Drawn on lots",
  Refinanced: "Refinancing paid",
  PerformingStarted: "Start of performing",
  Collected: "Income collected",
  SurplusBooked: "Other money received",
  LotSold: "Lots sold",
  Redeemed: "Redemption",
  PaidOff: "Payoff",
  LossSettled: "Cash for lost lots",
  CoverTested: "Payment date",
  PaymentMade: "Last payment",
  Withdrawn: "Withdrawn by payees",
  Claimed: "Claimed by holders",
};

/** The result for a balance that the contract could not be asked for. */
export const NOT_COMPARED = "not compared";

/** The result for a figure that the model and the chain agree on. It does not say that the figure was paid. */
const MATCHES = "matches the chain";

const money = (assets: bigint) => ({ assets });

/** The balances at both ends, beside the contract's own at the end. `onChain` is undefined if no node has that state. */
export function balancesTable({ opening, closing }: PeriodBooks, onChain: Reserve | undefined): Checked {
  const verdicts: string[] = [];
  const rows = LEDGER_PARTS.map((part): PaperRow => {
    const [before, after] = [opening.ledger[part], closing.ledger[part]];
    const recorded = onChain?.parts.find((one) => one.part === part)?.assets;
    const verdict = recorded === undefined ? NOT_COMPARED : BigInt(recorded) === after ? MATCHES : "DIFFERS";
    verdicts.push(verdict);
    const chain = recorded === undefined ? null : money(BigInt(recorded));
    return { cells: [PARTS[part], money(before), money(after - before), money(after), chain, verdict] };
  });
  rows.push(totalOf(rows, "Total owed"));
  if (onChain !== undefined) {
    const heldAssets = BigInt(onChain.balanceAssets);
    const overAssets = heldAssets - BigInt(onChain.bookedAssets);
    verdicts.push(overAssets < 0n ? "DIFFERS" : "covered");
    rows.push({ cells: ["Tokens beyond what is owed", null, null, null, money(overAssets), verdicts.at(-1)!] });
    rows.push({ cells: ["Tokens held", null, null, null, money(heldAssets), null], isTotal: true });
  }
  const source =
    onChain === undefined
      ? "The contract's own figures are missing, because the server's node of the chain no longer has the state of that day."
      : "The contract's figures and its tokens were read from the chain at the last block of the period.";
  const table = {
    name: "balances",
    title: "Balances",
    lead: `The money that the facility holds for others, computed from its events. ${source}`,
    columns: columnsOf({ Part: 4, Opening: 3, Change: 3, Closing: 3, "Closing, by the contract": 3, Check: 2.4 }),
    rows,
  };
  return { table, exceptionCount: verdicts.filter((verdict) => verdict === "DIFFERS").length };
}

/** From the opening to the closing balances, day by day. Holders are not named. */
export function movementsTable({ opening, movements }: PeriodBooks): PaperTable {
  const cellsOf = (ledger: Ledger) => [...LEDGER_PARTS.map((part) => money(ledger[part])), money(ledgerTotal(ledger))];
  const rows: PaperRow[] = [
    { cells: [null, "Opening balance", null, ...cellsOf(opening.ledger)] },
    ...movements.map(({ dayAt, eventName, eventCount, change }) => ({
      cells: [{ dayAt }, MOVEMENTS[eventName] ?? eventName, { count: eventCount }, ...cellsOf(change)],
    })),
  ];
  const parts = Object.fromEntries(LEDGER_PARTS.map((part) => [PARTS[part], 3]));
  return {
    name: "movements",
    title: "Movements",
    lead: "What changed the balances, summed by day and kind. The last column is what came into the facility or left it.",
    columns: columnsOf({ Day: 2, Movement: 3.4, Events: 0, ...parts, Total: 3 }),
    rows: [...rows, totalOf(rows, null, "Closing balance")],
  };
}

/** The principal of each class from the start of the period to its end, and its interest. */
export function classesTable({ opening, closing, replayed }: PeriodBooks): PaperTable {
  const rows = replayed.settings.classes.map(({ symbol }, index): PaperRow => {
    const [before, after] = [opening.classes[index]!, closing.classes[index]!];
    const grown = (figure: keyof typeof before) => after[figure] - before[figure];
    // Principal that left a class without a loss was repaid, or refunded after a failed raise.
    const repaidAssets = grown("raisedAssets") - grown("lossAssets") - grown("outstandingAssets");
    const principal = [
      before.outstandingAssets,
      grown("raisedAssets"),
      -repaidAssets,
      -grown("lossAssets"),
      after.outstandingAssets,
    ];
    return { cells: [symbol, ...[...principal, grown("interestPaidAssets"), after.interestDueAssets].map(money)] };
  });
  return {
    name: "classes",
    title: "Tranches",
    lead: "The principal that the facility owes each tranche: opening + raised + repaid + written off = closing.",
    columns: columnsOf({
      Class: 2,
      Opening: 3,
      Raised: 3,
      Repaid: 3,
      "Written off": 3,
      Closing: 3,
      "Interest and income paid": 3,
      "Interest in arrears": 3,
    }),
    rows: [...rows, totalOf(rows, "Total")],
  };
}

/** What payment dates are written with. */
export interface DateTerms {
  readonly settings: SettingsJson;
  readonly decimalCount: number;
  /** An account's name, or its address. */
  readonly nameOf: (account: string) => string;
  readonly arrears: readonly ArrearsChange[];
}

/** The arrears at the start of the period, and those that each payment date in it left. */
export function arrearsTable({ fromAt, untilAt }: PaperPeriod, terms: DateTerms): PaperTable {
  const opening = terms.arrears.findLast((change) => change.fromAt < fromAt);
  const rows = terms.arrears.flatMap((change, place): PaperRow[] => {
    if (change !== opening && (change.fromAt < fromAt || change.fromAt >= untilAt)) return [];
    const after = change.date === undefined ? "Redemption or close" : `Payment date ${dayText(change.date.dueAt)}`;
    const first = [{ dayAt: change.fromAt }, after];
    const isMadeGood =
      change !== opening && change.parts.length === 0 && terms.arrears[place - 1]?.parts[0] !== undefined;
    if (isMadeGood) return [{ cells: [...first, "No arrears are left", money(0n), null] }];
    return change.parts.map((part) => ({
      cells: [...first, stepName(part, terms), money(BigInt(part.assets)), { dayAt: BigInt(part.sinceAt) }],
    }));
  });
  return {
    name: "arrears",
    title: "Arrears",
    lead:
      "Fees, interest and scheduled principal that were due and not paid, as they stood when the period began and after " +
      "each change in it. A date's arrears include what is left of the earlier ones, so two dates are not to be added.",
    columns: columnsOf({ Day: 2, After: 3, Debt: 5, Unpaid: 3, Since: 2 }),
    rows,
  };
}

/** Each step of these payment dates with its formula, recomputed and compared with the chain. */
export function paymentsTable(dates: readonly ReplayedDate[], terms: DateTerms): Checked {
  const table = {
    name: "payments",
    title: "Payment dates",
    lead:
      "The payment dates that were run in the period, recomputed by a second implementation of the rules. Each step gets " +
      "its amount due, or what the steps above have left. Products are rounded down to the token's smallest unit. " +
      '"Check" only compares the recomputed figures with those on the chain; "Outcome" says whether the step was paid.',
    columns: columnsOf({
      Date: 2,
      Step: 3.4,
      Rule: 5,
      Formula: 6.4,
      Due: 2.9,
      Paid: 2.9,
      "Due on the chain": 0,
      "Paid on the chain": 0,
      Check: 2.7,
      Transaction: 0,
      Outcome: 2.7,
    }),
    rows: dates.flatMap((date) => dateRows(date, terms)),
  };
  return { table, exceptionCount: dates.reduce((sum, { differenceCount }) => sum + differenceCount, 0) };
}

function dateRows(date: ReplayedDate, terms: DateTerms): PaperRow[] {
  const { dueAt: dayAt, cashAssets, transactionHash } = date;
  const rows = date.steps.map((replayed): PaperRow => {
    const { step, formula, due, paid } = replayed;
    const text = formulaText(formula, (assets) => exactText(assets, terms.decimalCount));
    const amounts = [due.modelled, paid.modelled, due.onChain, paid.onChain].map(money);
    const verdict = due.modelled === due.onChain && paid.modelled === paid.onChain ? MATCHES : "DIFFERS";
    return {
      cells: [
        { dayAt },
        stepName(step, terms),
        FORMULA_WORDS[formula.kind],
        text,
        ...amounts,
        verdict,
        transactionHash,
        outcomeOf(replayed, date, terms),
      ],
    };
  });
  const keptAssets = date.steps.reduce((left, { paid }) => left - paid.modelled, cashAssets);
  const paidRow = (name: string, assets: bigint, verdict: string | null) => [
    { dayAt },
    name,
    null,
    null,
    null,
    money(assets),
    null,
    null,
    verdict,
    transactionHash,
    null,
  ];
  if (keptAssets !== 0n) rows.push({ cells: paidRow("Stays in the reserve", keptAssets, null) });
  const verdict = date.differenceCount === 0 ? MATCHES : "DIFFERS";
  return [...rows, { cells: paidRow("Cash available", cashAssets, verdict), isTotal: true }];
}

/** Whether the chain paid a step, and what it means if it did not. */
function outcomeOf({ step, due, paid }: ReplayedStep, { index }: ReplayedDate, { arrears }: DateTerms): string {
  if (paid.onChain === due.onChain) return due.onChain === 0n ? "nothing due" : "paid in full";
  if (arrearsOfStep(arrears, index, step) !== undefined) return "IN ARREARS";
  return step.kind === "Reserve" ? "below its target" : "not behind schedule";
}
