import { expect } from "chai";

import { CATALOGUE } from "../../server/actions/catalogue.ts";
import { CASES, NO_MONEY } from "../e2e/money/table.ts";

describe("the browser test of actions that move money", () => {
  it("has a case for each action of the catalogue, unless it is listed as moving no money", () => {
    expect([...Object.keys(CASES), ...NO_MONEY].toSorted()).to.deep.equal(
      CATALOGUE.map(({ group, name }) => `${group} ${name}`).toSorted(),
      "classify the action in test/e2e/money/table.ts",
    );
  });
});
