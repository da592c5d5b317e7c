import { expect } from "chai";

import { reviewOf } from "../../../../server/model/deal/review.ts";
import { costOf, drawsOf, parseDeal } from "../../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../../../server/model/dealTerms.ts";
import * as model from "../../../../server/model/facility.ts";
import { distribute } from "../../../../server/model/payment.ts";
import { dealWith, fileWith, read, type Changes } from "./files.ts";

const USD = 1_000_000n;
const purchase = (changes?: Changes) => dealWith({ ownership: "purchase", ...changes });

describe("The owner in a deal file", () => {
  const fees = [{ name: "site", fixed: "1k" }];
  for (const [changes, words] of [
    [{}, /can keep hardware .* Set "ownership"/],
    [{ ownership: "loan" }, /no call date/],
    [{ ownership: "purchase", callableMonth: 6 }, /From month 6 the sponsor can buy the investors out/],
    [{ ownership: "loan", callableMonth: 6, fees }, /fixed fee of site/],
    [{ ownership: "purchase", covenants: { amortiseDscr: "1.25x" } }, /less than 1.88x. Lower .* to 0.9x/],
    [{ ownership: "purchase", covenants: { interestCureDays: 20 } }, /interestCureDays to 21/],
    [{ ownership: "loan", callableMonth: 6, residual: { target: "2" } }, /lots stay pledged/],
    [{ ownership: "purchase", covenants: { minCoverage: 0 } }, /Set covenants.minCoverage/],
    [{ ownership: "purchase", lease: { purchase: "500k" } }, /while its lease has a purchase option/],
  ] as const)
    it(`gives one note for ${JSON.stringify(changes)}`, () => {
      const notes = read(changes).notes.filter((note) => !note.includes("who pays for the power"));
      expect(notes).to.have.length(1);
      expect(notes[0]).to.match(words);
    });

  it("notes both risks of a balloon", () => {
    const { notes } = read({ ownership: "purchase", senior: { balloon: "200k" }, lease: { tripleNet: true } });
    expect(notes).to.have.length(2);
    expect(notes.join()).to.contain("cannot pay the balloon of 200,000").and.contain("while the hardware ages");
  });

  it("lets a loan raise one token of equity, and share the debt less the reserve over its lots", () => {
    const [lot] = fileWith().lots;
    const deal = dealWith({ ownership: "loan", lots: [lot, { ...lot, cost: "2m" }] });
    expect([deal.residual.target, deal.reserve.initial]).to.deep.equal(["1", "24000"]);
    expect(drawsOf(deal)).to.deep.equal([192_000_333_333n, 384_000_666_667n]);
    expect(drawsOf({ ...deal, advanceBps: 1_000 })).to.deep.equal([100_000n * USD, 200_000n * USD]);
    expect(reviewOf(deal).summary.join("\n")).to.contain("This is a loan").and.contain("draws 192,000.33");
    expect(parseDeal("again", deal).content).to.deep.equal(deal);
    expect(() => dealWith({ ownership: "loan", reserve: { target: "600k" } })).to.throw("leaves nothing to draw");
  });

  it("sets rules for later leases that the deal's own leases pass", () => {
    expect(purchase().letting).to.deep.equal({ minRentBps: 500, maxUnpaidDays: 90, maxMonths: 0 });
    const lease = { rent: "5k", freeMonths: 6, dueDays: 91, sla: [{ availability: "100%", credit: "50%" }] };
    expect(purchase({ lease }).letting).to.deep.equal({ minRentBps: 75, maxUnpaidDays: 111, maxMonths: 0 });
    for (const letting of [{ minRent: "108.01%" }, { maxUnpaidDays: 29 }, { maxMonths: 10 }])
      expect(() => purchase({ letting })).to.throw("refuses a lease of this deal at the draw");
  });

  it("sets covenants under which no pattern of rent that is up to two dates late starts early amortisation", () => {
    /** Of all ways in which seven dates can lack rent, those that end in early amortisation. The cover is 1.36. */
    const acceleratedCount = (covenants: object) => {
      const deal = purchase({ covenants });
      const [terms, fundedAt] = [facilityTermsOf(deal, []), BigInt(calendarOf(deal).fundedAt)];
      const start = model.openFacility(terms);
      terms.classes.forEach(({ targetAssets }, index) => model.subscribe(start, index, "holder", targetAssets));
      model.startFunding(start, fundedAt);
      model.draw(start, "1", costOf(deal), costOf(deal));
      model.startPerforming(start, fundedAt);
      const countFrom = (before: typeof start, date: number, lateCount: number): number => {
        if (before.state === "EarlyAmortisation") return 1;
        let count = 0;
        for (let late = 0; date < 7 && late <= Math.min(2, lateCount + 1); late++) {
          const facility = structuredClone(before);
          model.collect(facility, 71_000n * USD * BigInt(1 + lateCount - late));
          distribute(facility, model.paymentAt(facility, date));
          count += countFrom(facility, date + 1, late);
        }
        return count;
      };
      return countFrom(start, 0, 0);
    };
    expect(acceleratedCount({})).to.equal(0);
    expect(acceleratedCount({ amortiseDscr: "0.95x" })).to.be.above(0);
  });
});
