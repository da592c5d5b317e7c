import { expect } from "chai";

import { TEMPLATE, accepted, dealWorld } from "../../contracts/dealFileWorld.ts";

const LEASE = { rent: "450,000", purchase: "3,000,000", months: 14 };
const LAST = LEASE.months - 1;

async function withOption() {
  const w = await dealWorld({ ...TEMPLATE, lots: [{ ...TEMPLATE.lots[0], lease: LEASE }] });
  const [lastMonthAt] = await w.leases.periodAt(1, LAST);
  return { ...w, lastMonthAt, asLessee: w.leases.connect(w.lessee) };
}

describe("Finding: a deal file's purchase option gave the last month for free", () => {
  it("charges that month to a lessee that buys as it begins", async () => {
    const w = await withOption();
    await w.until(w.lastMonthAt);
    const before = await w.asset.balanceOf(w.lessee);
    await w.asLessee.purchase(1);
    expect(w.whole(before - (await w.asset.balanceOf(w.lessee)))).to.equal(3_450_000);
  });

  it("accepts no notice, not even one that is timed to end an hour into that month", async () => {
    const w = await withOption();
    const { noticeSec } = (await w.leases.lease(1)).terms.exit;
    for (const noticeAt of [w.lastMonthAt - noticeSec, w.lastMonthAt]) {
      await w.until(noticeAt);
      expect(await accepted(w.asLessee.terminate(1))).to.equal(false);
    }
  });
});
