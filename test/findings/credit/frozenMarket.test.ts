import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { UNIT } from "../../contracts/capitalStage.ts";

// The role that freezes without delay may stop one holder's shares and nothing more (docs/rules/roles.md). It could
// once freeze the markets contract itself, which blocked all withdrawals of collateral.

describe("Findings: a freeze of the markets", () => {
  it("stops no withdrawal by an account without debt", async () => {
    const w = await capitalFixture();
    const { gate, markets, senior, alice } = w;
    const owed = (await markets.position(senior.id, alice)).borrowShares;
    await markets.connect(alice).repay(senior.params, 0, owed, alice, "0x");
    await gate.freeze(markets, true).catch(() => undefined); // by a role without delay
    await markets.connect(alice).withdrawCollateral(senior.params, UNIT, alice, alice);
    expect((await markets.position(senior.id, alice)).borrowShares).to.equal(0n);
  });
});
