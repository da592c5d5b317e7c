import { keepFacility } from "../actions/due/duties.ts";
import { awaitsFirstReport } from "../actions/due/firstReport.ts";
import { findOfferAt } from "../actions/due/pendingCalls.ts";
import { absenceCause } from "../chain/paymentWait.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, EPOCH_SEC, HOUR_SEC } from "../protocol/units.ts";
import type { Turn } from "./action.ts";
import type { ReportCalls } from "./agentCalls.ts";
import { callerOf, type CallerParts } from "./caller.ts";

// Sends the permissionless calls for a facility's raise, covenants, defaults, sales and close.

/** The midnights that a lot's coverage is measured at. */
const COVERAGE_DAY_COUNT = 7;

/** What the warden shares with the rest of the keeper. */
export interface WardenParts extends CallerParts {
  readonly pledgedTo: (facility: string) => Promise<bigint[]>;
  readonly reportCalls?: ReportCalls;
  /** Runs before each review. */
  readonly prepare?: (facility: string, turn: Turn) => Promise<void>;
}

/** Reviews each facility once an hour. `leaseIds` has the leases of each lot, the newest first. */
export function facilityWarden(contracts: Contracts, parts: WardenParts) {
  const reviewedAt = new Map<string, bigint>();

  /** Whether too few of a lot's GPUs reported at one of the midnights up to a day, or the reports lack the lot. */
  const mayBeLow = async (address: string, lotId: bigint, dayAt: bigint, minCoverageBps: bigint): Promise<boolean> => {
    const firstEpoch = await contracts.telemetry.firstEpoch(lotId);
    if (firstEpoch === 0n) return !(await awaitsFirstReport(contracts, address, lotId));
    for (let dayIndex = 0; dayIndex < COVERAGE_DAY_COUNT; dayIndex++) {
      const epoch = (dayAt - BigInt(dayIndex) * DAY_SEC) / EPOCH_SEC - 1n;
      if (epoch < firstEpoch) break;
      const words = (await parts.recorder.filingOf(epoch)).meters.find((one) => one.lotId === lotId);
      if (words === undefined) return true;
      const { reportingCount, gpuCount } = unpackMeter(words);
      if (reportingCount * BPS < minCoverageBps * gpuCount) return true;
    }
    return false;
  };

  return async (
    address: string,
    leaseIds: ReadonlyMap<bigint, readonly bigint[]>,
    turn: Turn,
    knownLeaseIds: readonly bigint[] = [],
  ): Promise<void> => {
    if (turn.nowAt < (reviewedAt.get(address) ?? 0n) + HOUR_SEC) return;
    reviewedAt.set(address, turn.nowAt);
    await parts.prepare?.(address, turn);
    const watched = {
      address,
      isOlder: false,
      lotIds: () => parts.pledgedTo(address),
      leaseIdsOf: (lotId: bigint) => leaseIds.get(lotId)?.slice(0, 1) ?? [],
      knownLeaseIds,
      reports: { finalDayAt: () => finalDayAt(contracts, turn.nowAt), mayBeLow: mayBeLow.bind(undefined, address) },
    };
    const caller = callerOf(contracts, parts, turn);
    await turn.isolate(`covenants of ${address}`, () =>
      keepFacility(caller, watched, ({ kind }) => kind === "raise" || kind === "covenant"),
    );
    const calls = (await parts.reportCalls?.(address, turn)) ?? [];
    const selling = { ...watched, findOfferAt: (lotId: bigint) => Promise.resolve(findOfferAt(calls, lotId)) };
    // A release is left to the sponsor, who gains it.
    await keepFacility(caller, selling, ({ name, kind }) => kind === "windUp" && name !== "release");
  };
}

/** The newest midnight whose report should be Final by now; undefined if it was not filed. */
async function finalDayAt({ telemetry }: Contracts, nowAt: bigint): Promise<bigint | undefined> {
  const finalAt = nowAt - (await telemetry.challengeSec()) - HOUR_SEC;
  const dayAt = finalAt - (finalAt % DAY_SEC);
  return (await absenceCause(telemetry, dayAt / EPOCH_SEC - 1n)) === undefined ? dayAt : undefined;
}
