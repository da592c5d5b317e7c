import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { R, UNIT } from "../../contracts/capitalStage.ts";
import { US } from "../../contracts/facilityWorld.ts";

// A price may fall only while anyone can pay it. A borrower could once fill the register with gifts of one unit, so
// that nobody else could bid, and take its collateral back after the last step.

const SHARES = 1_000n * UNIT;

async function fullRegister() {
  const w = await capitalFixture();
  const { markets, residual, dave, erin } = w;
  const token = w.deal1.tokens[R]!;
  await w.indebt();
  await w.reprice(180);
  const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
  const limit = (maxHolderCount: bigint) => w.gate.ruleClass(token, { ...rules, maxHolderCount });
  const seatCount = await token.holderCount();
  await limit(seatCount);
  const bid = () => markets.connect(erin).bid(residual.params, dave, SHARES, 0, MaxUint256, MaxUint256);
  return { ...w, token, seatCount, limit, bid };
}

describe("Findings: a full register shut bidders out", () => {
  it("lets a bidder without a seat buy, and keeps its shares in the market until there is one", async () => {
    const { markets, residual, token, erin, seatCount, limit, bid } = await fullRegister();
    await expect(bid()).to.emit(markets, "SupplyCollateral").withArgs(residual.id, erin, erin, SHARES);
    await bid();
    expect(await token.holderCount()).to.equal(seatCount);
    expect(await markets.postedShares(token)).to.equal(await token.balanceOf(markets));
    const withdraw = () => markets.connect(erin).withdrawCollateral(residual.params, 2n * SHARES, erin, erin);
    await expect(withdraw()).to.be.revertedWithCustomError(token, "ClassToken_TooManyHolders");
    await limit(seatCount + 1n);
    await withdraw();
    expect(await token.balanceOf(erin)).to.equal(2n * SHARES);
  });

  it("pays it the income of these shares meanwhile", async () => {
    const w = await fullRegister();
    const { facility } = w.deal1;
    await w.bid();
    await w.networkHelpers.setBalance(await facility.getAddress(), 10n ** 18n);
    const payer = await w.ethers.getImpersonatedSigner(await facility.getAddress());
    await w.token.connect(payer).accrue(await w.token.totalSupply(), 0);
    expect(await w.markets.claimableIncome(w.residual.params, w.erin)).to.equal(SHARES);
  });

  it("refuses a bidder that may not hold the class", async () => {
    const { gate, token, erin, bid } = await fullRegister();
    await gate.freeze(erin, true);
    await expect(bid()).to.be.revertedWithCustomError(token, "ERC7943CannotReceive");
  });

  it("refuses `liquidate`, whose caller expects the shares in its wallet", async () => {
    const { markets, residual, token, dave, erin, lowerToExit } = await fullRegister();
    await lowerToExit(residual, dave.address);
    await expect(markets.connect(erin).liquidate(residual.params, dave, SHARES, 0, "0x")).to.be.revertedWithCustomError(
      token,
      "ClassToken_TooManyHolders",
    );
  });
});
