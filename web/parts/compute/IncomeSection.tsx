import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import type { IncomeMonth } from "../../../server/schemas/compute/income.ts";
import { INCOME_CATEGORIES } from "../../../server/protocol/leasing/incomeCategories.ts";
import { hrefOf, useList, type ListAnswer } from "../../api/api.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Money, useMoney } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { dateText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { withLabels } from "../../words/labels.ts";

const incomeWords = withLabels({
  en: {
    title: "Income by category",
    lead: "What the pledged lots have earned, by the month in which it was paid. All of it goes through the same order of payments.",
    ofLot: (lotId: string) => `Income of lot ${lotId}`,
    none: "Nothing has been paid yet",
    lease: "Leases",
    spot: "Spot hours",
    forward: "Forward hours",
    demandResponse: "Demand response",
    energySale: "Energy sales",
    mining: "Mining",
  },
  ja: {
    title: "種類別の収入",
    lead: "担保ロットの収入を、支払われた月ごとに示します。すべて同じ支払順位に従って分配されます。",
    ofLot: (lotId: string) => `ロット${lotId}の収入`,
    none: "支払いはまだありません",
    lease: "リース",
    spot: "スポット販売",
    forward: "先渡し販売",
    demandResponse: "デマンドレスポンス",
    energySale: "売電",
    mining: "マイニング",
  },
});

/** A facility's income by month and category. */
export function IncomeSection({ address }: { address: string }) {
  const words = useWords(incomeWords);
  const asked = { params: { address }, query: { limit: 12 } };
  const months = useList("/v1/facilities/:address/income", "after", asked);
  return (
    <Section title={words.title} lead={words.lead}>
      <IncomeTable of={months} listHref={hrefOf("/v1/facilities/:address/income", asked)} />
    </Section>
  );
}

/** The same of a lot, in one token. */
export function LotIncomeSection({ lotId, asset }: { lotId: string; asset: string }) {
  const words = useWords(incomeWords);
  const asked = { params: { lotId }, query: { limit: 12 } };
  const months = useList("/v1/lots/:lotId/income", "after", asked);
  const data = months.data?.filter((month) => month.asset === asset);
  return (
    <Section title={words.ofLot(lotId)}>
      <IncomeTable of={{ ...months, data }} listHref={hrefOf("/v1/lots/:lotId/income", asked)} />
    </Section>
  );
}

function IncomeTable({ of: months, listHref }: { of: ListAnswer<IncomeMonth>; listHref: string }) {
  const words = useWords(incomeWords);
  const { language } = useLanguage();
  const earned = INCOME_CATEGORIES.filter((name) => months.data?.some((row) => row[`${name}Assets`] !== "0"));
  const { decimalCount } = useMoney();
  const partsOf = (row: IncomeMonth) =>
    roundedParts(
      earned.map((name) => row[`${name}Assets`]),
      decimalCount,
    );
  const columns: Column<IncomeMonth>[] = [
    { key: "month", title: words.month, cell: ({ month }) => dateText(Date.parse(month) / 1000, language, "month") },
    ...[...earned, "total" as const].map((name, place) => ({
      key: name,
      title: words[name],
      isFigure: true,
      cell: (row: IncomeMonth) => <Money assets={row[`${name}Assets`]} rounded={partsOf(row)[place]} />,
    })),
  ];
  return (
    <ListTable
      of={months}
      empty={<Empty title={words.none} />}
      caption={words.title}
      columns={columns}
      rowKey={({ month }) => month}
      listHref={listHref}
    />
  );
}
