import { expect } from "chai";
import { hexlify, id, toUtf8Bytes, ZeroAddress } from "ethers";
import { deployIndex, deployValuation } from "../capitalValues.ts";
import { A, enforcementWorld, LOT_1 } from "../enforcementWorld.ts";
import { at, DAY, USD, subscribeFor } from "../facilityWorld.ts";
import { down } from "../remainder.ts";
import { MODEL } from "../reports.ts";

const YEN = 10n ** 18n;
const code = (text: string) => hexlify(toUtf8Bytes(text));
/** A feed's answer of eight decimals, for so many yen to the dollar. */
const priceAt = (yen: number) => 1e8 / yen;

/** A facility in funding, in a yen token at 160 to the dollar. Its first lot cost $750,000 and keeps half of that. */
async function stage() {
  const w = await enforcementWorld();
  const { ethers, registry, leases, meters, sponsor, alice, dealSettings } = w;
  const { time } = w.networkHelpers;
  const authority = await w.manager.getAddress();
  const { index, fix } = await deployIndex(ethers, authority, (await ethers.getSigners()).slice(10, 13));
  const valuation = await deployValuation(ethers, { authority, registry, telemetry: meters, leases, index });
  await valuation.setCurve(id(MODEL), await time.latest(), 400 * DAY, 0, [10_000, 5_000]);
  const currencies = await ethers.getContractAt("Currencies", await w.facilities.currencies());
  const yen = await ethers.deployContract("MockCoin", [18]);
  const feed = await ethers.deployContract("MockFeed", [8, priceAt(160)]);
  await expect(currencies.list(yen, code("JPY"), feed, DAY, 0)).to.be.revertedWithCustomError(
    currencies,
    "Currencies_BadToken",
  );
  await currencies.list(w.asset, code("USD"), ZeroAddress, 0, 0);
  await currencies.list(yen, code("JPY"), feed, 3 * DAY, 50);
  const inYen = (assets: bigint) => (assets * 160n * YEN) / USD;
  const classes = dealSettings.classes.map(({ terms, ...names }) => ({
    ...names,
    terms: { ...terms, targetAssets: inYen(terms.targetAssets), minimumAssets: inYen(terms.targetAssets) },
  }));
  const fees = dealSettings.fees.map((fee) => ({ ...fee, fixedAssets: 0n }));
  const open = { raiseUntilAt: at("2027-01-10"), appraisal: await valuation.getAddress() };
  const facility = await w.createdWith(
    { listings: [{ lotId: LOT_1, leaseId: 0n }] },
    { ...open, asset: await yen.getAddress(), classes, fees },
  );
  await yen.mint(alice, 10n ** 30n);
  await yen.connect(alice).approve(facility, ethers.MaxUint256);
  for (const [i, { terms }] of classes.entries()) await subscribeFor(w, facility, alice, i, terms.targetAssets);
  await facility.startFunding();
  await registry.connect(sponsor).offerLien(LOT_1, facility);
  const draw = (assets: bigint) => facility.connect(sponsor).draw(LOT_1, assets);
  const perform = async () => {
    await draw(90_000_000n * YEN);
    await facility.connect(sponsor).startPerforming();
  };
  const appraise = async () => {
    await meters.setReportedUntil(await time.latest());
    await valuation.appraise(facility, [LOT_1]);
    return (await valuation.appraisal(facility)).entryAssets;
  };
  return { ...w, time, index, fix, valuation, currencies, yen, feed, facility, open, draw, perform, appraise };
}

