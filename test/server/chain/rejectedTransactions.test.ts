import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcProvider, Transaction, toQuantity, type JsonRpcPayload } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { openSender } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { transmitBench } from "./transmitBench.ts";

// The rejections of a real node are tried in test/geth. Here a second node can take what the first one rejects.

const GWEI = 10n ** 9n;
type Judge = (sent: Transaction) => Promise<string | undefined> | string | undefined;

describe("finding: a rejected transaction blocked its key for good", () => {
  const { stage, wallet, start, queue, mint, minted, item, versions, until, rpc } = transmitBench();
  const closing = openClosing();
  afterEach(() => closing.close());

  /** A node that rejects a transaction if `judge` gives a reason. */
  function nodeWith(judge: Judge): JsonRpcProvider {
    class Judging extends JsonRpcProvider {
      override async _send(payload: JsonRpcPayload) {
        const [raw] = payload.params as string[];
        const message = payload.method === "eth_sendRawTransaction" ? await judge(Transaction.from(raw)) : undefined;
        if (message === undefined) return await super._send(payload);
        return [{ id: payload.id, error: { code: -32_000, message } }] as never;
      }
    }
    const node = new Judging(stage().provider._getConnection().url, undefined, { batchMaxCount: 1, cacheTimeout: -1 });
    closing.add(() => node.destroy());
    return node;
  }

  /** Rejects the call that mints 5. Another node may get it mined just before its cancellation arrives. */
  function choosyNode(isOvertaken: boolean): JsonRpcProvider {
    let rejected: Transaction;
    return nodeWith(async (sent) => {
      if (sent.data === "0x" && isOvertaken) await send(stage().provider.broadcastTransaction(rejected.serialized));
      if (sent.data !== mint("", 5n).data) return undefined;
      rejected = sent;
      return "oversized data: transaction size 181, limit 180";
    });
  }

  function commandOn(provider: JsonRpcProvider, signed: string[] = []) {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-sender-"));
    closing.add(() => rmSync(folder, { recursive: true }));
    const [stateFile, { chainId }] = [join(folder, "state.json"), stage().world.deployment];
    writeFileSync(stateFile, JSON.stringify({ version: 1, chainId, sender: wallet().address, signed }));
    const signer = new GasSigner(memorySigner(wallet().signingKey));
    const rules = { confirmationCount: 1, bumpAfterMs: 60_000, maxFeePerGasWei: 500n * GWEI, isRecording: true };
    const sender = openSender({ provider, signer, chainId, stateFile, ...rules });
    closing.add(() => sender.close());
    return sender;
  }

  for (const isOvertaken of [false, true]) {
    const outcome = isOvertaken ? "counts it once if another node gets it mined first" : "knows that it had no effect";

    it(`a command cancels it, and ${outcome}`, async () => {
      const sender = commandOn(choosyNode(isOvertaken));
      expect(await sender.send(mint("", 5n)).catch(codeOf)).to.equal("Chain_Rejected");
      await sender.resume();
      expect(sender.unreported().effects).to.have.length(isOvertaken ? 1 : 0);
      await sender.send(mint("", 1n));
      expect(await minted()).to.equal(isOvertaken ? 6n : 1n);
    });

    it(`an oracle cancels it only when another call waits, and ${outcome}`, async () => {
      const transmitter = start({ bumpAfterMs: 0, resendMs: 0 }, { provider: choosyNode(isOvertaken) });
      const pass = () => transmitter.pass().catch(messageOf);
      await queue(mint("first", 5n));
      for (let count = 0; count < 3; count++) expect(await pass()).to.contain("oversized data");
      expect(await versions("first")).to.have.length(1);
      await queue(mint("next", 1n));
      await until(async () => (await item("next")).status === "done", pass);
      expect([(await item("first")).status, await minted()]).to.deep.equal(isOvertaken ? ["done", 6n] : ["failed", 1n]);
      await transmitter.stop();
      await start().transmit(mint("first", 5n));
      expect(await minted()).to.equal(6n);
    });
  }

  it("a stored transaction with too little gas is estimated again", async () => {
    const { to, data } = mint("", 5n);
    const raw = await wallet().signTransaction(await wallet().populateTransaction({ to, data, gasLimit: 22_000 }));
    const reason = "insufficient gas for floor data gas cost: gas 22000, minimum needed 23000";
    await commandOn(
      nodeWith(({ gasLimit }) => (gasLimit < 23_000n ? reason : undefined)),
      [raw],
    ).resume();
    expect(await minted()).to.equal(5n);
  });

  describe("under a cap on the whole fee", () => {
    const maxFeeWei = 4_000_000n * GWEI;
    const large = () => ({ ...mint("large", 5n), data: mint("", 5n).data.padEnd(100_000, "f") });
    beforeEach(async () => {
      await rpc("anvil_setNextBlockBaseFeePerGas", toQuantity(10n * GWEI));
      await rpc("evm_mine");
    });

    it("an oracle signs no call above it, and lets a smaller one pass", async () => {
      await queue(large());
      await start({ maxFeeWei }).transmit(mint("small", 1n));
      expect(await versions("large")).to.deep.equal([]);
    });

    it("an oracle says once which setting holds a call back", async () => {
      const lines: string[] = [];
      const transmitter = start({ maxFeeWei, log: (line) => lines.push(line) });
      await queue(large());
      for (let count = 0; count < 2; count++) await transmitter.pass();
      expect(lines.map((line) => /RACKBOND_\w+/.exec(line)?.[0])).to.deep.equal(["RACKBOND_MAX_TX_FEE_GWEI"]);
    });

    it("a keeper's key refuses a call above it, and offers a smaller one within it, with a margin of gas", async () => {
      const signer = new GasSigner(memorySigner(wallet().signingKey), stage().provider, undefined, maxFeeWei);
      expect(await signer.sendTransaction(large()).catch(codeOf)).to.equal("Send_FeesTooHigh");
      const { gasLimit, maxFeePerGas } = await signer.sendTransaction(mint("", 1n));
      expect([gasLimit > 250_000n, gasLimit * maxFeePerGas! <= maxFeeWei]).to.deep.equal([true, true]);
    });
  });
});
