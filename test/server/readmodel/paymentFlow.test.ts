import { expect } from "chai";
import type { Payment } from "../../../server/schemas/facilities.ts";
import { flowOf, type DateBooks } from "../../../server/readmodel/facility/paymentFlow.ts";

function linesOf(paid: Record<string, number>, more: Partial<Payment>, books: Partial<DateBooks>): string {
  const steps = Object.entries(paid).map(([kind, assets]) => ({
    kind,
    subjectIndex: 0,
    dueAssets: String(assets),
    paidAssets: String(assets),
  }));
  const left = { reserveAssets: String(paid["Reserve"] ?? 0), trappedAssets: String(paid["Trap"] ?? 0) };
  const payment = { steps, ...left, principalAssets: "0", recourseAssets: "0", ...more } as Payment;
  const rents = [{ lotId: "1", epoch: "1", assets: 100n }];
  const { sources, uses } = flowOf(payment, {
    reserveAssets: 50n,
    trappedAssets: 0n,
    refilledAssets: 0n,
    rents,
    ...books,
  });
  return [sources, uses].map((parts) => parts.map(({ kind, assets }) => `${kind} ${assets}`).join(", ")).join(" → ");
}

// A lot has paid 100, and the reserve had 50.
describe("the sources and uses of a payment date", () => {
  it("have only the change of the reserve and of trapped cash", () => {
    expect(linesOf({ Interest: 130, Reserve: 30 }, {}, { trappedAssets: 10n })).to.equal(
      "Lot 100, Reserve 20, Trap 10 → Interest 130",
    );
    expect(linesOf({ Interest: 60, Reserve: 65, Trap: 35 }, {}, { trappedAssets: 10n })).to.equal(
      "Lot 100 → Interest 60, Reserve 15, Trap 25",
    );
  });

  it("take refills and the operators' recourse out of the residual class's money", () => {
    expect(linesOf({ Reserve: 50, Residual: 70 }, {}, { refilledAssets: 30n })).to.equal(
      "Lot 100 → Refill 30, Residual 70",
    );
    expect(linesOf({ Residual: 350 }, { principalAssets: "200", recourseAssets: "120" }, {})).to.equal(
      "Lot 100, Reserve 50, PrincipalAccount 200 → Residual 230, Recourse 120",
    );
  });

  it("add up also if an older facility has used more or less than its lots' rent", () => {
    expect(linesOf({ Reserve: 50, Residual: 140 }, {}, {})).to.equal("Lot 100, Other 40 → Residual 140");
    expect(linesOf({ Reserve: 50, Residual: 90 }, {}, {})).to.equal("Other 90 → Residual 90");
  });
});
