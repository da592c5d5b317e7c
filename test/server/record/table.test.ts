import { expect } from "chai";

import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { emptyMeter, type Meter } from "../../../server/protocol/telemetry/meter.ts";
import { addHour, addLater, findRoot, indexList, openSums } from "../../../server/readmodel/record/sums.ts";
import {
  describeRecord,
  findLastEpoch,
  listRows,
  placeGpus,
  rankByDowntime,
  rankGpu,
  splitByMonth,
  summarise,
} from "../../../server/readmodel/record/table.ts";
import type { RootRow } from "../../../server/readmodel/registry/boardSearch.ts";
import { addUp, nameGpu } from "./lives.ts";

const findPlace = (deviceId: string) =>
  Array.from({ length: 20 }, (_, place) => identityAnchor(nameGpu(place))).indexOf(deviceId as Hex);
const makeRoot = (fromAt: number, untilAt: number | null, isRetired = false) =>
  ({ fromAt: BigInt(fromAt), untilAt: untilAt === null ? null : BigInt(untilAt), isRetired }) as RootRow;

const placeLives = (...lives: string[]) => placeGpus(addUp(lives).gpus, []);
const readRow = (life: string) => listRows(placeLives(life)[0]!, addUp([life]).gaps, [])[0]!;
const summariseLives = (lives: string[], growth: Partial<Meter> = {}) =>
  summarise(placeLives(...lives), { ...emptyMeter(1n), ...growth }, 1);

describe("a GPU's row of the service record", () => {
  it("owes no service while it is curtailed or unknown", () => {
    const { service, unknownHourCount } = readRow("wwhc-??");
    expect(service).to.include({ owedSec: "14400", availableSec: "9000", downSec: "5400", availabilityBps: 6_250 });
    expect(unknownHourCount).to.equal(2);
    expect(readRow("??")).to.include({ service: null, isSealed: false, load: null });
  });

  it("bears its part of the site's energy", () => {
    const load = { allocatedSec: "6000", activeSec: "3600", energyWh: "1000", activeGpuHoursPerMWh: "666" };
    expect(readRow("wdw")).to.deep.include({ isSealed: false, load });
  });

  it("has no figure that was not measured, and no load that is sealed", () => {
    const unknown = { allocatedSec: "0", activeSec: null, energyWh: null, activeGpuHoursPerMWh: null };
    expect(readRow("uu").load).to.deep.equal(unknown);
    expect(readRow("e").load, "only energy").to.deep.equal({ ...unknown, energyWh: "500" });
    expect(readRow("a").load, "only activity").to.deep.equal({ ...unknown, activeSec: "1" });
    expect(readRow("ws")).to.include({ isSealed: true, load: null });
  });

  for (const [title, life, expected] of [
    ["none in hours with some service", "whc", null],
    ["the longest", "dwdd-wd", { fromEpoch: "2", hourCount: 3, deviceIndex: 0, hasReading: true }],
    ["the earlier of two equal ones", "w-dwdd", { fromEpoch: "1", hourCount: 2, deviceIndex: 0, hasReading: false }],
    [
      "one that goes on while a dead GPU awaits an auditor",
      "wd~~-w",
      { fromEpoch: "1", hourCount: 4, deviceIndex: 0, hasReading: true },
    ],
    [
      "no wait of a GPU that worked before it",
      "dw~~~",
      { fromEpoch: "0", hourCount: 1, deviceIndex: 0, hasReading: true },
    ],
    ["none across an unknown hour", "d?dd", { fromEpoch: "2", hourCount: 2, deviceIndex: 0, hasReading: true }],
  ] as const)
    it(`names as its outage ${title}`, () => expect(readRow(life).service!.longestOutage).to.deep.equal(expected));

  it("is the same wherever its hours are split", () => {
    const lives = [
      "ddwdddwd",
      "wdwdd-dw",
      "ddddd   ",
      "     dwd",
      "dwwwwddd",
      "d  d-h w",
      "d~~dw~dd",
      "~~wd~~~~",
      "d?~~d ~~",
      "d~~~~~dw",
    ];
    for (let first = 1; first < 7; first++)
      for (let second = first + 1; second < 8; second++) {
        const [{ gpus }, later] = [addUp(lives, 0, first - 1), addUp(lives, first, second - 1).gpus];
        addLater(later, addUp(lives, second).gpus);
        addLater(gpus, later);
        expect(gpus, `${first} and ${second}`).to.deep.equal(addUp(lives).gpus);
      }
  });

  it("has only its own unknown hours if it was swapped, and its newest place", () => {
    const { gpus, gaps } = addUp(["w??   ", "www??w", "   ??w"]);
    expect(gaps).to.deep.equal([{ fromEpoch: 1, toEpoch: 4 }]);
    const rows = placeGpus(gpus, [makeRoot(3_600, 14_400), makeRoot(14_400, null)]).map(
      (gpu) => listRows(gpu, gaps, [])[0]!,
    );
    expect(rows.map((row) => [row.deviceIndex, row.untilAt, row.isReplacement, row.unknownHourCount])).to.deep.equal([
      [0, "14400", false, 2],
      [0, null, false, 4],
      [1, null, true, 2],
    ]);
  });

  it("has a wait as downtime that is no outage, also if it is sealed", () => {
    const row = readRow("-s~~--");
    expect(row).to.include({ waitingSec: "7200", isSealed: true, load: null });
    expect([row.service!.downSec, row.service!.longestOutage!.hourCount]).to.deep.equal(["18000", 2]);
  });

  it("has its absences, but none for hours that are yet to be read", () => {
    const [gpu] = placeLives("w  ww w ", "wwwwwwww");
    const absences = [
      { fromEpoch: "1", toEpoch: "2" },
      { fromEpoch: "5", toEpoch: "5" },
    ];
    expect(listRows(gpu!, [], [])[0]).to.deep.include({ absentHourCount: 3, absences });
    const unread = [{ fromEpoch: 1, toEpoch: 2 }];
    expect(listRows(gpu!, unread, [])[0]).to.deep.include({ absentHourCount: 1, absences: absences.slice(1) });
  });

  it("keeps only its newest absences and its first hosts, however often its list changes", () => {
    const { absences, absentHourCount } = readRow("w ".repeat(31));
    expect([absentHourCount, absences!.length, absences!.at(-1)!.toEpoch]).to.deep.equal([30, 20, "59"]);
    const sums = openSums();
    for (let epoch = 0; epoch < 100; epoch++) {
      const list = indexList([{ name: nameGpu(0), nodeId: BigInt(epoch) }], 1n);
      addHour(sums, { epoch, priorEpoch: epoch - 1, growth: emptyMeter(1n), listedAt: epoch, list, rows: new Map() });
    }
    expect(listRows(placeGpus(sums.gpus, [])[0]!, [], [])[0]!.formerHosts).to.have.length(64);
  });

  it("is followed by the months that have service or unknown hours", () => {
    const lives = ["wd??  "];
    const months = [0, 2, 4].map((fromEpoch) => {
      const toEpoch = fromEpoch + 1;
      return { month: `from ${fromEpoch}`, fromEpoch, toEpoch, gpus: addUp(lives, fromEpoch, toEpoch).gpus };
    });
    const rows = listRows(placeLives(...lives)[0]!, addUp(lives).gaps, months);
    expect(
      rows.map(({ month, service, unknownHourCount }) => [month, service?.downSec, unknownHourCount]),
    ).to.deep.equal([
      [null, "3600", 2],
      ["from 0", "3600", 0],
      ["from 2", undefined, 2],
    ]);
  });

  it("is ranked by what it shows", () => {
    const [open, sealed] = placeLives("wwddw", "sssss").map(({ sums }) => rankGpu(sums));
    expect(open).to.include({
      down: 7_200,
      available: 10_800,
      outage: 2,
      active: 5_400,
      energy: 1_500,
      efficiency: 666,
    });
    expect(sealed).to.deep.equal({
      down: 0,
      index: -1,
      available: 18_000,
      outage: 0,
      active: null,
      energy: null,
      efficiency: null,
    });
    const ranked = rankByDowntime(placeLives("  ?", "ww?", "ww?", "dh?", "wd?").toReversed());
    expect(ranked.map(({ deviceId }) => findPlace(deviceId))).to.deep.equal([3, 4, 1, 2, 0]);
  });
});

