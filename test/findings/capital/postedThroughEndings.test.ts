import { expect } from "chai";
import { MaxUint256, ZeroAddress, id, type Signer } from "ethers";

import { close } from "../../../server/exit/loans.ts";
import { move } from "../../../server/exit/move.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { signPaidOrder } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import { LOAN, twoDealsWorld, type TwoDealsWorld } from "../facility/twoDealsWorld.ts";

// Alice has borrowed against 1,000,000 shares, and Bob's bid rests in the book, when the deal ends.

const coin = (decimalCount: number) => async (admin: Signer) => {
  const token = await new MockCoin__factory(admin).deploy(decimalCount);
  await token.mint(admin, 10n ** BigInt(9 + decimalCount));
  return await token.getAddress();
};

describe("Findings: posted and bid-for shares through the endings of a loan", function () {
  this.timeout(3_600_000);
  for (const decimalCount of [6, 18]) describe(`with ${decimalCount} decimals`, () => endings(decimalCount));
});

function endings(decimalCount: number): void {
  let w: TwoDealsWorld;
  let loan: Awaited<ReturnType<TwoDealsWorld["raise"]>>;
  let back: () => Promise<void>;
  let fills: () => Promise<boolean>;

  before(async () => {
    w = await twoDealsWorld(coin(decimalCount));
    const { markets, alice, bob, stranger, unit } = w;
    loan = await w.raise(LOAN);
    const [market, token] = [loan.market, loan.tokens[0]!];
    await markets.connect(alice).supplyCollateral(market, 1_000_000n * unit, alice, "0x");
    await loan.draw();
    await w.months(0, 4);
    await w.asset.connect(stranger).approve(markets, MaxUint256);
    await markets.connect(stranger).supply(market, 1_000_000n * unit, 0, stranger, "0x");
    await markets.connect(alice).claimIncome(market, alice, alice);
    await markets.connect(alice).borrow(market, 440_000n * unit, 0, alice, alice);
    await payHeldLoan(contractsAt(w.addresses, alice), market, alice.address);

    const exchange = (await w.ethers.getContractAt("ShareExchange", w.addresses.exchange)).connect(alice);
    await w.asset.connect(bob).approve(exchange, MaxUint256);
    await token.connect(alice).approve(exchange, MaxUint256);
    const order = {
      maker: bob.address,
      taker: ZeroAddress,
      shareToken: market.collateralToken,
      asset: market.loanToken,
      isSell: false,
      shares: unit,
      assets: unit,
      maxAccruedAssets: 0n,
      maxFeeBps: 0n,
      expiresAt: 2n ** 40n,
      nonce: 0n,
      salt: id("bid"),
    };
    const paidRay = (await token.principalPerShareRay()) + (await token.interestPerShareRay());
    const signature = await signPaidOrder(bob, domainOf(await exchange.eip712Domain()), order, paidRay);
    fills = () => accepted(exchange.fill.staticCall(order, signature, unit, 0, alice));
    expect(await fills()).to.equal(true);
    back = await w.keep();
  });
  afterEach(() => back());

  /** The keeper has repaid the loan, no share was sold, and the market can be emptied. */
  const expectWhole = async (owner = w.alice) => {
    const { markets, stranger, unit } = w;
    for (let turn = 0; turn < 2; turn++) await w.pass(1); // a close voids the first turn's appraisal
    const { borrowShares, collateralShares } = await markets.position(loan.market.id, owner);
    expect([borrowShares, collateralShares, await fills()]).to.deep.equal([0n, 1_000_000n * unit, false]);
    const hadAssets = await w.asset.balanceOf(stranger);
    for (const one of [owner, stranger]) await close(await w.exitOf(one), {});
    expect((await w.asset.balanceOf(stranger)) - hadAssets).to.be.above(1_000_000n * unit);
    expect(await w.asset.balanceOf(markets)).to.be.below(100n);
    expect(await loan.facility.claimAssets(0)).to.equal(0n);
    expect(await w.asset.balanceOf(loan.facility)).to.equal(await loan.facility.ledgerAssets());
  };
  const NEXT = { ...dealTemplate("2027-06-10"), termMonths: 32, ownership: "loan" };

  it("a payoff, and then a second loan on the lot", async () => {
    await loan.facility.connect(w.operator).payOff(MaxUint256);
    await expectWhole();
    const next = await w.raise(NEXT);
    await next.draw();
    await w.months(4, 7);
    expect([await next.facility.state(), await next.facility.missedAt(0)]).to.deep.equal([2n, 0n]);
  });

  it("a refinancing after a replaced board", async () => {
    const next = await w.raise(NEXT);
    await w.registry.connect(w.operator).swapDevices(1, id("one new board"));
    await move(await w.exitOf(w.operator), loan.address, next.address);
    expect(await w.registry.lienHolder(1), "it waits for the auditor").to.equal(loan.address);
    const seen = { identityRoot: id("one new board"), siteId: 1, changeCount: 1 };
    await w.registry.attestSeen(1, 2, 2n ** 40n, id("report"), seen);
    await move(await w.exitOf(w.operator), loan.address, next.address);
    await expectWhole();
  });

  it("a casualty, after which the lot is retired", async () => {
    await w.registry.revokeAttestation(1, 1);
    await w.pass(7);
    await loan.facility.declareCoverage(1, (Math.floor((await w.time.latest()) / DAY) - 2) * DAY);
    await (await seatAgent(w, loan.facility, w.operator)).call("releaseLost", 1, MaxUint256);
    await w.registry.connect(w.operator).retireLot(1);
    await w.months(4, 6);
    await expectWhole();
  });

  it("a payoff between the freeze and the recovery of the borrower's wallet", async () => {
    await w.gate.freeze(w.alice, true);
    await loan.facility.connect(w.operator).payOff(MaxUint256);
    await loan.tokens[0]!.recover(w.alice, w.bob);
    await w.markets.connect(w.bob).recover(loan.market, w.alice);
    await expectWhole(w.bob);
  });

  it("a default, a sale and the close", async () => {
    for (let count = 0; count < 12 && (await loan.facility.state()) !== 5n; count++) await w.pass(30);
    await w.time.increase(30 * DAY);
    await w.asset.connect(w.bob).approve(loan.facility, MaxUint256);
    await loan.facility.connect(w.bob).buy(1, MaxUint256);
    await w.pass(35);
    await w.pass(340);
    await expectWhole();
  });

  it("the failed raise of a successor whose shares are posted", async () => {
    const { facility, market } = await w.raise(NEXT);
    await w.markets.connect(w.alice).supplyCollateral(market, 1_000_000n * w.unit, w.alice, "0x");
    await w.pass(6);
    await w.months(4, 6);
    await close(await w.exitOf(w.alice), { market: market.id });
    expect(w.whole(await facility.connect(w.alice).refund.staticCall(w.alice))).to.equal(6_500_000);
  });

  if (decimalCount === 18)
    it("the last payment date", async () => {
      await w.months(4, 36);
      await expectWhole();
      await loan.facility.release(1);
      expect(await w.pass(1)).to.include("close");
    });
}
