import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityClass } from "../../../server/schemas/facilities.ts";
import { DEBT_WORDS, rateBpsOf } from "../../../server/wording/debtTerms.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Bar } from "../../components/Bar.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { bpsOfWad, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";

/** The classes in the order in which they are paid. */
export function ClassesSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const percent = (bps: number) => percentText(bps, language);
  const columns: Column<FacilityClass>[] = [
    {
      title: words.class,
      cell: (of) => (
        <>
          <b>{trancheName(facility, of, language)}</b>
          <span className="unit">
            {of.symbol}
            {of.kind === "Senior" && `, ${deal.principal[of.principalKind]}, ${DEBT_WORDS[language][of.dayCount]}`}
          </span>
        </>
      ),
    },
    {
      title: words.coupon,
      isFigure: true,
      cell: (of) =>
        of.kind === "Senior" ? (
          <>
            {percent(rateBpsOf(of, facility.marginBps))}
            {of.floating && (
              <span className="unit">
                {of.floating.index} + {percent(of.couponBps + facility.marginBps)}
              </span>
            )}
          </>
        ) : (
          "—"
        ),
    },
    { title: words.outstanding, isFigure: true, cell: (of) => <Money assets={of.outstandingAssets} /> },
    {
      title: words.poolFactor,
      isFigure: true,
      cell: (of) => (
        <>
          {percentText(bpsOfWad(of.poolFactorWad), language)}
          <Bar partBps={bpsOfWad(of.poolFactorWad)} />
        </>
      ),
    },
    { title: words.claimable, isFigure: true, cell: (of) => <Money assets={of.claimableAssets} /> },
    { title: words.token, cell: (of) => <AddressText value={of.token} /> },
  ];
  return (
    <Section title={words.classes} lead={words.classesLead}>
      <DataTable caption={words.classes} columns={columns} rows={facility.classes} rowKey={(of) => of.token} />
    </Section>
  );
}
