import { Group, NativeSelect } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { Section } from "../../components/Section.tsx";
import { FileLink } from "../../components/TableLink.tsx";
import { dateText, dateValue } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../operator/fleetWords.ts";
import { monitorWords } from "./monitorWords.ts";

interface ReportPartProps {
  lots: readonly LotDetail[];
  sinceAt: number;
  untilAt: number;
  lenderOf: (holder: string) => ReactNode;
}

/** A month's collateral report for each lender, and for each lot without a lien. */
export function ReportPart({ lots, sinceAt, untilAt, lenderOf }: ReportPartProps) {
  const words = { ...useWords(fleetWords), ...useWords(monitorWords) };
  const [period, setPeriod] = useState("");
  const { language } = useLanguage();
  const months = [];
  for (let to = dateValue(untilAt); to >= dateValue(sinceAt);) {
    const monthAt = Date.parse(to.slice(0, 7)) / 1000;
    // The route's default is the newest month.
    months.push({
      label: dateText(monthAt, language, "month"),
      value: to === dateValue(untilAt) ? "" : `&from=${dateValue(monthAt)}&to=${to}`,
    });
    to = dateValue(monthAt - DAY_SEC);
  }
  const subjects = new Map<string, ReactNode>(
    lots.map(({ lotId, lienHolder }) =>
      lienHolder === null ? [`lot=${lotId}`, `${words.lot} ${lotId}`] : [`holder=${lienHolder}`, lenderOf(lienHolder)],
    ),
  );
  return (
    <Section
      title={words.report}
      lead={words.reportLead}
      actions={
        <NativeSelect
          aria-label={words.month}
          data={months}
          value={period}
          onChange={({ target }) => setPeriod(target.value)}
        />
      }
    >
      {[...subjects].map(([subject, name]) => (
        <Group key={subject} gap="xs" data-testid="report">
          <b style={{ flex: 1, overflowWrap: "anywhere" }}>{name}</b>
          <FileLink href={`/v1/collateral.pdf?${subject}${period}`} label="PDF" />
          <FileLink href={`/v1/collateral.xlsx?${subject}${period}`} label={words.workbook} />
        </Group>
      ))}
    </Section>
  );
}
