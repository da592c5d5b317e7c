import { PROVE } from "../../../../server/actions/compute/proving.ts";
import { availabilityBpsOf } from "../../../../server/protocol/telemetry/availability.ts";
import type { AllocationDetail, AllocationHour } from "../../../../server/schemas/compute/allocation.ts";
import { HOUR_SEC } from "../../../../server/protocol/units.ts";
import { percentDownText } from "../../../../server/wording/ratios.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useList } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty } from "../../../components/States.tsx";
import { spanText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { allocationWords } from "./allocationWords.ts";

/** What the allocation's own devices did in each hour, and the button that proves their missing time. */
export function MeasuredPart({ allocation, mayAct }: { allocation: AllocationDetail; mayAct: boolean }) {
  const { localTime } = useFormatter();
  const words = useWords(allocationWords);
  const { language } = useLanguage();
  const { allocationId, gpuCount } = allocation;
  const asked = { params: { allocationId } };
  const hours = useList("/v1/compute/allocations/:allocationId/hours", "before", asked);
  const gpuTime = (gpuSec: string | null) => (gpuSec === null || gpuSec === "0" ? "—" : spanText(gpuSec, language));
  const owedGpuSec = BigInt(gpuCount) * HOUR_SEC;
  const columns: Column<AllocationHour>[] = [
    {
      title: words.hour,
      cell: (row) =>
        localTime(row.hourAt)
          .split(/ (?=\()/)
          .map((line) => <div key={line}>{line}</div>),
    },
    {
      title: words.available,
      isFigure: true,
      cell: ({ state, availableGpuSec }) =>
        state === "Measured"
          ? percentDownText(availabilityBpsOf({ availableGpuSec: BigInt(availableGpuSec!), owedGpuSec })!)
          : words.unmeasured[state],
    },
    {
      title: words.missing,
      isFigure: true,
      cell: (row) => <span className={row.canProve ? "warn" : ""}>{gpuTime(row.missingGpuSec)}</span>,
    },
    { title: words.proven, isFigure: true, cell: (row) => gpuTime(row.provenGpuSec) },
  ];
  const proving = planned(PROVE.title, (context) => PROVE.plan(context, { allocation: BigInt(allocationId) }));
  // Older hours that are not loaded may be open too.
  const mayProve =
    hours.data?.some(({ canProve }) => canProve) === true || (hours.hasMore && allocation.state !== "Settled");
  return (
    <Section
      title={words.measured}
      lead={words.measuredLead}
      actions={mayAct && mayProve ? <ActionButton action={proving} /> : undefined}
    >
      <ListTable
        of={hours}
        empty={<Empty title={words.noHours} />}
        caption={words.measured}
        columns={columns}
        rowKey={(row) => row.hourAt}
        listHref={hrefOf("/v1/compute/allocations/:allocationId/hours", asked)}
      />
    </Section>
  );
}
