import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { Transaction, Wallet, id } from "ethers";

import { paceOf } from "../../../server/chain/pace.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { RpcOptions, SwitchingProvider } from "../../../server/chain/rpc.ts";
import { isLimit } from "../../../server/chain/rpcError.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import { until } from "../../../world/until.ts";
import { failureOf } from "../keys/bench.ts";
import { startService, type Reply, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

const addresses = Object.fromEntries(
  SYSTEM_CONTRACTS.map((name) => [name, `0x${"44".repeat(20)}`]),
) as Deployment["addresses"];

/** How services say that there were too many requests. */
const LIMITS: Record<string, Reply> = {
  "429 and a time": { status: 429, headers: { "retry-after": "1" } },
  "429 and a date": { status: 429, headers: { "retry-after": new Date(0).toUTCString() } },
  "an error of EIP-1474": {
    body: '{"jsonrpc":"2.0","id":1,"error":{"code":-32005,"message":"project ID request rate exceeded","data":{"rate":{"backoff_seconds":0.1}}}}',
  },
  "an error with its own code": {
    body: '{"jsonrpc":"2.0","id":1,"error":{"code":429,"message":"Your app has exceeded its compute units per second capacity."}}',
  },
};

describe("a service's limit of requests", () => {
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: SwitchingProvider;
  /** As long as this is above zero, requests are refused. */
  let refusedCount: number;

  beforeEach(async () => {
    chain = simulatedChain();
    chain.mineEmpty(20);
    service = await startService(chain);
    refusedCount = 0;
  });
  afterEach(() => {
    provider.destroy();
    service.close();
  });
  const connect = async (options: Partial<RpcOptions> = {}) =>
    (provider = await connectChain(service.url, chain.chainId, options));
  const refuse = (reply: Reply, count: number) => {
    refusedCount = count;
    service.rules.reply = () => (refusedCount-- > 0 ? reply : undefined);
  };

  for (const [name, reply] of Object.entries(LIMITS))
    it(`is waited for: ${name}`, async () => {
      await connect();
      refuse(reply, 2);
      const asked = Array.from({ length: 5 }, () => provider.getBlockNumber());
      expect(await Promise.all(asked)).to.deep.equal([20, 20, 20, 20, 20]);
      expect(service.calls.length).to.be.lessThan(20);
    });

  it("fails at once when the service asks for more time than a request may take, and is not asked meanwhile", async () => {
    await connect({ patienceMs: 500 });
    refuse({ status: 402, headers: { "retry-after": "3600" } }, 100);
    expect((await failureOf(() => provider.getBlockNumber())).message).to.contain("its limit of requests is exceeded");
    const count = service.calls.length;
    await failureOf(() => provider.getBlockNumber());
    expect(service.calls.length).to.equal(count);
  });

  it("is not confused with a contract's error that mentions a limit", () => {
    expect(isLimit({ code: 3, message: "execution reverted: quota exceeded" })).to.equal(false);
    expect(isLimit({ code: -32_005, message: "query returned more than 10000 results" })).to.equal(false);
    expect(isLimit({ code: -32_005, message: "limit exceeded" })).to.equal(true);
  });

  describe("a transaction that is sent", () => {
    const wallet = new Wallet(id("payer"));
    const pause = () => send(contractsAt(addresses, wallet.connect(provider)).facilities.pause({ gasLimit: 50_000 }));

    it("does not fail when the service refuses to answer about it, and few questions are asked", async () => {
      await connect({ patienceMs: 100 });
      service.rules.answer = ({ method }) => {
        if (method !== "eth_getTransactionReceipt" || refusedCount-- <= 0) return undefined;
        return { error: { code: -32_005, message: "limit exceeded", data: { rate: { backoff_seconds: 0.2 } } } };
      };
      refusedCount = 3;
      const mined = until(() => chain.pool.length > 0, "the transaction")
        .then(() => sleep(2_000))
        .then(() => chain.mine());
      const receipt = await pause();
      await mined;
      expect(receipt.blockNumber).to.equal(21);
      expect(service.countOf("eth_getTransactionReceipt")).to.be.lessThan(15);
    });

    it("is sent once when the answer to it was lost", async () => {
      // Two addresses of one chain: the first takes the transaction, then the connection breaks.
      const urls = [`${service.url}/one`, `${service.url}/two`];
      provider = await connectChain(urls, chain.chainId);
      service.rules.reply = ([call]) => {
        if (call!.method !== "eth_sendRawTransaction" || chain.pool.length > 0) return undefined;
        chain.pool.push(Transaction.from(call!.params[0] as string));
        return { status: 502, body: "bad gateway" };
      };
      const raw = await wallet.signTransaction({
        type: 2,
        chainId: chain.chainId,
        nonce: 0,
        gasLimit: 21_000,
        to: wallet.address,
      });
      const hash: unknown = await provider.send("eth_sendRawTransaction", [raw]);
      expect(await provider.send("eth_sendRawTransaction", [raw])).to.equal(hash);
      expect(chain.pool).to.have.length(1);
      chain.mine();
      expect(await provider.send("eth_sendRawTransaction", [raw])).to.equal(hash);
    });
  });

  it("requests are counted by method", async () => {
    await connect();
    await provider.getBlockNumber();
    await provider.getBlockNumber();
    expect(Object.fromEntries(provider.requestCounts())).to.deep.equal({ eth_chainId: 2, eth_blockNumber: 2 });
  });
});

describe("how often the chain is asked", () => {
  const providerOf = (blockSec: number | undefined) => ({
    getBlock: (tag: number | "latest") => {
      if (blockSec === undefined) return Promise.reject(new Error("no answer"));
      const number = tag === "latest" ? 5_000 : tag;
      return Promise.resolve({ number, timestamp: number * blockSec });
    },
  });

  it("follows its blocks, or the setting; a developer's own chain is asked every second", async () => {
    const followMs = async (blockSec: number | undefined, pollSec?: number, chainId = 1) =>
      (await paceOf(providerOf(blockSec), chainId, pollSec)).followMs;
    expect(await followMs(12)).to.equal(12_000);
    expect(await followMs(2)).to.equal(30_000);
    expect(await followMs(2, 1)).to.equal(1_000);
    expect(await followMs(undefined)).to.equal(12_000);
    expect(await followMs(12, undefined, 31_337)).to.equal(1_000);
  });

  it("is short where the blocks of the usual interval would outrun the node's states", async () => {
    const followMs = async (blockSec: number, stateCount: number) => {
      const getBalance = (_: string, tag: number) =>
        5_000 - tag < stateCount ? Promise.resolve(0n) : Promise.reject(new Error("missing trie node"));
      return (await paceOf({ ...providerOf(blockSec), getBalance }, 1, undefined)).followMs;
    };
    expect(await followMs(0.2, 128)).to.equal(5_000);
    expect(await followMs(0.2, Infinity)).to.equal(30_000);
    expect(await followMs(2, 128)).to.equal(30_000);
  });
});
