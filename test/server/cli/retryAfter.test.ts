import { tmpdir } from "node:os";

import { expect } from "chai";
import { Command } from "commander";

import { buildApp } from "../../../server/api/app.ts";
import { SINGLE_TRY, apiAt } from "../../../server/base/apiClient.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { fileSources } from "../../../server/store/fileSources.ts";
import { runHere } from "../../worlds/commands.ts";
import { serve } from "../agent/places.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";

describe("a command that a server asks to wait", () => {
  const closing = openClosing();
  after(() => closing.close());

  /** A server that refuses its first requests, and notes when each request came. */
  async function refusing(count: number, status: number, retryAfter?: string, code = "Request_TooMany") {
    const cameMs: number[] = [];
    const { url, close } = await serve((_, response) => {
      const headers = retryAfter === undefined ? {} : { "retry-after": retryAfter };
      if (cameMs.push(performance.now()) > count) response.end("{}\n");
      else response.writeHead(status, headers).end(JSON.stringify({ code, detail: "not now" }));
    });
    closing.add(close);
    return { url, cameMs };
  }
  const run = (work: () => Promise<unknown>) =>
    runHere(tmpdir(), {}, [], () => Promise.resolve(new Command().action(() => work().then(() => undefined))));

  it("waits as long as asked, says so on standard error, and goes on", async () => {
    const { url, cameMs } = await refusing(1, 429, "1");
    const { code, out, said } = await run(() => apiAt(url).request("POST", "v1/session", {}));
    expect([code, out]).to.deep.equal([0, ""]);
    expect(said).to.contain(new URL(url).host).and.contain("waiting 1 s");
    expect(cameMs[1]! - cameMs[0]!).to.be.at.least(1_000);
  });

  for (const [what, requestCount, method, status, retryAfter, code] of [
    ["a limit that lasts", 2, "GET", 429, "0"],
    ["a date that has passed", 2, "GET", 503, new Date(0).toUTCString()],
    ["a POST to an overloaded server", 2, "POST", 503, "0", "Server_Busy"],
    ["a POST that may have taken effect", 1, "POST", 503, "0", "Store_NoAnswer"],
    ["a wait of over a minute", 1, "GET", 429, "61"],
    ["a refusal without a time", 1, "GET", 429],
    ["a malformed time", 1, "GET", 429, "-1"],
    ["another status", 1, "GET", 403, "0"],
  ] as const)
    it(`fails with the server's reason after ${requestCount === 1 ? "no" : "one"} wait: ${what}`, async () => {
      const { url, cameMs } = await refusing(5, status, retryAfter, code);
      const outcome = await run(() => apiAt(url).request(method, "v1/applications"));
      expect([outcome.code, cameMs.length]).to.deep.equal([1, requestCount]);
      expect(outcome.said).to.contain("not now");
    });

  it("does not wait if it is a service with turns of its own", async () => {
    const { url } = await refusing(1, 429, "0");
    expect((await run(() => apiAt(url, SINGLE_TRY).request("GET", "v1/lots"))).code).to.equal(1);
  });

  it("waits for a source of files, but not at every file for one that stays away", async () => {
    const servers = [await refusing(Infinity, 503, "0"), await refusing(1, 429, "0")];
    const files = await fileSources({ sources: servers.map(({ url }) => url), isPrivateAllowed: true });
    const { code, said } = await run(async () => {
      for (let count = 0; count < 3; count++) await files.file("identities", ZERO_BYTES32, () => Promise.resolve(true));
    });
    expect([code, said.match(/waiting/g)?.length], said).to.deep.equal([0, 2]);
  });

  it("is told whether the API's limit is per minute or per hour", async () => {
    const app = await buildApp({ config: testConfig({ requestsPerMinute: "60" }), sources: sampleSources() });
    closing.add(() => app.close());
    for (const [method, url, span] of [
      ["GET", "/v1/lots", "a minute"],
      ["POST", "/v1/session/challenge", "a minute"],
      ["POST", "/v1/applications", "an hour"],
    ] as const) {
      const answers = await Promise.all(Array.from({ length: 61 }, () => app.inject({ method, url })));
      expect(answers.find(({ statusCode }) => statusCode === 429)?.body, url).to.contain(`60 requests in ${span} from`);
    }
  });
});
