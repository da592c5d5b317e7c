import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import { A, AUCTION, ENFORCING, R, openLease } from "../enforcementWorld.ts";
import { NO_DEBT_TERMS, NO_TERMS, at, DAY, USD } from "../facilityWorld.ts";
import { ownedWorld, type OwnedWorld } from "../ownedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

const LATER = { raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") };

describe("Facility: a purchase", () => {
  let w: OwnedWorld;
  const renewed = setUpOnce(() => ownedWorld("purchase"));
  beforeEach(async () => (w = await renewed()));

  const offers = (lotId: number, start: bigint, floor: bigint) =>
    expect(w.facility.startAuction(lotId))
      .to.emit(w.facility, "AuctionStarted")
      .withArgs(lotId, start * USD, floor * USD);
  /** Repays the seniors, and some or all of the residual class, with a gift. */
  const repay = async (whole = 2_000_000n) => {
    await w.endSecondLease();
    await w.gift(whole);
    await w.time.increaseTo((await w.facility.paymentAt(11)) + BigInt(16 * DAY));
    for (let date = 0; date < 12; date++) await w.facility.distribute();
  };

  it("lists its lots and has no borrower, while a loan has one", async () => {
    const { facilities, facility, sponsor, listings } = w;
    const create = (listed: typeof listings, isPurchase: boolean, borrower: string) =>
      facilities.createWithOwnership(
        { ...w.dealSettings, ...LATER },
        { ...NO_TERMS, listings: listed },
        NO_DEBT_TERMS,
        isPurchase,
        borrower,
      );
    for (const [listed, isPurchase, borrower] of [
      [[], true, ZeroAddress],
      [listings, true, sponsor.address],
      [listings, false, ZeroAddress],
    ] as const)
      await expect(create([...listed], isPurchase, borrower))
        .to.be.revertedWithCustomError(facilities, "Facilities_BadOwnership")
        .withArgs(isPurchase, borrower);
    await expect(create([], false, sponsor.address))
      .to.emit(facilities, "OwnershipSet")
      .withArgs(Boolean, false, sponsor.address);
    expect([await facility.isPurchase(), await facility.borrower()]).to.deep.equal([true, ZeroAddress]);
  });

  it("sells no lot while the seniors are owed", async () => {
    await w.endSecondLease();
    await w.endLease();
    for (const lotId of [1, 2]) await w.refuses(w.facility.startAuction(lotId), "SeniorsOwed");
  });

  it("sells no lot under its listed lease, and starts no auction below the book value", async () => {
    await repay();
    await w.refuses(w.facility.startAuction(1), "LotLeased").withArgs(1, w.leaseId);
    await w.endLease();
    await w.setBook(1, 700_000n);
    await offers(1, 700_000n, 700_000n);
  });

  it("sells a lot vacant, whatever lease was opened since the bidder looked, without foreclosure or recourse", async () => {
    const buyer = w.facility.connect(w.alice);
    await repay();
    await w.facility.startAuction(2);
    const seenHash = await w.facility.offerHash(2);
    const leaseId = await openLease(w, w.bob, { lotId: 2n, periodCount: 120 });
    await w.refuses(buyer.buySeen(2, MaxUint256, true, seenHash), "LotLeased").withArgs(2, leaseId);
    await expect(buyer.buySeen(2, MaxUint256, false, seenHash)).to.emit(w.leases, "SubordinateEnded");
    expect(await w.leases.foreclosureCount(2)).to.equal(0n);
    expect(await w.facility.recourseAssets()).to.equal(0n);
  });

  it("releases nothing once all classes are repaid, and lowers each further auction by a fifth", async () => {
    await repay();
    expect(await w.facility.outstandingAssets(R)).to.equal(0n);
    await w.refuses(w.facility.release(2), "LotOwned").withArgs(2);
    await w.setBook(2, 100_000n);
    expect(await w.facility.forcedPriceAssets(2)).to.equal(MaxUint256);
    for (const [start, floor] of [
      [400_000n, 100_000n],
      [100_000n, 80_000n],
      [80_000n, 64_000n],
    ] as const) {
      await offers(2, start, floor);
      await w.time.increase(AUCTION.durationSec);
      expect(await w.facility.forcedPriceAssets(2)).to.equal(floor * USD);
    }
  });

  it("is not enforced for idle lots, which would end the slow fall of their prices", async () => {
    await repay(900_000n);
    await w.time.increase(200 * DAY);
    expect(await w.facility.owedAssets(1)).to.equal(0n);
    await w.refuses(w.facility.declareMaturityDefault(R), "NotSenior");
  });

  it("sells every lot in enforcement, and lets no cash void or stop that", async () => {
    await w.miss();
    await w.facility.declareInterestDefault(A);
    await w.endSecondLease();
    await w.depreciate();
    await offers(2, 400_000n, 200_000n);
    await w.gift(2_000_000n);
    // The start and the floor both have the two months of listed rent.
    await offers(1, 640_000n, 340_000n);
    await w.facility.connect(w.alice).buy(2, 400_000n * USD);
    const seenHash = await w.facility.offerHash(1);
    await expect(w.facility.connect(w.alice).buySeen(1, MaxUint256, true, seenHash)).to.emit(w.leases, "Foreclosed");
    expect(await w.facility.recourseAssets()).to.equal(0n);
  });

  it("is redeemed at the lots' value, even if the sponsor holds the residual class", async () => {
    await w.tokens[R]!.connect(w.carol).transfer(w.sponsor, 200_000n * USD);
    await w.miss();
    await w.value(1_200_000n);
    expect(await w.facility.redemptionAssets()).to.equal(1_200_000n * USD);
  });

  it("cannot be redeemed in enforcement", async () => {
    await w.miss();
    await w.facility.declareInterestDefault(A);
    await w.value(1_200_000n);
    await w.refuses(w.own.payOff(MaxUint256), "WrongState").withArgs(ENFORCING);
  });

  it("lets anyone subscribe to its residual class", async () => {
    await expect((await w.raising("purchase", LATER)).connect(w.alice).subscribe(R, 1)).not.to.revert(w.ethers);
  });
});

describe("Facility: a loan", () => {
  let w: OwnedWorld;
  const renewed = setUpOnce(() => ownedWorld("loan"));
  beforeEach(async () => (w = await renewed()));

  it("keeps its residual class for the borrower", async () => {
    const loan = await w.raising("loan");
    expect([await loan.isPurchase(), await loan.borrower()]).to.deep.equal([false, w.sponsor.address]);
    await w.refuses(loan.connect(w.carol).subscribe(R, 1), "Reserved").withArgs(w.sponsor);
  });

  it("gives the operator a recourse for a sold lot", async () => {
    await w.miss();
    await w.facility.declareInterestDefault(A);
    await w.depreciate();
    await w.facility.startAuction(2);
    await w.time.increase(AUCTION.durationSec);
    await w.facility.connect(w.alice).buy(2, MaxUint256);
    expect(await w.facility.recourseAssets()).to.equal(200_000n * USD);
  });

  it("is redeemed for the classes' claims, without an appraisal, while the sponsor holds all of the residual class", async () => {
    await w.miss();
    const owed = (await w.facility.owedAssets(0)) + (await w.facility.owedAssets(1));
    // The call premiums are 6,000 and 5,000.
    expect(await w.facility.redemptionAssets()).to.equal(owed + 211_000n * USD);
    await w.tokens[R]!.connect(w.sponsor).transfer(w.carol, 1);
    await w.refuses(w.facility.redemptionAssets(), "StaleValue");
    await w.value(1_200_000n);
    expect(await w.facility.redemptionAssets()).to.equal(1_200_000n * USD);
  });

  it("can be refinanced by a purchase, which gives the lots back if its own raise fails", async () => {
    await w.miss();
    await w.gift(200_000n);
    const listings = [w.listings[0]!, { lotId: 2n, leaseId: await openLease(w, w.bob, { lotId: 2n }) }];
    const [next, failing] = [
      await w.funding("purchase", LATER, listings),
      await w.funding("purchase", LATER, listings),
    ];
    const before = await w.networkHelpers.takeSnapshot();
    await next.connect(w.sponsor).refinance(w.facility, w.draws);
    expect(await w.leases.payeeOf(w.leaseId)).to.equal(next);

    await before.restore();
    await w.own.payOff(MaxUint256);
    await w.registry.connect(w.sponsor).offerLien(2, failing);
    await failing.connect(w.sponsor).draw(2, 1);
    await failing.connect(w.sponsor).cancel();
    await expect(failing.release(2)).to.emit(failing, "Released");
  });
});
