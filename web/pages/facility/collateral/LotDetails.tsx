import { CloseButton, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import type { BackingLot } from "../../../../server/model/backing.ts";
import type { Lease, Receivable } from "../../../../server/schemas/leases.ts";
import type { Bond } from "../../../../server/schemas/registry.ts";
import { countryName } from "../../../../server/wording/countries.ts";
import { CURVE_LINK_WORDS } from "../../../../server/wording/indexWords.ts";
import { percentDownText } from "../../../../server/wording/ratios.ts";
import { useApiQuery, useList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Dollars, Money } from "../../../components/Money.tsx";
import { When } from "../../../components/When.tsx";
import { spanText } from "../../../format.ts";
import { SealedNote } from "../../../sealed/SealedNote.tsx";
import { dealWords } from "../../../words/deal.ts";
import { TermsList } from "../../../parts/leases/TermsList.tsx";
import { collateralWords } from "../collateralWords.ts";
import { facilityWords } from "../../../parts/servicing/facilityWords.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { textsOf } from "./shown.ts";

type LotProps = BackingLot & { facts: Facts; bond: Bond | undefined; onClose: () => void };

/** A lot's place, release price, performance deposit and valuation, and each of its leases. */
export function LotDetails({ facts, lot, worth, leases, isSubordinate, isPledged, bond, onClose }: LotProps) {
  const { facility, language } = facts;
  const { words } = textsOf(facts);
  const [named, valued] = [collateralWords[language], facilityWords[language]];
  const asked = isPledged ? { params: { address: facility.address } } : null;
  const price = useApiQuery("/v1/facilities/:address/release-prices", asked).data?.lots.find(
    ({ lotId }) => lotId === lot.lotId,
  );
  const figures: (false | undefined | [label: string, figure: ReactNode, note?: string])[] = [
    [named.operator, <AddressText key="operator" value={lot.operator} />],
    [named.country, countryName(lot.country, language)],
    [named.commissioned, <When key="commissioned" at={lot.commissionedAt} isDateOnly />],
    [named.releasePrice, <Money key="price" assets={price?.priceAssets ?? null} />],
    bond && [
      named.bondPosted,
      <Dollars key="posted" assets={bond.assets} />,
      bond.isMet ? named.bondMet : named.bondShort,
    ],
    bond && [named.bondRequired, <Dollars key="required" assets={bond.requiredAssets} />],
    bond &&
      bond.unbondingAssets !== "0" && [named.bondLeaving, <Dollars key="leaving" assets={bond.unbondingAssets} />],
    worth && [
      words.workingShare,
      percentDownText(worth.workingShareBps),
      worth.observation ? named.observed(textsOf(facts).day(worth.observation.dayAt)) : named.unobserved,
    ],
    worth && [valued.entry, <Money key="entry" assets={worth.entryAssets} />],
    worth && [valued.contractedAside, <Money key="rent" assets={worth.contractedAssets} />],
  ];
  return (
    <Stack className="surface" p="md" mt="md" data-testid="lot">
      <div className="spread">
        <h3>{words.lot(lot.lotId, String(lot.gpuCount))}</h3>
        <CloseButton aria-label={named.close} onClick={onClose} />
      </div>
      <Figures perRow={4}>
        {figures.map(
          (one) =>
            one && (
              <Figure key={one[0]} isText label={one[0]} note={one[2]}>
                {one[1]}
              </Figure>
            ),
        )}
      </Figures>
      <Text size="sm">
        {bond && named.bondsLead} {worth && CURVE_LINK_WORDS[worth.followsIndex ? "follows" : "fixed"][language]}
      </Text>
      <SealedNote lots={[lot]} />
      <Text size="sm" className={isSubordinate || leases.length === 0 ? "warn" : ""}>
        {isSubordinate ? named.subordinateHint : leases.length === 0 ? named.noLease : !facility.isOlder && named.binds}
      </Text>
      {leases.map((lease) => (
        <LeaseDetails key={lease.leaseId} facts={facts} lease={lease} />
      ))}
    </Stack>
  );
}

/** All terms of a lease, and its invoices that are payable to the facility. */
export function LeaseDetails({ facts: { facility, language }, lease }: { facts: Facts; lease: Lease }) {
  const [words, dates] = [collateralWords[language], facilityWords[language]];
  const asked = { params: { address: facility.address }, query: { lease: lease.leaseId } };
  const invoices = useList("/v1/facilities/:address/invoices", "after", asked);
  const columns: Column<Receivable>[] = [
    { title: words.period, cell: ({ periodIndex }) => periodIndex + 1 },
    { title: dates.due, cell: ({ dueAt }) => <When at={dueAt} isDateOnly /> },
    {
      title: dates.state,
      cell: ({ state, overdueSec }) => (
        <span className={state === "Overdue" ? "bad" : state === "Paid" ? "good" : ""}>
          {state === "Overdue" ? words.overdue(spanText(overdueSec, language)) : dealWords[language].receivable[state]}
        </span>
      ),
    },
    { title: words.invoiced, isFigure: true, cell: (one) => <Money assets={one.dueAssets} /> },
    { title: words.paid, isFigure: true, cell: (one) => <Money assets={one.paidAssets} /> },
    { title: words.owedRent, isFigure: true, cell: (one) => <Money assets={one.leftAssets} /> },
  ];
  const isDrawing = facility.state === "Raising" || facility.state === "Funding";
  return (
    <Stack gap="xs">
      <h3>{words.terms(lease.leaseId)}</h3>
      {isDrawing && lease.payee !== facility.address && <Text size="sm">{words.toOperator}</Text>}
      <TermsList terms={lease} />
      <ListTable
        of={invoices}
        empty={<small>{words.noInvoices}</small>}
        caption={words.invoices}
        columns={columns}
        rowKey={({ key }) => key}
      />
    </Stack>
  );
}
