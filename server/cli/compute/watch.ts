import { setTimeout as sleep } from "node:timers/promises";

import type { Input } from "../../actions/action.ts";
import { handOverOf } from "../../actions/compute/book.ts";
import { ALLOCATION } from "../../actions/compute/fields.ts";
import { measuredHoursOf, provableGpuSec, provePlan } from "../../actions/compute/proving.ts";
import { STOP } from "../../actions/compute/renting.ts";
import { optional } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { codeOf, Failure, messageOf } from "../../base/failure.ts";
import { atMost } from "../../chain/atMost.ts";
import { followBook, type BookAt } from "../../chain/computeBook.ts";
import { accessOf, type Placed } from "../../protocol/compute/allocations.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { reach, stemOf } from "./connection.ts";
import { folderOf, identityIn, openIdentities, type KeyOptions } from "./identities.ts";
import { complaintOf, isAuctioned, noteLogin, readLogins, withFailure, writeLogins } from "./logins.ts";

// `compute watch`: stands in for a buyer. It holds a connection to each host, proves missing hours, and leaves a seller
// who does not let it in. It ends when no hour is left to run or to prove.

export const WATCH_FIELDS = {
  allocation: optional({
    ...ALLOCATION,
    about: "only this allocation and its extensions; default: all of the account's",
  }),
  every: {
    ...countField({ en: "Every", ja: "間隔" }, "seconds between two checks", 1, 120, "seconds"),
    byDefault: "30",
  },
};

/** A proof of less costs more gas than it refunds. */
const LEAST_GPU_SEC = 300n;
/** If a timer stands still for so long, this machine was asleep. That time is not held against the seller. */
const MAX_GAP_MS = 60_000;
const ALLOCATIONS_AT_ONCE = 8;

/** Returns a function that says whether this machine has slept since its last call. A slow seller cannot feign that. */
function noticeSleep(): () => boolean {
  let [tickMs, hasSlept] = [Date.now(), false];
  const tick = () => {
    hasSlept ||= Date.now() - tickMs > MAX_GAP_MS;
    tickMs = Date.now();
  };
  setInterval(tick, MAX_GAP_MS / 6).unref();
  return () => {
    tick();
    const answer = hasSlept;
    hasSlept = false;
    return answer;
  };
}

