import { REFUND, refundPlan } from "../../../../server/actions/compute/holding.ts";
import type { Allocation } from "../../../../server/protocol/api/compute/holdings.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { DataTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { rightFacts } from "../facts.ts";
import { useFormatter } from "../formatter.tsx";
import { devicesText, refundAssets, useDeliveryColumns } from "./delivery.tsx";
import { hoursWords } from "./hoursWords.ts";

/** An account's allocations, with their devices, delivery and refunds. */
export function AllocationsPart({ address }: { address: string }) {
  const formatter = useFormatter();
  const words = useWords(hoursWords);
  const asked = { params: { address } };
  const allocations = useList("/v1/compute/accounts/:address/allocations", "before", asked);
  const { series, gpus, hours, state, refund } = useDeliveryColumns();
  const refunding = (row: Allocation) =>
    planned(REFUND.title, (context) =>
      refundPlan(context, [{ ...rightFacts(row), holder: context.account, allocationId: BigInt(row.allocationId) }]),
    );
  const columns: Column<Allocation>[] = [
    hours,
    gpus,
    series,
    { key: "devices", title: words.devices, cell: (row) => devicesText(row.deviceIndexes) || words.unnamed },
    state,
    refund,
    {
      key: "action",
      title: formatter.words.action,
      cell: (row) =>
        row.state === "Settled" &&
        !row.isRefunded &&
        refundAssets(row.refund) > 0n && <ActionButton size="compact-sm" action={refunding(row)} />,
    },
  ];
  return (
    <Section title={words.allocations} lead={words.allocationsLead}>
      <Answered of={allocations} empty={<Empty title={words.noAllocations} />}>
        {(rows) => (
          <DataTable
            caption={words.allocations}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.allocationId}
            more={allocations}
            listHref={hrefOf("/v1/compute/accounts/:address/allocations", asked)}
          />
        )}
      </Answered>
    </Section>
  );
}
