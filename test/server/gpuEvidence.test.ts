import { expect } from "chai";

import { NVIDIA_ROOT, isGpuEvidence, verifyGpus, type GpuRules } from "../../server/attestation/gpuEvidence.ts";
import { evidenceMadeAt, requireModel } from "../../server/audit/attestation.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { gpuMaker, type GpuJson } from "./gpuBench.ts";

const NONCE = "931d8dd0add203ac3d8b4fbde75e115278eefcdceac5b87671a748f32364dfcb";
const NOW = 1_790_000_000n;

describe("evidence of GPUs", () => {
  const maker = gpuMaker();
  const rules: GpuRules = { nonce: NONCE, madeAt: NOW - 60n, nowAt: NOW, rootFingerprint: maker.rootFingerprint };
  const refusal = (json: unknown, changed: Partial<GpuRules> = {}) => {
    try {
      verifyGpus(json, { ...rules, ...changed });
    } catch (error) {
      if (error instanceof Refusal) return error.message;
      throw error;
    }
    return "accepted";
  };

  for (const arch of ["HOPPER", "BLACKWELL"] as const)
    it(`of ${arch} names the board as NVIDIA's tokens do, and its chip`, () => {
      const gpus = [maker.gpu({ arch }), maker.gpu({ arch })];
      const evidences = gpus.map((gpu) => gpu.evidence(NONCE));
      const written = { result_code: 0, result_message: "Ok", evidences };
      expect([isGpuEvidence(written), isGpuEvidence(evidences), isGpuEvidence([["JWT", "x"], {}])]).to.deep.equal([
        true,
        true,
        false,
      ]);
      const boards = verifyGpus(written, rules);
      expect(boards.map(({ ueid, madeAt }) => [ueid, madeAt])).to.deep.equal(
        gpus.map(({ ueid }) => [ueid, rules.madeAt]),
      );
      requireModel(boards, arch === "HOPPER" ? "NVIDIA H100 80GB HBM3" : "NVIDIA B200");
      expect(verifyGpus(evidences, rules)).to.deep.equal(boards);
    });

  it("is refused with another nonce, and so if it is old", () => {
    const old = maker.gpu().evidence("00".repeat(32));
    expect(refusal([old])).to.contain("Attestation_WrongNonce");
    // The nonce beside the report is not signed.
    expect(refusal([{ ...old, nonce: NONCE }])).to.contain("Attestation_WrongNonce");
  });

  it("is refused if the board did not sign it", () => {
    const [one, other] = [maker.gpu().evidence(NONCE), maker.gpu().evidence(NONCE)];
    expect(refusal([{ ...one, evidence: other.evidence }])).to.contain("Attestation_BadSignature: name GPU-0");
    const report = Buffer.from(one.evidence, "base64");
    report[60]! ^= 1; // in a measurement
    expect(refusal([one, { ...one, evidence: report.toString("base64") }])).to.contain(
      "Attestation_BadSignature: name GPU-1",
    );
  });

  it("is refused if its certificates lead to another root than the vendor's", () => {
    const evidence = [gpuMaker().gpu().evidence(NONCE)];
    expect(refusal(evidence)).to.contain("Attestation_BadChain").and.to.contain(maker.rootFingerprint);
    expect(refusal([maker.gpu().evidence(NONCE)], { rootFingerprint: NVIDIA_ROOT })).to.contain("Attestation_BadChain");
  });

  it("is refused if a certificate has expired, is not valid yet, or was signed by somebody else", () => {
    const expired = maker.gpu({ board: { to: "20260101000000Z" } }).evidence(NONCE);
    expect(refusal([expired])).to.contain("certificate 1 (CN=GH100 A01 GSP BROM) is valid from");
    expect(refusal([expired], { nowAt: BigInt(Date.UTC(2025, 11, 31) / 1000) })).to.equal("accepted");
    const early = maker.gpu({ certificate: { from: "20700101000000Z" } }).evidence(NONCE);
    expect(refusal([early])).to.contain("certificate 0");
    const [one, other] = [certificatesOf(maker.gpu().evidence(NONCE)), certificatesOf(maker.gpu().evidence(NONCE))];
    const mixed = withCertificates(maker.gpu().evidence(NONCE), [one[0]!, ...other.slice(1)]);
    expect(refusal([mixed])).to.contain("was not signed with the key of the certificate after it");
  });

  it("is refused if a key signed a certificate without the right to do so", () => {
    const evidence = maker.gpu({ board: { isAuthority: false } }).evidence(NONCE);
    expect(refusal([evidence]))
      .to.contain("certificate 1")
      .and.to.contain("may not sign other certificates");
  });

  it("is refused if the report is of other firmware than the certificate", () => {
    for (const arch of ["HOPPER", "BLACKWELL"] as const) {
      const changed = maker.gpu({ arch }).evidence(NONCE, (report) => {
        report[report.length - 10]! ^= 1; // in the digest of the firmware, before the report is signed
        return report;
      });
      expect(refusal([changed]), arch).to.contain("Attestation_OtherFirmware");
    }
    const none = maker.gpu({ certificate: { extensions: [] } }).evidence(NONCE);
    expect(refusal([none])).to.contain("certified none");
  });

  it("is of each board once, also if its firmware and so its ueid changed in between", () => {
    const gpu = maker.gpu();
    const updated = gpu.updated();
    expect(updated.ueid).not.to.equal(gpu.ueid);
    const lot = [gpu, updated].map(({ ueid }) => ({ name: ueid, nodeId: 1n }));
    const same = verifyGpus([gpu.evidence(NONCE), gpu.evidence(NONCE)], rules);
    expect(() => evidenceMadeAt(lot, same)).to.throw("Attestation_UeidTwice");
    const twice = verifyGpus([gpu.evidence(NONCE), updated.evidence(NONCE)], rules);
    expect(() => evidenceMadeAt(lot, twice)).to.throw("Attestation_BoardTwice");
  });

  it("says what is wrong with a file that is damaged, of another kind, or without evidence", () => {
    const good = maker.gpu().evidence(NONCE);
    const short = (report: Buffer) => report.subarray(0, report.length - 1);
    const cases: [unknown, string][] = [
      [{ result_code: 7, result_message: "NvmlError", evidences: null }, 'its result was [7,"NvmlError"]'],
      [null, "its result was"],
      [[], "of 0 GPUs"],
      [[{ ...good, certificate: undefined }], "is missing"],
      [[{ ...good, arch: "LS10" }], "Attestation_UnknownArchitecture: name GPU-0, arch LS10, known HOPPER BLACKWELL"],
      [[{ ...good, certificate: "" }], "it has 0 certificates"],
      [[{ ...good, evidence: "" }], "it is too short"],
      [[{ ...good, evidence: Buffer.alloc(4000).toString("base64") }], "it is not a request for measurements"],
      [[maker.gpu().evidence(NONCE, short)], "do not have the lengths"],
    ];
    for (const [json, expected] of cases) expect(refusal(json), expected).to.contain(expected);
    const [first, ...rest] = certificatesOf(good);
    const damaged = withCertificates(good, [first!.replace("MII", "AAA"), ...rest]);
    expect(refusal([damaged])).to.contain("a certificate is damaged");
  });
});

function certificatesOf({ certificate }: GpuJson): string[] {
  return Buffer.from(certificate, "base64")
    .toString()
    .split(/(?<=END CERTIFICATE-----\n)/);
}

function withCertificates(evidence: GpuJson, certificates: readonly string[]): GpuJson {
  return { ...evidence, certificate: Buffer.from(certificates.join("")).toString("base64") };
}
