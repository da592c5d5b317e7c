import { expect } from "chai";
import { MaxUint256, ZeroHash, id } from "ethers";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { LOT_1, LOT_2, openLease } from "../enforcementWorld.ts";
import { DAY, US, USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { ALL, computeStage, hour, SERVICE, type Stage } from "./stage.ts";

// Alice is the payer. The lot has 8 GPUs of 700 W and draws 8 kW unless a test says otherwise. Hour 0 is midnight of a
// Monday, and the event has two hours from 14:00 on the Wednesday of the third week. It is announced that morning.

const [DEMAND_RESPONSE, ENERGY_SALE, MINING] = [0, 1, 2];
const FROM = 16 * 24 + 14;
const PRICE = 1_000n * USD; // a MWh, so a Wh earns 1,000 units
const TERMS = {
  siteId: 1,
  kind: DEMAND_RESPONSE,
  minEvidenceClass: 3,
  toleranceBps: 2_000,
  utcOffsetSec: 0,
  capAssetsPerMWh: 5_000n * USD,
};

interface Hour {
  wh?: number;
  down?: number;
  curtailed?: number;
  allocated?: number;
}
type Load = (index: number) => Hour;
const during =
  (inside: Hour, outside: Load = () => ({})): Load =>
  (index) =>
    index === FROM || index === FROM + 1 ? inside : outside(index);

describe("Power", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const payer = () => s.power.connect(s.alice);
  const operator = () => s.power.connect(s.sponsor);
  const refuses = (sent: Promise<unknown>, reason: string) =>
    expect(sent).to.be.revertedWithCustomError(s.power, `Power_${reason}`);
  const joined = async (changed: Partial<typeof TERMS> = {}, by = s.alice) => {
    await s.power.connect(by).open({ ...TERMS, ...changed }, "programme");
    const programmeId = await s.power.programmeCount();
    await operator().join(programmeId);
    return programmeId;
  };
  const eventOf = (programmeId: bigint, from = FROM, until = from + 2) => ({
    programmeId,
    fromAt: hour(from),
    untilAt: hour(until),
    wantedWh: 50_000,
    assetsPerMWh: PRICE,
  });
  const announced = async (programmeId: bigint, from = FROM, by = s.alice) => {
    await s.power.connect(by).announce(eventOf(programmeId, from), "event");
    return s.power.eventCount();
  };
  const committed = async (changed: Partial<typeof TERMS> = {}, offeredWh = 30_000, announcedIndex = FROM - 10) => {
    await s.reach(hour(announcedIndex));
    await operator().commit(await announced(await joined(changed)), LOT_1, offeredWh);
    return s.power.commitmentCount();
  };
  /** Records the lot's first meter and those that the contract names, and moves the clock past the event. */
  const meter = async (commitmentId: bigint, load: Load, firstIndex = 0) => {
    const record = async (untilIndex: number) => {
      const hours = Array.from({ length: untilIndex - firstIndex }, (_, i) => load(firstIndex + i));
      const sum = (of: (one: Hour) => number) => hours.reduce((total, one) => total + of(one), 0);
      await s.meters.record(LOT_1, hour(untilIndex) / 3600 - 1, {
        ...emptyMeter(hours.length === 0 ? 0n : 8n),
        availableGpuSec: sum(({ down = 0, curtailed = 0 }) => ALL - down - curtailed),
        allocatedGpuSec: sum(({ allocated = 0 }) => allocated),
        curtailedGpuSec: sum(({ curtailed = 0 }) => curtailed),
        facilityEnergyWh: sum(({ wh = 8_000 }) => wh),
      });
    };
    await record(firstIndex + 1);
    for (const epoch of await s.power.meterEpochs(commitmentId)) await record(Number(epoch) + 1 - hour(0) / 3600);
    await s.reach(hour(FROM + 5));
  };
  const measured = async (commitmentId: bigint, load: Load, firstIndex = 0) => {
    await meter(commitmentId, load, firstIndex);
    const m = await s.power.measure(commitmentId);
    return {
      sameDay: Number(m.sameDayWh),
      likeDays: Number(m.likeDaysWh),
      days: Number(m.likeDayCount),
      used: Number(m.usedWh),
      delivered: Number(m.deliveredWh),
      isFlagged: m.isFlagged,
    };
  };
  /** How many days before the event its like days lie. */
  const likeDaysOf = async (commitmentId: bigint) => {
    await s.meters.record(LOT_1, hour(-60 * 24) / 3600, emptyMeter(8n));
    const [first, , , , , , ...ends] = await s.power.meterEpochs(commitmentId);
    return ends.filter((_, place) => place % 2 === 0).map((epoch) => Number(first! - epoch) / 24);
  };

  describe("a programme", () => {
    it("is offered to a site that exists, on terms within the limits", async () => {
      await refuses(payer().open({ ...TERMS, siteId: 9 }, ""), "UnknownSite");
      for (const changed of [
        { minEvidenceClass: 0 },
        { toleranceBps: 10_001 },
        { utcOffsetSec: 14 * 3600 + 1 },
        { utcOffsetSec: -14 * 3600 - 1 },
        { capAssetsPerMWh: 0n },
        { capAssetsPerMWh: 10_000n * USD + 1n },
      ])
        await refuses(payer().open({ ...TERMS, ...changed }, ""), "BadTerms");
      await refuses(payer().open(TERMS, "n".repeat(129)), "NameTooLong");
      for (const [place, utcOffsetSec] of [-14 * 3600, 14 * 3600].entries()) {
        const terms = { ...TERMS, toleranceBps: 10_000, utcOffsetSec, capAssetsPerMWh: 10_000n * USD };
        await expect(payer().open(terms, "n".repeat(128)))
          .to.emit(s.power, "ProgrammeOpened")
          .withArgs(place + 1, 1, s.alice, Object.values(terms), "n".repeat(128));
      }
    });

    it("has events only while the site's operator has joined", async () => {
      await payer().open(TERMS, "");
      await refuses(payer().announce(eventOf(1n), ""), "NotJoined");
      await refuses(payer().join(1), "NotAllowed");
      await expect(operator().join(1)).to.emit(s.power, "ProgrammeJoined").withArgs(1);
      await refuses(operator().join(1), "Joined");
      await announced(1n);
      await refuses(payer().quit(1), "NotAllowed");
      await expect(operator().quit(1)).to.emit(s.power, "ProgrammeLeft").withArgs(1);
      await refuses(payer().announce(eventOf(1n), ""), "NotJoined");
      await refuses(operator().commit(1, LOT_1, 1), "NotJoined");
    });
  });

  describe("announce", () => {
    it("takes the price of all that is wanted, rounded up", async () => {
      const terms = { ...eventOf(await joined()), wantedWh: 3, assetsPerMWh: 500_000n };
      const announce = () =>
        expect(payer().announce(terms, "peak"))
          .to.emit(s.power, "EventAnnounced")
          .withArgs(1, 1, Object.values(terms), 2, "peak");
      expect(await s.gainOf(s.alice, announce)).to.equal(-2n);
    });

    it("does not begin 31 days and a second after it is announced", async () => {
      const terms = eventOf(await joined(), 31 * 24);
      await s.time.setNextBlockTimestamp(hour(0) - 1);
      await refuses(payer().announce(terms, ""), "BadHours");
    });

    it("refuses other callers, hours that are not whole or not in the future, and prices above the cap", async () => {
      const terms = eventOf(await joined());
      await refuses(operator().announce(terms, ""), "NotAllowed");
      await s.time.setNextBlockTimestamp(hour(0));
      for (const [fromAt, untilAt] of [
        [hour(0), hour(1)],
        [hour(1) + 1, hour(2)],
        [hour(1), hour(2) + 1],
        [hour(1), hour(1)],
        [hour(1), hour(26)],
        [hour(745), hour(746)],
      ] as const)
        await refuses(payer().announce({ ...terms, fromAt, untilAt }, ""), "BadHours");
      for (const assetsPerMWh of [0n, 5_000n * USD + 1n])
        await refuses(payer().announce({ ...terms, assetsPerMWh }, ""), "BadPrice");
      await refuses(payer().announce({ ...terms, wantedWh: 0 }, ""), "BadEnergy");
      await refuses(payer().announce(terms, "n".repeat(129)), "NameTooLong");
      await s.time.setNextBlockTimestamp(hour(1));
      await payer().announce({ ...terms, fromAt: hour(745), untilAt: hour(769), assetsPerMWh: 5_000n * USD }, "");
    });
  });

  describe("commit", () => {
    it("takes only the caller's lots of the site, with the evidence, before the start", async () => {
      const eventId = await announced(await joined());
      await refuses(payer().commit(eventId, LOT_1, 1), "NotAllowed");
      await s.registry.connect(s.sponsor).registerSite(US, ZeroHash);
      await s.registry.connect(s.sponsor).registerLot(2, id(MODEL), 8, 1, 1, id("elsewhere"));
      await refuses(operator().commit(eventId, 3, 1), "OtherSite");
      await s.registry.revokeAttestation(LOT_2, 3);
      await refuses(operator().commit(eventId, LOT_2, 1), "EvidenceLow");
      await s.time.setNextBlockTimestamp(hour(FROM));
      await refuses(operator().commit(eventId, LOT_1, 1), "TooLate");
    });

    it("lets a lot offer no more than it could give up, and the site no more than is wanted", async () => {
      const eventId = await announced(await joined());
      await refuses(operator().commit(eventId, LOT_1, 0), "BadEnergy");
      await refuses(operator().commit(eventId, LOT_1, 33_601), "BadEnergy").withArgs(33_601, 33_600);
      await operator().commit(eventId, LOT_1, 33_600);
      await refuses(operator().commit(eventId, LOT_2, 16_401), "BadEnergy").withArgs(16_401, 16_400);
      await expect(operator().commit(eventId, LOT_2, 16_400))
        .to.emit(s.power, "LotCommitted")
        .withArgs(2, eventId, LOT_2, 16_400, 0);
    });

    it("curtails a leased lot for no more hours than its lessee has allowed", async () => {
      const leaseId = await openLease(s, s.carol, { payee: s.sponsor.address });
      const eventId = await announced(await joined());
      await refuses(operator().commit(eventId, LOT_1, 1), "HoursNotAllowed").withArgs(leaseId, 2, 0);
      await refuses(operator().allow(leaseId, 4), "NotAllowed");
      await expect(s.power.connect(s.carol).allow(leaseId, 4)).to.emit(s.power, "HoursAllowed").withArgs(leaseId, 4);
      await expect(operator().commit(eventId, LOT_1, 1))
        .to.emit(s.power, "HoursAllowed")
        .withArgs(leaseId, 2);
      await operator().commit(await announced(1n, FROM + 2), LOT_1, 1);
      await refuses(operator().commit(await announced(1n, FROM + 4), LOT_1, 1), "HoursNotAllowed");
    });

    it("lets an invoice excuse a day of curtailment and the period's committed hours, and no more", async () => {
      const leaseId = await openLease(s, s.carol, { payee: s.sponsor.address }); // from hour -72 to hour 672
      await s.power.connect(s.carol).allow(leaseId, 100);
      await s.reach(hour(100));
      const programmeId = await joined();
      for (const from of [183, FROM, 671]) await operator().commit(await announced(programmeId, from), LOT_1, 1);
      await s.meters.record(LOT_1, hour(-72) / 3600 - 1, emptyMeter(8n));
      await s.meters.record(LOT_1, hour(672) / 3600 - 1, { ...emptyMeter(8n), curtailedGpuSec: 744 * ALL });
      await s.reach(hour(672));
      await s.leases.settle(leaseId, 0);
      const [invoiced] = await s.leases.queryFilter(s.leases.filters.Invoiced(leaseId));
      expect(invoiced!.args.statement.curtailedGpuSec).to.equal((24 + 5) * ALL);
    });

    it("sells no hour of a lot twice, to any payer or programme", async () => {
      await committed();
      await refuses(operator().commit(1, LOT_1, 1), "HourTaken");
      const other = await joined({ kind: ENERGY_SALE }, s.bob);
      const overlapping = await announced(other, FROM - 1, s.bob);
      await refuses(operator().commit(overlapping, LOT_1, 1), "HourTaken").withArgs(LOT_1, hour(FROM));
      await operator().commit(await announced(other, FROM + 2, s.bob), LOT_1, 1);
    });
  });

  describe("hours that others promise", () => {
    const DAY_OF_EVENT = { fromAt: hour(16 * 24), untilAt: hour(17 * 24) };
    const FLEXIBLE = { service: { ...SERVICE, flexibilityBps: 1_000 } };
    const offeredWh = async (kind: number) => (await s.power.commitmentOf(await committed({ kind }))).offeredWh;

    it("are offered only for the GPUs that no series has sold in any of the hours", async () => {
      const first = await s.issue({ ...DAY_OF_EVENT, gpuCount: 4 });
      const second = await s.issue({ ...DAY_OF_EVENT, firstDeviceIndex: 4, gpuCount: 4 });
      await s.reach(hour(FROM - 100));
      await s.buy(s.bob, first, FROM - 1, FROM + 1, 3);
      await s.buy(s.bob, second, FROM, FROM + 2, 2);
      await s.buy(s.bob, first, FROM + 1, FROM + 3, 1);
      expect(await offeredWh(DEMAND_RESPONSE)).to.equal(3 * 2 * 2_100);
    });

    it("count from a series' first hour to its last, and in whole hours", async () => {
      const seriesId = await s.auction(s.bob, 2);
      await s.buy(s.bob, seriesId, 1, 2, 3);
      const sold = (from: number, until: number) => s.market.mostSoldGpuCount(LOT_1, hour(from), hour(until), false);
      expect(await Promise.all([-1, 0, 1, 47, 48].map((from) => sold(from, from + 1)))).to.deep.equal([0, 2, 5, 2, 0]);
      expect([await sold(0, 1.5), await sold(0.5, 1.5)]).to.deep.equal([2, 2]);
    });

    it("count beyond the first 256 hours of a series", async () => {
      const seriesId = await s.issue({ untilAt: hour(12 * 24) });
      await s.reach(hour(250));
      await s.buy(s.bob, seriesId, 260, 262, 3);
      expect(await s.market.mostSoldGpuCount(LOT_1, hour(261), hour(262), false)).to.equal(3);
    });

    it("count an open auction as sold", async () => {
      await s.issue({ ...DAY_OF_EVENT, forward: { gpuCount: 6, closesAt: hour(15 * 24) } });
      expect(await offeredWh(DEMAND_RESPONSE)).to.equal(2 * 2 * 2_100);
    });

    for (const [kind, wh] of [
      [ENERGY_SALE, 30_000],
      [MINING, 2 * 2_100],
    ] as const)
      it(`count flexible GPUs as sold only against mining: kind ${kind}`, async () => {
        const seriesId = await s.issue({ ...DAY_OF_EVENT, ...FLEXIBLE });
        await s.reach(hour(FROM - 20));
        await s.buy(s.bob, seriesId, FROM, FROM + 2, 7);
        expect(await offeredWh(kind)).to.equal(wh);
      });

    it("are told up to the latest event, with each time rounded down to its hour", async () => {
      await s.reach(hour(0));
      await operator().commit(await announced(await joined(), 744), LOT_1, 1);
      expect(await s.power.committedHours(LOT_1, hour(743.5), false)).to.equal(0b110);
      await s.power.requireUncommitted(LOT_1, hour(0), hour(744.5), false);
      await refuses(s.power.requireUncommitted(LOT_1, hour(745.5), MaxUint256, false), "HourTaken").withArgs(
        LOT_1,
        hour(745),
      );
    });

    it("are not let while they are committed", async () => {
      const commitmentId = await committed();
      const lease = () => openLease(s, s.carol, { payee: s.sponsor.address, startAt: hour(16 * 24) });
      await refuses(lease(), "HourTaken").withArgs(LOT_1, hour(FROM));
      await operator().uncommit(commitmentId);
      await lease();
    });

    it("are told to those who ask, across the words of the calendar", async () => {
      const from = FROM + 255 - ((hour(FROM) / 3600) % 256);
      await s.reach(hour(FROM - 10));
      await operator().commit(await announced(await joined(), from), LOT_1, 1);
      await operator().commit(await announced(await joined({ kind: MINING }), from + 2), LOT_1, 1);
      expect(await s.power.committedHours(LOT_1, hour(from - 3), false)).to.equal(0b1111000);
      expect(await s.power.committedHours(LOT_1, hour(from + 1), true)).to.equal(0b110);
      await s.power.requireUncommitted(LOT_1, hour(-999), hour(from), false);
      await s.power.requireUncommitted(LOT_1, hour(from + 4), MaxUint256, false);
      await s.power.requireUncommitted(LOT_1, hour(0), hour(from + 2), true);
      await refuses(s.power.requireUncommitted(LOT_1, hour(0), MaxUint256, true), "HourTaken").withArgs(
        LOT_1,
        hour(from + 2),
      );
    });
  });

  describe("uncommit", () => {
    it("frees the hours, the energy and the escrow, once, for the lot's operator alone", async () => {
      const commitmentId = await committed({ kind: MINING });
      await refuses(payer().uncommit(commitmentId), "NotAllowed");
      await expect(operator().uncommit(commitmentId)).to.emit(s.power, "LotUncommitted").withArgs(1, 1, LOT_1);
      expect([...(await s.power.eventOf(1))].slice(1)).to.deep.equal([50_000, 50n * USD, 0]);
      for (const isFlexible of [false, true])
        expect(await s.power.committedHours(LOT_1, hour(FROM), isFlexible)).to.equal(0);
      await refuses(operator().uncommit(commitmentId), "NotOpen");
      await refuses(s.power.settle(commitmentId), "NotOpen");
      await operator().commit(1, LOT_1, 1);
      await s.time.setNextBlockTimestamp(hour(FROM));
      await refuses(operator().uncommit(2), "TooLate");
    });

    it("does not open an event again that the payer has closed", async () => {
      const commitmentId = await committed();
      await payer().reclaim(1, s.alice);
      await operator().uncommit(commitmentId);
      await refuses(operator().commit(1, LOT_1, 1), "BadEnergy");
      expect(await s.gainOf(s.alice, () => payer().reclaim(1, s.alice))).to.equal(30n * USD);
    });
  });

  describe("a curtailment", () => {
    it("is measured against three hours before and two after, one hour away", async () => {
      const around: Record<number, number> = {
        [-5]: 1,
        [-4]: 7_000,
        [-3]: 7_100,
        [-2]: 7_300,
        [-1]: 2,
        2: 3,
        3: 7_700,
        4: 8_501,
        5: 4,
      };
      const load = during({ wh: 1_000 }, (index) => ({ wh: around[index - FROM] }));
      expect(await measured(await committed(), load)).to.deep.equal({
        sameDay: 15_040,
        likeDays: 16_000,
        days: 10,
        used: 2_000,
        delivered: 13_040,
        isFlagged: false,
      });
    });

    it("pays an operator nothing for load that it raised around the event, and flags it", async () => {
      const load = during({ wh: 2_000 }, (index) => ({ wh: Math.abs(index - FROM) < 6 ? 9_000 : 2_000 }));
      expect(await measured(await committed(), load)).to.include({ sameDay: 18_000, delivered: 0, isFlagged: true });
    });

    for (const [wh, isFlagged] of [
      [6_400, false],
      [6_399, true],
    ] as const)
      it(`is ${isFlagged ? "flagged just beyond" : "not flagged at"} the tolerance`, async () => {
        const load: Load = (index) => (index < FROM - 12 ? { wh } : {});
        expect(await measured(await committed(), load)).to.include({ isFlagged });
      });

    it("pays nothing for stopping the agent of a busy host", async () => {
      // Half of the GPUs draw nearly all the power, and report nothing during the event.
      const load = during({ wh: 500, down: ALL / 2 });
      expect(await measured(await committed(), load)).to.include({ used: 17_800, delivered: 0 });
    });

    it("counts curtailed time as reported, and rounds the rest up", async () => {
      const load = during({ wh: 500, curtailed: ALL - 1, down: 1 });
      expect(await measured(await committed(), load)).to.include({ used: 1_002, delivered: 14_998 });
    });

    it("has the ten weekdays before a weekday as like days", async () => {
      expect(await likeDaysOf(await committed())).to.deep.equal([1, 2, 5, 6, 7, 8, 9, 12, 13, 14]);
    });

    it("has no like days while the lot was never reported", async () => {
      expect(await s.power.meterEpochs(await committed())).to.have.length(6);
    });

    it("has weekends as the like days of an event that is on a weekend by the site's clock", async () => {
      // Monday 02:00 UTC is Sunday evening in Texas.
      await s.reach(hour(14 * 24));
      const eventId = await announced(await joined({ utcOffsetSec: -6 * 3600 }), 14 * 24 + 2);
      await operator().commit(eventId, LOT_1, 1);
      expect(await likeDaysOf(1n)).to.deep.equal([1, 7, 8, 14, 15, 21, 22, 28, 29, 35]);
    });

    it("also has the ten weekdays whose hours were over when it was announced", async () => {
      const late = [1, 2, 5, 6, 7, 8, 9, 12, 13, 14];
      const before = await s.networkHelpers.takeSnapshot();
      expect(await likeDaysOf(await committed({}, 1, FROM - 5 * 24 + 1))).to.deep.equal([...late, 15, 16, 19]);
      await before.restore();
      expect(await likeDaysOf(await committed({}, 1, FROM - 5 * 24 + 2))).to.deep.equal([...late, 15, 16]);
    });

    for (const [sinceWh, likeDays] of [
      [9_000, 16_000],
      [7_000, 15_600],
    ] as const)
      it(`takes the lower set of like days, if the lot draws ${sinceWh} W since the announcement`, async () => {
        const commitmentId = await committed({}, 30_000, FROM - 60);
        const load = during({ wh: 0 }, (index) => (index >= FROM - 60 ? { wh: sinceWh } : {}));
        expect(await measured(commitmentId, load)).to.include({ likeDays, days: 10 });
      });

    it("pays nothing to a lot that began to report after the announcement", async () => {
      const commitmentId = await committed({}, 30_000, 0);
      expect(await measured(commitmentId, during({ wh: 0 }))).to.include({ days: 0, delivered: 0 });
    });

    describe("on the day after another", () => {
      const load = during({ wh: 0 }, (index) => ([-24, -23].includes(index - FROM) ? { wh: 0 } : {}));
      /** Commitment 1 is the earlier one. It offers 10,009 of the 16,000 Wh that the lot gives up: 5,004 an hour. */
      const both = async (by: typeof s.alice, kind = DEMAND_RESPONSE) => {
        await s.reach(hour(FROM - 30));
        await operator().commit(await announced(await joined({ kind }, by), FROM - 24, by), LOT_1, 10_009);
        await committed();
        for (const id of [1n, 2n]) await meter(id, load);
      };

      it("adds back what the payer has paid for, and waits until that is known", async () => {
        await both(s.alice);
        await refuses(s.power.settle(2), "SettleFirst").withArgs(1);
        await s.power.settle(1);
        expect(await s.power.settle.staticCall(2)).to.equal(15_400n * 1_000n);
      });

      it("does not wait for a commitment that has lapsed", async () => {
        await both(s.alice);
        await s.reach(hour(FROM - 22) + 60 * DAY);
        expect(await s.power.settle.staticCall(2)).to.equal(14_400n * 1_000n);
      });

      for (const what of ["another payer", "mining"])
        it(`adds nothing back for ${what}`, async () => {
          await (what === "mining" ? both(s.alice, MINING) : both(s.mallory));
          expect(await s.power.settle.staticCall(2)).to.equal(14_400n * 1_000n);
          await expect(s.power.settle(1)).to.emit(s.leases, "Remitted");
          expect(await s.power.settle.staticCall(2)).to.equal(14_400n * 1_000n);
        });
    });

    it("leaves skipped hours out of the event and of its baselines", async () => {
      const skipped = [FROM + 1, FROM - 3, FROM - 24];
      for (const index of skipped) await s.meters.skip(hour(index) / 3600);
      const load: Load = (index) => (skipped.includes(index) ? { wh: 0, down: ALL } : during({ wh: 1_000 })(index));
      expect(await measured(await committed(), load)).to.include({ sameDay: 8_000, likeDays: 8_000, used: 1_000 });
    });

    it("takes the like days that a young lot has, and rounds their mean down", async () => {
      const load = during({ wh: 0 }, (index) => ({ wh: index === FROM - 24 ? 7_001 : 8_000 }));
      expect(await measured(await committed(), load, FROM - 48)).to.include({ days: 2, likeDays: 15_500 });
    });

    it("pays nothing to a lot without a like day", async () => {
      expect(await measured(await committed(), during({ wh: 0 }), FROM - 23)).to.include({ days: 0, delivered: 0 });
    });
  });

  describe("mining", () => {
    const mining = () => committed({ kind: MINING });

    it("pays for the power that idle GPUs leave", async () => {
      expect(await measured(await mining(), during({ wh: 1_400 }))).to.include({ used: 2_800, delivered: 14_000 });
    });

    it("pays for no allocated GPU, however little it draws", async () => {
      const load = during({ wh: 1_400, allocated: 6 * 3600 + 1 }, () => ({ allocated: 3600 }));
      expect(await measured(await mining(), load)).to.include({ delivered: 4_199 }); // of 4,199.4
    });

    for (const off of ["down", "curtailed"])
      it(`pays nothing for GPUs that are ${off}`, async () => {
        expect(await measured(await mining(), during({ wh: 0, [off]: ALL }))).to.include({ delivered: 0 });
      });

    it("pays for no GPU that is sold in one of the hours, used or not", async () => {
      const seriesId = await s.issue({ fromAt: hour(16 * 24), untilAt: hour(17 * 24) });
      await s.reach(hour(FROM - 10));
      await s.buy(s.bob, seriesId, FROM + 1, FROM + 2, 5);
      expect(await measured(await mining(), during({ wh: 1_400 }))).to.include({ delivered: 6_300 });
    });

    it("refuses a lot that is sold out or leased", async () => {
      const seriesId = await s.issue({ fromAt: hour(16 * 24), untilAt: hour(17 * 24) });
      const eventId = await announced(await joined({ kind: MINING }));
      await openLease(s, s.carol, { lotId: LOT_2, payee: s.sponsor.address });
      await s.reach(hour(FROM - 10));
      await s.buy(s.bob, seriesId, FROM, FROM + 1, 8);
      for (const lotId of [LOT_1, LOT_2]) await refuses(operator().commit(eventId, lotId, 1), "NothingIdle");
    });
  });

  describe("settle", () => {
    for (const [kind, category, wh] of [
      [DEMAND_RESPONSE, 2, 14_000n],
      [ENERGY_SALE, 3, 14_000n],
      [MINING, 4, 14_800n],
    ] as const)
      it(`brings the income of kind ${kind} to the facility that has the lien, in its category`, async () => {
        const commitmentId = await committed({ kind });
        await s.perform();
        await meter(commitmentId, during({ wh: 1_000 }));
        await expect(s.power.connect(s.mallory).settle(commitmentId))
          .to.emit(s.leases, "Remitted")
          .withArgs(LOT_1, s.facility, s.asset, category, wh * 1_000n, hour(16 * 24));
        await refuses(s.power.settle(commitmentId), "NotOpen");
        expect(await s.gainOf(s.alice, () => payer().reclaim(1, s.alice))).to.equal(50n * USD - wh * 1_000n);
        expect(await s.asset.balanceOf(s.power)).to.equal(0);
      });

    it("pays for no more than was offered, rounded down", async () => {
      await s.reach(hour(FROM - 10));
      await payer().announce({ ...eventOf(await joined()), assetsPerMWh: 1_500n }, "");
      await operator().commit(1, LOT_1, 1_000);
      await meter(1n, during({ wh: 0 }));
      await expect(s.power.settle(1))
        .to.emit(s.power, "CommitmentSettled")
        .withArgs(1, 1, LOT_1, [16_000, 16_000, 10, 0, 16_000, false], 1_000, 1);
      expect(await s.income()).to.equal(1n);
    });

    it("passes nothing on if nothing was given up, and frees the escrow", async () => {
      const commitmentId = await committed();
      await meter(commitmentId, () => ({}));
      expect(await s.power.settle.staticCall(commitmentId)).to.equal(0);
      await expect(s.power.settle(commitmentId)).not.to.emit(s.leases, "Remitted");
      await expect(payer().reclaim(1, s.bob))
        .to.emit(s.power, "EscrowReclaimed")
        .withArgs(1, s.bob, 50n * USD);
    });

    it("waits for the hours after the event, and refuses an unknown commitment", async () => {
      const commitmentId = await committed();
      await s.reach(hour(FROM + 4));
      await refuses(s.power.settle(commitmentId), "TooEarly").withArgs(hour(FROM + 5));
      await refuses(s.power.settle(2), "NotOpen");
      await refuses(s.power.measure(2), "NotOpen");
    });

    it("pays a lot that has since got other boards, and has moved", async () => {
      const commitmentId = await committed();
      await meter(commitmentId, during({ wh: 0 }));
      const own = s.registry.connect(s.sponsor);
      await own.swapDevices(LOT_1, id("other boards"));
      await own.registerSite(US, ZeroHash);
      await own.moveLot(LOT_1, 2);
      expect(await s.power.settle.staticCall(commitmentId)).to.equal(16n * USD);
    });
  });

  describe("reclaim", () => {
    it("leaves the payer no way to take what a commitment may earn, or to block its payment", async () => {
      const commitmentId = await committed();
      await refuses(operator().reclaim(1, s.sponsor), "NotAllowed");
      expect(await s.gainOf(s.bob, () => payer().reclaim(1, s.bob))).to.equal(20n * USD);
      await refuses(payer().reclaim(1, s.alice), "NothingLeft");
      await refuses(operator().commit(1, LOT_2, 1), "BadEnergy");
      await meter(commitmentId, during({ wh: 0 }));
      await s.reach(hour(FROM + 2) + 60 * DAY - 10);
      await refuses(payer().reclaim(1, s.alice), "NothingLeft");
      await s.power.settle(commitmentId);
      expect(await s.income()).to.equal(16n * USD);
    });

    it("returns everything 60 days after the event, and nothing is settled any more", async () => {
      const commitmentId = await committed();
      await meter(commitmentId, during({ wh: 0 }));
      const metered = await s.networkHelpers.takeSnapshot();
      await s.time.setNextBlockTimestamp(hour(FROM + 2) + 60 * DAY);
      await refuses(s.power.settle(commitmentId), "TooLate");
      await metered.restore();
      await s.time.setNextBlockTimestamp(hour(FROM + 2) + 60 * DAY);
      expect(await s.gainOf(s.alice, () => payer().reclaim(1, s.alice))).to.equal(50n * USD);
    });
  });
});

describe("Profiles", () => {
  it("announces the caller's name, up to its limits", async () => {
    const { ethers, alice } = await computeStage();
    const profiles = (await ethers.deployContract("Profiles")).connect(alice);
    const [name, website] = ["n".repeat(96), "w".repeat(256)];
    await expect(profiles.setProfile(name, website)).to.emit(profiles, "ProfileSet").withArgs(alice, name, website);
    for (const sent of [() => profiles.setProfile(`${name}n`, ""), () => profiles.setProfile("", `${website}w`)])
      await expect(sent()).to.be.revertedWithCustomError(profiles, "Profile_TooLong");
  });
});