describe("the summary of a service record", () => {
  it("calls a GPU one of the worst above twice the average downtime, and only with an outage", () => {
    const countBands = (...lives: string[]) =>
      Object.values(summariseLives(lives).downtime).map(({ gpuCount }) => gpuCount);
    expect(countBands("dd", "ww")).to.deep.equal([1, 1, 0]);
    expect(countBands("hh", "ww", "ww")).to.deep.equal([3, 0, 0]);
    expect(summariseLives(["ddd", "dww", "dhw", "hww", "www"]).downtime).to.deep.equal({
      none: { gpuCount: 2, leastDownSec: "0", mostDownSec: "1800" },
      some: { gpuCount: 2, leastDownSec: "3600", mostDownSec: "5400" },
      worst: { gpuCount: 1, leastDownSec: "10800", mostDownSec: "10800" },
    });
  });

  it("adds up the GPUs, and names the longest outage of all", () => {
    const { total, ...rest } = summariseLives(["wwd", "wdd", "udd", "uuu"]);
    expect(total.service).to.deep.include({
      downSec: "18000",
      longestOutage: { fromEpoch: "1", hourCount: 2, deviceIndex: 1, hasReading: true },
    });
    expect(total.load).to.include({ activeSec: "5400", energyWh: "1500", activeGpuHoursPerMWh: "666" });
    expect(rest).to.include({
      gpuCount: 4,
      replacedCount: 0,
      hostCount: 2,
      leastActiveSec: "1800",
      mostActiveSec: "3600",
    });
  });

  it("shows no load if one GPU is sealed, and no zero for what a meter may not have measured", () => {
    const sealed = summariseLives(["w", "s"], { availableGpuSec: 7_200n });
    expect(sealed).to.deep.include({
      meter: { availableSec: "7200", load: null },
      leastActiveSec: null,
      isSameAsMeter: true,
    });
    const load = { allocatedSec: "0", activeSec: null, energyWh: null, activeGpuHoursPerMWh: null };
    expect(summariseLives(["u"]).meter!.load).to.deep.equal(load);
    expect(summariseLives(["?"])).to.include({ meter: null, isSameAsMeter: null, gpuCount: 1, hostCount: 0 });
  });

  it("allows the meter one carried unit of load for each run of hours, and none of service", () => {
    const exact = { availableGpuSec: 3_600n, allocatedGpuSec: 3_000n, smActiveGpuSec: 1_800n, gpuEnergyWh: 500n };
    const isSame = (changes: Partial<Meter>) => summariseLives(["w"], { ...exact, ...changes }).isSameAsMeter;
    expect([isSame({}), isSame({ smActiveGpuSec: 1_801n, gpuEnergyWh: 499n })]).to.deep.equal([true, true]);
    for (const changes of [
      { availableGpuSec: 3_601n },
      { allocatedGpuSec: 3_001n },
      { smActiveGpuSec: 1_802n },
      { gpuEnergyWh: 502n },
    ])
      expect(isSame(changes), Object.keys(changes)[0]).to.equal(false);
  });

  it("shows the six hosts with the most downtime, and says whose GPUs were down together", () => {
    const lives = ["www", "www", "dww", "wwd", "wdd", "wdd", "www", "www", "www", "www", "www", "www", "wdw"];
    const { hosts, hostCount } = summarise(placeLives(...lives).toReversed(), emptyMeter(1n), 1);
    expect(hostCount).to.equal(7);
    expect(
      hosts.map((host) => [host.nodeId, host.downSec, host.longestOutageHourCount, host.isDownTogether]),
    ).to.deep.equal([
      ["3", "14400", 2, true],
      ["2", "7200", 1, false],
      ["7", "3600", 1, false],
      ["1", "0", 0, false],
      ["4", "0", 0, false],
      ["5", "0", 0, false],
    ]);
    const shown = [hosts[0]!, hosts[3]!].flatMap(({ gpus }) => gpus);
    expect(shown.map(({ deviceIndex, hasOutage, isWorst }) => `${deviceIndex} ${hasOutage} ${isWorst}`)).to.deep.equal([
      "4 true true",
      "5 true true",
      "0 false false",
      "1 false false",
    ]);
  });

  it("counts the GPUs that were taken out, and the unknown hours", () => {
    const gpus = placeGpus(addUp(["w ", "ww", " w"]).gpus, [makeRoot(3_600, 7_200)]);
    const gap = { month: "1970-01", fromEpoch: 2, toEpoch: 4, isPending: true };
    const record = describeRecord(1n, { fromEpoch: 0, toEpoch: 4 }, [gap], summarise(gpus, emptyMeter(1n), 1));
    expect(record).to.include({ fromEpoch: "0", toEpoch: "4", gpuCount: 3, replacedCount: 1 });
    expect(record.total.unknownHourCount).to.equal(3);
    const empty = describeRecord(1n, undefined, [], summarise([], emptyMeter(1n), 0));
    expect(empty).to.include({ fromEpoch: null, toEpoch: null, gpuCount: 0 });
  });
});

