import { expect } from "chai";
import { deployAuthority } from "../marketsWorld.ts";
import {
  DAY_SEC,
  deployValuation,
  ethers,
  MAX_AGE_SEC,
  MODEL,
  networkHelpers,
  pledge,
  usd,
} from "../valuationWorld.ts";
import { emptyMeter, type Meter } from "../../../server/protocol/telemetry/meter.ts";

const HOUR_SEC = 3600n;
const GPUS = 7n;
// The first midnight of the week that the tests count, after the chain's own start.
const FIRST_DAY_AT = BigInt(Date.parse("2026-02-01T00:00:00Z")) / 1000n;
const LAST_DAY_AT = FIRST_DAY_AT + 6n * DAY_SEC;

async function deployed() {
  const [admin] = await ethers.getSigners();
  const lots = await ethers.deployContract("MockLots");
  const meters = await ethers.deployContract("MockMeters");
  const authority = await deployAuthority();
  const valuation = await ethers.deployContract("Valuation", [
    ...([authority, lots, meters, ethers.ZeroAddress, ethers.ZeroAddress, MAX_AGE_SEC] as const),
  ]);
  const lot = {
    siteId: 1,
    operator: admin!,
    gpuCount: GPUS,
    tdpW: 700,
    modelId: ethers.id("H100"),
    costAssets: 1,
    commissionedAt: 1,
    identityRoot: ethers.ZeroHash,
  };
  for (const lotId of [1, 2]) await lots.setLot(lotId, lot);
  return { lots, lot, meters, valuation };
}

