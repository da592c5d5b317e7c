import { FACILITY_STATES, PAYING_STATES } from "../../protocol/deal.ts";
import { declareDefault, payFromEscrow, refund } from "./arrears.ts";
import type { Caller, Review, Watched } from "./call.ts";
import { showMargin, testCountries, testCoverage, testLtv } from "./covenants.ts";
import { endPurchase } from "./heldPrice.ts";
import { collect, sync } from "./money.ts";
import { endFunding, endRaise } from "./raise.ts";
import { close, completePurchases, declareDefaults, declareVacancies, releaseLots, startAuctions } from "./windUp.ts";

const TESTED = ["Performing", "CashTrap"];
const FUNDED = FACILITY_STATES.filter((state) => state !== "Raising");

/**
 * The duties of a facility, in their order, with the states in which they apply (docs/rules/deal.md §5, §6). Callers
 * choose by kind, so a new row needs no change in them:
 *
 * - The keeper runs `money` in every turn, and the other kinds once an hour.
 * - The exit runs `raise` and `money` before a payment date, and `windUp` when it is asked to wind up.
 * - A simulation runs all kinds at least once a month.
 */
const FACILITY_DUTIES = [
  { name: "raise", kind: "raise", states: ["Raising"], run: endRaise },
  { name: "funding", kind: "raise", states: ["Funding"], run: endFunding },
  { name: "collect", kind: "money", states: FUNDED, run: collect },
  { name: "sync", kind: "money", states: FUNDED, run: sync },
  { name: "ltv", kind: "covenant", states: [...TESTED, "EarlyAmortisation"], run: testLtv },
  { name: "countries", kind: "covenant", states: TESTED, run: testCountries },
  { name: "coverage", kind: "covenant", states: TESTED, run: testCoverage },
  { name: "margin", kind: "covenant", states: PAYING_STATES, run: showMargin },
  { name: "defaults", kind: "windUp", states: [...TESTED, "EarlyAmortisation"], run: declareDefaults },
  // After a failed raise nobody gains by a lien, and it would keep the rent from the operator.
  { name: "giveBack", kind: "windUp", states: ["Refunding"], run: releaseLots },
  { name: "purchases", kind: "windUp", states: [...PAYING_STATES, "Refunding"], run: completePurchases },
  { name: "vacancies", kind: "windUp", states: PAYING_STATES, run: declareVacancies },
  { name: "release", kind: "windUp", states: PAYING_STATES, run: releaseLots },
  { name: "auctions", kind: "windUp", states: PAYING_STATES, run: startAuctions },
  { name: "close", kind: "windUp", states: PAYING_STATES, run: close },
] as const;

/** The duties of a lease that owes something, is over or was bought, in their order (docs/rules/leases.md). */
const LEASE_DUTIES = [
  { name: "escrow", run: payFromEscrow },
  { name: "default", run: declareDefault },
  { name: "refund", run: refund },
  { name: "purchase", run: endPurchase },
] as const;

export type FacilityChoice = (duty: (typeof FACILITY_DUTIES)[number]) => boolean;
type LeaseChoice = (duty: (typeof LEASE_DUTIES)[number]) => boolean;

/** Hands the caller the due calls of a facility's chosen duties, one after the other. */
export async function keepFacility(caller: Caller, watched: Watched, isChosen: FacilityChoice): Promise<void> {
  const { address } = watched;
  const facility = caller.contracts.facility(address);
  // The state and the lots are read again only after a call was sent.
  let known: { state?: string; lotIds?: Promise<readonly bigint[]> } = {};
  const lotIds = () => (known.lotIds ??= watched.lotIds());
  const call: Review["call"] = async (verb, args, { about, ...details }) => {
    const subject = about === undefined ? address : `${about} of ${address}`;
    const obstacle = await caller.attempt({ ...details, method: facility.getFunction(verb), args, verb, subject });
    if (obstacle === undefined) known = {};
    return obstacle;
  };
  for (const { states, run } of FACILITY_DUTIES.filter(isChosen)) {
    const state = (known.state ??= FACILITY_STATES[Number(await facility.state())]!);
    if (states.some((one) => one === state)) await run({ ...caller, ...watched, facility, state, lotIds, call });
  }
}

/**
 * Hands the caller the due calls of a lease's chosen duties, one after the other. `creditors` are those for whom the
 * caller declares a default; by default the present payee.
 */
export async function keepLease(
  caller: Caller,
  leaseId: bigint,
  isChosen: LeaseChoice,
  creditors?: readonly string[],
): Promise<void> {
  for (const { run } of LEASE_DUTIES.filter(isChosen)) await run(caller, leaseId, creditors);
}
