import { expect } from "chai";

import { monthsFrom } from "../../web/pages/operator/sealing/months.ts";

describe("the months of viewing keys", () => {
  it("run from the first to the last, however these are typed", () => {
    expect(monthsFrom("2026-12", "2026-12")).to.deep.equal(["2026-12"]);
    expect(monthsFrom(" ２０２６－１１", "2027/1")).to.deep.equal(["2026-11", "2026-12", "2027-01"]);
    expect(monthsFrom("2026-12", "2031-11")).to.have.length(60);
  });

  it("are refused if they run backwards, are too many or are no months", () => {
    for (const last of ["2026-11", "2031-12", "2026-13", ""]) expect(monthsFrom("2026-12", last)).to.equal(undefined);
  });
});
