import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, Wallet, encodeBytes32String, id, toQuantity, type JsonRpcProvider } from "ethers";

import { chainReader } from "../../../server/chain/chainReader.ts";
import { feeRulesOf } from "../../../server/chain/fees.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { openSender } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { transactionAt } from "../../../server/protocol/history.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain } from "../simulatedChain.ts";
import { openStoreIn } from "../../worlds/database.ts";

// What Nethermind, Reth, Besu, Nitro and the OP Stack's proxy answer, and what public reports say that nodes did.

const START_BLOCK = 10;
const addresses = Object.fromEntries(
  SYSTEM_CONTRACTS.map((name, place) => [name, `0x${(place + 1).toString(16).padStart(2, "0").repeat(20)}`]),
) as Deployment["addresses"];
const rpcError = (code: number, message: string) => ({ code, message });

describe("nodes other than Geth", () => {
  let folder: string;
  let store: Store;
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: JsonRpcProvider;
  let deployment: Deployment;
  let siteCount: number;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-other-nodes-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(async () => {
    await store.db.query("delete from blocks");
    siteCount = 0;
    chain = simulatedChain({ blockSec: 12 });
    chain.mineEmpty(START_BLOCK);
    service = await startService(chain);
    provider = await connectChain(service.url, chain.chainId, { startBlock: START_BLOCK, patienceMs: 3_000 });
    deployment = { chainId: chain.chainId, startBlock: START_BLOCK, addresses } as Deployment;
  });
  afterEach(() => {
    provider.destroy();
    service.close();
  });

  const site = () => {
    const args = [++siteCount, addresses.registry, "0x5553", encodeBytes32String(`site ${siteCount}`)];
    return eventLog(addresses.registry, "registry", "SiteRegistered", args);
  };
  /** Forty blocks with one event each, and a hundred without. */
  const mineHistory = () => {
    for (let i = 0; i < 40; i++) chain.mine([site()]);
    chain.mineEmpty(100);
  };
  const logsIn = (from: number, to: number) => chain.blocks.slice(from, to + 1).flatMap(({ logs }) => logs);
  const storedCount = async () => (await store.db.query("select 1 from events")).rows.length;
  const follower = () => startFollower({ store, provider, deployment });
  const expectAllRead = async () => {
    await follower().catchUp();
    expect(await storedCount()).to.equal(siteCount);
  };
  /** Changes the answers for ranges. */
  const onRanges = (change: (logs: object[]) => object[]) => {
    service.rules.answer = (call) => {
      if (!isRange(call)) return undefined;
      const { fromBlock, toBlock } = call.params[0] as { fromBlock: string; toBlock: string };
      return { result: change(logsIn(Number(fromBlock), Number(toBlock))) };
    };
  };

  // The limits are 20,000 events; here they are 10.
  const TOO_MANY: Record<string, (from: number, to: number) => object> = {
    Nethermind: () => rpcError(-32_005, "Too many logs requested. Max logs per response is 20000."),
    Besu: () => rpcError(-32_005, "Requested range exceeds maximum RPC range limit"),
    Erigon: () => rpcError(-32_602, "query returns too many logs, narrow your filter: 20000"),
    "Reth, which proposes the same range (base/base#2421)": (from, to) =>
      rpcError(-32_602, `query exceeds max results 20000, retry with the range ${from}-${to}`),
    "a proposal that is too large again (joshstevens19/rindexer#181)": (from, to) =>
      rpcError(-32_602, `Log response size exceeded. This should work: [${toQuantity(from)}, ${toQuantity(to - 1)}]`),
  };
  for (const [name, errorOf] of Object.entries(TOO_MANY))
    it(`the follower splits a range with too many events: ${name}`, async () => {
      mineHistory();
      service.rules.refuseRange = (from, to) =>
        logsIn(from, to).length > 10 ? { status: 200, error: errorOf(from, to) } : undefined;
      await expectAllRead();
    });

  it("an audit splits such a range at once: Nethermind", async () => {
    mineHistory();
    const refused = new Set<string>();
    let repeatCount = 0;
    service.rules.refuseRange = (from, to) => {
      if (logsIn(from, to).length <= 10) return undefined;
      // Gives in at the third repeat, so that the test does not wait for minutes.
      if (refused.has(`${from} ${to}`) && ++repeatCount >= 3) return undefined;
      refused.add(`${from} ${to}`);
      return { status: 200, error: TOO_MANY["Nethermind"]!(from, to) };
    };
    expect(await chainReader({ rpcUrl: service.url, deployment }).events(() => undefined)).to.have.length(40);
    expect(repeatCount, "unchanged requests after a refusal").to.equal(0);
  });

  it("a service that refuses eth_getBlockReceipts with 403, as Base's public ones do, still gives events", async () => {
    chain.mineEmpty(100);
    // Address and topic are both in the block's filter, but in different events.
    const stranger = { address: `0x${"ee".repeat(20)}`, topics: [id("Other()")], data: "0x" };
    chain.mine([site(), stranger]);
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, error: rpcError(-32_601, "rpc method is not whitelisted") });
    service.rules.reply = ([call]) => (call!.method === "eth_getBlockReceipts" ? { status: 403, body } : undefined);
    const filter = { address: addresses.registry, topics: stranger.topics, fromBlock: START_BLOCK };
    expect(await provider.getLogs(filter)).to.deep.equal([]);
  });

  it("the follower outlasts 'block is out of range' (ethereum-optimism/optimism#17688)", async () => {
    mineHistory();
    let count = 0;
    const error = rpcError(-32_019, "block is out of range");
    service.rules.answer = ({ method, params }) =>
      method === "eth_getBlockByNumber" && params[0] === toQuantity(150) && count++ < 2
        ? { status: 400, error }
        : undefined;
    await expectAllRead();
    expect(count).to.be.greaterThan(2);
  });

  it("the follower outlasts a range in a late node's future (ethereum/execution-apis#875)", async () => {
    mineHistory();
    let count = 0;
    const error = rpcError(-32_602, "requested block range is in the future");
    service.rules.refuseRange = (_, to) => (to > 140 && count++ < 3 ? { status: 200, error } : undefined);
    await expectAllRead();
  });

  it("no range runs backwards (ponder-sh/ponder#714, enviodev/hyperindex#263)", async () => {
    const one = follower();
    for (const count of [0, 1, 0, 2, 7, 0, 30]) {
      for (let i = 0; i < count; i++) chain.mine([site()]);
      if (count === 2) {
        chain.drop(1);
        chain.mineEmpty(2);
        siteCount--;
      }
      await one.turn(12_000);
    }
    expect(await storedCount()).to.equal(siteCount);
    const ranges = service.calls.filter(isRange).map(({ params }) => params[0] as Record<string, string>);
    expect(ranges.filter((range) => Number(range["fromBlock"]) > Number(range["toBlock"]))).to.deep.equal([]);
  });

  it("an event that comes twice is stored once, by the next turn at the latest (ponder-sh/ponder#2182)", async () => {
    mineHistory();
    onRanges((logs) => [...logs, ...logs.slice(-1)]);
    const one = follower();
    await one.catchUp().catch(() => undefined);
    service.forget();
    await one.catchUp();
    expect(await storedCount()).to.equal(siteCount);
  });

  it("an empty answer for an old range is noticed (base/node#487)", async () => {
    mineHistory();
    let count = 0;
    onRanges((logs) => (count++ === 0 ? [] : logs));
    const one = follower();
    await one.catchUp();
    // Half an hour passes, with honest answers.
    for (let i = 0; i < 15; i++) {
      chain.mineEmpty(10);
      await one.turn(12_000);
    }
    expect({ isCurrent: one.isCurrent(), count: await storedCount() }).to.deep.equal({ isCurrent: true, count: 40 });
  });

  it("a block whose filter is zero still gives its events (l2beat/l2beat#10113)", async () => {
    const one = follower();
    await one.catchUp();
    const { header } = chain.mine([site()]);
    Object.assign(header, { logsBloom: `0x${"00".repeat(256)}`, transactions: [id("one")] });
    await one.catchUp();
    expect(await storedCount()).to.equal(1);
  });

  it("a transaction is found although its event has a wrong index (0xsoniclabs/sonic#554)", async () => {
    const [own, other] = [id("own"), id("other")];
    service.rules.answer = ({ method }) =>
      method.startsWith("eth_getTransactionBy") ? { result: { hash: /Hash/.test(method) ? own : other } } : undefined;
    const place = { transactionHash: own, blockNumber: 5, transactionIndex: 2 };
    expect((await transactionAt(provider, place))?.hash).to.equal(own);
  });

  /** Sends one call with a command's sender. The chain makes a block whenever it has a transaction. */
  const sendOne = async (refusalOf: (sent: Transaction, count: number) => object | undefined) => {
    let count = 0;
    const { answer } = service.rules;
    service.rules.answer = (call) => {
      if (chain.pool.length > 0) chain.mine();
      const isSent = call.method === "eth_sendRawTransaction";
      const error = isSent ? refusalOf(Transaction.from(call.params[0] as string), count++) : undefined;
      return error === undefined ? answer(call) : { error };
    };
    const signer = new GasSigner(memorySigner(Wallet.createRandom().signingKey), provider);
    const rules = { ...feeRulesOf({ maxFeeGwei: 500, bumpAfterSec: 0.2 }), confirmationCount: 1, pollMs: 10 };
    const stateFile = join(folder, `${signer.address}.json`);
    const sender = openSender({ ...rules, provider, signer, chainId: chain.chainId, stateFile });
    try {
      expect((await sender.send({ to: addresses.registry, data: "0x12345678" })).status).to.equal(1);
    } finally {
      sender.close();
    }
  };

  it("a sequencer without a pool refuses a fee below its base fee (pyth-network/pyth-crosschain#829)", async () => {
    const error = rpcError(-32_000, "max fee per gas less than block base fee: maxFeePerGas: 3000000000");
    await sendOne(({ maxFeePerGas }) => (maxFeePerGas! < 3_500_000_000n ? error : undefined));
  });

  it("a delegated account waits for its turn (verdikta/verdikta-arbiter#29, base/base#2347)", async () => {
    const error = rpcError(-32_000, "in-flight transaction limit reached for delegated accounts");
    await sendOne((_, count) => (count === 0 ? error : undefined));
  });

  // The transaction offers 0.000813 ether; the node takes 0.0006.
  for (const [name, message] of [
    ["Geth", "tx fee (0.00 ether) exceeds the configured cap (0.0006 ether)"],
    ["Reth", "tx fee (813000000000000 wei) exceeds the configured cap (600000000000000 wei)"],
    ["Besu", "Transaction fee cap exceeded"],
  ] as const)
    it(`a lower fee cap is taken from the refusal: ${name}`, async () => {
      await sendOne(({ gasLimit, maxFeePerGas }) =>
        gasLimit * maxFeePerGas! > 6n * 10n ** 14n ? rpcError(-32_000, message) : undefined,
      );
    });
});
