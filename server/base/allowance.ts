import { AsyncLocalStorage } from "node:async_hooks";

/** One visitor's part of the budget for requests to the node. */
export interface Allowance {
  /** Throws `RetryLater` if nothing is left. */
  demand(): void;
  /** Counts requests, also beyond what is left. */
  count(requestCount: number): void;
}

/** The allowance of the visitor whose request is being answered. The program's own work has none, and no limit. */
export const allowances = new AsyncLocalStorage<Allowance>();

/** Counts requests that are about to be sent, or throws `RetryLater`. */
export function spend(requestCount: number, allowance = allowances.getStore()): void {
  allowance?.demand();
  allowance?.count(requestCount);
}
