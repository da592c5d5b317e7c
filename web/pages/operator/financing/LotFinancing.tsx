import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Financing } from "../../../../server/schemas/operators.ts";
import { useAnswer, useWholeList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { AdvancePart } from "./AdvancePart.tsx";
import { financingWords } from "./financingWords.ts";

type FinancingEvent = Financing["events"][number] & { readonly place: number };

/** What each facility would advance on a lot, and what has happened so far. */
export function LotFinancing({ lot }: { lot: LotDetail }) {
  const words = useWords(financingWords);
  const financing = useAnswer("/v1/lots/:lotId/financing", { params: { lotId: lot.lotId } });
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } }).data;
  const facilityAt = (address: string | null) => facilities?.find((one) => one.address === address);
  const moneyOf = (address: string | null) => {
    const facility = facilityAt(address);
    return facility && { asset: facility.asset, unit: facility.assetSymbol, decimalCount: facility.assetDecimalCount };
  };
  return (
    <Answered of={financing}>
      {({ advances, events }) => (
        <>
          {advances.length === 0 && <Empty title={words.noFacilities}>{words.noFacilitiesHint}</Empty>}
          {advances
            .filter(({ stage }) => lot.lienHolder === null || stage === "Pledged")
            .map((advance) => {
              const money = moneyOf(advance.facility);
              return money && <AdvancePart key={advance.facility} lot={lot} advance={advance} money={money} />;
            })}
          <Section title={words.historyTitle}>
            <DataTable<FinancingEvent>
              caption={words.historyTitle}
              rows={events.map((event, place) => ({ ...event, place }))}
              rowKey={({ place }) => String(place)}
              empty={<Empty title={words.noHistory} />}
              columns={[
                { key: "at", title: words.time, cell: ({ at }) => <When at={at} /> },
                { key: "kind", title: words.event, cell: ({ kind }) => words.events[kind] },
                {
                  key: "facility",
                  title: words.facility,
                  cell: ({ facility }) => facilityAt(facility)?.name ?? (facility && <AddressText value={facility} />),
                },
                {
                  key: "assets",
                  title: words.amount,
                  isFigure: true,
                  cell: ({ facility, assets }) => {
                    const money = moneyOf(facility);
                    return assets !== null && money !== undefined && <Amount assets={assets} {...money} />;
                  },
                },
                { key: "hash", title: words.transaction, cell: (row) => <AddressText value={row.transactionHash} /> },
              ]}
            />
          </Section>
        </>
      )}
    </Answered>
  );
}
