import { Stack } from "@mantine/core";
import { useState } from "react";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { LotRecord } from "../../../../server/schemas/record.ts";
import type { IdentitySearch } from "../../../../server/schemas/registry.ts";
import { monthNameOf, monthOf } from "../../../../server/protocol/calendar.ts";
import { epochStartAt } from "../../../../server/protocol/units.ts";
import { countryName } from "../../../../server/wording/countries.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { useApiQuery, type Answer } from "../../../api/api.tsx";
import { useCoins } from "../../../api/coins.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Answered, Empty, Loading } from "../../../components/States.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { countText, dateText, shortHex } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { CopyBlock } from "../../../parts/fleet/CopyBlock.tsx";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import { recordNames } from "../../../parts/fleet/RecordLink.tsx";
import { Finding, Found } from "../Found.tsx";
import { Notice } from "../Notice.tsx";
import { SearchForm } from "../SearchForm.tsx";
import { Answers } from "./Answers.tsx";
import { Downtime } from "./Downtime.tsx";
import { formatDownBriefly, formatHours, spanEpochs, type Period } from "./figures.ts";
import type { Choice } from "./GpuRows.tsx";
import { GpuTable } from "./GpuTable.tsx";
import "./record.css";
import { serviceWords } from "./serviceWords.ts";

interface ServiceRecordProps {
  lotId: string;
  /** The GPU that was searched for, and what the search found. */
  anchor: string | undefined;
  search: Answer<IdentitySearch>;
}

/** How each GPU of a lot served, from the signed hours of the Final days. */
export function ServiceRecord({ lotId, anchor, search }: ServiceRecordProps) {
  const words = useWords(serviceWords);
  const names = useWords(recordNames);
  const lot = useApiQuery("/v1/lots/:lotId", { params: { lotId } });
  const record = useApiQuery("/v1/lots/:lotId/record", { params: { lotId } });
  const period = record.data && spanEpochs(record.data);
  const [choice, choose] = useState<Choice | undefined>(anchor === undefined ? undefined : { deviceId: anchor });
  const data = lot.data && record.data && { lot: lot.data, record: record.data };
  const failed = lot.problem === undefined ? record : lot;
  return (
    <>
      <PageHead
        title={/^\d{1,18}$/.test(lotId) ? names.ofLot(lotId) : names.record}
        badge={lot.data && <Marks lot={lot.data} />}
        lead={lot.data && <About lot={lot.data} period={period} />}
        figures={<SearchForm isCompact />}
      />
      <Answered of={{ ...failed, data }} loading={<Loading lineCount={10} />}>
        {(shown) => (
          <>
            <Doubts record={shown.record} />
            {period === undefined ? (
              <section className="section card">
                <Empty title={words.noRecord}>{words.noRecordHint}</Empty>
              </section>
            ) : (
              <Answers {...shown} period={period} />
            )}
            <Downtime record={shown.record} chosenId={choice?.deviceId} onChoose={choose} />
            {period === undefined || shown.record.gpuCount === 0 ? (
              anchor !== undefined && <Answered of={search}>{(found) => <Found search={found} />}</Answered>
            ) : (
              <GpuTable record={shown.record} period={period} choice={choice}>
                {anchor !== undefined && choice?.deviceId === anchor && (
                  <div className="service-finding">
                    <Answered of={search} loading={<Loading lineCount={2} />}>
                      {(found) => <Finding search={found} proofHref="/audit/duplicates" />}
                    </Answered>
                  </div>
                )}
              </GpuTable>
            )}
            {period !== undefined && <Recompute record={shown.record} />}
          </>
        )}
      </Answered>
    </>
  );
}