describe("the hours of a service record", () => {
  it("are split at the end of each month", () => {
    expect(splitByMonth({ fromEpoch: 743, toEpoch: 1_416 }).map((one) => Object.values(one).join(" "))).to.deep.equal([
      "1970-01 743 743",
      "1970-02 744 1415",
      "1970-03 1416 1416",
    ]);
  });

  it("end with the last whole Final day, or the last hour before a retirement", () => {
    expect([46n, 47n].map((finalEpoch) => findLastEpoch([makeRoot(0, null)], finalEpoch))).to.deep.equal([23, 47]);
    expect([7_200, 7_201].map((at) => findLastEpoch([makeRoot(0, at, true)], 47n))).to.deep.equal([0, 1]);
  });

  it("follow the list that is in force at their end", () => {
    const roots = [makeRoot(3_601, 10_800), makeRoot(10_800, 18_000, true)];
    const places = [0n, 1n, 2n, 3n, 4n].map((epoch) => roots.indexOf(findRoot(roots, epoch)!));
    expect(places).to.deep.equal([-1, 0, 1, 1, -1]);
  });

  it("are unknown by a list with a GPU twice, or of another length", () => {
    const [one, other] = [0, 1].map((place) => ({ name: nameGpu(place), nodeId: 1n }));
    const lists = [indexList([one!, one!], 1n), indexList([one!, one!], 2n), indexList([one!, other!], 3n)];
    expect(lists).to.deep.equal([undefined, undefined, undefined]);
  });
});
