import { setTimeout as sleep } from "node:timers/promises";

import type { Closing } from "../../server/base/closing.ts";
import { EPOCH_SEC, epochEndAt } from "../../server/protocol/units.ts";
import { deliver } from "./hours.ts";
import { creditsOf } from "./limits.ts";
import type { Opened } from "./opening.ts";
import { freePlan, type Provider } from "./provider.ts";
import { startServices } from "./services.ts";

// Counts requests in real time: the programs have their default settings, the chain makes every block, and each account
// has the limits of a free one. Two spans of equal length are counted. The first begins at the end of an hour and has its
// report; in the second nothing happens.

/** A program's requests in a day. */
export interface Usage {
  readonly requests: number;
  readonly credits: number;
  /** What was counted in the two spans, by method. */
  readonly counted: Record<"report" | "quiet", Record<string, number>>;
}

/** The time for the programs to start and to catch up before the hour ends. */
const WARM_SEC = 240;

/** A day is 24 hours, of which each has one span with a report and is quiet for the rest. */
export function usageOf(report: Provider["calls"], quiet: Provider["calls"], minuteCount: number): Usage {
  const aDay = (sum: (calls: Provider["calls"]) => number) =>
    Math.round(24 * (sum(report) + (60 / minuteCount - 1) * sum(quiet)));
  const byMethod = (calls: Provider["calls"]) =>
    Object.fromEntries([...Map.groupBy(calls, ({ method }) => method)].map(([method, own]) => [method, own.length]));
  return {
    requests: aDay(({ length }) => length),
    credits: aDay(creditsOf),
    counted: { report: byMethod(report), quiet: byMethod(quiet) },
  };
}

/**
 * Starts the services shortly before the first hour ends, and counts. Returns each program's usage, and the allocated GPU
 * seconds of that hour.
 */
export async function countRequests(
  opened: Opened,
  minuteCount: number,
  closing: Closing,
): Promise<{ usage: Record<string, Usage>; allocatedSec: bigint }> {
  const { network, shape, signal, log } = opened;
  const epoch = BigInt(opened.startAt) / EPOCH_SEC;
  const endAt = Number(epochEndAt(epoch));
  await network.mineUpTo(endAt - WARM_SEC);
  const offsetSec = network.nowAt() - Math.floor(Date.now() / 1_000);
  const reach = (at: number) => sleep(Math.max(0, (at - offsetSec) * 1_000 - Date.now()), undefined, { signal });
  const { onSent } = network;
  network.onSent = () => Promise.resolve();
  const stop = new AbortController();
  const mining = (async () => {
    while (!stop.signal.aborted) {
      await reach(network.nowAt() + shape.blockSec);
      await network.mine();
    }
  })();
  mining.catch(() => undefined); // its error is thrown when the rehearsal closes
  closing.add(async () => {
    network.onSent = onSent;
    stop.abort();
    await mining;
  });
  const services = await startServices(
    opened,
    { plan: freePlan, oracleEnv: { RACKBOND_CLOCK_OFFSET_SEC: String(offsetSec) } },
    closing,
  );
  const callsUntil = async (at: number) => {
    await reach(at);
    return [...services.accounts.values()].map(({ calls }) => calls.splice(0));
  };
  await callsUntil(endAt);
  log(`counting ${minuteCount} minutes with a report`);
  const allocatedSec = await deliver(opened, services, epoch);
  const report = await callsUntil(endAt + 60 * minuteCount);
  if ((await opened.as(opened.cast.admin).telemetry.lastEpoch()) !== epoch)
    throw new Error(`epoch ${epoch} was not reported in ${minuteCount} minutes`);
  log(`counting ${minuteCount} quiet minutes`);
  const quiet = await callsUntil(endAt + 120 * minuteCount);
  const usage = Object.fromEntries(
    [...services.accounts.keys()].map((name, index) => [name, usageOf(report[index]!, quiet[index]!, minuteCount)]),
  );
  return { usage, allocatedSec };
}
