import { expect } from "chai";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SigningKey, ZeroAddress, concat, id, type JsonRpcProvider, type Wallet } from "ethers";
import { nodeKeyOf, type Cast } from "../../../world/cast.ts";
import type { LocalChain } from "../../../world/chain.ts";
import { fund } from "../../../world/seed.ts";
import { buildApp } from "../../../server/api/app.ts";
import { devicesOf } from "../../../server/cli/agent/command.ts";
import { readDeviceList } from "../../../server/cli/operator/deviceList.ts";
import { enrol, type Enrolment } from "../../../server/cli/operator/enrol.ts";
import { openSender } from "../../../server/cli/sender.ts";
import { loadConfig } from "../../../server/base/config.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { feeRulesOf } from "../../../server/chain/fees.ts";
import { openFiles, type Files } from "../../../server/store/files.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { contractsAt, send, type Contracts } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { parseIdentities } from "../../../server/protocol/telemetry/identityTree.ts";
import { until } from "../../../world/until.ts";
import { sampleSources } from "../api/sample.ts";
import { expectPromisedFields } from "./operatorFields.ts";
import { makePicky } from "../picky.ts";
import { testConfig } from "../testConfig.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

const MODEL = "H100 SXM";
const GWEI = 10n ** 9n;
const COST = 1_000_000n * 10n ** 6n;

/** A list of `hosts` hosts of two boards each. */
function listText(hosts: number, name = "SN"): string {
  const rows = Array.from({ length: hosts }, (_, host) => {
    const { x, y } = nodeKeyOf("operator", `${name}${host}`);
    return [`${name}-${host}-000A,${name}${host},${concat([x, y])}`, `${name}-${host}-000B,${name}${host},`];
  });
  return ["serial,hostname,node_point", ...rows.flat(), ""].join("\n");
}

