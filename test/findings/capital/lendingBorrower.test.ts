import { expect } from "chai";
import { id, MaxUint256 } from "ethers";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { template } from "./capitalWorld.ts";
import { GUARDED, lending, show, type Opened, type World } from "./lendingWorld.ts";

// What an LLTV of 50 % means for an honest borrower. Alice owes 490,000 on a claim of 1,000,000.

describe("Findings: a borrower at an LLTV of 50 %", function () {
  this.timeout(3_600_000);
  let w: World;
  let market: Opened;
  let back: () => Promise<void>;

  before(async () => {
    w = await lending(template(), 2);
    market = await w.open(GUARDED);
    expect(await market.borrow(490_000n)).to.equal("ok");
    back = await w.mark();
  });
  afterEach(() => back());

  /** Nobody can flag the loan, and Alice can borrow more, take spare shares, or repay and take all. */
  async function expectFree(): Promise<void> {
    const [markets, { params, shares }] = [w.markets.connect(w.alice), market];
    expect(await w.outcome(w.markets.flag(params, w.alice))).to.equal("Market_Healthy");
    expect(await market.borrow(100n)).to.equal("ok");
    await markets.withdrawCollateral(params, shares / 1_000n, w.alice, w.alice);
    await markets.repay(params, 0, MaxUint256, w.alice, "0x");
    await markets.withdrawCollateral(params, shares - shares / 1_000n, w.alice, w.alice);
  }

  it("is free in an outage of the oracles of a day", async () => {
    await w.time.increase(DAY);
    await expectFree();
  });

  it("is free while rent is an hour late", async () => {
    const { leaseId } = w.listings[0]!;
    w.facts.isPaying = false;
    await w.until(Number((await w.leases.periodAt(leaseId, 2)).untilAt) + DAY + 2 * HOUR);
    await w.until(Number((await w.leases.receivable(leaseId, 2)).dueAt) + HOUR);
    await expectFree();
  });

  it("is free a week after the repair of a board", async () => {
    await w.registry.connect(w.sponsor).swapDevices(4, id("repaired"));
    await w.wait(7 * DAY);
    await expectFree();
  });

  it("is free while the site is off for six hours", async () => {
    w.facts.offAt = await w.time.latest();
    await w.wait(6 * HOUR);
    await expectFree();
  });

  it("is free when the second level of evidence expires under a rated lessee", async () => {
    await w.registry.renew(4, 2, (await w.time.latest()) + DAY, id("report"));
    await w.wait(2 * DAY);
    expect(await w.coverBps(0)).to.equal(10_000n);
    await expectFree();
  });

  it("keeps all shares of the largest loan for a year, while their payments repay it", async () => {
    const largest = await w.open(GUARDED);
    expect(await largest.borrow()).to.equal("ok");
    for (let month = 0; month < 12; month++) {
      await w.months(1);
      await w.liquidateAll([largest]);
    }
    expect(await largest.result()).to.include({ lenders: 0, seizedPercent: 0 });
  });

  for (const [tokens, isSold] of [
    [499_000n, true],
    [450_000n, false],
  ] as const)
    it(`${isSold ? "loses" : "keeps its"} shares on a loan of ${tokens} if a lender takes all idle cash`, async () => {
      const tight = await w.open({ ...GUARDED, isLone: true });
      await tight.borrow(tokens);
      await w.markets.connect(w.erin).withdraw(tight.params, tight.part(1_000_000n - tokens), 0, w.erin, w.erin);
      await w.wait(16 * DAY);
      for (let month = 0; month < 3; month++) {
        await w.liquidateAll([tight]);
        await w.months(1);
      }
      const result = await tight.result();
      show(tokens, result);
      expect([result.lenders, result.seizedPercent > 0]).to.deep.equal([0, isSold]);
    });
});
