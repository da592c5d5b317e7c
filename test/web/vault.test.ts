import { expect } from "chai";

import { placePrices } from "../../web/pages/vault/priceLines.ts";
import { cutToTwoDigits, findRoundAmount, isSoon, listMarks } from "../../web/pages/vault/waits.ts";

/** Prices of one day after the other, in ten-thousandths. */
const place = (...prices: (number | null)[]) =>
  placePrices(
    prices.map((price, day) => ({
      at: String(day * 86_400),
      exitWad: price === null ? null : `${price}${"0".repeat(14)}`,
    })),
  );
const listLevels = (...prices: number[]) => place(...prices)!.levels.map(({ price }) => Math.round(price * 10_000));

describe("the vault's page", () => {
  it("draws no chart before two prices are known", () => {
    expect([place(), place(10_000), place(null, 10_000, null)]).to.deep.equal([undefined, undefined, undefined]);
  });

  it("gives the chart an axis of at least 3 %, which holds every price", () => {
    expect(listLevels(10_009, 10_010)).to.deep.equal([10_000, 10_100, 10_200, 10_300]);
    expect(listLevels(10_400, 6_100)).to.deep.equal([6_000, 8_000, 10_000, 12_000]);
    expect(listLevels(0, 0)).to.deep.equal([0, 1]);
  });

  it("leaves a gap for a day without a price, and marks each fall", () => {
    const { runs, falls, labelled } = place(10_000, 10_010, null, 10_005, 9_000)!;
    expect(runs.map((run) => run.map(({ x }) => x))).to.deep.equal([
      [0, 25],
      [75, 100],
    ]);
    expect(falls.map(([from, to]) => [from.x, to.x])).to.deep.equal([[75, 100]]);
    expect(labelled.map(({ x }) => x)).to.deep.equal([0, 25, 75, 100]);
    expect(place(10_000, 10_001)!.labelled).to.have.length(2);
  });

  it("rounds its examples, and never rounds up what can be paid", () => {
    expect([22_024n, 110_121n, 480n, 9_000n].map(findRoundAmount)).to.deep.equal([25_000n, 100_000n, 500n, 10_000n]);
    expect([5_599n, 7n].map(cutToTwoDigits)).to.deep.equal([5_500n, 7n]);
  });

  it("takes the next round amount from 1.6, 3.6 and 7.1 on", () => {
    expect([159n, 160n, 359n, 360n, 709n, 710n].map(findRoundAmount).join()).to.equal("100,250,250,500,500,1000");
  });

  it("says soon only of cash that is paid within two hours", () => {
    const judge = (at: bigint, inflowCount: number) => isSoon({ at, inflowCount } as never, { asOfAt: "100" });
    expect([judge(7_300n, 0), judge(7_301n, 0), judge(101n, 1)]).to.deep.equal([true, false, false]);
  });

  it("has a mark for each payment, and at most sixty", () => {
    expect(listMarks(1, 3)).to.deep.equal([true, false, false]);
    const counts = [0, 1, 150, 300].map((count) => listMarks(count, 300).filter(Boolean).length);
    expect(counts).to.deep.equal([0, 1, 30, 60]);
  });
});
