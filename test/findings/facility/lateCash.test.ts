import { expect } from "chai";
import { createWorld, DAY } from "../../contracts/facilityWorld.ts";

// Two payment dates are late, and money comes in for the second and the third. The books once lost track of which date
// it belonged to.

describe("Finding: cash of a late date that no date paid out", () => {
  it("pays a date its own money, whatever an earlier date lacked", async () => {
    const w = await createWorld({ reserveTargetAssets: 0n });
    await w.perform();
    const { facility, networkHelpers, unit } = w;
    const { levelPaymentAssets } = await facility.classAt(0);
    const neededAssets = levelPaymentAssets + 500n * unit;
    await networkHelpers.time.increaseTo((await facility.paymentAt(0)) + BigInt(10 * DAY));
    await w.asset.connect(w.mallory).transfer(w.target, neededAssets);
    await facility.sync();
    await networkHelpers.time.increaseTo((await facility.paymentAt(1)) + BigInt(5 * DAY));
    await w.payRent(200_000n * unit);

    await facility.distribute();
    await facility.distribute();
    // The second date has used its own money, and neither has used the third's.
    expect(await facility.collectionsAssets()).to.equal(200_000n * unit);
    await w.toDate(2);
    await facility.distribute();
    // All its rent is used. A part of it has given back what the principal account paid.
    expect(await facility.periodRentAssets()).to.equal(0n);
    expect(await facility.collectionsAssets()).to.equal(neededAssets);
  });
});
