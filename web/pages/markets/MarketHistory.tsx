import { SimpleGrid } from "@mantine/core";
import type { Market } from "../../../server/schemas/markets.ts";
import { useApiQuery, useList } from "../../api/api.tsx";
import { Chart } from "../../components/Chart.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { marketsWords } from "./marketsWords.ts";
import { rateSteps, type RateStep } from "./rateSteps.ts";

/** A market's rate and utilization over its newest accruals, up to now. */
export function MarketHistory({ market }: { market: Market }) {
  const { id, lastUpdateAt } = market;
  const words = useWords(marketsWords);
  const points = useList("/v1/markets/:id/history", "before", { params: { id }, query: { limit: 200 } });
  const headAt = useApiQuery("/v1/summary").data?.chainTimeAt;
  const nowAt = Math.max(Number(headAt ?? 0), Number(lastUpdateAt));
  return (
    <Answered of={points}>
      {(newestFirst) => {
        const rising = rateSteps(market, newestFirst, nowAt);
        const times = rising.map(({ at }) => at);
        const line = (label: string, bpsOf: (point: RateStep) => number) => [
          { label, unit: "%", values: rising.map((point) => bpsOf(point) / 100), isStepped: true },
        ];
        return (
          <SimpleGrid cols={{ base: 1, sm: 2 }}>
            <Chart
              label={words.borrowRate}
              times={times}
              series={line(words.borrowRate, ({ borrowRateBps }) => borrowRateBps)}
              height={190}
            />
            <Chart
              label={words.utilization}
              times={times}
              series={line(words.utilization, ({ utilizationBps }) => utilizationBps)}
              height={190}
              range={[0, 100]}
            />
          </SimpleGrid>
        );
      }}
    </Answered>
  );
}
