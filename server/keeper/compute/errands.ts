import { trial } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { causeOf, type Cause } from "../../protocol/waits.ts";
import type { KeeperAction, Turn } from "../action.ts";

// Limits the work that anybody can cause: orders, allocations and refunds cost a stranger little, and the keeper pays the
// gas. Whoever gains from an errand can also send it.

/** One transaction that the keeper sends for somebody else's benefit. */
export interface Errand {
  readonly subject: string;
  /** The money that it moves or concerns. */
  readonly assets: bigint;
  /** The only account that it pays, if there is one. */
  readonly payee?: string;
  /**
   * Whether it is still worth trying. This is asked just before sending, because earlier errands may have changed it.
   */
  readonly isDue?: () => Promise<boolean>;
  readonly ask: () => Promise<unknown>;
  /** Why it should wait although the contract allows it. */
  readonly obstacle?: () => Promise<Cause | undefined>;
  readonly send: () => Promise<unknown>;
}

/** Runs the errands of one verb, the most valuable first, as far as the limits go. */
export type RunErrands = (verb: KeeperAction["verb"], errands: readonly Errand[], turn: Turn) => Promise<void>;

/** The default number of errands of each verb in a UTC day. */
export const DAY_ERRAND_COUNT = 500;
/** The most errands of a verb that are tried in one turn, and the most waits that are reported. */
const TURN_COUNT = 50;
const TOLD_COUNT = 10;
/** A refused errand is not tried again for this long, so that the others get their turn. */
const REST_SEC = 600n;
/** Refusals which mean that somebody else has already done it. */
const DONE = [
  "Compute_OrderNotOpen",
  "Compute_AllocationNotOpen",
  "Compute_NothingHeld",
  "Compute_AuctionClosed",
  "Compute_PremiumNotHeld",
];

interface Rest {
  readonly untilAt: bigint;
  readonly cause?: Cause;
}

export function openErrands(dayCount: number): RunErrands {
  const rests = new Map<string, Rest>();
  let today = { index: -1n, counts: new Map<string, number>() };

  return async (verb, errands, { nowAt, act, isolate, defer }) => {
    if (today.index !== nowAt / DAY_SEC) today = { index: nowAt / DAY_SEC, counts: new Map() };
    for (const [key, { untilAt }] of rests) if (untilAt <= nowAt) rests.delete(key);
    const keyOf = ({ subject }: Errand) => `${verb} ${subject}`;
    let triedCount = 0;
    for (const errand of errands.toSorted((one, other) => Number(other.assets - one.assets))) {
      if (triedCount === TURN_COUNT) break;
      if (rests.has(keyOf(errand)) || (await errand.isDue?.()) === false) continue;
      const { subject } = errand;
      const sentCount = today.counts.get(verb) ?? 0;
      if (sentCount >= dayCount) {
        defer({
          subject: `${verb} ${subject}`,
          cause: { kind: "ErrandsUsedUp", untilAt: (today.index + 1n) * DAY_SEC },
        });
        break;
      }
      triedCount++;
      const failure = await isolate(subject, async () => {
        const refusal = await trial(errand.ask());
        if (refusal instanceof Refusal) return void rests.set(keyOf(errand), restAfter(refusal, nowAt));
        const cause = await errand.obstacle?.();
        if (cause !== undefined) return void rests.set(keyOf(errand), { untilAt: nowAt + REST_SEC, cause });
        today.counts.set(verb, sentCount + 1); // a transaction that fails costs gas too
        await act({ verb, subject }, errand.send);
      });
      if (failure !== undefined) rests.set(keyOf(errand), { untilAt: nowAt + REST_SEC });
    }
    const waits = errands.flatMap((errand) => {
      const cause = rests.get(keyOf(errand))?.cause;
      return cause === undefined ? [] : [{ subject: keyOf(errand), cause }];
    });
    for (const wait of waits.slice(0, TOLD_COUNT)) defer(wait);
  };
}

function restAfter(refusal: Refusal, nowAt: bigint): Rest {
  if (DONE.includes(refusal.code)) return { untilAt: nowAt + REST_SEC };
  if (refusal.code !== "Compute_TooEarly") return { untilAt: nowAt + REST_SEC, cause: causeOf(refusal) };
  const untilAt = BigInt(refusal.facts["earliestAt"]!);
  return { untilAt, cause: { kind: "TooEarly", untilAt } };
}
