import { Group, SimpleGrid, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { rateBpsOf } from "../../../server/wording/debtTerms.ts";
import { ArrearsAmount } from "../../components/Arrears.tsx";
import { EvidenceText, StateBadge } from "../../components/Badges.tsx";
import { DealKind } from "../../components/DealKind.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { countText, percentText, timesText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { arrearsWords } from "../../words/arrears.ts";
import { homeWords } from "../../words/home.ts";

/** The main figures of a facility, with a link to its page. */
export function FacilityCard({ facility }: { facility: Facility }) {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  const { title } = useWords(arrearsWords);
  const { arrears } = facility;
  const senior = facility.classes.find(({ kind }) => kind === "Senior");
  return (
    <InMoney of={{ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol }}>
      <Link href={`/facilities/${facility.address}`} className="surface card">
        <Stack gap="md">
          <Group justify="space-between" wrap="nowrap" align="flex-start">
            <div>
              <Text fw={600} fz="lg" lh={1.3}>
                {facility.name}
              </Text>
              <Text size="sm" c="dimmed">
                {facility.lotIds.length === 0
                  ? words.noLots
                  : words.lotsAndGpus(facility.lotIds.length, countText(facility.gpuCount, language))}
              </Text>
            </div>
            <StateBadge state={facility.state} isInArrears={arrears !== null} isUnwound={facility.unwoundAt !== null} />
          </Group>
          <DealKind facility={facility} />
          {arrears !== null && (
            <Text fw={600} className="bad">
              {title}: <ArrearsAmount assets={arrears.totalAssets} sinceAt={arrears.sinceAt} />
            </Text>
          )}
          <SimpleGrid cols={{ base: 2, xs: 3 }} spacing="md" verticalSpacing="sm" component="dl" m={0}>
            <Fact label={words.coupon}>
              {senior === undefined ? "—" : percentText(rateBpsOf(senior, facility.marginBps), language)}
              {senior?.floating && (
                <span className="unit">
                  {senior.floating.index} + {percentText(senior.couponBps + facility.marginBps, language)}
                </span>
              )}
            </Fact>
            {facility.state === "Raising" || facility.state === "Funding" ? (
              <RaiseFacts facility={facility} />
            ) : (
              <RunningFacts facility={facility} />
            )}
          </SimpleGrid>
        </Stack>
      </Link>
    </InMoney>
  );
}

function RaiseFacts({ facility }: { facility: Facility }) {
  const words = useWords(homeWords);
  const sumOf = (name: "outstandingAssets" | "targetAssets") =>
    facility.classes.reduce((sum, one) => sum + BigInt(one[name]), 0n);
  const isRaising = facility.state === "Raising";
  return (
    <>
      <Fact label={words.raised}>
        <Money assets={sumOf("outstandingAssets")} isShort />
      </Fact>
      <Fact label={words.target}>
        <Money assets={sumOf("targetAssets")} isShort />
      </Fact>
      <Fact label={isRaising ? words.raiseEnds : words.firstPayment}>
        <When at={isRaising ? facility.raiseUntilAt : facility.firstPaymentAt} isDateOnly />
      </Fact>
    </>
  );
}

function RunningFacts({ facility }: { facility: Facility }) {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  const { covenants, dscrBps, classes, nextPaymentAt } = facility;
  const owed = classes.reduce((sum, { outstandingAssets }) => sum + BigInt(outstandingAssets), 0n);
  const isTight = dscrBps !== null && dscrBps < covenants.trapDscrBps;
  const coverBps = dscrBps ?? facility.cover?.ratioBps ?? null;
  return (
    <>
      <Fact label={words.outstanding}>
        <Money assets={owed} isShort />
      </Fact>
      <Fact label={words.dscr} tone={isTight ? "bad" : undefined}>
        {coverBps === null ? "—" : timesText(coverBps, language)}
      </Fact>
      <Fact label={words.evidence}>
        <EvidenceText evidenceClass={facility.evidenceClass} />
      </Fact>
      <Fact label={words.related}>{percentText(facility.relatedPartyBps, language, 1)}</Fact>
      <Fact label={words.nextPayment}>
        {nextPaymentAt === null ? words.noneDue : <When at={nextPaymentAt} isDateOnly />}
      </Fact>
    </>
  );
}

function Fact({ label, tone, children }: { label: string; tone?: "bad" | undefined; children: ReactNode }) {
  return (
    <div>
      <Text component="dt" size="xs" c="dimmed">
        {label}
      </Text>
      <Text component="dd" m={0} fw={600} className={`figures ${tone ?? ""}`}>
        {children}
      </Text>
    </div>
  );
}
