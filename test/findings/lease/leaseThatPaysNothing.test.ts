import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { COST_1, LOT_1, enforcementWorld, openLease, type EnforcementWorld } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";
import type { Terms } from "../../contracts/leasesStage.ts";

// A debtor must not make its collateral worthless by a lease to a friend. A lease of a pledged lot pays the least rent
// that the classes agreed on, or is refused, or does not bind who buys the lot from the creditors. A lease that paid
// nothing, and so was never in default, once passed the rules for lettings and outlived the auction.

const RULES = { minRentBps: 2_000, minPurchaseBps: 8_000, maxMonthCount: 60, maxUnpaidSec: 30 * DAY };

describe("Finding: a lease that paid nothing bound the creditors and their buyer for years", () => {
  const tryLease = (w: EnforcementWorld, changed: Partial<Terms>) =>
    openLease(w, w.mallory, changed).catch(() => undefined); // it may be refused

  /** A performing facility with rules for its lettings. */
  const ruled = async () => {
    const w = await enforcementWorld();
    const created = await w.createdWith({ letting: RULES }, { raiseUntilAt: at("2027-01-10") });
    const facility = (w.facility = await w.subscribed(created));
    await facility.startFunding();
    await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
    await facility.connect(w.sponsor).draw(LOT_1, 600_000n * w.unit);
    await facility.connect(w.sponsor).startPerforming();
    return w;
  };

  /** Half a year in which the GPUs are available for 98.9 % of the time and idle. The facility is enforced; Alice buys the lot. */
  const expectRentOrFreedom = async (w: EnforcementWorld, leaseId: bigint) => {
    const { facility, leases, networkHelpers, unit } = w;
    const endAt = at("2027-07-01");
    await networkHelpers.time.increaseTo(endAt);
    for (let period = 0n; (await leases.periodAt(leaseId, period)).untilAt <= endAt; period++) {
      const { fromAt, untilAt } = await leases.periodAt(leaseId, period);
      for (const timeAt of [fromAt, untilAt]) {
        const availableGpuSec = ((timeAt - BigInt(at("2027-01-01"))) * 8n * 989n) / 1000n;
        await w.meters.record(LOT_1, timeAt / 3600n - 1n, { ...emptyMeter(8n), availableGpuSec });
      }
      await leases.settle(leaseId, period);
    }
    await facility.distribute();
    await facility.declareInterestDefault(0);
    await facility.startAuction(LOT_1);
    await facility.connect(w.alice).buy(LOT_1, COST_1 * unit);
    if ((await leases.leaseOf(LOT_1)) !== leaseId || (await leases.lease(leaseId)).status.endAt !== 0n) return;
    const invoicedAssets = await leases.receivableAssets(facility, w.asset);
    expect(invoicedAssets, "rent of half a year").to.be.at.least((COST_1 * unit) / 20n); // half of what the rules demand
  };

  const cases: [string, Partial<Terms>][] = [
    ["a rent by the hour and no hours", { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 3_000_000n }],
    ["a credit of all rent below 99 % availability", { sla: [{ availabilityBps: 9_900n, creditBps: 10_000n }] }],
    ["a start in a year", { startAt: at("2027-12-31"), periodCount: 48 }],
  ];
  for (const [name, changed] of cases) {
    it(`under rules for lettings, by ${name}`, async () => {
      const w = await ruled();
      const leaseId = await tryLease(w, { periodCount: 60, ...changed });
      if (leaseId !== undefined) await expectRentOrFreedom(w, leaseId);
    });
  }

  it("without rules, by twenty years at a unit a month, signed after the interest was missed", async () => {
    const w = await enforcementWorld();
    const { facility, leases } = w;
    await w.perform();
    await w.distributeAt(0);
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 240n };
    const leaseId = await tryLease(w, { periodCount: 240, baseRentAssets: 1n, payment });
    if (leaseId === undefined) return;
    await w.enforceNow();
    await facility.startAuction(LOT_1);
    await facility.connect(w.alice).buy(LOT_1, COST_1 * w.unit);
    const boundUntilAt = await leases.unsettledUntilAt(leaseId);
    expect(boundUntilAt, "the buyer cannot use the lot until").to.be.below(at("2027-06-01"));
  });
});
