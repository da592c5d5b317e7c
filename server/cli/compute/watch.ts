import { setTimeout as sleep } from "node:timers/promises";

import type { Input } from "../../actions/action.ts";
import { handOverOf, hasTenthFee } from "../../actions/compute/book.ts";
import { ALLOCATION, LIMIT } from "../../actions/compute/fields.ts";
import { measuredHoursOf, provableGpuSec, provePlan } from "../../actions/compute/proving.ts";
import { STOP } from "../../actions/compute/renting.ts";
import { amountField, optional } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { codeOf, Failure, messageOf } from "../../base/failure.ts";
import { atMost } from "../../chain/atMost.ts";
import { continues, followBook, isOfRental, rentalIdOf, type BookAt } from "../../chain/computeBook.ts";
import { isLocalChain } from "../../chain/pace.ts";
import { utcText } from "../../protocol/calendar.ts";
import { accessOf, type Placed } from "../../protocol/compute/allocations.ts";
import { cutText, hasGrace } from "../../protocol/compute/cuts.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import type { Alerts } from "./alerts.ts";
import { deadlineText, isSimulated, reach, SIMULATED, stemOf } from "./connection.ts";
import { outlookOf } from "./extending.ts";
import { folderOf, identityIn, openIdentities, type KeyOptions } from "./identities.ts";
import {
  complaintOf,
  isAuctioned,
  uncheckedOf,
  withCheck,
  type Attempt,
  type Complaint,
  type Logins,
} from "./logins.ts";

// `compute watch`: stands in for a buyer. It proves missing hours, alerts when a login fails or the end is near, extends
// within a budget, and leaves a seller who never opens the host. It ends when no hour is left to buy, run or prove.

export const WATCH_FIELDS = {
  allocation: optional({
    ...ALLOCATION,
    about: "only this allocation and its extensions; default: all of the account's",
  }),
  every: {
    ...countField({ en: "Every", ja: "間隔" }, "seconds between two checks", 1, 120, "seconds"),
    byDefault: "30",
  },
  extendBudget: optional(
    amountField(
      { en: "Budget for extensions", ja: "延長の予算" },
      "extend --allocation hour by hour, until all its extensions together have cost this much",
    ),
  ),
  extendPrice: optional({ ...LIMIT, about: "most to pay for one GPU-hour of an extension" }),
  stopAndDeleteAfter: optional(
    countField(
      { en: "Stop and delete after", ja: "停止して削除するまでの時間" },
      "stop after so many minutes without a login from this machine, which DELETES YOUR FILES on the host",
      10,
      10_080,
      "minutes",
    ),
  ),
};

export interface WatchOptions extends KeyOptions {
  readonly alert?: string;
}

/** A proof of less costs more gas than it refunds. */
const LEAST_GPU_SEC = 300n;
const ALLOCATIONS_AT_ONCE = 8;
const STALE_BLOCK_MS = 600_000;
/** An hour should be measured so long after its end. */
const STALE_HOUR_SEC = 2n * HOUR_SEC;

