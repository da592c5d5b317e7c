import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, R, UNIT } from "../../contracts/capitalStage.ts";
import { at } from "../../contracts/facilityWorld.ts";
import { repayInEnforcement } from "../credit/enforcedLoan.ts";

// An entry value must count what will reach a class, and nothing else. It once counted lots that go back to their
// operator, and left out what lessees owe for lots that were sold.

const today = async (w: CapitalFixture) => Math.floor((await w.networkHelpers.time.latest()) / DAY) * DAY;

const readValue = (w: CapitalFixture) => w.valuation.classValue(w.deal1.facility, R);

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
  it("a lot that anyone can release to its operator does not count", async () => {
    const w = await capitalFixture();
    const { facility } = w.deal1;
    await repayInEnforcement(w, [1n], 350_000n * UNIT);
    expect(await facility.outstandingAssets(R)).to.equal(0n);
    await w.fixYesterday(200);
    await w.appraise();
    const { entryAssets } = await readValue(w);
    await facility.release(2n);
    w.lotIds[0]!.pop();
    await w.appraise();
    expect((await readValue(w)).entryAssets).to.be.at.least(entryAssets - 8_000n * UNIT);
  });

  it("the exit value after the payment of damages is no more than the entry value before it", async () => {
    const w = await capitalFixture();
    const pay = await sold(w);
    const { entryAssets } = await readValue(w);
    await pay();
    expect((await readValue(w)).exitAssets - entryAssets, "gain").to.be.below(4_000n * UNIT);
  });
});
