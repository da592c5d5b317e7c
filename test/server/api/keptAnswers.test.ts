import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { expect } from "chai";
import { Wallet } from "ethers";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { openKeptAnswers } from "../../../server/api/keptAnswers.ts";
import type { SettingName } from "../../../server/base/config.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { noteBlock, noteGap, type BlockMark } from "../../../server/readmodel/asOf.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import type { Challenge } from "../../../server/schemas/session.ts";
import { testConfig } from "../testConfig.ts";
import { ADDRESS, refusalOf, sampleSources } from "./sample.ts";

const block = (number: bigint, branch = "0"): BlockMark => ({
  number,
  hash: `0x${branch}${number.toString(16).padStart(63, "0")}` as Hex,
});
const FACILITY = `/v1/facilities/${ADDRESS}`;
const PAPERS = `${FACILITY}/papers.pdf`;
const PROOF = "/v1/epochs/490001/lots/1/proof";
/** Each route with its source, and whether it reads documents. */
const ROUTES = [
  [PAPERS, "papers", true],
  [`${FACILITY}/papers.zip`, "papers", true],
  [`${FACILITY}/prospectus`, "prospectuses", true],
  [`${FACILITY}/energy`, "energy", true],
  ["/v1/statements", "statements", true],
  [`${FACILITY}/reports/2026-03`, "report", true],
  [`${FACILITY}/reports/2026-03.csv`, "report", true],
  [`${FACILITY}/reports/2026-03.xlsx`, "report", true],
  [`${FACILITY}/reports/2026-03.pdf`, "reportFacts", true],
  ["/v1/collateral.xlsx?lot=1", "collateral", false],
  ["/v1/invoices.csv", "numberedInvoices", false],
  ["/v1/invoices/RB-1-001.pdf", "numberedInvoices", false],
  ["/v1/deadlines.ics", "deadlines", false],
  ["/v1/deadlines", "deadlines", false],
  [PROOF, "lotProof", false],
] as const;

async function signIn(app: Api) {
  const wallet = Wallet.createRandom();
  const post = (url: string, payload: object) => app.inject({ method: "POST", url, payload });
  const { message } = (await post("/v1/session/challenge", { address: wallet.address })).json<Challenge>();
  const { headers } = await post("/v1/session", { message, signature: await wallet.signMessage(message) });
  return { name: wallet.address, cookie: String(headers["set-cookie"]).split(";")[0]! };
}