export async function watch(
  context: VerbContext,
  input: Input<typeof WATCH_FIELDS>,
  options: KeyOptions,
): Promise<VerbResult> {
  const { provider, deployment, account, isDryRun } = context;
  await handOverOf(context);
  const [folder, identityOf] = [folderOf(options), await openIdentities(options)];
  const read = followBook(provider, deployment, 1);
  /** The time of each allocation's last check. A check that fails counts from then. */
  const checkedAt = new Map<bigint, bigint>();
  const hasSlept = noticeSleep();
  const said = new Map<string, string>();
  const chosen = new Set(input.allocation === undefined ? [] : [input.allocation]);
  const done = new Set<bigint>();
  const complaints: bigint[] = [];
  let provenGpuSec = 0n;

  /** Says what has changed about one topic of an allocation. */
  const say = (topic: string, allocationId: bigint, text: string) => {
    if (said.get(`${topic} ${allocationId}`) === text) return;
    said.set(`${topic} ${allocationId}`, text);
    process.stderr.write(plainLines([`allocation ${allocationId}: ${text}`]));
  };

  const watchedIn = ({ book }: BookAt): Placed[] => {
    const own = [...book.series.values()]
      .flatMap((series) =>
        [...series.allocations.values(), ...series.stopped.values()].map((allocation) => ({ series, allocation })),
      )
      .filter(({ allocation }) => allocation.user === account)
      .sort((a, b) => Number(a.allocation.allocationId - b.allocation.allocationId));
    for (const { allocation } of own)
      if (chosen.has(allocation.allocationId) && allocation.nextId !== undefined) chosen.add(allocation.nextId);
    return own.filter(
      ({ allocation: { allocationId } }) => !done.has(allocationId) && (chosen.size === 0 || chosen.has(allocationId)),
    );
  };

  /** Tries the logins of an allocation whose hours run. Returns the number of GPUs that cannot be reached. */
  const tryLogins = async (placed: Placed, identityFile: string): Promise<bigint> => {
    const { allocationId, gpuCount } = placed.allocation;
    const stem = stemOf(folder, deployment, allocationId);
    const hosts = await reach(placed, { stem, identityFile, isHeld: true }).catch((error: unknown) => {
      if (codeOf(error) !== "Compute_BastionMalformed") throw error;
      return messageOf(error);
    });
    const faults = typeof hosts === "string" ? [hosts] : hosts.flatMap(({ fault }) => fault ?? []);
    const isNamed = hosts.length > 0;
    say(
      "login",
      allocationId,
      isNamed && faults.length === 0 ? "logged in" : `no login: ${faults[0] ?? "no host is named"}`,
    );
    if (typeof hosts === "string" || !isNamed) return gpuCount;
    if (faults.length === 0) noteLogin(stem);
    return (gpuCount * BigInt(faults.length)) / BigInt(hosts.length);
  };

  /** Records the logins of an allocation. Returns whether they fail. */
  const check = async (placed: Placed, nowAt: bigint): Promise<boolean> => {
    const { allocationId, accessKey, stop } = placed.allocation;
    const { fromAt, untilAt } = accessOf(placed);
    const beforeAt = checkedAt.get(allocationId);
    checkedAt.delete(allocationId);
    if (placed.series.hosting === undefined || stop !== undefined || nowAt < fromAt || nowAt >= untilAt) return false;
    const identityFile = identityOf(accessKey);
    if (identityFile === undefined) {
      say("login", allocationId, "its key is not here, so its logins are not watched; name it with --identity");
      return false;
    }
    const gpuCount = await tryLogins(placed, identityFile);
    const ownFault = gpuCount === 0n ? undefined : await identityIn(identityFile).then(() => undefined, messageOf);
    if (ownFault !== undefined) {
      say("key", allocationId, `ALERT: its logins are not watched, because ${ownFault}`);
      return false;
    }
    checkedAt.set(allocationId, nowAt);
    if (gpuCount === 0n) return false;
    const stem = stemOf(folder, deployment, allocationId);
    if (beforeAt !== undefined) writeLogins(stem, withFailure(readLogins(stem), beforeAt, nowAt, gpuCount));
    return true;
  };

  /** Proves what is missing. Returns whether it sent a proof. */
  const prove = async (placed: Placed, nowAt: bigint): Promise<boolean> => {
    const { allocationId, stop } = placed.allocation;
    const { fromAt, untilAt } = accessOf(placed);
    const endAt = stop === undefined || untilAt < stop.fromAt ? untilAt : stop.fromAt;
    if (endAt <= fromAt || placed.series.settledUntilAt >= endAt) done.add(allocationId);
    if (done.has(allocationId) || nowAt < fromAt + HOUR_SEC) return false;
    const hours = await measuredHoursOf(context, allocationId);
    const plan = await provePlan(
      context,
      allocationId,
      hours.filter((hour) => provableGpuSec(hour) >= LEAST_GPU_SEC),
    );
    if (plan.steps.length > 0 && !isDryRun) {
      const proven = ((await context.carryOut(plan)).json as { provenGpuSec: bigint }).provenGpuSec;
      provenGpuSec += proven;
      process.stderr.write(`allocation ${allocationId}: proved ${proven} missing GPU-seconds\n`);
      return true;
    }
    if (plan.steps.length > 0) say("proof", allocationId, "would prove missing hours");
    const isMeasured = hours.every(({ state }) => state === "Measured" || state === "Skipped");
    const hasLast =
      hours.length === 0 ? placed.allocation.deviceIndexes === undefined : BigInt(hours[0]!.hourAt) + HOUR_SEC >= endAt;
    if (nowAt >= endAt && isMeasured && hasLast) done.add(allocationId);
    return false;
  };

  const complain = async (placed: Placed) => {
    const { allocationId } = placed.allocation;
    const why = complaintOf(readLogins(stemOf(folder, deployment, allocationId)), placed);
    if (why === undefined) return;
    if (isAuctioned(placed) || isDryRun) {
      const alert = `ALERT: ${why}; a stop costs half of an auction's hours, so that is left to you`;
      say("complaint", allocationId, isAuctioned(placed) ? alert : `would stop and complain: ${why}`);
      return;
    }
    await context.carryOut(await STOP.plan(context, { allocation: allocationId, complain: true }));
    complaints.push(allocationId);
    say("complaint", allocationId, `stopped with a complaint: ${why}`);
  };

  /** One failure must not end the watch over the other allocations, or over later hours. */
  const guarded = async <T>(topic: string, { allocation }: Placed, work: Promise<T>): Promise<T | undefined> => {
    try {
      return await work;
    } catch (error) {
      if (codeOf(error) === "Send_Unsettled") throw error;
      say(topic, allocation.allocationId, `the ${topic} failed, and is tried again: ${messageOf(error)}`);
      return undefined;
    }
  };

  /** Returns the number of allocations that are left to watch. */
  const turn = async (market: BookAt): Promise<number> => {
    const [all, { nowAt }] = [watchedIn(market), market];
    const fail = await atMost(ALLOCATIONS_AT_ONCE, all, (one) => guarded("login", one, check(one, nowAt)));
    for (const [at, one] of all.entries()) {
      // After a proof, the next turn decides with what it refunds.
      const hasProven = await guarded("proof", one, prove(one, nowAt));
      if (fail[at] === true && hasProven !== true) await guarded("complaint", one, complain(one));
    }
    return watchedIn(market).length;
  };

  for (let isFirst = true, waitMs = 0; ; waitMs = Number(input.every) * 1_000) {
    await sleep(waitMs);
    const market = await read().catch((error: unknown) => {
      if (isFirst) throw error;
      process.stderr.write(plainLines([`the chain is not read, and is asked again: ${messageOf(error)}`]));
      checkedAt.clear(); // this machine may be offline
      return undefined;
    });
    if (hasSlept()) checkedAt.clear();
    if (market === undefined) continue;
    if (isFirst && watchedIn(market).length === 0)
      throw new Failure("Compute_NothingHeld", `${account} has no such allocation; "compute positions" shows its own`);
    isFirst = false;
    if ((await turn(market)) === 0) break;
  }
  return { json: { provenGpuSec, complaints }, isAmiss: complaints.length > 0 };
}
