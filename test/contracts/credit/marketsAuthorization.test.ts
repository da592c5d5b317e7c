import { expect } from "chai";
import { deployIndebted, deployWorld, networkHelpers, usd } from "../marketsWorld.ts";

describe("Markets authorizations", () => {
  it("let another take out and borrow, until taken back", async () => {
    const { markets, params, lender, borrower, stranger } = await networkHelpers.loadFixture(deployIndebted);
    const other = markets.connect(stranger);
    const verbs = [
      () => other.withdraw(params, 1, 0, lender, stranger),
      () => other.borrow(params, 1, 0, borrower, borrower),
      () => other.repayAndWithdraw(params, 1, borrower, stranger),
    ];
    const refused = async () => {
      for (const verb of verbs) {
        await expect(verb()).to.be.revertedWithCustomError(markets, "Market_NotAuthorized");
      }
    };
    await refused();
    for (const owner of [lender, borrower]) {
      await expect(markets.connect(owner).setAuthorization(stranger, true))
        .to.emit(markets, "SetAuthorization")
        .withArgs(owner, owner, stranger, true);
    }
    for (const verb of verbs) await verb();
    await expect(markets.connect(lender).setAuthorization(stranger, true)).to.be.revertedWithCustomError(
      markets,
      "Market_AlreadySet",
    );
    for (const owner of [lender, borrower]) await markets.connect(owner).setAuthorization(stranger, false);
    await refused();
  });

  it("are for taking out only: anyone may pay in for anyone", async () => {
    const { markets, params, id, lender, borrower, stranger } = await networkHelpers.loadFixture(deployIndebted);
    await markets.connect(stranger).supply(params, usd(1), 0, lender, "0x");
    await markets.connect(stranger).supplyCollateral(params, usd(1), borrower, "0x");
    await markets.connect(stranger).repay(params, usd(1), 0, borrower, "0x");
    expect(await markets.position(id, stranger)).to.deep.equal([0n, 0n, 0n]);
  });

  it("show in the events, which name the caller, the owner and the receiver", async () => {
    const { markets, params, id, borrower, stranger, keeper } = await networkHelpers.loadFixture(deployWorld);
    await markets.connect(borrower).setAuthorization(stranger, true);
    const other = markets.connect(stranger);
    // The loan is too small for a unit of interest, so an asset is a million shares.
    for (const [verb, event, args] of [
      [() => other.supply(params, 9, 0, borrower, "0x"), "Supply", [9, 9_000_000]],
      [() => other.supplyCollateral(params, 20, borrower, "0x"), "SupplyCollateral", [20]],
      [() => other.borrow(params, 4, 0, borrower, borrower), "Borrow", [borrower, 4, 4_000_000]],
      [() => other.repay(params, 4, 0, borrower, "0x"), "Repay", [4, 4_000_000]],
      [() => other.withdrawCollateral(params, 6, borrower, keeper), "WithdrawCollateral", [keeper, 6]],
    ] as const) {
      await expect(verb())
        .to.emit(markets, event)
        .withArgs(id, stranger, borrower, ...args);
    }
  });
});