describe("cached answers", function () {
  this.timeout(120_000);
  const apps: Api[] = [];
  after(() => Promise.all(apps.map((app) => app.close())));

  /** An API whose sources read at `at.block`, count how often, and call `at.meanwhile` before they answer. */
  const build = async (replaced: Partial<Sources> = {}, settings: Partial<Record<SettingName, string>> = {}) => {
    const at = { block: block(1n), documentCount: 0n, madeCount: 0, meanwhile: (): unknown => undefined };
    const sample = sampleSources(replaced);
    const counting = [...ROUTES.map(([, name]) => name), "taxBooks" as const, "portfolio" as const].map((name) => {
      const source = async (...args: unknown[]) => {
        at.madeCount += 1;
        noteBlock(at.block);
        await at.meanwhile();
        return await (sample[name] as (...args: unknown[]) => Promise<unknown>)(...args);
      };
      return [name, source] as const;
    });
    const sources = sampleSources({
      ...replaced,
      ...Object.fromEntries(counting),
      head: () => Promise.resolve(at.block),
      documentCount: () => Promise.resolve(at.documentCount),
    });
    const app = await buildApp({ config: testConfig({ requestsPerMinute: "100000", ...settings }), sources });
    apps.push(app);
    const many = (url: string) => Promise.all(Array.from({ length: 20 }, () => app.inject(url)));
    return { app, at, many };
  };

  describe("are made once, and again after a block, a re-organisation or a document that they read", () => {
    let built: Awaited<ReturnType<typeof build>>;
    before(async () => (built = await build()));

    for (const [url, , readsDocuments] of ROUTES)
      it(url, async () => {
        const { app, at, many } = built;
        Object.assign(at, { block: block(1n), madeCount: 0 });
        const [first, ...others] = [...(await many(url)), await app.inject(url)];
        for (const { statusCode, headers, rawPayload } of others) {
          expect([statusCode, rawPayload.equals(first.rawPayload)]).to.deep.equal([200, true]);
          for (const name of ["content-type", "content-disposition", "x-block-number", "x-exception-count", "etag"])
            expect(headers[name], name).to.equal(first.headers[name]);
          expect(headers["x-request-id"]).not.to.equal(first.headers["x-request-id"]);
        }
        const counts = [at.madeCount];
        const documentCount = at.documentCount + 1n;
        for (const change of [{ block: block(2n) }, { block: block(2n, "1") }, { documentCount }]) {
          Object.assign(at, change);
          await many(url);
          counts.push(at.madeCount);
        }
        expect(counts).to.deep.equal([1, 2, 3, readsDocuments ? 4 : 3]);
      });
  });

  it("differ by language, and by the host that their links name", async () => {
    const { app } = await build();
    const feed = async (host: string, query = "") =>
      (await app.inject({ url: `/v1/deadlines.ics${query}`, headers: { host } })).body;
    expect(await feed("one.example")).not.to.equal(await feed("one.example", "?language=ja"));
    expect(await feed("two.example"))
      .to.include("two.example")
      .and.not.include("one.example");
  });

  it("leave out a paper that lacked a file, or during which a block came", async () => {
    const { app, at } = await build();
    for (const meanwhile of [noteGap, () => noteBlock(block(2n))]) {
      Object.assign(at, { meanwhile, madeCount: 0 });
      for (const count of [1, 2])
        expect([(await app.inject(PROOF)).statusCode, at.madeCount]).to.deep.equal([200, count]);
    }
  });

  it("do not count against the limit of twelve new working papers a minute", async () => {
    const { app, many } = await build();
    for (let seed = 1; seed <= 12; seed++)
      for (const { statusCode } of await many(`${PAPERS}?seed=${seed}`)) expect(statusCode).to.equal(200);
    expect(await refusalOf(app, `${PAPERS}?seed=13`)).to.equal("429 Request_TooMany");
    expect(Number((await app.inject(`${PAPERS}?seed=13`)).headers["retry-after"])).to.be.within(1, 60);
    expect((await app.inject(`${PAPERS}?seed=1`)).statusCode).to.equal(200);
  });

  it("never pass from one viewer to another, or between a viewer and the public", async () => {
    const [deadline] = await sampleSources().deadlines();
    const { app } = await build({
      deadlines: (_filter, viewer) => Promise.resolve([{ ...deadline!, command: [viewer ?? "the public"] }]),
    });
    const viewers = [await signIn(app), await signIn(app), { name: "the public", cookie: "" }];
    const askAll = (url: string) => Promise.all(viewers.map(({ cookie }) => app.inject({ url, headers: { cookie } })));
    for (let round = 0; round < 2; round++) {
      for (const [place, { body, headers }] of (await askAll("/v1/deadlines")).entries()) {
        expect(body).to.include(`"command":["${viewers[place]!.name}"]`);
        expect(headers["cache-control"]).to.equal("private, no-store");
      }
      const statements = await askAll(`/v1/accounts/${viewers[0]!.name}/tax/2026.pdf`);
      expect(statements.map(({ statusCode }) => statusCode)).to.deep.equal([200, 403, 401]);
    }
  });

  it("include a portfolio, but only for the same viewer with the same roles", async () => {
    const auditors = new Set<string>();
    const { app, at } = await build({ rolesOf: (name) => Promise.resolve(auditors.has(name) ? ["auditor"] : []) });
    const [owner, other] = [await signIn(app), await signIn(app)];
    const url = `/v1/accounts/${owner.name}/portfolio`;
    const statusFor = async (cookie: string) => (await app.inject({ url, headers: { cookie } })).statusCode;
    expect([await statusFor(owner.cookie), await statusFor(owner.cookie), at.madeCount]).to.deep.equal([200, 200, 1]);
    expect([await statusFor(other.cookie), await statusFor("")]).to.deep.equal([403, 401]);
    auditors.add(other.name);
    expect(await statusFor(other.cookie)).to.equal(200);
    auditors.clear();
    expect(await statusFor(other.cookie)).to.equal(403);
    at.block = block(2n);
    const { headers } = await app.inject({ url, headers: { cookie: owner.cookie } });
    expect(headers).to.include({ "x-block-number": "2", "cache-control": "private, no-store" });
  });

  it("include a lot's proof unless it is long, and both come compressed", async () => {
    let lines: string[] = [];
    const { app, at } = await build({ lotProof: () => Promise.resolve(lines) });
    for (const [length, madeCount] of [
      [200, 1],
      [6_000, 3],
    ] as const) {
      lines = Array.from({ length }, (_, index) => String(index).padEnd(500));
      Object.assign(at, { block: block(BigInt(length)), madeCount: 0 });
      const packed = () => app.inject({ url: PROOF, headers: { "accept-encoding": "gzip" } });
      const bodies = (await Promise.all([packed(), packed()])).map(({ rawPayload }) => String(gunzipSync(rawPayload)));
      for (const body of [...bodies, (await app.inject(PROOF)).body])
        expect(body === `${lines.join("\n")}\n`).to.equal(true);
      expect(at.madeCount).to.equal(madeCount);
    }
  });

  it("stay within their memory", async () => {
    const kept = openKeptAnswers({ cacheBytes: 100_000, staleMs: 0 });
    const head = block(1n);
    const make = () => Promise.resolve({ body: Buffer.alloc(10_000), headers: {}, block: head, etag: "" });
    for (const key of "abcdefghijklmnop")
      await kept.answerFor({ key, head, documentCount: undefined }, { make, mayBeStale: false, renew: undefined });
    expect(kept.counts().entries).to.equal(9);
  });

  describe("of the block before", () => {
    const POPULAR = `${FACILITY}/energy`;

    it("are given while the popular ones are renewed, which ends when nobody asks", async () => {
      const { app, at, many } = await build({}, { staleMs: "60000" });
      const [first] = await many(POPULAR);
      await app.inject("/v1/statements");
      const held = Promise.withResolvers<undefined>();
      Object.assign(at, { block: block(2n), madeCount: 0, meanwhile: () => held.promise });
      await app.inject("/v1/lots");
      expect(at.madeCount).to.equal(1);
      expect((await app.inject(POPULAR)).headers["x-block-number"]).to.equal("1");
      held.resolve(undefined);
      await setImmediate();
      const { headers, body } = await app.inject(POPULAR);
      expect([headers["x-block-number"], body]).to.deep.equal(["2", first!.body]);
      at.block = block(3n);
      await app.inject("/v1/lots");
      expect(at.madeCount).to.equal(1);
    });

    for (const [title, url, staleMs, documentCount] of [
      ["as a paper", `${FACILITY}/reports/2026-03.csv`, "60000", 0n],
      ["after a new document", POPULAR, "60000", 1n],
      ["after their time", POPULAR, "1", 0n],
    ] as const)
      it(`are not given ${title}`, async () => {
        const { app, at, many } = await build({}, { staleMs });
        await many(url);
        await sleep(5);
        let isMade = false;
        Object.assign(at, { block: block(2n), documentCount, meanwhile: () => sleep(50).then(() => (isMade = true)) });
        await Promise.race([app.inject(url), app.inject(url)]);
        expect(isMade).to.equal(true);
      });
  });
});
