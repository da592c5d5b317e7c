import { expect } from "chai";
import { network } from "hardhat";

import { reportReader } from "../../../server/cli/auditor/energyFacts.ts";
import { unpackMeter } from "../../../server/protocol/telemetry/meter.ts";
import { metersOfWords } from "../../../server/protocol/telemetry/report.ts";
import {
  deployTelemetry,
  idle,
  later,
  NEVER_AT,
  Pen,
  registerLots,
  START_AT,
  START_EPOCH,
} from "../../contracts/reports.ts";

const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });

describe("the reports that `auditor energy` reads", () => {
  it("are the last ones before skipped hours, and never one that was rolled back", async () => {
    const { telemetry, registry, operator, oracles } = await deployTelemetry(ethers, 1);
    await registerLots(registry, operator, 1);
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    const after = (hourCount: bigint) => later(idle(1n), hourCount);
    await pen.file([after(1n)]);
    const { filing } = await pen.file([after(2n)]);
    await pen.file([after(3n)]);
    await telemetry.halt(START_EPOCH + 2n);
    await telemetry.resolve(true);
    await telemetry.setConfig(oracles, 1, NEVER_AT);
    [pen.epoch, pen.prior] = [START_EPOCH + 2n, filing];
    await pen.fileSkip();
    await pen.file([after(3n)]);

    const wordsAt = reportReader(telemetry, await telemetry.lastEpoch());
    const energyAt = async (hour: bigint) =>
      metersOfWords(await wordsAt(START_EPOCH + hour)).map((words) => unpackMeter(words).itEnergyWh);
    expect(await energyAt(-1n)).to.deep.equal([]);
    expect(await energyAt(2n)).to.deep.equal([after(2n).itEnergyWh]);
    expect(await energyAt(3n)).to.deep.equal([after(3n).itEnergyWh]);
  });
});
