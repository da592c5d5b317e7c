import { expect } from "chai";

import { totalsOf } from "../../server/readmodel/facility/pool.ts";
import type { LotDetail } from "../../server/schemas/api.ts";
import type { Lease } from "../../server/schemas/leases.ts";
import { courseOf } from "../../web/pages/facility/coming/course.ts";
import { chanceOf, saleIn, whyNotOffered } from "../../web/pages/facility/offer/stack.ts";

const PURCHASE = { state: "Performing", ownership: "purchase", unwoundAt: null } as const;
const LOAN = { ...PURCHASE, ownership: "loan" } as const;

describe("a facility's page", () => {
  const chance = (leaseBucket: number, ratedBucket: number | null, isRated: boolean) =>
    Object.values(chanceOf({ lessee: "A", rentBps: 1, isOverdue: false, leaseBucket, ratedBucket, isRated })).join();

  it("takes the chance of default from the worse grade, and says who set it", () => {
    expect([chance(1, 1, true), chance(0, 5, true), chance(3, 1, true), chance(200, 1, true)]).to.deep.equal([
      "1,10,rater",
      "5,600,rater",
      "3,100,lease",
      "7,2500,lease",
    ]);
  });

  it("believes no good grade without a valid rating, and forgets no bad one", () => {
    expect([chance(0, null, false), chance(1, 1, false), chance(1, 6, false)]).to.deep.equal([
      "4,300,nobody",
      "4,300,nobody",
      "6,1200,rater",
    ]);
  });

  it("names a sale only in the scenarios that have one", () => {
    expect(saleIn("Base", PURCHASE, 0)).to.deep.equal({ kind: "sale", bps: 6500 });
    expect(saleIn("Downturn", PURCHASE, 1)).to.deep.equal({ kind: "sale", bps: 3250 });
    const sales = [
      saleIn("Base", PURCHASE, 1),
      saleIn("Base", LOAN, 0),
      saleIn("Default", LOAN, 0),
      saleIn("Base", { ...LOAN, state: "Enforcement" }, 0),
    ];
    expect(sales.map(({ kind }) => kind)).to.deep.equal(["option", "returned", "sale", "sale"]);
  });

  it("calls a tranche repaid only if it was", () => {
    const of = { kind: "Senior", owedAssets: "0", outstandingAssets: "0" } as const;
    expect(
      (["Raising", "Refunding", "Closed"] as const).map((state) => whyNotOffered({ ...LOAN, state }, of)),
    ).to.deep.equal([undefined, "refunded", "repaid"]);
    expect(whyNotOffered({ ...LOAN, state: "Closed" }, { ...of, outstandingAssets: "5" })).to.equal("unpaid");
    expect([LOAN, PURCHASE].map((one) => whyNotOffered(one, { ...of, kind: "Residual" }))).to.deep.equal([
      "ownStake",
      undefined,
    ]);
  });

  it("finds the payment that returns the price, and calls only equal payments level", () => {
    const quarterly = (...amounts: bigint[]) =>
      amounts.map((assets, place) => ({ dueAt: String(Date.UTC(2027, 3 * place, 28) / 1000), assets }));
    expect(courseOf(quarterly(400n, 400n, 401n), 800n, 10n)).to.deep.equal({
      sums: [400n, 800n, 1201n],
      totalAssets: 1201n,
      evenIndex: 1,
      levelMonthCount: 3,
    });
    expect(courseOf(quarterly(20n, 20n, 900n), 1000n, 10n)).to.include({ evenIndex: -1, levelMonthCount: undefined });
  });

  it("gets the totals of all lots, and only the largest in full", () => {
    const lots = Array.from(
      { length: 100 },
      (_, place) =>
        ({ lotId: String(place + 1), gpuCount: place + 1, evidenceClass: Math.min(place + 1, 3) }) as LotDetail,
    );
    const leases = ["A", "A", "B", "C"].map(
      (lessee) => ({ lessee, state: lessee === "C" ? "Defaulted" : "Running", exit: { purchaseAssets: "0" } }) as Lease,
    );
    const totals = totalsOf(lots, leases, []);
    expect(totals).to.include({ lotCount: 100, gpuCount: 5050, lesseeCount: 2, lowestEvidenceClass: 1 });
    expect(totals.largestLots.map(({ lot }) => lot.lotId)).to.deep.equal(["100", "99", "98", "97"]);
  });
});
