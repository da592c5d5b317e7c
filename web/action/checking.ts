import { findChanges, type Change } from "../../server/actions/changes.ts";
import type { Text } from "../../server/actions/figures.ts";
import type { Label } from "../saved/deferred.ts";
import { englishOf } from "../saved/savedActions.ts";
import { readLastAction } from "./lastAction.ts";
import type { Prepared } from "./preparing.ts";

// Compares the preview that the visitor has confirmed with a new one.

/** Why a confirmation sent nothing. */
export interface Changed {
  readonly changes: readonly Change[];
  /** The account has done something else since the preview, which may have been the same. */
  readonly hasActed: boolean;
}

/** A transaction that upgrades its account uses two nonces (EIP-7702). */
const UPGRADING = 4;

const toText = (label: Label): Text => (typeof label === "string" ? { en: label, ja: label } : label);

/** The labels of the steps that are no approvals, from one place up to another. */
function listSteps({ plan, grants }: Prepared, from = 0, until = Infinity): Label[] {
  return plan.steps.flatMap(({ label }, place) => (place < from || place >= until || grants[place] ? [] : label));
}

/** Whether more than approvals is done. A new plan then begins from another state, or is refused. */
export function isPartlyDone(of: Prepared): boolean {
  return listSteps(of, 0, of.run.doneCount).length > 0;
}

/**
 * Undefined if the steps that are left may be sent. `now` is undefined if the new plan was refused.
 * With `acceptsFigures`, only other steps and new losses count.
 */
export function compareWith(
  of: Prepared,
  now: Prepared | undefined,
  nonce: number,
  acceptsFigures: boolean,
): Changed | undefined {
  const ownCount = of.run.receipts.reduce((count, { type }) => count + (type === UPGRADING ? 2 : 1), 0);
  const hasActed = nonce > of.moment.nonce + ownCount || readLastAction(of.chain) !== of.run.mark;
  const changes = now === undefined ? [] : findChanged(of, now, acceptsFigures);
  return hasActed || changes.length > 0 ? { changes, hasActed } : undefined;
}

function findChanged(of: Prepared, now: Prepared, acceptsFigures: boolean): Change[] {
  const compare = (was: readonly Label[], is: readonly Label[]) =>
    findChanges(was.map(toText), is.map(toText), now.moment.at - of.moment.at);
  if (isPartlyDone(of)) {
    const done = listSteps(of, 0, of.run.doneCount).map(englishOf);
    const left = listSteps(now).filter((label) => !done.includes(englishOf(label)));
    return compare(listSteps(of, of.run.doneCount), left);
  }
  const shape = (one: Prepared) => `${listSteps(one).length} ${one.plan.stops?.length ?? 0}`;
  if (acceptsFigures && shape(of) === shape(now)) return [];
  return compare(of.plan.shown ?? listSteps(of), now.plan.shown ?? listSteps(now));
}
