import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { AbiCoder, id, toBeHex, toQuantity, ZeroAddress, type ParamType } from "ethers";

import type { RpcCall } from "../../../scripts/rehearse/limits.ts";
import { readKept, writeKept } from "../../../server/chain/keptFiles.ts";
import type { RpcLog } from "../../../server/chain/logs.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";

const REPORT_COUNT = 120;
/** Base makes five blocks a second. */
const HOUR_COUNT = 18_000;
const CHAIN_ID = 84_532;
const names = ["asset", "rateModel", ...SYSTEM_CONTRACTS];
const addresses = Object.fromEntries(names.map((name, place) => [name, toBeHex(place + 1, 20)]));
const { telemetry } = INTERFACES;

/** Empty values for some parameters, except for the epoch. */
function valuesOf(params: readonly ParamType[], epoch: number): unknown[] {
  return params.map((param): unknown => {
    if (param.name === "epoch") return epoch;
    return param.isTuple() ? valuesOf(param.components, epoch) : AbiCoder.defaultAbiCoder().getDefaultValue([param])[0];
  });
}

// The chain has a report each hour, and no published files. So each report is "not checked" only after its transaction is read.
describe("rackbond prove on an old chain", function () {
  this.timeout(120_000);
  let node: RpcService;
  let folder: string;
  let lastEpoch: number;
  /** The blocks from this one on have other hashes. */
  let forkBlock: number;
  let hiddenEpoch: number | undefined;

  const hashOf = (number: number) => toBeHex(number + (number >= forkBlock ? 2 ** 40 : 0), 32);
  const logOf = (name: "Opened" | "ConfigSet" | "Submitted", epoch: number, number: number): RpcLog => ({
    ...telemetry.encodeEventLog(telemetry.getEvent(name), valuesOf(telemetry.getEvent(name).inputs, epoch)),
    address: addresses["telemetry"]!,
    blockNumber: toQuantity(number),
    blockHash: hashOf(number),
    logIndex: "0x0",
    transactionHash: id(String(number)),
    transactionIndex: "0x0",
  });
  const logsIn = (from: number, to: number) => {
    const logs = from <= 2 ? [logOf("Opened", 1, 1), logOf("ConfigSet", 1, 2)] : [];
    for (let epoch = Math.max(1, Math.ceil(from / HOUR_COUNT)); epoch * HOUR_COUNT <= to; epoch++)
      if (epoch !== hiddenEpoch) logs.push(logOf("Submitted", epoch, epoch * HOUR_COUNT));
    return logs.filter(({ blockNumber }) => Number(blockNumber) >= from && Number(blockNumber) <= to);
  };
  const resultOf = ({ method, params: [first] }: RpcCall): unknown => {
    const head = lastEpoch * HOUR_COUNT + 500;
    const { fromBlock, toBlock, blockHash, data } = Object(first) as Record<string, string | undefined>;
    if (method === "eth_getLogs") return blockHash === undefined ? logsIn(Number(fromBlock), Number(toBlock)) : [];
    if (method === "eth_getBlockByNumber") {
      const number = first === "latest" ? head : Number(first);
      return { number: toQuantity(number), hash: hashOf(number), timestamp: toQuantity(Math.floor(number / 5)) };
    }
    if (method === "eth_getTransactionByBlockNumberAndIndex") {
      const values = valuesOf(telemetry.getFunction("submit").inputs, Number(first) / HOUR_COUNT);
      const input = telemetry.encodeFunctionData("submit", values as never);
      return { hash: id(String(Number(first))), from: ZeroAddress, to: addresses["telemetry"], input };
    }
    if (method === "eth_getCode") return telemetry.getFunction("newestRecordedEpoch").selector; // marks today's Faults
    if (method !== "eth_call") return toQuantity(method === "eth_chainId" ? CHAIN_ID : head);
    return toBeHex(data === telemetry.getFunction("lastEpoch").selector ? lastEpoch : 0, 32);
  };

  const prove = async (variables: object = {}) => {
    node.forget();
    node.rules.answer = (call) => {
      const { fromBlock, toBlock } = Object(call.params[0]) as Record<string, string>;
      const isLong = Number(toBlock) - Number(fromBlock) >= 10_000;
      return isLong ? { error: { code: -32_602, message: "block range too large" } } : { result: resultOf(call) };
    };
    const args = ["prove", "--deployment", "deployment.json", "--rpc", node.url, "--files", "files"];
    return await runHere(folder, { RACKBOND_EVENTS: "kept", ...variables }, args);
  };
  const transactionCount = () => node.countOf("eth_getTransactionByBlockNumberAndIndex");
  const keptFile = (end: string) =>
    join(
      folder,
      "kept",
      readdirSync(join(folder, "kept")).find((name) => name.endsWith(end))!,
    );

  let first: Awaited<ReturnType<typeof prove>>;
  before(async () => (node = await startService(simulatedChain({ chainId: CHAIN_ID }))));
  after(() => node.close());
  beforeEach(async function () {
    [lastEpoch, forkBlock, hiddenEpoch] = [
      this.currentTest!.title.includes("a day") ? REPORT_COUNT : 4,
      Infinity,
      undefined,
    ];
    folder = mkdtempSync(join(tmpdir(), "rackbond-prove-"));
    mkdirSync(join(folder, "files"));
    const deployment = { id: "0".repeat(36), chainId: CHAIN_ID, startBlock: 1, addresses, facilities: [] };
    writeFileSync(join(folder, "deployment.json"), JSON.stringify({ ...deployment, indexFeeds: [], identities: [] }));
    first = await prove();
    expect(first.out, first.said).to.contain(`${lastEpoch} reports, 0 faults, ${lastEpoch} not checked`);
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it("asks a day later only about that day, examines all reports, and names its files", async () => {
    expect(first.said).to.not.contain("earlier");
    lastEpoch += 24;
    const { out, said } = await prove();
    expect(out).to.contain(`${lastEpoch} reports, 0 faults, ${lastEpoch} not checked`);
    expect(transactionCount()).to.equal(25);
    // The day takes about 400 calls. The old headers alone would add 120.
    expect(node.calls.length).to.be.below(480);
    expect(said).to.match(/events of blocks 1 to \d+ come from .*RACKBOND_EVENTS=off/);
    expect(said).to.contain("the times of old blocks").and.to.contain("the transactions of old blocks");
  });

  it("asks about everything if nothing is to be kept", async () => {
    expect((await prove({ RACKBOND_EVENTS: "off" })).out).to.equal(first.out);
    expect(transactionCount()).to.equal(4);
  });

  it("asks again for what a damaged file had", async () => {
    for (const kind of ["times-0", "inputs-0"]) writeFileSync(keptFile(kind), "damaged");
    const { out, said } = await prove();
    expect([out, transactionCount()]).to.deep.equal([first.out, 4]);
    expect(said).to.contain("times-0 is damaged");
    await prove();
    expect(transactionCount()).to.equal(1);
  });

  it("takes no transaction from a block that a re-org has replaced", async () => {
    forkBlock = 2 * HOUR_COUNT;
    rmSync(keptFile("-1"));
    expect((await prove()).out).to.equal(first.out);
    expect(transactionCount()).to.equal(3);
  });

  it("searches once more if the kept events lack an hour, and refuses a node that lacks it", async () => {
    rmSync(keptFile("-1"));
    hiddenEpoch = 2;
    for (let count = 0; count < 2; count++) expect((await prove()).said).to.contain("the event that filed epoch 2");
    hiddenEpoch = undefined;
    const { out, said } = await prove();
    expect([out, transactionCount()]).to.deep.equal([first.out, 4]);
    expect(said).to.contain("all blocks are searched again");
  });

  it("searches once more if a kept event is of a block that the chain does not have", async () => {
    const part = (await readKept<{ logs: RpcLog[] }>(keptFile("-1"))) as { logs: RpcLog[] };
    part.logs[2]!.blockHash = id("another block");
    await writeKept(keptFile("-1"), part);
    const { out, said } = await prove();
    expect(out).to.equal(first.out);
    expect(said).to.contain("all blocks are searched again");
  });
});
