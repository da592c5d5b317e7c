import { chmodSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { PATH, useInstallation } from "../../packages/installation.ts";
import * as changes from "./changes.ts";
import * as deal from "./deal.ts";
import * as launch from "./launch.ts";
import * as loss from "./loss.ts";
import { openPilot, type Pilot } from "./network.ts";
import { noticeFaults, openWatcher, type Watcher } from "./notices.ts";
import { PROVIDER_KEY, guideBlocks } from "./party.ts";
import * as portal from "./portal.ts";
import { listUnexpected } from "./warnings.ts";

// Each test goes on where the one before has ended. After a failure, the parties' folders and logs are kept.

describe("a pilot of separate firms, as its guide says", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const { modules } = useInstallation();
  const closing = openClosing();
  let folder: string;
  let pilot: Pilot;
  let watcher: Watcher;
  let isDone = false;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-pilot-"));
    chmodSync(folder, 0o755); // under root, PostgreSQL runs as another user
    pilot = await openPilot(folder, [join(modules(), ".bin"), PATH].join(delimiter), closing);
  });

  after(async () => {
    await closing.close();
    if (isDone) rmSync(folder, { recursive: true, force: true });
    else process.stderr.write(`The pilot's folders and logs are in ${folder}\n`);
  });

  it("lets each party make its own keys", () => launch.makeCardsAndKeys(pilot));
  it("refuses each bad card before the first transaction", () => launch.refuseBadCards(pilot));
  it("deploys from the cards", () => launch.deploy(pilot));
  it("starts the servers from their folders", () => launch.startServers(pilot));
  it("registers and attests a lot with the deployment file and the portal's address", () =>
    launch.registerAndAttest(pilot));
  it("needs 20 steps for the first report, and four for a firm", () => launch.countSteps(pilot));
  it("raises no alarm from the crontab's search for faults before the first report", () => launch.proveNothing(pilot));
  it("opens a lease", () => deal.openLease(pilot));
  it("creates the facility, which the running servers take", () => deal.createFacility(pilot));
  it("admits a new investor, who subscribes", () => deal.subscribe(pilot));
  it("pays the operator the price of its lot, and warns that it is in no report yet", () => deal.draw(pilot));
  it("keeps the deal healthy until the first report", () => deal.stayHealthy(pilot));
  it("reaches the first report", () => launch.reachFirstReport(pilot));
  it("lends against its shares within ten minutes of that report", () => deal.borrowSoon(pilot));
  it("passes the auditor's check of that report", () => pilot.auditor.follow("audit"));
  it("has no unexpected warning in its status", () => changes.untilStatus(pilot));
  it("passes the checks of a firm and the platform, and takes a bond", () => launch.passChecks(pilot));
  it("passes an agent's check, which fails with the portal as its oracle", () => launch.checkAgent(pilot));
  it("tells once of an expiring certificate, a stopped keeper and a lost quorum", async () =>
    await noticeFaults(pilot, (watcher = await openWatcher(pilot))));
  it("registers a lot in the portal", () => portal.registerInPortal(pilot));
  it("shows a healthy host as reporting", () => portal.showHealthyHosts(pilot));
  it("reports without a stopped host, after a firm's backup", () => changes.backUpAndStopHost(pilot));
  it("reports while a firm restores its backup", () => changes.restoreBackup(pilot));
  it("shows a stopped host as missing", () => portal.showMissingHost(pilot));
  it("saves the platform's oracle and API by the crontab", () => loss.saveAll(pilot));
  it("reports while a firm is replaced", () => changes.replaceFirm(pilot));
  it("brings the platform back from those backups after the loss of its machine", () => loss.recover(pilot, watcher));
  it("has lost no hour", () => changes.expectNoLostHour(pilot));
  it("names five faults in the status, each with its remedy", () => changes.nameFaults(pilot));
  it("follows a year's worth of blocks", () => pilot.chain.addYearOfBlocks());
  it("tells once of a second deal that the keeper lacks", () => deal.createSecondFacility(pilot, watcher));
  it("closes that deal", () => deal.closeSecondDeal(pilot));
  it("takes the investor's first order from the command line", () => deal.order(pilot));
  it("takes its first buy order from the portal", () => portal.orderInPortal(pilot));
  it("lends again on the old chain", () => deal.borrow(pilot));
  it("pays its claim after a month", () => deal.claim(pilot));
  it("hands the roles over", () => deal.handOver(pilot));

  it("has printed no warning that it does not expect", () =>
    expect(listUnexpected(pilot.ground.printed)).to.deep.equal([]));

  it("has run every block of the guide, and logged no provider's key and no false alarm", () => {
    // A block without a command, such as an export, is no step.
    const blocks = [...guideBlocks()].flatMap(([name, code]) => (/^rackbond /m.test(code) ? name : []));
    expect(pilot.ground.steps.map(({ block }) => block)).to.include.members(blocks);
    const logs = globSync(join(folder, "*.log"));
    expect(logs.length).to.be.above(10);
    const logsWith = (text: string) => logs.filter((log) => readFileSync(log, "utf8").includes(text));
    expect(logsWith(PROVIDER_KEY)).to.deep.equal([]);
    expect(logsWith("Outbox_DoneElsewhere")).to.deep.equal([]);
    isDone = true;
  });
});
