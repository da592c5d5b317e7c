import { expect } from "chai";
import { BrowserProvider } from "ethers";
import { facilityWarden } from "../../../server/keeper/warden.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  AUCTION,
  LOT_1,
  LOT_2,
  RENT,
  enforcementWorld,
  listLease,
  openLease,
} from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// Money that waits in the leases is the facility's, or goes with the lot. Every rule must count it.

describe("Finding: a price that waited in the leases was no cash", () => {
  /** The first date has missed its interest. The first lot's lessee can buy it for more than all classes are owed. */
  const missed = async () => {
    const base = await enforcementWorld();
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1_100_000n * USD };
    const w = await listLease(base, base.bob, { exit });
    await w.asset.mint(w.bob, exit.purchaseAssets);
    await w.perform();
    await w.runDate(w.facility);
    await w.networkHelpers.time.increase(6 * DAY);
    const purchase = () => w.leases.connect(w.bob).purchase(w.leaseId);
    return { ...w, purchase };
  };

  it("declares no default that the price covers", async () => {
    const { facility, purchase } = await missed();
    await purchase();
    await expect(facility.declareInterestDefault(A)).to.be.revertedWithCustomError(facility, "Facility_CashCovers");
  });

  it("voids the other lot's auction on anybody's call, and then sells no lot", async () => {
    const { facility, purchase, alice } = await missed();
    await facility.declareInterestDefault(A);
    await facility.startAuction(LOT_2);
    await purchase();
    await expect(facility.collect()).to.emit(facility, "OffersVoided");
    await expect(facility.connect(alice).buy(LOT_2, 500_000n * USD)).to.be.revertedWithCustomError(
      facility,
      "Facility_ClassesCovered",
    );
  });

  it("is voided by the keeper", async () => {
    const { facility, purchase, networkHelpers, ethers } = await missed();
    await facility.declareInterestDefault(A);
    await facility.startAuction(LOT_2);
    await purchase();
    const recorder = { prepare: () => Promise.resolve({ kind: "NotFiled" }) };
    const parts = { recorder, pledgedTo: () => Promise.resolve([LOT_2]) };
    // The keeper reads refusals as ethers gives them for a node.
    const asNode = facility.connect(
      await new BrowserProvider({
        request: ({ method, params }) => ethers.provider.send(method, params as unknown[]),
      }).getSigner(),
    );
    const review = facilityWarden({ facility: () => asNode, leases: {} } as never, parts as never);
    const turn = {
      nowAt: BigInt(await networkHelpers.time.latest()),
      act: (_: unknown, send: () => unknown) => send(),
      isolate: (_: unknown, keep: () => unknown) => keep(),
    };
    await review(await facility.getAddress(), new Map(), turn as never);
    await expect(facility.auctionPriceAssets(LOT_2)).to.be.revertedWithCustomError(facility, "Facility_NoAuction");
  });

  it("refuses no bid while the auction is not void, because its price still falls", async () => {
    const { facility, purchase, alice } = await missed();
    await facility.declareInterestDefault(A);
    await facility.startAuction(LOT_2);
    await purchase();
    await expect(facility.connect(alice).buy(LOT_2, 500_000n * USD)).to.emit(facility, "LotSold");
  });
});

describe("Finding: an auction's buyer got the rent that waited in a listed lease for nothing", () => {
  /** A facility in enforcement. The first period of its listed lease has ended, and is not settled. */
  const enforced = async () => {
    const w = await enforcementWorld();
    const leaseId = await openLease(w, w.bob, { payee: w.sponsor.address });
    const listings = [{ lotId: LOT_1, leaseId }];
    const facility = await w.subscribed(await w.createdWith({ listings }, { raiseUntilAt: at("2027-01-10") }));
    await facility.startFunding();
    await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
    await facility.connect(w.sponsor).draw(LOT_1, 600_000n * USD);
    await facility.connect(w.sponsor).startPerforming();
    await w.runDate(facility);
    await w.networkHelpers.time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    await w.depreciate();
    return { ...w, facility, leaseId };
  };

  it("starts higher by the rent of the ended periods, and of those to come", async () => {
    const { facility } = await enforced();
    await expect(facility.startAuction(LOT_1))
      .to.emit(facility, "AuctionStarted")
      .withArgs(LOT_1, 600_000n * USD + 12n * RENT, 300_000n * USD + 12n * RENT);
  });

  it("counts prepaid rent once, in the start and in the floor", async () => {
    const { facility, leases, bob, leaseId, networkHelpers } = await enforced();
    await leases.connect(bob).prepay(leaseId, 240_000n * USD);
    await facility.startAuction(LOT_1);
    expect(await facility.auctionPriceAssets(LOT_1)).to.equal(840_000n * USD);
    await networkHelpers.time.increase(AUCTION.durationSec);
    expect(await facility.auctionPriceAssets(LOT_1)).to.equal(540_000n * USD);
    await expect(facility.startAuction(LOT_1))
      .to.emit(facility, "AuctionStarted")
      .withArgs(LOT_1, 540_000n * USD, 540_000n * USD);
  });
});
