import { Anchor, Group } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import type { ReportListItem } from "../../../server/schemas/reports.ts";
import { hrefOf, useApiQuery } from "../../api/api.tsx";
import { ArrearsAmount } from "../../components/Arrears.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { dateText, markEnglish } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "./facilityWords.ts";

/** The endings of the files, with the names that people know them by. */
const FORMATS = { pdf: "PDF", xlsx: "Excel", json: "JSON" };

/** Monthly reports, to read and to download. */
export function ReportsTab({ facility: { address } }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const reports = useApiQuery("/v1/facilities/:address/reports", { params: { address } });
  const columns: Column<ReportListItem>[] = [
    {
      title: words.month,
      cell: ({ month, isOver }) => (
        <>
          {dateText(Date.parse(month) / 1000, language, "month")}
          {!isOver && <span className="unit">{words.partOfMonth}</span>}
        </>
      ),
    },
    {
      title: words.arrearsColumn,
      cell: ({ arrears }) =>
        arrears === null ? (
          words.noArrears
        ) : (
          <span className="bad">
            <ArrearsAmount assets={arrears.totalAssets} sinceAt={arrears.sinceAt} />
          </span>
        ),
    },
    {
      title: words.formats,
      cell: ({ month }) => (
        <Group gap="xs">
          {Object.entries(FORMATS).map(([ending, format]) => (
            <Anchor
              key={ending}
              href={`${hrefOf("/v1/facilities/:address/reports/:month", { params: { address, month } })}.${ending}`}
              aria-label={`${month} ${markEnglish(format, language)}`}
              size="sm"
            >
              {markEnglish(format, language)}
            </Anchor>
          ))}
        </Group>
      ),
    },
  ];
  return (
    <Section title={words.monthly} lead={words.monthlyLead}>
      <Answered
        of={reports}
        isEmpty={({ items }) => items.length === 0}
        empty={<Empty title={words.noReports}>{words.noReportsHint}</Empty>}
      >
        {({ items }) => (
          <DataTable caption={words.monthly} columns={columns} rows={items} rowKey={({ month }) => month} />
        )}
      </Answered>
    </Section>
  );
}
