import { LRUCache } from "lru-cache";

import type { AllocationHour, HourProof } from "../../schemas/compute/allocation.ts";
import { hexOf } from "../../protocol/bytes.ts";
import { deviceLeafBytes } from "../../protocol/telemetry/leaf.ts";
import { unpackMeter } from "../../protocol/telemetry/meter.ts";
import { metersHashOf, metersOfWords } from "../../protocol/telemetry/report.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import type { PageBefore } from "../pages.ts";
import { filedSql, isStanding } from "../telemetry/epochs.ts";
import type { Proofs } from "../telemetry/proofIndexes.ts";
import type { PlacedReport } from "../telemetry/proofs.ts";
import { proveIn, seek, type ProvenHour } from "../telemetry/provenHour.ts";
import { reportsUpTo } from "../telemetry/telemetry.ts";
import type { StoredAllocation } from "./allocations.ts";
import { smallest, type MarketNow } from "./marketNow.ts";

// What the devices of an allocation did in each of its hours, by the leaves of the reports, and the proof of it.

/** An hour of an allocation with its report. The report is undefined until it is filed, and null if it was skipped. */
interface FiledHour {
  readonly hourAt: bigint;
  readonly report: (PlacedReport & { readonly submittedAt: string }) | null | undefined;
  /** The meter says that all GPUs of the lot were available, so no leaf has to be read. */
  readonly isLotWhole: boolean;
}

/** The results of so many hours are kept. A page asks again at each block, and one hour's leaves can take seconds. */
const KEPT_COUNT = 100_000;

/** The begun hours in which an allocation had its devices, the newest first. */
export async function filedHoursBefore(view: View, allocation: StoredAllocation, page: PageBefore<bigint>) {
  const { devicesFromAt, endAt, series } = allocation;
  if (devicesFromAt === null) return [];
  const untilAt = smallest(endAt, view.head.time + 1n, page.before ?? endAt);
  const hourAts: bigint[] = [];
  for (let at = ((untilAt - 1n) / HOUR_SEC) * HOUR_SEC; at >= devicesFromAt && at < untilAt; at -= HOUR_SEC)
    if (hourAts.push(at) === page.limit) break;
  if (hourAts.length === 0) return [];
  const epochs = hourAts.map((at) => at / HOUR_SEC);
  const filed = filedSql("e");
  const submitted = eventSql("telemetry", "Submitted", "e");
  const { rows } = await view.db.query<{
    epoch: bigint;
    transactionHash: string;
    args: EventArgs<"telemetry", "Submitted"> | null;
  }>(
    `select ${filed.text("epoch")}::int8 epoch, e.tx_hash "transactionHash", case when ${submitted.is} then e.args end args
     from events e where ${filed.is} and ${filed.text("epoch")}::int8 = any($1) and ${isStanding("e")}`,
    [epochs],
  );
  const meterIn = (words: readonly string[]) => {
    const packed = metersOfWords(words).find(({ lotId }) => String(lotId) === series.terms.lotId);
    return packed && unpackMeter(packed);
  };
  const [before] = await reportsUpTo(view, [epochs.at(-1)! - 1n]);
  let meter = meterIn(before!.words ?? []);
  const hours = epochs.toReversed().map((epoch): FiledHour => {
    const hourAt = epoch * HOUR_SEC;
    const row = rows.find((one) => one.epoch === epoch);
    if (row?.args === undefined || row.args === null) return { hourAt, report: row && null, isLotWhole: false };
    const { report: args, reportHash, submittedAt } = row.args;
    const earlierGpuSec = meter?.availableGpuSec ?? 0n;
    meter = meterIn(args.meterWords);
    const isLotWhole = meter !== undefined && meter.availableGpuSec - earlierGpuSec === meter.gpuCount * HOUR_SEC;
    return { hourAt, report: { args, reportHash, submittedAt, transactionHash: row.transactionHash }, isLotWhole };
  });
  return hours.toReversed();
}

