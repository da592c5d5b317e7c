import { expect } from "chai";

import { keeperHealth } from "../../../server/keeper/health.ts";

describe("a keeper's health", () => {
  it("names what keeps it from its work, until that is over", async () => {
    const now = { elapsedMs: 0, gasHourCount: 5 };
    const options = { everyMs: 30_000, elapsedMs: () => now.elapsedMs, gasHourCount: () => now.gasHourCount };
    const health = keeperHealth({ ...options, isLocal: false });
    const afterTurn = async (blockAgeSec = 0, own = health) => {
      const blockAt = BigInt(Math.floor(Date.now() / 1000) - blockAgeSec);
      await own.during(() => Promise.resolve({ blockAt, actionCount: 2, alertCount: 1 }));
      return own.obstacle();
    };
    expect(health.obstacle()).to.equal("starting");
    expect(await afterTurn()).to.equal(null);
    expect(await health.during(() => Promise.reject(new Error("away"))).catch(String)).to.contain("away");
    expect(health.obstacle()).to.equal("failing");
    expect(await afterTurn(3_600)).to.equal("nodeBehind");
    expect(await afterTurn(3_600, keeperHealth({ ...options, isLocal: true }))).to.equal(null);
    health.countFailure();
    expect(await afterTurn()).to.equal(null);
    now.gasHourCount = 0;
    expect(health.obstacle()).to.equal("gas");
    now.elapsedMs += 3_600_000;
    expect(health.obstacle()).to.equal("stuck");
    expect(health.figures()).to.include({ actionCount: 6, failureCount: 2, alertCount: 1 });
  });

  it("is not stuck during a long turn, as long as its transactions are mined", async () => {
    let elapsedMs = 0;
    const health = keeperHealth({ everyMs: 0, isLocal: true, elapsedMs: () => elapsedMs, gasHourCount: () => 5 });
    await health.during(() => Promise.resolve({ blockAt: 0n, actionCount: 0, alertCount: 0 }));
    elapsedMs += 1_800_000;
    health.noteProgress();
    elapsedMs += 1_800_000;
    expect(health.obstacle()).to.equal(null);
    elapsedMs += 1;
    expect(health.obstacle()).to.equal("stuck");
  });
});
