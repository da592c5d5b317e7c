import type { Allocation } from "../../../../server/schemas/compute/holdings.ts";
import { hrefOf, useList } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { AllocationLink, devicesText, RefundButton, useDeliveryColumns } from "../../../parts/compute/delivery.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";

/** An account's allocations, with their devices, delivery and refunds. */
export function AllocationsPart({ address }: { address: string }) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const asked = { params: { address } };
  const allocations = useList("/v1/compute/accounts/:address/allocations", "before", asked);
  const { series, gpus, hours, state, refund } = useDeliveryColumns();
  const columns: Column<Allocation>[] = [
    { title: words.number, cell: (row) => <AllocationLink allocationId={row.allocationId} /> },
    hours,
    gpus,
    series,
    { title: words.devices, cell: (row) => devicesText(row.deviceIndexes) || words.unnamed },
    state,
    refund,
    { title: formatter.words.action, cell: (row) => <RefundButton allocation={row} /> },
  ];
  if (allocations.data?.length === 0) return null;
  return (
    <Section title={words.allocations} lead={words.allocationsLead}>
      <ListTable
        of={allocations}
        caption={words.allocations}
        columns={columns}
        rowKey={(row) => row.allocationId}
        listHref={hrefOf("/v1/compute/accounts/:address/allocations", asked)}
      />
    </Section>
  );
}
