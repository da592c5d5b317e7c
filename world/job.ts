import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonRpcProvider } from "ethers";

import { openClosing } from "../server/base/closing.ts";
import { loadConfig } from "../server/base/config.ts";
import { replaceFileSync } from "../server/base/disk.ts";
import { messageOf } from "../server/base/failure.ts";
import {
  connectChain,
  createStore,
  requirePort,
  startProgram,
  type ClosedEpoch,
  type LocalHost,
  type Program,
} from "../server/local.ts";
import { isOlderSystem } from "../server/protocol/released.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";
import { openQueue } from "../server/base/queue.ts";
import { actorsOf, type Actors } from "./actors.ts";
import { nodeKeyOf } from "./cast.ts";
import { SITE_FACTORS } from "./catalogue.ts";
import { advanceTo, headAt } from "./blockTime.ts";
import { discardChain, requireContract, startChain } from "./chain.ts";
import { DAY_CLOSE_SEC, startClock, wallClockAt, type WorldClock } from "./clock.ts";
import { openDemo, type RunningDemo } from "./demo/demo.ts";
import type { Exporter } from "./exporter.ts";
import { fleetOf, type FleetLot } from "./fleet.ts";
import { takeFolder } from "./folder.ts";
import { writeDay } from "./history.ts";
import { describeOlderFolder } from "./olderFolder.ts";
import type { RunOptions } from "./options.ts";
import { SCRAPE_SEC, scrapesByHour } from "./scraping.ts";
import { secretsOf } from "./secrets.ts";
import { dateText, headlinesOf, paymentReport } from "./statement.ts";
import { monthStartAt, paymentAt, takeTimeline, timelineUntil } from "./timeline.ts";
import { buildWorld, type World } from "./world.ts";

// The running system of the main job: a local chain, one facility scaled from a real deal, GPU telemetry hour by hour,
// and each month the rent on its way from the lessees to the investors. The caller drives the clock.

/** Holds how many payment dates the runs with a folder have reported. */
const PAYMENTS_FILE = "payments.reported";
/** Holds the end of the newest day that they have closed. */
const DAY_FILE = "day.closed";
/** A new demo seals the metered lot, whose invoices rest on the hidden figures. */
const DEMO_SEALED_INDEX = 1;

/** An hour that has passed, or the last of several that were written in bulk. */
export interface Hour {
  readonly isBulk: boolean;
  readonly hourCount: number;
  readonly endAt: number;
  readonly epoch: bigint;
  readonly closed: ClosedEpoch;
}

export interface Job {
  readonly world: World;
  readonly fleet: readonly FleetLot[];
  readonly folder: string;
  readonly chainUrl: string;
  readonly chainId: number;
  readonly provider: JsonRpcProvider;
  readonly program: Program;
  /** The file that commands take as their deployment. */
  readonly deploymentFile: string;
  /** Undefined if the options say how fast time passes. */
  readonly clock: WorldClock | undefined;
  /** Undefined if the options, the world or the settings allow none. */
  readonly demo: RunningDemo | undefined;
  /** How many payment dates the runs with this folder have reported. */
  paymentCount(): number;
  /**
   * Passes the next hour: scrapes, readings and the report; at a day's end also everything that is due. `handIn` is
   * called when the hour is over but not reported yet, so that hosts outside this fleet can send their readings.
   */
  passHour(handIn?: (epoch: bigint) => Promise<void>): Promise<Hour>;
  /**
   * Passes the next hours in bulk: up to the end of their day, or up to `untilAt` if that is earlier. It passes one hour
   * live instead if `untilAt` is over, if an outside host has sent a reading, or if buyers need the keeper every hour.
   */
  passInBulk(untilAt: number): Promise<Hour>;
  /** The time up to which the options want hours written in bulk. */
  bulkUntilAt(): number;
  /** Makes a block at a time, so that the chain's clock goes on between two reports. */
  tick(at: number): Promise<void>;
  /** From now on the holders' claims, loans and trades after a payment date are left to whoever has their keys. */
  stopHolders(): void;
  stop(): Promise<void>;
}

