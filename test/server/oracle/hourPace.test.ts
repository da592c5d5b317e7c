import { expect } from "chai";

import { loadConfig } from "../../../server/base/config.ts";
import { chooseGraceSec, sendDelayMs, spreadSecOf, workMsOf } from "../../../server/base/hourPace.ts";

describe("the pace of an hour", () => {
  it("spreads a large fleet evenly over half of the grace, and lets a small one send at once", () => {
    const counts = Array<number>(60).fill(0);
    for (let id = 1n; id <= 30_000n; id++) counts[Math.floor(sendDelayMs(id, spreadSecOf(30_000, 120)) / 1000)]!++;
    for (const count of counts) expect(count).to.be.within(490, 510);
    expect(spreadSecOf(199, 120)).to.equal(0);
  });

  it("waits ten minutes for readings on a public chain, and two on a local one, unless a setting says otherwise", () => {
    const listGraces = (env: Record<string, string>) =>
      [1, 11_155_111, 31_337, 1_337].map((chainId) => chooseGraceSec(loadConfig(env), chainId));
    expect(listGraces({})).to.deep.equal([600, 600, 120, 120]);
    expect(listGraces({ RACKBOND_GRACE_SEC: "0" })).to.deep.equal([0, 0, 0, 0]);
  });

  it("lets no oracle hold an agent for more than a quarter of an hour", () => {
    expect(sendDelayMs(8n, Infinity)).to.be.within(0, 900_000);
  });

  it("gives a round more time for more devices, up to a quarter of an hour", () => {
    expect([3, 250_000, 1e9].map(workMsOf)).to.deep.equal([0, 50_000, 900_000]);
  });
});
