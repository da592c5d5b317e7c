import { Link } from "wouter";
import type { Market } from "../../../server/schemas/markets.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Amount } from "../../components/Amount.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Caution } from "../../components/Hint.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Empty, Loading, Stale } from "../../components/States.tsx";
import { bpsOfWad } from "../../format.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { useMarketFormatter, type MarketFormatter } from "./marketFormatter.tsx";
import { MarketView } from "./MarketView.tsx";
import { useOutlook } from "./useMarket.ts";

const OWN = { inDeployment: "true" };

/** The platform's lending markets. If it has only one, that market is shown in place of the list. */
export default function MarketsPage() {
  const formatter = useMarketFormatter(undefined, "");
  const { words, lend } = formatter;
  const markets = useList("/v1/markets", "after", { query: OWN });
  const columns = useColumns(formatter);
  const isOlderSystem = useIsOlderSystem();
  if (markets.isLoading) return <Loading lineCount={6} />;
  if (markets.data?.length === 1)
    return (
      <>
        {markets.isStale && <Stale blockNumber={markets.blockNumber} />}
        <MarketView market={markets.data[0]!} />
      </>
    );
  return (
    <>
      <PageHead title={words.title} lead={isOlderSystem ? undefined : words.lead} />
      <IfOpen module="lending" />
      <div className="card">
        <ListTable
          of={markets}
          empty={<Empty title={words.none}>{!isOlderSystem && words.noneHint}</Empty>}
          caption={words.title}
          columns={columns}
          rowKey={({ id }) => id}
          listHref={hrefOf("/v1/markets", { query: OWN })}
        />
        {Boolean(markets.data?.length) && (
          <footer>
            <Caution lead={lend.canTakeAll}>{lend.ofTodaysLoans}</Caution>
          </footer>
        )}
      </div>
    </>
  );
}

function useColumns(formatter: MarketFormatter): Column<Market>[] {
  const { words, lend, percent } = formatter;
  const { coinOf } = useCoins();
  const titleOf = useTrancheTitle();
  const freeOf = (market: Market) => BigInt(market.cashAssets);
  return [
    {
      title: words.collateral,
      cell: ({ id, params, symbol, priceScaled, isWindingUp }) => (
        <>
          <Link href={`/markets/${id}`}>{titleOf(params.collateralToken) ?? symbol}</Link>
          <small>
            {symbol} / {coinOf(params.loanToken).unit}
            {priceScaled === null && <span className="warn"> · {isWindingUp ? words.inWindUp : words.noPrice}</span>}
          </small>
        </>
      ),
      sortBy: ({ symbol }) => symbol,
    },
    {
      title: words.cash,
      isFigure: true,
      cell: (market) => <Amount assets={freeOf(market)} {...coinOf(market.params.loanToken)} />,
      sortBy: freeOf,
    },
    { title: words.lltv, isFigure: true, cell: ({ params }) => percent(bpsOfWad(params.lltv)) },
    {
      title: words.borrowRate,
      isFigure: true,
      cell: ({ borrowRateBps, isWindingUp }) => (isWindingUp ? "—" : percent(borrowRateBps, 2)),
      sortBy: ({ borrowRateBps }) => borrowRateBps,
    },
    {
      title: words.supplyRate,
      isFigure: true,
      cell: (market) => <Lending market={market} formatter={formatter} of="rate" />,
    },
    {
      title: lend.inDefault,
      isFigure: true,
      cell: (market) => <Lending market={market} formatter={formatter} of="loss" />,
    },
  ];
}

/** A market's lending rate or its loss. Neither is shown before the other is read. */
function Lending({ market, formatter, of }: { market: Market; formatter: MarketFormatter; of: "rate" | "loss" }) {
  const read = useOutlook(market);
  if (read === undefined) return <Loading lineCount={1} />;
  if (of === "rate") return market.supplyRateBps === null ? "—" : formatter.percent(market.supplyRateBps, 2);
  const lostBps = read.outlook?.losses.Default.lostBps ?? null;
  return <span className={lostBps === 0 ? "" : "bad"}>{formatter.loss(lostBps)}</span>;
}
