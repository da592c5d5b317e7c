import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet, ZeroAddress } from "ethers";

import type { StepState } from "../../../server/cli/deploy/state.ts";
import { writeDeployment } from "../../../server/cli/deploy/system.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import { writeSafeFile } from "../../../server/cli/govern/safeFile.ts";
import { ALL_OFFICES, ALL_ROLES, OFFICES, ROLES } from "../../../server/deploy/governance.ts";
import { contractsAt, deployed, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../types/factories/mocks/MockFeed__factory.ts";
import { headAt } from "../../../world/blockTime.ts";
import { runHere } from "../../worlds/commands.ts";
import * as deploying from "../../worlds/deploying.ts";
import { deployRelease } from "../../worlds/older.ts";

const { AUDITOR, DEPLOYER, GENESIS_AT, ORACLES } = deploying;
const STAFF = new Wallet(id(`staff of process ${process.pid}`));
const REFUSED = "takes no new business";

describe("deploy, facility and govern on a deployment of 0.10.0", () => {
  let stage: deploying.DeployStage;
  let deployment: Deployment;
  let snapshot: unknown;
  const file = (name: string) => join(stage.folder, name);
  const contracts = () => contractsAt(deployment.addresses, DEPLOYER.connect(stage.provider));
  const run = (line: string | readonly string[], key = DEPLOYER) =>
    runHere(
      stage.folder,
      {
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: stage.chain.url,
        RACKBOND_GAS_KEY: `plain:${key.privateKey}`,
      },
      typeof line === "string" ? line.split(" ") : line,
    );
  const done = async (line: string, key?: Wallet) => {
    const { code, said, out } = await run(line, key);
    expect(code, `${line}\n${said}`).to.equal(0);
    return out;
  };
  /** What a command says that fails, and sends and writes nothing. */
  const refusal = async (line: string | readonly string[]) => {
    const read = async () => [await stage.provider.getBlockNumber(), readdirSync(stage.folder)];
    const before = await read();
    const { code, said } = await run(line);
    expect(code, String(line)).not.to.equal(0);
    expect(await read(), String(line)).to.deep.equal(before);
    return said;
  };
  const handOver = async (offices: readonly string[]) => {
    const seats = Object.fromEntries(offices.map((one) => [one, STAFF.address]));
    writeFileSync(
      file("seats.json"),
      JSON.stringify({ ...seats, keep: [`AUDITOR ${AUDITOR}`, `AGENT ${STAFF.address}`] }),
    );
    await done("deploy handover --seats seats.json");
  };
  /** Makes a proposal, and executes it after the longest delay. */
  const enact = async (line: string) => {
    const { calls } = JSON.parse(await done(`govern ${line} --json`, STAFF)) as { calls: [{ id: string }] };
    await stage.provider.send("evm_mine", [(await headAt(stage.provider)) + ROLES.ADMIN.delaySec]);
    await done(`govern execute ${calls[0].id}`, STAFF);
  };

  before(async () => {
    stage = await deploying.startDeployStage();
    for (const { address } of [DEPLOYER, STAFF]) await stage.fund(address, 100n);
    const made = await deployRelease("0.10.0", DEPLOYER.connect(stage.provider), {
      auditor: AUDITOR,
      oracles: ORACLES.map(({ address }) => address),
      startEpoch: BigInt(GENESIS_AT / 3600 + 1),
    });
    deployment = { ...made, chainId: 31337, startBlock: 0, facilities: [], indexFeeds: [], identities: [] };
    writeDeployment(file("deployment.json"), deployment);
  });
  after(() => stage.stop());
  beforeEach(async () => {
    snapshot = await stage.provider.send("evm_snapshot", []);
  });
  afterEach(() => stage.provider.send("evm_revert", [snapshot]));

  describe("refuses", () => {
    it("to verify it, and names the version that can", async () => {
      for (const line of ["deploy verify", `deploy verify --proposed ${AUDITOR},${AUDITOR}`])
        expect(await refusal(line)).to.contain("verify it with the version that made it");
    });

    it("a facility, a version and a system in its file", async () => {
      for (const line of [deploying.facilityArgs(stage.folder, "2026-03-01"), "deploy version", deploying.deployArgs()])
        expect(await refusal(line)).to.contain(REFUSED);
    });

    it("each call of an office that begins new business", async () => {
      const market = { loanToken: "asset", collateralToken: "asset", oracle: "gate", irm: "rateModel", lltv: 1 };
      for (const line of [
        "call facilities.addVersion gate gate",
        `call markets.createMarket ${JSON.stringify(market)}`,
        `call markets.resumeBorrowing ${JSON.stringify(market)}`,
        "call markets.enableIrm gate",
        "call markets.enableLltv 1",
        ...["markets", "leverage", "vault"].map((name) => `call gate.listHolder ${name} true`),
        "propose vault.raiseCap gate 1",
        "call vault.subscribe gate 1",
        "call vault.resume",
        `call currencies.list ${AUDITOR} 0x455552 gate 1 1`,
        `grant SELLER ${AUDITOR}`,
        `call authority.setTargetFunctionRole power ${selectorOf(PERMITS.PAYER)} ADMIN`,
      ])
        expect(await refusal(`govern ${line}`), line).to.contain(REFUSED);
    });

    it("such a call in a Safe file, and warns whoever reads it", async () => {
      const { to, data } = await contracts().markets.enableLltv.populateTransaction(1);
      const governance = await governanceOf(deployment, stage.provider);
      await writeSafeFile(file("safe.json"), governance, DEPLOYER.address, { to, data }, { calls: [] });
      expect(await refusal("govern send safe.json")).to.contain(REFUSED);
      expect(await done(`govern decode ${DEPLOYER.address} ${to} ${data}`)).to.contain("Do not sign it");
    });
  });

  describe("with the state file of its unfinished `deploy system`", () => {
    const args = deploying.deployArgs("--state", "begun.json", "--deployment", "new.json");
    const write = (changes: Partial<StepState>) => {
      const place = { purpose: "system", chainId: 31337, deployer: DEPLOYER.address, deploymentId: deployment.id };
      const progress = { steps: [], openStep: null, signed: [], isComplete: false };
      const state = { version: 1, ...place, startBlock: 0, options: {}, ...progress, ...changes };
      writeFileSync(file("begun.json"), JSON.stringify(state));
    };

    it("refuses to go on once a transaction is signed", async () => {
      const raw = await DEPLOYER.signTransaction({ chainId: 31337, to: ZeroAddress });
      const steps = [{ name: "authority", address: deployment.addresses.authority, raw, gasUnits: "1", feeWei: "1" }];
      for (const changes of [{ openStep: "authority", signed: [raw] }, { steps }, { steps, isComplete: true }]) {
        write(changes);
        expect(await refusal(args)).to.contain("only that version can finish it");
      }
      renameSync(file("begun.json"), file("kept.json"));
      expect((await run([...args, "--dry-run"])).code).to.equal(0);
    });

    it("deploys under a new id if nothing was signed", async () => {
      write({});
      const { code, said } = await run(args);
      expect([code, existsSync(file("new.json"))], said).to.deep.equal([0, true]);
      const made = JSON.parse(readFileSync(file("new.json"), "utf8")) as Deployment;
      expect(made.id).to.match(/^v3-/).and.not.contain(deployment.id.slice(3));
    });
  });

  describe("goes on", () => {
    it("to hand over, which takes the vault's roles from the deployer too", async () => {
      await handOver([...OFFICES, "ALLOCATOR"]);
      const { authority } = contracts();
      for (const office of ALL_OFFICES) {
        const holds = async (account: Wallet) => (await authority.hasRole(ALL_ROLES[office].roleId, account)).isMember;
        const isSeated = office !== "CURATOR" && office !== "LIMITER";
        expect([await holds(DEPLOYER), await holds(STAFF)], office).to.deep.equal([false, isSeated]);
      }
      const delays = await authority.queryFilter(authority.filters.TargetAdminDelayUpdated(deployment.addresses.vault));
      expect(delays).to.have.length(1);
    });

    it("to hand over and seat an agent, without the role that its contracts lack", async () => {
      const { authority } = contracts();
      await done(`govern grant AGENT ${STAFF.address}`);
      await handOver(OFFICES.filter((office) => office !== "AGENT"));
      expect(await authority.queryFilter(authority.filters.RoleGranted(ROLES.ENFORCER.roleId))).to.deep.equal([]);
      expect(await done("govern offices"))
        .to.contain("AGENT")
        .and.not.contain("ENFORCER");
      expect(await done("govern functions")).to.contain("facilities.createWithTerms");
    });

    it("to change the oracles", async () => {
      await handOver(ALL_OFFICES);
      const signers = [`0x${"0".repeat(39)}1`, ...ORACLES.slice(1).map(({ address }) => address)];
      await enact(`propose telemetry.setConfig ${signers.join()} 1 2030-01-01`);
      expect([...(await contracts().telemetry.signers())]).to.deep.equal(signers);
    });

    it("to grant, show and revoke the vault's roles", async () => {
      const listCurators = async () =>
        (JSON.parse(await done("govern offices --json")) as { CURATOR: { account: string; delay: string }[] }).CURATOR;
      await done(`govern replace CURATOR ${DEPLOYER.address} ${STAFF.address}`);
      const [curator, ...others] = await listCurators();
      expect([curator?.account, curator?.delay, others]).to.deep.equal([STAFF.address, "3 days", []]);
      await done(`govern revoke CURATOR ${STAFF.address}`);
      expect(await listCurators()).to.equal(undefined);
    });

    it("to wind the vault down", async () => {
      const { vault } = contracts().released!;
      await handOver(ALL_OFFICES);
      expect(await done("govern functions")).to.contain("vault.sell");
      for (const call of ["pause", "suspend"]) await done(`govern call vault.${call}`, STAFF);
      expect([await vault.isPaused(), (await vault.suspendedUntilAt()) > 0n]).to.deep.equal([true, true]);
      // The vault holds nothing, so it is the chain that refuses.
      expect((await run("govern call vault.closeClass gate", STAFF)).said).to.contain("the chain refuses");
    });

    it("to close a module, and to change a listed currency's feed", async () => {
      const signer = DEPLOYER.connect(stage.provider);
      const euro = await (await deployed(new MockCoin__factory(signer).deploy(6))).getAddress();
      const feed = await (await deployed(new MockFeed__factory(signer).deploy(8, 110_000_000))).getAddress();
      await send(contracts().currencies!.list(euro, "0x455552", feed, 3600, 100));
      await done(`govern list-currency EUR ${euro} --feed ${feed} --max-age-hours 72 --base-rate 2%`);
      await done("govern call gate.listHolder markets false");
      await done(`govern call authority.setTargetFunctionRole power ${selectorOf(PERMITS.PAYER)} 18`);
    });

    it("to show its status", async () => {
      // The chain's node stands for a portal that is away.
      const { out, said } = await run(`deploy status --api ${stage.chain.url}`);
      expect(out, said).to.match(/^ok +Chain/m);
      for (const { address } of ORACLES) expect(/^\w+ +Bonds.*/m.exec(out)?.[0], out).to.contain(address);
    });
  });
});
