import { expect } from "chai";
import { network } from "hardhat";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { CHALLENGE_SEC, Pen, START_AT, deployTelemetry, idle, later, registerLots, type Reading } from "../reports.ts";

const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });

async function deployed() {
  const world = await deployTelemetry(ethers, 1);
  await registerLots(world.registry, world.operator, 4);
  return world;
}

describe("Telemetry: retired lots", () => {
  let world: Awaited<ReturnType<typeof deployed>>;
  let pen: Pen;
  const lots = [1n, 2n, 3n, 4n].map((lotId) => later(idle(lotId)));
  const without = (...lotIds: bigint[]): Reading[] => lots.filter(({ lotId }) => !lotIds.includes(lotId));

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployed);
    pen = new Pen(world.telemetry, world.oracles, networkHelpers.time);
    await pen.file(lots);
  });

  const retire = async (...lotIds: bigint[]) => {
    for (const lotId of lotIds) await world.registry.connect(world.operator).retireLot(lotId);
  };

  it("may be dropped from the list, at any position; live ones never", async () => {
    await retire(1n, 2n, 4n);
    await pen.reach();
    await expect(pen.send(await pen.report(without(1n, 2n, 3n, 4n))))
      .to.be.revertedWithCustomError(world.telemetry, "Telemetry_LotMissing")
      .withArgs(3, pen.epoch);
    await pen.file(without(1n, 4n));
    await pen.file(without(1n, 2n, 4n));
    expect(await world.telemetry.lastEpoch()).to.equal(pen.epoch - 1n);
  });

  it("keep their last meter for ever once it is recorded, and their leases are settled by it", async () => {
    const { telemetry } = world;
    await retire(1n);
    const ended = await pen.file(lots);
    const after = await pen.file(without(1n));
    await networkHelpers.time.increase(CHALLENGE_SEC);
    await telemetry.record(after.epoch, filingCall(after.filing), []);
    await expect(telemetry.meterAt(1, after.epoch)).to.be.revertedWithCustomError(telemetry, "Telemetry_NotRecorded");
    await telemetry.connect(world.stranger).recordEnds(ended.epoch, filingCall(ended.filing), [0]);
    const [last, later_] = [await telemetry.meterAt(1, ended.epoch), await telemetry.meterAt(1, after.epoch)];
    expect([...later_]).to.deep.equal([...last]);
    expect(last.availableGpuSec).to.equal(lots[0]!.availableGpuSec);
    await expect(telemetry.meterAt(1, after.epoch + 1n)).to.be.revertedWithCustomError(
      telemetry,
      "Telemetry_NotRecorded",
    );
  });

  it("have no last meter before they are retired, so nobody can stop a live lot's meter", async () => {
    const { telemetry, registry } = world;
    const before = await pen.file(lots);
    await retire(2n);
    const retiredAt = await registry.retiredAt(2);
    await networkHelpers.time.increase(CHALLENGE_SEC);
    for (const [lotId, at] of [
      [1n, 0n],
      [2n, retiredAt],
    ] as const) {
      await expect(telemetry.recordEnds(before.epoch, filingCall(before.filing), [lotId - 1n]))
        .to.be.revertedWithCustomError(telemetry, "Telemetry_NotRetired")
        .withArgs(lotId, before.epoch, at);
    }
  });
});
