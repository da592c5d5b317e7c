import { expect } from "chai";

import { accepted, dealWorld } from "../../contracts/dealFileWorld.ts";
import { PURCHASE } from "../facility/coreWorld.ts";

// A recovery is announced two days ahead, so docs/guide/trouble.md has the wallet frozen first.

describe("Finding: anyone could send a lost wallet's income to it before its recovery", () => {
  it("is prevented by a freeze at the gate, and not by frozen shares", async () => {
    const w = await dealWorld(PURCHASE);
    await w.punctual(0, 2);
    const token = await w.ethers.getContractAt("ClassToken", await w.facility.classToken(0));
    const { claimFor } = token.connect(w.mallory);
    const assets = await token.claimableAssets(w.alice);
    await token.setFrozenTokens(w.alice, await token.balanceOf(w.alice));
    expect(await claimFor.staticCall(w.alice)).to.equal(assets);
    await w.gate.freeze(w.alice, true);
    expect(await accepted(claimFor(w.alice))).to.equal(false);
    await token.recover(w.alice, w.carol);
    await expect(claimFor(w.carol)).to.changeTokenBalance(w.ethers, w.asset, w.carol, assets);
  });
});
