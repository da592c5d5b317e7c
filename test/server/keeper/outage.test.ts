import { expect } from "chai";

import { graceEndAt, outageGrace } from "../../../server/keeper/outage.ts";

const [HOUR, DAY] = [3600, 86_400];

/** A chain of stretches, each with a number of blocks and the seconds before each of them. */
function chainOf(...stretches: (readonly [count: number, everySec: number])[]) {
  const headNumber = stretches.reduce((sum, [count]) => sum + count, 0);
  const chain = {
    requestCount: 0,
    getBlock(tag: number | "latest") {
      chain.requestCount++;
      const number = tag === "latest" ? headNumber : tag;
      let [leftCount, timestamp] = [number, 0];
      for (const [count, everySec] of stretches) {
        timestamp += Math.min(count, leftCount) * everySec;
        leftCount -= Math.min(count, leftCount);
      }
      return Promise.resolve({ number, timestamp });
    },
  };
  return chain;
}

describe("the keeper's day of grace after an outage", () => {
  const MONTH = [15 * DAY, 2] as const;

  it("runs from the first block after a gap of three hours", async () => {
    const endAt = BigInt(31 * DAY + 3 * HOUR);
    expect(await graceEndAt(chainOf(MONTH, [1, 3 * HOUR]))).to.equal(endAt);
    expect(await graceEndAt(chainOf(MONTH, [1, 3 * HOUR], [DAY - 1, 1]))).to.equal(endAt);
    expect(await graceEndAt(chainOf(MONTH, [1, 3 * HOUR], [DAY, 1]))).to.equal(undefined);
    expect(await graceEndAt(chainOf(MONTH, [1, 3 * HOUR - 1]))).to.equal(undefined);
  });

  it("goes on, but does not begin again, if the chain stops a second time", async () => {
    expect(await graceEndAt(chainOf(MONTH, [1, DAY], [9, 2], [1, 4 * HOUR]))).to.equal(BigInt(32 * DAY));
  });

  it("holds nothing back on a chain that is often quiet, young or local", async () => {
    expect(await graceEndAt(chainOf([500, 4 * HOUR]))).to.equal(undefined);
    expect(await graceEndAt(chainOf([500, 1], [1, 40 * DAY]))).to.equal(undefined);
    const action = { verb: "default", subject: "lease 1" } as const;
    expect(await outageGrace(chainOf(MONTH, [1, DAY]), 31_337)(action)).to.equal(undefined);
    expect(await outageGrace(chainOf(MONTH, [1, DAY]), 42_161)(action)).to.equal(BigInt(32 * DAY));
  });

  it("takes few requests, and none for a call that punishes nobody or that a sponsor gains by", async () => {
    const chain = chainOf(MONTH, [1, DAY], [1_000, 2]);
    const heldUntilAt = outageGrace(chain, 42_161);
    for (const verb of ["settle", "distribute", "declareFailed", "startFunding", "takeBack"] as const)
      expect(await heldUntilAt({ verb, subject: "" })).to.equal(undefined);
    expect(chain.requestCount).to.equal(0);
    for (const verb of ["default", "declareAmortisation", "startAuction"] as const)
      expect(await heldUntilAt({ verb, subject: "" })).to.equal(BigInt(32 * DAY));
    expect(chain.requestCount).to.be.below(100);
  });
});
