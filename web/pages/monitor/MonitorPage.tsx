import { Alert, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { reportingCounts } from "../../../server/wording/lotStatus.ts";
import { useAnswer, useWholeList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText, timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../operator/fleetWords.ts";
import { monitorWords } from "./monitorWords.ts";
import { ReportPart } from "./ReportPart.tsx";
import { WeekPart } from "./WeekPart.tsx";

/** A report is overdue this long after the end of its hour. */
const OVERDUE_SEC = 2 * HOUR_SEC;

/** The only page of a monitor. The others speak of independent parties and assumed figures, which it does not have. */
export default function MonitorPage() {
  const words = { ...useWords(fleetWords), ...useWords(monitorWords) };
  const lots = useWholeList("/v1/lots", "after", { query: { isRetired: "false", limit: 200 } });
  const firstSite = useAnswer("/v1/sites", { query: { limit: 1 } }).data?.items[0];
  const summary = useAnswer("/v1/summary");
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <p className="card caution" style={{ marginBottom: 24 }}>
        <Glyph name="warn" />
        {words.limits}
      </p>
      <Answered of={lots} empty={<Empty title={words.noLotsAnyone} />}>
        {(list) => (
          <Answered of={summary}>
            {({ lastEpoch, chainTimeAt }) => (
              <Fleet lots={list} epoch={lastEpoch} sinceAt={Number(firstSite?.registeredAt ?? chainTimeAt)} />
            )}
          </Answered>
        )}
      </Answered>
    </>
  );
}

function Fleet({ lots, epoch, sinceAt }: { lots: LotDetail[]; epoch: string | null; sinceAt: number }) {
  const words = { ...useWords(fleetWords), ...useWords(monitorWords) };
  const { language } = useLanguage();
  const nowAt = useNowAt();
  const lenders = useAnswer("/v1/chain").data?.monitor?.lenders;
  const newest = useAnswer("/v1/epochs/:epoch", epoch === null ? null : { params: { epoch } });
  const isUnobserved = Number(newest.data?.devicesReportingCount) === 0;
  const counts = reportingCounts(isUnobserved ? undefined : newest.data);
  const sumOf = (countOf: (lot: LotDetail) => number) => lots.reduce((sum, lot) => sum + countOf(lot), 0);
  // A lot that is newer than the report is not missing.
  const missingOf = ({ lotId, gpuCount }: LotDetail) => Math.max(0, gpuCount - (counts.get(lotId) ?? gpuCount));
  const observed = (count: number) => (counts.size === 0 ? "—" : countText(count, language));
  const hourAt = (epoch === null ? Math.floor(sinceAt / HOUR_SEC) : Number(epoch)) * HOUR_SEC;
  const dueAt = hourAt + (epoch === null ? 1 : 2) * HOUR_SEC;
  const lenderOf = (holder: string) =>
    lenders?.find(({ address }) => address.toLowerCase() === holder.toLowerCase())?.name ?? (
      <AddressText value={holder} />
    );
  return (
    <>
      <Stack mb="xl">
        {nowAt > dueAt + OVERDUE_SEC && <Alert color="yellow">{words.stalled}</Alert>}
        {isUnobserved && <Alert color="yellow">{words.unobserved}</Alert>}
        <Figures perRow={4}>
          <Figure label={words.gpus}>
            {countText(
              sumOf(({ gpuCount }) => gpuCount),
              language,
            )}
          </Figure>
          <Figure label={epoch === null ? words.firstDue : words.lastHour} isText>
            {timeText(epoch === null ? dueAt : hourAt, language)}
          </Figure>
          {epoch !== null && (
            <>
              <Figure label={words.reporting}>{observed(sumOf(({ lotId }) => counts.get(lotId) ?? 0))}</Figure>
              <Figure label={words.missing} {...(sumOf(missingOf) > 0 && { tone: "bad", note: words.missingNote })}>
                {observed(sumOf(missingOf))}
              </Figure>
            </>
          )}
        </Figures>
        {epoch !== null && <Answered of={newest}>{() => null}</Answered>}
      </Stack>
      <Section title={words.lotsTitle}>
        <DataTable<LotDetail>
          caption={words.lotsTitle}
          rows={lots}
          rowKey={({ lotId }) => lotId}
          columns={[
            { title: words.lot, cell: ({ lotId }) => lotId },
            {
              title: words.gpus,
              wraps: true,
              cell: (lot) => `${countText(lot.gpuCount, language)} × ${lot.modelName}`,
            },
            {
              title: words.lien,
              wraps: true,
              cell: ({ lienHolder }) => (lienHolder === null ? words.unpledged : lenderOf(lienHolder)),
            },
            {
              title: words.reporting,
              cell: (lot) =>
                counts.has(lot.lotId) ? (
                  <span className={missingOf(lot) > 0 ? "bad" : "good"}>
                    {words.reportingOf(observed(counts.get(lot.lotId)!), observed(lot.gpuCount))}
                  </span>
                ) : (
                  "—"
                ),
            },
            { title: words.inService, cell: (lot) => <When at={lot.commissionedAt} isDateOnly /> },
          ]}
        />
      </Section>
      <ReportPart lots={lots} sinceAt={Math.min(sinceAt, hourAt)} untilAt={hourAt} lenderOf={lenderOf} />
      {epoch !== null && <WeekPart lots={lots} epoch={epoch} />}
    </>
  );
}

/** The browser's time. The chain's own stands still when reports stall. */
function useNowAt(): number {
  return useQuery({ queryKey: ["now"], queryFn: () => Date.now() / 1000, refetchInterval: 60_000 }).data ?? 0;
}
