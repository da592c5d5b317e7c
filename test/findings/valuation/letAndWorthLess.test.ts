import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { addFacility, addLot } from "../../contracts/capitalMore.ts";
import { capitalStage, UNIT, type CapitalStage } from "../../contracts/capitalStage.ts";
import type { Terms } from "../../contracts/leasesStage.ts";

// A let lot counts as the worst that its lessee can really do: one that stays pays its rent, and one that leaves gives
// the hardware back. A lease that could be ended without a fee once counted with no rent, and with the hardware only at
// the end of its term. So a lease at a high rent took most of a lot's value.

/** Appraises a further facility that lists one lot, and its lease to Erin, before the fixed fees. */
async function listedWorth(w: CapitalStage, terms: Partial<Terms>) {
  const lotId = await addLot(w);
  const leaseId = await w.openLease(lotId, w.erin, terms);
  const facility = await addFacility(w, [lotId], [{ lotId, leaseId }]);
  await w.fixYesterday(200);
  const lotValue = await w.ethers.getContractAt("LotValue", await w.valuation.lotValue());
  return lotValue.appraiseBeforeFixedFees(facility, w.asset, [lotId]);
}

describe("Findings: a lease at a high rent that its lessee may end at once", () => {
  it("leaves the lot worth about what it is worth empty", async () => {
    const w = await capitalStage({ minRentBps: 5_000, minPurchaseBps: 0, maxMonthCount: 60, maxUnpaidSec: 0 });
    const { valuation, deal1, erin } = w;
    await w.fixYesterday(200);
    await w.appraise();
    const before = (await valuation.appraisal(deal1.facility)).exitAssets;
    await w.rate(erin.address, 0);
    const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const terms = { periodCount: 60, baseRentAssets: 40_000n * UNIT, exit: { ...exit, terminationFeeAssets: 0n } };
    for (const lotId of [1n, 2n]) await w.openLease(lotId, erin, terms).catch(() => undefined); // it may be refused
    await w.appraise();
    expect((await valuation.appraisal(deal1.facility)).exitAssets, `of ${before}`).to.be.above((before * 9n) / 10n);
  });

  for (const isRated of [true, false])
    it(`does so too if it is listed, and its lessee ${isRated ? "rated" : "not rated"}`, async () => {
      const w = await capitalStage();
      if (isRated) await w.rate(w.erin.address, 0);
      const terms = { periodCount: 60, baseRentAssets: 40_000n * UNIT, exit: NO_CLAUSES.exit };
      const { exitAssets, hardwareAssets } = await listedWorth(w, terms);
      expect(exitAssets, `of ${hardwareAssets}`).to.be.above((hardwareAssets * 99n) / 100n);
    });

  it("while a listed lease at a low rent takes much of its value", async () => {
    const { exitAssets, hardwareAssets } = await listedWorth(await capitalStage(), {
      periodCount: 60,
      baseRentAssets: 1n,
    });
    expect(exitAssets).to.be.below(hardwareAssets / 2n);
  });
});
