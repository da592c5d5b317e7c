import { isError, type Provider } from "ethers";

import type { DueCall } from "../actions/due/call.ts";
import { codeOf } from "../base/failure.ts";
import { max, min } from "../protocol/bigints.ts";
import { send } from "../protocol/contracts.ts";
import { gasLimitOf, isChainNode, mostGasOf, newestBlock, TRANSACTION_GAS } from "../protocol/gasLimit.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { Postponed, type KeeperAction, type Sending } from "./action.ts";

// A call can pass its estimate and fail in its block, and others can cause that on purpose. Each such failure costs gas,
// so the next attempt comes later, and has a higher gas limit.

const FIRST_REST_SEC = 60n;
const REST_FACTOR = 4n;
/** A payment date waits days for a settlement. Other calls rest for an hour at most. */
const SETTLE_REST_SEC = 23n * HOUR_SEC;
/** So many doublings take the smallest gas limit to the cap. */
const DOUBLING_COUNT = 6;
/** A call that was not tried for this long has been sent by somebody else. */
const KEPT_SEC = 45n * DAY_SEC;

/** Anybody can make these calls due again by paying in a small sum, or by a small loan. */
const PROVOKED: readonly KeeperAction["verb"][] = ["collect", "sync", "pay", "claim", "sweep", "payOut"];
/** After so many attempts in a UTC day, such a call is sent only once an hour. */
const DAY_COUNT = 12;

/** Returns a function that counts an attempt, or says that it must wait. */
function openPacing() {
  let today = { index: -1n, sent: new Map<string, { readonly count: number; readonly at: bigint }>() };
  return (subject: string, nowAt: bigint): boolean => {
    if (today.index !== nowAt / DAY_SEC) today = { index: nowAt / DAY_SEC, sent: new Map() };
    const { count, at } = today.sent.get(subject) ?? { count: 0, at: 0n };
    if (count >= DAY_COUNT && nowAt < at + HOUR_SEC) return false;
    today.sent.set(subject, { count: count + 1, at: nowAt });
    return true;
  };
}

/** Returns a function that sends an action, unless that rests after a failure in a block or after many repeats. */
export function openRetries() {
  const mayRepeat = openPacing();
  const failures = new Map<string, { readonly count: number; readonly untilAt: bigint }>();

  return async (action: KeeperAction, sending: Sending, nowAt: bigint): Promise<void> => {
    const subject = `${action.verb} ${action.subject}`;
    const { count, untilAt } = failures.get(subject) ?? { count: 0, untilAt: 0n };
    if (nowAt < untilAt) throw new Postponed({ subject, cause: { kind: "FailedInBlock", untilAt } });
    if (PROVOKED.includes(action.verb) && !mayRepeat(subject, nowAt)) throw new Postponed();
    try {
      await sendAffordably(sending, count);
      failures.delete(subject);
    } catch (error) {
      if (isMinedFailure(error)) {
        for (const [key, old] of failures) if (old.untilAt + KEPT_SEC < nowAt) failures.delete(key);
        const longestSec = action.verb === "settle" ? SETTLE_REST_SEC : HOUR_SEC;
        const restSec = min(FIRST_REST_SEC * REST_FACTOR ** BigInt(count), longestSec);
        failures.set(subject, { count: Math.min(count + 1, DOUBLING_COUNT), untilAt: nowAt + restSec });
      }
      throw error;
    }
  };
}

/** Failures must not push a call's gas limit beyond the keeper's means, because that would stop the call for good. */
async function sendAffordably(sending: Sending, doublingCount: number): Promise<void> {
  try {
    await sending(doublingCount);
  } catch (error) {
    if (doublingCount === 0 || !isUnaffordable(error)) throw error;
    await sendAffordably(sending, doublingCount - 1);
  }
}

export function isMinedFailure(error: unknown): error is Refusal {
  return error instanceof Refusal && error.code === "Transaction_Reverted";
}

/** Whether a call offers more than the fee cap or the keeper's balance. A call with less gas may still be sent. */
export function isUnaffordable(error: unknown): boolean {
  if (isError(error, "INSUFFICIENT_FUNDS") || codeOf(error) === "Send_FeesTooHigh") return true;
  // Nodes say this in many ways, and some have a lower cap of their own.
  const answer = nodeErrorOf(error);
  return answer?.kind === "rejected" && /funds|balance|gas|fee/i.test(answer.reason);
}

/** Sends a call whose cost others can change. `spareGas` is added to its estimate, and the limit is then doubled. */
export function withGrowingGas(
  { runner }: { readonly runner: { readonly provider: Provider | null } | null },
  method: DueCall["method"],
  args: readonly unknown[],
  spareGas = 0n,
): Sending {
  const raised = async (doublingCount: number) => {
    const estimateGas = await method.estimateGas(...args);
    const room = isChainNode(runner?.provider) ? (await newestBlock(runner.provider)).room : undefined;
    const firstGas = gasLimitOf(estimateGas, undefined, room, spareGas);
    // Some chains allow the gas of a whole block, but hardly ever have room for such a transaction.
    const mostGas = max(firstGas, min(TRANSACTION_GAS, mostGasOf(estimateGas, room)));
    return await method(...args, { gasLimit: min(firstGas << BigInt(doublingCount), mostGas) });
  };
  return (doublingCount = 0) => send(doublingCount === 0 && spareGas === 0n ? method(...args) : raised(doublingCount));
}
