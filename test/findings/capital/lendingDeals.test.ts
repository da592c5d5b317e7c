import { expect } from "chai";
import { defaultClassesOf } from "../../../server/deploy/facility.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { loan, shipped, template } from "./capitalWorld.ts";
import { GUARDED, lending, show, stressedBps } from "./lendingWorld.ts";

// Whether one LLTV fits other months, other deals and a thin class. SHOW=1 prints every figure, and DEALS names
// shipped deals, which take minutes. The lessees of `ddtl` reach no default here.

describe("Findings: an LLTV of 50 %", function () {
  this.timeout(3_600_000);
  const names = process.env["DEALS"]?.split(",") ?? [];

  for (const [name, file] of [["template", template()] as const, ...names.map((one) => [one, shipped(one)] as const)])
    it(`and ${name} in several months`, async function () {
      if (defaultClassesOf(parseDeal(name, file).content).length === 0) this.skip();
      const w = await lending(file, 0);
      const found: Record<number, number> = {};
      for (const month of name === "template" ? [1, 6, 10, 12, 18, 24] : [2, 11]) {
        await w.months(month - w.facts.monthCount);
        found[month] = await stressedBps(w);
      }
      show(name, found);
      if (name === "template") expect(Math.min(...Object.values(found))).to.be.within(5_700, 5_750);
    });

  it("does not protect a loan on a thin class, which gets no market", async () => {
    const [senior, lot] = [loan().classes[0]!, loan().lots[0]!];
    const classes = [
      { ...senior, principal: "6,100,000" },
      { ...senior, name: "B", principal: "400,000" },
    ];
    const w = await lending({ ...loan(), classes, lots: [{ ...lot, lease: { ...lot.lease, unrated: true } }] }, 6);
    expect(defaultClassesOf(w.deal)).to.deep.equal([0]);
    const opened = [await w.open({ ...GUARDED, classIndex: 1 })];
    expect(await opened[0]!.borrow()).to.equal("ok");
    await w.lowerIndex([170, 145]);
    await w.liquidateAll(opened);
    const result = await opened[0]!.result();
    show(result, await w.coverBps(0), await w.coverBps(1));
    expect(result.lenders).to.be.above(400_000);
  });
});
