import { expect } from "chai";
import { id, SigningKey, toQuantity, ZeroAddress } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { isOutage } from "../../../server/base/outage.ts";
import { suggestedFees } from "../../../server/chain/fees.ts";
import { OWN_BLOCK_MS } from "../../../server/chain/ownBlock.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { BEHIND_MS, isRecent, type LastSent } from "../../../server/cli/lastSent.ts";
import { ReplacingSigner } from "../../../server/cli/replacingSigner.ts";
import { startSender, type SendingRules } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

const CALL = { to: ZeroAddress, data: "0x" };
const FEE_RULES = { bumpAfterMs: 60_000, maxFeePerGasWei: 10n ** 12n };
const saying = (message: string, code = -32_000) => ({ error: { code, message } });

describe("a sender behind an address with a late node", () => {
  const closing = openClosing();
  const key = memorySigner(new SigningKey(id("sender")));
  let chain: SimulatedChain;
  let node: RpcService;
  let provider: SwitchingProvider;
  let signed: readonly string[];

  const start = async (chainId = 4_711) => {
    chain = simulatedChain({ chainId });
    chain.mineEmpty(20);
    const service = (node = await startService(chain));
    node.rules.reply = () => {
      if (chain.pool.length > 0) chain.mine([{ address: ZeroAddress, topics: [], data: "0x" }]);
      return undefined;
    };
    const connected = (provider = await connectChain(node.url, chainId, { outageMs: 0 }));
    signed = [];
    closing.add(() => service.close());
    closing.add(() => connected.destroy());
  };
  beforeEach(() => start());
  afterEach(() => closing.close());

  const senderWith = (more: Partial<SendingRules> = {}) =>
    startSender(
      {
        provider,
        signer: new GasSigner(key),
        chainId: chain.chainId,
        confirmationCount: 1,
        pollMs: 5,
        ...FEE_RULES,
        ...more,
      },
      { signed: () => signed, keep: (all) => void (signed = all), settle: () => void (signed = []) },
    );
  /** The next requests reach a node without the newest block. */
  const beLate = (count: number) => (node.rules.lateCount = () => (count-- > 0 ? 1 : 0));
  /** The next requests reach a node that lacks whichever block they name. */
  const lackBlock = (count: number) =>
    (node.rules.answer = ({ method }) =>
      count-- <= 0 ? undefined : method === "eth_getBlockByNumber" ? { result: null } : saying("header not found"));
  const lastParams = () => node.calls.at(-1)!.params;
  const sentNonces = () => chain.blocks.flatMap(({ transactions }) => transactions.map(({ nonce }) => nonce));

  describe("reads", () => {
    it("any state at a block that another node has named, and that block itself, although it has sent nothing", async () => {
      const head = toQuantity(await provider.getBlockNumber());
      const reads: [string, unknown[]][] = [
        ["eth_getCode", [ZeroAddress, head]],
        ["eth_getTransactionCount", [ZeroAddress, head]],
        ["eth_getBlockByNumber", [head, false]],
      ];
      for (const [method, params] of reads) {
        lackBlock(1);
        expect(await provider.send(method, params), method).not.to.equal(null);
        expect(node.calls.slice(-2).map((call) => call.method)).to.deep.equal([method, method]);
      }
    });

    const HEADS = {
      number: () => provider.getBlockNumber(),
      header: async () => (await provider.getBlock("latest"))!.number,
    };
    for (const [kind, readHead] of Object.entries(HEADS))
      it(`a block that was named before a late node gave an older ${kind} as the newest`, async () => {
        const head = await readHead();
        beLate(2);
        expect(await readHead()).to.equal(head - 1);
        expect((await provider.getBlock(head))?.number).to.equal(head);
        const callCount = node.calls.length;
        expect(await provider.getBlock(head + 1)).to.equal(null);
        expect(node.calls.length, "a block that nobody has named is asked for once").to.equal(callCount + 1);
      });

    it("such a block with its transactions, if they were asked for", async () => {
      const params = [toQuantity(await provider.getBlockNumber()), true];
      lackBlock(1);
      await provider.send("eth_getBlockByNumber", params);
      expect(node.calls.slice(-2).map((call) => call.params)).to.deep.equal([params, params]);
    });

    it("a missing block only once, a minute after a false head", async () => {
      node.rules.answer = () => ({ result: "0xffff" });
      await provider.getBlockNumber();
      node.rules.answer = () => undefined;
      const { now } = Date;
      closing.add(() => void (Date.now = now));
      Date.now = () => now() + 61_000;
      const head = await provider.getBlockNumber();
      const callCount = node.calls.length;
      expect([await provider.getBlock(head + 1), node.calls.length]).to.deep.equal([null, callCount + 1]);
    });

    it("for longer than a service does, if it is a command", async () => {
      const command = await connectChain(node.url, chain.chainId, { outageMs: 30_000 });
      closing.add(() => command.destroy());
      lackBlock(4);
      expect(await command.getCode(ZeroAddress, 20)).to.equal("0x");
    });

    it("state at its own block, and asks again while a node lacks that", async () => {
      await senderWith().send(CALL);
      const reads: [string, unknown[], unknown[]][] = [
        ["eth_estimateGas", [CALL], [CALL, "0x15"]],
        ["eth_call", [CALL, "latest", {}], [CALL, "0x15", {}]],
        ["eth_getBalance", [ZeroAddress, "latest"], [ZeroAddress, "0x15"]],
        ["eth_getCode", [ZeroAddress, "latest"], [ZeroAddress, "0x15"]],
        ["eth_getCode", [ZeroAddress, "0x14"], [ZeroAddress, "0x14"]],
        ["eth_getStorageAt", [ZeroAddress, "0x0", "latest"], [ZeroAddress, "0x0", "0x15"]],
        ["eth_getTransactionCount", [ZeroAddress, "pending"], [ZeroAddress, "pending"]],
      ];
      for (const [method, given, sent] of reads) {
        let count = 0;
        node.rules.answer = () => (count++ === 0 ? saying("header not found") : { result: "0x01" });
        expect([await provider.send(method, given), lastParams()], method).to.deep.equal(["0x01", sent]);
      }
    });

    it("no head, header, search or transaction from before its own block", async () => {
      const receipt = await senderWith().send(CALL);
      const reads = [
        () => provider.getBlockNumber(),
        async () => (await provider.getBlock("latest"))?.number,
        async () => (await provider.getBlock(21))?.number,
        async () => (await provider.getLogs({ fromBlock: 19 }))[0]?.blockNumber,
        async () => (await provider.getTransactionReceipt(receipt.hash))?.blockNumber,
      ];
      for (const read of reads) {
        beLate(2);
        expect(await read(), String(read)).to.equal(21);
      }
    });

    it("in batches, and without asking for the head", async () => {
      await senderWith().send(CALL);
      node.forget();
      let requestCount = 0;
      node.rules.reply = () => {
        requestCount++;
        return undefined;
      };
      node.rules.answer = () => ({ result: "0x01" });
      await Promise.all(Array.from({ length: 100 }, () => provider.call(CALL)));
      expect([node.calls.length, requestCount]).to.deep.equal([100, 10]);
    });

    it("at `latest` if the node takes no block or has dropped its state, but not after a revert", async () => {
      await senderWith().send(CALL);
      const estimate = (refusal: object) => {
        node.rules.answer = ({ params }) => (params.length > 1 ? refusal : undefined);
        return provider.estimateGas(CALL).catch(() => "refused");
      };
      expect(await estimate(saying("too many arguments, want at most 1", -32_602))).to.equal(21_000n);
      expect(await estimate(saying("missing trie node"))).to.equal(21_000n);
      expect(await estimate(saying("execution reverted"))).to.equal("refused");
      expect(await estimate(saying("gas required exceeds allowance (50000000)"))).to.equal("refused");
    });

    it("at a newer block once a node has named it", async () => {
      await senderWith().send(CALL);
      chain.mineEmpty(3);
      await provider.getBlockNumber();
      await provider.getCode(ZeroAddress);
      expect(lastParams()[1]).to.equal("0x18");
    });

    it("today's state after it has settled an old transaction", async () => {
      await senderWith({ confirmationCount: 2, patienceMs: 1 }).send(CALL).catch(messageOf);
      chain.mineEmpty(50);
      await senderWith().resume();
      await provider.getCode(ZeroAddress);
      expect(lastParams()[1]).to.equal(toQuantity(71));
    });

    it("at `latest` again when the time is over, also if the block never comes", async () => {
      provider.keepTo({ number: 99, atMs: Date.now() - OWN_BLOCK_MS + 200 });
      node.rules.answer = ({ params }) => (params[1] === "0x63" ? saying("header not found") : undefined);
      expect(await Promise.all([provider.getCode(ZeroAddress), provider.getBlockNumber()])).to.deep.equal(["0x", 20]);
    });

    it("at `latest` if the clock was set back since", async () => {
      provider.keepTo({ number: 10, atMs: Date.now() + 3_600_000 });
      await provider.getCode(ZeroAddress);
      expect(lastParams()[1]).to.equal("latest");
    });

    it("at `latest` on a local chain, and after somebody else's receipt", async () => {
      const { hash } = await new GasSigner(key, provider).sendTransaction(CALL);
      await provider.getTransactionReceipt(hash);
      await provider.getCode(ZeroAddress);
      expect(lastParams()[1]).to.equal("latest");
      await start(31_337);
      await senderWith().send(CALL);
      await provider.getCode(ZeroAddress);
      expect(lastParams()[1]).to.equal("latest");
    });
  });

  describe("signs", () => {
    const recordOf = (sent: LastSent) => ({ read: () => (isRecent(sent) ? sent : undefined), keep: () => undefined });
    const countLate = (count: number) => {
      node.rules.answer = ({ method }) =>
        method === "eth_getTransactionCount" && count-- > 0 ? { result: "0x0" } : undefined;
    };

    it("no nonce that the command before has used", async () => {
      await new GasSigner(key, provider).sendTransaction(CALL);
      countLate(5);
      await senderWith({ lastSent: recordOf({ nonce: 0, atMs: Date.now() }) }).send(CALL);
      expect(sentNonces()).to.deep.equal([0, 1]);
    });

    it("no nonce above the node's count if that transaction was dropped", async () => {
      const dropped = () => recordOf({ nonce: 7, atMs: Date.now() - BEHIND_MS + 100 });
      await senderWith({ lastSent: dropped() }).send(CALL);
      await new ReplacingSigner(key, provider, FEE_RULES, dropped()).sendTransaction(CALL);
      chain.mine();
      expect(sentNonces()).to.deep.equal([0, 1]);
    });

    it("no nonce twice as a keeper", async () => {
      const keeper = new ReplacingSigner(key, provider, FEE_RULES);
      await keeper.sendTransaction(CALL);
      countLate(3);
      expect((await keeper.sendTransaction({ ...CALL, data: "0x01" })).nonce).to.equal(1);
    });

    it("an attestation, and then reads at its block and leaves its nonce", async () => {
      const kept: LastSent[] = [];
      const auditor = new ReplacingSigner(key, provider, FEE_RULES, {
        read: () => undefined,
        keep: (one) => kept.push(one),
      });
      const { hash } = await auditor.sendTransaction(CALL);
      auditor.noteMined((await provider.getTransactionReceipt(hash))!);
      await provider.getCode(ZeroAddress);
      expect([lastParams()[1], kept[0]?.nonce, kept[0]?.blockNumber]).to.deep.equal(["0x15", 0, 21]);
    });
  });

  describe("offers as its tip", () => {
    const REFUSED = saying("the method is not allowed", -32_601);
    const tipWith = async (tip: object, price: object) => {
      node.rules.answer = ({ method }) => ({ eth_maxPriorityFeePerGas: tip, eth_gasPrice: price })[method];
      return (await suggestedFees(provider)).fees.priorityFeePerGasWei;
    };
    const priceOf = (wei: number) => ({ result: toQuantity(wei) });

    it("what the node names, or else its price less the base fee", async () => {
      expect(await tipWith(priceOf(5), REFUSED)).to.equal(5n);
      for (const tip of [REFUSED, saying("internal error", -32_603), { result: null }])
        expect(await tipWith(tip, priceOf(10 ** 9 + 7))).to.equal(7n);
      expect(await tipWith(REFUSED, priceOf(10 ** 9 - 1))).to.equal(0n);
    });

    it("nothing if the node names neither, which is an outage", async () => {
      const error = await tipWith(REFUSED, REFUSED).catch((thrown: unknown) => thrown);
      expect(isOutage(error)).to.equal(true);
      expect(messageOf(error)).to.match(/neither a tip nor a price .*not allowed.*use another node/);
    });
  });
});