/** Starts everything, or continues where the folder's last run ended. `say` gets the messages for people. */
export async function startJob(options: RunOptions, say: (text: string) => void, wallAt = wallClockAt): Promise<Job> {
  const folder = takeFolder(options.data);
  const closing = openClosing();
  closing.add(() => folder.release());
  try {
    await requirePortalPort(options, folder.path);
    const { followsWallClock = false, hasDemo = false, historyMonths, liveHours = Infinity } = options;
    const isNew = !existsSync(join(folder.path, "world.json"));
    const deploymentFile = join(folder.path, "deployment.json");
    // A deployment that was cut short begins again, because its chain is past the dates of the first steps.
    if (isNew && !existsSync(deploymentFile)) await discardChain(folder.path);
    const nowAt = wallAt();
    const timeline = takeTimeline(folder.path, followsWallClock ? nowAt : undefined, historyMonths);
    const { genesisAt, startAt } = timeline;
    if (historyMonths !== undefined && startAt !== timelineUntil(nowAt, historyMonths).startAt)
      say(`--history is for a new folder; this one's history began on ${dateText(startAt)}`);
    const fleet = fleetOf({ ...options, startAt });
    // The database is created while the contracts are deployed. If that fails, the program's start reports why.
    const stored = isNew ? createStore(folder.path).catch(() => undefined) : undefined;
    closing.add(() => stored);
    const chain = await startChain({
      genesisAt,
      port: options.rpcPort,
      engine: options.chain,
      folder: folder.path,
      isKept: options.data !== undefined,
      say,
    });
    chain.failed.catch((error: unknown) => {
      say(messageOf(error));
      closing.add(() => chain.failed); // the job ends with this cause, not with a request that failed of it
    });
    closing.add(() => chain.stop());
    const provider = await connectChain(chain.directUrl, chain.chainId);
    closing.add(() => provider.destroy());
    chain.failed.catch(() => provider.destroy()); // otherwise each request waits for the chain to come back
    await advanceTo(provider, genesisAt);
    // Each run begins with a block of its own.
    await advanceTo(provider, (await headAt(provider)) + 1);
    say(`chain ${chain.chainId} at ${chain.url}`);

    const world = await buildWorld({
      ...timeline,
      seed: options.seed,
      provider,
      fleet,
      folder: folder.path,
      isReserveFunded: true,
      isListed: true,
      isFitToIssue: true,
      operatingCosts: options.rateCents.size > 0 ? "included" : "added",
      isHandedOver: true,
      hasDemo,
    });
    await requireContract(provider, folder.path, world.deployment.addresses.telemetry);
    replaceFileSync(deploymentFile, `${JSON.stringify(world.deployment, null, 2)}\n`, 0o644);
    if (isOlderSystem(world.deployment.addresses)) say(describeOlderFolder("start with a new folder after --data"));

    const clock = followsWallClock ? startClock(await headAt(provider), wallAt) : undefined;
    const turns = openQueue();
    const parts = { seed: options.seed, startAt, world, provider, clock, turns, say, chainUrl: chain.url };
    const opened =
      hasDemo && world.hasDemo ? openDemo({ ...parts, model: fleet[0]!.model, program: () => program }) : undefined;
    // Without visitors, a refusal is a fault of this program.
    const onRefusal =
      opened && ((subject: string, error: unknown) => say(`${subject} is left out: ${messageOf(error)}`));
    const wanted = fleet.map(
      (_, index) => options.isSealed === true || (isNew && hasDemo && index === DEMO_SEALED_INDEX),
    );
    const secrets = await secretsOf({ ...parts, folder: folder.path, fleet }, wanted);
    await stored;
    const program: Program = await startProgram({
      ...programOptions(world, fleet, chain.url, options, secrets),
      deploymentFile,
      directUrl: chain.directUrl,
      store: { dataDir: folder.path, log: say },
      demo: opened,
      onKeeperFailure: onRefusal,
    });
    closing.add(() => program.stop());
    chain.failed.catch(() => program.provider.destroy());
    closing.add(() => opened?.stop());
    closing.add(() => turns.ended());
    if (hasDemo && !world.hasDemo) say("no demo: this folder was made without one; start with a new folder");
    if (program.demoBar !== undefined) say(`no demo: ${program.demoBar}`);
    const demo = program.demoBar === undefined ? opened : undefined;
    await demo?.answer();
    const run: Run = {
      world,
      fleet,
      seed: options.seed,
      startAt,
      folder: folder.path,
      program,
      provider,
      actors: actorsOf(world, fleet, provider, onRefusal),
      demo,
      clock,
      payments: numberIn(folder.path, PAYMENTS_FILE) ?? 0,
      doHoldersAct: true,
      isBrief: !options.once,
      say,
    };
    // The last run may have been killed between the report of a day's last hour and the close of that day.
    const openAt = Number(program.nextEpoch()) * HOUR_SEC;
    const closedAt = numberIn(folder.path, DAY_FILE) ?? openAt;
    if (openAt % DAY_SEC === 0 && closedAt < openAt) await turns.run(() => closeDay(run, openAt));
    const lastAt = () => clock?.dueUntilAt() ?? paymentAt(timeline, options.months - 1);
    return {
      world,
      fleet,
      folder: folder.path,
      chainUrl: chain.url,
      chainId: chain.chainId,
      provider,
      program,
      deploymentFile,
      clock,
      demo,
      tick: (at) => turns.run(() => advanceTo(provider, at)),
      stop: () => closing.close(),
      paymentCount: () => run.payments,
      stopHolders: () => {
        run.doHoldersAct = false;
      },
      passHour: (handIn) => turns.run(() => passHour(run, handIn)),
      passInBulk: (untilAt) => turns.run(() => passInBulk(run, untilAt)),
      bulkUntilAt: () => lastAt() - liveHours * HOUR_SEC,
    };
  } catch (error) {
    await closing.close();
    throw error;
  }
}