export async function watch(
  context: VerbContext,
  input: Input<typeof WATCH_FIELDS>,
  options: KeyOptions,
  alerts: Alerts,
): Promise<VerbResult> {
  const { provider, deployment, account, isDryRun } = context;
  const { extendBudget: totalAssets, extendPrice: maxPriceAssets } = input;
  if (totalAssets === undefined ? maxPriceAssets !== undefined : input.allocation === undefined)
    throw new Failure("Config_BadValue", "to extend, give both --extend-budget and --allocation");
  const compute = await handOverOf(context);
  const [folder, identityOf] = [folderOf(options), await openIdentities(options)];
  const read = followBook(provider, deployment, 1);
  /** By the first allocation of each rental. */
  const logins = new Map<bigint, Logins>();
  const said = new Map<string, string>();
  const cutShort = new Set<bigint>();
  const done = new Set<bigint>();
  const complaints: bigint[] = [];
  let provenGpuSec = 0n;
  let busySec = 0n;
  let newest = { blockAt: 0n, sinceMs: Date.now() };

  /** Says what has changed about one topic, and passes an alert on to the buyer's program. */
  const say = (topic: string, allocationId: bigint | undefined, text: string) => {
    const subject = allocationId === undefined ? "" : `allocation ${allocationId}: `;
    if (said.get(subject + topic) === text) return;
    said.set(subject + topic, text);
    const line = plainLines([subject + text]);
    process.stderr.write(line);
    if (text.startsWith("ALERT")) alerts.add(line);
  };

  const ownIn = ({ book }: BookAt): Placed[] =>
    [...book.series.values()]
      .flatMap((series) =>
        [...series.allocations.values(), ...series.stopped.values()].map((allocation) => ({ series, allocation })),
      )
      .filter(({ allocation }) => allocation.user === account)
      .sort((a, b) => Number(a.allocation.allocationId - b.allocation.allocationId));

  const watchedIn = (market: BookAt): Placed[] =>
    ownIn(market)
      .filter(({ allocation }) => !done.has(allocation.allocationId))
      .filter((one) => input.allocation === undefined || continues(market, one, input.allocation));

  /** The account's standing orders that can still become allocations. */
  const ordersIn = ({ book, nowAt }: BookAt) =>
    input.allocation === undefined
      ? [...book.orders.values()].filter(({ buyer, terms }) => buyer === account && nowAt < terms.expiresAt)
      : [];

  const leftCountIn = (market: BookAt) => watchedIn(market).length + ordersIn(market).length;

  /** Alerts for each rental that has lost paid hours after `startAt`, even if they are refunded already. */
  const tellCuts = (market: BookAt, startAt: bigint) => {
    const own = [...market.cuts.values()]
      .filter(({ allocation, paidUntilAt }) => allocation.user === account && paidUntilAt > startAt)
      .filter((cut) => input.allocation === undefined || isOfRental(market, cut, input.allocation));
    for (const [rentalId, cuts] of Map.groupBy(own, ({ allocation }) => rentalIdOf(market, allocation.allocationId))) {
      if (cuts.every(({ allocation }) => allocation.stop !== undefined)) continue;
      cutShort.add(rentalId);
      say("end", rentalId, cutText(cuts));
    }
  };

  /** Alerts if the newest block is old. A local chain has its own clock, so there a block's age counts from its arrival. */
  const tellStandstill = (blockAt = newest.blockAt) => {
    if (blockAt !== newest.blockAt)
      newest = { blockAt, sinceMs: isLocalChain(deployment.chainId) ? Date.now() : Number(blockAt) * 1_000 };
    if (Date.now() - newest.sinceMs <= STALE_BLOCK_MS) said.delete("node");
    else
      say("node", undefined, "ALERT: the node has no block of the last ten minutes; check it and this machine's clock");
  };

  /** Tries a login on each host. Throws if this machine cannot use the key. */
  const tryLogins = async (placed: Placed): Promise<Attempt[]> => {
    const { allocationId, accessKey } = placed.allocation;
    const identityFile = identityOf(accessKey);
    if (identityFile === undefined) throw new Error("its key is not here; name it with --identity");
    const stem = stemOf(folder, deployment, allocationId);
    const attempts = await reach(placed, { stem, identityFile }).catch((error: unknown) => {
      if (codeOf(error) !== "Compute_BastionMalformed") throw error;
      return [{ fault: messageOf(error) }];
    });
    if (attempts.some(({ fault }) => fault !== undefined)) await identityIn(identityFile);
    return attempts;
  };

  /** Checks an allocation whose hours run. Returns why it should be stopped, if it should. */
  const check = async (placed: Placed, market: BookAt, own: readonly Placed[]): Promise<Complaint | undefined> => {
    const { allocationId, previousId, isWaived, stop } = placed.allocation;
    const [{ fromAt, untilAt }, { nowAt }] = [accessOf(placed), market];
    if (isWaived === true && previousId === undefined && stop === undefined && nowAt < fromAt && !isAuctioned(placed))
      say(
        "check",
        allocationId,
        `ALERT: its fee is waived, so its host may be broken; a stop before ${utcText(fromAt)} is free`,
      );
    if (placed.series.hosting === undefined || stop !== undefined || nowAt < fromAt || nowAt >= untilAt)
      return undefined;
    if (isSimulated(deployment, placed.series)) {
      say("check", allocationId, SIMULATED);
      return undefined;
    }
    const attempts = await tryLogins(placed);
    const fault = attempts.length === 0 ? "no host is named" : attempts.find((one) => one.fault !== undefined)?.fault;
    say("check", allocationId, fault === undefined ? "logged in" : `ALERT: no login: ${fault}`);
    const rentalId = rentalIdOf(market, allocationId);
    const seen = withCheck(logins.get(rentalId) ?? uncheckedOf(placed, own), nowAt, attempts, busySec);
    logins.set(rentalId, seen);
    return complaintOf(seen, input.stopAndDeleteAfter);
  };

  const prove = async (placed: Placed, nowAt: bigint) => {
    const { allocationId, stop } = placed.allocation;
    const { fromAt, untilAt } = accessOf(placed);
    const endAt = stop === undefined || untilAt < stop.fromAt ? untilAt : stop.fromAt;
    if (endAt <= fromAt || placed.series.settledUntilAt >= endAt) done.add(allocationId);
    if (done.has(allocationId) || nowAt < fromAt + HOUR_SEC) return;
    const hours = await measuredHoursOf(context, allocationId);
    // A portal that stands still does not list the newer hours at all.
    const measured = new Set(
      hours.filter(({ state }) => state === "Measured" || state === "Skipped").map(({ hourAt }) => BigInt(hourAt)),
    );
    let dueAt = placed.allocation.deviceIndexes === undefined ? endAt : fromAt;
    while (measured.has(dueAt) || dueAt < placed.series.settledUntilAt) dueAt += HOUR_SEC;
    if (dueAt < endAt && nowAt >= dueAt + HOUR_SEC + STALE_HOUR_SEC)
      say(
        "hours",
        allocationId,
        `ALERT: the portal has not measured the hour from ${utcText(dueAt)}; try another --api`,
      );
    const plan = await provePlan(
      context,
      allocationId,
      hours.filter((hour) => provableGpuSec(hour) >= LEAST_GPU_SEC),
    );
    if (plan.steps.length > 0 && !isDryRun) {
      const proven = ((await context.carryOut(() => plan)).json as { provenGpuSec: bigint }).provenGpuSec;
      provenGpuSec += proven;
      process.stderr.write(`allocation ${allocationId}: proved ${proven} missing GPU-seconds\n`);
      return;
    }
    if (plan.steps.length > 0) say("proof", allocationId, "would prove missing hours");
    if (nowAt >= endAt && dueAt >= endAt) done.add(allocationId);
  };

  const complain = async (placed: Placed, { why, isAsked }: Complaint) => {
    const { allocationId } = placed.allocation;
    const { feeAssets, refundAssets } = await compute.stopOf(allocationId);
    const isDear = !isAsked && feeAssets > 0n && (await hasTenthFee(context));
    if (refundAssets === 0n || isDear) {
      const loss = isDear ? "costs a fee" : "refunds nothing";
      say("complaint", allocationId, `ALERT: ${why}; a stop ${loss}, so that is left to you`);
      return;
    }
    if (isAuctioned(placed) || isDryRun) {
      const alert = `ALERT: ${why}; a stop costs half of an auction's hours, so that is left to you`;
      say("complaint", allocationId, isAuctioned(placed) ? alert : `would stop and complain: ${why}`);
      return;
    }
    await context.carryOut(() => STOP.plan(context, { allocation: allocationId, complain: true }));
    complaints.push(allocationId);
    say("complaint", allocationId, `ALERT: stopped with a complaint: ${why}`);
  };

  /** Extends a rental if that is due, and says what stands in the way. Returns whether it has extended. */
  const extend = async (last: Placed, market: BookAt): Promise<boolean> => {
    if (totalAssets === undefined) return false;
    const rentalId = rentalIdOf(market, last.allocation.allocationId);
    const { plan, obstacle } = await outlookOf(context, market, last, { totalAssets, maxPriceAssets });
    if (obstacle !== undefined) say("outlook", rentalId, `ALERT: ${obstacle}`);
    else say("outlook", rentalId, "it will be extended within the budget");
    // More hours are not bought for a host that may never open.
    const { fromAt } = market.origins.get(last.allocation.allocationId) ?? last.allocation;
    if (plan === undefined || market.nowAt < fromAt || logins.get(rentalId)?.isUnopened === true) return false;
    if (!isDryRun) await context.carryOut(() => plan);
    const untilText = utcText(last.allocation.untilAt + HOUR_SEC);
    say("extension", rentalId, `${isDryRun ? "would extend" : "extended"} until ${untilText}`);
    return !isDryRun;
  };

  /** Looks after the end of a rental, if this is its last allocation. */
  const tendEnd = async (placed: Placed, market: BookAt) => {
    const { allocationId, stop, nextId = 0n } = placed.allocation;
    const rentalId = rentalIdOf(market, allocationId);
    const isLeft = stop !== undefined || complaints.some((id) => isOfRental(market, placed, id));
    const [{ fromAt }, { untilAt }] = [market.origins.get(allocationId) ?? placed.allocation, accessOf(placed)];
    if (isLeft || placed.series.allocations.has(nextId) || untilAt <= market.nowAt || untilAt <= fromAt) return;
    if ((await guarded("extension", placed, extend(placed, market))) === true) return;
    // After a void, the alert of the early end has named the end of the grace.
    const isGraced = [...market.cuts.values()].some(
      (cut) => hasGrace(cut, market.nowAt) && isOfRental(market, cut, rentalId),
    );
    if (placed.series.hosting !== undefined && !isGraced) say("files", rentalId, deadlineText(placed, market.nowAt));
  };

  /** One failure must not end the watch over the other allocations, or over later hours. */
  const guarded = async <T>(topic: string, { allocation }: Placed, work: Promise<T>): Promise<T | undefined> => {
    try {
      return await work;
    } catch (error) {
      if (codeOf(error) === "Send_Unsettled") throw error;
      say(topic, allocation.allocationId, `ALERT: the ${topic} failed, and is tried again: ${messageOf(error)}`);
      return undefined;
    }
  };

  /** Returns the number of allocations and orders that are left to watch. */
  const turn = async (market: BookAt): Promise<number> => {
    const [all, own, { nowAt }] = [watchedIn(market), ownIn(market), market];
    for (const { orderId } of ordersIn(market))
      say(`order ${orderId}`, undefined, `order ${orderId} is not filled yet`);
    const whys = await atMost(ALLOCATIONS_AT_ONCE, all, (one) => guarded("check", one, check(one, market, own)));
    for (const [at, one] of all.entries()) {
      const why = whys[at];
      if (why !== undefined) await guarded("complaint", one, complain(one, why));
    }
    for (const one of all) await tendEnd(one, market);
    for (const one of all) await guarded("proof", one, prove(one, nowAt));
    return leftCountIn(market);
  };

  let startAt: bigint | undefined;
  for (let waitMs = 0; ; waitMs = Number(input.every) * 1_000) {
    await sleep(waitMs);
    const [isFirst, beganMs] = [startAt === undefined, performance.now()];
    const market = await read().catch((error: unknown) => {
      if (isFirst) throw error;
      say("chain", undefined, `ALERT: the chain is not read, and is asked again: ${messageOf(error)}`);
      return undefined;
    });
    tellStandstill(market?.nowAt);
    if (market === undefined) continue;
    said.delete("chain");
    startAt ??= market.nowAt;
    tellCuts(market, startAt);
    if (isFirst && cutShort.size === 0 && leftCountIn(market) === 0)
      throw new Failure(
        "Compute_NothingHeld",
        `${account} has no such allocation; "compute positions" shows its own; choose one of them`,
      );
    if ((await turn(market)) === 0) break;
    busySec = BigInt(Math.floor((performance.now() - beganMs) / 1_000));
  }
  return {
    json: { provenGpuSec, complaints, cutShort: [...cutShort] },
    isAmiss: complaints.length + cutShort.size > 0,
  };
}
