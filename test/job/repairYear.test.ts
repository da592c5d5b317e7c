import { expect } from "chai";

import type { LotRecord, RecordRows } from "../../server/schemas/record.ts";
import { until } from "../../world/until.ts";
import { IS_DEEP } from "../deep.ts";
import { makeUuid, startRepairs, type RepairStage, type Server } from "../worlds/repairs.ts";
import { advanceTo, getJson, HOUR_SEC, START_AT, type Page } from "../worlds/withProgram.ts";

// Five repairs in one year, by the steps of docs/guide/fleet.md. The agents report the hours around each repair, and the
// days between have reports without readings. Only a deep run has all of the year's days.

const DAYS_BETWEEN = IS_DEEP ? 92 : 4;

describe("a fleet goes through a year's repairs", function () {
  this.timeout(600_000);
  let s: RepairStage;

  before(async () => {
    s = await startRepairs();
  });
  after(() => s.stop());

  /** As many GPUs report as the preview says, and all do after the attestation. */
  async function repair(count: number, sign: () => Promise<string>, changed: readonly Server[]) {
    const announced = /GPUs that keep reporting:?\s+(\d) of 8/.exec(await sign())?.[1];
    expect([Number(announced), await s.passHour(), await s.passHour()]).to.deep.equal([count, count, count]);
    await s.attest();
    expect(await s.passHour(), "attested, with the old lists").to.equal(count);
    await s.restartAgents(changed);
    expect(await s.passHour(), "with the new list").to.equal(8);
  }

  async function waitForNext() {
    await s.skipDays(DAYS_BETWEEN);
    expect(await s.passHour()).to.equal(8);
  }

  const replace = (old: number, come: number) => () =>
    s.run(`operator replace --lot 1 --old ${makeUuid(old)} --uuid ${makeUuid(come)} ${s.oracles}`);

  it("replaces a GPU", async () => {
    expect(await s.passHour()).to.equal(8);
    s.servers[1]!.uuids[3] = makeUuid(8);
    await repair(7, replace(7, 8), [s.servers[1]!]);
  });

  it("takes that GPU back from the vendor, into the other host", async () => {
    await waitForNext();
    s.servers[0]!.uuids[1] = makeUuid(7);
    await repair(7, replace(1, 7), [s.servers[0]!]);
  });

  it("moves a dead host's GPUs to a spare server", async () => {
    await waitForNext();
    const dead = s.servers[0]!;
    dead.agent = undefined;
    expect(await s.passHour()).to.equal(4);
    s.servers[0] = { hostname: "spare", keyName: "spare", uuids: dead.uuids };
    await repair(4, s.swap, [s.servers[0]]);
  });

  it("gives a host a new key", async () => {
    await waitForNext();
    expect(await s.run("operator revoke-host --node 2")).to.contain("the host's GPUs count as down");
    s.servers[1]!.agent = undefined;
    s.servers[1]!.keyName = "renewed";
    await repair(4, s.swap, [s.servers[1]!]);
  });

  it("replaces a GPU in each host by a sorted export", async () => {
    await waitForNext();
    s.servers[0]!.uuids[0] = makeUuid(9);
    s.servers[1]!.uuids[2] = makeUuid(10);
    await repair(6, s.swap, s.servers);
  });

  it("has a service record whose rows add up to the meter, and the audit makes the same table", async () => {
    const { program, world } = s;
    // The record has whole days, once their hours are Final.
    while (program.nextEpoch() % 24n !== 0n) expect(await s.passHour()).to.equal(8);
    const last = program.nextEpoch() - 1n;
    expect(Number(last) * HOUR_SEC - START_AT).to.be.above(4 * DAYS_BETWEEN * 24 * HOUR_SEC);
    await advanceTo(world.provider, (Number(last) + 27) * HOUR_SEC);
    await program.follow();
    const readRecord = () => getJson<LotRecord>(program, "/v1/lots/1/record");
    const isAdded = ({ toEpoch, gaps }: LotRecord) =>
      toEpoch === String(last) && !gaps.some(({ isPending }) => isPending);
    await until(async () => isAdded(await readRecord()), "the record", { everyMs: 500, limitMs: 200_000 });
    expect(await readRecord()).to.deep.include({ gaps: [], isSameAsMeter: true, gpuCount: 11 });

    const { items } = await getJson<RecordRows>(program, "/v1/lots/1/record/gpus");
    const meters = await getJson<Page<{ meter: { availableGpuSec: string } }>>(
      program,
      `/v1/lots/1/meters?from=${last}&to=${last}`,
    );
    const availableSec = items.reduce((sum, { service }) => sum + Number(service!.availableSec), 0);
    expect(availableSec)
      .to.equal(Number(meters.items[0]!.meter.availableGpuSec))
      .and.be.above(200 * HOUR_SEC);

    // Each of the eight sound GPUs that came or moved waited for two hours. Those hours of the dead host's GPUs, and the
    // days without readings, are outages.
    const { total, hosts } = await readRecord();
    const countHours = (sec = "0") => Number(sec) / HOUR_SEC;
    const findGpu = (index: number) => items.find(({ name }) => name === makeUuid(index))!;
    expect(countHours(total.waitingSec)).to.equal(2 * 8);
    expect([8, 7, 1, 9].map((index) => countHours(findGpu(index).waitingSec))).to.deep.equal([4, 2, 0, 2]);
    expect(findGpu(9).service!.longestOutage!.hourCount, "until its agent had the list").to.equal(1);
    const hostDownSec = hosts.reduce((sum, { downSec }) => sum + Number(downSec), 0);
    expect(hostDownSec + Number(total.waitingSec)).to.equal(Number(total.service!.downSec));
    // The spare and the host with the new key have only the last pauses, and the hour before each agent's restart.
    const pause = 4 * 24 * DAYS_BETWEEN;
    const byHost = Object.fromEntries(hosts.map(({ nodeId, downSec }) => [nodeId, Math.floor(countHours(downSec))]));
    expect(byHost).to.deep.equal({ 1: 2 * pause + 13, 2: 3 * pause + 1, 3: 2 * pause + 5, 4: pause + 5 });
    const dead = hosts.find(({ nodeId }) => nodeId === "1")!;
    expect(dead.gpus.filter(({ movedToNodeId }) => movedToNodeId === "3")).to.have.length(4);
    expect(findGpu(7).absences).to.have.length(1);
    expect(findGpu(7).absentHourCount).to.equal(24 * DAYS_BETWEEN + 5);

    await s.run(`audit --files program/files --api ${program.apiUrl} --lot 1 --record record.csv`);
    const served = await fetch(`${program.apiUrl}/v1/lots/1/record/gpus?hasMonths=true&format=csv`);
    expect(s.readFile("record.csv")).to.equal(await served.text());
  });
});
