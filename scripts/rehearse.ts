import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Command, Option } from "commander";

import { openClosing, toldToEnd, type Closing } from "../server/base/closing.ts";
import { messageOf } from "../server/base/failure.ts";
import { centsOf } from "../server/model/dealFigures.ts";
import { later } from "../server/model/dealTerms.ts";
import { auditRecord } from "./rehearse/auditing.ts";
import { countRequests } from "./rehearse/counting.ts";
import { FAST_HOURS, fastPartText } from "./rehearse/fastBlocks.ts";
import { BLOCK_GAS, type Fork } from "./rehearse/geth.ts";
import { COMPRESSED, passHours } from "./rehearse/hours.ts";
import { MUTABLE_SUBJECTS } from "./rehearse/life/inbox.ts";
import { PLOTS } from "./rehearse/life/plot.ts";
import { rehearseLife } from "./rehearse/life/story.ts";
import { FREE_CREDITS } from "./rehearse/limits.ts";
import { SHAPES } from "./rehearse/network.ts";
import { openFacility } from "./rehearse/opening.ts";
import { checkServices, claimMonth } from "./rehearse/outcome.ts";
import { startServices } from "./rehearse/services.ts";
import { setStage, type Stage } from "./rehearse/stage.ts";
import { whole } from "../world/options.ts";

// Takes the real commands and services from an empty chain to a paid claim (test/README.md). Progress
// goes to standard error, the result to standard output.

interface Given {
  chain: keyof typeof SHAPES;
  geth?: Fork;
  hours?: number;
  minutes: number;
  count: boolean;
  json: boolean;
  keep: boolean;
  life?: keyof typeof PLOTS;
  mute?: string[];
}

/** The month's last report is filed two hours after its end, and can be challenged for a day. */
const FINAL_HOURS = 26;

async function rehearse(given: Given, stage: Stage, closing: Closing) {
  const opened = await openFacility(stage);
  const realTime = openClosing();
  closing.add(() => realTime.close());
  const counted = given.count ? await countRequests(opened, given.minutes, realTime) : undefined;
  await realTime.close();

  const monthHours = (later(stage.startAt, 1) - stage.startAt) / 3_600;
  const hourCount = given.hours ?? monthHours + FINAL_HOURS;
  const services = await startServices(opened, COMPRESSED, closing);
  const allocatedSecs = counted === undefined ? [] : [counted.allocatedSec];
  const passed = await passHours(opened, services, allocatedSecs.length, hourCount);
  allocatedSecs.push(...passed.allocatedSecs);
  const monthSec = allocatedSecs.slice(0, monthHours).reduce((sum, sec) => sum + sec, 0n);
  await checkServices(opened, services, hourCount);
  const paid = given.hours === undefined ? await claimMonth(opened, services, monthSec) : undefined;
  await auditRecord(opened, services, hourCount, paid);
  const refused = Object.fromEntries([...services.accounts].map(([name, account]) => [name, account.refused]));
  return {
    chain: given.chain,
    geth: given.geth,
    hourCount,
    paid,
    fast: passed.fast,
    refused,
    aDay: counted?.usage,
    durationSec: Math.round(process.uptime()),
  };
}

function summaryText({
  chain,
  geth,
  hourCount,
  paid,
  fast,
  aDay = {},
  durationSec,
}: Awaited<ReturnType<typeof rehearse>>): string {
  const where = geth === undefined ? chain : `${chain} on Geth (${geth})`;
  const lines = [`${where}: ${hourCount} hours reported and audited in ${durationSec} s`];
  if (paid !== undefined)
    lines.push(
      `rent $${centsOf(BigInt(paid.rentAssets))}, as the readings give; the senior holder claimed $${centsOf(BigInt(paid.claimedAssets))}`,
    );
  if (fast !== undefined) lines.push(fastPartText(fast));
  else if (chain === "l2") lines.push(`no fast blocks: they need anvil, and more than ${FAST_HOURS.last} hours`);
  for (const [name, { requests, credits }] of Object.entries(aDay))
    lines.push(`${name.padEnd(8)} ${requests} requests a day, ${credits} of ${FREE_CREDITS.perDay} free credits`);
  return lines.join("\n");
}

const given = new Command("npm run rehearse --")
  .description(
    "Deploys to a local chain that looks like a public one, and runs four oracles, the keeper and the API until a month's rent is claimed.",
  )
  .addOption(
    new Option("--chain <kind>", "blocks of 12 seconds; or of one, and for some hours of 0.2")
      .choices(Object.keys(SHAPES))
      .default("l1"),
  )
  .addOption(
    new Option("--geth <fork>", "use a real Geth with this fork's rules; needs Go").choices(Object.keys(BLOCK_GAS)),
  )
  .option("--hours <n>", "end after so many hours, without rent", whole(14, 600))
  .option("--minutes <n>", "length of each of the two spans in which requests are counted", whole(6, 25), 10)
  .option("--no-count", "do not count requests, which takes real time")
  .option("--json", "print the result as one line of JSON", false)
  .addOption(
    new Option(
      "--life [story]",
      "instead, run one deal from its application to its close or a default, with Safes as its parties",
    )
      .choices(Object.keys(PLOTS))
      .preset("whole")
      .conflicts(["chain", "geth", "hours", "minutes", "count", "json"]),
  )
  .addOption(
    new Option("--mute <subjects...>", "run that life without these notices")
      .choices(MUTABLE_SUBJECTS)
      .implies({ life: "whole" }),
  )
  .option("--keep", "keep the folder with the logs even if nothing failed", false)
  .showHelpAfterError()
  .parse()
  .opts<Given>();
const folder = mkdtempSync(join(tmpdir(), "rackbond-rehearsal-"));
const log = (text: string) => process.stderr.write(`${process.uptime().toFixed(0).padStart(5)} s  ${text}\n`);
const abort = new AbortController();
void toldToEnd().then(() => abort.abort());
const closing = openClosing();
const fail = (error: unknown) => {
  log(abort.signal.aborted ? "stopped" : messageOf(error));
  process.exitCode = 1;
};
try {
  log(`the logs are in ${folder}`);
  if (given.life !== undefined) {
    const muted = given.mute ?? [];
    await rehearseLife({ plot: PLOTS[given.life], muted, folder, signal: abort.signal, print: console.log });
    log("done");
  } else {
    const stage = await setStage(
      { shape: SHAPES[given.chain], fork: given.geth, folder, signal: abort.signal, log },
      closing,
    );
    const result = await rehearse(given, stage, closing);
    console.log(given.json ? JSON.stringify(result) : summaryText(result));
    for (const [name, { credits }] of Object.entries(result.aDay ?? {}))
      if (credits > FREE_CREDITS.perDay) fail(new Error(`${name} needs more than a free account`));
  }
} catch (error) {
  fail(error);
}
await closing.close().catch(fail);
if (process.exitCode === undefined && !given.keep) rmSync(folder, { recursive: true, force: true });
