import { expect } from "chai";
import { listErrors } from "../../server/protocol/contracts.ts";
import { OPERATOR_REFUSALS } from "../../server/wording/refusals/operator.ts";
import { sentenceOf } from "../../server/wording/refusals/telling.ts";
import { JAPANESE_OPERATOR_REFUSALS } from "../../web/words/operatorRefusals.ts";

describe("an operator's refusal in words", () => {
  it("is an error of a contract, and names only facts that this error has", () => {
    const units = { asset: { symbol: "tUSD", decimalCount: 6 } };
    const errors = listErrors();
    for (const code of Object.keys(OPERATOR_REFUSALS)) {
      const error = errors.find(({ name }) => name === code);
      expect(error, code).not.to.equal(undefined);
      const refusal = { code, facts: Object.fromEntries(error!.inputs.map(({ name }) => [name, "1"])) };
      expect(sentenceOf(OPERATOR_REFUSALS, refusal, units), code).to.match(/\.$/);
      expect(sentenceOf(JAPANESE_OPERATOR_REFUSALS, refusal, units), code).to.match(/。$/);
    }
  });
});
