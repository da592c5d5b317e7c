import { SimpleGrid, Stack } from "@mantine/core";
import { useMemo } from "react";
import type { LotMeterRecord } from "../../../server/schemas/api.ts";
import { hrefOf, useApiQuery, useList } from "../../api/api.tsx";
import { Chart } from "../../components/Chart.tsx";
import { TableLink } from "../../components/TableLink.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { countText, epochText, numberText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { hoursOf } from "../../parts/fleet/hours.ts";

/** The hours of a week, and one more before them to subtract. */
const SHOWN_HOURS = 169;
const E4 = 10_000;

/** A lot's telemetry, hour by hour, as it arrives. */
export function TelemetryPart({ lotId }: { lotId: string }) {
  const words = useWords(fleetWords);
  const lastEpoch = useApiQuery("/v1/summary").data?.lastEpoch;
  const asked =
    lastEpoch === undefined || lastEpoch === null
      ? null
      : {
          params: { lotId },
          query: { limit: 200, from: String(BigInt(lastEpoch) - BigInt(SHOWN_HOURS) + 1n), to: lastEpoch },
        };
  const meters = useList("/v1/lots/:lotId/meters", "after", asked);
  const isNever = lastEpoch === null;
  return (
    <Section
      title={words.telemetryTitle(lotId)}
      lead={words.telemetryLead}
      {...(asked === null ? {} : { actions: <TableLink href={hrefOf("/v1/lots/:lotId/meters", asked)} /> })}
    >
      {isNever ? (
        <NoMeter />
      ) : (
        <Answered of={meters} empty={<NoMeter />}>
          {(records) => <Hours lotId={lotId} records={records} />}
        </Answered>
      )}
    </Section>
  );
}

function NoMeter() {
  const words = useWords(fleetWords);
  return <Empty title={words.noMeter}>{words.noMeterHint}</Empty>;
}

function Hours({ lotId, records }: { lotId: string; records: LotMeterRecord[] }) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const hours = useMemo(() => hoursOf(records), [records]);
  const charts = useMemo(() => {
    const shown = hours.filter(({ itKW }) => itKW !== null);
    return {
      times: shown.map(({ at }) => at),
      utilization: [
        {
          label: words.allocated,
          unit: "%",
          values: shown.map((hour) => (hour.reportingCount === 0 ? null : hour.allocatedPercent)),
          isFilled: true,
        },
        {
          label: words.smActive,
          unit: "%",
          values: shown.map((hour) => (hour.reportingCount === 0 ? null : hour.smActivePercent)),
        },
      ],
      powerRange: [0, 1.05 * Math.max(...shown.map(({ facilityKW }) => facilityKW ?? 0))] as [number, number],
      power: [
        { label: words.facilityPower, unit: "kW", values: shown.map(({ facilityKW }) => facilityKW) },
        { label: words.power, unit: "kW", values: shown.map(({ itKW }) => itKW), isFilled: true },
        { label: words.gpuPower, unit: "kW", values: shown.map(({ gpuKW }) => gpuKW) },
      ],
    };
  }, [hours, words]);
  const newest = records.at(-1)!;
  const newestFinal = records.findLast(({ state }) => state === "Final");
  const states = { Final: words.final, Submitted: words.submitted, Skipped: words.skipped };
  const { meter, ratios } = newest;
  const engineBusy = useEngineBusy(lotId, newest);
  return (
    <Stack gap="xl" data-testid="telemetry">
      <Figures perRow={4}>
        <Figure label={words.newestHour} note={states[newest.state]} isText>
          {epochText(newest.epoch, language)}
        </Figure>
        <Figure label={words.untilFinal} isText>
          <span data-testid="newest-final">
            {newestFinal === undefined ? "—" : epochText(newestFinal.epoch, language)}
          </span>
        </Figure>
        <Figure label={words.smActive} note={engineBusy}>
          {newest.state === "Skipped" || meter.reportingCount === 0
            ? "—"
            : percentText(ratios.smActiveBps, language, 1)}
        </Figure>
        <Figure label={words.pue}>{ratios.pueE4 === 0 ? "—" : numberText(ratios.pueE4 / E4, language)}</Figure>
      </Figures>
      {charts.times.length > 1 && (
        <SimpleGrid cols={{ base: 1, md: 2 }} spacing="xl">
          <Chart
            label={words.utilizationChart(lotId)}
            times={charts.times}
            series={charts.utilization}
            range={[0, 100]}
          />

          <Chart label={words.powerChart(lotId)} times={charts.times} series={charts.power} range={charts.powerRange} />
        </SimpleGrid>
      )}
    </Stack>
  );
}

/** How much of an hour's SM-active time is engine-busy time. Undefined if every board measures SM activity. */
function useEngineBusy(lotId: string, { epoch, state }: LotMeterRecord): string | undefined {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const { data } = useApiQuery(
    "/v1/epochs/:epoch/lots/:lotId",
    state === "Skipped" ? null : { params: { epoch, lotId } },
  );
  if (data === undefined || data.engineBusyCount === 0) return undefined;
  if ((data.sealed?.engineBusyCount ?? 0) > 0) return words.engineBusySealed(countText(data.engineBusyCount, language));
  const [busySec, activeSec] = [Number(data.engineBusyGpuSec), Number(data.smActiveGpuSec)];
  const shareBps = activeSec === 0 ? 0 : (busySec * E4) / activeSec;
  return words.engineBusy(percentText(shareBps, language, 0), countText(data.engineBusyCount, language));
}
