import { formerDebtAssets } from "../../actions/due/arrears.ts";
import { min } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { PlainEvent } from "../../protocol/plainEvent.ts";

// Knows which leases each payee and each lot has had. Events tell that. While they are searched, the leases themselves tell
// as much as a payment date needs.

const PAGE_COUNT = 500n;
/** Anybody can open leases, so a turn reads no more of them than this. */
const TURN_COUNT = 10_000n;

export type LeaseHistory = ReturnType<typeof openHistory>;

/** The leases that each payee and each lot has ever had. */
export function openHistory() {
  const leaseIds = new Map<string, Set<bigint>>();
  const leaseIdsOf = (key: string | bigint) => leaseIds.get(String(key).toLowerCase()) ?? new Set<bigint>();
  const note = (key: string | bigint, leaseId: bigint) =>
    leaseIds.set(String(key).toLowerCase(), leaseIdsOf(key).add(leaseId));
  const add = (event: PlainEvent<"leases">) => {
    if (event.name === "Assigned") note(event.args.to, event.args.leaseId);
    if (event.name === "Opened")
      for (const key of [event.args.terms.payee, event.args.lotId]) note(key, event.args.leaseId);
  };
  /** Each payee and lease that was put on watch. A re-org makes a new history, so all are then read again. */
  const seenIds = new Set<string>();
  return { leaseIdsOf, seenIds, note, add };
}

/**
 * Makes a history without events, by reading each lease once. Of a lease's former payees, it finds only the facilities
 * that its escrow can still pay.
 */
export function scanLeases(contracts: Contracts, { facilities }: Deployment) {
  const history = openHistory();
  let readCount = 0n;

  const read = async (leaseId: bigint): Promise<void> => {
    const { terms, status } = await contracts.leases.lease(leaseId);
    for (const key of [status.payee, terms.lotId]) history.note(key, leaseId);
    if (status.owedAssets === 0n || status.prepaidAssets === 0n) return;
    const debts = await Promise.all(facilities.map(({ address }) => formerDebtAssets(contracts, leaseId, address)));
    for (const [place, { address }] of facilities.entries()) if (debts[place]! > 0n) history.note(address, leaseId);
  };

  return {
    history,
    /** Reads the next leases. Returns whether all are read. */
    async readOn(): Promise<boolean> {
      const leaseCount = await contracts.leases.leaseCount();
      readCount = min(readCount, leaseCount); // a re-org can take leases away
      for (const lastId = min(leaseCount, readCount + TURN_COUNT); readCount < lastId;) {
        const count = min(PAGE_COUNT, lastId - readCount);
        await Promise.all(Array.from({ length: Number(count) }, (_, place) => read(readCount + BigInt(place + 1))));
        readCount += count;
      }
      return readCount === leaseCount;
    },
  };
}
