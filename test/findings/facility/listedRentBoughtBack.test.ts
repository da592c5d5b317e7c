import { expect } from "chai";
import { id } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { B, LOT_1, LOT_2, R, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

/** Lot 1 has an honest listed lease, 60,000 for 36 firm months. The sponsor's friend rents lot 2 for 12,500. */
async function residualGets(move: "honest" | "late and bought", renewalPeriodCount = 0) {
  const w = await enforcementWorld();
  const { sponsor, leases, mallory: friend, alice: lessee } = w;
  await w.admit(sponsor.address);
  const common = { payee: sponsor.address, startAt: at("2027-01-01") };
  const exit = {
    ...NO_CLAUSES.exit,
    minPeriodCount: 36n,
    renewalPeriodCount: BigInt(renewalPeriodCount),
    renewalRentBps: renewalPeriodCount > 0 ? 10_000n : 0n,
  };
  const good = await openLease(w, lessee, {
    ...common,
    periodCount: 36 - renewalPeriodCount,
    baseRentAssets: 60_000n * USD,
    exit,
  });
  if (renewalPeriodCount > 0) await leases.connect(lessee).renew(good);
  const own = await openLease(w, friend, { ...common, lotId: LOT_2, baseRentAssets: 12_500n * USD });
  const listings = [
    { lotId: LOT_1, leaseId: good },
    { lotId: LOT_2, leaseId: own },
  ];
  const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-01"), callableAt: 0 };
  const f = await w.subscribed(await w.createdWith({ listings }, dates));
  await f.startFunding();
  for (const [lotId, assets] of [
    [LOT_1, 600_000n],
    [LOT_2, 400_000n],
  ] as const) {
    await w.registry.connect(sponsor).offerLien(lotId, f);
    await f.connect(sponsor).draw(lotId, assets * USD);
  }
  await f.startPerforming();
  await f.connect(sponsor).withdraw(sponsor);
  for (let i = 0n; i < 36n; i++) {
    await leases.connect(lessee).prepay(good, 60_000n * USD);
    await settle(w, good, i);
    const isLate = i === 11n && move !== "honest";
    if (i < 12n) {
      if (!isLate) await leases.connect(friend).prepay(own, 12_500n * USD);
      await settle(w, own, i);
    }
    await w.networkHelpers.time.increaseTo(
      Math.max(Number(await f.awaitedUntilAt()), (await w.networkHelpers.time.latest()) + 2),
    );
    await w.runDate(f);
    if (!isLate) continue;
    await w.networkHelpers.time.increase(6 * DAY);
    await f.connect(sponsor).declareMaturityDefault(B);
    await w.depreciate();
    await f.connect(sponsor).startAuction(LOT_1);
    await f.connect(sponsor).buy(LOT_1, 2_040_000n * USD);
    expect(await f.recourseAssets()).to.be.closeTo(600_000n * USD, 100n * USD);
    await leases.connect(friend).pay(own, i, 12_500n * USD);
  }
  return await f.unclaimedAssets(await f.classToken(R));
}

describe("Finding: an operator's own default took a listed lease's rent from the residual class", () => {
  it("leaves the residual class the rent that the senior classes leave", async () => {
    const honest = await residualGets("honest");
    expect(await residualGets("late and bought")).to.be.at.least(honest);
    expect(await residualGets("late and bought", 24), "renewed before the listing").to.be.at.least(honest);
  });
});

describe("Finding: buySeen did not see the boards", () => {
  it("refuses a bid after the operator swapped every board", async () => {
    const w = await enforcementWorld();
    await w.enforce();
    await w.facility.startAuction(LOT_1);
    const seen = await w.facility.offerHash(LOT_1);
    await w.registry.connect(w.sponsor).swapDevices(LOT_1, id("junk"));
    await expect(w.facility.connect(w.carol).buySeen(LOT_1, 600_000n * USD, false, seen)).to.be.revertedWithCustomError(
      w.facility,
      "Facility_NotAsSeen",
    );
  });
});
