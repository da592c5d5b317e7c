import { expect } from "chai";
import { capitalFixture, type CapitalFixture } from "../capitalFixture.ts";
import { addFacility, addLot } from "../capitalMore.ts";
import { DAY, HOUR, UNIT } from "../capitalStage.ts";
import { DAY_SEC, deployFacility, ethers, networkHelpers, usd } from "../valuationWorld.ts";

// How an operator and its lessees, who may be one person, can move a valuation by what they sign, pay and leave unpaid.

const NO_EXIT = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n };

describe("Valuation: what operator and lessee sign", () => {
  describe("a new depositor pays for rent that is already owed", () => {
    let w: CapitalFixture;
    const entryAssets = async () => (await w.valuation.facilityValue(w.deal1.facility)).entryAssets;
    const refresh = async (seconds: number) => {
      await w.networkHelpers.time.increase(seconds);
      await w.fixYesterday(200).catch(() => undefined); // once a day
      await w.appraise();
    };

    beforeEach(async () => {
      w = await capitalFixture();
    });

    it("also by a lessee whose lot was let to another since", async () => {
      const { leases, mallory, dave, networkHelpers } = w;
      const now = await networkHelpers.time.latest();
      const fee = 50_000n * UNIT;
      const first = await w.openLease(1n, mallory, {
        startAt: now - (now % DAY),
        periodCount: 2,
        baseRentAssets: UNIT,
        exit: { ...NO_EXIT, terminationFeeAssets: fee, purchaseAssets: 0n },
      });
      await leases.connect(mallory).terminate(first);
      await refresh(HOUR);
      const owing = await entryAssets();
      await leases.settle(first, 0);
      await w.openLease(1n, dave, { baseRentAssets: UNIT });
      await refresh(HOUR);
      const relet = await entryAssets();
      expect(relet).to.be.within(owing - 100n * UNIT, owing + 100n * UNIT);
      await leases.connect(mallory).pay(first, 1, fee);
      await w.appraise();
      expect(await entryAssets()).to.be.within(relet - 100n * UNIT, relet + 100n * UNIT);
    });

    it("also for the last days of a lot that its lessee bought", async () => {
      const { leases, mallory, networkHelpers } = w;
      const now = await networkHelpers.time.latest();
      const rent = 30_000n * UNIT;
      const lotId = await addLot(w);
      const leaseId = await w.openLease(lotId, mallory, {
        startAt: now - (now % DAY),
        baseRentAssets: rent,
        exit: { ...NO_EXIT, terminationFeeAssets: 0n, purchaseAssets: 750_000n * UNIT },
      });
      const facility = await addFacility(w, [lotId], [{ lotId, leaseId }]);
      const appraiseEntry = async () => {
        await w.report();
        await w.valuation.appraise(facility, [lotId]);
        return (await w.valuation.facilityValue(facility)).entryAssets;
      };
      await networkHelpers.time.increase(20 * DAY);
      await leases.connect(mallory).purchase(leaseId);
      await refresh(2 * HOUR);
      const before = await appraiseEntry();
      await leases.settle(leaseId, 0);
      const [owed] = await leases.receivable(leaseId, 0);
      expect(owed).to.be.above(rent / 2n);
      await leases.connect(mallory).pay(leaseId, 0, owed);
      expect(await appraiseEntry()).to.be.at.most(before);
    });
  });

  it("an appraisal costs little more if its lots alternate between models", async () => {
    const costOf = async (isSecond: (lotId: number) => boolean) => {
      const world = await networkHelpers.loadFixture(deployFacility);
      const { valuation, seams, index, stranger, startAt } = world;
      const dayAt = startAt - (startAt % DAY_SEC) - DAY_SEC;
      const modelIds = ["one", "other"].map((name) => ethers.id(name));
      for (const modelId of modelIds) {
        await index.setRate(modelId, dayAt, 3n * 10n ** 18n);
        const points = Array.from({ length: 32 }, (_, year) => 10_000 - 100 * year);
        await valuation.setCurve(modelId, startAt, 90n * DAY_SEC, dayAt, points);
      }
      const lotIds = Array.from({ length: 20 }, (_, i) => i + 1);
      const kit = { siteId: 1, operator: stranger, gpuCount: 8, tdpW: 700, identityRoot: ethers.ZeroHash };
      for (const lotId of lotIds) {
        const modelId = modelIds[Number(isSecond(lotId))]!;
        await seams.pledge(lotId, { ...kit, modelId, costAssets: usd(1), commissionedAt: startAt }, 3);
      }
      return (await (await valuation.appraise(seams, lotIds)).wait())!.gasUsed;
    };
    const inRow = await costOf((lotId) => lotId > 10);
    expect(await costOf((lotId) => lotId % 2 === 1)).to.be.at.most((inRow * 101n) / 100n);
  });
});
