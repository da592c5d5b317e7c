import { expect } from "chai";
import fc from "fast-check";

import { hourPrice } from "../../../server/actions/compute/plan.ts";
import { amount, change, figureText, percent } from "../../../server/actions/figures.ts";
import { formatterOf } from "../../../server/actions/operator/amounts.ts";
import { fieldLines, planLines } from "../../../server/cli/printer.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { decimalText, roundedParts, shownDebt } from "../../../server/wording/shownAmounts.ts";

const CENT = 10_000n;

describe("an amount that people read", () => {
  it("is in cents in previews, sentences and results", () => {
    const [assets, unit] = [323_124_999_996n, { symbol: "tUSD", decimalCount: 6 }];
    expect(figureText(amount(assets, unit))).to.equal("323,124.99 tUSD");
    expect(formatterOf(unit).amount(assets)).to.equal("323,124.99 tUSD");
    expect(fieldLines({ interestAssets: "-5096760" }, unit)).to.deep.equal(["interest: -5.09 tUSD"]);
  });

  it("is rounded as in the portal if it is a percentage in a command's preview", () => {
    const figures = [percent(-2935n, 1), percent(-2934n, 1), percent(4049n, 1), percent(-4n, 1), percent(999n)];
    const effects = figures.map((after) => ({ label: { en: "Rate", ja: "率" }, after }));
    expect(planLines({ effects, steps: [] })).to.deep.equal(
      ["-29.4", "-29.3", "40.5", "0.0", "9.99"].map((text) => `Rate: ${text} %`),
    );
  });

  it("is rounded up if it is a debt, and a small one only to four decimals", () => {
    expect(shownDebt(1_225_925_250n, 3, "JPY")).to.equal(1_225_926_000n);
    const texts = [323_124_990_001n, 1_000_001n, 1_000n].map((units) => decimalText(shownDebt(units, 6), 6));
    expect(texts).to.deep.equal(["323,125.00", "1.0001", "0.001"]);
  });

  it("keeps the digits of a rate, and of what would look like nothing", () => {
    const texts = [85_000n, 2_437_500n, 102_437_500n, 7n, 0n].map((units) => decimalText(units, 6));
    expect(texts).to.deep.equal(["0.085", "2.4375", "102.43", "0.000007", "0.00"]);
  });

  it("is rounded up as a price, so that it can be typed back as a limit", () => {
    const asset = { symbol: "tUSD", decimalCount: 6 };
    const lines = fieldLines({ priceAssets: 2_004_517n, maxPriceAssets: 2_500_000n, floorAssets: 1_000_001n }, asset);
    expect(lines).to.deep.equal(["price: 2.0046 tUSD", "max price: 2.5 tUSD", "floor: 1.0001 tUSD"]);
    expect(figureText(hourPrice({ asset }, 2_004_517n))).to.equal("2.0046 tUSD");
    expect(fieldLines({ priceAssets: 301n }, { symbol: "JPY", decimalCount: 0 })).to.deep.equal(["price: 301 JPY"]);
  });

  it("has all its digits in the preview of a change of less than a cent", () => {
    const shown = (added: bigint) =>
      Object.values(change(500_127_459n, added, { symbol: "", decimalCount: 6 })).map(figureText);
    expect(shown(-1_000n)).to.deep.equal(["500.127459", "500.126459"]);
    expect(shown(-CENT)).to.deep.equal(["500.12", "500.11"]);
    expect(shown(0n)).to.deep.equal(["500.12", "500.12"]);
  });

  it("is rounded up as a part if its remainder is the largest", () => {
    expect(roundedParts([12_000n, 17_000n, 0n, 11_000n], 6)).to.deep.equal([CENT, 2n * CENT, 0n, CENT]);
  });

  it("adds up with the other parts to their total, and moves by less than a cent", () => {
    const units = fc.bigInt(-(10n ** 7n), 10n ** 7n);
    fc.assert(
      fc.property(
        fc.array(units, { maxLength: 12 }),
        fc.oneof(fc.constant(0n), fc.bigInt(10n ** 9n, 10n ** 10n)),
        (parts, opening) => {
          const rounded = roundedParts(parts, 6, opening);
          expect(opening / CENT + sum(rounded.map((one) => one / CENT))).to.equal((opening + sum(parts)) / CENT);
          rounded.forEach((one, place) => expect(Math.abs(Number(one - parts[place]!))).to.be.below(Number(CENT)));
        },
      ),
    );
  });
});
