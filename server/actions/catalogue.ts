import type { Action } from "./action.ts";
import { MARKET_ACTIONS } from "./markets.ts";

/** Every action. Each is a verb of its group's command, and has a form on the portal's page of actions. */
export const CATALOGUE: readonly Action[] = [
  // invest
  ...MARKET_ACTIONS,

  // compute

  // operator

  // power

  // auditor
];
