import type { Call } from "../../server/actions/action.ts";
import type { ActionStep } from "../saved/deferred.ts";

/** Steps in a row for which the wallet is asked once, or not at all. */
export interface Prompt {
  readonly from: number;
  /** The place after its last step. */
  readonly until: number;
  readonly asks: "transaction" | "batch" | "signature" | "nothing";
}

/** MetaMask takes no more. */
const MAX_BATCH_CALLS = 10;
/** Calls with more data, such as hundreds of hosts, could together need more gas than a transaction has. */
const MAX_BATCH_BYTES = 8_192;

/** The call that a step adds to a batch. */
export function batchedCall(step: ActionStep): Call | undefined {
  return "data" in step ? step : step.inBatch;
}

/** The prompt that begins with a step. */
export function promptAt(steps: readonly ActionStep[], from: number, canBatch: boolean): Prompt {
  const first = steps[from]!;
  if (!("data" in first)) return { from, until: from + 1, asks: first.asks ?? "transaction" };
  let [count, byteCount] = [0, 0];
  for (const step of canBatch ? steps.slice(from, from + MAX_BATCH_CALLS) : []) {
    byteCount += (batchedCall(step)?.data.length ?? Infinity) / 2;
    if (byteCount > MAX_BATCH_BYTES) break;
    count++;
  }
  return count > 1 ? { from, until: from + count, asks: "batch" } : { from, until: from + 1, asks: "transaction" };
}

/** The times that the wallet is asked, from a step on. */
export function promptsOf(steps: readonly ActionStep[], canBatch: boolean, from = 0): Prompt[] {
  const prompts: Prompt[] = [];
  for (let place = from; place < steps.length; place = prompts.at(-1)!.until)
    prompts.push(promptAt(steps, place, canBatch));
  return prompts.filter(({ asks }) => asks !== "nothing");
}
