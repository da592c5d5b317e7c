import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { PERFORMING, R, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// The principal account pays in place of late rent. When that rent comes, it must go back into the account. A covenant
// over three dates does not notice, because each three dates have three rents.

const RENT = 105_000n * USD;

/** Runs nine dates with a cover of 300,000 in the account. The lessee holds the residual class. */
async function run(isLate: boolean) {
  const w = await enforcementWorld({
    trapDscrBps: 13_500,
    amortiseDscrBps: 12_500,
    dscrPeriodCount: 3,
    covenantCureSec: 0,
  });
  const { facility, leases, carol } = w;
  await w.perform();
  const payment = { ...NO_CLAUSES.payment, dueSec: 864_000n, cureSec: 2_592_000n };
  const leaseId = await openLease(w, carol, { startAt: at("2026-12-31"), baseRentAssets: RENT, payment });
  await w.asset.mint(carol, 12n * RENT);
  await w.deposit(300_000n * USD);
  let incomeAssets = 0n;
  for (let i = 0n; i < 9n; ++i) {
    await settle(w, leaseId, i);
    if (isLate && i % 3n === 2n) await leases.connect(carol).pay(leaseId, i - 1n, RENT);
    if (isLate && i % 3n === 1n) await w.networkHelpers.time.increase(11 * DAY);
    else await leases.connect(carol).pay(leaseId, i, RENT);
    incomeAssets += (await w.incomes(facility.distribute()))[R]![0];
    expect(await facility.state()).to.equal(PERFORMING);
    expect((await facility.principalAssets()) + (await facility.deficiencyAssets())).to.equal(300_000n * USD);
  }
  return { incomeAssets, accountAssets: await facility.principalAssets() };
}

describe("Finding: late rent turned the principal account into the residual class's income", () => {
  it("leaves the account and the residual class what they have with punctual rent", async () => {
    expect(await run(true)).to.deep.equal(await run(false));
  });

  it("counts what a price paid in place of rent, and ends the deficiency with the senior classes", async () => {
    const w = await enforcementWorld();
    const { facility, leases, carol } = w;
    await w.perform();
    const exit = { ...NO_CLAUSES.exit, terminationFeeAssets: 5_000n * USD };
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 3n };
    const leaseId = await openLease(w, carol, { exit, payment });
    await w.networkHelpers.time.increase(DAY);
    await leases.connect(carol).terminate(leaseId);
    await w.runDate(facility);
    expect(await facility.deficiencyAssets()).to.equal(55_000n * USD);

    await w.deposit(900_000n * USD);
    for (let i = 1; i < 12; ++i) await w.runDate(facility);
    expect(await facility.deficiencyAssets()).to.equal(0n);
  });
});
