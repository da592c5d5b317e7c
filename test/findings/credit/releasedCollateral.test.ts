import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { R, UNIT } from "../../contracts/capitalStage.ts";
import { repayInEnforcement } from "./enforcedLoan.ts";

// A class's exit value must not exceed what it will really be paid. A released lot returns to its operator for nothing,
// so once the residual class has its principal back, the lots that are still pledged add nothing to its price.

describe("Finding: a loan on the residual class of a facility whose lots go back to their operator", () => {
  it("leaves the lenders whole once the lots are released", async () => {
    const w = await capitalFixture();
    const { markets, residual, deal1, dave } = w;
    await repayInEnforcement(w, [1n], 350_000n * UNIT);
    expect(await deal1.facility.outstandingAssets(R), "principal of the residual class").to.equal(0n);
    for (let day = 0; day < 2; ++day) await w.reprice(200);

    const own = markets.connect(dave);
    await own.claimIncome(residual.params, dave, dave); // he owes nothing yet
    const borrowed = await w.mostOf(residual, dave.address).catch(() => 0n);
    // If no loan is possible, nobody lends against lots that will go to the operator.
    if (borrowed > 0n) await own.borrow(residual.params, (borrowed * 9n) / 10n, 0, dave, dave).catch(() => undefined);
    await deal1.facility.release(2);
    await w.valuation.appraise(deal1.facility, []);
    const debt = (await markets.market(residual.id)).totalBorrowAssets;
    const income = await markets.claimableIncome(residual.params, dave);
    const worth = (await w.valuation.classValue(deal1.facility, R)).exitAssets;
    expect(debt, `owed on a class that is worth ${worth} and has earned ${income}`).to.be.at.most(income + worth);
  });
});
