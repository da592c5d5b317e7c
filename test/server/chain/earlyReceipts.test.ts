import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { Wallet, ZeroHash, id, toQuantity, type JsonRpcProvider, type TransactionReceipt } from "ethers";

import { feeRulesOf } from "../../../server/chain/fees.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { startTransmitter } from "../../../server/chain/transmit.ts";
import { openSender } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { inclusionOf } from "../../../server/protocol/mined.ts";
import type { Store } from "../../../server/store/store.ts";
import { untilMined } from "../../../web/wallet/following.ts";
import { until } from "../../../world/until.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";
import { openStoreIn } from "../../worlds/database.ts";

// Nodes differ in what they show of a transaction whose block is not sealed yet.

const FEES = feeRulesOf({ maxFeeGwei: 500, bumpAfterSec: 60 });
const wallet = new Wallet(id("early payer"));
const callOf = (data: string) => ({ to: wallet.address, data });

describe("a transaction that a node shows before its block", () => {
  let folder: string;
  let store: Store;
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: JsonRpcProvider;
  let testCount = 0;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-early-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(async () => {
    testCount++;
    await store.db.query("truncate outbox cascade");
    chain = simulatedChain({ blockSec: 2 });
    chain.mineEmpty(5);
    service = await startService(chain);
    provider = await connectChain(service.url, chain.chainId);
  });
  afterEach(() => {
    provider.destroy();
    service.close();
  });

  /** The node counts the pool's transactions at `latest`, and gives each a receipt with these fields, or none. */
  const preconfirm = (fields: object | null) => {
    service.rules.answer = ({ method, params: [first, second] }) => {
      const minedCount = chain.blocks.flatMap(({ transactions }) => transactions).length;
      if (method === "eth_getTransactionCount" && second === "latest")
        return { result: toQuantity(minedCount + chain.pool.length) };
      if (method === "eth_getTransactionByHash") return { result: null };
      // A search for a replacement finds none, because this service has no blocks with whole transactions.
      if (second === true) return { result: { ...chain.blocks[Number(first)]!.header, transactions: [] } };
      if (method !== "eth_getTransactionReceipt" || !chain.pool.some(({ hash }) => hash === first)) return undefined;
      return { result: fields && { ...receiptOf(first as string, chain.blocks.length), ...fields } };
    };
  };
  const receiptOf = (transactionHash: string, blockNumber: number) => ({
    transactionHash,
    transactionIndex: "0x0",
    blockNumber: toQuantity(blockNumber),
    cumulativeGasUsed: "0x5208",
    gasUsed: "0x5208",
    effectiveGasPrice: "0x1",
    logs: [],
    status: "0x1",
  });
  /** Seals a block once the pool has had one transaction, and no other, for a while. */
  const seal = async () => {
    await until(() => chain.pool.length > 0, "a transaction", { limitMs: 5_000 });
    await sleep(150);
    expect(chain.pool).to.have.length(1);
    return chain.mine().hash;
  };
  const sendPlain = () => wallet.connect(provider).sendTransaction(callOf("0x01"));
  const sendAsCommand = (rules = FEES) => {
    const signer = new GasSigner(memorySigner(wallet.signingKey), provider);
    const where = { provider, signer, chainId: chain.chainId, stateFile: join(folder, `${testCount}.json`) };
    const sender = openSender({ ...rules, ...where, confirmationCount: 1, pollMs: 1 });
    return sender.send(callOf("0x01")).finally(() => sender.close());
  };

  const SENDERS: Record<string, () => Promise<TransactionReceipt>> = {
    "the keeper": () => send(sendPlain()),
    "a command": sendAsCommand,
    "the portal": async () => await untilMined(provider, await sendPlain(), { pollMs: 10, patienceMs: -1 }),
  };
  for (const [form, fields] of Object.entries({
    "a block hash of zero": { blockHash: ZeroHash },
    "no block hash": { blockHash: null },
    "no block at all": { blockHash: null, blockNumber: null },
    "a provisional hash and a failure that the block does not have": { blockHash: id("draft"), status: "0x0" },
    "only its nonce": null,
  })) {
    for (const [who, sendOne] of Object.entries(SENDERS))
      it(`with ${form}: ${who} takes the receipt of the sealed block`, async () => {
        preconfirm(fields);
        const [receipt, blockHash] = await Promise.all([sendOne(), seal()]);
        expect(receipt).to.include({ blockHash, status: 1 });
      });

    it(`with ${form}: the outbox holds its next call back, and sends each call once`, async () => {
      preconfirm(fields);
      const outbox = startTransmitter(store, wallet, provider, FEES);
      outbox.start(20);
      const calls = ["0x01", "0x02"].map((data) => outbox.transmit({ kind: "early", key: data, ...callOf(data) }));
      const sealing = async () => [await seal(), await seal()];
      const [receipts, hashes] = await Promise.all([Promise.all(calls), sealing()]).finally(() => outbox.stop());
      expect(receipts.map(({ blockHash }) => blockHash)).to.have.members(hashes);
    });
  }

  it("is sent again by a command if the sealed block lacks it", async () => {
    preconfirm({ blockHash: ZeroHash });
    const sending = sendAsCommand({ ...FEES, bumpAfterMs: 1_000 });
    await until(() => service.countOf("eth_getTransactionReceipt") > 8, "its early receipts");
    chain.pool.length = 0;
    chain.mine();
    const blockHash = await seal();
    expect(await sending).to.include({ blockHash });
  });

  it("ends a command with an error if no block is ever sealed", async () => {
    preconfirm({ blockHash: ZeroHash });
    const error = await sendAsCommand({ ...FEES, bumpAfterMs: 5 }).catch((thrown: unknown) => thrown);
    expect(error).to.include({ code: "Send_Stuck" });
  });

  it("is not mined while a wallet's `latest` is older than its block", async () => {
    const { hash } = await sendPlain();
    const kept = chain.blocks.at(-1)!.header;
    chain.mine();
    service.rules.answer = ({ params }) => (params[0] === "latest" ? { result: kept } : undefined);
    expect(await inclusionOf(provider, hash)).to.deep.equal({ isAnnounced: true });
  });

  it("is not mined while the node shows both receipt and block with a hash of zero", async () => {
    const { hash } = await sendPlain();
    const { header, number } = chain.mine();
    const receipt = { ...receiptOf(hash, number), blockHash: ZeroHash };
    service.rules.answer = ({ params }) => ({ result: params[0] === hash ? receipt : { ...header, hash: ZeroHash } });
    expect(await inclusionOf(provider, hash)).to.deep.equal({ isAnnounced: true });
  });

  it("stays announced under an outdated hash only if its block has it", async () => {
    const { hash } = await sendPlain();
    const [withIt, without] = [chain.mine(), chain.mine()];
    for (const block of [withIt, without]) {
      const result = { ...receiptOf(hash, block.number), blockHash: id("draft") };
      service.rules.answer = ({ params }) => (params[0] === hash ? { result } : undefined);
      expect(await inclusionOf(provider, hash)).to.deep.equal({ isAnnounced: block === withIt });
    }
  });

  it("costs one more request if its block is the newest", async () => {
    const { hash } = await sendPlain();
    chain.mine();
    service.forget();
    expect((await inclusionOf(provider, hash)).receipt?.hash).to.equal(hash);
    expect(service.calls).to.have.length(2);
  });
});
