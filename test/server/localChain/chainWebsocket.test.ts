import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, ZeroAddress, id } from "ethers";
import { WebSocket, type ClientOptions } from "ws";

import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { answerTo, blockAt, resultOf, type Answer, type Block } from "../../../server/localChain/rpc.ts";
import { LOCAL_CHAIN_ID, startChain, type LocalChainOptions } from "../../../world/chain.ts";
import { launch } from "../../../world/launch.ts";
import { until } from "../../../world/until.ts";

interface Message extends Answer {
  readonly id?: string;
  readonly params?: { readonly subscription: string; readonly result: Block };
}

const payer = new Wallet(id("payer"));
const call = (method: string, ...params: unknown[]) => ({ jsonrpc: "2.0", id: method, method, params });
const FUNDING = call("hardhat_setBalance", payer.address, "0xffffffffffffffffff");

async function payment(nonce: number) {
  const fields = { chainId: LOCAL_CHAIN_ID, to: ZeroAddress, value: 1, gasLimit: 21_000, gasPrice: 10n ** 10n, nonce };
  return call("eth_sendRawTransaction", await payer.signTransaction(fields));
}

async function connect(url: string, options?: ClientOptions) {
  const socket = new WebSocket(url, options);
  const answers: unknown[] = [];
  const events: NonNullable<Message["params"]>[] = [];
  socket.on("message", (body: Buffer) => {
    const message = JSON.parse(body.toString()) as Message;
    if (message.params === undefined) answers.push(message);
    else events.push(message.params);
  });
  const closed = new Promise((resolve) => socket.once("close", resolve));
  await once(socket, "open");
  const ask = async <Reply = Message>(asked: unknown) => {
    socket.send(JSON.stringify(asked));
    return (await until(() => answers.shift(), "an answer", { everyMs: 5 })) as Reply;
  };
  return { socket, events, closed, ask };
}

describe("findings: the local chain took no WebSocket", function () {
  this.timeout(120_000);
  const closing = openClosing();
  let options: LocalChainOptions;
  beforeEach(() => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-websocket-"));
    closing.add(() => rmSync(folder, { recursive: true }));
    options = { genesisAt: 1_800_000_000, port: 0, folder, isKept: true };
  });
  afterEach(() => closing.close());

  const open = async (given = {}) => {
    const chain = await startChain({ ...options, ...given });
    closing.add(() => chain.stop().catch(() => undefined));
    return chain;
  };

  for (const [name, kind] of [
    ["anvil", { isKept: false }],
    ["a chain that is kept", { isKept: true }],
    ["Hardhat's node", { isKept: false, engine: "hardhat" }],
  ] as const)
    it(`serves calls, batches and subscriptions of ${name}, to this machine only`, async () => {
      const chain = await open(kind);
      for (const foreign of [{ origin: "https://foreign.example" }, { headers: { host: "foreign.example" } }])
        expect(await connect(chain.url, foreign).catch(messageOf)).to.contain("403");
      const leaver = await connect(chain.url);
      await leaver.ask(call("eth_subscribe", "newHeads"));
      leaver.socket.terminate();

      const { ask, events, closed } = await connect(chain.url, { origin: "http://localhost:3000" });
      expect(await ask("no call")).to.have.property("error");
      const [, subscribed] = await ask<Message[]>([FUNDING, call("eth_subscribe", "newHeads")]);
      expect(subscribed!.id).to.equal("eth_subscribe");
      const { result: txHash } = await ask(await payment(0));
      const event = await until(() => events[0], "the new block");
      expect(event.subscription).to.equal(subscribed!.result);
      expect(await blockAt(chain.url, 1)).to.deep.include({ hash: event.result.hash, transactions: [txHash] });
      await resultOf(chain.url, "evm_mine");
      await until(() => events[1], "the block that was mined over HTTP");
      expect(await ask(call("eth_unsubscribe", subscribed!.result))).to.include({ result: true });
      await chain.stop();
      await closed;
    });

  it("keeps single and batched writes when its program is killed", async () => {
    const code = `import { startChain } from "./world/chain.ts";
      console.log((await startChain(${JSON.stringify(options)})).url);`;
    const program = launch([process.execPath, "--input-type=module", "-e", code]);
    closing.add(program.stop);
    const url = await program.ready(/(http:\S+)\n/);
    const { ask } = await connect(url);
    await ask(FUNDING);
    await ask(await payment(0));
    await ask([await payment(1), call("evm_mine")]);
    await ask([call("eth_subscribe", "newHeads"), await payment(2)]);
    expect((await ask(call("evm_setIntervalMining", 1))).error?.message).to.contain("does not support");
    const head = await blockAt(url, "latest");
    await program.stop("SIGKILL");
    expect(await blockAt((await open()).url, "latest")).to.include({ number: "0x4", hash: head.hash });
  });

  it("keeps the writes that its own program made without HTTP, when that is killed", async () => {
    const calls = [FUNDING, await payment(0), call("evm_mine")];
    const code = `import { startChain } from "./world/chain.ts";
      import { ownNodes } from "./server/base/ownNodes.ts";
      const { url, directUrl } = await startChain(${JSON.stringify(options)});
      for (const call of ${JSON.stringify(calls)}) await ownNodes.get(directUrl)(JSON.stringify(call), 60000);
      console.log(url);`;
    const program = launch([process.execPath, "--input-type=module", "-e", code]);
    closing.add(program.stop);
    const head = await blockAt(await program.ready(/(http:\S+)\n/), "latest");
    await program.stop("SIGKILL");
    expect(await blockAt((await open()).url, "latest")).to.include({ number: "0x2", hash: head.hash });
  });

  it("answers its own program's reads rightly after another has asked for a subscription over HTTP", async () => {
    const { url, directUrl } = await open();
    expect(await answerTo(url, call("eth_subscribe", "newHeads"))).to.have.property("error");
    for (const number of ["0x1", "0x2"]) {
      await resultOf(directUrl, "evm_mine");
      expect(await blockAt(directUrl, "latest")).to.include({ number });
    }
  });

  it("tells no subscriber of a block that the journal lacks", async () => {
    const { url } = await open();
    const { ask, events, socket } = await connect(url);
    await ask(call("eth_subscribe", "newHeads"));
    rmSync(join(options.folder, "chain.journal"));
    const { error } = await (await connect(url)).ask(call("evm_mine"));
    expect(error?.message).to.contain("cannot be saved");
    await until(() => socket.readyState === socket.CLOSED || events.length > 0, "the end of the connection");
    expect(events).to.deep.equal([]);
  });

  it("still answers a POST that offers HTTP/2, as Java's client sends it", async () => {
    const sent = request((await open()).url, { method: "POST", headers: { connection: "upgrade", upgrade: "h2c" } });
    const [answer] = (await once(sent.end(JSON.stringify(call("eth_chainId"))), "response")) as [IncomingMessage];
    expect(answer.resume().statusCode).to.equal(200);
  });
});
