import { useState } from "react";
import { useSearchParams } from "wouter";
import { drawSample, gpuHourCount, type DrawnHour, type LotSpan } from "../../../../server/audit/sample.ts";
import { checkHour, type CheckedHour, type HourSources } from "../../../../server/audit/sampleCheck.ts";
import type { Source } from "../../../../server/model/payout/check.ts";
import { epochOf } from "../../../../server/protocol/units.ts";
import { SEED_PATTERN } from "../../../../server/schemas/papers.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import { evidenceOfApi, found, reportOfApi } from "../evidence.ts";

export const SAMPLE_COUNT = 30;
const AT_ONCE_COUNT = 3;

/** The hours that a payout's invoices are for, by lot and time. */
export function spansOf(sources: readonly Source[]): LotSpan[] {
  return sources
    .flatMap(({ invoice }) => {
      if (invoice?.rent === undefined || invoice.gpuCount === 0n) return [];
      const { terms, gpuCount, rent } = invoice;
      return { lotId: terms.lotId, gpuCount, fromEpoch: epochOf(rent.fromAt), toEpoch: epochOf(rent.untilAt) - 1n };
    })
    .sort((a, b) => Number(a.lotId - b.lotId) || Number(a.fromEpoch - b.fromEpoch));
}

export interface Sample {
  /** All GPU-hours that it is drawn from. */
  readonly totalCount: bigint;
  /** Undefined before the first draw. */
  readonly seed: string | undefined;
  readonly drawnCount: number;
  readonly hours: readonly CheckedHour[];
  readonly isRunning: boolean;
  /** The hours with a proof, of a reading or of its absence. */
  readonly provenCount: number;
  readonly broken: readonly CheckedHour[];
  readonly draw: () => void;
}

/** Draws and proves a sample on request. The browser chooses the seed, unless the page's address has one. */
export function useSample(spans: readonly LotSpan[]): Sample {
  const [asked] = useSearchParams();
  const [drawn, setDrawn] = useState<{ seed: string; count: number }>();
  const [hours, setHours] = useState<readonly CheckedHour[]>([]);
  const isRunning = drawn !== undefined && hours.length < drawn.count;
  const draw = () => {
    if (isRunning) return;
    const given = drawn === undefined ? new RegExp(SEED_PATTERN).exec(asked.get("seed") ?? "")?.[0] : undefined;
    const seed = given ?? crypto.getRandomValues(new BigUint64Array(1))[0]!.toString(16);
    const waiting = drawSample(spans, seed, SAMPLE_COUNT);
    setDrawn({ seed, count: waiting.length });
    setHours([]);
    const sources = sourcesOfApi();
    const work = async () => {
      for (let hour = waiting.shift(); hour !== undefined; hour = waiting.shift()) {
        const checked = await checkHour(hour, sources);
        setHours((before) => [...before, checked].sort((a, b) => a.drawIndex - b.drawIndex));
      }
    };
    for (let worker = 0; worker < AT_ONCE_COUNT; worker++) void work();
  };
  return {
    totalCount: spans.reduce((sum, span) => sum + gpuHourCount(span), 0n),
    seed: drawn?.seed,
    drawnCount: drawn?.count ?? 0,
    hours,
    isRunning,
    provenCount: hours.filter(({ result }) => result === "proven" || result === "absent").length,
    broken: hours.filter(({ result }) => result === "broken"),
    draw,
  };
}

function sourcesOfApi(): HourSources {
  const placed = ({ epoch, lotId, deviceIndex }: DrawnHour) => ({
    params: { epoch: String(epoch), lotId: String(lotId), deviceIndex: String(deviceIndex) },
  });
  let deployment: ReturnType<typeof fetchAnswer<"/v1/deployment">> | undefined;
  return {
    proof: (hour) => found(fetchAnswer("/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/proof", placed(hour))),
    absence: (hour) => found(fetchAnswer("/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence", placed(hour))),
    report: ({ epoch }, absence) => reportOfApi({ ...absence, epoch: String(epoch) }),
    async evidence(proof) {
      const { chainId, addresses } = await (deployment ??= fetchAnswer("/v1/deployment"));
      return await evidenceOfApi(proof, { chainId, telemetry: addresses.telemetry, registry: addresses.registry }, 0);
    },
  };
}
