import { expect } from "chai";
import { network } from "hardhat";

import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import {
  deployTelemetry,
  HOUR_SEC,
  idle,
  later,
  MAX_DELAY_SEC,
  Pen,
  plain,
  registerLots,
  START_EPOCH,
} from "../../contracts/reports.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// Without oracles no period of a lease could be settled. So deposits and prepaid rent stayed in the leases for ever, and
// the lots stayed let.

const SILENT_AT = (START_EPOCH + 2n) * HOUR_SEC + MAX_DELAY_SEC + 720n * HOUR_SEC;

describe("declareSilence, after two reports", () => {
  const fresh = setUpOnce(async () => {
    const { ethers, networkHelpers } = await network.create();
    const { registry, operator, stranger, telemetry, oracles } = await deployTelemetry(ethers, 1);
    await registerLots(registry, operator, 1);
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    await pen.file([later(idle(1n))]);
    const { epoch, filing } = await pen.file([later(idle(1n), 2n)]);
    const declareAt = async (timeAt: bigint) => {
      await networkHelpers.time.setNextBlockTimestamp(timeAt);
      return await telemetry.connect(stranger).declareSilence();
    };
    const lacks = (missingEpoch: bigint) =>
      expect(telemetry.meterAt(1, missingEpoch)).to.be.revertedWithCustomError(telemetry, "Telemetry_NotRecorded");
    const record = () => telemetry.record(epoch, filingCall(filing), [0]);
    return { networkHelpers, telemetry, pen, epoch, declareAt, lacks, record };
  });

  it("waits for thirty days, and covers only the hours that are too old for a report", async () => {
    const { telemetry, epoch, declareAt, lacks, record } = await fresh();
    await expect(declareAt(SILENT_AT - 1n))
      .to.be.revertedWithCustomError(telemetry, "Telemetry_NotSilent")
      .withArgs(SILENT_AT, SILENT_AT - 1n);
    await expect(declareAt(SILENT_AT))
      .to.emit(telemetry, "SilenceDeclared")
      .withArgs(epoch, epoch + 719n);
    await expect(declareAt(SILENT_AT + 1n))
      .to.emit(telemetry, "SilenceDeclared")
      .withArgs(epoch, epoch + 720n);
    await record();
    expect((await telemetry.meterAt(1, epoch + 720n)).availableGpuSec).to.equal(16n * HOUR_SEC);
    await lacks(epoch + 721n);
  });

  it("gives the meters and the count that a skip gives, and lets no lessee leave out what was reported", async () => {
    const { networkHelpers, telemetry, pen, epoch, declareAt, lacks, record } = await fresh();
    await declareAt(SILENT_AT);
    for (const missingEpoch of [epoch - 1n, epoch, epoch + 1n]) await lacks(missingEpoch);
    await record();
    const silent = plain(await telemetry.meterAt(1, epoch + 1n));
    const counts = () => Promise.all([0n, 1n, 719n, 720n].map((hours) => telemetry.skippedCount(epoch + hours)));
    expect(await counts()).to.deep.equal([0n, 1n, 719n, 719n]);
    const { filing } = await pen.fileSkip();
    expect(await counts()).to.deep.equal([0n, 1n, 719n, 719n]);
    await networkHelpers.time.increase(24n * HOUR_SEC);
    await telemetry.record(epoch + 1n, filingCall(filing), [0]);
    expect(silent).to.deep.equal(plain(await telemetry.meterAt(1, epoch + 1n)));
  });

  it("is not needed to know up to which hour meters are filed and not halted", async () => {
    const { telemetry, epoch } = await fresh();
    expect(await telemetry.filedUntilAt()).to.equal((epoch + 1n) * HOUR_SEC);
    await telemetry.halt(epoch + 5n);
    expect(await telemetry.filedUntilAt()).to.equal((epoch + 1n) * HOUR_SEC);
    await telemetry.halt(epoch);
    expect(await telemetry.filedUntilAt()).to.equal(epoch * HOUR_SEC);
    await telemetry.resolve(false);
    expect(await telemetry.filedUntilAt()).to.equal((epoch + 1n) * HOUR_SEC);
  });

  it("is refused in a halt, and void after it, when late reports are possible", async () => {
    const { telemetry, epoch, declareAt, lacks, record } = await fresh();
    await declareAt(SILENT_AT);
    await record();
    await telemetry.halt(epoch);
    await expect(telemetry.declareSilence()).to.be.revertedWithCustomError(telemetry, "Telemetry_Halted");
    await telemetry.resolve(false);
    await lacks(epoch + 1n);
    await expect(telemetry.declareSilence()).to.be.revertedWithCustomError(telemetry, "Telemetry_NotSilent");
  });
});
