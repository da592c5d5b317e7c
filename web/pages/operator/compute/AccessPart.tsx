import type { Allocation } from "../../../../server/protocol/api/compute/holdings.ts";
import { hrefOf, useList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { shellWords } from "../../../words/shell.ts";
import { devicesText, useDeliveryColumns } from "../../compute/hours/delivery.tsx";
import { hoursWords } from "../../compute/hours/hoursWords.ts";
import { useFormatter } from "../../compute/formatter.tsx";
import { sellingWords } from "./sellingWords.ts";

/** The allocations of a series, with the keys that its operator has to let in. */
export function AccessPart({ seriesId }: { seriesId: string }) {
  const { words: market } = useFormatter();
  const words = useWords(sellingWords);
  const { devices, unnamed, user } = useWords(hoursWords);
  const { signIn } = useWords(shellWords);
  const asked = { params: { seriesId } };
  const allocations = useList("/v1/compute/series/:seriesId/allocations", "before", asked);
  const { gpus, hours, state } = useDeliveryColumns();
  const columns: Column<Allocation>[] = [
    hours,
    gpus,
    { key: "devices", title: devices, cell: (row) => devicesText(row.deviceIndexes) || unnamed },
    state,
    { key: "user", title: user, cell: (row) => (row.user === null ? "—" : <AddressText value={row.user} />) },
    {
      key: "key",
      title: market.accessKey,
      wraps: true,
      cell: ({ accessKey }) => (
        <span className="mono" style={{ overflowWrap: "anywhere" }}>
          {accessKey ?? `(${signIn})`}
        </span>
      ),
    },
  ];
  return (
    <Section title={words.access} lead={words.accessLead}>
      <Answered of={allocations} empty={<Empty title={words.noAccess} />}>
        {(rows) => (
          <DataTable
            caption={words.access}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.allocationId}
            more={allocations}
            listHref={hrefOf("/v1/compute/series/:seriesId/allocations", asked)}
          />
        )}
      </Answered>
    </Section>
  );
}
