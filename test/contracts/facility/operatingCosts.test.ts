import { expect } from "chai";
import { id } from "ethers";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { dealWorld, TEMPLATE } from "../dealFileWorld.ts";
import { COUNTRY } from "../facilityWorld.ts";

/** 21.83 % of the template's rent. Its budget is 93,224 a month. */
const FEE = 97_910;

describe("A facility with an operating budget", () => {
  it("pays the operator's costs in a cash trap and in early amortisation, while the residual class gets nothing", async () => {
    const w = await dealWorld(dealTemplate(TEMPLATE.start));
    /** Runs a month, and gives the state and what the operator and the residual class got. */
    const month = async (index: number) => {
      const [balance, residual] = [await w.asset.balanceOf(w.operator), await w.paidTo(1)];
      await w.punctual(index);
      await w.facility.connect(w.operator).withdraw(w.operator);
      return [
        await w.state(),
        w.whole((await w.asset.balanceOf(w.operator)) - balance),
        (await w.paidTo(1)) - residual,
      ];
    };
    expect(await month(0)).to.deep.equal(["Performing", FEE, 142_387]);

    await w.own.registerSite(countryBytes("CA"), id("abroad"));
    await w.own.moveLot(1, 3);
    await w.facility.declareCountry(1);
    for (let index = 1; index <= 5; index++) expect(await month(index)).to.deep.equal(["CashTrap", FEE, 0]);
    expect(w.whole(await w.facility.trappedAssets())).to.be.closeTo(5 * 142_387, 5);

    await w.facility.declareAmortisation(COUNTRY, 1);
    expect(await month(6)).to.deep.equal(["EarlyAmortisation", FEE, 0]);
  });
});
