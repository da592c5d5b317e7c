import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import type { LightMyRequestResponse } from "fastify";

import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { noteBlock } from "../../../server/readmodel/asOf.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import type { Problem } from "../../../server/schemas/api.ts";
import { until } from "../../../world/until.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const [GREEDY, OTHER] = ["127.0.0.2", "127.0.0.3"];
const SETTLE_MS = 200;

describe("requests of one address that take long", function () {
  this.timeout(120_000);
  let app: Api;
  let gate: PromiseWithResolvers<undefined>;
  let heldCount: number;
  let asked: Promise<LightMyRequestResponse>[];

  /** The sources hold the lists of sites, the searches and the fleet's metrics, until the test has looked. */
  const start = async (settings: Parameters<typeof testConfig>[0] = {}, alsoHeld?: "ready") => {
    [gate, heldCount, asked] = [Promise.withResolvers<undefined>(), 0, []];
    const sample = sampleSources();
    const hold =
      <Args extends unknown[], T>(read: (...given: Args) => Promise<T>) =>
      async (...given: Args) => {
        heldCount++;
        await gate.promise;
        return await read(...given);
      };
    const slow: Partial<Sources> = {
      sites: hold(sample.sites),
      identity: hold(sample.identity),
      alerts: hold(sample.alerts),
      ...(alsoHeld && { ready: hold(() => sample.ready()) }),
      // Only an answer that names its block is cached.
      async summary() {
        noteBlock((await sample.head())!);
        return await sample.summary();
      },
    };
    app = await buildApp({ config: testConfig(settings), sources: sampleSources(slow) });
  };
  afterEach(async () => {
    gate.resolve(undefined);
    await Promise.all(asked);
    await app.close();
  });

  const ask = (url: string, remoteAddress = GREEDY) => {
    asked.push(Promise.resolve(app.inject({ url, remoteAddress })));
    return asked.at(-1)!;
  };
  const askMany = async (count: number, urlOf = (place: number) => `/v1/sites?after=${place}`) => {
    for (let place = 0; place < count; place++) void ask(urlOf(place));
    await until(() => heldCount > 0, "the first request");
    await sleep(SETTLE_MS);
  };
  const hexOf = (place: number, length: number) => `0x${String(place + 1).padStart(length, "0")}`;

  for (const [kind, urlOf] of Object.entries({
    "cached, under ever new URLs": (place: number) => `/v1/sites?after=${place}`,
    "not cached": (place: number) => `/v1/search/identity/${hexOf(place, 64)}`,
    "sent by their own route": (place: number) => `/metrics/fleet?operator=${hexOf(place, 40)}`,
  }))
    it(`are worked on four at a time, and all answered, if their answers are ${kind}`, async () => {
      await start();
      await askMany(60, urlOf);
      expect(heldCount).to.equal(4);
      expect((await ask("/v1/summary", OTHER)).statusCode).to.equal(200);
      gate.resolve(undefined);
      expect(new Set((await Promise.all(asked)).map(({ statusCode }) => statusCode))).to.deep.equal(new Set([200]));
    });

  it("do not make another address wait in their line for the same answer", async () => {
    await start();
    await askMany(8);
    void ask("/v1/summary");
    await sleep(SETTLE_MS);
    expect((await ask("/v1/summary", OTHER)).statusCode).to.equal(200);
  });

  it("leave the investors behind that address the cached answers, and the probes", async () => {
    await start();
    await ask("/v1/summary");
    await askMany(8);
    for (const url of ["/v1/summary", "/health", "/ready"]) expect((await ask(url)).statusCode).to.equal(200);
  });

  it("take one place together if they ask for the same answer", async () => {
    await start();
    await askMany(100, () => "/v1/sites");
    expect([heldCount, (await ask("/v1/summary")).statusCode]).to.deep.equal([1, 200]);
  });

  it("share one read if they are probes, which have no rate limit", async () => {
    await start({}, "ready");
    await askMany(100, () => "/ready");
    expect(heldCount).to.equal(1);
  });

  it("have more places where an address may send more requests", async () => {
    await start({ requestsPerMinute: "6000" });
    await askMany(60);
    expect(heldCount).to.equal(20);
  });

  it("are refused after the time-out with the limit and the way on, and keep no place", async () => {
    await start({ requestTimeoutMs: "1000" });
    await askMany(4);
    const late = await ask("/v1/summary");
    const { code, detail } = late.json<Problem>();
    expect([late.statusCode, code]).to.deep.equal([429, "Request_TooManyAtOnce"]);
    expect(detail).to.include("4 requests").and.include("RACKBOND_REQUESTS_PER_MINUTE");
    gate.resolve(undefined);
    await Promise.all(asked);
    [gate, heldCount] = [Promise.withResolvers<undefined>(), 0];
    await askMany(8, (place) => `/v1/sites?after=${100 + place}`);
    expect(heldCount).to.equal(4);
  });
});
