import { generateKeyPairSync } from "node:crypto";
import { expect } from "chai";

import { pointOf, signReading } from "../../../server/attestation/nodekey.ts";
import { buildProofIndex } from "../../../server/readmodel/telemetry/proofIndex.ts";
import { absenceProofIn, deviceProofIn, type PlacedReport } from "../../../server/readmodel/telemetry/proofs.ts";
import { aggregate, initialState, type VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { noDrops } from "../../../server/protocol/telemetry/drops.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import type { AbsenceProof, DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { proofFileText, readProofFile } from "../../../server/audit/proofFile.ts";
import { PROOF_STEPS, proveHour, type ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { checkHour, type HourSources } from "../../../server/audit/sampleCheck.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingDomain, readingHash, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import { epochEndAt, epochStartAt } from "../../../server/protocol/units.ts";

const EPOCH = 490_000n;
const LOT = 2n;
const domain = readingDomain(31_337n, `0x${"42".repeat(20)}`);
const site = { overheadE4: 12_345n, pueE4: 10_901n, cfeBps: 3_333n, gCO2ePerKWh: 41n, waterMlPerKWh: 333n };
const keys = [1, 2].map(() => generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey);
const points = keys.map(pointOf);
const anchors = [0, 1, 2, 3, 4].map((index) => keccakText(`device ${index}`));

function signed(nodeId: bigint, indexes: readonly number[]): VerifiedReading {
  const reading: Reading = {
    nodeId,
    lotId: LOT,
    epoch: EPOCH,
    sequenceIndex: 4n,
    prevReadingHash: ZERO_BYTES32,
    drops: noDrops(),
    periodStartAt: epochStartAt(EPOCH),
    periodEndAt: epochEndAt(EPOCH),
    itEnergy: null,
    devices: indexes.map((deviceIndex) => ({
      deviceIndex,
      deviceId: anchors[deviceIndex]!,
      energyStartMJ: 5n,
      energyEndMJ: 1_000_000_007n,
      availableSec: 3600n,
      allocatedSec: 1800n,
      smActiveMilliSec: 1_234_567n,
      curtailedSec: 0n,
      workUnits: 7n,
      flagsBitmap: 0,
      droppedCount: 0,
    })),
  };
  const hash = readingHash(domain, reading);
  return { reading, readingHash: hash, signature: signReading(keys[Number(nodeId) - 1]!, hash) };
}

describe("an hour's proof, step by step", () => {
  let proof: DeviceProof;
  let absence: AbsenceProof;
  let evidence: Required<Omit<ProofEvidence, "missingHistory" | "filing" | "gpuCount" | "boardName">>;

  before(async () => {
    const readings = [signed(1n, [0, 1, 2]), signed(2n, [3, 4])];
    const lots = [{ lotId: LOT, gpuCount: 5n, tdpW: 700n, site }];
    const result = aggregate(EPOCH, initialState(EPOCH), lots, readings);
    const lines = (async function* () {
      yield* await Promise.resolve(readingSetLines(EPOCH, result.state, readings));
    })();
    const index = await buildProofIndex(domain, result.dataHash, lines);
    const { readingsRoot, dataHash, devicesReportingCount } = result;
    const placed = {
      args: { epoch: String(EPOCH), readingsRoot, dataHash },
      reportHash: keccakText("report"),
      transactionHash: keccakText("transaction"),
    } as PlacedReport;
    proof = deviceProofIn(index, placed, anchors[1]!)!;
    absence = absenceProofIn(index, placed, LOT, 5)!;
    const devices = anchors.map((anchor, at) => {
      const { x, y } = points[at < 3 ? 0 : 1]!;
      return { anchor, nodeKeyHash: nodeKeyHash(x, y) };
    });
    evidence = {
      domain,
      nodeKey: points[0]!,
      standing: "Final",
      report: { epoch: EPOCH, readingsRoot, dataHash, devicesReportingCount },
      identity: { root: identityRootOf(devices), devices },
    };
  });

  const failing = async (given: unknown, on: ProofEvidence = evidence) => {
    const { steps, verdict } = await proveHour(given, on);
    expect(steps.map(({ name }) => name)).to.deep.equal(PROOF_STEPS);
    const failed = steps.filter(({ state }) => state === "failed");
    return { verdict, failed: failed.map(({ name, refusal }) => `${name} ${refusal!.code}`) };
  };

  it("passes each step, and shows the hashes from leaf to root", async () => {
    const shown = await proveHour(readProofFile(JSON.stringify(proof)).proof, evidence);
    expect(shown.steps.filter(({ state }) => state !== "passed")).to.deep.equal([]);
    expect(shown.verdict).to.equal("proven");
    expect([shown.hashes![0], shown.hashes!.at(-1)]).to.deep.equal([proof.leafHash, proof.root]);
    expect(shown.readingHashes!.at(-1)).to.equal(proof.signed.dataHash);
    expect(shown.hashes).to.have.length(proof.proof.length + 1);
  });

  it("what was tampered with fails at its step", async () => {
    const { leaf, signed: source } = proof;
    const { reading } = source;
    const [first, second, ...others] = reading.devices;
    const moreWork = { ...second!, allocatedSec: "3600" };
    const tampered = { ...source, reading: { ...reading, devices: [first!, moreWork, ...others] } };
    const cases: [string, object, string[]][] = [
      [
        "a counter of the leaf",
        { leaf: { ...leaf, device: { ...leaf.device, allocatedSec: "3600" } } },
        ["hour Proof_OtherReading", "leaf Proof_OtherLeaf", "path Proof_WrongPath"],
      ],
      [
        "the counter in the reading",
        { signed: tampered },
        ["signature Proof_WrongSignature", "hour Proof_OtherReading", "publication Proof_WrongPath"],
      ],
      [
        "both",
        { signed: tampered, leaf: { ...leaf, device: moreWork } },
        [
          "signature Proof_WrongSignature",
          "leaf Proof_OtherLeaf",
          "path Proof_WrongPath",
          "publication Proof_WrongPath",
        ],
      ],
      ["the leaf's hash", { leafHash: ZERO_BYTES32 }, ["leaf Proof_OtherLeaf"]],
      ["a hash of the path", { proof: [ZERO_BYTES32, ...proof.proof.slice(1)] }, ["path Proof_WrongPath"]],
      ["the root", { root: ZERO_BYTES32 }, ["path Proof_WrongPath", "report Proof_WrongRoot"]],
      [
        "the root of the readings",
        { signed: { ...source, dataHash: ZERO_BYTES32 } },
        ["publication Proof_WrongPath", "report Proof_WrongRoot"],
      ],
      ["more than a proof", { more: 1 }, ["form Proof_Malformed"]],
    ];
    for (const [name, changed, expected] of cases) {
      expect(await failing({ ...proof, ...changed }), name).to.deep.equal({ verdict: "broken", failed: expected });
    }
    const highS = { ...source, signature: `0x${"ff".repeat(64)}` };
    expect((await failing({ ...proof, signed: highS })).failed[0]).to.equal("signature Signature_OutOfRange");
  });

  it("fails where the chain, the registry or the identities say otherwise", async () => {
    const { report, identity } = evidence;
    const cases: [string, ProofEvidence, string][] = [
      ["another epoch", { report: { ...report, epoch: EPOCH + 1n } }, "report Proof_OtherEpoch"],
      ["another root", { report: { ...report, readingsRoot: ZERO_BYTES32 } }, "report Proof_WrongRoot"],
      ["another count", { report: { ...report, devicesReportingCount: 4n } }, "report Proof_WrongCount"],
      ["other readings", { report: { ...report, dataHash: ZERO_BYTES32 } }, "report Proof_WrongRoot"],
      ["a report that was rolled back", { standing: null }, "standing Proof_NoReport"],
      ["another root of the lot", { identity: { ...identity, root: ZERO_BYTES32 } }, "identity Identities_WrongRoot"],
    ];
    for (const [name, changed, expected] of cases) {
      const found = await failing(proof, { ...evidence, ...changed });
      expect(found, name).to.deep.equal({ verdict: "broken", failed: [expected] });
    }
    const otherKey = await failing(proof, { ...evidence, nodeKey: points[1]! });
    expect(otherKey.failed).to.deep.equal(["signature Proof_WrongSignature", "identity Proof_OtherNode"]);
    const noNode = await failing(proof, { ...evidence, nodeKey: null });
    expect(noNode.failed).to.deep.equal(["signature Proof_UnknownNode", "identity Proof_OtherNode"]);
    const swapped = identity.devices.toReversed();
    const moved = { devices: swapped, root: identityRootOf(swapped) };
    expect((await failing(proof, { ...evidence, identity: moved })).failed).to.deep.equal([
      "identity Proof_OtherDevice",
    ]);
  });

  it("reads a file with or without its contracts' addresses, and refuses anything else", () => {
    const origin = { chainId: 31_337, telemetry: `0x${"42".repeat(20)}`, registry: `0x${"43".repeat(20)}` };
    const text = proofFileText(origin, proof);
    expect(readProofFile(text)).to.deep.equal({ origin, proof });
    expect(readProofFile(JSON.stringify(proof))).to.deep.equal({ origin: undefined, proof });
    expect(() => readProofFile("{")).to.throw("Proof_NotJson");
    const other = text.replace('"chainId": 31337', '"chainId": "31337"');
    expect(() => readProofFile(other)).to.throw("Proof_OtherFile");
  });

  it("leaves a step open if its evidence is missing, and never calls that proven", async () => {
    const states = async (on: ProofEvidence) => {
      const { steps, verdict } = await proveHour(proof, on);
      return { verdict, open: steps.filter(({ state }) => state === "open").map(({ name }) => name) };
    };
    const alone = ["signature", "publication", "report", "standing", "identity"];
    expect(await states({})).to.deep.equal({ verdict: "open", open: alone });
    const { identity: _identity, ...rest } = evidence;
    expect(await states(rest)).to.deep.equal({ verdict: "proven", open: ["identity"] });
    for (const name of ["domain", "report", "standing", "nodeKey"] as const) {
      const { [name]: _left, ...others } = evidence;
      expect((await states(others)).verdict, name).to.equal("open");
    }
  });

  describe("in a sample", () => {
    const resultOf = async (deviceIndex: number, sources: Partial<HourSources>, epoch = EPOCH, lotId = LOT) => {
      const { result, fault } = await checkHour(
        { drawIndex: 1, position: 0n, lotId, epoch, deviceIndex },
        {
          proof: () => Promise.resolve(undefined),
          absence: () => Promise.resolve(undefined),
          evidence: () => Promise.resolve(evidence),
          report: () => Promise.resolve(evidence),
          ...sources,
        },
      );
      return [result, ...(fault === undefined ? [] : [fault])].join(" ");
    };
    const giving = (given: DeviceProof) => ({ proof: () => Promise.resolve(given) });
    const absent = { absence: () => Promise.resolve(absence) };

    it("counts for the drawn GPU and hour, and so does a proof of absence", async () => {
      expect([await resultOf(1, giving(proof)), await resultOf(5, absent)]).to.deep.equal(["proven", "absent"]);
    });

    it("is broken by a changed reading, another hour, or the absence of a GPU that reported", async () => {
      const changed = structuredClone(proof);
      changed.signed.reading.devices[1]!.allocatedSec = "1801";
      expect(await resultOf(1, giving(changed))).to.equal("broken Proof_WrongSignature");
      expect(await resultOf(1, giving(proof), EPOCH + 1n)).to.equal("broken Proof_OtherEpoch");
      expect(await resultOf(1, absent)).to.equal("broken Proof_NotBetween");
    });

    it("is broken by an absence in a report that does not stand, or by a forged proof of another GPU", async () => {
      const rolledBack = () => Promise.resolve({ ...evidence, standing: null });
      expect(await resultOf(5, { ...absent, report: rolledBack })).to.equal("broken Proof_NoReport");
      expect(await resultOf(2, giving({ ...proof, leafHash: ZERO_BYTES32 }))).to.equal("broken Proof_OtherLeaf");
      expect(await resultOf(1, giving({} as DeviceProof))).to.equal("broken Proof_Malformed");
    });

    it("stays open on a node that lacks the history", async () => {
      const lacking = () => Promise.resolve({ ...evidence, missingHistory: "use another node" });
      expect(await resultOf(1, { ...giving(proof), evidence: lacking })).to.equal("open");
    });

    it("stays open with the proof of the same place in another lot", async () => {
      expect(await resultOf(1, giving(proof), EPOCH, LOT + 1n)).to.equal("open");
    });

    it("stays open without a proof of that GPU, without the report, or if the source fails", async () => {
      const unknown = () => Promise.resolve({});
      for (const sources of [
        {},
        giving(proof),
        { ...absent, report: unknown },
        { proof: () => Promise.reject(new Error("no answer")) },
      ])
        expect(await resultOf(5, sources)).to.equal("open");
      expect(await resultOf(1, { ...giving(proof), evidence: unknown })).to.equal("open");
    });
  });
});
