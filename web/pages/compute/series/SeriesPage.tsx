import { Alert, Anchor, Stack } from "@mantine/core";
import { Link, useParams } from "wouter";
import type { Series } from "../../../../server/schemas/compute/series.ts";
import { seriesName } from "../../../../server/protocol/compute/book.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { IfOpen } from "../../../components/IfOpen.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Answered } from "../../../components/States.tsx";
import { periodText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { computeWords } from "../../../parts/compute/computeWords.ts";
import { AccessText, useRecordTexts } from "../../../parts/compute/record.tsx";
import { ResalesPart } from "../ResalesPart.tsx";
import { SeriesState } from "../../../parts/compute/SeriesTable.tsx";
import { InMarket, useFormatter } from "../../../parts/compute/formatter.tsx";
import { AuctionPart, DaysPart, SalesPart, TermsPart } from "./SeriesParts.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";
import { TradePart } from "./TradePart.tsx";

/** One series: its price, the ways to buy it, its terms and its delivery. */
export default function SeriesPage() {
  const { seriesId } = useParams<{ seriesId: string }>();
  const market = useWords(computeWords);
  const words = useWords(seriesWords);
  const answer = useApiQuery("/v1/compute/series/:seriesId", { params: { seriesId } });
  const { language } = useLanguage();
  const series = answer.data;
  return (
    <>
      <PageHead
        title={series === undefined ? market.series : words.title(seriesName(BigInt(series.seriesId)))}
        badge={series && <SeriesState state={series.state} />}
        lead={
          series &&
          `${series.grade.modelName} · ${market.lotIn(series.lotId, series.grade.country)} · ${periodText(series.fromAt, series.endAt, language)}`
        }
        above={
          <Anchor component={Link} href="/compute" size="sm">
            {market.title}
          </Anchor>
        }
      />
      <InMarket>
        <Answered of={answer}>{(found) => <OneSeries series={found} />}</Answered>
      </InMarket>
    </>
  );
}

function OneSeries({ series }: { series: Series }) {
  const { words: market, price, cash, time } = useFormatter();
  const words = useWords(seriesWords);
  const { available, over, burned } = useRecordTexts();
  const { seriesId, spot, funds, doubtedAt, lotRecord, hosting } = series;
  return (
    <>
      <Stack mb="xl">
        <Figures perRow={4}>
          <Figure label={market.price} note={spot === null ? words.posted : words.forHour(time(spot.hourAt))}>
            {price(spot?.priceAssets ?? series.pricing.postedAssets)}
          </Figure>
          <Figure label={market.free}>{`${spot?.freeGpuCount ?? "—"} / ${series.gpuCount}`}</Figure>
          <Figure label={words.floor} note={`${words.cap}: ${price(series.pricing.capAssets)}`}>
            {price(series.floor.dayAssets)}
          </Figure>
          <Figure
            label={words.bond}
            note={funds.sellableAssets === null ? undefined : words.covers(cash(funds.sellableAssets))}
          >
            {cash(funds.bondAssets)}
          </Figure>
          {(["week", "fourWeeks"] as const).map((span) => (
            <Figure key={span} label={words.measured[span]} note={over(lotRecord[span])}>
              {available(lotRecord[span])}
            </Figure>
          ))}
          <Figure label={market.complaints} note={burned(lotRecord)}>
            {lotRecord.complaintCount}
          </Figure>
          <Figure label={market.access} isText note={hosting?.hasBuyerList === true ? words.buyerList : undefined}>
            <AccessText hasBastion={(hosting?.bastion ?? null) !== null} hostGpuCount={hosting?.hostGpuCount ?? 1} />
          </Figure>
        </Figures>
        {lotRecord.isSilent && (
          <Alert color="red" title={market.silent}>
            {words.silent}
          </Alert>
        )}
        {series.suspendedBy !== null && (
          <Alert color="yellow" title={`${market.states.Suspended} · ${series.suspendedBy}`}>
            {hosting?.isPaused === true
              ? words.paused
              : series.suspendedBy === "Compute_Unreported"
                ? words.unreported
                : words.suspended}
          </Alert>
        )}
        {doubtedAt !== null && <Alert color="yellow">{words.doubted(time(doubtedAt))}</Alert>}
      </Stack>
      {series.state !== "Ended" && series.state !== "Settled" && (
        <IfOpen module="spot">
          <TradePart series={series} />
        </IfOpen>
      )}
      {series.auction !== null && <AuctionPart auction={series.auction} />}
      <ResalesPart seriesId={seriesId} />
      <SalesPart series={series} />
      <TermsPart series={series} />
      <DaysPart seriesId={seriesId} />
    </>
  );
}
