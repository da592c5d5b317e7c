import { expect } from "chai";
import { id } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { playOnce } from "../../coalition/coalition.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { raised } from "../../contracts/capitalRaise.ts";
import { A, B, DAY, HOUR, R, UNIT } from "../../contracts/capitalStage.ts";

async function funding(costs: bigint[], option?: bigint) {
  const w = await capitalFixture();
  const open = () => w.openLease(4n, w.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: option! * UNIT } });
  const deal = await raised(w, costs, option === undefined ? undefined : open);
  await deal.facility.startFunding();
  const lotIds = costs.map((_, i) => 4 + i);
  const appraise = () => w.valuation.appraise(deal.facility, lotIds);
  const expectNoPrice = (error = "Valuation_DrawsOpen") =>
    expect(w.valuation.exitPriceWad(deal.facility, B)).to.be.revertedWithCustomError(w.valuation, error);
  const expectNoPriceBefore = async (error: string, end: () => Promise<unknown>) => {
    await w.refresh();
    await appraise();
    await expectNoPrice(error);
    await end();
    await appraise();
    expect((await w.valuation.classValue(deal.facility, B)).computedAt).to.be.above(0n);
  };
  const start = () => deal.facility.connect(w.sponsor).startPerforming();
  return { ...w, ...deal, appraise, expectNoPrice, expectNoPriceBefore, start };
}

async function revoked() {
  const w = await funding([625_000n, 625_000n]);
  await w.draw(4, 500_000n);
  await w.draw(5, 100_000n);
  await w.registry.revokeAttestation(4, 1);
  return w;
}

describe("Finding: escrow covered a senior class's known loss, although it never pays by seniority", () => {
  it("gives no price of par despite a fall of the index after the last draw", async () => {
    const w = await funding([500_000n]);
    await w.draw(4, 400_000n);
    for (const cents of [172, 148, 128, 110, 102]) await w.reprice(cents);
    await w.expectNoPriceBefore("Valuation_DrawsOpen", w.start);
  });

  it("gives no price of par despite a revoked lot if the escrow is returned", async () => {
    const w = await revoked();
    await w.expectNoPriceBefore("Valuation_RentInDoubt", w.start);
  });

  it("gives no price of par despite a revoked lot if the escrow is drawn on the sound lot", async () => {
    const w = await revoked();
    await w.expectNoPriceBefore("Valuation_RentInDoubt", async () => {
      await w.facility.connect(w.sponsor).draw(5, 400_000n * UNIT);
      await w.start();
      await w.appraise();
      // The class needs the revoked lot, which is unknown until it is attested again.
      await expect(w.valuation.exitPriceWad(w.facility, B)).to.be.revertedWithCustomError(
        w.valuation,
        "Valuation_RentInDoubt",
      );
      await w.registry.attest(4, 1, 2n ** 40n, id("report"));
    });
  });

  it("gives no price once the last lot has left in Funding", async () => {
    const w = await funding([625_000n], 301_000n);
    await w.draw(4, 500_000n);
    await w.refresh(25);
    const leaseId = await w.leases.leaseOf(4);
    await w.leases.connect(w.mallory).purchase(leaseId);
    await w.refresh(2);
    await w.leases.settle(leaseId, 0);
    await w.valuation.appraise(w.facility, [4]);
    await w.expectNoPrice();
    await w.facility.connect(w.carol).completePurchase(4);
    await w.valuation.appraise(w.facility, []);
    await w.expectNoPrice();
  });

  it("gives no low value to a class whose refund at par is certain", async () => {
    const w = await funding([1_250_000n, 100_000n]);
    await w.draw(4, 1_000_000n);
    await expect(w.draw(5, 1n)).to.be.revertedWithCustomError(w.facility, "Facility_OverEscrow");
    for (const cents of [172, 148, 128]) await w.reprice(cents);
    await w.valuation.appraise(w.facility, [4]);
    const before = await w.valuation.classValue(w.facility, B);
    await w.facility.connect(w.sponsor).cancel();
    expect((await w.valuation.classValue(w.facility, B)).exitAssets).to.equal(200_000n * UNIT);
    expect(before.computedAt).to.equal(0n);
  });

  it("limits the draw on a lot that was dead for ten days, so that class B keeps its value", async () => {
    const w = await funding([1_250_000n]);
    const { valuation, facility } = w;
    const nowAt = await w.networkHelpers.time.latest();
    const dayAt = nowAt - (nowAt % DAY);
    await w.meters.setFirstEpoch(4, dayAt / HOUR);
    await w.refresh(10 * 24);
    await w.reprice(200);
    await valuation.observe(4, dayAt + 10 * DAY);
    await w.refresh();
    await valuation.appraise(facility, []);
    const parAssets = (await valuation.classValue(facility, B)).exitAssets;
    const limit = ((await valuation.bookAssets(4)) * 6_766n) / 10_000n / UNIT; // 18 ÷ 28 ÷ 0.95
    await expect(w.draw(4, limit + 1n)).to.be.revertedWithCustomError(facility, "Facility_OverAdvance");
    await w.draw(4, limit - 1n);
    await w.start();
    await w.appraise();
    const returnedAssets = await facility.unclaimedAssets(w.token);
    expect((await valuation.classValue(facility, B)).exitAssets + returnedAssets).to.be.closeTo(
      parAssets,
      4_000n * UNIT,
    );
  });

  it("hides no revoked lot from the game's buyer", async () => {
    const found = await playOnce(
      [
        ["remove GPUs", 1, 8],
        ["auditor visits"],
        ["remove GPUs", 2, 8],
        ["auditor visits"],
        ["sell at the exit value", "trader", "F1A", "all"],
        ["start performing", 0],
      ],
      { isListed: true, isFunding: true },
    );
    expect(found?.message).to.equal(undefined);
  });

  it("prices the classes that the lots cover, and all of them before the first draw and after a failed raise", async () => {
    const w = await funding([900_000n, 500_000n, 100_000n]);
    const { valuation, facility } = w;
    const priced = async (lotIds: number[]) => {
      await valuation.appraise(facility, lotIds);
      return await Promise.all([A, B, R].map(async (i) => (await valuation.classValue(facility, i)).computedAt > 0n));
    };
    expect(await priced([])).to.deep.equal([true, true, true]);
    await w.draw(4, 1n);
    expect(await priced([4])).to.deep.equal([true, false, false]);
    await expect(valuation.exitPriceWad(facility, B)).to.be.revertedWithCustomError(valuation, "Valuation_DrawsOpen");
    await w.draw(5, 1n);
    expect(await priced([4, 5])).to.deep.equal([true, true, true]);
    await facility.connect(w.sponsor).cancel();
    await facility.release(4);
    expect(await priced([5])).to.deep.equal([true, true, true]);
  });
});
