import { expect } from "chai";
import { blended } from "../../web/pages/portfolio/prospects.ts";

describe("the yield and the loss of several holdings", () => {
  const senior = { assets: 1000n, yieldBps: 1000, lossBps: 3000 };

  it("weigh each by its value, and count cash as neither earning nor losing", () => {
    // 30% of 1,000 and 10% of 600 are 360, which is 18% of 2,000.
    const parts = [senior, { assets: 600n, yieldBps: 500, lossBps: 1000 }];
    expect(blended(parts, 2000n)).to.deep.equal({ yieldBps: 650, lossBps: 1800 });
  });

  it("are not known if a holding of any value lacks them or its value, or if there is nothing", () => {
    expect(blended([senior, { ...senior, lossBps: null }], 2000n)).to.deep.equal({ yieldBps: 1000, lossBps: null });
    expect(blended([senior, { assets: 0n, yieldBps: null, lossBps: null }], 1000n).lossBps).to.equal(3000);
    expect(blended([senior, { ...senior, assets: null }], 2000n)).to.deep.equal({ yieldBps: null, lossBps: null });
    expect(blended([], 0n)).to.deep.equal({ yieldBps: null, lossBps: null });
  });
});
