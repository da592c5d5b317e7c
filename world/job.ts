import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonRpcProvider } from "ethers";

import { openClosing } from "../server/base/closing.ts";
import { messageOf } from "../server/base/failure.ts";
import { connectChain, startProgram, type ClosedEpoch, type LocalHost, type Program } from "../server/local.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";
import { openQueue } from "../server/base/queue.ts";
import { actorsOf, type Actors } from "./actors.ts";
import { nodeKeyOf } from "./cast.ts";
import { SITE_FACTORS } from "./catalogue.ts";
import { advanceTo, headAt } from "./blockTime.ts";
import { startChain } from "./chain.ts";
import { DAY_CLOSE_SEC, startClock, wallClockAt, type WorldClock } from "./clock.ts";
import { openDemo, type RunningDemo } from "./demo/demo.ts";
import type { Exporter } from "./exporter.ts";
import { fleetOf, type FleetLot } from "./fleet.ts";
import { takeFolder } from "./folder.ts";
import type { RunOptions } from "./options.ts";
import { paymentReport } from "./statement.ts";
import { monthStartAt, takeTimeline } from "./timeline.ts";
import { buildWorld, type World } from "./world.ts";

// The running system of the main job: a local chain, one facility scaled from a real deal, GPU telemetry hour by hour,
// and each month the rent on its way from the lessees to the investors. The caller drives the clock.

const SCRAPES_PER_HOUR = 2;

/** An hour that has passed. */
export interface Hour {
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
    const { followsWallClock = false, hasDemo = false } = options;
    const timeline = takeTimeline(folder.path, followsWallClock ? wallAt() : undefined);
    const { genesisAt, startAt } = timeline;
    const chain = await startChain({
      genesisAt,
      port: options.rpcPort,
      engine: options.chain,
      folder: folder.path,
      isKept: options.data !== undefined,
    });
    closing.add(() => chain.stop());
    const provider = await connectChain(chain.url, chain.chainId);
    closing.add(() => provider.destroy());
    await advanceTo(provider, genesisAt);
    // A restarted chain begins its clock anew. Without a new block, calls would see a time before the newest block.
    await advanceTo(provider, (await headAt(provider)) + 1);
    say(`chain ${chain.chainId} at ${chain.url}`);

    const fleet = fleetOf({ ...options, startAt });
    const world = await buildWorld({
      ...timeline,
      seed: options.seed,
      provider,
      fleet,
      folder: folder.path,
      isReserveFunded: true,
      isHandedOver: true,
      hasDemo,
    });
    const deploymentFile = join(folder.path, "deployment.json");
    writeFileSync(deploymentFile, `${JSON.stringify(world.deployment, null, 2)}\n`);

    const clock = followsWallClock ? startClock(await headAt(provider), wallAt) : undefined;
    const turns = openQueue();
    const parts = { seed: options.seed, startAt, world, provider, clock, turns, chainUrl: chain.url };
    const desk =
      hasDemo && world.hasDemo ? openDemo({ ...parts, model: fleet[0]!.model, program: () => program }) : undefined;
    // Without visitors, a refusal is a fault of this program.
    const onRefusal = desk && ((subject: string, error: unknown) => say(`${subject} is left out: ${messageOf(error)}`));
    const program: Program = await startProgram({
      ...programOptions(world, fleet, chain.url, options),
      store: { dataDir: folder.path, log: say },
      demo: desk,
      onKeeperFailure: onRefusal,
    });
    closing.add(() => program.stop());
    closing.add(() => turns.ended());
    if (hasDemo && !world.hasDemo) say("no demo: this folder's world was made without one; start with a new folder");
    if (program.demoBar !== undefined) say(`no demo: ${program.demoBar}`);
    const demo = program.demoBar === undefined ? desk : undefined;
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
      doHoldersAct: true,
      say,
    };
    const fleetHosts = fleet.flatMap((lot) => lot.hosts);
    await observe(program, fleetHosts, Number(program.nextEpoch()) * HOUR_SEC);
    let payments = reportedIn(folder.path);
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
      paymentCount: () => payments,
      stopHolders: () => {
        run.doHoldersAct = false;
      },
      passHour: (handIn) =>
        turns.run(async () => {
          const epoch = program.nextEpoch();
          const endAt = (Number(epoch) + 1) * HOUR_SEC;
          const hosts = [...fleetHosts, ...(await addedHosts(run, demo, endAt))];
          for (let part = 1; part <= SCRAPES_PER_HOUR; part++) {
            await observe(program, hosts, endAt - HOUR_SEC + (part * HOUR_SEC) / SCRAPES_PER_HOUR);
          }
          await advanceTo(provider, endAt);
          if (handIn !== undefined) {
            await program.follow();
            await handIn(epoch);
          }
          const closed = await program.closeEpoch(BigInt(endAt));
          for (const refusal of closed.refusals) say(`epoch ${epoch}: ${refusal.message}`);
          if (endAt % DAY_SEC === 0) payments = await closeDay(run, endAt + DAY_CLOSE_SEC, payments);
          else if (await demo?.hasBuyers()) await program.keep(BigInt(endAt));
          return { endAt, epoch, closed };
        }),
    };
  } catch (error) {
    await closing.close();
    throw error;
  }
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
  doHoldersAct: boolean;
  say: (text: string) => void;
}

