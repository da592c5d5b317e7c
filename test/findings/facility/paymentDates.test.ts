import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  enforcementWorld,
  LOT_1,
  LOT_2,
  openLease,
  settle,
  type EnforcementWorld,
} from "../../contracts/enforcementWorld.ts";
import {
  at,
  BALLOON,
  CASH_TRAP,
  createWorld,
  DAY,
  EARLY_AMORTISATION,
  ENFORCEMENT,
  FEE,
  INTEREST,
  PERFORMING,
  PRINCIPAL,
  RESERVE,
  RESIDUAL,
  SENIOR_CLASS,
  SEQUENTIAL,
  trapOn,
  trapping,
  type Settings,
  type World,
} from "../../contracts/facilityWorld.ts";

// An operator, sponsor and residual holder who are one person choose when money is collected, a date is run, a meter is
// recorded and a breach is cured. None of these choices may move money from the seniors to the residual class.

/** What the classes have once the first dates are run. */
async function standingOf({ facility, residual }: World) {
  const { outstandingAssets, scheduledAssets, interestDueAssets } = await facility.classAt(SENIOR_CLASS);
  return {
    state: await facility.state(),
    trappedAssets: await facility.trappedAssets(),
    outstandingAssets,
    scheduledAssets,
    interestDueAssets,
    covers: await facility.coverAt(1),
    residualAssets: await facility.unclaimedAssets(await residual.getAddress()),
  };
}

describe("Finding: when a payment date was run decided what it paid", () => {
  /**
   * Rent arrives in the middle of each of three months. `isCollected` says whether it is collected at once or left for
   * the dates.
   */
  const play = async (isLate: boolean, isCollected: boolean, rents: readonly bigint[]) => {
    const w = await createWorld({ collectionsBps: 100 });
    await w.perform();
    for (const [date, assets] of rents.entries()) {
      await w.networkHelpers.time.increaseTo((await w.facility.paymentAt(date)) - BigInt(15 * DAY));
      if (assets > 0n) await w.rent.connect(w.mallory).pay(w.asset, w.target, assets * w.unit);
      if (isCollected && assets > 0n) await w.facility.collect();
      await w.toDate(date);
      if (!isLate) await w.facility.distribute();
    }
    for (let left = isLate ? rents.length : 0; left > 0; --left) await w.facility.distribute();
    return standingOf(w);
  };

  for (const rents of [
    [90_000n, 80_000n, 85_000n],
    [300_000n, 0n, 70_000n],
    [0n, 150_000n, 71_000n],
  ]) {
    it(`pays ${rents.join(", ")} as on the days, whoever collected or did not`, async () => {
      const inTime = await play(false, true, rents);
      for (const isCollected of [true, false]) expect(await play(true, isCollected, rents)).to.deep.equal(inTime);
    });
  }

  it("traps the cash of a late date although the breach was cured before it was run", async () => {
    const w = await createWorld({ change: trapOn({ maxLtvBps: 9_000 }) });
    await w.perform();
    await w.appraise(700_000n * w.unit);
    await w.facility.declareLtv();
    await w.networkHelpers.time.increaseTo((await w.facility.paymentAt(0)) - BigInt(DAY));
    await w.payRent(200_000n * w.unit);
    await w.networkHelpers.time.increaseTo((await w.facility.paymentAt(0)) + BigInt(3 * DAY));
    await w.appraise(2_000_000n * w.unit);
    await w.facility.cureLtv();
    await w.facility.distribute();
    expect(await w.facility.unclaimedAssets(w.residual)).to.equal(0n);
    expect(await w.facility.trappedAssets()).to.be.greaterThan(0n);
  });

  it("closes with the fees of all dates that have come", async () => {
    const feesOf = async (isRun: boolean) => {
      const w = await createWorld({ termMonthCount: 1 });
      await w.perform();
      await w.pay(800_000n * w.unit);
      await w.repayResidual();
      await w.facility.release(7n);
      await w.payRent(100_000n * w.unit);
      await w.toDate(5);
      for (let date = 2; isRun && date <= 5; date++) await w.facility.distribute();
      await w.facility.close();
      return w.facility.claimableAssets(w.servicer);
    };
    expect(await feesOf(false)).to.equal(await feesOf(true));
  });
});

