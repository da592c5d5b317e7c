import { Group, NativeSelect, Stack } from "@mantine/core";
import { useState } from "react";
import { taxNotesOf, taxSumsOf } from "../../../server/wording/portfolioFigures.ts";
import type { BasisMethod, Portfolio, TaxYear } from "../../../server/schemas/money.ts";
import { TAX_FORMS, taxFilePath, type TaxForm } from "../../../server/schemas/taxForms.ts";
import { useAnswer } from "../../api/api.tsx";
import { Hint } from "../../components/Hint.tsx";
import { FileLink } from "../../components/TableLink.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { isNothing } from "./figures.ts";
import { portfolioWords } from "./portfolioWords.ts";

const YEARS = 5;

interface TaxProps {
  portfolio: Portfolio;
  method: BasisMethod;
  onMethod: (method: BasisMethod) => void;
}

/** A year's statement, and the files for the account's tax return. */
export function TaxSection({ portfolio: { account, asOfAt }, method, onMethod }: TaxProps) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const thisYear = new Date(Number(asOfAt) * 1000).getUTCFullYear();
  const [year, setYear] = useState(String(thisYear));
  return (
    <Section title={words.tax}>
      <Group>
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
      </Group>
      <Group gap={4} my="sm">
        <FileLink
          href={`${taxFilePath(account, year, "pdf", method)}&language=${language}`}
          label={words.statementFile(year)}
        />
        {Object.entries(TAX_FORMS).map(([form, name]) => (
          <FileLink
            key={form}
            href={taxFilePath(account, year, form as TaxForm, method)}
            label={words.taxTable(year, name)}
          />
        ))}
      </Group>
      <Fold title={words.yearTotals}>
        <YearTotals account={account} year={year} method={method} />
      </Fold>
    </Section>
  );
}

const shownSums = (total: TaxYear["totals"][number]) =>
  taxSumsOf(total).filter(({ assets }) => !isNothing(assets, total.assetDecimalCount));

function YearTotals({ account, year, method }: { account: string; year: string; method: BasisMethod }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const tax = useAnswer("/v1/accounts/:address/tax/:year", { params: { address: account, year }, query: { method } });
  return (
    <Answered
      of={tax}
      isEmpty={({ totals }) => totals.flatMap(shownSums).length === 0}
      empty={<Empty title={words.noTax} />}
    >
      {({ totals }) => (
        <Stack gap="sm">
          {totals
            .filter((total) => shownSums(total).length > 0)
            .map((total) => (
              <InMoney key={total.asset} of={{ decimalCount: total.assetDecimalCount, unit: total.assetSymbol }}>
                <Figures perRow={3}>
                  {shownSums(total).map(({ title, assets }) => (
                    <Figure key={title.en} label={title[language]}>
                      {assets === null ? words.unknown : <Money assets={assets} />}
                    </Figure>
                  ))}
                </Figures>
              </InMoney>
            ))}
          <Hint>
            {taxNotesOf(totals)
              .map((note) => note[language])
              .join(" ")}
          </Hint>
        </Stack>
      )}
    </Answered>
  );
}
