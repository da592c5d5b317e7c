import { Text } from "@mantine/core";
import type { ReactNode } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { useAnswer } from "../../../api/api.tsx";
import { Money } from "../../../components/Money.tsx";
import { TableFrame } from "../../../components/TableFrame.tsx";
import { epochText, numberFormat, percentText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { flowWords } from "./flowWords.ts";

// These small charts are on the first page, which has no room for the library of the large ones.

interface Point {
  readonly when: string;
  readonly value: number;
  readonly shown: ReactNode;
}

const HOUR_COUNT = 48;
const MONTH_COUNT = 12;

/** Utilization, energy and income of a facility over time. They follow each new block. */
export function Trends({ facility: { address, asset } }: { facility: Facility }) {
  const words = useWords(flowWords);
  const { language } = useLanguage();
  const params = { address };
  const to = useAnswer("/v1/summary").data?.lastEpoch ?? undefined;
  const query = { from: Math.max(0, Number(to) - HOUR_COUNT + 1), to, step: "hour", limit: HOUR_COUNT };
  const telemetry = useAnswer("/v1/facilities/:address/telemetry", to === undefined ? null : { params, query });
  const income = useAnswer("/v1/facilities/:address/income", { params, query: { limit: MONTH_COUNT } });
  const hours = (telemetry.data?.items ?? []).toSorted((one, other) => Number(one.toEpoch) - Number(other.toEpoch));
  const kiloWattHours = numberFormat(language, { minimumFractionDigits: 2, maximumFractionDigits: 2 });
  const utilization = hours.map(({ toEpoch, allocationBps }) => ({
    when: epochText(toEpoch, language),
    value: allocationBps,
    shown: percentText(allocationBps, language, 1),
  }));
  const energy = hours.map(({ toEpoch, facilityEnergyWh, allocatedGpuSec }) => {
    const value = allocatedGpuSec === "0" ? 0 : (Number(facilityEnergyWh) * HOUR_SEC) / Number(allocatedGpuSec) / 1000;
    return {
      when: epochText(toEpoch, language),
      value,
      shown: value === 0 ? "—" : `${kiloWattHours.format(value)} kWh`,
    };
  });
  const months = (income.data?.items ?? [])
    .filter((month) => month.asset === asset)
    .toReversed()
    .map(({ month, totalAssets }) => ({
      when: month,
      value: Number(totalAssets),
      shown: <Money assets={totalAssets} />,
    }));
  const span = words.hours(HOUR_COUNT);
  return (
    <div className="trends">
      <Trend title={`${words.utilization} · ${span}`} points={utilization} slotCount={HOUR_COUNT} most={10_000} />
      <Trend title={`${words.energy} · ${span}`} points={energy} slotCount={HOUR_COUNT} />
      <Trend title={words.income} points={months} slotCount={MONTH_COUNT} />
    </div>
  );
}

interface TrendProps {
  title: string;
  points: readonly Point[];
  slotCount: number;
  /** The value of a full bar, if that is fixed. */
  most?: number;
}

function Trend({ title, points, slotCount, most = Math.max(...points.map(({ value }) => value)) }: TrendProps) {
  const words = useWords(flowWords);
  const newest = points.at(-1);
  const bars = points.map(({ value }, i) => `M${slotCount - points.length + i},1v${-(value / most) || 0}h.75V1Z`);
  return (
    <figure className="surface">
      <Text component="figcaption" size="xs" c="dimmed">
        {title}
      </Text>
      <Text fw={600} fz="lg" className="figures">
        {newest?.shown ?? "—"}{" "}
        <Text span size="xs" c="dimmed" fw={400}>
          {newest?.when}
        </Text>
      </Text>
      <svg viewBox={`0 0 ${slotCount} 1`} preserveAspectRatio="none" aria-hidden="true">
        <path d={bars.join("")} />
      </svg>
      <details className="no-print">
        <Text component="summary" size="xs" c="dimmed">
          {words.trendTable}
        </Text>
        <TableFrame label={title}>
          <table className="figures">
            <tbody>
              {points.toReversed().map(({ when, shown }) => (
                <tr key={when}>
                  <th scope="row">{when}</th>
                  <td>{shown}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </TableFrame>
      </details>
    </figure>
  );
}
