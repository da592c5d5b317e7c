import type { Action } from "../action/action.tsx";

/** The action, which also empties its form when it is done. An amount that stayed would invite a second payment. */
export function clearing(action: Action, ...fields: { set: (text: string) => void }[]): Action {
  return {
    ...action,
    onDone() {
      action.onDone?.();
      for (const field of fields) field.set("");
    },
  };
}
