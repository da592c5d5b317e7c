import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  AUCTION,
  B,
  listLease,
  LOT_1,
  LOT_2,
  R,
  RENT,
  enforcementWorld,
  openLease,
  settle,
} from "../enforcementWorld.ts";
import {
  BALLOON,
  CLOSED,
  DAY,
  FEE,
  FEE_EXCESS,
  INTEREST,
  LOT,
  PRINCIPAL,
  RESERVE,
  RESIDUAL,
  RESIDUAL_CLASS,
  SENIOR_CLASS,
  TURBO,
  USD,
  createWorld,
  type Settings,
  type World,
} from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// 700,000 at 12 % in twelve level payments, a fee of 500 a date and a reserve of 10,000.
const LEVEL = 62_194_152_075n;
const SERVICE = LEVEL + 500n * USD;
const FIRST_LEFT = 707_000n * USD - LEVEL;
const RAY = 10n ** 27n;

const up = (assets: bigint, times: bigint, by: bigint) => (assets * times + by - 1n) / by;
const key = (kind: number, subjectIndex = 0) => `${kind}.${subjectIndex}`;

async function performing(change?: (settings: Settings) => Settings) {
  const w = await createWorld(change === undefined ? {} : { change });
  await w.perform();
  return w;
}
const payPrice = (w: World, assets: bigint) => w.rent.connect(w.mallory).payPrice(w.asset, w.target, assets);
const give = async (w: World, assets: bigint) => {
  await w.asset.mint(w.target, assets);
  return w.facility.sync();
};
const beforeResidual = (steps: Settings["performingSteps"], kind: number) =>
  steps.toSpliced(-1, 0, { kind, subjectIndex: 0 });

