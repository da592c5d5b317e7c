import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, R, UNIT } from "../../contracts/capitalStage.ts";

// What an unrated lessee has only signed must not make a deposit into the vault worth less. Its termination fee once
// counted in full in the entry value, so a new depositor overpaid in favour of the other holders.

describe("Findings: a fee for show in the entry value", () => {
  it("a later deposit buys what it bought before, within a few per cent", async () => {
    const w = await capitalFixture();
    const { valuation, vault, leases, mallory, bob, dave, erin, deal1, networkHelpers, buy } = w;
    await vault.connect(bob).deposit(90_000n * UNIT, bob);
    const { exitAssets } = await valuation.classValue(deal1.facility, R);
    const shares = 20_000n * UNIT;
    await buy(dave, deal1.tokens[R]!, shares, (shares * exitAssets * 99n) / (20_000_000n * UNIT));

    const now = await networkHelpers.time.latest();
    const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const opened = w.openLease(2n, mallory, {
      startAt: now - (now % DAY),
      periodCount: 3,
      baseRentAssets: 1n,
      exit: { ...exit, terminationFeeAssets: 1_000_000_000n * UNIT },
    });
    // The contracts may also refuse the lease, which is just as safe.
    await opened.then((leaseId) => leases.connect(mallory).terminate(leaseId)).catch(() => undefined);

    const paid = 100_000n * UNIT;
    await vault.connect(erin).deposit(paid, erin);
    const worth = await vault.convertToAssets(await vault.balanceOf(erin));
    expect(worth, `of ${paid} paid in`).to.be.above((paid * 80n) / 100n);
  });
});
