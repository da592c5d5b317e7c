import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";

import { expect } from "chai";
import { Wallet, ZeroAddress, id } from "ethers";

import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { processMark } from "../../../server/base/lock.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { LOCAL_CHAIN_ID, isChain, startChain } from "../../../world/chain.ts";
import { takeFolder } from "../../../world/folder.ts";
import { launch } from "../../../world/launch.ts";
import { blockAt, resultOf } from "../../../server/localChain/rpc.ts";
import { saveState, withoutTraces } from "../../../server/localChain/state.ts";
import type { Trial } from "../../../world/trial/folder.ts";
import { showTime, startTrialChain } from "../../../world/trial/network.ts";

const GENESIS_AT = 1_800_000_000;
const payer = new Wallet(id("payer"));

describe("findings: a kill could destroy the chain of a folder", function () {
  this.timeout(120_000);
  const closing = openClosing();
  let folder: string;
  let said: string[];
  beforeEach(() => {
    const root = mkdtempSync(join(tmpdir(), "rackbond-crash-"));
    closing.add(() => rmSync(root, { recursive: true }));
    mkdirSync((folder = join(root, "data")));
    said = [];
  });
  afterEach(() => closing.close());

  const at = (name: string) => join(folder, name);
  const open = async (given = {}) => {
    const say = (line: string) => void said.push(line);
    const chain = await startChain({ genesisAt: GENESIS_AT, port: 0, folder, isKept: true, say, ...given });
    closing.add(() => chain.stop().catch(() => undefined));
    return chain;
  };
  /** Goes on with a copy of the files, which is what a kill at this moment would leave. */
  const crash = () => cpSync(folder, (folder += "-after"), { recursive: true });
  const faultOf = (work: Promise<unknown>) => work.then(() => "no fault", messageOf);
  const enginePid = () => (JSON.parse(readFileSync(at("chain.run.json"), "utf8")) as { pid: number }).pid;
  const fund = (url: string) => resultOf(url, "anvil_setBalance", payer.address, "0xffffffffffffffffff");
  const pay = async (url: string, nonce: number) => {
    const call = { chainId: LOCAL_CHAIN_ID, to: ZeroAddress, value: 1, gasLimit: 21_000, gasPrice: 10n ** 10n, nonce };
    await resultOf(url, "eth_sendRawTransaction", await payer.signTransaction(call));
  };

  it("has every block after its program is killed, and ends the anvil that was left", async () => {
    const options = JSON.stringify({ genesisAt: GENESIS_AT, port: 0, folder, isKept: true });
    const code = `import { startChain } from "./world/chain.ts"; console.log((await startChain(${options})).url);`;
    const program = launch([process.execPath, "--input-type=module", "-e", code]);
    closing.add(program.stop);
    const url = await program.ready(/(http:\S+)\n/);
    expect(await faultOf(open())).to.contain(`in use by process ${program.child.pid}`);
    await fund(url);
    await pay(url, 0);
    await resultOf(url, "evm_setAutomine", false);
    for (const nonce of [2, 1]) await pay(url, nonce);
    await resultOf(url, "evm_mine", GENESIS_AT + 5000);
    const [head, orphan] = [await blockAt(url, "latest"), enginePid()];
    expect(head.transactions).to.have.length(2);
    await program.stop("SIGKILL");
    expect([orphan, program.child.pid!].map(isChain)).to.deep.equal([true, false]);

    await open({ port: Number(new URL(url).port) });
    expect(await blockAt(url, "latest")).to.deep.equal(head);
    expect(processMark(orphan)).to.equal(undefined);
  });

  it("saves the receipts without the call traces", async () => {
    const chain = await open();
    await fund(chain.url);
    await pay(chain.url, 0);
    const receipts = await resultOf(chain.url, "eth_getBlockReceipts", "0x1");
    await chain.stop();
    expect(readFileSync(at("chain.state.json"), "utf8").match(/"traces":../g)).to.deep.equal(['"traces":[]']);
    expect(await resultOf((await open()).url, "eth_getBlockReceipts", "0x1"))
      .to.deep.equal(receipts)
      .and.have.length(1);
  });

  it("drops the call traces wherever the chunks of a state end", async () => {
    const note = `"traces":[ é ],"exit": ${"x".repeat(300)}`;
    const stateWith = (traces: object[]) =>
      JSON.stringify([traces, [], traces].map((one) => ({ traces: one, exit: note })));
    const state = Buffer.from(stateWith([{ children: [1], note }]));
    for (const length of [1, 7, 199, 201, 5000]) {
      const chunks = [];
      for (let from = 0; from < state.length; from += length) chunks.push(state.subarray(from, from + length));
      expect(await text(withoutTraces(Readable.from(chunks)))).to.equal(stateWith([]));
    }
    expect(await faultOf(text(withoutTraces(Readable.from([state.subarray(0, 20)]))))).to.contain("unknown format");
  });

  it("keeps what no journal can repeat, and leaves the original of a copy running", async () => {
    const { url } = await open();
    await fund(url);
    await resultOf(url, "anvil_impersonateAccount", payer.address);
    await resultOf(url, "eth_sendTransaction", { from: payer.address, to: ZeroAddress });
    await pay(url, 1);
    crash();
    const copy = await open();
    expect(await blockAt(copy.url, 2)).to.include({ hash: (await blockAt(url, 2)).hash });
  });

  it("opens after a kill in a line of the journal, or between the two files of a save", async () => {
    await resultOf((await open()).url, "evm_mine");
    crash();
    appendFileSync(at("chain.journal"), '{"number":"0x2","ha');
    await resultOf((await open()).url, "evm_mine");
    crash();
    const journal = readFileSync(at("chain.journal"));
    await (await open()).stop();
    writeFileSync(at("chain.journal"), journal);
    expect(await resultOf((await open()).url, "eth_blockNumber")).to.equal("0x2");
    expect(said).to.deep.equal([]);
  });

  it("warns once, and keeps the transactions, if a block gets another hash", async () => {
    const first = await open();
    await fund(first.url);
    await resultOf(first.url, "anvil_mine", 5);
    await resultOf(first.url, "anvil_dropAllTransactions"); // saves the state
    const storesBlockHash = { chainId: LOCAL_CHAIN_ID, data: "0x6001430340600155", gasLimit: 300_000, gasPrice: 1e10 };
    await resultOf(first.url, "eth_sendRawTransaction", await payer.signTransaction(storesBlockHash));
    await pay(first.url, 1);
    crash();
    await pay((await open()).url, 2);
    crash();
    expect(await resultOf((await open()).url, "eth_getTransactionCount", payer.address, "latest")).to.equal("0x3");
    expect(said).to.have.length(1);
    expect(said[0]).to.contain("from 6 on have new hashes");
  });

  for (const blockCount of [0, 1])
    it(`warns of a journal of ${blockCount} blocks that is newer than the state file, and keeps it`, async () => {
      const { url } = await open();
      const state = readFileSync(at("chain.state.json"));
      await resultOf(url, "evm_mine");
      await resultOf(url, "anvil_dropAllTransactions");
      await resultOf(url, "anvil_mine", blockCount);
      crash();
      writeFileSync(at("chain.state.json"), state);
      const journal = readFileSync(at("chain.journal"), "utf8");
      await open();
      expect(said.join()).to.match(/opens at block 0.*restore/);
      const aside = readdirSync(folder).find((name) => name.startsWith("chain.journal."))!;
      expect(readFileSync(at(aside), "utf8")).to.equal(journal);
    });

  it("ends a trial's commands only if the run that started them is gone", async () => {
    const start = () => startTrialChain({ chainPort: 0, at: (...names) => join(folder, ...names) } as Trial, closing);
    await start();
    const service = launch([process.execPath, "-e", "setInterval(() => {}, 1000)", "rackbond/child.ts", "api"]);
    closing.add(service.stop);
    const mark = processMark(service.child.pid!)!;
    appendFileSync(at("commands.run"), `${mark}\n`);
    const marks = readFileSync(at("commands.run"), "utf8");
    for (const isGone of [false, true]) {
      crash();
      rmSync(at("trial.lock"));
      if (isGone) writeFileSync(at("commands.run"), marks.replace(processMark(process.pid)!, `${process.pid}@0`));
      await start();
      expect(processMark(service.child.pid!)).to.equal(isGone ? undefined : mark);
    }
  });

  it("keeps the state file if a dump breaks off", async () => {
    const dump = (await resultOf((await open()).url, "anvil_dumpState")) as string;
    const server = createServer((_, response) => response.end(`{"result":"${dump.slice(0, -200)}`));
    await once(server.listen(0, "127.0.0.1"), "listening");
    closing.add(() => server.close());
    const before = readFileSync(at("chain.state.json"), "utf8");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await faultOf(saveState(url, at("chain.state.json")))).to.contain("unexpected end");
    expect(readFileSync(at("chain.state.json"), "utf8")).to.equal(before);
  });

  it("opens a folder without a journal, saves only after a change, and dates each block after its parent", async () => {
    const first = await open();
    await resultOf(first.url, "evm_mine", GENESIS_AT + 5000);
    await first.stop();
    rmSync(at("chain.journal"));
    const { mtimeMs } = statSync(at("chain.state.json"));
    await (await open()).stop();
    expect(statSync(at("chain.state.json")).mtimeMs).to.equal(mtimeMs);

    const last = await open({ genesisAt: GENESIS_AT + 100 });
    await resultOf(last.url, "evm_mine");
    expect(Number((await blockAt(last.url, 2)).timestamp)).to.equal(GENESIS_AT + 5001);
    await last.stop();
    expect(readFileSync(at("chain.state.json"), "utf8").match(/"number":"0x0"/g)).to.have.length(1);
  });

  it("says that a save has failed, and goes on with the journal", async () => {
    const chain = await open();
    mkdirSync(at("chain.state.json.fresh"));
    for (const count of [500, 1]) await resultOf(chain.url, "anvil_mine", count);
    expect(await faultOf(chain.stop())).to.contain("cannot be saved");
    expect(said.join()).to.contain("cannot be saved");
    expect(Number(await resultOf((await open()).url, "eth_blockNumber"))).to.equal(501);
  });

  it("shows nobody a block that the disk does not have", async () => {
    const { url, failed } = await open();
    rmSync(at("chain.journal"));
    for (const method of ["evm_mine", "eth_blockNumber"])
      expect(await faultOf(resultOf(url, method))).to.contain("cannot be saved");
    expect(await faultOf(failed)).to.contain("cannot be saved");
  });

  it("says that anvil has ended, and has its blocks", async () => {
    const { url, failed } = await open();
    await resultOf(url, "evm_mine");
    process.kill(enginePid(), "SIGKILL");
    expect(await faultOf(failed)).to.contain("has ended (SIGKILL)");
    expect(await resultOf((await open()).url, "eth_blockNumber")).to.equal("0x1");
  });

  it("refuses a state file that is cut short or missing, with a remedy", async () => {
    await (await open()).stop();
    truncateSync(at("chain.state.json"), 500);
    expect(await faultOf(open())).to.match(/chain\.state\.json is incomplete.*restore/);
    expect(statSync(at("chain.state.json")).size).to.equal(500);
    rmSync(at("chain.state.json"));
    expect(await faultOf(open())).to.match(/has lost its chain.*restore/);
  });

  it("neither ends nor waits for other processes that have the ids of a killed run", async () => {
    const { url } = await open();
    const pid = enginePid();
    crash();
    writeFileSync(at("owner.lock"), `${pid}@0`);
    takeFolder(folder).release();
    for (const marks of [{}, { engine: `${pid}@0`, owner: `${pid}@0` }]) {
      writeFileSync(at("chain.run.json"), JSON.stringify({ pid, url, ...marks }));
      await (await open()).stop();
    }
    expect(await resultOf(url, "eth_blockNumber")).to.equal("0x0");
  });

  it("stops in order if one Ctrl-C arrives twice", async () => {
    const code = `import { toldToEnd } from "./server/base/closing.ts";
      const [told, alive] = [toldToEnd(), setInterval(() => {}, 1000)];
      process.kill(process.pid, "SIGINT");
      await told;
      process.kill(process.pid, "SIGINT");
      clearInterval(alive);`;
    expect((await launch([process.execPath, "--input-type=module", "-e", code]).ended).code).to.equal(0);
  });

  it("gives an idle trial twelve blocks an hour, one at its end, and a transaction the present time", async () => {
    const { url } = await open();
    const provider = await connectChain(url, LOCAL_CHAIN_ID);
    closing.add(() => provider.destroy());
    for (let sec = 0; sec <= 3700; sec += 50) await showTime(provider, GENESIS_AT + sec);
    expect(await provider.getBlock("latest")).to.include({ number: 12, timestamp: GENESIS_AT + 3600 });
    await fund(url);
    await pay(url, 0);
    expect(await provider.getBlock("latest")).to.include({ number: 13, timestamp: GENESIS_AT + 3700 });
  });
});
