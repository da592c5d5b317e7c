import { expect } from "chai";
import { A, B, LOT_1, LOT_2, R, enforcementWorld, type EnforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// A release gives a lot to its operator once the classes are repaid. So what a sale brings beyond their claim is the
// operator's too. As the residual class's, it would return to a holder that buys the lot.

const FEE = 500n * USD;

/** Buys lots for the residual class's holder and runs a date. Returns what they cost, and what the operator gets. */
async function buy({ facility, asset, carol, sponsor, runDate }: EnforcementWorld, ...lotIds: bigint[]) {
  const balances = () => Promise.all([asset.balanceOf(carol), facility.claimableAssets(sponsor)]);
  const before = await balances();
  for (const lotId of lotIds) {
    await facility.startAuction(lotId);
    await facility.connect(carol).buy(lotId, 750_000n * USD);
  }
  await runDate(facility);
  const after = await balances();
  return { paidAssets: before[0] - after[0], operatorAssets: after[1] - before[1] };
}

/** The senior classes are repaid, and the residual class is not. */
async function repaid() {
  const w = await enforcementWorld();
  const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
    ...names,
    terms: terms.kind === 0 ? { ...terms, termMonthCount: 1 } : terms,
  }));
  const facility = (w.facility = await w.subscribed(
    await w.createdWith({}, { classes, raiseUntilAt: at("2027-01-10") }),
  ));
  await facility.startFunding();
  await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
  await facility.connect(w.sponsor).draw(LOT_1, 600_000n * USD);
  await facility.connect(w.sponsor).startPerforming();
  const give = (assets: bigint) => w.asset.mint(facility, assets).then(() => facility.sync());
  await give(500_000n * USD);
  await w.runDate(facility);
  return { ...w, give, owedAssets: await facility.outstandingAssets(R) };
}

describe("Finding: the residual class's holder bought a lot at no cost", () => {
  it("gives the class its principal, and the operator the rest", async () => {
    const w = await repaid();
    const operatorAssets = 750_000n * USD - w.owedAssets - FEE;
    expect(await buy(w, LOT_1)).to.deep.equal({ paidAssets: 750_000n * USD, operatorAssets });
    expect([await w.facility.outstandingAssets(R), await w.facility.collectionsAssets()]).to.deep.equal([0n, 0n]);
    expect(await w.facility.ledgerAssets()).to.equal(await w.asset.balanceOf(w.facility));
  });

  it("does not pay the class twice for what the cash is about to repay", async () => {
    const w = await repaid();
    await w.give(w.owedAssets - 1n);
    expect((await buy(w, LOT_1)).operatorAssets).to.equal(750_000n * USD - FEE - 1n);
  });

  it("repays every class in enforcement before the operator gets anything", async () => {
    const w = await enforcementWorld();
    const auction = { ...w.dealSettings.auction, startBps: 10_000 };
    const facility = (w.facility = await w.subscribed(
      await w.createdWith({}, { auction, raiseUntilAt: at("2027-01-10") }),
    ));
    await facility.startFunding();
    for (const lotId of w.lotIds) {
      await w.registry.connect(w.sponsor).offerLien(lotId, facility);
      await facility.connect(w.sponsor).draw(lotId, (lotId === LOT_1 ? 600_000n : 400_000n) * USD);
    }
    await facility.startPerforming();
    await w.runDate(facility);
    await w.networkHelpers.time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    expect((await buy(w, LOT_1, LOT_2)).operatorAssets).to.be.above(200_000n * USD);
    for (const index of [A, B, R]) expect(await w.facility.outstandingAssets(index)).to.equal(0n);
  });
});
