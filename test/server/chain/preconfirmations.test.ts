import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { BrowserProvider, Transaction, ZeroHash, toQuantity, type TransactionRequest } from "ethers";

import { feeRulesOf } from "../../../server/chain/fees.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { startTransmitter } from "../../../server/chain/transmit.ts";
import { openSender } from "../../../server/cli/sender.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { untilMined } from "../../../web/wallet/following.ts";
import { WalletSigner } from "../../../web/wallet/walletSigner.ts";
import { runHere } from "../../worlds/commands.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

// Nodes with Flashblocks, as on OP Mainnet, give a receipt up to two seconds before its block exists. Its `blockHash` is
// zero or provisional, and `latest` does not have the transaction yet.

const LAST = FIRST_EPOCH + 743n;
const SEAL_MS = 1_500;
const FEES = feeRulesOf({ maxFeeGwei: 500, bumpAfterSec: 60 });

interface Asked {
  readonly id?: number;
  readonly method: string;
  readonly params?: unknown[];
}
interface Answer {
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string };
}

const nameOf = (data: string) =>
  Object.values(INTERFACES).flatMap((one) => one.parseTransaction({ data })?.name ?? [])[0] ?? data.slice(0, 10);

/** A relay that keeps each new block of a node unsealed for a while. */
async function startPreconfirming(nodeUrl: string, sealMs: number) {
  const pass = async (method: string, params: unknown[] = []): Promise<Answer> => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const answer = await fetch(nodeUrl, { method: "POST", headers: { "content-type": "application/json" }, body });
    return (await answer.json()) as Answer;
  };
  const headOfNode = async () => Number((await pass("eth_blockNumber")).result);
  let sealed = await headOfNode();
  let sealing = Promise.resolve();
  const sent: string[] = [];
  const TAG_PLACES: Record<string, number> = { eth_call: 1, eth_estimateGas: 1, eth_getTransactionCount: 1 };

  const answerOf = async ({ method, params = [] }: Asked): Promise<Answer> => {
    const given = [...params];
    const place = method === "eth_getBlockByNumber" ? 0 : TAG_PLACES[method];
    if (place !== undefined && (given[place] ?? "latest") === "latest") given[place] = toQuantity(sealed);
    if (method === "eth_blockNumber") return { result: toQuantity(sealed) };
    if (method === "eth_getBlockByNumber" && Number(given[0]) > sealed) return { result: null };
    if ((given[1] as { blockHash?: string } | undefined)?.blockHash === ZeroHash)
      return { error: { code: -32_001, message: `block not found: hash ${ZeroHash}` } };
    const answer = await pass(method, given);
    if (method === "eth_sendRawTransaction" && answer.error === undefined) {
      sent.push(nameOf(Transaction.from(given[0] as string).data));
      sealing = sleep(sealMs).then(async () => void (sealed = await headOfNode()));
      if (sealMs === 0) {
        while ((await pass("eth_getTransactionReceipt", [answer.result])).result === null) await sleep(5);
        sealed = await headOfNode();
      }
    }
    const receipt = answer.result as { blockNumber: string } | null;
    const isEarly = method === "eth_getTransactionReceipt" && receipt !== null && Number(receipt.blockNumber) > sealed;
    return isEarly ? { result: { ...receipt, blockHash: ZeroHash } } : answer;
  };
  const server = createServer((request, response) => {
    void json(request).then(async (body) => {
      const calls = [body as Asked | Asked[]].flat();
      const answers = await Promise.all(
        calls.map(async (call) => ({ ...(await answerOf(call)), jsonrpc: "2.0", id: call.id })),
      );
      response.setHeader("content-type", "application/json");
      response.end(JSON.stringify(Array.isArray(body) ? answers : answers[0]));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    answerOf,
    sent,
    untilSealed: () => sealing,
    async close() {
      await sealing;
      server.close().closeAllConnections();
    },
  };
}

describe("a node that gives receipts before their blocks", () => {
  let stage: Stage;
  let relay: Awaited<ReturnType<typeof startPreconfirming>>;
  let snapshot: unknown;

  // January is reported and final, so its rent can be invoiced.
  before(async () => {
    stage = await startStage(LAST);
    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings, BigInt(Date.UTC(2026, 1, 1) / 1000))));
    await stage.close(oracles);
    await stage.stopOracles();
    await stage.advanceTo(FIRST_PAYMENT_AT + 60);
    const { deployment, cast } = stage.world;
    writeFileSync(join(stage.folder, "deployment.json"), JSON.stringify(deployment));
    const data = `0x40c10f19${cast.keeper.address.slice(2).padStart(64, "0")}${(10 ** 9).toString(16).padStart(64, "0")}`;
    await send(cast.keeper.connect(stage.provider).sendTransaction({ to: deployment.addresses.asset, data })); // mint
  });
  after(() => stage.stop());
  beforeEach(async () => void (snapshot = await stage.provider.send("evm_snapshot", [])));
  afterEach(async () => {
    await relay.close();
    await stage.provider.send("evm_revert", [snapshot]);
  });

  /** An approval, and a call that needs it. */
  const twoSteps = async () => {
    const { deployment, cast } = stage.world;
    const { markets } = stage.contracts;
    const coin = stage.contracts.classToken(deployment.addresses.asset);
    const market = deployment.facilities[0]!.markets[0]!;
    const calls = await Promise.all([
      coin.approve.populateTransaction(deployment.addresses.markets, 10n ** 6n),
      markets.supply.populateTransaction(market, 10n ** 6n, 0n, cast.keeper.address, "0x"),
    ]);
    return calls.map(({ to, data }) => ({ to, data }));
  };

  for (const [name, sealMs] of [
    ["with ordinary receipts", 0],
    ["with early receipts", SEAL_MS],
  ] as const) {
    it(`the keeper does all that is due in one turn, ${name}`, async () => {
      relay = await startPreconfirming(stage.chain.url, sealMs);
      const { keeper } = stage.world.cast;
      const variables = {
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: relay.url,
        RACKBOND_GAS_KEY: `plain:${keeper.privateKey}`,
      };
      const turns: string[] = [];
      for (let code: number | null = 1; code !== 0 && turns.length < 8 && !turns.join().includes("appraise");) {
        const outcome = await runHere(stage.folder, variables, ["keeper", "--once"]);
        await relay.untilSealed();
        ({ code } = outcome);
        turns.push(`exit ${code}; sent ${relay.sent.splice(0).join()}; said ${outcome.said.trim().slice(0, 70)}`);
      }
      expect(turns, turns.join("\n")).to.have.length(1);
    });

    it(`the portal sends a call after its approval, ${name}`, async () => {
      relay = await startPreconfirming(stage.chain.url, sealMs);
      const key = stage.world.cast.keeper.connect(stage.provider);
      const request = async ({ method, params }: { method: string; params?: unknown }) => {
        if (method === "eth_sendTransaction") {
          const [{ to, data, gas }] = params as [{ to: string; data: string; gas: string }];
          const whole: TransactionRequest = await key.populateTransaction({ to, data, gasLimit: gas });
          [method, params] = ["eth_sendRawTransaction", [await key.signTransaction(whole)]];
        }
        const { result, error } = await relay.answerOf({ method, params: (params ?? []) as unknown[] });
        if (error !== undefined) throw Object.assign(new Error(error.message), error);
        return result;
      };
      const provider = new BrowserProvider({ request }, 31_337, { cacheTimeout: -1 });
      const signer = new WalletSigner(provider, key.address);
      // The loop of web/action/action.tsx.
      for (const call of await twoSteps()) await untilMined(provider, await signer.sendTransaction(call));
    });
  }

  it("a command waits for the block", async () => {
    relay = await startPreconfirming(stage.chain.url, SEAL_MS);
    const provider = await connectChain(relay.url, 31_337);
    const signer = new GasSigner(memorySigner(stage.world.cast.keeper.signingKey), provider);
    const stateFile = join(stage.folder, "early.json");
    const sender = openSender({ ...FEES, provider, signer, chainId: 31_337, confirmationCount: 1, stateFile });
    try {
      for (const call of await twoSteps()) expect((await sender.send(call)).status).to.equal(1);
    } finally {
      sender.close();
      provider.destroy();
    }
  });

  it("an oracle's outbox waits for the block", async () => {
    relay = await startPreconfirming(stage.chain.url, SEAL_MS);
    const provider = await connectChain(relay.url, 31_337);
    const transmitter = startTransmitter(stage.store, stage.world.cast.keeper, provider, FEES);
    try {
      for (const [place, call] of (await twoSteps()).entries()) {
        const receipt = await transmitter.transmit({ kind: "early", key: `early/${place}`, ...call });
        expect(receipt.blockHash).to.not.equal(ZeroHash);
      }
    } finally {
      await transmitter.stop();
      provider.destroy();
    }
  });
});