describe("Currencies", () => {
  it("limits a draw by the cost at today's rate, and refuses it at a stale one", async () => {
    const { facility, feed, time, draw } = await stage();
    await time.increase(3 * DAY);
    await expect(draw(1n)).to.be.revertedWithCustomError(facility, "Facility_StaleRate");
    await feed.set(priceAt(128));
    await expect(draw(76_800_000n * YEN + 1n)).to.be.revertedWithCustomError(facility, "Facility_OverAdvance");
    await expect(draw(76_800_000n * YEN))
      .to.emit(facility, "Pledged")
      .withArgs(LOT_1, 96_000_000n * YEN, 3);
  });

  it("values hardware at the rate, and lets nobody act on a value of another rate or a stale one", async () => {
    const { facility, valuation, currencies, yen, feed, time, perform, appraise } = await stage();
    const isStale = () =>
      expect(valuation.classPriceWad(facility, A)).to.be.revertedWithCustomError(valuation, "Valuation_Stale");
    await perform();
    expect(await appraise()).to.equal(60_000_000n * YEN);
    expect(await valuation.classPriceWad(facility, A)).to.equal(YEN / 2n);
    await feed.set(priceAt(128));
    await isStale();
    expect(await appraise()).to.equal(48_000_000n * YEN);
    await currencies.list(yen, code("JPY"), feed, 3 * DAY, 51);
    await isStale();
    await time.increase(3 * DAY - 60);
    await appraise();
    expect(await valuation.classPriceWad(facility, A)).to.equal((YEN * 4n) / 10n);
    await feed.fail();
    await isStale();
    await feed.set(priceAt(128));
    await time.increase(3 * DAY);
    await appraise();
    await isStale();
  });

  it("sells a lot by the last fixing while the feed is broken", async () => {
    const { facility, currencies, yen, feed, time, alice, perform, runDate } = await stage();
    await perform();
    await time.increase(DAY);
    await feed.set(priceAt(200));
    await currencies.fix(yen);
    await feed.fail();
    await runDate(facility);
    await time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    // At 200 yen the lot cost 150 million. The auction falls from 80 % of that to the book value, which is half.
    await expect(facility.startAuction(LOT_1))
      .to.emit(facility, "AuctionStarted")
      .withArgs(LOT_1, 120_000_000n * YEN, 75_000_000n * YEN);
    await expect(facility.connect(alice).buy(LOT_1, 120_000_000n * YEN)).to.emit(facility, "LotSold");
  });

  it("takes the fixing for an answer that is no price, but not for a lack of gas", async () => {
    const { currencies, yen, feed, time } = await stage();
    const fixed = await currencies.rateOf(yen);
    await time.increase(DAY);
    for (const answer of [0, -625_000, 99, 1e14 + 1]) {
      await feed.set(answer);
      expect(await currencies.rateOf(yen)).to.deep.equal([fixed.rateRay, 0n, 50n, true]);
      await expect(currencies.fix(yen)).to.be.revertedWithCustomError(currencies, "Currencies_NotFixable");
    }
    await feed.fail();
    await expect(currencies.rateOf(yen, { gasLimit: 150_000 })).to.be.revertedWithCustomError(
      currencies,
      "Currencies_NoAnswer",
    );
  });

  it("fixes an answer up to its greatest age, to the second", async () => {
    const { currencies, yen, feed, time } = await stage();
    await feed.set(priceAt(125));
    await time.increaseTo((await time.latest()) + 3 * DAY);
    expect(await currencies.isFixable(yen)).to.equal(true);
    await time.increase(1);
    expect(await currencies.isFixable(yen)).to.equal(false);
  });

  it("gives the factory only listed tokens, which keep their currency", async () => {
    const { ethers, currencies, yen, feed, mallory, open, created } = await stage();
    const [euro, dollar] = [await ethers.deployContract("MockCoin", [6]), await ethers.deployContract("MockCoin", [8])];
    const refused = (act: Promise<unknown>, error: string) =>
      expect(act).to.be.revertedWithCustomError(currencies, error);
    await refused(created({ ...open, asset: await euro.getAddress() }), "Currencies_NotListed");
    await refused(currencies.connect(mallory).list(euro, code("EUR"), feed, DAY, 0), "AccessManagedUnauthorized");
    await refused(currencies.list(euro, code("EUR"), ZeroAddress, DAY, 0), "Currencies_BadFeed");
    await refused(currencies.list(euro, code("EUR"), feed, 7 * DAY + 1, 0), "Currencies_BadFeed");
    await refused(currencies.list(euro, code("USD"), feed, 0, 0), "Currencies_BadFeed");
    await refused(currencies.list(yen, code("USD"), ZeroAddress, 0, 0), "Currencies_BadToken");
    await currencies.list(dollar, code("USD"), ZeroAddress, 0, 0);
    const { rateRay, isForeign } = await (await created({ ...open, asset: await dollar.getAddress() })).exchangeRate();
    expect([rateRay, isForeign]).to.deep.equal([10n ** 29n, false]);
  });

  it("rounds the rate, a converted cost and the converted index down", async () => {
    const { ethers, facility, currencies, index, yen, feed, time, fix, draw } = await stage();
    const dayAt = at("2027-01-02");
    await time.increaseTo(dayAt);
    await feed.set(700_000); // 1,000 yen are 7 dollars
    const rateRay = down(10n ** 27n * 1_000n * YEN, 7n * USD);
    expect((await currencies.rateOf(yen)).rateRay).to.equal(rateRay);
    await expect(draw(1n))
      .to.emit(facility, "Pledged")
      .withArgs(LOT_1, down(750_000n * USD * rateRay, 10n ** 27n), 3);
    await currencies.fix(yen);
    await time.increase(DAY);
    await fix(dayAt, [200, 200, 200]);
    await currencies.convertIndex(index, yen);
    const converted = await ethers.getContractAt("ConvertedIndex", await currencies.convertedIndexOf(index, yen));
    expect(await converted.rateWad(id(MODEL), dayAt)).to.equal(down(2_000n * YEN, 7n));
  });

  it("converts the compute index by each day's one fixing, or by the last before", async () => {
    const { ethers, currencies, index, yen, feed, time, fix } = await stage();
    await currencies.convertIndex(index, yen);
    const converted = await ethers.getContractAt("ConvertedIndex", await currencies.convertedIndexOf(index, yen));
    const [missedAt, fixedAt] = [at("2027-01-01"), at("2027-01-02")];
    await time.increaseTo(fixedAt);
    await feed.set(priceAt(125));
    await currencies.fix(yen);
    await feed.set(priceAt(100));
    await expect(currencies.fix(yen)).to.be.revertedWithCustomError(currencies, "Currencies_NotFixable");
    expect(await currencies.fixedPriceWad(yen, fixedAt)).to.equal(0n);
    await time.increase(DAY);
    for (const dayAt of [missedAt, fixedAt]) await fix(dayAt, [200, 200, 200]);
    expect(await converted.rateWad(id(MODEL), missedAt)).to.equal(320n * YEN);
    expect(await converted.rateWad(id(MODEL), fixedAt)).to.equal(250n * YEN);
  });
});
