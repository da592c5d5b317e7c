import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet } from "ethers";

import type { Hex } from "../../server/protocol/bytes.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { YEAR_SEC } from "../../server/protocol/seconds.ts";
import { identityAnchor, nodeKeyHash } from "../../server/protocol/telemetry/identity.ts";
import { identityLines, identityRootOf } from "../../server/protocol/telemetry/identityTree.ts";
import { headAt } from "../../world/blockTime.ts";
import { openPartiesApi } from "../../world/demo/api.ts";
import { madeUpUuid } from "../../world/exporter.ts";
import { startJob, type Job } from "../../world/job.ts";
import { optionsIn } from "../worlds/month.ts";

describe("the demo, after what a visitor changes", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-visitors-"));
  const visitor = new Wallet(id("a visitor who changes things"));
  let job: Job;

  const start = async () => (job = await startJob(optionsIn(folder), () => undefined));
  const as = (wallet: Wallet) => contractsAt(job.world.deployment.addresses, wallet.connect(job.provider));
  const askFaucet = (role: string) =>
    fetch(`${job.program.apiUrl}/v1/demo/faucet`, {
      method: "POST",
      headers: { accept: "application/json", "content-type": "application/json" },
      body: JSON.stringify({ address: visitor.address, role }),
    });

  before(async () => {
    await start();
    await job.passHour();
    await askFaucet("operator");
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("its simulated host", () => {
    let [names, point] = [[""], { x: "", y: "" }];
    let [siteId, nodeId, lotId] = [0n, 0n, 0n];
    const registry = () => as(visitor).registry;
    const keyHash = () => nodeKeyHash(point.x as Hex, point.y as Hex);
    const root = () => identityRootOf(names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: keyHash() })));
    const publish = async () => {
      await job.program.follow();
      const lines = identityLines(names.map((name) => ({ name, nodeId })));
      await openPartiesApi(() => job.program.apiUrl).putIdentities(root(), lines);
    };
    const registerSite = async () => {
      await send(registry().registerSite("0x5553", id("grid")));
      siteId = await registry().siteCount();
    };
    const registerLot = async () => {
      const nowAt = await headAt(job.provider);
      await send(registry().registerLot(siteId, id(job.fleet[0]!.model.name), 8, 10n ** 11n, nowAt, root()));
      lotId = await registry().lotCount();
      await publish();
      await job.demo!.answer();
    };
    const replace = async (index: number) => {
      names = names.with(index, madeUpUuid(`spare ${index}`));
      await send(registry().swapDevices(lotId, root()));
      await publish();
    };
    /** How many GPUs beyond the demo's own 72 report in the next hour. */
    const countReporting = async () => {
      const { report, refusals } = (await job.passHour()).closed;
      expect(refusals.map(({ message }) => message)).to.deep.equal([]);
      return Number(report.devicesReportingCount) - 72;
    };

    before(async () => {
      const rows = job.demo!.deviceList(visitor.address).trim().split("\n").slice(1);
      const key = rows[0]!.split(",")[2]!;
      [names, point] = [rows.map((row) => row.split(",")[0]!), { x: key.slice(0, 66), y: `0x${key.slice(66)}` }];
      await registerSite();
      await send(registry().registerNodes(siteId, [point]));
      nodeId = await registry().nodeCount();
      await registerLot();
      expect(await countReporting()).to.equal(8);
    });

    it("reports under the new id of a corrected lot", async () => {
      await send(registry().retireLot(lotId));
      await registerLot();
      expect(await countReporting()).to.equal(8);
    });

    it("reports the seven GPUs that stay when one is replaced, before and after the attestation", async () => {
      await replace(2);
      expect(await countReporting()).to.equal(7);
      await job.demo!.answer();
      expect(await registry().evidenceClass(lotId)).to.equal(2n);
      expect(await countReporting()).to.equal(7);
    });

    it("goes on after a second replacement, a move and a restart", async () => {
      await replace(5);
      await registerSite();
      await send(registry().moveLot(lotId, siteId));
      await job.stop();
      await start();
      expect(await countReporting()).to.equal(6);
    });

    it("stops when its lot is retired, begins again in a new one, and stops when its key is revoked", async () => {
      await send(registry().retireLot(lotId));
      expect(await countReporting()).to.equal(0);
      await registerLot();
      expect(await countReporting()).to.equal(6);
      await send(registry().revokeNode(keyHash()));
      expect(await countReporting()).to.equal(0);
    });
  });

  describe("its other parties", () => {
    it("appraise a facility again in their next turn after a rating, and only once", async () => {
      await job.demo!.admit(visitor.address, "staff");
      await job.passHour();
      const { facilities, addresses } = job.world.deployment;
      const { valuation, authority } = as(visitor);
      const readValid = () =>
        Promise.all([0, 3].map(async (at) => (await valuation.facilityValue(facilities[at]!.address)).computedAt > 0n));
      await job.demo!.answer();
      const asOfAt = await headAt(job.provider);
      const rating = { lesseeBucket: 2, asOfAt, maxAgeSec: YEAR_SEC };
      const { data } = await valuation.rate.populateTransaction(job.world.cast.lessees[0]!.address, rating);
      await send(authority.schedule(addresses.valuation, data, 0));
      await job.tick(asOfAt + 300);
      await send(authority.execute(addresses.valuation, data));
      expect(await readValid()).to.deep.equal([false, false]);
      await job.demo!.answer();
      expect(await readValid()).to.deep.equal([true, true]);
      const block = await job.provider.getBlockNumber();
      await job.demo!.answer();
      expect(await valuation.queryFilter(valuation.filters.Appraised(), block + 1)).to.deep.equal([]);
    });

    it("say how much test money they have filled up", async () => {
      await send(
        as(visitor).classToken(job.world.deployment.addresses.asset).transfer(job.world.cast.saver, 5_000_000n),
      );
      expect(await (await askFaucet("buyer")).text()).to.equal('{"refilledAssets":"5000000"}');
      expect((await askFaucet("buyer")).status).to.equal(204);
    });
  });
});
