import { expect } from "chai";

import { payLast } from "../../../server/model/enforcement.ts";
import * as model from "../../../server/model/facility.ts";
import { FORMULA_WORDS, formulaText, formulasOf } from "../../../server/model/formulas.ts";
import { distribute } from "../../../server/model/payment.ts";
import type { FacilityTerms } from "../../../server/model/types.ts";
import { exactDigitCount, exactText } from "../../../server/audit/exactAmounts.ts";
import { at, dealTerms, RESIDUAL, SENIOR } from "../model/stage.ts";
import { calculated } from "./calculator.ts";

const DECIMALS = 2;

function performing(changes: Partial<FacilityTerms> = {}): model.Facility {
  const facility = model.openFacility(dealTerms(changes));
  [1_000_000n, 400_000n, 500_000n].forEach((assets, index) => model.subscribe(facility, index, "holder", assets));
  model.publishRate(facility, "SOFR", at("2027-01-09"), 431_234n);
  model.startFunding(facility, at("2027-01-10T07:30:00Z"));
  model.draw(facility, "1", 1_860_000n, 1_860_000n);
  model.startPerforming(facility, at("2027-01-11"));
  return facility;
}

/** Runs the next payment date, or a close at a time, and returns each step's formula with its amount due. */
function run(facility: model.Facility, closeAt?: bigint) {
  const [before, cashAssets] = [model.cloneFacility(facility), model.cashAssets(facility)];
  const done = closeAt === undefined ? distribute(facility) : payLast(facility, closeAt);
  return formulasOf({ ...done, before, cashAssets, isClose: closeAt !== undefined }).map((formula, place) => {
    const isAll = ["Trap", "Residual"].includes(done.steps[place]!.kind);
    const text = formulaText(formula, (assets) => exactText(assets, DECIMALS));
    return { kind: formula.kind, text, dueAssets: (isAll ? done.paidAssets : done.dueAssets)[place]! };
  });
}

describe("the formulas of a payment date", () => {
  it("are those that a person would write", () => {
    const facility = performing();
    model.collect(facility, 600_000n);
    expect(run(facility).map(({ text }) => text)).to.deep.equal([
      "min(10.00 + 6,000.00 × 1.00 %; 20.00)",
      "10,000.00 × 12.00 % × 21 / 360",
      "4,000.00 × 24.00 % × 21 / 360",
      "min(500.00; 14,000.00)",
      "10,000.00 - 7,500.00",
      "4,000.00 - 4,000.00",
      "0.00",
      "0.00",
      "max(10.00 + 6,000.00 × 1.00 % - 20.00; 0)",
      "6,400.00 - 3,196.00",
    ]);
  });

  it("give the amount due on a calculator: with arrears, margins, sales, every day count, debt terms, and at a close", () => {
    const kinds = new Set<string>();
    const actual = { ...SENIOR, dayCount: "Actual360" as const };
    const deals: Partial<FacilityTerms>[] = [
      {},
      {
        classes: [
          { ...SENIOR, dayCount: "Actual365", floating: { indexId: "SOFR", floorBps: 0n, capBps: 900n } },
          { ...SENIOR, dayCount: "BondBasis", targetAssets: 400_000n },
          RESIDUAL,
        ],
        reserveBps: 333n,
        reserveFloorAssets: 20_000n,
      },
      { classes: [actual, { ...actual, targetAssets: 400_000n, principalKind: "Sequential" }, RESIDUAL] },
      { ratchet: [{ maxPueE4: 13_000n, marginBps: 25n }], anticipatedRepaymentAt: at("2027-02-01") },
    ];
    for (const deal of deals) {
      for (const rents of [
        [600_001n, 700_003n, 0n],
        [0n, 3n, 0n, 0n],
        [360_000n, 345_000n, 900_000n],
      ]) {
        const facility = performing(deal);
        const steps = rents.flatMap((rentAssets, index) => {
          model.collect(facility, rentAssets);
          if (index === 1 && rentAssets > 3n) model.bookSale(facility, 70_000n);
          return run(facility);
        });
        steps.push(...run(facility, model.paymentAt(facility, facility.nextIndex) - 86_400n));
        for (const { kind, text, dueAssets } of steps) {
          expect(calculated(text, DECIMALS), text).to.equal(dueAssets);
          kinds.add(kind);
        }
      }
    }
    expect([...kinds]).to.have.members(Object.keys(FORMULA_WORDS));
  });
});

describe("amounts for those who add them up", () => {
  it("have as many places as the finest of them needs", () => {
    expect([
      exactDigitCount([1_000_000n], 6),
      exactDigitCount([1_000_000n, -1_234_500n], 6),
      exactDigitCount([7n], 0),
    ]).to.deep.equal([2, 4, 0]);
    expect([exactText(-1_234_567_890_001n, 6), exactText(5_000_000n, 6, 4)]).to.deep.equal([
      "-1,234,567.890001",
      "5.0000",
    ]);
  });
});
