import { Group } from "@mantine/core";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { coverText } from "../../../server/wording/ratios.ts";
import { Amount } from "../../components/Amount.tsx";
import { ArrearsAmount } from "../../components/Arrears.tsx";
import { EvidenceText, StateBadge } from "../../components/Badges.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { arrearsWords } from "../../words/arrears.ts";
import { dealWords } from "../../words/deal.ts";
import { homeWords } from "../../words/home.ts";
import { Warnings } from "./Warnings.tsx";

const moneyOf = (facility: Facility) => ({ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol });
const sumOf = ({ classes }: Facility, name: "outstandingAssets" | "lossAssets") =>
  classes.reduce((sum, one) => sum + BigInt(one[name]), 0n);

/** Facilities in any state, with their warnings. It shows no yield and sends no request, so it can list them all. */
export function FacilityTable({ caption, facilities }: { caption: string; facilities: Facility[] }) {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  const cover = (bps: number | undefined) => (bps === undefined ? "—" : coverText(bps, language));
  const outstanding = (one: Facility) => (
    <Amount assets={sumOf(one, "outstandingAssets")} digitCount={0} {...moneyOf(one)} />
  );
  const columns: Column<Facility>[] = [
    { title: words.facility, wraps: true, cell: (one) => <Standing facility={one} /> },
    { title: words.evidence, cell: (one) => <EvidenceText evidenceClass={one.evidenceClass} /> },
    { title: words.outstanding, isFigure: true, cell: outstanding },
    { title: words.dscr, isFigure: true, cell: (one) => cover(one.dscrBps ?? one.cover?.ratioBps) },
    { title: words.nextPayment, isFigure: true, cell: (one) => <When at={one.nextPaymentAt} isDateOnly /> },
  ];
  return <DataTable caption={caption} columns={columns} rows={facilities} rowKey={({ address }) => address} />;
}

function Standing({ facility }: { facility: Facility }) {
  const words = useWords(homeWords);
  const { ownership } = useWords(dealWords);
  const { title } = useWords(arrearsWords);
  const { language } = useLanguage();
  const { arrears } = facility;
  const lossAssets = sumOf(facility, "lossAssets");
  return (
    <InMoney of={moneyOf(facility)}>
      <Group gap="0 8px">
        <Link href={`/facilities/${facility.address}`} className="name">
          {shownName(facility.name, language)}
        </Link>
        <StateBadge state={facility.state} isInArrears={arrears !== null} isUnwound={facility.unwoundAt !== null} />
      </Group>
      <small>
        {facility.gpuCount !== "0" && `${words.gpus(countText(facility.gpuCount, language))} · `}
        {ownership[facility.ownership ?? "undeclared"]}
      </small>
      {arrears !== null && (
        <p className="bad">
          {title} · <ArrearsAmount assets={arrears.totalAssets} sinceAt={arrears.sinceAt} />
        </p>
      )}
      {lossAssets > 0n && (
        <p className="bad">
          {words.lost}
          <Money assets={lossAssets} />
        </p>
      )}
      <Warnings facility={facility} />
    </InMoney>
  );
}
