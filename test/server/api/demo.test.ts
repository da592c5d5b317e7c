import { expect } from "chai";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { demoBar } from "../../../server/api/routes/demo.ts";
import type { DemoContext } from "../../../server/schemas/demo.ts";
import { testConfig } from "../testConfig.ts";
import { ADDRESS, sampleSources } from "./sample.ts";

const HOST = "127.0.0.1:3000";
const ROUTES = [
  ["GET", "/v1/demo"],
  ["GET", `/v1/demo/operators/${ADDRESS}/devices`],
  ["GET", "/v1/demo/lots/4/inventory"],
  ["POST", "/v1/demo/faucet", { address: ADDRESS, role: "auditor" }],
  ["POST", "/v1/demo/skip", { until: "day" }],
  ["POST", "/v1/demo/hour"],
  ["POST", "/v1/demo/rpc", { method: "eth_chainId", params: [] }],
] as const;

describe("the demo's routes", () => {
  let demo: Api;
  let plain: Api;
  let askedCount = 0;
  const counted =
    <T>(answer: T) =>
    () => {
      askedCount++;
      return answer;
    };
  const demoContext: DemoContext = {
    state: counted(
      Promise.resolve({
        time: { pace: "Steady", nowAt: "1", untilAt: "1", aheadSec: 0 },
        performing: ADDRESS,
        raising: ADDRESS,
        funding: ADDRESS,
        lessee: ADDRESS,
        operator: ADDRESS,
        waitingLotId: null,
        bastion: { lotId: null, isSimulated: true },
        notes: [],
      }),
    ),
    admit: counted(Promise.resolve(0n)),
    skip: counted(Promise.resolve()),
    finishHour: counted(Promise.resolve()),
    deviceList: counted("uuid\n"),
    inventory: counted("uuid\n"),
    relay: counted(Promise.resolve({ result: "0x7a69" })),
  };
  const statusesOf = async (app: Api, headers: Record<string, string | undefined>) => {
    const asked = ROUTES.map(([method, url, payload]) =>
      app.inject({ method, url, headers, ...(payload && { payload }) }),
    );
    return (await Promise.all(asked)).map(({ statusCode }) => statusCode);
  };

  before(async () => {
    const config = testConfig({ corsOrigins: "*" });
    demo = await buildApp({ config, sources: sampleSources(), demo: demoContext });
    plain = await buildApp({ config, sources: sampleSources() });
  });
  beforeEach(() => (askedCount = 0));
  after(() => Promise.all([demo.close(), plain.close()]));

  it("answer the portal and a program on this machine", async () => {
    for (const headers of [{}, { origin: `http://${HOST}`, "sec-fetch-site": "same-origin" }])
      expect(await statusesOf(demo, { ...headers, host: HOST })).to.deep.equal([200, 200, 200, 204, 204, 204, 200]);
    expect((await demo.inject("/v1/chain")).json()).to.include({ hasDemo: true });
  });

  it("say what they did to a person who asks for plain text", async () => {
    const headers = { host: HOST, accept: "text/plain" };
    const answer = await demo.inject({ method: "POST", url: "/v1/demo/hour", headers });
    expect(answer.body).to.contain("skipped the rest of the hour");
  });

  it("do not exist on a server that was given no demo", async () => {
    expect(await statusesOf(plain, { host: HOST })).to.deep.equal(ROUTES.map(() => 404));
    expect((await plain.inject("/v1/chain")).json()).to.not.have.property("hasDemo");
  });

  for (const [who, headers] of Object.entries({
    "another site": { host: HOST, origin: "http://other.example" },
    "a page on another port": { host: HOST, origin: "http://127.0.0.1:3001" },
    "a page without an origin": { host: HOST, origin: "null" },
    "a link or an image of another site": { host: HOST, "sec-fetch-site": "cross-site" },
    "a site whose name points at this machine": { host: "other.example:3000", origin: "http://other.example:3000" },
  }))
    it(`refuse ${who}`, async () => {
      expect(await statusesOf(demo, headers)).to.deep.equal(ROUTES.map(() => 403));
      expect(askedCount).to.equal(0);
    });

  it("relay no method that commands the node, and no batch", async () => {
    const relayed = async (payload: object) =>
      (await demo.inject({ method: "POST", url: "/v1/demo/rpc", headers: { host: HOST }, payload })).statusCode;
    const methods = ["anvil_setBalance", "hardhat_impersonateAccount", "evm_mine", "debug_traceCall", "eth_sign"];
    for (const method of [...methods, "eth_sendTransaction", "eth_sendUnsignedTransaction"])
      expect(await relayed({ method, params: [] }), method).to.equal(403);
    expect(await relayed([{ method: "evm_mine", params: [] }])).to.equal(400);
    expect(askedCount).to.equal(0);
  });

  it("are barred in production mode, on a public chain, and where other machines can reach them", () => {
    const local = testConfig({ host: "127.0.0.1" });
    expect(demoBar(local, true)).to.equal(undefined);
    expect(demoBar(local, false)).to.include("not a local one");
    expect(demoBar({ ...local, mode: "production" }, true)).to.include("production");
    expect(demoBar({ ...local, host: "0.0.0.0" }, true)).to.include("other machines");
    expect(demoBar({ ...local, publicUrl: "https://portal.example" }, true)).to.include("other machines");
  });
});
