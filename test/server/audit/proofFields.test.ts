import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import { proofFileText, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import type { Reading } from "../../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { openReadModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { buildPortal, readText, type Drawing } from "../../web/rendering.ts";
import { runHere } from "../../worlds/commands.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";

// Every field of every kind of proof file is changed in turn. The page and the command then refuse the file, or show
// exactly what they show for a true one.

/** The result on the proof page, with all its folds open. */
const PAGE = `
import { proveHour } from "/server/audit/proofSteps.ts";
import { AbsenceOutcome } from "/web/pages/audit/Absence.tsx";
import { askEvidence, checkAbsence, readText } from "/web/pages/audit/comparison.ts";
import { Outcome } from "/web/pages/audit/Outcome.tsx";
import { Refused } from "/web/pages/audit/Refused.tsx";
export async function drawResult(text, comparison) {
  const { refusal, isAbsence, proof, whole } = readText(text, comparison.origin);
  if (refusal) return h(Refused, { refusal });
  if (isAbsence) return h(AbsenceOutcome, { checked: await checkAbsence(proof, comparison) });
  const evidence = whole ? await askEvidence(whole, comparison, Infinity) : {};
  const hour = await proveHour(proof, evidence);
  // Drawing hundreds of results that are not proven would take minutes.
  return hour.verdict === "proven" ? h(Outcome, { hour, evidence }) : hour.verdict;
}`;

const SECRET = new Map([["lot 1", keccakText("secret")]]);
const seal = (whole: Reading) => (whole.lotId === 1n ? sealReading(whole, SECRET) : whole);
const CHECKERS = ["api", "wallet", "facts", "command"] as const;
const KINDS = ["open", "sealed", "absent", "absent from an empty report"] as const;
type Checker = (typeof CHECKERS)[number];

/** Other values, of the same form where there is one. */
function changeValue(value: unknown): unknown[] {
  if (typeof value === "number") return [value + 1, value - 1];
  if (typeof value !== "string") return ["1"];
  if (/^\d+$/.test(value)) return [String(BigInt(value) + 1n)];
  return [value.slice(0, -1) + (value.endsWith("0") ? "1" : "0")];
}

/** Copies of a JSON value that differ from it in one leaf, each with the leaf's path. */
function changeEachLeaf(json: unknown, path = ""): [string, unknown][] {
  if (typeof json !== "object" || json === null) return changeValue(json).map((value) => [path, value]);
  return Object.entries(json).flatMap(([name, child]) =>
    changeEachLeaf(child, `${path}/${name}`).map(([at, value]): [string, unknown] => [
      at,
      Object.assign(structuredClone(json), { [name]: value }),
    ]),
  );
}

describe("the fields of a proof file", function () {
  this.timeout(600_000);
  const realFetch = globalThis.fetch;
  let stage: Stage;
  let sources: Sources;
  let app: Awaited<ReturnType<typeof buildApp>>;
  let portal: Drawing & { drawResult(text: string, comparison: object): Promise<unknown> };
  let origin: ProofOrigin;
  let files: Record<(typeof KINDS)[number], { text: string; facts?: object }>;

  before(async () => {
    stage = await startStage();
    const oracles = await stage.startOracles();
    // The second host is silent, so its GPU is absent between two others. In the next hour, all are.
    const sent = [0, 2].map((host) => readingOf(stage, host, FIRST_EPOCH, { seal }));
    for (const oracle of oracles) await oracle.ingest(sent.map(wire), epochEndAt(FIRST_EPOCH));
    const { report } = await stage.close(oracles);
    await stage.close(oracles);
    await stage.stopOracles();

    const { deployment } = stage.world;
    origin = { chainId: deployment.chainId, ...deployment.addresses };
    writeFileSync(join(stage.folder, "deployment.json"), JSON.stringify(deployment));
    sources = openReadModel(stage.station, deployment);
    app = await buildApp({ config: testConfig({ requestsPerMinute: "100000" }), sources: sampleSources(sources) });
    const url = await app.listen({ host: "127.0.0.1", port: 0 });
    // A page asks its own server by a path alone.
    globalThis.fetch = (input, init) => realFetch(typeof input === "string" ? new URL(input, url) : input, init);
    portal = await buildPortal(PAGE, { isUnfolded: true });

    const { registry } = stage.contracts;
    const keys = await registry.queryFilter(registry.filters.NodeRegistered());
    const facts = { ...report, devicesReportingCount: String(report.devicesReportingCount), publicX: "", publicY: "" };
    const present = async ({ value }: (typeof sent)[number]) => {
      const proof = (await sources.deviceProof(FIRST_EPOCH, value.devices[0]!.deviceId))!;
      const { data } = keys[Number(value.nodeId) - 1]!;
      const key = { publicX: data.slice(0, 66), publicY: `0x${data.slice(66, 130)}` };
      return { text: proofFileText(origin, proof), facts: { ...facts, ...key } };
    };
    files = {
      open: await present(sent[1]!),
      sealed: await present(sent[0]!),
      absent: { text: await absence(FIRST_EPOCH, 1, 1), facts },
      "absent from an empty report": { text: await absence(FIRST_EPOCH + 1n, 1, 1) },
    };
  });
  after(async () => {
    globalThis.fetch = realFetch;
    await app.close();
    await stage.stop();
  });

  const absence = async (epoch: bigint, lotId: number, deviceIndex: number) =>
    JSON.stringify(await sources.absenceProof(epoch, BigInt(lotId), deviceIndex));
  const run = (text: string, ...flags: string[]) => {
    writeFileSync(join(stage.folder, "proof.json"), text);
    const args = ["auditor", "hour", "--proof", "proof.json", "--deployment", "deployment.json", ...flags];
    return runHere(stage.folder, {}, [...args, "--rpc", stage.chain.url]);
  };
  /** All that is shown for a file, and whether that says proven. */
  const check = async (against: Checker, text: string, facts?: object) => {
    if (against === "command") {
      const { code, out, said } = await run(text);
      return { isProven: code === 0, shown: out + said + (code === 0 ? (await run(text, "--json")).out : "") };
    }
    const request = ({ method, params = [] }: { method: string; params?: unknown[] }) =>
      stage.provider.send(method, params);
    const shown = portal.html(await portal.drawResult(text, { against, facts, wallet: { request }, origin }), "en");
    return { isProven: readText(shown).includes("| Proven"), shown };
  };

  for (const kind of KINDS)
    for (const against of CHECKERS) {
      const isEmpty = kind === "absent from an empty report";
      // Such a file names no hour, and only the chain finds a report by its hash.
      if (isEmpty && (against === "api" || against === "facts")) continue;
      it(`are checked or not shown: ${kind}, ${against}`, async () => {
        const { text, facts } = files[kind];
        const truth = await check(against, text, facts);
        expect(truth.isProven, readText(truth.shown)).to.equal(true);
        const shownUnchecked: string[] = [];
        for (const [path, json] of changeEachLeaf(JSON.parse(text))) {
          const { isProven, shown } = await check(against, JSON.stringify(json), facts);
          if (isProven && shown !== truth.shown) shownUnchecked.push(path);
        }
        // Of the GPUs next to it, only GPU 0 of its lot exists. That is missing from the empty report too.
        expect(shownUnchecked).to.deep.equal(isEmpty ? ["/deviceIndex"] : []);
      });
    }

  it("prove nothing if they name another deployment or transaction", async () => {
    const { text } = files.open;
    for (const [path, json] of changeEachLeaf(JSON.parse(text)))
      if (/^\/(chainId|telemetry|registry|proof\/transactionHash)$/.test(path))
        for (const against of ["api", "wallet", "command"] as const)
          expect((await check(against, JSON.stringify(json))).isProven, `${path}, ${against}`).to.equal(false);
  });

  it("prove no absence of a lot or GPU that does not exist", async () => {
    for (const against of CHECKERS)
      for (const [lotId, deviceIndex, sentence] of [
        [999, 0, "There is no lot 999"],
        [0, 0, "There is no lot 0"],
        [1, 2, "Lot 1 has no GPU 2. Its GPUs have the numbers 0 to 1."],
      ] as const) {
        const text = await absence(FIRST_EPOCH, lotId, deviceIndex);
        const { isProven, shown } = await check(against, text, files.absent.facts);
        expect([isProven, shown.includes(sentence)], `${against}: ${readText(shown)}`).to.deep.equal([false, true]);
      }
  });

  it("are copied by the command only if they are proven", async () => {
    const { text } = files.open;
    await run(text.replace(/("transactionHash": "0x)\w+/, `$1${"1".repeat(64)}`), "--out", "copy.json");
    expect(existsSync(join(stage.folder, "copy.json"))).to.equal(false);
    await run(text, "--out", "copy.json");
    expect(readFileSync(join(stage.folder, "copy.json"), "utf8")).to.equal(text);
  });
});
