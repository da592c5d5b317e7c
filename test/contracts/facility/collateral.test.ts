import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, openLease, settle, type EnforcementWorld } from "../enforcementWorld.ts";
import { at, createWorld, DAY, LOT, trapOn, USD, type World } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// The price at which a lot may leave outside enforcement. The administrator acts for the security agent.

describe("Facility: the release price of a lot", () => {
  let w: World;
  const [LOST, LARGE, OTHER] = [1n, 2n, 3n];
  // With the interest of the first period, 7,000, and a fee of 500.
  const DEBT = 707_500n * USD;

  /** The lost lot is less than a tenth of the pool, also without the third. It carries 6 % of what was drawn. */
  const renewed = setUpOnce(async () => {
    const world = await createWorld({ change: trapOn({ minCoverageBps: 9_000 }) });
    await world.fund();
    for (const [lotId, cost, drawn] of [
      [LOST, 100_000n, 60_000n],
      [LARGE, 925_000n, 740_000n],
      [OTHER, 250_000n, 200_000n],
    ] as const) {
      await world.offerLot(lotId, cost * USD);
      await world.facility.connect(world.sponsor).draw(lotId, drawn * USD);
    }
    await world.facility.startPerforming();
    await world.appraisal.setCoverage(LOST, at("2026-12-31"), 0);
    await world.facility.declareCoverage(LOST, at("2026-12-31"));
    await world.appraisal.setLotAssets(LOST, 0n, 0n);
    return world;
  });
  beforeEach(async () => {
    w = await renewed();
  });

  const costs = (priceAssets: bigint) =>
    expect(w.facility.releaseLost(LOST, 0))
      .to.be.revertedWithCustomError(w.facility, "Facility_PriceAbove")
      .withArgs(LOST, priceAssets, 0);
  const partOf = (debtAssets: bigint) => (debtAssets * 6n) / 100n;
  const give = (assets: bigint) => w.asset.mint(w.target, assets).then(() => w.facility.sync());
  const payPrice = (assets: bigint) => w.rent.connect(w.mallory).payPrice(w.asset, w.target, assets);

  it("is the greater of the lot's part of the net debt and its book value", async () => {
    expect(await w.facility.netDebtAssets()).to.equal(DEBT);
    const part = partOf(DEBT);
    for (const [book, price] of [
      [0n, part],
      [part - 1n, part],
      [part + 1n, part + 1n],
      [2_000_000n * USD, 2_000_000n * USD],
    ] as const) {
      await w.appraisal.setLotAssets(LOST, 0n, book);
      await costs(price);
    }
  });

  it("does not depend on what another lot is worth", async () => {
    await w.appraisal.setLotAssets(LARGE, 0n, 2_000_000n * USD);
    await costs(partOf(DEBT));
  });

  it("is rounded up", async () => {
    await give(1n);
    await costs(partOf(DEBT));
  });

  it("counts interest and fees up to the first date that can use the price", async () => {
    await w.networkHelpers.time.increaseTo(at("2027-01-31T23:59:59Z"));
    expect(await w.facility.netDebtAssets()).to.equal(DEBT);
    await w.networkHelpers.time.increase(1);
    expect(await w.facility.netDebtAssets()).to.equal(DEBT + 7_500n * USD);
    await w.facility.distribute();
    expect(await w.facility.netDebtAssets(), "all of it unpaid").to.equal(DEBT + 7_500n * USD);
  });

  it("has the debt of a lot that was bought, also before that lot is handed over and its price collected", async () => {
    await w.rent.setLease(OTHER, 1, w.target);
    await w.rent.setPurchaser(1, w.mallory);
    await payPrice(100_000n * USD);
    const price = ((DEBT - 100_000n * USD) * 60n) / 800n;
    await costs(price);
    await w.facility.collect();
    await costs(price);
  });

  it("does not fall by rent, which can return to whoever paid it", async () => {
    await w.rent.connect(w.mallory).pay(w.asset, w.target, 300_000n * USD);
    await costs(partOf(DEBT));
    await w.facility.collect();
    await costs(partOf(DEBT));
  });

  it("falls by found money and by the reserve", async () => {
    await give(500_000n * USD);
    await costs(partOf(DEBT - 500_000n * USD));
    await w.pay(100_000n * USD);
    const { facility } = w;
    expect(await facility.reserveAssets()).to.equal(10_000n * USD);
    // The next date is a month away, with 1 % of interest and the fee.
    const owed = await facility.outstandingAssets(0);
    const held = 10_000n * USD + (await facility.principalAssets());
    expect(await facility.netDebtAssets()).to.be.closeTo(owed + owed / 100n + 500n * USD - held, 1n);
  });

  it("is one unit once prices cover the debt", async () => {
    await payPrice(DEBT - 100n);
    await costs(6n);
    await payPrice(100n);
    await costs(1n);
  });

  it("is the lot's cost where there is no appraisal", async () => {
    w = await createWorld({ change: (settings) => ({ ...settings, appraisal: ZeroAddress }) });
    await w.perform();
    await payPrice(DEBT);
    await w.pay(0n);
    await w.facility.startAuction(LOT);
    expect(await w.facility.auctionPriceAssets(LOT)).to.equal(1_250_000n * USD);
  });
});

describe("Facility: a lease that it has not listed", () => {
  let w: EnforcementWorld;

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
    await w.perform();
  });

  it("gets no lot by a query of the release price that runs out of gas", async () => {
    const leaseId = await openLease(w, w.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 1n } });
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

  it("breaks nothing by extreme numbers in its clauses", async () => {
    const most = 2n ** 128n - 1n;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: most, terminationFeeAssets: most };
    const leaseId = await openLease(w, w.mallory, { exit, baseRentAssets: most, periodCount: 240 });
    await settle(w, leaseId, 0n);
    await w.leases.connect(w.mallory).terminate(leaseId);
    expect(await w.facility.releaseAssets(LOT_1, w.asset)).to.equal(MaxUint256);
    await w.facility.distribute();
  });
});
