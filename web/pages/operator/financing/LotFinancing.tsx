import { Stack } from "@mantine/core";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Advance, Financing } from "../../../../server/schemas/operators.ts";
import { PAYING_STATES } from "../../../../server/protocol/deal.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useIsOwn } from "../../../parts/fleet/whose.ts";
import { AdvancePart } from "./AdvancePart.tsx";
import { FeePart } from "./FeePart.tsx";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { LoanPart } from "./LoanPart.tsx";
import { OwnLoanPart } from "./OwnLoanPart.tsx";

type FinancingEvent = Financing["events"][number] & { readonly place: number };

/** Whether the facility can never draw on a lot that has not been offered to it. */
const isInVain = ({ stage, obstacles }: Advance) =>
  stage === "Open" && obstacles.some(({ code }) => code === "NotListed" || code === "FundingOver");

/**
 * A lot's own loan, what other facilities would advance on it, and what has happened so far. `loans` are the
 * facilities that the account got with Apply.
 */
export function LotFinancing({ lot, loans }: { lot: LotDetail; loans: readonly (string | null)[] }) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const financing = useApiQuery("/v1/lots/:lotId/financing", { params: { lotId: lot.lotId } });
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } }).data;
  const facilityAt = (address: string | null) => facilities?.find((one) => one.address === address);
  const moneyOf = (address: string | null) => {
    const facility = facilityAt(address);
    return facility && { asset: facility.asset, unit: facility.assetSymbol, decimalCount: facility.assetDecimalCount };
  };
  const isOwn = useIsOwn();
  const isOlderSystem = useIsOlderSystem();
  const isFree = lot.lienHolder === null;
  const isOwnLoan = ({ borrower, stage, state }: Advance) =>
    borrower === lot.operator && isOwn(borrower) && stage === "Pledged" && PAYING_STATES.includes(state);
  const isDrawing = ({ facility, state }: Advance) =>
    loans.includes(facility) && (state === "Raising" || state === "Funding");
  const partsAt = (advances: readonly Advance[], at: Advance["stage"]) =>
    advances.filter((one) => one.stage === at && !isDrawing(one) && !isInVain(one)).map(partOf);
  const partOf = (advance: Advance) => {
    const money = moneyOf(advance.facility);
    const of = facilityAt(advance.facility);
    if (of && isOwnLoan(advance)) return <OwnLoanPart key={advance.facility} lot={lot} advance={advance} of={of} />;
    return money && <AdvancePart key={advance.facility} lot={lot} advance={advance} money={money} />;
  };
  // The last fee can still wait in a facility that has released the lot.
  const payer = facilityAt(financing.data?.events.find(({ kind }) => kind === "Pledged")?.facility ?? null);
  return (
    <Answered of={financing}>
      {({ advances, events }) => (
        <>
          {payer && isOwn(lot.operator) && !advances.some((one) => isOwnLoan(one) || isDrawing(one)) && (
            <FeePart facility={payer} />
          )}
          {partsAt(advances, isFree ? "Offered" : "Pledged")}
          {((isFree && (!isOlderSystem || advances.some(isDrawing))) ||
            advances.some((one) => one.stage === "Pledged" && isDrawing(one))) && <LoanPart lot={lot} />}
          {isFree && !advances.some(isDrawing) && (!isOlderSystem || partsAt(advances, "Open").length > 0) && (
            <Fold title={words.othersTitle} lead={words.othersLead} isSection>
              {partsAt(advances, "Open").length === 0 && (
                <Empty title={words.noFacilities}>{words.noFacilitiesHint}</Empty>
              )}
              <Stack gap={48} mt="lg">
                {partsAt(advances, "Open")}
              </Stack>
            </Fold>
          )}
          {events.length > 0 && (
            <Fold title={words.historyTitle} isSection>
              <DataTable<FinancingEvent>
                caption={words.historyTitle}
                rows={events.map((event, place) => ({ ...event, place }))}
                rowKey={({ place }) => String(place)}
                columns={[
                  { key: "at", title: words.when, cell: ({ at }) => <When at={at} /> },
                  { key: "kind", title: words.event, cell: ({ kind }) => words.events[kind] },
                  {
                    key: "facility",
                    title: words.facility,
                    cell: ({ facility }) =>
                      shownName(facilityAt(facility)?.name ?? "", language) ||
                      (facility && <AddressText value={facility} />),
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
            </Fold>
          )}
        </>
      )}
    </Answered>
  );
}
