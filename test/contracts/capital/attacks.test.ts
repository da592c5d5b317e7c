import { expect } from "chai";
import { capitalFixture, type CapitalFixture } from "../capitalFixture.ts";
import { addFacility, addLot } from "../capitalMore.ts";
import { A, B, DAY, R, RENT, UNIT } from "../capitalStage.ts";
import { HAIRCUT_BPS } from "../capitalValues.ts";

// Attacks on the capital stage, and their outcomes.

describe("Capital, attacked", () => {
  let w: CapitalFixture;
  let snapshot: Awaited<ReturnType<CapitalFixture["networkHelpers"]["takeSnapshot"]>>;

  before(async () => {
    w = await capitalFixture();
    snapshot = await w.networkHelpers.takeSnapshot();
  });
  afterEach(() => snapshot.restore());

  /** Keeps the index and the appraisals up to date until a time. */
  const keepUntil = async (untilAt: bigint) => {
    await w.networkHelpers.time.increaseTo(untilAt);
    await w.fixYesterday(200);
    await w.appraise();
  };

  describe("a borrower that is shut out", () => {
    /** Pays the first date, and checks that a stranger can then repay a part of Alice's debt with her income. */
    const expectSwept = async () => {
      const { asset, markets, senior, deal1, mallory, alice } = w;
      await asset.connect(mallory).transfer(deal1.facility, 60_000n * UNIT);
      await deal1.facility.sync();
      await w.networkHelpers.time.increaseTo(await deal1.facility.nextPaymentAt());
      await deal1.facility.distribute();
      await markets.connect(mallory).repayFromIncome(senior.params, alice);
      expect((await markets.market(senior.id)).totalBorrowAssets).to.be.below(39_000n * UNIT);
    };

    it("by the stablecoin is swept like any other", async () => {
      await w.asset.setBlacklisted(w.alice, true);
      await expectSwept();
    });

    it("by the gate is swept, and takes neither shares nor income out, even without debt", async () => {
      const { gate, markets, senior, alice, bob } = w;
      await gate.freeze(alice, true);
      await expectSwept();
      await markets.connect(alice).repay(senior.params, 0, 2n ** 120n, alice, "0x");
      for (const to of [alice, bob]) {
        await expect(markets.connect(alice).withdrawCollateral(senior.params, UNIT, alice, to)).to.revert(w.ethers);
        await expect(markets.connect(alice).claimIncome(senior.params, alice, to)).to.revert(w.ethers);
      }
    });

    it("by a revoked credential can repay and post, and release shares only to another holder", async () => {
      const { gate, provider, markets, senior, alice, bob, deal1 } = w;
      await gate.connect(provider).revoke(alice);
      const own = markets.connect(alice);
      await own.repay(senior.params, 20_000n * UNIT, 0, alice, "0x");
      await own.supplyCollateral(senior.params, UNIT, alice, "0x");
      await expect(own.repayAndWithdraw(senior.params, UNIT, alice, alice)).to.be.revertedWithCustomError(
        deal1.tokens[A]!,
        "ERC7943CannotReceive",
      );
      await own.repayAndWithdraw(senior.params, UNIT, alice, bob);
    });
  });

  describe("transfer limits", () => {
    it("no path gives shares of a class to an account that may not hold them", async () => {
      const { markets, senior, exchange, order, alice, mallory, deal1, bob } = w;
      const token = deal1.tokens[A]!;
      const cannot = "ERC7943CannotReceive";
      await expect(token.connect(alice).transfer(mallory, 1)).to.be.revertedWithCustomError(token, cannot);
      await expect(
        markets.connect(alice).repayAndWithdraw(senior.params, 1, alice, mallory),
      ).to.be.revertedWithCustomError(token, cannot);
      await expect(
        markets.connect(alice).supplyCollateral(senior.params, UNIT, mallory, "0x"),
      ).to.be.revertedWithCustomError(markets, "Market_MayNotHold");
      const sale = await order(alice, token, { shares: UNIT, assets: UNIT });
      for (const [by, to] of [
        [mallory, mallory],
        [bob, mallory],
      ] as const) {
        await expect(
          exchange.connect(by).fill(sale.order, sale.signature, UNIT, UNIT, to),
        ).to.be.revertedWithCustomError(token, cannot);
      }
      const bid = await order(mallory, token, { shares: UNIT, assets: 2n * UNIT, isSell: false });
      await expect(
        exchange.connect(alice).fill(bid.order, bid.signature, UNIT, 0, alice),
      ).to.be.revertedWithCustomError(token, cannot);
      await expect(
        exchange.settle(sale.order, sale.signature, bid.order, bid.signature, UNIT),
      ).to.be.revertedWithCustomError(token, cannot);
    });
  });

  describe("income", () => {
    /** The entry and exit values of each class of the first facility, with all that the class was paid. */
    const readWorth = () =>
      Promise.all(
        w.deal1.tokens.map(async (token, i) => {
          const { entryAssets, exitAssets } = await w.valuation.classValue(w.deal1.facility, i);
          const paidRay = (await token.principalPerShareRay()) + (await token.interestPerShareRay());
          const paid = (paidRay * (await token.totalSupply())) / 10n ** 27n;
          return { entry: entryAssets + paid, exit: exitAssets + paid };
        }),
      );
    /** Checks that nobody who entered at these values can leave with a gain two hours later, except for interest. */
    const expectNoGain = async (entered: Awaited<ReturnType<typeof readWorth>>) => {
      await w.refresh(2);
      for (const [i, { exit }] of (await readWorth()).entries())
        expect(exit, `class ${i}`).to.be.at.most((entered[i]!.entry * 1_001n) / 1_000n);
    };

    it("entering a second before a payment date and leaving after it gains nothing", async () => {
      const { asset, deal1, mallory } = w;
      await asset.connect(mallory).transfer(deal1.facility, 60_000n * UNIT);
      await deal1.facility.sync();
      await keepUntil((await deal1.facility.nextPaymentAt()) - 3_000n);
      const before = await readWorth();
      await w.networkHelpers.time.increase(3_000);
      await deal1.facility.distribute();
      await expectNoGain(before);
    });

    for (const [what, firm, prepaid] of [
      ["rent that a rated lessee prepaid", 12n, 1n],
      ["rent that a lessee who was never rated prepaid", 0n, 1n],
      ["rent that a lessee who was never rated still owes", 0n, 0n],
    ] as const) {
      it(`entering a second before ${what}, and leaving after it, gains nothing`, async () => {
        const { mallory, leases, deal1, networkHelpers } = w;
        if (firm > 0n) await w.rate(mallory.address);
        const exit = { minPeriodCount: firm, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n };
        const leaseId = await w.openLease(1n, mallory, {
          payment: {
            dueSec: 864_000n,
            lateFeeBps: 0n,
            cureSec: 0n,
            prepaidMonthCount: prepaid,
            depositAssets: 0n,
          },
          exit: { ...exit, terminationFeeAssets: 0n, purchaseAssets: 0n },
          baseRentAssets: RENT,
        });
        const { untilAt } = await leases.periodAt(leaseId, 0);
        await w.appraise();
        await networkHelpers.time.increase(2 * DAY);
        await keepUntil(untilAt - 100n);
        if (prepaid === 0n) {
          await networkHelpers.time.increaseTo(untilAt);
          await leases.settle(leaseId, 0);
          await w.appraise();
        }
        const before = await readWorth();
        if (prepaid > 0n) {
          await networkHelpers.time.increaseTo(untilAt);
          await leases.settle(leaseId, 0);
        } else await leases.connect(mallory).pay(leaseId, 0, RENT);
        await deal1.facility.collect();
        const after = await readWorth();
        await expectNoGain(before);
        // Counted rent was in the price before it was paid. Uncounted rent goes to the holders once it is paid.
        if (firm > 0n) expect(after[R]!.exit).to.be.at.most((before[R]!.exit * 1_002n) / 1_000n);
      });
    }

    it("a lot that its lessee bought leaves the value in the same second", async () => {
      const { mallory, leases, valuation, networkHelpers } = w;
      const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n };
      const [lotId, otherId] = [await addLot(w), await addLot(w)];
      const leaseId = await w.openLease(lotId, mallory, {
        exit: { ...exit, terminationFeeAssets: 0n, purchaseAssets: 750_000n * UNIT },
        periodCount: 12,
      });
      const facility = await addFacility(
        w,
        [lotId, otherId],
        [
          { lotId, leaseId },
          { lotId: otherId, leaseId: 0n },
        ],
      );
      const appraise = () => w.report().then(() => valuation.appraise(facility, [lotId, otherId]));
      await networkHelpers.time.increase(2 * DAY);
      await w.fixYesterday(200);
      await appraise();
      const before = await valuation.facilityValue(facility);
      expect(before.computedAt).to.be.above(0n);
      await leases.connect(mallory).purchase(leaseId);
      const bought = await valuation.facilityValue(facility);
      expect(bought.computedAt).to.equal(0n);
      await appraise();
      const after = await valuation.facilityValue(facility);
      // The value consists of the purchase price and the other lot, less ten fixed fees. The bought lot adds nothing.
      const other = (625_000n * UNIT * 99n * (10_000n - HAIRCUT_BPS)) / 1_000_000n - 5_000n * UNIT;
      expect(after.exitAssets).to.be.within(750_000n * UNIT + other, 751_000n * UNIT + other);
    });
  });

  describe("bad news", () => {
    it("shares carry no new loan while the stablecoin blocklists the leases", async () => {
      const { asset, leases, markets, senior, alice } = w;
      await asset.setBlacklisted(leases, true);
      await expect(markets.connect(alice).borrow(senior.params, 1, 0, alice, alice))
        .to.be.revertedWithCustomError(await w.oracleOf(senior), "ClassPrice_Blocklisted")
        .withArgs(leases);
    });

    it("a loss goes through the facility's residual, then its classes, in that order", async () => {
      const { valuation, deal1 } = w;
      const worth = async () =>
        Promise.all([A, B, R].map(async (i) => (await valuation.classValue(deal1.facility, i)).exitAssets));
      const [a0, b0, r0] = await worth();
      // The index falls in steps within its limit.
      const path: bigint[][] = [];
      for (let cents = 180; cents > 85; cents = Math.round(cents * 0.88)) {
        await w.reprice(cents);
        await w.refresh(25);
        path.push(await worth());
        const [a, b, r] = path.at(-1)!;
        if (r! > 0n)
          expect([a! >= a0!, b! >= b0!], "a senior lost before the residual was gone").to.deep.equal([true, true]);
        if (b! > 0n) expect(a! >= a0!, "A lost before B was gone").to.equal(true);
      }
      expect(path.at(-1)![2], "the residual is gone").to.equal(0n);
      expect(path.at(-1)![1]).to.be.below(b0!);
      expect(r0).to.be.above(0n);
    });
  });
});
