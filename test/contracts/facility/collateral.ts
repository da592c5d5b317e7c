import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  B,
  COST_1,
  LOT_1,
  LOT_2,
  R,
  enforcementWorld,
  openLease,
  settle,
  type EnforcementWorld,
} from "../enforcement-world.ts";
import { at, CASH_TRAP, createWorld, trapOn, US, type World } from "../facility-world.ts";
import { setUpOnce } from "../set-up-once.ts";

// The price at which a lot may leave. Here the sponsor, the operator and the lessee are one person, who wants the lots
// for less than the classes are owed on them.

const DAY = 86_400;
// The floor of the first lot's auction: half of 80 % of the cost.
const FLOOR_1 = (COST_1 * 4n) / 10n;

describe("Facility: the least price of a lot", () => {
  let w: EnforcementWorld;

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
    await w.perform();
  });

  const least = (lotId: bigint) => w.facility.releaseAssets(lotId, w.asset);
  const optionAt = async (lotId: bigint, price: bigint) =>
    openLease(w, w.mallory, { lotId, exit: { ...NO_CLAUSES.exit, purchaseAssets: price * w.unit } });
  /** Sets a lot's exit and entry value. 600,000 and 400,000 were drawn, and the seniors are owed 800,000 of it. */
  const worth = async (lotId: bigint, exit: bigint, entry: bigint) =>
    w.appraisal.setLotAssets(lotId, exit * w.unit, entry * w.unit);

  it("is what the other lot does not cover: the seniors at its exit value, all classes at its entry value", async () => {
    for (const [exit, entry, price] of [
      [0n, 0n, 600_000n], // no appraisal: in proportion to the draws
      [450_000n, 500_000n, 500_000n],
      [460_000n, 650_000n, 350_000n],
      [100_000n, 650_000n, 700_000n],
      [900_000n, 2_000_000n, FLOOR_1],
    ] as const) {
      await worth(LOT_2, exit, entry);
      // With the interest of the seconds that passed.
      expect(await least(LOT_1), `${exit} ${entry}`).to.be.within(price * w.unit, price * w.unit + w.unit / 10n);
    }
    await worth(LOT_1, 90_000n, 100_000n);
    expect(await least(LOT_1), "a lot that is worth less than its auction's floor").to.equal(100_000n * w.unit);
  });

  it("covers all that the seniors lack, and for the residual class at most the lot's worth", async () => {
    await worth(LOT_2, 450_000n, 500_000n);
    await worth(LOT_1, 400_000n, 420_000n);
    expect(await least(LOT_1)).to.equal(420_000n * w.unit);
    await worth(LOT_1, 90_000n, 100_000n);
    // The seniors' interest grows by the second.
    expect(await least(LOT_1)).to.be.within(350_000n * w.unit, 350_001n * w.unit);
  });

  it("is all that is left for the last lot, also a second after the other was bought and not handed over", async () => {
    await worth(LOT_1, 700_000n, 750_000n);
    await worth(LOT_2, 450_000n, 500_000n);
    const [first, second] = [await optionAt(LOT_1, 500_000n), await optionAt(LOT_2, 499_999n)];
    await w.networkHelpers.time.increase(DAY);
    expect(await least(LOT_2)).to.equal(250_000n * w.unit);
    await w.leases.connect(w.mallory).purchase(first);
    expect(await w.facility.isPledged(LOT_1)).to.equal(true);
    expect(await least(LOT_2)).to.equal(500_000n * w.unit);
    await expect(w.leases.connect(w.mallory).purchase(second)).to.be.revertedWithCustomError(
      w.leases,
      "Lease_PriceTooLow",
    );
  });

  it("does not fall by money that would come back to the residual class", async () => {
    await w.deposit(500_000n * w.unit);
    expect(await least(LOT_1)).to.equal(600_000n * w.unit);
    const leaseId = await openLease(w, w.mallory, { lotId: LOT_2 });
    await w.leases.connect(w.mallory).prepay(leaseId, 300_000n * w.unit);
    await settle(w, leaseId, 0n);
    expect(await w.facility.receivableAssets()).to.be.above(0n);
    expect(await least(LOT_1)).to.equal(600_000n * w.unit);
  });

  it("falls to nothing once every class has its money, and not before", async () => {
    await w.enforceNow();
    const owed = (await w.facility.owedAssets(A)) + (await w.facility.owedAssets(B));
    await w.deposit(owed);
    expect(await least(LOT_1)).to.be.at.least(FLOOR_1 * w.unit);
    await w.deposit((await w.facility.outstandingAssets(R)) + 100_000n * w.unit);
    expect([await least(LOT_1), await least(LOT_2)]).to.deep.equal([0n, 0n]);
  });

  it("needs enough gas: a query that ran out of gas does not count as no least price", async () => {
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
    expect(await least(LOT_2)).to.equal(400_000n * w.unit);
    await w.facility.distribute();
  });
});

describe("Facility: the least price of a lot, where there is no appraisal", () => {
  let w: World;

  const renewed = setUpOnce(async () => {
    const world = await createWorld({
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

  it("follows the draws: the lot's share of all principal, or of the seniors' claim once that is more", async () => {
    expect(await least(LOT_1)).to.equal(600_000n * w.unit);
    // Nine months of 100 % on 700,000.
    await w.networkHelpers.time.increaseTo(at("2027-09-30"));
    const claim = await w.facility.owedAssets(A);
    expect(claim).to.be.closeTo(1_225_000n * w.unit, 9n);
    expect(await least(LOT_1)).to.equal(claim - (claim * 4n) / 10n);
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
    expect(await least(LOT_1)).to.equal(600_000n * w.unit);
  });
});
