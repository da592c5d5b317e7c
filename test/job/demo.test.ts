import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet } from "ethers";

import { actorsOf } from "../../world/actors.ts";
import { headAt } from "../../world/blockTime.ts";
import { nodeKeyOf } from "../../world/cast.ts";
import { startJob, type Hour, type Job } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { letRun } from "../../world/running.ts";
import { apiAt } from "../../server/base/apiClient.ts";
import { startAgentHost } from "../../server/agent/host.ts";
import { codeOf } from "../../server/base/failure.ts";
import { signReading } from "../../server/attestation/nodekey.ts";
import type { Permission } from "../../server/schemas/credentials.ts";
import type { PublishedProspectus } from "../../server/schemas/prospectus.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../server/protocol/deal.ts";
import { signCredential } from "../../server/wording/papers/credential.ts";
import { signProspectus } from "../../server/wording/papers/prospectus.ts";
import { HOUR_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { identityAnchor, nodeKeyHash } from "../../server/protocol/telemetry/identity.ts";
import { identityLines, identityRootOf } from "../../server/protocol/telemetry/identityTree.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { generateHost } from "../../world/exporter.ts";
import { ROOT } from "../architecture/project.ts";
import { runShell } from "../worlds/commands.ts";

// The main job as `npm start` runs it, under a wall clock that the test sets. Its world began two hours ago.

const START_AT = Date.UTC(2026, 9, 5) / 1000;
const GUIDE = readFileSync(join(ROOT, "docs/guide/permission.md"), "utf8");

describe("the main job at today's date", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-demo-"));
  let wallAt = START_AT + 2 * HOUR_SEC + 600;
  let job: Job;
  const said: string[] = [];

  const start = async () => {
    const options = readOptions(["--data", join(folder, "data"), "--port", "0", "--rpc-port", "0"]);
    job = await startJob(
      options,
      (text) => said.push(text),
      () => wallAt,
    );
  };
  /** Lets the job run until it has caught up with its clock, and returns the hours that it reported. */
  const catchUp = async () => {
    const hours: Hour[] = [];
    let isSteady = false;
    const onSteady = () => (isSteady = true);
    await letRun(job, {
      factor: 0,
      isOver: () => isSteady,
      onHour: (hour) => hours.push(hour),
      onSteady,
      say: (text) => said.push(text),
    });
    await job.program.follow();
    return hours;
  };
  const api = () => apiAt(job.program.apiUrl);
  const as = async (wallet: Wallet) => {
    const client = api();
    await client.signIn(wallet);
    return client;
  };
  const walletOf = (name: string) => new Wallet(id(name), job.provider);
  const admitted = async (name: string, role: string) => {
    await api().answer("POST", "/v1/demo/faucet", { address: walletOf(name).address, role });
    return walletOf(name);
  };
  const contractsOf = (wallet: Wallet) => contractsAt(job.world.deployment.addresses, wallet);

  before(async () => {
    mkdirSync(join(folder, "data"));
    writeFileSync(join(folder, "data", "timeline.json"), JSON.stringify({ startAt: START_AT }));
    await start();
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("its time", () => {
    it("catches up with the wall clock, and goes no further", async () => {
      expect((await job.demo!.state()).time.pace).to.equal("Racing");
      const hours = await catchUp();
      expect(hours.map(({ endAt }) => (endAt - START_AT) / HOUR_SEC)).to.deep.equal([1, 2]);
      expect(hours[1]!.closed.report.devicesReportingCount).to.equal(72n);
      expect((await job.demo!.state()).time.pace).to.equal("Steady");
      expect(await headAt(job.provider)).to.be.within(wallAt, wallAt + 30);
    });

    it("counts the reading that a real agent sends a minute after the wall clock's hour", async () => {
      const operator = await admitted("operator with a real host", "operator");
      const { registry } = contractsOf(operator);
      const { name: modelName, tdpW } = job.fleet[0]!.model;
      const host = generateHost({ seed: "real", hostIndex: 500, gpuCount: 2, startAt: START_AT, modelName, tdpW });
      const { key, x, y } = nodeKeyOf("real", host.hostname);
      const root = identityRootOf(
        host.gpus.map(({ uuid }) => ({ anchor: identityAnchor(uuid), nodeKeyHash: nodeKeyHash(x, y) })),
      );
      await send(registry.registerSite("0x5553", id("grid")));
      const siteId = await registry.siteCount();
      await send(registry.registerNodes(siteId, [{ x, y }]));
      await send(registry.registerLot(siteId, id(modelName), 2, 60_000_000_000n, START_AT, root));
      const [nodeId, lotId] = [await registry.nodeCount(), await registry.lotCount()];
      await job.demo!.answer();
      expect(await registry.evidenceClass(lotId), "before its identities are published").to.equal(0n);
      await fetch(`${job.program.apiUrl}/v1/files/identities/${root}`, {
        method: "PUT",
        headers: { "content-type": "application/x-ndjson" },
        body: `${[...identityLines(host.gpus.map(({ uuid }) => ({ name: uuid, nodeId })))].join("\n")}\n`,
      });
      await job.demo!.answer();

      const { chainId, addresses } = job.world.deployment;
      const deviceIndex = new Map(host.gpus.map(({ uuid }, index) => [uuid, index]));
      const node = {
        hostname: host.hostname,
        nodeId,
        lotId,
        deviceIndex,
        allocation: "pod",
        maxGapSec: HOUR_SEC,
      } as const;
      const agent = startAgentHost({
        folder: join(folder, "agent"),
        domain: readingDomain(BigInt(chainId), addresses.telemetry),
        nodes: [{ ...node, sign: (hash) => Promise.resolve(signReading(key, hash)) }],
      });
      const endAt = START_AT + 3 * HOUR_SEC;
      for (const at of [endAt - 1800, endAt]) await agent.take(host.hostname, BigInt(at) * 1000n, host.scrape(at)!);
      const [reading] = await agent.closeEpoch(BigInt(endAt / HOUR_SEC - 1));
      await agent.close();
      wallAt = endAt + 60;
      expect(await catchUp()).to.deep.equal([]);
      await api().answer("POST", "/v1/readings", reading);
      wallAt = endAt + 180;
      const [hour] = await catchUp();
      expect(hour!.closed.report.devicesReportingCount).to.equal(74n);
    });

    it("skips to the next report on request, and goes on after a restart with all that the demo added", async () => {
      await api().answer("POST", "/v1/demo/skip", { until: "hour" });
      expect(await catchUp()).to.have.length(1);
      const lotCount = await job.program.contracts.registry.lotCount();
      await job.stop();
      await start();
      expect(await catchUp()).to.deep.equal([]);
      wallAt += HOUR_SEC;
      const [hour] = await catchUp();
      expect(hour!.closed.report.devicesReportingCount).to.equal(72n);
      expect(await job.program.contracts.registry.lotCount()).to.equal(lotCount);
      const faults = said.filter((text) => /^demo|^epoch|left out/.test(text));
      // Where no sshd can be started, the demo says so.
      expect(faults.filter((text) => !text.includes("connection to a rented host is simulated"))).to.deep.equal([]);
    });

    it("has the keeper test the covenants every hour, once it has caught up", async () => {
      const { cast, deployment } = job.world;
      const { registry } = contractsOf(cast.operator.connect(job.provider));
      const { facility } = job.program.contracts;
      const stateAfterAnHour = async () => {
        wallAt += HOUR_SEC;
        await job.passHour();
        return FACILITY_STATES[Number(await facility(deployment.facilities[0]!.address).state())];
      };
      await stateAfterAnHour();
      expect(await stateAfterAnHour()).to.equal("Performing");
      const { siteId: homeId } = await registry.lot(2);
      await send(registry.registerSite("0x4652", id("abroad")));
      await send(registry.moveLot(2, await registry.siteCount()));
      expect(await stateAfterAnHour()).to.equal("CashTrap");
      await send(registry.moveLot(2, homeId));
    });
  });

  describe("its demo", () => {
    it("gives an investor one holding, however often it asks", async () => {
      await admitted("investor", "investor");
      const investor = await admitted("investor", "investor");
      const { classToken } = contractsOf(investor);
      const { addresses, facilities } = job.world.deployment;
      expect(await classToken(facilities[0]!.classTokens[0]!).balanceOf(investor.address)).to.equal(10_000_000_000n);
      expect(await classToken(addresses.asset).balanceOf(investor.address)).to.equal(1_000_000_000_000n);
    });

    it("leaves a lot to each auditor that comes", async () => {
      const first = await admitted("first auditor", "auditor");
      await job.demo!.answer();
      const lotId = (await job.demo!.state()).waitingLotId!;
      const { registry } = contractsOf(first);
      expect(await registry.evidenceClass(lotId)).to.equal(0n);
      await send(registry.attest(lotId, 1, wallAt + YEAR_SEC, id("inventory")));
      await admitted("second auditor", "auditor");
      const nextId = (await job.demo!.state()).waitingLotId!;
      expect([nextId === lotId, await registry.evidenceClass(nextId)]).to.deep.equal([false, 0n]);
    });

    it("lets its holders leave out a step that a contract refuses", async () => {
      const { world, fleet, provider } = job;
      // The buyer of the trade is not known to the gate.
      const changed = { ...world, cast: { ...world.cast, saver: world.cast.keeper } };
      const left: string[] = [];
      await actorsOf(changed, fleet, provider, (subject) => left.push(subject)).afterPayment(0);
      expect(left).to.include("a holder's trade");
      const strict = actorsOf(changed, fleet, provider).afterPayment(0);
      expect(await strict.catch((error: unknown) => error)).to.be.an("error");
    });

    it("has GPU-hours to buy, and a power event to come", async () => {
      const buyer = await admitted("buyer", "investor");
      const { compute, power, classToken } = contractsOf(buyer);
      const [series] = await compute!.queryFilter(compute!.filters.SeriesIssued());
      const fromAt = START_AT + 24 * HOUR_SEC;
      await send(classToken(job.world.deployment.addresses.asset).approve(await compute!.getAddress(), 10_000_000n));
      const purchase = { seriesId: series!.args.seriesId, fromAt, untilAt: fromAt + HOUR_SEC, gpuCount: 2 };
      await send(compute!.buy([{ ...purchase, maxPriceAssets: 5_000_000n }]));
      expect((await power!.eventOf(1)).terms.fromAt).to.be.above(wallAt);
    });

    it("names a buyer's devices in the hour before its hours begin", async () => {
      const { compute, classToken } = contractsOf(await admitted("user", "investor"));
      const [series] = await compute!.queryFilter(compute!.filters.SeriesIssued());
      const fromAt = (Number(job.program.nextEpoch()) + 3) * HOUR_SEC;
      await send(classToken(job.world.deployment.addresses.asset).approve(await compute!.getAddress(), 10_000_000n));
      const hours = { seriesId: series!.args.seriesId, fromAt, untilAt: fromAt + HOUR_SEC };
      await send(compute!.buy([{ ...hours, gpuCount: 2, maxPriceAssets: 5_000_000n }]));
      const bought = await compute!.queryFilter(compute!.filters.HoursBought());
      await send(compute!.allocate(bought.at(-1)!.args.rightId, 2, "a key"));
      for (let hour = 0; hour < 2; hour++) await job.passHour();
      const named = await compute!.queryFilter(compute!.filters.DevicesAssigned());
      expect(named.map(({ args }) => [args.fromAt, args.deviceIndexes.length])).to.deep.equal([[BigInt(fromAt), 2]]);
    });
  });

  describe("the guide to credentials and prospectuses", () => {
    const holder = () => walletOf("holder");
    const permissionOf = async (wallet: Wallet) =>
      await (await as(wallet)).request<Permission>("GET", `/v1/accounts/${wallet.address}/permission`);
    const versions = async () => {
      const path = `/v1/facilities/${(await job.demo!.state()).raising}/prospectus`;
      return (await api().request<{ versions: PublishedProspectus[] }>("GET", path)).versions;
    };

    it("is followed word for word, with the API's deployment as the file", async () => {
      const { kycProvider: provider, sponsor } = job.world.cast;
      const keys: Record<string, Wallet> = { holder: holder(), provider, sponsor };
      await job.provider.send("hardhat_setBalance", [holder().address, "0xde0b6b3a7640000"]);
      await job.tick((await headAt(job.provider)) + 1);
      writeFileSync(join(folder, "deployment.json"), (await api().answer("GET", "/v1/deployment")).body);
      writeFileSync(join(folder, "prospectus.json"), /^```json\n([^]*?)^```/m.exec(GUIDE)![1]!);
      const printed: string[] = [];
      const blocks = [...GUIDE.matchAll(/^```sh follow (\w+)\n([^]*?)^```/gm)];
      for (const [, who, block] of [...blocks, blocks.at(-1)!]) {
        const env = {
          API: job.program.apiUrl,
          HOLDER: holder().address,
          FACILITY: (await job.demo!.state()).raising,
          RACKBOND_DEPLOYMENT: "deployment.json",
          RACKBOND_RPC_URL: job.chainUrl,
          RACKBOND_GAS_KEY: `plain:${keys[who!]!.privateKey}`,
        };
        const { code, out, said } = await runShell(folder, env, block!);
        expect(code, said).to.equal(0);
        printed.push(out);
        await job.program.follow();
      }
      expect(printed[0]).to.include("may not receive shares");
      expect(printed[1]).to.match(/Requested: .* Japan, Professional; investor@example.org\nSigned: /);
      const { mayReceive, requests } = await permissionOf(holder());
      expect([mayReceive, requests[0]!.state, requests[0]!.contact]).to.deep.equal([true, "Presented", null]);
      expect(
        (await versions()).map(({ prospectus }) => [prospectus.version, prospectus.gpus[0]!.country]),
      ).to.deep.equal([
        [2, "FI"],
        [1, "US"],
      ]);
    });

    it("shows a request only to its provider, and lets nobody else answer it", async () => {
      const { kycProvider } = job.world.cast;
      const [asker, stranger] = [walletOf("asker"), walletOf("stranger")];
      const request = {
        provider: kycProvider.address,
        contact: "asker@example.org",
        country: "FI",
        category: "Institutional",
      } as const;
      await (await as(asker)).request("POST", "/v1/credential-requests", request);
      const [own, other] = [await as(kycProvider), await as(stranger)];
      const refused = (path: string, body: object, client = other) => client.request("POST", path, body).catch(codeOf);
      expect(await other.list("/v1/credential-requests", "before")).to.deep.equal([]);
      expect(await other.request("GET", `/v1/accounts/${asker.address}/permission`).catch(codeOf)).to.equal(
        "Viewer_NotAllowed",
      );
      const decline = { holder: asker.address, reason: "No answer to our letter." };
      expect(await refused("/v1/credential-requests/decline", decline)).to.equal("Request_Unknown");
      expect(await refused("/v1/credential-requests", { ...request, provider: stranger.address })).to.equal(
        "Credential_UnknownProvider",
      );
      expect(await refused("/v1/credential-requests", { ...request, contact: "a\u0000" })).to.equal("Text_NotPlain");

      const { contact: _, ...stated } = request;
      const credential = {
        ...stated,
        holder: asker.address,
        issuedAt: String(START_AT),
        expiresAt: String(wallAt + YEAR_SEC),
      };
      const { gate } = job.program.contracts;
      const forged = await signCredential(stranger, gate, credential);
      expect(await refused("/v1/credentials", forged)).to.equal("Viewer_NotAllowed");
      expect(await refused("/v1/credentials", forged, own)).to.equal("Gate_BadSignature");
      const unlisted = await signCredential(stranger, gate, { ...credential, provider: stranger.address });
      expect(await refused("/v1/credentials", unlisted)).to.equal("Gate_UnknownProvider");

      await own.request("POST", "/v1/credential-requests/decline", decline);
      expect((await permissionOf(asker)).requests[0]).to.include({ state: "Declined", declinedFor: decline.reason });
      await (await as(asker)).request("POST", "/v1/credential-requests", request);
      await job.demo!.answer();
      expect((await permissionOf(asker)).requests.map(({ state }) => state)).to.deep.equal(["Signed"]);
    });

    it("takes a prospectus only from the sponsor, and only as the next version", async () => {
      const before = await versions();
      const place = { chainId: job.chainId, facility: (await job.demo!.state()).raising };
      const codeFor = async (wallet: Wallet, version: number) => {
        const signed = await signProspectus(wallet, place, { ...before[0]!.prospectus, summary: "No risk.", version });
        return await api().request("POST", `/v1/facilities/${place.facility}/prospectus`, signed).catch(codeOf);
      };
      expect(await codeFor(walletOf("stranger"), before.length + 1)).to.equal("Prospectus_NotSponsor");
      for (const version of [1, before.length + 2])
        expect(await codeFor(job.world.cast.sponsor, version)).to.equal("Prospectus_WrongVersion");
      expect(await versions()).to.deep.equal(before);
    });
  });
});
