import { expect } from "chai";

import { leaseRents } from "../../../server/model/financing/rents.ts";
import { leaseEndAt, openLease } from "../../../server/model/lease.ts";
import { forecastOf, type LeavableLot } from "../../../server/model/rentStops.ts";
import { startOf } from "../../../server/model/risk/start.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { readDeal } from "../../../simulate/deal.ts";
import { leaseTerms } from "./stage.ts";

describe("the scenario in which a lessee leaves", () => {
  const { facility, fundedAt } = startOf(readDeal("equipment-abs").content);
  const nowAt = BigInt(fundedAt);

  /** A lot that is leased for a year. Leaving after the firm months costs 10 for each month that is left. */
  function leaseLot(lotId: string, lessee: string, baseRentAssets: bigint, minPeriodCount: number): LeavableLot {
    const exit = { ...leaseTerms().exit, minPeriodCount, terminationFeeAssets: 10n, purchaseAssets: 0n };
    const lease = openLease(leaseTerms({ startAt: nowAt, baseRentAssets, exit }), "payee");
    const letting = { ...lease, isFixed: true, escrowAssets: 0n, dueSec: 0n };
    const rents = leaseRents(letting, nowAt);
    return { lotId, lessee, letting, rents, leasedUntilAt: leaseEndAt(lease), optionAssets: 0n, bookAt: () => 0 };
  }
  const findLeaving = (lots: LeavableLot[], state = facility.state) =>
    forecastOf({ ...facility, state }, lots, nowAt, 0n, true).stops.find(({ scenario }) => scenario === "Leaving");
  const small = leaseLot("2", "small", 150n, 2);

  it("begins at the largest lessee's first exit, and has the fees of all its leases and of no other", () => {
    const lots = [leaseLot("0", "large", 100n, 9), leaseLot("1", "large", 100n, 6), small];
    expect(findLeaving(lots)).to.include({ stopAt: String(addMonths(nowAt, 6)), feeAssets: "90" });
  });

  it("is left out if only a smaller lessee can leave", () => {
    expect(findLeaving([leaseLot("0", "large", 200n, 12), small])).to.equal(undefined);
  });

  it("sets a sale at the default's bid against the book value, today and on each date", () => {
    const lots = [{ ...small, bookAt: (timeAt: bigint) => (timeAt === nowAt ? 2_000 : 1_000) }];
    const { forcedSale, course } = forecastOf(facility, lots, nowAt, 0n, true);
    expect(BigInt(forcedSale.soldAt)).to.be.above(nowAt);
    expect(forcedSale.lots).to.deep.equal([{ lotId: "2", bookAssets: "2000", saleAssets: "650" }]);
    expect(course[0]).to.include({ at: String(nowAt), bookAssets: "2000", saleAssets: "650" });
    const seniors = facility.classes.slice(0, -1).map(({ outstandingAssets }) => String(outstandingAssets));
    expect(course[0]!.classOwedAssets).to.deep.equal(seniors);
    expect(course[1]).to.include({ bookAssets: "1000", saleAssets: "650" });
  });

  it("pays out the rent up to the exit and the fee, and no later rent", () => {
    const findLoss = (lot: LeavableLot) =>
      findLeaving([lot])!
        .classLossAssets.map(BigInt)
        .reduce((a, b) => a + b);
    const [rentAssets, alone] = [1_000_000n, leaseLot("0", "large", 1_000_000n, 2)];
    const exit = { ...alone.letting!.terms.exit, terminationFeeAssets: 10n + rentAssets / 10n };
    const dearer = { ...alone, letting: { ...alone.letting!, terms: { ...alone.letting!.terms, exit } } };
    expect(findLoss(dearer)).to.be.below(findLoss(alone));
    expect(findLoss(leaseLot("0", "large", rentAssets, 3))).to.be.below(findLoss(alone));
    expect(findLoss({ ...alone, rents: [] })).to.equal(findLoss(alone));
  });

  it("is left out in enforcement", () => {
    expect([findLeaving([small])?.scenario, findLeaving([small], "Enforcement")]).to.deep.equal(["Leaving", undefined]);
  });
});
