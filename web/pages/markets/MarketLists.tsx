import type { ReactNode } from "react";
import type { Liquidation, Market, Position } from "../../../server/schemas/markets.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";

/** All positions in a market, and the liquidations of an older one. */
export function MarketLists({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const { id } = market;
  const positions = useList("/v1/markets/:id/positions", "after", { params: { id } });
  const liquidations = useList("/v1/markets/:id/liquidations", "before", market.isOlder ? { params: { id } } : null);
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
      {market.isOlder && liquidations.data?.length !== 0 && (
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
  const amount = (title: string, name: AmountName, shown: (units: bigint) => ReactNode): Column<Position> => ({
    title,
    isFigure: true,
    cell: ({ [name]: units }) => (units === null ? formatter.loan.unknown : shown(BigInt(units))),
    sortBy: (position) => BigInt(position[name] ?? 0),
  });
  return [
    {
      title: words.account,
      cell: ({ account, positionIndex }) =>
        account === null ? <span>{words.unnamed(positionIndex + 1)}</span> : <AddressText value={account} />,
    },
    amount(words.deposit, "supplyAssets", formatter.cash),
    amount(words.collateral, "collateralShares", formatter.shares),
    amount(words.debt, "borrowAssets", formatter.cash),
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