function Marks({ lot: { lienHolder, isFrozen, isRetired } }: { lot: LotDetail }) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const lender = useCoins().facilities?.find(({ address }) => address === lienHolder);
  return (
    <>
      {lienHolder !== null && (
        <Mark tone="news">{words.pledgedTo(lender ? shownName(lender.name, language) : shortHex(lienHolder))}</Mark>
      )}
      {isFrozen && <Mark tone="bad">{words.frozenLot}</Mark>}
      {isRetired && <Mark tone="plain">{words.retired}</Mark>}
    </>
  );
}

function About({ lot, period }: { lot: LotDetail; period: Period | undefined }) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  return (
    <>
      {words.about(countText(lot.gpuCount, language), lot.modelName, countryName(lot.country, language))}
      <AddressText value={lot.operator} />
      {period && <div>{words.period(dateText(period.fromAt, language), dateText(period.untilAt - 1, language))}</div>}
    </>
  );
}

/** What a reader must know before any figure: that the totals are not the chain's, or that hours are missing. */
function Doubts({
  record: { isSameAsMeter, gaps, isFull = false, unassigned, unlisted = [], olderMonths = [] },
}: {
  record: LotRecord;
}) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const listMonths = (months: readonly string[]) =>
    [...new Set(months)].map((month) => dateText(monthOf(month).fromAt, language, "month")).join(words.comma);
  const listGaps = (isPending: boolean) =>
    listMonths(gaps.filter((gap) => gap.isPending === isPending).map(({ month }) => month));
  const [pending, lacking] = [listGaps(true), listGaps(false)];
  const unlistedSec = unlisted
    .map((hours) => spanEpochs(hours)!)
    .reduce((sum, one) => sum + one.untilAt - one.fromAt, 0);
  const unlistedMonths = unlisted.map(({ fromEpoch }) => monthNameOf(epochStartAt(BigInt(fromEpoch))));
  if (isSameAsMeter !== false && gaps.length + unlisted.length + olderMonths.length === 0) return null;
  return (
    <Stack gap="xs" className="section">
      {isSameAsMeter === false && (
        <Notice tone="bad" title={words.differs}>
          {words.differsHint}
        </Notice>
      )}
      {gaps.length > 0 && (
        <Notice tone="warn" title={words.gaps}>
          {pending !== "" && words.gapsPending(pending)}{" "}
          {isFull ? words.gapsFull : lacking !== "" && words.gapsLacking(lacking)}{" "}
          {unassigned ? words.gapsMetered(formatDownBriefly(unassigned.downSec, language)) : words.gapsHint}
        </Notice>
      )}
      {unlisted.length > 0 && (
        <Notice tone="warn" title={words.unlisted}>
          {words.unlistedHint(formatHours(unlistedSec, language), listMonths(unlistedMonths))}
        </Notice>
      )}
      {olderMonths.length > 0 && (
        <Notice tone="warn" title={words.older}>
          {words.olderHint(listMonths(olderMonths))}
        </Notice>
      )}
    </Stack>
  );
}

function Recompute({ record: { lotId, total } }: { record: LotRecord }) {
  const words = useWords(serviceWords);
  const { origin } = location;
  // The audit takes the files from the oracles that a portal lists. A portal without a list serves them itself.
  const ownFiles = ` --files ${origin}${useDemo() ? " --allow-private" : ""}`;
  const files = Array.isArray(useApiQuery("/v1/oracles").data?.cards) ? "" : ownFiles;
  const command = `rackbond audit --api ${origin}${files} --rpc "$YOUR_NODE" --lot ${lotId} --record lot-${lotId}.csv`;
  return (
    <section id="recompute" className="section card service-trust">
      <div>
        <h2>{words.recomputeTitle}</h2>
        <p className="dim">
          {words.recomputeLead} {total.isSealed && words.recomputeSealed}
        </p>
        <CopyBlock title={words.command} text={command} />
      </div>
      <div>
        <h2>{words.limitsTitle}</h2>
        <ul className="dim">
          {Object.values(words.limits).map((limit) => (
            <li key={limit}>{limit}</li>
          ))}
        </ul>
      </div>
    </section>
  );
}
