import { Stack } from "@mantine/core";
import type { ReactNode } from "react";
import { AS_STATED, machineText } from "../../../../server/actions/compute/machine.ts";
import { REASON_NAMES } from "../../../../server/actions/compute/selling.ts";
import type { Bid, Series, SeriesDay } from "../../../../server/schemas/compute/series.ts";
import { hrefOf, useList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { EvidenceText } from "../../../components/Badges.tsx";
import { Chart } from "../../../components/Chart.tsx";
import { DataTable, ListTable, type Column } from "../../../components/DataTable.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { countText, percentText, spanText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";

// What the page of a series shows beside its forms.

const SUPPLY = ["issued", "free", "held", "used", "retired", "lapsed"] as const;

export function AuctionPart({ auction }: { auction: NonNullable<Series["auction"]> }) {
  const { words: market, price } = useFormatter();
  const words = useWords(seriesWords);
  const { isOpen, priceAssets } = auction;
  const columns: Column<Bid>[] = [
    { title: market.price, cell: (row) => price(row.priceAssets) },
    { title: market.gpus, isFigure: true, cell: (row) => row.gpuCount },
    { title: words.wins, isFigure: true, cell: (row) => row.wonGpuCount },
    { title: words.placedAt, cell: (row) => <When at={row.placedAt} /> },
  ];
  const priced = priceAssets === null ? "" : ` ${isOpen ? market.bidPrice : market.cleared}: ${price(priceAssets)}`;
  return (
    <Section
      title={words.auction}
      lead={words.auctionLead(String(auction.wonGpuCount), String(auction.gpuCount)) + priced}
    >
      <DataTable
        caption={words.auction}
        columns={columns}
        rows={auction.bids}
        rowKey={(row) => row.eventId}
        empty={<Empty title={words.noBids} />}
      />
    </Section>
  );
}

export function SalesPart({ series: { seriesId, supply, gpuCount } }: { series: Series }) {
  const { words: market, money, plotted } = useFormatter();
  const words = useWords(seriesWords);
  const { language } = useLanguage();
  const hours = useList("/v1/compute/series/:seriesId/hours", "after", { params: { seriesId } });
  return (
    <>
      <Section title={words.supply} lead={words.supplyLead}>
        <Figures perRow={6}>
          {SUPPLY.map((name) => (
            <Figure key={name} label={words.units[name]}>
              {countText(supply[`${name}Units`], language)}
            </Figure>
          ))}
        </Figures>
      </Section>
      <Section title={words.sales}>
        <Answered of={hours}>
          {(rows) => {
            const priced = rows.filter(({ postedAssets }) => postedAssets !== null);
            const gpus = { unit: "GPU", isStepped: true, isFilled: true };
            const posted = priced.map(({ postedAssets }) => plotted(postedAssets));
            return (
              <Stack>
                <Chart
                  label={words.sales}
                  range={[0, gpuCount]}
                  times={rows.map(({ hourAt }) => Number(hourAt))}
                  series={[
                    { ...gpus, label: market.sold, values: rows.map((row) => row.soldGpuCount) },
                    { ...gpus, label: words.used, values: rows.map((row) => row.usedGpuCount) },
                  ]}
                />
                {priced.length > 1 && (
                  <Chart
                    label={words.posted}
                    times={priced.map(({ hourAt }) => Number(hourAt))}
                    series={[{ label: words.posted, unit: money.unit, values: posted }]}
                  />
                )}
              </Stack>
            );
          }}
        </Answered>
      </Section>
    </>
  );
}

export function TermsPart({ series }: { series: Series }) {
  const { words: market, period, cash } = useFormatter();
  const words = useWords(seriesWords);
  const { language } = useLanguage();
  const { grade, service, pricing, firstDeviceIndex, gpuCount } = series;
  const part = (bps: number) => percentText(bps, language);
  // Only an older market bonds spot sales, and pays damages for them.
  const damages = (bps: number) =>
    words[series.funds.sellableAssets === null ? "ofAuctionPrice" : "ofPrice"](part(bps));
  const maintenance = (
    <>
      {words.maintenanceOf(String(service.maintenanceCount), spanText(service.maintenanceSec, language))}
      {series.maintenance.map((window, place) => (
        <div key={place}>
          {period(window)} · {REASON_NAMES[window.reason][language]}
        </div>
      ))}
    </>
  );
  const pairs: [string, ReactNode][] = [
    [words.seller, <AddressText key="seller" value={series.seller} />],
    [words.devices, `${firstDeviceIndex} – ${firstDeviceIndex + gpuCount - 1}`],
    [words.evidence, <EvidenceText key="evidence" evidenceClass={grade.minEvidenceClass} />],
    [market.interconnect, grade.interconnect],
    [words.energy, `${countText(grade.gpuHourWh, language)} Wh`],
    [market.availability, part(service.availabilityBps)],
    [words.flexibility, part(service.flexibilityBps)],
    [words.refundCap, damages(service.refundCapBps)],
    [words.penalty, damages(service.penaltyBps)],
    [words.notice, spanText(service.noticeSec, language)],
    [words.maintenance, maintenance],
    [words.target, part(pricing.targetBps)],
    [words.step, part(pricing.stepBps)],
    [words.escrow, cash(series.funds.escrowAssets)],
  ];
  if (series.hosting !== null) pairs.unshift([AS_STATED[language], machineText(series.hosting.machine)[language]]);
  return (
    <Section title={words.terms}>
      <dl className="facts" style={{ maxWidth: 760 }}>
        {pairs.map(([name, value]) => (
          <Fact key={name} label={name}>
            {value}
          </Fact>
        ))}
      </dl>
    </Section>
  );
}

export function DaysPart({ seriesId }: { seriesId: string }) {
  const { cash } = useFormatter();
  const words = useWords(seriesWords);
  const { language } = useLanguage();
  const asked = { params: { seriesId } };
  const days = useList("/v1/compute/series/:seriesId/days", "before", asked);
  const columns: Column<SeriesDay>[] = [
    { title: words.day, cell: (row) => <When at={row.dayAt} isDateOnly /> },
    { title: words.soldUnits, isFigure: true, cell: (row) => countText(row.soldUnits, language) },
    { title: words.income, isFigure: true, cell: (row) => cash(BigInt(row.spotAssets) + BigInt(row.forwardAssets)) },
    { title: words.refunds, isFigure: true, cell: (row) => cash(row.refundAssets) },
    {
      title: words.undelivered,
      isFigure: true,
      cell: ({ undeliveredGpuSec, isPenalised }) =>
        undeliveredGpuSec === "0"
          ? "—"
          : spanText(undeliveredGpuSec, language) + (isPenalised ? ` · ${words.penalty}` : ""),
    },
  ];
  return (
    <Section title={words.days} lead={words.daysLead}>
      <ListTable
        of={days}
        empty={<Empty title={words.noDays} />}
        caption={words.days}
        columns={columns}
        rowKey={(row) => row.dayAt}
        listHref={hrefOf("/v1/compute/series/:seriesId/days", asked)}
      />
    </Section>
  );
}
