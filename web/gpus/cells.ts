import { activeGpuHoursPerMWh } from "../../server/protocol/telemetry/efficiency.ts";
import type { DeviceLeafJson } from "../../server/protocol/telemetry/proof.ts";
import type { FLAG_SEALED, FLAG_SM_FROM_ENGINE, FLAG_SM_UNKNOWN } from "../../server/protocol/telemetry/reading.ts";
import type { HourUse, LotUse } from "../../server/schemas/lastHour.ts";

// What the map's cells show. A figure that nobody knows is undefined, never 0.

// The module of readings is too heavy for the first page, so only its types are imported.
const FROM_ENGINE: typeof FLAG_SM_FROM_ENGINE = 2;
const UNKNOWN: typeof FLAG_SM_UNKNOWN = 4;
const SEALED: typeof FLAG_SEALED = 16;
export const HOUR_SEC = 3600;
/** A page reads the leaves or identities of at most this many GPUs without being asked to. */
export const MOST_GPU_COUNT = 256;
export const TRAY_COUNT = 8;

/**
 * `early`: no report has named the lot yet, so no reading is due. `down`: reported, but never available. `unknown`:
 * activity is not measured. `unread`: the page lacks the reading.
 */
export const KINDS = ["used", "idle", "sealed", "early", "absent", "unknown", "down", "doubted", "unread"] as const;
export type Kind = (typeof KINDS)[number];

export interface Measures {
  readonly useBps?: number | undefined;
  readonly activityBps?: number | undefined;
  readonly energyWh?: number | undefined;
  /** Compute-active GPU-hours for each MWh of the site's energy. */
  readonly perMWh?: number | undefined;
}

/** A GPU, or a whole lot if it has no `index`. */
export interface Cell extends Measures {
  readonly lot: LotUse;
  readonly kind: Kind;
  readonly index?: number;
  readonly leaf?: DeviceLeafJson;
  readonly isFromEngine?: boolean;
  /** The GPU's part of the site's energy. */
  readonly siteWh?: number | undefined;
}

function measured(
  gpuCount: number,
  usedSec: number,
  activeSec: number,
  energyWh: number,
  perMWh: string | bigint | null,
): Measures {
  const bpsOf = (sec: number) => (sec * 10_000) / (gpuCount * HOUR_SEC);
  return {
    useBps: bpsOf(usedSec),
    activityBps: bpsOf(activeSec),
    energyWh,
    perMWh: perMWh === null ? undefined : Number(perMWh),
  };
}

/** The GPUs of which a reading is due. Reports name a lot from its first attestation on, also after that has lapsed. */
export function countDueGpus({ gpuCount, newGpuCount = 0 }: HourUse): number {
  return gpuCount - newGpuCount;
}

export function hasSilentGpus(use: HourUse): boolean {
  return use.reportingCount < countDueGpus(use);
}

/** The figures of a meter. Shares are of the whole hour of all GPUs but new ones, so that silence cannot raise them. */
export function measuresOf(use: HourUse): Measures {
  if (use.reportingCount === 0) return {};
  const [usedSec, activeSec] = [Number(use.allocatedGpuSec), Number(use.smActiveGpuSec)];
  const measures = measured(countDueGpus(use), usedSec, activeSec, Number(use.gpuEnergyWh), use.activeGpuHoursPerMWh);
  // A meter does not tell no activity from activity that is not measured.
  return activeSec === 0 ? { ...measures, activityBps: undefined } : measures;
}

/** A planned lot has no attestation either, so only a graver doubt marks a lot of which no reading is due. */
function classifyUnreported(lot: LotUse): Kind {
  if (countDueGpus(lot) > 0) return "absent";
  return lot.doubt === null || lot.doubt === "Unattested" ? "early" : "doubted";
}

/** A lot as one cell. Its totals are public even if it is sealed. */
export function lotCell(lot: LotUse): Cell {
  if (countDueGpus(lot) === 0) return { lot, kind: classifyUnreported(lot) };
  const measures = measuresOf(lot);
  const unused = lot.isSealed ? "sealed" : "idle";
  const kind = lot.reportingCount < lot.gpuCount ? "absent" : measures.useBps === 0 ? unused : "used";
  return { lot, ...measures, kind: lot.doubt !== null && kind !== "absent" ? "doubted" : kind };
}

