import { expect } from "chai";
import { covenantNotices } from "../../../server/notify/wording.ts";
import { dscrBpsOf, ltvBpsOf, reserveMonthsOf } from "../../../server/protocol/cover.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import {
  coverLimitText,
  coverText,
  percentDownText,
  percentExactText,
  percentUpText,
} from "../../../server/wording/ratios.ts";

describe("a broken limit never reads as met:", () => {
  const numberIn = (text: string) => Number.parseFloat(text);

  it("a cover that lacks one base unit reads below its limit", () => {
    for (const limitBps of [10_000, 11_250, 12_000, 12_049, 13_500]) {
      const bps = dscrBpsOf(BigInt(limitBps) * 1_000_000n - 1n, 10_000_000_000n)!;
      expect(numberIn(coverText(bps))).to.be.below(numberIn(coverLimitText(limitBps)));
    }
    expect([coverText(11_960), coverText(11_960, "ja")]).to.deep.equal(["1.19×", "1.19倍"]);
    expect([coverLimitText(12_000), coverLimitText(11_250)]).to.deep.equal(["1.20×", "1.125×"]);
  });

  it("a debt that is one base unit too large reads above its limit, and one at the limit does not", () => {
    for (const limitBps of [6_250, 7_005, 7_250, 12_000])
      for (const digitCount of [0, 1, 2]) {
        const bps = ltvBpsOf(BigInt(limitBps) * 1_000_000n + 1n, 10_000_000_000n)!;
        expect(numberIn(percentUpText(bps, digitCount))).to.be.above(numberIn(percentExactText(limitBps)));
      }
    expect(percentUpText(ltvBpsOf(120n, 100n)!, 1)).to.equal("120.0%");
  });

  it("an uptime of 99.99 % is not 100 %, and a limit keeps its digits", () => {
    expect([0, 1, 2].map((digitCount) => percentDownText(9_999, digitCount))).to.deep.equal(["99%", "99.9%", "99.99%"]);
    expect([0, 9_950, 10_000].map((bps) => percentExactText(bps))).to.deep.equal(["0%", "99.5%", "100%"]);
  });

  it("the notice of a cover of 1.196 says 1.19", () => {
    const covenants = { trapDscrBps: 12_000, amortiseDscrBps: 0, minCoverageBps: 0, maxLtvBps: 0 };
    const facility = { name: "Deal", address: "0x123456", covenants, dscrBps: 11_960, coverageBps: null } as Facility;
    expect(covenantNotices(facility, null, 1_000)[0]!.text).to.contain("is 1.19×; below 1.20×");
  });

  it("a ratio without a divisor is unknown, and a reserve's months are rounded down", () => {
    expect([dscrBpsOf(1n, 0n), ltvBpsOf(1n, 0n), reserveMonthsOf({ reserveAssets: "1" })]).to.deep.equal([
      null,
      null,
      null,
    ]);
    expect(reserveMonthsOf({ reserveAssets: "599", monthlyCarryAssets: "100" })).to.equal(5.9);
  });
});
