import { ZeroAddress } from "ethers";
import { addMonths } from "../../server/protocol/calendar.ts";
import { ANYONE, LOTS, type Both, type FacilityPlayer } from "./facilityPlayer.ts";
import { DELAY_SEC, type Lease } from "./leaseBook.ts";

// The leases of a facility's lots. They decide what is for sale, a floor, and what a close waits for. The rent that a
// facility gets is drawn apart from them (money.ts).

/** The mock names the lease of a bought lot by the lot's number, so other leases begin above those. */
const FIRST_LEASE_ID = 10;

/** Lets a lot. Its first invoice is often behind by a second, or not yet. */
export function openLease(player: FacilityPlayer, lotId: string, payee: string, sizeAssets: bigint): Lease {
  const { random, nowAt } = player;
  const lease = {
    leaseId: FIRST_LEASE_ID + player.serial++,
    startAt: addMonths(nowAt - DELAY_SEC + random.pick([0n, 1n, DELAY_SEC, -DELAY_SEC]), -1),
    endCount: random.whole(1, 12),
    rentAssets: 1n + random.part(sizeAssets / 20n),
    settledCount: 0,
  };
  player.leases.set(lotId, lease);
  player.queue(ANYONE, player.world.rent, "setLease", [lotId, lease.leaseId, payee]);
  player.queue(ANYONE, player.world.rent, "setTerm", [lease.leaseId, lease]);
  return lease;
}

/** Invoices a month of a lot's lease or all of them, or lets an empty lot. */
export function moveLease(player: FacilityPlayer, both: Both, lotId: string = player.random.pick(LOTS)): void {
  const { random, world } = player;
  const [lot, lease] = [both.facility.lots.get(lotId), player.leases.get(lotId)];
  if (lot?.isBought === true) return;
  if (lease === undefined) {
    if (lot !== undefined && random.chance(0.6)) openLease(player, lotId, both.address, lot.costAssets);
    return;
  }
  lease.settledCount = random.chance(0.3) ? lease.settledCount + 1 : lease.endCount;
  player.queue(ANYONE, world.rent, "setTerm", [lease.leaseId, lease]);
  if (lease.settledCount < lease.endCount) return;
  player.leases.delete(lotId);
  player.queue(ANYONE, world.rent, "setLease", [lotId, 0, ZeroAddress]);
}
