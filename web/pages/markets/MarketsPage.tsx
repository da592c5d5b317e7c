import { Text } from "@mantine/core";
import { Link } from "wouter";
import type { Market } from "../../../server/schemas/markets.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Empty } from "../../components/States.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useTrancheTitle } from "../facility/offer/useTrancheTitle.ts";
import { marketsWords } from "./marketsWords.ts";
import { PRICE_DECIMALS } from "./marketFormatter.tsx";
import { UtilizationBar } from "./UtilizationBar.tsx";

const OWN = { inDeployment: "true" };

/** The platform's lending markets. */
export default function MarketsPage() {
  const words = useWords(marketsWords);
  const markets = useList("/v1/markets", "after", { query: OWN });
  const columns = useColumns();
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <IfOpen module="lending" />
      <div className="card">
        <ListTable
          of={markets}
          empty={<Empty title={words.none}>{words.noneHint}</Empty>}
          caption={words.title}
          columns={columns}
          rowKey={({ id }) => id}
          listHref={hrefOf("/v1/markets", { query: OWN })}
        />
      </div>
    </>
  );
}

function useColumns(): Column<Market>[] {
  const words = useWords(marketsWords);
  const { language } = useLanguage();
  const { coinOf } = useCoins();
  const titleOf = useTrancheTitle();
  const cash = ({ params }: Market, assets: string) => {
    const { decimalCount, unit } = coinOf(params.loanToken);
    return <Amount assets={assets} decimalCount={decimalCount} unit={unit} />;
  };
  return [
    {
      title: words.market,
      cell: (market) => (
        <>
          <Text component="span" fw={500}>
            <Link href={`/markets/${market.id}`}>
              {market.symbol} / {coinOf(market.params.loanToken).unit}
            </Link>
          </Text>
          <Hint isSmall>{titleOf(market.params.collateralToken)}</Hint>
        </>
      ),
      sortBy: ({ symbol }) => symbol,
    },
    {
      title: words.supplied,
      isFigure: true,
      cell: (market) => cash(market, market.totalSupplyAssets),
      sortBy: ({ totalSupplyAssets }) => BigInt(totalSupplyAssets),
    },
    {
      title: words.borrowed,
      isFigure: true,
      cell: (market) => cash(market, market.totalBorrowAssets),
      sortBy: ({ totalBorrowAssets }) => BigInt(totalBorrowAssets),
    },
    {
      title: words.utilization,
      cell: ({ utilizationBps }) => <UtilizationBar bps={utilizationBps} />,
      sortBy: ({ utilizationBps }) => utilizationBps,
    },
    {
      title: words.borrowRate,
      isFigure: true,
      cell: ({ borrowRateBps }) => percentText(borrowRateBps, language),
      sortBy: ({ borrowRateBps }) => borrowRateBps,
    },
    {
      title: words.supplyRate,
      isFigure: true,
      cell: ({ supplyRateBps }) => percentText(supplyRateBps, language),
      sortBy: ({ supplyRateBps }) => supplyRateBps,
    },
    {
      title: words.lltv,
      isFigure: true,
      cell: ({ params }) => percentText(BigInt(params.lltv) / 10n ** 14n, language, 1),
    },
    {
      title: words.price,
      isFigure: true,
      cell: ({ priceScaled, params }) =>
        priceScaled === null ? (
          <span className="warn">{words.noPrice}</span>
        ) : (
          <Amount
            assets={priceScaled}
            decimalCount={PRICE_DECIMALS}
            unit={coinOf(params.loanToken).unit}
            digitCount={4}
          />
        ),
    },
  ];
}
