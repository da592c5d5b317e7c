import { expect } from "chai";

import { CATALOGUE } from "../../server/actions/catalogue.ts";
import { isOffered } from "../../server/actions/modules.ts";

const hiddenIf = (isOpen: boolean, isInUse: boolean, isOlder = false) =>
  CATALOGUE.filter((action) => !isOffered(action, { isOpen: () => isOpen, isInUse: () => isInUse, isOlder }));

describe("the portal's list of actions", () => {
  it("is whole while all modules are open", () => {
    expect(hiddenIf(true, true)).to.deep.equal([]);
  });

  it("loses only new business when a module that was used is closed", () => {
    expect(hiddenIf(false, true).map(({ name }) => name)).to.have.members(
      "supply supply-collateral borrow offer rent order fill extend bid open announce".split(" "),
    );
  });

  it("loses a subscription and a loan on an older deployment, and no way out", () => {
    const hidden = hiddenIf(false, true, true).map(({ group, name }) => `${group} ${name}`);
    expect(hidden).to.include.members(["invest subscribe", "invest borrow", "power join"]);
    const kept = CATALOGUE.map(({ group, name }) => `${group} ${name}`).filter((name) => !hidden.includes(name));
    expect(kept).to.include.members(["invest repay", "invest withdraw", "invest claim", "compute refund"]);
  });

  it("has nothing of GPU-hours and power if they were never used", () => {
    expect(hiddenIf(false, false)).to.include.members(
      CATALOGUE.filter(({ group }) => group === "compute" || group === "power"),
    );
  });
});
