import { expect } from "chai";
import { computeStage, floorOf, PRICE, SERVICE } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { at, DAY, USD } from "../../contracts/facilityWorld.ts";

// Whoever buys a lot in enforcement can sell the hours that nobody has bought. Once a sponsor that sold one GPU to a
// friend, with 30 days' notice, kept all others idle for a month, and the lot fetched that much less.

describe("Finding: the unsold GPUs of a lot that was sold in enforcement", () => {
  it("can be sold by its buyer", async () => {
    const s = await computeStage();
    await s.perform();
    const [fromAt, untilAt] = [at("2027-02-06"), at("2027-03-08")];
    const service = { ...SERVICE, noticeSec: 30 * DAY };
    const forward = { gpuCount: 1, closesAt: at("2027-01-30") };
    const oldId = await s.issue({ fromAt, untilAt, service, forward });
    await s.market.connect(s.mallory).bid(oldId, 1, USD);
    await s.reach(forward.closesAt);
    await s.market.clear(oldId);
    await s.enforceNow();
    await s.facility.startAuction(LOT_1);
    await s.facility.connect(s.bob).buy(LOT_1, 10n ** 18n);

    // Bob can take the series over, or void it and issue his own. Alice then buys a day of the seven others.
    const market = s.market.connect(s.bob);
    const sells = (seriesId: bigint) => {
      const day = { seriesId, fromAt: fromAt + DAY, untilAt: fromAt + 2 * DAY, gpuCount: 7, maxPriceAssets: PRICE };
      return expect(s.market.connect(s.alice).buy([day])).to.emit(s.market, "HoursBought");
    };
    const bought = await s.networkHelpers.takeSnapshot();
    await market.setFloor(oldId, floorOf(USD));
    await sells(oldId);
    await bought.restore();
    await market.declareVoid(oldId);
    const terms = { ...s.terms, seller: s.bob.address, firstDeviceIndex: 1, gpuCount: 7, fromAt, untilAt };
    await market.issue(terms, floorOf(USD), 0);
    await sells(await market.seriesIdOf(terms));
  });
});
