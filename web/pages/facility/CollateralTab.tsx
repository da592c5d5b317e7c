import type { Facility, LotDetail } from "../../../server/schemas/api.ts";
import type { Lease, Receivable } from "../../../server/schemas/leases.ts";
import { TERM_WORDS } from "../../../server/wording/termLines.ts";
import { hrefOf, useAnswer, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { EvidenceText } from "../../components/Badges.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Dollars, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText, spanText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { SealedMark, SealedNote } from "../../sealed/SealedNote.tsx";
import { BondsSection } from "./BondsSection.tsx";
import { collateralWords } from "./collateralWords.ts";
import { dealWords } from "../../words/deal.ts";
import { EnergySection } from "./energy/EnergySection.tsx";
import { facilityWords } from "./facilityWords.ts";
import { ListingSection } from "./listing/ListingSection.tsx";
import { listingWords } from "./listing/listingWords.ts";
import { LotValuesSection } from "./LotValuesSection.tsx";
import { PricesSection } from "./PricesSection.tsx";
import { QuotesSection } from "./QuotesSection.tsx";
import { TelemetrySection } from "./TelemetrySection.tsx";
import { ValueSection } from "./ValueSection.tsx";

/** The collateral of a facility: its value, its lots, who rents them, what is owed, and their use and energy. */
export function CollateralTab({ facility }: { facility: Facility }) {
  const hasStarted = facility.state !== "Raising" && facility.state !== "Refunding";
  return (
    <>
      {hasStarted && <ValueSection facility={facility} />}
      {hasStarted && <LotsSection facility={facility} />}
      <LeasesSection facility={facility} />
      <InvoicesSection facility={facility} />
      <ListingSection facility={facility} />
      <BondsSection facility={facility} />
      {!facility.isOlder && <LotValuesSection facility={facility} />}
      {hasStarted && (
        <>
          {facility.unwoundAt === null && <QuotesSection facility={facility} />}
          <PricesSection facility={facility} />
          <TelemetrySection facility={facility} />
          <EnergySection facility={facility} />
        </>
      )}
    </>
  );
}

function LotsSection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(collateralWords);
  const { language } = useLanguage();
  const asked = { query: { facility: address } };
  const lots = useList("/v1/lots", "after", asked);
  const prices = useAnswer("/v1/facilities/:address/release-prices", { params: { address } }).data?.lots;
  const flags = ({ isFrozen, isRetired, leaseId }: LotDetail) => {
    if (isFrozen) return <span className="bad">{words.frozen}</span>;
    if (isRetired) return <span className="warn">{words.retired}</span>;
    return leaseId === null ? <span className="warn">{words.idle}</span> : words.leased(leaseId);
  };
  const columns: Column<LotDetail>[] = [
    {
      title: words.lot,
      cell: (lot) => (
        <>
          {lot.lotId}
          <SealedMark lot={lot} />
        </>
      ),
    },
    { title: words.model, cell: ({ modelName }) => modelName },
    { title: words.gpus, isFigure: true, cell: ({ gpuCount }) => countText(gpuCount, language) },
    { title: words.country, cell: ({ country }) => country },
    {
      wraps: true,
      title: words.evidenceColumn,
      cell: ({ evidenceClass, valuedEvidenceClass = evidenceClass }) => (
        <>
          <EvidenceText evidenceClass={evidenceClass} />
          {valuedEvidenceClass > evidenceClass && <span className="unit warn">{words.grace(valuedEvidenceClass)}</span>}
        </>
      ),
    },
    { title: words.cost, isFigure: true, cell: ({ costAssets }) => <Dollars assets={costAssets} /> },
    {
      title: words.releasePrice,
      isFigure: true,
      cell: ({ lotId }) => <Money assets={prices?.find((one) => one.lotId === lotId)?.priceAssets ?? null} />,
    },
    { title: words.flags, cell: flags },
    { title: words.operator, cell: ({ operator }) => <AddressText value={operator} /> },
  ];
  return (
    <Section title={words.pledged}>
      <ListTable
        of={lots}
        empty={<Empty title={words.noLots} />}
        caption={words.pledged}
        columns={columns}
        rowKey={({ lotId }) => lotId}
        listHref={hrefOf("/v1/lots", asked)}
      />
      <SealedNote lots={lots.data ?? []} mt="sm" />
    </Section>
  );
}

