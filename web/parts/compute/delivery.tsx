import { Anchor } from "@mantine/core";
import { Link } from "wouter";
import { REFUND, refundPlan } from "../../../server/actions/compute/holding.ts";
import type { Allocation, HeldRight, Refund } from "../../../server/schemas/compute/holdings.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import type { Column } from "../../components/DataTable.tsx";
import { spanText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { rightFacts } from "./facts.ts";
import { SeriesLink } from "./SeriesLink.tsx";
import { useFormatter } from "./formatter.tsx";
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

export function AllocationLink({ allocationId }: { allocationId: string }) {
  const words = useWords(hoursWords);
  return (
    <Anchor component={Link} href={`/compute/allocations/${allocationId}`} inherit>
      {words.allocation(allocationId)}
    </Anchor>
  );
}

/** Has the refund of an allocation paid; nothing unless one is due. */
export function RefundButton({ allocation }: { allocation: Allocation }) {
  const { state, isRefunded, refund, allocationId } = allocation;
  const action = planned(REFUND.title, (context) =>
    refundPlan(context, [{ ...rightFacts(allocation), holder: context.account, allocationId: BigInt(allocationId) }]),
  );
  return (
    state === "Settled" &&
    !isRefunded &&
    refundAssets(refund) > 0n && <ActionButton size="compact-sm" action={action} />
  );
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
      cell(row) {
        const { state, endAt, untilAt, missedGpuSec } = row;
        const stop = "stop" in row ? row.stop : null;
        return (
          <>
            {stop === null ? words.states[state] : words.stopped}
            {stop?.isComplaint === true && <div className="warn">{words.withComplaint}</div>}
            {stop === null && endAt !== untilAt && <div className="warn">{words.takenBack(time(endAt))}</div>}
            {missedGpuSec !== "0" && (
              <div className="warn">{`${words.missed}: ${spanText(missedGpuSec, language)}`}</div>
            )}
          </>
        );
      },
    },
    refund: {
      key: "refund",
      title: words.refund,
      isFigure: true,
      cell: (row) => {
        const assets = refundAssets(row.refund);
        if (assets === 0n) return "—";
        return "isRefunded" in row && row.isRefunded ? `${cash(assets)} · ${words.refunded}` : cash(assets);
      },
    },
  } satisfies Record<string, Column<HeldRight | Allocation>>;
}
