import { Stack } from "@mantine/core";
import { Fragment } from "react";
import { Link } from "wouter";
import { claimAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { BPS } from "../../../server/protocol/units.ts";
import { roundedWealth } from "../../../server/wording/portfolioFigures.ts";
import type { Portfolio, Wealth } from "../../../server/schemas/money.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useWholeList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { bpsOfWad, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { toneOf } from "../../../server/actions/lending/markets.ts";
import { useOwn } from "../../own.ts";
import { useTrancheTitle } from "../facility/offer/useTrancheTitle.ts";
import { lendWords } from "../markets/lendWords.ts";
import { Caution } from "../markets/LoanCard.tsx";
import { knownSum } from "./figures.ts";
import { To } from "./PositionActions.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { PositionsTable } from "./PositionsTable.tsx";
import { ProspectPair, ProspectText } from "./ProspectPair.tsx";
import { blended, type Prospect, type Weighted } from "./prospects.ts";
import { useProspects, type Prospects } from "./useProspects.ts";

/** All that the account has and owes: the sums in each token, its positions and its loans. */
export function WealthSection({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { currencies = [] } = useCoins();
  const prospects = useProspects(portfolio);
  const wealth = portfolio.wealth.map(roundedWealth);
  const uninvested = currencies.filter(({ asset }) => !wealth.some((one) => one.asset === asset));
  const claimAll = wealth.some(({ claimableAssets }) => claimableAssets !== "0") && (
    <ActionButton action={planned(words.claimAll, (context) => claimAllPlan(context, portfolio))}>
      {words.claimAll}
    </ActionButton>
  );
  return (
    <Section title={words.have} actions={claimAll}>
      <Stack gap="xl">
        {[...wealth, ...uninvested].map((one) => (
          <Fragment key={one.asset}>
            <WealthFigures of={one} />
            <WholeProspect parts={[...prospects.values()].filter(({ asset }) => asset === one.asset)} />
          </Fragment>
        ))}
        <PositionsTable portfolio={portfolio} prospects={prospects} />
        <LoansTable portfolio={portfolio} prospects={prospects} />
      </Stack>
    </Section>
  );
}

/** The sums in one token. Of a token in which nothing is invested there is only the cash. */
function WealthFigures({ of }: { of: Pick<Wealth, "asset" | "assetSymbol" | "assetDecimalCount"> & Partial<Wealth> }) {
  const words = useWords(portfolioWords);
  const { asset, netAssets } = of;
  const cashAssets = useOwn(["portfolio cash", asset], ({ contracts, account }) =>
    contracts.classToken(asset).balanceOf(account),
  );
  if (netAssets === undefined && (cashAssets ?? 0n) === 0n) return null;
  const parts = [
    [words.claimable, of.claimableAssets],
    [words.lent, of.lentAssets],
    [words.debt, of.debtAssets],
  ] as const;
  return (
    <InMoney of={{ decimalCount: of.assetDecimalCount, unit: of.assetSymbol }}>
      <Figures perRow={6}>
        {netAssets !== undefined && (
          <Figure
            label={words.net}
            note={netAssets === null ? words.noValue : cashAssets === undefined ? words.noCash : words.netNote}
            isLarge
          >
            <Money assets={knownSum([netAssets, cashAssets], of.assetDecimalCount)} />
          </Figure>
        )}
        {netAssets !== undefined && (
          <Figure label={words.invested}>
            <Money assets={knownSum([of.classAssets, of.vaultAssets], of.assetDecimalCount)} />
          </Figure>
        )}
        {parts.map(
          ([label, assets = "0"]) =>
            assets !== "0" && (
              <Figure key={label} label={label}>
                <Money assets={assets} />
              </Figure>
            ),
        )}
        <Figure label={words.assets} note={words.cashNote}>
          <Money assets={cashAssets ?? null} />
        </Figure>
      </Figures>
    </InMoney>
  );
}

/** The yield and the loss of all that is invested or lent in one token. */
function WholeProspect({ parts }: { parts: (Weighted & { isLoading: boolean })[] }) {
  const words = useWords(portfolioWords);
  if (parts.length === 0) return null;
  const whole = blended(parts, sum(parts.map(({ assets }) => assets ?? 0n)));
  return <ProspectPair of={parts.some(({ isLoading }) => isLoading) ? undefined : whole} words={words} />;
}

type Loan = Portfolio["loans"][number];

/** What the account lent and owes in each market. */
function LoansTable({ portfolio: { loans, wealth }, prospects }: { portfolio: Portfolio; prospects: Prospects }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const lend = useWords(lendWords);
  const titleOf = useTrancheTitle();
  const markets = useWholeList("/v1/markets", "after", { query: { limit: 200 } }).data;
  if (loans.length === 0) return null;
  const money = (title: string, field: "supplyAssets" | "borrowAssets"): Column<Loan> => ({
    key: field,
    title,
    isFigure: true,
    cell(loan) {
      const { assetDecimalCount, assetSymbol } = wealth.find(({ asset }) => asset === loan.asset)!;
      return <Amount assets={loan[field]} decimalCount={assetDecimalCount} unit={assetSymbol} />;
    },
  });
  const prospect = (title: string, name: keyof Prospect): Column<Loan> => ({
    key: name,
    title,
    isFigure: true,
    cell: ({ marketId }) => prospects.has(marketId) && <ProspectText of={prospects.get(marketId)!} name={name} />,
  });
  const paramsOf = ({ marketId }: Loan) => markets?.find(({ id }) => id === marketId)?.params;
  const lends = loans.some(({ supplyAssets }) => supplyAssets !== "0");
  const owes = loans.some(({ borrowAssets }) => borrowAssets !== "0");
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
    ...(lends
      ? [money(words.lent, "supplyAssets"), prospect(words.yearly, "yieldBps"), prospect(words.inDefault, "lossBps")]
      : []),
    ...(owes || !lends ? [money(words.debt, "borrowAssets")] : []),
    ...(owes ? [{ key: "ratio", title: words.loanToValue, isFigure: true, cell: loanToValue }] : []),
    { key: "actions", title: "", cell: (loan) => <LoanActions loan={loan} /> },
  ];
  function loanToValue(loan: Loan) {
    const [lltv, healthWad] = [paramsOf(loan)?.lltv, BigInt(loan.healthWad ?? 0)];
    if (loan.borrowAssets === "0") return "—";
    if (lltv === undefined || healthWad === 0n) return words.unknown;
    return (
      <>
        <span className={toneOf({ healthWad })}>{percentText((BigInt(lltv) * BPS) / healthWad, language, 1)}</span>
        <small>{words.liquidatedAt(percentText(bpsOfWad(lltv), language, 1))}</small>
      </>
    );
  }
  return (
    <div>
      <DataTable caption={words.loans} columns={columns} rows={loans} rowKey={({ marketId }) => marketId} />
      {lends && <Caution lead={lend.canTakeAll}>{lend.ofTodaysLoans}</Caution>}
    </div>
  );
}

/** The way out of a market: to repay, or else to withdraw a deposit, or else to take pledged shares back. */
function LoanActions({ loan: { marketId, borrowAssets, supplyAssets } }: { loan: Loan }) {
  const words = useWords(portfolioWords);
  if (borrowAssets === "0" && supplyAssets !== "0")
    return <To href={`/markets/${marketId}?tab=lend&withdraw`} text={words.withdraw} />;
  return <To href={`/markets/${marketId}?tab=repay`} text={borrowAssets === "0" ? words.takeBack : words.repay} />;
}
