import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, UNIT } from "../../contracts/capitalStage.ts";
import { US } from "../../contracts/facilityWorld.ts";

describe("Findings: the vault's offered claim in a full register", () => {
  it("can be bought by an outsider although a holder sent the vault one unit, or posted one for it", async () => {
    const w = await capitalFixture();
    const { facility, tokens } = w.deal2;
    const token = tokens[A]!;
    const { time } = w.networkHelpers;
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await w.gate.ruleClass(token, { ...rules, maxHolderCount: await token.holderCount() });
    await time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    await time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    await facility.startAuction(3);
    await time.increase(8 * DAY);
    await facility.connect(w.dave).buy(3, 250_000n * UNIT);
    await facility.close();
    await w.vault.closeClass(token);
    const bid = () => w.vault.connect(w.dave).buyClaim.staticCall(token, 50_000n * UNIT, MaxUint256);
    expect(await bid()).to.be.above(0n);
    await token.connect(w.alice).transfer(w.vault, 1);
    expect(await bid()).to.be.above(0n);

    const params = { ...w.senior.params, collateralToken: token };
    await w.markets.createMarket(params);
    await w.gate.ruleClass(token, { ...rules, maxHolderCount: (await token.holderCount()) + 1n });
    await token.connect(w.alice).approve(w.markets, 1);
    await w.markets.connect(w.alice).supplyCollateral(params, 1, w.vault, "0x");
    expect(await bid()).to.be.above(0n);
  });
});
