import { expect } from "chai";
import { BrowserProvider, id, toBeHex, Wallet, ZeroAddress, ZeroHash } from "ethers";

import { modelNames } from "../../../server/actions/operator/events.ts";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { openSharedBudget } from "../../../server/api/sharedBudget.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { EXECUTION_TOPICS } from "../../../server/protocol/safe.ts";
import type { Challenge, Session } from "../../../server/schemas/session.ts";
import { relayedRead } from "../../../web/wallet/relayedRead.ts";
import { serveChain, type Served } from "../compute/served.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const DAY_COUNT = 200;
/** More requests than one address gets at once for any purpose. */
const MANY_COUNT = 40;
const wallet = new Wallet(`0x${"11".repeat(32)}`);

describe("a shared budget", () => {
  let nowMs = 0;
  const open = () => {
    const budget = openSharedBudget(1_000, 60_000, () => nowMs);
    const drain = (client: string) => {
      let count = 0;
      for (; budget.waitMs(client) === 0; count++) budget.count(client, 1);
      return count;
    };
    return { budget, drain };
  };

  it("gives each client half of what is left, and says when there is more", () => {
    const { budget, drain } = open();
    expect(["a", "b", "c"].map(drain)).to.deep.equal([500, 250, 125]);
    nowMs += budget.waitMs("a") - 1;
    expect(drain("a")).to.equal(0);
    nowMs += 2;
    expect(drain("a")).to.equal(1);
  });

  it("keeps to its rate, and has room for a newcomer, while nine clients never stop", () => {
    const { drain } = open();
    let count = 0;
    for (let sec = 0; sec < 600; sec++, nowMs += 1_000) for (const client of "123456789") count += drain(client);
    expect(count).to.be.within(9_000, 11_000);
    expect(drain("newcomer")).to.be.above(40);
  });
});

