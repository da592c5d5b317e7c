import { ZeroAddress, type TransactionReceipt } from "ethers";

import { INDEX_WAIT_SEC } from "../../model/lease.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { minedReceipt } from "../../protocol/mined.ts";
import { DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import type { Wait } from "../../protocol/waits.ts";
import { Postponed, type Act, type Turn } from "../action.ts";
import type { CallerParts } from "../caller.ts";
import { isMinedFailure } from "../retries.ts";
import type { ServeLease } from "./lease.ts";
import type { ReadLease, Roll } from "./roll.ts";

// Serves the leases that concern no facility, as errands. Anybody can register lots and let them, so lots that no
// auditor has attested have a queue of their own with a small limit, and cannot crowd real lots out.

/** Unattested lots get one part in so many of the daily errands. */
const UNATTESTED_PARTS = 50;
/** The most leases that a queue tries in a turn, and the most errands that it sends. */
const TURN_COUNT = 20;
/** A transaction counts as one errand for each such amount of gas, or part of it. */
const ERRAND_GAS = 500_000;

interface Parts extends Pick<CallerParts, "dustAssets"> {
  readonly serve: ServeLease;
  /** Records together the meters of the leases that are served next. */
  readonly record?: (leases: readonly ReadLease[], turn: Turn) => Promise<void>;
  readonly dayErrandCount: number;
}

/** Returns the keeper's turn for the leases that concern no facility. */
export function otherLeasesKeeper(contracts: Contracts, deployment: Deployment, parts: Parts) {
  const { leases, registry, telemetry, currencies } = contracts;

  const hasForeignIndex = async ({ lease: { terms } }: ReadLease): Promise<boolean> => {
    const [{ source }, { computeIndex }] = [terms.index, deployment.addresses];
    if (source === ZeroAddress || source === computeIndex) return false;
    return source !== (await currencies?.convertedIndexOf(computeIndex, terms.asset));
  };

  const read = async (leaseId: bigint) => ({ leaseId, lease: await leases.lease(leaseId), facilities: [] });
  const record = async (leaseIds: readonly bigint[], turn: Turn) =>
    await parts.record?.(await Promise.all(leaseIds.map(read)), turn);
  const serving = (foreignWaitSec: bigint) => async (leaseId: bigint, turn: Turn) => {
    const one = await read(leaseId);
    const unsettled = await parts.serve(one, turn, turn.nowAt - ((await hasForeignIndex(one)) ? foreignWaitSec : 0n));
    return unsettled && { rent: unsettled.rent, cause: unsettled.cause };
  };
  const attested = openQueue(contracts, "leases without a facility", parts.dayErrandCount, serving(0n), record);
  const fewCount = Math.ceil(parts.dayErrandCount / UNATTESTED_PARTS);
  // A foreign index can make an invoice fail in its block, but only until the lease's floor applies.
  const unattested = openQueue(contracts, "leases of unattested lots", fewCount, serving(INDEX_WAIT_SEC));

  /** The queue of a lease, if a call may be due that is worth its gas. */
  const queueOf = async (one: ReadLease, nowAt: bigint) => {
    const { terms, status } = one.lease;
    const isOver = status.settledCount >= status.endCount;
    const heldAssets = status.prepaidAssets + status.depositAssets;
    const movesMoney = status.owedAssets > 0n ? status.prepaidAssets > 0n : isOver && heldAssets > 0n;
    const hasEnded = async () => (await leases.periodAt(one.leaseId, status.settledCount)).untilAt <= nowAt;
    if (!movesMoney && (isOver || !(await hasEnded()))) return undefined;
    // Reports name only lots that were attested at some time.
    const signs = await Promise.all([registry.evidenceClass(terms.lotId), telemetry.firstEpoch(terms.lotId)]);
    if (signs.some((sign) => sign > 0n)) return attested;
    const hourAssets = (await hasForeignIndex(one)) ? 0n : terms.gpuHourRateAssets + terms.index.capAssets;
    return terms.baseRentAssets + hourAssets + heldAssets < (await parts.dustAssets(terms.asset))
      ? undefined
      : unattested;
  };

  return async ({ financed, others }: Roll, turn: Turn): Promise<void> => {
    const chosen = new Map<bigint, typeof attested | undefined>();
    const choose = async (one: ReadLease) => void chosen.set(one.leaseId, await queueOf(one, turn.nowAt));
    await Promise.all(others.map((one) => turn.isolate(`lease ${one.leaseId}`, () => choose(one))));
    for (const queue of [attested, unattested]) {
      for (const { leaseId } of [...financed, ...others])
        if (chosen.get(leaseId) === queue) queue.add(leaseId, turn.nowAt);
        else queue.remove(leaseId);
      await queue.run(turn);
    }
  };
}

/** Serves leases in the order of their arrival, within the limits of a turn and of a UTC day. */
function openQueue(
  { leases }: Contracts,
  subject: string,
  dayCount: number,
  serve: (leaseId: bigint, turn: Turn) => Promise<Wait | undefined>,
  record?: (leaseIds: readonly bigint[], turn: Turn) => Promise<void>,
) {
  const queuedIds = new Set<bigint>();
  /** What each lease waited for when it was last tried, and when it may queue again. */
  const tried = new Map<bigint, { readonly wait?: Wait; readonly untilAt: bigint }>();
  let today = { index: -1n, count: 0 };

  const count = (receipt: unknown) => {
    today.count += Math.ceil(Number((receipt as TransactionReceipt | null)?.gasUsed ?? 1n) / ERRAND_GAS);
  };

  const run = async (turn: Turn): Promise<void> => {
    const { nowAt, actions } = turn;
    if (today.index !== nowAt / DAY_SEC) today = { index: nowAt / DAY_SEC, count: 0 };
    const mostCount = Math.min(dayCount, today.count + TURN_COUNT);
    const act: Act = async (action, sending) => {
      if (today.count >= mostCount) throw new Postponed();
      try {
        await turn.act(action, (doublingCount) => sending(doublingCount).then(count));
      } catch (error) {
        if (isMinedFailure(error))
          count(await minedReceipt(leases.runner!.provider!, String(error.facts["hash"])).catch(() => null));
        throw error;
      }
    };
    const isCrowded = Math.max(queuedIds.size, tried.size) > TURN_COUNT;
    const nextIds = [...queuedIds].slice(0, TURN_COUNT);
    if (record !== undefined && nextIds.length > 1 && today.count < mostCount)
      await turn.isolate(`meters of ${subject}`, () => record(nextIds, { ...turn, act }));
    for (const leaseId of nextIds) {
      if (today.count >= mostCount) break;
      queuedIds.delete(leaseId);
      await turn.isolate(`lease ${leaseId}`, async () => {
        const doneCount = actions.length;
        const wait = await serve(leaseId, { ...turn, act });
        // Many leases that only wait would otherwise use up the requests that the keeper's node allows.
        tried.set(leaseId, { wait, untilAt: isCrowded && actions.length === doneCount ? nowAt + HOUR_SEC : 0n });
      });
    }
    for (const { wait } of tried.values()) if (wait !== undefined) turn.defer(wait);
    if (queuedIds.size > 0 && today.count >= dayCount)
      turn.defer({ subject, cause: { kind: "ErrandsUsedUp", untilAt: (today.index + 1n) * DAY_SEC } });
  };

  return {
    run,
    add(leaseId: bigint, nowAt: bigint) {
      if (nowAt >= (tried.get(leaseId)?.untilAt ?? 0n)) queuedIds.add(leaseId);
    },
    remove(leaseId: bigint) {
      queuedIds.delete(leaseId);
      tried.delete(leaseId);
    },
  };
}
