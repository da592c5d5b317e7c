import { Button } from "@mantine/core";
import type { CSSProperties } from "react";
import { gpuHourCount, type LotSpan } from "../../../../server/audit/sample.ts";
import type { CheckedHour } from "../../../../server/audit/sampleCheck.ts";
import type { PaymentHours } from "../../../../server/schemas/paymentBasis.ts";
import { fetchAnswer, type Answer } from "../../../api/api.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { dateText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { partsWords } from "../../../words/parts.ts";
import { useSettled } from "../computed.ts";
import { usePayout } from "./texts.tsx";
import type { Sample } from "./useSample.ts";

// The first two steps of a payout: the GPUs that signed its hours, and the reports of these hours.

/** With more lots than these, a cell is a lot. */
const MOST_LOT_COUNT = 2;
/** A larger lot is one box. */
const MOST_CELL_COUNT = 64;
const DAY_COUNT = 24;
const OPACITIES = [0.3, 0.48, 0.7, 0.95];

interface LotsProps {
  spans: readonly LotSpan[];
  hours: PaymentHours | undefined;
  sample: Sample;
}

export function Lots({ spans, hours, sample }: LotsProps) {
  const { words, count } = usePayout();
  const lots = [...Map.groupBy(spans, ({ lotId }) => lotId).values()];
  if (lots.length <= MOST_LOT_COUNT)
    return lots.map((own) => <OneLot key={own[0]!.lotId} spans={own} hours={hours} sample={sample} />);
  const gpuCount = lots.reduce((sum, own) => sum + own.at(-1)!.gpuCount, 0n);
  return (
    <div className="payout-lot">
      <b>{words.lots(count(lots.length), count(gpuCount))}</b>
      <div className="payout-cells" style={{ "--columns": lots.length > 96 ? 10 : 8 } as CSSProperties} aria-hidden>
        {lots.map(([span]) => (
          <i key={span!.lotId} data-result={resultOf(sample.hours.filter(({ lotId }) => lotId === span!.lotId))} />
        ))}
      </div>
      <Signed spans={spans} hours={hours} />
      <small>{words.cellIsLot}</small>
    </div>
  );
}

function OneLot({ spans, hours, sample }: LotsProps) {
  const { words, count } = usePayout();
  const { lotId, gpuCount, toEpoch } = spans.at(-1)!;
  const params = { lotId: String(lotId), epoch: String(toEpoch) };
  const last = useSettled(["lot hour", params], () => fetchAnswer("/v1/epochs/:epoch/lots/:lotId", { params })).data;
  const sealedCount = last?.sealed?.boardCount ?? 0;
  const isSealed = sealedCount > 0 && sealedCount === last?.reportingCount;
  const own = sample.hours.filter((hour) => hour.lotId === lotId);
  const isOneBox = gpuCount > MOST_CELL_COUNT;
  return (
    <div className="payout-lot">
      <b>
        {words.lot(String(lotId), count(gpuCount))}
        {sealedCount > 0 && (isSealed ? words.sealed : words.partlySealed)}
      </b>
      <div className={`payout-cells ${isOneBox ? "whole" : ""} ${isSealed ? "sealed" : ""}`} aria-hidden>
        {Array.from({ length: isOneBox ? 1 : Number(gpuCount) }, (_, index) => (
          <i key={index} data-result={resultOf(own.filter(({ deviceIndex }) => isOneBox || deviceIndex === index))}>
            {isSealed && <Glyph name="lock" size={isOneBox ? 16 : 10} />}
          </i>
        ))}
      </div>
      <Signed spans={spans} hours={hours} />
      {sealedCount > 0 && <small>{words.sealedHint}</small>}
    </div>
  );
}

/** What the sample says about a cell. */
function resultOf(hours: readonly CheckedHour[]): string | undefined {
  return (["broken", "proven"] as const).find((wanted) => hours.some(({ result }) => result === wanted));
}

function Signed({ spans, hours }: Omit<LotsProps, "sample">) {
  const { words, count } = usePayout();
  const totalCount = spans.reduce((sum, span) => sum + gpuHourCount(span), 0n);
  const counts = [...new Set(spans.map(({ lotId }) => String(lotId)))].map(
    (lotId) => hours?.lots.find((lot) => lot.lotId === lotId)?.signedCount ?? null,
  );
  const signedCount = counts.includes(null) ? undefined : counts.reduce((sum, one) => sum + BigInt(one!), 0n);
  return (
    <div>
      <b className="payout-sum">{count(signedCount ?? totalCount)}</b>
      <small>{signedCount === undefined ? words.invoicedHours : words.signedOf(count(totalCount))}</small>
    </div>
  );
}

/** A cell for each hour, and a row for each day. */
export function Reports({ of: answer }: { of: Answer<PaymentHours> }) {
  const { words, count, language } = usePayout();
  const { retry, loading } = useWords(partsWords);
  const hours = answer.data?.hours ?? [];
  if (answer.isLoading) return <div className="payout-map" role="status" aria-busy aria-label={loading} />;
  if (hours.length === 0)
    return (
      <div className="payout-lot">
        <small>{words.lacksReports}</small>
        <Button size="compact-sm" variant="default" onClick={answer.retry}>
          {retry}
        </Button>
      </div>
    );
  const loadOf = ({ allocatedGpuSec, gpuCount }: (typeof hours)[number]) => Number(allocatedGpuSec) / (gpuCount || 1);
  const whole = hours.filter(({ reportingCount, gpuCount }) => reportingCount !== null && reportingCount >= gpuCount);
  const missing = hours.filter(({ reportingCount }) => reportingCount === null);
  const short = hours.filter(({ reportingCount, gpuCount }) => reportingCount !== null && reportingCount < gpuCount);
  const [least, most] = [Math.min(...whole.map(loadOf)), Math.max(...whole.map(loadOf))];
  const shadeOf = (load: number) =>
    Math.round((OPACITIES.length - 1) * (most > least ? (load - least) / (most - least) : load / 3600));
  const dayOf = ({ epoch }: { epoch: string }) => Math.floor(Number(epoch) / DAY_COUNT);
  const days = [...new Set(hours.map(dayOf))];
  const cellsOf = (some: typeof hours) =>
    some.map((hour) => `M${Number(hour.epoch) % DAY_COUNT} ${days.indexOf(dayOf(hour))}h.8v.84h-.8z`).join("");
  const [from, to] = [hours[0]!, hours.at(-1)!].map(({ epoch }) => dateText(Number(epoch) * 3600, language, "day"));
  return (
    <div className="payout-lot payout-reports">
      <b>{words.fromTo(from!, to!)}</b>
      <svg
        className="payout-map"
        viewBox={`0 0 23.8 ${Math.max(days.length, 28)}`}
        preserveAspectRatio="none"
        aria-hidden
      >
        {OPACITIES.map((opacity, shade) => (
          <path key={shade} d={cellsOf(whole.filter((hour) => shadeOf(loadOf(hour)) === shade))} opacity={opacity} />
        ))}
        <path d={cellsOf(short)} className="short" />
        <path d={cellsOf(missing)} className="missing" />
      </svg>
      <div>
        <b className="payout-sum">{count(hours.length - missing.length)}</b> <span>{words.reports}</span>
        <small>
          <i /> {words.brighter}
        </small>
        {short.length > 0 && (
          <small>
            <i className="short" /> {words.shortHours(count(short.length))}
          </small>
        )}
        {missing.length > 0 && (
          <small>
            <i className="missing" /> {words.missingHours(count(missing.length))}
          </small>
        )}
      </div>
    </div>
  );
}
