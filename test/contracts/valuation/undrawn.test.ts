import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { capitalFixture } from "../capitalFixture.ts";
import { addLot } from "../capitalMore.ts";
import { raised } from "../capitalRaise.ts";
import { A, R, UNIT } from "../capitalStage.ts";

describe("Valuation: a facility whose sponsor can still draw", () => {
  it("has no price before it performs, and no value that rests on the escrow after the first draw", async () => {
    const w = await capitalFixture();
    const { valuation } = w;
    const { facility } = await raised(w, []);
    const source = await w.ethers.deployContract("ClassPrice", [valuation, facility, A, ZeroAddress]);
    const lotValue = await w.ethers.getContractAt("LotValue", await valuation.lotValue());
    const hasNoPrice = async () => {
      await expect(source.latestRoundData()).to.be.revertedWithCustomError(source, "ClassPrice_NotDrawn");
      await expect(source.price()).to.be.revertedWithCustomError(source, "ClassPrice_NoLoans");
    };
    const isKnown = () => lotValue.isKnown(facility, R, 1_000_000n * UNIT, false);

    await hasNoPrice();
    await facility.startFunding();
    await hasNoPrice();
    expect(await isKnown()).to.equal(true);
    const lotId = await addLot(w);
    await w.registry.connect(w.sponsor).offerLien(lotId, facility);
    await facility.connect(w.sponsor).draw(lotId, 100_000n * UNIT);
    await hasNoPrice();
    expect(await isKnown()).to.equal(false);
    await facility.connect(w.sponsor).startPerforming();
    await w.report();
    await valuation.appraise(facility, [lotId]);
    expect(await isKnown()).to.equal(true);
    expect(await source.price()).to.be.above(0n);
  });
});
