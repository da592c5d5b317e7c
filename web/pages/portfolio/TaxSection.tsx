import { Group, Select, Text } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { TAX_NOTES } from "../../../server/wording/portfolioFigures.ts";
import type { BasisMethod, Portfolio, TaxYear } from "../../../server/schemas/money.ts";
import { TAX_FORMS, taxFilePath, type TaxForm } from "../../../server/schemas/taxForms.ts";
import { useAnswer } from "../../api/api.tsx";
import { FileLink } from "../../components/TableLink.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { portfolioWords } from "./portfolioWords.ts";

const YEARS = 5;

interface TaxProps {
  account: string;
  method: BasisMethod;
  portfolio: Portfolio;
}

/**
 * Downloads for the account's tax return: the flows of a year, and the reports of the facilities whose shares it holds.
 */
export function TaxSection({ account, method, portfolio }: TaxProps) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const thisYear = new Date(Number(portfolio.asOfAt) * 1000).getUTCFullYear();
  const [year, setYear] = useState(String(thisYear));
  const tax = useAnswer("/v1/accounts/:address/tax/:year", { params: { address: account, year }, query: { method } });
  const facilities = [...new Map(portfolio.positions.map((one) => [one.facility, one.facilityName]))];
  return (
    <>
      <Section title={words.tax} lead={words.taxLead}>
        <Group align="flex-end" mb="md">
          <Select
            label={words.year}
            w={120}
            size="sm"
            allowDeselect={false}
            value={year}
            onChange={(chosen) => setYear(chosen ?? year)}
            data={Array.from({ length: YEARS }, (_, back) => String(thisYear - back))}
          />
          {Object.entries(TAX_FORMS).map(([form, name]) => (
            <FileLink
              key={form}
              href={taxFilePath(account, year, form as TaxForm, method)}
              label={words.taxTable(year, name)}
            />
          ))}
        </Group>
        <Answered of={tax} isEmpty={({ totals }) => totals.length === 0} empty={<Empty title={words.noTax} />}>
          {({ totals }) =>
            totals.map((total) => (
              <InMoney key={total.asset} of={{ decimalCount: total.assetDecimalCount, unit: total.assetSymbol }}>
                <TaxFigures total={total} />
              </InMoney>
            ))
          }
        </Answered>
        <Text size="sm" c="dimmed" mt="sm">
          {TAX_NOTES.interest[language]} {TAX_NOTES.claimed[language]}
        </Text>
      </Section>
      {facilities.length > 0 && (
        <Section title={words.reports} lead={words.reportsLead}>
          <Group>
            {facilities.map(([address, name]) => (
              <Link key={address} href={`/facilities/${address}#/reports`}>
                {name}
              </Link>
            ))}
          </Group>
        </Section>
      )}
    </>
  );
}

function TaxFigures({ total }: { total: TaxYear["totals"][number] }) {
  const words = useWords(portfolioWords);
  return (
    <Figures perRow={3}>
      <Figure label={words.taxInterest}>
        <Money assets={total.interestAssets} />
      </Figure>
      <Figure label={words.proceeds}>
        <Money assets={total.proceedsAssets} />
      </Figure>
      <Figure label={words.basis}>
        <Money assets={total.basisAssets} />
      </Figure>
      <Figure label={words.gain}>
        <Money assets={total.gainAssets} />
      </Figure>
      <Figure label={words.fees}>
        <Money assets={total.feeAssets} />
      </Figure>
      <Figure label={words.vaultGain}>
        <Money assets={total.vaultGainAssets} />
      </Figure>
      <Figure label={words.lendingInterest}>
        <Money assets={total.lendingInterestAssets} />
      </Figure>
      <Figure label={words.loanInterest}>
        <Money assets={total.loanInterestAssets} />
      </Figure>
      <Figure label={words.taxClaimed}>
        <Money assets={total.claimedAssets} />
      </Figure>
    </Figures>
  );
}
