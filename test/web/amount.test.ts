import { expect } from "chai";
import fc from "fast-check";
import type { Field } from "../../server/actions/action.ts";
import { textOfAmount, typedAmount } from "../../web/amount.ts";
import { fieldText } from "../../web/action/formTexts.ts";

const shown = (text: string, locale: string, decimalCount = 6) => {
  const typed = typedAmount(text, decimalCount, locale);
  return typed.kind === "amount" ? typed.units : typed.kind === "two" ? typed.meanings.join(" or ") : typed.kind;
};

describe("portal: an amount that is typed", () => {
  for (const locale of ["en-US", "ja-JP", "de-DE", "fr-FR", "pt-BR"]) {
    it(`has a decimal comma or point, and marks between thousands, in ${locale}`, () => {
      for (const text of ["1,5", "1.5", " 1,50 ", "01,5", "１，５", "1,5000000"]) expect(shown(text, locale), text).to.equal(1_500_000n); // prettier-ignore
      for (const text of ["1234.5", "1,234.5", "1.234,5", "1 234,5", "1'234.5"]) expect(shown(text, locale), text).to.equal(1_234_500_000n); // prettier-ignore
      expect(shown("0,125", locale)).to.equal(125_000n);
      for (const text of ["", "x", "-1", "1e3", "1.0000001", "12 34", "1,2,3"]) expect(shown(text, locale), text).to.equal("none"); // prettier-ignore
    });
  }

  it("keeps its unit in an action's form, where the browser's language decides what the comma means", () => {
    const field = { kind: "amount" } as Field;
    expect(fieldText(field, "1,500 USDC", "en-US")).to.equal("1500 USDC");
    expect(fieldText(field, "1,500 USDC", "de-DE")).to.deep.equal(["1500", "1.500"]);
    expect(fieldText(field, "1,500 TEUR", "en-US")).to.equal("1,500 TEUR");
  });

  it("is refused with both amounts where the visitor writes a comma and the portal a point", () => {
    expect(shown("1,234", "de-DE")).to.equal("1234 or 1.234");
    expect(shown("1.234", "de-DE")).to.equal("1.234 or 1234");
    expect(shown("1,2340", "de-DE")).to.equal(1_234_000n);
    expect(shown("1234", "de-DE")).to.equal(1_234_000_000n);
    expect(shown("10,000", "en-US")).to.equal(10_000_000_000n);
    expect(shown("1.234", "en-US")).to.equal(1_234_000n);
  });

  it("is whole where there are no decimals", () => {
    for (const locale of ["en-US", "de-DE"]) {
      expect(shown("1,5", locale, 0)).to.equal("none");
      expect(shown("1,234", locale, 0)).to.equal(1234n);
    }
    expect(shown("1.234", "en-US", 0)).to.equal("none");
  });

  it("is read back unchanged after the portal filled it in", () => {
    const amount = fc.oneof(fc.bigInt({ min: 0n, max: 10n ** 30n }), fc.integer({ min: 0, max: 999_999 }).map((n) => BigInt(n) * 1000n)); // prettier-ignore
    fc.assert(
      fc.property(amount, fc.constantFrom("en-US", "de-DE"), (units, locale) => {
        expect(shown(textOfAmount(units, 6, locale), locale)).to.equal(units);
      }),
      { numRuns: 500, seed: 7 },
    );
  });
});
