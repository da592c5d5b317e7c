import { expect } from "chai";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, UNIT } from "../../contracts/capitalStage.ts";

// A class is worth what enforcement would really pay it. A lot that anyone could buy for 40 % of its cost, and nobody
// did, once counted with 80 %. The class in default was above par, and a holder borrowed more than its shares would ever
// bring.

/** The second facility has missed its interest. Its only lot has been on offer at the agent's floor, 250,000, for a day. */
async function unsold() {
  const w = await capitalFixture();
  const { facility } = w.deal2;
  const { time } = w.networkHelpers;
  await time.increaseTo(await facility.nextPaymentAt());
  await facility.distribute();
  await time.increase(6 * DAY);
  await facility.declareInterestDefault(A);
  await facility.startAuction(3);
  const seat = await seatAgent(w, facility, w.servicer);
  for (const floor of [350_000n, 250_000n]) {
    await seat.call("offerLot", 3, floor * UNIT);
    await time.increase(23 * DAY);
  }
  await time.increase(8 * DAY);
  while ((await facility.nextPaymentAt()) <= (await time.latest())) await facility.distribute();
  await w.fixYesterday(200);
  await w.appraise();
  expect(await facility.auctionPriceAssets(3)).to.equal(250_000n * UNIT);
  const sell = async () => {
    await facility.connect(w.dave).buy(3, 250_000n * UNIT);
    await w.valuation.appraise(facility, []);
  };
  return { ...w, sell };
}

describe("Findings: a lot that finds no buyer at half of its value", () => {
  it("is in the exit value with that loss before it is sold", async () => {
    const w = await unsold();
    const readExit = async () => (await w.valuation.classValue(w.deal2.facility, A)).exitAssets;
    const before = await readExit();
    await w.sell();
    expect(before).to.be.closeTo(await readExit(), 8_000n * UNIT);
  });

  it("carries no new loan", async () => {
    const w = await unsold();
    const source = await w.oracleOf(w.places.at(-1)!);
    await expect(source.price()).to.be.revertedWithCustomError(source, "ClassPrice_NoLoans");
  });
});
