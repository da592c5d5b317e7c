import type { DueCall } from "../actions/due/call.ts";
import type { Cause, Wait } from "../protocol/waits.ts";

type MarketVerb = "clear" | "count" | "doubt" | "trust" | "reprice" | "void" | "assign" | "fill" | "close" | "refund";
type Verb = "settle" | "distribute" | "observe" | "appraise" | "claim" | "slash";

/** One thing the keeper did. */
export interface KeeperAction {
  readonly verb: Verb | MarketVerb | DueCall["verb"] | "fix" | "convert" | "declareSilence" | "update";
  readonly subject: string;
}

/** The result of one turn of the keeper: the actions that it did, and those that are due but have to wait. */
export interface KeeperResult {
  readonly actions: readonly KeeperAction[];
  readonly waiting: readonly Wait[];
}

/** Income of a lot, other than rent, that is due and has to wait. */
export interface LotWait {
  readonly lotId: bigint;
  readonly subject: string;
  readonly cause: Cause;
}

/**
 * Handles one subject: a lease, facility, class or borrower. If `onFailure` is set, a contract's refusal is reported
 * there and returned, and the turn goes on with the next subject.
 */
export type Isolate = (subject: string, keep: () => Promise<void>) => Promise<unknown>;

/** Sends the call of an action. After failures in blocks, it is told how often to double its gas limit. */
export type Sending = (doublingCount?: number) => Promise<unknown>;

/** Does one action and notes it. In a dry run it is only noted. An urgent one is sent even if it rests. */
export type Act = (action: KeeperAction, send: Sending, isUrgent?: boolean) => Promise<void>;

/** Thrown by an action that is left to a later turn. It ends the work on its subject, and is no failure. */
export class Postponed extends Error {
  readonly wait: Wait | undefined;

  constructor(wait?: Wait) {
    super();
    this.wait = wait;
  }
}

/** The time and the functions that all parts of one keeper turn share. */
export interface Turn {
  readonly nowAt: bigint;
  readonly isDryRun: boolean;
  /** What was done so far. */
  readonly actions: readonly KeeperAction[];
  readonly act: Act;
  readonly isolate: Isolate;
  /** Notes something that has to wait, and why. */
  readonly defer: (wait: Wait) => void;
}
