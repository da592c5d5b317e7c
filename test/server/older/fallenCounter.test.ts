import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";

import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { packSignatures } from "../../../server/protocol/telemetry/quorum.ts";
import { parseReading, readingDomain, readingHash } from "../../../server/protocol/telemetry/reading.ts";
import { buildReport, filingCall, reportCall, type Filing } from "../../../server/protocol/telemetry/report.ts";
import { openFiles } from "../../../server/store/files.ts";
import { runHere } from "../../worlds/commands.ts";
import * as worlds from "../../worlds/withProgram.ts";

const FIRST = BigInt(worlds.START_AT / worlds.HOUR_SEC);
const site = { overheadE4: 10_000n, pueE4: 10_000n, cfeBps: 0n, gCO2ePerKWh: 0n, waterMlPerKWh: 0n };
const LOTS = [1n, 2n].map((lotId) => ({ lotId, gpuCount: 2n, tdpW: 700n, site }));

describe("rackbond prove, after two reports between which a counter fell", () => {
  let world: worlds.RunningWorld;
  const run = async (line: string) => {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.admin.privateKey}`,
    };
    return await runHere(world.folder, variables, `${line} --json`.split(" "));
  };
  /** The faults from the second hour on. */
  const search = async () => {
    const { out } = await run(`prove --dry-run --files files --from ${FIRST + 1n}`);
    const { faults } = JSON.parse(out) as { faults: { kind: string; status: string }[] };
    return faults.map(({ kind, status }) => `${kind} ${status}`);
  };

  before(async () => {
    world = await worlds.startWorld({ isOlder: true });
    const { deployment, cast, provider, folder } = world;
    writeFileSync(join(folder, "deployment.json"), JSON.stringify(deployment));
    const { telemetry } = contractsAt(deployment.addresses, cast.admin.connect(provider));
    const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
    const files = await openFiles(join(folder, "files"));
    let state = initialState(FIRST);
    let prior: Filing = { reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] };
    for (const epoch of [FIRST, FIRST + 1n]) {
      // Each of these readings begins at a counter of zero.
      const signed = worlds.outsideReading(world, epoch);
      const reading = parseReading(signed.reading);
      const readings = [{ reading, readingHash: readingHash(domain, reading), signature: signed.signature as Hex }];
      const sum = aggregate(epoch, state, LOTS, readings);
      ({ state } = sum);
      await files.put("readings", sum.dataHash, readingSetLines(epoch, state, readings));
      const report = buildReport(sum, (await telemetry.configDigest()) as Hex, prior.reportHash, ZERO_BYTES32);
      const digest = (await telemetry.reportDigest(reportCall(report))) as Hex;
      const signatures = cast.oracles.map((oracle) => oracle.signingKey.sign(digest).serialized);
      const packed = packSignatures(digest, [...(await telemetry.signers())], 1, signatures);
      await worlds.advanceTo(provider, Number(report.periodEndAt));
      await send(telemetry.submit(reportCall(report), filingCall(prior), packed.signerBitmap, packed.signatures));
      const [filed] = await telemetry.queryFilter(telemetry.filters.Submitted(epoch));
      prior = {
        reportHash: filed!.args.reportHash as Hex,
        submittedAt: filed!.args.submittedAt,
        meters: report.meters,
      };
    }
  });
  after(() => world.stop());

  it("finds the proof while the Faults of 0.9.0 takes it, and seeks none after `deploy faults`", async () => {
    expect(await search()).to.deep.equal(["proveFallenCounter open"]);
    const { code, said } = await run("deploy faults");
    expect(code, said).to.equal(0);
    expect(await search()).to.deep.equal([]);
  });
});
