import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { expect } from "chai";
import { buildApp } from "../../../server/api/app.ts";
import { listen } from "../../../server/api/listen.ts";
import type { SettingName } from "../../../server/base/config.ts";
import type { Api } from "../../../server/api/http.ts";
import type { Happening } from "../../../server/schemas/stream.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { BlockMark } from "../../../server/readmodel/asOf.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import type { OrderRecord } from "../../../server/schemas/exchange.ts";
import { VERSION } from "../../../server/base/version.ts";
import { until } from "../../../world/until.ts";
import { ADDRESS, HASH, refusalOf, sampleSources } from "./sample.ts";
import { testConfig } from "../testConfig.ts";

const block = (number: number, branch = 0): BlockMark => ({
  number: BigInt(number),
  hash: `0x${branch}${number.toString(16).padStart(63, "0")}` as Hex,
});

describe("around the API's routes", () => {
  const apps: Api[] = [];
  const folder = mkdtempSync(join(tmpdir(), "rackbond-portal-"));
  const build = async (sources: Partial<Sources> = {}, settings: Partial<Record<SettingName, string>> = {}) => {
    const config = testConfig({ portalDir: folder, ...settings });
    const app = await buildApp({ config, sources: sampleSources(sources) });
    apps.push(app);
    return app;
  };

  before(() => {
    mkdirSync(join(folder, "assets"));
    writeFileSync(join(folder, "index.html"), "<!doctype html><title>portal</title>");
    writeFileSync(join(folder, "assets", "page-abc123.js"), `export const text = "${"a".repeat(2_000)}";`);
  });
  after(async () => {
    await Promise.all(apps.map((app) => app.close()));
    rmSync(folder, { recursive: true, force: true });
  });

  describe("the portal", () => {
    const html = { accept: "text/html,application/xhtml+xml" };

    it("is given for every path that is a page's, under a policy that lets nothing foreign in", async () => {
      const app = await build();
      for (const url of ["/", "/portfolio", `/facilities/${ADDRESS}`, "/audit/search?anchor=0x12"]) {
        const page = await app.inject({ url, headers: html });
        expect([page.statusCode, page.body], url).to.deep.equal([200, "<!doctype html><title>portal</title>"]);
        expect(page.headers["cache-control"], url).to.equal("no-cache");
        expect(page.headers["content-security-policy"])
          .to.include("script-src 'self'")
          .and.include("frame-ancestors 'none'")
          .and.not.match(/https:|'unsafe-eval'|upgrade-insecure/);
      }
    });

    it("keeps its files for good where their name is their content, and packs them", async () => {
      const app = await build();
      const file = await app.inject({ url: "/assets/page-abc123.js", headers: { "accept-encoding": "gzip" } });
      expect(file.headers).to.include({ "cache-control": "public, max-age=31536000, immutable" });
      expect(file.headers["content-type"]).to.match(/javascript/);
      expect(gunzipSync(file.rawPayload).toString()).to.match(/^export const text/);
    });

    it("gives no file that is outside of its folder, and problems where the API was meant", async () => {
      writeFileSync(join(folder, "..", "outside.txt"), "outside");
      const app = await build();
      for (const url of [
        "/../outside.txt",
        "/..%2foutside.txt",
        "/assets/..%2f..%2foutside.txt",
        "/%2e%2e/outside.txt",
      ]) {
        const answer = await app.inject({ url });
        expect(answer.statusCode, url).to.be.within(400, 404);
        expect(answer.body, url).to.not.include("outside\n").and.not.equal("outside");
      }
      rmSync(join(folder, "..", "outside.txt"));
      for (const url of [
        "/v1/nothing",
        "/assets/gone.js",
        "/assets/",
        "/assets",
        "/docs/nothing",
        "/peer/v1/inventory/1",
      ])
        expect(await refusalOf(app, { url, headers: html }), url).to.equal("404 Route_Unknown");
      expect(await refusalOf(app, { url: "/portfolio", headers: { accept: "application/json" } })).to.equal(
        "404 Route_Unknown",
      );
      expect(await refusalOf(app, { method: "POST", url: "/portfolio", headers: html })).to.equal("404 Route_Unknown");
    });
  });

  describe("other sites", () => {
    it("may read what is public where that is set, and nothing otherwise", async () => {
      const origin = "https://other.example";
      const from = async (app: Api, method: "GET" | "OPTIONS" = "GET") =>
        (
          await app.inject({
            method,
            url: "/v1/lots",
            headers: { origin, ...(method === "OPTIONS" && { "access-control-request-method": "POST" }) },
          })
        ).headers;
      expect(await from(await build())).to.not.have.property("access-control-allow-origin");
      const other = await build({}, { corsOrigins: "https://one.example" });
      expect(await from(other)).to.not.have.property("access-control-allow-origin");
      const open = await build({}, { corsOrigins: `https://one.example,${origin}` });
      expect(await from(open)).to.include({ "access-control-allow-origin": origin });
      // A shared cache must not give one site's answer to another.
      expect((await from(open)).vary)
        .to.match(/\bOrigin\b/i)
        .and.match(/\baccept, accept-encoding\b/);
      expect(await from(open)).to.not.have.property("access-control-allow-credentials");
      expect((await from(open, "OPTIONS"))["access-control-allow-methods"]).to.equal("GET, HEAD");
    });
  });

  describe("GET /v1/deployment", () => {
    it("says where the contracts are", async () => {
      const app = await build();
      const sources = sampleSources();
      expect((await app.inject("/v1/deployment")).json()).to.deep.equal(sources.deployment());
    });
  });

  describe("GET /v1/chain", () => {
    it("describes the chain to wallets, by the settings", async () => {
      const app = await build({}, { chainName: "Rack Chain", walletRpcUrl: "https://rpc.example/v1" });
      expect((await app.inject("/v1/chain")).json()).to.deep.equal({
        chainId: sampleSources().chainId(),
        name: "Rack Chain",
        currency: "ETH",
        rpcUrl: "https://rpc.example/v1",
        explorerUrl: null,
      });
    });
  });

  describe("GET /metrics", () => {
    it("measures routes by their pattern, what is kept, and where the program stands", async () => {
      const app = await build();
      await app.inject("/v1/lots/1");
      await app.inject("/v1/lots/2");
      await app.inject("/v1/lots/99");
      await app.inject("/nowhere/at/all");
      const { headers, body } = await app.inject("/metrics");
      expect(headers["content-type"]).to.match(/^text\/plain; version=0\.0\.4/);
      expect(body).to.match(/duration_seconds_count\{method="GET",route="\/v1\/lots\/:lotId",status="200"\} 2\n/);
      expect(body).to.include('refusals_total{route="/v1/lots/:lotId",status="404"} 1\n');
      expect(body).to.not.include("nowhere");
      for (const line of [
        `rackbond_info{version="${VERSION}"} 1`,
        "rackbond_ready 1",
        "rackbond_head_block 99",
        "rackbond_epoch_final 490001",
        "rackbond_events 7",
      ])
        expect(body).to.include(`${line}\n`);
      expect(body)
        .to.match(/process_resident_memory_bytes \d/)
        .and.match(/nodejs_eventloop_lag_p99_seconds \d/);
    });

    it("refuses a request that came through a proxy, unless a setting admits it", async () => {
      const closed = await build();
      const open = await build({}, { forwardedMetrics: "on" });
      for (const name of ["x-forwarded-for", "x-real-ip", "forwarded"]) {
        const asked = { url: "/metrics", headers: { [name]: "192.0.2.1" } };
        const { statusCode, body } = await closed.inject(asked);
        expect([statusCode, (await open.inject(asked)).statusCode], name).to.deep.equal([403, 200]);
        expect(body).to.contain("RACKBOND_FORWARDED_METRICS=on");
      }
    });

    it("has every measure that the dashboard shows", async () => {
      const { body } = await (await build()).inject("/metrics");
      const known = new Set([...body.matchAll(/^# TYPE (\w+)/gm)].map(([, name]) => name));
      const dashboard = readFileSync("docs/monitoring/server.json", "utf8");
      const shown = [...dashboard.matchAll(/\b((?:rackbond|nodejs|process)_\w+?)(?:_bucket|_count)?(?=[{,])/g)];
      expect(shown.length).to.be.greaterThan(20);
      for (const [, name] of shown) expect(known, name).to.include(name);
    });

    it("says that it is not ready where the database is gone, and is read all the same", async () => {
      const app = await build({ standing: () => Promise.reject(new Error("gone")) });
      const { statusCode, body } = await app.inject("/metrics");
      expect(statusCode).to.equal(200);
      expect(body).to.include("rackbond_ready 0\n");
    });
  });

  describe("GET /v1/stream", () => {
    const happening = (number: number, kind: Happening["kind"]): Happening => ({
      kind,
      blockNumber: String(number),
      blockHash: block(number).hash,
      logIndex: 0,
      name: "Happened",
      address: ADDRESS,
      ids: { leaseId: "1" },
    });

    /** A chain that a test moves, and an API that streams it. */
    const stream = async (settings: Partial<Record<SettingName, string>> = {}, replaced: Partial<Sources> = {}) => {
      const chain = { head: block(5), left: new Set<string>(), items: [happening(4, "epoch"), happening(5, "lease")] };
      const app = await build(
        {
          head: () => Promise.resolve(chain.head),
          happenings: (after, logIndex) =>
            Promise.resolve({
              head: chain.head,
              isContinued: !chain.left.has(after.hash),
              lastEventBlock: BigInt(chain.items.at(-1)!.blockNumber),
              items: chain.items.filter(
                ({ blockNumber, logIndex: at }) =>
                  BigInt(blockNumber) > after.number || (BigInt(blockNumber) === after.number && at > logIndex),
              ),
            }),
          ...replaced,
        },
        settings,
      );
      const url = await listen(app, "127.0.0.1", 0);
      const open = async (lastEventId?: string) => {
        const ending = new AbortController();
        const headers = lastEventId === undefined ? {} : { "last-event-id": lastEventId };
        const answer = await fetch(`${url}/v1/stream`, { headers, signal: ending.signal });
        const client = { status: answer.status, type: answer.headers.get("content-type"), text: "", ending };
        const read = async () => {
          for await (const piece of answer.body!) client.text += Buffer.from(piece).toString();
        };
        read().catch(() => undefined);
        return client;
      };
      return { chain, open, app };
    };
    const received = (client: { text: string }, part: string) =>
      until(
        () => client.text.includes(part),
        () => `${part} in ${client.text}`,
        { everyMs: 10 },
      );
    const kinds = (text: string) => [...text.matchAll(/^event: (\w+)$/gm)].map(([, kind]) => kind);

    it("tells of each block as it comes, and who comes back of what it missed", async () => {
      const { chain, open, app } = await stream();
      const first = await open();
      expect([first.status, first.type]).to.deep.equal([200, "text/event-stream; charset=utf-8"]);
      await received(first, '"blockNumber":"5"');
      expect(kinds(first.text)).to.deep.equal(["head"]);
      chain.items.push(happening(6, "payment"));
      chain.head = block(6);
      await received(first, "event: payment");
      await received(first, `"lastEventBlock":"6","blockHash":"${block(6).hash}"}`);
      expect(first.text).to.include(`id: 6-0-${block(6).hash}\nevent: payment\n`);
      const back = await open(`4-0-${block(4).hash}`);
      await received(back, '"blockNumber":"6"');
      await received(back, "event: head");
      expect(kinds(back.text)).to.deep.equal(["lease", "payment", "head"]);
      expect(back.text).to.not.include("readAgain");
      for (const client of [first, back]) client.ending.abort();
      await app.close();
    });

    it("tells who saw a block that the chain has left to read all again", async () => {
      const { chain, open, app } = await stream();
      const client = await open();
      await received(client, "event: head");
      chain.left.add(block(5).hash);
      chain.head = block(5, 1);
      await received(client, '"readAgain":"true"');
      const back = await open(`5-0-${block(5).hash}`);
      await received(back, '"readAgain":"true"');
      expect(kinds(back.text)).to.deep.equal(["head"]);
      await app.close(); // ends both
    });

    it("tells of an order that is new, and of one that is handed in again nothing", async () => {
      const signed = {
        order: {
          isSell: true,
          maxAccruedAssets: "0",
          maker: ADDRESS,
          taker: ADDRESS,
          shareToken: ADDRESS,
          asset: ADDRESS,
          shares: "1",
          assets: "1",
          expiresAt: "1",
          nonce: "0",
          maxFeeBps: 0,
          salt: HASH,
        },
        signature: `0x${"11".repeat(65)}`,
      };
      const kept: OrderRecord = {
        ...signed,
        orderHash: HASH,
        orderId: "1",
        facility: null,
        classIndex: null,
        symbol: "A",
        priceWad: "1",
        status: "Open",
        filledShares: "0",
        fillableShares: "1",
        accruedAssets: "0",
        feeBps: 0,
        receivedAt: "1",
      };
      let isNew = true;
      let place = 0n;
      const putOrder = () => {
        if (isNew) place++;
        return Promise.resolve({ isNew, order: kept });
      };
      const { open, app } = await stream({}, { putOrder, newestOrder: () => Promise.resolve(place) });
      const client = await open();
      await received(client, "event: head");
      const post = async () => (await app.inject({ method: "POST", url: "/v1/orders", payload: signed })).statusCode;
      expect(await post()).to.equal(201);
      await received(client, "event: order");
      isNew = false;
      expect(await post()).to.equal(200);
      isNew = true;
      expect(await post()).to.equal(201);
      await received(client, 'Offered"}\n\nevent: order');
      expect(kinds(client.text)).to.deep.equal(["head", "order", "order"]);
      await app.close();
    });

    it("takes no more clients than are set, and forgets those that went", async () => {
      const { open } = await stream({ maxStreams: "10" });
      const one = await open(); // a tenth of ten
      expect((await open()).status).to.equal(503);
      one.ending.abort();
      await until(async () => (await open()).status === 200, "the free place");
    });

    it("counts clients from when they ask, and forgets those that left before they were answered", async () => {
      const { promise: answered, resolve: answer } = Promise.withResolvers<undefined>();
      let askedCount = 0;
      const head = async () => {
        askedCount += 1;
        await answered;
        return block(5);
      };
      const app = await build({ head }, { maxStreams: "10" }); // one of an address
      const url = `${await listen(app, "127.0.0.1", 0)}/v1/stream`;
      const ending = new AbortController();
      const left = new Promise((resolve) => app.server.once("connection", (socket) => socket.once("close", resolve)));
      const first = fetch(url, { signal: ending.signal }).catch(() => undefined);
      while (askedCount === 0) await sleep(5);
      const refused = await fetch(url);
      expect([refused.status, refused.headers.get("retry-after")]).to.deep.equal([503, "30"]);
      ending.abort();
      await first;
      await left;
      answer(undefined);
      await until(async () => (await fetch(url)).status === 200, "the free place");
      await app.close();
    });
  });
});
