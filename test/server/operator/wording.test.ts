import { expect } from "chai";
import { amountWords } from "../../../server/wording/amountWords.ts";
import { COUNTRY_CODES, countryCodeOf, countryName } from "../../../server/wording/countries.ts";
import { LOT_STATUS_WORDS, lotStatus } from "../../../server/wording/lotStatus.ts";
import { amountIn } from "../../../server/wording/typedAmount.ts";

describe("an amount in words", () => {
  const cases: [units: bigint, en: string][] = [
    [0n, "zero"],
    [5n, "zero point zero five"],
    [1_300n, "thirteen"],
    [24_000n, "two hundred forty"],
    [100_100n, "one thousand one"],
    [24_000_000n, "two hundred forty thousand"],
    [1_000_000_050n, "ten million point five"],
    [31_250_009_900n, "three hundred twelve million five hundred thousand ninety-nine"],
    [10n ** 14n, "one trillion"],
  ];
  for (const [units, en] of cases)
    it(`is "${en}"`, () => {
      expect(amountWords(units, 2)).to.equal(en);
    });

  it("stays in digits where there are no words", () => {
    expect(amountWords(10n ** 30n, 0)).to.equal(String(10n ** 30n));
  });
});

describe("an amount that can be wrong by a thousand", () => {
  it("is refused with both meanings: 240.000 in every language, 240,000 without one", () => {
    for (const locale of ["en-US", "ja-JP", "de-DE", undefined])
      expect(amountIn("240.000", 6, locale), locale).to.deep.equal({ kind: "two", meanings: ["240", "240000"] });
    expect(amountIn("240,000", 6, undefined)).to.deep.equal({ kind: "two", meanings: ["240000", "240"] });
  });

  it("is read where it has one meaning", () => {
    for (const text of ["240000", "240000.000", "240,000.00", "240.000,00", "240 000"])
      expect(amountIn(text, 6, undefined), text).to.deep.equal({ kind: "amount", units: 240_000_000_000n });
  });
});

describe("a country", () => {
  it("is found by its code and by its name in both languages", () => {
    expect(COUNTRY_CODES).to.have.length(249);
    for (const code of COUNTRY_CODES)
      for (const text of [code.toLowerCase(), countryName(code, "en"), countryName(code, "ja")])
        expect(countryCodeOf(text), text).to.equal(code);
  });

  it("is found as people write it; two letters that are no country are not", () => {
    const texts = ["UK", " united states ", "Cote d'Ivoire", "Bosnia and Herzegovina", "XX", "Atlantis", ""];
    expect(texts.map(countryCodeOf)).to.deep.equal(["GB", "US", "CI", "BA", undefined, undefined, undefined]);
  });
});

describe("the status of a lot", () => {
  const lot = { isRetired: false, isFrozen: false, evidenceClass: 0, gpuCount: 800, leaseId: null, lienHolder: null };
  const said = (changed: Partial<Parameters<typeof lotStatus>[0]>, count = 0) =>
    lotStatus({ ...lot, ...changed }, count, LOT_STATUS_WORDS, String);

  it("says how far it is", () => {
    expect(said({})).to.equal("registered, not attested, 0 of 800 reporting");
    expect(said({ evidenceClass: 2, leaseId: "1", lienHolder: "0x1" }, 792)).to.equal(
      "registered, attested (class 2), 792 of 800 reporting, leased, pledged",
    );
    expect(said({ isFrozen: true })).to.equal("registered, frozen, 0 of 800 reporting");
    expect(said({ isRetired: true })).to.equal("retired");
  });
});
