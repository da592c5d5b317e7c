import { expect } from "chai";
import { id } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import type { Facility } from "../../../types/facility/Facility.ts";
import { A, LOT_1, LOT_2, RENT, enforcementWorld, openLease, settle } from "../enforcementWorld.ts";
import { at, createFacility, DAY, USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { setUpOnce } from "../setUpOnce.ts";

const LATER = { raiseUntilAt: at("2027-01-10") };
const OPTION = 100_000n * USD;
const ANY_PRICE = 2n ** 100n;

/** A facility in funding that lists the first lot with Bob's lease, and the second without one. */
async function listingWorld() {
  const w = await enforcementWorld();
  const { sponsor, registry } = w;
  const exit = { ...NO_CLAUSES.exit, purchaseAssets: OPTION };
  const leaseId = await openLease(w, w.bob, { payee: sponsor.address, exit });
  const listings: { lotId: bigint; leaseId: bigint }[] = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const facility = await w.subscribed(await w.createdWith({ listings }, LATER));
  await facility.startFunding();
  const draw = async (lotId: bigint, assets: bigint, on: Facility = facility) => {
    await registry.connect(sponsor).offerLien(lotId, on);
    return on.connect(sponsor).draw(lotId, assets);
  };
  const perform = async () => {
    await draw(LOT_1, 600_000n * USD);
    await draw(LOT_2, 400_000n * USD);
    await facility.startPerforming();
  };
  return { ...w, unlisting: w.facility, facility, leaseId, listings, draw, perform };
}

describe("Facility: listed lots and leases", () => {
  let w: Awaited<ReturnType<typeof listingWorld>>;

  const renewed = setUpOnce(listingWorld);
  beforeEach(async () => {
    w = await renewed();
  });

  describe("the creation", () => {
    const create = (listings: typeof w.listings, changed = {}) => w.createdWith({ listings }, { ...LATER, ...changed });
    const refuses = async (listings: typeof w.listings, changed = {}) => {
      const { lotId, leaseId } = listings.at(-1)!;
      await expect(create(listings, changed))
        .to.be.revertedWithCustomError(w.facilities, "Facilities_BadListing")
        .withArgs(listings.length - 1, lotId, leaseId);
    };

    it("publishes each lot's record and each lease's whole terms", async () => {
      const { facilities, facility } = w;
      const lots = await facilities.queryFilter(facilities.filters.LotListed(facility));
      expect(lots.map(({ args }) => [args.lotId, args.leaseId, args.lot])).to.deep.equal([
        [LOT_1, w.leaseId, await w.registry.lot(LOT_1)],
        [LOT_2, 0n, await w.registry.lot(LOT_2)],
      ]);
      const leases = await facilities.queryFilter(facilities.filters.LeaseListed(facility));
      expect(leases.map(({ args }) => [args.terms, args.status])).to.deep.equal([await w.leases.lease(w.leaseId)]);
      for (const [lotId, isListed, leaseId] of [
        [LOT_1, true, w.leaseId],
        [LOT_2, true, 0n],
        [3n, false, 0n],
      ] as const)
        expect([await facility.isListed(lotId), await facility.listedLeaseOf(lotId)]).to.deep.equal([
          isListed,
          leaseId,
        ]);
      expect([await facility.listedCount(), await w.unlisting.listedCount()]).to.deep.equal([2n, 0n]);
    });

    it("keeps a lot's book value as a part of its cost, rounded down", async () => {
      await w.appraisal.setLotAssets(LOT_1, 0n, 675_000n * USD - 1n); // of 750,000
      const facility = await w.createdWith({ listings: w.listings }, LATER);
      expect(await facility.listedBookBps(LOT_1)).to.equal(8_999n);
    });

    it("publishes the address of the bonds that it requires", async () => {
      const facility = await w.createdWith({ bonds: w.carol.address }, LATER);
      const events = await w.facilities.queryFilter(w.facilities.filters.BondsRequired());
      expect(events.map(({ args }) => [...args])).to.deep.equal([[facility.target, w.carol.address]]);
    });

    it("refuses lots that do not rise or do not exist", async () => {
      await refuses(w.listings.toReversed());
      await refuses([w.listings[1]!, w.listings[1]!]);
      await expect(create([{ lotId: 9n, leaseId: 0n }])).to.be.revertedWithCustomError(
        w.registry,
        "Registry_UnknownLot",
      );
    });

    it("refuses a lease of another lot, by the hour, in another token, or with an early end", async () => {
      await refuses([{ lotId: LOT_2, leaseId: w.leaseId }]);
      const hourly = { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 1n };
      const leaseId = await openLease(w, w.bob, { lotId: LOT_2, payee: w.sponsor.address, ...hourly });
      await refuses([{ lotId: LOT_2, leaseId }]);
      await refuses([w.listings[0]!], { asset: await w.ethers.deployContract("MockCoin", [6]) });
      await w.networkHelpers.time.increase(DAY);
      await w.leases.connect(w.bob).terminate(w.leaseId);
      await refuses([w.listings[0]!]);
    });
  });

  describe("a draw", () => {
    it("is refused on a lot that is not listed", async () => {
      await w.registry.connect(w.sponsor).registerLot(1, id(MODEL), 8, USD, 1, id("another"));
      await w.registry.attest(3, 3, 2n ** 40n, id("report"));
      await expect(w.draw(3n, 1n)).to.be.revertedWithCustomError(w.facility, "Facility_NotListed").withArgs(3);
    });

    it("is refused on a lot that the loan's borrower does not operate", async () => {
      const address = await createFacility(w.facilities, { ...w.dealSettings, ...LATER }, w.carol, {
        listings: w.listings,
      });
      const loan = await w.subscribed(await w.ethers.getContractAt("Facility", address));
      await loan.startFunding();
      for (const lotId of [LOT_1, LOT_2])
        await expect(w.draw(lotId, 1n, loan))
          .to.be.revertedWithCustomError(loan, "Facility_NotOperator")
          .withArgs(lotId, w.carol);
    });

    it("asks who operates the lot at the draw, not at the listing", async () => {
      await w.registry.connect(w.sponsor).passLot(LOT_2, w.carol);
      await w.registry.connect(w.carol).offerLien(LOT_2, w.facility);
      await expect(w.facility.connect(w.sponsor).draw(LOT_2, 1n))
        .to.be.revertedWithCustomError(w.facility, "Facility_NotOperator")
        .withArgs(LOT_2, w.sponsor);
    });

    for (const [what, end] of [
      ["ends early", () => w.leases.connect(w.bob).terminate(w.leaseId)],
      ["has reached its end", () => w.networkHelpers.time.increaseTo(at("2028-01-01"))],
      ["is in default", () => settle(w, w.leaseId, 0n).then(() => w.leases.declareDefault(w.leaseId, 0))],
    ] as const) {
      it(`is refused once the listed lease ${what}`, async () => {
        await w.networkHelpers.time.increase(DAY);
        await end();
        await expect(w.draw(LOT_1, 1n))
          .to.be.revertedWithCustomError(w.facility, "Facility_ListedLeaseEnded")
          .withArgs(LOT_1, w.leaseId);
      });
    }

    it("is limited by the book value once that has fallen by a tenth, listed or not", async () => {
      await w.appraisal.setLotAssets(LOT_2, 0n, 1n);
      await expect(w.draw(LOT_2, 2n))
        .to.be.revertedWithCustomError(w.facility, "Facility_OverAdvance")
        .withArgs(LOT_2, 2n, 1n);
      const whole = await w.funded({ ...LATER, advanceBps: 10_000 });
      await whole.startFunding();
      const oldAssets = 675_000n * USD - 1n;
      await w.appraisal.setLotAssets(LOT_1, 0n, oldAssets);
      await expect(w.draw(LOT_1, oldAssets + 1n, whole))
        .to.be.revertedWithCustomError(whole, "Facility_OverAdvance")
        .withArgs(LOT_1, oldAssets + 1n, oldAssets);
      await w.appraisal.setLotAssets(LOT_1, 0n, oldAssets + 1n);
      await whole.connect(w.sponsor).draw(LOT_1, 750_000n * USD);
    });
  });

  it("a listed option holds at its own price, and a later lease's at none", async () => {
    await w.perform();
    expect(await w.facility.releaseAssets(LOT_1, w.asset)).to.equal(OPTION);
    await w.networkHelpers.time.increase(DAY);
    const start = await w.networkHelpers.takeSnapshot();
    await w.leases.connect(w.bob).purchase(w.leaseId);
    expect(await w.facility.capitalAssets(), "waits to be collected").to.equal(OPTION);
    await start.restore();
    await w.leases.connect(w.bob).terminate(w.leaseId);
    await settle(w, w.leaseId, 0n);
    // Whatever the price, a lessee that holds the residual class would get it back.
    const laterId = await openLease(w, w.bob, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 900_000n * USD } });
    await w.asset.mint(w.bob, 900_000n * USD);
    await w.networkHelpers.time.increase(2 * DAY);
    await expect(w.leases.connect(w.bob).purchase(laterId)).to.be.revertedWithCustomError(
      w.leases,
      "Lease_PriceTooLow",
    );
  });

  describe("a sale in enforcement", () => {
    /** Mallory has let the second lot since the listing, and both lots are up. */
    const enforce = async () => {
      await w.perform();
      const subordinateId = await openLease(w, w.mallory, { lotId: LOT_2 });
      await w.runDate(w.facility);
      await w.networkHelpers.time.increase(6 * DAY);
      await w.facility.declareInterestDefault(A);
      for (const lotId of [LOT_1, LOT_2]) await w.facility.startAuction(lotId);
      return subordinateId;
    };
    const endOf = async (leaseId: bigint) => (await w.leases.lease(leaseId)).status.endAt;

    it("by buy ends a subordinate lease within 30 days, and keeps a listed one", async () => {
      const subordinateId = await enforce();
      for (const lotId of [LOT_1, LOT_2])
        await expect(w.facility.connect(w.alice).buy(lotId, ANY_PRICE)).to.emit(w.leases, "Foreclosed");
      expect(await endOf(w.leaseId)).to.equal(0n);
      expect(await endOf(subordinateId)).to.be.within(1, (await w.networkHelpers.time.latest()) + 30 * DAY);
      expect(await w.leases.payeeOf(subordinateId)).to.equal(w.alice);
    });

    it("by buySeen can keep a subordinate lease, which pays the buyer", async () => {
      const subordinateId = await enforce();
      const seenHash = await w.facility.offerHash(LOT_2);
      await expect(w.facility.connect(w.alice).buySeen(LOT_2, ANY_PRICE, true, seenHash)).to.emit(
        w.leases,
        "Foreclosed",
      );
      expect(await endOf(subordinateId)).to.equal(0n);
      await settle(w, subordinateId, 0n);
      expect(await w.leases.receivableAssets(w.alice, w.asset)).to.equal(RENT);
    });
  });

  it("a refinancing must list the listed lease again, and be a loan to the lots' operator", async () => {
    await w.perform();
    await w.asset.mint(w.facility, 100_000n * USD);
    await w.facility.sync();
    await w.runDate(w.facility);
    await w.networkHelpers.time.increaseTo(at("2027-02-15"));
    const value = { valueAssets: 0n, hardwareAssets: 0n, computedAt: at("2027-02-15"), maxAgeSec: DAY };
    await w.appraisal.setValue(w.facility, value);
    const refinance = async (listings: typeof w.listings, borrower = w.sponsor) => {
      const dates = { raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") };
      const address = await createFacility(w.facilities, { ...w.dealSettings, ...dates }, borrower, { listings });
      const next = await w.subscribed(await w.ethers.getContractAt("Facility", address));
      await next.startFunding();
      return next.connect(w.sponsor).refinance(w.facility, [
        { lotId: LOT_1, assets: 600_000n * USD },
        { lotId: LOT_2, assets: 400_000n * USD },
      ]);
    };
    for (const listings of [[], w.listings.map(({ lotId }) => ({ lotId, leaseId: 0n }))]) {
      await expect(refinance(listings))
        .to.be.revertedWithCustomError(w.facility, "Facility_LeaseNotListed")
        .withArgs(LOT_1, w.leaseId);
    }
    await expect(refinance(w.listings, w.carol))
      .to.be.revertedWithCustomError(w.facility, "Facility_NotOperator")
      .withArgs(LOT_1, w.carol);
    await expect(refinance(w.listings)).to.emit(w.facility, "Redeemed");
  });
});
