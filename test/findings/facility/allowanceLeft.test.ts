import { expect } from "chai";
import { concat, toBeHex } from "ethers";

import { enforcementWorld, LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, USD } from "../../contracts/facilityWorld.ts";

// A facility of another version can have any code. One that passed its liens on without taking the price kept an
// allowance from its successor, and could later use it to take the reserve and the holders' unclaimed money.

const PRICE = 1_000_000n * USD;
/** Code that answers every call with the price, and does nothing else. */
const ONLY_ANSWERS = concat(["0x7f", toBeHex(PRICE, 32), "0x60005260206000f3"]);

describe("refinance, of a facility that does not take its price", () => {
  it("is refused, so that no allowance is left", async () => {
    const w = await enforcementWorld();
    await w.perform();
    const next = await w.funded({ raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
    await next.startFunding();
    const old = await w.ethers.getImpersonatedSigner(await w.facility.getAddress());
    await w.networkHelpers.setBalance(old.address, 10n ** 20n);
    for (const lotId of [LOT_1, LOT_2]) await w.registry.connect(old).passLien(lotId, next);
    await w.networkHelpers.setCode(old.address, ONLY_ANSWERS);
    const draws = [
      { lotId: LOT_1, assets: 600_000n * USD },
      { lotId: LOT_2, assets: 400_000n * USD },
    ];
    await expect(next.connect(w.sponsor).refinance(old, draws))
      .to.be.revertedWithCustomError(next, "Facility_WrongPrice")
      .withArgs(0, PRICE);
  });
});
