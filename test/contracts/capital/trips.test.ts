import { expect } from "chai";
import { FOREVER } from "../facilityWorld.ts";
import { capitalFixture, type CapitalFixture } from "../capitalFixture.ts";
import { A, DAY, PARTS, UNIT } from "../capitalStage.ts";

// Many round trips in one transaction, and markets and classes that are nearly empty.

interface Leg {
  target: string;
  data: string;
}

/** An account that may hold everything, with money, shares and all approvals. */
async function traveller(w: CapitalFixture) {
  const { ethers, asset, markets, exchange, deal1, admit, alice, senior } = w;
  const trips = await ethers.deployContract("MockTrips");
  const self = await trips.getAddress();
  await admit(self, FOREVER);
  const token = deal1.tokens[A]!;
  await asset.mint(trips, 10_000n * UNIT);
  await token.connect(alice).transfer(trips, 10_000n * UNIT);
  const leg = async (place: typeof markets | typeof exchange | typeof asset, data: string) => ({
    target: await place.getAddress(),
    data,
  });
  const legs: Leg[] = [];
  for (const spender of [markets, exchange]) {
    const data = asset.interface.encodeFunctionData("approve", [await spender.getAddress(), ethers.MaxUint256]);
    for (const what of [asset, token]) legs.push({ target: await what.getAddress(), data });
  }
  await trips.run(legs, 1);
  const has = async () => ({
    assets: await asset.balanceOf(trips),
    shares: await token.balanceOf(trips),
    position: await markets.position(senior.id, trips),
  });
  return { trips, self, token, leg, has };
}

describe("Capital, round trips", () => {
  let w: CapitalFixture;
  let t: Awaited<ReturnType<typeof traveller>>;
  let snapshot: Awaited<ReturnType<CapitalFixture["networkHelpers"]["takeSnapshot"]>>;

  before(async () => {
    w = await capitalFixture();
    t = await traveller(w);
    snapshot = await w.networkHelpers.takeSnapshot();
  });
  afterEach(() => snapshot.restore());

  it("1,000 dust round trips through markets and exchange win nothing, with all the gas they need", async () => {
    const { markets, exchange, senior, order, alice, ethers } = w;
    const { trips, self, token, leg, has } = t;
    // Prices per share that are no whole number, so that everything rounds.
    await w.networkHelpers.time.increase(40 * DAY);
    await w.fixYesterday(200);
    await w.appraise();
    const [m, x] = [markets.interface, exchange.interface];
    const params = senior.params;
    const sale = await order(alice, token, { shares: 3_001n, assets: 2_999n });
    const bid = await order(alice, token, { shares: 3_001n, assets: 2_999n, isSell: false });
    await token.connect(alice).approve(exchange, ethers.MaxUint256);
    const post = await leg(markets, m.encodeFunctionData("supplyCollateral", [params, 70, self, "0x"]));
    const cheap = [
      await leg(markets, m.encodeFunctionData("supply", [params, 3, 0, self, "0x"])),
      await leg(markets, m.encodeFunctionData("borrow", [params, 2, 0, self, self])),
      await leg(markets, m.encodeFunctionData("repay", [params, 2, 0, self, "0x"])),
      await leg(markets, m.encodeFunctionData("withdraw", [params, 2, 0, self, self])),
      await leg(exchange, x.encodeFunctionData("fill", [sale.order, sale.signature, 3, 10, self])),
      await leg(exchange, x.encodeFunctionData("fill", [bid.order, bid.signature, 3, 0, self])),
    ];
    // Eight trips each through lending, borrowing and trading: 24 a round.
    const legs = [post, ...Array.from({ length: 8 }, () => cheap).flat()];
    const before = await has();
    await trips.run(legs, 42, { gasLimit: 3_000_000_000n });
    const { collateralShares, supplyShares, borrowShares } = (await has()).position;
    const own = [
      await leg(
        markets,
        borrowShares > 0n
          ? m.encodeFunctionData("repay", [params, 0, borrowShares, self, "0x"])
          : m.encodeFunctionData("accrueInterest", [params]),
      ),
      await leg(markets, m.encodeFunctionData("settleLoan", [params, self])),
      await leg(markets, m.encodeFunctionData("withdrawCollateral", [params, collateralShares, self, self])),
      await leg(markets, m.encodeFunctionData("withdraw", [params, 0, supplyShares, self, self])),
    ];
    await trips.run(own, 1);
    const after = await has();
    expect(after.shares).to.be.at.most(before.shares);
    expect(after.assets).to.be.at.most(before.assets);
    expect([...after.position], "left in the market").to.deep.equal([0n, 0n, 0n]);
  });

  it("a market whose suppliers have a unit left, and a class of which nearly nothing is left, lend nothing", async () => {
    const { markets, erin, deal2, valuation, senior } = w;
    const { supplyShares } = await markets.position(senior.id, erin);
    const { totalBorrowAssets, totalSupplyAssets } = await markets.market(senior.id);
    await expect(
      markets.connect(erin).withdraw(senior.params, 0, supplyShares, erin, erin),
    ).to.be.revertedWithCustomError(markets, "Market_NotEnoughLiquidity");
    await markets.connect(erin).withdraw(senior.params, totalSupplyAssets - totalBorrowAssets, 0, erin, erin);
    await expect(markets.connect(w.alice).borrow(senior.params, 1, 0, w.alice, w.alice)).to.be.revertedWithCustomError(
      markets,
      "Market_NotEnoughLiquidity",
    );
    // The second facility's residual class has all its value in few shares. Its price is still per whole share.
    const { exitAssets } = await valuation.classValue(deal2.facility, 1);
    expect(await valuation.classPriceWad(deal2.facility, 1)).to.equal((exitAssets * 10n ** 18n) / PARTS[1]![1]!);
  });
});