describe("rackbond operator", () => {
  let folder: string;
  let chain: LocalChain;
  let provider: JsonRpcProvider;
  let deployment: Deployment;
  let cast: Cast;
  let operator: Wallet;
  let contracts: Contracts;
  let files: Files;
  let snapshot: string;
  let stop: () => Promise<void>;
  /** Further settings. */
  let given: Record<string, string> = {};

  before(async () => {
    const world = await startDeployed();
    ({ folder, chain, provider, deployment, cast, stop } = world);
    const { addresses } = deployment;
    operator = world.cast.operator.connect(provider);
    const admin = world.cast.admin.connect(provider);
    contracts = contractsAt(addresses, operator);
    await send(contractsAt(addresses, admin).registry.addModel(MODEL, 700));
    await send(contracts.registry.registerSite("0x5553", id("ERCOT")));
    files = await openFiles(join(folder, "published"));
    snapshot = (await provider.send("evm_snapshot", [])) as string;
  });
  beforeEach(async () => {
    await provider.send("evm_revert", [snapshot]);
    snapshot = (await provider.send("evm_snapshot", [])) as string;
    rmSync(join(folder, "state.json"), { force: true });
  });
  after(() => stop());

  const run = (verb: string, ...args: string[]) => runBare(verb, "--state", "state.json", ...args);
  async function runBare(verb: string, ...args: string[]) {
    const settings = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: chain.url,
      RACKBOND_GAS_KEY: `plain:${operator.privateKey}`,
    };
    const { code, out, said } = await runHere(folder, { ...settings, ...given }, ["operator", verb, "--json", ...args]);
    expect(said + out).not.to.contain(operator.privateKey.slice(2));
    const result = out === "" ? {} : (JSON.parse(out) as Record<string, unknown>);
    if (code === 0 && !args.includes("--dry-run")) expectPromisedFields([verb, ...args], result);
    return { code, said, result };
  }
  const register = (file: string, ...args: string[]) =>
    run(
      "register",
      ...["--devices", file, "--site", "1", "--model", MODEL, "--cost", "1000000", "--commissioned", "2025-12-01"],
      ...["--publish", "published", ...args],
    );
  const list = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return name;
  };

  it("registers hosts and lot, publishes what the root commits to, and does nothing twice", async () => {
    const file = list("fleet.csv", listText(5));
    const planned = await register(file, "--batch", "2", "--dry-run");
    expect(planned.result).to.include({
      dryRun: true,
      deviceCount: 10,
      hostCount: 5,
      transactionCount: 4,
      lotId: null,
    });
    expect(await contracts.registry.nodeCount()).to.equal(0n);
    expect(existsSync(join(folder, "state.json"))).to.equal(false);

    const { code, said, result } = await register(file, "--batch", "2");
    expect(code, said).to.equal(0);
    expect(result).to.include({ lotId: "1", deviceCount: 10, hostCount: 5, registeredHostCount: 5 });
    expect(said).to.contain("5 of 5 · hosts");
    const lot = await contracts.registry.lot(1);
    expect([lot.gpuCount, lot.costAssets, lot.commissionedAt]).to.deep.equal([10n, COST, 1_764_547_200n]);
    expect(result["identityRoot"]).to.equal(lot.identityRoot);
    const published = await parseIdentities(files.open("identities", lot.identityRoot as Hex));
    expect(published.map(({ name, nodeId }) => [name, nodeId]).slice(0, 3)).to.deep.equal([
      ["SN-0-000A", 1n] as const,
      ["SN-0-000B", 1n] as const,
      ["SN-1-000A", 2n] as const,
    ]);
    const { x, y } = nodeKeyOf("operator", "SN4");
    expect(await contracts.registry.isNodeKey(5, x, y)).to.equal(true);

    const nonce = await operator.getNonce();
    const again = await register(file);
    expect(again.result).to.include({ lotId: "1", registeredHostCount: 0, gasUsed: "0" });
    expect(await operator.getNonce()).to.equal(nonce);
  });

  it("offers no more for gas than RACKBOND_MAX_FEE_GWEI, and sends nothing where the chain asks more", async () => {
    const baseFee = async (wei: bigint) => {
      await provider.send("hardhat_setNextBlockBaseFeePerGas", [`0x${wei.toString(16)}`]);
      await provider.send("evm_mine", []);
    };
    const file = list("fleet.csv", listText(1));
    given = { RACKBOND_MAX_FEE_GWEI: "2" };
    try {
      await baseFee(3n * GWEI);
      const nonce = await operator.getNonce();
      const refused = await register(file);
      expect([refused.code, refused.said.includes("allowed by RACKBOND_MAX_FEE_GWEI; nothing was sent")]).to.deep.equal(
        [1, true],
      );
      expect(await operator.getNonce()).to.equal(nonce);
      await baseFee((3n * GWEI) / 2n); // the chain suggests twice that, and a tip
      const { code, said } = await register(file);
      expect(code, said).to.equal(0);
      const block = (await provider.getBlock("latest", true))!;
      expect(block.prefetchedTransactions.map(({ maxFeePerGas }) => maxFeePerGas)).to.deep.equal([2n * GWEI]);
    } finally {
      given = {};
      await baseFee(1n); // going back to a snapshot does not restore it, and the next transaction would wait a minute
    }
  });

  it("registers GPUs that share a serial, and names the columns that it does not use", async () => {
    const [, hostname, point] = listText(1).split("\n")[1]!.split(",");
    const rows = [1, 2].map(
      (last) => `GPU-0B200000-1234-4234-8234-00000000000${last},1782425000310,A1,${hostname},${point}`,
    );
    const { code, said } = await register(
      list("tray.csv", ["uuid,serial,Rack,hostname,node_point", ...rows].join("\n")),
    );
    expect(code, said).to.equal(0);
    expect(said).to.contain("tray.csv: these columns are not used: Rack");
  });

  it("shows the number of GPUs, their model and the site, and refuses a list that names another model", async () => {
    const named = (...models: string[]) => {
      const rows = listText(1).trim().split("\n");
      return list("named.csv", ["name", ...models].map((model, at) => `${model},${rows[at]}`).join("\n"));
    };
    const mixed = () => named("NVIDIA H100 80GB HBM3", "NVIDIA H100 PCIe");
    const refusal = "here H100 SXM, but the list has 1 × NVIDIA H100 PCIe (first in line 3)";
    expect((await register(mixed())).said).to.contain(refusal);
    expect((await register(mixed(), "--column", "model=", "--dry-run")).code).to.equal(0);

    await send(contractsAt(deployment.addresses, cast.admin.connect(provider)).registry.addModel("H100", 700));
    expect((await register(mixed(), "--model", "H100")).said).to.contain("Enrol_OtherModel");
    const line = `operator register --devices ${list("other.csv", listText(1, "XY"))} --site 1 --cost 9 --commissioned 2025-12-01 --deployment deployment.json --rpc ${chain.url} --model`;
    const { out } = await runHere(folder, { RACKBOND_GAS_KEY: `plain:${operator.privateKey}` }, [
      ...line.split(" "),
      MODEL,
    ]);
    expect(out).to.contain("GPUs: 2 × H100 SXM\nSite: 1 · US\n");
    expect((await register("other.csv", "--model", "H100")).said).to.contain("already, as another model");
    expect((await run("swap", "--lot", "1", "--devices", mixed())).said).to.contain(refusal);
  });

  it("lists every fault with its line, and ends with 1 before anything is sent", async () => {
    const nonce = await operator.getNonce();
    const { code, said } = await register(list("bad.csv", `${listText(2)}SN-0-000a,SN0,\nSN-9,SN0\n`));
    expect(code).to.equal(1);
    expect(said).to.contain("bad.csv:6: DeviceList_Doubled: SN-0-000A is already in line 2");
    expect(said).to.contain("bad.csv:7: DeviceList_BadRow");
    expect(said).to.contain("DeviceList_Refused: faultCount 2");
    expect(await operator.getNonce()).to.equal(nonce);
  });

  it("ends with 2 where it is used wrongly, and takes no key from the command line", async () => {
    expect((await run("register")).code).to.equal(2);
    expect((await register(list("fleet.csv", listText(1)), "--site", "x")).code).to.equal(2);
    const { code, said } = await register("fleet.csv", "--gas-key", `plain:0x${"11".repeat(32)}`);
    expect([code, said.includes("other users can see a key")]).to.deep.equal([2, true]);
  });

  it("refuses a site of somebody else and an unknown model, before anything is sent", async () => {
    const file = list("fleet.csv", listText(1));
    expect((await register(file, "--site", "9")).said).to.contain("Registry_NotOperator");
    expect((await register(file, "--model", "H999")).said).to.contain("Registry_UnknownModel");
    expect((await register(file, "--model", "mi325x")).said).to.contain('addModel "AMD Instinct MI325X" 1000');
    expect(await contracts.registry.nodeCount()).to.equal(0n);
  });

  it("posts what a bond lacks, also with an allowance left over, swaps the devices, pledges the lot to no stranger, retires it", async () => {
    await register(list("fleet.csv", listText(2)));
    const { asset, bonds } = deployment.addresses;
    await fund({ provider, addresses: deployment.addresses }, operator, operator.address, COST);
    await makePicky(provider, operator, asset);
    await send(contracts.classToken(asset).approve(bonds, 1n));
    const posted = await run("bond", "--lot", "1");
    expect(posted.result, posted.said).to.include({ postedAssets: String(COST / 20n) });
    expect((await run("bond", "--lot", "1")).result).to.include({
      postedAssets: "0",
      standingAssets: String(COST / 20n),
    });

    const other = await run("swap", "--lot", "1", "--devices", list("one.csv", listText(1)), "--publish", "published");
    expect(other.said).to.contain("Enrol_OtherCount");
    const swapped = await run("swap", "--lot", "1", "--devices", list("new.csv", listText(2, "NEW")));
    expect(swapped.result, swapped.said).to.include({ lotId: "1", registeredHostCount: 2 });
    expect((await contracts.registry.lot(1)).identityRoot).to.equal(swapped.result["identityRoot"]);

    const pledged = await run("pledge", "--lot", "1", "--facility", operator.address);
    expect(pledged.said).to.contain("Invest_UnknownFacility");
    expect(await contracts.registry.lienOfferedTo(1)).to.equal(ZeroAddress);

    expect((await run("retire", "--lot", "1")).result).to.include({ retired: true });
    expect(await contracts.registry.isRetired(1)).to.equal(true);
    expect((await run("retire", "--lot", "1")).result).to.include({ retired: true });
  });

  it("corrects a cost once, and takes the bond of the old lot back after notice", async () => {
    await register(list("fleet.csv", listText(1)));
    await fund({ provider, addresses: deployment.addresses }, operator, operator.address, COST);
    await run("bond", "--lot", "1");
    const correct = (...args: string[]) => run("correct", "--lot", "1", ...args);
    expect((await correct()).code).to.equal(2);
    const tried = await correct("--cost", "2000000", "--dry-run");
    expect(tried.result).to.include({ dryRun: true, lotId: null });
    expect(tried.said, "the plan's warning beside the JSON").to.match(/^Note: /m);
    for (const attempt of ["first", "again"]) {
      const { result, said } = await correct("--cost", "2000000");
      expect(result, `${attempt}: ${said}`).to.include({
        lotId: "2",
        costAssets: String(2n * COST),
        retiredLotId: "1",
      });
    }
    expect((await correct("--cost", "3000000")).said).to.contain("Operator_Corrected");
    expect(await contracts.registry.lotCount()).to.equal(2n);
    expect((await run("release", "--lot", "2")).result).to.include({ released: true });

    const unbond = async () => (await run("unbond", "--lot", "1")).result;
    expect(await unbond()).to.include({ step: "Notice", assets: String(COST / 20n) });
    expect(await unbond()).to.include({ step: "Wait" });
    const { timestamp } = (await provider.getBlock("latest"))!;
    await provider.send("evm_setNextBlockTimestamp", [timestamp + Number(await contracts.bonds.unbondingSec())]);
    await provider.send("evm_mine", []);
    expect(await unbond()).to.include({ step: "Withdraw", assets: String(COST / 20n) });
    expect(await unbond()).to.include({ step: "None" });
  });

  it("says what a list by serial lacks, adds it later without a change on the chain, and takes no board twice", async function () {
    const bySerial = listText(2);
    const uuidOf = (row: number) => `GPU-12345678-1234-1234-1234-00000000000${row}`;
    const withUuids = (text: string) =>
      text
        .split("\n")
        .map((line, row) => (line === "" ? "" : `${row === 0 ? "uuid" : uuidOf(row)},${line}`))
        .join("\n");
    const first = await register(list("serials.csv", bySerial));
    expect(first.said).to.contain("4 of 4 GPUs have no UUID").and.to.contain("Add the column uuid");
    const { identityRoot } = await contracts.registry.lot(1);

    const moved = list("moved.csv", withUuids(listText(2)));
    const refused = await register(moved);
    expect(refused.code).to.equal(1);
    expect(refused.said).to.contain("already in lot 1: line 2 (SN-0-000A), line 3 (SN-0-000B)");
    expect(refused.said).not.to.contain("no UUID");
    expect(await contracts.registry.lotCount()).to.equal(1n);

    const nonce = await operator.getNonce();
    const named = await runBare("names", "--lot", "1", "--devices", moved);
    expect(named.result, named.said).to.include({ deviceCount: 4, uuidCount: 4, serialCount: 4, ueidCount: 0 });
    expect([await operator.getNonce(), (await contracts.registry.lot(1)).identityRoot]).to.deep.equal([
      nonce,
      identityRoot,
    ]);
    const file = join(folder, String(named.result["file"]));
    const { deviceIndex, registeredNames } = await devicesOf(file, 2n);
    expect([...deviceIndex]).to.deep.equal([
      ["SN-1-000A", 2],
      ["SN-1-000B", 3],
    ]);
    expect(registeredNames?.get(uuidOf(3))).to.equal("SN-1-000A");
    // By the names that were added, the boards are found too.
    const byUuid = withUuids(listText(2, "NEW"));
    expect((await register(list("again.csv", byUuid))).said).to.contain(`already in lot 1: line 2 (${uuidOf(1)})`);
    const strange = await runBare("names", "--lot", "1", "--devices", list("strange.csv", listText(1, "NEW")));
    expect([strange.code, strange.said.includes("Operator_OtherBoards: lotId 1, line 2")]).to.deep.equal([1, true]);
  });

  it("hands the identities to the oracles: again to one that has not seen the lot yet, and later by itself", async () => {
    const taken: string[] = [];
    let behindCount = 1;
    const identities = {
      async take(root: Hex, pieces: AsyncIterable<Uint8Array>) {
        if (behindCount-- > 0) return undefined;
        const chunks: Uint8Array[] = [];
        for await (const piece of pieces) chunks.push(piece);
        taken.push(`${root} ${Buffer.concat(chunks).toString().split("\n").length - 1}`);
        return taken.length === 1 ? ("kept" as const) : ("known" as const);
      },
    };
    const app = await buildApp({
      config: testConfig(),
      sources: sampleSources({ identities }),
    });
    try {
      const url = await app.listen({ host: "127.0.0.1", port: 0 });
      const file = list("fleet.csv", listText(2));
      given = { RACKBOND_ORACLE_URLS: url };
      const registered = await register(file, "--allow-private");
      given = {};
      expect(registered.result, registered.said).to.include({ lotId: "1", handedTo: 1 });
      const published = await runBare("publish", "--lot", "1", "--oracles", url, "--allow-private");
      expect(published.result, published.said).to.include({ handedTo: 1 });
      const line = `${String(registered.result["identityRoot"])} 4`;
      expect(taken).to.deep.equal([line, line]);
      const shut = await runBare("publish", "--lot", "1", "--oracles", url);
      expect([shut.code, shut.said.includes("private network")]).to.deep.equal([1, true]);
      expect((await runBare("publish", "--lot", "1")).code).to.equal(2);
    } finally {
      await app.close();
    }
  });

  describe("over an interruption", () => {
    const open = (through: JsonRpcProvider = provider, options: object = {}) =>
      openSender({
        provider: through,
        signer: new GasSigner(memorySigner(new SigningKey(operator.privateKey))),
        chainId: chain.chainId,
        stateFile: join(folder, "state.json"),
        confirmationCount: 1,
        pollMs: 10,
        ...feeRulesOf(loadConfig({})),
        ...options,
      });
    const enrolment = async (): Promise<Enrolment> => {
      const { createReadStream } = await import("node:fs");
      const file = join(folder, list("fleet.csv", listText(6)));
      const terms = { siteId: 1n, modelId: id(MODEL) as Hex, costAssets: COST, commissionedAt: 1n };
      return {
        provider,
        deployment,
        operator: operator.address,
        hostsPerTransaction: 2,
        list: await readDeviceList(createReadStream(file), { folder }),
        goal: { kind: "register", terms },
      };
    };
    /** The chain, but for what the test takes from it: the n-th broadcast dies before or after it has left. */
    const dying = (atCount: number, when: "before" | "after"): JsonRpcProvider => {
      let count = 0;
      return new Proxy(provider, {
        get(target, name) {
          const value = Reflect.get(target, name, target) as unknown;
          if (name === "broadcastTransaction") {
            return async (raw: string) => {
              const isLast = ++count === atCount;
              if (isLast && when === "before") throw new Error("killed");
              const answer = await target.broadcastTransaction(raw);
              if (isLast) throw new Error("killed");
              return answer;
            };
          }
          return typeof value === "function" ? (value as () => unknown).bind(target) : value;
        },
      });
    };

    for (const when of ["before", "after"] as const) {
      for (const atCount of [1, 2, 3, 4]) {
        it(`killed ${when} transaction ${atCount} of 4 left, the next run makes each host and the lot once`, async () => {
          const nonce = await operator.getNonce();
          const first = open(dying(atCount, when));
          try {
            await enrol(await enrolment(), first, files);
            expect.fail("it was not killed");
          } catch (error) {
            expect(String(error)).to.contain("killed");
          }
          first.close();
          const second = open();
          const { lotId } = await enrol(await enrolment(), second, files);
          second.close();
          expect(lotId).to.equal(1n);
          expect(await contracts.registry.nodeCount()).to.equal(6n);
          expect(await contracts.registry.lotCount()).to.equal(1n);
          expect(await operator.getNonce()).to.equal(nonce + 4);
        });
      }
    }

    for (const [args, code, standingAssets] of [
      [["--amount", "1000"], 1, 1000n * 10n ** 6n],
      [[], 0, COST / 20n],
    ] as const)
      it(`killed after its payment left, ${["bond", ...args].join(" ")} pays nothing twice`, async () => {
        await register(list("fleet.csv", listText(1)));
        const { asset, bonds } = deployment.addresses;
        await fund({ provider, addresses: deployment.addresses }, operator, operator.address, COST);
        await send(contracts.classToken(asset).approve(bonds, COST));
        const bondId = await contracts.bonds.lotBondId(1);
        const first = open(dying(1, "after"));
        const sent = first.send(await contracts.bonds.post.populateTransaction(bondId, 1000n * 10n ** 6n));
        expect(await sent.catch(String)).to.contain("killed");
        first.close();
        const again = await run("bond", "--lot", "1", ...args);
        expect([again.code, await contracts.bonds.standingAssets(bondId)], again.said).to.deep.equal([
          code,
          standingAssets,
        ]);
      });

    it("a transaction in no block is sent again under its nonce, at fees at least 10 % higher", async () => {
      await provider.send("evm_setAutomine", [false]);
      try {
        const sender = open(provider, { bumpAfterMs: 300 });
        const to = deployment.addresses.registry;
        const data = contracts.registry.interface.encodeFunctionData("registerSite", ["0x4e4f", id("NO1")]);
        const sent = sender.send({ to, data });
        const signed = () =>
          (JSON.parse(readFileSync(join(folder, "state.json"), "utf8")) as { signed: string[] }).signed;
        await until(() => existsSync(join(folder, "state.json")) && signed().length >= 2, "higher fees", {
          everyMs: 20,
        });
        const { Transaction } = await import("ethers");
        const [low, high] = signed().map((raw) => Transaction.from(raw));
        expect(high!.nonce).to.equal(low!.nonce);
        expect(Number(high!.maxFeePerGas) / Number(low!.maxFeePerGas)).to.be.at.least(1.1);
        expect(Number(high!.maxPriorityFeePerGas) / Number(low!.maxPriorityFeePerGas)).to.be.at.least(1.1);
        await provider.send("evm_mine", []);
        await sent;
        sender.close();
        expect(await contracts.registry.siteCount()).to.equal(2n);
        expect(signed()).to.deep.equal([]);
      } finally {
        await provider.send("evm_setAutomine", [true]);
      }
    });

    it("waits for a node that is late with a receipt, or with the count of pending transactions", async () => {
      let lateCount = 3;
      const late: Partial<JsonRpcProvider> = {
        getTransactionReceipt: async (hash) => (lateCount-- > 0 ? null : await provider.getTransactionReceipt(hash)),
        getTransactionCount: async (address, block) =>
          (await provider.getTransactionCount(address)) - (block === "pending" ? 1 : 0),
      };
      const get = (target: JsonRpcProvider, name: string) => {
        const value = (Reflect.get(late, name) ?? Reflect.get(target, name)) as unknown;
        return typeof value === "function" ? (value as () => unknown).bind(target) : value;
      };
      const sender = open(new Proxy(provider, { get }));
      const call = await contracts.registry.registerSite.populateTransaction("0x4e4f", id("NO1"));
      expect((await sender.send(call).finally(() => sender.close())).status).to.equal(1);
    });

    it("refuses a second process at work, and takes over the lock of one that is gone", () => {
      const sender = open();
      expect(() => open()).to.throw(`in use by process ${process.pid}`);
      sender.close();
      // The last one had the id of this process, as happens in containers.
      for (const gone of ["4194305", "4194305@1", `${process.pid}@1`, ""]) {
        writeFileSync(join(folder, "state.json.lock"), gone);
        open().close();
        expect(existsSync(join(folder, "state.json.lock"))).to.equal(false);
      }
    });

    it("refuses a state file that is none, and what another key left unsettled", () => {
      writeFileSync(join(folder, "state.json"), "{}");
      expect(() => open()).to.throw("is not a state file");
      const state = { version: 1, chainId: 5, sender: operator.address, signed: ["0x02"] };
      writeFileSync(join(folder, "state.json"), JSON.stringify(state));
      expect(() => open()).to.throw("unfinished transaction of chain 5");
      expect(existsSync(join(folder, "state.json.lock"))).to.equal(false);
    });
  });

  it("refuses a board that another lot's lien binds, until the risk office has struck that root", async () => {
    const { registry } = contracts;
    const as = (wallet: Wallet) => contractsAt(deployment.addresses, wallet.connect(provider)).registry;
    const replace = (lot: string, old: string, serial: string) =>
      run("replace", "--lot", lot, "--old", old, "--serial", serial, "--publish", "published");
    for (const name of ["ONE", "TWO"]) await register(list(`${name}.csv`, listText(1, name)));
    const { identityRoot } = await registry.lot(1);
    await send(as(cast.auditor).attest(1, 2, 2n ** 32n, id("inventory")));
    await send(registry.offerLien(1, cast.sponsor));
    await send(as(cast.sponsor).takeLien(1));
    expect((await replace("1", "ONE-0-000A", "SPARE-0001")).code).to.equal(0);

    const used = list("used.csv", listText(1, "NEW").replace("NEW-0-000A", "ONE-0-000A"));
    for (const { code, said } of [await replace("2", "TWO-0-000A", "ONE-0-000A"), await register(used)]) {
      expect(code, said).to.equal(1);
      expect(said).to.contain("attested again").and.contain(`registry.strikeRoot 1 ${identityRoot}`);
    }
    expect((await register(used, "--publish", "elsewhere", "--dry-run")).said).to.contain("were not compared: 1");

    const foreignRoot = (await registry.lot(2)).identityRoot;
    await send(as(cast.admin).strikeRoot(1, identityRoot));
    expect((await replace("2", "TWO-0-000A", "ONE-0-000A")).code).to.equal(0);

    // Another operator has pledged a lot with the boards that lot 2 had at first.
    await send(as(cast.equity).registerSite("0x5553", id("ERCOT")));
    await send(as(cast.equity).registerLot(2, id(MODEL), 2, COST, 1, foreignRoot));
    await send(as(cast.equity).offerLien(3, cast.sponsor));
    await send(as(cast.sponsor).takeLien(3));
    await send(as(cast.auditor).attest(3, 2, 2n ** 32n, id("inventory")));
    expect((await replace("1", "SPARE-0001", "TWO-0-000A")).said).to.contain(
      "The lien on lot 3 still binds TWO-0-000A",
    );
  });
});