function gpuCell(lot: LotUse, leaf: DeviceLeafJson): Cell {
  const { deviceIndex: index, flagsBitmap, ...hour } = leaf.device;
  const has = (flag: number) => (flagsBitmap & flag) !== 0;
  const fault = lot.doubt !== null ? "doubted" : hour.availableSec === "0" ? "down" : undefined;
  if (has(SEALED)) return { lot, index, leaf, kind: fault ?? "sealed" };
  const [activeMilliSec, energyMJ] = [
    BigInt(hour.smActiveMilliSec),
    BigInt(hour.energyEndMJ) - BigInt(hour.energyStartMJ),
  ];
  // Host and cooling are known only for the lot. A GPU bears them in proportion to its own energy. Both sides of
  // the ratio are multiplied by 3,600,000 × the lot's GPU energy, so that nothing is rounded before it.
  const share = {
    smActiveGpuSec: activeMilliSec * 3600n * BigInt(lot.gpuEnergyWh),
    facilityEnergyWh: energyMJ * BigInt(lot.facilityEnergyWh),
  };
  // Unlike a meter, a reading tells a GPU at rest from one without the metric.
  const isResting = activeMilliSec === 0n && share.facilityEnergyWh > 0n;
  const perMWh = has(UNKNOWN) ? null : isResting ? 0n : activeGpuHoursPerMWh(share);
  const measures = measured(
    1,
    Number(hour.allocatedSec),
    Number(activeMilliSec) / 1000,
    Number(energyMJ) / 3_600_000,
    perMWh,
  );
  const siteWh = Number(share.facilityEnergyWh) / Number(lot.gpuEnergyWh) / 3_600_000 || undefined;
  const cell = { lot, index, leaf, ...measures, siteWh, isFromEngine: has(FROM_ENGINE) };
  if (has(UNKNOWN)) return { ...cell, activityBps: undefined, kind: fault ?? "unknown" };
  return { ...cell, kind: fault ?? (measures.useBps === 0 && measures.activityBps === 0 ? "idle" : "used") };
}

/** The leaves in the text of a lot's proof. It throws if the text has fewer or more of the lot's than the meter says. */
export function leavesIn(text: string, { lotId, reportingCount }: LotUse): DeviceLeafJson[] {
  const lines = text.trim().split("\n").slice(1);
  const leaves = lines.map((line) => JSON.parse(line) as DeviceLeafJson).filter((leaf) => leaf.lotId === lotId);
  if (leaves.length !== reportingCount) throw new Error(`the readings of lot ${lotId} are incomplete; try again`);
  return leaves;
}

/** All GPUs of a lot, by host. A report names no host for an absent GPU, so these have trays of their own. */
export function traysOf(lot: LotUse, leaves: readonly DeviceLeafJson[] | undefined): Cell[][] {
  const byIndex = new Map(leaves?.map((leaf) => [leaf.device.deviceIndex, leaf]));
  const kind = leaves === undefined && lot.reportingCount > 0 ? "unread" : classifyUnreported(lot);
  const trays = new Map<string | number, Cell[]>();
  for (let index = 0, looseCount = 0; index < lot.gpuCount; index++) {
    const leaf = byIndex.get(index);
    const host = leaf?.nodeId ?? Math.floor(looseCount++ / TRAY_COUNT);
    trays.set(host, [...(trays.get(host) ?? []), leaf === undefined ? { lot, index, kind } : gpuCell(lot, leaf)]);
  }
  return [...trays.values()];
}

/** The page that proves a cell's hour, or that its GPU is absent. */
export function proofHref({ lot, leaf, index, kind }: Cell, epoch: string): string {
  const href = `/audit?lot=${lot.lotId}&epoch=${epoch}`;
  if (leaf !== undefined) return `${href}&device=${leaf.device.deviceId}`;
  return kind === "absent" && (index !== undefined || lot.reportingCount === 0) ? `${href}&absent=${index ?? 0}` : href;
}

/** Whether an hour ended more than two hours ago by either clock. A chain that has stopped keeps its old time. */
export function isOverdue(epoch: string, chainTimeAt: string, nowAt: number): boolean {
  return Math.max(Number(chainTimeAt), nowAt) > (Number(epoch) + 3) * HOUR_SEC;
}
