import { expect } from "chai";
import { id } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, openLease } from "../enforcementWorld.ts";
import { at, DAY, USD } from "../facilityWorld.ts";
import { AUCTIONED, BOND, computeStage, floorOf, hour, partOf, PRICE, PRICING, SERVICE, type Stage } from "./stage.ts";

describe("ComputeMarket: series", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const lease = (startAt: number, more = {}) =>
    openLease(s, s.alice, { payee: s.sponsor.address, startAt, periodCount: 1, ...more });
  const RENEWABLE = { exit: { ...NO_CLAUSES.exit, renewalPeriodCount: 1, renewalRentBps: 10_000 } };
  const MARCH = { fromAt: at("2027-03-01"), untilAt: at("2027-04-01") };

  describe("issue", () => {
    it("issues devices × hours and takes the bond", async () => {
      const seriesId = await s.issue();
      expect(await s.supplyOf(seriesId)).to.deep.equal([384, 384, 0, 0, 0, 0]);
      expect(await s.asset.balanceOf(s.market)).to.equal(BOND);
      await s.refuses(s.issue(), "SeriesKnown");
      await s.refuses(s.market.statusOf(partOf(seriesId, 0, 24)), "UnknownSeries");
      await s.refuses(s.market.statusOf(0), "UnknownSeries");
    });

    it("issues no hour that has begun", async () => {
      await s.reach(hour(10));
      expect((await s.supplyOf(await s.issue({ gpuCount: 4 })))[0]).to.equal(37 * 4);
      await s.reach(hour(47));
      await s.refuses(s.issue({ firstDeviceIndex: 4, gpuCount: 4 }), "BadWindow");
    });

    it("is for the lot's operator alone, in its own name", async () => {
      await s.refuses(
        s.market.connect(s.mallory).issue({ ...s.terms, seller: s.mallory }, floorOf(USD), 0),
        "NotAllowed",
      );
      await s.refuses(s.issue({ seller: s.mallory.address }), "NotAllowed");
    });

    it("refuses terms beyond their limits, and takes those at them", async () => {
      const service = (one: object) => ({ service: { ...SERVICE, ...one } });
      const pricing = (one: object) => ({ pricing: { ...PRICING, ...one } });
      const wrong: Record<string, object[]> = {
        OtherAsset: [{ asset: s.bob.address }],
        OtherModel: [{ modelId: id("B200") }],
        NotBacked: [{ country: "0x4a50" }, { minEvidenceClass: 4 }, { minEvidenceClass: 0 }],
        BadDevices: [{ gpuCount: 0 }, { gpuCount: 9 }, { firstDeviceIndex: 1 }],
        BadWindow: [
          { fromAt: hour(1) },
          { untilAt: hour(47) },
          { untilAt: hour(0) },
          { untilAt: hour(0), ...service({ noticeSec: 0 }) }, // the window is named first
          { untilAt: hour(32 * 24) },
          { fromAt: hour(363 * 24), untilAt: hour(364 * 24) },
        ],
        BadForward: [
          [0, hour(-24)],
          [9, hour(-24)],
          [1, hour(-2) + 1],
          [1, hour(-96)],
        ].map(([gpuCount, closesAt]) => ({ forward: { gpuCount, closesAt } })),
        BadService: [
          { availabilityBps: 10_001 },
          { flexibilityBps: 5_001 },
          { refundCapBps: 9_999 },
          { refundCapBps: 20_001 },
          { penaltyBps: 10_001 },
          { noticeSec: 3599 },
          { noticeSec: 30 * DAY + 1 },
          { maintenanceCount: 19 },
        ].map(service),
        BadPricing: [
          { startAssets: 0 },
          { startAssets: 5n * USD + 1n },
          { targetBps: 0 },
          { targetBps: 10_000 },
          { stepBps: 501 },
        ].map(pricing),
      };
      for (const [reason, changes] of Object.entries(wrong))
        for (const changed of changes) await s.refuses(s.issue(changed), reason);
      for (const minAssets of [0n, 5n * USD + 1n]) await s.refuses(s.issue({}, floorOf(minAssets)), "BadFloor");
      await s.issue(
        {
          ...service({
            availabilityBps: 10_000,
            flexibilityBps: 5_000,
            refundCapBps: 20_000,
            penaltyBps: 10_000,
            noticeSec: 30 * DAY,
            maintenanceCount: 18,
          }),
          ...pricing({ startAssets: 5n * USD, stepBps: 500 }),
          minEvidenceClass: 3,
          forward: { gpuCount: 8, closesAt: hour(-2) },
        },
        floorOf(5n * USD),
      );
      await s.issue({ ...MARCH, ...service({ refundCapBps: 10_000, noticeSec: 3600 }) });
    });

    it("takes a window that begins in 366 days, and no auction that closes now", async () => {
      await s.time.setNextBlockTimestamp(hour(-48));
      await s.issue({ fromAt: hour(364 * 24), untilAt: hour(365 * 24) });
      await s.time.setNextBlockTimestamp(hour(-24));
      await s.refuses(s.issue(AUCTIONED), "BadForward");
    });

    it("requires every level of evidence to last to the window's end", async () => {
      for (const level of [1, 2]) {
        await s.registry.renew(LOT_1, level, hour(48) - 1, id("report"));
        await s.refuses(s.issue(), "EvidenceExpires").withArgs(LOT_1, level, hour(48) - 1, hour(48));
        await s.registry.renew(LOT_1, level, hour(48), id("report"));
      }
      await s.issue();
    });

    it("keeps 16 unsettled series on a lot, and makes room when one ends", async () => {
      const day = (i: number) => s.issue({ fromAt: hour(24 * i), untilAt: hour(24 * i + 24) });
      const firstId = await day(0);
      for (let i = 1; i < 16; ++i) await day(i);
      await s.refuses(day(16), "TooManySeries");
      await s.seller.reclaim(firstId, hour(0));
      await s.refuses(s.issue({ fromAt: hour(360), untilAt: hour(384), gpuCount: 1 }), "HoursIssued");
      await day(16);
    });
  });

  describe("capacity", () => {
    it("gives no device-hour to two series", async () => {
      const seriesId = await s.issue({ firstDeviceIndex: 2, gpuCount: 4 });
      await s.refuses(s.issue({ gpuCount: 3 }), "HoursIssued").withArgs(LOT_1, seriesId, hour(0), hour(48));
      await s.refuses(s.issue({ firstDeviceIndex: 5, gpuCount: 1, fromAt: hour(24) }), "HoursIssued");
      await s.issue({ gpuCount: 2 });
      await s.issue({ firstDeviceIndex: 6, gpuCount: 2 });
      await s.issue({ fromAt: hour(48), untilAt: hour(72) });
      await s.issue({ fromAt: hour(-24), untilAt: hour(0) });
    });

    it("issues nothing under a lease, or in months that the lessee may add", async () => {
      await lease(hour(48), RENEWABLE);
      await s.refuses(s.issue({ untilAt: hour(72) }), "LotLeased");
      await s.refuses(s.issue(MARCH), "LotLeased").withArgs(LOT_1, hour(48), at("2027-03-06"));
      await s.issue();
      await s.issue({ ...MARCH, fromAt: at("2027-03-06") });
    });

    it("issues nothing for the seller of a lot that its lessee has bought", async () => {
      const leaseId = await lease(hour(-72), { exit: { ...NO_CLAUSES.exit, purchaseAssets: USD } });
      await s.reach(hour(-71));
      await s.leases.connect(s.alice).purchase(leaseId);
      await s.refuses(s.issue(), "NotAllowed");
    });

    it("lets no later lease have issued hours, until they are taken back", async () => {
      const seriesId = await s.issue({ ...MARCH, gpuCount: 1 });
      await s.refuses(lease(at("2027-03-31")), "HoursIssued");
      await s.refuses(lease(hour(0), RENEWABLE), "HoursIssued");
      await s.seller.reclaim(seriesId, at("2027-03-31"));
      await lease(at("2027-03-31"));
    });

    it("sells nothing after a swap, a retirement, a move abroad or a sale of the lot", async () => {
      const seriesId = await s.issue();
      const own = s.registry.connect(s.sponsor);
      await own.registerSite("0x4a50", id("TEPCO"));
      const before = await s.networkHelpers.takeSnapshot();
      for (const change of [
        () => own.swapDevices(LOT_1, id("other")),
        () => own.retireLot(LOT_1),
        () => own.moveLot(LOT_1, 2),
      ]) {
        await change();
        await s.refuses(s.buy(s.alice, seriesId, 0, 1, 1), "NotBacked");
        await before.restore();
      }
      await own.passLot(LOT_1, s.bob);
      await s.refuses(s.buy(s.alice, seriesId, 0, 1, 1), "LotPassed");
    });
  });

  describe("after a sale of the lot", () => {
    it("sells again, for the buyer, once that has set the floor", async () => {
      const seriesId = await s.issue();
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
      await s.refuses(s.seller.setFloor(seriesId, floorOf(1n)), "NotAllowed").withArgs(s.sponsor, s.bob);
      await s.market.connect(s.bob).setFloor(seriesId, floorOf(3n * USD));
      await s.buy(s.alice, seriesId, 0, 1, 1);
      await s.record([0, 24]);
      await s.market.settle(seriesId, 1);
      expect(await s.leases.collectableAssets(s.bob, s.asset)).to.equal(3n * USD);
    });
  });

  describe("the bond", () => {
    it("covers the worst refund and penalty of what an auction sold, rounded up, and the rest can leave", async () => {
      const seriesId = await s.issue(AUCTIONED);
      await s.market.connect(s.alice).bid(seriesId, 1, PRICE + 1n);
      await s.reach(hour(-24));
      await s.market.clear(seriesId);
      await s.seller.postBond(seriesId, 5);
      const freeAssets = BOND + 5n - 57_600_029n;
      await s.refuses(s.seller.withdrawBond(seriesId, freeAssets + 1n, s.bob), "BondShort");
      expect(await s.gainOf(s.bob, () => s.seller.withdrawBond(seriesId, freeAssets, s.bob))).to.equal(freeAssets);
      await s.refuses(s.seller.withdrawBond(seriesId, 1, s.bob), "BondShort");
    });

    it("is not needed for spot sales", async () => {
      const seriesId = await s.issue({}, floorOf(USD), 0n);
      await s.buy(s.alice, seriesId, 0, 48, 8);
      expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal(0);
    });

    it("covers an open auction at the cap", async () => {
      await s.refuses(s.issue(AUCTIONED, floorOf(USD), 864n * USD - 1n), "BondShort");
      await s.issue(AUCTIONED, floorOf(USD), 864n * USD);
    });

    it("is managed by the seller alone, like the floor and the notices", async () => {
      const seriesId = await s.issue();
      const other = s.market.connect(s.mallory);
      await s.refuses(other.withdrawBond(seriesId, 1, s.mallory), "NotAllowed");
      await s.refuses(other.postBond(seriesId, 1), "NotAllowed");
      await s.refuses(other.setFloor(seriesId, floorOf(1n)), "NotAllowed");
      await s.refuses(other.reclaim(seriesId, hour(0)), "NotAllowed");
      await s.refuses(other.announce(seriesId, hour(0), hour(1), 0), "NotAllowed");
    });
  });

  describe("reclaim", () => {
    it("needs notice for sold hours only, and refunds an auction's at once at last week's index", async () => {
      const seriesId = await s.auction(s.alice, 3);
      const alice = s.market.connect(s.alice);
      // Only the hours from 10 to 20 stay sold.
      await alice.split(seriesId, 3, hour(10));
      await alice.split(partOf(seriesId, 10, 48), 3, hour(20));
      for (const [place, id] of [partOf(seriesId, 0, 10), partOf(seriesId, 20, 48)].entries()) {
        await alice.allocate(id, 3, "");
        await s.seller.waive(place + 1);
        await alice.stop(place + 1, false);
      }
      const rightId = partOf(seriesId, 10, 20);
      await s.market.connect(s.alice).allocate(rightId, 1, "");
      for (const [day, assets] of [
        [-9, 9n * USD],
        [-8, 2_400_000n],
        [-2, 2_600_001n],
      ] as const)
        await s.fix(day, assets);
      await s.time.setNextBlockTimestamp(hour(-14));
      await s.seller.reclaim(seriesId, hour(5));
      expect(await s.supplyOf(seriesId)).to.deep.equal([384, 40, 0, 0, 344, 0]);
      expect(await s.gainOf(s.alice, () => s.market.refundRight(s.alice, rightId))).to.equal(50n * USD);
      expect(await s.gainOf(s.alice, () => s.market.refundAllocation(3))).to.equal(25n * USD);
      expect([...(await s.market.statusOf(seriesId)).funds]).to.deep.equal([0n, BOND - 15n * USD, 0n]);
      await s.refuses(s.seller.reclaim(seriesId, hour(5)), "HoursEnded");
      await s.buy(s.bob, seriesId, 1, 2, 1);
      await s.refuses(s.seller.reclaim(seriesId, hour(0)), "NoticeTooShort");
      await s.seller.reclaim(seriesId, hour(2));
      await s.refuses(s.buy(s.bob, seriesId, 2, 3, 1), "BadHour");
    });

    it("takes no hour that has begun, and is open to the lot's new operator", async () => {
      const seriesId = await s.issue();
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
      await s.reach(hour(3));
      await s.seller.reclaim(seriesId, hour(9));
      await s.refuses(s.market.connect(s.bob).reclaim(seriesId, hour(3)), "BadHour");
      await s.market.connect(s.bob).reclaim(seriesId, hour(4));
      expect((await s.market.statusOf(seriesId)).endAt).to.equal(hour(4));
    });
  });

  describe("declareVoid", () => {
    it("refunds a retired lot's hours, an auction's with the penalty", async () => {
      const seriesId = await s.auction(s.alice, 1);
      const rightId = await s.buy(s.bob, seriesId, 0, 10, 1);
      await s.refuses(s.market.declareVoid(seriesId), "NoDoubt");
      await s.registry.connect(s.sponsor).retireLot(LOT_1);
      await s.market.declareVoid(seriesId);
      expect(await s.gainOf(s.alice, () => s.market.refundRight(s.alice, seriesId))).to.equal(105_600_000n);
      expect(await s.gainOf(s.bob, () => s.market.refundRight(s.bob, rightId))).to.equal(20n * USD);
    });

    it("lets the buyer of a lot take the seller's penalty for the time of a notice at most", async () => {
      const seriesId = await s.auction(s.mallory, 1);
      const rightId = seriesId;
      await s.reach(hour(-20));
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.mallory);
      await s.registry.connect(s.mallory).retireLot(LOT_1);
      await s.market.declareVoid(seriesId);
      expect([...(await s.market.refundOf(rightId, 1))]).to.deep.equal([96n * USD, 0n, (5n * PRICE) / 10n]);
    });

    it("penalises all hours that are left if the notice would reach none of them", async () => {
      const seriesId = await s.auction(s.mallory, 1);
      const rightId = partOf(seriesId, 40, 48);
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.mallory);
      await s.registry.connect(s.mallory).retireLot(LOT_1);
      await s.time.setNextBlockTimestamp(hour(24));
      await s.market.declareVoid(seriesId);
      expect([...(await s.market.refundOf(rightId, 1))]).to.deep.equal([8n * PRICE, 0n, (8n * PRICE) / 10n]);
    });

    it("keeps the lot from new series and leases for the notice, and no longer than its hours were sold", async () => {
      const own = s.registry.connect(s.sponsor);
      await own.registerSite("0x4a50", id("TEPCO"));
      const voided = async (seriesId: bigint) => {
        await own.moveLot(LOT_1, 2);
        const events = await s.eventsOf(s.market.declareVoid(seriesId), "LotBarred");
        await own.moveLot(LOT_1, 1);
        return events.map((event) => event["untilAt"] as bigint);
      };
      const long = { service: { ...SERVICE, noticeSec: 30 * DAY } };
      expect(await voided(await s.issue({ ...long, gpuCount: 1 })), "nothing is sold").to.deep.equal([]);
      const noticedId = await s.issue({ gpuCount: 2 });
      await s.buy(s.alice, noticedId, 0, 1, 1);
      expect(await voided(noticedId), "a notice would have reached it").to.deep.equal([]);
      const seriesId = await s.issue(long);
      await s.buy(s.alice, seriesId, 47, 48, 1);
      expect(await voided(seriesId)).to.deep.equal([BigInt(hour(48))]);

      await s.refuses(s.issue({ fromAt: hour(24) }), "LotBarred").withArgs(LOT_1, hour(48));
      await s.refuses(lease(hour(24)), "LotBarred");
      expect(await s.market.mostSoldGpuCount(LOT_1, hour(47), hour(49), false)).to.equal(8);
      await s.market.requireUnissued(LOT_1, 0, hour(48));
      await s.issue({ fromAt: hour(48), untilAt: hour(72) });
      await s.reach(hour(48));
      await s.market.requireLettable(LOT_1, hour(24), hour(48));
    });

    it("gives the registry's grace to attest a swapped board", async () => {
      const seriesId = await s.issue(MARCH);
      await s.reach(MARCH.fromAt - 15 * DAY);
      await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("other"));
      await s.time.setNextBlockTimestamp((await s.time.latest()) + 14 * DAY - 1);
      await s.refuses(s.market.declareVoid(seriesId), "NoDoubt");
      await s.time.increase(1);
      await s.market.declareVoid(seriesId);
      expect(await s.supplyOf(seriesId)).to.deep.equal([5952, 0, 0, 0, 5952, 0]);
    });
  });
});
