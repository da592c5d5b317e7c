import { expect } from "chai";
import { id } from "ethers";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { hour, LOT_ID, reportedStage } from "../../contracts/compute/reportedStage.ts";
import { floorOf, PRICE, PRICING, SERVICE } from "../../contracts/compute/stage.ts";
import { US, USD } from "../../contracts/facilityWorld.ts";
import { CHALLENGE_SEC, MODEL } from "../../contracts/reports.ts";

describe("Finding: a proof of announced maintenance shrank the flexibility", () => {
  for (const isProven of [false, true])
    it(`takes nothing from the bond of a seller that kept its terms, proven: ${isProven}`, async () => {
      const s = await reportedStage();
      const [seller, alice] = [s.market.connect(s.operator), s.market.connect(s.alice)];
      const terms = {
        lotId: LOT_ID,
        seller: s.operator.address,
        firstDeviceIndex: 0,
        gpuCount: 32,
        fromAt: hour(48),
        untilAt: hour(72),
        country: US,
        minEvidenceClass: 2,
        interconnect: 2,
        modelId: id(MODEL),
        asset: await s.asset.getAddress(),
        service: { ...SERVICE, flexibilityBps: 2500, maintenanceSec: 12 * 3600 },
        pricing: PRICING,
        forward: { gpuCount: 32, closesAt: hour(1) },
      };
      await s.asset.mint(s.operator, 10_000n * USD);
      await seller.issue(terms, floorOf(USD), 10_000n * USD);
      const seriesId = await s.market.seriesIdOf(terms);
      await alice.bid(seriesId, 32, PRICE);
      await seller.announce(seriesId, hour(48), hour(60), 0);
      while (s.now.filed.length < 24 + 47) await s.report();
      await s.market.clear(seriesId);
      await alice.allocate(seriesId, 32, "");
      await s.report();
      for (let i = 0; i < 24; i++) {
        if (i >= 12 && i < 18)
          s.now.readings = s.now.readings.map((r) =>
            r.lotId === LOT_ID ? { ...r, curtailedGpuSec: r.curtailedGpuSec + 32n * 3600n } : r,
          );
        await s.report((_, lotId) => (lotId !== LOT_ID || i >= 18 ? 3600 : i < 12 ? undefined : 0));
        if (isProven && i < 12) await alice.prove(1, ...s.proof(48 + i));
      }
      await s.index.setRate(id(MODEL), hour(48), 3n * 10n ** 18n);
      await s.ethers.provider.send("evm_increaseTime", [Number(CHALLENGE_SEC)]);
      const telemetry = await s.ethers.getContractAt("Telemetry", (await s.market.wiring())[2]);
      for (const { epoch, filing } of s.now.filed.slice(71)) await telemetry.record(epoch, filingCall(filing), [1]);
      await s.market.settle(seriesId, 1);
      expect([...(await s.market.allocationRefundOf(1))]).to.deep.equal([1152n * USD, 0n, 0n]);
    });
});
