import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { at, BASE, DUE_SEC, ENDS, leasedStage, networkHelpers, settled, type Terms } from "../leasesStage.ts";

// The lease starts on 31 January 2030. Its first invoice is unpaid, and the default ends it on 16 March, after 16 of the
// second period's 31 days.

const { time } = networkHelpers;
const DAY = 86_400;
const FEE = BASE / 4n;
const END_AT = at("2030-03-16");
/** The base rent of so many days of the second period. */
const daysRent = (dayCount: bigint) => (BASE * dayCount) / 31n;
const REST = BASE - daysRent(16n);

const owing = (exit: Partial<Terms["exit"]>, changed: Partial<Terms> = {}) =>
  settled(1, { periodCount: 6, exit: { ...NO_CLAUSES.exit, terminationFeeAssets: FEE, ...exit }, ...changed });

/** Declares the default, and returns the number and the sum of its invoice. */
async function damagesOf({ leases }: Awaited<ReturnType<typeof owing>>, endAt = END_AT) {
  await time.setNextBlockTimestamp(endAt - 1);
  const { blockNumber } = (await (await leases.declareDefault(1, 0)).wait())!;
  const invoices = await leases.queryFilter(leases.filters.FeeInvoiced(), blockNumber);
  return invoices.flatMap(({ args }) => [args.periodIndex, args.dueAssets]);
}

describe("Leases: damages", () => {
  const cases: [string, Partial<Terms["exit"]>, bigint][] = [
    ["the fee alone, without firm months and notice", {}, 4n * FEE],
    ["the rent of the notice", { noticeSec: BigInt(3 * DAY) }, daysRent(19n) - daysRent(16n) + 4n * FEE],
    ["no fee for a period that the notice reaches", { noticeSec: BigInt(18 * DAY) }, REST + BASE / 10n + 3n * FEE],
    [
      "the firm months, which include the notice",
      { minPeriodCount: 4n, noticeSec: BigInt(DAY) },
      REST + 2n * BASE + 2n * FEE,
    ],
    ["no more than the lease has, however long the notice", { noticeSec: BigInt(366 * DAY) }, REST + 4n * BASE],
    ["no more than the lease has, however many months are firm", { minPeriodCount: 2n ** 32n - 1n }, REST + 4n * BASE],
  ];
  for (const [name, exit, assets] of cases) {
    it(`are ${name}`, async () => {
      expect(await damagesOf(await owing(exit))).to.deep.equal([2n, assets]);
    });
  }

  it("have the lower rent of renewed months", async () => {
    const world = await owing({ minPeriodCount: 8n, renewalPeriodCount: 2n, renewalRentBps: 5_000n });
    await world.leases.connect(world.lessee).renew(1);
    expect(await damagesOf(world)).to.deep.equal([2n, REST + 5n * BASE]);
  });

  it("have no rent under a rent by the hour", async () => {
    const world = await owing({ minPeriodCount: 4n }, { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 2n });
    expect(await damagesOf(world)).to.deep.equal([2n, 2n * FEE]);
  });

  it("are nothing once the lease is over", async () => {
    expect(await damagesOf(await owing({ minPeriodCount: 6n }, { periodCount: 1 }))).to.deep.equal([]);
  });

  it("leave the fee of an earlier notice as it is, and add the rent that the notice had left", async () => {
    const world = await owing({ noticeSec: BigInt(10 * DAY) });
    const { leases, lessee, payee } = world;
    await time.setNextBlockTimestamp(at("2030-03-10") - 1);
    await leases.connect(lessee).terminate(1);
    const assets = daysRent(20n) - daysRent(16n);
    expect(await damagesOf(world)).to.deep.equal([6n, assets]);
    expect((await leases.receivable(1, 2)).assets).to.equal(4n * FEE);
    const ages = await leases.unpaidAssets(1, payee);
    expect(ages.reduce((sum, age) => sum + age)).to.equal(BASE + 4n * FEE + assets);
  });

  it("can be read and paid after a default in the last period, although no period has their number", async () => {
    const world = await owing({ minPeriodCount: 2n }, { periodCount: 2 });
    const { leases, lessee } = world;
    await expect(leases.receivable(1, 2)).to.be.revertedWithCustomError(leases, "Lease_UnknownPeriod");
    expect(await damagesOf(world)).to.deep.equal([2n, REST]);
    await expect(leases.connect(lessee).pay(1, 2, REST)).to.emit(leases, "Paid");
    expect((await leases.lease(1)).status.owedAssets).to.equal(BASE);
    for (const refused of [() => leases.receivable(1, 3), () => leases.periodAt(1, 2)])
      await expect(refused()).to.be.revertedWithCustomError(leases, "Lease_UnknownPeriod");
  });

  it("are prices of the day on which they are paid, with their late fee, and the rent stays rent", async () => {
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(DUE_SEC), lateFeeBps: 3_600n };
    const world = await owing({}, { payment });
    const { leases, lessee, payee, coin } = world;
    await leases.connect(lessee).pay(1, 0, BASE / 2n);
    await damagesOf(world);
    const paidAt = END_AT - 1 + DUE_SEC + DAY;
    const priceAssets = BASE + BASE / 1_000n;
    await time.setNextBlockTimestamp(paidAt);
    await leases.connect(lessee).pay(1, 2, priceAssets);
    expect(await leases.collectableOf(payee, coin)).to.deep.equal([BASE / 2n, priceAssets]);
    expect(await leases.takingsAfter(payee, coin, ENDS[0])).to.deep.equal([BASE / 2n, priceAssets]);
    expect(await leases.takingsAfter(payee, coin, paidAt - DAY)).to.deep.equal([0n, priceAssets]);
    await leases.connect(payee).collect(coin);
    expect(await leases.collectableOf(payee, coin)).to.deep.equal([0n, 0n]);
  });
});

describe("Leases: rentAt", () => {
  it("has every period that the lease has or may get, whole, and no other", async () => {
    const exit = { ...NO_CLAUSES.exit, renewalPeriodCount: 2n, renewalRentBps: 9_999n };
    const { leases, lessee, payee } = await leasedStage({ baseRentAssets: 1_001n, exit });
    const rents = () => Promise.all([0, 2, 3, 4].map((periodIndex) => leases.rentAt(1, periodIndex)));
    expect(await rents()).to.deep.equal([1_001n, 1_001n, 1_000n, 1_000n]);
    await leases.connect(lessee).renew(1);
    await leases.connect(payee).endOptions(1);
    await time.increaseTo(ENDS[0]);
    await leases.connect(lessee).terminate(1);
    expect(await rents()).to.deep.equal([1_001n, 1_001n, 1_000n, 1_000n]);
    await expect(leases.rentAt(1, 5)).to.be.revertedWithCustomError(leases, "Lease_UnknownPeriod").withArgs(1, 5, 5);
    await expect(leases.rentAt(2, 0)).to.be.revertedWithCustomError(leases, "Lease_Unknown");
  });
});
