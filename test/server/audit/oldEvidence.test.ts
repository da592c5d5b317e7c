import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Transaction, id, toQuantity } from "ethers";

import { chainEvidence, filedReport } from "../../../server/audit/chainEvidence.ts";
import { nodeKeyHashes } from "../../../server/audit/lotRecord.ts";
import { proofFileText, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import { proveHour } from "../../../server/audit/proofSteps.ts";
import { codeOf } from "../../../server/base/failure.ts";
import type { RpcLog } from "../../../server/chain/logs.ts";
import { createdBy } from "../../../server/cli/deploy/facilityProgress.ts";
import type { StepState } from "../../../server/cli/deploy/state.ts";
import type { Governance } from "../../../server/cli/govern/authority.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import type { AbsenceProof, DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { openNode } from "../../../web/wallet/walletNode.ts";
import { startForgetful, type ForgetfulNode, type Lacks } from "../forgetfulNode.ts";
import { runHere } from "../../worlds/commands.ts";
import { advanceTo, getJson, runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

const UNCHECKED = "cannot be checked with this node";
/** The world begins in block 0, but its registry and telemetry come later. */
const START_BLOCK = 2;

describe("old evidence, on a node that finds no transaction by its hash", () => {
  let world: RunningWorld;
  let program: Program;
  let node: ForgetfulNode;
  let origin: ProofOrigin;
  let proof: DeviceProof;
  let absence: AbsenceProof;
  let epoch: bigint;
  let filedBlock: number;

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    node = await startForgetful(world.rpcUrl);
    origin = { chainId: world.deployment.chainId, ...world.deployment.addresses };
    writeFileSync(
      join(world.folder, "deployment.json"),
      JSON.stringify({ ...world.deployment, startBlock: START_BLOCK }),
    );
    await runHour(world, program);
    epoch = await runHour(world, program);
    await runHour(world, program);
    await world.provider.send("anvil_mine", [toQuantity(5)]);
    const anchor = identityAnchor(world.fleet[0]!.hosts[0]!.gpus[0]!.uuid);
    proof = await getJson(program, `/v1/epochs/${epoch}/devices/${anchor}/proof`);
    absence = await getJson(program, `/v1/epochs/${epoch}/lots/2/devices/0/absence`);
    filedBlock = (await world.provider.getTransactionReceipt(proof.transactionHash))!.blockNumber;
  });
  after(async () => {
    node.close();
    await program.stop();
    await world.stop();
  });
  beforeEach(() => node.lack({}));

  const run = async (line: string, rpc = node.url) => {
    const args = `${line} --deployment deployment.json --rpc ${rpc}`.split(" ");
    const { code, out, said } = await runHere(world.folder, {}, args);
    return `${out}${said}exit ${code}`;
  };
  const hour = (given: DeviceProof | AbsenceProof, rpc?: string) => {
    writeFileSync(join(world.folder, "proof.json"), proofFileText(origin, given as DeviceProof));
    return run(`auditor hour --proof proof.json --api ${program.apiUrl}`, rpc);
  };
  const wallet = () => openNode(node.wallet, { ...origin, startBlock: 0 }).provider;
  /** As the portal checks a file without its server, and so without the block of the deployment. */
  const inPortal = async (given: DeviceProof) =>
    (await proveHour(given, await chainEvidence(wallet(), origin, given, () => Promise.resolve(undefined)))).verdict;
  const hiding = (name: "NodeRegistered" | "LotRegistered") => (log: RpcLog) =>
    log.topics[0] === INTERFACES.registry.getEvent(name).topicHash;

  const enough: Record<string, () => Lacks> = {
    "has all blocks": () => ({}),
    "is building its index": () => ({ isIndexing: true }),
    "searches ten blocks at a time": () => ({ rangeCount: 10 }),
    "has pruned the blocks before the deployment": () => ({ prunedBefore: START_BLOCK }),
  };
  for (const [name, lacks] of Object.entries(enough))
    it(`is proven if the node ${name}`, async () => {
      node.lack(lacks());
      expect(await hour(proof)).to.match(/identity: passed\nproven: .*\nexit 0/);
      expect(await hour(absence)).to.match(/^proven: .*\nexit 0/);
      expect(await inPortal(proof)).to.equal("proven");
      expect(await run("audit --files files --json")).to.match(/"reportCount":3,.*"unseenCount":0,.*exit 0/s);
      expect(await run("prove --files files")).to.match(/^3 reports, 0 faults, 0 not checked.*exit 0/s);
    });

  const tooLittle: Record<string, () => Lacks> = {
    "has pruned the report": () => ({ prunedBefore: filedBlock + 1 }),
    "has pruned the hosts' keys": () => ({ prunedBefore: filedBlock }),
    "leaves out all events": () => ({ hides: () => true }),
    "leaves out the report": () => ({ hides: (log) => Number(log.blockNumber) === filedBlock }),
    "leaves out the hosts' keys": () => ({ hides: hiding("NodeRegistered") }),
    "is one block behind the report": () => ({ head: filedBlock - 1 }),
  };
  for (const [name, lacks] of Object.entries(tooLittle))
    it(`is neither proven nor broken if the node ${name}`, async () => {
      node.lack(lacks());
      expect(await hour(proof))
        .to.contain(`\nopen: this ${UNCHECKED}`)
        .and.contain("exit 1");
      if (!name.endsWith("keys")) expect(await hour(absence)).to.contain(`open: this ${UNCHECKED}`);
      expect(await inPortal(proof)).to.equal("open");
      for (const command of ["audit", "prove"])
        expect(await run(`${command} --files files --from ${epoch}`))
          .to.contain(UNCHECKED)
          .and.contain("exit 1");
      // These contradict themselves.
      expect(await hour({ ...proof, root: id("forged") })).to.contain("\nbroken: ");
      expect(await hour({ ...absence, lotId: "1" })).to.contain("Proof_NotBetween");
    });

  it("is audited with a warning if --to lies beyond the last report", async () => {
    node.lack({});
    for (const command of ["audit", "prove"]) {
      expect(await run(`${command} --files files --to 999999`))
        .to.contain(UNCHECKED)
        .and.contain("exit 0");
      expect(await run(`${command} --files files --to ${epoch}`)).not.to.contain(UNCHECKED);
    }
  });

  it("is not audited without the filings' transactions", async () => {
    node.lack({ method: "eth_getTransactionByBlockNumberAndIndex" });
    for (const command of ["audit", "prove"])
      expect(await run(`${command} --files files`))
        .to.contain(UNCHECKED)
        .and.contain("exit 1");
  });

  it("is read from the next node if the first has pruned it", async () => {
    node.lack({ prunedBefore: filedBlock + 1 });
    const both = `${node.url},${world.rpcUrl}`;
    expect(await hour(proof, both)).to.contain("\nproven: ");
    expect(await run("audit --files files", both)).to.contain("exit 0");
  });

  it("stays broken if it names a false report, transaction or host", async () => {
    for (const change of [{ reportHash: id("forged") }, { transactionHash: id("forged") }]) {
      expect(await hour({ ...proof, ...change })).to.match(/Proof_NoReport.*\nbroken: /s);
      expect(await hour({ ...absence, ...change })).to.contain("Proof_NoReport");
      expect(await inPortal({ ...proof, ...change })).to.equal("broken");
    }
    expect(await hour({ ...proof, leaf: { ...proof.leaf, nodeId: "99" } })).to.contain("Proof_UnknownNode");
    expect(await filedReport(wallet(), origin, { ...proof, epoch: "1" })).to.include({ standing: null });
  });

  it("gives a filing after pruned blocks, and no empty one in place of a missing one", async () => {
    const { telemetry } = contractsAt(world.deployment.addresses, wallet());
    node.lack({ prunedBefore: filedBlock });
    expect(await filingAt(telemetry, epoch)).to.include({ reportHash: proof.reportHash });
    expect(await filingAt(telemetry, epoch - 1n).catch(codeOf)).to.equal("Chain_NoHistory");
  });

  it("gives the portal all hosts' keys after pruned blocks, and never only some", async () => {
    const { addresses } = world.deployment;
    const provider = openNode(node.wallet, { ...origin, startBlock: START_BLOCK }).provider;
    const chain = { provider, deployment: { startBlock: START_BLOCK }, contracts: contractsAt(addresses, provider) };
    node.lack({ prunedBefore: START_BLOCK });
    expect([...(await nodeKeyHashes(chain)).keys()]).to.deep.equal([1n, 2n]);
    node.lack({ hides: (log) => Number(log.topics[1]) === 1 });
    expect(await nodeKeyHashes(chain).catch(codeOf)).to.equal("Chain_NoHistory");
  });

  it("shows the facility that an earlier run created, unless the node is behind it", async () => {
    const { facilities } = program.contracts;
    const [created] = await facilities.queryFilter(facilities.filters.FacilityCreated());
    const sent = await created!.getTransaction();
    const state = { startBlock: 0, steps: [{ name: "facility", raw: Transaction.from(sent).serialized }] } as StepState;
    const governance = { provider: wallet(), deployment: world.deployment } as unknown as Governance;
    expect(await createdBy(governance, state, sent.data)).to.include({ facility: created!.args.facility });
    node.lack({ head: filedBlock - 1 });
    const later = Transaction.from((await world.provider.getTransaction(proof.transactionHash))!);
    state.steps[0]!.raw = later.serialized;
    expect(await createdBy(governance, state, sent.data).catch(codeOf)).to.equal("Deploy_NoFacility");
  });

  it("has the devices of its hour after a swap, and is not proven without them", async () => {
    const { registry } = contractsAt(world.deployment.addresses, world.cast.operator.connect(world.provider));
    await send(registry.swapDevices(1n, id("other devices")));
    expect(await hour(proof)).to.contain("identity: passed\nproven: ");
    node.lack({ hides: hiding("LotRegistered") });
    expect(await hour(proof)).to.contain(`identity: open\nopen: this ${UNCHECKED}`);
  });

  it("is broken after its hour was rolled back", async () => {
    const { addresses } = world.deployment;
    // This code of the authority allows every call.
    await world.provider.send("anvil_setCode", [addresses.authority, "0x600160005260406000f3"]);
    const { telemetry } = contractsAt(addresses, world.cast.operator.connect(world.provider));
    await send(telemetry.halt(epoch));
    await send(telemetry.resolve(true));
    expect(await hour(proof)).to.match(/Proof_NoReport.*\nbroken: /s);
  });

  it("is broken for a future hour or an invented empty report, once the node is up to date", async () => {
    const standings = () =>
      Promise.all(
        ["9999999", undefined].map((named) =>
          filedReport(wallet(), origin, { ...proof, reportHash: id("forged"), epoch: named }).then(
            ({ standing }) => standing,
            codeOf,
          ),
        ),
      );
    expect(await standings()).to.deep.equal(["Chain_NoHistory", "Chain_NoHistory"]);
    await advanceTo(world.provider, Math.floor(Date.now() / 1000) + 30);
    expect(await standings()).to.deep.equal([null, null]);
  });
});
