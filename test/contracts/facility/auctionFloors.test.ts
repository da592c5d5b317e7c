import { expect } from "chai";
import { MaxUint256 } from "ethers";
import type { Facility } from "../../../types/facility/Facility.ts";
import {
  A,
  AUCTION,
  RENT,
  enforcementWorld,
  listLease,
  openLease,
  type EnforcementWorld,
} from "../enforcementWorld.ts";
import { DAY, USD } from "../facilityWorld.ts";
import { ownedWorld, type OwnedWorld } from "../ownedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// How far a lot's price falls, by itself and by the security agent's offer. The administrator acts for the agent.
// Auctions start at 80 % of a lot's cost: at 600,000 for lot 1, and at 400,000 for lot 2.

const TERM_SEC = AUCTION.durationSec;

type Call = ReturnType<Facility["startAuction"]>;
const starts = (facility: Facility, call: Call, lotId: number, startAssets: bigint, floorAssets: bigint) =>
  expect(call).to.emit(facility, "AuctionStarted").withArgs(lotId, startAssets, floorAssets);

describe("Facility: the floors of a loan's auctions", () => {
  let w: EnforcementWorld;
  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => (w = await renewed()));

  const setBook = (assets: bigint) => w.appraisal.setLotAssets(1, 0, assets);
  const auctions = (start: bigint, floor: bigint) => starts(w.facility, w.facility.startAuction(1), 1, start, floor);
  const offers = (asked: bigint, start: bigint, floor = asked) =>
    starts(w.facility, w.facility.offerLot(1, asked), 1, start, floor);
  const refuses = (call: Promise<unknown>, name: string) =>
    expect(call).to.be.revertedWithCustomError(w.facility, `Facility_${name}`);
  const runOut = () => w.networkHelpers.time.increase(TERM_SEC);
  const TOP = 600_000n * USD;

  describe("startAuction", () => {
    for (const [book, start, floor] of [
      [0n, TOP, 1n],
      [2n, TOP, 2n],
      [TOP - 1n, TOP, TOP - 1n],
      [TOP + 1n, TOP + 1n, TOP + 1n],
    ] as const)
      it(`first falls to a book value of ${book} units, from no less than that`, async () => {
        await w.enforce();
        await setBook(book);
        await auctions(start, floor);
      });

    it("then falls by a fifth each time, or to a book value that is lower", async () => {
      await w.enforce();
      await setBook(500_000n * USD);
      await auctions(TOP, 500_000n * USD);
      for (const [book, start, floor] of [
        [500_000n * USD, 500_000n * USD, 400_000n * USD],
        [320_000n * USD + 1n, 400_000n * USD, 320_000n * USD],
        [256_000n * USD - 1n, 320_000n * USD, 256_000n * USD - 1n],
      ] as const) {
        await runOut();
        await setBook(book);
        await auctions(start, floor);
      }
    });

    it("stays at book value plus listed rent while there is such rent, and never rises", async () => {
      w = await listLease(w, w.bob);
      await w.enforce();
      const [rent, book] = [12n * RENT, 300_000n * USD];
      await setBook(book);
      await auctions(TOP + rent, book + rent);
      for (const [later, floor] of [
        [book, book],
        [book + 1n, book],
        [book - 1n, book - 1n],
      ] as const) {
        await runOut();
        await setBook(later);
        await auctions(book + rent, floor + rent);
      }
    });

    it("counts no rent of a lease that is not listed", async () => {
      await w.perform();
      await openLease(w, w.bob);
      await w.enforceNow();
      await setBook(500_000n * USD);
      await auctions(TOP, 500_000n * USD);
      await runOut();
      await auctions(500_000n * USD, 400_000n * USD);
    });

    it("does not fall outside enforcement, where the lot must be vacant and the agent has no say", async () => {
      await w.perform();
      await refuses(w.facility.offerLot(1, MaxUint256), "WrongState");
      await w.deposit(810_000n * USD);
      await w.networkHelpers.time.increaseTo(await w.facility.paymentAt(11));
      await w.deposit(80_000n * USD);
      for (let date = 0; date < 12; date++) await w.facility.distribute();
      expect([await w.facility.owedAssets(0), await w.facility.owedAssets(1)]).to.deep.equal([0n, 0n]);
      await setBook(500_000n * USD);
      for (let times = 0; times < 2; times++) {
        await auctions(500_000n * USD, 500_000n * USD);
        await runOut();
      }
      expect(await w.facility.auctionPriceAssets(1), "it has not lapsed").to.equal(500_000n * USD);
      await refuses(w.facility.offerLot(1, MaxUint256), "WrongState");
      const leaseId = await openLease(w, w.bob);
      await refuses(w.facility.connect(w.alice).buy(1, MaxUint256), "LotLeased").withArgs(1, leaseId);
    });
  });

  describe("offerLot", () => {
    for (const [book, least] of [
      [TOP / 2n + 1n, TOP / 2n],
      [TOP / 2n - 1n, TOP / 2n - 1n],
    ] as const)
      it(`goes down to half of the start or to a book value of ${book} units, and not a unit further`, async () => {
        await w.enforce();
        await setBook(book);
        await refuses(w.facility.offerLot(1, least - 1n), "WrongPrice").withArgs(least - 1n, least);
        await offers(least, TOP);
      });

    it("can halve the price of a lot with listed rent", async () => {
      w = await listLease(w, w.bob);
      await w.enforce();
      const start = 750_000n * USD + 12n * RENT;
      await refuses(w.facility.offerLot(1, start / 2n - 1n), "WrongPrice");
      await offers(start / 2n, start);
    });

    it("starts from the price of the auction that runs, and takes the whole time again", async () => {
      const { time } = w.networkHelpers;
      await w.enforce();
      await setBook(400_000n * USD);
      await auctions(TOP, 400_000n * USD);
      const offeredAt = (await time.latest()) + TERM_SEC / 2;
      await time.setNextBlockTimestamp(offeredAt);
      await offers(250_000n * USD, 500_000n * USD);
      await time.increaseTo(offeredAt + TERM_SEC / 2);
      expect(await w.facility.auctionPriceAssets(1)).to.equal(375_000n * USD);
      await refuses(w.facility.startAuction(1), "AuctionRunning").withArgs(1, offeredAt + TERM_SEC);
      await runOut();
      await auctions(250_000n * USD, 200_000n * USD);
    });

    it("holds the price by a floor above it, which does not raise it", async () => {
      await w.enforce();
      await setBook(400_000n * USD);
      await auctions(TOP, 400_000n * USD);
      await runOut();
      await offers(MaxUint256, 400_000n * USD, 400_000n * USD);
      await runOut();
      expect(await w.facility.auctionPriceAssets(1)).to.equal(400_000n * USD);
    });

    it("is refused for a lot that is not pledged, in a standstill, and while the cash covers all classes", async () => {
      await w.enforce();
      await refuses(w.facility.offerLot(9, MaxUint256), "NotPledged");
      await w.facility.standstill(DAY);
      await refuses(w.facility.offerLot(1, MaxUint256), "Standstill");
      await w.facility.standstill(0);
      await w.deposit(2_000_000n * USD);
      await refuses(w.facility.offerLot(1, MaxUint256), "ClassesCovered");
    });
  });
});

