import { toneOf } from "../../../server/actions/lending/markets.ts";
import { loanToValueBpsOf } from "../../../server/model/market.ts";
import type { Liquidation, Market, Position } from "../../../server/schemas/markets.ts";
import { percentUpText } from "../../../server/wording/ratios.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";

/** All positions in a market, and its liquidations. */
export function MarketLists({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const { id } = market;
  const positions = useList("/v1/markets/:id/positions", "after", { params: { id } });
  const liquidations = useList("/v1/markets/:id/liquidations", "before", { params: { id } });
  return (
    <>
      <Section title={words.positions} lead={words.positionsLead}>
        <ListTable
          of={positions}
          caption={words.positions}
          columns={positionColumns(formatter)}
          rowKey={({ positionIndex }) => String(positionIndex)}
          listHref={hrefOf("/v1/markets/:id/positions", { params: { id } })}
        />
      </Section>
      {liquidations.data?.length !== 0 && (
        <Section title={words.liquidations}>
          <ListTable
            of={liquidations}
            caption={words.liquidations}
            columns={liquidationColumns(formatter)}
            rowKey={({ eventId }) => eventId}
            listHref={hrefOf("/v1/markets/:id/liquidations", { params: { id } })}
          />
        </Section>
      )}
    </>
  );
}

type AmountName = "supplyAssets" | "collateralShares" | "borrowAssets";

function positionColumns(formatter: MarketFormatter): Column<Position>[] {
  const { words } = formatter;
  const bpsOf = ({ borrowAssets, collateralAssets }: Position) =>
    loanToValueBpsOf({ owedAssets: BigInt(borrowAssets), collateralAssets: BigInt(collateralAssets ?? 0) });
  const amount = (title: string, name: AmountName, shown: typeof formatter.cash): Column<Position> => ({
    title,
    isFigure: true,
    cell: (position) => shown(BigInt(position[name])),
    sortBy: (position) => BigInt(position[name]),
  });
  return [
    {
      title: words.account,
      cell: ({ account, positionIndex }) =>
        account === null ? <span>{words.unnamed(positionIndex + 1)}</span> : <AddressText value={account} />,
    },
    amount(words.supplied, "supplyAssets", formatter.cash),
    amount(words.collateral, "collateralShares", formatter.shares),
    amount(words.debt, "borrowAssets", formatter.cash),
    {
      title: formatter.loan.loanToValue,
      isFigure: true,
      cell(position) {
        const [bps, { healthWad }] = [bpsOf(position), position];
        if (position.borrowAssets === "0") return "—";
        const tone = toneOf({ healthWad: healthWad === null ? null : BigInt(healthWad) });
        return <span className={tone}>{bps === null ? words.noPrice : percentUpText(bps, 1)}</span>;
      },
      sortBy: (position) => bpsOf(position) ?? Infinity,
    },
  ];
}

function liquidationColumns(formatter: MarketFormatter): Column<Liquidation>[] {
  const { words } = formatter;
  return [
    { title: words.when, cell: ({ liquidatedAt }) => <When at={liquidatedAt} /> },
    { title: words.liquidator, cell: ({ liquidator }) => <AddressText value={liquidator} /> },
    { title: words.repaid, isFigure: true, cell: ({ repaidAssets }) => formatter.cash(BigInt(repaidAssets)) },
    { title: words.seized, isFigure: true, cell: ({ seizedShares }) => formatter.shares(BigInt(seizedShares)) },
    { title: words.badDebt, isFigure: true, cell: ({ badDebtAssets }) => formatter.cash(BigInt(badDebtAssets)) },
  ];
}
