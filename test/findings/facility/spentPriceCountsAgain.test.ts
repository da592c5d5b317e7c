import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, LOT_1, LOT_2, R, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { at, BALLOON, DAY } from "../../contracts/facilityWorld.ts";

// The last lot carries all that the classes are owed, less cash that is there. A price that a late payment date had
// paid out once lowered the debt and still counted as cash, so the next lot was cheaper by it a second time. A date is
// late whenever a lease's month ends on it: the last meter is Final a day later.

describe("Finding: the price of a lot counted as kept cash after a late date had spent it", () => {
  /** The sponsor's friend buys the first lot on the day after the first date, runs that date, and bids for the second lot. */
  const play = async (changed: object, secondAssets: bigint) => {
    const w = await enforcementWorld();
    const { unit, sponsor, registry, leases, mallory, networkHelpers } = w;
    const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
      ...names,
      terms: terms.kind === 0 ? { ...terms, ...changed } : terms,
    }));
    const facility = (w.facility = await w.funded({ classes, raiseUntilAt: at("2027-01-10") }));
    await facility.startFunding();
    for (const [lotId, drawn, worth] of [
      [LOT_1, 600_000n, 750_000n],
      [LOT_2, 400_000n, 500_000n],
    ] as const) {
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, drawn * unit);
      await w.appraisal.setLotAssets(lotId, (worth * unit * 9n) / 10n, worth * unit);
    }
    await facility.connect(sponsor).startPerforming();
    const lease = (lotId: bigint, purchaseAssets: bigint) =>
      openLease(w, mallory, {
        lotId,
        startAt: at("2026-12-31"),
        baseRentAssets: 1n,
        payment: { ...NO_CLAUSES.payment, prepaidMonthCount: 12n },
        exit: { ...NO_CLAUSES.exit, purchaseAssets },
      });
    const [first, second] = [await lease(LOT_1, 750_000n * unit), await lease(LOT_2, secondAssets)];

    await networkHelpers.time.increaseTo(at("2027-01-31"));
    await expect(facility.distribute()).to.be.revertedWithCustomError(facility, "Facility_RentAwaited");
    await networkHelpers.time.increase(DAY);
    for (const leaseId of [first, second]) await settle(w, leaseId, 0n);
    await leases.connect(mallory).purchase(first);
    await facility.distribute();
    const isBought = await leases
      .connect(mallory)
      .purchase(second)
      .then(
        () => true,
        () => false, // it may be refused
      );
    const seniorAssets = (await facility.owedAssets(A)) + (await facility.owedAssets(B));
    const cashAssets = (await facility.cashAssets()) + (await leases.collectableAssets(facility, w.asset));
    return { isBought, seniorAssets, residualAssets: await facility.outstandingAssets(R), cashAssets };
  };

  it("does not give the last lot up for a unit after a balloon was paid from the first", async () => {
    const { isBought, seniorAssets, cashAssets } = await play({ principalKind: BALLOON, termMonthCount: 1 }, 1n);
    if (isBought) expect(cashAssets, "all that is left for the seniors").to.be.at.least(seniorAssets);
  });

  it("does not give it up for a month's debt service less", async () => {
    const { isBought, seniorAssets, residualAssets, cashAssets } = await play({}, 430_000n * 10n ** 6n);
    // The lot is worth 500,000, so that cap does not apply. A day's interest is let pass.
    if (isBought) expect(cashAssets).to.be.at.least(seniorAssets + residualAssets - 1_000n * 10n ** 6n);
  });
});
