import { isApproval } from "../../server/actions/stablecoin/wallet.ts";
import type { ActionStep, DeferredStep, Label } from "./deferred.ts";

// The actions that a named account has saved for its signers. Only this browser stores them, each under its own key, so
// that two tabs do not overwrite each other's.

export interface SavedAction {
  readonly key: string;
  readonly title: Label;
  /** The figures of the preview. */
  readonly summary: readonly Label[];
  /** See `purposesOf`. */
  readonly purposes: readonly string[];
  readonly savedAt: number;
  /** The newest block at that time. An execution can only be in a later one. */
  readonly savedBlock: number;
  /** The present step's calls were not executed up to this block, so the next search begins after it. */
  readonly searchedBlock?: number;
  /** When a message to sign in is no longer accepted. */
  readonly expiresAt?: number;
  /** A connected wallet or the server may have it already, so nobody needs a file. */
  readonly isQueued?: boolean;
  /** The least nonce that the wallet can have given it. */
  readonly nonce?: number;
  readonly steps: readonly DeferredStep[];
  readonly doneCount: number;
  /** The transactions that executed its calls, or in which they failed. */
  readonly hashes: readonly string[];
  readonly hasFailed: boolean;
}

export type NewAction = Omit<SavedAction, "key" | "savedAt" | "doneCount" | "hashes" | "hasFailed">;
export type SavedActions = ReturnType<typeof savedActionsIn>;

interface BrowserStorage {
  readonly length: number;
  key(place: number): string | null;
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** The saved actions of one account in one deployment. */
export function savedActionsIn(storage: BrowserStorage, deploymentId: string, account: string, onChange?: () => void) {
  const prefix = `rackbond.saved ${deploymentId} ${account.toLowerCase()} `;
  const keep = (action: SavedAction): SavedAction => {
    storage.setItem(action.key, JSON.stringify(action));
    onChange?.();
    return action;
  };
  return {
    keep,
    /** The newest first. */
    all: (): SavedAction[] =>
      Array.from({ length: storage.length }, (_, place) => storage.key(place)!)
        .filter((key) => key.startsWith(prefix))
        .sort()
        .reverse()
        .map((key) => JSON.parse(storage.getItem(key)!) as SavedAction),
    add(action: NewAction): SavedAction {
      const nowMs = Date.now();
      const key = `${prefix}${nowMs} ${crypto.getRandomValues(new Uint32Array(1)).join()}`;
      return keep({ ...action, key, savedAt: Math.floor(nowMs / 1000), doneCount: 0, hashes: [], hasFailed: false });
    },
    remove({ key }: SavedAction): void {
      storage.removeItem(key);
      onChange?.();
    },
  };
}

export function isOpen({ steps, doneCount, hasFailed }: SavedAction): boolean {
  return !hasFailed && doneCount < steps.length;
}

export function englishOf(label: Label): string {
  return typeof label === "string" ? label : label.en;
}

/**
 * The functions that an action calls, and the names of its other steps. Arguments are left out, because the same
 * payment has another amount a day later.
 */
export function purposesOf(steps: readonly ActionStep[]): string[] {
  return steps.flatMap((step) => {
    if (!("data" in step)) return [englishOf(step.label)];
    return isApproval(step) ? [] : [`${step.to} ${step.data.slice(0, 10)}`.toLowerCase()];
  });
}

/** The saved actions that can still take effect, and that a new one with these purposes may repeat. */
export function repeatedBy(purposes: readonly string[], saved: readonly SavedAction[]): SavedAction[] {
  return saved
    .filter((one) => isOpen(one) && (one.isQueued === true || one.steps[one.doneCount]!.kind !== "left"))
    .filter((one) => one.purposes.some((purpose) => purposes.includes(purpose)));
}
