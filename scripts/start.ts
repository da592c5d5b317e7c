import { enableCompileCache } from "node:module";
import { join } from "node:path";

import { toldToEnd } from "../server/base/closing.ts";
import { isOlderSystem } from "../server/protocol/released.ts";
import { HOUR_SEC } from "../server/protocol/seconds.ts";
import { calledAs } from "../world/calledAs.ts";
import type { FleetLot } from "../world/fleet.ts";
import type { Hour, Job } from "../world/job.ts";
import { readOptions, type RunOptions } from "../world/options.ts";
import { startProgress, type Progress, type Rows } from "../world/progress.ts";
import { letRun } from "../world/running.ts";
import { averageGas, cashOf, dateText, dollars } from "../world/statement.ts";
import type { World } from "../world/world.ts";

// The main job, `npm start`: the running system. It catches up with the wall clock, or runs as fast as the options say.

const PLAIN_LINE_HOURS = 120;

async function main(options: RunOptions): Promise<void> {
  let isStopping = false;
  void toldToEnd().then(() => (isStopping = true));

  // Most of the program is loaded after this, so that later starts need not strip its types and compile it again.
  // The installed package has no types, and writes nothing into its own folder.
  if (import.meta.filename.endsWith(".ts")) enableCompileCache(join(import.meta.dirname, "../cache/node"));
  const { startJob } = await import("../world/job.ts");

  const progress = startProgress(PLAIN_LINE_HOURS);
  const job = await startJob(options, (text) => progress.say(text));
  try {
    if (options.once) describe(job.world, job.fleet, progress);
    progress.say(inputsOf(options));
    progress.say(`portal ${job.program.apiUrl} · explorer ${job.program.apiUrl}/docs`);
    // With a clock, the offer comes when the world has caught up.
    if (!options.once && job.clock === undefined) progress.say(offerOf(job));
    if (job.clock?.isDue((Number(job.program.nextEpoch()) + 1) * HOUR_SEC) === true)
      progress.say(`The demo now catches up with ${dateText(job.clock.nowAt())}. You can already open the portal.`);
    const startedMs = Date.now();
    const months = await runMonths(job, options, progress, () => isStopping);
    const summary = await summaryOf(job, options, months, (Date.now() - startedMs) / 1000);
    if (options.once) console.log(JSON.stringify(summary));
    else progress.say(JSON.stringify(summary));
  } finally {
    await job.stop();
  }
}

function describe(world: World, fleet: readonly FleetLot[], progress: Progress): void {
  const lots = fleet.map(({ gpuCount, model, hosts }) => `${gpuCount}× ${model.name} on ${hosts.length} hosts`);
  progress.say(
    `facility ${world.deployment.facilities[0]?.address}: ${dollars(world.costAssets)} of GPUs, ` +
      `${dollars(world.seniorAssets)} senior · lots: ${lots.join("; ")}`,
  );
}

/** What a person can do next. */
function offerOf({ world, program, demo, deploymentFile, chainUrl }: Job): string {
  return [
    "",
    demo === undefined || isOlderSystem(world.deployment.addresses)
      ? `Open ${program.apiUrl} in a browser.`
      : `Open ${program.apiUrl} and press "Try it" to invest test money, or "Get started" for another role.`,
    "For the commands, in another terminal:",
    `  ${variablesLine(deploymentFile, chainUrl)}`,
    "Press Ctrl-C to stop.",
  ].join("\n");
}

/** The line that sets the commands' variables: for PowerShell on Windows, otherwise for a POSIX shell. */
function variablesLine(deploymentFile: string, chainUrl: string): string {
  if (process.platform === "win32")
    return `$env:RACKBOND_DEPLOYMENT='${deploymentFile.replaceAll("'", "''")}'; $env:RACKBOND_RPC_URL='${chainUrl}'`;
  const quotedFile = `'${deploymentFile.replaceAll("'", String.raw`'\''`)}'`;
  return `export RACKBOND_DEPLOYMENT=${quotedFile} RACKBOND_RPC_URL=${chainUrl}`;
}

