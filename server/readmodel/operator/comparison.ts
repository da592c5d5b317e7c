import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { max } from "../../protocol/bigints.ts";
import { availabilityBpsOf, owedGpuSecOf } from "../../protocol/telemetry/availability.ts";
import type { LotDetail } from "../../schemas/api.ts";
import type { ComparedLot, Comparison } from "../../schemas/operators.ts";
import { allocationBasis } from "../../protocol/telemetry/basis.ts";
import { ratiosOf, type Meter } from "../../protocol/telemetry/meter.ts";
import { DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import { lotsWith } from "../registry/lots.ts";
import { filedHours, newestEpochs } from "../telemetry/epochs.ts";
import { efficiencyOf } from "../telemetry/figures.ts";
import type { MetricGaps } from "../telemetry/metricGaps.ts";
import { firstReported, metersIn, observedIn, reportsUpTo } from "../telemetry/telemetry.ts";

// Compares the lots of one model over the same hours. Meters never fall, so a span is the difference of two reports.

/** A monthly invoice says what a lot earns until the next one is due. */
const INVOICE_SEC = 31n * DAY_SEC;

/** What a lot earned: its newest invoice, and the other income of the span. */
export interface Earned {
  readonly invoice?: { readonly dueAssets: bigint; readonly gpuSec: bigint } | undefined;
  readonly otherAssets?: bigint | undefined;
}

/** The live lots of the same model as a lot, over the newest days. `asset`: only earnings in this token count. */
export async function comparisonOf(
  view: View,
  { lotId, modelId, modelName }: LotDetail,
  {
    dayCount,
    asset,
    gaps,
  }: { readonly dayCount: bigint; readonly asset: string; readonly gaps?: MetricGaps | undefined },
): Promise<Comparison> {
  const { lastEpoch } = await newestEpochs(view);
  const firstEpoch = await firstReported(view);
  if (lastEpoch === null || firstEpoch === null) return { lotId, modelName, fromEpoch: null, toEpoch: null, lots: [] };
  const fromEpoch = max(firstEpoch, lastEpoch + 1n - (dayCount * DAY_SEC) / EPOCH_SEC);
  const [before, after] = (await reportsUpTo(view, [fromEpoch - 1n, lastEpoch])).map((report) => metersIn(report));
  const named = await lotsWith(view, [...after!.keys()]);
  const invoices = await newestInvoices(view, asset, fromEpoch * EPOCH_SEC - INVOICE_SEC);
  const others = await otherIncome(view, asset, fromEpoch * EPOCH_SEC);
  const unobserved = await filedHours(view, fromEpoch, lastEpoch, { isObserved: false });
  const alike = named.filter((lot) => lot.modelId === modelId && !lot.isRetired);
  const closing = new Map(alike.map((lot) => [lot.lotId, after!.get(lot.lotId)!]));
  // Unlike `LotFeed`, a comparison excuses an hour without any reading too, because it tells no lot from another.
  const excused = unobserved.map(({ epoch }) => epoch);
  const observed = await observedIn(view, { fromEpoch, toEpoch: lastEpoch }, before!, closing, excused);
  const lots = alike.map((lot) => {
    const { growth, fromEpoch: ownEpoch, observedHourCount } = observed.get(lot.lotId)!;
    const hourCount = lastEpoch + 1n - ownEpoch;
    const earned = { invoice: invoices.get(lot.lotId), otherAssets: others.get(lot.lotId) };
    return comparedLot(lot, growth, hourCount, earned, Number(hourCount) - observedHourCount, gaps);
  });
  return { lotId, modelName, fromEpoch: String(fromEpoch), toEpoch: String(lastEpoch), lots };
}

/** The figures of a lot whose meter grew by so much in so many hours. */
export function comparedLot(
  { lotId, operator, country, gpuCount }: Pick<LotDetail, "lotId" | "operator" | "country" | "gpuCount">,
  growth: Meter,
  hourCount: bigint,
  { invoice, otherAssets }: Earned,
  unobservedCount = 0,
  gaps?: MetricGaps,
): ComparedLot {
  const { allocationBps, smActiveBps, pueE4 } = ratiosOf(growth);
  const gpuHourCount = BigInt(gpuCount) * hourCount;
  const owedGpuSec = owedGpuSecOf(growth, Number(hourCount) - unobservedCount);
  const availabilityBps = availabilityBpsOf({ availableGpuSec: growth.availableGpuSec, owedGpuSec });
  const rentAssets = invoice === undefined ? 0n : (invoice.dueAssets * EPOCH_SEC) / invoice.gpuSec;
  const { allocatedGpuSec, facilityEnergyWh } = growth;
  return {
    lotId,
    operator,
    country,
    gpuCount,
    hourCount: Number(hourCount),
    unobservedCount,
    basis: {
      availabilityBps: availabilityBps === null ? "absent" : "measured",
      allocationBps: allocationBasis(allocatedGpuSec, growth.availableGpuSec),
      smActiveBps: growth.smActiveGpuSec === 0n ? "absent" : "measured",
      pueE4: pueE4 === 0n ? "absent" : "assumed",
      whPerGpuHour: allocatedGpuSec === 0n || facilityEnergyWh === 0n ? "absent" : "assumed",
    },
    availabilityBps: availabilityBps ?? 0,
    allocationBps: Number(allocationBps),
    smActiveBps: Number(smActiveBps),
    pueE4: Number(pueE4),
    whPerGpuHour: allocatedGpuSec === 0n ? null : String((facilityEnergyWh * EPOCH_SEC) / allocatedGpuSec),
    gpuHourAssets:
      invoice === undefined && otherAssets === undefined
        ? null
        : String(rentAssets + (otherAssets ?? 0n) / gpuHourCount),
    ...efficiencyOf([[lotId, growth]], gaps),
  };
}

const opened = eventSql("leases", "Opened", "o");
const invoiced = eventSql("leases", "Invoiced", "i");
const remitted = eventSql("leases", "Remitted", "e");

/** By lot: its newest invoice of rent, if that period ended after a time. */
async function newestInvoices({ db }: View, asset: string, afterAt: bigint): Promise<Map<string, Earned["invoice"]>> {
  const { rows } = await db.query<{ lotId: string; statement: EventArgs<"leases", "Invoiced">["statement"] }>(
    `select distinct on (${opened.text("lotId")}) ${opened.text("lotId")} "lotId", ${invoiced.json("statement")} statement
     from events i join events o on ${opened.is} and ${opened.text("leaseId")} = ${invoiced.text("leaseId")}
     where ${invoiced.is} and ${opened.text("terms.asset")} = $1 and ${invoiced.text("untilAt")}::int8 > $2
       and ${invoiced.text("statement.periodSec")} <> '0' and ${invoiced.text("statement.gpuCount")} <> '0'
     order by ${opened.text("lotId")}, ${invoiced.text("untilAt")}::int8 desc`,
    [asset, afterAt],
  );
  return new Map(
    rows.map(({ lotId, statement: { dueAssets, gpuCount, periodSec } }) => [
      lotId,
      { dueAssets: BigInt(dueAssets), gpuSec: BigInt(gpuCount) * BigInt(periodSec) },
    ]),
  );
}

/** By lot: what the compute market and power programmes paid for it since a time. */
async function otherIncome({ db }: View, asset: string, fromAt: bigint): Promise<Map<string, bigint>> {
  const { rows } = await db.query<{ lotId: string; assets: bigint }>(
    `select ${remitted.text("lotId")} "lotId", sum(${remitted.text("assets")}::numeric) assets
     from events e join blocks b on b.number = e.block
     where ${remitted.is} and ${remitted.text("asset")} = $1 and b.time >= $2 group by 1`,
    [asset, fromAt],
  );
  return new Map(rows.map(({ lotId, assets }) => [lotId, assets]));
}
