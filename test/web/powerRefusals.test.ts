import { expect } from "chai";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { POWER_REFUSALS } from "../../server/wording/refusals/power.ts";
import { sentenceOf } from "../../server/wording/refusals/telling.ts";
import { JAPANESE_POWER_REFUSALS } from "../../web/words/powerRefusals.ts";

describe("the refusals of the power programmes", () => {
  it("each have a sentence in both languages, which needs only the facts of the contract's error", () => {
    const units = { asset: { symbol: "tUSD", decimalCount: 6 } };
    let count = 0;
    INTERFACES.power.forEachError(({ name: code, inputs }) => {
      if (!code.startsWith("Power_")) return;
      const refusal = { code, facts: Object.fromEntries(inputs.map(({ name }) => [name, "1"])) };
      expect(sentenceOf(POWER_REFUSALS, refusal, units), code).to.match(/\.$/);
      expect(sentenceOf(JAPANESE_POWER_REFUSALS, refusal, units), code).to.match(/。$/);
      count++;
    });
    expect(count).to.equal(Object.keys(POWER_REFUSALS).length);
  });
});
