import { expect } from "chai";
import { MaxUint256, id } from "ethers";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, UNIT } from "../../contracts/capitalStage.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// An operator can always make an exit value low for weeks: it swaps boards and has nobody attest them. The hardware is as
// good as before, so nobody may be forced to sell at that value before others could answer. A liquidator once got a
// stranger's shares a fifth below entry at once, and for nothing after 18 hours in which nobody had to be able to bid.

const PAR = 10n ** 36n;
const ALL = 2n ** 90n;
const may = (call: Promise<unknown>) => call.catch(() => undefined);

/** All boards were swapped 15 days ago, so their evidence has lapsed. Alice owes 50,000 on 100,000 senior shares. */
async function lapsed() {
  const w = await capitalFixture();
  for (const lotId of [1n, 2n, 3n]) await w.registry.connect(w.sponsor).swapDevices(lotId, id(`a board of ${lotId}`));
  await w.networkHelpers.time.increase(14 * DAY);
  for (let day = 0; day < 2; day++) await w.reprice(200);
  return w;
}

describe("Findings: an exit value that is low because evidence has lapsed", () => {
  let w: CapitalFixture;
  const renewed = setUpOnce(lapsed);
  beforeEach(async () => {
    w = await renewed();
  });
  const lostShares = async () => 100_000n * UNIT - (await w.markets.position(w.senior.id, w.alice)).collateralShares;
  const take = () => may(w.markets.connect(w.dave).liquidate(w.senior.params, w.alice, ALL, 0, "0x"));

  it("sells collateral at first for no less than its entry price and the first bonus allow", async () => {
    await take();
    await w.markets.connect(w.dave).bid(w.senior.params, w.alice, ALL, 0, 2n * PAR, MaxUint256);
    expect(await lostShares(), "shares at par taken for a debt of 50,000").to.be.within(45_000n * UNIT, 51_000n * UNIT);
  });

  it("does not lower the asked price by the hours that pass", async () => {
    const { markets, senior, alice, dave } = w;
    await markets.flag(senior.params, alice);
    await w.networkHelpers.time.increase(20 * 3600);
    await w.appraise();
    await markets.flag(senior.params, alice);
    await take();
    expect(await lostShares()).to.equal(0n);
    await expect(
      markets.connect(dave).bid(senior.params, alice, ALL, 0, (PAR * 88n) / 100n, MaxUint256),
    ).to.be.revertedWithCustomError(markets, "Market_PriceAbove");
  });

  it("lets a rival repay the lenders in full before the operator's friend gets the shares cheaply", async () => {
    const { markets, senior, alice, bob, dave, deal1 } = w;
    const lentAssets = (await markets.market(senior.id)).totalSupplyAssets;
    const hadShares = await deal1.tokens[A]!.balanceOf(dave);
    for (let hour = 0; hour < 6; hour++) {
      await may(markets.connect(dave).flag(senior.params, alice));
      await take();
      await may(markets.connect(bob).bid(senior.params, alice, ALL, 0, (PAR * 9n) / 10n, MaxUint256));
      await w.refresh();
    }
    expect((await markets.position(senior.id, alice)).borrowShares).to.equal(0n);
    expect((await markets.market(senior.id)).totalSupplyAssets).to.be.at.least(lentAssets);
    expect(await deal1.tokens[A]!.balanceOf(dave)).to.equal(hadShares);
    expect(await lostShares()).to.be.below(59_000n * UNIT);
  });
});