describe("Finding: a date that was run before its month was settled counted as rentless", () => {
  const RENT = 300_000n;
  const COVENANTS = { trapDscrBps: 12_000, amortiseDscrBps: 11_000, dscrPeriodCount: 2, covenantCureSec: 0 };
  /** The month ends eight days before the second date; the lessee has ten days to pay. */
  const let_ = async (w: EnforcementWorld) => {
    await w.perform();
    await w.deposit(100_000n * w.unit);
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(10 * DAY) };
    const terms = { startAt: at("2027-01-20"), baseRentAssets: RENT * w.unit, payment };
    const leaseId = await openLease(w, w.alice, terms);
    await w.distributeAt(0);
    await w.networkHelpers.time.increaseTo(await w.facility.paymentAt(1));
    return leaseId;
  };

  it("waits for the meter and for a lessee who pays on the last day; the date has its own rent", async () => {
    const w = await enforcementWorld(COVENANTS);
    const leaseId = await let_(w);
    const refused = async (untilAt: number) =>
      expect(w.facility.distribute())
        .to.be.revertedWithCustomError(w.facility, "Facility_RentAwaited")
        .withArgs(LOT_1, untilAt);
    await refused(at("2027-03-07"));
    await settle(w, leaseId, 0n);
    await refused(at("2027-03-07"));
    await w.networkHelpers.time.increaseTo(at("2027-03-06"));
    await w.leases.connect(w.alice).pay(leaseId, 0n, RENT * w.unit);
    await w.facility.distribute();
    expect(await w.facility.state()).to.equal(PERFORMING);
    expect((await w.facility.coverAt(1)).netAssets).to.equal((RENT - 500n) * w.unit);
    expect((await w.facility.classAt(A)).missedAt).to.equal(0n);
  });

  it("waits fifteen days from the month's end and no longer, whatever else is let", async () => {
    const w = await enforcementWorld(COVENANTS);
    await let_(w);
    await openLease(w, w.bob, { lotId: LOT_2 });
    await w.networkHelpers.time.setNextBlockTimestamp(at("2027-03-07") - 1);
    await expect(w.facility.distribute()).to.be.revertedWithCustomError(w.facility, "Facility_RentAwaited");
    await w.networkHelpers.time.setNextBlockTimestamp(at("2027-03-07"));
    await w.facility.distribute();
    expect(await w.facility.paymentCount()).to.equal(2n);
  });
});

