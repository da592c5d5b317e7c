import { expect } from "chai";
import type { Signer } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import type { Facility } from "../../../types/facility/Facility.ts";
import {
  B,
  LOT_1,
  LOT_2,
  R,
  enforcementWorld,
  openLease,
  settle,
  signTerms,
  type EnforcementWorld,
} from "../../contracts/enforcementWorld.ts";
import { NO_TERMS, DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { STEPPED_TYPES, type Terms, domainOf } from "../../contracts/leasesStage.ts";

const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-01") };
const common = (w: EnforcementWorld) => ({ payee: w.sponsor.address, startAt: at("2027-01-01") });
async function open(w: EnforcementWorld, lessee: Signer, changed: Partial<Terms>, ...pairs: [number, number][]) {
  if (pairs.length === 0) return openLease(w, lessee, { ...common(w), ...changed });
  const { terms } = await signTerms(w, lessee, { ...common(w), ...changed });
  const steps = pairs.map(([fromPeriodIndex, rentBps]) => ({ fromPeriodIndex, rentBps }));
  const signature = await lessee.signTypedData(await domainOf(w.leases), STEPPED_TYPES, { terms, steps });
  await w.leases.connect(w.sponsor).openWithSteps(terms, steps, signature);
  return w.leases.leaseCount();
}
const listed = (one: bigint, two = 0n) => [
  { lotId: LOT_1, leaseId: one },
  { lotId: LOT_2, leaseId: two },
];
async function perform(w: EnforcementWorld, f: Facility) {
  await (await w.subscribed(f)).startFunding();
  for (const [lotId, assets] of [
    [LOT_1, 600_000n],
    [LOT_2, 400_000n],
  ] as const) {
    await w.registry.connect(w.sponsor).offerLien(lotId, f);
    await f.connect(w.sponsor).draw(lotId, assets * USD);
  }
  await f.startPerforming();
  return f;
}
const until = async (w: EnforcementWorld, timeAt: number | bigint) =>
  w.networkHelpers.time.increaseTo(Math.max(Number(timeAt), (await w.networkHelpers.time.latest()) + 2));

describe("Finding: rules that took a rent with steps for a level one", () => {
  it("gives no recourse for falling rent that no notice can escape", async () => {
    const run = async (isBought: boolean) => {
      const w = await enforcementWorld();
      const { sponsor, leases, mallory: friend, alice } = w;
      await w.admit(sponsor.address);
      const exit = { ...NO_CLAUSES.exit, minPeriodCount: 12n, terminationFeeAssets: 45_000n * USD };
      const good = await open(w, alice, { periodCount: 36, baseRentAssets: 60_000n * USD, exit }, [24, 5000]);
      const own = await open(w, friend, { lotId: LOT_2, baseRentAssets: 12_500n * USD });
      const f = await perform(w, await w.createdWith({ listings: listed(good, own) }, { ...dates, callableAt: 0 }));
      for (let i = 0n; i < 36n; i++) {
        await leases.connect(alice).prepay(good, await leases.rentAt(good, i));
        await settle(w, good, i);
        const isLate = i === 11n && isBought;
        if (i < 12n) {
          if (!isLate) await leases.connect(friend).prepay(own, 12_500n * USD);
          await settle(w, own, i);
        }
        await until(w, await f.awaitedUntilAt());
        await w.runDate(f);
        if (!isLate) continue;
        await w.networkHelpers.time.increase(6 * DAY);
        await f.declareMaturityDefault(B);
        await f.startAuction(LOT_1);
        await f.connect(sponsor).buy(LOT_1, 1_830_000n * USD);
        await leases.connect(friend).pay(own, i, 12_500n * USD);
      }
      return f.unclaimedAssets(await f.classToken(R));
    };
    // A notice can save at most a part of one month.
    const honest = await run(false);
    expect(await run(true)).to.be.at.least(honest - 60_000n * USD);
  });

  it("refinances after a notice", async () => {
    const w = await enforcementWorld();
    const exit = { ...NO_CLAUSES.exit, noticeSec: BigInt(360 * DAY) };
    const id = await open(w, w.alice, { periodCount: 36, exit }, [12, 10_300]);
    const f = await perform(w, await w.createdWith({ listings: listed(id) }, { ...dates, callableAt: 1 }));
    await until(w, at("2027-01-03"));
    await w.leases.connect(w.alice).terminate(id);
    await w.asset.mint(f, 50_000n * USD);
    await f.sync();
    await expect(w.createdWith({ listings: listed(id) }, dates)).to.revert(w.ethers);
    const next = await w.subscribed(await w.createdWith({ listings: listed(0n) }, dates));
    await next.startFunding();
    await w.appraisal.setValue(f, { valueAssets: 1, hardwareAssets: 1, computedAt: at("2027-01-03"), maxAgeSec: DAY });
    await next.connect(w.sponsor).refinance(f, [
      { lotId: LOT_1, assets: 600_000n * USD },
      { lotId: LOT_2, assets: 400_000n * USD },
    ]);
    expect(await next.steppedCount()).to.equal(1n);
  });

  it("holds the mean of a falling rent to the least rent", async () => {
    const w = await enforcementWorld();
    const id = await open(w, w.mallory, { periodCount: 240, baseRentAssets: 60_000n * USD }, [24, 5_000]);
    const f = await w.createdWith({ listings: listed(id), letting: { ...NO_TERMS.letting, minRentBps: 9000 } }, dates);
    await expect(perform(w, f))
      .to.be.revertedWithCustomError(f, "Facility_RentTooLow")
      .withArgs(LOT_1, 396_000n * USD, 675_000n * USD);
  });
});