/** The portal listens only after the deployment, which is too late to learn that it cannot. */
async function requirePortalPort({ port: given, rpcPort }: RunOptions, dataDir: string): Promise<void> {
  const { host, port } = loadConfig(process.env, {
    dataDir,
    rpcUrls: `http://127.0.0.1:${rpcPort}`,
    ...(given !== undefined && { port: String(given) }),
  });
  if (port !== 0 && port === rpcPort)
    throw new Error(`the portal and the chain cannot share port ${port}; give another --port or --rpc-port`);
  await requirePort(host, port);
}

interface Run {
  world: World;
  fleet: FleetLot[];
  seed: string;
  startAt: number;
  folder: string;
  program: Program;
  provider: JsonRpcProvider;
  actors: Actors;
  demo: RunningDemo | undefined;
  clock: WorldClock | undefined;
  /** How many payment dates have been reported. */
  payments: number;
  doHoldersAct: boolean;
  /** Whether a payment date gets only its headline and arrears, because the portal stays open and has the rest. */
  isBrief: boolean;
  say: (text: string) => void;
}

function programOptions(
  world: World,
  fleet: FleetLot[],
  rpcUrl: string,
  options: RunOptions,
  secrets: LocalHost["sealKeys"][],
) {
  const { cast, deployment } = world;
  // A recording of a bare host names no pod, so the whole host belongs to one lessee.
  const allocation = options.scrapeFiles.length > 0 ? "dedicated" : "pod";
  let nodeId = 0n;
  const agents = fleet.flatMap((lot, index) =>
    lot.hosts.map((host) => ({ ...agentOf(options.seed, host, ++nodeId, allocation), sealKeys: secrets[index] })),
  );
  const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
  return {
    deployment,
    rpcUrl,
    agents,
    factors: { overheadE4, ...factors },
    oracleKeys: cast.oracles.map((wallet) => wallet.privateKey),
    transmitterKey: cast.transmitter.privateKey,
    keeperKey: cast.keeper.privateKey,
    api: { port: options.port },
  };
}

function agentOf(seed: string, { hostname }: Exporter, nodeId: bigint, allocation: LocalHost["allocation"]): LocalHost {
  const { key } = nodeKeyOf(seed, hostname);
  return { hostname, nodeId, key, allocation, maxGapSec: 2 * SCRAPE_SEC };
}

async function passHour(run: Run, handIn?: (epoch: bigint) => Promise<void>): Promise<Hour> {
  const { program, provider } = run;
  const epoch = program.nextEpoch();
  const endAt = (Number(epoch) + 1) * HOUR_SEC;
  const hosts = await hostsUntil(run, endAt);
  await Promise.all(hosts.map((host) => observeHour(program, host, endAt)));
  await advanceTo(provider, endAt);
  if (handIn !== undefined) {
    await program.follow();
    await handIn(epoch);
  }
  return await afterReport(run, epoch, await program.closeEpoch(BigInt(endAt)), false);
}

async function passInBulk(run: Run, untilAt: number): Promise<Hour> {
  const { program, provider, world, demo } = run;
  const firstEpoch = program.nextEpoch();
  const firstEndAt = (Number(firstEpoch) + 1) * HOUR_SEC;
  if (untilAt < firstEndAt || (await demo?.hasBuyers()) || !(await program.canCloseEpochs()))
    return await passHour(run);
  const hosts = await hostsUntil(run, firstEndAt);
  const { telemetry } = world.deployment.addresses;
  const closed = await writeDay({ program, provider, telemetry, transmitter: world.cast.transmitter }, hosts, untilAt);
  return await afterReport(run, firstEpoch, closed, true);
}

