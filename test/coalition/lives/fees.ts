import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { placeOf } from "../chain/contracts.ts";
import { refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { sum } from "../worth.ts";
import { areSeniorsOwed } from "./covenants.ts";
import type { Life } from "./life.ts";

// The operator gets its fee on all rent, whoever closes the facility and when. A closed facility takes no fee, so the
// game limits the rent that may come after the close.

/** A close waits this long after the last lot has left for invoices that are open. */
const PATIENCE_SEC = 365 * DAY;
/** An invoice with the most late fees that a life can add to it, in percent. */
const LATE_PERCENT = 135n;

/** A stranger closes the facility if it can. */
export async function tryClose(life: Life): Promise<void> {
  const facility = life.facility.connect(life.stage.people.buyer);
  if ((await facility.close.staticCall().catch(refused)) === undefined) return;
  const [lateAssets, equityAssets] = [await excusedRentAssets(life), await life.equityAssets()];
  await facility.close();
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
 * The rent that a close need not wait for. No debtor may keep a facility open for more than a year, and senior classes
 * that are still owed need not wait for the leases of lost lots.
 */
async function excusedRentAssets(life: Life): Promise<bigint> {
  const { stage, facility, lots, lettings, bills, nowAt } = life;
  const isOverdue = lots.every(({ leftAt }) => nowAt >= leftAt + PATIENCE_SEC);
  let assets = isOverdue ? sum([...bills].filter(({ isRent }) => isRent).map((bill) => bill.assets)) : 0n;
  for (const { lot, leaseId } of (await areSeniorsOwed(life)) ? lettings : []) {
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
