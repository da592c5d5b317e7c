import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  LOT_1,
  LOT_2,
  enforcementWorld,
  meterPeriod,
  openLease,
  settle,
  type EnforcementWorld,
} from "../enforcementWorld.ts";
import { at, CASH_TRAP, createWorld, trapOn, US, type World } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// The price at which a lot may leave. Here the sponsor, the operator and the lessee are one person, who wants the lots
// for less than the classes are owed on them.

const DAY = 86_400;

// Only a facility without terms releases a lot to a lessee whose option it has not listed.

describe("Facility: the release price of a lot", () => {
  let w: EnforcementWorld;

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
    await w.perform();
  });

  const least = (lotId: bigint) => w.facility.releaseAssets(lotId, w.asset);
  const optionAt = async (lotId: bigint, price: bigint) =>
    openLease(w, w.mallory, { lotId, exit: { ...NO_CLAUSES.exit, purchaseAssets: price * w.unit } });
  /** Sets a lot's book value. 600,000 and 400,000 were drawn, and the seniors are owed 800,000 of it. */
  const worth = async (lotId: bigint, book: bigint) => w.appraisal.setLotAssets(lotId, 0n, book * w.unit);
  // With the interest of the first period, 6,000 and 2,500, and a fee of 500.
  const DEBT = 809_000n;

  it("is the lot's part of the net debt, or its book value up to what all classes are owed", async () => {
    expect(await w.facility.netDebtAssets()).to.equal(DEBT * w.unit);
    for (const [book, price] of [
      [0n, 485_400n],
      [485_399n, 485_400n],
      [485_401n, 485_401n],
      [2_000_000n, DEBT + 200_000n],
    ] as const) {
      await worth(LOT_1, book);
      expect(await least(LOT_1), String(book)).to.equal(price * w.unit);
    }
  });

  it("does not depend on what the other lot is worth", async () => {
    await worth(LOT_1, 0n);
    await worth(LOT_2, 2_000_000n);
    expect(await least(LOT_1)).to.equal(485_400n * w.unit);
  });

  it("counts interest and fees up to the first date that can use the price", async () => {
    await w.networkHelpers.time.increaseTo(at("2027-01-31T23:59:59Z"));
    expect(await w.facility.netDebtAssets()).to.equal(DEBT * w.unit);
    await w.networkHelpers.time.increase(1);
    expect(await w.facility.netDebtAssets()).to.equal((DEBT + 9_000n) * w.unit);
    await w.facility.distribute();
    expect(await w.facility.netDebtAssets(), "all of it unpaid").to.equal((DEBT + 9_000n) * w.unit);
  });

  it("is all that is left for the last lot, also a second after the other was bought and not handed over", async () => {
    for (const lotId of [LOT_1, LOT_2]) await worth(lotId, 0n);
    const [first, second] = [await optionAt(LOT_1, 500_000n), await optionAt(LOT_2, 308_999n)];
    await w.networkHelpers.time.increase(DAY);
    await w.leases.connect(w.mallory).purchase(first);
    expect(await w.facility.isPledged(LOT_1)).to.equal(true);
    expect(await least(LOT_2)).to.equal(309_000n * w.unit);
    await w.facility.collect();
    await expect(w.leases.connect(w.mallory).purchase(second))
      .to.be.revertedWithCustomError(w.leases, "Lease_PriceTooLow")
      .withArgs(second, 308_999n * w.unit, 309_000n * w.unit);
  });

  it("does not fall by rent or by a gift", async () => {
    await worth(LOT_1, 0n);
    const leaseId = await openLease(w, w.mallory, { lotId: LOT_2 });
    await w.leases.connect(w.mallory).prepay(leaseId, 300_000n * w.unit);
    await meterPeriod(w, leaseId, 0n);
    const before = await least(LOT_1);
    await w.deposit(500_000n * w.unit);
    await w.leases.settle(leaseId, 0n);
    expect(await least(LOT_1)).to.equal(before);
    await w.facility.collect();
    expect(await w.facility.periodRentAssets()).to.be.above(0n);
    expect(await least(LOT_1)).to.equal(before);
  });

  it("falls to nothing once prices cover every class, and not before", async () => {
    const leaseId = await optionAt(LOT_1, DEBT + 199_999n);
    await w.networkHelpers.time.increase(DAY);
    await w.leases.connect(w.mallory).purchase(leaseId);
    expect([await w.facility.netDebtAssets(), await least(LOT_2)]).to.deep.equal([0n, w.unit]);
  });

  it("needs enough gas: a query that ran out of gas does not count as no release price", async () => {
    const leaseId = await optionAt(LOT_1, 1n);
    await w.networkHelpers.time.increase(DAY);
    const { purchase } = w.leases.connect(w.mallory);
    for (let gasLimit = 60_000n; gasLimit <= 900_000n; gasLimit += 20_000n) {
      const isRefused = await purchase.staticCall(leaseId, { gasLimit }).then(
        () => false,
        () => true,
      );
      expect(isRefused, String(gasLimit)).to.equal(true);
    }
  });

  it("cannot be broken by extreme numbers in a lease's clauses", async () => {
    const most = 2n ** 128n - 1n;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: most, terminationFeeAssets: most };
    const leaseId = await openLease(w, w.mallory, { exit, baseRentAssets: most, periodCount: 240 });
    await settle(w, leaseId, 0n);
    await w.leases.connect(w.mallory).terminate(leaseId);
    expect(await least(LOT_2)).to.equal(500_000n * w.unit);
    await w.facility.distribute();
  });
});

describe("Facility: the release price of a lot, where there is no appraisal", () => {
  let w: World;

  const renewed = setUpOnce(async () => {
    const world = await createWorld({
      withoutTerms: true,
      couponBps: 10_000,
      change: (settings) => trapOn({ countries: [US] })({ ...settings, appraisal: ZeroAddress }),
    });
    await world.fund();
    for (const [lotId, drawn] of [
      [LOT_1, 600_000n],
      [LOT_2, 400_000n],
    ] as const) {
      await world.offerLot(lotId, (drawn * world.unit * 10n) / 8n);
      await world.facility.connect(world.sponsor).draw(lotId, drawn * world.unit);
    }
    await world.facility.startPerforming();
    return world;
  });
  beforeEach(async () => {
    w = await renewed();
  });

  const least = (lotId: bigint) => w.facility.releaseAssets(lotId, w.asset);

  it("is the lot's cost, or its part of the net debt once that is more", async () => {
    expect(await least(LOT_1)).to.equal(750_000n * w.unit);
    // Twelve months of 100 % on 700,000, and their fees.
    await w.networkHelpers.time.increaseTo(at("2027-12-31"));
    const debt = (await w.facility.owedAssets(A)) + 6_000n * w.unit;
    expect(debt).to.be.closeTo(1_406_000n * w.unit, 12n);
    expect(await least(LOT_1)).to.equal(debt - (debt * 4n) / 10n);
  });

  it("is nothing for a lot that is not pledged", async () => {
    expect(await least(9n)).to.equal(0n);
  });

  it("does not fall by money that is paid in during a cash trap, which a cure would pass on", async () => {
    await w.pledges.setCountry(LOT_2, "0x4445");
    await w.facility.declareCountry(LOT_2);
    expect(await w.facility.state()).to.equal(CASH_TRAP);
    await w.asset.mint(w.target, 500_000n * w.unit);
    await w.facility.sync();
    expect(await least(LOT_1)).to.equal(750_000n * w.unit);
  });
});
