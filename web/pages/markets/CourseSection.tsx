import { loanToValueBpsOf, PRICE_SCALE } from "../../../server/model/market.ts";
import { loanCourseOf, type LoanCourse, type LoanDate } from "../../../server/model/quote.ts";
import { max } from "../../../server/protocol/bigints.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { percentUpText } from "../../../server/wording/ratios.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { bpsOfWad } from "../../format.ts";
import { useUnitText } from "../../signs.tsx";
import { useClassPlans } from "../../parts/tranche/classPlan.ts";
import { CourseChart } from "./CourseChart.tsx";
import { loanOf, type ShownLoan } from "./loanDraft.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { marketOf, type OwnMarket } from "../../parts/loans/marketNow.ts";

const ROW_COUNT = 3;
const EXAMPLE_SHARES = 10_000n;

interface CourseSectionProps {
  market: Market;
  own: OwnMarket | undefined;
  after: ShownLoan;
  rateBps: number;
  formatter: MarketFormatter;
}

/** How the shares' own payments repay a loan. Until there is a loan, it shows an example at half of the limit. */
export function CourseSection({ market, own, after, rateBps, formatter }: CourseSectionProps) {
  const { loan: words, coin, count, money, percent, date } = formatter;
  const { collateralToken } = market.params;
  const plan = useClassPlans(collateralToken).get(collateralToken);
  const asked = market.facility === null ? null : { params: { address: market.facility } };
  const isLoading = [
    useApiQuery("/v1/facilities/:address/calendar", asked),
    useApiQuery("/v1/facilities/:address/value", asked),
  ].some((answer) => answer.isLoading);
  const isLate = Boolean(useCoins().facilityOf(collateralToken)?.arrears);
  const unitText = useUnitText();
  const { price, lltvWad } = marketOf(market).price;
  const isExample = after.owedAssets === 0n || after.collateralShares === 0n;
  const whole = 10n ** BigInt(coin.decimalCount);
  const shares = after.collateralShares || EXAMPLE_SHARES * whole;
  const halfAssets = (shares * (price ?? 0n) * lltvWad) / PRICE_SCALE / WAD / 2n;
  const loan = isExample ? loanOf(shares, halfAssets - (halfAssets % whole), { price, lltvWad }) : after;
  const incomeAssets = isExample ? 0n : (own?.incomeAssets ?? 0n);
  const course =
    plan === undefined || price === null
      ? undefined
      : loanCourseOf(plan, { ...loan, price, lltvWad, borrowRateBps: rateBps, incomeAssets });
  if (course === undefined || plan === undefined)
    return (
      <Section title={words.course.plain}>
        {isLoading ? <Loading /> : <Empty title={price === null ? words.courseUnpriced : words.noSchedule} />}
      </Section>
    );
  const isSafe = course.repaidFatal === undefined && course.dates.at(-1)!.owedAssets === 0n;
  const columns: Column<LoanDate>[] = [
    { title: words.nextPayments(unitText(coin.unit)), cell: ({ dueAt }) => date(dueAt) },
    { title: words.sharesPay, isFigure: true, cell: ({ paidAssets }) => count(paidAssets) },
    { title: words.interest, isFigure: true, cell: ({ interestAssets }) => count(interestAssets) },
    { title: words.stillOwed, isFigure: true, cell: ({ owedAssets }) => <b>{count(owedAssets)}</b> },
    {
      title: words.loanToValue,
      isFigure: true,
      cell(row) {
        const bps = loanToValueBpsOf(row);
        return bps === null ? "—" : percentUpText(bps, 1);
      },
    },
  ];
  return (
    <Section
      className="loan-course"
      title={words.course[isExample ? "example" : isSafe ? "repays" : "fails"]}
      lead={
        <>
          {isExample && words.example(money(loan.owedAssets), count(shares))}
          {incomeAssets > 0n && words.incomeFirst(money(incomeAssets))}
          <Summary course={course} formatter={formatter} />
        </>
      }
      footer={
        <small>
          {words.assumes(percent(rateBps, 2))} {isLate && <span className="bad">{words.arrears}</span>}
        </small>
      }
    >
      <CourseChart
        course={course}
        formatter={formatter}
        nowAt={plan.nowAt}
        nowBps={loan.loanToValueBps ?? 0}
        limitBps={bpsOfWad(lltvWad)}
      />
      <DataTable
        caption={words.course.plain}
        columns={columns}
        rows={course.dates.slice(0, Math.min(ROW_COUNT, Math.max(1, course.repayments.length)))}
        rowKey={(row) => String(course.dates.indexOf(row))}
      />
    </Section>
  );
}

function Summary({ course, formatter }: { course: LoanCourse; formatter: MarketFormatter }) {
  const { loan: words, money, date } = formatter;
  const { repayments, interestAssets, repaidFatal } = course;
  const last = repayments.at(-1);
  if (repaidFatal !== undefined) return <span className="bad">{words.notEnough(date(repaidFatal.dueAt))}</span>;
  if (last === undefined) return words.repaidNow;
  if (last.owedAssets > 0n) return <span className="bad">{words.leftOver(money(last.owedAssets))}</span>;
  const largestAssets = repayments.map(({ repaidAssets }) => repaidAssets).reduce(max);
  return (
    <>
      <b>{words.paymentCount(repayments.length)}</b>
      {words.repayIt(money(largestAssets), repayments.length)}
      <b>{money(interestAssets)}</b>
      {words.ofInterest(money(last.repaidAssets), date(last.dueAt).replaceAll(" ", "\u00a0"))}
    </>
  );
}
