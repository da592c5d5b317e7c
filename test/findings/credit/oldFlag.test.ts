import { expect } from "chai";
import { id } from "ethers";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// No collateral may be sold for less than others had the time to bid. A flag once stayed on a position that was healthy
// again, and its clock ran the price down to nothing. An operator flagged in a dip of one block, waited 18 hours and
// swapped boards, and its friend took a senior class for nothing.

const may = (call: Promise<unknown>) => call.catch(() => undefined);

/** The lots count for nearly nothing while `act` runs: they are let at a full rent to a lessee that may leave at once. */
async function dipped(w: CapitalFixture, lotIds: bigint[], act: () => Promise<unknown>) {
  const now = await w.networkHelpers.time.latest();
  const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
  const terms = { startAt: now - (now % DAY), periodCount: 240, exit: { ...exit, terminationFeeAssets: 0n } };
  const leaseIds = [];
  for (const lotId of lotIds) leaseIds.push(await w.openLease(lotId, w.mallory, terms).catch(() => 0n));
  await w.appraise();
  await act();
  for (const leaseId of leaseIds) await may(w.leases.connect(w.mallory).terminate(leaseId));
  await w.appraise();
  return leaseIds;
}

/** An hour later the leases are over. */
async function settle(w: CapitalFixture, leaseIds: bigint[]) {
  await w.networkHelpers.time.increase(HOUR);
  for (const leaseId of leaseIds) await may(w.leases.settle(leaseId, 0));
  await w.appraise();
}

/** Flags a borrower in a dip. 18 hours later the boards are swapped, and Dave liquidates in the same block. */
async function take(w: CapitalFixture, borrower: string) {
  const { markets, senior, registry, sponsor, dave } = w;
  await settle(w, await dipped(w, [2n], async () => {})); // a first dip, long before
  await w.refresh(24);
  await settle(w, await dipped(w, [1n, 2n], () => may(markets.connect(dave).flag(senior.params, borrower))));
  await w.refresh(17);
  for (const lotId of [1n, 2n]) await may(registry.connect(sponsor).swapDevices(lotId, id(`a board of ${lotId}`)));
  await w.appraise();
  await may(markets.connect(dave).liquidate(senior.params, borrower, 2n ** 90n, 0, "0x"));
}

describe("Findings: a flag that is 18 hours old on a position that was healthy all the time", () => {
  it("M19: does not free a friend of the operator of its debt", async () => {
    const w = await capitalFixture();
    const { markets, senior, bob } = w;
    await markets.connect(bob).supplyCollateral(senior.params, 250_000n * UNIT, bob, "0x");
    await markets.connect(bob).borrow(senior.params, 195_000n * UNIT, 0, bob, bob);
    const before = (await markets.market(senior.id)).totalSupplyAssets;
    await take(w, bob.address);
    const lost = before - (await markets.market(senior.id)).totalSupplyAssets;
    expect(lost, "the lenders' loss of 195,000 lent").to.be.below(1_000n * UNIT);
  });

  it("M19: does not give the operator's friend the shares of a stranger for nothing", async () => {
    const w = await capitalFixture();
    const { asset, alice, dave, deal1 } = w;
    const had = await asset.balanceOf(dave);
    await take(w, alice.address); // she owes 50,000 on 100,000 shares
    const paid = had - (await asset.balanceOf(dave));
    expect(paid, "paid for Alice's shares").to.be.at.least(((await deal1.tokens[A]!.balanceOf(dave)) * 3n) / 4n);
  });
});
