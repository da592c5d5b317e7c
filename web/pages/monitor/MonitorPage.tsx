import { Alert, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { useApiQuery, useWholeList } from "../../api/api.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { countText, timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { LoanPart } from "./LoanPart.tsx";
import { monitorWords } from "./monitorWords.ts";
import { WeekPart } from "./WeekPart.tsx";

/** A report is overdue this long after the end of its hour. */
const OVERDUE_SEC = 2 * HOUR_SEC;

/** The only page of a monitor. The others speak of independent parties and assumed figures, which it does not have. */
export default function MonitorPage() {
  const words = { ...useWords(fleetWords), ...useWords(monitorWords) };
  const { language } = useLanguage();
  const nowAt = useNowAt();
  const loans = useApiQuery("/v1/monitor/loans");
  const lots = useWholeList("/v1/lots", "after", { query: { isRetired: "false", limit: 200 } });
  const summary = useApiQuery("/v1/summary");
  const epoch = summary.data?.lastEpoch ?? null;
  const nextEpoch =
    epoch === null ? Math.floor(Number(summary.data?.chainTimeAt ?? nowAt) / HOUR_SEC) : Number(epoch) + 1;
  const dueAt = (nextEpoch + 1) * HOUR_SEC;
  const isOverdue = nowAt > dueAt + OVERDUE_SEC;
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Stack mb="lg">
        {isOverdue && <Alert color="yellow">{words.stalled}</Alert>}
        <Answered of={summary}>
          {() => epoch === null && <Alert>{words.firstDue(timeText(dueAt, language))}</Alert>}
        </Answered>
        <p className="card caution">
          <Glyph name="warn" />
          {words.limits}
        </p>
      </Stack>
      <Answered of={loans}>
        {(answer) => answer.loans.map((loan) => <LoanPart key={loan.loanId} loan={loan} isStale={isOverdue} />)}
      </Answered>
      <Answered of={lots} empty={<Empty title={words.noLotsAnyone} />}>
        {(list) => (
          <>
            {list
              .filter(({ lienHolder }) => lienHolder === null)
              .map(({ lotId, gpuCount, modelName }) => (
                <p key={lotId} className="dim">
                  {words.unpledged} · {countText(gpuCount, language)} × {modelName}
                </p>
              ))}
            {epoch !== null && <WeekPart lots={list} epoch={epoch} />}
          </>
        )}
      </Answered>
    </>
  );
}

/** The browser's time. The chain's own stands still when reports stall. */
function useNowAt(): number {
  return useQuery({ queryKey: ["now"], queryFn: () => Date.now() / 1000, refetchInterval: 60_000 }).data ?? 0;
}
