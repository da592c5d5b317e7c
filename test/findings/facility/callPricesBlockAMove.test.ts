import { expect } from "chai";

import { allowMove, move } from "../../../server/exit/move.ts";
import { readCallPrice } from "../../../server/model/call/priceNow.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { START, twoDealsWorld, type TwoDealsWorld } from "./twoDealsWorld.ts";

// A successor draws at most its lots' cost. A move that found that out last would already have started its interest.

const TABLED = { ...dealTemplate(START), callableMonth: 1, callPricesBps: [13_000, 12_000, 11_000, 9_990, 1_000] };
const NEXT = { ...dealTemplate("2027-06-08"), termMonths: 32, minDscr: "1.2x" };

describe("Findings: exit move, from a facility with a table of call prices", function () {
  this.timeout(600_000);
  let w: TwoDealsWorld;
  let old: Awaited<ReturnType<TwoDealsWorld["raise"]>>;
  let next: typeof old;

  before(async () => {
    w = await twoDealsWorld();
    old = await w.raise(TABLED);
    await old.draw();
    await w.months(0, 1);
    next = await w.raise(NEXT);
  });

  it("sends nothing while the table is above cost, and names the days and the way by payoff", async () => {
    const [said, block] = [[] as string[], await w.ethers.provider.getBlockNumber()];
    await move(await w.exitOf(w.operator, said), old.address, next.address);
    expect(await w.ethers.provider.getBlockNumber()).to.equal(block);
    const until = new Date(Number(await old.facility.paymentAt(2)) * 1000).toISOString().slice(0, 10);
    expect(said[0]).to.match(new RegExp(`from 2027-03-0\\d until ${until}, .*10,000,000.*workout pay-off`));
  });

  it("tells an operator that agrees to the move", async () => {
    const said: string[] = [];
    await allowMove(await w.exitOf(w.operator, said), old.address, next.address);
    expect(said.at(-1)).to.contain("No refinancing is possible");
  });

  it("moves once the table has fallen, at the price that a preview names, which is the whole cost", async () => {
    await w.months(1, 5);
    const [exit, nowAt] = [await w.exitOf(w.operator), BigInt(await w.time.latest())];
    const { binding, tableAssets, priceAssets } = await readCallPrice(exit.contracts, old.address, [1n], nowAt);
    expect([binding === "Table", w.whole(tableAssets!)]).to.deep.equal([false, 1_000_000]);
    expect(w.whole(priceAssets)).to.be.closeTo(w.whole(await old.facility.redemptionAssets()), 100);
    const later = await w.raise({ ...NEXT, start: "2027-07-08" });
    const said: string[] = [];
    await move(await w.exitOf(w.operator, said), old.address, later.address);
    expect(await w.registry.lienHolder(1), said.join("\n")).to.equal(later.address);
  });
});
