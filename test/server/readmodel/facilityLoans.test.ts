import { expect } from "chai";

import { facilityLoanOf } from "../../../server/readmodel/account/facilityLoans.ts";
import type { Facility } from "../../../server/schemas/api.ts";

describe("what a facility's borrower owes", () => {
  const classes = [
    { kind: "Senior", owedAssets: "3030", outstandingAssets: "3000", couponBps: 775 },
    { kind: "Senior", owedAssets: "1020", outstandingAssets: "1000", couponBps: 300, floating: { rateE7: 1_200_000 } },
    { kind: "Residual", owedAssets: "0", outstandingAssets: "500", couponBps: 0 },
  ];
  const loanIn = (state: Facility["state"], drawnAssets = "4500") =>
    facilityLoanOf({ state, drawnAssets, classes, marginBps: 25 } as Facility);

  it("is the senior tranches' claim, also in a default, at their weighted rate", () => {
    for (const state of ["Performing", "Enforcement"] as const)
      expect(loanIn(state)).to.include({ owedAssets: "4050", rateBps: 900 });
  });

  it("is only what was drawn while the facility funds, and nothing before or after its life", () => {
    expect(loanIn("Funding", "700").owedAssets).to.equal("700");
    expect(loanIn("Funding").owedAssets, "the equity's part of the draws is no debt").to.equal("4050");
    for (const state of ["Raising", "Refunding", "Closed"] as const) expect(loanIn(state).owedAssets).to.equal("0");
  });
});