/** The sources of telemetry and rents. */
function inputsOf({ scrapeFiles, powerFiles, quantiles, rateCents, seed }: RunOptions): string {
  const shape = quantiles === undefined ? "built-in quantiles" : "the quantiles of --quantiles";
  const telemetry =
    scrapeFiles.length + powerFiles.length > 0
      ? `replayed from files (scrapes: ${scrapeFiles.length}, power traces: ${powerFiles.length})`
      : `generated from seed ${JSON.stringify(seed)} and ${shape}`;
  return `telemetry ${telemetry} · ${rateCents.size > 0 ? "rents from --prices" : "built-in rents"}`;
}

/** Passes hours until enough payment dates have run, and returns how many did. */
async function runMonths(
  job: Job,
  options: RunOptions,
  progress: Progress,
  isStopping: () => boolean,
): Promise<number> {
  const firstPayment = job.paymentCount();
  let reports = 0;
  let readings = 0;
  let wasBulk = false;
  let lastHourMs = Date.now();
  const onHour = ({ isBulk, hourCount, endAt, epoch, closed }: Hour) => {
    if (options.once && wasBulk && !isBulk)
      progress.say("The past is written; the next hours run through the live agents and oracles.");
    wasBulk = isBulk;
    reports += hourCount;
    readings += closed.readings;
    const { devicesReportingCount, devicesRegisteredCount } = closed.report;
    const factor = (hourCount * HOUR_SEC) / Math.max(0.001, (Date.now() - lastHourMs) / 1000);
    lastHourMs = Date.now();
    const rows: Rows = [
      ["epoch", `${epoch}`],
      ["GPUs reporting", `${devicesReportingCount} of ${devicesRegisteredCount}`],
      ["reports", `${reports}`],
      ["readings", `${readings}`],
      ["report gas", `${closed.receipt.gasUsed}`],
      ["payments", `${job.paymentCount()}`],
    ];
    if (options.once)
      progress.show(`${dateText(endAt)} · time ×${Math.round(factor).toLocaleString("en")}`, rows, hourCount);
    else progress.show(dateText(endAt), [["reports", `${reports}`]], hourCount);
  };
  await letRun(job, {
    factor: options.factor,
    isOver: () => isStopping() || (options.once && job.paymentCount() >= options.months),
    onHour,
    onSteady: () => progress.say(`The demo has caught up; from now on an hour takes an hour.\n${offerOf(job)}`),
    say: (text) => progress.say(text),
  });
  return options.once ? job.paymentCount() : job.paymentCount() - firstPayment;
}

async function summaryOf(
  { world, program, fleet, chainUrl }: Job,
  options: RunOptions,
  months: number,
  seconds: number,
) {
  const place = world.deployment.facilities[0];
  if (place === undefined) throw new Error("the deployment has no facility");
  const { contracts } = program;
  await program.follow();
  const cash = await cashOf(contracts, place);
  const facility = contracts.facility(place.address);
  const [market] = place.markets;
  const totals = market === undefined ? undefined : await contracts.markets.market(market.id);
  const lastEpoch = program.nextEpoch() - 1n;
  return {
    months,
    cash: Object.fromEntries(Object.entries(cash).map(([name, assets]) => [name, String(assets)])),
    seed: options.seed,
    gpus: fleet.reduce((sum, lot) => sum + lot.gpuCount, 0),
    facility: place.address,
    outstanding: String(await facility.outstandingAssets(0)),
    market: { supplied: String(totals?.totalSupplyAssets ?? 0n), borrowed: String(totals?.totalBorrowAssets ?? 0n) },
    lastEpoch: String(lastEpoch),
    reportGas: String(await averageGas(contracts, 100)),
    rpc: options.once ? undefined : chainUrl,
    seconds: Math.round(seconds * 10) / 10,
  };
}

try {
  await main(readOptions(...calledAs("start", "npm start --")));
} catch (error) {
  console.error(`rackbond: ${error instanceof Error ? error.message : String(error)}`);
  if (process.env.RACKBOND_LOG === "debug") console.error(error);
  process.exitCode = 1;
}
