import type { View } from "../../chain/events.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import type { PaymentHours } from "../../schemas/paymentBasis.ts";
import { lotMetersUpTo, type LotMeters } from "../telemetry/telemetry.ts";
import { periodsOf, receiptsAt } from "./paymentBasis.ts";

// The hours behind the rent of a payment date, for the lots that were invoiced then, whoever holds them now.

/** Two months, which cover leases whose months begin on any day. */
const MAX_HOUR_COUNT = 1_500;

/** Undefined if the address is no facility, or if that date was not run. */
export async function paymentHoursAt(view: View, address: string, index: bigint): Promise<PaymentHours | undefined> {
  const receipts = await receiptsAt(view, address, index);
  if (receipts === undefined) return undefined;
  const periods = await periodsOf(view, receipts);
  const invoiced = new Set<bigint>();
  for (const { fromAt, untilAt } of periods)
    for (let at = fromAt; at < untilAt; at += EPOCH_SEC) invoiced.add(at / EPOCH_SEC);
  const epochs = new Set([...invoiced].sort((a, b) => Number(a - b)).slice(-MAX_HOUR_COUNT));
  const signed = new Map(periods.map(({ lotId }) => [lotId, 0n]));
  const marks = [...new Set([...epochs].flatMap((epoch) => [epoch - 1n, epoch]))];
  const hours: PaymentHours["hours"] = [];
  let before: LotMeters | undefined;
  for await (const report of lotMetersUpTo(view, marks, new Set(signed.keys()))) {
    const { mark, isReported, meters } = report;
    if (epochs.has(mark)) {
      let [gpuCount, reportingCount, allocatedGpuSec] = [0, 0n, 0n];
      for (const { lotId, ...period } of periods) {
        if (mark * EPOCH_SEC < period.fromAt || mark * EPOCH_SEC >= period.untilAt) continue;
        gpuCount += period.gpuCount;
        const meter = isReported ? meters.get(lotId) : undefined;
        if (meter === undefined) continue;
        reportingCount += meter.reportingCount;
        allocatedGpuSec += meter.allocatedGpuSec - (before?.meters.get(lotId)?.allocatedGpuSec ?? 0n);
        signed.set(lotId, signed.get(lotId)! + meter.reportingCount);
      }
      const reporting = isReported ? Number(reportingCount) : null;
      hours.push({
        epoch: String(mark),
        gpuCount,
        reportingCount: reporting,
        allocatedGpuSec: String(allocatedGpuSec),
      });
    }
    before = report;
  }
  const isCut = (lotId: bigint) => periods.some((one) => one.lotId === lotId && !epochs.has(one.fromAt / EPOCH_SEC));
  const lots = [...signed].map(([lotId, count]) => ({
    lotId: String(lotId),
    signedCount: isCut(lotId) ? null : String(count),
  }));
  return { lots, hours };
}
