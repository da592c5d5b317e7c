import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";

import { openDesk } from "../../../server/oracle/desk.ts";
import { startDrafts } from "../../../server/oracle/reportDrafts.ts";
import type { History } from "../../../server/oracle/reportedSets.ts";
import { isValid, startReadings, type HeldReading, type Readings } from "../../../server/oracle/readings.ts";
import { pointOf, signReading } from "../../../server/attestation/nodekey.ts";
import type { Db } from "../../../server/store/db.ts";
import { openRegistry, placeOf, reportedLots, type Directory, type Registry } from "../../../server/chain/registry.ts";
import { openFiles, removeFile, type Files } from "../../../server/store/files.ts";
import type { TelemetryHead } from "../../../server/chain/telemetryHead.ts";
import { openIntake } from "../../../server/ingest/intake.ts";
import { rosterOf } from "../../../server/chain/roster.ts";
import type { Store } from "../../../server/store/store.ts";
import { aggregate, initialState, type VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { noDrops } from "../../../server/protocol/telemetry/drops.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLines, namedIdentityRoot, type NamedDevice } from "../../../server/protocol/telemetry/identityTree.ts";
import { readingDomain, readingHash } from "../../../server/protocol/telemetry/reading.ts";
import { buildReport } from "../../../server/protocol/telemetry/report.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { REPORT_STRUCT } from "../../../server/oracle/filing.ts";
import { registryClock, type ContractEvent } from "../../../server/audit/registryHistory.ts";
import { epochEndAt, epochStartAt } from "../../../server/protocol/units.ts";
import { until } from "../agent/places.ts";

// What one operator registers must not cost another operator anything, or halt anybody's telemetry.

const E = 490_000n;
const END = epochEndAt(E);
const domain = readingDomain(31_337n, `0x${"42".repeat(20)}`);
const keys = [1, 2, 3].map(() => generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey);
const points = keys.map((key) => pointOf(key));
const [US, THEM] = [`0x${"aa".repeat(20)}`, `0x${"bb".repeat(20)}`];

interface TimedEvent {
  time: bigint;
  name: string;
  args: Record<string, unknown>;
}

describe("findings: directory and judging", () => {
  let folder: string;
  let files: Files;
  let asked: Hex[];
  const open: (() => void)[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-directory-"));
    files = await openFiles(folder);
    asked = [];
  });
  afterEach(() => {
    for (const end of open.splice(0)) end();
    rmSync(folder, { recursive: true, force: true });
  });

  /** The key of each node. Node 4 has the same key as node 1. */
  const keyOfNode = (nodeId: bigint) => points[(Number(nodeId) - 1) % 3]!;
  const keyHashOf = (nodeId: bigint): Hex => nodeKeyHash(keyOfNode(nodeId).x, keyOfNode(nodeId).y);
  const at = (name: string, args: Record<string, unknown>, time = 0n): TimedEvent => ({ time, name, args });
  const site = (siteId: number, operator: string) => at("SiteRegistered", { siteId: String(siteId), operator });
  const node = (nodeId: bigint, siteId: number) => {
    const { x: publicX, y: publicY } = keyOfNode(nodeId);
    return at("NodeRegistered", { nodeId: String(nodeId), siteId: String(siteId), publicX, publicY });
  };
  const rootOf = (devices: readonly NamedDevice[]) => namedIdentityRoot(devices, keyHashOf);
  const lot = (lotId: number, siteId: number, devices: readonly NamedDevice[]) => {
    const entry = { gpuCount: String(devices.length), tdpW: "700", identityRoot: rootOf(devices) };
    return at("LotRegistered", { lotId: String(lotId), siteId: String(siteId), lot: entry });
  };
  const attested = (lotId: number, untilAt = END + 1n) =>
    at("Attested", { lotId: String(lotId), level: "1", expiresAt: String(untilAt) }, 5n);
  const board = (name: string, nodeId: bigint): NamedDevice => ({ name: `BOARD-${name}`, nodeId });
  const publish = (devices: readonly NamedDevice[]) => files.put("identities", rootOf(devices), identityLines(devices));

  const registryOf = (
    events: readonly TimedEvent[],
    fetchIdentities?: (peerIndex: number) => Promise<AsyncIterable<string> | undefined>,
    peerCount = 1,
  ) => {
    let builtCount = 0;
    const db = {
      query: (sql: string, [, timeAt]: [unknown, bigint]) => {
        const seen = events.filter(({ time }) => time <= timeAt);
        if (sql.includes("as mark")) return Promise.resolve({ rows: [{ mark: String(seen.length) }] });
        builtCount++;
        return Promise.resolve({ rows: seen });
      },
    } as unknown as Db;
    const factors = { overheadE4: 10_000n, pueE4: 10_000n, cfeBps: 0n, gCO2ePerKWh: 0n, waterMlPerKWh: 0n };
    const registry = openRegistry({
      db,
      files,
      identities: [],
      methodology: { factors, exceptions: new Map() },
      version: () => 1,
      peerCount: () => peerCount,
      async fetchIdentities(root, peerIndex) {
        asked.push(root);
        return await fetchIdentities?.(peerIndex);
      },
    });
    return { registry, builtCount: () => builtCount };
  };

  const readingsOf = (registry: Registry): Readings =>
    startReadings({
      oracleId: 0,
      store: {} as Store,
      registry,
      readingDomain: domain,
      maxDelaySec: 86_400n,
      skewSec: 0n,
    });
  const signed = (nodeId: bigint, lotId: bigint, ...boards: [number, string][]): VerifiedReading => {
    const reading = {
      nodeId,
      lotId,
      epoch: E,
      sequenceIndex: 0n,
      prevReadingHash: ZERO_BYTES32,
      itEnergy: null,
      periodStartAt: epochStartAt(E),
      periodEndAt: END,
      drops: noDrops(),
      devices: boards.map(([deviceIndex, name]) => ({
        deviceIndex,
        deviceId: identityAnchor(`BOARD-${name}`),
        energyStartMJ: 0n,
        energyEndMJ: 3_600_000n,
        availableSec: 3600n,
        allocatedSec: 0n,
        smActiveMilliSec: 0n,
        curtailedSec: 0n,
        workUnits: 0n,
        flagsBitmap: 0,
        droppedCount: 0,
      })),
    };
    const hash = readingHash(domain, reading);
    return { reading, readingHash: hash, signature: signReading(keys[(Number(nodeId) - 1) % 3]!, hash) };
  };
  /** What a reading is refused for; undefined where it is valid. */
  const refusalOf = (directory: Directory, registry: Registry, one: VerifiedReading): string | undefined => {
    try {
      readingsOf(registry).check(one, directory, false);
      return undefined;
    } catch (error) {
      if (error instanceof Refusal) return error.code;
      throw error;
    }
  };

  const ours = [board("1", 1n), board("2", 2n)];

  it("a reading of a lot that no report has is refused: it would stop every proposer", async () => {
    await publish(ours);
    for (const events of [[], [attested(1, END)], [attested(1), at("LotRetired", { lotId: "1" }, 9n)]]) {
      const { registry } = registryOf([site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), ...events]);
      const directory = await registry.at(END);
      expect(refusalOf(directory, registry, signed(1n, 1n, [0, "1"]))).to.equal("Reading_LotNotInForce");
    }
  });

  it("a reading of a lot that waits for a place is refused with that reason", async () => {
    await publish(ours);
    const { registry } = registryOf([site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1)]);
    const full = { ...(await registry.at(END)), isCrowded: true, maxLotCount: 0 };
    expect(refusalOf(full, registry, signed(1n, 1n, [0, "1"]))).to.equal("Reading_LotWaits");
  });

  it("boards that nobody attested, frozen lots and retired ones earn nothing, and stay in the report", async () => {
    const swapped = [board("3", 1n), board("4", 2n)];
    await publish(ours);
    await publish(swapped);
    const base = [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1)];
    const cases: [string, TimedEvent[], string | undefined][] = [
      ["as attested", [], undefined],
      ["swapped", [at("DevicesSwapped", { lotId: "1", identityRoot: rootOf(swapped) }, 9n)], "Reading_LotNotInForce"],
      ["frozen", [at("DuplicateProven", { lotId: "1", injuredLotId: "2" }, 9n)], "Reading_LotNotInForce"],
      ["unfrozen", [at("DuplicateProven", { lotId: "1" }, 9n), at("Unfrozen", { lotId: "1" }, 10n)], undefined],
      ["retired", [at("LotRetired", { lotId: "1" }, 9n)], "Reading_LotNotInForce"],
      ["revoked", [at("AttestationVoided", { lotId: "1", level: "1" }, 9n)], "Reading_LotNotInForce"],
    ];
    for (const [name, events, code] of cases) {
      // The events are moved before the epoch's end. The lot stays in the reports in each case.
      const { registry } = registryOf([...base, ...events.map((one) => ({ ...one, time: END - 60n + one.time }))]);
      const directory = await registry.at(END);
      expect(refusalOf(directory, registry, signed(2n, 1n, [1, "2"])), name).to.equal(code);
      expect(
        reportedLots(directory, END).map(({ lotId }) => lotId),
        name,
      ).to.deep.equal([1n]);
    }
  });

  describe("a swapped board does not darken its lot", () => {
    const swapped = [board("3", 1n), board("2", 2n)];
    const DAY = 86_400n;
    const swap = (devices: readonly NamedDevice[], time: bigint) => [
      at("DevicesSwapped", { lotId: "1", identityRoot: rootOf(devices) }, time),
      at("AttestationVoided", { lotId: "1", level: "1" }, time),
    ];
    const again = [board("4", 1n), board("2", 2n)];
    const moved = [board("3", 1n), board("2", 1n)];
    const renewed = (time: bigint, untilAt: bigint) => ({ ...attested(1, untilAt), time });
    const NO = "Reading_LotNotInForce";
    const cases: [name: string, events: TimedEvent[], stayed: string | undefined, untilAt?: bigint][] = [
      ["a minute after the swap", swap(swapped, END - 60n), undefined],
      ["just before 14 days are over", swap(swapped, END - 14n * DAY + 1n), undefined],
      ["after 14 days", swap(swapped, END - 14n * DAY), NO],
      ["after a second swap", [...swap(again, END - DAY), ...swap(swapped, END - 60n)], undefined],
      ["a second swap prolongs nothing", [...swap(again, END - 15n * DAY), ...swap(swapped, END - 60n)], NO],
      ["when the attestation would have expired", swap(swapped, END - 60n), NO, END],
      ["when it had expired before the swap", swap(swapped, END - 60n), NO, END - DAY],
      ["in another host", swap(moved, END - 60n), NO],
      ["when an auditor ended it", [...swap(swapped, END - DAY), renewed(END - 90n, END - 30n)], NO],
      [
        "after a freeze",
        [
          ...swap(swapped, END - DAY),
          at("DuplicateProven", { lotId: "1" }, END - 90n),
          at("Unfrozen", { lotId: "1" }, END - 9n),
        ],
        NO,
      ],
      ["in a retired lot", [...swap(swapped, END - DAY), at("LotRetired", { lotId: "1" }, END - 9n)], NO],
      ["in a lot that no report names", swap(swapped, 9n), NO],
    ];
    for (const [name, events, code, untilAt = END + 30n * DAY] of cases) {
      it(`the board that stayed ${code === undefined ? "counts" : "does not count"} ${name}, for oracles and audits`, async () => {
        for (const devices of [ours, swapped, again, moved]) await publish(devices);
        const all = [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1, untilAt), ...events];
        const { registry } = registryOf(all);
        const directory = await registry.at(END);
        expect(refusalOf(directory, registry, signed(name === "in another host" ? 1n : 2n, 1n, [1, "2"]))).to.equal(
          code,
        );
        expect(refusalOf(directory, registry, signed(1n, 1n, [0, "3"])), "the new board").to.equal(NO);
        const clock = registryClock(all.map(eventOf));
        clock.moveTo(END);
        expect(clock.keptRoot(1n)).to.equal(
          code === undefined || name === "in another host" ? rootOf(ours) : undefined,
        );
      });
    }

    /** An event as an audit reads it: with numbers, not their digits. */
    function eventOf({ name, args, time }: TimedEvent): ContractEvent {
      const read = JSON.parse(JSON.stringify(args), (_key, value: unknown) =>
        typeof value === "string" && /^\d+$/.test(value) ? BigInt(value) : value,
      ) as ContractEvent["args"];
      return { contract: "registry", name, args: read, blockAt: time, block: 0n, txHash: ZERO_BYTES32 };
    }
  });

  it("a lower-numbered lot that names another's node, or an own retired lot, takes no node away", async () => {
    const theirs = [board("9", 1n)];
    await publish(ours);
    await publish(theirs);
    for (const [siteId, ...more] of [[2], [1, at("LotRetired", { lotId: "1" }, 9n)], [1]] as [
      number,
      ...TimedEvent[],
    ][]) {
      const { registry } = registryOf([
        site(1, US),
        site(2, THEM),
        node(1n, 1),
        node(2n, 1),
        lot(1, siteId, theirs),
        lot(2, 1, ours),
        attested(1),
        attested(2),
        ...more,
      ]);
      const directory = await registry.at(END);
      expect(refusalOf(directory, registry, signed(1n, 2n, [0, "1"]))).to.equal(undefined);
      expect(rosterOf(directory).deviceNodes.at(-2)).to.equal(1);
      if (siteId === 2) {
        expect(directory.lots.get(1n)!.devices.map(({ nodeId }) => nodeId)).to.deep.equal([0n]);
        expect(refusalOf(directory, registry, signed(1n, 1n, [0, "9"]))).to.equal("Reading_WrongDevice");
      }
      if (more.length > 0) expect(placeOf(directory, 1n).lotId).to.equal(2n);
    }
  });

  it("two files of one root, with one key under two nodes, make one directory", async () => {
    const twice = ours.map((one) => (one.nodeId === 1n ? { ...one, nodeId: 4n } : one));
    expect(rootOf(twice)).to.equal(rootOf(ours));
    const events = [site(1, US), node(1n, 1), node(2n, 1), node(4n, 1), lot(1, 1, ours), attested(1)];
    const seen = [];
    for (const devices of [ours, twice]) {
      const other = mkdtempSync(join(tmpdir(), "rackbond-directory-"));
      open.push(() => rmSync(other, { recursive: true, force: true }));
      files = await openFiles(other);
      await publish(devices);
      const { registry } = registryOf(events);
      const directory = await registry.at(END);
      expect(refusalOf(directory, registry, signed(1n, 1n, [0, "1"]))).to.equal(undefined);
      expect(refusalOf(directory, registry, signed(4n, 1n, [0, "1"]))).to.equal("Reading_UnknownNode");
      seen.push(
        [...directory.nodes.keys()],
        directory.lots.get(1n)!.devices.map(({ nodeId }) => nodeId),
      );
    }
    expect(seen).to.deep.equal([
      [1n, 2n],
      [1n, 2n],
      [1n, 2n],
      [1n, 2n],
    ]);
  });

  it("a junk lot costs no queries: files are fetched only for lots in force, and not every time", async () => {
    await publish(ours);
    const base = [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1)];
    const junk = registryOf([...base, lot(2, 1, [board("7", 2n)])]);
    const whole = await junk.registry.at(END);
    expect(await junk.registry.at(END)).to.equal(whole);
    expect(asked).to.deep.equal([]);
    const missing = registryOf([...base, lot(2, 1, [board("7", 2n)]), attested(2)], () => new Promise(() => undefined));
    const partly = await missing.registry.at(END);
    expect(await missing.registry.at(END)).to.equal(partly);
    expect(missing.builtCount()).to.equal(1);
    expect(asked).to.have.length(1);
    expect(partly.lots.get(1n)!.devices).to.have.length(2);
  });

  it("identities count also if they name a key by a node that was registered after the hour", async () => {
    await publish([board("1", 4n), board("2", 2n)]);
    const events = [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1)];
    const { registry } = registryOf([...events, { ...node(4n, 1), time: END + 1n }]);
    expect((await registry.at(END)).lots.get(1n)!.devices.map(({ nodeId }) => nodeId)).to.deep.equal([1n, 2n]);
  });

  it("the nodes of all times are read once, however many files name a later one", async () => {
    const lists = ["7", "8", "9"].map((name) => [board(name, 4n)]);
    for (const list of lists) await publish(list);
    const lots = lists.flatMap((list, n) => [lot(n + 1, 1, list), attested(n + 1)]);
    const { registry, builtCount } = registryOf([site(1, US), ...lots, { ...node(4n, 1), time: END + 1n }]);
    await registry.at(END);
    expect(builtCount()).to.equal(2);
  });

  it("callers that wait behind a build get its directory, although identities came meanwhile", async () => {
    const lots = [lot(1, 1, ours), attested(1), lot(2, 1, [board("7", 2n)]), attested(2)];
    const { registry, builtCount } = registryOf([site(1, US), node(1n, 1), node(2n, 1), ...lots], () =>
      asked.length === 1 ? Promise.resolve(Readable.from(identityLines(ours))) : new Promise(() => undefined),
    );
    await Promise.all([registry.at(END), registry.at(END)]);
    expect(builtCount()).to.equal(1);
  });

  it("batches that wait for the registry are bounded", async () => {
    const registry = { at: () => new Promise(() => undefined) };
    const intake = openIntake({ registry, window: { skewSec: 0n }, now: () => END, waitingBytes: 9 } as never);
    const takes = [1, 2].map(() => intake.take(new Uint8Array(10), "lines", US).catch(codeOf));
    expect(await Promise.race([...takes, new Promise(setImmediate)])).to.equal("Ingest_Full");
  });

  for (const source of ["its files", "a peer"])
    it(`an oracle reads no more boards from ${source} than a lot has, and all of another lot with that root`, async () => {
      if (source === "its files") await publish(ours);
      const small = [lot(1, 1, [board("7", 2n)]), attested(1)];
      const swap = at("DevicesSwapped", { lotId: "1", identityRoot: rootOf(ours) }, END - 1n);
      const events = [site(1, US), node(1n, 1), node(2n, 1), ...small, lot(2, 1, ours), attested(2), swap];
      const { registry } = registryOf(events, () => Promise.resolve(Readable.from(identityLines(ours))));
      const { lots } = await registry.at(END);
      expect([...lots.values()].map(({ devices }) => devices.length)).to.deep.equal([0, 2]);
    });

  it("an oracle does not hold every root that a lot has had", async () => {
    const times = [9n, 8n, 7n, 6n, 5n].map((sec) => END - sec);
    const lists = times.map((time) => [board(String(time), 1n)]);
    for (const list of [ours, ...lists]) await publish(list);
    const swaps = lists.map((list, n) => at("DevicesSwapped", { lotId: "1", identityRoot: rootOf(list) }, times[n]));
    const { registry } = registryOf([site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1), ...swaps]);
    for (const time of times) await registry.at(time);
    await removeFile(folder, "identities", rootOf(lists[0]!));
    await registry.at(times[0]!);
    expect(asked).to.deep.equal([rootOf(lists[0]!)]);
  });

  it("a peer with false identities does not hide those of the next one", async () => {
    const served = [["junk"], identityLines([board("7", 2n)]), identityLines(ours)];
    const events = [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), attested(1)];
    const { registry } = registryOf(events, (index) => Promise.resolve(Readable.from(served[index]!)), served.length);
    expect((await registry.at(END)).lots.get(1n)!.devices).to.have.length(2);
  });

  it("a peer is asked for one root at a time, and holds up no other peer", async () => {
    const lots = [lot(1, 1, [board("7", 2n)]), lot(2, 1, [board("8", 2n)]), lot(3, 1, ours)];
    const events = [site(1, US), node(1n, 1), node(2n, 1), ...lots, attested(1), attested(2), attested(3)];
    let openCount = 0;
    const { registry } = registryOf(
      events,
      (index) => (index === 0 ? new Promise(() => openCount++) : Promise.resolve(Readable.from(identityLines(ours)))),
      2,
    );
    while ((await registry.at(END)).lots.get(3n)!.devices.length === 0) await new Promise(setImmediate);
    expect(openCount).to.equal(1);
  });

  for (const missing of ["its root", "the root before its swap"])
    it(`a proposal gets no verdict while a lot lacks ${missing}, which is then asked for first`, async () => {
      const [junk, swapped] = [[7, 8].map((n) => [board(String(n), 2n)]), [board("1", 1n), board("3", 2n)]];
      await publish(swapped);
      const swap = at("DevicesSwapped", { lotId: "3", identityRoot: rootOf(swapped) }, END - 1n);
      const lots = [...junk, ours].flatMap((devices, n) => [lot(n + 1, 1, devices), attested(n + 1)]);
      const events = [site(1, US), node(1n, 1), node(2n, 1), ...lots, ...(missing === "its root" ? [] : [swap])];
      const gate = Promise.withResolvers<undefined>();
      const { registry } = registryOf(events, () => gate.promise);
      const history = { stateAt: () => initialState(E), set: () => ({ readings: [signed(1n, 3n, [0, "1"])] }) };
      const readings = { ...readingsOf(registry), valid: () => [] };
      const drafts = startDrafts({ history, registry, readings, methodologyHash: ZERO_BYTES32 } as never);
      const report = buildReport(aggregate(E, initialState(E), [], []), ZERO_BYTES32, ZERO_BYTES32, ZERO_BYTES32);
      const head = { lastEpoch: E - 1n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as never;
      expect(await drafts.judge(report, head, ZERO_BYTES32).catch(codeOf)).to.equal("Oracle_NoIdentities");
      expect(rosterOf(await registry.at(END)).nodeIds, "nodes whose readings are taken").to.have.length(0);
      gate.resolve(undefined);
      await until(() => asked.length === 3, "three requests");
      await drafts.judge(report, head, ZERO_BYTES32).catch(codeOf);
      await sleep(200);
      expect(asked).to.deep.equal([junk[0]!, ours, junk[1]!].map(rootOf));
    });

  describe("identities that the intake has just stored", () => {
    const head = { lastEpoch: E - 1n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as never;

    /** An oracle whose first proposal found no identities. Then they are uploaded, and a reading is acknowledged. */
    const afterUpload = async () => {
      const { registry, builtCount } = registryOf([
        site(1, US),
        node(1n, 1),
        node(2n, 1),
        lot(1, 1, ours),
        attested(1),
      ]);
      const checks = readingsOf(registry);
      const held = { ...signed(1n, 1n, [0, "1"]), receivedAt: END };
      const valid = async () => {
        const directory = await registry.at(END);
        return isValid(() => checks.check(held, directory, true)) ? [held] : [];
      };
      const drafts = startDrafts({
        history: { stateAt: () => initialState(E), set: () => ({ readings: [] }), publish: () => undefined },
        registry,
        readings: { ...checks, valid },
        peers: () => [],
        methodologyHash: ZERO_BYTES32,
        reportStruct: REPORT_STRUCT,
        graceSec: 0n,
      } as never);
      await drafts.propose(head, ZERO_BYTES32);
      const { report: empty } = await drafts.propose(head, ZERO_BYTES32);
      expect([empty.devicesReportingCount, builtCount()]).to.deep.equal([0n, 1]);
      await publish(ours);
      return { drafts, empty, registry };
    };

    it("count in the next proposal", async () => {
      const { drafts } = await afterUpload();
      expect((await drafts.propose(head, ZERO_BYTES32)).report.devicesReportingCount).to.equal(1n);
    });

    it("let a proposer fetch their reading", async () => {
      const { registry } = await afterUpload();
      const desk = openDesk({ registry, files } as never);
      expect(await desk.areForeign(E, [signed(1n, 1n, [0, "1"]).reading])).to.deep.equal([false]);
    });

    it("count against a proposal that leaves their reading out", async () => {
      const { drafts, empty } = await afterUpload();
      expect((await drafts.judge(empty, head, ZERO_BYTES32)).verdict).to.equal("omits");
    });
  });

  it("identities that a peer brings later are in the directory within seconds", async () => {
    const theirs = [board("7", 2n)];
    let bring: (lines: AsyncIterable<string>) => void = () => undefined;
    const later = new Promise<AsyncIterable<string>>((resolve) => (bring = resolve));
    await publish(ours);
    const { registry } = registryOf(
      [site(1, US), node(1n, 1), node(2n, 1), lot(1, 1, ours), lot(2, 1, theirs), attested(1), attested(2)],
      () => later,
    );
    expect((await registry.at(END)).lots.get(2n)!.devices).to.have.length(0);
    bring(
      (async function* () {
        yield* await Promise.resolve([...identityLines(theirs)]);
      })(),
    );
    await until(async () => (await registry.at(END)).lots.get(2n)!.devices.length > 0, "the identities", 5_000);
    expect((await registry.at(END)).lots.get(2n)!.devices).to.have.length(1);
  });

  it("a board that its operator registered twice counts once, halts nobody, and leaving it out is no omission", async () => {
    const doubled = [board("1", 1n), board("1", 2n), board("3", 3n)];
    await publish(doubled);
    const events = [site(1, US), node(1n, 1), node(2n, 1), node(3n, 1), lot(1, 1, doubled), attested(1)];
    let { registry } = registryOf(events);
    const all = [signed(1n, 1n, [0, "1"]), signed(2n, 1n, [1, "1"]), signed(3n, 1n, [2, "3"])];
    const held: HeldReading[] = all.map((one) => ({ ...one, receivedAt: END }));
    let published: VerifiedReading[] = [];
    const history: History = {
      stateAt: () => Promise.resolve(initialState(E)),
      set: () => Promise.resolve({ epoch: E, state: initialState(E), readings: published }),
      publish(_, { readings }) {
        published = [...readings];
        return Promise.resolve();
      },
      settled: () => Promise.resolve(),
    };
    const drafts = startDrafts({
      history,
      registry,
      peers: () => [],
      methodologyHash: ZERO_BYTES32,
      reportStruct: REPORT_STRUCT,
      graceSec: 0n,
      now: () => END,
      readings: { ...readingsOf(registry), valid: () => Promise.resolve(held) },
    });
    const head = { lastEpoch: E - 1n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as unknown as TelemetryHead;
    const { report } = await drafts.propose(head, ZERO_BYTES32);
    expect(published.map(({ reading }) => reading.nodeId)).to.deep.equal([1n, 3n]);
    expect(report.devicesReportingCount).to.equal(2n);
    expect(await drafts.judge(report, head, ZERO_BYTES32)).to.deep.equal({ verdict: "valid" });
    const holding = (nodeIds: bigint[]) =>
      startDrafts({
        history,
        registry,
        peers: () => [],
        methodologyHash: ZERO_BYTES32,
        reportStruct: REPORT_STRUCT,
        graceSec: 0n,
        now: () => END,
        readings: {
          ...readingsOf(registry),
          valid: () => Promise.resolve(held.filter(({ reading }) => nodeIds.includes(reading.nodeId))),
        },
      });
    // The lower node counts. Leaving out a reading that nothing in the set repeats is still an omission.
    for (const [nodeIds, omitted] of [[[2n, 3n], 1n] as const, [[1n], 3n] as const]) {
      const { report: poor } = await holding([...nodeIds]).propose(head, ZERO_BYTES32);
      const { verdict, reason } = await drafts.judge(poor, head, ZERO_BYTES32);
      expect([verdict, reason?.facts["nodeId"]]).to.deep.equal(["omits", omitted]);
    }
    // Node 2 is not demanded where it would fit: the proposer may hold a version of it that does not.
    const { report: without } = await holding([3n]).propose(head, ZERO_BYTES32);
    expect(await holding([2n, 3n]).judge(without, head, ZERO_BYTES32)).to.deep.equal({ verdict: "valid" });
    // No node is demanded in the hour of a swap, because the proposer may lack the new identities.
    for (const [time, verdict] of [[END - 3600n, "omits"] as const, [END - 3599n, "valid"] as const]) {
      ({ registry } = registryOf([
        ...events,
        at("DevicesSwapped", { lotId: "1", identityRoot: rootOf(doubled) }, time),
      ]));
      expect(await holding([1n, 3n]).judge(without, head, ZERO_BYTES32)).to.include({ verdict });
    }
    published = all;
    expect((await drafts.judge(report, head, ZERO_BYTES32)).reason?.code).to.equal("Aggregate_DeviceTwice");
  });
});
