import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, LOT_1, LOT_2, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

/** Carol holds the residual class and rents lot 1. Her first invoice is late, but within her time to cure. */
async function enforced() {
  const w = await enforcementWorld();
  const { sponsor, carol, leases } = w;
  const leaseId = await openLease(w, carol, {
    payee: sponsor.address,
    startAt: at("2027-01-01"),
    baseRentAssets: 40_000n * USD,
    payment: { ...NO_CLAUSES.payment, dueSec: 0n, cureSec: BigInt(30 * DAY) },
    exit: { ...NO_CLAUSES.exit, minPeriodCount: 36n, renewalPeriodCount: 24n, renewalRentBps: 10_000n },
  });
  const listings = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-01") };
  const f = await w.subscribed(await w.createdWith({ listings }, dates));
  await f.startFunding();
  for (const lotId of w.lotIds) {
    await w.registry.connect(sponsor).offerLien(lotId, f);
    await f.connect(sponsor).draw(lotId, 280_000n * USD);
  }
  await f.connect(sponsor).startPerforming();
  await f.connect(sponsor).withdraw(sponsor);
  await settle(w, leaseId, 0n);
  await w.networkHelpers.time.increase(10);
  await w.runDate(f);
  await w.networkHelpers.time.increase(6 * DAY);
  await expect(leases.declareDefault(leaseId, 0)).to.be.revertedWithCustomError(leases, "Lease_CureOpen");
  await f.connect(carol).declareInterestDefault(A);
  return { ...w, f, leaseId };
}

describe("Finding: a renewal after the auction's start took the recourse and added nothing to the price", () => {
  async function operatorGets(move: "after" | "never") {
    const w = await enforced();
    const [f, leases] = [w.f.connect(w.carol), w.leases.connect(w.carol)];
    await f.startAuction(LOT_1);
    if (move === "after") await leases.renew(w.leaseId);
    const price = await f.auctionPriceAssets(LOT_1);
    await f.buy(LOT_1, price);
    await leases.pay(w.leaseId, 0, 40_000n * USD);
    await w.runDate(f);
    return await f.claimableAssets(w.sponsor);
  }
  it("leaves the operator its surplus when the lot is bought at the start price", async () => {
    const honest = await operatorGets("never");
    expect(await operatorGets("after")).to.be.at.least(honest - 100n * USD);
  });
});

describe("Finding: a defaulted month counted in the damages and as listed rent", () => {
  it("takes from the recourse only the rent that the buyer gets", async () => {
    const w = await enforced();
    await settle(w, w.leaseId, 1n);
    await w.networkHelpers.time.increase(2 * DAY + 60);
    await w.leases.declareDefault(w.leaseId, 0);
    await w.f.startAuction(LOT_1);
    await w.networkHelpers.time.increase(30 * DAY);
    const priceAssets = await w.f.auctionPriceAssets(LOT_1);
    await w.f.connect(w.bob).buy(LOT_1, priceAssets);
    await settle(w, w.leaseId, 2n);
    expect(priceAssets - (await w.f.recourseAssets())).to.equal((await w.leases.receivable(w.leaseId, 2)).assets);
  });
});
