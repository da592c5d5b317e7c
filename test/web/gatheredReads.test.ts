import { expect } from "chai";
import { toBeHex } from "ethers";
import { network } from "hardhat";

import { answerOr } from "../../server/protocol/contracts.ts";
import { failureOf, openChain, type Chain } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";

type Request = Parameters<Eip1193Provider["request"]>[0];

describe("portal: a preview's reads", () => {
  const SPENDERS = [1, 2, 3].map((place) => toBeHex(0x1000 + place, 20));
  let node: Eip1193Provider;
  let answer: (request: Request) => Promise<unknown>;
  let sent: Request[];
  let chain: Chain;
  const coin = () => chain.contracts.classToken(chain.addresses.asset);
  const allowances = () => Promise.all(SPENDERS.map((spender) => coin().allowance(chain.account, spender)));
  const sentOf = (method: string) => sent.filter((one) => one.method === method);
  const leaveChain = () => {
    answer = (request) => (request.method === "eth_chainId" ? Promise.resolve("0x1") : node.request(request));
  };
  const faultOf = (work: Promise<unknown>) =>
    work.then(
      () => "none",
      (error: unknown) => failureOf(error).code,
    );

  beforeEach(async () => {
    const { provider, ethers } = await network.create();
    const [owner] = await ethers.getSigners();
    const token = await ethers.deployContract("TestStable");
    for (const [place, spender] of SPENDERS.entries()) await token.approve(spender, place + 1);
    const addresses = new Proxy({}, { get: () => token.target }) as Chain["addresses"];
    node = { request: (request) => provider.request(request) };
    [sent, answer] = [[], (request) => node.request(request)];
    const request = (asked: Request) => {
      sent.push(asked);
      return answer(asked);
    };
    const deployment = { id: "", startBlock: 0, facilities: [], indexFeeds: [], chainId: 31_337, addresses };
    chain = await openChain({ request }, owner!.address, deployment);
    sent = [];
  });

  it("are sent together and once, with a check of the network before and after", async () => {
    const twice = await chain.reading(async () => [...(await allowances()), ...(await allowances())]);
    expect(twice).to.deep.equal([1n, 2n, 3n, 1n, 2n, 3n]);
    expect([sentOf("eth_call").length, sentOf("eth_chainId").length]).to.deep.equal([1, 2]);
  });

  it("are not kept for the steps, nor for the next preview", async () => {
    await chain.reading(allowances);
    await coin().approve(SPENDERS[0]!, 9n);
    expect([await allowances(), await chain.reading(allowances)].map(([first]) => first)).to.deep.equal([9n, 9n]);
  });

  it("give a view that reverts its own error", async () => {
    const both = () => Promise.all([answerOr(chain.contracts.registry.lotCount(), "reverted"), allowances()]);
    expect(await chain.reading(both)).to.deep.equal(["reverted", [1n, 2n, 3n]]);
  });

  it("are sent singly to a node that refuses or ignores state overrides", async () => {
    const ignore = ({ method, params }: Request) => node.request({ method, params: (params as unknown[]).slice(0, 2) });
    for (const react of [ignore, () => Promise.reject(new Error("too many arguments"))]) {
      answer = (request) => ((request.params as unknown[]).length > 2 ? react(request) : node.request(request));
      expect(await chain.reading(allowances)).to.deep.equal([1n, 2n, 3n]);
    }
  });

  it("are repeated singly if they came close to their common limit of gas", async () => {
    await node.request({ method: "hardhat_setCode", params: [SPENDERS[0], "0xfe"] }); // uses all gas that it gets
    const greedy = () => faultOf(chain.contracts.classToken(SPENDERS[0]!).totalSupply());
    const [, found] = await chain.reading(() => Promise.all([greedy(), allowances()]));
    expect([found, sentOf("eth_call").length]).to.deep.equal([[1n, 2n, 3n], 5]);
  });

  it("do not count if the wallet changes its chain meanwhile", async () => {
    expect(await faultOf(chain.reading(() => allowances().then(leaveChain)))).to.equal("Wallet_OtherChain");
  });

  it("do not replace the check before each send, which also names the chain", async () => {
    await chain.reading(allowances);
    await coin().approve(SPENDERS[0]!, 8n);
    leaveChain();
    expect(await faultOf(coin().approve(SPENDERS[0]!, 9n))).to.equal("Wallet_OtherChain");
    const chains = sentOf("eth_sendTransaction").map(({ params }) => (params as [{ chainId: string }])[0].chainId);
    expect(chains).to.deep.equal(["0x7a69"]);
  });
});
