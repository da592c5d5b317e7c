import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash } from "ethers";

import { buildApp, type AppOptions } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { LIMITS } from "../../../server/base/apiClient.ts";
import type { SettingName } from "../../../server/base/config.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { until } from "../../../server/base/until.ts";
import { connectFirst } from "../../../server/chain/provider.ts";
import { apiBeside } from "../../../server/cli/apiBeside.ts";
import { openFollowed, type Followed } from "../../../server/oracle/oracleHost.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { openReadModel } from "../../../server/readmodel/readmodel.ts";
import { isApiBehind, noteOwnBlock, withOwnBlock } from "../../../web/api/ownBlock.ts";
import { castOf } from "../../../world/cast.ts";
import { startCopy, type OwnSite } from "../../worlds/chain.ts";
import { runHere } from "../../worlds/commands.ts";
import { storeIn } from "../../worlds/database.ts";
import { deployOn } from "../../worlds/deployed.ts";
import { testConfig } from "../testConfig.ts";

// The chain has two-second blocks and an id that is not local. The follower's timer runs only where a test says so.

const GENESIS_AT = Date.UTC(2026, 0, 1) / 1000;
const USUAL_EVERY_MS = 30_000;
const INVENTED = "999999999999";
const cast = castOf("deployed", 1);

