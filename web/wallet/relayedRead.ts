import { portalParts } from "../../server/protocol/portalParts.ts";
import type { LogSearch } from "../../server/schemas/chainReads.ts";
import type { RelayAnswer } from "../../server/schemas/demo.ts";

/** Sends one request to POST /v1/chain/reads. It throws an `ApiProblem` if that is refused. */
export type Relay = (body: object) => Promise<RelayAnswer>;

interface Refused {
  readonly code?: string;
  readonly retrySec?: number;
}

/** A large preview can reach the server's limit for a minute. */
const PATIENCE_SEC = 60;
const PASSING = ["Chain_BudgetSpent", "Request_TooMany", "Server_Busy"];

/** Reads the chain through the API and within its limits: it waits when told to, and makes a large search in parts. */
export async function relayedRead(relay: Relay, method: string, params: unknown): Promise<unknown> {
  return await (method === "eth_getLogs" ? search(relay, ...(params as [LogSearch])) : read(relay, { method, params }));
}

async function search(relay: Relay, filter: LogSearch): Promise<unknown[]> {
  const ask = (part: LogSearch) => read(relay, { method: "eth_getLogs", params: [part] }) as Promise<unknown[]>;
  let logs: unknown[] = [];
  for await (const part of portalParts(ask, filter)) logs = logs.concat(part.logs);
  return logs;
}

async function read(relay: Relay, body: object): Promise<unknown> {
  const { result, error } = await patiently(() => relay(body));
  if (error !== undefined) throw Object.assign(new Error(error.message), error);
  return result;
}

/** Repeats a request that the API turns away for the moment. One such refusal would end a whole preview. */
export async function patiently<T>(request: () => Promise<T>): Promise<T> {
  for (let waitedSec = 0; ;) {
    try {
      return await request();
    } catch (error) {
      const { code = "", retrySec = 1 } = error as Refused;
      // The pauses grow, because many reads of one preview wait for the same budget.
      const pauseSec = Math.max(retrySec, waitedSec);
      if (!PASSING.includes(code) || pauseSec > PATIENCE_SEC) throw error;
      waitedSec += pauseSec;
      await new Promise((resolve) => setTimeout(resolve, 1000 * pauseSec));
    }
  }
}
