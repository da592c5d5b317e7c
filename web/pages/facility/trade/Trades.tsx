import { shownFill } from "../../../../server/actions/trading/fills.ts";
import { priceWad } from "../../../../server/model/book.ts";
import type { FillRecord } from "../../../../server/schemas/exchange.ts";
import { hrefOf, useList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { When } from "../../../components/When.tsx";
import {
  useTradeFormatter,
  type TradeFormatter,
  type TradeProps,
} from "../../../parts/tranche/trade/tradeFormatter.tsx";

/** All trades of a class. */
export function Trades({ facility, of }: TradeProps) {
  const formatter = useTradeFormatter({ facility, of });
  const { words } = formatter;
  const query = { shareToken: of.token };
  const fills = useList("/v1/fills", "before", { query });
  if (fills.data?.length === 0) return null;
  return (
    <Fold title={words.trades} lead={words.tradesLead}>
      <ListTable
        of={fills}
        caption={words.trades}
        columns={columnsOf(formatter, facility.assetDecimalCount)}
        rowKey={({ eventId }) => eventId}
        listHref={hrefOf("/v1/fills", { query })}
      />
    </Fold>
  );
}

function columnsOf({ words, price, shares, cash }: TradeFormatter, decimalCount: number): Column<FillRecord>[] {
  const shown = ({ priceAssets, accruedAssets, feeAssets }: FillRecord) =>
    shownFill(
      { priceAssets: BigInt(priceAssets), accruedAssets: BigInt(accruedAssets), feeAssets: BigInt(feeAssets) },
      decimalCount,
    );
  return [
    { title: words.when, cell: ({ filledAt }) => <When at={filledAt} /> },
    {
      title: words.price,
      isFigure: true,
      cell: (fill) => price(priceWad({ assets: BigInt(fill.priceAssets), shares: BigInt(fill.shares) })),
    },
    { title: words.shares, isFigure: true, cell: (fill) => shares(BigInt(fill.shares)) },
    { title: words.priceAssets, isFigure: true, cell: (fill) => cash(shown(fill).priceAssets) },
    { title: words.accruedAssets, isFigure: true, cell: (fill) => cash(shown(fill).accruedAssets) },
    { title: words.fee, isFigure: true, cell: (fill) => cash(shown(fill).feeAssets) },
    { title: "", cell: ({ transactionHash }) => <AddressText value={transactionHash} /> },
  ];
}