describe("Facility: the principal account", () => {
  let w: World;

  const renewed = setUpOnce(performing);
  beforeEach(async () => {
    w = await renewed();
  });

  it("takes prices and found money, and is a part of the collections", async () => {
    await payPrice(w, 5n);
    expect(await w.facility.capitalAssets(), "a price that waits").to.equal(5n);
    await w.rent.connect(w.mallory).pay(w.asset, w.target, 300n);
    await expect(w.facility.collect()).to.emit(w.facility, "PrincipalBooked").withArgs(5, 0);
    await expect(give(w, 20n)).to.emit(w.facility, "PrincipalBooked").withArgs(0, 20);
    const { principalAssets, capitalAssets, periodRentAssets, collectionsAssets, cashAssets } = w.facility;
    const views = [principalAssets, capitalAssets, periodRentAssets, collectionsAssets, cashAssets];
    expect(await Promise.all(views.map((view) => view()))).to.deep.equal([25n, 25n, 300n, 325n, 325n]);
  });

  it("keeps found money while rent pays what is due", async () => {
    await give(w, 900_000n * USD);
    const paid = await w.pay(100_000n * USD);
    expect(paid.get(key(RESIDUAL, 1))?.paid).to.equal(90_000n * USD - SERVICE);
    expect(await w.facility.outstandingAssets(SENIOR_CLASS)).to.equal(FIRST_LEFT);
    expect(await w.facility.principalAssets()).to.equal(900_000n * USD);
  });

  it("pays what is due in the list's order, but does not fill the reserve", async () => {
    await give(w, 8_000n * USD);
    const paid = await w.pay(0n);
    const kinds = [FEE, INTEREST, RESERVE, PRINCIPAL];
    expect(kinds.map((kind) => paid.get(key(kind))?.paid)).to.deep.equal([500n * USD, 7_000n * USD, 0n, 500n * USD]);
    expect(await w.facility.missedAt(SENIOR_CLASS)).to.equal(0n);
  });

  it("uses found money first and prices last, and prepays with prices alone", async () => {
    await give(w, 100_000n * USD);
    await payPrice(w, 50_000n * USD);
    await w.toDate(0);
    const run = w.facility.distribute();
    await expect(run)
      .to.emit(w.facility, "PrincipalUsed")
      .withArgs(0, 50_000n * USD, SERVICE);
    const scaleRay = up(RAY, FIRST_LEFT - 50_000n * USD, FIRST_LEFT);
    await expect(run)
      .to.emit(w.facility, "ClassPrepaid")
      .withArgs(0, SENIOR_CLASS, 50_000n * USD, scaleRay);
    expect(await w.facility.principalAssets()).to.equal(100_000n * USD - SERVICE);
  });

  it("scales the later instalments and the debt service by a prepayment, rounded up", async () => {
    await payPrice(w, 300_000n * USD);
    await w.pay(100_000n * USD);
    const left = FIRST_LEFT - 300_000n * USD;
    const scaleRay = up(RAY, left, FIRST_LEFT);
    const second = up(FIRST_LEFT + FIRST_LEFT / 100n - LEVEL, scaleRay, RAY);
    const paid = await w.pay(100_000n * USD);
    expect(paid.get(key(PRINCIPAL))?.due).to.equal(left - second);
    expect((await w.facility.classAt(SENIOR_CLASS)).scheduledAssets).to.equal(second);
    expect((await w.facility.coverAt(1)).serviceAssets).to.equal(left / 100n + left - second);
  });

  it("pays the residual class nothing while the seniors lack a unit, and then all as principal", async () => {
    const owed = 707_500n * USD;
    const start = await w.networkHelpers.takeSnapshot();
    await give(w, 100_000n * USD);
    await payPrice(w, owed - SERVICE - 1n);
    expect((await w.pay(0n)).get(key(RESIDUAL, 1))?.paid).to.equal(0n);
    expect(await w.facility.outstandingAssets(SENIOR_CLASS)).to.equal(1n);
    await start.restore();
    await give(w, 100_000n * USD);
    await payPrice(w, owed - SERVICE);
    const rest = 100_000n * USD - SERVICE;
    expect((await w.pay(0n)).get(key(RESIDUAL, 1))).to.deep.equal({ due: rest, paid: rest });
    expect(await w.facility.outstandingAssets(RESIDUAL_CLASS)).to.equal(300_000n * USD - rest);
  });

  it("keeps a price from a date whose day had passed when it came", async () => {
    await w.toDate(0);
    await w.networkHelpers.time.increase(DAY);
    await payPrice(w, 300_000n * USD);
    await give(w, 7n);
    await expect(w.facility.distribute())
      .to.emit(w.facility, "SetAside")
      .withArgs(0, 0, 300_000n * USD, 300_000n * USD + 7n, 0, 0);
    expect(await w.facility.outstandingAssets(SENIOR_CLASS)).to.equal(700_000n * USD);
    await w.networkHelpers.time.increase(6 * DAY);
    await expect(w.facility.declareInterestDefault(SENIOR_CLASS)).to.be.revertedWithCustomError(
      w.facility,
      "Facility_CashCovers",
    );
    await w.pay(0n);
    expect(await w.facility.principalAssets()).to.equal(0n);
  });

  it("has all principal due once the last lot is bought, so rent, reserve and found money repay it", async () => {
    await w.pay(100_000n * USD);
    await w.rent.setLease(LOT, 1, w.target);
    await w.rent.setPurchaser(1, w.mallory);
    await give(w, 200_000n * USD);
    const paid = await w.pay(100_000n * USD);
    const repaid = 309_500n * USD - FIRST_LEFT / 100n;
    expect(paid.get(key(PRINCIPAL))).to.deep.equal({ due: FIRST_LEFT, paid: repaid });
    expect(await w.facility.cashAssets()).to.equal(0n);
  });

  describe("with other terms", () => {
    it("scales a balloon, and the equal parts in which the debt service counts it", async () => {
      w = await performing((settings) => ({
        ...settings,
        classes: settings.classes.map((one, i) =>
          i > 0 ? one : { ...one, terms: { ...one.terms, principalKind: BALLOON } },
        ),
      }));
      await payPrice(w, 350_000n * USD);
      await w.pay(20_000n * USD);
      expect((await w.pay(20_000n * USD)).get(key(PRINCIPAL))?.due).to.equal(0n);
      expect((await w.facility.coverAt(1)).serviceAssets).to.be.closeTo(3_500n * USD + (350_000n * USD) / 12n, 1n);
    });

    it("prepays no more than a turbo has left", async () => {
      w = await performing((settings) => ({
        ...settings,
        anticipatedRepaymentAt: 1,
        performingSteps: beforeResidual(settings.performingSteps, TURBO),
      }));
      await payPrice(w, 700_000n * USD);
      const paid = await w.pay(217_500n * USD);
      expect(await w.facility.outstandingAssets(SENIOR_CLASS)).to.equal(0n);
      expect(paid.get(key(RESIDUAL, 1))?.paid).to.equal(200_000n * USD);
    });

    it("pays a fee above its cap only once the seniors are repaid, and before the residual class", async () => {
      w = await performing((settings) => ({
        ...settings,
        fees: settings.fees.map((fee) => ({ ...fee, capAssets: 100n * USD })),
        performingSteps: beforeResidual(settings.performingSteps, FEE_EXCESS),
      }));
      await payPrice(w, 100_000n * USD);
      expect((await w.pay(0n)).get(key(FEE_EXCESS))?.paid).to.equal(0n);
      await payPrice(w, 700_000n * USD);
      expect((await w.pay(0n)).get(key(FEE_EXCESS))).to.deep.equal({ due: 800n * USD, paid: 800n * USD });
    });

    it("keeps an auction's price from a date whose day had passed at the sale", async () => {
      const e = await enforcementWorld();
      const { facility } = e;
      await e.enforce();
      await e.depreciate();
      await facility.startAuction(LOT_1);
      await e.networkHelpers.time.increase(AUCTION.durationSec); // a week after the next date
      const price = 300_000n * USD; // the auction's floor
      await facility.connect(e.alice).buy(LOT_1, price);
      await expect(facility.distribute()).to.emit(facility, "SetAside").withArgs(1, 0, price, price, 0, 0);
      expect(await facility.principalAssets()).to.equal(price);
      await e.runDate(facility);
      expect(await facility.principalAssets()).to.equal(0n);
    });

    it("prepays the senior classes in order", async () => {
      const base = await enforcementWorld();
      const e = await listLease(base, base.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 750_000n * USD } });
      await e.perform();
      await e.networkHelpers.time.increase(DAY);
      await e.leases.connect(e.mallory).purchase(e.leaseId);
      expect(await e.incomes(e.distributeAt(0))).to.deep.equal([
        [6_000n * USD, 600_000n * USD],
        [2_500n * USD, 141_000n * USD],
        [0n, 0n],
      ]);
    });
  });
});

