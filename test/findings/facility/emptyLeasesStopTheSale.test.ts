import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// The keeper offers no lot that is well let, and judges that by the terms alone. A lease that is ended in the hour
// before its start is never invoiced, and can be replaced at once.

describe("Finding: leases that never began kept the keeper from selling a purchase's lot", () => {
  it("offers a lot that has earned nothing for months", async () => {
    const w = await keptWorld(PURCHASE);
    const { facility, leases } = w;
    const promise = async () => {
      const terms = w.termsOf(0, facility.target as string);
      const startAt = (Math.floor((await w.time.latest()) / DAY) + 30) * DAY;
      await w.open({ ...terms, startAt: String(startAt), exit: { ...terms.exit, minPeriodCount: 0 } });
      return startAt;
    };
    await w.punctual(0, 35);
    await w.invoice(35);
    let startAt = await promise();
    await w.pay(35);
    for (let month = 0; month < 4; month++) {
      await w.until(startAt - 1_800);
      await w.turn();
      await leases.connect(w.lessee).terminate(await leases.leaseOf(1));
      startAt = await promise();
    }
    expect([await facility.owedAssets(0), await facility.receivableAssets()]).to.deep.equal([0n, 0n]);
    expect(await accepted(facility.auctionPriceAssets(1)), "the lot is offered").to.equal(true);
  });
});
