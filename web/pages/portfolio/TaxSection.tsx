import { Group, NativeSelect, Stack } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { taxNotesOf, taxSumsOf } from "../../../server/wording/portfolioFigures.ts";
import type { BasisMethod, Portfolio, TaxYear } from "../../../server/schemas/money.ts";
import { TAX_FORMS, taxFilePath, type TaxForm } from "../../../server/schemas/taxForms.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Hint } from "../../components/Hint.tsx";
import { FileLink } from "../../components/TableLink.tsx";
import { Fact } from "../../components/Fact.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Answered } from "../../components/States.tsx";
import { markEnglish } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { isNothing } from "./figures.ts";
import { FlowsTable } from "./FlowsTable.tsx";
import { portfolioWords } from "./portfolioWords.ts";

const YEARS = 5;

interface TaxProps {
  portfolio: Portfolio;
  method: BasisMethod;
  onMethod: (method: BasisMethod) => void;
}

/** A year's statement and tax files with its totals, the links to monthly reports, and the history. */
export function TaxSection({ portfolio, method, onMethod }: TaxProps) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { account, asOfAt, positions } = portfolio;
  const thisYear = new Date(Number(asOfAt) * 1000).getUTCFullYear();
  const [year, setYear] = useState(String(thisYear));
  const [form, setForm] = useState<TaxForm | "pdf">("pdf");
  const href = taxFilePath(account, year, form, method) + (form === "pdf" ? `&language=${language}` : "");
  const forms = Object.entries(TAX_FORMS).map(([value, name]) => ({ value, label: markEnglish(name, language) }));
  return (
    <>
      <div className="papers">
        <div>
          <Group align="end" gap={10} mb={8}>
            <NativeSelect
              label={words.year}
              value={year}
              onChange={({ currentTarget }) => setYear(currentTarget.value)}
              data={Array.from({ length: YEARS }, (_, back) => String(thisYear - back))}
            />
            <NativeSelect
              label={words.method}
              value={method}
              onChange={({ currentTarget }) => onMethod(currentTarget.value as BasisMethod)}
              data={Object.entries(words.methods).map(([value, label]) => ({ value, label }))}
            />
            <NativeSelect
              label={words.file}
              value={form}
              onChange={({ currentTarget }) => setForm(currentTarget.value as typeof form)}
              data={[{ value: "pdf", label: words.statementFile }, ...forms]}
            />
            <FileLink key={href} href={href} label={words.download} isMain />
          </Group>
          <small>{words.otherFiles}</small>
        </div>
        <div>
          <h2>{words.yearTotals(year)}</h2>
          <YearTotals account={account} year={year} method={method} />
        </div>
        {positions.length > 0 && (
          <div>
            <h2>{words.reports}</h2>
            {[...new Map(positions.map((one) => [one.facility, one.facilityName]))].map(([address, name]) => (
              <p key={address}>
                <Link className="link" href={`/facilities/${address}#/reports`}>
                  {name} <Glyph name="arrow" />
                </Link>
              </p>
            ))}
          </div>
        )}
      </div>
      <h2>{words.history}</h2>
      <Hint>{words.historyLead}</Hint>
      <FlowsTable account={account} method={method} />
    </>
  );
}

const shownSums = (total: TaxYear["totals"][number]) =>
  taxSumsOf(total).filter(({ assets }) => !isNothing(assets, total.assetDecimalCount));

function YearTotals({ account, year, method }: { account: string; year: string; method: BasisMethod }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const tax = useApiQuery("/v1/accounts/:address/tax/:year", { params: { address: account, year }, query: { method } });
  return (
    <Answered
      of={tax}
      isEmpty={({ totals }) => totals.flatMap(shownSums).length === 0}
      empty={<Hint>{words.noTax}</Hint>}
    >
      {({ totals }) => (
        <Stack gap="sm">
          {totals
            .filter((total) => shownSums(total).length > 0)
            .map((total) => (
              <InMoney key={total.asset} of={{ decimalCount: total.assetDecimalCount, unit: total.assetSymbol }}>
                <dl className="facts">
                  {shownSums(total).map(({ title, assets }) => (
                    <Fact key={title.en} label={title[language]}>
                      {assets === null ? words.unknown : <Money assets={assets} />}
                    </Fact>
                  ))}
                </dl>
              </InMoney>
            ))}
          <Hint isSmall>
            {taxNotesOf(totals)
              .map((note) => note[language])
              .join(" ")}
          </Hint>
        </Stack>
      )}
    </Answered>
  );
}
