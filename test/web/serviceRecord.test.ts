import { expect } from "chai";
import type { LotRecord } from "../../server/schemas/record.ts";
import type { IdentitySearch } from "../../server/schemas/registry.ts";
import { findOnlyPlace, readLotId } from "../../web/pages/audit/anchors.ts";
import {
  countPartialDays,
  formatDown,
  formatDownBriefly,
  formatService,
  isAmongWorst,
  linkToOutage,
  nameSpared,
  spanEpochs,
  splitLife,
  subtractShown,
  type Figures,
} from "../../web/pages/audit/record/figures.ts";

const at = (time: string) => String(Date.parse(time) / 1000);
const epoch = (time: string) => String(Date.parse(time) / 3_600_000);
const PERIOD = spanEpochs({ fromEpoch: epoch("2026-12-01T00:00Z"), toEpoch: epoch("2027-03-01T23:00Z") })!;
const OUTAGE = { fromEpoch: "499218", hourCount: 11, deviceIndex: 40, hasReading: false };
const UNKNOWN: Figures = { unknownHourCount: 24, service: null, isSealed: false, load: null };

function makeFigures(availableSec: number, downSec: number, activeSec: number | null, hasOutage = false): Figures {
  return {
    unknownHourCount: 0,
    service: {
      owedSec: String(availableSec + downSec),
      availableSec: String(availableSec),
      downSec: String(downSec),
      availabilityBps: null,
      longestOutage: hasOutage ? OUTAGE : null,
    },
    isSealed: false,
    load: { allocatedSec: "0", activeSec: activeSec?.toString() ?? null, energyWh: "5", activeGpuHoursPerMWh: null },
  };
}

