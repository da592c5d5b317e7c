import { readdirSync } from "node:fs";
import { basename } from "node:path";

import { expect } from "chai";

import { equityReturn, ofParBps, resultsOf } from "../../../server/model/buying.ts";
import { amountOf, type DealLease } from "../../../server/model/dealFile.ts";
import {
  equityOutcomes,
  largestLesseeOf,
  netOptionAssets,
  type LotAhead,
} from "../../../server/model/equityOutcomes.ts";
import type { Letting } from "../../../server/model/financing/rents.ts";
import { calmCourse } from "../../../server/model/risk/course.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { startOf, type Start } from "../../../server/model/risk/start.ts";
import { bookOf } from "../../../server/model/risk/value.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { EquityOutcome } from "../../../server/schemas/outcomes.ts";
import { readDeal } from "../../../simulate/deal.ts";

const paidIn = ({ payments }: EquityOutcome) => totalOf(payments.map(({ assets }) => Number(assets)));

function outcomesOf({ deal, facility, leases, endsAt, fundedAt }: Start, change: Partial<LotAhead> = {}) {
  const usedOf = ({ pricing }: DealLease) => (pricing === "Metered" ? deal.operation.allocatedBps / 10_000 : 1);
  const lots = leases.map(({ lease, lotId, rents }) => ({
    lotId,
    lessee: lease.lessee,
    rents: endsAt.flatMap((at, month) =>
      rents[month] === 0
        ? []
        : { belongsAt: BigInt(at), paidAt: BigInt(at), assets: BigInt(Math.round(rents[month]! * usedOf(lease))) },
    ),
    leasedUntilAt: BigInt(endsAt[lease.startMonth + lease.months - 1]!),
    optionAssets: amountOf(deal, lease.purchase ?? "0"),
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

  for (const file of readdirSync("simulate/deals"))
    it(`are in the base case of ${file} within 0.1 % of the credit report, and neither higher nor earlier`, () => {
      // Only a purchase's equity has outcomes.
      const own = startOf({ ...readDeal(basename(file, ".json")).content, ownership: "purchase" });
      const flows = runPath(own, calmCourse(own)).flows.at(-1)!;
      const base = outcomesOf(own)[1]!;
      expect(paidIn(base) / totalOf(flows.slice(1))).to.be.within(0.999, 1.000001);
      const years = (Number(base.payments.at(-1)!.dueAt) - own.fundedAt) / Number(YEAR_SEC);
      expect(years).to.be.at.least(own.years[flows.findLastIndex((amount) => amount > 0)]!);
    });

  it("do not count the last rent twice if the price of an option includes it", () => {
    const lease = (minPeriodCount: number) =>
      ({
        isFixed: true,
        periodCount: 12,
        terms: { startAt: 0n, periodCount: 12, baseRentAssets: 10n, exit: { purchaseAssets: 110n, minPeriodCount } },
      }) as Letting;
    expect(netOptionAssets(lease(11), 0n)).to.equal(100n);
    expect(netOptionAssets(lease(12), 0n)).to.equal(110n);
    expect(netOptionAssets(lease(11), YEAR_SEC - 1n)).to.equal(110n);
  });

  it("fall from scenario to scenario, and are nothing before a senior class loses", () => {
    const outcomes = outcomesOf(start);
    const paid = outcomes.map((one) => paidIn(one) - Number(one.seniorLossAssets));
    expect(paid.slice(1).map((amount, place) => amount < paid[place]!)).to.deep.equal([true, true, true]);
    expect([paidIn(outcomes[3]!), BigInt(outcomes[3]!.seniorLossAssets) > 0n]).to.deep.equal([0, true]);
  });

  it("let the lessee default that owes the most over all its lots and months", () => {
    const lot = (lessee: string, ...amounts: bigint[]) => ({
      lessee,
      rents: amounts.map((assets) => ({ belongsAt: 0n, paidAt: 0n, assets })),
    });
    expect(largestLesseeOf([lot("A", 40n), lot("B", 10n, 20n), lot("B", 30n)])).to.deep.equal({
      lessee: "B",
      rentBps: 6000,
    });
    expect(largestLesseeOf([])).to.deep.equal({ lessee: undefined, rentBps: 0 });
  });

  it("give each senior tranche its own loss, the lowest first", () => {
    const { classLossAssets, seniorLossAssets } = outcomesOf(start)[3]!;
    const parts = classLossAssets.map((assets, index) => Number(assets) / start.stakes[index]!);
    expect(parts).to.have.length(deal.classes.length);
    expect(parts[0]).to.be.within(0.01, 0.99);
    // The others lose all their principal, and some months of interest.
    for (const part of parts.slice(1)) expect(part).to.be.within(1, 1.2);
    expect(totalOf(classLossAssets.map(Number))).to.equal(Number(seniorLossAssets));
  });

  it("measure a tranche's own loss against today's debt or the target of its raise, and know none without figures", () => {
    const of = { kind: "Senior", classIndex: 1, targetAssets: "1000", totalShares: "800", owedAssets: "500" } as const;
    const lossIn = (state: "Raising" | "Performing", ...defaultLossAssets: string[]) =>
      resultsOf({ state }, of, { outcomes: [], defaultLossAssets, asOfAt: "0" }).Default?.lossBps;
    expect([lossIn("Performing", "0", "200"), lossIn("Raising", "0", "200")]).to.deep.equal([4000, 2000]);
    expect([lossIn("Performing", "0", "600"), lossIn("Performing")]).to.deep.equal([10_000, undefined]);
  });

  it("gain nothing from dear hardware that the lessees may buy cheaply", () => {
    const [strong, base] = outcomesOf(start, { optionAssets: 1n }).map(paidIn);
    expect(strong)
      .to.equal(base)
      .and.be.below(paidIn(outcomesOf(start)[1]!));
  });

  it("give a return on the price that is paid, and a price as a part of the unpaid principal", () => {
    const payments = [{ dueAt: String(2n * YEAR_SEC), assets: "605" }];
    const outcome = { scenario: "Base" as const, payments, seniorLossAssets: "0", classLossAssets: [] };
    expect(equityReturn(outcome, 1000n, WAD / 2n, 0n)).to.deep.equal({ multipleBps: 12_100, yieldBps: 1000 });
    expect(ofParBps((WAD * 505n) / 1000n, { poolFactorWad: String(WAD / 2n) })).to.equal(10_100);
  });
});
