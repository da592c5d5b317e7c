import { randomInt } from "node:crypto";

import { ZeroAddress } from "ethers";

import { formerDebtAssets } from "../../actions/due/arrears.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { Turn } from "../action.ts";
import { openFollower } from "../follower.ts";
import { openHistory, scanLeases } from "./history.ts";

// Chooses the leases of a turn. Anybody can open leases, so only those of facilities are read in every turn. They are
// found by their lots and by events, without a search. All the rest are read in rotation.

/** The number of leases by which the rotation advances in a turn. */
const ROTATED_COUNT = 100;

export interface ReadLease {
  readonly leaseId: bigint;
  readonly lease: Awaited<ReturnType<Contracts["leases"]["lease"]>>;
  /** The facilities that are or were its payee. */
  readonly facilities: readonly string[];
  /** The end of its first period without an invoice, if that was read with it. */
  readonly nextEndAt?: bigint | undefined;
}

export interface Roll {
  /** The leases that pay or owe a facility, or whose lot a facility holds or lists. */
  readonly financed: readonly ReadLease[];
  /** The other leases that this turn has read. */
  readonly others: readonly ReadLease[];
  /** By lot: the leases that have concerned a facility, the newest first. */
  readonly leaseIds: ReadonlyMap<bigint, readonly bigint[]>;
  /** False while neither the events nor all leases are read. A lease of a facility may then be missing. */
  readonly isWhole: boolean;
}

/** Returns a function that reads the leases of a turn. `lotsOf` gives the lots that a facility holds or lists. */
export function leaseRoll(
  contracts: Contracts,
  deployment: Deployment,
  lotsOf: (facility: string) => Promise<readonly bigint[]>,
  follower = openFollower(contracts.leases.runner!.provider!, deployment),
): (turn: Turn) => Promise<Roll> {
  const { leases } = contracts;
  const source = { names: ["leases"] as const, events: ["Opened", "Assigned"], open: openHistory };
  const follow = follower.follow(source);
  let scan: ReturnType<typeof scanLeases> | undefined;
  let scannedCount = deployment.facilities.length;
  /** The leases that are read in every turn. */
  const watchedIds = new Set<bigint>();
  let history = openHistory();
  const lotIdOf = new Map<bigint, bigint>();
  let searchedLotIds = new Set<bigint>();
  let rotatedUntil: number | undefined;

  /** The deployment's facilities that events name as a lease's payees, and its present payee if that is a facility. */
  const facilitiesOf = async (leaseId: bigint, payee: string): Promise<string[]> => {
    const named = deployment.facilities
      .map(({ address }) => address)
      .filter((one) => history.leaseIdsOf(one).has(leaseId));
    return [...new Set((await contracts.facilities.isFacility(payee)) ? [...named, payee] : named)];
  };

  /** The rotation starts anywhere, so that a keeper which runs only once at a time reaches every lease too. */
  const rotate = (leaseCount: number): bigint[] => {
    const from = leaseCount <= ROTATED_COUNT ? 0 : (rotatedUntil ?? randomInt(leaseCount));
    const length = Math.min(leaseCount, ROTATED_COUNT);
    rotatedUntil = leaseCount === 0 ? 0 : (from + length) % leaseCount;
    return Array.from({ length }, (_, place) => BigInt(((from + place) % leaseCount) + 1));
  };

  /** Whether a lease concerns a facility, and can still need a call other than its refund. */
  const isFinanced = async ({ leaseId, lease: { status }, facilities }: ReadLease, isOfLot: boolean) => {
    if (isOfLot || facilities.includes(status.payee)) {
      if (status.settledCount < status.endCount || status.owedAssets > 0n) return true;
      return status.purchaser !== ZeroAddress && (await leases.purchaserOf(leaseId)) !== ZeroAddress;
    }
    if (status.owedAssets === 0n) return false;
    const debts = await Promise.all(facilities.map((facility) => formerDebtAssets(contracts, leaseId, facility)));
    return debts.some((assets) => assets > 0n);
  };

  const read = async (leaseId: bigint, lotIds: ReadonlySet<bigint>): Promise<ReadLease> => {
    const lease = await leases.lease(leaseId);
    const one = { leaseId, lease, facilities: await facilitiesOf(leaseId, lease.status.payee) };
    const isOfLot = lotIds.has(lease.terms.lotId);
    if (isOfLot || one.facilities.length > 0) lotIdOf.set(leaseId, lease.terms.lotId);
    else lotIdOf.delete(leaseId);
    if (await isFinanced(one, isOfLot)) watchedIds.add(leaseId);
    else watchedIds.delete(leaseId);
    return one;
  };

  return async ({ nowAt, isolate }) => {
    const lotIds = new Set<bigint>();
    const addLots = async (address: string) => {
      for (const lotId of await lotsOf(address)) lotIds.add(lotId);
    };
    await Promise.all(
      deployment.facilities.map(({ address }) => isolate(`lots of ${address}`, () => addLots(address))),
    );
    let isWhole = false;
    await isolate("events of the leases", async () => {
      const followed = await follow(nowAt, () => true);
      // A scan finds the former debts only of the facilities that it began with.
      if (scannedCount !== deployment.facilities.length)
        [scan, scannedCount] = [undefined, deployment.facilities.length];
      scan = followed === undefined ? (scan ?? scanLeases(contracts, deployment)) : undefined;
      isWhole = (await scan?.readOn()) ?? true;
      const known = followed ?? scan!.history;
      if (known !== history) [history, searchedLotIds] = [known, new Set()];
      const { leaseIdsOf, seenIds } = history;
      for (const { address } of deployment.facilities)
        for (const leaseId of leaseIdsOf(address)) {
          if (!seenIds.has(`${address} ${leaseId}`)) watchedIds.add(leaseId);
          seenIds.add(`${address} ${leaseId}`);
        }
      // Up to 0.9.0, a former lease that is not invoiced to its end can still be assigned to the lot's facility.
      for (const lotId of lotIds)
        if (!searchedLotIds.has(lotId)) for (const leaseId of leaseIdsOf(lotId)) watchedIds.add(leaseId);
      searchedLotIds = isWhole ? lotIds : new Set();
    });
    // The events may be half an hour old. A newer lease of a facility is the live lease of one of its lots.
    const liveIds = await Promise.all([...lotIds].map((lotId) => leases.leaseOf(lotId)));
    const leaseCount = await leases.leaseCount();
    // A re-org can take leases away.
    const existing = (ids: Iterable<bigint>) =>
      [...new Set(ids)].filter((id) => id > 0n && id <= leaseCount).sort((a, b) => Number(a - b));
    const chosenIds = existing([...watchedIds, ...liveIds, ...rotate(Number(leaseCount))]);
    const all = await Promise.all(chosenIds.map((leaseId) => read(leaseId, lotIds)));
    return {
      financed: all.filter(({ leaseId }) => watchedIds.has(leaseId)),
      others: all.filter(({ leaseId }) => !watchedIds.has(leaseId)),
      leaseIds: Map.groupBy(existing(lotIdOf.keys()).reverse(), (leaseId) => lotIdOf.get(leaseId)!),
      isWhole,
    };
  };
}
