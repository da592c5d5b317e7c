import { expect } from "chai";
import { COST_1, LOT_1, openLease } from "../enforcementWorld.ts";
import { at, DAY, USD } from "../facilityWorld.ts";
import { AUCTIONED, computeStage, floorOf, hour, PRICE, SERVICE, type Stage } from "./stage.ts";

// Hours of a pledged lot. The window of a late series begins on 1 June, long after the facility is enforced.

const LATE = 24 * 148;

describe("ComputeMarket: hours of a pledged lot", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
    await s.perform();
  });

  /** A series whose auction has sold six GPUs to Bob. */
  const sold = async (from: number) => {
    const seriesId = await s.issue({ ...AUCTIONED, fromAt: hour(from), untilAt: hour(from + 48) });
    await s.market.connect(s.bob).bid(seriesId, 6, PRICE);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    return seriesId;
  };
  const offer = async () => {
    await s.enforceNow();
    await s.facility.startAuction(LOT_1);
  };

  it("are voided by anyone after a sale in enforcement, and refunded, so that the buyer can let the lot", async () => {
    const seriesId = await sold(LATE);
    await offer();
    await s.refuses(s.market.declareVoid(seriesId), "NoDoubt");
    await s.facility.connect(s.alice).buy(LOT_1, COST_1 * USD);
    await s.market.connect(s.mallory).declareVoid(seriesId);
    expect(await s.gainOf(s.bob, () => s.market.refundRight(s.bob, seriesId))).to.equal(6n * 48n * PRICE);
    await s.market.requireUnissued(LOT_1, 0, at("2030-01-01"));
  });

  it("are voided too if the seller buys its own lot, but not those that it issues afterwards", async () => {
    const seriesId = await sold(LATE);
    await offer();
    await s.admit(s.sponsor.address);
    await s.asset.mint(s.sponsor, COST_1 * USD);
    await s.facility.connect(s.sponsor).buy(LOT_1, COST_1 * USD);
    const laterId = await s.issue({ fromAt: hour(LATE + 48), untilAt: hour(LATE + 96) });
    await s.refuses(s.market.declareVoid(laterId), "NoDoubt");
    await expect(s.market.declareVoid(seriesId)).to.emit(s.market, "SeriesEnded");
  });

  it("are not voided once the lot's buyer has taken the series over", async () => {
    const seriesId = await sold(LATE);
    await offer();
    await s.facility.connect(s.alice).buy(LOT_1, COST_1 * USD);
    await s.market.connect(s.alice).setFloor(seriesId, floorOf(USD));
    await s.refuses(s.market.declareVoid(seriesId), "NoDoubt");
  });

  it("that the sponsor has voided do not keep the lot's buyer from letting it", async () => {
    const [fromAt, untilAt] = [at("2027-01-30"), at("2027-03-02")];
    const seriesId = await s.auction(s.bob, 1, { fromAt, untilAt, service: { ...SERVICE, noticeSec: 30 * DAY } });
    await s.registry.revokeAttestation(LOT_1, 2);
    await s.reach(fromAt);
    await s.market.declareVoid(seriesId);
    await offer();
    const ask = async () => s.market.requireLettable(LOT_1, await s.time.latest(), untilAt);
    await s.refuses(ask(), "LotBarred");
    await s.facility.connect(s.alice).buy(LOT_1, COST_1 * USD);
    await ask();
  });

  it("are voided also if the buyer keeps the lot's lease", async () => {
    const seriesId = await sold(LATE);
    await openLease(s, s.carol, { startAt: at("2027-07-01") });
    await offer();
    await s.facility.connect(s.alice).buySeen(LOT_1, COST_1 * USD, true, await s.facility.offerHash(LOT_1));
    await expect(s.market.declareVoid(seriesId)).to.emit(s.market, "SeriesEnded");
  });

  it("can be taken back with notice, also if a rated buyer has them", async () => {
    await s.fix(-5, PRICE);
    await s.valuation.rate(s.bob, { asOfAt: hour(-96), maxAgeSec: 5 * DAY, lesseeBucket: 1 });
    const seriesId = await sold(0);
    await expect(s.seller.reclaim(seriesId, hour(30))).to.emit(s.market, "SeriesEnded");
    expect((await s.market.statusOf(seriesId)).endAt).to.equal(hour(30));
  });
});
