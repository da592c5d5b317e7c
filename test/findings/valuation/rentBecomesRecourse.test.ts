import { expect } from "chai";
import { id, MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { raised } from "../../contracts/capitalRaise.ts";
import { A, DAY, R, UNIT } from "../../contracts/capitalStage.ts";
import { at } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";

/** A performing facility whose one lot has a rated lessee's firm lease from March, after the first date. */
async function performing(isListed: boolean) {
  const w = await capitalFixture();
  await w.rate(w.servicer.address);
  await w.appraise();
  const terms = { startAt: at("2027-03-01"), periodCount: 36, exit: { ...NO_CLAUSES.exit, minPeriodCount: 36n } };
  const open = () => w.openLease(4n, w.servicer, terms);
  // A subordinate lease raises a value only in a facility that lists no lots.
  const { facility, draw } = await (isListed ? raised(w, [1_250_000n], open) : raised(w, []));
  if (!isListed) {
    await w.registry.connect(w.sponsor).registerLot(1, id(MODEL), 8, 1_250_000n * UNIT, at("2027-01-01"), id("boards"));
    await w.registry.attest(4, 3, 2n ** 40n, id("report"));
    await open();
  }
  await facility.startFunding();
  await draw(4, 1_000_000n);
  await facility.startPerforming();
  return { ...w, facility };
}

describe("Findings: the residual class's value counted rent that a sale gives to the operator", () => {
  for (const isListed of [true, false])
    it(`is paid in full when a lot with a ${isListed ? "listed" : "subordinate"} lease is bought at once`, async () => {
      const w = await performing(isListed);
      const { facility, valuation, asset } = w;
      const { time } = w.networkHelpers;
      const token = await w.ethers.getContractAt("ClassToken", await facility.classToken(R));

      await time.increaseTo(await facility.nextPaymentAt());
      await facility.distribute();
      await time.increase(6 * DAY);
      await facility.declareInterestDefault(A);
      await w.reprice(200);
      await valuation.appraise(facility, [4]);
      const before = (await valuation.classValue(facility, R)).exitAssets;
      expect(before, "its principal").to.equal(200_000n * UNIT);
      await facility.startAuction(4);
      const price = await facility.auctionPriceAssets(4);
      await asset.connect(w.bob).approve(facility, MaxUint256);
      await facility.connect(w.bob).buy(4, price);
      await facility.close();
      expect(await facility.unclaimedAssets(token)).to.be.at.least(before);
    });
});
