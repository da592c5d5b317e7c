import { expect } from "chai";
import { DAY } from "../../contracts/capitalStage.ts";
import { shipped as shippedToday } from "../../contracts/dealFileWorld.ts";
import { may, performing, shipped } from "../../contracts/deployedCapital.ts";

// Nobody acts on rent that a lessee has publicly stopped paying. Everybody sees the arrears for 20 days before a default
// can be declared.

/** The first lessee has not paid its last invoice, which has been overdue for 19 days. */
async function overdue(w: Awaited<ReturnType<typeof performing>>) {
  const { leaseId } = w.listings[0]!;
  const period = (await w.leases.standing(leaseId)).settledCount;
  await w.run(1, 0);
  await w.time.increaseTo(Number((await w.leases.receivable(leaseId, period)).dueAt) + 19 * DAY);
  await may(w.facility.distribute());
  await w.appraise();
  return async () => {
    await w.wait(DAY);
    await w.leases.declareDefault(leaseId, period);
    await w.appraise();
  };
}

describe("Findings: a lessee in arrears counted in full until its default was declared", () => {
  for (const [name, monthCount, classIndex] of [
    ["xai-2026-balloon", 30, 0],
    ["h200-japan", 12, 1],
  ] as const)
    it(`prices no class above what the default leaves it: ${name}`, async () => {
      const w = await performing(shipped(name), monthCount);
      const declare = await overdue(w);
      const priceWad = await w.valuation.exitPriceWad(w.facility, classIndex).catch(() => 0n);
      await declare();
      const leftWad = await w.valuation.exitPriceWad(w.facility, classIndex);
      expect(priceWad).to.be.at.most((leftWad * 102n) / 100n);
    });

  it("lends no more than the shares are worth after the default", async () => {
    const w = await performing(shippedToday("equipment-abs"), 3);
    const declare = await overdue(w);
    const { lent, security } = await w.borrow(0, 1_000_000n * w.one);
    await declare();
    expect(lent).to.be.at.most(await security());
  });
});
