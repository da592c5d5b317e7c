import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, HOUR, R, UNIT } from "../../contracts/capitalStage.ts";
import { at } from "../../contracts/facilityWorld.ts";

// An entry value must count what will reach a class, and nothing else. It once counted lots that go back to their
// operator, and left out what lessees owe for lots that were sold. A deposit had no limit against a rent for show.

const may = (call: Promise<unknown>) => call.catch(() => undefined);
const today = async (w: CapitalFixture) => Math.floor((await w.networkHelpers.time.latest()) / DAY) * DAY;

/** The vault buys a quarter of the residual class, just below its exit value. */
async function holding() {
  const w = await capitalFixture();
  const { exitAssets } = await w.valuation.classValue(w.deal1.facility, R);
  await w.buy(w.dave, w.deal1.tokens[R]!, 50_000n * UNIT, (exitAssets * 99n) / 400n);
  return w;
}
const entryOf = async ({ vault }: CapitalFixture, who: string) => vault.previewMint(await vault.balanceOf(who));

/** A lessee defaults on firm rent. Both lots are sold in enforcement before its damages are due. */
async function sold(w: CapitalFixture) {
  const { leases, mallory, bob, networkHelpers } = w;
  const { facility } = w.deal1;
  const exit = { ...NO_CLAUSES.exit, minPeriodCount: 12n };
  await w.rate(mallory.address);
  const leaseId = await w.openLease(1n, mallory, { startAt: await today(w), exit });
  await networkHelpers.time.increaseTo(at("2027-02-02"));
  await w.report();
  await leases.settle(leaseId, 0);
  await networkHelpers.time.increaseTo(at("2027-02-18"));
  await leases.declareDefault(leaseId, 0);
  await facility.distribute();
  await networkHelpers.time.increaseTo(at("2027-02-22"));
  await facility.declareInterestDefault(A);
  for (const lotId of [1n, 2n]) await facility.startAuction(lotId);
  await networkHelpers.time.increase(3 * DAY);
  for (const lotId of [1n, 2n]) await facility.connect(bob).buy(lotId, 2n ** 100n);
  w.lotIds[0]!.length = 0;
  await w.fixYesterday(200);
  await w.appraise();
  return async () => {
    const [assets] = await leases.receivable(leaseId, 2);
    await leases.connect(mallory).pay(leaseId, 2, assets);
    await w.appraise();
  };
}

describe("Findings: an entry value that is not what the class will get", () => {
  it("a depositor does not pay for a lot that anyone can release to its operator", async () => {
    const w = await holding();
    const { leases, mallory, vault, erin, networkHelpers } = w;
    const { facility } = w.deal1;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1_020_000n * UNIT };
    const leaseId = await w.openLease(1n, mallory, { startAt: await today(w), exit });
    await leases.connect(mallory).purchase(leaseId);
    await networkHelpers.time.increaseTo(at("2027-02-16"));
    await facility.distribute();
    expect(await facility.outstandingAssets(R)).to.equal(0n);
    await w.fixYesterday(200);
    await w.appraise();
    await vault.connect(erin).deposit(100_000n * UNIT, erin);
    await facility.release(2n);
    w.lotIds[0]!.pop();
    await w.appraise();
    expect(await entryOf(w, erin.address), "of 100,000, at entry value").to.be.above(99_000n * UNIT);
  });

  it("shares with a claim on damages are not taken for nothing, without a step", async () => {
    const w = await capitalFixture();
    const { markets, residual, dave, carol } = w;
    await w.indebt();
    const pay = await sold(w);
    const had = await w.asset.balanceOf(carol);
    await may(markets.connect(carol).liquidate(residual.params, dave, 2n ** 90n, 0, "0x"));
    await pay();
    const { exitAssets } = await w.valuation.classValue(w.deal1.facility, R);
    const taken = ((await w.deal1.tokens[R]!.balanceOf(carol)) * exitAssets) / (200_000n * UNIT);
    expect(taken, "exit value of the shares taken").to.be.at.most(2n * (had - (await w.asset.balanceOf(carol))));
  });

  it("a round trip through the vault around the payment of damages gains nothing", async () => {
    const w = await holding();
    const { vault, erin, networkHelpers } = w;
    const pay = await sold(w);
    const paid = 10_000_000n * UNIT;
    await vault.connect(erin).deposit(paid, erin);
    await pay();
    await vault.connect(erin).requestRedeem(await vault.balanceOf(erin), erin, erin);
    await networkHelpers.time.increase(HOUR);
    await w.appraise();
    await vault.fulfil();
    const waiting = await vault.convertToAssets(await vault.pendingShares());
    expect((await vault.maxWithdraw(erin)) + waiting - paid, "gain").to.be.below(1_000n * UNIT);
  });

  it("a rent for show, never paid, cannot be put in front of a deposit with a limit", async () => {
    const w = await holding();
    const { vault, leases, mallory, erin, networkHelpers } = w;
    const fair = await vault.previewDeposit(100_000n * UNIT);
    const leaseIds = [];
    for (const lotId of [1n, 2n]) {
      leaseIds.push(await w.openLease(lotId, mallory, { startAt: await today(w), baseRentAssets: 2_000_000n * UNIT }));
    }
    await w.appraise();
    for (const leaseId of leaseIds) await leases.connect(mallory).terminate(leaseId);
    await networkHelpers.time.increase(HOUR);
    const deposit = (minShares: bigint) => vault.connect(erin).depositAtLeast(100_000n * UNIT, erin, minShares);
    await expect(deposit((fair * 99n) / 100n)).to.be.revertedWithCustomError(vault, "Vault_TooFewShares");
    await deposit((fair * 80n) / 100n);
    expect(await vault.balanceOf(erin)).to.be.within((fair * 80n) / 100n, fair);
  });
});
