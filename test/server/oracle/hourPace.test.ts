import { expect } from "chai";

import { sendDelayMs, spreadSecOf, workMsOf } from "../../../server/base/hourPace.ts";

describe("the pace of an hour", () => {
  it("spreads a large fleet evenly over half of the grace, and lets a small one send at once", () => {
    const counts = Array<number>(60).fill(0);
    for (let id = 1n; id <= 30_000n; id++) counts[Math.floor(sendDelayMs(id, spreadSecOf(30_000, 120)) / 1000)]!++;
    for (const count of counts) expect(count).to.be.within(490, 510);
    expect(spreadSecOf(199, 120)).to.equal(0);
  });

  it("lets no oracle hold an agent for more than a quarter of an hour", () => {
    expect(sendDelayMs(8n, Infinity)).to.be.within(0, 900_000);
  });

  it("gives a round more time for more devices, up to a quarter of an hour", () => {
    expect([3, 250_000, 1e9].map(workMsOf)).to.deep.equal([0, 50_000, 900_000]);
  });
});
