import { expect } from "chai";
import { DAY } from "../../contracts/facilityWorld.ts";
import { withWorld, type CommandWorld } from "./commandWorld.ts";
import { LOAN } from "./twoDealsWorld.ts";

// A facility without lots owes all principal at once. So the price of a lost last lot repays the senior tranches on the
// next date, without a call premium, and the rest of it goes to the equity.

describe("Finding: the casualty of a deal's only lot was said to prepay nothing", function () {
  this.timeout(600_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  it("does what the command's preview says", async () => {
    const { address, facility, perform } = await w.raise(LOAN, [1n]);
    await w.done(w.admin, `staff give-roles --facility ${address}`);
    await perform();
    await w.months([1n], 0, 2);
    await w.pass(7);
    await facility.declareCoverage(1, (Math.floor((await w.time.latest()) / DAY) - 2) * DAY);
    const { text } = await w.done(w.admin, "workout release-lost --lot 1");
    expect(text.replaceAll(/\s+/g, " ")).to.contain("the next payment date repays the senior tranches from it at par");
    await w.pass(8);
    await w.done(w.admin, "workout release-lost --lot 1");
    expect(await facility.outstandingAssets(0)).to.be.above(0n);
    await w.months([1n], 2, 3);
    expect(await facility.outstandingAssets(0)).to.equal(0n);
  });
});