describe("the page of a service record", () => {
  it("shows a second of downtime, and takes it from the hours in service", () => {
    expect([formatService(744 * 3600 - 1, "en"), formatDown(1, "en")]).to.deep.equal(["743.9", "0.1"]);
    const brief = [0, 1, 12_600, 64_800, 4_444_201].map((sec) => formatDownBriefly(sec, "en"));
    expect(brief).to.deep.equal(["0", "0.1", "3.5", "18", "1,235"]);
  });

  it("counts no whole day of an absence among a month's days", () => {
    const absences = [{ fromEpoch: epoch("2026-12-29T12:00Z"), toEpoch: epoch("2027-01-03T05:00Z") }];
    const gpu = { fromAt: "0", untilAt: null, absences };
    const counts = ["2026-12", "2027-01", "2027-02"].map((month) => countPartialDays(month, gpu, PERIOD));
    expect(counts).to.deep.equal([29, 29, undefined]);
  });

  it("marks no GPU as one of the worst for its waits", () => {
    const band = { gpuCount: 1, leastDownSec: "7200", mostDownSec: "7200" };
    const gpus = ["3600", "7200"].map((waitingSec) => ({ ...makeFigures(0, 10_800, null, true), waitingSec }));
    expect(gpus.map((gpu) => isAmongWorst(gpu, { none: band, some: band, worst: band }))).to.deep.equal([true, false]);
  });

  it("spans whole hours, and nothing without both ends", () => {
    expect(spanEpochs({ fromEpoch: "1", toEpoch: "2" })).to.deep.equal({ fromAt: 3_600, untilAt: 10_800 });
    expect(spanEpochs({ fromEpoch: null, toEpoch: null })).to.equal(undefined);
  });

  it("splits a life into the days before the record, on it, and unknown", () => {
    const split = (day: string, gaps: LotRecord["gaps"] = []) => Object.values(splitLife(at(day), PERIOD, gaps));
    expect(split("2026-10-30T09:00Z")).to.deep.equal([32, 91, 0, 123]);
    expect(split("2027-01-05"), "a first day after the first report").to.deep.equal([0, 91, 0, 91]);
    const gap = { month: "2027-01", fromEpoch: epoch("2027-01-01"), isPending: false };
    expect(split("2026-12-01", [{ ...gap, toEpoch: epoch("2027-01-31T23:00Z") }])).to.deep.equal([0, 60, 31, 91]);
    expect(split("2026-12-01", [{ ...gap, toEpoch: gap.fromEpoch }]), "one hour").to.deep.equal([0, 90, 1, 91]);
  });

  it("counts the days of a month that the record or the GPU has only in part", () => {
    const gpu = { fromAt: at("2026-11-29"), untilAt: null };
    const counts = ["2026-12", "2027-02", "2027-03"].map((month) => countPartialDays(month, gpu, PERIOD));
    expect(counts).to.deep.equal([undefined, undefined, 1]);
    expect(countPartialDays("2027-02", { ...gpu, fromAt: at("2027-02-20T12:00Z") }, PERIOD)).to.equal(9);
    expect(countPartialDays("2027-02", { ...gpu, untilAt: at("2027-02-04") }, PERIOD)).to.equal(3);
  });

  it("marks a GPU only if it is in the worst band and had an outage", () => {
    const band = { gpuCount: 0, leastDownSec: null, mostDownSec: null };
    const downtime = { none: band, some: band, worst: { gpuCount: 2, leastDownSec: "9000", mostDownSec: "64800" } };
    const gpus = [makeFigures(1, 9000, 0, true), makeFigures(1, 8999, 0, true), makeFigures(1, 10_000, 0), UNKNOWN];
    expect(gpus.map((gpu) => isAmongWorst(gpu, downtime))).to.deep.equal([true, false, false, false]);
    expect(isAmongWorst(gpus[0]!, { ...downtime, worst: band })).to.equal(false);
  });

  it("calls no GPU never down if it had a short stop, or if hours are unknown", () => {
    const gaps = [{ month: "2027-01", fromEpoch: "1", toEpoch: "1", isPending: true }];
    const names = [nameSpared("0", []), nameSpared("1", []), nameSpared("0", gaps)];
    expect(names).to.deep.equal(["neverDown", "noOutage", "notDownSoFar"]);
  });

  it("sums up the other GPUs, and leaves a sum out rather than take an unknown figure for 0", () => {
    const total = makeFigures(1000, 100, 500);
    const shown = [makeFigures(300, 60, 200), UNKNOWN];
    expect(subtractShown(total, shown)).to.deep.equal({ availableSec: 700, downSec: 40, activeSec: 300, energyWh: 0 });
    expect(subtractShown(total, [makeFigures(300, 60, null)]).activeSec).to.equal(null);
    const sealed = { ...total, isSealed: true, load: null };
    expect(subtractShown(sealed, shown)).to.include({ downSec: 40, activeSec: null, energyWh: null });
  });

  it("proves an outage by the GPU's absence, or by its reading if it has one", () => {
    expect(linkToOutage("1", "0xab", OUTAGE)).to.equal("/audit?lot=1&epoch=499218&absent=40");
    expect(linkToOutage("1", "0xab", { ...OUTAGE, hasReading: true })).to.equal(
      "/audit?lot=1&epoch=499218&device=0xab",
    );
  });
});

describe("a search on the page that finds a GPU", () => {
  it("tells a lot's number from a serial", () => {
    const lots = ["1", " 007 ", "１２", "Lot 3", "ロット4", "lot 123456"];
    expect(lots.map(readLotId)).to.deep.equal(["1", "7", "12", "3", "4", "123456"]);
    for (const typed of ["123456", "1654923000101", "1.5", "-1", "lot", ""])
      expect(readLotId(typed), typed).to.equal(undefined);
  });

  it("leads to a row only if that hides no other active place and no proven copy", () => {
    const place = (lotId: string, state = "Live", anchor = "0xab") => ({ lotId, state, anchor });
    const find = (places: object[], claims: object[] = [], duplicates: object[] = []) =>
      findOnlyPlace({ places, claims, duplicates } as IdentitySearch)?.lotId;
    expect(find([place("4", "Swapped"), place("9")])).to.equal("9");
    expect(find([], [place("2")]), "found by another name").to.equal("2");
    expect(find([place("4", "Retired")])).to.equal(undefined);
    expect(find([place("1")], [place("2")])).to.equal(undefined);
    expect(find([], [place("1"), place("1", "Live", "0xcd")]), "two GPUs of one board").to.equal(undefined);
    expect(find([place("1")], [], [{ lotId: "2" }])).to.equal(undefined);
  });
});
