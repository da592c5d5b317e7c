import type { Loan, LoanCourse, LoanDate } from "../../../server/model/loanCourse.ts";
import { measureLoan } from "../../../server/model/market.ts";
import { max } from "../../../server/protocol/bigints.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { useCoins } from "../../api/coins.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { useUnitText } from "../../signs.tsx";
import { DateBars } from "./DateBars.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { useCourse, useMarketFigures } from "./useMarket.ts";

const ROW_COUNT = 3;
const EXAMPLE_SHARES = 10_000n;

interface CourseSectionProps {
  market: Market;
  after: Loan;
  rateBps: number;
  formatter: MarketFormatter;
}

/** How the shares' own payments repay a loan. Until there is a loan, it shows an example at the limit. */
export function CourseSection({ market, after, rateBps, formatter }: CourseSectionProps) {
  const { loan: words, coin, count, money, percent, date } = formatter;
  const { totals, state } = useMarketFigures(market);
  const isLate = Boolean(useCoins().facilityOf(market.params.collateralToken)?.arrears);
  const unitText = useUnitText();
  const isExample = after.owedAssets === 0n || after.collateralShares === 0n;
  const whole = 10n ** BigInt(coin.decimalCount);
  const collateralShares = after.collateralShares || EXAMPLE_SHARES * whole;
  const mostAssets = measureLoan(totals, { borrowShares: 0n, collateralShares }, state).maxAssets ?? 0n;
  const example = { collateralShares, owedAssets: mostAssets - (mostAssets % whole), incomeAssets: 0n, heldAssets: 0n };
  const loan = isExample ? { ...after, ...example } : after;
  const course = useCourse(market, loan, rateBps);
  if (!course || loan.owedAssets === 0n)
    return (
      <Section title={words.course.plain}>
        {course === undefined ? <Loading /> : <Empty title={course === null ? words.noSchedule : words.noDebt} />}
      </Section>
    );
  const columns: Column<LoanDate>[] = [
    { title: words.nextPayments(unitText(coin.unit)), cell: ({ dueAt }) => date(dueAt) },
    { title: words.sharesPay, isFigure: true, cell: ({ paidAssets }) => count(paidAssets) },
    { title: words.interest, isFigure: true, cell: ({ interestAssets }) => count(interestAssets) },
    { title: words.stillOwed, isFigure: true, cell: ({ owedAssets }) => <b>{count(owedAssets)}</b> },
  ];
  const debts = [{ dueAt: state.nowAt, ...loan }, ...course.dates];
  return (
    <Section
      className="loan-course"
      title={words.course[isExample ? "example" : course.repaidAt === null ? "fails" : "repays"]}
      lead={
        <>
          {isExample && words.example(money(loan.owedAssets), count(collateralShares))}
          <Summary course={course} formatter={formatter} />
        </>
      }
      footer={
        <small>
          {words.assumes(percent(rateBps, 2))} {isLate && <span className="bad">{words.arrears}</span>}
        </small>
      }
    >
      {course.dates.length > 0 && (
        <>
          <DateBars
            title={words.chart}
            dates={debts.map(({ dueAt, owedAssets }) => ({ dueAt, assets: owedAssets }))}
            formatter={formatter}
          />
          <DataTable
            caption={words.course.plain}
            columns={columns}
            rows={course.dates.slice(0, ROW_COUNT)}
            rowKey={(row) => String(course.dates.indexOf(row))}
          />
        </>
      )}
    </Section>
  );
}

function Summary({ course, formatter }: { course: LoanCourse; formatter: MarketFormatter }) {
  const { loan: words, money, date } = formatter;
  const { dates, interestAssets, leftAssets } = course;
  const last = dates.at(-1);
  if (last === undefined || leftAssets > 0n) return <span className="bad">{words.leftOver(money(leftAssets))}</span>;
  const largestAssets = dates.map(({ repaidAssets }) => repaidAssets).reduce(max);
  return (
    <>
      <b>{words.paymentCount(dates.length)}</b>
      {words.repayIt(money(largestAssets), dates.length)}
      <b>{money(interestAssets)}</b>
      {words.ofInterest(money(last.repaidAssets), date(last.dueAt).replaceAll(" ", "\u00a0"))}
    </>
  );
}
