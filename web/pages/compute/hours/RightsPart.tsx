import type { HeldRight } from "../../../../server/schemas/compute/holdings.ts";
import { useList } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { ChooseButton, useChosen } from "../../../parts/compute/Chosen.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { refundAssets, useDeliveryColumns } from "../../../parts/compute/delivery.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";
import { RightForms } from "./RightForms.tsx";

/** The rights that an account holds, and what it can do with each. */
export function RightsPart({ address }: { address: string }) {
  const { words: market, price } = useFormatter();
  const words = useWords(hoursWords);
  const rights = useList("/v1/compute/accounts/:address/rights", "before", { params: { address } });
  const { row: chosen, isGone, choose } = useChosen(rights.data, ({ rightId }) => rightId);
  const { series, gpus, hours, state, refund } = useDeliveryColumns();
  const columns: Column<HeldRight>[] = [
    {
      title: market.action,
      cell: (row) =>
        (row.state === "Settled" ? refundAssets(row.refund) > 0n : row.state !== "Over") && (
          <ChooseButton onClick={() => choose(row)}>
            {row.state === "Settled" ? `${words.refund}…` : words.manage}
          </ChooseButton>
        ),
    },
    hours,
    gpus,
    series,
    { title: market.firstPrice, isFigure: true, cell: (row) => price(row.priceAssets) },
    state,
    refund,
  ];
  return (
    <Section title={words.rights} lead={words.rightsLead}>
      <ListTable
        of={rights}
        empty={<Empty title={words.noRights} />}
        caption={words.rights}
        columns={columns}
        rowKey={(row) => row.rightId}
      />
      {chosen !== undefined && <RightForms key={chosen.rightId} right={chosen} isGone={isGone} />}
    </Section>
  );
}
