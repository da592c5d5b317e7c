import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityClass, Holder } from "../../../server/schemas/facilities.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { DataTable, ListTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { amountText, countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { collateralWords } from "./collateralWords.ts";
import { dealWords } from "../../words/deal.ts";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";

/** How concentrated the classes are and, for those who may see it, who holds them. */
export function HoldersTab({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const columns: Column<FacilityClass>[] = [
    { title: words.class, cell: (of) => <b>{trancheName(facility, of, language)}</b> },
    { title: words.holderCount, isFigure: true, cell: (one) => countText(one.holderCount, language) },
    { title: words.largest, isFigure: true, cell: (one) => percentText(one.largestHolderBps, language) },
    { title: words.topTen, isFigure: true, cell: (one) => percentText(one.topTenHoldersBps, language) },
  ];
  return (
    <>
      <Section title={words.concentration} lead={words.concentrationLead}>
        <DataTable
          caption={words.concentration}
          columns={columns}
          rows={facility.classes}
          rowKey={({ token }) => token}
        />
      </Section>
      <HolderList facility={facility} />
    </>
  );
}

function HolderList({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const collateral = useWords(collateralWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const asked = { params: { address: facility.address } };
  const holders = useList("/v1/facilities/:address/holders", "after", asked);
  const columns: Column<Holder>[] = [
    { title: words.class, cell: (of) => trancheName(facility, facility.classes[of.classIndex]!, language) },
    { title: words.account, cell: ({ account }) => <AddressText value={account} /> },
    {
      title: words.shares,
      isFigure: true,
      cell: ({ shares }) => amountText(shares, facility.assetDecimalCount, language),
      sortBy: ({ shares }) => BigInt(shares),
    },
    { title: words.partOf, isFigure: true, cell: ({ partBps }) => percentText(partBps, language) },
    { title: collateral.country, cell: ({ country }) => country ?? "—" },
    { title: words.category, cell: ({ category }) => deal.category[category] },
    {
      title: words.verified,
      cell: ({ isVerified, isFrozen }) => (
        <span className={isFrozen ? "bad" : isVerified ? "good" : "warn"}>
          {isFrozen ? collateral.frozen : isVerified ? words.yes : words.no}
        </span>
      ),
    },
  ];
  return (
    <Section title={words.holderList}>
      <ListTable
        of={holders}
        empty={<Empty title={words.noHolders} />}
        caption={words.holderList}
        columns={columns}
        rowKey={({ key }) => key}
        listHref={hrefOf("/v1/facilities/:address/holders", asked)}
      />
    </Section>
  );
}
