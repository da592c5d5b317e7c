import { expect } from "chai";
import { id } from "ethers";
import { COST_1, LOT_1, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";

// What must hold (ILienholder): a contract without `requireLet` counts as accepting a lease. That was so only if it reverted
// without a reason. A modular wallet (ERC-7579) answers every function that it lacks with an error, so it could neither buy a
// lot that is let nor let a lot of its own.

describe("Finding: a wallet that names the function that it lacks could not become a payee", () => {
  it("buys a lot that is let at the creditors' auction", async () => {
    const w = await enforcementWorld();
    const { facility, networkHelpers, ethers, unit } = w;
    const address = "0x00000000000000000000000000000000000a11ce";
    const selector = id("ERC7579MissingFallbackHandler(bytes4)").slice(2, 10);
    await networkHelpers.setCode(address, `0x63${selector}60e01b5f5260245ffd`); // reverts with this error
    await networkHelpers.impersonateAccount(address);
    await networkHelpers.setBalance(address, 10n ** 20n);
    const wallet = await ethers.getSigner(address);
    await w.admit(address);
    await w.asset.mint(address, COST_1 * unit);
    await w.asset.connect(wallet).approve(facility, COST_1 * unit);
    await w.perform();
    await openLease(w, w.bob);
    await w.enforceNow();
    await facility.startAuction(LOT_1);

    await facility.connect(wallet).buy(LOT_1, COST_1 * unit);
    expect((await w.registry.lot(LOT_1)).operator).to.equal(wallet.address);
  });
});
