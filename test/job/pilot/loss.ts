import { expect } from "chai";

import { until } from "../../../world/until.ts";
import { lastFirms, payBond, relist, untilStatus } from "./changes.ts";
import { withKeeperPort } from "./launch.ts";
import { ETHER, GPU_COUNT, PATIENT, type Pilot } from "./network.ts";
import type { Watcher } from "./notices.ts";

// The platform loses the machine of its oracle, its API and its keeper, and has only the crontab's backups.

const BACKUPS = ["backup/oracle", "backup/api"];
/** Only the API's database has this draft. */
const DRAFT = 'rackbond operator lease draft --api "$PORTAL" --lot 2 --lessee "$LESSEE" --rent 15000';

export async function saveAll({ platform, secondOperator, ground }: Pilot): Promise<void> {
  const { out } = await secondOperator.run(DRAFT);
  expect(out).to.match(/^draftId: /m);
  ground.known["SAVED_DRAFT"] = /^draftId: (\w+)/m.exec(out)![1]!;
  for (const backup of BACKUPS) expect(await platform.runCron(backup)).to.equal("");
}

export async function recover(pilot: Pilot, watcher: Watcher): Promise<void> {
  const { platform, deployer, firmB, lessee, host, chain } = pilot;
  await platform.loseMachine("backup");

  const keeper = /keeper's address is (\w+)/.exec(await platform.follow("init-platform", {}, withKeeperPort))![1]!;
  await chain.setBalance(keeper, ETHER.gasKey);
  platform.send("oracle/card.json", deployer, `cards/${platform.name}.json`);
  const FILE = await relist(pilot, lastFirms(pilot));
  expect(await platform.follow("restore")).to.contain("isMarkLost: false");
  await platform.follow("restore-api");
  await platform.start("oracle");
  await Promise.all([platform.start("api"), platform.start("keeper"), payBond(pilot, platform)]);
  await deployer.follow("appoint", { FILE });
  expect(await relist(pilot, lastFirms(pilot))).to.equal(undefined);

  // The new key must sign this hour.
  await firmB.stop("oracle");
  expect(await pilot.passHour([host])).to.equal(GPU_COUNT);
  await firmB.start("oracle");
  const signed = await lessee.run('rackbond lessee sign --draft "$SAVED_DRAFT" --dry-run');
  expect(signed.code, signed.out).to.equal(0);
  await untilStatus(pilot);
  await platform.follow("check");

  // A backup fails while it lacks a reported hour, such as those between the last backup and the loss.
  for (const backup of BACKUPS) {
    let mail = "";
    const isSaved = async () => (mail = await platform.runCron(backup)) === "";
    await until(isSaved, () => `a whole ${backup}:\n${mail}`, { ...PATIENT, everyMs: 10_000 });
  }
  expect(platform.read("backup/oracle/report.mark.made")).to.contain(platform.card().reportAddress.toLowerCase());
  await watcher.setUp();
}
