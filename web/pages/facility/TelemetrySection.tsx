import { SegmentedControl, SimpleGrid, Stack, Text } from "@mantine/core";
import { useMemo, useState } from "react";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityTelemetry } from "../../../server/schemas/values.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { percentDownText } from "../../../server/wording/ratios.ts";
import { Chart } from "../../components/Chart.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { countText, numberText, percentText } from "../../format.ts";
import { EfficiencyFigure } from "../../gpus/EfficiencyFigure.tsx";
import { useLastDays } from "../../gpus/useLastDays.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { energyWords } from "./energy/energyWords.ts";

const PERCENT_BPS = 100;
const [WEEK_DAY_COUNT, MONTH_DAY_COUNT] = [7, 30];

/** The recent telemetry of the pledged lots. */
export function TelemetrySection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(energyWords);
  const [dayCount, setDayCount] = useState(WEEK_DAY_COUNT);
  const whole = useLastDays(address, dayCount, "range");
  const points = useLastDays(address, dayCount, dayCount === WEEK_DAY_COUNT ? "hour" : "day");
  return (
    <Section
      title={words.telemetry}
      lead={words.telemetryLead}
      actions={
        <SegmentedControl
          size="xs"
          aria-label={words.span}
          value={String(dayCount)}
          onChange={(chosen) => setDayCount(Number(chosen))}
          data={[WEEK_DAY_COUNT, MONTH_DAY_COUNT].map((count) => ({ value: String(count), label: words.days(count) }))}
        />
      }
    >
      <Answered
        of={whole}
        isEmpty={({ items }) => items.every(({ gpuCount }) => gpuCount === "0")}
        empty={<Empty title={words.noTelemetry} />}
      >
        {({ items }) => (
          <Stack gap="md">
            <Totals period={items[0]!} />
            <Answered of={points}>{(answer) => <Charts points={answer.items} />}</Answered>
          </Stack>
        )}
      </Answered>
    </Section>
  );
}

function Totals({ period }: { period: FacilityTelemetry }) {
  const words = useWords(energyWords);
  const { language } = useLanguage();
  // Without any energy, the API gives 0 for these ratios. That is no measurement.
  const perEnergy = (text: string) => (period.pueE4 === 0 ? "—" : text);
  return (
    <Figures perRow={3}>
      <Figure label={words.uptime} note={words.uptimeNote}>
        {period.availabilityBps === null ? "—" : percentDownText(period.availabilityBps)}
      </Figure>
      <EfficiencyFigure of={period} />
      <Figure label={words.reporting}>{percentDownText(period.coverageBps)}</Figure>
      <Figure label="PUE">{perEnergy(numberText(period.pueE4 / 10_000, language, 3))}</Figure>
      <Figure label={words.carbonFree}>{perEnergy(percentText(period.cfeBps, language, 1))}</Figure>
      <Figure label={words.carbon}>
        {perEnergy(countText(period.gCO2ePerKWh, language))}
        <span className="unit">gCO₂e/kWh</span>
      </Figure>
    </Figures>
  );
}

function Charts({ points }: { points: FacilityTelemetry[] }) {
  const words = useWords(energyWords);
  const { times, utilization, power } = useMemo(() => {
    // A skipped hour, or one before the lots' first report, is a gap and not a zero.
    const valuesOf = (of: (point: FacilityTelemetry) => number) =>
      points.map((point) => (point.owedGpuSec === "0" && point.curtailedGpuSec === "0" ? null : of(point)));
    const allocated = valuesOf(({ allocationBps }) => allocationBps / PERCENT_BPS);
    const kW = valuesOf(({ averagePowerW }) => Number(averagePowerW) / 1000);
    return {
      times: points.map(({ fromEpoch }) => Number(fromEpoch) * HOUR_SEC),
      utilization: [
        { label: words.allocated, unit: "%", isFilled: true, values: allocated },
        { label: words.active, unit: "%", values: valuesOf(({ smActiveBps }) => smActiveBps / PERCENT_BPS) },
      ],
      power: [{ label: words.facilityPower, unit: "kW", isFilled: true, values: kW }],
    };
  }, [points, words]);
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }}>
      <div>
        <Text size="sm" fw={600} mb={4}>
          {words.utilizationChart}
        </Text>
        <Chart label={words.utilizationChart} times={times} series={utilization} range={[0, 100]} />
      </div>
      <div>
        <Text size="sm" fw={600} mb={4}>
          {words.powerChart}
        </Text>
        <Chart label={words.powerChart} times={times} series={power} />
      </div>
    </SimpleGrid>
  );
}
