import { expect } from "chai";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// Nobody may be liquidated at a price that an operator makes and takes back. A lease that its lessee could end at once
// once took all value from a lot.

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
  await w.networkHelpers.time.increase(HOUR);
  for (const leaseId of leaseIds) await may(w.leases.settle(leaseId, 0));
  await w.appraise();
}

/** The operator has caused one dip in each facility, a day ago. */
async function rested() {
  const w = await capitalFixture();
  await dipped(w, [2n, 3n], async () => {});
  await w.refresh(24);
  return w;
}

describe("Findings: an exit price that the operator switches off and on", () => {
  it("M19: costs a borrower at half of its limit no more than the market's full bonus", async () => {
    const w = await rested();
    const { markets, senior, alice, dave } = w;
    await dipped(w, [1n, 2n], () => may(markets.connect(dave).liquidate(senior.params, alice, 2n ** 90n, 0, "0x")));
    const lost = 100_000n * UNIT - (await markets.position(senior.id, alice)).collateralShares;
    expect(lost, "shares at par taken for a debt of 50,000").to.be.below(53_300n * UNIT);
  });
});
