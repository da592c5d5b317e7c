import { expect } from "chai";
import { paymentsOf, resultsOf, returnsOf, type FacilityMarket } from "../../../server/model/buying.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { FacilityClass } from "../../../server/schemas/facilities.ts";
import type { Stop } from "../../../server/schemas/outcomes.ts";

const TWO_YEARS = 2 * 365 * 86_400;

/** A note of 1,000,000 that pays 1,210,000 two years from now. In a raise, its interest starts after one year. */
function note(state: string) {
  const totalShares = state === "Raising" ? "5" : "1000000";
  const of = { kind: "Senior", classIndex: 0, targetAssets: "1000000", totalShares, owedAssets: totalShares };
  const due = { interestDueAssets: "210000", principalDueAssets: "1000000", leftAssets: "0" };
  const market = {
    facility: { state },
    value: { asOfAt: "0", classes: [{ ...of, accruedAssets: "0", scheduledYieldBps: 2100 }] },
    calendar: [{ dueAt: String(TWO_YEARS), classes: [due] }],
  };
  return [market as unknown as FacilityMarket, of as FacilityClass, undefined] as const;
}

describe("what a tranche returns", () => {
  it("includes a subscriber's wait, and divides the payments by the target", () => {
    expect(returnsOf(...note("Raising"), WAD)).to.include({ yieldBps: 2100, waitedYieldBps: 1000 });
    expect(paymentsOf(...note("Raising"), 100n)).to.deep.equal([{ dueAt: BigInt(TWO_YEARS), assets: 121n }]);
  });

  it("follows the price that is paid", () => {
    // 0.64 × 1.375² = 1.21
    expect(returnsOf(...note("Performing"), (WAD * 64n) / 100n)).to.include({ yieldBps: 3750, waitedYieldBps: null });
  });

  it("gives a loan's downturn as a part of today's debt, and an exit as a part of the debt at the exit", () => {
    const [{ facility }, of] = note("Performing");
    const stops = [
      { scenario: "Leaving", classLossAssets: ["100000"], classOwedAssets: ["400000"] },
      { scenario: "Downturn", classLossAssets: ["700000"] },
    ] as Stop[];
    const results = resultsOf(facility, of, { outcomes: [], defaultLossAssets: ["300000"], stops, asOfAt: "0" });
    expect([results.Leaving, results.Default, results.Downturn].map((one) => one?.lossBps)).to.deep.equal([
      2500, 3000, 7000,
    ]);
  });

  it("has neither a yield nor payments in enforcement", () => {
    expect(returnsOf(...note("Enforcement"), WAD).yieldBps).to.equal(null);
    expect(paymentsOf(...note("Enforcement"), 100n)).to.deep.equal([]);
  });
});