/** The time that an allocation's devices were missing in a report, and the leaves that show it. */
async function missingIn(hour: ProvenHour, { series, deviceIndexes }: StoredAllocation) {
  const lotId = BigInt(series.terms.lotId);
  const leafIndexes = new Set<number>();
  let missingGpuSec = 0n;
  for (const deviceIndex of deviceIndexes) {
    const { leafIndex: next, leaf } = await seek(hour, lotId, deviceIndex);
    const missingSec = HOUR_SEC - (leaf?.device.availableSec ?? 0n);
    if (missingSec <= 0n) continue;
    missingGpuSec += missingSec;
    for (const leafIndex of leaf ? [next] : [next - 1, next]) leafIndexes.add(leafIndex);
  }
  const inTree = [...leafIndexes].filter((leafIndex) => leafIndex >= 0 && leafIndex < hour.leafCount);
  return { missingGpuSec, leafIndexes: inTree.sort((a, b) => a - b) };
}

/** Reads the hours of allocations from published readings. No database connection is held meanwhile. */
export function openMeasuring(proofs: Proofs) {
  const kept = new LRUCache<string, bigint>({ max: KEPT_COUNT });

  const missingGpuSecOf = async (allocation: StoredAllocation, report: PlacedReport): Promise<bigint | undefined> => {
    const key = `${report.reportHash} ${allocation.assignedHash} ${allocation.allocationId}`;
    if (!kept.has(key)) {
      const missing = await proveIn(proofs, report, (hour) => missingIn(hour, allocation));
      if (missing !== undefined) kept.set(key, missing.missingGpuSec);
    }
    return kept.get(key);
  };

  return {
    async hoursOf(now: MarketNow, allocation: StoredAllocation, hours: readonly FiledHour[]) {
      const { settledUntilAt } = await now.market.statusOf(allocation.series.seriesId);
      const wholeGpuSec = BigInt(allocation.gpuCount) * HOUR_SEC;
      const shown: AllocationHour[] = [];
      // One after the other, because only a few indexes may wait to be built.
      for (const { hourAt, report, isLotWhole } of hours) {
        const provenGpuSec = BigInt(allocation.proven[String(hourAt)] ?? 0);
        const missingGpuSec = isLotWhole ? 0n : ((report && (await missingGpuSecOf(allocation, report))) ?? null);
        const unmeasured = report === undefined ? "Waiting" : report === null ? "Skipped" : "Unpublished";
        shown.push({
          hourAt: String(hourAt),
          state: missingGpuSec === null ? unmeasured : "Measured",
          availableGpuSec: missingGpuSec === null ? null : String(wholeGpuSec - missingGpuSec),
          missingGpuSec: missingGpuSec?.toString() ?? null,
          provenGpuSec: String(provenGpuSec),
          canProve: !now.isOlder && hourAt >= settledUntilAt && (missingGpuSec ?? 0n) > provenGpuSec,
        });
      }
      return shown;
    },

    /** Undefined if the hour has no report, or its readings are not stored here. */
    async proofOf(allocation: StoredAllocation, { hourAt, report }: FiledHour): Promise<HourProof | undefined> {
      if (report === undefined || report === null) return undefined;
      const { meterWords, ...header } = report.args;
      return await proveIn(proofs, report, async (hour) => {
        const { missingGpuSec, leafIndexes } = await missingIn(hour, allocation);
        return {
          hourAt: String(hourAt),
          missingGpuSec: String(missingGpuSec),
          header: { ...header, metersHash: metersHashOf(metersOfWords(meterWords)), submittedAt: report.submittedAt },
          leaves: await inTurn(leafIndexes, async (leafIndex) => {
            const bytes = deviceLeafBytes(await hour.leafAt(leafIndex));
            const words = [0, 32, 64, 96].map((at) => hexOf(bytes.subarray(at, at + 32)));
            return { words, proof: await hour.pathOf(leafIndex) };
          }),
        };
      });
    },
  };
}
