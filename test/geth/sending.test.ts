import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, Wallet, id, parseEther, type TransactionLike } from "ethers";

import { startGeth, type GethOptions } from "../../scripts/rehearse/geth.ts";
import { startProvider } from "../../scripts/rehearse/provider.ts";
import { openClosing } from "../../server/base/closing.ts";
import { codeOf, messageOf } from "../../server/base/failure.ts";
import { connectChain } from "../../server/chain/provider.ts";
import { startTransmitter } from "../../server/chain/transmit.ts";
import { ReplacingSigner } from "../../server/cli/replacingSigner.ts";
import { startSender } from "../../server/cli/sender.ts";
import { GasSigner } from "../../server/keys/gasSigner.ts";
import { memorySigner } from "../../server/keys/signer.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import { send } from "../../server/protocol/contracts.ts";
import { CALL_DATA_BYTES } from "../../server/protocol/gasLimit.ts";
import { enqueue, itemByKey, markSent } from "../../server/store/outbox.ts";
import { until } from "../../world/until.ts";
import { openStoreIn } from "../worlds/database.ts";

const GWEI = 10n ** 9n;
const RULES = { maxFeePerGasWei: 500n * GWEI, bumpAfterMs: 50, confirmationCount: 1 };
/** Creates a contract that counts its calls in slot 0, and reverts unless their data begins with zeros. */
const COUNTER = "0x73600035601057600160005401600055005b5f5ffd6000526014600cf3";
const zeros = (byteCount: number) => `0x${"00".repeat(byteCount)}`;