/** Does what is due after the reports of the hours from `firstEpoch` on. */
async function afterReport(run: Run, firstEpoch: bigint, closed: ClosedEpoch, isBulk: boolean): Promise<Hour> {
  const { program, demo, clock, say } = run;
  const epoch = program.nextEpoch() - 1n;
  const endAt = (Number(epoch) + 1) * HOUR_SEC;
  const hours = epoch === firstEpoch ? `epoch ${epoch}` : `epochs ${firstEpoch} to ${epoch}`;
  for (const refusal of closed.refusals) say(`${hours}: ${refusal.message}`);
  // While time races, the keeper gets one turn a day, so that the start stays short.
  const isCaughtUp = clock?.isDue(endAt + HOUR_SEC) === false;
  if (endAt % DAY_SEC === 0) await closeDay(run, endAt);
  else if (isCaughtUp || (await demo?.hasBuyers())) await program.keep(BigInt(endAt));
  return { isBulk, hourCount: Number(epoch - firstEpoch) + 1, endAt, epoch, closed };
}

/** The hosts that report in the hour that ends at a time. A new host of the demo gets its agent. */
async function hostsUntil({ program, seed, fleet, demo }: Run, endAt: number): Promise<Exporter[]> {
  const hosts = fleet.flatMap((lot) => lot.hosts);
  for (const { exporter, nodeId } of (await demo?.hostsUntil(endAt)) ?? []) {
    if (await program.addAgent(agentOf(seed, exporter, nodeId, "pod"), BigInt(endAt))) hosts.push(exporter);
  }
  return hosts;
}

/** Passes a host's scrapes of the hour that ends at a time to its agent. */
async function observeHour(program: Program, host: Exporter, endAt: number): Promise<void> {
  const signedEpoch = await program.signedEpochOf(host.hostname);
  for (const { text, atSec, wallEnergyMJ } of scrapesByHour(host, signedEpoch, endAt - HOUR_SEC, endAt).flat())
    await program.observe(host.hostname, text, atSec, wallEnergyMJ);
}

/** Runs once a day: the keeper does what is due, lessees pay, and after a payment date the holders act. */
async function closeDay(run: Run, endAt: number): Promise<void> {
  const { program, world, say, provider, actors } = run;
  const [place] = world.deployment.facilities;
  if (place === undefined) throw new Error("the deployment has no facility");
  const at = endAt + DAY_CLOSE_SEC;
  await advanceTo(provider, at);
  await actors.endDay(at);
  await program.keep(BigInt(at));
  if (await actors.payRent()) await program.keep(BigInt(at));

  // Reports every date that the chain has paid but this folder has not reported. So a run that was killed between the
  // two catches up.
  const paid = Number(await program.contracts.facility(place.address).paymentCount());
  for (let index = run.payments; index < paid; index++) {
    const story = run.doHoldersAct ? await actors.afterPayment(index) : [];
    const lines = await paymentReport(
      program.contracts,
      world.deployment,
      place,
      BigInt(index),
      monthOf(run.startAt, index),
    );
    say((run.isBrief ? headlinesOf(lines) : [...lines, ...story.map((line) => `  ${line}`)]).join("\n"));
    replaceFileSync(join(run.folder, PAYMENTS_FILE), String(index + 1), 0o644);
  }
  replaceFileSync(join(run.folder, DAY_FILE), String(endAt), 0o644);
  await program.storePrices();
  run.payments = paid;
}

/** The number in a file of the run's folder; undefined if there is no such file. */
function numberIn(folder: string, name: string): number | undefined {
  const file = join(folder, name);
  return existsSync(file) ? Number(readFileSync(file, "utf8")) : undefined;
}

/** The last epoch before the month that a payment date pays for, and the last epoch of that month. */
function monthOf(startAt: number, paymentIndex: number): { fromEpoch: bigint; toEpoch: bigint } {
  const startOf = (month: number) => BigInt(monthStartAt(startAt, month) / HOUR_SEC);
  return { fromEpoch: startOf(paymentIndex) - 1n, toEpoch: startOf(paymentIndex + 1) - 1n };
}
