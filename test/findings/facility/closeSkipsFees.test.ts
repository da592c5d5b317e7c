import { expect } from "chai";
import { createWorld, LOT } from "../../contracts/facilityWorld.ts";

// Closing a facility must not skip a fee. The fees of a payment date that is due are paid before the residual class
// gets the rest.

describe("Finding: a facility that was closed on a payment date paid no fee for it", () => {
  it("pays the fees of a date that is due, whether the date or the close is run first", async () => {
    const feesOf = async (isDateFirst: boolean) => {
      const w = await createWorld({ termMonthCount: 1, collectionsBps: 100 });
      const { facility, servicer, unit } = w;
      await w.perform();
      await w.pay(800_000n * unit);
      await w.repayResidual();
      await facility.release(LOT);
      await w.payRent(100_000n * unit);
      await w.toDate(2);
      if (isDateFirst) await facility.distribute();
      await facility.connect(w.bob).close();
      return await facility.claimableAssets(servicer);
    };
    expect(await feesOf(false)).to.equal(await feesOf(true));
  });
});
