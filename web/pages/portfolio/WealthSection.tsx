import { Box } from "@mantine/core";
import { Link } from "wouter";
import { roundedWealth } from "../../../server/wording/portfolioFigures.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { Amount } from "../../components/Amount.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { amountText, priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { toneOf } from "../../../server/actions/markets.ts";
import { useAnswer } from "../../api/api.tsx";
import { portfolioWords } from "./portfolioWords.ts";

/** All that the account has, less what it owes, for each token. */
export function WealthFigures({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  return portfolio.wealth.map(roundedWealth).map((wealth) => (
    <InMoney key={wealth.asset} of={{ decimalCount: wealth.assetDecimalCount, unit: wealth.assetSymbol }}>
      <Box mb="xl">
        <Figures perRow={3}>
          <Figure label={words.net} note={wealth.netAssets === null ? words.noValue : words.netNote}>
            <Money assets={wealth.netAssets} />
          </Figure>
          <Figure label={words.classes} note={words.classesNote}>
            <Money assets={wealth.classAssets} />
          </Figure>
          <Figure label={words.vault}>
            <Money assets={wealth.vaultAssets} />
          </Figure>
          <Figure label={words.claimable} note={words.claimableNote}>
            <Money assets={wealth.claimableAssets} />
          </Figure>
          <Figure
            label={words.lent}
            note={
              <>
                {words.marketInterest} <Money assets={wealth.marketInterestAssets} />
              </>
            }
          >
            <Money assets={wealth.lentAssets} />
          </Figure>
          <Figure label={words.debt}>
            <Money assets={wealth.debtAssets} />
          </Figure>
        </Figures>
      </Box>
    </InMoney>
  ));
}

/** The account's shares of each vault in which it ever had some. */
export function VaultSection({ portfolio: { vault, otherVaults = [], wealth } }: { portfolio: Portfolio }) {
  return [vault, ...otherVaults].map((one) => <OneVault key={one?.asset ?? ""} vault={one} wealth={wealth} />);
}

function OneVault({ vault, wealth }: Pick<Portfolio, "vault" | "wealth">) {
  const code = useAnswer("/v1/deployment").data?.vaults?.find(({ asset }) => asset === vault?.asset)?.code;
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const coin = wealth.find(({ asset }) => asset === vault?.asset);
  if (vault === null || coin === undefined) return null;
  const { shares, queuedShares, shareDecimalCount, valueAssets, claimableAssets, costAssets, realisedAssets } = vault;
  const gainAssets = BigInt(valueAssets) + BigInt(claimableAssets) - BigInt(costAssets) + BigInt(realisedAssets);
  const queued = queuedShares === "0" ? undefined : words.queued(amountText(queuedShares, shareDecimalCount, language));
  return (
    <Section
      title={code === undefined ? words.vault : `${words.vault} (${code})`}
      actions={<Link href={code === undefined ? "/vault" : `/vault?currency=${code}`}>{words.toVault}</Link>}
      isBare
    >
      <InMoney of={{ decimalCount: coin.assetDecimalCount, unit: coin.assetSymbol }}>
        <Figures perRow={4}>
          <Figure label={words.shares} note={queued}>
            <Amount assets={shares} decimalCount={shareDecimalCount} unit={vault.symbol} />
          </Figure>
          <Figure label={words.valueColumn}>
            <Money assets={valueAssets} />
          </Figure>
          <Figure label={words.claimable}>
            <Money assets={claimableAssets} />
          </Figure>
          <Figure label={words.gain} note={words.vaultGainNote}>
            <Money assets={gainAssets} />
          </Figure>
        </Figures>
      </InMoney>
    </Section>
  );
}

type Loan = Portfolio["loans"][number];

/** What the account lent and owes in each market. */
export function LoansSection({ portfolio: { loans, wealth } }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  if (loans.length === 0) return null;
  const money = (title: string, field: "supplyAssets" | "borrowAssets" | "incomeAssets"): Column<Loan> => ({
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
      cell: ({ marketId, symbol }) => <Link href={`/markets/${marketId}`}>{symbol || words.market}</Link>,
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
    money(words.collateralIncome, "incomeAssets"),
  ];
  return (
    <Section title={words.loans}>
      <DataTable caption={words.loans} columns={columns} rows={loans} rowKey={({ marketId }) => marketId} />
    </Section>
  );
}
