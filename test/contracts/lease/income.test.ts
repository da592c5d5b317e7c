import { expect } from "chai";
import { at, ethers, LOT_ID, networkHelpers, stage } from "../leasesStage.ts";

// A lot's income other than rent. Two wallets are linked in place of the compute market and the power programmes.

const { time } = networkHelpers;
const DAY = 86_400;
const TODAY = at("2030-02-10");
const MINING = 4;

async function linked() {
  const world = await stage();
  const { leases, coin, lessee: compute, stranger: power } = world;
  await leases.link(compute, power, ethers.ZeroAddress);
  await time.increaseTo(TODAY + DAY / 2);
  const remit = (assets: number, dueAt: number, by = compute) =>
    leases.connect(by).remit(LOT_ID, coin, MINING, assets, dueAt);
  return { ...world, compute, power, remit };
}

describe("Leases: a lot's other income", () => {
  it("belongs to the day on which it is due, and never to a day after today", async () => {
    const { leases, coin, payee, remit } = await linked();
    for (const [assets, dueAt, dayAt] of [
      [1, TODAY - DAY - 1, TODAY - 2 * DAY],
      [20, TODAY - DAY, TODAY - DAY],
      [300, TODAY + 5 * DAY, TODAY],
    ] as const)
      await expect(remit(assets, dueAt))
        .to.emit(leases, "Remitted")
        .withArgs(LOT_ID, payee, coin, MINING, assets, dayAt);
    const rentAfter = async (dayCount: number) => (await leases.takingsAfter(payee, coin, TODAY - dayCount * DAY))[0];
    expect(await Promise.all([3, 2, 1, 0].map(rentAfter))).to.deep.equal([321n, 320n, 300n, 0n]);
  });

  it("is taken from the linked contract, adds up for the lien's holder, and counts as its revenue", async () => {
    const { leases, coin, payee, compute, power, remit } = await linked();
    await expect(remit(5, TODAY)).to.changeTokenBalances(ethers, coin, [compute, leases], [-5, 5]);
    await expect(remit(7, TODAY, power)).to.changeTokenBalances(ethers, coin, [power, leases], [-7, 7]);
    expect(await leases.collectableAssets(payee, coin)).to.equal(12);
    expect(await leases.revenueAssets(payee, coin)).to.deep.equal([12n, 0n]);
    expect((await leases.takingsAfter(payee, coin, TODAY - DAY))[0]).to.equal(12);
  });

  it("goes to the operator of a lot without a lien, and is not counted as rent", async () => {
    const { leases, lots, coin, operator, payee, remit } = await linked();
    await lots.connect(payee).releaseLien(LOT_ID);
    await remit(5, TODAY);
    expect(await leases.collectableAssets(operator, coin)).to.equal(5);
    expect(await leases.revenueAssets(operator, coin)).to.deep.equal([0n, 0n]);
    expect((await leases.takingsAfter(operator, coin, TODAY - DAY))[0]).to.equal(0);
  });
});
