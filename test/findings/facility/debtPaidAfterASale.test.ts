import { expect } from "chai";
import { A, COST_1, COST_2, LOT_1, LOT_2, R, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// Money that comes after a sale must end where it would have ended before it. It once went to the residual class,
// although the operators' lots had repaid the classes in its place.

const FEE = 500n * USD;

/** A facility in enforcement whose two lots, of two operators, were sold at this part of their cost. */
async function sold(startBps: number) {
  const w = await enforcementWorld();
  const { registry, asset, sponsor: first, bob: last } = w;
  await registry.connect(first).passLot(LOT_2, last);
  const auction = { ...w.dealSettings.auction, startBps, floorBps: 10_000 };
  const facility = await w.subscribed(await w.createdWith({}, { auction, raiseUntilAt: at("2027-01-10") }));
  await facility.startFunding();
  await registry.connect(first).offerLien(LOT_1, facility);
  await registry.connect(last).offerLien(LOT_2, facility);
  await facility.connect(first).draw(LOT_1, 600_000n * USD);
  await facility.connect(first).draw(LOT_2, 400_000n * USD);
  await facility.connect(first).withdraw(first);
  await facility.startPerforming();
  await w.runDate(facility);
  await w.networkHelpers.time.increase(6 * DAY);
  await facility.declareInterestDefault(A);
  for (const lotId of w.lotIds) {
    await w.setBook(lotId, ((lotId === LOT_1 ? COST_1 : COST_2) * BigInt(startBps)) / 10_000n);
    await facility.startAuction(lotId);
    await facility.connect(w.carol).buy(lotId, 750_000n * USD);
  }
  return {
    ...w,
    facility,
    last,
    principalAssets: await facility.outstandingAssets(R),
    pay: (assets: bigint) => asset.mint(facility, assets).then(() => facility.sync()),
    /** What the residual class, the first lot's operator and the last lot's have got. */
    paid: async () => [
      await facility.unclaimedAssets(await facility.classToken(R)),
      await facility.claimableAssets(first),
      await facility.claimableAssets(last),
    ],
  };
}

describe("Finding: debts that were paid after a sale went to the residual class", () => {
  it("gives them to the operators, the last sale first", async () => {
    const w = await sold(10_000);
    await w.runDate(w.facility);
    const surplusAssets = await w.facility.claimableAssets(w.last);
    await w.pay(720_000n * USD + FEE);
    await w.runDate(w.facility);
    expect(await w.paid()).to.deep.equal([w.principalAssets, surplusAssets + 220_000n * USD, 500_000n * USD]);
    expect(await w.facility.recourseAssets()).to.equal(530_000n * USD - surplusAssets);
    expect(await w.facility.ledgerAssets()).to.equal(await w.asset.balanceOf(w.facility));
  });

  it("makes the classes' losses good first after the close, and gives no operator more than its price", async () => {
    const w = await sold(5_000);
    await w.facility.close();
    const losses = await Promise.all([0, 1, R].map((index) => w.facility.claimAssets(index)));
    await expect(w.pay(losses.reduce((sum, assets) => sum + assets) + 1n))
      .to.emit(w.facility, "OperatorPaid")
      .withArgs(LOT_2, w.last, 1n);
    expect(await w.paid()).to.deep.equal([w.principalAssets, 0n, 1n]);
    await w.pay(625_000n * USD + 6n);
    expect(await w.paid()).to.deep.equal([w.principalAssets + 7n, 375_000n * USD, 250_000n * USD]);
    expect(await w.facility.ledgerAssets()).to.equal(await w.asset.balanceOf(w.facility));
  });

  it("leaves the operators' part out of the residual class's value", async () => {
    const { facility, principalAssets } = await sold(10_000);
    const aboveAssets = (await facility.owedAssets(0)) + (await facility.owedAssets(1)) + FEE;
    const valueAt = async (assets: bigint) => (await facility.enforcementAssets(aboveAssets + assets))[R];
    expect(await valueAt(principalAssets - 1n)).to.equal(principalAssets - 1n);
    expect(await valueAt(principalAssets + 1n)).to.equal(principalAssets);
    expect(await valueAt(principalAssets + 1_250_000n * USD + 1n)).to.equal(principalAssets + 1n);
  });
});
