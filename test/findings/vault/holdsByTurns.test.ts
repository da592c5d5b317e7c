import { expect } from "chai";
import { id } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, COMMISSIONED_AT, DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
import { LIMITS } from "../../contracts/capitalValues.ts";
import { MODEL } from "../../contracts/reports.ts";

// The vault must pay who waits. A value that jumped was once held, and one held class stopped the whole vault. The
// operator of lots in five facilities could hold them by turns, for as long as it liked.

const DAYS = 10;

describe("Findings: holds of several facilities by turns", () => {
  it("the vault pays who waits within a week", async () => {
    const w = await capitalFixture();
    const { ethers, facilities, registry, valuation, vault, leases, asset, sponsor, mallory, carol, dave } = w;
    const { time } = w.networkHelpers;
    const deals = w.deals.map(({ facility }, i) => ({ facility, lotIds: w.lotIds[i]! }));

    // Three more facilities like the second one. The vault has 1,000 of each.
    const { settings } = (await facilities.queryFilter(facilities.filters.FacilityCreated()))[1]!.args;
    const types = facilities.interface.getFunction("create").inputs[0]!;
    const plain = types.walk([...(settings as never as unknown[])], (_, value: unknown) => value) as unknown[];
    for (const lotId of [4n, 5n, 6n]) {
      const now = await time.latest();
      const dates: Record<string, number> = { raiseUntilAt: now + DAY, firstPaymentAt: now - (now % DAY) + 28 * DAY };
      const own = plain.map((value, i) => dates[types.components![i]!.name] ?? value) as never;
      const facility = await ethers.getContractAt("Facility", await facilities.create.staticCall(own));
      await facilities.create(own);
      await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 625_000n * UNIT, COMMISSIONED_AT, id(`${lotId}`));
      await registry.attest(lotId, 3, 2n ** 40n, id("report"));
      await valuation.appraise(facility, []);
      await vault.list(facility, A, 2_000n * UNIT);
      await vault.subscribe(await facility.classToken(A), 1_000n * UNIT);
      await asset.connect(dave).approve(facility, ethers.MaxUint256);
      await facility.connect(dave).subscribe(A, 399_000n * UNIT);
      await facility.connect(dave).subscribe(1, 100_000n * UNIT);
      await facility.startFunding();
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, 500_000n * UNIT);
      await valuation.appraise(facility, [lotId]);
      deals.push({ facility, lotIds: [lotId] });
    }
    const appraise = async () => {
      await w.report();
      for (const { facility, lotIds } of deals) await valuation.appraise(facility, lotIds);
    };

    await vault.connect(carol).requestRedeem((await vault.balanceOf(carol)) / 2n, carol, carol);
    const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const turnHours = LIMITS.holdSec / HOUR - 2;
    for (let turn = 0; turn * turnHours < DAYS * 24; ++turn) {
      const { facility, lotIds } = deals[turn % deals.length]!;
      const now = await time.latest();
      const leaseId = await w
        .openLease(lotIds[0]!, mallory, {
          payee: await facility.getAddress(),
          startAt: now - (now % DAY),
          periodCount: 240,
          baseRentAssets: 1n,
          exit: { ...exit, terminationFeeAssets: 0n },
        })
        .catch(() => 0n);
      await appraise();
      await leases
        .connect(mallory)
        .terminate(leaseId)
        .catch(() => undefined);
      // An honest keeper, all day long.
      for (let hour = 0; hour < turnHours; hour += 2) {
        await time.increase(2 * HOUR);
        if (hour === 0) await leases.settle(leaseId, 0).catch(() => undefined);
        if (hour === 0) await w.fixYesterday(200).catch(() => undefined);
        if (hour === 0 || hour === turnHours - 2) await appraise();
        await vault.fulfil().catch(() => undefined);
      }
    }
    expect(await vault.maxWithdraw(carol), `after ${DAYS} days`).to.be.above(49_000n * UNIT);
  });
});
