import { Group, Stack } from "@mantine/core";
import type { ActionContext } from "../../../server/actions/action.ts";
import { bidForCollateral, flagLoan } from "../../../server/actions/lending/liquidation.ts";
import type { Market, Position } from "../../../server/schemas/markets.ts";
import { demand } from "../../../server/protocol/refusal.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { hrefOf, useList } from "../../api/api.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { placeOf } from "../../parts/loans/marketNow.ts";

type Offer = Position & { sale: NonNullable<Position["sale"]> };

/** The collateral of the loans that owe too much, with its prices and steps. A visitor can bid for it. */
export function MarketSales({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words, coin } = formatter;
  const asked = { params: { id: market.id }, query: { only: "forSale" } } as const;
  const positions = useList("/v1/markets/:id/positions", "after", asked);
  const limit = useAmountInput(coin.decimalCount);
  const shares = useAmountInput(coin.decimalCount);
  const place = placeOf(market);
  const actions = (offer: Offer) => {
    const borrowerIn = (context: ActionContext) => borrowerOf(context, market, offer);
    const stepping = planned(flagLoan.title, async (context) =>
      flagLoan.plan(context, { market: place, borrower: await borrowerIn(context) }),
    );
    const bidding = planned(bidForCollateral.title, async (context) =>
      bidForCollateral.plan(context, {
        market: place,
        borrower: await borrowerIn(context),
        shares: shares.units ?? "all",
        limitPrice: limit.units ?? 0n,
      }),
    );
    const isFlagged = offer.flaggedAt !== null;
    const areSharesRead = shares.units !== undefined || shares.text.trim() === "";
    return (
      <Group gap="xs" wrap="nowrap">
        <ActionButton
          action={stepping}
          size="xs"
          variant="default"
          disabled={isFlagged && offer.sale.nextStepAt === null}
        >
          {isFlagged ? words.takeStep : words.flag}
        </ActionButton>
        <ActionButton action={bidding} size="xs" disabled={limit.units === undefined || !areSharesRead}>
          {words.bid}
        </ActionButton>
      </Group>
    );
  };
  if (positions.isLoading || positions.data?.length === 0) return null;
  return (
    <Section title={words.sales} lead={words.salesLead}>
      <Answered of={positions}>
        {(rows) => (
          <Stack>
            <Group align="flex-start" grow>
              <AmountField label={words.limitPrice} input={limit} unit={coin.unit} />
              <AmountField label={words.mostShares} input={shares} unit={market.symbol} hint={words.allShares} />
            </Group>
            <DataTable
              caption={words.sales}
              columns={[{ key: "actions", title: "", cell: actions }, ...offerColumns(formatter)]}
              rows={rows.filter((row): row is Offer => row.sale !== undefined)}
              rowKey={({ positionIndex }) => String(positionIndex)}
              listHref={hrefOf("/v1/markets/:id/positions", asked)}
              more={positions}
            />
          </Stack>
        )}
      </Answered>
    </Section>
  );
}

function offerColumns({ words, shares, cash, price }: MarketFormatter): Column<Offer>[] {
  return [
    { key: "position", title: words.account, cell: ({ positionIndex }) => words.unnamed(positionIndex + 1) },
    { key: "shares", title: words.collateral, isFigure: true, cell: (one) => shares(BigInt(one.collateralShares)) },
    { key: "debt", title: words.debt, isFigure: true, cell: (one) => cash(BigInt(one.borrowAssets)) },
    { key: "asked", title: words.asked, isFigure: true, cell: ({ sale }) => price(BigInt(sale.askedScaled)) },
    { key: "paid", title: words.paidPrice, isFigure: true, cell: ({ sale }) => price(BigInt(sale.paidScaled)) },
    { key: "left", title: words.leftSteps, isFigure: true, cell: ({ sale }) => sale.leftStepCount },
    { key: "next", title: words.nextStep, cell: ({ sale }) => <When at={sale.nextStepAt} isLocal /> },
  ];
}

/** The API does not name a borrower to others, so its address is read from its last `Borrow` event on the chain. */
async function borrowerOf({ contracts: { markets } }: ActionContext, { id }: Market, { account, sale }: Offer) {
  if (account !== null) return account;
  const block = Number(sale.borrowBlockNumber);
  const events = await markets.queryFilter(markets.filters.Borrow(id), block, block);
  const borrower = events.find(({ index }) => index === sale.borrowLogIndex)?.args.onBehalf;
  demand(borrower !== undefined, "Market_NoBorrower", { id });
  return borrower;
}
