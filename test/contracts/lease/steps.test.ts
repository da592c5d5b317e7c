import { expect } from "chai";
import { id, toBeHex } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { addFacility, addLot } from "../capitalMore.ts";
import { capitalStage, DAY, FUNDED_AT, RENT, UNIT } from "../capitalStage.ts";
import { enforcementWorld, signTerms } from "../enforcementWorld.ts";
import { domainOf, STEPPED_TYPES } from "../leasesStage.ts";
import { down, up } from "../remainder.ts";
import { MODEL } from "../reports.ts";

const stepsOf = (...pairs: [number, number][]) =>
  pairs.map(([fromPeriodIndex, rentBps]) => ({ fromPeriodIndex, rentBps }));
/** A free month, two at the base rent, and then the steepest rise and fall. */
const STEPS = stepsOf([0, 0], [1, 10_000], [3, 10_500], [7, 9_450]);
const RENTS = [0, 400, 400, 420, 420, 420, 420, 378, 378, 378, 378, 378].map(
  (hundreds) => BigInt(hundreds) * 100n * UNIT,
);
const FIRM = { exit: { ...NO_CLAUSES.exit, minPeriodCount: 12n } };
const NO_FEES = { fees: [{ payee: toBeHex(1, 20), collectionsBps: 0, fixedAssets: 0n, capAssets: 0n }] };