describe("sending to Geth", () => {
  const closing = openClosing();
  const wallet = new Wallet(id("sender"));
  const signer = new GasSigner(memorySigner(wallet.signingKey));
  afterEach(() => closing.close());

  async function start(options: Partial<GethOptions> = {}) {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-geth-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    const geth = await startGeth({ fork: "osaka", folder, ...options }, closing);
    await geth.fund([wallet.address], parseEther("10"));
    const front = await startProvider(geth);
    closing.add(() => front.close());
    const { chainId } = geth;
    const provider = await connectChain(front.url, chainId);
    closing.add(() => provider.destroy());
    const to = (await send(wallet.connect(provider).sendTransaction({ data: COUNTER }))).contractAddress!;
    const fees = { gasLimit: 200_000, maxFeePerGas: 2n * GWEI, maxPriorityFeePerGas: GWEI / 100n };
    const sign = (given: TransactionLike) =>
      wallet.signTransaction({ chainId, nonce: 1, to, data: "0x00", ...fees, ...given });
    const senderOf = (signed: readonly string[]) =>
      startSender(
        { provider, signer, chainId, pollMs: 20, ...RULES },
        { signed: () => signed, keep: (all) => void (signed = all), settle: () => void (signed = []) },
      );
    const callCount = async () => Number(await provider.getStorage(to, 0));
    return { folder, geth, provider, to, sign, senderOf, callCount };
  }
  type Stage = Awaited<ReturnType<typeof start>>;

  /** Each finds a stored transaction, sends one more call, and returns whether it says that the first took effect. */
  const senders = {
    async "a command"({ senderOf, to }: Stage, raw: string) {
      const sender = senderOf([raw]);
      const receipt = await sender.resume();
      await sender.send({ to, data: "0x00" });
      return receipt !== undefined;
    },
    async "an oracle"({ folder, provider, to }: Stage, raw: string) {
      const store = await openStoreIn(folder);
      closing.add(() => store.close());
      const { data, hash } = Transaction.from(raw);
      const own = { kind: "test", sender: wallet.address as Hex };
      const item = async (key: string) => (await itemByKey(store.db, key))!;
      await enqueue(store.db, { ...own, key: "stored", request: { to, data } });
      await markSent(store.db, (await item("stored")).id, { nonce: 1n, rawTx: raw as Hex, txHash: hash as Hex });
      await enqueue(store.db, { ...own, key: "next", request: { to, data: "0x00" } });
      const transmitter = startTransmitter(store, signer, provider, { ...RULES, resendMs: 0 });
      closing.add(() => transmitter.stop());
      transmitter.start(20);
      await until(async () => (await item("next")).status === "done", "the next call is done");
      return (await item("stored")).status === "done";
    },
  };

  const stored: [string, TransactionLike, boolean, Partial<GethOptions>?][] = [
    ["offers more than one ether", { gasLimit: 10_000_000, maxFeePerGas: 101n * GWEI }, true],
    ["offers more than a lower fee cap", { gasLimit: 10_000_000 }, true, { flags: ["--rpc.txfeecap=0.01"] }],
    ["is above the cap of gas", { gasLimit: 20_000_000 }, true],
    ["fits no block", { gasLimit: 200_000_001 }, true, { fork: "amsterdam" }],
    ["is too large", { data: zeros(131_072), gasLimit: 2_000_000 }, false],
    ["is rejected, and would revert now", { data: "0x01", gasLimit: 20_000_000 }, false],
  ];
  for (const [who, goOn] of Object.entries(senders))
    describe(`${who} with a stored transaction`, () => {
      for (const [what, fields, isSent, options] of stored)
        it(`${isSent ? "renews" : "cancels"} one that ${what}`, async () => {
          const stage = await start(options);
          const raw = await stage.sign(fields);
          expect(await stage.provider.broadcastTransaction(raw).catch(codeOf)).to.equal("Chain_Rejected");
          expect([await goOn(stage, raw), await stage.callCount()]).to.deep.equal([isSent, isSent ? 2 : 1]);
        });

      for (const isSent of [true, false])
        it(`${isSent ? "renews one" : "cancels a reverting one"} that the fork made invalid in the pool`, async () => {
          const amsterdamAt = Math.floor(Date.now() / 1_000) + 3_600;
          const stage = await start({ amsterdamAt });
          const raw = await stage.sign({ data: (isSent ? "0x00" : "0x01").padEnd(20_002, "0") });
          const direct = await connectChain(stage.geth.url, stage.geth.chainId);
          closing.add(() => direct.destroy());
          await direct.broadcastTransaction(raw);
          await stage.geth.untilPooled(raw);
          await stage.geth.mine(amsterdamAt);
          expect(await direct.getTransactionCount(wallet.address)).to.equal(1);
          expect([await goOn(stage, raw), await stage.callCount()]).to.deep.equal([isSent, isSent ? 2 : 1]);
        });
    });

  describe("a program that stores no transactions", () => {
    const amsterdamAt = Math.floor(Date.now() / 1_000) + 86_400;
    async function behind(fields: TransactionLike, rules = {}) {
      const { geth, sign, to, callCount } = await start({ amsterdamAt });
      const direct = await connectChain(geth.url, geth.chainId);
      closing.add(() => direct.destroy());
      const raw = await sign(fields);
      await direct.broadcastTransaction(raw);
      await geth.untilPooled(raw);
      const own = new ReplacingSigner(memorySigner(wallet.signingKey), direct, { ...RULES, ...rules });
      return { geth, direct, callCount, call: () => own.sendTransaction({ to, data: "0x00" }) };
    }

    const stuck: [string, TransactionLike][] = [
      ["offers too little", { maxFeePerGas: 1_000, maxPriorityFeePerGas: 1_000 }],
      ["the fork made invalid", { data: zeros(10_000), maxFeePerGas: 20n * GWEI }],
    ];
    for (const [what, fields] of stuck)
      it(`replaces one that ${what}, and pays for a repeated call once`, async () => {
        const { geth, call, callCount } = await behind(fields);
        await geth.mine(amsterdamAt);
        const sent = [await call()];
        await geth.mine(undefined, []);
        sent.push(await call());
        await geth.mine();
        expect([await callCount(), sent.map(({ nonce }) => nonce)]).to.deep.equal([1, [1, 1]]);
        expect(sent[1]!.maxFeePerGas).to.be.below(40n * GWEI);
      });

    it("queues nothing behind one that it cannot outbid", async () => {
      const { call } = await behind({}, { maxFeePerGasWei: 2n * GWEI });
      expect(await call().catch(codeOf)).to.equal("Send_Stuck");
    });

    it("raises its fees only once while the chain makes no block", async () => {
      const { call } = await behind({});
      await call();
      expect(await call().catch(messageOf)).to.contain("the chain stays at block");
    });

    it("leaves one alone that a block takes in time", async () => {
      const { geth, direct, call } = await behind({}, { bumpAfterMs: 60_000 });
      const countOf = direct.getTransactionCount.bind(direct);
      let pollCount = 0;
      direct.getTransactionCount = async (address, tag) => {
        if (tag === "pending" && ++pollCount === 2) await geth.mine();
        return await countOf(address, tag);
      };
      expect([(await call()).nonce, await countOf(wallet.address)]).to.deep.equal([2, 2]);
    });
  });

  for (const fork of ["osaka", "amsterdam"] as const)
    it(`takes the largest call under ${fork}, and nothing larger or dearer is signed`, async () => {
      const { senderOf, provider, to, callCount } = await start({ fork });
      const sender = senderOf([]);
      const large = { to, data: zeros(CALL_DATA_BYTES + 1) };
      expect(await sender.send(large).catch(codeOf)).to.equal("Transaction_TooLarge");
      expect(await signer.connect(provider).sendTransaction(large).catch(codeOf)).to.equal("Transaction_TooLarge");
      expect(await sender.send({ to: null, data: "0x63ffffffff51" }).catch(codeOf)).to.equal("Transaction_TooMuchGas");
      await sender.send({ to, data: zeros(CALL_DATA_BYTES) });
      expect(await callCount()).to.equal(1);
    });

  it("shows why it refuses a host name", async () => {
    const { geth } = await start({ flags: ["--http.vhosts=node.invalid"] });
    const said = await connectChain(geth.url.replace("127.0.0.1", "localhost"), geth.chainId).catch(messageOf);
    expect(said).to.contain("status 403, invalid host specified");
  });
});
