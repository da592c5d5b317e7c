import { hasHandOver } from "../../../../server/actions/compute/book.ts";
import { WAIVE } from "../../../../server/actions/compute/hosting.ts";
import type { Allocation } from "../../../../server/schemas/compute/holdings.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { shellWords } from "../../../words/shell.ts";
import { AllocationLink, devicesText, useDeliveryColumns } from "../../../parts/compute/delivery.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { sellingWords } from "./sellingWords.ts";

/** The allocations of a series, with the keys that its operator has to let in. */
export function AccessPart({ seriesId }: { seriesId: string }) {
  const { words: market } = useFormatter();
  const words = useWords(sellingWords);
  const { devices, unnamed, user, number } = useWords(hoursWords);
  const { signIn } = useWords(shellWords);
  const hasFees = useOwn(["handOver"], hasHandOver) === true;
  const asked = { params: { seriesId } };
  const allocations = useList("/v1/compute/series/:seriesId/allocations", "before", asked);
  const { gpus, hours, state } = useDeliveryColumns();
  const columns: Column<Allocation>[] = [
    { title: number, cell: (row) => <AllocationLink allocationId={row.allocationId} /> },
    hours,
    gpus,
    { title: devices, cell: (row) => devicesText(row.deviceIndexes) || unnamed },
    state,
    {
      title: words.stopFee,
      cell({ allocationId, isWaived, state: now }) {
        if (isWaived) return words.waived;
        const action = planned(WAIVE.title, (context) => WAIVE.plan(context, { allocation: BigInt(allocationId) }));
        const isRunning = now === "Ahead" || now === "Begun";
        return hasFees && isRunning ? <ActionButton size="compact-sm" variant="default" action={action} /> : "—";
      },
    },
    { title: user, cell: (row) => (row.user === null ? "—" : <AddressText value={row.user} />) },
    {
      title: market.accessKey,
      wraps: true,
      cell: ({ accessKey }) => (
        <span className="mono" style={{ overflowWrap: "anywhere" }}>
          {accessKey ?? `(${signIn})`}
        </span>
      ),
    },
  ];
  if (allocations.data?.length === 0) return null;
  return (
    <Section title={words.access} lead={words.accessLead}>
      <ListTable
        of={allocations}
        caption={words.access}
        columns={columns}
        rowKey={(row) => row.allocationId}
        listHref={hrefOf("/v1/compute/series/:seriesId/allocations", asked)}
      />
    </Section>
  );
}
