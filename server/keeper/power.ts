import { min } from "../protocol/bigints.ts";
import { send, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import { causeOf, type Cause } from "../protocol/waits.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";
import { prepareTogether, type MeteredCall } from "./metersTogether.ts";

// Settles the commitments of lots to power events (docs/rules/power.md). Only an attested lot can be committed, once
// for each hour, so strangers cannot multiply this work. Programmes and events, which anyone can make, are never
// listed.

type Power = NonNullable<Contracts["power"]>;

/** A commitment that need not be checked again until a given time. */
interface Rest {
  readonly untilAt: bigint;
  readonly cause?: Cause;
  /** It was settled, lapsed or dust when it was last looked at. */
  readonly isDone?: boolean;
  /** It has not been looked at yet. */
  readonly isNew?: boolean;
}

const MINING = 2n;
/** The baseline of a curtailment reaches this long past the event. */
const AFTER_SEC = 3n * HOUR_SEC;
const LAPSE_SEC = 60n * DAY_SEC;
/** An event ends within this time after a lot was committed to it. */
const AHEAD_SEC = 32n * DAY_SEC;
const WH_PER_MWH = 1_000_000n;
const REST_SEC = 600n;
/** The commitments that are read together. */
const PAGE_COUNT = 50n;

/** Returns the keeper's turn for the power programmes. `dustAssets` gives the least sum for which it pays gas. */
export function powerKeeper({ power }: Contracts, recorder: Recorder, dustAssets: () => Promise<bigint>) {
  if (power === undefined) return () => Promise.resolve();
  const open = new Map<bigint, Rest>();
  let knownCount = 0n;

  /** Notes new commitments. On the first run it goes back only as far as commitments can still be open. */
  const noteNew = async (nowAt: bigint) => {
    const count = await power.commitmentCount();
    for (const id of open.keys()) if (id > count) open.delete(id); // after a re-org
    const fresh = [];
    for (let topId = count, isOpen = true; isOpen && topId > knownCount; topId -= PAGE_COUNT) {
      const length = Number(min(PAGE_COUNT, topId - knownCount));
      const ids = Array.from({ length }, (_, place) => topId - BigInt(place));
      for (const [place, { fromAt }] of (await Promise.all(ids.map((id) => termsOf(power, id)))).entries()) {
        isOpen &&= fromAt + AHEAD_SEC + LAPSE_SEC >= nowAt;
        if (isOpen) fresh.push(ids[place]!);
      }
    }
    for (const id of fresh.toReversed()) open.set(id, { untilAt: 0n, isNew: true });
    knownCount = count;
  };

  /** A commitment's settlement. Undefined if it is settled, has lapsed, or is dust for which no other one waits. */
  const findCall = async (id: bigint, nowAt: bigint, isAwaited = false): Promise<MeteredCall | undefined> => {
    const { isSettled, offeredWh, assetsPerMWh, untilAt, programmeId } = await termsOf(power, id);
    const isDust = !isAwaited && (offeredWh * assetsPerMWh) / WH_PER_MWH < (await dustAssets());
    if (isSettled || isDust || nowAt >= untilAt + LAPSE_SEC) return undefined;
    const lastAt = untilAt + ((await power.programmeOf(programmeId)).terms.kind === MINING ? 0n : AFTER_SEC);
    return { ask: () => power.settle.staticCall(id), lastAt };
  };

  const settle = async (id: bigint, turn: Turn, isAwaited = false): Promise<Rest> => {
    const { nowAt, act } = turn;
    const done = { untilAt: nowAt + HOUR_SEC, isDone: true };
    const call = await findCall(id, nowAt, isAwaited);
    if (call === undefined) return done;
    if (nowAt < call.lastAt) return { untilAt: call.lastAt };
    const obstacle = await recorder.prepare(call.ask, call.lastAt, turn);
    if (obstacle instanceof Refusal && obstacle.code === "Power_SettleFirst") {
      const earlier = await settle(BigInt(obstacle.facts["commitmentId"]!), turn, true);
      return earlier.isDone === true ? { untilAt: 0n } : earlier;
    }
    if (obstacle instanceof Refusal) return { untilAt: nowAt + REST_SEC, cause: causeOf(obstacle) };
    if (obstacle !== undefined) return { untilAt: "untilAt" in obstacle ? obstacle.untilAt : 0n, cause: obstacle };
    await act({ verb: "settle", subject: subjectOf(id) }, () => send(power.settle(id)));
    return turn.isDryRun ? { untilAt: 0n } : done;
  };

  return async (turn: Turn): Promise<void> => {
    const { nowAt } = turn;
    await noteNew(nowAt);
    const dueIds = [...open].flatMap(([id, { untilAt }]) => (nowAt >= untilAt ? [id] : []));
    if (dueIds.length > 1) {
      // If this fails, settling the commitment reports the error.
      const calls = await Promise.all(dueIds.map((id) => findCall(id, nowAt).catch(() => undefined)));
      const ended = calls.filter((call) => call !== undefined).filter(({ lastAt }) => nowAt >= lastAt);
      await prepareTogether(recorder, ended, turn);
    }
    for (const [id, before] of open) {
      const subject = subjectOf(id);
      if (turn.nowAt >= before.untilAt) {
        open.set(id, { untilAt: turn.nowAt + REST_SEC }); // stays if the attempt fails
        await turn.isolate(subject, async () => {
          const rest = await settle(id, turn);
          // A re-org may give a new commitment's id to another one, so the first look is repeated within an hour.
          open.set(id, before.isNew === true ? { ...rest, untilAt: min(rest.untilAt, turn.nowAt + HOUR_SEC) } : rest);
        });
        // A commitment is dropped only after it was seen done twice, because a re-org may undo a settlement.
        if (before.isDone === true && open.get(id)!.isDone === true) open.delete(id);
      }
      const cause = open.get(id)?.cause;
      if (cause !== undefined) turn.defer({ subject, cause });
    }
  };
}

function subjectOf(commitmentId: bigint): string {
  return `power commitment ${commitmentId}`;
}

async function termsOf(power: Power, commitmentId: bigint) {
  const { eventId, offeredWh, isSettled } = await power.commitmentOf(commitmentId);
  const { programmeId, fromAt, untilAt, assetsPerMWh } = (await power.eventOf(eventId)).terms;
  return { offeredWh, isSettled, programmeId, fromAt, untilAt, assetsPerMWh };
}