describe("Leases: steps of rent", () => {
  it("invoices each month by its step, and renews at the last", async () => {
    const w = await capitalStage();
    const exit = { ...FIRM.exit, renewalPeriodCount: 2n, renewalRentBps: 9_000n };
    const leaseId = await w.openLease(await addLot(w), w.erin, { exit }, STEPS);
    expect(await w.leases.rentAt(leaseId, 13)).to.equal(34_020n * UNIT);
    await w.networkHelpers.time.increase(370 * DAY);
    for (const [month, assets] of RENTS.entries()) {
      await w.leases.settle(leaseId, month);
      expect((await w.leases.receivable(leaseId, month)).assets).to.equal(assets);
    }
  });

  it("charges a lessee in default all steps", async () => {
    const w = await capitalStage();
    const leaseId = await w.openLease(await addLot(w), w.erin, FIRM, stepsOf([10, 12_500]));
    await w.networkHelpers.time.increase(33 * DAY);
    await w.leases.settle(leaseId, 0);
    await w.networkHelpers.time.increase(16 * DAY);
    await w.leases.declareDefault(leaseId, 0);
    await w.networkHelpers.time.increase(DAY);
    await w.leases.settle(leaseId, 1);
    expect(await w.leases.arrearsAssets(leaseId)).to.equal((RENT * 25n) / 2n);
  });

  it("opens only with the steps that the lessee signed, and only valid ones", async () => {
    const w = await enforcementWorld();
    const leases = w.leases.connect(w.sponsor);
    const { terms, signature: plain } = await signTerms(w, w.alice, { payee: w.sponsor.address });
    const signature = await w.alice.signTypedData(await domainOf(leases), STEPPED_TYPES, { terms, steps: STEPS });
    const refused = (act: Promise<unknown>, error: string) => expect(act).to.be.revertedWithCustomError(leases, error);
    await refused(leases.open(terms, signature), "Lease_BadSignature");
    await refused(leases.openWithSteps(terms, STEPS, plain), "Lease_BadSignature");
    await refused(leases.openWithSteps(terms, STEPS.slice(1), signature), "Lease_BadSignature");
    const eleven = Array.from({ length: 11 }, (_, fromPeriodIndex) => ({ fromPeriodIndex, rentBps: 10_000 }));
    const free = [stepsOf([0, 0]), stepsOf([1, 0], [2, 10_000]), stepsOf([0, 0], [7, 10_000])];
    const steep = [stepsOf([0, 9_999]), stepsOf([4, 11_001]), stepsOf([4, 9_000], [8, 8_099])];
    for (const steps of [[], eleven, stepsOf([12, 10_000]), stepsOf([1, 10_000], [1, 10_000]), ...free, ...steep])
      await refused(leases.openWithSteps(terms, steps, signature), "Lease_BadSteps");
    const metered = { ...terms, pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 1n };
    await refused(leases.openWithSteps(metered, STEPS, signature), "Lease_BadSteps");
    await expect(leases.openWithSteps(terms, STEPS, signature)).to.emit(leases, "RentStepped");
    await refused(leases.open(terms, plain), "Lease_TermsUsed");
  });

  it("opens before its lot is pledged, and then counts as three lots", async () => {
    const w = await capitalStage();
    await expect(w.openLease(1n, w.erin, {}, STEPS)).to.be.revertedWithCustomError(w.leases, "Lease_StepsUnderLien");
    const lotIds = [];
    while (lotIds.length < 34) lotIds.push(await addLot(w));
    for (const lotId of lotIds) await w.openLease(lotId, w.erin, {}, STEPS);
    await expect(addFacility(w, lotIds))
      .to.be.revertedWithCustomError(w.deals[0]!.facility, "Facility_TooManyLots")
      .withArgs(102);
  });

  it("weighs a lessee that leaves when its free months end", async () => {
    const w = await capitalStage();
    const lotId = await addLot(w);
    const leaseId = await w.openLease(lotId, w.erin, {}, stepsOf([0, 0], [6, 10_000]));
    const facility = await addFacility(w, [lotId], [{ lotId, leaseId }], NO_FEES);
    await w.rate(w.erin.address);
    await w.valuation.appraise(facility, [lotId]);
    // The lot is then seven months old, and comes back with a haircut of a fifth.
    const assets = (625_000 * (1 - 0.1 * (7 / 12)) * 0.8) / (1 + 0.07 / 12) ** 6;
    expect(Number((await w.valuation.appraisal(facility)).exitAssets / UNIT)).to.be.closeTo(Math.round(assets), 300);
  });

  it("weighs a lessee that buys when its free months end", async () => {
    const w = await capitalStage();
    const lotId = await addLot(w);
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 400_000n * UNIT };
    const leaseId = await w.openLease(lotId, w.erin, { exit }, stepsOf([0, 0], [6, 10_000]));
    const facility = await addFacility(w, [lotId], [{ lotId, leaseId }], NO_FEES);
    await w.rate(w.erin.address);
    await w.valuation.appraise(facility, [lotId]);
    const assets = Math.round(320_000 / (1 + 0.07 / 12) ** 6);
    expect((await w.valuation.appraisal(facility)).exitAssets / UNIT).to.be.closeTo(assets, 100);
  });

  it("rounds the discounted price of a purchase at a step down", async () => {
    const w = await capitalStage();
    await w.valuation.setDiscount(1_200, [0, 0, 0, 0, 0, 0, 0, 0]); // 1 % a month
    const lotId = await addLot(w);
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 400_000n * UNIT + 1n };
    const leaseId = await w.openLease(lotId, w.erin, { exit, startAt: FUNDED_AT }, stepsOf([0, 0], [1, 10_000]));
    const facility = await addFacility(w, [lotId], [{ lotId, leaseId }], NO_FEES);
    await w.rate(w.erin.address);
    await w.valuation.appraise(facility, [lotId]);
    const presentAssets = down(exit.purchaseAssets * 100n, 101n);
    expect((await w.valuation.appraisal(facility)).exitAssets).to.equal(down(presentAssets * 4n, 5n));
  });

  it("rounds a step's rent down, but up where it accrues on entry", async () => {
    const w = await capitalStage();
    await w.valuation.setCurve(id(MODEL), FUNDED_AT, 400 * DAY, 0, [1_000]);
    await w.valuation.setDiscount(0, [0, 0, 0, 0, 0, 0, 0, 0]);
    const lotId = await addLot(w);
    const leaseId = await w.openLease(lotId, w.erin, { ...FIRM, baseRentAssets: 1_001n }, stepsOf([4, 10_500]));
    const facility = await addFacility(w, [lotId], [{ lotId, leaseId }], NO_FEES);
    expect(await w.leases.rentAt(leaseId, 4)).to.equal(1_051n); // of 1,051.05
    await w.rate(w.erin.address);
    await w.valuation.appraise(facility, [lotId]);
    expect((await w.valuation.appraisal(facility)).contractedAssets).to.equal(4n * 1_001n + 8n * 1_051n);
    // The rating expires, and the whole year accrues without an invoice.
    await w.networkHelpers.time.increase(370 * DAY);
    await w.valuation.appraise(facility, [lotId]);
    const accruedAssets = up(up(1_001n * 365n, 28n) * 105n, 100n);
    expect((await w.valuation.appraisal(facility)).entryAssets).to.equal(62_500n * UNIT + accruedAssets);
  });

  it("values the rent month by month, and accrues none in a free month", async () => {
    const w = await capitalStage();
    const now = await w.networkHelpers.time.latest();
    await w.valuation.setCurve(id(MODEL), now, 400 * DAY, 0, [1_000]);
    const lotId = await addLot(w);
    const leaseId = await w.openLease(lotId, w.erin, { ...FIRM, startAt: now - (now % DAY) }, STEPS);
    const facility = await addFacility(w, [lotId], [{ lotId, leaseId }], NO_FEES);
    const appraise = async () => {
      await w.valuation.appraise(facility, [lotId]);
      return w.valuation.appraisal(facility);
    };
    expect((await appraise()).entryAssets).to.equal(62_500n * UNIT);
    await w.networkHelpers.time.increase(32 * DAY);
    expect((await appraise()).entryAssets).to.be.above(62_500n * UNIT);
    await w.rate(w.erin.address);
    const present = RENTS.reduce((sum, assets, month) => sum + Number(assets) / (1 + 0.07 / 12) ** (month + 1), 0);
    expect(Number((await appraise()).contractedAssets)).to.be.within(present - 10, present);
  });
});