function programOptions(world: World, fleet: FleetLot[], rpcUrl: string, options: RunOptions) {
  const { cast, deployment } = world;
  // A recording of a bare host names no pod, so the whole host belongs to one lessee.
  const allocation = options.scrapeFiles.length > 0 ? "dedicated" : "pod";
  let nodeId = 0n;
  const agents = fleet.flatMap((lot) => lot.hosts.map((host) => agentOf(options.seed, host, ++nodeId, allocation)));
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
  return { hostname, nodeId, key, allocation, maxGapSec: (2 * HOUR_SEC) / SCRAPES_PER_HOUR };
}

/** The demo's hosts that report in an hour. A new one gets its agent, and the scrape at the hour's start. */
async function addedHosts({ program, seed }: Run, demo: RunningDemo | undefined, endAt: number): Promise<Exporter[]> {
  const hosts = demo?.hostsUntil(endAt) ?? [];
  for (const { exporter, nodeId } of hosts) {
    const isNew = await program.addAgent(agentOf(seed, exporter, nodeId, "pod"));
    if (isNew) await observe(program, [exporter], endAt - HOUR_SEC);
  }
  return hosts.map(({ exporter }) => exporter);
}

async function observe(program: Program, hosts: readonly Exporter[], at: number): Promise<void> {
  await Promise.all(
    hosts.map(async (host) => {
      const text = host.scrape(at);
      if (text !== undefined) await program.observe(host.hostname, text, at, host.wallEnergyMJ?.(at));
    }),
  );
}

/** Runs once a day: the keeper does what is due, lessees pay, and after a payment date the holders act. */
async function closeDay(run: Run, at: number, reported: number): Promise<number> {
  const { program, world, say, provider, actors } = run;
  const [place] = world.deployment.facilities;
  if (place === undefined) throw new Error("the deployment has no facility");
  await advanceTo(provider, at);
  await actors.endDay(at);
  const actions = await program.keep(BigInt(at));
  const isPaid = await actors.payRent();
  if (isPaid || actions.length > 0) await program.keep(BigInt(at));

  // Reports every date that the chain has paid but this folder has not reported. So a run that was killed between the
  // two catches up.
  const paid = Number(await program.contracts.facility(place.address).paymentCount());
  for (let index = reported; index < paid; index++) {
    const story = run.doHoldersAct ? await actors.afterPayment(index) : [];
    const lines = await paymentReport(
      program.contracts,
      world.deployment,
      place,
      BigInt(index),
      monthOf(run.startAt, index),
    );
    say([...lines, ...story.map((line) => `  ${line}`)].join("\n"));
    writeFileSync(reportedFile(run.folder), String(index + 1));
  }
  await program.follow();
  return paid;
}

function reportedFile(folder: string): string {
  return join(folder, "payments.reported");
}

/** How many payment dates the runs with this folder have reported. */
function reportedIn(folder: string): number {
  return existsSync(reportedFile(folder)) ? Number(readFileSync(reportedFile(folder), "utf8")) : 0;
}

/** The last epoch before the month that a payment date pays for, and the last epoch of that month. */
function monthOf(startAt: number, paymentIndex: number): { fromEpoch: bigint; toEpoch: bigint } {
  const startOf = (month: number) => BigInt(monthStartAt(startAt, month) / HOUR_SEC);
  return { fromEpoch: startOf(paymentIndex) - 1n, toEpoch: startOf(paymentIndex + 1) - 1n };
}
