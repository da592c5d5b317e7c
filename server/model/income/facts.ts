import type { FiledEpoch } from "../../audit/auditHistory.ts";
import type { IncomeCategory } from "../../protocol/leasing/incomeCategories.ts";
import type { PlainEvent } from "../../protocol/plainEvent.ts";
import { emptyMeter, unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { DAY_SEC, EPOCH_SEC, WAD } from "../../protocol/units.ts";

// Keeps what the recomputation of income needs beside the events of the income itself: lots, meters and the index, as they
// were known at the time of the newest event.

export const INCOME_CONTRACTS = [
  "registry",
  "computeIndex",
  "leases",
  "maintenance",
  "compute",
  "power",
  "currencies",
  "facilities",
] as const;

/** An event with the time of its block and its transaction. */
export type IncomeEvent = PlainEvent<(typeof INCOME_CONTRACTS)[number]> & {
  readonly blockAt: bigint;
  readonly txHash: string;
};

export interface Lot {
  readonly gpuCount: bigint;
  readonly tdpW: bigint;
  readonly modelId: string;
  operator: string;
  lienHolder?: string | undefined;
}

export interface Facts {
  add(event: IncomeEvent): void;
  lot(lotId: bigint): Lot;
  /** A lot's meter at a full hour. It stands still after the last report that names the lot. */
  meterAt(lotId: bigint, at: bigint): Meter;
  /** Whether the oracles reported the hour that begins at a time. */
  isReported(at: bigint): boolean;
  /** The start of the first hour whose report names a lot. */
  firstAt(lotId: bigint): bigint | undefined;
  /** The index of a model on a day, in dollars × 10^18; 0 if it is not fixed. */
  indexWad(modelId: string, dayAt: bigint): bigint;
  /** A day's index in the settlement token. */
  indexAssets(modelId: string, dayAt: bigint): bigint;
  /** The mean index, in the settlement token, of the fixed days among the seven before a time's day. */
  weekAssets(modelId: string, at: bigint): bigint;
}

/** How the auditor of one kind of income reports what it finds in an event. */
export interface Findings {
  /** Reports each field of `expected` that `found` has with another value. */
  compare<Fields extends object>(subject: string, expected: Fields, found: NoInfer<Fields>): void;
  /**
   * Notes income that the leases must pass on in the same transaction, at the latest for the day of `dueAt`. If
   * `maxRentAssets` is given, exactly the rest must be kept out of a lien holder's rent.
   */
  earn(
    lotId: bigint,
    category: Exclude<IncomeCategory, "lease">,
    assets: bigint,
    dueAt: bigint,
    maxRentAssets?: bigint,
  ): void;
}

export function openFacts(filed: readonly FiledEpoch[], oneAssets: bigint): Facts {
  const lots = new Map<bigint, Lot>();
  const rates = new Map<string, bigint>();
  const firstEpoch = filed[0]?.epoch ?? 0n;
  /** By lot: the places of the first and the last filing that name it. */
  const named = new Map<bigint, { readonly first: number; last: number }>();
  let knownCount = 0;

  const indexWad = (modelId: string, dayAt: bigint) => rates.get(`${modelId} ${dayAt}`) ?? 0n;
  const indexAssets = (modelId: string, dayAt: bigint) => (indexWad(modelId, dayAt) * oneAssets) / WAD;

  const noteFilings = (nowAt: bigint) => {
    for (; knownCount < filed.length && filed[knownCount]!.submittedAt <= nowAt; knownCount++) {
      for (const { lotId } of filed[knownCount]!.meters) {
        const places = named.get(lotId) ?? { first: knownCount, last: knownCount };
        places.last = knownCount;
        named.set(lotId, places);
      }
    }
  };

  return {
    add({ name, args, blockAt }) {
      noteFilings(blockAt);
      if (name === "Fixed") rates.set(`${args.modelId} ${args.dayAt}`, args.rateWad);
      else if (name === "LotRegistered") lots.set(args.lotId, { ...args.lot });
      else if (name === "LotPassed") lots.get(args.lotId)!.operator = args.operator;
      else if (name === "LienTaken") lots.get(args.lotId)!.lienHolder = args.holder;
      else if (name === "LienReleased") lots.get(args.lotId)!.lienHolder = undefined;
    },
    lot: (lotId) => lots.get(lotId)!,
    meterAt(lotId, at) {
      const places = named.get(lotId);
      const place = Number(at / EPOCH_SEC - 1n - firstEpoch);
      if (places === undefined || place < places.first) return emptyMeter(0n);
      const meter = filed[Math.min(place, places.last)]!.meters.find((one) => one.lotId === lotId);
      return meter === undefined ? emptyMeter(0n) : unpackMeter(meter);
    },
    isReported(at) {
      const place = Number(at / EPOCH_SEC - firstEpoch);
      // The hours before the first epoch were not skipped. They count once any hour is reported.
      if (place < 0) return filed.slice(0, knownCount).some(({ report }) => report !== undefined);
      return place < knownCount && filed[place]!.report !== undefined;
    },
    firstAt: (lotId) => (named.has(lotId) ? (firstEpoch + BigInt(named.get(lotId)!.first)) * EPOCH_SEC : undefined),
    indexWad,
    indexAssets,
    weekAssets(modelId, at) {
      const week = [1n, 2n, 3n, 4n, 5n, 6n, 7n].map((back) => indexAssets(modelId, (at / DAY_SEC - back) * DAY_SEC));
      const fixed = week.filter((assets) => assets > 0n);
      return fixed.length === 0 ? 0n : fixed.reduce((sum, assets) => sum + assets) / BigInt(fixed.length);
    },
  };
}
