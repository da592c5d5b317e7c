import { setTimeout as sleep } from "node:timers/promises";

import { isPassing, nodeErrorOf } from "../protocol/nodeError.ts";
import { codeOf, messageOf } from "./failure.ts";

/** Codes of sockets, of ethers, and of PostgreSQL's classes for connections, resources and shutdowns. */
const CODES =
  /^(?:ECONN\w+|EPIPE|ETIMEDOUT|E\w+UNREACH|ENOTFOUND|EAI_AGAIN|TIMEOUT|(?:SERVER|NETWORK)_ERROR|(?:08|53|57)\w{3})$/;
/** The client of PostgreSQL gives these errors no code. */
const MESSAGES = /^(?:Connection terminated|Query read timeout|timeout (?:expired|exceeded)|Client has encountered)/;
const PAUSE_MS = { first: 250, longest: 5_000 };

/** Whether the database or the chain was away or failing. A wrong password or another chain is no outage. */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const code = codeOf(error) ?? "";
  if (code === "Chain_Unreachable" || code === "Chain_NodeLate" || isPassing(nodeErrorOf(error)?.kind)) return true;
  return CODES.test(code) || MESSAGES.test(error.message) || isOutage(error.cause);
}

/** Repeats `work` as long as it fails by an outage. `onOutage` runs before each pause. */
export async function outlasting<T>(
  work: () => Promise<T>,
  onOutage: (line: string) => Promise<void> | void,
): Promise<T> {
  for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.longest)) {
    try {
      return await work();
    } catch (error) {
      if (!isOutage(error)) throw error;
      await onOutage(`${messageOf(error)}; trying again in ${pauseMs} ms`);
      await sleep(pauseMs);
    }
  }
}
