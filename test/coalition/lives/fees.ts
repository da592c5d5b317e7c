import { UNIT } from "../../contracts/capitalStage.ts";
import { PATIENCE_SEC } from "../agent/waiting.ts";
import { placeOf } from "../chain/contracts.ts";
import { reasonOf, refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { sum } from "../worth.ts";
import { areSeniorsOwed } from "./covenants.ts";
import type { Life } from "./life.ts";

// The operator gets its fee on all rent, whoever closes the facility and when. A closed facility takes no fee, so the
// game limits the rent that may come after the close.

/** An invoice with the most late fees that a life can add to it, in percent. */
const LATE_PERCENT = 135n;

/** A stranger closes the facility if it can. Within its year, the close leaves no kept or frozen rent behind. */
export async function tryClose(life: Life): Promise<void> {
  const { leases, asset, people } = life.stage;
  const facility = life.facility.connect(people.buyer);
  const waitedAt = Math.max(...life.lots.map(({ leftAt }) => leftAt)) + PATIENCE_SEC;
  const readFrozenAssets = () => leases.collectableAssets(facility, asset);
  let isKept = false;
  for (const leaseId of life.keptLeaseIds) isKept ||= (await leases.unsettledUntilAt(leaseId)) > 0n;
  const isFrozen = life.stops.has("leases") && (await readFrozenAssets()) > 0n;
  const reason = await facility.close.staticCall().then(
    () => undefined,
    (error: unknown) => {
      refused(error);
      return reasonOf(error);
    },
  );
  if (reason !== undefined) {
    const isPaid = (await leases.receivableAssets(facility, asset)) === 0n;
    if (isKept && isPaid && reason === "Facility_RentOutstanding") life.noteOnce("close waits for kept rent");
    if (isFrozen && !reason.startsWith("Facility_")) life.noteOnce("close waits for frozen rent");
    life.wake(waitedAt);
    return;
  }
  const [lateAssets, equityAssets] = [await excusedRentAssets(life), await life.equityAssets()];
  await facility.close();
  if (isKept || (await readFrozenAssets()) > 0n) {
    hold(life.nowAt >= waitedAt, `the close did not wait for ${isKept ? "kept" : "frozen"} rent`);
    life.feats.push("close after a year's wait");
  }
  life.closing = { rentAssets: collectedRentAssets(life), lateAssets };
  const dueAssets = await dueFeeAssets(life);
  hold(
    dueAssets === 0n || (await life.equityAssets()) === equityAssets,
    `the close paid the equity, and left ${money(dueAssets)} of fees unpaid`,
  );
}

/** Checks the fees of a life that is over, and returns what the operator got as fees. */
export async function checkFees(life: Life): Promise<bigint> {
  const { facility, stage, closing } = life;
  const { address } = stage.people.operator;
  const recourses = eventsOf(life, "OperatorPaid").filter(([, operator]) => operator === address);
  const otherAssets = life.funded.drawnAssets + sum(recourses.map(([, , assets]) => assets as bigint));
  const paidAssets = (await facility.claimableAssets(address)) - otherAssets;
  const shortAssets = life.feeAssets(closing.rentAssets) - paidAssets - (await dueFeeAssets(life));
  hold(shortAssets < UNIT, `the operator lacks ${money(shortAssets)} of its fee on the rent until the close`);
  hold(shortAssets >= 0n, `the operator got ${money(-shortAssets)} more than its fee`);
  const lostAssets = life.feeAssets(collectedRentAssets(life) - closing.rentAssets - closing.lateAssets);
  hold(lostAssets <= 0n, `an early close cost the operator ${money(lostAssets)} of its fee`);
  return paidAssets;
}

/**
 * The rent that a close need not wait for. Nothing may keep a facility open for more than a year, and senior classes
 * that are still owed need not wait for the leases of lost lots.
 */
async function excusedRentAssets(life: Life): Promise<bigint> {
  const { stage, facility, lots, lettings, bills, nowAt } = life;
  const isOverdue = lots.every(({ leftAt }) => nowAt >= leftAt + PATIENCE_SEC);
  let assets = isOverdue ? sum([...bills].filter(({ isRent }) => isRent).map((bill) => bill.assets)) : 0n;
  if (isOverdue) assets += await stage.leases.collectableAssets(facility, stage.asset);
  const isOwed = await areSeniorsOwed(life);
  for (const { lot, leaseId } of lettings.filter((one) => (life.keptLeaseIds.has(one.leaseId) ? isOverdue : isOwed))) {
    const { payee, settledCount, endCount } = (await stage.leases.lease(leaseId)).status;
    if (payee === placeOf(facility)) assets += lot.rentAssets * (endCount - settledCount);
  }
  return (assets * LATE_PERCENT) / 100n;
}

const dueFeeAssets = async ({ facility }: Life) => sum(Array.from(await facility.fees(), (fee) => fee.dueAssets));

const collectedRentAssets = (life: Life) => sum(eventsOf(life, "Collected").map(([, assets]) => assets as bigint));

/** The arguments of each event of a name that the facility has emitted. */
function eventsOf({ stage, facility }: Life, name: "Collected" | "OperatorPaid"): unknown[][] {
  const event = facility.interface.getEvent(name);
  const [place, { topicHash }] = [placeOf(facility).toLowerCase(), event];
  return stage.clock.logs
    .filter(({ address, topics }) => address === place && topics[0] === topicHash)
    .map(({ data, topics }) => facility.interface.decodeEventLog(event, data, topics));
}
