import type { Facility } from "../../../server/schemas/api.ts";
import type { Bond } from "../../../server/schemas/registry.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Dollars } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { useWords } from "../../language.tsx";
import { collateralWords } from "./collateralWords.ts";

/** The bonds of the lots that a facility lists or holds. Its terms may require none, so a subscriber has to look. */
export function BondsSection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(collateralWords);
  const asked = { query: { facility: address } };
  const bonds = useList("/v1/bonds", "after", asked);
  const money = (key: "assets" | "unbondingAssets" | "requiredAssets", title: string) => ({
    key,
    title,
    isFigure: true,
    cell: (bond: Bond) => <Dollars assets={bond[key]} />,
  });
  const columns: Column<Bond>[] = [
    { title: words.lot, cell: ({ lotId }) => lotId },
    money("assets", words.bondPosted),
    money("unbondingAssets", words.bondLeaving),
    money("requiredAssets", words.bondRequired),
    {
      title: words.flags,
      cell: ({ isMet }) => <span className={isMet ? "good" : "bad"}>{isMet ? words.bondMet : words.bondShort}</span>,
    },
  ];
  if (bonds.data?.length === 0) return null;
  return (
    <Section title={words.bonds} lead={words.bondsLead}>
      <ListTable
        of={bonds}
        caption={words.bonds}
        columns={columns}
        rowKey={({ bondId }) => bondId}
        listHref={hrefOf("/v1/bonds", asked)}
      />
    </Section>
  );
}
