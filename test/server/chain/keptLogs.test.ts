import { copyFileSync, mkdtempSync, promises, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toQuantity } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { keepingOf, type Keeping } from "../../../server/chain/keeping.ts";
import type { LogRequest } from "../../../server/chain/logs.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { searchedLogs, type IsAll } from "../../../server/protocol/searches.ts";
import { AUTHORITY, DAY, DEPLOYMENT, LOT, LongChain, REGISTRY, ROLE, TELEMETRY } from "./longChain.ts";

const LOTS = { address: REGISTRY, topics: [LOT] };
const ROLES = { address: AUTHORITY, topics: [ROLE] };
const OLD_BLOCKS = [1_000, 400 * DAY, 1_500 * DAY];

describe("the searches that are kept on the disk", () => {
  let chain: LongChain;
  let url: string;
  let folder: string;
  let said: string[];
  const servers: Server[] = [];
  const providers: SwitchingProvider[] = [];

  const serve = async () => {
    const served = await chain.serve();
    servers.push(served.server);
    return served.url;
  };
  /** Connects as a new program does. */
  const start = async (changes: Partial<Keeping> = {}, at = url) => {
    const keeping = { ...keepingOf(at, DEPLOYMENT, { say: (line) => said.push(line) })!, folder, ...changes };
    const provider = await connectChain(at, DEPLOYMENT.chainId, { startBlock: DEPLOYMENT.startBlock, keeping });
    providers.push(provider);
    [chain.calls, said] = [[], []];
    return async (filter = LOTS, isAll?: IsAll) =>
      (await searchedLogs({ provider, deployment: DEPLOYMENT }, filter, isAll)).map(({ blockNumber }) => blockNumber);
  };
  const run = async (filter = LOTS, isAll?: IsAll) => await (await start())(filter, isAll);
  const files = () => readdirSync(folder).map((name) => join(folder, name));
  const firstSearched = () =>
    Math.min(
      ...chain.calls.map(({ method, params }) =>
        method === "eth_getLogs" ? Number((params[0] as LogRequest).fromBlock ?? Infinity) : Infinity,
      ),
    );

  beforeEach(async () => {
    chain = new LongChain();
    for (const block of OLD_BLOCKS) chain.add(block);
    chain.add(2_000, AUTHORITY, ROLE);
    [url, folder] = [await serve(), mkdtempSync(join(tmpdir(), "rackbond-events-"))];
  });
  afterEach(() => {
    for (const provider of providers.splice(0)) provider.destroy();
    for (const server of servers.splice(0)) server.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("read five years in a few ranges, and a day later only that day", async () => {
    expect(await run()).to.deep.equal(OLD_BLOCKS);
    expect(chain.calls.length).to.be.below(200);
    const before = chain.head;
    Object.assign(chain, { head: before + DAY, rangeLimit: 10_000 });
    // One in each stretch: the old file's young end, the new file, the recent blocks and the new ones.
    const later = [before - 9_999, before + 1, chain.head - 10_000, chain.head - 9_999, chain.head - 64, chain.head];
    for (const block of later) chain.add(block);
    expect(await run()).to.deep.equal([...OLD_BLOCKS, ...later]);
    expect(firstSearched()).to.equal(before - 9_999);
    expect(chain.calls.length).to.be.below(350);
    expect(await run()).to.deep.equal([...OLD_BLOCKS, ...later]);
  });

  it("give a search that ends at an old block the events of that block, and no later ones", async () => {
    const toBlock = 400 * DAY;
    chain.add(toBlock + 1);
    await run();
    const logs = await providers[0]!.getLogs({ ...LOTS, fromBlock: DEPLOYMENT.startBlock, toBlock });
    expect(logs.map(({ blockNumber }) => blockNumber)).to.deep.equal([1_000, toBlock]);
  });

  it("serve the other system contracts too, and a program's second search costs a few calls", async () => {
    const search = await start();
    await search();
    chain.calls = [];
    expect(await search(ROLES)).to.deep.equal([2_000]);
    expect(chain.calls.length).to.be.below(10);
    expect(files()).to.have.length(1);
  });

  it("keep another contract's events in files of their own", async () => {
    chain.add(7 * DAY, TELEMETRY);
    await run();
    expect(readFileSync(files()[0]!, "utf8")).not.to.include(TELEMETRY);
    for (let turn = 0; turn < 2; turn++)
      expect(await run({ address: TELEMETRY, topics: [LOT] })).to.deep.equal([7 * DAY]);
    expect(firstSearched()).to.be.above(1_825 * DAY);
  });

  it("go on after an interruption", async () => {
    const stop = 300 * DAY;
    chain.fault = ({ method, params }) =>
      method === "eth_getLogs" &&
      Number((params[0] as LogRequest).fromBlock) > stop && { error: { code: 4444, message: "pruned history" } };
    expect(await run().catch(codeOf)).to.equal("Chain_NoHistory");
    chain.fault = () => false;
    expect(await run()).to.deep.equal(OLD_BLOCKS);
    expect(firstSearched()).to.be.above(stop);
  });

  it("show the progress of a long search", async () => {
    const { now } = Date;
    let passedMs = 0;
    chain.fault = () => ((passedMs += 100), false);
    Date.now = () => now() + passedMs;
    await run().finally(() => (Date.now = now));
    expect(said[0]).to.match(/^searching the chain's events: block \d+ of 788822000 \(\d+ %\); after an interruption/);
  });

  it("are discarded after a re-org below their last block", async () => {
    await run();
    chain.forkBlock = 1_400 * DAY;
    chain.events = chain.events.filter(({ block }) => block < chain.forkBlock);
    chain.add(1_401 * DAY);
    expect(await run()).to.deep.equal([1_000, 400 * DAY, 1_401 * DAY]);
    expect(said.join()).to.include("end with a block that the chain does not have");
  });

  it("follow a re-org between two searches of one program", async () => {
    for (const depth of [5_000, 30]) {
      chain.forkBlock = Infinity;
      const search = await start();
      chain.add(chain.head - depth);
      expect(await search()).to.deep.equal([...OLD_BLOCKS, chain.head - depth]);
      chain.forkBlock = chain.head - depth;
      chain.events = chain.events.filter(({ block }) => block < chain.forkBlock);
      chain.add(chain.head - depth + 1);
      expect(await search()).to.deep.equal([...OLD_BLOCKS, chain.head - depth + 1]);
      chain.events.pop();
    }
  });

  it("keep nothing of a search during which a re-org replaced old blocks", async () => {
    chain.fault = ({ method, params }) => {
      if (method === "eth_getLogs" && Number((params[0] as LogRequest).fromBlock) > 400 * DAY) chain.forkBlock = DAY;
      return false;
    };
    expect(await run().catch(codeOf)).to.equal("Chain_Replaced");
    expect(files()).to.deep.equal([]);
  });

  it("lose nothing at a node that cuts its answers off, or once answers only up to its own head", async () => {
    for (let place = 0; place < 300; place++) chain.add(500 * DAY + Math.floor(place / 7), REGISTRY, ROLE);
    chain.add(500 * DAY + 20, AUTHORITY, ROLE);
    chain.add(501 * DAY, AUTHORITY, ROLE);
    chain.add(2_500, AUTHORITY, ROLE);
    chain.resultLimit = { count: 100, isSilent: true };
    let isLate = true;
    chain.fault = ({ method, params: [request] }) =>
      method === "eth_getLogs" &&
      isLate &&
      ((isLate = false), { result: chain.logs({ ...(request as LogRequest), toBlock: "0x800" }) });
    const search = await start();
    expect(await search(ROLES)).to.deep.equal([2_000, 2_500, 500 * DAY + 20, 501 * DAY]);
    expect(await search({ address: REGISTRY, topics: [ROLE] })).to.have.length(300);
  });

  for (const hasReceipts of [true, false])
    it(`pass a block that a stranger has crowded, ${hasReceipts ? "by its receipts" : "by a narrower filter"}`, async () => {
      chain.events.splice(2, 0, ...Array.from({ length: 1_001 }, () => ({ ...chain.events[0]!, block: 3_000 })));
      Object.assign(chain, { hasReceipts, resultLimit: { count: 1_000, isSilent: false } });
      for (let turn = 0; turn < 2; turn++) expect(await run(ROLES)).to.deep.equal([2_000]);
      expect(chain.calls.length).to.be.below(250);
      expect(files()).to.have.length(hasReceipts ? 1 : 2);
    });

  it("are still read when the disk is full", async () => {
    await run();
    chain.head += DAY;
    const search = await start();
    const { writeFile } = promises;
    promises.writeFile = () => Promise.reject(new Error("no space left on device"));
    syncBuiltinESMExports();
    try {
      for (let turn = 0; turn < 2; turn++) expect(await search()).to.deep.equal(OLD_BLOCKS);
    } finally {
      promises.writeFile = writeFile;
      syncBuiltinESMExports();
    }
    expect(firstSearched()).to.be.above(1_825 * DAY);
    expect(said).to.have.length(1);
  });

  it("are used although a late node names an old block as the newest", async () => {
    await run();
    const late = { number: toQuantity(chain.head - 12_000), hash: chain.hashOf(chain.head - 12_000), timestamp: "0x1" };
    chain.fault = ({ params }) => params[0] === "latest" && { result: late };
    expect(await run()).to.deep.equal(OLD_BLOCKS);
    expect([firstSearched() > 1_825 * DAY, chain.calls.length < 200]).to.deep.equal([true, true]);
  });

  it("are discarded if they are damaged in any way", async () => {
    const damages = [
      () => "",
      (text: string) => text.slice(0, -20),
      (text: string) => text.replace(`"topics":["${LOT}"]`, `"topics":["${ROLE}"]`),
    ];
    await run();
    for (const damage of damages) {
      writeFileSync(files()[0]!, damage(readFileSync(files()[0]!, "utf8")));
      expect(await run()).to.deep.equal(OLD_BLOCKS);
      expect(said.join()).to.include("are damaged");
    }
  });

  it("are kept up to a file that is empty, as after a power cut", async () => {
    const fullBlocks = [200, 600, 1_000].map((day) => day * DAY);
    for (const block of fullBlocks) chain.add(block, REGISTRY, LOT, `0x${"00".repeat(3 << 20)}`);
    const all = await run();
    const blockOf = (file: string) => Number(file.split("-").at(-1));
    const [, , third] = files().sort((a, b) => blockOf(a) - blockOf(b));
    writeFileSync(third!, "");
    expect(await run()).to.deep.equal(all);
    expect(said.join()).to.include(`are damaged, so the blocks from ${blockOf(third!)} on`);
    expect(firstSearched()).to.equal(blockOf(third!));
    expect([await run(), said]).to.deep.equal([all, []]);
    expect(firstSearched()).to.be.above(1_825 * DAY);
  });

  it("are read in ranges that stop growing once their answers are large", async () => {
    chain.events = [];
    for (let block = 2_000; block < 400_000; block += 5_000)
      chain.add(block, REGISTRY, LOT, `0x${"00".repeat(1 << 18)}`);
    await run();
    const searches = chain.calls.filter(({ method }) => method === "eth_getLogs");
    expect(Math.max(...searches.map(({ params }) => chain.logs(params[0] as LogRequest).length))).to.be.at.most(17);
  });

  it("are not taken from another filter's or node's file", async () => {
    await run({ address: TELEMETRY, topics: [LOT] });
    const [foreign] = files();
    await run();
    copyFileSync(
      foreign!,
      files().find((file) => file !== foreign)!,
    );
    expect(await run()).to.deep.equal(OLD_BLOCKS);
    await (
      await start({}, await serve())
    )();
    expect(firstSearched()).to.equal(DEPLOYMENT.startBlock);
  });

  it("are discarded once if a counter disagrees with them", async () => {
    await run();
    chain.add(800 * DAY);
    const hasFour: IsAll = (logs) => Promise.resolve(logs.length === 4);
    expect(await run(LOTS, hasFour)).to.have.length(4);
    expect(said.join()).to.include("disagree with the contracts");
    const search = await start();
    for (let turn = 0; turn < 2; turn++) expect(await search(LOTS, () => Promise.resolve(false))).to.have.length(4);
    expect(said).to.have.length(1);
  });

  it("outlast a comparison that breaks, a difference that a second look does not confirm, and a node that is far behind", async () => {
    await run();
    await run(LOTS, () => Promise.reject(new Error("an older contract lacks the counter")));
    expect(said).to.deep.equal([]);
    let count = 0;
    await run(LOTS, () => Promise.resolve(++count > 1));
    expect(said).to.deep.equal([]);
    chain.head = 1_000 * DAY;
    expect(await run()).to.deep.equal([1_000, 400 * DAY]);
    chain.head = 1_826 * DAY;
    expect(await run()).to.deep.equal(OLD_BLOCKS);
    expect(firstSearched()).to.be.above(1_825 * DAY);
  });

  it("give programs that run at once the whole result, also if it needs several files", async () => {
    const blocks = Array.from({ length: 12 }, (_, place) => 2 ** (place + 17));
    for (const block of blocks) chain.add(block, REGISTRY, LOT, `0x${"ab".repeat(800_000)}`);
    const all = [...OLD_BLOCKS, ...blocks].sort((a, b) => a - b);
    const searches = [await start(), await start(), await start()];
    expect(await Promise.all(searches.map((search) => search()))).to.deep.equal([all, all, all]);
    expect(files().length).to.be.above(2);
    expect(await run()).to.deep.equal(all);
    expect(firstSearched()).to.be.above(1_825 * DAY);
  });

  it("take no file that does not continue the one before it", async () => {
    chain.add(5_000, REGISTRY, LOT, `0x${"ab".repeat(3_000_000)}`);
    await run();
    const [first, second] = files().sort((a, b) => a.length - b.length);
    const replaced = readFileSync(first!);
    chain.forkBlock = 4_000;
    chain.events = chain.events.map((event) => (event.block === 5_000 ? { ...event, topic: ROLE } : event));
    await run();
    writeFileSync(first!, replaced);
    expect(files()).to.include(second);
    expect(await run()).to.deep.equal(OLD_BLOCKS);
  });

  it("are not needed: without a folder that can be written, all blocks are searched", async () => {
    writeFileSync(join(folder, "file"), "");
    expect(await (await start({ folder: join(folder, "file", "events") }))()).to.deep.equal(OLD_BLOCKS);
    expect(said.join()).to.include("cannot be written");
    expect(await (await start({ folder: undefined }))()).to.deep.equal(OLD_BLOCKS);
    expect([said, files().length]).to.deep.equal([[], 1]);
  });

  it("are named by an examination that uses them", async () => {
    await (
      await start({ namesSource: true })
    )();
    expect(said).to.deep.equal([]);
    await (
      await start({ namesSource: true })
    )();
    expect(said.join()).to.include("blocks 1000 to 788822000").and.include(folder).and.include("RACKBOND_EVENTS=off");
    const search = await start();
    await search();
    expect(said).to.deep.equal([]);
    await search(ROLES);
    expect(said.join()).to.include("come from an earlier search");
  });

  it("are not made for a search that begins later, or for a local chain", async () => {
    await start();
    await providers.at(-1)!.getLogs({ ...LOTS, fromBlock: 1_800 * DAY });
    expect(files()).to.deep.equal([]);
    expect(keepingOf(url, { ...DEPLOYMENT, chainId: 31_337 })).to.equal(undefined);
  });
});
