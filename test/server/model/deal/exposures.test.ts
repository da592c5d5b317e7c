import { readFileSync } from "node:fs";

import { expect } from "chai";

import { reviewOf } from "../../../../server/model/deal/review.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";

// test/findings/facility/statedRisks.test.ts measures these amounts on the contracts.

const TEMPLATE = dealTemplate("2027-02-01");
const LOT = TEMPLATE.lots[0]!;
const SLA = [
  { availabilityBps: "99%", creditBps: "10%" },
  { availabilityBps: "95%", creditBps: "25%" },
];

function notesOf(file: object): string {
  const { faults, notes } = reviewOf(file);
  expect(faults).to.deep.equal([]);
  return notes.join("\n");
}

const notesWith = (lease: object, deal: object = {}) =>
  notesOf({ ...TEMPLATE, lots: [{ ...LOT, lease: { ...LOT.lease, ...lease } }], ...deal });

describe("The check of a deal file, on what investors have at stake", () => {
  it("has no note on the template, whose lessee needs no rating", () => {
    expect(notesOf(TEMPLATE)).to.equal("");
    expect(reviewOf(TEMPLATE).summary.at(-1)).to.contain("With unrated lessees, the loan to value peaks at 86%");
  });

  it("notes a breach that only a rating prevents, and no breach twice", () => {
    const covenants = { maxLtv: "80%" };
    expect(notesWith({}, { covenants })).to.match(/^If the lessees are unrated.* breached on 2027-/);
    expect(notesWith({ unrated: true }, { covenants }).match(/covenant is breached/g)).to.have.length(1);
  });

  it("prices service credits in a purchase, but not in a loan", () => {
    expect(notesWith({ sla: SLA })).to.match(/service credits.* lessees 4,036,608, .* investors 3,155,416,/);
    expect(notesWith({ sla: SLA }, { ownership: "loan" })).not.to.contain("service credits");
  });

  it("prices a deposit that ends the cash trap, but not one that is too small for that", () => {
    expect(notesWith({ deposit: "897,024" })).to.contain("deposit brings the equity about 283,534");
    expect(notesWith({ deposit: "448,512" })).to.equal("");
  });

  it("prices the idle lot of a sequential pool, but not of one lot or of level payments", () => {
    const pool = JSON.parse(readFileSync("simulate/deals/equipment-abs.json", "utf8")) as object;
    expect(notesOf(pool)).to.match(
      /idle lot.* training cluster stops in month 7.* 41 months.* 65% of book value, .* lack about 88,986,019/,
    );
    const classes = [{ ...TEMPLATE.classes[0], amortisation: "sequential" }];
    expect(notesWith({}, { classes, lots: [LOT, LOT] })).to.contain("idle lot");
    for (const deal of [{ classes }, { lots: [LOT, LOT] }]) expect(notesWith({}, deal)).not.to.contain("idle lot");
  });
});