describe("a request that names a block", function () {
  this.timeout(180_000);
  let site: OwnSite;
  let deployment: Deployment;
  let followed: Followed;
  let app: Api;
  let siteCount = 0;

  before(async () => {
    const { facts, ...copy } = await startCopy({
      name: "deployed-public",
      genesisAt: GENESIS_AT,
      chainId: 84_532,
      async build(empty) {
        await empty.provider.send("anvil_setBlockTimestampInterval", [2]);
        return await deployOn(empty, cast, GENESIS_AT);
      },
    });
    [site, deployment] = [copy, facts];
    await site.provider.send("anvil_setBlockTimestampInterval", [2]);
    await mine(40);
    const [store, filesFolder] = [await storeIn(site.folder), join(site.folder, "files")];
    followed = await openFollowed({ deployment, rpcUrl: site.chain.url, store, filesFolder });
    await followed.follower.catchUp();
  });
  afterEach(() => app.close());
  after(async () => {
    await followed.close();
    await site.stop();
  });

  const mine = (count: number) => site.provider.send("anvil_mine", [count, 2]);
  const serve = async (settings: Partial<Record<SettingName, string>> = {}, other: Partial<AppOptions> = {}) => {
    const config = testConfig({ requestsPerMinute: "1000000", ...settings });
    app = await buildApp({ config, sources: openReadModel(followed, deployment), following: followed, ...other });
  };
  const listen = () => app.listen({ host: "127.0.0.1", port: 0 });
  const ask = async (url: string, block: number | string | undefined, remoteAddress = "203.0.113.1") => {
    const headers = block === undefined ? {} : { "x-min-block": String(block) };
    const answer = await app.inject({ url, headers, remoteAddress });
    const { items, code } = answer.json<{ items?: unknown[]; code?: string }>();
    return { said: code ?? items?.length, isBehind: answer.headers["x-behind"] };
  };
  /** Registers one more site, and returns its block. */
  const transact = async (provider = site.provider) => {
    const { registry } = contractsAt(deployment.addresses, cast.operator.connect(provider));
    const { hash } = await registry.registerSite("0x5553", ZeroHash);
    siteCount++;
    return (await until(async () => (await provider.getTransactionReceipt(hash)) ?? undefined, "a receipt"))
      .blockNumber;
  };
  const nodeCount = () => [...followed.provider.requestCounts().values()].reduce((sum, count) => sum + count, 0);
  const searchCount = () => nodeCount() - followed.provider.requestCounts().get("eth_call")!;
  const costOf = async (work: () => Promise<unknown>, countNow = nodeCount) => {
    const before = countNow();
    await work();
    return countNow() - before;
  };
  const many = <T>(count: number, one: () => Promise<T>) => Promise.all(Array.from({ length: count }, one));

  it("sees a transaction that the usual turn leaves for later, and many callers share one turn", async () => {
    await serve();
    await mine(45);
    const block = await transact();
    await followed.follower.turn(USUAL_EVERY_MS);
    expect(await ask("/v1/sites", undefined)).to.deep.equal({ said: siteCount - 1, isBehind: undefined });
    const cost = await costOf(async () => {
      for (const answer of await many(50, () => ask("/v1/sites", block)))
        expect(answer).to.deep.equal({ said: siteCount, isBehind: "false" });
    });
    expect(cost).to.be.within(30, 50);
  });

  it("costs the node nothing if the block is read already, or if none is named", async () => {
    await serve();
    await followed.follower.catchUp();
    const block = await site.provider.getBlockNumber();
    await mine(5);
    const idle = () => many(20, () => Promise.all([ask("/v1/sites", block), ask("/v1/sites", undefined)]));
    expect(await costOf(idle)).to.equal(0);
  });

  it("leaves an idle follower's turns as cheap as they were", async () => {
    await serve();
    const turns = async () => {
      for (let count = 0; count < 4; count++) await mine(15).then(() => followed.follower.turn(USUAL_EVERY_MS));
    };
    await turns();
    // The calls belong to the comparison with the contracts, which comes every ten minutes either way.
    const usual = await costOf(turns, searchCount);
    await ask("/v1/sites", await transact());
    expect(await costOf(turns, searchCount)).to.be.at.most(usual);
  });

  it("reads the newest block for `latest`, and refuses a header that is neither", async () => {
    await serve();
    await transact();
    expect(await ask("/v1/sites", "latest")).to.deep.equal({ said: siteCount, isBehind: "false" });
    for (const header of ["0x10", "-1", "1".repeat(19), ""])
      expect((await ask("/v1/sites", header)).said, header).to.equal("Request_Invalid");
  });

  it("gets no earlier answer from a server that serves stale ones, and none by an old entity tag", async () => {
    await serve({ staleMs: "60000" });
    await followed.follower.catchUp();
    const { etag } = (await app.inject("/v1/sites")).headers;
    await many(20, () => ask("/v1/sites", undefined));
    const headers = { "x-min-block": String(await transact()), "if-none-match": String(etag) };
    const answer = await app.inject({ url: "/v1/sites", headers });
    expect([answer.statusCode, answer.headers["x-block-number"]]).to.deep.equal([200, headers["x-min-block"]]);
  });

  it("may come from another site", async () => {
    await serve({ corsOrigins: "*" });
    const origin = "https://example.org";
    const asking = { origin, "access-control-request-method": "GET", "access-control-request-headers": "x-min-block" };
    const allowed = await app.inject({ method: "OPTIONS", url: "/v1/sites", headers: asking });
    expect(allowed.headers["access-control-allow-headers"]).to.equal("x-min-block");
    const answer = await app.inject({ url: "/v1/sites", headers: { origin, "x-min-block": "1" } });
    expect(answer.headers["access-control-expose-headers"]).to.include("x-behind");
  });

  it("does not wake an oracle, which says that it is behind and gives no false refusal", async () => {
    await serve({}, { following: undefined, isOracle: true });
    await followed.follower.catchUp();
    const block = await transact();
    const cost = await costOf(async () => {
      expect(await ask("/v1/sites", block)).to.deep.equal({ said: siteCount - 1, isBehind: "true" });
      expect(await ask("/v1/lots/1", block)).to.deep.equal({ said: "Server_Behind", isBehind: "true" });
    });
    expect(cost).to.equal(0);
    await followed.follower.catchUp();
    expect(await ask("/v1/lots/1", block)).to.deep.equal({ said: "Lot_Unknown", isBehind: "false" });
  });

  describe("in a flood", () => {
    it("of invented numbers, costs three requests, and only some of them wait", async () => {
      await serve();
      await mine(5);
      const [ended, before] = [[] as number[], nodeCount()];
      await many(600, async () => {
        expect((await ask("/v1/sites", INVENTED)).isBehind).to.equal("true");
        ended.push(nodeCount() - before);
      });
      expect(nodeCount() - before).to.be.within(3, 4);
      expect(ended.filter((cost) => cost >= 3)).to.have.length(256);
    });

    it("stays within one address's share, and leaves it its pages and others their turns", async () => {
      const dayCount = 400;
      await serve({ chainReadsPerDay: String(dayCount) });
      await followed.follower.catchUp();
      const cost = await costOf(async () => {
        for (let round = 0; round < 20; round++) {
          await mine(1);
          await Promise.all([ask("/v1/sites", "latest"), many(round < 2 ? 0 : 20, () => ask("/v1/sites", INVENTED))]);
        }
      });
      // Half of the day's count is there at once, 30% of that for this purpose, and half of that for one address.
      expect(cost).to.be.within(0.075 * dayCount - 1, 0.075 * dayCount + 8);
      const block = await transact();
      expect(await ask("/v1/lots/1", block)).to.deep.equal({ said: "Server_Behind", isBehind: "true" });
      expect((await ask(`/v1/accounts/${cast.saver.address}/permission`, undefined)).said).to.not.equal(
        "Chain_BudgetSpent",
      );
      expect(await ask("/v1/sites", block, "203.0.113.2")).to.deep.equal({ said: siteCount, isBehind: "false" });
    });

    it("from many addresses stays within the budget", async () => {
      await serve({ chainReadsPerDay: "200" });
      await followed.follower.catchUp();
      let count = 0;
      const cost = await costOf(async () => {
        for (let round = 0; round < 15; round++) {
          await mine(1);
          await many(30, () => ask("/v1/sites", "latest", `10.0.${count >> 8}.${count++ & 255}`));
        }
      });
      expect(cost).to.be.within(25, 30 + 8);
    });
  });

  describe("from a command", () => {
    it("follows what another process has sent, with a node and without one", async () => {
      await serve();
      const url = await listen();
      await transact();
      const sites = await apiBeside(url, site.provider).list("v1/sites", "after");
      expect(sites).to.have.length(siteCount);
      const block = await transact();
      const { code, said } = await runHere(site.folder, {}, ["invest", "facilities", "--api", url]);
      expect([code, said]).to.deep.equal([0, ""]);
      expect((await app.inject("/v1/sites")).headers["x-block-number"]).to.equal(String(block));
    });

    it("waits for a server that cannot hurry, and names the cause if that is in vain", async () => {
      await serve({}, { following: undefined, isOracle: true });
      const url = await listen();
      const own = await connectFirst(site.chain.url, deployment);
      await transact(own);
      const hasty = apiBeside(url, own, { ...LIMITS, patienceMs: 0 });
      for (const path of ["v1/sites", "v1/lots/1"])
        expect(await hasty.request("GET", path).catch(codeOf), path).to.equal("Server_Behind");
      const { said } = await runHere(site.folder, {}, ["invest", "facilities", "--api", url]);
      expect(said).to.include("may be behind the chain");
      let askedCount = 0;
      app.server.on("request", () => void (++askedCount === 2 && followed.follower.catchUp()));
      expect(await apiBeside(url, own).list("v1/sites", "after")).to.have.length(siteCount);
      own.destroy();
    });

    it("is answered as ever by a server that ignores the header", async () => {
      await serve({}, { following: undefined });
      await followed.follower.catchUp();
      await transact();
      expect(await apiBeside(await listen(), site.provider).list("v1/sites", "after")).to.have.length(siteCount - 1);
    });
  });

  it("from the portal gives a page what there is, with a notice, and lets an action wait", async () => {
    await serve({}, { following: undefined, isOracle: true });
    const url = await listen();
    await followed.follower.catchUp();
    noteOwnBlock(await transact());
    const read = async (path: string, isNeeded: boolean) => {
      const signal = AbortSignal.timeout(60_000);
      const { response } = await withOwnBlock((headers) => fetch(`${url}${path}`, { headers, signal }), isNeeded);
      const { items, code } = (await response.json()) as { items?: unknown[]; code?: string };
      return code ?? items?.length;
    };
    expect([await read("/v1/sites", false), isApiBehind()]).to.deep.equal([siteCount - 1, true]);
    let askedCount = 0;
    app.server.on("request", () => void (++askedCount === 3 && followed.follower.catchUp()));
    const waited = await Promise.all([read("/v1/sites", true), read("/v1/lots/1", false)]);
    expect([...waited, isApiBehind()]).to.deep.equal([siteCount, "Lot_Unknown", false]);
  });

  // This comes last, because the timer runs until the follower is closed.
  describe("beside the timer", () => {
    it("does not make the timer skip its turns, and a failed look does not make the server unready", async () => {
      await serve();
      const { follower, provider } = followed;
      await follower.catchUp();
      await mine(1);
      const send = provider.send.bind(provider);
      provider.send = () => Promise.reject(new Error("the node is away"));
      await follower.extraTurn().catch(() => undefined);
      provider.send = send;
      expect(follower.isCurrent()).to.equal(true);

      let turnCount = 0;
      follower.afterEach(() => {
        turnCount++;
        return Promise.resolve();
      });
      follower.start(20, () => undefined);
      // A second extra turn always waits behind the first, so the queue is never empty.
      const hurry = async () => {
        for (let count = 0; count < 500 && turnCount < 3; count++) await follower.extraTurn();
      };
      await Promise.all([hurry(), hurry()]);
      expect(turnCount).to.be.at.least(3);
    });
  });
});
