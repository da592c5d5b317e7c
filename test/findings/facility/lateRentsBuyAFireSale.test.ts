import { expect } from "chai";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// At the end of a purchase, a lone bidder is meant to pay book value after one auction. A lessee that holds its last
// two rents back replaces that auction with the one of enforcement, which no payment stops.

describe("Finding: two late rents turned the final sale of a purchase into a fire sale", () => {
  it("asks at least book value at the end of the first auction, with all rent and debt paid", async () => {
    const w = await keptWorld(PURCHASE);
    await w.punctual(0, 34);
    await w.untilEnforced();
    await w.pay(34);
    await w.pay(35);
    await w.pass(30);
    expect([await w.leases.arrearsAssets(1), await w.facility.owedAssets(0)]).to.deep.equal([0n, 0n]);
    expect(w.whole(await w.facility.auctionPriceAssets(1))).to.be.at.least(w.whole(await w.valuation.bookAssets(1)));
  });
});
