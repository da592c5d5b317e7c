import { expect } from "chai";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { calmCourse } from "../../../server/model/risk/course.ts";
import { lossOf } from "../../../server/model/risk/measures.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { startOf } from "../../../server/model/risk/start.ts";

describe("a lot that the credit report sells near its anniversary", () => {
  it("does not cost the senior tranche much more because the lessee paid one more month", () => {
    const start = startOf(parseDeal("template", dealTemplate("2027-02-01")).content);
    const lossAfter = (paidCount: number) =>
      lossOf(runPath(start, { ...calmCourse(start), stopMonths: [paidCount] }), 0);
    // A month of the steepest year takes 3.125 % of the cost, which is 4.8 % of tranche A.
    for (let paidCount = 1; paidCount < 36; paidCount++)
      expect(lossAfter(paidCount) - lossAfter(paidCount - 1), `after ${paidCount} paid months`).to.be.below(0.05);
  });
});
