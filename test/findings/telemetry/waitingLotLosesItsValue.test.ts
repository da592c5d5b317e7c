import { expect } from "chai";

import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";
import { Pen, idle, later, oracleWallets, type Reading } from "../../contracts/reports.ts";

// The figures of "Too many lots" in docs/rules/limits.md. The test signs the reports.

const DAY = 86_400;

describe("A lot that waits for a place in the reports", function () {
  this.timeout(300_000);

  it("can be drawn on, owes its fixed rent, is worth nothing after five weeks, and recovers when it enters", async () => {
    const w = await guardedWorld();
    await w.perform(); // The contracts allow the draw on a lot that no report has named.
    const telemetry = await w.ethers.getContractAt("Telemetry", w.addresses.telemetry);
    const valuation = await w.ethers.getContractAt("Valuation", w.addresses.valuation);
    const pen = new Pen(telemetry, oracleWallets(1), w.time);
    pen.epoch = await telemetry.startEpoch();
    const filings = new Map<bigint, Pen["prior"]>();
    const fileUntil = async (day: number, lines: () => Reading[]) => {
      while (pen.epoch * 3600n < w.startAt + day * DAY) {
        const { epoch, filing } = await pen.file(lines());
        filings.set(epoch, filing);
      }
    };
    const observe = async (day: number) => {
      const epoch = BigInt((w.startAt + day * DAY) / 3600 - 1);
      const filing = filings.get(epoch)!;
      await telemetry.record(
        epoch,
        filingCall(filing),
        filing.meters.map((_, i) => i),
      );
      await valuation.observe(1, w.startAt + day * DAY);
      return await valuation.workingShareBps(1);
    };

    await fileUntil(16, () => []);
    expect(await observe(14)).to.be.within(7800n, 8000n);
    await fileUntil(37, () => []);
    expect(await observe(35)).to.equal(0n);
    expect(await valuation.coverageBps(1, w.startAt + 35 * DAY)).to.equal(0n);
    await w.leases.settle(1, 0);
    const { baseRentAssets } = (await w.leases.lease(1)).terms;
    const { assets } = await w.leases.receivable(1, 0);
    expect(assets, "the template has no service credits").to.equal(baseRentAssets);

    let line = idle(1n, (await w.registry.lot(1)).gpuCount);
    await fileUntil(40, () => [(line = later(line))]);
    expect(await observe(38)).to.equal(10_000n);
  });
});
