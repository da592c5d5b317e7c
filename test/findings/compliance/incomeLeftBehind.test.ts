import { expect } from "chai";
import { MaxUint256 } from "ethers";

import { callsOf } from "../../../server/actions/action.ts";
import { effectText } from "../../../server/actions/figures.ts";
import { recoverWallet } from "../../../server/actions/shares/recovery.ts";
import { LOAN, twoDealsWorld } from "../facility/twoDealsWorld.ts";

// Shares that leave a market leave their unclaimed interest and principal there.

describe("Findings: the recovery of a wallet that has withdrawn its collateral", function () {
  this.timeout(600_000);

  it("shows the payments on that collateral, and brings them to the new wallet", async () => {
    const w = await twoDealsWorld();
    const { markets, alice: lost, bob: next } = w;
    const { facility, address, tokens, market, draw } = await w.raise(LOAN);
    const shares = 1_000_000n * w.unit;
    await draw();
    await markets.connect(lost).supplyCollateral(market, shares, lost, "0x");
    await w.months(0, 4);
    await facility.connect(w.operator).payOff(MaxUint256);
    await markets.connect(lost).withdrawCollateral(market, shares, lost, lost);
    await w.gate.freeze(lost, true);
    await tokens[0]!.recover(lost, next);

    const input = { class: { facility: address, classIndex: 0n, token: market.collateralToken }, lost: lost.address };
    const planned = async () => await recoverWallet.plan(await w.exitOf(next), input);
    const plan = await planned();
    expect(plan.effects.map(({ after }) => effectText(after)).join()).to.contain("1,031,596.");
    for (const { to, data } of callsOf(plan)) await next.sendTransaction({ to, data });
    expect(w.whole(await markets.connect(next).claimIncome.staticCall(market, next, next))).to.equal(1_031_596);
    expect(await markets.claimableIncome(market, lost)).to.equal(0n);
    expect((await planned()).steps).to.deep.equal([]);
  });
});
