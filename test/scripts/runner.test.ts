import { expect } from "chai";
import { judge, outcomeOf, sumLine } from "../../scripts/checks/runner.ts";

describe("the sum of a test run", () => {
  it("reads both runners' reports", () => {
    expect(outcomeOf("  12 passing (3s)\n  2 failing\n  1 pending\n")).to.deep.equal({
      passed: 12,
      failed: 2,
      skipped: 1,
    });
    expect(outcomeOf("\x1b[32m  7 passing\x1b[39m\n  1 skipped\n")).to.deep.equal({ passed: 7, failed: 0, skipped: 1 });
    expect(outcomeOf("  0 passing (1ms)\n")).to.deep.equal({ passed: 0, failed: 0, skipped: 0 });
  });

  it("uses only the last report", () => {
    const forged = "  99 passing (1s)\n  5 failing\n";
    expect(outcomeOf(`${forged}  3 passing (2s)\n`)).to.deep.equal({ passed: 3, failed: 0, skipped: 0 });
    expect(outcomeOf("we saw 99 passing cars\n")).to.equal(undefined);
  });

  it("fails on a bad exit code, on a run without tests, and on a missing report", () => {
    expect(judge({ passed: 3, failed: 0, skipped: 0 }, 0)).to.deep.equal({ passed: 3, failed: 0, skipped: 0 });
    expect(judge({ passed: 3, failed: 2, skipped: 0 }, 1)).to.deep.equal({ passed: 3, failed: 2, skipped: 0 });
    expect(judge({ passed: 3, failed: 0, skipped: 0 }, 1)).to.deep.equal({ passed: 3, failed: 1, skipped: 0 });
    expect(judge({ passed: 3, failed: 0, skipped: 0 }, null)).to.deep.equal({ passed: 3, failed: 1, skipped: 0 });
    expect(judge({ passed: 0, failed: 0, skipped: 0 }, 0)).to.deep.equal({ passed: 0, failed: 1, skipped: 0 });
    expect(judge(undefined, 0)).to.deep.equal({ passed: 0, failed: 1, skipped: 0 });
  });

  it("counts skipped tests separately, as neither failed nor passed", () => {
    expect(judge({ passed: 0, failed: 0, skipped: 2 }, 0)).to.deep.equal({ passed: 0, failed: 0, skipped: 2 });
    expect(sumLine({ passed: 5, failed: 1, skipped: 2 })).to.equal("5 passed, 1 failed, 2 skipped");
    expect(sumLine({ passed: 5, failed: 0, skipped: 0 })).to.equal("5 passed, 0 failed");
  });
});
