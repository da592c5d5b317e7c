import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, concat, id, makeError, type Provider } from "ethers";

import { startFollower } from "../../../server/chain/follow.ts";
import { sealingObstacle } from "../../../server/chain/sealing.ts";
import { readDeployment } from "../../../server/cli/commandContext.ts";
import { writeDeployment } from "../../../server/cli/deploy/system.ts";
import { directBuilder, type Builder } from "../../../server/deploy/builder.ts";
import { buildSystem, placeNextFaults } from "../../../server/deploy/deploy.ts";
import { OFFICES, ROLES } from "../../../server/deploy/governance.ts";
import { handOver, type Seats } from "../../../server/deploy/handover.ts";
import { contractsAt, send, type Contracts } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { filingCall, reportCall } from "../../../server/protocol/telemetry/report.ts";
import { Faults__factory } from "../../../types/factories/bond/Faults__factory.ts";
import { watchSealing } from "../../../server/oracle/sealingWatch.ts";
import { Pen } from "../../contracts/reports.ts";
import older from "../../vectors/olderFaults.json" with { type: "json" };
import { openStoreIn } from "../../worlds/database.ts";
import { AUDITOR, DEPLOYER, GENESIS_AT, ORACLES, startDeployStage, type DeployStage } from "../../worlds/deploying.ts";

const ROLE_IDS = [ROLES.SLASHER.roleId, ROLES.HALTER.roleId];