describe("Findings: rules that a lender would not sign", () => {
  const steps = (...pairs: [number, number][]) => pairs.map(([kind, subjectIndex]) => ({ kind, subjectIndex }));
  /** Two senior classes of 350,000, the second as it is given, over a reserve of 50,000. */
  const twoClasses = (
    terms: object,
    more: (settings: Settings) => Partial<Settings> = () => ({}),
    first: object = {},
  ) =>
    createWorld({
      reserveTargetAssets: 50_000n * 10n ** 6n,
      change: (settings) => {
        const [senior, residual] = settings.classes as [Settings["classes"][0], Settings["classes"][0]];
        const half = { targetAssets: 350_000n * 10n ** 6n, minimumAssets: 350_000n * 10n ** 6n };
        const paid = steps([INTEREST, 0], [INTEREST, 1]);
        const repaid = steps([PRINCIPAL, 0], [PRINCIPAL, 1], [RESIDUAL, 2]);
        return {
          ...settings,
          classes: [
            { ...senior, terms: { ...senior.terms, ...half, ...first } },
            { ...senior, terms: { ...senior.terms, ...half, ...terms } },
            residual,
          ],
          performingSteps: [...steps([FEE, 0]), ...paid, ...steps([RESERVE, 0]), ...repaid],
          amortisationSteps: [...steps([FEE, 0]), ...paid, ...repaid],
          enforcementSteps: steps(
            [FEE, 0],
            [INTEREST, 0],
            [PRINCIPAL, 0],
            [INTEREST, 1],
            [PRINCIPAL, 1],
            [RESIDUAL, 2],
          ),
          ...more(settings),
        };
      },
    });
  const perform = async (w: World) => {
    await w.facility.connect(w.alice).subscribe(0, 350_000n * w.unit);
    await w.facility.connect(w.alice).subscribe(1, 350_000n * w.unit);
    await w.facility.connect(w.bob).subscribe(2, 300_000n * w.unit);
    await w.networkHelpers.time.setNextBlockTimestamp(at("2026-12-31"));
    await w.facility.startFunding();
    await w.offerLot();
    await w.facility.connect(w.sponsor).draw(7n, 1_000_000n * w.unit);
    await w.facility.connect(w.sponsor).startPerforming();
  };

  it("a sequential class below one on a schedule is not repaid before it", async () => {
    const w = await twoClasses({ principalKind: SEQUENTIAL });
    await perform(w);
    for (let date = 0; date < 4; date++) {
      await w.pay(400_000n * w.unit);
      const [above, below] = [await w.facility.outstandingAssets(0), await w.facility.outstandingAssets(1)];
      expect(below >= above, `date ${date}: ${below} below ${above}`).to.equal(true);
      expect(below < 350_000n * w.unit).to.equal(true);
    }
  });

  it("a reserve that a matured class does not get hides no default of it", async () => {
    const w = await twoClasses({}, undefined, { termMonthCount: 1, principalKind: BALLOON });
    await perform(w);
    // Fees, interest and reserve are paid; of the 350,000 that fall due there are 10,000.
    await w.pay((500n + 7_000n + 50_000n + 10_000n) * w.unit);
    expect(await w.facility.reserveAssets()).to.equal(50_000n * w.unit);
    await w.networkHelpers.time.increase(6 * DAY);
    await w.payRent(300_000n * w.unit);
    // With the reserve there would be enough: 340,000.
    await w.facility.declareMaturityDefault(0);
    expect(await w.facility.state()).to.equal(ENFORCEMENT);
  });

  it("early amortisation does not spend the reserve on principal: the next months' interest is paid", async () => {
    const w = await twoClasses({}, (settings) => ({
      performingSteps: trapping(
        steps([FEE, 0], [INTEREST, 0], [INTEREST, 1], [RESERVE, 0], [PRINCIPAL, 0], [PRINCIPAL, 1], [RESIDUAL, 2]),
      ),
      covenants: {
        ...settings.covenants,
        trapDscrBps: 10_000,
        amortiseDscrBps: 10_000,
        dscrPeriodCount: 1,
        covenantCureSec: 0,
      },
    }));
    await perform(w);
    await w.pay(200_000n * w.unit);
    expect(await w.facility.reserveAssets()).to.equal(50_000n * w.unit);
    for (let date = 1; date < 6; date++) {
      await w.pay(0n);
      expect(await w.facility.state()).to.equal(EARLY_AMORTISATION);
      expect((await w.facility.classAt(0)).missedAt, `date ${date}`).to.equal(0n);
      expect((await w.facility.classAt(1)).missedAt, `date ${date}`).to.equal(0n);
    }
  });

  it("cover counts principal that nobody scheduled: rent that only carries interest traps", async () => {
    for (const principalKind of [BALLOON, SEQUENTIAL]) {
      const w = await twoClasses(
        { principalKind },
        (settings) => ({
          performingSteps: trapping(
            steps([FEE, 0], [INTEREST, 0], [INTEREST, 1], [RESERVE, 0], [PRINCIPAL, 0], [PRINCIPAL, 1], [RESIDUAL, 2]),
          ),
          covenants: { ...settings.covenants, trapDscrBps: 13_500, amortiseDscrBps: 0, dscrPeriodCount: 1 },
        }),
        { principalKind },
      );
      await perform(w);
      await w.pay(20_000n * w.unit);
      expect(await w.facility.state(), `kind ${principalKind}`).to.equal(CASH_TRAP);
    }
  });
});

describe("Finding: a date that had waited for rent left no time to make good what it missed", () => {
  const CURE = BigInt(5 * DAY);
  const declareAt = async (w: World, untilAt: bigint) => {
    const declare = () => w.facility.declareInterestDefault(SENIOR_CLASS);
    await w.networkHelpers.time.setNextBlockTimestamp(untilAt);
    await expect(declare()).to.be.revertedWithCustomError(w.facility, "Facility_CureRuns");
    await w.networkHelpers.time.setNextBlockTimestamp(untilAt + 1n);
    await declare();
    expect(await w.facility.state()).to.equal(ENFORCEMENT);
  };

  it("counts the cure from the day on which the date was run", async () => {
    const w = await createWorld();
    await w.perform();
    await w.toDate(0);
    const dueAt = await w.facility.paymentAt(0);
    await w.rent.setAwaited(7n, dueAt + BigInt(12 * DAY));
    await w.networkHelpers.time.increaseTo(dueAt + BigInt(12 * DAY + 600));
    await w.facility.distribute();
    await declareAt(w, dueAt + BigInt(12 * DAY) + CURE);
  });

  it("counts it fifteen days later at most where nobody ran the date", async () => {
    const w = await createWorld();
    await w.perform();
    const dueAt = await w.facility.paymentAt(0);
    await w.networkHelpers.time.increaseTo(dueAt + BigInt(16 * DAY));
    await w.facility.distribute();
    await declareAt(w, dueAt + BigInt(15 * DAY) + CURE);
  });
});
