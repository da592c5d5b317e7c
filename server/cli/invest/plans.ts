import type { Call } from "../sender.ts";

/** The calls of a verb of `rackbond power`, and their effect. */
export interface Plan {
  readonly calls: readonly Call[];
  readonly preview: Readonly<Record<string, unknown>>;
}
