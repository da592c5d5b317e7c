import { cancelAllPlan, cancelPlan, isLive } from "../../../../server/actions/trading/orders.ts";
import { priceWad } from "../../../../server/model/book.ts";
import type { OrderRecord } from "../../../../server/schemas/exchange.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { When } from "../../../components/When.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { orderOfTerms } from "../../../../server/model/offers.ts";
import { useTradeFormatter, type TradeFormatter, type TradeProps } from "./tradeFormatter.tsx";

/** The visitor's orders of a class, in every state. They are folded if none is open. */
export function OwnOrders({ facility, of }: TradeProps) {
  const formatter = useTradeFormatter({ facility, of });
  const { words } = formatter;
  const { account } = useWallet();
  const query = { shareToken: of.token, maker: account, status: "all" };
  const orders = useList("/v1/orders", "before", account === undefined ? null : { query });
  const openCount = (orders.data ?? []).filter(({ status }) => isLive(status)).length;
  if (account === undefined || orders.isLoading || orders.data?.length === 0) return null;
  return (
    <Fold title={`${words.orders} · ${of.symbol}`} isSection isOpen={openCount > 0}>
      {openCount > 0 && (
        <ActionButton action={planned(words.cancelAllTitle, cancelAllPlan)} size="xs" variant="default" mb="xs">
          {words.cancelAll}
        </ActionButton>
      )}
      <ListTable
        of={orders}
        caption={words.orders}
        columns={columnsOf(formatter)}
        rowKey={({ orderHash }) => orderHash}
        listHref={hrefOf("/v1/orders", { query })}
      />
    </Fold>
  );
}

export function columnsOf(formatter: TradeFormatter): Column<OrderRecord>[] {
  const { words, price, shares } = formatter;
  return [
    {
      title: words.side,
      cell: ({ order }) => (
        <span className={order.isSell ? "bad" : "good"}>{order.isSell ? words.sell : words.buy}</span>
      ),
    },
    { title: words.price, isFigure: true, cell: ({ order }) => price(priceWad(orderOfTerms(order))) },
    { title: words.shares, isFigure: true, cell: ({ order }) => shares(BigInt(order.shares)) },
    { title: words.filled, isFigure: true, cell: ({ filledShares }) => shares(BigInt(filledShares)) },
    {
      title: words.status,
      cell: ({ status }) => <span className={status === "Open" ? "good" : ""}>{words.statuses(status)}</span>,
    },
    { title: words.expiresAt, cell: ({ order }) => <When at={order.expiresAt} isLocal /> },
    {
      title: "",
      isFigure: true,
      cell: (record) =>
        isLive(record.status) && (
          <ActionButton
            action={planned(words.cancelTitle, (context) =>
              cancelPlan(context, orderOfTerms(record.order), record.signature),
            )}
            size="xs"
            variant="default"
          >
            {words.cancel}
          </ActionButton>
        ),
    },
  ];
}
