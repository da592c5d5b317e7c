import { inTurn } from "../../chain/events.ts";
import { Failure } from "../../base/failure.ts";
import type { Accepting } from "../../protocol/losses.ts";
import { accessOf, proposalId, type Governance, type OfficeCall } from "./authority.ts";
import { roleName } from "./names.ts";
import { rehearse, simulate } from "./review.ts";
import { addSafeguards } from "./safeguards.ts";
import { proposing, together } from "./transactions.ts";

// Divides calls among the holders of their offices, and finds what each holder can do for them now.

/** A call that an office has still to make. */
export interface DueCall extends OfficeCall {
  readonly name: string;
}

export interface Assignment extends DueCall {
  readonly role: string;
  readonly holder: string;
  readonly next: "call" | "propose" | "wait" | "execute";
  /** The earliest time of the call; if it is not proposed yet, as if that were done now. */
  readonly readyAt: number;
}

/** The one transaction by which a holder does all that it can do now. */
export interface Turn extends OfficeCall {
  readonly holder: string;
  readonly gasUnits: bigint;
}

/** The accounts that may hold a role, the preferred one first. */
export type Candidates = (roleId: bigint) => Promise<readonly string[]>;

/** Gives a call to the holder that has proposed it, or else to the first one. `own` comes before all others. */
export async function assign(
  governance: Governance,
  call: DueCall,
  own: string,
  candidates: Candidates,
): Promise<Assignment> {
  const { contracts, nowAt } = governance;
  const { roleId } = await accessOf(governance, own, call);
  const role = roleName(roleId);
  let first: Assignment | undefined;
  for (const holder of new Set([own, ...(await candidates(roleId))])) {
    const { isMember, delaySec } = await accessOf(governance, holder, call);
    if (!isMember) continue;
    const readyAt = Number(await contracts.authority.getSchedule(proposalId(holder, call)));
    if (readyAt !== 0) return { ...call, role, holder, next: readyAt > nowAt ? "wait" : "execute", readyAt };
    first ??= { ...call, role, holder, next: delaySec === 0 ? "call" : "propose", readyAt: nowAt + delaySec };
  }
  if (first !== undefined) return first;
  throw new Failure(
    "Govern_NoHolder",
    `the step ${call.name} needs the role ${role}, and no holder of it was found; see \`rackbond govern offices\`, and correct --seats or have the role granted`,
  );
}

/** The transaction of each holder who need not wait, simulated from its address. */
export async function turnsOf(
  governance: Governance,
  assignments: readonly Assignment[],
  accepting: Accepting = {},
): Promise<Turn[]> {
  const byHolder = Map.groupBy(
    assignments.filter(({ next }) => next !== "wait"),
    ({ holder }) => holder,
  );
  return await inTurn([...byHolder], async ([holder, calls]) => {
    const parts = calls.map((call) => (call.next === "propose" ? proposing(governance, call) : call));
    const transaction = await addSafeguards(governance, holder, together(governance, parts), accepting);
    const gasUnits = await simulate(governance, holder, transaction);
    await rehearse(governance, holder, transaction);
    return { holder, ...transaction, gasUnits };
  });
}
