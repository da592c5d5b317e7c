import { ofParBps, resultsOf } from "../../../server/model/buying.ts";
import { quoteOfDirty, type Quote } from "../../../server/model/quote.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { LOSS_WORDS } from "../../../server/wording/lossWords.ts";
import { useApiQuery } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { percentText, priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useClassPlans } from "../../parts/tranche/classPlan.ts";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { lossText, trancheName } from "../../parts/tranche/trancheTexts.ts";
import { trancheWords } from "../../parts/tranche/trancheWords.ts";

interface Row extends Quote {
  name: string;
  lossBps: number | undefined;
  parBps: number | null;
  side: "entryPrice" | "exitPrice";
}

/** The two marks of each class, with and without accrued interest, and the yield and loss at each. */
export function QuotesSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const value = useApiQuery("/v1/facilities/:address/value", { params: { address: facility.address } }).data;
  const { unknown } = useWords(trancheWords);
  const outcomes = useApiQuery("/v1/facilities/:address/outcomes", { params: { address: facility.address } }).data;
  const plans = useClassPlans(facility.classes[0]?.token);
  if (value === undefined || value.computedAt === null) return null;
  const rows = value.classes.flatMap((one) =>
    (["entryPrice", "exitPrice"] as const).flatMap((side): Row[] => {
      const [plan, priceWad] = [plans.get(one.token), one[`${side}Wad`]];
      if (plan === undefined || priceWad === null) return [];
      const quote = quoteOfDirty(plan, BigInt(priceWad));
      const of = facility.classes[one.classIndex]!;
      const lossBps = resultsOf(facility, of, outcomes, quote.dirtyWad).Default?.lossBps;
      return [
        { ...quote, parBps: ofParBps(quote.cleanWad, of), name: trancheName(facility, of, language), lossBps, side },
      ];
    }),
  );
  if (rows.length === 0) return null;
  const columns: Column<Row>[] = [
    { title: words.class, cell: ({ name }) => <b>{name}</b> },
    { title: words.price, cell: ({ side }) => words[side] },
    {
      title: words.ofPar,
      isFigure: true,
      cell: ({ parBps }) => (parBps === null ? "—" : percentText(parBps, language)),
    },
    { title: words.clean, isFigure: true, cell: ({ cleanWad }) => priceText(cleanWad, language) },
    { title: words.dirty, isFigure: true, cell: ({ dirtyWad }) => priceText(dirtyWad, language) },
    {
      title: words.yieldAtPrice,
      isFigure: true,
      cell: ({ yieldBps }) => (yieldBps === null ? "—" : percentText(yieldBps, language)),
    },
    {
      title: LOSS_WORDS.Default[language],
      isFigure: true,
      cell: ({ lossBps }) => (lossBps === undefined ? unknown : lossText(lossBps, language)),
    },
  ];
  return (
    <Section title={words.quotes} lead={words.quotesLead}>
      <DataTable caption={words.quotes} columns={columns} rows={rows} rowKey={({ name, side }) => `${name} ${side}`} />
    </Section>
  );
}
