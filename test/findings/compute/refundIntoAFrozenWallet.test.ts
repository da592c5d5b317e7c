import { expect } from "chai";

import { send } from "../../../server/protocol/contracts.ts";
import { issuedBy } from "../../worlds/issuers.ts";
import { USD, hour, startMarket, type MarketStage } from "../../worlds/market.ts";

describe("Finding: the keeper paid refunds into a wallet whose balance Tether can destroy", function () {
  let s: MarketStage;
  before(async () => void (s = await startMarket()));
  after(() => s.stop());

  it("leaves the money of a blocklisted buyer's order in the market until that is lifted", async () => {
    const hours = { seriesId: await s.issue(), gpuCount: 1, hourCount: 2 };
    const order = { ...hours, maxPriceAssets: 3n * USD, expiresAt: hour(-50), isAllOrNone: false };
    for (const buyer of [s.alice, s.bob]) await send(s.marketOf(buyer).placeOrder(order, ""));
    const tether = await issuedBy("Tether", s.deployment.addresses.asset, s.alice.connect(s.provider));
    await send(tether.setBlocklisted(s.bob, true));
    const turn = s.keeper();
    const { did, waits } = await turn(hour(-50));
    expect(did).to.deep.equal(["close order 1"]);
    expect(waits.join()).to.include("close order 2: the token's issuer has blocklisted the wallet");
    await send(tether.setBlocklisted(s.bob, false));
    expect((await turn(hour(-49))).did).to.deep.equal(["close order 2"]);
  });
});
