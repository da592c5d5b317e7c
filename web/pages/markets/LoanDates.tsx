import type { Loan } from "../../../server/model/loanCourse.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { Moment } from "../../action/Moment.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { useCourse, usePayOut } from "./useMarket.ts";

interface LoanDatesProps {
  market: Market;
  /** The position after the new loan. Without held money, only the rules are shown. */
  loan: Loan;
  rateBps: number;
  formatter: MarketFormatter;
}

/** The three dates of a new loan: its interest starts, its money comes, and the shares' payments have repaid it. */
export function LoanDates({ market, loan, rateBps, formatter }: LoanDatesProps) {
  const { loan: words, cash, money, date, time } = formatter;
  const isMade = loan.heldAssets > 0n && loan.collateralShares > 0n;
  const payOut = usePayOut(market, loan, rateBps);
  const course = useCourse(market, loan, rateBps);
  return (
    <ol className="timeline" data-testid="loan-dates" aria-busy={isMade && course === undefined}>
      <Moment when={words.today} what={words.starts} />
      <Moment
        when={payOut === undefined ? words.afterMeters : words.about(time(payOut.at))}
        what={formatter.sentences([words.paidOut, payOut !== undefined && words.waitCosts(money(payOut.costAssets))])}
      >
        {isMade && cash(loan.heldAssets)}
      </Moment>
      {!isMade || course === undefined ? (
        <Moment when={words.later} what={words.repaysItself} />
      ) : course?.repaidAt ? (
        <Moment when={date(course.repaidAt, "month")} what={words.ends(money(course.interestAssets))} />
      ) : (
        <Moment
          when={words.later}
          what={course === null ? words.endUnknown : words.leftOver(money(course.leftAssets))}
        />
      )}
    </ol>
  );
}
