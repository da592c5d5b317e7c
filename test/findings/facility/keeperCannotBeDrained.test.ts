import { expect } from "chai";
import { id } from "ethers";

import { INDEXES, eachFrom, keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// Anybody can register a lot and let it. The keeper once read all such leases in every turn, and invoiced them before
// the facilities' payment dates.

describe("Finding: strangers' leases spent the keeper's gas", function () {
  this.timeout(600_000);
  let w: KeeperWorld;
  before(async () => void (w = await keeperWorld()));
  eachFrom(
    () => w,
    () => Promise.resolve(),
  );
  const letPaper = async (count: number, change = {}) => {
    for (let i = 0; i < count; i++)
      await w.letLot(w.stranger, w.stranger, <T extends object>(terms: T) => ({ ...terms, ...change }));
  };
  const invoiced = ({ did }: { did: string[] }) =>
    did.flatMap((line) => /^settle lease (\d+)/.exec(line)?.slice(1).map(Number) ?? []);

  it("invoices no worthless lease of an unattested lot, and reads no more for further ones", async () => {
    await letPaper(100, { baseRentAssets: "1" });
    await w.perform();
    await w.reach(45);
    const turn = await w.keeper({ isWarden: false });
    expect(invoiced(await turn())).to.deep.equal([1]);
    const { readCount } = await turn();
    const startAt = String(w.startAt + 45 * 86_400);
    await letPaper(15, { startAt, baseRentAssets: "1" });
    expect((await turn()).readCount).to.be.below(readCount + 10);
    await letPaper(1, { startAt });
    await w.reach(80);
    expect([...invoiced(await turn()), ...invoiced(await turn())]).to.deep.equal([1, 117]);
  });

  it("serves the facility, then attested lots, then a few others each day in turn", async () => {
    await letPaper(4);
    await w.registry.attest(5, 2, 2n ** 40n, id("report"));
    await w.perform();
    await w.reach(75);
    const turn = await w.keeper({ dayErrandCount: 50 });
    const first = await turn();
    expect(invoiced(first)).to.deep.equal([1, 1, 5, 5, 2]);
    expect(first.did.lastIndexOf("distribute")).to.be.within(0, first.did.indexOf("settle lease 5, period 0"));
    expect(first.causes.map(({ kind }) => kind)).to.include("ErrandsUsedUp");
    const later = [invoiced(await turn())];
    for (const day of [76, 77, 78]) later.push(invoiced(await w.reach(day).then(turn)));
    expect(later).to.deep.equal([[], [3], [4], [2]]);
  });

  it("sends a limited number of calls for them in one turn", async () => {
    await letPaper(3);
    await w.perform();
    await w.reach(250);
    const turn = await w.keeper({ dayErrandCount: 5_000, isWarden: false });
    const count = async () => invoiced(await turn()).filter((leaseId) => leaseId > 1).length;
    expect([await count(), await count()]).to.deep.equal([20, 4]);
  });

  it("pays for no invoice that a stranger's index can make fail, even after a restart", async () => {
    await letPaper(1, await w.hourly(INDEXES.vanishing));
    await w.leases.connect(w.stranger).prepay(2, w.unit);
    await w.perform();
    await w.reach(32);
    expect((await (await w.keeper())()).failedLimits).to.deep.equal([]);
    await w.reach(38);
    expect(invoiced(await (await w.keeper())())).to.deep.equal([2]);
  });

  it("moves small sums for a facility only hourly, once it has done so often in a day", async () => {
    await w.perform();
    const turn = await w.keeper({ isWarden: false });
    await w.reach(45).then(turn);
    const did: string[] = [];
    for (let count = 0; count < 15; count++) {
      await w.asset.transfer(w.facility, w.unit);
      await w.leases.connect(w.stranger).prepay(1, w.unit);
      await w.leases.connect(w.stranger).pay(1, 0, 1);
      did.push(...(await turn()).did);
    }
    const countsIn = (lines: string[]) =>
      ["pay", "collect", "sync"].map((verb) => lines.filter((line) => line.startsWith(verb)).length);
    expect(countsIn(did)).to.deep.equal([12, 12, 12]);
    await w.time.increase(3_600);
    expect(countsIn((await turn()).did)).to.deep.equal([1, 1, 1]);
  });

  it("takes the refund of a facility's finished lease for an errand", async () => {
    await w.perform();
    await w.enforcedOn(await w.keeper(), 15, 120);
    await w.park();
    await w.reach(165);
    await w.leases.settle(2, 0);
    const refunds = async (dayErrandCount: number) =>
      (await (await w.keeper({ dayErrandCount }))()).did.filter((line) => line.startsWith("refund")).length;
    expect([await refunds(0), await refunds(1)]).to.deep.equal([0, 1]);
  });

  it("never limits a lease that a raising facility lists", async () => {
    await letPaper(1);
    await w.create();
    await w.reach(45);
    expect(invoiced(await (await w.keeper({ dayErrandCount: 0 }))())).to.deep.equal([1]);
  });

  it("never limits a lease that pays a facility nothing, or one that owes it after the lot's sale", async () => {
    await w.perform();
    const turn = await w.keeper({ dayErrandCount: 0 });
    for (const day of [45, 90, 120]) await w.reach(day).then(turn);
    await w.park(undefined, 0n);
    expect(invoiced(await w.reach(165).then(turn))).to.deep.equal([2]);
    await w.reach(240).then(turn);
    await w.sell(() => Promise.resolve());
    const { assets } = await w.leases.receivable(1, 0);
    await w.leases.connect(w.lessee).pay(1, 0, 2n * assets); // the rest goes to the escrow
    expect((await (await w.keeper({ dayErrandCount: 0 }))()).did).to.include("pay lease 1, period 1, from its escrow");
  });
});
