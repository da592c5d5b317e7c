import { countryName } from "../../../server/wording/countries.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";

/** The sites of the hardware. */
export function SitesPart({ operator }: { operator: string | undefined }) {
  const query = { operator, isCounted: operator === undefined ? "true" : undefined };
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const sites = useList("/v1/sites", "after", { query });
  if (sites.data?.length === 0) return null;
  return (
    <Section title={words.sitesTitle}>
      <ListTable
        of={sites}
        caption={words.sitesTitle}
        rowKey={({ siteId }) => siteId}
        listHref={hrefOf("/v1/sites", { query })}
        columns={[
          { title: words.site, cell: ({ siteId }) => siteId },
          { title: words.country, cell: ({ country }) => countryName(country, language) },
          { title: words.gridZone, cell: ({ gridZone }) => gridZone },
          { title: words.operator, cell: ({ operator }) => <AddressText value={operator} /> },
          { title: words.registeredAt, cell: (site) => <When at={site.registeredAt} isDateOnly /> },
          { title: words.hosts, isFigure: true, cell: (site) => countText(site.nodeCount, language) },
          { title: words.lots, isFigure: true, cell: (site) => countText(site.lotCount, language) },
          { title: words.gpus, isFigure: true, cell: (site) => countText(site.gpuCount, language) },
        ]}
      />
    </Section>
  );
}
