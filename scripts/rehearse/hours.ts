import { setTimeout as sleep } from "node:timers/promises";

import { Transaction } from "ethers";

import { INTERFACES } from "../../server/protocol/contracts.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { EPOCH_SEC, epochEndAt } from "../../server/protocol/units.ts";
import { diceOf } from "../chaos/dice.ts";
import { readingOf, remember, signed } from "../chaos/fleet.ts";
import { FAST_HOURS, beginFastPart, type FastPart } from "./fastBlocks.ts";
import type { Opened } from "./opening.ts";
import { compressedPlan } from "./provider.ts";
import type { Timing, Services } from "./services.ts";

// Compressed time: each hour is one block. The oracles take the chain's clock and wait an hour for readings. So the host
// delivers one hour while they decide the one before, and their report's transaction causes the next block.

export const COMPRESSED: Timing = {
  plan: compressedPlan,
  oracleEnv: {
    RACKBOND_CLOCK: "chain",
    RACKBOND_GRACE_SEC: String(EPOCH_SEC),
    RACKBOND_POLL_SEC: "1",
    RACKBOND_NODE_READINGS: "1000",
    RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  },
  apiEnv: { RACKBOND_POLL_SEC: "5" },
  keeperArgs: ["--every", "10"],
};

const SUBMIT = INTERFACES.telemetry.getFunction("submit").selector;

/** Sends the host's reading of an hour to every oracle. Returns the seconds for which its GPUs were allocated. */
export async function deliver(
  { host, deployment, until }: Opened,
  { oracleUrls }: Services,
  epoch: bigint,
): Promise<bigint> {
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const drawn = readingOf(host, epoch, diceOf(deployment.id, String(epoch)));
  // Drawn readings are down half of the time. Within days, that would leave the tranches without a price.
  const devices = drawn.devices.map((device) => ({ ...device, availableSec: EPOCH_SEC, curtailedSec: 0n }));
  const made = signed(domain, { ...drawn, devices }, host.key);
  remember(host, made);
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(made.json) };
  const sendTo = async (url: string) => {
    let answer = "";
    const isTaken = async () => {
      const response = await timedFetch(`${url}/v1/readings`, request);
      answer = await response.text();
      return response.ok;
    };
    await until(`${url} takes the reading of epoch ${epoch}`, isTaken).catch((cause: unknown) => {
      throw new Error(`${url} did not take the reading of epoch ${epoch}: ${answer}`, { cause });
    });
  };
  await Promise.all(oracleUrls.map(sendTo));
  return made.reading.devices.reduce((sum, { allocatedSec }) => sum + allocatedSec, 0n);
}

/** Longer than any service's turn, so that each of them finds the node away. */
const OUTAGE_MS = 20_000;
/** By default, Geth finds a transaction by its hash for 2,350,000 blocks. */
export const INDEXED_BLOCK_COUNT = 64;
export const SHORT_INDEX = [`--history.transactions=${INDEXED_BLOCK_COUNT}`];

/** Stops Geth while a report waits in its pool. It comes back without its index of old transactions. */
async function restartGeth({ network: { geth }, signal, log }: Opened, waitingReport: string): Promise<void> {
  if (geth === undefined) return;
  log("restarting Geth");
  await geth.stop();
  await sleep(OUTAGE_MS, undefined, { signal });
  await geth.start(SHORT_INDEX);
  await geth.untilPooled(waitingReport);
}

/** The keeper finishes its turn before it stops, and needs blocks for that. */
async function stopKeeper(services: Services, mine: () => Promise<void>): Promise<void> {
  const stopped = services.stop("keeper").then(() => true);
  while (!(await Promise.race([stopped, sleep(250, false)]))) await mine();
}

/**
 * Lets time pass from an hour of the lease until `hourCount` are reported; one more is delivered and waits. Returns the
 * allocated GPU seconds of each hour, and what happened in the fast part. An L2 on anvil has one if the run is long enough.
 */
export async function passHours(
  opened: Opened,
  services: Services,
  fromHour: number,
  hourCount: number,
): Promise<{ allocatedSecs: bigint[]; fast: FastPart | undefined }> {
  const { network, until, log } = opened;
  const firstEpoch = BigInt(opened.startAt) / EPOCH_SEC;
  const { onSent } = network;
  let sentEpoch = firstEpoch + BigInt(fromHour) - 1n;
  let nextBlock = Promise.withResolvers<undefined>();
  let sentReport = "";
  network.onSent = async (raw) => {
    const mined = nextBlock.promise;
    await network.geth?.untilPooled(raw);
    const { data } = Transaction.from(raw);
    if (data.startsWith(SUBMIT)) {
      const { epoch } = INTERFACES.telemetry.decodeFunctionData("submit", data)[0] as { epoch: bigint };
      if (epoch > sentEpoch) {
        sentEpoch = epoch;
        sentReport = raw;
      }
    }
    await mined;
  };
  const mine = async (at?: number) => {
    const block = nextBlock;
    nextBlock = Promise.withResolvers();
    await network.mine(at);
    block.resolve(undefined);
  };
  const allocatedSecs: bigint[] = [];
  const hasFastPart = network.shape.hasSequencer && network.geth === undefined && hourCount > FAST_HOURS.last;
  let endFastPart: Awaited<ReturnType<typeof beginFastPart>> | undefined;
  let fast: FastPart | undefined;
  for (let hour = fromHour; hour <= hourCount; hour++) {
    const epoch = firstEpoch + BigInt(hour);
    await mine(Number(epochEndAt(epoch)));
    await until(`an oracle sends the report of epoch ${epoch - 1n}`, () => sentEpoch >= epoch - 1n, 20);
    allocatedSecs.push(await deliver(opened, services, epoch));
    if (hour === Math.floor(hourCount / 2)) await restartGeth(opened, sentReport);
    if (hasFastPart && hour === FAST_HOURS.pause) await stopKeeper(services, mine);
    if (hasFastPart && hour === FAST_HOURS.first) endFastPart = await beginFastPart(opened, services, mine);
    if (hour === FAST_HOURS.last) fast = await endFastPart?.(sentEpoch);
    if (hour % 24 === 0) log(`${hour} of ${hourCount} hours`);
  }
  network.onSent = onSent;
  await mine();
  return { allocatedSecs, fast };
}
