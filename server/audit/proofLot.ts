import { Type, type Static } from "typebox";

import { Count, U64, strict } from "../protocol/schemaTypes.ts";
import { ZERO_BYTES32, type Hex } from "../protocol/bytes.ts";
import { deviceLeafHash, type DeviceLeaf } from "../protocol/telemetry/leaf.ts";
import { emptyMeter, subtractMeter, unpackMeter, type LotMeter, type Meter } from "../protocol/telemetry/meter.ts";
import {
  AnchorFields,
  DeviceLeafSchema,
  PathSchema,
  parseLeaf,
  requireForm,
  requireSameTree,
  sideOf,
  type DeviceLeafJson,
  type ReportFacts,
} from "../protocol/telemetry/proof.ts";
import { FLAG_SM_FROM_ENGINE, isSealed, type DeviceHour } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import type { Sums } from "../protocol/sealed/sums.ts";
import { verifyRange } from "../protocol/telemetry/tree.ts";
import { MILLI, MJ_PER_WH, parseU64 } from "../protocol/units.ts";

// Proves the whole hour of a lot in a report: all its leaves, that there are no others, and their sums.

/**
 * The first line of a lot's proof: the range of the leaves in the lines that follow, and the hashes next to the range.
 * The range has the lot's leaves and one neighbour on either side, which shows that no leaf is left out.
 */
export const LotProofSchema = Type.Object(
  { lotId: U64, epoch: U64, firstIndex: Count, rangeCount: Count, proof: PathSchema, ...AnchorFields },
  strict,
);

export type LotProof = Static<typeof LotProofSchema>;

/** What a device adds to a sum, and the counter of the lot's meter that the sum must match, in units of so much. */
interface Summand {
  readonly of: (device: DeviceHour) => bigint;
  readonly meter: readonly [counter: keyof Meter, unit: bigint] | "same name" | "none";
  /** The total that has the part of sealed boards, if they hide this figure. */
  readonly total?: keyof Sums;
}

const SUMMANDS = {
  reportingCount: { of: () => 1n, meter: "same name" },
  availableGpuSec: { of: (device) => device.availableSec, meter: "same name" },
  allocatedGpuSec: { of: (device) => device.allocatedSec, meter: "same name", total: "allocatedSec" },
  smActiveMilliSec: {
    of: (device) => device.smActiveMilliSec,
    meter: ["smActiveGpuSec", MILLI],
    total: "smActiveMilliSec",
  },
  /** The part of the SM-active time that is engine-busy time, because a board's exporter does not measure SM activity. */
  engineBusyMilliSec: {
    of: (device) => ((device.flagsBitmap & FLAG_SM_FROM_ENGINE) === 0 ? 0n : device.smActiveMilliSec),
    meter: "none",
  },
  curtailedGpuSec: { of: (device) => device.curtailedSec, meter: "same name" },
  gpuEnergyMJ: {
    of: (device) => device.energyEndMJ - device.energyStartMJ,
    meter: ["gpuEnergyWh", MJ_PER_WH],
    total: "gpuMJ",
  },
  workUnits: { of: (device) => device.workUnits, meter: "same name", total: "workUnits" },
} satisfies Record<string, Summand>;

type SumName = keyof typeof SUMMANDS;
const SUMS = Object.entries(SUMMANDS) as [SumName, Summand][];

/** The sums over the leaves of a lot. If it has sealed boards, `sealedCount` counts them, and their hidden figures are missing. */
export type LotSum = Readonly<Record<"lotId" | SumName, bigint> & { sealedCount?: bigint }>;

