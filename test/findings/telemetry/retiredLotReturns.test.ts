import { expect } from "chai";
import { network } from "hardhat";

import { lotList, RETIRED_SEC } from "../../../server/protocol/telemetry/lotList.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { Pen, START_AT, deployTelemetry, idle, later, registerLots } from "../../contracts/reports.ts";

// This stays a risk, because it needs a quorum that signs a false report.

describe("Findings: a retired lot that has left the reports", () => {
  it("can return with new counters, but honest oracles never name it again", async () => {
    const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });
    const { registry, operator, telemetry, oracles } = await deployTelemetry(ethers, 1);
    await registerLots(registry, operator, 1);
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    await pen.file([later(idle(1n))]);
    await registry.connect(operator).retireLot(1);
    await pen.file([]);
    expect(await accepted(pen.file([idle(1n)]))).to.equal(true);
    for (const at of [1n + RETIRED_SEC, 2n ** 40n])
      expect(lotList([{ lotId: 1n, attestedAt: 0n, retiredAt: 1n }], at)).to.deep.equal([]);
  }).timeout(120_000);
});