describe("Facility: money that comes after the end", () => {
  it("pays each senior class its loss and unpaid interest, in order and as income, then the residual class", async () => {
    const w = await enforcementWorld();
    const { facility, networkHelpers } = w;
    await w.perform();
    const leaseId = await openLease(w, w.bob, { periodCount: 1 });
    await settle(w, leaseId, 0n);
    await w.enforceNow();
    await w.depreciate();
    for (const lotId of [LOT_1, LOT_2]) await facility.startAuction(lotId);
    await networkHelpers.time.increase(AUCTION.durationSec);
    for (const lotId of [LOT_1, LOT_2]) await facility.connect(w.alice).buy(lotId, 2n ** 100n);
    await networkHelpers.time.increase(366 * DAY);
    while ((await facility.nextPaymentAt()) <= (await networkHelpers.time.latest())) await facility.distribute();
    const closeAt = (await networkHelpers.time.latest()) + 10;
    const open = await networkHelpers.takeSnapshot();
    await networkHelpers.time.increaseTo(closeAt);
    const [owedA, owedB] = [await facility.owedAssets(A), await facility.owedAssets(B)];
    expect(owedB, "with interest").to.be.above(230_000n * USD);
    await open.restore();
    await networkHelpers.time.setNextBlockTimestamp(closeAt);
    await facility.close();
    expect(await facility.state()).to.equal(CLOSED);

    await w.leases.connect(w.bob).pay(leaseId, 0n, RENT);
    await expect(facility.collect()).to.emit(facility, "RecoveryPaid").withArgs(A, RENT);
    await w.asset.mint(facility, owedA - RENT + 1n);
    expect((await w.incomes(facility.sync())).flat()).to.deep.equal([owedA - RENT, 0n, 1n, 0n, 0n, 0n]);
    await w.asset.mint(facility, owedB + 8n);
    expect((await w.incomes(facility.sync())).flat()).to.deep.equal([0n, 0n, owedB - 1n, 0n, 9n, 0n]);
    await expect(w.tokens[R]!.claimFor(w.carol)).to.changeTokenBalance(w.ethers, w.asset, w.carol, 9n);
    expect(await w.asset.balanceOf(facility)).to.equal(await facility.ledgerAssets());
  });

  it("is the sponsor's after a failed raise, and leaves the refunds whole", async () => {
    const w = await createWorld();
    await w.raise();
    await w.facility.connect(w.sponsor).cancel();
    await give(w, 9n);
    expect(await w.facility.claimableAssets(w.sponsor)).to.equal(9n);
    expect(await w.facility.escrowAssets()).to.equal(1_000_000n * USD);
  });
});
