import { planWithdrawal } from "../../../server/actions/lending/deposits.ts";
import { MARKET_TITLES } from "../../../server/actions/lending/markets.ts";
import { repayAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { placeOf } from "../../parts/loans/marketNow.ts";
import { describeHold, stateWords } from "../../parts/loans/stateWords.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import type { Loan } from "./figures.ts";
import { findMarket, findMarketPosition, type Books } from "./holdings.ts";
import { TaskLink, TaskRow, useTaskAmount } from "./TaskRow.tsx";
import type { Task } from "./tasks.ts";
import { taskWords } from "./taskWords.ts";

/** Held money, payments that wait to repay a loan, a sign of a loss behind a deposit, or a wind-up. */
export function LoanTask({ books, task }: { books: Books; task: Extract<Task, { loan: Loan }> }) {
  const [words, states] = [useWords(taskWords), useWords(stateWords)];
  const { language } = useLanguage();
  const amountIn = useTaskAmount(books.portfolio);
  const { loan } = task;
  const amount = (assets: string) => amountIn(assets, loan.asset);
  const [market, position] = [findMarket(books, loan), findMarketPosition(books, loan)];
  const name = useTrancheTitle()(market?.params.collateralToken) ?? loan.symbol;
  const href = `/markets/${loan.marketId}`;
  const toDeposit = <TaskLink href={`${href}?tab=lend&withdraw`} text={words.toDeposit} />;
  if (task.kind === "alarm")
    return (
      <TaskRow
        title={words.named(name, states.alarms[task.alarm])}
        tone={task.alarm === "unchecked" ? "warn" : "bad"}
        actions={toDeposit}
      >
        {task.alarm === "unchecked" ? states.unchecked : states.atRisk}
        {words.canTake(amount(loan.cashAssets))}
      </TaskRow>
    );
  if (task.kind === "windUp") {
    const expectedAssets = position?.outlook?.expectedAssets;
    const collecting = planned(states.collect, (context) => planWithdrawal(context, placeOf(market!), "all"));
    return (
      <TaskRow
        title={words.named(name, states.windUp)}
        tone="warn"
        actions={market === undefined || loan.cashAssets === "0" ? toDeposit : <ActionButton action={collecting} />}
      >
        {words.collected(amount(loan.collectedAssets), amount(loan.cashAssets))}
        {expectedAssets === undefined ? words.restUnknown : words.expected(amount(expectedAssets))}
      </TaskRow>
    );
  }
  if (task.kind === "sweep") {
    const repaying = planned(MARKET_TITLES.repayFromIncome, (context) => repayAllPlan(context, [loan]));
    return (
      <TaskRow
        title={words.sweepTitle(amount(loan.incomeAssets))}
        actions={<ActionButton action={repaying} variant="default" />}
      >
        {words.sweep}
      </TaskRow>
    );
  }
  const held = position?.held;
  const isUsual = held?.state === "NotShownAlive" || held?.state === "Payable";
  return (
    <TaskRow
      title={words.heldTitle(amount(loan.heldAssets))}
      {...(!isUsual && { tone: "warn" })}
      actions={<TaskLink href={href} text={words.toLoan} />}
    >
      {held && describeHold(states, held.state, deadlineText(held.untilAt, language))}
    </TaskRow>
  );
}