describe("a deployment with an older Faults", () => {
  let stage: DeployStage;
  let first: Deployment;
  let contracts: Contracts;
  let builder: Builder;
  let snapshot: unknown;
  const file = () => join(stage.folder, "deployment.json");
  const naming = (faults: string) => ({ ...first, addresses: { ...first.addresses, faults } });
  const obstacleOf = (faults: string) => sealingObstacle(stage.provider, naming(faults));
  const replace = (state: string, ...more: string[]) =>
    stage.run(["deploy", "faults", "--json", "--state", state, ...more]);

  before(async () => {
    stage = await startDeployStage();
    await stage.fund(DEPLOYER.address, 100n);
    builder = await directBuilder(DEPLOYER.connect(stage.provider));
    const place: Builder["place"] = async (name, creation) => {
      const data = (await creation).data.replace(Faults__factory.bytecode, older.bytecode);
      return await builder.place(name, Promise.resolve({ data }));
    };
    const options = {
      auditor: AUDITOR,
      oracles: ORACLES.map(({ address }) => address),
      startEpoch: BigInt(GENESIS_AT / 3600 + 1),
    };
    const addresses = await buildSystem({ ...builder, place }, options);
    first = {
      id: randomUUID(),
      chainId: 31337,
      startBlock: 1,
      addresses,
      facilities: [],
      indexFeeds: [],
      identities: [],
    };
    contracts = contractsAt(addresses, DEPLOYER.connect(stage.provider));
    mkdirSync(join(stage.folder, "files"));
  });
  beforeEach(async () => {
    writeDeployment(file(), first);
    snapshot = await stage.provider.send("evm_snapshot", []);
  });
  afterEach(() => stage.provider.send("evm_revert", [snapshot]));
  after(() => stage.stop());

  /** Lets a quorum sign two reports of an epoch, and runs `rackbond prove` on them. */
  const proveTwo = async (epoch: bigint) => {
    const pen = new Pen(contracts.telemetry, ORACLES, undefined as never);
    const inputs = ["a", "b"].map(async (text) => {
      const report = await pen.report([], { epoch, methodologyHash: keccakText(text) });
      return contracts.telemetry.interface.encodeFunctionData("submit", [
        reportCall(report),
        filingCall(pen.prior),
        ...(await pen.sign(report)),
      ]);
    });
    writeFileSync(join(stage.folder, "inputs.hex"), concat(await Promise.all(inputs)));
    return await stage.run(["prove", "--json", "--files", "files", "--inputs", "inputs.hex", "--state", "prove.json"]);
  };

  it("allows no sealing while the older one has a role or waits for one, whatever the file says", async () => {
    const { authority } = contracts;
    const { faults, telemetry, registry, bonds } = first.addresses;
    expect(await obstacleOf(faults)).to.include("does not know sealed readings");
    expect(await obstacleOf(AUDITOR)).to.include("does not exist");
    const plain = await builder.place(
      "plain",
      new Faults__factory(DEPLOYER).getDeployTransaction(telemetry, registry, bonds),
    );
    const next = await placeNextFaults(builder, faults);
    for (const roleId of ROLE_IDS)
      for (const account of [plain, next]) {
        expect(await obstacleOf(account)).to.include("lacks the role");
        await send(authority.grantRole(roleId, account, 0));
      }
    expect(await obstacleOf(plain)).to.include("does not name the one that it replaces");
    expect((await replace("other.json")).said).to.include(`${plain} has the role SLASHER`);
    for (const roleId of ROLE_IDS) {
      expect(await obstacleOf(next)).to.include("is still granted");
      await send(authority.revokeRole(roleId, faults));
    }
    expect(await obstacleOf(next)).to.equal(undefined);
    await send(authority.setGrantDelay(ROLES.SLASHER.roleId, 86_400));
    await stage.provider.send("evm_mine", [GENESIS_AT + 10 * 86_400]);
    await send(authority.grantRole(ROLES.SLASHER.roleId, faults, 0));
    expect((await authority.hasRole(ROLES.SLASHER.roleId, faults)).isMember).to.equal(false);
    expect(await obstacleOf(next)).to.include("is still granted");
  });

  it("takes no failure of the node for an answer", async () => {
    const limited = makeError("rate limit", "CALL_EXCEPTION", { data: null } as never);
    const provider = { getCode: () => Promise.resolve("0x01"), call: () => Promise.reject(limited) };
    expect(await sealingObstacle(provider as unknown as Provider, first).catch((error: unknown) => error)).to.equal(
      limited,
    );
  });

  it("moves both roles at once after the delay, and keeps the proofs and events of both contracts", async () => {
    const { provider } = stage;
    const admin = new Wallet(id("administrator"), provider);
    await stage.fund(admin.address, 1n);
    await handOver(
      first,
      DEPLOYER.connect(provider),
      Object.fromEntries(OFFICES.map((office) => [office, admin.address])) as Seats,
    );
    expect((await proveTwo(1n)).result).to.nested.include({ "faults[0].status": "sent" });
    const turn = async () => {
      const { code, said, result } = await replace("faults.json");
      expect(code, said).to.equal(0);
      for (const { to, data } of result["toSign"] as { to: string; data: string }[])
        await send(admin.sendTransaction({ to, data }));
      await provider.send("evm_mine", [(await provider.getBlock("latest"))!.timestamp + ROLES.ADMIN.delaySec]);
      return result;
    };
    const next = (await turn())["faults"] as string;
    expect((await replace("lost.json")).said).to.include("use the state file of the run that made it");
    const { authority } = contracts;
    const revoking = await authority.revokeRole.populateTransaction(ROLES.SLASHER.roleId, first.addresses.faults);
    await send(authority.connect(admin).cancel(admin, revoking.to, revoking.data));
    await turn();
    expect(await obstacleOf(next), "three proposals wait for the fourth").to.include("lacks the role");
    await turn();
    expect(readDeployment(file())).to.deep.equal(first);
    expect((await proveTwo(2n)).said).to.include("use the newest deployment file");
    for (let count = 0; count < 2; count++) expect(await turn()).to.include({ faults: next, isComplete: true });
    const replaced = readDeployment(file());
    expect(await sealingObstacle(provider, replaced)).to.equal(undefined);
    expect((await proveTwo(1n)).result).to.nested.include({ "faults[0].status": "proven" });
    expect((await proveTwo(2n)).result).to.nested.include({ "faults[0].status": "sent" });
    expect((await stage.run(["deploy", "verify", "--json"])).result["differing"]).to.deep.equal([]);

    const wallet = `0x${"5a".repeat(20)}`; // it gets the role later, and answers any call with nothing
    await provider.send("hardhat_setCode", [wallet, "0x00"]);
    const grant = await authority.grantRole.populateTransaction(ROLES.HALTER.roleId, wallet, 0);
    await send(authority.connect(admin).schedule(grant.to, grant.data, 0));
    await provider.send("evm_mine", [(await provider.getBlock("latest"))!.timestamp + ROLES.ADMIN.delaySec]);
    await send(admin.sendTransaction(grant));

    const store = await openStoreIn(join(stage.folder, "store"));
    const provenCountWith = async (deployment: Deployment) => {
      const follower = startFollower({ store, provider, deployment });
      await follower.catchUp().finally(() => follower.stop());
      return (await store.db.query("select 1 from events where name = 'Proven'")).rows.length;
    };
    try {
      const watch = await watchSealing(store.db, provider, first);
      expect(watch.obstacle()).to.include("does not know sealed readings");
      expect([await provenCountWith(first), await provenCountWith(replaced)]).to.deep.equal([3, 6]);
      await watch.look(0n);
      expect(watch.obstacle(), "for an oracle that still has the first file").to.equal(null);
      await store.db.query("delete from blocks");
      expect(await provenCountWith(replaced), "read from the start").to.equal(6);
    } finally {
      await store.close();
    }
  });
});
