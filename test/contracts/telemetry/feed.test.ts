import { expect } from "chai";
import { network } from "hardhat";
import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { totalsByLot } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { COUNTERS, ratiosOf, subtractMeter, type Meter } from "../../../server/protocol/telemetry/meter.ts";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { comparedLot } from "../../../server/readmodel/operator/comparison.ts";
import { figuresOf } from "../../../server/readmodel/telemetry/figures.ts";
import { Telemetry__factory } from "../../../types/factories/telemetry/Telemetry__factory.ts";
import { deploy, endOf, lastEpochOf, openFeed } from "../feedWorld.ts";
import {
  CHALLENGE_SEC,
  GPUS,
  HOUR_SEC,
  NEVER_AT,
  Pen,
  START_AT,
  START_EPOCH,
  TDP_W,
  deployTelemetry,
  hashOf,
  idle,
  later,
  plain,
  registerLots,
  type Reading,
} from "../reports.ts";

const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });
const { time } = networkHelpers;

const DAY_SEC = 24n * HOUR_SEC;
const NO_COST = 2n ** 32n - 1n;
const NO_ENERGY = 2n ** 56n - 1n;
const FIGURES = ["availability", "allocation", "activity", "pue", "efficiency", "carbon", "energy"] as const;
const ORDINARY = {
  updatedAt: endOf(1),
  observedHourCount: 24n,
  evidenceClass: 3n,
  availabilityBps: 10_000n,
  allocationBps: 7500n,
  smActiveBps: 5000n,
  activeGpuHoursPerMWh: 595n,
  pueE4: 12_000n,
  gCO2ePerKWh: 200n,
  facilityEnergyWh: 161_280n,
};
const UNMEASURED = { activeGpuHoursPerMWh: -1n, pueE4: NO_COST, gCO2ePerKWh: NO_COST, facilityEnergyWh: NO_ENERGY };

type Hour = (before: Reading) => Reading;
/** An ordinary hour, except that some counters grow by these amounts for each GPU. */
const hourWith =
  (growth: Partial<Meter>): Hour =>
  (before) => {
    const changed = Object.entries(growth).map(([name, units]) => [name, before[name as keyof Meter] + GPUS * units]);
    return { ...later(before), ...(Object.fromEntries(changed) as Partial<Meter>) };
  };
const NOTHING = Object.fromEntries(COUNTERS.map((counter) => [counter, 0n]));
const dark = hourWith(NOTHING);

async function deployed() {
  const world = await deployTelemetry(ethers, 1);
  await registerLots(world.registry, world.operator, 4);
  for (const lotId of [1, 2, 3, 4]) await world.registry.attest(lotId, 3, endOf(80), hashOf("evidence"));
  return { ...world, feed: await openFeed(world.telemetry, world.stranger) };
}

