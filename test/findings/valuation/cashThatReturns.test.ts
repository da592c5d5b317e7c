import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, HOUR, R, UNIT } from "../../contracts/capitalStage.ts";

// Money that goes back to whoever paid it must carry no loan. The holder of the residual class could once pay a large
// sum to the facility, borrow on the value that this added, and take the sum back as the next date's income.

const PAID = 400_000n * UNIT;

const exitOf = async ({ valuation, deal1 }: CapitalFixture) =>
  (await valuation.facilityValue(deal1.facility)).exitAssets;

/** Lets lot 1 to Mallory for an hour, at a rent of about `PAID` for that hour, and invoices it. */
async function invoiced(w: CapitalFixture) {
  const { leases, mallory, networkHelpers } = w;
  const now = await networkHelpers.time.latest();
  const terms = { startAt: now - (now % DAY), baseRentAssets: PAID * 744n, exit: NO_CLAUSES.exit };
  const leaseId = await w.openLease(1n, mallory, terms);
  await leases.connect(mallory).terminate(leaseId);
  await networkHelpers.time.increase(HOUR);
  await leases.settle(leaseId, 0);
  await w.appraise();
  const [owedAssets] = await leases.receivable(leaseId, 0);
  expect(owedAssets).to.be.at.least(PAID);
  return () => leases.connect(mallory).pay(leaseId, 0, owedAssets);
}

describe("Findings: cash that returns to its payer", () => {
  it("a friend's rent moves no exit value: paid, collected or appraised", async () => {
    const w = await capitalFixture();
    // Rent of a rated lessee is in the value too, so there is something that a payment could be taken off.
    await w.rate(w.erin.address);
    await w.openLease(2n, w.erin, { exit: { ...NO_CLAUSES.exit, minPeriodCount: 12n } });
    const pay = await invoiced(w);
    const before = await exitOf(w);
    for (const step of [pay, () => w.deal1.facility.collect(), w.appraise]) {
      await step();
      expect(await exitOf(w)).to.be.closeTo(before, UNIT);
    }
    expect((await w.valuation.facilityValue(w.deal1.facility)).entryAssets).to.be.above(before + PAID);
  });

  it("a friend's rent cures no breach of the loan-to-value, and trapped cash none either", async () => {
    const w = await capitalFixture();
    const { facility } = w.deal1;
    const pay = await invoiced(w);
    await w.reprice(172);
    await facility.declareLtv();
    await pay();
    await facility.collect();
    await w.appraise();
    await expect(facility.cureLtv()).to.be.revertedWithCustomError(facility, "Facility_CovenantBroken");
    await w.networkHelpers.time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    await w.reprice(172);
    expect(await facility.trappedAssets()).to.be.above(PAID / 2n);
    expect(await exitOf(w)).to.equal((await w.valuation.appraisal(facility)).exitAssets);
  });

  it("a gift counts, because it stays: the residual class gets none of it on the next date", async () => {
    const w = await capitalFixture();
    const { facility, tokens } = w.deal1;
    const before = await exitOf(w);
    await w.asset.connect(w.dave).transfer(facility, PAID);
    await facility.sync();
    expect(await exitOf(w)).to.equal(before + PAID);
    await w.networkHelpers.time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    expect(await facility.unclaimedAssets(tokens[R]!)).to.equal(0n);
  });
});
