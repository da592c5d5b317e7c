import { expect } from "chai";
import {
  facilityOf,
  hardwareAt,
  monthsAfter,
  type LeaseFacts,
  type LotFacts,
  recentOf,
  worthOf,
} from "../valuationModel.ts";
import {
  BASE_RATE,
  CURVE,
  DAY_SEC,
  deployFacility,
  EVIDENCE,
  leaseOf,
  type Ages,
  type LeaseChanges,
  networkHelpers,
  observe,
  OBSERVED_GPU_SEC,
  pledge,
  RECEIVABLES,
  SPREADS,
  MAX_AGE_SEC,
  MODEL,
  usd,
  type ValuationWorld,
  YEAR_SEC,
} from "../valuationWorld.ts";

const RATED_SEC = 400n * DAY_SEC;
const LAPSE_SEC = 30n * DAY_SEC;
const RULES = { maxAgeSec: MAX_AGE_SEC, ageHaircutsBps: RECEIVABLES.map(BigInt) };

describe("Valuation: let lots", () => {
  let world: ValuationWorld;
  let nowAt: bigint;

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployFacility);
    await pledge(world, 1, 3, YEAR_SEC / 2n);
    await world.seams.setListed(1, 1);
    nowAt = world.startAt + 1000n;
  });

  const rate = (lesseeBucket = 0, asOfAt = world.startAt) =>
    world.valuation.rate(world.lessee, { asOfAt, maxAgeSec: RATED_SEC, lesseeBucket });

  const let_ = async (changes: LeaseChanges = {}) => {
    const { terms, status } = await leaseOf(world, changes);
    await world.letting.setLease(1, terms, status);
    return { terms, status };
  };

  /** Appraises at the test's time; what the lots are worth. */
  const appraise = async (lotIds = [1]) => {
    await networkHelpers.time.setNextBlockTimestamp(nowAt);
    await world.valuation.appraise(world.seams, lotIds);
    return world.valuation.appraisal(world.seams);
  };

  /** The same facts, for the model. */
  const factsOf = (kind: LeaseFacts["kind"], changes: Partial<LeaseFacts> = {}): LotFacts => ({
    costAssets: usd(1_000_000),
    commissionedAt: world.startAt - YEAR_SEC / 2n,
    residualBps: CURVE,
    haircutBps: BigInt(EVIDENCE[3]),
    lease: {
      kind,
      isListed: true,
      startAt: world.startAt - (world.startAt % DAY_SEC),
      termCount: 36,
      endCount: 36,
      settledCount: 0,
      minPeriodCount: 36,
      endAt: 0n,
      rentAssets: usd(30_000),
      renewalBps: 0n,
      feeAssets: 0n,
      priceAssets: 0n,
      yearBps: BigInt(BASE_RATE + SPREADS[kind === "counted" ? 0 : 7]),
      ...changes,
    },
  });

  const expectWorth = async (facts: LotFacts) => {
    const expected = worthOf(facts, nowAt, RULES);
    const { exitAssets, entryAssets, hardwareAssets, contractedAssets, owedAssets } = await appraise();
    const told = { exitAssets, entryAssets, hardwareAssets, contractedAssets, owedAssets };
    expect(expected).to.include(told);
    return expected;
  };

  describe("of a rated lessee", () => {
    it("are worth the rent, and the hardware when the lease ends, both discounted; haircut on the hardware alone", async () => {
      await rate();
      await let_({ baseRentAssets: usd(19_500) });
      const facts = factsOf("counted", { rentAssets: usd(19_500) });
      const { exitAssets, entryAssets, contractedAssets } = await expectWorth(facts);
      const annuity = (19_500 * (1 - (1 + 0.05 / 12) ** -36)) / (0.05 / 12);
      expect(Math.abs(Number(contractedAssets) / 1e6 - annuity)).to.be.below(0.0001);
      const atEnd = hardwareAt(facts, monthsAfter(facts.lease!.startAt, 36));
      const left = Number(atEnd) / 1e6 / (1 + 0.05 / 12) ** 36;
      expect(Math.abs(Number(exitAssets) / 1e6 - annuity - left * 0.9)).to.be.below(0.001);
      expect(Math.abs(Number(entryAssets) / 1e6 - annuity - left)).to.be.below(0.001);
    });

    it("are discounted at the worse of two buckets, the lease's at most the worst", async () => {
      for (const [rated, agreed, bucket] of [
        [2, 1, 2],
        [1, 4, 4],
        [0, 200, 7],
        [7, 0, 7],
      ] as const) {
        await rate(rated);
        await let_({ lesseeBucket: agreed });
        await expectWorth(factsOf("counted", { yearBps: BigInt(BASE_RATE + SPREADS[bucket]) }));
        nowAt += 100n;
      }
    });

    it("are worth the cheaper of staying, and of leaving with the fee paid and the hardware returned", async () => {
      await rate();
      for (const [minPeriodCount, fee] of [
        [12, 0],
        [12, 10_000],
        [12, 30_000],
        [12, 50_000],
        [0, 10_000],
        [40, 0],
      ] as const) {
        await let_({ exit: { minPeriodCount: BigInt(minPeriodCount), terminationFeeAssets: usd(fee) } });
        await expectWorth(factsOf("counted", { minPeriodCount, feeAssets: usd(fee) }));
        nowAt += 100n;
      }
    });

    it("are worth no more than leaving once the hardware has lost most, though staying on would bring more", async () => {
      await rate();
      await let_({ baseRentAssets: usd(24_000), exit: { minPeriodCount: 0n } });
      const { exitAssets, hardwareAssets, contractedAssets } = await expectWorth(
        factsOf("counted", { rentAssets: usd(24_000), minPeriodCount: 0 }),
      );
      // The lot is half a year old. Until its first birthday it loses 33,333 a month, and from then on 16,667.
      expect(exitAssets).to.be.below((hardwareAssets * 95n) / 100n);
      expect(contractedAssets).to.be.within(usd(5 * 24_000), usd(7 * 24_000));
    });

    it("weigh leaving in a renewal that the lessee has yet to ask for", async () => {
      await rate();
      const exit = { minPeriodCount: 2n, renewalPeriodCount: 60n, renewalRentBps: 10_000n };
      await let_({ periodCount: 2, baseRentAssets: usd(24_000), exit });
      const months = { termCount: 2, endCount: 2, minPeriodCount: 2, moreCount: 60, renewalBps: 10_000n };
      const { contractedAssets } = await expectWorth(factsOf("counted", { ...months, rentAssets: usd(24_000) }));
      expect(contractedAssets).to.be.within(usd(5 * 24_000), usd(7 * 24_000));
    });

    it("are discounted for the wait if the lease starts later", async () => {
      await rate();
      await world.valuation.setCurve(MODEL, world.startAt, 90n * DAY_SEC, 0, [0]); // only the rent has a value
      const { terms } = await let_({ baseRentAssets: usd(10_000) });
      const begun = await appraise();
      const startAt = terms.startAt + 350n * DAY_SEC;
      await let_({ startAt, baseRentAssets: usd(10_000) });
      nowAt += 100n;
      const facts = { ...factsOf("counted", { startAt, rentAssets: usd(10_000) }), residualBps: [0] };
      const { exitAssets } = await expectWorth(facts);
      const monthCount = Number(startAt - nowAt) / (Number(YEAR_SEC) / 12);
      const part = Number(exitAssets) / Number(begun.exitAssets);
      expect(Math.abs(part - (1 + 0.05 / 12) ** -monthCount)).to.be.below(1e-5);
    });

    it("have the working share on the hardware after the lease, and on its rent", async () => {
      await rate();
      await let_({ baseRentAssets: usd(19_500) });
      const working = await appraise();
      await observe(world, 1, (OBSERVED_GPU_SEC * 855n) / 1000n);
      nowAt += 100n;
      const impaired = await expectWorth({
        ...factsOf("counted", { rentAssets: usd(19_500) }),
        workingShareBps: 9_000n,
      });
      expect(impaired.contractedAssets).to.equal((working.contractedAssets * 9n) / 10n);
      expect(impaired.entryAssets).to.equal(working.entryAssets);
    });

    it("count to an end that was set, its last month in part", async () => {
      await rate();
      const { terms } = await let_();
      const endAt = terms.startAt + 100n * DAY_SEC + 3600n;
      await let_({ exit: { minPeriodCount: 1n }, status: { endAt, endCount: 4 } });
      const { contractedAssets } = await expectWorth(factsOf("counted", { minPeriodCount: 1, endAt, endCount: 4 }));
      expect(contractedAssets).to.be.below(usd(100_000));
    });

    it("count renewed months at their own rent, and none that is invoiced", async () => {
      await rate();
      await let_({
        exit: { renewalPeriodCount: 12n, renewalRentBps: 7500n, minPeriodCount: 48n },
        status: { periodCount: 48, endCount: 48, settledCount: 20 },
      });
      await expectWorth(factsOf("counted", { endCount: 48, minPeriodCount: 48, renewalBps: 7500n, settledCount: 20 }));
    });

    it("are worth no more than a purchase option leaves, at its earliest or at the end", async () => {
      await rate();
      for (const [minPeriodCount, price, settledCount] of [
        [36, 50_000, 0], // at the end only: less than the hardware then
        [12, 100_000, 0], // cheap, early
        [12, 900_000, 0], // dear, early
        [0, 200_000, 0], // now
        [12, 200_000, 20], // the option has long been open
      ] as const) {
        await let_({
          exit: {
            minPeriodCount: BigInt(minPeriodCount),
            purchaseAssets: usd(price),
            terminationFeeAssets: usd(30_000),
          },
          status: { settledCount },
        });
        await expectWorth(
          factsOf("counted", { minPeriodCount, settledCount, feeAssets: usd(30_000), priceAssets: usd(price) }),
        );
        nowAt += 100n;
      }
    });

    it("may be worth less than without a lease, where the rent is low, on exit; never on entry", async () => {
      await rate();
      await let_({ baseRentAssets: usd(1000) });
      const low = factsOf("counted", { rentAssets: usd(1000) });
      const { exitAssets, entryAssets, hardwareAssets } = await expectWorth(low);
      const accrued = entryAssets - hardwareAt(low, nowAt); // of two days at most
      expect(exitAssets).to.be.below(hardwareAssets);
      expect(Number(accrued)).to.be.within(1, Number(usd(100)));
    });

    it("a lease whose time is over and that has months to invoice: the hardware of today", async () => {
      await rate();
      const startAt = world.startAt - (world.startAt % DAY_SEC) - 4n * YEAR_SEC;
      await let_({ startAt, status: { settledCount: 35 } });
      await expectWorth(factsOf("counted", { startAt, settledCount: 35 }));
    });
  });

  describe("whose lease is not listed", () => {
    beforeEach(() => world.seams.setListed(1, 2));

    it("gain by a high rent of a rated lessee, and lose nothing by a low one", async () => {
      await rate();
      await let_();
      const high = await expectWorth(factsOf("counted", { isListed: false }));
      expect(high.exitAssets).to.be.above(high.hardwareAssets);
      await let_({ baseRentAssets: usd(1000) });
      nowAt += 100n;
      const low = await expectWorth(factsOf("counted", { isListed: false, rentAssets: usd(1000) }));
      expect([low.exitAssets, low.contractedAssets]).to.deep.equal([low.hardwareAssets, 0n]);
    });

    it("are worth their hardware if the lessee is not rated, whatever it signed", async () => {
      await let_({ baseRentAssets: 1n, periodCount: 240, exit: { minPeriodCount: 0n, purchaseAssets: 1n } });
      const { exitAssets, hardwareAssets } = await appraise();
      expect(exitAssets).to.equal(hardwareAssets);
      expect(exitAssets).to.be.above(usd(719_000));
    });
  });

  describe("in enforcement", () => {
    it("are worth at most their auction's price, on exit and on entry, with the debts for them on top", async () => {
      await rate();
      await let_();
      const agesAssets: Ages = [usd(30_000), 0n, 0n, 0n, 0n];
      await world.letting.setUnpaid(1, agesAssets);
      await world.seams.setForcedPrice(1, usd(300_000));
      await expectWorth({ ...factsOf("counted"), agesAssets });
      await world.seams.setState(5);
      nowAt += 100n;
      const worth = await expectWorth({ ...factsOf("counted"), agesAssets, forcedAssets: usd(300_000) });
      expect([worth.exitAssets, worth.entryAssets]).to.deep.equal([usd(300_000), usd(300_000)]);
      expect((await world.valuation.facilityValue(world.seams)).entryAssets).to.equal(usd(330_500));
    });
  });

  describe("of a lessee whose rent does not count", () => {
    const cases: [string, LeaseChanges, (() => Promise<unknown>)?][] = [
      ["unrated", {}],
      ["related by its terms", { relatedParty: true }, () => rate()],
      ["whose rating expired over 30 days ago", {}, () => rate(0, world.startAt - RATED_SEC - LAPSE_SEC)],
      [
        "whose rating was taken away",
        {},
        () => world.valuation.rate(world.lessee, { asOfAt: world.startAt, maxAgeSec: 0, lesseeBucket: 0 }),
      ],
    ];
    for (const [who, changes, before] of cases) {
      it(`${who}: a high rent adds nothing, a low one takes away`, async () => {
        await before?.();
        await let_({ ...changes, baseRentAssets: usd(100_000) });
        const high = await expectWorth(factsOf("uncounted", { rentAssets: usd(100_000) }));
        expect(high.exitAssets).to.equal(high.hardwareAssets);
        nowAt += 100n;
        await let_({ ...changes, baseRentAssets: usd(5000) });
        const low = await expectWorth(factsOf("uncounted", { rentAssets: usd(5000) }));
        expect(low.exitAssets).to.be.below(low.hardwareAssets);
        expect(low.contractedAssets).to.equal(0n);
      });
    }

    it("counts on the last second of a rating and is in doubt on the next", async () => {
      await rate(0, nowAt - RATED_SEC);
      await let_();
      await expectWorth(factsOf("counted"));
      nowAt += 1n;
      await expectWorth(factsOf("counted", { isLapsed: true }));
    });
  });

  describe("under other leases", () => {
    it("by the hour: the hardware on exit, whatever the rate and the option, and on entry what may accrue", async () => {
      await rate();
      for (const gpuHourRateAssets of [1n, usd(50)]) {
        await let_({ pricing: 1, baseRentAssets: 0n, gpuHourRateAssets, exit: { purchaseAssets: 1n } });
        const { exitAssets, hardwareAssets } = await expectWorth(
          factsOf("metered", { hourAssets: 8n * gpuHourRateAssets }),
        );
        expect(exitAssets).to.equal(hardwareAssets);
        nowAt += 100n;
      }
    });

    it("linked to an index: on entry what may accrue at its cap", async () => {
      const { terms, status } = await leaseOf(world, { pricing: 2, baseRentAssets: 0n });
      const source = await world.index.getAddress();
      const index = { source, participationBps: 5_000n, floorAssets: usd(1), capAssets: usd(40) };
      await world.letting.setLease(1, { ...terms, index }, status);
      await expectWorth(factsOf("metered", { hourAssets: 8n * usd(40) }));
    });

    it("count no renewal from the second in which the lease ends", async () => {
      const exit = { renewalPeriodCount: 12n, renewalRentBps: 1n };
      const { terms } = await let_({ periodCount: 1, exit });
      nowAt = monthsAfter(terms.startAt, 1);
      const month = { termCount: 1, endCount: 1, minPeriodCount: 1 };
      await expectWorth(factsOf("uncounted", { ...month, moreCount: 0, renewalBps: 1n }));
    });

    it("in default: the hardware", async () => {
      await let_({ status: { isInDefault: true } });
      await expectWorth(factsOf("default"));
    });

    it("of another payee or token: the hardware", async () => {
      await rate();
      const other: [LeaseChanges, string][] = [
        [{ status: { payee: world.stranger.address } }, "payee"],
        [{ asset: world.stranger.address }, "asset"],
      ];
      for (const [changes, what] of other) {
        await let_(changes);
        const { exitAssets, hardwareAssets } = await expectWorth(factsOf("foreign"));
        expect(exitAssets, what).to.equal(hardwareAssets);
        nowAt += 100n;
      }
    });

    it("that its lessee bought: nothing from that second on, but what it earned before, on entry", async () => {
      await let_();
      await appraise();
      await world.valuation.classPriceWad(world.seams, 0);
      await world.letting.setMoney(0, 0, usd(700_000));
      await world.seams.setLedger(usd(700_500), 0);
      await expect(world.valuation.classPriceWad(world.seams, 0)).to.be.revertedWithCustomError(
        world.valuation,
        "Valuation_Stale",
      );
      await let_({ status: { purchaser: world.lessee.address, endCount: 1, endAt: nowAt } });
      nowAt += 100n;
      const { entryAssets } = await expectWorth(factsOf("bought", { endCount: 1, endAt: nowAt - 100n }));
      expect(entryAssets).to.be.above(0n);
      expect((await world.valuation.facilityValue(world.seams)).exitAssets).to.equal(usd(500) + usd(700_000));
    });
  });

  describe("money between appraisals", () => {
    const ages = (...assets: number[]) => assets.map(usd) as Ages;
    const facts = factsOf.bind(undefined, "counted", { rentAssets: usd(10_000) });
    const expectValue = async (collectable: bigint, paid: bigint, agesAssets: Ages) => {
      const lot = { ...facts(), agesAssets };
      const lots = [worthOf(lot, nowAt, RULES)];
      const cash = { cashAssets: usd(500), capitalAssets: usd(500), grownAssets: 0n };
      const money = { ...cash, collectableAssets: collectable, paidAssets: paid };
      const { exitAssets, entryAssets } = await world.valuation.facilityValue(world.seams);
      expect({ exitAssets, entryAssets }).to.deep.equal(facilityOf({ ...money, lots, recentAssets: recentOf(lot) }));
      return { exitAssets, entryAssets };
    };
    const owe = async (agesAssets: Ages, baseRentAssets = usd(10_000)) => {
      await let_({ baseRentAssets });
      await world.letting.setUnpaid(1, agesAssets);
    };

    it("counts what a counted lessee owes by its own age, and with the lot no more than its cost", async () => {
      await rate();
      await owe(ages(60, 50, 40, 30, 20));
      // 54 + 37.5 + 20 + 6 + 0
      expect((await appraise()).owedAssets).to.equal(usd(117.5));
      await expectValue(0n, 0n, ages(60, 50, 40, 30, 20));
      await owe(ages(9e12, 9e12, 0, 0, 0));
      nowAt += 100n;
      const { exitAssets, owedAssets } = await appraise();
      expect(exitAssets + owedAssets).to.equal(usd(1_000_000));
      const value = await expectValue(0n, 0n, ages(9e12, 9e12, 0, 0, 0));
      expect(value.entryAssets).to.equal(usd(500) + (usd(1_000_000) * 13n) / 12n);
    });

    it("counts nothing on exit that a lessee whose rent does not count owes, and a twelfth of the cost on entry", async () => {
      await owe(ages(9e12, 0, 0, 0, 0), 1n);
      const { exitAssets, entryAssets, owedAssets } = await appraise();
      expect(owedAssets).to.equal(0n);
      const value = await world.valuation.facilityValue(world.seams);
      expect(value.exitAssets).to.equal(usd(500) + exitAssets);
      expect(value.entryAssets - usd(500) - entryAssets).to.be.at.most(usd(1_000_000) / 12n);
    });

    it("a rent that comes in raises no exit value before the next appraisal", async () => {
      await rate();
      await owe(ages(10_000, 0, 0, 0, 0));
      await appraise();
      const before = await expectValue(0n, 0n, ages(10_000, 0, 0, 0, 0));
      await world.letting.setMoney(usd(10_000), usd(10_000), 0);
      expect(await expectValue(usd(10_000), usd(10_000), ages(10_000, 0, 0, 0, 0))).to.deep.equal(before);
    });

    it("a rent that comes in lowers none either, however much a friend pays", async () => {
      await rate();
      await owe(ages(100, 0, 0, 0, 0));
      await appraise();
      const before = await expectValue(0n, 0n, ages(100, 0, 0, 0, 0));
      await world.letting.setMoney(usd(900_000), usd(900_000), 0);
      const after = await expectValue(usd(900_000), usd(900_000), ages(100, 0, 0, 0, 0));
      expect(after.exitAssets).to.equal(before.exitAssets);
    });

    it("a termination fee that comes in replaces the contracted rent and the debts, and no more than these", async () => {
      await rate();
      await owe(ages(100, 0, 0, 0, 0));
      const { contractedAssets, exitAssets, owedAssets } = await appraise();
      for (const moreAssets of [-1n, 0n, 1n]) {
        const feeAssets = contractedAssets + owedAssets + moreAssets;
        await world.seams.setLedger(usd(500) + feeAssets, 0);
        expect((await world.valuation.facilityValue(world.seams)).exitAssets).to.equal(
          usd(500) + exitAssets + owedAssets + (moreAssets > 0n ? 1n : 0n),
        );
      }
    });

    it("a debt that was paid and spent leaves the exit value at most at the entry value", async () => {
      await rate();
      await owe(ages(200_000, 0, 0, 0, 0), usd(19_000));
      await appraise();
      await world.letting.setMoney(0, usd(200_000), 0);
      const { exitAssets, entryAssets } = await world.valuation.facilityValue(world.seams);
      expect(exitAssets).to.equal(entryAssets);
    });
  });

  describe("age with a rating", () => {
    it("a value is no older than a rating it was made with allows, to the second", async () => {
      await rate(0, nowAt - RATED_SEC + 100n);
      await let_();
      const { computedAt } = await appraise();
      expect(computedAt).to.equal(nowAt + 100n - DAY_SEC);
      await networkHelpers.time.increaseTo(nowAt + 100n);
      await world.valuation.classPriceWad(world.seams, 0);
      await networkHelpers.time.increaseTo(nowAt + 101n);
      await expect(world.valuation.classPriceWad(world.seams, 0)).to.be.revertedWithCustomError(
        world.valuation,
        "Valuation_Stale",
      );
    });

    it("a redemption pays for a counted lease as if the lot worked and had the best evidence", async () => {
      await rate();
      await let_({ baseRentAssets: usd(19_500) });
      await world.seams.setEvidence(1, 0);
      await observe(world, 1, 0n);
      await appraise();
      const [, hardwareAssets] = await world.valuation.getFunction("valueOf")(world.seams);
      const best = { ...factsOf("counted", { rentAssets: usd(19_500) }), haircutBps: BigInt(EVIDENCE[4]) };
      expect(hardwareAssets).to.equal(worthOf(best, nowAt, RULES).exitAssets);
    });
  });
});
