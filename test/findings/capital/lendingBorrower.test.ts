import { expect } from "chai";
import { id } from "ethers";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { template } from "./capitalWorld.ts";
import { lending, outcomeOf, type World } from "./lendingWorld.ts";
import { marketOf, type Market } from "./marketWorld.ts";

// Small troubles of a deal do not hinder an honest borrower. Alice owes 200,000 on a claim of 1,000,000.

describe("Findings: a borrower", function () {
  this.timeout(3_600_000);
  let w: World;
  let m: Market;
  let back: () => Promise<void>;

  before(async () => {
    w = await lending(template(), 2);
    m = await marketOf(w);
    expect([await m.ask(200_000), await m.showAlive(), await m.settle()]).to.deep.equal(["ok", "ok", "ok"]);
    back = await w.mark();
  });
  afterEach(() => back());

  /** Alice can borrow more, or repay and take all. */
  async function expectFree(): Promise<void> {
    expect(await m.ask(100)).to.equal("ok");
    expect(await m.takeAll()).to.include({ shares: m.shares, lostIncome: 0 });
  }

  it("is free in an outage of the oracles of a day", async () => {
    await w.time.increase(DAY);
    await expectFree();
  });

  it("can leave, but not borrow, while late rent traps the cash", async () => {
    const { leaseId } = w.listings[0]!;
    w.facts.isPaying = false;
    await w.until(Number((await w.leases.periodAt(leaseId, 2)).untilAt) + DAY + 2 * HOUR);
    await w.until(Number((await w.leases.receivable(leaseId, 2)).dueAt) + HOUR);
    expect([await w.state(), await m.ask(100)]).to.deep.equal(["CashTrap", "ClassPrice_NoLoans"]);
    expect(await m.takeAll()).to.include({ shares: m.shares, lostIncome: 0 });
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

  it("blocks an unwinding by one unit that it posts for the markets themselves, until they are delisted", async () => {
    await m.takeAll();
    await m.own.supplyCollateral(m.params, 1, w.markets, "0x");
    await w.admit(w.sponsor.address);
    await w.token.connect(w.alice).transfer(w.sponsor, await w.token.balanceOf(w.alice));
    await w.tokens[1]!.connect(w.dave).transfer(w.sponsor, await w.tokens[1]!.balanceOf(w.dave));
    expect(await outcomeOf(w.facility.unwind(), [w.facility])).to.contain("OtherHolders");
    await w.gate.listHolder(w.markets, false);
    await w.token.forcedTransfer(w.markets, w.sponsor, 1);
    expect(await outcomeOf(w.facility.unwind(), [w.facility])).to.equal("ok");
  });
});
