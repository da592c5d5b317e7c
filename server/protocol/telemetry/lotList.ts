import { isLocalChain } from "../localChain.ts";
import { EPOCH_SEC } from "../units.ts";
import { MAX_LOT_DEVICES } from "./identityTree.ts";

/** The most lots that any contract takes in a report: on a local chain, and up to 0.9.0 on all. */
export const MAX_LOT_COUNT = 2000;
/**
 * The most lots that oracles let into the reports of a public network. A report, like a proof that carries two, takes
 * 256 bytes a lot. This many fit `CALL_DATA_BYTES` with any set of oracles, which may grow later, and a report has the
 * gas to name them all for the first time.
 */
export const MAX_REPORTED_LOTS = 350;
/** The most places that change hands in one hour. A report lacks the gas to drop all its lots and name as many new ones. */
export const MAX_REPLACED_LOTS = 100;
/** The most GPUs that oracles let into the reports, because each keeps all their identities in memory. */
export const MAX_CARRIED_GPUS = 5_000_000n;
/** A report counts the GPUs of all its lots in 32 bits. */
const MAX_REPORTED_GPUS = (1n << 32n) - 1n;
/** How long reports still name a retired lot: 32 days, so that they cover the end of its last month. */
export const RETIRED_SEC = 32n * 24n * EPOCH_SEC;

/** The facts that decide whether a report names a lot. */
export interface Candidate {
  readonly lotId: bigint;
  readonly gpuCount?: bigint;
  /** The end of the first epoch at whose end the lot was attested at level 1. */
  readonly attestedAt: bigint | undefined;
  readonly retiredAt: bigint | undefined;
}

/** What limits the list of a report. */
export interface Room {
  readonly maxLotCount?: number | undefined;
  /** The lots of the report before. If they are more than `maxLotCount`, their number is the limit. */
  readonly lastIds?: ReadonlySet<bigint> | undefined;
}

/** Why reports leave out an attested lot: until another lot is gone, or for good. */
export const NO_ROOM = ["ReportsFull", "TooManyGpus"] as const;
export type NoRoom = (typeof NO_ROOM)[number];

/** The limit on the lots of a report. A local chain takes larger transactions. */
export function maxLotCountOn(chainId: number | undefined): number {
  return chainId !== undefined && isLocalChain(chainId) ? MAX_LOT_COUNT : MAX_REPORTED_LOTS;
}

/** Whether a lot has more GPUs than the longest list of identities that oracles read. */
export function isTooLarge(gpuCount: bigint): boolean {
  return gpuCount > MAX_LOT_DEVICES;
}

/** How many identities an oracle reads for a lot, at most. */
export function countCarried(gpuCount: bigint): bigint {
  return isTooLarge(gpuCount) ? BigInt(MAX_LOT_DEVICES) : gpuCount;
}

/** What the lots of a report take of its room. */
interface Taken {
  readonly lotCount: number;
  readonly gpuCount: bigint;
  readonly carriedCount: bigint;
}

const NOTHING_TAKEN: Taken = { lotCount: 0, gpuCount: 0n, carriedCount: 0n };

function addLot(taken: Taken, { gpuCount = 0n }: Pick<Candidate, "gpuCount">): Taken {
  return {
    lotCount: taken.lotCount + 1,
    gpuCount: taken.gpuCount + gpuCount,
    carriedCount: taken.carriedCount + countCarried(gpuCount),
  };
}

/** Why a lot of so many GPUs cannot join the lots that a report has; undefined if it can. */
function whyNoRoom(gpuCount: bigint, taken: Taken, maxLotCount: number): NoRoom | undefined {
  if (isTooLarge(gpuCount)) return "TooManyGpus";
  const after = addLot(taken, { gpuCount });
  const fits =
    after.lotCount <= maxLotCount && after.carriedCount <= MAX_CARRIED_GPUS && after.gpuCount <= MAX_REPORTED_GPUS;
  return fits ? undefined : "ReportsFull";
}

/** Returns the function that says why a lot of so many GPUs cannot join a report with these meters. */
export function roomBeside(meters: readonly { readonly gpuCount: bigint }[], chainId?: number) {
  const taken = meters.reduce(addLot, NOTHING_TAKEN);
  return (gpuCount: bigint) => whyNoRoom(gpuCount, taken, maxLotCountOn(chainId));
}

/** Whether a lot asks for a place: it was attested by the end of the epoch, and not retired 32 days before it. */
export function isDue({ attestedAt, retiredAt }: Candidate, periodEndAt: bigint): boolean {
  const isGone = retiredAt !== undefined && retiredAt + RETIRED_SEC <= periodEndAt;
  return attestedAt !== undefined && attestedAt <= periodEndAt && !isGone;
}

/** The list of oracles up to 0.8.0, which know no limit but the contract's. */
export function olderLotList<T extends Candidate>(lots: Iterable<T>, periodEndAt: bigint): T[] {
  const due = [...lots].filter((lot) => isDue(lot, periodEndAt)).sort(byAttestation);
  return due.slice(0, MAX_LOT_COUNT).sort((a, b) => compare(a.lotId, b.lotId));
}

/**
 * The lots that an epoch's report names, by id. Of the lots that are due, those of the report before stay, because the
 * contract refuses a report without them. The others enter in the order of their attestations, as far as there is room.
 */
export function lotList<T extends Candidate>(lots: Iterable<T>, periodEndAt: bigint, room: Room = {}): T[] {
  const { maxLotCount = MAX_LOT_COUNT, lastIds = new Set() } = room;
  const due = [...lots].filter((lot) => isDue(lot, periodEndAt));
  const named = due.filter(({ lotId }) => lastIds.has(lotId));
  const others = due.filter(({ lotId }) => !lastIds.has(lotId));
  others.sort(byAttestation);
  const limit = Math.max(maxLotCount, lastIds.size);
  const enteringCount = Math.max(limit - lastIds.size, MAX_REPLACED_LOTS);
  const lotCount = Math.min(limit, named.length + enteringCount);
  let taken = named.reduce(addLot, NOTHING_TAKEN);
  for (const lot of others) {
    if (whyNoRoom(lot.gpuCount ?? 0n, taken, lotCount) !== undefined) continue;
    named.push(lot);
    taken = addLot(taken, lot);
  }
  return named.sort((a, b) => compare(a.lotId, b.lotId));
}

function byAttestation(a: Candidate, b: Candidate): number {
  return compare(a.attestedAt!, b.attestedAt!) || compare(a.lotId, b.lotId);
}

function compare(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
