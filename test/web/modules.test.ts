import { expect } from "chai";

import { CATALOGUE } from "../../server/actions/catalogue.ts";
import { isOffered } from "../../server/actions/modules.ts";

const hiddenIf = (isOpen: boolean, isInUse: boolean) =>
  CATALOGUE.filter((action) => !isOffered(action, { isOpen: () => isOpen, isInUse: () => isInUse }));

describe("the portal's list of actions", () => {
  it("is whole while all modules are open", () => {
    expect(hiddenIf(true, true)).to.deep.equal([]);
  });

  it("loses only new business when a module that was used is closed", () => {
    expect(hiddenIf(false, true).map(({ name }) => name)).to.have.members(
      "supply supply-collateral borrow deposit offer rent order fill extend bid open announce".split(" "),
    );
  });

  it("has nothing of GPU-hours and power if they were never used", () => {
    expect(hiddenIf(false, false)).to.include.members(
      CATALOGUE.filter(({ group }) => group === "compute" || group === "power"),
    );
  });
});
