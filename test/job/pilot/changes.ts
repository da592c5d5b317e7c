import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { freePort } from "../../../server/base/freePort.ts";
import { until } from "../../../world/until.ts";
import { firstFirms } from "./launch.ts";
import { ETHER, GPU_COUNT, PATIENT, type Firm, type Pilot } from "./network.ts";
import { listUnexpected } from "./warnings.ts";

// The network changes while it runs, and breaks. Three of four oracles make a report, so with one stopped, a report
// shows that each of the others works.

export const lastFirms = ({ platform, newFirm, firmB, firmC }: Pilot) => [platform, newFirm, firmB, firmC];

export async function backUpAndStopHost(pilot: Pilot): Promise<void> {
  const { firmB, secondHost, host } = pilot;
  expect(await firmB.runCron("backup/oracle")).to.equal("");
  await secondHost.stop("agent");
  expect(await pilot.passHour([host])).to.equal(GPU_COUNT);
  const { hasFailed, text } = await pilot.status();
  expect(hasFailed, text).to.equal(false);
}

/** Firm B loses its database and files, and is away for an hour. */
export async function restoreBackup(pilot: Pilot): Promise<void> {
  const { firmB, host } = pilot;
  await firmB.stop("oracle");
  const data = join(firmB.folder, "oracle/data");
  for (const name of readdirSync(data).filter((one) => !one.startsWith("report.mark")))
    rmSync(join(data, name), { recursive: true });
  expect(await pilot.passHour([host])).to.equal(GPU_COUNT);
  expect(await firmB.follow("restore")).to.match(/The backup in backup\/oracle is from .* ago/);
  await firmB.start("oracle");
}

/** The deployer rebuilds the list, which these firms copy. Returns the file that appoints new signers, if there are any. */
export async function relist(pilot: Pilot, firms: readonly Firm[]): Promise<string | undefined> {
  const file = /govern send (\S+)/.exec(await pilot.deployer.follow("relist"))?.[1];
  for (const firm of firms) pilot.equip(firm);
  return file;
}

export async function payBond(pilot: Pilot, firm: Firm): Promise<void> {
  await pilot.makeKey(firm, ETHER.other);
  await firm.follow("bond");
}

export async function replaceFirm(pilot: Pilot): Promise<void> {
  const { deployer, firmA, firmC, newFirm, operator, host } = pilot;
  await newFirm.follow("init");
  newFirm.send("oracle/card.json", deployer, `cards/${newFirm.name}.json`);
  rmSync(join(deployer.folder, `cards/${firmA.name}.json`));
  const FILE = await relist(pilot, [...firstFirms(pilot), newFirm]);
  await newFirm.start("oracle");
  await payBond(pilot, newFirm);
  await deployer.follow("appoint", { FILE });
  const signers = await pilot.contracts().telemetry.signers();
  expect([...signers]).to.have.members(lastFirms(pilot).map((firm) => firm.card().reportAddress));
  expect(await pilot.passHour([host])).to.equal(GPU_COUNT);

  await operator.follow("refresh");
  operator.send("published/lot-1", host, "lot-1");
  expect(host.read("lot-1/agent.env")).to.contain(newFirm.url).and.not.contain(firmA.url);
  await host.stop("agent");
  await host.start("agent");
  await firmA.stop("oracle");
  expect(await relist(pilot, lastFirms(pilot))).to.equal(undefined);
  // The new firm and the restored one must both sign this hour.
  await firmC.stop("oracle");
  expect(await pilot.passHour([host])).to.equal(GPU_COUNT);
  await firmC.start("oracle");
}

export async function expectNoLostHour(pilot: Pilot): Promise<void> {
  const { telemetry } = pilot.contracts();
  const { items } = await pilot.fromPortal<{ items: { epoch: string; devicesReportingCount: string }[] }>("/v1/epochs");
  const lastEpoch = Number(await telemetry.lastEpoch());
  expect(items.map(({ epoch }) => lastEpoch - Number(epoch))).to.deep.equal([0, 1, 2, 3, 4, 5, 6]);
  for (const { devicesReportingCount } of items) expect(Number(devicesReportingCount)).to.be.at.least(GPU_COUNT);
}

/** Waits until `deploy status` fails with a line that has the fault and its remedy, or until it passes as expected. */
export async function untilStatus(pilot: Pilot, line?: RegExp): Promise<void> {
  let text = "";
  const isSo = async () => {
    const status = await pilot.status();
    text = status.text;
    if (line !== undefined) return status.hasFailed && line.test(text);
    return !status.hasFailed && listUnexpected([{ script: "deploy status", out: text }]).length === 0;
  };
  await until(isSo, () => `${String(line ?? "no failure and no unexpected warning")} in:\n${text}`, {
    ...PATIENT,
    everyMs: 5_000,
  });
}

export async function nameFaults(pilot: Pilot): Promise<void> {
  const { platform, firmB, chain } = pilot;
  await untilStatus(pilot);

  await platform.stop("keeper");
  await untilStatus(pilot, /^FAIL +Keeper.*does not answer.*starts `?rackbond keeper/m);
  await platform.start("keeper");

  await chain.setBalance(firmB.card().gasAddress, "0");
  await untilStatus(pilot, new RegExp(`^FAIL +Gas.*Firm B.*Send ETH to ${firmB.card().gasAddress}`, "m"));
  await chain.setBalance(firmB.card().gasAddress, ETHER.gasKey);

  await firmB.stop("oracle");
  await untilStatus(pilot, /^FAIL +Oracles +Firm B does not answer.*starts `?rackbond oracle/m);

  await firmB.start("oracle", { RACKBOND_PEER_PORT: String(await freePort()) });
  await untilStatus(pilot, /^FAIL +Oracles.*peer.*Firm B.*(?:opens|firewall)/m);
  await firmB.stop("oracle");

  const methodology = firmB.read("oracle/methodology.json");
  mkdirSync(join(firmB.folder, "other"));
  writeFileSync(join(firmB.folder, "other/methodology.json"), methodology.replace(/(pueE4":\s*"?1)\d/, "$19"));
  expect(firmB.read("other/methodology.json")).to.not.equal(methodology);
  await firmB.start("oracle", { RACKBOND_METHODOLOGY: "other/methodology.json" });
  await untilStatus(pilot, /^FAIL +Oracles +Firm B.*methodology.*copies the platform's methodology\.json/m);
  await firmB.stop("oracle");

  await firmB.start("oracle");
  await untilStatus(pilot);
}
