import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import { guardCall } from "../../../server/deploy/deploy.ts";
import { OFFICES, ROLES } from "../../../server/deploy/governance.ts";
import { lacksFunction } from "../../../server/older/marks.ts";
import { contractsAt, send, type Contracts } from "../../../server/protocol/contracts.ts";
import { PUBLIC_ROLE_ID } from "../../../server/protocol/restricted.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

// A deployer can change which role a function asks for, and keep that power after it has given up every role.

const BOND = 100_000n * 10n ** 6n;

describe("Findings: what outlasts the hand-over", function () {
  this.timeout(300_000);
  let w: Awaited<ReturnType<typeof startDeployed>>;
  let contracts: Contracts;
  let snapshot: unknown;

  before(async () => {
    w = await startDeployed();
    contracts = contractsAt(w.deployment.addresses, w.cast.admin.connect(w.provider));
  });
  beforeEach(async () => {
    snapshot = await w.provider.send("evm_snapshot", []);
  });
  afterEach(() => w.provider.send("evm_revert", [snapshot]));
  after(() => w.stop());

  async function run(line: string, expectedCode = 0) {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: w.chain.url,
      RACKBOND_GAS_KEY: `plain:${w.cast.admin.privateKey}`,
    };
    const { code, out, said } = await runHere(w.folder, variables, [...line.split(" "), "--json"]);
    expect(code, said).to.equal(expectedCode);
    return { said, ...(JSON.parse(out || "{}") as { changedRules: string[]; kept: string[]; dropped: string[] }) };
  }
  function handOver(flags: string, others: object, expectedCode = 0) {
    const seats = Object.fromEntries(OFFICES.map((office) => [office, w.cast.saver.address]));
    writeFileSync(join(w.folder, "seats.json"), JSON.stringify({ ...seats, ...others }));
    return run(`deploy handover --seats seats.json ${flags}`.trim(), expectedCode);
  }

  it("deploy verify finds no change in a new deployment, open or guarded", async () => {
    expect((await run("deploy verify")).changedRules).to.deep.equal([]);
    const { addresses } = w.deployment;
    await send(
      w.cast.admin.connect(w.provider).sendTransaction({ to: addresses.authority, data: guardCall(addresses) }),
    );
    const { said, changedRules } = await run("deploy verify");
    expect(changedRules).to.deep.equal([]);
    expect(said).not.to.contain("access rule");
  });

  it("deploy verify names a public function, by which the former deployer can take a bond", async () => {
    const [{ authority, bonds }, { admin, operator, oracles }] = [contracts, w.cast];
    await send(authority.setTargetFunctionRole(bonds, [bonds.slash.fragment.selector], PUBLIC_ROLE_ID));
    await handOver("", { AUDITOR: w.cast.auditor.address });
    const { said, changedRules } = await run("deploy verify", 1);
    const change = `bonds.slash at ${w.deployment.addresses.bonds} is for EVERYBODY, not for SLASHER`;
    expect(changedRules).to.deep.equal([change]);
    expect(said).to.contain(change);

    const coin = TestStable__factory.connect(w.deployment.addresses.asset, operator.connect(w.provider));
    const bondId = await bonds.oracleBondId(oracles[0]!);
    await send(coin.mint(operator, BOND));
    await send(coin.approve(bonds, BOND));
    await send(bonds.connect(coin.runner).post(bondId, BOND));
    await send(bonds.slash(bondId, id("no fault"), BOND, admin, admin, 0, 0));
    expect(await bonds.claimableAssets(admin)).to.equal(BOND);
  });

  it("deploy verify names disabled functions, a closed contract, another manager and another granter", async () => {
    const { authority, telemetry, markets, registry, gate, exchange } = contracts;
    const disabled = [
      [telemetry, telemetry.halt.fragment.selector],
      [markets, markets.pauseBorrowing.fragment.selector],
    ] as const;
    for (const [target, selector] of disabled)
      await send(authority.setTargetFunctionRole(target, [selector], ROLES.ADMIN.roleId));
    await send(authority.setTargetClosed(registry, true));
    await send(authority.updateAuthority(gate, exchange));
    await send(authority.setRoleAdmin(ROLES.SLASHER.roleId, PUBLIC_ROLE_ID));
    await send(authority.setRoleGuardian(ROLES.RISK.roleId, ROLES.AUDITOR.roleId));
    const { changedRules } = await run("deploy verify", 1);
    expect(changedRules.map((change) => change.replaceAll(/( at|,) 0x\w+/g, ""))).to.have.members([
      "telemetry.halt is for ADMIN, not for HALTER",
      "markets.pauseBorrowing is for ADMIN, not for GUARDIAN",
      "registry is closed, so nobody can call its restricted functions",
      "gate obeys another access manager",
      "the role SLASHER is granted by EVERYBODY, not by ADMIN",
      "AUDITOR can cancel the proposals of RISK",
    ]);
  });

  it("only a function that the contract lacks is excused from having its role", async () => {
    const { markets, bonds } = contracts;
    const { selector } = markets.pauseBorrowing.fragment;
    expect(await lacksFunction(markets, selector)).to.equal(false);
    expect(await lacksFunction(bonds, selector)).to.equal(true);
  });

  it("deploy handover refuses until its file keeps or drops each other holder, provider and publisher", async () => {
    const [{ admin, auditor, keeper, operator }, { authority, gate, computeIndex }] = [w.cast, contracts];
    await send(authority.grantRole(ROLES.SLASHER.roleId, admin, 0));
    await send(authority.grantRole(ROLES.RISK.roleId, keeper, 0));
    for (const provider of [admin, keeper, operator]) await send(gate.listProvider(provider, true));
    await send(gate.listProvider(operator, false));
    await send(computeIndex.listPublisher(admin, true));
    const keep = [`RISK ${keeper.address}`, `PROVIDER ${keeper.address}`];
    const drop = [
      `AUDITOR ${auditor.address}`,
      ...["SLASHER", "PROVIDER", "PUBLISHER"].map((one) => `${one} ${admin.address}`),
    ];
    const { said } = await handOver("", {}, 1);
    expect(JSON.parse(/\[.*\]/.exec(said)![0])).to.have.members([...keep, ...drop]);
    expect((await handOver("--dry-run", { keep, drop: [...drop, keep[0]] }, 1)).said).to.contain(`["${keep[0]}"]`);

    expect(await handOver("", { keep, drop: drop.map((one) => one.toLowerCase()) })).to.deep.include({
      kept: keep,
      dropped: drop,
    });
    expect([...(await authority.hasRole(ROLES.RISK.roleId, keeper))]).to.deep.equal([
      true,
      BigInt(ROLES.RISK.delaySec),
    ]);
    expect(await gate.isProvider(keeper)).to.equal(true);
    const left = [
      (await authority.hasRole(ROLES.AUDITOR.roleId, auditor)).isMember,
      (await authority.hasRole(ROLES.SLASHER.roleId, admin)).isMember,
      await gate.isProvider(admin),
      await computeIndex.isPublisher(admin),
    ];
    expect(left).not.to.include(true);
    await handOver("", { keep, drop });
  });
});
