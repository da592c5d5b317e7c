import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, LOT_1, LOT_2, R, enforcementWorld, meterPeriod, openLease } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

/** A facility in enforcement, on about 6 February. Lot 1 can have a listed lease that is prepaid for a year. */
async function enforced(isLet: boolean) {
  const w = await enforcementWorld();
  const { sponsor } = w;
  const leaseId = !isLet
    ? 0n
    : await openLease(w, w.mallory, {
        payee: sponsor.address,
        startAt: at("2027-01-08"),
        baseRentAssets: 40_000n * USD,
        payment: { ...NO_CLAUSES.payment, prepaidMonthCount: 12n },
        exit: {
          ...NO_CLAUSES.exit,
          minPeriodCount: 0n,
          noticeSec: BigInt(30 * DAY),
          terminationFeeAssets: 40_000n * USD,
        },
      });
  const listings = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const f = await w.subscribed(await w.createdWith({ listings }, { raiseUntilAt: at("2027-01-10") }));
  await f.startFunding();
  for (const lotId of w.lotIds) {
    await w.registry.connect(sponsor).offerLien(lotId, f);
    await f.connect(sponsor).draw(lotId, 280_000n * USD);
  }
  await f.connect(sponsor).startPerforming();
  await w.runDate(f);
  await w.networkHelpers.time.increase(6 * DAY);
  await f.declareInterestDefault(A);
  await w.depreciate();
  return { ...w, f, leaseId };
}

describe("Finding: a lot's buyer paid for money that had left the lease", () => {
  for (const move of ["an invoice", "a notice"])
    it(`refuses a bid that was made before ${move}`, async () => {
      const w = await enforced(true);
      const { f, leases, leaseId, carol } = w;
      await meterPeriod(w, leaseId, 0n);
      await f.startAuction(LOT_1);
      const [priceAssets, seenHash] = [await f.auctionPriceAssets(LOT_1), await f.offerHash(LOT_1)];
      await (move === "an invoice" ? leases.settle(leaseId, 0) : leases.connect(w.mallory).terminate(leaseId));
      await expect(f.connect(carol).buySeen(LOT_1, priceAssets, false, seenHash))
        .to.be.revertedWithCustomError(f, "Facility_NotAsSeen")
        .withArgs(LOT_1);
    });

  it("lets no payment into the escrow block a bid, or raise the start beyond the rent to come", async () => {
    const { f, leases, leaseId, carol, mallory } = await enforced(true);
    const seenHash = await f.offerHash(LOT_1);
    const rentAssets = (await leases.lease(leaseId)).status.endCount * 40_000n * USD;
    await leases.connect(mallory).prepay(leaseId, rentAssets);
    const startAssets = 600_000n * USD + rentAssets;
    await expect(f.startAuction(LOT_1))
      .to.emit(f, "AuctionStarted")
      .withArgs(LOT_1, startAssets, 300_000n * USD + rentAssets);
    await expect(f.connect(carol).buySeen(LOT_1, startAssets, false, seenHash)).to.emit(f, "LotSold");
  });
});

describe("Finding: interest that the cash makes needless", () => {
  it("sells no second lot when the due date's cash repays every class", async () => {
    const w = await enforced(false);
    await w.f.startAuction(LOT_1);
    await w.f.connect(w.carol).buy(LOT_1, 10n ** 15n);
    await expect(w.f.startAuction(LOT_2)).to.be.revertedWithCustomError(w.f, "Facility_ClassesCovered");
    await w.networkHelpers.time.increaseTo((await w.f.nextPaymentAt()) + BigInt(7 * DAY));
    const isOffered = await w.f.startAuction(LOT_2).then(
      () => true,
      () => false,
    );
    await w.f.distribute();
    expect(await w.f.outstandingAssets(R)).to.equal(0n);
    expect(isOffered).to.equal(false);
  });
});
