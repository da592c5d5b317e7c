import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, signed, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { startDrafts, type DraftOptions } from "../../../server/oracle/reportDrafts.ts";
import { startHistory } from "../../../server/oracle/reportedSets.ts";
import { REPORT_STRUCT } from "../../../server/oracle/filing.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { demand } from "../../../server/protocol/refusal.ts";
import { newSecret } from "../../../server/protocol/sealed/keys.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { aggregate, dataTreeOf, initialState, stateLine } from "../../../server/protocol/telemetry/aggregate.ts";
import { readingLeafHash } from "../../../server/protocol/telemetry/leaf.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingHash } from "../../../server/protocol/telemetry/reading.ts";
import { buildReport } from "../../../server/protocol/telemetry/report.ts";
import { rootOf } from "../../../server/protocol/telemetry/tree.ts";

const NODE_IDS = Array.from({ length: 500 }, (_, index) => BigInt(index + 1));

describe("a proposer whose peer lists readings and sends no valid one", () => {
  /** How many readings it asks for in each request. */
  async function asked(nodeIds: bigint[], patienceMs: number): Promise<number[]> {
    const counts: number[] = [];
    const peer = {
      inventory: () => nodeIds.map((nodeId, place) => ({ nodeId, readingHash: keccakText(String(place)) })),
      readings: (_: bigint, hashes: string[]) => sleep(20, []).finally(() => counts.push(hashes.length)),
    };
    const drafts = startDrafts({
      history: { stateAt: () => initialState(1n), publish: () => undefined },
      readings: { valid: () => [], adopt: () => [] },
      registry: { at: () => ({ lots: new Map(), nodes: new Set(NODE_IDS) }) },
      peers: () => [peer],
      methodologyHash: ZERO_BYTES32,
      reportStruct: REPORT_STRUCT,
      now: () => 0n,
    } as unknown as DraftOptions);
    await drafts.propose(
      { lastEpoch: 0n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as never,
      ZERO_BYTES32,
      patienceMs,
    );
    return counts;
  }

  it("still asks for the rest of the list", async () => {
    expect(await asked(NODE_IDS, 60_000)).to.deep.equal([200, 200, 100]);
  });

  it("asks once for a node that is listed many times", async () => {
    expect(
      await asked(
        NODE_IDS.map(() => 7n),
        60_000,
      ),
    ).to.deep.equal([1]);
  });

  it("proposes when its time is over", async () => {
    expect(await asked(NODE_IDS, 10)).to.deep.equal([200]);
  });
});

describe("a proposer whose peer sends other readings than it listed", () => {
  it("checks only one reading of each node that it asked for, of that epoch", async () => {
    const sent = ["1 1", "1 1", "9 1", "2 2", "3 1"]
      .map((text) => text.split(" "))
      .map(([nodeId, epoch]) => ({ reading: { nodeId, epoch } }));
    const peer = { inventory: () => [1n, 2n, 3n].map((nodeId) => ({ nodeId })), readings: () => sent };
    const checked: unknown[] = [];
    const drafts = startDrafts({
      history: { stateAt: () => initialState(1n) },
      readings: { valid: () => [], adopt: (batch: unknown[]) => checked.push(...batch) && [] },
      registry: { at: () => ({ lots: new Map(), nodes: new Set(NODE_IDS) }) },
      peers: () => [peer],
      now: () => 0n,
    } as unknown as DraftOptions);
    await Promise.allSettled([drafts.propose({ lastEpoch: 0n } as never, ZERO_BYTES32)]);
    expect(checked).to.deep.equal([sent[0], sent[4]]);
  });
});

describe("a proposer whose time for asking was over", () => {
  it("goes on in its next proposal, and asks again, last, only for what is not valid", async () => {
    const whole = readingOf(simulateFleet("one", 1, 1, 1)[0]!.nodes[0]!, 1n, diceOf("one", "hours"));
    const asked: bigint[][] = [];
    const peer = {
      inventory: () => NODE_IDS.map((nodeId) => ({ nodeId, readingHash: nodeId })),
      readings: (_: bigint, nodeIds: bigint[]) => asked.push(nodeIds) && [],
    };
    const drafts = startDrafts({
      history: { stateAt: () => initialState(1n) },
      readings: {
        valid: () => [],
        adopt: () => asked.at(-1)!.map((nodeId) => ({ reading: { ...whole, nodeId } })),
        check: ({ reading }: { reading: typeof whole }) => demand(reading.nodeId !== 7n, "Reading_UnknownNode", {}),
      },
      registry: { at: () => ({ lots: new Map(), nodes: new Set(NODE_IDS) }) },
      peers: () => [peer],
      now: () => 0n,
    } as unknown as DraftOptions);
    for (const lastEpoch of [0n, 0n, 0n, 1n])
      await Promise.allSettled([drafts.propose({ lastEpoch } as never, ZERO_BYTES32)]);
    expect(asked.map((nodeIds) => [nodeIds[0], nodeIds.at(-1)].join())).to.deep.equal([
      "1,200",
      "201,400",
      "401,7",
      "1,200",
    ]);
  });
});

describe("an oracle whose chain moves while it works on a report", () => {
  it("neither proposes it nor finds it valid", async () => {
    const store = { db: { query: () => ({ rows: [] }) }, transaction: () => ({ readingCount: 0 }) };
    const own = startHistory({ store, files: { has: () => true }, readings: { reload: () => undefined } } as never);
    let meanwhile = (): unknown => undefined;
    const drafts = startDrafts({
      history: own,
      readings: { valid: () => Promise.allSettled([meanwhile()]).then(() => []), withKeys: () => [] },
      registry: { at: () => ({ lots: new Map(), nodes: new Map() }) },
      methodologyHash: ZERO_BYTES32,
      reportStruct: REPORT_STRUCT,
      graceSec: 0n,
    } as unknown as DraftOptions);
    const head = { firstEpoch: 1n, lastEpoch: 0n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as never;
    const { report } = await drafts.propose(head, ZERO_BYTES32);
    expect(await drafts.judge(report, head, ZERO_BYTES32)).to.deep.equal({ verdict: "valid" });

    meanwhile = () => own.stateAt({ newest: { report, reportHash: keccakText("filed") } } as never);
    expect(await drafts.judge(report, head, ZERO_BYTES32)).to.deep.equal({ verdict: "invalid" });
    expect(await drafts.propose(head, ZERO_BYTES32).catch(String)).to.contain("Oracle_HeadMoved");
  });
});

describe("an oracle that lacks a set", () => {
  it("asks a peer last once it has been slow", async () => {
    const asked: number[] = [];
    const slowMs = scaledMs(300);
    const peers = [slowMs, 0].map((waitMs) => ({ file: () => asked.push(waitMs) && sleep(waitMs) }));
    const history = startHistory({ files: { has: () => false }, peers: () => peers } as never);
    for (const text of ["a", "b"])
      expect(await history.set(keccakText(text)).catch(String)).to.contain("no oracle has");
    expect(asked).to.deep.equal([slowMs, 0, 0, slowMs]);
  });

  it("tries a peer again that was slow once, if the others are slow always", async () => {
    let [set, askedCount] = [aggregate(1n, initialState(1n), [], []), 0];
    const once = { file: () => sleep(askedCount++ === 0 ? 300 : 0, [stateLine(set.state)]) };
    const always = { file: () => sleep(100, [stateLine(set.state)]) };
    const history = startHistory({ files: { has: () => false }, peers: () => [once, always] } as never);
    for (let epoch = 1n; epoch < 60n && askedCount < 2; epoch++) {
      set = aggregate(epoch, initialState(epoch), [], []);
      await history.set(set.dataHash, 0n, "proposed");
    }
    expect(askedCount).to.equal(2);
  });

  it("stores a set with a sealed reading, but none whose ciphertext is padded", async () => {
    const whole = readingOf(simulateFleet("one", 1, 1, 1)[0]!.nodes[0]!, 1n, diceOf("one", "hours"));
    const sealed = sealReading(whole, newSecret(whole.lotId));
    const stored: string[] = [];
    for (const padding of ["", "00"]) {
      const seal = { ...sealed.seal!, ciphertext: `${sealed.seal!.ciphertext}${padding}` as const };
      const one = { reading: { ...sealed, seal }, signature: `0x${"11".repeat(64)}` as const };
      const leaf = { ...whole, ...one, leafIndex: 0, readingHash: readingHash(ZERO_BYTES32, one.reading) };
      const lines = [...readingSetLines(1n, initialState(2n), [one])];
      const files = { has: () => false, put: () => stored.push(padding) };
      const history = startHistory({
        files,
        peers: () => [{ file: () => lines }],
        readingDomain: ZERO_BYTES32,
      } as never);
      await Promise.allSettled([history.set(rootOf(dataTreeOf(1n, readingLeafHash(leaf), lines[0]!)))]);
    }
    expect(stored).to.deep.equal([""]);
  });

  it("stores that of a proposal only if it has recomputed the report, or the report is decided", async () => {
    const made = aggregate(1n, initialState(1n), [], []);
    const good = buildReport(made, ZERO_BYTES32, ZERO_BYTES32, ZERO_BYTES32);
    const stored: string[] = [];
    const history = startHistory({
      files: { has: () => false, put: (_: string, hash: string) => stored.push(hash) },
      peers: () => [{ file: () => [stateLine(made.state)] }],
    } as never);
    const drafts = startDrafts({
      history: { ...history, stateAt: () => initialState(1n) },
      readings: { valid: () => [], withKeys: () => [] },
      registry: { at: () => ({ lots: new Map() }) },
      methodologyHash: ZERO_BYTES32,
      graceSec: 0n,
    } as unknown as DraftOptions);
    const head = { lastEpoch: 0n, prior: { reportHash: ZERO_BYTES32, meters: [] } } as never;
    const { verdict } = await drafts.judge({ ...good, devicesReportingCount: 1n }, head, ZERO_BYTES32);
    expect([verdict, stored]).to.deep.equal(["invalid", []]);
    await drafts.judge(good, head, ZERO_BYTES32);
    await history.set(good.dataHash);
    expect(stored).to.deep.equal([good.dataHash, good.dataHash]);
  });

  it("replaces its damaged file, once", async () => {
    const { dataHash, state } = aggregate(1n, initialState(1n), [], []);
    let putCount = 0;
    const files = { has: () => true, open: () => ["damaged"], put: () => putCount++ };
    const history = startHistory({ files, peers: () => [{ file: () => [stateLine(state)] }] } as never);
    for (const standing of ["proposed", "decided", "decided"] as const) await history.set(dataHash, 0n, standing);
    expect(putCount).to.equal(1);
  });

  it("reads no more boards of a peer's answer than there can be", async () => {
    let sentCount = 0;
    function* file() {
      yield stateLine(initialState(2n));
      for (const node of simulateFleet("many", 1, 20, 2)[0]!.nodes) {
        sentCount++;
        yield JSON.stringify(signed(ZERO_BYTES32, readingOf(node, 1n, diceOf("many", "hours")), node.key).json);
      }
    }
    const options = { files: { has: () => false }, peers: () => [{ file }], readingDomain: ZERO_BYTES32 };
    const history = startHistory(options as never);
    expect(await history.set(ZERO_BYTES32, 8n).catch(String)).to.contain("no oracle has");
    expect(sentCount).to.equal(5);
  });
});
