import { expect } from "chai";

import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { ENFORCEMENT, eachFrom, keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// The guarded template with the real keeper. The chain makes no blocks for the last three days of a cure period. A
// default in the keeper's first turn, before the rent arrives, left the equity 2,182,286 instead of 8,265,987.

const HOUR = 3600;

describe("Finding: the keeper's first turn after an outage punishes those who could not pay", function () {
  this.timeout(300_000);
  let w: KeeperWorld;
  let curedUntilAt: number;
  before(async () => (w = await keeperWorld()));
  eachFrom(
    () => w,
    async () => {
      await w.perform();
      await w.reach(31);
      await (
        await w.keeper()
      )();
      const { dueAt } = await w.leases.receivable(1, 0);
      curedUntilAt = Number(dueAt + (await w.leases.lease(1)).terms.payment.cureSec);
    },
  );

  /** Mines a block every hour up to a time, as the oracles' reports do. */
  const runUntil = async (untilAt: number) => {
    for (let at = (await w.time.latest()) + HOUR; at <= untilAt; at += HOUR) await w.time.increaseTo(at);
  };
  const outageOver = async (deadlineAt: number) => {
    await w.time.increaseTo(deadlineAt - 4 * DAY);
    await runUntil(deadlineAt - 2.5 * DAY);
    await w.time.increaseTo(deadlineAt + DAY / 2);
  };
  /** Each turn is that of a keeper which has just started. */
  const turn = async () => await (await w.keeper())();
  const isInDefault = async () => (await w.leases.lease(1)).status.isInDefault;

  it("leaves the lessee a day, and says so", async () => {
    await outageOver(curedUntilAt);
    const untilAt = BigInt(curedUntilAt + 1.5 * DAY);
    expect((await turn()).causes).to.deep.include({ kind: "AfterOutage", untilAt });
    await runUntil(curedUntilAt + 1.4 * DAY);
    await turn();
    const { assets, lateFeeAssets } = await w.leases.receivable(1, 0);
    await w.leases.connect(w.lessee).pay(1, 0, assets + 2n * lateFeeAssets);
    await runUntil(curedUntilAt + 2 * DAY);
    await turn();
    expect(await isInDefault()).to.equal(false);
  });

  it("declares the default when that day is over, even if the chain stays quiet", async () => {
    await outageOver(curedUntilAt);
    await turn();
    expect(await isInDefault()).to.equal(false);
    await w.time.increase(DAY);
    await turn();
    expect(await isInDefault()).to.equal(true);
  });

  it("does not wait on a chain that makes blocks only on demand", async () => {
    await w.time.increaseTo(curedUntilAt + DAY / 2);
    await turn();
    expect(await isInDefault()).to.equal(true);
  });

  it("leaves a facility a day before its enforcement too", async () => {
    const payDates = await w.keeper({ isWarden: false });
    for (let day = 60; !(await accepted(w.facility.declareInterestDefault.staticCall(0))); day += 30) {
      await w.reach(day);
      await payDates();
    }
    await outageOver((await w.time.latest()) + 5 * DAY);
    await w.facility.declareInterestDefault.staticCall(0);
    await turn();
    expect(await w.facility.state()).not.to.equal(ENFORCEMENT);
    await w.time.increase(DAY);
    await turn();
    expect(await w.facility.state()).to.equal(ENFORCEMENT);
  });
});
