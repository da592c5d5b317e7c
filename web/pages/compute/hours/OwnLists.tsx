import { Alert, Group } from "@mantine/core";
import type { ReactNode } from "react";
import { BUYING_TITLES, CANCEL } from "../../../../server/actions/compute/buying.ts";
import { COLLECT } from "../../../../server/actions/compute/holding.ts";
import type { Listing, OwnBid, PaidRefund, StandingOrder } from "../../../../server/schemas/compute/holdings.ts";
import type { SeriesName } from "../../../../server/schemas/compute/series.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useList, type ListAnswer } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { ChooseButton, ChosenPanel, useChosen } from "../../../parts/compute/Chosen.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";
import { SeriesLink } from "../../../parts/compute/SeriesLink.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { refundAssets } from "../../../parts/compute/delivery.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";

// An account's listings, standing orders, bids and refunds. Each list is shown only if the account has any.

interface OwnListProps<Row> {
  title: string;
  of: ListAnswer<Row>;
  columns: Column<Row>[];
  children?: ReactNode;
}

function OwnList<Row extends { eventId: string; series: SeriesName }>(props: OwnListProps<Row>) {
  const { title, of: answer, columns, children } = props;
  const { words } = useFormatter();
  // The rights above already ask the visitor to sign in.
  const hasFailed = answer.problem !== undefined && answer.problem.status !== 401;
  if ((answer.data ?? []).length === 0 && !hasFailed && children === undefined) return null;
  const series: Column<Row> = {
    key: "series",
    title: words.series,
    wraps: true,
    cell: (row) => <SeriesLink of={row.series} />,
  };
  return (
    <Section title={title}>
      <ListTable of={answer} caption={title} columns={[...columns, series]} rowKey={(row) => row.eventId} />
      {children}
    </Section>
  );
}

export function ListingsPart({ address }: { address: string }) {
  const { words: market, period, price } = useFormatter();
  const words = useWords(hoursWords);
  const listings = useList("/v1/compute/listings", "before", { query: { seller: address } });
  const { row: chosen, isGone, choose } = useChosen(listings.data, ({ listingId }) => listingId);
  const columns: Column<Listing>[] = [
    {
      title: market.action,
      cell: (row) => <ChooseButton onClick={() => choose(row)}>{words.withdraw}</ChooseButton>,
    },
    { title: market.hours, wraps: true, cell: period },
    { title: market.gpus, isFigure: true, cell: (row) => row.gpuCount },
    { title: market.price, isFigure: true, cell: (row) => price(row.askedAssets) },
  ];
  const withdrawing = ({ listingId }: Listing) =>
    planned(BUYING_TITLES.delist, (context) => CANCEL.plan(context, { listing: BigInt(listingId) }));
  return (
    <OwnList title={words.listings} of={listings} columns={columns}>
      {chosen && (
        <ChosenPanel key={chosen.listingId} title={period(chosen)} isGone={isGone}>
          <Group>
            <ActionButton action={withdrawing(chosen)} disabled={isGone} />
          </Group>
        </ChosenPanel>
      )}
    </OwnList>
  );
}

export function OrdersPart({ address }: { address: string }) {
  const { words: market, price } = useFormatter();
  const words = useWords(hoursWords);
  const { expires } = useWords(seriesWords);
  const orders = useList("/v1/compute/accounts/:address/orders", "before", { params: { address } });
  const columns: Column<StandingOrder>[] = [
    {
      title: market.action,
      cell: ({ orderId, heldAssets }) =>
        heldAssets !== "0" && (
          <ActionButton
            size="compact-sm"
            variant="default"
            action={planned(BUYING_TITLES.closeOrder, (context) => CANCEL.plan(context, { order: BigInt(orderId) }))}
          />
        ),
    },
    { title: market.state, cell: (row) => words.orderStates[row.state] },
    { title: words.filled, isFigure: true, cell: (row) => `${row.filledGpuCount} / ${row.gpuCount}` },
    { title: market.hourCount, isFigure: true, cell: (row) => row.hourCount },
    { title: market.maxPrice, isFigure: true, cell: (row) => price(row.maxPriceAssets) },
    { title: expires, cell: (row) => <When at={row.expiresAt} isLocal /> },
  ];
  return <OwnList title={words.orders} of={orders} columns={columns} />;
}

export function BidsPart({ address }: { address: string }) {
  const { words: market, price } = useFormatter();
  const words = useWords(hoursWords);
  const { wins, placedAt } = useWords(seriesWords);
  const bids = useList("/v1/compute/accounts/:address/bids", "before", { params: { address } });
  const columns: Column<OwnBid>[] = [
    { title: market.state, cell: (row) => words.bidStates[row.state] },
    { title: wins, isFigure: true, cell: (row) => `${row.wonGpuCount} / ${row.gpuCount}` },
    { title: market.price, isFigure: true, cell: (row) => price(row.priceAssets) },
    { title: placedAt, cell: (row) => <When at={row.placedAt} /> },
  ];
  return <OwnList title={words.bids} of={bids} columns={columns} />;
}

export function RefundsPart({ address }: { address: string }) {
  const { words: market, period, cash } = useFormatter();
  const words = useWords(hoursWords);
  const refunds = useList("/v1/compute/accounts/:address/refunds", "before", { params: { address } });
  const columns: Column<PaidRefund>[] = [
    { title: words.refund, cell: (row) => cash(refundAssets(row.refund)) },
    { title: words.paidFor, cell: (row) => (row.isStop ? words.stopped : words.missed) },
    { title: words.paidAt, cell: (row) => <When at={row.refundedAt} /> },
    { title: market.hours, wraps: true, cell: period },
    { title: market.gpus, isFigure: true, cell: (row) => row.gpuCount },
  ];
  return <OwnList title={words.refunds} of={refunds} columns={columns} />;
}

/** Payments that the token once refused. */
export function KeptPart() {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const kept = useOwn(["keptAssets"], async ({ contracts, account }) =>
    String(await contracts.compute!.keptAssets(account)),
  );
  const keptAssets = BigInt(kept ?? 0);
  const action = planned(COLLECT.title, (context) => COLLECT.plan(context, {}));
  if (keptAssets === 0n) return null;
  return (
    <>
      <Alert color="yellow" mb="sm">
        {words.kept(formatter.cash(keptAssets))}
      </Alert>
      <ActionButton action={action} mb="xl" />
    </>
  );
}