describe("LotFeed", () => {
  let world: Awaited<ReturnType<typeof deployed>>;
  let feed: typeof world.feed;
  let pen: Pen;
  let lots: Reading[];

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployed);
    feed = world.feed;
    pen = new Pen(world.telemetry, world.oracles, time);
    lots = [idle(1n)];
  });

  const pass = async (hourCount: number, hour: Hour = later) => {
    for (let i = 0; i < hourCount; ++i) await pen.file((lots = lots.map((lot) => hour(lot))));
  };
  const skip = async (hourCount: number) => {
    for (let i = 0; i < hourCount; ++i) await pen.fileSkip();
  };
  const final = () => time.increaseTo(pen.prior.submittedAt + CHALLENGE_SEC);
  /** Waits until a day is Final, updates lot 1 and reads it. */
  const settle = async (day = 1) => {
    await final();
    await feed.update(day, [1n]);
    return feed.latest(1n);
  };
  const refused = (call: Promise<unknown>, error: string) =>
    expect(call).to.be.revertedWithCustomError(error.startsWith("Feed") ? feed.contract : world.telemetry, error);
  const adapter = (figure: (typeof FIGURES)[number], minHourCount = 24) =>
    deploy("FigureFeed", world.stranger, feed.contract, 1, FIGURES.indexOf(figure), minHourCount);
  const round = async (...args: Parameters<typeof adapter>) => [
    ...((await (await adapter(...args)).getFunction("latestRoundData")()) as bigint[]),
  ];
  const noData = async (...figures: (typeof FIGURES)[number][]) => {
    for (const figure of figures) await expect(round(figure), figure).to.be.revertedWith("No data present");
  };
  const covenant = async () => {
    const example = await deploy("UptimeCovenant", world.stranger, feed.contract, 1);
    const [isMet, isBreached] = (await example.getFunction("covenant")()) as boolean[];
    return isMet ? "met" : isBreached ? "breached" : "unknown";
  };

  describe("latest", () => {
    it("gives an ordinary day, for which nobody recorded a meter", async () => {
      await pass(24);
      expect(await settle()).to.deep.equal(ORDINARY);
      expect(await covenant()).to.equal("met");
      await refused(world.telemetry.meterAt(1, lastEpochOf(1)), "Telemetry_NotRecorded");
    });

    it("refuses a lot that was never updated, never reported or never registered", async () => {
      await pass(24);
      await final();
      await feed.update(1, [2n, 99n]);
      for (const lotId of [1n, 2n, 99n]) await refused(feed.latest(lotId), "Feed_NoRecentDay").withArgs(lotId, 0);
      await refused(round("availability"), "Feed_NoRecentDay");
      expect(await covenant()).to.equal("unknown");
    });

    it("counts a lot's first day from its first report, less the hours skipped since", async () => {
      lots = [];
      await pass(24 + 10);
      await skip(8);
      lots = [idle(1n)];
      await pass(3);
      await skip(1);
      await pass(2);
      const facilityEnergyWh = 5n * GPUS * 840n;
      expect(await settle(2)).to.deep.equal({
        ...ORDINARY,
        updatedAt: endOf(2),
        observedHourCount: 5n,
        facilityEnergyWh,
      });
      expect(await covenant()).to.equal("unknown");
    });

    it("counts skipped hours as neither up nor down, and says how many are left", async () => {
      await pass(24 + 1);
      await skip(23);
      expect(await settle(2)).to.include({ observedHourCount: 1n, availabilityBps: 10_000n });
      await noData("availability", "energy");
      expect((await round("availability", 1))[1]).to.equal(10_000n);
      expect(await covenant()).to.equal("unknown");
    });

    it("refuses after a day that was skipped throughout, instead of giving the day before", async () => {
      await pass(24);
      await skip(24);
      await feed.update(1, [1n]);
      await refused(settle(2), "Feed_NoRecentDay").withArgs(1, 0);
    });

    it("refuses a day after a week, and so in a declared silence, whose days cannot be stored", async () => {
      await pass(24);
      await settle();
      await time.increaseTo(endOf(1) + 53n * HOUR_SEC);
      expect(await covenant()).to.equal("unknown");
      await time.increaseTo(endOf(1) + 7n * DAY_SEC);
      expect(await feed.latest(1n)).to.deep.equal(ORDINARY);
      await time.increase(1);
      await refused(feed.latest(1n), "Feed_NoRecentDay").withArgs(1, endOf(1));
      await time.increase(30n * DAY_SEC);
      await world.telemetry.declareSilence();
      const last = await feed.filingOf(1);
      await refused(feed.send(endOf(35), last, last, [1n]), "Telemetry_WrongPrior");
      await refused(feed.latest(1n), "Feed_NoRecentDay");
    });

    it("gives a dark lot no availability, and nothing else", async () => {
      await pass(24, dark);
      const unknown = { ...UNMEASURED, allocationBps: -1n, smActiveBps: -1n };
      expect(await settle()).to.deep.equal({ ...ORDINARY, ...unknown, availabilityBps: 0n });
      expect((await round("availability"))[1]).to.equal(0n);
      await noData(...FIGURES.slice(1));
      expect(await covenant()).to.equal("breached");
    });

    it("leaves curtailed time out of availability, and refuses a day of nothing else", async () => {
      const curtailed = hourWith({ ...NOTHING, curtailedGpuSec: HOUR_SEC });
      await pass(4, curtailed);
      await pass(2, dark);
      await pass(18);
      await pass(24, curtailed);
      await feed.update(1, [1n]);
      expect(await feed.latest(1n)).to.include({ availabilityBps: 9000n, observedHourCount: 20n });
      await refused(settle(2), "Feed_NoRecentDay");
    });

    describe("with curtailment, which only the operator vouches for", () => {
      it("has no day that rests on one GPU-second", async () => {
        const curtailed = hourWith({ ...NOTHING, curtailedGpuSec: HOUR_SEC });
        await pass(23, curtailed);
        await pass(1, (lot) => ({ ...curtailed(lot), availableGpuSec: 1n, curtailedGpuSec: GPUS * DAY_SEC - 1n }));
        await refused(settle(), "Feed_NoRecentDay").withArgs(1, 0);
      });

      it("does not let it hide an outage, or turn little work into much", async () => {
        const busySec = 900n;
        const growth = { availableGpuSec: busySec, allocatedGpuSec: busySec, smActiveGpuSec: busySec };
        await pass(24, hourWith({ ...growth, curtailedGpuSec: HOUR_SEC - busySec }));
        expect(await settle()).to.include({ observedHourCount: 6n, availabilityBps: 10_000n, smActiveBps: 10_000n });
        expect(await covenant()).to.equal("unknown");
        await noData(...FIGURES);
      });

      it("does not make a breach of one dark hour beside it", async () => {
        await pass(23, hourWith({ ...NOTHING, curtailedGpuSec: HOUR_SEC }));
        await pass(1, dark);
        expect(await settle()).to.include({ observedHourCount: 1n, availabilityBps: 0n });
        expect(await covenant()).to.equal("unknown");
      });
    });

    for (const [context, growth, unknown, figures] of [
      ["without workload labels", { allocatedGpuSec: 0n }, { allocationBps: -1n }, ["allocation"]],
      ["on dedicated hosts", { allocatedGpuSec: HOUR_SEC }, { allocationBps: -1n }, ["allocation"]],
      [
        "without compute activity",
        { smActiveGpuSec: 0n },
        { smActiveBps: -1n, activeGpuHoursPerMWh: -1n },
        ["activity", "efficiency"],
      ],
      ["without a carbon factor", { emissionsGCO2e: 0n }, { gCO2ePerKWh: NO_COST }, ["carbon"]],
      [
        "without energy",
        { gpuEnergyWh: 0n, itEnergyWh: 0n, facilityEnergyWh: 0n, cfeMatchedWh: 0n, emissionsGCO2e: 0n },
        UNMEASURED,
        ["pue", "efficiency", "carbon", "energy"],
      ],
    ] as const) {
      it(`${context}, does not know ${figures.join(", ")}`, async () => {
        await pass(24, hourWith(growth));
        expect(await settle()).to.deep.equal({ ...ORDINARY, ...unknown });
        await noData(...figures);
      });
    }

    it("cannot tell that only half the GPUs measure activity, or energy", async () => {
      await pass(24, hourWith({ smActiveGpuSec: 900n }));
      await pass(24, hourWith({ gpuEnergyWh: 250n, itEnergyWh: 350n, facilityEnergyWh: 420n }));
      await feed.update(1, [1n]);
      expect(await feed.latest(1n)).to.include({ smActiveBps: 2500n, activeGpuHoursPerMWh: 297n });
      expect(await settle(2)).to.include({ smActiveBps: 5000n, activeGpuHoursPerMWh: 1190n });
    });

    it("does not know a figure that is too large for its type", async () => {
      await pass(24, hourWith({ facilityEnergyWh: 2n ** 50n }));
      expect(await settle()).to.include({ pueE4: NO_COST, facilityEnergyWh: NO_ENERGY });
    });

    it("ranks a busy lot above an idle one, which the older figure does not", async () => {
      lots = [idle(1n), idle(2n)];
      const energy = { gpuEnergyWh: 130n, itEnergyWh: 180n, facilityEnergyWh: 216n, cfeMatchedWh: 0n };
      const idling = hourWith({ ...energy, smActiveGpuSec: 216n });
      const busy = hourWith({ smActiveGpuSec: 2520n });
      await pass(24, (lot) => (lot.lotId === 1n ? idling : busy)(lot));
      await final();
      await feed.update(1, [1n, 2n]);
      expect(lots.map((lot) => ratiosOf(lot).gpuHoursPerMWh)).to.deep.equal([3472n, 892n]);
      expect(await feed.latest(1n)).to.include({ activeGpuHoursPerMWh: 277n });
      expect(await feed.latest(2n)).to.include({ activeGpuHoursPerMWh: 833n });
    });

    it("has no day with a changed number of GPUs, since the telemetry takes no such report", async () => {
      await pass(1);
      await refused(pen.file([{ ...later(lots[0]!), gpuCount: GPUS + 1n }]), "Telemetry_LotChanged");
    });

    it("follows the evidence without an update: a swap has its grace, a revocation acts at once", async () => {
      await pass(24);
      await settle();
      await world.registry.connect(world.operator).swapDevices(1, hashOf("another root"));
      expect(await feed.latest(1n)).to.deep.equal(ORDINARY);
      await world.registry.revokeAttestation(1, 2);
      expect(await feed.latest(1n)).to.include({ evidenceClass: 1n });
      await world.registry.revokeAttestation(1, 1);
      await refused(feed.latest(1n), "Feed_NoEvidence").withArgs(1);
    });

    it("refuses a retired lot at once, also after it has left the reports", async () => {
      await pass(48);
      await feed.update(1, [1n]);
      await world.registry.connect(world.operator).retireLot(1);
      await refused(feed.latest(1n), "Feed_NoEvidence");
      lots = [];
      await pass(24);
      await refused(settle(3), "Feed_NoEvidence");
    });

    it("refuses during a halt; a rollback leaves the stored day, and voids the filings after it", async () => {
      const { telemetry } = world;
      await pass(24);
      const kept = { prior: pen.prior, epoch: pen.epoch };
      const keptLots = lots;
      await pass(24);
      const [opening, voided] = [await feed.filingOf(1), await feed.filingOf(2)];
      await feed.update(1, [1n]);
      await expect(telemetry.halt(START_EPOCH)).to.emit(telemetry, "Halted").withArgs(kept.epoch);
      await refused(feed.latest(1n), "Feed_Halted").withArgs(kept.epoch);
      expect(await covenant()).to.equal("unknown");
      await final();
      await refused(feed.update(2, [1n]), "Telemetry_Halted");
      await telemetry.resolve(true);
      expect(await feed.latest(1n)).to.deep.equal(ORDINARY);
      await telemetry.setConfig(world.oracles, 1, NEVER_AT);
      Object.assign(pen, kept);
      lots = keptLots;
      await pass(24, dark);
      expect(await settle(2)).to.include({ updatedAt: endOf(2), availabilityBps: 0n });
      await refused(feed.send(endOf(2), opening, voided, [1n]), "Telemetry_WrongPrior");
    });
  });

  describe("update", () => {
    it("refuses a day that is not Final, another time than midnight, and filings that are not the day's", async () => {
      await pass(24, dark);
      await pass(24);
      await refused(feed.update(2, [1n]), "Telemetry_NotFinal");
      await final();
      const [none, opening, closing] = [await feed.filingOf(0), await feed.filingOf(1), await feed.filingOf(2)];
      await refused(feed.send(endOf(2) + HOUR_SEC, opening, closing, [1n]), "Feed_NotMidnight");
      await refused(feed.send(endOf(2), none, closing, [1n]), "Telemetry_WrongPrior");
      await refused(feed.send(endOf(1), none, closing, [1n]), "Telemetry_WrongPrior");
      const flattering = filingCall({ ...pen.prior, meters: (await pen.report([later(lots[0]!)])).meters });
      await refused(feed.send(endOf(2), opening, flattering, [1n]), "Telemetry_WrongPrior");
    });

    it("never goes back, for any lot; a flattering day shows its age until anyone replaces it", async () => {
      lots = [idle(1n), idle(2n)];
      await pass(24);
      await pass(24, dark);
      await pass(5);
      await feed.update(1, [1n]);
      expect(await covenant()).to.equal("met");
      await pass(24);
      expect(await feed.latest(1n)).to.deep.equal(ORDINARY);
      expect(await covenant()).to.equal("unknown");
      await feed.update(2, [1n]);
      expect(await covenant()).to.equal("breached");
      for (const lotId of [1n, 2n])
        await refused(feed.update(1, [lotId]), "Feed_DayPassed").withArgs(endOf(1), lastEpochOf(2));
    });

    it("refuses a day once the keeper has recorded a later midnight", async () => {
      await pass(48);
      await final();
      await world.telemetry.record(lastEpochOf(2), await feed.filingOf(2), [0]);
      await refused(feed.update(1, [1n]), "Feed_DayPassed");
    });

    it("takes lots in any order, twice, or not in the report, and gives each its own figures", async () => {
      lots = [1n, 2n, 4n].map((lotId) => idle(lotId));
      await pass(24, (lot) => hourWith({ smActiveGpuSec: 360n * lot.lotId })(lot));
      await settle();
      await feed.update(1, [4n, 3n, 0n, 1n, 2n, 4n, 5n]);
      for (const lotId of [1n, 2n, 4n]) expect(await feed.latest(lotId)).to.include({ smActiveBps: 1000n * lotId });
      await refused(feed.latest(3n), "Feed_NoRecentDay");
    });

    it("takes the first day of a telemetry that began in its course", async () => {
      const { admin, manager, registry, oracles, stranger } = world;
      const startEpoch = START_EPOCH + 20n;
      const telemetry = await new Telemetry__factory(admin).deploy(manager, registry, startEpoch, DAY_SEC, DAY_SEC);
      await telemetry.setConfig(oracles, 1, NEVER_AT);
      pen = Object.assign(new Pen(telemetry, oracles, time), { epoch: startEpoch });
      await pass(4);
      feed = await openFeed(telemetry, stranger);
      expect(await settle()).to.include({ observedHourCount: 4n, availabilityBps: 10_000n });
    });
  });

  describe("figures", () => {
    for (const isSealed of [false, true]) {
      it(`of ${isSealed ? "a sealed" : "an open"} lot are those of the API and of Telemetry.ratios`, async () => {
        const site = { overheadE4: 12_345n, pueE4: 12_500n, cfeBps: 4092n, gCO2ePerKWh: 369n, waterMlPerKWh: 1800n };
        const lot = { lotId: 1n, gpuCount: GPUS, tdpW: TDP_W, site };
        const { nodes } = simulateFleet("feed", 1, 4, 2)[0]!;
        const dice = diceOf("feed", "hours");
        const keys = new Map([["lot 1", hashOf("secret")]]);
        let state = initialState(START_EPOCH);
        const meters: Meter[] = [];
        for (let hour = 0; hour < 48; ++hour) {
          const verified = nodes
            .slice(hour % 5 === 0 ? 1 : 0)
            .map((node) => readingOf(node, pen.epoch, dice))
            .map((reading) => (isSealed ? sealReading(reading, keys) : reading))
            .map((reading) => ({
              reading,
              readingHash: hashOf("reading"),
              signature: `0x${"11".repeat(64)}` as const,
            }));
          if (hour === 30 || hour === 31) await skip(1);
          else {
            state = aggregate(pen.epoch, state, [lot], verified, totalsByLot([lot], verified)).state;
            expect(state.lots[0]!.sealed !== undefined).to.equal(isSealed);
            await pen.file([{ ...state.lots[0]!.meter, lotId: 1n, tdpW: TDP_W }]);
          }
          meters.push(state.lots[0]!.meter);
        }
        const growth = subtractMeter(meters[47]!, meters[23]!);
        const { allocationBps, smActiveBps, pueE4, gCO2ePerKWh } = ratiosOf(growth);
        const shared = { allocationBps, smActiveBps, pueE4, gCO2ePerKWh };
        const named = { lotId: "1", operator: world.operator.address, country: "US", gpuCount: Number(GPUS) };
        const day = await settle(2);
        expect(day).to.deep.equal({
          ...shared,
          updatedAt: endOf(2),
          observedHourCount: 18n, // two are skipped, and the drawn readings are curtailed for more than three
          evidenceClass: 3n,
          availabilityBps: BigInt(comparedLot(named, growth, 24n, {}, 2).availabilityBps),
          activeGpuHoursPerMWh: ratiosOf({ ...growth, allocatedGpuSec: growth.smActiveGpuSec }).gpuHoursPerMWh,
          facilityEnergyWh: growth.facilityEnergyWh,
        });
        expect(figuresOf("1", growth, 22).observedHourCount).to.equal(18);
        for (const one of [1, 2]) await world.telemetry.record(lastEpochOf(one), await feed.filingOf(one), [0]);
        expect(plain(await world.telemetry.ratios(1, lastEpochOf(1), lastEpochOf(2)))).to.include(shared);
      });
    }
  });

  describe("FigureFeed", () => {
    it("gives no other figure than availability for a lot that was dark for too many hours", async () => {
      await pass(1, dark);
      await pass(23);
      await settle();
      expect((await round("availability"))[1]).to.equal(9583n);
      await noData(...FIGURES.slice(1));
      expect((await round("efficiency", 23))[1]).to.equal(595n);
    });

    it("gives each figure as the round of its day, and no other round", async () => {
      await pass(24);
      await settle();
      const dayIndex = START_EPOCH / 24n;
      const answers = [10_000n, 7500n, 5000n, 12_000n, 595n, 200n, 161_280n];
      for (const [place, figure] of FIGURES.entries()) {
        const expected = [dayIndex, answers[place], endOf(0), endOf(1), dayIndex];
        expect(await round(figure)).to.deep.equal(expected);
        const contract = await adapter(figure);
        expect(await contract.getFunction("decimals")()).to.equal(place < 4 ? 4 : 0);
        const ask = contract.getFunction("getRoundData");
        expect([...((await ask(dayIndex)) as bigint[])]).to.deep.equal(expected);
        for (const other of [dayIndex - 1n, dayIndex + 1n])
          await expect(ask(other)).to.be.revertedWith("No data present");
      }
      expect(await (await adapter("pue")).getFunction("description")()).to.equal("Lot 1 PUE");
    });
  });
});
