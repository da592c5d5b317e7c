import { toneOf } from "../../../server/actions/markets.ts";
import type { Liquidation, Market, Position } from "../../../server/schemas/markets.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Fold } from "../../components/Fold.tsx";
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
      <Fold title={words.positions} lead={words.positionsLead} isSection>
        <ListTable
          of={positions}
          caption={words.positions}
          columns={positionColumns(formatter)}
          rowKey={({ positionIndex }) => String(positionIndex)}
          listHref={hrefOf("/v1/markets/:id/positions", { params: { id } })}
        />
      </Fold>
      {liquidations.data?.length !== 0 && (
        <Fold title={words.liquidations} isSection>
          <ListTable
            of={liquidations}
            caption={words.liquidations}
            columns={liquidationColumns(formatter)}
            rowKey={({ eventId }) => eventId}
            listHref={hrefOf("/v1/markets/:id/liquidations", { params: { id } })}
          />
        </Fold>
      )}
    </>
  );
}

function positionColumns(formatter: MarketFormatter): Column<Position>[] {
  const { words } = formatter;
  const healthOf = ({ healthWad, borrowAssets }: Position) => ({
    healthWad: healthWad === null ? null : BigInt(healthWad),
    owedAssets: BigInt(borrowAssets),
  });
  return [
    {
      title: words.account,
      cell: ({ account, positionIndex }) =>
        account === null ? <span>{words.unnamed(positionIndex + 1)}</span> : <AddressText value={account} />,
    },
    {
      title: words.supplied,
      isFigure: true,
      cell: ({ supplyAssets }) => formatter.cash(BigInt(supplyAssets)),
      sortBy: ({ supplyAssets }) => BigInt(supplyAssets),
    },
    {
      title: words.collateral,
      isFigure: true,
      cell: ({ collateralShares }) => formatter.shares(BigInt(collateralShares)),
      sortBy: ({ collateralShares }) => BigInt(collateralShares),
    },
    {
      title: words.debt,
      isFigure: true,
      cell: ({ borrowAssets }) => formatter.cash(BigInt(borrowAssets)),
      sortBy: ({ borrowAssets }) => BigInt(borrowAssets),
    },
    {
      title: words.health,
      isFigure: true,
      cell: (position) => (
        <span className={toneOf(healthOf(position)) ?? ""}>{formatter.health(healthOf(position))}</span>
      ),
      sortBy: ({ healthWad }) => (healthWad === null ? WAD * WAD : BigInt(healthWad)),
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
