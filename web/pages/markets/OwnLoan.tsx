import { Alert, Group, Stack } from "@mantine/core";
import { claimIncome, repayFromIncome } from "../../../server/actions/lending/income.ts";
import { findHoldState, HOLD_SEC, loanToValueBpsOf, measureLoan } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { percentExactText, percentUpText } from "../../../server/wording/ratios.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { bpsOfWad } from "../../format.ts";
import { placeOf, type OwnMarket } from "../../parts/loans/marketNow.ts";
import { describeHold } from "../../parts/loans/stateWords.ts";
import { describeLoan } from "./loanDraft.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { useCourse, useMarketFigures, usePayOut } from "./useMarket.ts";

export interface OwnProps {
  market: Market;
  own: OwnMarket;
  formatter: MarketFormatter;
}

/** The visitor's debt, its held money with what that waits for, and the month in which the loan will be repaid. */
export function OwnLoan({ market, own, formatter }: OwnProps) {
  const { loan: words, states, cash, money, count, percent, date, time } = formatter;
  const { totals, state } = useMarketFigures(market);
  const loan = describeLoan(totals, own);
  const course = useCourse(market, loan, market.borrowRateBps);
  const payOut = usePayOut(market, loan, market.borrowRateBps);
  const hold = findHoldState(totals, own.position, state);
  if (loan.owedAssets === 0n && hold === null) return null;
  const ltvBps = loanToValueBpsOf(measureLoan(totals, own.position, state));
  // After the expected time the GPUs may be down, or the keeper away, and nothing more is promised.
  const isOnTime = hold === "NotShownAlive" && payOut !== undefined && payOut.at > state.nowAt;
  return (
    <Section title={words.yourLoan} id="own-loan">
      <Stack>
        <Figures perRow={4}>
          <Figure label={words.debt} note={words.atRate(percent(market.borrowRateBps, 2))}>
            {cash(loan.owedAssets)}
          </Figure>
          {hold !== null && (
            <Figure label={words.heldMoney} note={words.notInWallet}>
              {cash(loan.heldAssets)}
            </Figure>
          )}
          <Figure label={words.pledgedShares}>{count(loan.collateralShares)}</Figure>
          {market.isOlder ? (
            <Figure label={words.loanToValue} note={words.limitOf(percentExactText(bpsOfWad(state.lltvWad)))}>
              {ltvBps === null ? words.unknown : percentUpText(ltvBps, 1)}
            </Figure>
          ) : (
            loan.owedAssets > 0n && (
              <Figure label={words.repaidBy}>
                {course === undefined && <Loading lineCount={1} />}
                {course === null && words.unknown}
                {course && (course.repaidAt === null ? words.never : date(course.repaidAt, "month"))}
              </Figure>
            )
          )}
        </Figures>
        {hold !== null && (
          <Alert color={isOnTime || hold === "Payable" ? "gray" : "yellow"} role="status">
            {formatter.sentences([
              words.isHeld(money(loan.heldAssets)),
              isOnTime && words.expectedAt(time(payOut.at)),
              isOnTime && words.waitCosts(money(payOut.costAssets)),
              describeHold(states, hold, time(loan.borrowedAt + HOLD_SEC)),
            ])}
          </Alert>
        )}
      </Stack>
    </Section>
  );
}

/** The payments that the pledged shares have earned. Beside debt they can only repay it, except in an older market. */
export function WaitingIncome({ market, own, formatter: { words, cash } }: OwnProps) {
  if (own.incomeAssets === 0n) return null;
  const owes = own.position.borrowShares > 0n;
  const actions = !owes ? [claimIncome] : market.isOlder ? [repayFromIncome, claimIncome] : [repayFromIncome];
  return (
    <div className="surface loan-remark">
      <div className="spread">
        <small>{words.income}</small>
        <b>{cash(own.incomeAssets)}</b>
      </div>
      {owes && !market.isOlder && <small>{words.incomeRepays}</small>}
      <Group gap="xs" mt="xs">
        {actions.map((one) => (
          <ActionButton
            key={one.name}
            action={planned(one.title, (context) => one.plan(context, { market: placeOf(market) }))}
            size="xs"
            variant="default"
            flex="auto"
          />
        ))}
      </Group>
    </div>
  );
}
