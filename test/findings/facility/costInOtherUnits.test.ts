import { expect } from "chai";
import { id } from "ethers";
import { at } from "../../contracts/facilityWorld.ts";
import { enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// A lot's cost is in units of one token. A facility in a token of other decimals does not read it as its own: a lot that
// cost ten dollars in 18 decimals would carry ten million million dollars in six.

describe("Finding: a facility lent a million on a lot of ten dollars, whose cost was in another token's units", () => {
  it("is not created, or does not draw, in a token of other decimals than the lots' costs", async () => {
    const w = await enforcementWorld({}, 18);
    const { ethers, registry, sponsor, alice, bob, carol, dealSettings } = w;
    await registry.connect(sponsor).registerLot(1, id(MODEL), 1, 10n * w.unit, 1, id("one old board"));
    await registry.attest(3, 3, 2n ** 40n, id("report"));
    const coin = await ethers.deployContract("MockCoin", [6]);
    const assets = 10n ** 12n / 3n;
    const terms = { targetAssets: assets, minimumAssets: assets };
    const settings = {
      asset: await coin.getAddress(),
      raiseUntilAt: at("2027-01-10"),
      firstPaymentAt: at("2027-01-31"),
      classes: dealSettings.classes.map((one) => ({ ...one, terms: { ...one.terms, ...terms } })),
    };
    const facility = await w.created(settings).catch(() => undefined);
    if (facility === undefined) return; // refused where it is created
    for (const [index, holder] of [alice, bob, carol].entries()) {
      await coin.mint(holder, assets);
      await coin.connect(holder).approve(facility, assets);
      await facility.connect(holder).subscribe(index, assets);
    }
    await facility.startFunding();
    await registry.connect(sponsor).offerLien(3, facility);
    await expect(facility.connect(sponsor).draw(3, 3n * assets)).to.revert(ethers);
  });
});
