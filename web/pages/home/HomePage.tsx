import { Button, SimpleGrid } from "@mantine/core";
import { Link } from "wouter";
import type { Summary } from "../../../server/schemas/api.ts";
import { useAnswer, useWholeList } from "../../api/api.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { demoWords } from "../../demo/demoWords.ts";
import { useDemo } from "../../demo/useDemo.ts";
import { countText, epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { homeWords } from "../../words/home.ts";
import { shellWords } from "../../words/shell.ts";
import { FlowSection } from "../facility/flow/FlowSection.tsx";
import { EpochTable } from "./EpochTable.tsx";
import { FacilityCard } from "./FacilityCard.tsx";
import { PathOfAnHour } from "./PathOfAnHour.tsx";

/** The home page: the last payment of the largest facility, totals, facilities and the newest hours. */
export default function HomePage() {
  const words = useWords(homeWords);
  const currencies = useAnswer("/v1/currencies").data?.items;
  const summary = useAnswer("/v1/summary");
  const facilities = useWholeList("/v1/facilities", "after");
  const largestFirst = (facilities.data ?? []).toSorted((one, other) => Number(other.gpuCount) - Number(one.gpuCount));
  const shown = largestFirst.find(({ paymentCount }) => paymentCount > 0);
  return (
    <>
      <PageHead title={words.title} lead={words.lead} actions={<WayIn />} />
      {shown !== undefined && (
        <FlowSection
          key={shown.address}
          facility={shown}
          actions={<Link href={`/facilities/${shown.address}`}>{shown.name} →</Link>}
        />
      )}
      <Section title={words.facilities} lead={words.facilitiesLead} isBare>
        <Answered of={facilities} empty={<Empty title={words.noFacility}>{words.noFacilityHint}</Empty>}>
          {() => (
            <SimpleGrid cols={{ base: 1, md: 2 }}>
              {largestFirst.map((facility) => (
                <FacilityCard key={facility.address} facility={facility} />
              ))}
            </SimpleGrid>
          )}
        </Answered>
      </Section>
      <Section
        title={words.totals}
        lead={
          facilities.data?.some(({ asset }) => asset !== (summary.data?.asset ?? asset)) === true
            ? words.dollarTotalsLead
            : words.totalsLead
        }
        isBare
      >
        <Answered of={summary}>{(totals) => <Totals totals={totals} symbol={currencies?.[0]?.assetSymbol} />}</Answered>
      </Section>
      <PathOfAnHour />
      <EpochTable />
    </>
  );
}

/** The offer to a visitor without a wallet. */
function WayIn() {
  const { tryIt } = useWords(demoWords);
  const { start } = useWords(shellWords);
  const hasDemo = useDemo() !== undefined;
  if (useWallet().account !== undefined) return null;
  return (
    <Button component={Link} href="/start" size="md" data-testid="way-in">
      {hasDemo ? tryIt : start}
    </Button>
  );
}

function Totals({ totals, symbol }: { totals: Summary; symbol: string | undefined }) {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  const { cash } = totals;
  return (
    <InMoney of={{ decimalCount: totals.assetDecimalCount, unit: symbol ?? "" }}>
      <Figures>
        <Figure label={words.gpus} note={words.gpusNote}>
          {countText(totals.gpuCount, language)}
        </Figure>
        <Figure label={words.received} note={words.receivedNote(countText(totals.months, language))}>
          <Money assets={cash.received} isShort />
        </Figure>
        <Figure label={words.paidOut} note={words.paidOutNote}>
          <Money assets={BigInt(cash.claimed) + BigInt(cash.claimable)} isShort />
        </Figure>
        <Figure label={words.reserve} note={words.reserveNote}>
          <Money assets={cash.reserve} isShort />
        </Figure>
        <Figure label={words.finalHour} note={words.finalNote} isText>
          {totals.finalEpoch === null ? "—" : epochText(totals.finalEpoch, language)}
        </Figure>
      </Figures>
    </InMoney>
  );
}