/** Verifies that these are all leaves that the report has for a lot, and adds them up. */
export async function verifyLot(
  report: ReportFacts,
  given: LotProof,
  leaves: AsyncIterable<DeviceLeafJson> | Iterable<DeviceLeafJson>,
): Promise<LotSum> {
  requireForm(LotProofSchema, given);
  requireSameTree(report, given);
  const { epoch } = report;
  const { firstIndex, rangeCount, leafCount } = given;
  const lotId = parseU64(given.lotId, "lotId");
  demand(rangeCount <= leafCount, "Proof_WrongCount", {
    epoch,
    leafCount: rangeCount,
    devicesReportingCount: leafCount,
  });
  const hashes = new Uint8Array(32 * rangeCount);
  const sum = Object.fromEntries(SUMS.map(([name]) => [name, 0n])) as Record<SumName, bigint>;
  let first: DeviceLeaf | undefined;
  let last: DeviceLeaf | undefined;
  let count = 0;
  let sealedCount = 0n;
  for await (const json of leaves) {
    requireForm(DeviceLeafSchema, json);
    const leaf = parseLeaf(json);
    const { leafIndex } = leaf;
    demand(count < rangeCount && leaf.epoch === epoch, "Proof_StrayLeaf", { epoch, leafIndex, rangeCount });
    const expectedIndex = firstIndex + count;
    demand(leafIndex === expectedIndex, "Proof_NotNeighbours", { epoch, leafIndex, expectedIndex });
    const isAfter = last === undefined || sideOf(leaf, { lotId: last.lotId, deviceIndex: last.device.deviceIndex }) > 0;
    demand(isAfter, "Proof_LeavesUnsorted", { epoch, leafIndex });
    hashes.set(deviceLeafHash(leaf), 32 * count++);
    first ??= leaf;
    last = leaf;
    if (leaf.lotId !== lotId) continue;
    if (isSealed(leaf.device)) sealedCount++;
    for (const [name, { of }] of SUMS) sum[name] += of(leaf.device);
  }
  demand(count === rangeCount, "Proof_TooFewLeaves", { epoch, leafCount: count, rangeCount });
  const isRange =
    leafCount === 0
      ? report.readingsRoot === ZERO_BYTES32
      : verifyRange(report.readingsRoot, leafCount, firstIndex, hashes, given.proof as Hex[]);
  demand(isRange, "Proof_WrongPath", { epoch, leafIndex: firstIndex, root: report.readingsRoot });
  const isFromStart = firstIndex === 0 || (first !== undefined && first.lotId < lotId);
  const isToEnd = firstIndex + count === leafCount || (last !== undefined && last.lotId > lotId);
  demand(isFromStart && isToEnd, "Proof_NotWholeLot", { epoch, lotId, firstIndex, rangeCount });
  return { ...sum, lotId, ...(sealedCount > 0n && { sealedCount }) };
}

/**
 * Compares a lot's sums with the growth of its meter since the epoch before; `before` is undefined for the lot's first
 * epoch. Seconds and work units must be equal. SM-active time and energy may differ by less than one unit, because
 * meters round them down and carry the remainder. IT and facility energy are not in the leaves: they follow from the
 * published state.
 *
 * A lot with sealed boards needs the `totals` that `proveLotHour` has proven. Without them nothing is decided, and the
 * refusal is `Proof_TotalsNeeded`.
 */
export function checkLotSum(sum: LotSum, after: LotMeter, before: LotMeter | undefined, totals?: Sums): void {
  const { lotId, sealedCount = 0n } = sum;
  demand(sealedCount === 0n || totals !== undefined, "Proof_TotalsNeeded", { lotId, sealedCount });
  const later = unpackMeter(after);
  const growth = subtractMeter(later, before === undefined ? emptyMeter(later.gpuCount) : unpackMeter(before));
  for (const [name, { meter, total }] of SUMS) {
    if (meter === "none") continue;
    const [counter, unit] = meter === "same name" ? [name as keyof Meter, 1n] : meter;
    const whole = sum[name] + (sealedCount > 0n && total !== undefined ? totals![total] : 0n);
    const difference = whole - growth[counter] * unit;
    const isWithin = difference < unit && difference > -unit;
    demand(isWithin, "Proof_OtherSum", { lotId, counter, sum: whole, growth: growth[counter] });
  }
}

/** Reads the lines of a lot's proof: the proof itself in the first line, then one leaf per line. */
export async function readLotProof(
  lines: AsyncIterable<string>,
): Promise<{ proof: LotProof; leaves: AsyncIterable<DeviceLeafJson> }> {
  const rest = lines[Symbol.asyncIterator]();
  const first = await rest.next();
  if (first.done === true) throw new Refusal("Proof_Empty", {});
  const leaves = (async function* () {
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
      yield jsonOf(next.value) as DeviceLeafJson;
    }
  })();
  return { proof: jsonOf(first.value) as LotProof, leaves };
}

function jsonOf(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw new Refusal("Proof_Malformed", {});
  }
}