describe("the visitors' budget of node requests", function () {
  this.timeout(120_000);
  const deployment = { ...(sampleSources().deployment() as Deployment), chainId: 4_711 };
  let service: RpcService;
  let provider: SwitchingProvider;
  let served: Served;
  let app: Api;

  before(async () => {
    const chain = simulatedChain();
    chain.mineEmpty(20);
    service = await startService(chain);
    provider = await connectChain(service.url, chain.chainId);
    served = await serveChain(provider, deployment);
    await startFollower({ store: served.store, provider, deployment }).catchUp();
  });
  beforeEach(async () => {
    const config = testConfig({ chainReadsPerDay: String(DAY_COUNT) });
    app = await buildApp({ config, sources: sampleSources(served.sources) });
    service.forget();
    answerCalls(ZeroHash);
  });
  const clocks = [Date, performance].map((clock) => ({ clock, now: clock.now.bind(clock) }));
  const setAhead = (minuteCount: number) => {
    for (const { clock, now } of clocks) clock.now = () => now() + minuteCount * 60_000;
  };
  afterEach(async () => {
    for (const { clock, now } of clocks) clock.now = now;
    await app.close();
  });
  after(async () => {
    await served.stop();
    provider.destroy();
    service.close();
  });

  const answerCalls = (result: string) => {
    service.rules.answer = ({ method }) => (["eth_call", "eth_getCode"].includes(method) ? { result } : undefined);
  };
  const post = (url: string, payload: object, remoteAddress?: string) =>
    app.inject({ method: "POST", url, payload, remoteAddress });
  const read = (from?: string) => post("/v1/chain/reads", { method: "eth_blockNumber", params: [] }, from);
  const search = (address: string, from?: string) => {
    const params = [{ address, topics: [EXECUTION_TOPICS], fromBlock: "0x0", toBlock: "0x9" }];
    return post("/v1/chain/reads", { method: "eth_getLogs", params }, from);
  };
  const signIn = async (address: string, from?: string) => {
    const { message } = (await post("/v1/session/challenge", { address }, from)).json<Challenge>();
    return await post("/v1/session", { message, signature: await wallet.signMessage(message) }, from);
  };
  let payeeCount = 0;
  const ways = {
    reads: read,
    "searches of a Safe": (from: string) => search(ZeroAddress, from),
    "sign-ins of a contract": (from: string) => signIn(ZeroAddress, from),
    "questions about any account": (remoteAddress: string) =>
      app.inject({ url: `/v1/payees/${toBeHex(++payeeCount, 20)}/rent`, remoteAddress }),
  };

  for (const [name, ask] of Object.entries(ways))
    it(`limits ${name} over all addresses, and one address cannot use it up`, async () => {
      for (let count = 0; count < MANY_COUNT; count++) await ask("127.0.0.1");
      const refused = await ask("127.0.0.1");
      expect(refused.json()).to.include({ status: 429, code: "Chain_BudgetSpent" });
      expect(Number(refused.headers["retry-after"])).to.be.above(0);
      expect((await ask("127.0.0.2")).statusCode).to.be.oneOf([200, 401]);
      for (let count = 0; count < MANY_COUNT; count++) await ask(`127.0.1.${count}`);
      expect(service.calls.length).to.be.at.most(MANY_COUNT + 2);
    });

  it("is not needed for stored events, the public pages or the sign-in of a key", async () => {
    for (let count = 0; count < MANY_COUNT; count++) await read();
    const answers = [read(), search(deployment.addresses.registry), app.inject("/v1/gate"), signIn(wallet.address)];
    expect((await Promise.all(answers)).map(({ statusCode }) => statusCode)).to.deep.equal([429, 200, 200, 200]);
  });

  const drain = async (ask: (from: string) => Promise<{ statusCode: number }>) => {
    for (let count = 0; (await ask("127.0.0.1")).statusCode !== 429; count++) expect(count).to.be.below(DAY_COUNT);
  };
  /** Signs a Safe in, and returns a function that says who is signed in with its cookie. */
  const safeSession = async (owners = "0") => {
    service.rules.answer = ({ method, params }) => {
      const asksOwners = JSON.stringify(params).includes(id("getOwners()").slice(0, 10));
      const result = "0x1626ba7e".padEnd(66, asksOwners ? owners : "0");
      return ["eth_call", "eth_getCode"].includes(method) ? { result } : undefined;
    };
    const cookie = String((await signIn(ZeroAddress)).headers["set-cookie"]).split(";")[0]!;
    return async () => {
      const answer = await app.inject({ url: "/v1/session", headers: { cookie } });
      expect(answer.statusCode).to.equal(200);
      return answer.json<Session>().viewer?.address;
    };
  };

  it("gives one address at most half of the setting, also on the first day", async () => {
    for (let hour = 0; hour <= 24; hour += 8) {
      setAhead(60 * hour);
      for (const ask of Object.values(ways)) await drain(ask);
    }
    expect(service.calls.length).to.be.within(DAY_COUNT / 3, DAY_COUNT / 2);
  });

  it("lets a Safe read, sign in and stay so when pages have used their part, until its owners change", async () => {
    await drain(ways["questions about any account"]);
    expect((await read()).statusCode).to.equal(200);
    await drain(read);
    const viewer = await safeSession();
    for (let minute = 0; minute <= 70; minute += 5) {
      setAhead(minute);
      await drain(ways["questions about any account"]);
      expect(await viewer()).to.equal(ZeroAddress);
    }
    answerCalls(ZeroHash);
    setAhead(131);
    await drain(ways["questions about any account"]);
    expect(await viewer()).to.equal(undefined);
  });

  it("reads a Safe's owners once for many requests, also with a cookie of former owners", async () => {
    const former = await safeSession();
    service.calls.length = 0;
    expect(await Promise.all([former(), former()])).to.deep.equal([ZeroAddress, ZeroAddress]);
    setAhead(9);
    await former();
    expect(service.calls).to.have.length(2);
    const present = await safeSession("1");
    service.calls.length = 0;
    expect([await present(), await former(), await former()]).to.deep.equal([ZeroAddress, undefined, undefined]);
    expect(service.calls).to.have.length(2);
  });

  it("ends an action's search at once, with the server's reason", async () => {
    let searchCount = 0;
    const request = ({ method }: { method: string }) => {
      if (method !== "eth_getLogs") return Promise.resolve("0xffffff");
      searchCount++;
      return Promise.reject(Object.assign(new Error("try again later"), { code: "Chain_BudgetSpent" }));
    };
    const portal = new BrowserProvider({ request }, 0xffffff, { staticNetwork: true });
    const source = { provider: portal, deployment, contracts: contractsAt(deployment.addresses, portal) };
    expect([await modelNames(source).catch(String), searchCount]).to.deep.equal(["Error: try again later", 1]);
  });

  it("makes the portal wait for seconds, but not for hours", async () => {
    const outcomeAfter = (retrySec: number) => {
      let count = 0;
      const refusal = Object.assign(new Error(), { code: "Chain_BudgetSpent", retrySec });
      const relay = () => (++count < 3 ? Promise.reject(refusal) : Promise.resolve({ result: "read" }));
      return relayedRead(relay, "eth_blockNumber", []).catch(() => "refused");
    };
    expect([await outcomeAfter(0.01), await outcomeAfter(3_600)]).to.deep.equal(["read", "refused"]);
  });
});
