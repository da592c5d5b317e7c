import { expect } from "chai";
import { reviewOf } from "../../../server/model/deal/review.ts";
import { later } from "../../../server/model/dealTerms.ts";
import { IS_DEEP } from "../../deep.ts";
import { EXAMPLE_LOAN, keptWorld } from "./coreWorld.ts";

/** The states of a deal whose lessee is never rated. The keeper looks before each rent, when the debt is highest. */
async function unratedLife(file: object, monthCount: number) {
  const w = await keptWorld(file);
  const states = new Set<string | undefined>();
  for (let month = 0; month < monthCount; month++) {
    await w.until(later(w.startAt, month + 1) - 3600);
    await w.turn({ isRated: false });
    states.add(await w.state());
    await w.punctual(month);
  }
  return [...states];
}

describe("Finding: the example loan amortised early without a rating, and its check did not say so", () => {
  it("keeps the example within its covenants", async () => {
    expect(reviewOf(EXAMPLE_LOAN).notes.join()).not.to.match(/breached|deposit/);
    expect(await unratedLife(EXAMPLE_LOAN, IS_DEEP ? 60 : 6)).to.deep.equal(["Performing"]);
  });

  it("warns of a loan of twice the size, which amortises early", async () => {
    const file = { ...EXAMPLE_LOAN, classes: [{ principal: "14m", coupon: "9.5%" }], minDscr: "1.35x" };
    expect(reviewOf(file).notes.join()).to.match(/unrated.* breached on 2027-02-01.* 14,000,000 .*early amortisation/);
    expect(await unratedLife(file, 6)).to.deep.equal(["CashTrap", "EarlyAmortisation"]);
  });
});
