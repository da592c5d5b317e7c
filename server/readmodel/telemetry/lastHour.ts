import { LRUCache } from "lru-cache";

import type { View } from "../../chain/events.ts";
import { emptyMeter, subtractMeter, unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import { BPS, EPOCH_SEC, MJ_PER_WH } from "../../protocol/units.ts";
import type { LotDetail } from "../../schemas/api.ts";
import type { HourUse, LastHour, LotUse } from "../../schemas/lastHour.ts";
import { ALL } from "../pages.ts";
import { disputesBefore } from "../registry/bonds.ts";
import { listLots, lotsAfter, lotsWith, type LotFilter } from "../registry/lots.ts";
import type { InView } from "../views.ts";
import { epochAt, haltOf, newestEpochs } from "./epochs.ts";
import { efficiencyOf } from "./figures.ts";
import type { GapReader, MetricGaps } from "./metricGaps.ts";
import { reportsUpTo } from "./telemetry.ts";

// The newest report's figures for some lots. The lots come from the registry and not from the report, so that one
// which the report does not name still counts among the GPUs. In a share of time, a lot counts from its first report.
// Lots that do not count (`lotCounts`) are in no total, and are listed last.

const HOUR_COUNT = 48n;
const PAGE_LOT_COUNT = 24;

/** What the last hours added to the meters, by lot. */
export interface Growths {
  readonly newest: ReadonlyMap<string, Meter>;
  /** For each hour, the oldest first: the allocated seconds of each lot that reports have named; null if it was silent. */
  readonly allocated: readonly ReadonlyMap<string, bigint | null>[];
}

/** With the lots that the newest report names, whether or not they reported. */
type Named = Growths & { readonly namedIds: ReadonlySet<string> };
type Filter = Pick<LotFilter, "facility" | "operator"> & { readonly isRunning?: boolean };

/** Returns the query of the last hour. The meters are read once for each report, whose hash covers all earlier ones. */
export function lastHourReader(
  view: InView,
  withSealedHosts: (lots: LotDetail[]) => Promise<LotDetail[]>,
  gapsUpTo?: GapReader,
) {
  const kept = new LRUCache<string, Named, () => Promise<Named>>({
    max: 2,
    ignoreFetchAbort: true,
    fetchMethod: (_hash, _old, { context }) => context(),
  });
  return async ({ isRunning = false, ...filter }: Filter, pageIndex: number): Promise<LastHour> => {
    // A facility has chosen its lots by taking their liens.
    const isCounted = filter.facility === undefined ? true : undefined;
    const { lots, others, otherCount, growths, disputes, ...head } = await view(async (now) => {
      const report = await newestReport(now);
      const live = { ...filter, isRetired: false };
      const counted = await lotsAfter(now, { limit: ALL }, { ...live, isCounted });
      const uncounted = isCounted && !isRunning ? await listLots(now, { ...live, isCounted: false }) : [];
      const placeOf = (index: number) => Math.max(0, index * PAGE_LOT_COUNT - counted.length);
      const otherIds = uncounted.slice(placeOf(pageIndex), placeOf(pageIndex + 1)).map(({ lotId }) => lotId);
      return {
        chainTimeAt: String(now.head.time),
        report,
        lots: counted,
        others: await lotsWith(now, otherIds),
        otherCount: uncounted.length,
        disputes: await disputesBefore(now, { limit: ALL }, {}),
        growths: report && (await kept.fetch(report.reportHash, { context: () => growthsUpTo(now, report.epoch) })),
      };
    });
    // A lost dispute does not correct the meter, so its hour stays in doubt.
    const disputedIds = disputes
      .filter(({ epoch, winner, operator }) => epoch === head.report?.epoch && winner !== operator)
      .map(({ lotId }) => lotId);
    const known = growths ?? { newest: new Map<string, Meter>(), allocated: [] };
    const gaps = head.report === null ? undefined : await gapsUpTo?.(BigInt(head.report.epoch));
    const shown = isRunning ? lots.filter(({ lotId }) => growths?.namedIds.has(lotId)) : lots;
    const uses = usesOf(await withSealedHosts(shown), known, disputedIds, pageIndex, gaps);
    return {
      ...head,
      ...uses,
      pageCount: Math.ceil((shown.length + otherCount) / PAGE_LOT_COUNT),
      lots: [...uses.lots, ...usesOf(others, known, disputedIds, 0, gaps).lots],
    };
  };
}

async function newestReport(view: View): Promise<LastHour["report"]> {
  const { lastEpoch } = await newestEpochs(view);
  const epoch = lastEpoch === null ? null : (await reportsUpTo(view, [lastEpoch]))[0]!.epoch;
  if (epoch === null) return null;
  const { state, reportHash, signatures } = (await epochAt(view, epoch))!.detail;
  const halt = await haltOf(view);
  return {
    epoch: String(epoch),
    reportHash,
    state: halt !== undefined && halt.fromEpoch <= epoch ? "Halted" : state === "Final" ? state : "Submitted",
    signerCount: signatures.length,
    ...(signatures.length === 0 && { unknownFields: ["signerCount" as const] }),
  };
}

/** Reads one report at a time: with 2,000 lots each has half a megabyte, and other requests must get their turn. */
async function growthsUpTo(view: View, epoch: string): Promise<Named> {
  const allocated: Map<string, bigint | null>[] = [];
  const meters = new Map<string, Meter>();
  const newest = new Map<string, Meter>();
  const namedIds = new Set<string>();
  for (let mark = BigInt(epoch) - HOUR_COUNT; mark <= BigInt(epoch); mark++) {
    const [report] = await reportsUpTo(view, [mark]);
    newest.clear();
    namedIds.clear();
    for (const words of metersOfWords(report!.words ?? [])) {
      const [lotId, meter] = [String(words.lotId), unpackMeter(words)];
      if (report!.epoch === mark && meter.reportingCount > 0n)
        newest.set(lotId, subtractMeter(meter, meters.get(lotId) ?? emptyMeter(0n)));
      meters.set(lotId, meter);
      namedIds.add(lotId);
    }
    allocated.push(new Map([...namedIds].map((lotId) => [lotId, newest.get(lotId)?.allocatedGpuSec ?? null])));
  }
  return { newest, namedIds, allocated: allocated.slice(1) };
}

type Lot = Pick<LotDetail, "lotId" | "modelName" | "gpuCount" | "isFrozen" | "evidenceClass" | "sealedHostCount">;

const gpuCountOf = (lots: readonly Lot[]) => lots.reduce((sum, { gpuCount }) => sum + gpuCount, 0);

/** The totals and the trend of all these lots, and one page of them. */
export function usesOf(
  lots: readonly Lot[],
  { newest, allocated }: Growths,
  disputedIds: readonly string[],
  pageIndex: number,
  gaps?: MetricGaps,
): Omit<LastHour, "chainTimeAt" | "report"> {
  const sumOf = (some: readonly Lot[]): HourUse => {
    const added = (name: keyof Meter) => some.reduce((sum, { lotId }) => sum + (newest.get(lotId)?.[name] ?? 0n), 0n);
    const newGpuCount = gpuCountOf(some.filter(({ lotId }) => allocated.at(-1)?.has(lotId) === false));
    return {
      gpuCount: gpuCountOf(some),
      ...(newGpuCount > 0 && { newGpuCount }),
      reportingCount: Number(added("reportingCount")),
      allocatedGpuSec: String(added("allocatedGpuSec")),
      smActiveGpuSec: String(added("smActiveGpuSec")),
      gpuEnergyWh: String(added("gpuEnergyWh")),
      facilityEnergyWh: String(added("facilityEnergyWh")),
      ...efficiencyOf(
        some.map(({ lotId }) => [lotId, newest.get(lotId)]),
        gaps,
      ),
    };
  };
  const doubtOf = ({ lotId, isFrozen, evidenceClass }: Lot): LotUse["doubt"] =>
    isFrozen ? "Frozen" : disputedIds.includes(lotId) ? "Disputed" : evidenceClass === 0 ? "Unattested" : null;
  const uses = lots.map((lot): LotUse => {
    const { lotId, modelName, sealedHostCount } = lot;
    return { lotId, modelName, ...sumOf([lot]), isSealed: sealedHostCount !== undefined, doubt: doubtOf(lot) };
  });
  const isWell = (lot: LotUse) => lot.doubt === null && lot.reportingCount === lot.gpuCount;
  // Many new lots must not push a lot that has fallen silent off the first page.
  const rank = (lot: LotUse) => (isWell(lot) ? 2 : lot.newGpuCount === undefined ? 0 : 1);
  uses.sort((one, other) => rank(one) - rank(other));
  return {
    total: sumOf(lots),
    trendBps: allocated.map((hour) => {
      const seconds = lots.flatMap(({ lotId }) => hour.get(lotId) ?? []);
      if (seconds.length === 0) return null;
      const gpuCount = gpuCountOf(lots.filter(({ lotId }) => hour.has(lotId)));
      return Number((seconds.reduce((sum, sec) => sum + sec) * BPS) / (BigInt(gpuCount) * EPOCH_SEC));
    }),
    idle: gaps === undefined ? null : idleOf(lots, newest, gaps),
    lotCount: lots.length,
    pageCount: Math.ceil(lots.length / PAGE_LOT_COUNT),
    lots: uses.slice(pageIndex * PAGE_LOT_COUNT, (pageIndex + 1) * PAGE_LOT_COUNT),
  };
}

/** Host and cooling are known only for a lot. Its idle GPUs bear them in proportion to their own energy. */
function idleOf(lots: readonly Lot[], newest: Growths["newest"], gaps: MetricGaps): LastHour["idle"] {
  let [gpuCount, idleMJ, openWh] = [0, 0n, 0n];
  for (const { lotId } of lots) {
    const [found, growth] = [gaps.lots.get(lotId), newest.get(lotId)];
    if (found === undefined || growth === undefined || found.sealedCount === found.availableCount) continue;
    gpuCount += found.idleCount;
    openWh += growth.facilityEnergyWh;
    if (growth.gpuEnergyWh > 0n) idleMJ += (BigInt(found.idleMJ) * growth.facilityEnergyWh) / growth.gpuEnergyWh;
  }
  return { gpuCount, facilityEnergyWh: String(idleMJ / MJ_PER_WH), openEnergyWh: String(openWh) };
}
