import { expect } from "chai";

import { equityReturn, ofParBps } from "../../../server/model/buying.ts";
import { equityOutcomes, type LotAhead } from "../../../server/model/equityOutcomes.ts";
import { calmCourse } from "../../../server/model/risk/course.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { BID_SHARE } from "../../../server/model/risk/sales.ts";
import { startOf, type Start } from "../../../server/model/risk/start.ts";
import { bookOf } from "../../../server/model/risk/value.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { EquityOutcome } from "../../../server/schemas/outcomes.ts";
import { readDeal } from "../../../simulate/deal.ts";

const paidIn = ({ payments }: EquityOutcome) => totalOf(payments.map(({ assets }) => Number(assets)));

function outcomesOf({ deal, facility, leases, endsAt, fundedAt }: Start, change: Partial<LotAhead> = {}) {
  const lots = leases.map(({ lease, lotId, rents }) => ({
    lotId,
    lessee: lease.lessee,
    rents: endsAt.flatMap((at, month) =>
      rents[month] === 0 ? [] : { belongsAt: BigInt(at), paidAt: BigInt(at), assets: BigInt(rents[month]!) },
    ),
    leasedUntilAt: BigInt(endsAt[lease.startMonth + lease.months - 1]!),
    optionAssets: 0n,
    bookAt: (timeAt: bigint) => bookOf(deal, deal.lots[lease.lot]!, Number(timeAt)),
    ...change,
  }));
  return equityOutcomes(facility, lots, BigInt(fundedAt));
}

describe("the outcomes of a facility's equity", () => {
  const deal = readDeal("equipment-abs").content;
  const start = startOf({
    ...deal,
    ownership: "purchase",
    leases: deal.leases.map((one) => ({ ...one, purchase: "0" })),
  });

  it("are in the base case those of the credit report, at the same prices for the lots", () => {
    const { flows, happenings } = runPath(start, calmCourse(start));
    const prices = happenings.filter(({ kind }) => kind === "sold").map(({ amount }) => amount);
    const base = outcomesOf(start, { bookAt: () => totalOf(prices) / prices.length / BID_SHARE })[1]!;
    // The report's auctions take some months, in which fixed fees go on.
    expect(paidIn(base) / totalOf(flows.at(-1)!.slice(1))).to.be.within(0.9999, 1.005);
    expect(base.seniorLossAssets).to.equal("0");
  });

  it("fall from scenario to scenario, and are nothing before a senior class loses", () => {
    const outcomes = outcomesOf(start);
    const paid = outcomes.map((one) => paidIn(one) - Number(one.seniorLossAssets));
    expect(paid.slice(1).map((amount, place) => amount < paid[place]!)).to.deep.equal([true, true, true]);
    expect([paidIn(outcomes[3]!), BigInt(outcomes[3]!.seniorLossAssets) > 0n]).to.deep.equal([0, true]);
  });

  it("gain nothing from dear hardware that the lessees may buy cheaply", () => {
    const [strong, base] = outcomesOf(start, { optionAssets: 1n }).map(paidIn);
    expect(strong)
      .to.equal(base)
      .and.be.below(paidIn(outcomesOf(start)[1]!));
  });

  it("give a return on the price that is paid, and a price as a part of the unpaid principal", () => {
    const payments = [{ dueAt: String(2n * YEAR_SEC), assets: "605" }];
    const outcome = { scenario: "Base" as const, payments, seniorLossAssets: "0" };
    expect(equityReturn(outcome, 1000n, WAD / 2n, 0n)).to.deep.equal({ multipleBps: 12_100, yieldBps: 1000 });
    expect(ofParBps((WAD * 505n) / 1000n, { poolFactorWad: String(WAD / 2n) })).to.equal(10_100);
  });
});
