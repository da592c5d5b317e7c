import { Link } from "wouter";
import { toneOf } from "../../../server/actions/lending/markets.ts";
import type { Prospect } from "../../../server/model/netValue.ts";
import { ltvBpsOf } from "../../../server/protocol/cover.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { percentExactText, percentUpText } from "../../../server/wording/ratios.ts";
import { useWholeList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Caution } from "../../components/Hint.tsx";
import { bpsOfWad, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { lendWords } from "../../parts/loans/lendWords.ts";
import { To } from "./PositionActions.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { ProspectText } from "../../parts/tranche/ProspectPair.tsx";
import type { Prospects } from "./useProspects.ts";

type Loan = Portfolio["loans"][number];

/** What the account lent and owes in each market, and what it owes as the borrower of facilities. */
export function LoansTable({ portfolio, prospects }: { portfolio: Portfolio; prospects: Prospects }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const lend = useWords(lendWords);
  const titleOf = useTrancheTitle();
  const markets = useWholeList("/v1/markets", "after", { query: { limit: 200 } }).data;
  const { wealth, facilityLoans = [] } = portfolio;
  const loans = portfolio.loans.filter((one) => one.supplyAssets + one.borrowAssets + one.collateralShares !== "000");
  const money = (of: { asset: string }, assets: string) => {
    const { assetDecimalCount, assetSymbol } = wealth.find(({ asset }) => asset === of.asset)!;
    return <Amount assets={assets} decimalCount={assetDecimalCount} unit={assetSymbol} />;
  };
  const figure = (title: string, cell: Column<Loan>["cell"]) => ({ key: title, title, isFigure: true, cell });
  const prospect = (title: string, name: keyof Prospect) =>
    figure(title, ({ marketId: id }) => prospects.has(id) && <ProspectText of={prospects.get(id)!} name={name} />);
  const paramsOf = ({ marketId }: Loan) => markets?.find(({ id }) => id === marketId)?.params;
  const lends = loans.some(({ supplyAssets }) => supplyAssets !== "0");
  const owes = loans.some(({ borrowAssets }) => borrowAssets !== "0");
  const lent = figure(words.lent, (loan) => money(loan, loan.supplyAssets));
  const debt = figure(words.debt, (loan) => (
    <>
      {money(loan, loan.borrowAssets)}
      {loan.borrowAssets !== "0" && <small>{words.atRate(percentText(loan.borrowRateBps, language))}</small>}
    </>
  ));
  const columns: Column<Loan>[] = [
    {
      key: "market",
      title: words.market,
      cell: (loan) => (
        <Link href={`/markets/${loan.marketId}${loan.supplyAssets === "0" ? "" : "?tab=lend"}`}>
          {titleOf(paramsOf(loan)?.collateralToken) ?? (loan.symbol || words.market)}
        </Link>
      ),
    },
    ...(lends ? [lent, prospect(words.yearly, "yieldBps"), prospect(words.inDefault, "lossBps")] : []),
    ...(owes || !lends ? [debt] : []),
    ...(owes ? [figure(words.loanToValue, loanToValue)] : []),
    { key: "actions", title: "", cell: (loan) => <LoanActions loan={loan} /> },
  ];
  function loanToValue(loan: Loan) {
    const [lltv, healthWad] = [paramsOf(loan)?.lltv, BigInt(loan.healthWad ?? 0)];
    if (loan.borrowAssets === "0") return "—";
    if (lltv === undefined || healthWad === 0n) return words.unknown;
    return (
      <>
        <span className={toneOf({ healthWad })}>{percentUpText(ltvBpsOf(BigInt(lltv), healthWad)!, 1)}</span>
        <small>{words.liquidatedAt(percentExactText(bpsOfWad(lltv)))}</small>
      </>
    );
  }
  return (
    <>
      {loans.length > 0 && (
        <div>
          <DataTable caption={words.loans} columns={columns} rows={loans} rowKey={({ marketId }) => marketId} />
          {lends && <Caution lead={lend.canTakeAll}>{lend.ofTodaysLoans}</Caution>}
        </div>
      )}
      {facilityLoans.map((loan) => (
        <div key={loan.facility}>
          <Link href={`/facilities/${loan.facility}`}>{loan.facilityName}</Link>
          {words.youOwe} {money(loan, loan.owedAssets)} {words.atCoupon(percentText(loan.rateBps, language))}
        </div>
      ))}
    </>
  );
}

/** The way out of a market: to repay, or else to withdraw a deposit, or else to take pledged shares back. */
function LoanActions({ loan: { marketId, borrowAssets, supplyAssets } }: { loan: Loan }) {
  const words = useWords(portfolioWords);
  if (borrowAssets === "0" && supplyAssets !== "0")
    return <To href={`/markets/${marketId}?tab=lend&withdraw`} text={words.withdraw} />;
  return <To href={`/markets/${marketId}?tab=repay`} text={borrowAssets === "0" ? words.takeBack : words.repay} />;
}
