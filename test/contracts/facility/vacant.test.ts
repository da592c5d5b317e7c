import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { at, DAY } from "../facilityWorld.ts";
import { AUCTION, LOT_1, RENT, R, enforcementWorld, openLease, settle } from "../enforcementWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// Lots without a lessee that pays, and what becomes of a lease when its lot is sold.

/** A performing facility, and Mallory in default on its first lot. */
async function defaultedWorld() {
  const w = await enforcementWorld();
  await w.perform();
  const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(DAY), cureSec: BigInt(DAY) };
  const leaseId = await openLease(w, w.mallory, { payment });
  await settle(w, leaseId, 0n);
  await w.deposit(20_000n * w.unit);
  await w.facility.distribute();
  await w.networkHelpers.time.increase(2 * DAY);
  await w.leases.declareDefault(leaseId, 0);
  return { ...w, leaseId };
}

describe("Facility: a lot whose lessee defaulted", () => {
  let w: Awaited<ReturnType<typeof defaultedWorld>>;

  const renewed = setUpOnce(defaultedWorld);
  beforeEach(async () => {
    w = await renewed();
  });

  it("can be let again from the lease's end, before its last meter is recorded; that hour's rent stays owed", async () => {
    const { leases, leaseId } = w;
    await expect(openLease(w, w.alice)).to.be.revertedWithCustomError(leases, "Lease_LotLeased");
    await w.networkHelpers.time.increase(3600);
    const next = await openLease(w, w.alice);
    expect(await leases.leaseOf(LOT_1)).to.equal(next);
    await settle(w, leaseId, 1n);
    expect(await leases.leaseOf(LOT_1)).to.equal(next);
    expect((await leases.receivable(leaseId, 1n)).assets).to.be.above(0n);
  });

  it("is not for sale while the seniors are owed, however long it stays vacant", async () => {
    await w.networkHelpers.time.increase(3600);
    await settle(w, w.leaseId, 1n);
    await w.networkHelpers.time.increase(365 * DAY);
    await expect(w.facility.startAuction(LOT_1)).to.be.revertedWithCustomError(w.facility, "Facility_SeniorsOwed");
  });
});

describe("Facility: the residual class's lots, once the seniors are whole", () => {
  it("are not sold for a unit to a patient buyer, and get cheaper only once the class has enforced", async () => {
    const w = await enforcementWorld();
    const { unit, sponsor, registry, networkHelpers } = w;
    const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
      ...names,
      terms: terms.kind === 0 ? { ...terms, termMonthCount: 1 } : terms,
    }));
    const facility = await w.funded({ classes, raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-01-31") });
    await facility.startFunding();
    await registry.connect(sponsor).offerLien(LOT_1, facility);
    await facility.connect(sponsor).draw(LOT_1, 600_000n * unit);
    await facility.connect(sponsor).startPerforming();
    await w.asset.mint(facility, 500_000n * unit);
    await facility.sync();
    await networkHelpers.time.increaseTo(at("2027-01-31"));
    await facility.distribute();
    const owed = await facility.outstandingAssets(R);
    expect(owed).to.be.above(100_000n * unit);
    await w.appraisal.setLotAssets(LOT_1, 400_000n * unit, 450_000n * unit);
    for (let times = 0; times < 7; times++) {
      await facility.startAuction(LOT_1);
      expect(await facility.auctionPriceAssets(LOT_1)).to.be.at.least(450_000n * unit);
      await networkHelpers.time.increase(AUCTION.durationSec);
    }
    await networkHelpers.time.increase(AUCTION.durationSec);
    expect(await facility.auctionPriceAssets(LOT_1)).to.equal(450_000n * unit);
    await facility.declareMaturityDefault(R);
    await facility.startAuction(LOT_1);
    // From then on each auction ends a fifth lower, and anyone may bid.
    const prices: bigint[] = [];
    for (let times = 0; times < 3; times++) {
      await networkHelpers.time.increase(AUCTION.durationSec);
      prices.push(await facility.auctionPriceAssets(LOT_1));
      await facility.startAuction(LOT_1);
    }
    expect(prices).to.deep.equal([450_000n * unit, 360_000n * unit, 288_000n * unit]);
  });
});

describe("Facility: a lot that is sold in enforcement with its lease", () => {
  it("is free of the lessee's options although the buyer keeps the lease", async () => {
    const w = await enforcementWorld();
    await w.perform();
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1n, renewalPeriodCount: 200n, renewalRentBps: 1n };
    const leaseId = await openLease(w, w.mallory, { exit });
    await w.enforceNow();
    await w.facility.startAuction(LOT_1);
    await w.facility.connect(w.alice).buySeen(LOT_1, 750_000n * w.unit, true, await w.facility.offerHash(LOT_1));
    expect((await w.leases.lease(leaseId)).status.endAt).to.equal(0n);
    for (const verb of ["purchase", "renew"] as const)
      await expect(w.leases.connect(w.mallory)[verb](leaseId)).to.be.revertedWithCustomError(
        w.leases,
        "Lease_NoOption",
      );
  });

  it("is free of the lessee's options to buy it and to renew the lease for next to nothing", async () => {
    const w = await enforcementWorld();
    await w.perform();
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1n, renewalPeriodCount: 200n, renewalRentBps: 1n };
    const leaseId = await openLease(w, w.mallory, { exit });
    await w.enforceNow();
    await w.facility.startAuction(LOT_1);
    await expect(w.facility.connect(w.alice).buy(LOT_1, 750_000n * w.unit))
      .to.emit(w.leases, "OptionsEnded")
      .withArgs(leaseId);
    for (const verb of ["purchase", "renew"] as const)
      await expect(w.leases.connect(w.mallory)[verb](leaseId))
        .to.be.revertedWithCustomError(w.leases, "Lease_NoOption")
        .withArgs(leaseId);
    expect(await w.leases.payeeOf(leaseId)).to.equal(w.alice.address);
    await w.leases.connect(w.mallory).prepay(leaseId, RENT);
    for (const caller of [w.sponsor, w.alice, w.mallory])
      await expect(w.leases.connect(caller).endOptions(leaseId)).to.be.revertedWithCustomError(
        w.leases,
        "Lease_NotLienHolder",
      );
  });
});
