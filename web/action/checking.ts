import { SIGNING_DELAY_SEC } from "../../server/actions/action.ts";
import { DRIFT_SEC, findChanges, type Change, type Moment, type Shown } from "../../server/actions/changes.ts";
import type { Label } from "../saved/deferred.ts";
import { englishOf } from "../saved/savedActions.ts";
import { readLastAction } from "./lastAction.ts";
import type { Prepared } from "./preparing.ts";

// Compares the preview that the visitor has confirmed with a new one.

/** Why the steps that are left were not sent. */
export interface Changed {
  readonly changes: readonly Change[];
  /** The account has done something else since the preview, which may have been the same. */
  readonly hasActed: boolean;
  /** Earlier steps were sent. */
  readonly isBegun: boolean;
}

const toShown = (label: Label): Shown => (typeof label === "string" ? { en: label, ja: label } : label);

/** The labels of the steps that are no approvals, from one place up to another. */
function listSteps({ plan, grants }: Prepared, from = 0, until = Infinity): Label[] {
  return plan.steps.flatMap(({ label }, place) => (place < from || place >= until || grants[place] ? [] : label));
}

/** Whether more than approvals is done. A new plan then begins from another state, or is refused. */
export function isPartlyDone(of: Prepared): boolean {
  return listSteps(of, 0, of.run.doneCount).length > 0;
}

/** Signers take days for each step. The amounts have a margin for that, and a new plan would begin with a new approval. */
function findDriftSec({ isSlow, run }: Prepared): number {
  return isSlow && run.doneCount > 0 ? Number(SIGNING_DELAY_SEC) : DRIFT_SEC;
}

/** Whether a preview is young enough for its figures to have only followed the clock. */
export function isRecent(of: Prepared, { at }: Moment): boolean {
  return at - of.moment.at <= findDriftSec(of);
}

/** What differs now. `now` is undefined if the new plan was refused. `acceptsFigures` lets a recent one differ in numbers. */
export function compareWith(of: Prepared, now: Prepared | undefined, nonce: number, acceptsFigures: boolean): Changed {
  const { usedCount = 0, mark, doneCount } = of.run;
  const hasActed = nonce > of.moment.nonce + usedCount || readLastAction(of.chain) !== mark;
  return { changes: now === undefined ? [] : findChanged(of, now, acceptsFigures), hasActed, isBegun: doneCount > 0 };
}

function findChanged(of: Prepared, now: Prepared, acceptsFigures: boolean): Change[] {
  const passedSec = now.moment.at - of.moment.at;
  const isFresh = isRecent(of, now.moment);
  const compare = (was: readonly Label[], is: readonly Label[]) =>
    findChanges(was.map(toShown), is.map(toShown), acceptsFigures && isFresh ? undefined : passedSec, findDriftSec(of));
  if (!isPartlyDone(of) || !isFresh) return compare(of.plan.shown ?? listSteps(of), now.plan.shown ?? listSteps(now));
  // The figures of what is left are not those of the whole, and its warnings may be fewer.
  const done = listSteps(of, 0, of.run.doneCount).map(englishOf);
  const left = listSteps(now).filter((label) => !done.includes(englishOf(label)));
  const listWarnings = ({ plan: { warnings = [], stops = [] } }: Prepared) => [...warnings, ...stops];
  return [
    ...compare(listSteps(of, of.run.doneCount), left),
    ...compare(listWarnings(of), listWarnings(now)).filter(({ is }) => is !== undefined),
  ];
}
