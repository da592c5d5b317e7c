import { expect } from "chai";

import { usageOf } from "../../scripts/rehearse/counting.ts";
import { freePlan } from "../../scripts/rehearse/provider.ts";

describe("the rehearsal", () => {
  const calls = (count: number, method: string) =>
    Array.from({ length: count }, (_, id) => ({ id, method, params: [] }));

  it("makes a day of 24 spans with a report, and quiet ones for the rest", () => {
    const { requests, credits } = usageOf(calls(7, "eth_getLogs"), calls(2, "eth_call"), 10);
    expect([requests, credits]).to.deep.equal([24 * 7 + 120 * 2, 24 * 7 * 255 + 120 * 2 * 80]);
  });

  it("has a free account refuse requests when its credits are used up", () => {
    const plan = freePlan();
    expect(plan.isTooMany(calls(1_000, "eth_getLogs"))).to.equal(false);
    expect(plan.isTooMany(calls(1, "eth_chainId"))).to.equal(true);
  });
});
