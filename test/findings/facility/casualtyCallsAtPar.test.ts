import { expect } from "chai";
import type { ActionContext } from "../../../server/actions/action.ts";
import { releaseLost } from "../../../server/actions/workout/lostLot.ts";
import { EXAMPLE_LOAN, keptWorld } from "./coreWorld.ts";

// A facility without lots owes all principal at once. So the price of a lost last lot repays the senior tranches on the
// next date, without a call premium, and the rest of it goes to the equity.

describe("Finding: the casualty of a deal's only lot was said to prepay nothing", () => {
  it("does what the command's preview says", async () => {
    const w = await keptWorld(EXAMPLE_LOAN);
    await w.punctual(0, 12);
    await w.goDark();
    const context = {
      contracts: w.contracts,
      account: w.operator.address,
      deployment: { addresses: { asset: w.asset.target } },
      asset: { symbol: "USD", decimalCount: 6 },
    } as unknown as ActionContext;
    const { warnings } = await releaseLost.plan(context, { lot: 1n, maxPrice: undefined });
    await w.facility.connect(w.operator).releaseLost(1, 20_000_000n * w.unit);
    await w.punctual(12);
    const isPrepaid = (await w.facility.outstandingAssets(0)) === 0n;
    const isDenied = JSON.stringify(warnings).includes("prepays nothing");
    expect(isPrepaid && isDenied, "the whole debt is prepaid, although the preview denies it").to.equal(false);
  });
});
