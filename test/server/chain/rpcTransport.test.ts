import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { post } from "../../../server/chain/rpcTransport.ts";
import { serve } from "../agent/places.ts";

const POSTING = { body: "{}", timeoutMs: scaledMs(30_000), isRepeatable: true };

describe("a request to a chain node", () => {
  const closing = openClosing();
  afterEach(() => closing.close());
  const urlOf = async (answer: Parameters<typeof serve>[0]) => {
    const served = await serve(answer);
    closing.add(() => served.close());
    return served.url;
  };

  it("follows redirects, gives its password to no other origin, and asks the last address once", async () => {
    const seen: unknown[] = [];
    const other = await urlOf(({ method, url, headers }, response) => {
      seen.push([method, url, headers.authorization]);
      response.writeHead(429).end();
    });
    const first = await urlOf(({ method, url, headers }, response) => {
      if (url !== "/") seen.push([method, url, headers.authorization]);
      response.writeHead(307, { location: url === "/" ? "/moved" : other }).end();
    });
    expect((await post(first.replace("//", "//a:b@"), POSTING)).status).to.equal(429);
    expect(seen).to.deep.equal([
      ["POST", "/moved", "Basic YTpi"],
      ["POST", "/", undefined],
    ]);
  });

  it("leaves a circle of redirects", async () => {
    const url = await urlOf((_, response) => response.writeHead(308, { location: "/" }).end());
    expect((await post(url, POSTING)).status).to.equal(308);
  });

  it("is repeated after the reset of a reused connection, if that does no harm", async () => {
    const used = new WeakSet();
    const url = await urlOf(({ socket }, response) => {
      if (used.has(socket)) socket.resetAndDestroy();
      else response.end();
      used.add(socket);
    });
    await post(url, POSTING);
    expect((await post(url, POSTING)).status).to.equal(200);
    expect(await post(url, { ...POSTING, isRepeatable: false }).catch(codeOf)).to.equal("ECONNRESET");
  });

  it("gets more time for a large answer, but not for an endless one", async () => {
    const chunk = Buffer.alloc(1 << 20);
    const url = await urlOf((request, response) => {
      let count = 0;
      const write = () => (request.url === "/large" && count++ === 30 ? response.end() : response.write(chunk));
      const timer = setInterval(() => response.writableEnded || write(), request.url === "/large" ? scaledMs(50) : 50);
      response.on("close", () => clearInterval(timer));
    });
    expect((await post(`${url}/large`, { ...POSTING, timeoutMs: scaledMs(1_200) })).body.length).to.equal(30 << 20);
    expect(await post(url, { ...POSTING, timeoutMs: 200 }).catch(messageOf)).to.equal("request timeout");
  });
});
