import { expect } from "chai";
import { id, JsonRpcProvider, ZeroAddress } from "ethers";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { EXECUTION_TOPICS } from "../../../server/protocol/safe.ts";
import { platformSources } from "../../../server/readmodel/platformSources.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const CALL = { to: ZeroAddress, data: "0x" };
const [COIN, REGISTRY] = ["aa", "bb"].map((byte) => `0x${byte.repeat(20)}`) as [string, string];

describe("the API's reads of the chain for a visitor without a wallet", () => {
  let app: Api;
  let answer: () => Promise<unknown>;
  afterEach(() => app.close());

  const start = async (chainReadsPerMinute = 100) => {
    answer = () => Promise.resolve("0x01");
    const sample = sampleSources().deployment();
    const deployment = () => ({ ...sample, addresses: { ...sample.addresses, asset: COIN, registry: REGISTRY } });
    const sources = sampleSources({ askNode: () => answer(), deployment });
    app = await buildApp({ config: { ...testConfig(), chainReadsPerMinute }, sources });
  };
  const read = (method: string, ...params: unknown[]) =>
    app.inject({ method: "POST", url: "/v1/chain/reads", payload: { method, params } });
  const search = (address: string, ...topics: unknown[]) =>
    read("eth_getLogs", { address, topics, fromBlock: "0x0", toBlock: "latest" });

  it("pass what the portal needs, and nothing that sends or searches a whole token", async () => {
    await start();
    const passed = [
      read("eth_call", CALL, "latest"),
      read("eth_call", CALL, "0x1", { [COIN]: { code: "0x00" } }),
      search(REGISTRY),
      search(ZeroAddress, EXECUTION_TOPICS),
      search(ZeroAddress, INTERFACES.facility.getEvent("Pledged").topicHash),
    ];
    for (const one of await Promise.all(passed)) expect(one.json()).to.deep.equal({ result: "0x01" });
    const refused = [
      read("eth_sendRawTransaction", "0x00"),
      read("eth_sendTransaction", CALL),
      read("eth_getBlockByNumber", "latest", true),
      search(COIN),
      search(COIN, [...EXECUTION_TOPICS, id("Transfer(address,address,uint256)")]),
    ];
    for (const one of await Promise.all(refused)) expect(one.json()).to.include({ code: "Chain_ReadRefused" });
  });

  it("tell a contract's refusal, but not the node's own error", async () => {
    await start();
    const failing = (error: { code: number; message: string; data?: string }) => {
      const payload = { method: "eth_call", params: [CALL], id: 1, jsonrpc: "2.0" as const };
      answer = () => Promise.reject(JsonRpcProvider.prototype.getRpcError(payload, { id: 1, error }));
      return read("eth_call", CALL, "latest");
    };
    const error = { code: 3, message: "execution reverted", data: "0x12345678" };
    expect((await failing(error)).json()).to.deep.equal({ error });
    const away = await failing({ code: -32_000, message: "the key SECRET is over its quota" });
    expect([away.statusCode, away.body.includes("SECRET")]).to.deep.equal([503, false]);
  });

  it("refuse a call whose answer is huge", async () => {
    await start();
    answer = () => Promise.resolve(`0x${"00".repeat(1 << 20)}`);
    expect((await read("eth_call", CALL, "latest")).statusCode).to.equal(403);
  });

  it("keep the node busy with few reads at once", async () => {
    await start();
    let [count, mostCount] = [0, 0];
    answer = async () => {
      mostCount = Math.max(mostCount, ++count);
      await new Promise(setImmediate);
      return --count;
    };
    const answers = await Promise.all(Array.from({ length: 40 }, () => read("eth_call", CALL, "latest")));
    expect(answers.filter(({ statusCode }) => statusCode !== 200)).to.have.length(0);
    expect(mostCount).to.be.at.most(8);
  });

  for (const [limit, statuses] of [
    [1, [200, 429]],
    [0, [403, 403]],
  ] as const)
    it(`keep to a limit of ${limit} a minute`, async () => {
      await start(limit);
      const status = async () => (await read("eth_blockNumber")).statusCode;
      expect([await status(), await status()]).to.deep.equal(statuses);
    });
});

describe("a visitor's trial of a call", () => {
  const cases: [string, string | undefined, number[], boolean][] = [
    ["gets 50 million gas", undefined, [50_000_000], true],
    ["gets the gas of a transaction if the node refuses more", "gas limit too high", [50_000_000, 16_777_216], true],
    ["is not repeated after a revert", "execution reverted: no gas", [50_000_000], false],
    ["is not repeated if it runs out of gas", "out of gas", [50_000_000], false],
  ];
  for (const [what, message, expected, isAnswered] of cases)
    it(what, async () => {
      const asked: number[] = [];
      const send = (method: string, [{ gas }]: [{ gas: string }]) => {
        asked.push(Number(gas));
        if (message === undefined || Number(gas) <= 2 ** 24) return Promise.resolve("0x01");
        return Promise.reject(Object.assign(new Error(), { error: { code: -32_000, message }, payload: { method } }));
      };
      const sources = platformSources({ provider: { send } } as unknown as Parameters<typeof platformSources>[0]);
      const answer = await sources.askNode({ method: "eth_call", params: [CALL, "latest"] }).catch(() => undefined);
      expect([asked, answer === "0x01"]).to.deep.equal([expected, isAnswered]);
    });
});
