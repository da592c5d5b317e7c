import { Stack } from "@mantine/core";
import { Link } from "wouter";
import { claimAllPlan } from "../../../server/actions/claimAll.ts";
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
import { priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { toneOf } from "../../../server/actions/markets.ts";
import { useOwn } from "../../own.ts";
import { useTrancheTitle } from "../facility/offer/useTrancheTitle.ts";
import { knownSum } from "./figures.ts";
import { To } from "./PositionActions.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { PositionsTable } from "./PositionsTable.tsx";

/** All that the account has and owes: the sums in each token, its positions and its loans. */
export function WealthSection({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { currencies = [] } = useCoins();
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
          <WealthFigures key={one.asset} of={one} />
        ))}
        <PositionsTable portfolio={portfolio} />
        <LoansTable portfolio={portfolio} />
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
      <Figures>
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

type Loan = Portfolio["loans"][number];

/** What the account lent and owes in each market. */
function LoansTable({ portfolio: { loans, wealth } }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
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
  const columns: Column<Loan>[] = [
    {
      key: "market",
      title: words.market,
      cell: ({ marketId, symbol }) => (
        <Link href={`/markets/${marketId}`}>
          {titleOf(markets?.find(({ id }) => id === marketId)?.params.collateralToken) ?? (symbol || words.market)}
        </Link>
      ),
    },
    money(words.lent, "supplyAssets"),
    money(words.debt, "borrowAssets"),
    {
      key: "health",
      title: words.health,
      isFigure: true,
      cell: ({ healthWad }) =>
        healthWad === null ? (
          "—"
        ) : (
          <span className={toneOf({ healthWad: BigInt(healthWad) }) ?? ""}>{priceText(healthWad, language, 2)}</span>
        ),
    },
    {
      key: "repay",
      title: "",
      cell: ({ marketId, borrowAssets }) =>
        borrowAssets !== "0" && <To href={`/markets/${marketId}?tab=repay`} text={words.repay} />,
    },
  ];
  const lends = loans.some(({ supplyAssets }) => supplyAssets !== "0");
  const owes = loans.some(({ borrowAssets }) => borrowAssets !== "0");
  const shown = columns.filter(({ key }) => key === "market" || (key === "supplyAssets" ? lends : owes || !lends));
  return <DataTable caption={words.loans} columns={shown} rows={loans} rowKey={({ marketId }) => marketId} />;
}
