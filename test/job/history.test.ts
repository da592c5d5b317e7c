import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { recoverAddress } from "ethers";

import { audit } from "../../server/cli/audit/command.ts";
import { REPORT_STRUCT } from "../../server/oracle/filing.ts";
import type { EpochDetail } from "../../server/schemas/api.ts";
import { verifyDeviceProof, type DeviceProof } from "../../server/protocol/telemetry/proof.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { reportDigestOf, reportFrom, type Report } from "../../server/protocol/telemetry/report.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { startJob, type Hour, type Job } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { getJson } from "../worlds/withProgram.ts";
import { IS_DEEP } from "../deep.ts";

// The same hours twice: in one world all are live, in the other most are written in bulk.

const START_AT = Date.UTC(2026, 0, 1) / 1000;
const HOUR_COUNT = 29;

describe("hours that are written in bulk", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-history-"));
  const start = (name: string) => {
    const args = ["--once", "--data", join(folder, name), "--port", "0", "--rpc-port", "0"];
    return startJob(readOptions(args), (text) => said.push(text));
  };
  const said: string[] = [];
  const passed: Hour[] = [];
  let job: Job;
  let live: Report[];
  let mixed: Report[];

  const reportsOf = async ({ program }: Job) => {
    const { telemetry } = program.contracts;
    const events = await telemetry.queryFilter(telemetry.filters.Submitted());
    return events.map(({ args }) => reportFrom(args.report));
  };

  before(async () => {
    job = await start("live");
    for (let hour = 0; hour < HOUR_COUNT; hour++) await job.passHour();
    live = await reportsOf(job);
    await job.stop();

    job = await start("mixed");
    // The first day, while the hour after it is signed ahead. That hour is then live, after a restart.
    passed.push(await job.passInBulk(START_AT + 25 * HOUR_SEC));
    await job.stop();
    job = await start("mixed");
    passed.push(await job.passHour(), await job.passHour());
    for (let step = 0; step < 2; step++) passed.push(await job.passInBulk(START_AT + 28 * HOUR_SEC));
    await job.program.follow();
    mixed = await reportsOf(job);
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("have the roots and meters of live hours, and so have the live hours that follow them", () => {
    const steps = passed.map(({ isBulk, hourCount }) => (isBulk ? hourCount : "live"));
    expect(steps).to.deep.equal([24, "live", "live", 2, "live"]);
    // A node's signature has a random part, so the hashes that cover signatures differ from run to run.
    const figuresOf = (report: Report) => ({ ...report, dataHash: "", prevReportHash: "" });
    expect(mixed.map(figuresOf)).to.deep.equal(live.map(figuresOf));
    expect(new Set(mixed.map(({ readingsRoot }) => readingsRoot)).size).to.equal(HOUR_COUNT);
    expect(said.filter((text) => text.startsWith("epoch"))).to.deep.equal([]);
  });

  it("show the signatures of a quorum", async () => {
    const domain = domainOf(await job.program.contracts.telemetry.eip712Domain());
    const oracles = job.world.cast.oracles.map(({ address }) => address);
    for (const report of mixed) {
      const { signatures } = await getJson<EpochDetail>(job.program, `/v1/epochs/${report.epoch}`);
      const digest = reportDigestOf(REPORT_STRUCT, domain, report);
      const signers = signatures.map(({ signature }) => recoverAddress(digest, signature));
      expect(signers).to.deep.equal(signatures.map(({ signer }) => signer));
      expect(oracles).to.include.members(signers);
      expect(signers.length).to.be.at.least(3);
    }
  });

  it("prove a device's hour", async () => {
    const { chainId, addresses } = job.world.deployment;
    const domain = readingDomain(BigInt(chainId), addresses.telemetry);
    const deviceId = identityAnchor(job.fleet[1]!.hosts[1]!.gpus[3]!.uuid);
    for (const report of mixed) {
      const proof = await getJson<DeviceProof>(job.program, `/v1/epochs/${report.epoch}/devices/${deviceId}/proof`);
      expect(() => verifyDeviceProof(report, domain, proof)).not.to.throw();
    }
  });

  it("are made again by the audit", async () => {
    const { differences, reportCount } = await audit({
      deployment: job.world.deployment,
      rpcUrl: job.chainUrl,
      sources: [join(job.folder, "files")],
      isPrivateAllowed: false,
      maxDifferences: 1,
      onProgress: () => undefined,
    });
    expect({ differences, reportCount }).to.deep.equal({ differences: [], reportCount: HOUR_COUNT });
  });

  it("count as the nodes' newest readings", async () => {
    const { epoch } = await job.passInBulk(START_AT + (HOUR_COUNT + 2) * HOUR_SEC);
    const { items } = await getJson<{ items: { lastEpoch: string }[] }>(job.program, "/v1/nodes");
    expect(items.map(({ lastEpoch }) => lastEpoch)).to.deep.equal(new Array<string>(8).fill(String(epoch)));
  });

  // test/job/once.test.ts checks the first date in every run.
  if (IS_DEEP)
    it("pay every step of the first three dates in full", async () => {
      while (job.paymentCount() < 3) await job.passInBulk(Infinity);
      const facility = job.program.contracts.facility(job.world.deployment.facilities[0]!.address);
      const steps = (await facility.queryFilter(facility.filters.StepPaid())).map(({ args }) => args);
      expect(steps).to.have.length(33);
      expect(steps.map(({ paidAssets }) => paidAssets)).to.deep.equal(steps.map(({ dueAssets }) => dueAssets));
    });
});
