import { expect } from "chai";
import { ALL, computeStage, hour, PRICE, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// No hour of a device is promised both to a buyer, without flexibility, and to a grid that pays for switching it off.
// Neither contract once asked the other. A stranger who saw a commitment bought its hours and left them idle, and the
// seller's bond paid the stranger the index and the penalty.

describe("Finding: hours that are both sold and committed to a power event", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
    await s.power.connect(s.carol).open({ ...terms, capAssetsPerMWh: 1_000n * USD }, "");
    await s.power.connect(s.sponsor).join(1);
    const event = { programmeId: 1, fromAt: hour(12), untilAt: hour(18), wantedWh: 40_000 };
    await s.power.connect(s.carol).announce({ ...event, assetsPerMWh: 1_000n * USD }, "");
  });
  const commit = () => s.power.connect(s.sponsor).commit(1, LOT_1, 40_000);

  it("earn a stranger nothing who buys them after the commitment", async () => {
    await s.fix(0, 3n * USD);
    const seriesId = await s.issue();
    const before = await s.asset.balanceOf(s.mallory);
    let rightId: bigint;
    try {
      await commit();
      rightId = await s.buy(s.mallory, seriesId, 12, 18, 8, PRICE);
    } catch {
      return; // either may be refused
    }
    const outages = Object.fromEntries([12, 13, 14, 15, 16, 17].map((index) => [index, { curtailed: ALL }]));
    await s.record([0, 12, 18, 24], outages);
    await s.market.settle(seriesId, 1);
    await s.market.refundRight(s.mallory, rightId);
    expect((await s.asset.balanceOf(s.mallory)) - before, "the stranger's gain on 96").to.be.at.most(0);
  });

  it("are not committed once a buyer has all GPUs without flexibility", async () => {
    const rightId = await s.buy(s.alice, await s.issue(), 0, 48, 8);
    await s.market.connect(s.alice).allocate(rightId, 8, "ssh-ed25519 AAAA");
    await expect(commit()).to.be.revert(s.ethers);
  });
});
