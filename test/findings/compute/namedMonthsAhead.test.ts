import { expect } from "chai";
import { computeStage, hour } from "../../contracts/compute/stage.ts";

// A right that began with its window once got its devices when it was allocated, so a later mark came too late.

describe("Finding: a right that is allocated long before its window", () => {
  it("does not get devices that were marked in the meantime", async () => {
    const s = await computeStage();
    const from = 24 * 90;
    const seriesId = await s.auction(s.alice, 4, { fromAt: hour(from), untilAt: hour(from + 744) });
    await s.market.connect(s.alice).allocate(seriesId, 4, "ssh-ed25519 AAAA");
    await s.reach(hour(24 * 30));
    await s.seller.markDevices(seriesId, 0, 4, true);
    await s.reach(hour(from - 1));
    if (!(await s.market.allocationOf(1)).isAssigned) await s.market.assign(1);
    const named = await s.market.queryFilter(s.market.filters.DevicesAssigned());
    const { freeGpuCount } = await s.market.quote(seriesId, hour(from), hour(from + 1));
    const devices = Array.from(named.at(-1)!.args.deviceIndexes, Number);
    expect(devices, `her devices, with ${freeGpuCount} for sale`).to.deep.equal([4, 5, 6, 7]);
  });
});
