import { expect } from "chai";
import { createWorld, DAY, ENFORCEMENT, LTV, SENIOR_CLASS, trapOn } from "../../contracts/facilityWorld.ts";

// Lenders must be able to reach collateral that melts away. A debtor that paid the interest and nothing else was once
// in no default until the last date of the term, however much scheduled principal it had missed. Early amortisation
// only orders cash that does not come.

describe("Finding: two years without principal or collateral value gave the seniors no remedy", () => {
  it("lets the facility be enforced", async () => {
    const covenants = { trapDscrBps: 13_500, amortiseDscrBps: 12_500, dscrPeriodCount: 3, maxLtvBps: 12_000 };
    const w = await createWorld({ termMonthCount: 60, reserveTargetAssets: 0n, change: trapOn(covenants) });
    const { facility, unit } = w;
    await w.perform();
    await w.appraise(0n);
    await facility.declareLtv();
    /** Every way to show a breach or a default, of the first class or of the loan-to-value. */
    const declareAll = async () => {
      for (const fragment of facility.interface.fragments) {
        if (fragment.type !== "function" || !fragment.format().startsWith("declare")) continue;
        const args = fragment.inputs.map(({ name }) => (name === "trigger" ? LTV : 0));
        await facility
          .getFunction(fragment.format())(...args)
          .catch(() => undefined);
      }
    };
    for (let date = 0; date < 24; date++) await w.pay(7_800n * unit);
    await w.networkHelpers.time.increase(20 * DAY);
    await w.appraise(0n);
    for (let round = 0; round < 2; round++) await declareAll();

    const { outstandingAssets, scheduledAssets } = await facility.classAt(SENIOR_CLASS);
    expect(await facility.state(), `${outstandingAssets - scheduledAssets} behind the schedule`).to.equal(ENFORCEMENT);
  });
});
