import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, R, LOT_1, LOT_2, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

/** Carol holds the residual class, and rents lot 1 from March. By default she may leave at any time without a fee. */
async function offered(exit = {}) {
  const w = await enforcementWorld();
  const leaseId = await openLease(w, w.carol, {
    payee: w.sponsor.address,
    startAt: at("2027-03-01"),
    periodCount: 36,
    exit: { ...NO_CLAUSES.exit, ...exit },
  });
  const listings = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const f = await w.subscribed(
    await w.createdWith(
      { listings },
      {
        fees: w.dealSettings.fees.map((fee) => ({ ...fee, fixedAssets: 0n })),
        raiseUntilAt: at("2027-01-10"),
        firstPaymentAt: at("2027-02-01"),
      },
    ),
  );
  await f.startFunding();
  for (const lotId of w.lotIds) {
    await w.registry.connect(w.sponsor).offerLien(lotId, f);
    await f.connect(w.sponsor).draw(lotId, 150_000n * USD);
  }
  await f.connect(w.sponsor).startPerforming();
  await f.connect(w.sponsor).withdraw(w.sponsor);
  await w.runDate(f);
  await w.networkHelpers.time.increaseTo(at("2027-02-25"));
  await f.declareInterestDefault(A);
  await f.startAuction(LOT_1);
  return { ...w, f, leaseId };
}

describe("Findings: a sale took more from the operator than the classes were promised", () => {
  it("sells no lot once a late date has repaid every class", async () => {
    const { f, ...w } = await offered();
    await w.networkHelpers.time.increaseTo(at("2027-03-01"));
    const owed = async () => (await f.owedAssets(A)) + (await f.owedAssets(B)) + (await f.outstandingAssets(R));
    const needed = (await f.netDebtAssets()) + (await f.outstandingAssets(R));
    await w.networkHelpers.time.increase(DAY - 100);
    await w.asset.mint(f, needed);
    await f.sync();
    await f.distribute();
    expect(await owed()).to.equal(0n);
    await expect(f.connect(w.carol).buy(LOT_1, 10n ** 20n)).to.be.revertedWithCustomError(f, "Facility_ClassesCovered");
  });
  it("takes no rent from the recourse that a free notice ends", async () => {
    const gets = async (isNoticeFirst: boolean) => {
      const { f, ...w } = await offered();
      await w.networkHelpers.time.increase(5 * DAY);
      if (isNoticeFirst) await w.leases.connect(w.carol).terminate(w.leaseId);
      await f.connect(w.bob).buy(LOT_1, 10n ** 20n);
      if (!isNoticeFirst) await w.leases.connect(w.carol).terminate(w.leaseId);
      // Only the rent of the one day of March that has passed is kept from the price.
      expect((await f.principalAssets()) - (await f.recourseAssets())).to.be.closeTo((20_000n * USD) / 31n, USD);
      await w.runDate(f);
      await w.runDate(f);
      return f.claimableAssets(w.sponsor);
    };
    // The price of 1,470,000, which is book value and rent, first repays the 300,000 that were drawn, and the interest.
    const first = await gets(true);
    expect(first).to.be.within(1_158_000n * USD, 1_170_000n * USD);
    expect(await gets(false)).to.be.closeTo(first, 10n * USD);
  });

  it("takes the firm months, the notice and the fees from the recourse", async () => {
    const firmOf = async (exit: object) => {
      const { f, bob, networkHelpers } = await offered(exit);
      await networkHelpers.time.setNextBlockTimestamp(at("2027-03-01"));
      await f.connect(bob).buy(LOT_1, 10n ** 20n);
      return (await f.principalAssets()) - (await f.recourseAssets());
    };
    expect(await firmOf({ minPeriodCount: 3n, terminationFeeAssets: 100n * USD })).to.equal(63_300n * USD);
    // March, and a third of April.
    expect(await firmOf({ noticeSec: BigInt(41 * DAY) })).to.equal(26_666_666_666n);
    expect(await firmOf({ terminationFeeAssets: 50_000n * USD })).to.equal(720_000n * USD);
  });
});
