import { expect } from "chai";

import { csvOfRows } from "../../../server/api/csv.ts";

describe("a cell of CSV", () => {
  it("is no formula, also where a spreadsheet splits at semicolons or tabs, and a number stays one", () => {
    expect(csvOfRows([["=1", "A;=1+1;", "A\t@B", "\tA", "-1.5", "a-b; c"]])).to.equal(
      "'=1,A;'=1+1;,A\t'@B,'\tA,-1.5,a-b; c\r\n",
    );
  });
});
