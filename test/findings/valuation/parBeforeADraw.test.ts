import { expect } from "chai";
import { ZeroAddress } from "ethers";
import type { ClassPrice } from "../../../types/index.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { raised } from "../../contracts/capitalRaise.ts";
import { A, B, R, UNIT } from "../../contracts/capitalStage.ts";

/** Neither a loan nor the feed has a price. */
async function expectNoPrice(source: ClassPrice): Promise<void> {
  await expect(source.price()).to.be.revertedWithCustomError(source, "ClassPrice_NoLoans");
  await expect(source.latestRoundData()).to.be.revertedWithCustomError(source, "ClassPrice_NotDrawn");
}

async function fallen() {
  const w = await capitalFixture();
  const deal = await raised(w, [1_250_000n]);
  for (const cents of [172, 148, 128, 110, 100]) await w.reprice(cents);
  await deal.facility.startFunding();
  await w.valuation.appraise(deal.facility, []);
  return { ...w, ...deal };
}

describe("Findings: escrow counted at par, although the sponsor could turn it into lots that were worth half", () => {
  it("lends nothing on a class until the draws are over", async () => {
    const w = await capitalFixture();
    const { facility, draw } = await raised(w, [1_250_000n]);
    const source = await w.ethers.deployContract("ClassPrice", [w.valuation, facility, A, ZeroAddress]);
    await expectNoPrice(source);
    await facility.startFunding();
    await draw(4, 1n);
    await w.valuation.appraise(facility, [4]);
    await expectNoPrice(source);
    await facility.connect(w.sponsor).startPerforming();
    expect(await source.price()).to.be.above(0n);
  });

  it("lends nothing during the draws of a facility whose terms list nothing", async () => {
    const w = await capitalFixture();
    const { facility } = await raised(w, []);
    const source = await w.ethers.deployContract("ClassPrice", [w.valuation, facility, A, ZeroAddress]);
    await facility.startFunding();
    await expectNoPrice(source);
  });

  it("limits the draw to the fallen book value, so that class B keeps its value", async () => {
    const w = await fallen();
    const { facility } = w;
    await w.refresh();
    const parAssets = (await w.valuation.classValue(facility, B)).exitAssets;
    await expect(w.draw(4, 625_000n)).to.be.revertedWithCustomError(facility, "Facility_OverAdvance");
    await w.draw(4, 623_000n);
    await w.valuation.appraise(facility, [4]);
    expect((await w.valuation.classValue(facility, B)).exitAssets).to.be.closeTo(parAssets, 4_000n * UNIT);
  });

  it("holds subscribers to a lot that had fallen before they read the list", async () => {
    const w = await capitalFixture();
    for (const cents of [172, 148]) await w.reprice(cents);
    const { facility, draw } = await raised(w, [1_250_000n]);
    expect(await facility.listedBookBps(4)).to.be.within(7_000n, 7_400n);
    await facility.startFunding();
    await w.reprice(134);
    await draw(4, 999_999n);
    await w.reprice(133);
    await expect(facility.connect(w.sponsor).draw(4, 1)).to.be.revertedWithCustomError(
      facility,
      "Facility_OverAdvance",
    );
  });

  it("counts no surplus for the residual class that a draw can take back", async () => {
    const w = await capitalFixture();
    const { facility, draw } = await raised(w, [1_250_000n]);
    const exitAssets = async () => {
      await w.valuation.appraise(facility, [4]);
      return (await w.valuation.classValue(facility, R)).exitAssets;
    };
    await facility.startFunding();
    await draw(4, 1n);
    await w.asset.mint(facility, 500_000n * UNIT);
    await facility.sync();
    expect(await exitAssets()).to.equal(200_000n * UNIT);
    await facility.connect(w.sponsor).draw(4, 400_000n * UNIT);
    expect(await exitAssets()).to.equal(200_000n * UNIT);
    await w.asset.mint(facility, 600_000n * UNIT);
    await facility.sync();
    expect(await exitAssets()).to.be.closeTo(300_000n * UNIT, UNIT);
  });

  it("appraises a failed raise of which one lot with a debt was released", async () => {
    const w = await capitalFixture();
    const { facility, draw } = await raised(w, [400_000n, 400_000n, 450_000n]);
    await facility.startFunding();
    for (const lotId of [4, 5]) await draw(lotId, 100_000n);
    const leaseId = await w.openLease(4n, w.mallory, { payee: await facility.getAddress() });
    await w.refresh(34 * 24);
    await w.leases.settle(leaseId, 0);
    await facility.connect(w.sponsor).cancel();
    await facility.release(4);
    await expect(w.valuation.appraise(facility, [5])).to.emit(w.valuation, "Appraised");
  });
});
