import { hash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { expect } from "chai";

import { openClosing, toldToEnd } from "../../../server/base/closing.ts";
import { launch } from "../../../world/launch.ts";
import { openDoubles } from "../../server/notify/doubles.ts";
import { reportOf, smallFleet, startMonitorWorld } from "../../worlds/monitor.ts";

// A step of `npm run compat`: this version goes on with the folders of an older monitor.
// To run it alone: node test/job/monitor/upgrade.ts FOLDER_OF_THE_OLDER_BUILD

const at = (hour: number) => Date.UTC(2026, 0, 31, 23 + hour) / 1000;
const WAIT_MS = 1_200_000;
const hashIn = (summary: string) => /^Certificate hash: (\w+)/m.exec(summary)![1]!;
const TERMS = "--cost-per-gpu 30000 --commissioned 2025-02-01";

async function openStage(build: string, fromHour: number) {
  const world = await startMonitorWorld(at(fromHour), 120);
  closing.add(() => world.stop());
  const path = (name: string) => join(world.folder, name);
  const text = (name: string) => readFileSync(path(name), "utf8");
  const run = (line: string) => world.run(...line.split(" ")).output();
  const runOlder = (line: string) => {
    const node = [process.execPath, "--import", import.meta.resolve("../../worlds/shiftedClock.ts")];
    const command = [...node, resolve(build, "server/cli/rackbond.ts"), "monitor", ...line.split(" ")];
    const running = launch(command, { folder: world.folder, variables: { CLOCK_FILE: path("clock") } });
    closing.add(() => running.stop());
    return running;
  };
  const passTo = async (hour: number, gpus = smallFleet()) => {
    await world.scrape(gpus, at(hour) + 150);
    world.setClock(at(hour) + 150);
  };
  return { world, path, text, run, runOlder, passTo };
}

/** The contracts of an older monitor take a new host, although a platform's would refuse that as new business. */
async function growFolderOf(build: string): Promise<void> {
  const { world, text, run, runOlder, passTo } = await openStage(build, -4);
  await passTo(-3);
  await runOlder(`init fleet --prometheus ${world.prometheus.url} --port 0 ${TERMS}`).output();
  const older = runOlder("start fleet");
  await older.ready(/the portal is at (\S+)/, WAIT_MS);
  await passTo(-2);
  await reportOf(older, at(-3));
  await older.stop();

  const grown = [...smallFleet(), { ...smallFleet()[0]!, index: 200, hostname: "train-2" }];
  await passTo(-1, grown);
  await run(`init fleet ${TERMS}`);
  const monitor = await world.start("fleet");
  await passTo(26, grown);
  expect(await reportOf(monitor, at(0))).to.equal("25 of 25 GPUs");
  await monitor.ready(/saved the collateral report in (\S+)/, WAIT_MS);
  await monitor.stop();
  const summary = text("fleet/reports/2026-01/summary.txt");
  expect(summary).to.contain("600,000.00");
  process.stdout.write(await run(`audit fleet --hash ${hashIn(summary)}`));
}

/** The older monitor saves and mails a month, which this version serves, restates and audits. */
async function upgradeFrom(build: string): Promise<void> {
  const { world, path, text, run, runOlder, passTo } = await openStage(build, -1);
  const doubles = openDoubles();
  closing.add(() => doubles.close());
  const mail = await doubles.mail();

  await passTo(0);
  const terms = `${TERMS} --advance-rate 50 --lender 例示銀行 --borrower A&B`;
  await runOlder(`init fleet --prometheus ${world.prometheus.url} --port 0 ${terms}`).output();
  const smtp = { host: "127.0.0.1", port: mail.port, from: "monitor@example.org" };
  writeFileSync(path("fleet/notify.json"), JSON.stringify({ smtp, recipients: [{ email: "lender@example.org" }] }));
  const older = runOlder("start fleet");
  await older.ready(/the portal is at (\S+)/, WAIT_MS);
  await passTo(1);
  await reportOf(older, at(0));
  await passTo(26);
  await older.ready(/mailed the report for (2026-01)/, WAIT_MS);
  await older.stop();
  const oldHash = hashIn(text("fleet/reports/2026-01/summary.txt"));
  const oldPdf = readFileSync(path("fleet/reports/2026-01/collateral-report.pdf"));

  await run("export fleet forged");
  const schedule = "forged/reports/2026-01/schedule.json";
  const hasSchedule = existsSync(path(schedule));
  // From 0.6.0 on a month is valued from its own schedule, and before from the chain's file. Neither has a signature, so
  // only the lender's hash shows that the advance rate was raised, or a cost doubled.
  if (hasSchedule) writeFileSync(path(schedule), text(schedule).replace(": 5000", ": 10000"));
  else {
    const word = (dollars: number) => (dollars * 1e6).toString(16).padStart(64, "0");
    const state = text("forged/record/chain.state.json").replaceAll(word(480_000), word(960_000));
    writeFileSync(path("forged/record/chain.state.json"), state);
    writeFileSync(path("forged/record/chain.journal"), `${hash("sha256", state)}\n`);
  }
  const forged = await world.run("audit", "forged", "--hash", oldHash).ended;
  expect(forged.out, forged.said)
    .to.contain(hasSchedule ? "borrowing base 576,000.00" : "collateral 960,000.00")
    .and.contain("rewritten");

  const monitor = await world.start("fleet");
  await passTo(27);
  expect(await reportOf(monitor, at(26))).to.equal("24 of 24 GPUs");
  const { holder } = JSON.parse(text("fleet/record/terms.json")) as { holder: string };
  const served = await fetch(`${monitor.url}/v1/collateral.pdf?holder=${holder}&from=2026-01-01&to=2026-01-31`, {
    headers: monitor.headers,
  });
  expect(oldPdf.equals(await served.bytes()), "the portal serves the PDF that was mailed").to.equal(true);
  // 720,000 lose 400 a day, from 576,000 at the end of January.
  expect(await run("report fleet --out now")).to.contain("eligible collateral 575,600.00 USD");
  expect(text("now/change.csv")).to.contain("576000");

  writeFileSync(path("fleet/hosts.csv"), text("fleet/hosts.csv").replaceAll(",30000,", ",20000,"));
  await run("correct fleet");
  const restated = await run("restate fleet --month 2026-01 --reason Invoices");
  expect(restated).to.contain("eligible collateral 384,000.00 USD, borrowing base 192,000.00 USD");
  await passTo(28);
  await monitor.ready(/mailed the report for (2026-01-restated-1)/, WAIT_MS);
  expect(mail.got.filter((one) => one.includes("Subject: Collateral report for"))).to.have.length(2);
  await run("export fleet copy");
  await monitor.stop();
  process.stdout.write(await run(`audit copy --hash ${oldHash} --hash ${hashIn(restated)}`));
}

const closing = openClosing();
if (import.meta.main) {
  const build = process.argv[2];
  if (build === undefined) throw new Error("give the folder of an older build, such as one in cache/compat");
  const interrupted = toldToEnd().then(() => Promise.reject(new Error("interrupted")));
  await Promise.race([upgradeFrom(build).then(() => growFolderOf(build)), interrupted]).finally(() => closing.close());
}
