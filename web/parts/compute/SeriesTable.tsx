import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import type { Series } from "../../../server/schemas/compute/series.ts";
import type { ListAnswer } from "../../api/api.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { When } from "../../components/When.tsx";
import { useWords } from "../../language.tsx";
import { Mark } from "../fleet/Mark.tsx";
import { computeWords } from "./computeWords.ts";
import { AccessText, useRecordColumns } from "./record.tsx";
import { SeriesLink } from "./SeriesLink.tsx";
import { useFormatter } from "./formatter.tsx";

interface SeriesTableProps {
  of: ListAnswer<Series>;
  empty: ReactNode;
  /** Columns that take the place of those that buyers compare. */
  own?: Column<Series>[];
}

const TONES = {
  Auction: "news",
  Upcoming: "news",
  Selling: "good",
  Suspended: "warn",
  Ended: "plain",
  Settled: "plain",
} as const;

export function SeriesState({ state }: Pick<Series, "state">) {
  return <Mark tone={TONES[state]}>{useWords(computeWords).states[state]}</Mark>;
}

/** Series with their next price. */
export function SeriesTable({ of: answer, empty, own }: SeriesTableProps) {
  const { words, price } = useFormatter();
  const compared: Column<Series>[] = [
    ...useRecordColumns(),
    {
      key: "access",
      title: words.access,
      cell: ({ hosting }) => (
        <AccessText hasBastion={(hosting?.bastion ?? null) !== null} hostGpuCount={hosting?.hostGpuCount ?? 1} />
      ),
    },
  ];
  const columns: Column<Series>[] = [
    {
      key: "series",
      title: words.series,
      cell: (row) => (
        <>
          <SeriesLink of={{ ...row, country: row.grade.country }} />
          <small>{row.grade.interconnect}</small>
        </>
      ),
    },
    { key: "state", title: words.state, cell: ({ state }) => <SeriesState state={state} /> },
    {
      key: "price",
      title: words.price,
      isFigure: true,
      cell: ({ spot }) => (spot === null ? "—" : price(spot.priceAssets)),
      sortBy: ({ spot, pricing }) => BigInt(spot?.priceAssets ?? pricing.postedAssets),
    },
    {
      key: "free",
      title: words.free,
      isFigure: true,
      cell: ({ spot, gpuCount }) => `${spot?.freeGpuCount ?? "—"} / ${gpuCount}`,
    },
    ...(own === undefined ? compared : []),
    {
      key: "window",
      title: words.window,
      cell: ({ fromAt, endAt }) => (
        <>
          <When at={fromAt} isDateOnly /> –<br />
          <When at={endAt} />
        </>
      ),
      sortBy: ({ fromAt }) => Number(fromAt),
    },
    ...(own ?? []),
  ];
  return (
    <ListTable
      of={answer}
      empty={answer.hasMore ? <Button onClick={answer.more}>{words.onOffer}</Button> : empty}
      caption={words.series}
      columns={columns}
      rowKey={(row) => row.seriesId}
    />
  );
}
