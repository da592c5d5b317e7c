import { expect } from "chai";
import { DAY } from "../../contracts/capitalStage.ts";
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
    it(`leaves who stays in the vault as much as who left: ${name}`, async () => {
      const w = await performing(shipped(name), monthCount);
      await w.deposit(1_000_000n * w.one);
      await w.buy(classIndex, 950_000n * w.one);
      const declare = await overdue(w);
      await w.leave();
      await declare();
      expect(await w.worthOf(w.bob)).to.be.closeTo(await w.worthOf(w.carol), 20_000n);
    });

  it("lends no more than the shares are worth after the default", async () => {
    const w = await performing(shipped("equipment-abs"), 3);
    const declare = await overdue(w);
    const { lent, security } = await w.borrow(4, 1_000_000n * w.one);
    await declare();
    expect(lent).to.be.at.most(await security());
  });

  it("holds the allocator to its daily loss", async () => {
    const w = await performing(shipped("h200-japan"), 12);
    await w.deposit(1_000_000n * w.one);
    const declare = await overdue(w);
    await may(w.buy(1, 2_000_000n * w.one));
    await declare();
    expect((await w.vault.totalAssets()) / w.one).to.be.at.least(1_990_000n);
  });
});
