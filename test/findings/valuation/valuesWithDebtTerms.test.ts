import { expect } from "chai";
import { hexlify, id, MaxUint256, toUtf8Bytes, ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { at, subscribeFor } from "../../contracts/facilityWorld.ts";
import { domainOf, STEPPED_TYPES } from "../../contracts/leasesStage.ts";
import { MODEL } from "../../contracts/reports.ts";

// A facility in a yen of 18 decimals, at 100 to the dollar. Figures are dollars' worth: classes of 750,000 (Alice),
// 200,000 (Carol) and 50,000 (Dave).
const Y = 100n * 10n ** 18n;
const month = (n: number) => Date.UTC(2027, n, 1) / 1000;
const STEEP = [10_000, 6_000, 3_500, 2_000, 1_000];
interface Deal {
  cost?: bigint;
  draw?: bigint;
  reserve?: bigint;
  reserveBps?: number;
  every?: number;
  curve?: number[];
  lease?: { rent: bigint; count: number; firm?: number; steps: [number, number][] };
}

async function deal(o: Deal) {
  const w = await capitalFixture();
  const { ethers, facilities, registry, sponsor, leases, mallory } = w;
  const yen = await ethers.deployContract("MockCoin", [18]);
  const feed = await ethers.deployContract("MockFeed", [8, 1_000_000]);
  const currencies = await ethers.getContractAt("Currencies", await facilities.currencies());
  await currencies.list(w.asset, hexlify(toUtf8Bytes("USD")), ZeroAddress, 0, 0);
  await currencies.list(yen, hexlify(toUtf8Bytes("JPY")), feed, 3 * DAY, 500);
  await w.valuation.setCurve(
    id(MODEL),
    at("2026-12-30"),
    400 * DAY,
    0,
    o.curve ?? [10_000, 9_000, 7_500, 6_000, 4_000],
  );
  await registry
    .connect(sponsor)
    .registerLot(1, id(MODEL), 8, (o.cost ?? 1_250_000n) * UNIT, at("2026-12-30"), id("4"));
  await registry.attest(4, 3, 2n ** 40n, id("report"));
  for (const who of [...w.holders, mallory]) {
    await yen.mint(who, 10_000_000n * Y);
    await yen.connect(who).approve(leases, MaxUint256);
  }
  if (o.lease) {
    const terms = {
      ...NO_CLAUSES,
      lotId: 4,
      lessee: mallory.address,
      payee: sponsor.address,
      asset: await yen.getAddress(),
      startAt: month(0),
      periodCount: o.lease.count,
      pricing: 0,
      baseRentAssets: o.lease.rent * Y,
      gpuHourRateAssets: 0,
      payment: { ...NO_CLAUSES.payment, dueSec: 10 * DAY, cureSec: 5 * DAY },
      exit: { ...NO_CLAUSES.exit, minPeriodCount: o.lease.firm ?? o.lease.count },
      documentHash: id("d"),
      salt: id("s"),
    };
    const steps = o.lease.steps.map(([fromPeriodIndex, rentBps]) => ({ fromPeriodIndex, rentBps }));
    await leases
      .connect(sponsor)
      .openWithSteps(
        terms,
        steps,
        await mallory.signTypedData(await domainOf(leases), STEPPED_TYPES, { terms, steps }),
      );
    await w.rate(mallory.address, 1, 400 * DAY);
  }
  const leaseId = await leases.leaseOf(4);
  const [parts, every] = [[750_000n, 200_000n, 50_000n], o.every ?? 1];
  const count = 36 / every;
  const table = Array.from({ length: count }, (_, i) => (10n ** 18n * BigInt(count - 1 - i)) / BigInt(count));
  const classes = parts.map((part, i) => ({
    name: `C${i}`,
    symbol: `C${i}`,
    terms: {
      kind: i < 2 ? 0 : 1,
      principalKind: i < 2 ? 1 : 0,
      dayCount: 3,
      couponBps: i < 2 ? 800 : 0,
      termMonthCount: i < 2 ? count : 0,
      callPremiumBps: 0,
      targetAssets: part * Y,
      minimumAssets: part * Y,
      balloonAssets: 0,
      scheduledWad: i < 2 ? table : [],
    },
  }));
  const list = (...pairs: number[][]) =>
    pairs.map(([kind, subjectIndex]) => ({ kind: kind!, subjectIndex: subjectIndex! }));
  const strict = list([1, 0], [3, 0], [1, 1], [3, 1], [7, 2]);
  const reserve = (o.reserve ?? 0n) * Y;
  const settings = {
    asset: yen,
    sponsor,
    leases,
    registry,
    gate: w.gate,
    appraisal: w.valuation,
    raiseUntilAt: at("2027-01-20"),
    firstPaymentAt: month(every),
    anticipatedRepaymentAt: 0,
    callableAt: 0,
    advanceBps: 8000,
    minEvidenceClass: 2,
    reserveTargetAssets: reserve,
    initialReserveAssets: reserve,
    fees: [],
    ratchet: [],
    covenants: {
      trapDscrBps: 11_000,
      amortiseDscrBps: 0,
      dscrPeriodCount: 3,
      maxLtvBps: 9000,
      minCoverageBps: 0,
      covenantCureSec: 30 * DAY,
      interestCureSec: 5 * DAY,
      countries: [],
    },
    auction: { startBps: 9000, floorBps: 5000, durationSec: 30 * DAY },
    classes,
    performingSteps: list([1, 0], [1, 1], ...(reserve > 0n ? [[2, 0]] : []), [3, 0], [3, 1], [5, 0], [7, 2]),
    amortisationSteps: strict,
    enforcementSteps: strict,
  };
  const terms = {
    letting: { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 },
    listings: o.lease ? [{ lotId: 4, leaseId }] : [],
    datesAt: table.map((_, i) => month((i + 1) * every)),
    bonds: ZeroAddress,
  };
  const debt = { floating: [], reserveBps: o.reserveBps ?? 0, reserveFloorAssets: 0, cutOffDayCount: 0 };
  const args = [settings, terms, debt, false, o.lease ? sponsor : w.dave] as const;
  const facility = await ethers.getContractAt("Facility", await facilities.createWithOwnership.staticCall(...args));
  await facilities.createWithOwnership(...args);
  const tokens = [];
  for (const [i, who] of [w.alice, w.carol, w.dave].entries()) {
    await yen.connect(who).approve(facility, MaxUint256);
    await subscribeFor(w, facility, who, i, parts[i]! * Y);
    tokens.push(await ethers.getContractAt("ClassToken", await facility.classToken(i)));
    await tokens[i]!.connect(who).approve(w.exchange, MaxUint256);
  }
  await facility.startFunding();
  await registry.connect(sponsor).offerLien(4, facility);
  await facility.connect(sponsor).draw(4, (o.draw ?? 1_000_000n) * Y);
  await facility.connect(sponsor).startPerforming();
  const value = async (price = 1_000_000) => {
    if (price > 0) await feed.set(price);
    await w.report();
    await w.valuation.appraise(facility, [4]);
    return (await w.valuation.facilityValue(facility)).exitAssets / Y;
  };
  const owed = async () => ((await facility.claimAssets(0)) + (await facility.claimAssets(1))) / Y;
  return {
    ...w,
    yen,
    feed,
    facility,
    tokens,
    leaseId,
    value,
    owed,
    to: (t: number) => w.networkHelpers.time.increaseTo(t),
  };
}

describe("Finding: steps, a shrinking reserve and yen made values wrong", () => {
  it("no high first rent carries a loan, and no distant one hides years of free use", async () => {
    for (const steps of [
      [[1, 150]],
      [
        [0, 0],
        [35, 10_000],
      ],
    ] as [number, number][][])
      expect(await deal({ lease: { rent: 700_000n, count: 36, steps } }).catch(String)).to.include("Lease_BadSteps");
  });

  it("the subscribers' reserve is no income of the residual class", async () => {
    const w = await deal({ cost: 10_000n, draw: 1n, reserve: 100_000n, reserveBps: 1_053 });
    await w.to(month(1));
    await w.facility.distribute();
    const after = await w.value();
    expect(after).to.be.at.least(await w.owed());
  });

  it("a lessee may leave when its free months end", async () => {
    const lease = {
      rent: 90_000n,
      count: 24,
      firm: 0,
      steps: [
        [0, 0],
        [6, 10_000],
      ] as [number, number][],
    };
    const [free, bound] = [
      await deal({ curve: STEEP, lease }),
      await deal({ curve: STEEP, lease: { ...lease, firm: 6 } }),
    ];
    const [long, short] = [await free.value(), await bound.value()];
    expect(long, "more freedom for the lessee cannot add value").to.be.at.most(short);
  });

  it("interest in yen is not charged in dollars", async () => {
    const w = await deal({ every: 6 });
    await w.networkHelpers.time.increase(60);
    const bid = await w.order(w.bob, w.tokens[0]!, {
      isSell: false,
      shares: 500_000n * Y,
      assets: 500_000n * UNIT,
      maxAccruedAssets: 20_000n * UNIT,
    });
    await expect(
      w.exchange.connect(w.alice).fill(bid.order, bid.signature, 500_000n * Y, 0, w.alice),
    ).to.be.revertedWithCustomError(w.exchange, "ShareExchange_OtherAsset");
  });

  it("a failing feed brings no overtaken rate back as fresh", async () => {
    const w = await deal({});
    await w.to(month(0));
    await w.value(1_100_000);
    await w.feed.fail();
    await w.value(0);
    await expect(w.valuation.classPriceWad(w.facility, 1)).to.be.revertedWithCustomError(
      w.valuation,
      "Valuation_Stale",
    );
  });
});
