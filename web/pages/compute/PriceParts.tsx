import { SegmentedControl } from "@mantine/core";
import { useState } from "react";
import type { CurvePoint, ForwardPoint } from "../../../server/schemas/compute/curves.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { Bar } from "../../components/Bar.tsx";
import { Chart } from "../../components/Chart.tsx";
import { DataTable, ListTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { TableLink } from "../../components/TableLink.tsx";
import { useFormatter } from "../../parts/compute/formatter.tsx";

// The prices of a GPU model: what was paid, what is offered and wanted now, and what is paid ahead.

export function HistoryPart({ model }: { model: string }) {
  const { words, money, plotted } = useFormatter();
  const [step, setStep] = useState("hour");
  const asked = { query: { model, step, limit: 168 } };
  const prices = useList("/v1/compute/prices", "before", asked);
  const steps = [
    { value: "hour", label: words.byHour },
    { value: "day", label: words.byDay },
  ];
  if (prices.data?.length === 0) return null;
  return (
    <Section
      title={words.history}
      lead={words.historyLead}
      actions={<SegmentedControl size="xs" aria-label={words.step} data={steps} value={step} onChange={setStep} />}
    >
      <Answered of={prices}>
        {(newestFirst) => {
          const rows = newestFirst.toReversed();
          const lines = (["mean", "lowest", "highest"] as const).map((name) => ({
            label: words[name],
            unit: money.unit,
            values: rows.map((row) => plotted(row[`${name}Assets`])),
          }));
          return (
            <>
              <Chart label={words.history} times={rows.map(({ fromAt }) => Number(fromAt))} series={lines} />
              <TableLink href={hrefOf("/v1/compute/prices", asked)} />
            </>
          );
        }}
      </Answered>
    </Section>
  );
}

export function CurvesPart({ model }: { model: string }) {
  const { words, price } = useFormatter();
  const points = useList("/v1/compute/curves", "after", { query: { model } });
  const mostCount = Math.max(1, ...(points.data ?? []).flatMap((one) => [one.supplyGpuCount, one.demandGpuCount]));
  const side = (name: "supply" | "demand", tone: "good" | "warn"): Column<CurvePoint> => ({
    key: name,
    title: `${words[name]} · ${words.gpus}`,
    cell: (row) => (
      <div style={{ minWidth: "min(22vw, 320px)" }}>
        {row[`${name}GpuCount`]}
        <Bar partBps={(row[`${name}GpuCount`] * 10_000) / mostCount} tone={tone} />
      </div>
    ),
  });
  const columns: Column<CurvePoint>[] = [
    { title: words.price, cell: (row) => price(row.priceAssets) },
    side("supply", "good"),
    side("demand", "warn"),
  ];
  if (points.data?.length === 0) return null;
  return (
    <Section title={words.curves} lead={words.curvesLead}>
      <ListTable of={points} caption={words.curves} columns={columns} rowKey={(row) => row.priceAssets} />
    </Section>
  );
}

export function ForwardsPart({ model }: { model: string }) {
  const { words, money, period, price, plotted } = useFormatter();
  const points = useList("/v1/compute/forwards", "after", { query: { model } });
  const priceOr = (assets: string | null) => (assets === null ? "—" : price(assets));
  const columns: Column<ForwardPoint>[] = [
    { title: words.window, wraps: true, cell: period },
    { title: words.cleared, isFigure: true, cell: (row) => priceOr(row.clearedAssets) },
    { title: words.bidPrice, isFigure: true, cell: (row) => priceOr(row.bidAssets) },
    { title: words.offered, isFigure: true, cell: (row) => row.offeredGpuCount },
    { title: words.sold, isFigure: true, cell: (row) => row.soldGpuCount },
  ];
  if (points.data?.length === 0) return null;
  return (
    <Section title={words.forwards} lead={words.forwardsLead}>
      <Answered of={points}>
        {(rows) => {
          const priced = rows.filter((row) => (row.clearedAssets ?? row.bidAssets) !== null);
          const values = priced.map((row) => plotted(row.clearedAssets ?? row.bidAssets));
          return (
            <>
              {priced.length > 1 && (
                <Chart
                  label={words.forwards}
                  times={priced.map(({ fromAt }) => Number(fromAt))}
                  series={[{ label: words.price, unit: money.unit, values, isStepped: true }]}
                />
              )}
              <DataTable
                caption={words.window}
                columns={columns}
                rows={rows}
                rowKey={({ fromAt, untilAt }) => `${fromAt} ${untilAt}`}
                more={points}
              />
            </>
          );
        }}
      </Answered>
    </Section>
  );
}
