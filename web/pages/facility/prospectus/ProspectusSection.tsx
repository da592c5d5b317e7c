import { Alert, NativeSelect, SimpleGrid, Stack, Text, Title } from "@mantine/core";
import { useState, type ReactNode } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { Prospectus } from "../../../../server/schemas/prospectus.ts";
import { countryName } from "../../../../server/wording/countries.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { countText, markEnglish, timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { BudgetPart } from "../energy/BudgetPart.tsx";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { DocumentsPart } from "./DocumentsPart.tsx";
import { prospectusWords } from "./prospectusWords.ts";
import { PublishForm } from "./PublishForm.tsx";
import { VendorTiesPart } from "./VendorTies.tsx";

/** Warns subscribers if there is no prospectus. */
export function MissingProspectus({ facility: { address } }: { facility: Facility }) {
  const words = useWords(prospectusWords);
  const { data } = useApiQuery("/v1/facilities/:address/prospectus", { params: { address } });
  if (data?.versions.length !== 0) return null;
  return (
    <Alert color="yellow" mb="sm" role="note" title={words.none}>
      {words.noneHint}
    </Alert>
  );
}

/** What the prospectus states first. It is known, and shown, before the sponsor has published one. */
export function AcceptedRisks({ facility: { address } }: { facility: Facility }) {
  const { data } = useApiQuery("/v1/facilities/:address/prospectus", { params: { address } });
  return <RisksAlert risks={data?.acceptedRisks} />;
}

function RisksAlert({ risks = [] }: { risks: Prospectus["acceptedRisks"] }) {
  const words = useWords(prospectusWords);
  const { language } = useLanguage();
  return risks.map((risk) => (
    <Alert key={risk.en} color="red" mb="sm" role="note" title={words.readFirst} data-testid="accepted-risk">
      {risk[language]}
    </Alert>
  ));
}

/** Sponsors write in any language, and do not say in which. */
function isEnglish({ summary, risks }: Prospectus): boolean {
  const text = [summary, ...risks.map((risk) => risk.text)].join(" ");
  return /\b(?:the|and|of|with)\b/i.test(text) && !/[\u3041-\u3096]/.test(text);
}

/** The name of a facility's prospectus, for a heading or a link. It is marked if the newest version is in English. */
export function useProspectusTitle({ address }: Facility): string {
  const { title } = useWords(prospectusWords);
  const { language } = useLanguage();
  const newest = useApiQuery("/v1/facilities/:address/prospectus", { params: { address } }).data?.versions[0];
  return newest !== undefined && isEnglish(newest.prospectus) ? markEnglish(title, language) : title;
}

/** What the sponsor says about its facility. */
export function ProspectusSection({ facility }: { facility: Facility }) {
  const words = useWords(prospectusWords);
  const { language } = useLanguage();
  const answer = useApiQuery("/v1/facilities/:address/prospectus", { params: { address: facility.address } });
  const title = useProspectusTitle(facility);
  const isSponsor = useWallet().account?.toLowerCase() === facility.sponsor.toLowerCase();
  const [chosen, choose] = useState<string>();
  const content = (
    <Answered of={answer} isEmpty={({ versions }) => versions.length === 0} empty={<Empty title={words.none} />}>
      {({ versions }) => {
        const { prospectus, sponsor, digest, receivedAt } =
          versions.find((one) => one.digest === chosen) ?? versions[0]!;
        return (
          <Stack gap="md" data-testid="prospectus" style={{ overflowWrap: "anywhere" }}>
            <RisksAlert risks={prospectus.acceptedRisks} />
            <Parts facility={facility} prospectus={prospectus} />
            <VendorTiesPart facility={facility} ties={prospectus.vendorTies} />
            <BudgetPart budgets={prospectus.budgets} />
            <DocumentsPart shown={prospectus} versions={versions} />
            <Text size="xs" c="dimmed" component="div">
              {words.version(prospectus.version, timeText(receivedAt, language, true))} · {words.signedBy}{" "}
              <AddressText value={sponsor} /> · {words.digest} <AddressText value={digest} />
            </Text>
            {versions.length > 1 && (
              <NativeSelect
                label={words.versions}
                size="xs"
                maw={320}
                data={versions.map((one) => ({
                  value: one.digest,
                  label: words.version(one.prospectus.version, timeText(one.receivedAt, language, true)),
                }))}
                value={digest}
                onChange={(event) => choose(event.currentTarget.value)}
              />
            )}
          </Stack>
        );
      }}
    </Answered>
  );
  return (
    <Section title={title} lead={answer.data?.versions[0] && words.lead}>
      {content}
      {isSponsor && answer.data !== undefined && <PublishForm facility={facility.address} />}
    </Section>
  );
}

function Parts({ facility, prospectus }: { facility: Facility; prospectus: Prospectus }) {
  const words = useWords(prospectusWords);
  const { language } = useLanguage();
  const { summary, gpus, uses, risks } = prospectus;
  const dates = [
    ...prospectus.dates,
    { what: words.raiseEnds, at: facility.raiseUntilAt },
    { what: words.firstPayment, at: facility.firstPaymentAt },
  ].sort((a, b) => Number(a.at) - Number(b.at));
  return (
    <>
      <Text maw={760}>{summary}</Text>
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="xl" verticalSpacing="md">
        <Pairs
          title={words.target}
          rows={facility.classes.map((of) => [
            trancheName(facility, of, language),
            <Money key="" assets={of.targetAssets} />,
          ])}
        />
        <Pairs
          title={words.uses}
          rows={uses.map(({ purpose, assets }) => [purpose, <Money key="" assets={assets} />])}
        />
        <Pairs
          title={words.gpus}
          rows={gpus.map(({ model, gpuCount, country }) => [
            `${model} · ${countryName(country, language)}`,
            countText(gpuCount, language),
          ])}
        />
        <Pairs title={words.dates} rows={dates.map(({ what, at }) => [what, <When key="" at={at} isDateOnly />])} />
      </SimpleGrid>
      <Stack gap={6}>
        <Title order={3} size="h6">
          {words.risks}
        </Title>
        {risks.map(({ title, text }, place) => (
          <Text key={place} size="sm" maw={760}>
            <Text span fw={600} inherit display="block">
              {title}
            </Text>
            {text}
          </Text>
        ))}
      </Stack>
    </>
  );
}

function Pairs({ title, rows }: { title: string; rows: [string, ReactNode][] }) {
  return (
    <Stack gap={6}>
      <Title order={3} size="h6">
        {title}
      </Title>
      <dl className="facts" style={{ gridTemplateColumns: "1fr auto" }}>
        {rows.map(([name, value], place) => (
          <Fact key={place} label={name}>
            {value}
          </Fact>
        ))}
      </dl>
    </Stack>
  );
}