describe("Facility: an offer of a purchase's lot while the seniors are owed", () => {
  let w: OwnedWorld;
  const [TOP, BOOK] = [400_000n * USD, 200_000n * USD];
  const renewed = setUpOnce(async () => {
    const world = await ownedWorld("purchase");
    await world.endSecondLease();
    await world.depreciate();
    return world;
  });
  beforeEach(async () => (w = await renewed()));

  const offer = async () => {
    await starts(w.facility, w.facility.offerLot(2, BOOK), 2, TOP, BOOK);
    return w.time.latest();
  };
  const buy = () => w.facility.connect(w.alice).buy(2, MaxUint256);

  it("is only for the agent, and only after the lot's listed lease", async () => {
    await w.refuses(w.facility.offerLot(1, MaxUint256), "LotLeased").withArgs(1, w.leaseId);
    await w.refuses(buy(), "NoAuction");
    await openLease(w, w.bob, { lotId: 2n });
    await offer();
    await w.refuses(w.facility.startAuction(2), "SeniorsOwed");
    await expect(buy()).to.emit(w.leases, "SubordinateEnded");
    expect(await w.facility.recourseAssets()).to.equal(0n);
  });

  for (const standstillSec of [0, 10 * DAY])
    it(`lapses in the second in which it reaches its floor, with a standstill of ${standstillSec} s`, async () => {
      const lapsedAt = (await offer()) + TERM_SEC + standstillSec;
      await w.facility.standstill(standstillSec);
      await w.time.increaseTo(lapsedAt - 1);
      await w.facility.connect(w.alice).buy.staticCall(2, BOOK + USD);
      await w.time.increaseTo(lapsedAt);
      expect(await w.facility.forcedPriceAssets(2)).to.equal(MaxUint256);
      await w.refuses(buy(), "NoAuction");
      await offer();
    });

  it("is void once enforcement starts, where an offer does not lapse", async () => {
    await offer();
    await w.miss();
    await w.facility.declareInterestDefault(A);
    await w.refuses(buy(), "NoAuction");
    await offer();
    await w.time.increase(2 * TERM_SEC);
    expect(await w.facility.auctionPriceAssets(2)).to.equal(BOOK);
  });

  it("lapses even if the seniors are repaid meanwhile, unlike one that is made afterwards", async () => {
    await w.gift(2_000_000n);
    await w.time.increaseTo((await w.facility.paymentAt(11)) + BigInt(16 * DAY));
    await offer();
    for (let date = 0; date < 12; date++) await w.facility.distribute();
    await w.time.increase(TERM_SEC);
    await w.refuses(buy(), "NoAuction");
    await offer();
    await w.time.increase(TERM_SEC);
    expect(await w.facility.auctionPriceAssets(2)).to.equal(BOOK);
  });
});
