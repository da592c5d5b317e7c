import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, HOUR, R, UNIT } from "../../contracts/capitalStage.ts";
import { at } from "../../contracts/facilityWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// An entry value is neither the most nor the least that a class will get, so no safety may rest on it.

const ALL = 2n ** 90n;

describe("Findings: an entry value that was taken for a bound", () => {
  let w: CapitalFixture;
  const renewed = setUpOnce(capitalFixture);
  beforeEach(async () => {
    w = await renewed();
    w.lotIds[0] = [1n, 2n];
  });
  const today = async () => Math.floor((await w.networkHelpers.time.latest()) / DAY) * DAY;
  const crash = async (...cents: number[]) => {
    for (const one of cents) await w.reprice(one);
  };
  const readEntry = async () => (await w.valuation.classValue(w.deal1.facility, R)).entryAssets;

  it("is below the claim of a senior class that lacks a little, and above its exit value by the fees", async () => {
    const { valuation, deal2 } = w;
    await valuation.setHaircuts([10_000, 0, 0, 0, 0], [0, 0, 0, 0, 10_000]);
    await crash(176, 155, 140, 129);
    const { exitAssets, entryAssets } = await valuation.classValue(deal2.facility, A);
    expect(entryAssets - exitAssets, "ten fixed fees").to.equal(5_000n * UNIT);
    expect((await deal2.facility.claimAssets(A)) - entryAssets).to.be.above(800n * UNIT);
  });

  it("does not count more lots in auction than can be sold", async () => {
    const { networkHelpers } = w;
    const { facility } = w.deal1;
    await networkHelpers.time.increaseTo(at("2027-02-01"));
    await facility.distribute();
    await networkHelpers.time.increaseTo(at("2027-02-22"));
    await facility.declareInterestDefault(A);
    await w.asset.connect(w.sponsor).transfer(facility, 650_000n * UNIT);
    await facility.sync();
    await w.fixYesterday(200);
    for (const lotId of [1n, 2n]) await facility.startAuction(lotId);
    await w.appraise();
    const before = await readEntry();
    await facility.connect(w.bob).buy(2n, ALL);
    w.lotIds[0]!.pop();
    await w.appraise();
    expect(await readEntry()).to.be.at.least(before - 8_000n * UNIT);
  });

  it("does not count rent twice that is paid after an appraisal", async () => {
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 1n };
    const leaseId = await w.openLease(1n, w.mallory, { startAt: await today(), payment });
    await w.networkHelpers.time.increaseTo(at("2027-01-31") + 2 * HOUR);
    await w.fixYesterday(200);
    await w.appraise();
    const before = await readEntry();
    await w.leases.settle(leaseId, 0);
    expect(await readEntry()).to.be.closeTo(before, 400n * UNIT);
  });
});
