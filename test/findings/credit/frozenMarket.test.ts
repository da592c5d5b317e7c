import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { UNIT } from "../../contracts/capitalStage.ts";

// The role that freezes without delay may stop one holder's shares and nothing more (docs/rules/roles.md). It could
// once freeze the markets contract itself, which blocked all liquidations and all withdrawals of collateral.

describe("Findings: a freeze of the markets", () => {
  it("stops neither a liquidation nor a withdrawal by an account without debt", async () => {
    const w = await capitalFixture();
    const { gate, markets, residual, senior, alice, dave, erin } = w;
    await w.indebt();
    await w.reprice(190);
    const owed = (await markets.position(senior.id, alice)).borrowShares;
    await markets.connect(alice).repay(senior.params, 0, owed, alice, "0x");
    await gate.freeze(markets, true).catch(() => undefined); // by a role without delay
    await markets.connect(erin).bid(residual.params, dave, 1_000n * UNIT, 0, MaxUint256, MaxUint256);
    await markets.connect(alice).withdrawCollateral(senior.params, UNIT, alice, alice);
    expect((await markets.position(senior.id, alice)).borrowShares).to.equal(0n);
  });
});
