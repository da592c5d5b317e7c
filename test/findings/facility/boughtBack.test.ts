import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { A, B, COST_1, LOT_1, LOT_2, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// The sponsor chooses which lots come and go, and its friend is the lessee. A lot once left for its auction's floor, or
// for nothing, when escrow that the sponsor could still draw or the other lot's value was counted in its place.

describe("Finding: a sponsor bought its best lot back for a fraction", () => {
  /** Draws on both lots, lets the friend try the first at a price, and says whether the lot is still there. */
  const isKept = async (firstAssets: bigint, isPerforming: boolean, purchaseAssets: bigint) => {
    const w = await enforcementWorld();
    const { facility, registry, sponsor, unit } = w;
    for (const lotId of [LOT_1, LOT_2]) await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(LOT_1, firstAssets);
    await facility.connect(sponsor).draw(LOT_2, isPerforming ? 400_000n * unit : 1n);
    if (isPerforming) await facility.connect(sponsor).startPerforming();
    await w.appraisal.setLotAssets(LOT_1, COST_1 * unit, COST_1 * unit);
    await w.appraisal.setLotAssets(LOT_2, 500_000n * unit, 500_000n * unit);
    const leaseId = await openLease(w, w.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets } });
    await w.networkHelpers.time.increase(DAY);
    await w.leases
      .connect(w.mallory)
      .purchase(leaseId)
      .catch(() => undefined); // it may be refused
    return (await w.leases.purchaserOf(leaseId)) !== w.mallory.address;
  };

  it("after drawing one unit on it", async () => {
    expect(await isKept(1n, true, 300_000_000_000n)).to.equal(true);
    expect(await isKept(1n, true, 410_000_000_000n), "even for all that the classes are owed").to.equal(true);
  });

  it("during funding, against escrow that it could still draw", async () => {
    expect(await isKept(600_000_000_000n, false, 300_000_000_000n)).to.equal(true);
  });
});

describe("Finding: the last lot's price did not repay the seniors on the date that used it", () => {
  it("repays them even if it came the day after a date", async () => {
    const w = await enforcementWorld({ minCoverageBps: 9_000 });
    const { facility, registry, sponsor, unit } = w;
    await registry.connect(sponsor).offerLien(LOT_1, facility);
    await facility.connect(sponsor).draw(LOT_1, 600_000n * unit);
    await facility.connect(sponsor).startPerforming();
    await w.appraisal.setLotAssets(LOT_1, 1n, 1n);
    const dayAt = Number(await facility.paymentAt(0)) - 6 * DAY;
    await w.networkHelpers.time.increaseTo(dayAt);
    await w.appraisal.setCoverage(LOT_1, dayAt, 0);
    await facility.declareCoverage(LOT_1, dayAt);
    await (await seatAgent(w, facility, w.mallory)).call("releaseLost", LOT_1, MaxUint256);
    await facility.distribute();
    await w.distributeAt(1);
    expect([await facility.owedAssets(A), await facility.owedAssets(B)]).to.deep.equal([0n, 0n]);
  });
});
