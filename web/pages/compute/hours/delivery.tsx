import type { Allocation, HeldRight, Refund } from "../../../../server/protocol/api/compute/holdings.ts";
import type { Column } from "../../../components/DataTable.tsx";
import { spanText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { SeriesLink } from "../SeriesLink.tsx";
import { useFormatter } from "../formatter.tsx";
import { hoursWords } from "./hoursWords.ts";

// What rights and allocations have in common: their hours, their delivery and their refund.

export function refundAssets({ paidAssets, indexAssets, penaltyAssets }: Refund): bigint {
  return BigInt(paidAssets) + BigInt(indexAssets) + BigInt(penaltyAssets);
}

/** Device indexes with runs written short: 0–3, 7. */
export function devicesText(indexes: readonly number[]): string {
  const firsts = indexes.filter((index, place) => indexes[place - 1] !== index - 1);
  const lasts = indexes.filter((index, place) => indexes[place + 1] !== index + 1);
  return firsts.map((first, run) => (first === lasts[run] ? first : `${first}–${lasts[run]}`)).join(", ");
}

export function useDeliveryColumns() {
  const { words: market, period, time, cash } = useFormatter();
  const words = useWords(hoursWords);
  const { language } = useLanguage();
  return {
    series: { key: "series", title: market.series, wraps: true, cell: (row) => <SeriesLink of={row.series} /> },
    gpus: { key: "gpus", title: market.gpus, isFigure: true, cell: (row) => row.gpuCount },
    hours: { key: "hours", title: market.hours, wraps: true, cell: period, sortBy: (row) => Number(row.fromAt) },
    state: {
      key: "state",
      title: market.state,
      cell: ({ state, endAt, untilAt, missedGpuSec }) => (
        <>
          {words.states[state]}
          {endAt !== untilAt && <div className="warn">{words.takenBack(time(endAt))}</div>}
          {missedGpuSec !== "0" && <div className="warn">{`${words.missed}: ${spanText(missedGpuSec, language)}`}</div>}
        </>
      ),
    },
    refund: {
      key: "refund",
      title: words.refund,
      isFigure: true,
      cell: (row) => {
        const assets = refundAssets(row.refund);
        if (assets === 0n) return "—";
        return "isRefunded" in row && row.isRefunded ? `${cash(assets)} (${words.refunded})` : cash(assets);
      },
    },
  } satisfies Record<string, Column<HeldRight | Allocation>>;
}
