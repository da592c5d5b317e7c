import { setTimeout as sleep } from "node:timers/promises";

import { sendOutbound, type Outbound, type OutboundAnswer } from "./outbound.ts";

const LONGEST_WAIT_MS = 3_600_000;
/** A command outwaits the API's limits per minute, but not those per hour or day. */
const SHORT_WAIT_MS = 60_000;
/** A timer can end slightly before the server's window does. */
const MARGIN_MS = 50;

/** The wait that a Retry-After header asks for, in milliseconds. The header has seconds or a date. An hour at most. */
export function retryAfterOf({ headers }: OutboundAnswer): number | undefined {
  const text = headers["retry-after"] ?? "";
  // Date.parse would also take a text such as "-1" for a date.
  const dateMs = /^[a-z]{3}/i.test(text) ? Date.parse(text) : NaN;
  const waitMs = /^[0-9]+$/.test(text) ? Number(text) * 1000 : dateMs - Date.now();
  return Number.isNaN(waitMs) ? undefined : Math.min(Math.max(waitMs, 0), LONGEST_WAIT_MS);
}

/** Says on standard error that a server is busy, and waits. */
export async function waitForServer({ host }: URL, waitMs: number): Promise<void> {
  process.stderr.write(
    `rackbond: ${host} cannot take the request now; waiting ${Math.ceil(waitMs / 1000)} s to try again\n`,
  );
  await sleep(waitMs + MARGIN_MS);
}

/**
 * Sends a command's request, and once more if the server asks for a short wait. A caller that goes on after failures
 * passes `stillBusy`, which collects the servers for which waiting did not help: they get no wait until they recover.
 */
export async function askPatiently(
  url: URL,
  outbound: Outbound,
  stillBusy = new Set<string>(),
): Promise<OutboundAnswer> {
  let answer = await sendOutbound(url, outbound);
  const waitMs = retryAfterOf(answer) ?? Infinity;
  if (isRepeatable(answer, outbound) && waitMs <= SHORT_WAIT_MS && !stillBusy.has(url.origin)) {
    await waitForServer(url, waitMs);
    stillBusy.add(url.origin);
    answer = await sendOutbound(url, outbound);
  }
  if (!isRepeatable(answer, outbound)) stillBusy.delete(url.origin);
  return answer;
}

/** A POST that lost its database may have taken effect. An overloaded server refuses it before doing anything. */
function isRepeatable(answer: OutboundAnswer, { method }: Outbound): boolean {
  const { status, body } = answer;
  if (isRefusedAsBehind(answer)) return false; // whoever names a block waits for it
  return status === 429 || (status === 503 && (method !== "POST" || body.includes('"Server_Busy"')));
}

/** Whether a server has done nothing, because it lacks the block that the request names. */
export function isRefusedAsBehind({ status, body }: OutboundAnswer): boolean {
  return status === 503 && body.includes('"Server_Behind"');
}