describe("Valuation: what a facility asks", () => {
  let world: Awaited<ReturnType<typeof deployed>>;

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployed);
  });

  /** Records the Final meter at a boundary of hours. */
  const record = (lotId: number, boundaryAt: bigint, meter: Partial<Meter>) =>
    world.meters.record(lotId, boundaryAt / HOUR_SEC - 1n, { ...emptyMeter(GPUS), ...meter });

  describe("valueOf", () => {
    it("returns the facility's value, its hardware value, and their age", async () => {
      const own = await deployValuation();
      const { seams, valuation, startAt } = own;
      // Every JavaScript object has a valueOf of its own.
      const valueOf = async () => [...(await valuation.getFunction("valueOf")(seams))] as unknown[];
      await seams.setLedger(usd(500), 0);
      expect(await valueOf()).to.deep.equal([usd(500), 0n, 0n, DAY_SEC]);
      await pledge(own, 1, 3, 0n, usd(40));
      await networkHelpers.time.setNextBlockTimestamp(startAt + 100n);
      await valuation.appraise(seams, [1]);
      const { hardwareAssets } = await valuation.appraisal(seams);
      // Evidence class 3 has a haircut of a tenth, and class 4 has none.
      const evidencedAssets = (hardwareAssets * 10n) / 9n + 1n;
      expect(await valueOf()).to.deep.equal([usd(500) + hardwareAssets, evidencedAssets, startAt, DAY_SEC]);
    });
  });

  describe("lotAssets", () => {
    it("counts a cost only as far as it fits into 112 bits, and an unknown lot as nothing", async () => {
      const own = await deployValuation();
      await own.valuation.setCurve(MODEL, own.startAt, 90n * DAY_SEC, 0, [10_000]);
      await pledge(own, 1, 4, 0n, 2n ** 112n);
      expect(await own.valuation.lotAssets(1)).to.deep.equal([2n ** 112n - 1n, 2n ** 112n - 1n]);
      expect(await own.valuation.lotAssets(2)).to.deep.equal([0n, 0n]);
    });
  });

  describe("coverageBps", () => {
    async function week(reporting: readonly bigint[]) {
      for (const [day, reportingCount] of reporting.entries())
        await record(1, FIRST_DAY_AT + BigInt(day) * DAY_SEC, { reportingCount });
    }

    it("takes all GPUs for reporting at a midnight whose hour the oracles skipped", async () => {
      const { valuation, meters } = world;
      await week([7n, 7n, 7n, 7n, 7n, 0n, 0n]);
      for (const hourIndex of [-25n, -23n, 0n]) await meters.skip(LAST_DAY_AT / 3600n - 1n + hourIndex);
      expect(await valuation.coverageBps(1, LAST_DAY_AT)).to.equal(8571n); // 42 ÷ 49
    });

    it("sums what reported at seven midnights over what is registered, rounded down", async () => {
      const { valuation } = world;
      await week([7n, 7n, 7n, 7n, 7n, 7n, 7n]);
      expect(await valuation.coverageBps(1, LAST_DAY_AT)).to.equal(10_000n);
      await record(1, FIRST_DAY_AT, { reportingCount: 6n });
      expect(await valuation.coverageBps(1, LAST_DAY_AT)).to.equal(9795n); // 48 ÷ 49 = 0.97959…
      await record(1, LAST_DAY_AT, { reportingCount: 0n });
      expect(await valuation.coverageBps(1, LAST_DAY_AT)).to.equal(8367n); // 41 ÷ 49 = 0.83673…
    });

    it("counts exactly the seven midnights: not the eighth, and no hour beside them", async () => {
      const { valuation } = world;
      await week([1n, 7n, 7n, 7n, 7n, 7n, 7n, 0n]);
      for (const at of [LAST_DAY_AT - HOUR_SEC, LAST_DAY_AT + HOUR_SEC]) await record(1, at, { reportingCount: 0n });
      expect(await valuation.coverageBps(1, LAST_DAY_AT)).to.equal(8775n); // 43 ÷ 49
      expect(await valuation.coverageBps(1, LAST_DAY_AT + DAY_SEC)).to.equal(8571n); // 42 ÷ 49
    });

    it("counts no midnight before a lot's first report against it: there is a week to test first", async () => {
      for (let day = 0n; day < 5n; ++day) {
        await world.meters.record(1, (FIRST_DAY_AT + day * DAY_SEC) / HOUR_SEC - 1n, emptyMeter(0n));
      }
      await record(1, FIRST_DAY_AT + 5n * DAY_SEC, { reportingCount: 7n });
      await record(1, LAST_DAY_AT, { reportingCount: 0n });
      expect(await world.valuation.coverageBps(1, LAST_DAY_AT)).to.equal(8571n); // 42 ÷ 49
    });

    it("detects a lot that never reported: a week after its commissioning, or at once if that is in the future", async () => {
      const { lots, lot, meters, valuation } = world;
      const nowAt = BigInt(await networkHelpers.time.latest());
      const todayAt = nowAt - (nowAt % DAY_SEC);
      for (let day = 0n; day < 7n; ++day) {
        await meters.record(1, (todayAt - day * DAY_SEC) / HOUR_SEC - 1n, emptyMeter(0n));
      }
      for (const [commissionedAt, coverageBps] of [
        [1n, 0n],
        [todayAt - 7n * DAY_SEC, 8571n],
        [todayAt - 6n * DAY_SEC, 10_000n],
        [todayAt + 2n * DAY_SEC, 0n],
      ] as const) {
        await lots.setLot(1, { ...lot, commissionedAt });
        expect(await valuation.coverageBps(1, todayAt), String(commissionedAt)).to.equal(coverageBps);
      }
      // The week begins in the second of the commissioning, and ends with any report, however old.
      const commissionedAt = BigInt(await networkHelpers.time.latest()) + 100n;
      await lots.setLot(1, { ...lot, commissionedAt });
      await networkHelpers.time.increaseTo(commissionedAt - 1n);
      expect(await valuation.coverageBps(1, todayAt)).to.equal(0n);
      await networkHelpers.time.increaseTo(commissionedAt);
      expect(await valuation.coverageBps(1, todayAt)).to.equal(10_000n);
      await meters.record(1, 1, emptyMeter(GPUS));
      expect(await valuation.coverageBps(1, todayAt)).to.equal(0n);
    });

    it("refuses a time that is no midnight, a midnight nobody recorded, and an unknown lot", async () => {
      const { valuation, lots, meters } = world;
      await week([7n, 7n, 7n, 7n, 7n, 7n, 7n]);
      await expect(valuation.coverageBps(1, LAST_DAY_AT + HOUR_SEC))
        .to.be.revertedWithCustomError(valuation, "Valuation_NotMidnight")
        .withArgs(LAST_DAY_AT + HOUR_SEC);
      await expect(valuation.coverageBps(1, LAST_DAY_AT - DAY_SEC))
        .to.be.revertedWithCustomError(meters, "Telemetry_NotRecorded")
        .withArgs(1, (FIRST_DAY_AT - DAY_SEC) / HOUR_SEC - 1n);
      for (let day = 0n; day < 7n; ++day) await record(9, FIRST_DAY_AT + day * DAY_SEC, {});
      await expect(valuation.coverageBps(9, LAST_DAY_AT)).to.be.revertedWithCustomError(lots, "Registry_UnknownLot");
    });
  });

  describe("pueE4", () => {
    const fromAt = FIRST_DAY_AT + 100n;
    const untilAt = LAST_DAY_AT + HOUR_SEC - 1n;

    async function span(lotId: number, itWh: bigint, facilityWh: bigint, base = 1000n) {
      await record(lotId, FIRST_DAY_AT, { itEnergyWh: base, facilityEnergyWh: 2n * base });
      await record(lotId, LAST_DAY_AT, { itEnergyWh: base + itWh, facilityEnergyWh: 2n * base + facilityWh });
    }

    it("sums the energy of all lots between the starts of two hours, rounded up", async () => {
      const { valuation } = world;
      await span(1, 1000n, 1300n);
      expect(await valuation.pueE4([1], fromAt, untilAt)).to.equal(13_000n);
      await span(2, 1999n, 2000n, 5n);
      expect(await valuation.pueE4([2], fromAt, untilAt)).to.equal(10_006n); // 1.0005002…
      expect(await valuation.pueE4([1, 2], fromAt, untilAt)).to.equal(11_004n); // 3300 ÷ 2999 = 1.10036…
    });

    it("refuses a span without IT energy, no lots, and an hour nobody recorded", async () => {
      const { valuation, meters } = world;
      await span(1, 0n, 10n);
      for (const lots of [[1], []]) {
        await expect(valuation.pueE4(lots, fromAt, untilAt))
          .to.be.revertedWithCustomError(valuation, "Valuation_NoEnergy")
          .withArgs(fromAt, untilAt);
      }
      await expect(valuation.pueE4([1], fromAt, untilAt + 1n))
        .to.be.revertedWithCustomError(meters, "Telemetry_NotRecorded")
        .withArgs(1, LAST_DAY_AT / HOUR_SEC);
    });
  });
});
