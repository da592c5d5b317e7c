import { expect } from "chai";

import { claim } from "../../../server/exit/classes.ts";
import { move } from "../../../server/exit/move.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { LOAN, twoDealsWorld, type TwoDealsWorld } from "./twoDealsWorld.ts";

// The price of a loan is only its debt. A purchase that drew no more would buy the hardware for that debt, and return
// the rest to its subscribers.

const PURCHASE = { ...dealTemplate("2027-06-08"), termMonths: 32, minDscr: "1.2x" };

describe("Findings: exit move, from a loan", function () {
  this.timeout(600_000);
  let w: TwoDealsWorld;
  let loan: Awaited<ReturnType<TwoDealsWorld["raise"]>>;
  let back: () => Promise<void>;

  before(async () => {
    w = await twoDealsWorld();
    loan = await w.raise(LOAN);
    await loan.draw();
    await w.months(0, 4);
    back = await w.keep();
  });
  afterEach(() => back());

  async function moveTo(file: object) {
    const [next, said] = [await w.raise(file), [] as string[]];
    const debt = w.whole(await loan.facility.owedAssets(0));
    await move(await w.exitOf(w.operator, said), loan.address, next.address);
    expect(await w.registry.lienHolder(1), said.join("\n")).to.equal(next.address);
    return { ...next, debt, drawn: w.whole(await next.facility.totalDrawnAssets()), said: said.join("\n") };
  }

  it("sells for the price that a purchase has raised, and the seller can claim what the debt leaves", async () => {
    const { address, drawn, debt, said } = await moveTo(PURCHASE);
    expect(drawn).to.equal(10_000_000);
    expect(said).to.contain("The sale price is 10,000,000.00").and.not.contain("This fixes the price");
    const hadAssets = await w.asset.balanceOf(w.operator);
    await claim(await w.exitOf(w.operator), { facility: address });
    expect(w.whole((await w.asset.balanceOf(w.operator)) - hadAssets)).to.be.closeTo(10_000_000 - debt, 5);
  });

  it("sells for an agreed price below the lot's first cost, names no other, and leaves the reserve", async () => {
    const { drawn, facility, said } = await moveTo({ ...PURCHASE, lots: [{ ...LOAN.lots[0]!, cost: "8,700,000" }] });
    expect([drawn, w.whole(await facility.reserveAssets())]).to.deep.equal([8_700_000, 308_750]);
    expect(said).to.contain("for at most 8,700,000.00").and.not.contain("10,000,000");
  });

  it("sells for less than a purchase has raised only if that is accepted", async () => {
    const [next, said] = [await w.raise({ ...PURCHASE, advance: "95%" }), [] as string[]];
    const exit = await w.exitOf(w.operator, said);
    await move(exit, loan.address, next.address);
    expect([await next.facility.state(), said.some((line) => line.endsWith("--accept-low-price"))]).to.deep.equal([
      0n,
      true,
    ]);
    await move({ ...exit, accepting: { acceptLowPrice: true } }, loan.address, next.address);
    expect(await w.registry.lienHolder(1), said.join("\n")).to.equal(next.address);
    expect(w.whole(await next.facility.totalDrawnAssets())).to.equal(9_500_000);
  });

  it("leaves the raise open if the purchase may pay less than the debt", async () => {
    const [next, said] = [await w.raise({ ...PURCHASE, advance: "50%" }), [] as string[]];
    await move(await w.exitOf(w.operator, said), loan.address, next.address);
    expect(await next.facility.state()).to.equal(0n);
    expect(said.join("\n")).to.match(/The price of .* is 5,87.* may pay only 5,000,000\.00/);
  });

  it("borrows only the debt from another loan, and says that the rest goes back", async () => {
    const { drawn, debt, said } = await moveTo({ ...PURCHASE, ownership: "loan" });
    expect(drawn).to.be.closeTo(debt, 1_000);
    expect(said).to.contain("go back to the investors").and.not.contain("sale price");
  });
});
