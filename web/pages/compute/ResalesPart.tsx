import { Button, Group } from "@mantine/core";
import { BUY, BUYING_TITLES } from "../../../server/actions/compute/buying.ts";
import type { Listing } from "../../../server/schemas/compute/holdings.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useList } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { ChooseButton, ChosenPanel, useChosen } from "../../parts/compute/Chosen.tsx";
import { hoursFacts } from "../../parts/compute/facts.ts";
import { CountField, Fields, useCount } from "../../parts/compute/fields.tsx";
import { useRecordColumns } from "../../parts/compute/record.tsx";
import { SeriesLink } from "../../parts/compute/SeriesLink.tsx";
import { useFormatter } from "../../parts/compute/formatter.tsx";

/** The rights that are listed for resale: all, or those of one series. */
export function ResalesPart({ seriesId, allowsSilent = true }: { seriesId?: string; allowsSilent?: boolean }) {
  const { words, period, price } = useFormatter();
  const listings = useList("/v1/compute/listings", "before", { query: { seriesId } });
  const { row: chosen, isGone, choose } = useChosen(listings.data, ({ listingId }) => listingId);
  const columns: Column<Listing>[] = [
    { title: words.action, cell: (row) => <ChooseButton onClick={() => choose(row)}>{words.choose}</ChooseButton> },
    { title: words.series, cell: (row) => <SeriesLink of={row.series} /> },
    { title: words.gpus, isFigure: true, cell: (row) => row.gpuCount },
    { title: words.hours, wraps: true, cell: period, sortBy: (row) => Number(row.fromAt) },
    {
      title: words.price,
      isFigure: true,
      cell: (row) => price(row.askedAssets),
      sortBy: (row) => BigInt(row.askedAssets),
    },
    { title: words.firstPrice, isFigure: true, cell: (row) => price(row.priceAssets) },
    {
      title: words.premium,
      isFigure: true,
      cell: ({ premiumAssets }) => (premiumAssets === "0" ? "—" : <span className="warn">{price(premiumAssets)}</span>),
    },
    ...useRecordColumns(),
  ];
  if (listings.data?.length === 0 && chosen === undefined) return null;
  return (
    <Section title={words.resales} lead={words.resalesLead}>
      <Answered of={listings} isEmpty={() => false}>
        {(rows) => (
          <DataTable
            caption={words.resales}
            columns={columns}
            rows={rows.filter(({ lotRecord }) => allowsSilent || !lotRecord.isSilent)}
            rowKey={(row) => row.listingId}
            more={listings}
            empty={
              listings.hasMore ? (
                <Button onClick={listings.more}>{words.resales}</Button>
              ) : (
                <Empty title={words.noResales} />
              )
            }
          />
        )}
      </Answered>
      {chosen !== undefined && <BuyListing key={chosen.listingId} listing={chosen} isGone={isGone} />}
    </Section>
  );
}

function BuyListing({ listing, isGone }: { listing: Listing; isGone: boolean }) {
  const { words, period } = useFormatter();
  const gpus = useCount(listing.gpuCount, listing.gpuCount);
  const { listingId, series, priceAssets, askedAssets } = listing;
  const action = planned(BUYING_TITLES.buyListed, (context) =>
    BUY.plan(context, {
      listing: { ...hoursFacts(listing), listingId: BigInt(listingId), series, priceAssets: BigInt(priceAssets) },
      gpus: BigInt(gpus.count!),
      price: BigInt(askedAssets),
    }),
  );
  return (
    <ChosenPanel title={`${listing.series.modelName} · ${period(listing)}`} isGone={isGone}>
      <Fields>
        <CountField label={words.gpus} input={gpus} />
      </Fields>
      <Group>
        <ActionButton action={action} disabled={isGone || gpus.count === undefined} />
      </Group>
    </ChosenPanel>
  );
}
