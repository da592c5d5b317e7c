import { NativeSelect } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { useList } from "../../api/api.tsx";
import { Chart } from "../../components/Chart.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useLotOption } from "../../parts/fleet/lotOption.ts";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { hoursOf } from "../../parts/fleet/hours.ts";
import { monitorWords } from "./monitorWords.ts";

const WEEK_HOURS = 168n;

/** The power of a lot's GPUs. The meter's other figures can be assumed or absent, and only the report says which. */
export function WeekPart({ lots, epoch }: { lots: readonly LotDetail[]; epoch: string }) {
  const words = { ...useWords(fleetWords), ...useWords(monitorWords) };
  const optionOf = useLotOption();
  const [lotId, choose] = useInputState(lots[0]!.lotId);
  const query = { limit: 200, from: String(BigInt(epoch) - WEEK_HOURS), to: epoch };
  const meters = useList("/v1/lots/:lotId/meters", "after", { params: { lotId }, query });
  const hours = hoursOf(meters.data ?? []).slice(1);
  const values = hours.map(({ state, reportingCount, gpuKW }) =>
    state === "Skipped" || reportingCount === 0 ? null : gpuKW,
  );
  return (
    <Section
      title={words.week}
      lead={words.weekLead}
      actions={<NativeSelect aria-label={words.lot} data={lots.map(optionOf)} value={lotId} onChange={choose} />}
    >
      <Answered of={meters} isEmpty={() => hours.length < 2} empty={<Empty title={words.tooFewHours} />}>
        {() => (
          <Chart
            label={words.powerChart(lotId)}
            times={hours.map(({ at }) => at)}
            series={[{ label: words.gpuPower, unit: "kW", values, isFilled: true }]}
            range={[0, 1.05 * Math.max(...values.map(Number))]}
          />
        )}
      </Answered>
    </Section>
  );
}
