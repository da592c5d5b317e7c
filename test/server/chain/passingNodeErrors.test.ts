import { expect } from "chai";
import { id, JsonRpcProvider, SigningKey, Transaction, ZeroAddress } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { isOutage } from "../../../server/base/outage.ts";
import { chainReader } from "../../../server/chain/chainReader.ts";
import { finalNumber } from "../../../server/chain/finality.ts";
import { connectChain, connectFirst } from "../../../server/chain/provider.ts";
import type { RpcOptions } from "../../../server/chain/rpc.ts";
import { plain } from "../../../server/cli/deploy/run.ts";
import { startSender, type SendingRules } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

const CALL = { to: ZeroAddress, data: "0x" };
const INTERNAL = { error: { code: -32_603, message: "internal error" } };
const KEY = "access-key-of-the-service";
const saying = (message: string) => ({ error: { code: -32_000, message } });

describe("finding: a node's passing error ended a command or a service", () => {
  const closing = openClosing();
  const signer = new GasSigner(memorySigner(new SigningKey(id("sender"))));
  let chain: SimulatedChain;
  let node: RpcService, fallback: RpcService;
  let signed: readonly string[];

  beforeEach(async () => {
    chain = simulatedChain();
    chain.mineEmpty(20);
    signed = [];
    [node, fallback] = [await startService(chain), await startService(chain)];
    for (const service of [node, fallback]) {
      service.rules.reply = () => {
        if (chain.pool.length > 0) chain.mine();
        return undefined;
      };
      closing.add(() => service.close());
    }
  });
  afterEach(() => closing.close());

  const kept = (provider: JsonRpcProvider) => {
    closing.add(() => provider.destroy());
    return provider;
  };
  const connect = async (options: Partial<RpcOptions> = {}) =>
    kept(await connectChain(`${node.url}/${KEY}`, chain.chainId, options));
  const connectBoth = async () => kept(await connectFirst(`${node.url},${fallback.url}`, { ...chain, startBlock: 0 }));
  const senderOn = (provider: JsonRpcProvider, more: Partial<SendingRules> = {}) => {
    const rules = { confirmationCount: 1, pollMs: 1, bumpAfterMs: 60_000, maxFeePerGasWei: 10n ** 12n, ...more };
    return startSender(
      { provider, signer, chainId: chain.chainId, ...rules },
      { signed: () => signed, keep: (all) => void (signed = all), settle: () => void (signed = []) },
    );
  };
  const fail = (failing: string, answer: { error: object }, count = Infinity) => {
    node.rules.answer = ({ method }) => (method === failing && count-- > 0 ? answer : undefined);
  };
  const minedCount = () => chain.blocks.flatMap(({ transactions }) => transactions).length;

  describe("a command's transaction", () => {
    it("is sent once if the first request of each method fails", async () => {
      node.rules.answer = ({ method }) => (node.countOf(method) === 1 ? INTERNAL : undefined);
      await senderOn(await connect({ outageMs: 30_000 })).send(CALL);
      expect(minedCount()).to.equal(1);
    });

    it("is waited for while the node builds its index, although its nonce is used", async () => {
      fail("eth_getTransactionReceipt", saying("transaction indexing is in progress"), 10);
      const { blockNumber } = await senderOn(await connect({ outageMs: 0 })).send(CALL);
      expect([blockNumber, minedCount()]).to.deep.equal([21, 1]);
    });

    it("is found if the answer was lost, and the node refuses its repetition in unknown words", async () => {
      fail("eth_sendRawTransaction", saying("stale"));
      node.rules.reply = ([call]) => {
        if (call!.method !== "eth_sendRawTransaction" || minedCount() > 0) return undefined;
        chain.pool.push(Transaction.from(call!.params[0] as string));
        chain.mine();
        return { status: 504 };
      };
      expect((await senderOn(await connect()).send(CALL)).blockNumber).to.equal(21);
    });

    it("stays stored if the node fails for good, and the wait ends with the node's reason", async () => {
      fail("eth_getTransactionReceipt", saying("the disk is full"));
      const sender = senderOn(await connect({ outageMs: 0 }), { patienceMs: 20 });
      expect(await sender.send(CALL).catch(messageOf)).to.match(/no chain answers .* the disk is full/);
      expect(signed).to.have.length(1);
    });

    it("stays stored if the chain stands still before it is final", async () => {
      const sender = senderOn(await connect(), { confirmationCount: 2, patienceMs: 20 });
      expect(await sender.send(CALL).catch(codeOf)).to.equal("Send_NotFinal");
      chain.mine();
      expect((await sender.resume())?.blockNumber).to.equal(21);
    });

    it("is offered with higher fees if the node wants them, and the end names its reason", async () => {
      fail("eth_sendRawTransaction", saying("FeeTooLow"));
      const sender = senderOn(await connect(), { bumpAfterMs: 0 });
      expect(await sender.send(CALL).catch(messageOf)).to.contain("still not mined: FeeTooLow");
      expect(signed).to.have.length(9);
    });

    it("is still waited for if the node rejects only its version with higher fees", async () => {
      node.rules.reply = () => {
        if (node.countOf("eth_sendRawTransaction") > 4 && chain.pool.length > 0) chain.mine();
        return undefined;
      };
      const rejected = new Set<unknown>();
      node.rules.answer = ({ method, params: [raw] }) => {
        if (method !== "eth_sendRawTransaction" || raw === signed[0]) return undefined;
        rejected.add(raw);
        return saying("tx fee exceeds the configured cap");
      };
      await senderOn(await connect(), { bumpAfterMs: 0 }).send(CALL);
      expect([minedCount(), rejected.size]).to.deep.equal([1, 1]);
    });

    it("is named to the next command if the node still rejects it, also under the code of a rate limit", async () => {
      const message = "Sender account not authorized to send transactions";
      fail("eth_sendRawTransaction", { error: { code: -32_007, message } });
      const sender = senderOn(await connect({ patienceMs: 20 }), { patienceMs: 20 });
      expect(await sender.send(CALL).catch(messageOf)).to.contain(message);
      expect(await sender.resume().catch(messageOf)).to.match(/earlier command.*nonce 0.*not authorized/);
    });

    it("is refused at once, with the reason, if the service forbids it", async () => {
      const body = JSON.stringify({ id: 1, ...saying(`${KEY} may only read`) });
      node.rules.reply = ([call]) => (call!.method === "eth_sendRawTransaction" ? { status: 403, body } : undefined);
      const sender = senderOn(await connect(), { patienceMs: 2_000 });
      expect(await sender.send(CALL).catch(messageOf)).to.contain("status 403, … may only read");
      expect(node.countOf("eth_sendRawTransaction")).to.equal(1);
    });

    for (const method of ["eth_estimateGas", "eth_sendRawTransaction"])
      it(`is refused with the node's reason and without its access key, also in a deployment: ${method}`, async () => {
        fail(method, saying(`${KEY} may not deploy`));
        const error = await senderOn(await connect())
          .send(CALL)
          .catch((thrown: unknown) => thrown);
        for (const shown of [error, plain(error, "it failed")])
          expect(messageOf(shown)).to.contain(": … may not deploy");
        expect(node.countOf(method)).to.equal(1);
      });
  });

  describe("a fallback", () => {
    it("takes over in the middle of a command, but only when it has the last transaction", async () => {
      const provider = await connectBoth();
      await senderOn(provider).send(CALL);
      node.rules.answer = () => INTERNAL;
      fallback.rules.lateCount = (place) => (place < 3 ? 1 : 0);
      expect(await provider.getTransactionCount(signer.address)).to.equal(1);
      node.forget();
      await senderOn(provider).send(CALL);
      expect([node.calls.length, minedCount()]).to.deep.equal([0, 2]);
    });

    for (const method of ["eth_estimateGas", "eth_sendRawTransaction"])
      it(`takes over if the first node has an internal error in unknown words: ${method}`, async () => {
        fail(method, { error: { code: -32_603, message: "Internal error: database closed" } });
        await senderOn(await connectBoth()).send(CALL);
        expect(minedCount()).to.equal(1);
      });

    const UNFORWARDED = saying("failed to publish transaction to any of the forwarding targets");

    it("takes the transaction if the first node cannot reach the sequencer", async () => {
      fail("eth_sendRawTransaction", UNFORWARDED);
      await senderOn(await connectBoth()).send(CALL);
      expect(minedCount()).to.equal(1);
    });

    it("gets the same transaction and no other if the sequencer took it despite the first node's error", async () => {
      node.rules.answer = ({ method, params: [raw] }) => {
        if (method !== "eth_sendRawTransaction") return undefined;
        if (minedCount() === 0) chain.pool.push(Transaction.from(raw as string));
        return UNFORWARDED;
      };
      fallback.rules.answer = ({ method }) =>
        method === "eth_sendRawTransaction" ? saying("nonce too low") : undefined;
      const { blockNumber } = await senderOn(await connectBoth()).send(CALL);
      const offers = [...node.calls, ...fallback.calls].filter(({ method }) => method === "eth_sendRawTransaction");
      expect([blockNumber, offers.length, new Set(offers.map(({ params }) => params[0])).size]).to.eql([21, 2, 1]);
    });

    it("is not needed to keep a transaction until the node reaches the sequencer again", async () => {
      fail("eth_sendRawTransaction", UNFORWARDED);
      const sender = senderOn(await connect({ outageMs: 0 }), { patienceMs: 20, bumpAfterMs: 0 });
      expect(await sender.send(CALL).catch(codeOf)).to.equal("Chain_Unreachable");
      expect(signed).to.have.length(1);
      fail("eth_sendRawTransaction", UNFORWARDED, 0);
      expect((await sender.resume())?.blockNumber).to.equal(21);
    });

    it("takes over in a command if the first node has stopped following the chain", async () => {
      node.rules.lateCount = () => 10;
      expect(await (await connectBoth()).getBlockNumber()).to.equal(20);
    });

    it("does not hide from a command that its first node serves another chain", async () => {
      node.rules.answer = () => ({ result: "0x1" });
      expect(await connectBoth().catch(codeOf)).to.equal("Chain_WrongId");
    });

    it("gives the events if the first node fails only at these", async () => {
      fail("eth_getLogs", INTERNAL);
      await (await connectBoth()).send("eth_getLogs", [{ fromBlock: "0x0", toBlock: "0x9" }]);
      expect([node, fallback].map((one) => one.countOf("eth_getLogs"))).to.deep.equal([1, 1]);
    });

    it("serves an audit", async () => {
      node.rules.answer = () => INTERNAL;
      fallback.rules.answer = ({ method }) => (method === "eth_call" ? { result: "0x6" } : undefined);
      const deployment = { chainId: chain.chainId, addresses: { registry: ZeroAddress } } as Deployment;
      const reader = chainReader({ rpcUrl: `${node.url},${fallback.url}`, deployment, contracts: [] });
      expect(await reader.decimalCountOf(ZeroAddress)).to.equal(6);
    });
  });

  describe("a read that fails", () => {
    it("is repeated without the other calls of its batch", async () => {
      const provider = await connect({ outageMs: 30_000 });
      let count = 0;
      node.rules.answer = () => (++count === 2 ? INTERNAL : { result: "0x01" });
      expect(await Promise.all([provider.call(CALL), provider.call(CALL)])).to.deep.equal(["0x01", "0x01"]);
      expect(count).to.equal(3);
    });

    it("is repeated for the events of a single block, whose range cannot shrink", async () => {
      const provider = await connect();
      chain.mine([{ address: ZeroAddress, topics: [], data: "0x" }]);
      chain.mineEmpty(20);
      fail("eth_getLogs", INTERNAL, 1);
      expect(await provider.send("eth_getLogs", [{ fromBlock: "0x15", toBlock: "0x15" }])).to.have.length(1);
    });

    it("is an outage, which a starting service outlasts, unless the contract reverted", async () => {
      for (const provider of [await connect({ outageMs: 0 }), kept(new JsonRpcProvider(node.url))]) {
        fail("eth_call", INTERNAL);
        expect(await provider.call(CALL).catch(isOutage)).to.equal(true);
        fail("eth_call", saying("execution reverted"));
        expect(await provider.call(CALL).catch(isOutage)).to.equal(false);
      }
    });

    it("does not make a block final, as a missing tag does", async () => {
      const provider = await connect({ outageMs: 0 });
      const final = () => finalNumber(provider, 20, { confirmationCount: 1, finalTag: "safe" }).catch(codeOf);
      fail("eth_getBlockByNumber", INTERNAL);
      expect(await final()).to.equal("Chain_Unreachable");
      fail("eth_getBlockByNumber", saying("invalid block number"));
      expect(await final()).to.equal(20);
    });
  });

  it("shows no access key in an audit", async () => {
    fail("eth_call", saying(`unsupported for ${KEY}`));
    const deployment = { chainId: chain.chainId, addresses: { registry: ZeroAddress } } as Deployment;
    const reader = chainReader({ rpcUrl: `${node.url}/${KEY}`, deployment, contracts: [] });
    expect(await reader.decimalCountOf(ZeroAddress).catch(messageOf)).to.contain("unsupported for …");
  });

  it("does not repeat a request that could take effect twice", async () => {
    const provider = await connect({ outageMs: 30_000 });
    fail("eth_sendTransaction", INTERNAL, 1);
    expect(await provider.send("eth_sendTransaction", [CALL]).catch(codeOf)).to.equal("Chain_Unreachable");
  });
});
