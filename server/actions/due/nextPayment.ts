import { isError } from "ethers";

import { answerOr, answerOrRefusal, explainRevert, type Contracts } from "../../protocol/contracts.ts";
import { FACILITY_STATES, PAYING_STATES } from "../../protocol/deal.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { causeOf, type DateCause, type RentCause } from "../../protocol/waits.ts";

/** The next payment date. It can run if there is neither a `cause` nor an `awaited` lot. */
export interface NextPayment {
  readonly paymentIndex: bigint;
  readonly dueAt: bigint;
  readonly cause?: DateCause | RentCause;
  /** The first lot whose rent is still to come, and until when the date waits for it at most. */
  readonly awaited?: { readonly lotId: bigint; readonly untilAt: bigint };
  /** Whether the facility itself waits for rent. Older deployments run a date even if rent is still to come. */
  readonly waitsForRent: boolean;
}

/** The next payment date of a facility; undefined if there will be none. */
export async function nextPaymentOf(
  contracts: Contracts,
  address: string,
  nowAt: bigint,
): Promise<NextPayment | undefined> {
  const facility = contracts.facility(address);
  const [stateIndex, dueAt, paymentIndex, awaitedUntilAt] = await Promise.all([
    facility.state(),
    facility.nextPaymentAt(),
    facility.paymentCount(),
    answerOr(facility.awaitedUntilAt(), undefined),
  ]);
  const state = FACILITY_STATES[Number(stateIndex)]!;
  if (state === "Closed" || state === "Refunding") return undefined;
  const next = { paymentIndex, dueAt, waitsForRent: awaitedUntilAt !== undefined };
  if (!PAYING_STATES.includes(state)) return { ...next, cause: { kind: "NotPaying", state } };
  if (nowAt < dueAt) return { ...next, cause: { kind: "DateToCome", untilAt: dueAt } };
  if ((awaitedUntilAt ?? 0n) === 0n) return next;
  const refusal = await answerOrRefusal(facility.distribute.staticCall());
  if (!(refusal instanceof Refusal)) return next; // the rent came meanwhile
  const { lotId, untilAt } = refusal.facts;
  if (refusal.code !== "Facility_RentAwaited") return { ...next, cause: causeOf(refusal) };
  return { ...next, awaited: { lotId: BigInt(lotId!), untilAt: BigInt(untilAt!) } };
}

const ORDINARY_WAITS = ["Facility_WrongState", "Facility_PaymentNotDue", "Facility_RentAwaited"];

/** Whether the next date is due and waits for no rent, but reverts, as it does while the token refuses the facility. */
export async function isDateStuck(contracts: Contracts, address: string): Promise<boolean> {
  try {
    const attempt = contracts.facility(address).distribute.staticCall();
    return await answerOr(
      attempt.then(() => false),
      true,
    );
  } catch (error) {
    // A token can revert with any data. An error without data is the node's own.
    if (!isError(error, "CALL_EXCEPTION") || error.data === null) throw error;
    return !ORDINARY_WAITS.includes(explainRevert(error)?.code ?? "");
  }
}
