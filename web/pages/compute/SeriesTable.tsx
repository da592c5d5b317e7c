import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import type { Series } from "../../../server/schemas/compute/series.ts";
import type { ListAnswer } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { AccessText, useRecordColumns } from "./record.tsx";
import { SeriesLink } from "./SeriesLink.tsx";
import { useFormatter } from "./formatter.tsx";

interface SeriesTableProps {
  of: ListAnswer<Series>;
  empty: ReactNode;
  /** Columns that take the place of those that buyers compare. */
  own?: Column<Series>[];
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
          <div>{row.grade.interconnect}</div>
        </>
      ),
    },
    { key: "state", title: words.state, cell: ({ state }) => words.states[state] },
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
    <Answered of={answer} empty={answer.hasMore ? <Button onClick={answer.more}>{words.onOffer}</Button> : empty}>
      {(rows) => (
        <DataTable caption={words.series} columns={columns} rows={rows} rowKey={(row) => row.seriesId} more={answer} />
      )}
    </Answered>
  );
}