function LeasesSection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(collateralWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const asked = { query: { payee: address } };
  const leases = useList("/v1/leases", "after", asked);
  const marks = useWords(listingWords);
  const listing = useAnswer("/v1/facilities/:address/listing", { params: { address } }).data;
  const leaseCell = ({ leaseId }: Lease) => (
    <>
      {leaseId}
      {listing?.lots.some(({ lease }) => lease?.leaseId === leaseId) && (
        <span className="unit">{marks.listedMark}</span>
      )}
      {listing?.subordinateLeases.some((lease) => lease.leaseId === leaseId) && (
        <span className="unit warn" title={marks.subordinateHint}>
          {marks.subordinateMark}
        </span>
      )}
    </>
  );
  const columns: Column<Lease>[] = [
    { title: words.lease, cell: leaseCell },
    { title: words.lot, cell: ({ lotId }) => lotId },
    {
      title: words.lessee,
      cell: ({ lessee, relatedParty, isInDefault }) => (
        <>
          <AddressText value={lessee} />
          {relatedParty && <span className="unit warn">{words.relatedParty}</span>}
          {isInDefault && <span className="unit bad">{words.inDefault}</span>}
        </>
      ),
    },
    { title: words.pricing, cell: ({ pricing }) => deal.pricing[pricing] },
    {
      title: words.rent,
      isFigure: true,
      cell: ({ baseRentAssets, rentSteps }) => (
        <>
          <Money assets={baseRentAssets} />
          {rentSteps !== undefined && <span className="unit">{TERM_WORDS[language].inSteps}</span>}
        </>
      ),
    },
    {
      title: words.term,
      cell: ({ settledCount, endCount }) =>
        words.periods(countText(settledCount, language), countText(endCount, language)),
    },
    { title: words.invoiced, isFigure: true, cell: (one) => <Money assets={one.invoicedAssets} /> },
    { title: words.paid, isFigure: true, cell: (one) => <Money assets={one.paidAssets} /> },
    {
      title: words.owedRent,
      isFigure: true,
      cell: ({ owedAssets }) => (
        <span className={owedAssets === "0" ? "" : "warn"}>
          <Money assets={owedAssets} />
        </span>
      ),
    },
  ];
  if (leases.data?.length === 0) return null;
  return (
    <Section title={words.leases}>
      <ListTable
        of={leases}
        caption={words.leases}
        columns={columns}
        rowKey={({ leaseId }) => leaseId}
        listHref={hrefOf("/v1/leases", asked)}
      />
    </Section>
  );
}

function InvoicesSection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(collateralWords);
  const dates = useWords(facilityWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const asked = { params: { address } };
  const invoices = useList("/v1/facilities/:address/invoices", "after", asked);
  const columns: Column<Receivable>[] = [
    { title: words.lease, cell: ({ leaseId }) => leaseId },
    { title: words.period, cell: ({ periodIndex }) => periodIndex + 1 },
    { title: dates.due, cell: ({ dueAt }) => <When at={dueAt} isDateOnly /> },
    {
      title: dates.state,
      cell: ({ state, overdueSec }) => (
        <span className={state === "Overdue" ? "bad" : state === "Paid" ? "good" : ""}>
          {state === "Overdue" ? words.overdue(spanText(overdueSec, language)) : deal.receivable[state]}
        </span>
      ),
    },
    { title: words.invoiced, isFigure: true, cell: (one) => <Money assets={one.dueAssets} /> },
    { title: words.paid, isFigure: true, cell: (one) => <Money assets={one.paidAssets} /> },
    { title: words.owedRent, isFigure: true, cell: (one) => <Money assets={one.leftAssets} /> },
  ];
  if (invoices.data?.length === 0) return null;
  return (
    <Section title={words.invoices}>
      <ListTable
        of={invoices}
        caption={words.invoices}
        columns={columns}
        rowKey={({ key }) => key}
        listHref={hrefOf("/v1/facilities/:address/invoices", asked)}
      />
    </Section>
  );
}
