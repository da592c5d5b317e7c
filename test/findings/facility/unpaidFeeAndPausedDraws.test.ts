import { expect } from "chai";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { START, twoDealsWorld, type TwoDealsWorld } from "./twoDealsWorld.ts";

// These small losses are accepted. No deal file gives the first waterfall, and a keeper that waited for the end of a
// pause could let a sponsor keep a month's rent.

describe("Findings: small losses that stay", function () {
  this.timeout(600_000);
  let w: TwoDealsWorld;
  let back: () => Promise<void>;
  before(async () => {
    w = await twoDealsWorld();
    back = await w.keep();
  });
  afterEach(() => back());

  it("a waterfall without FeeExcess leaves a fee above its cap unpaid", async () => {
    const { facility, draw } = await w.raise(dealTemplate(START), (terms) => ({
      ...terms,
      fees: terms.fees.map((fee) => ({ ...fee, capAssets: 50_000n * w.unit })),
      performingSteps: terms.performingSteps.filter(({ kind }) => kind !== "FeeExcess"),
    }));
    await draw();
    await w.months(0, 1);
    expect(w.whole((await facility.fees())[0]!.dueAssets)).to.be.closeTo(47_910, 1);
  });

  it("interest starts while draws are paused, but a pause that outlasts the funding refunds all", async () => {
    const { facility, fundedAt } = await w.raise(dealTemplate(START));
    await w.factory.pause();
    await w.turnAt(fundedAt + DAY);
    await w.time.increase(10 * DAY);
    expect(await facility.accruedAssets(0)).to.be.above(0n);
    expect(await w.pass(22)).to.include("declareFailed");
    const refunds = [w.alice, w.bob].map((one) => facility.connect(one).refund.staticCall(one));
    expect((await Promise.all(refunds)).map(w.whole)).to.deep.equal([6_500_000, 3_808_750]);
  });
});
