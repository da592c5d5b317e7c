import type { Action } from "../action/action.tsx";

/** Wraps an action so that it clears its form when it is done. A leftover amount would invite a second payment. */
export function clearing(action: Action, ...fields: { set: (text: string) => void }[]): Action {
  return {
    ...action,
    onDone() {
      action.onDone?.();
      for (const field of fields) field.set("");
    },
  };
}
