import { expect } from "chai";

import { PREMISES } from "../../server/model/premises.ts";
import { DOWNTURN, LOSS_WORDS } from "../../server/wording/lossWords.ts";
import { replaceModules } from "./hooks.ts";

type Texts = Record<
  "en" | "ja",
  Record<"scenarios" | "stops", { Downturn: string }> & { ifDownturn: (loss: string) => string }
>;

describe("the scenario in which all lessees default", () => {
  let offer: Texts;
  let backing: Texts;

  before(async () => {
    const wording = replaceModules({ "/language.tsx": { inBoth: (words: object) => words } });
    const load = async (path: string) =>
      (await import(import.meta.resolve(`../../web/pages/facility/${path}`))) as Record<string, Texts>;
    try {
      offer = (await load("offer/offerWords.ts"))["offerWords"]!;
      backing = (await load("collateral/backingWords.ts"))["backingWords"]!;
    } finally {
      wording.deregister();
    }
  });

  it("names the fall in prices that it assumes", () => {
    expect(PREMISES.Downturn.resale / PREMISES.Default.resale).to.equal(0.5);
    expect([DOWNTURN.en, DOWNTURN.ja].join()).to.match(/prices halve.*半減/);
  });

  for (const language of ["en", "ja"] as const)
    it(`has one name on the Overview and the Collateral tab: ${language}`, () => {
      const { stops, ifDownturn } = backing[language];
      const names = [LOSS_WORDS.Downturn[language], offer[language].scenarios.Downturn, stops.Downturn, ifDownturn("")];
      for (const name of names) expect(name.toLowerCase()).to.contain(DOWNTURN[language].toLowerCase());
    });
});
