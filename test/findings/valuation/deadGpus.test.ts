import { expect } from "chai";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, COMMISSIONED_AT, DAY, FUNDED_AT, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// A lot's own meters belong in its value. GPUs that had been dead for weeks once counted in full, so their operator's
// friend could borrow on the senior class at par.

/** The first facility's lots run until it is funded. Anyone observes them after `dayCount` days without power. */
async function switchedOff(dayCount: number): Promise<CapitalFixture> {
  const w = await capitalFixture();
  const dayAt = FUNDED_AT + dayCount * DAY;
  await w.networkHelpers.time.increaseTo(dayAt + DAY);
  for (const lotId of [1, 2]) {
    await w.meters.setFirstEpoch(lotId, COMMISSIONED_AT / HOUR);
    for (const at of [dayAt - 28 * DAY, dayAt])
      await w.meters.setAvailable(lotId, at / HOUR - 1, 8 * (Math.min(at, FUNDED_AT) - COMMISSIONED_AT));
  }
  await w.fixYesterday(200);
  await w.appraise();
  return w;
}

async function observed(w: CapitalFixture, dayCount: number) {
  for (const lotId of [1, 2]) await w.valuation.connect(w.erin).observe(lotId, FUNDED_AT + dayCount * DAY);
  await w.appraise();
  return w.valuation.facilityValue(w.deal1.facility);
}

describe("Findings: GPUs that are switched off", () => {
  it("carry no new loan after four weeks", async () => {
    const w = await switchedOff(28);
    const { markets, senior, alice } = w;
    const borrow = () => markets.connect(alice).borrow(senior.params, UNIT, 0, alice, alice);
    await borrow();
    expect((await observed(w, 28)).exitAssets).to.equal(0n);
    await expect(borrow()).to.revert(w.ethers);
  });

  it("lower neither the entry value nor the price of a redemption", async () => {
    const w = await switchedOff(28);
    const figures = async () => [
      (await w.valuation.facilityValue(w.deal1.facility)).entryAssets,
      (await w.valuation.getFunction("valueOf")(w.deal1.facility))[1],
    ];
    const before = await figures();
    await observed(w, 28);
    for (const [i, assets] of (await figures()).entries()) expect(assets).to.be.closeTo(before[i]!, UNIT);
  });

  it("cost an honest operator nothing for a day, and leave the senior class whole after a week", async () => {
    for (const [dayCount, leftBps, feesAssets] of [
      [1, 10_000n, 4_500n * UNIT],
      [7, 7_894n, 5_000n * UNIT],
    ] as const) {
      const w = await switchedOff(dayCount);
      const before = await w.valuation.facilityValue(w.deal1.facility);
      const after = await observed(w, dayCount);
      expect(after.exitAssets + feesAssets).to.be.closeTo(((before.exitAssets + feesAssets) * leftBps) / 10_000n, UNIT);
      const { exitAssets, entryAssets } = await w.valuation.classValue(w.deal1.facility, A);
      expect(exitAssets).to.equal(entryAssets);
    }
  });
});
