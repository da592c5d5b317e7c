import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, Wallet, id } from "ethers";

import { listLaunchStops } from "../../server/actions/sponsor/launchStops.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import type { StepState } from "../../server/cli/deploy/state.ts";
import { OFFICES, ROLES } from "../../server/deploy/governance.ts";
import { contractsAt, deployed, send } from "../../server/protocol/contracts.ts";
import { INVESTOR_CATEGORIES } from "../../server/protocol/deal.ts";
import { PERMITS, selectorOf } from "../../server/protocol/permits.ts";
import { batchText } from "../../server/protocol/safe.ts";
import { giveShortcuts } from "../../server/protocol/searches.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { blocks } from "../docs/markdown.ts";
import { cardOf, writeCards } from "../server/cli/cards/signed.ts";
import { runHere, runShell } from "../worlds/commands.ts";
import {
  AUDITOR,
  DEPLOYER,
  ORACLES,
  facilityArgs,
  openDealLot,
  startDeployStage,
  type DeployStage,
} from "../worlds/deploying.ts";
import { writeKeystore } from "../worlds/keystores.ts";

const CHAIN_ID = 84_532;
const [ADMIN, STAFF, NEWCOMER] = ["admin", "staff", "newcomer"].map(
  (name) => new Wallet(id(`${name} of process ${process.pid}`)),
) as [Wallet, Wallet, Wallet];
const SIGNERS = ORACLES.map(({ address }) => address);
const SEATS = {
  ...Object.fromEntries(OFFICES.map((office) => [office, STAFF.address])),
  ADMIN: ADMIN.address,
  AUDITOR,
  keep: [`PROVIDER ${STAFF.address}`],
};

// Its token has the test token's name and symbol, but other code, so it counts as real money.
describe("the launch of the guide to a first deal, on a public chain", function () {
  this.timeout(300_000);
  let stage: DeployStage;
  let [asset, testCode] = ["", ""];
  let launch: string[];

  const write = (name: string, json: object) => writeFileSync(join(stage.folder, name), JSON.stringify(json));
  const addresses = () => readDeployment(join(stage.folder, "deployment.json")).addresses;
  const as = (wallet: Wallet) => contractsAt(addresses(), wallet.connect(stage.provider));
  const variablesOf = (wallet: Wallet) => ({
    HOME: stage.folder,
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: stage.chain.url,
    RACKBOND_GAS_KEY: writeKeystore(stage.folder, wallet),
  });
  async function run(wallet: Wallet, line: string, isRefused = false, variables = {}): Promise<string> {
    const nonce = await stage.provider.getTransactionCount(wallet);
    const { code, out, said } = await runHere(stage.folder, { ...variablesOf(wallet), ...variables }, line.split(" "));
    expect(code !== 0, `${line}\n${out.slice(-500)}${said}`).to.equal(isRefused);
    if (isRefused) expect(await stage.provider.getTransactionCount(wallet), line).to.equal(nonce);
    return out + said;
  }
  const refusal = (wallet: Wallet, line: string, variables = {}) => run(wallet, line, true, variables);
  async function follow(lines: readonly string[]): Promise<string> {
    const words = { CHAIN_ID: String(CHAIN_ID), STABLECOIN: asset, ORACLES: SIGNERS.join(), AUDITOR };
    const variables = { ...variablesOf(DEPLOYER), ...words, TREASURY: STAFF.address, KYC_PROVIDER: STAFF.address };
    const { code, out, said } = await runShell(stage.folder, variables, lines.join("\n"));
    expect(code, said).to.equal(0);
    return out;
  }
  /** Does something, and then takes the chain back. */
  async function tryOut(work: () => Promise<unknown>): Promise<void> {
    const snapshot: unknown = await stage.provider.send("evm_snapshot", []);
    await work().finally(() => stage.provider.send("evm_revert", [snapshot]));
  }
  const withTestMoney = (work: () => Promise<unknown>) =>
    tryOut(() => stage.provider.send("anvil_setCode", [asset, testCode]).then(work));
  async function postBond(signer: string): Promise<void> {
    const [{ bonds }, token] = [as(DEPLOYER), TestStable__factory.connect(asset, DEPLOYER.connect(stage.provider))];
    const assets = await bonds.requiredOracleAssets();
    await send(token.mint(DEPLOYER, assets));
    await send(token.approve(bonds, assets));
    await send(bonds.post(await bonds.oracleBondId(signer), assets));
  }
  const creation = () => `${facilityArgs(stage.folder, "2026-03-01").join(" ")} --state facility.json --dry-run`;
  /** The stops of the creation that was sent early, in another token. */
  function listStops(token: string) {
    const { steps } = JSON.parse(readFileSync(join(stage.folder, "early.json"), "utf8")) as StepState;
    const { data } = Transaction.from(steps.find(({ name }) => name === "facility")!.raw);
    const [{ provider }, deployment] = [stage, readDeployment(join(stage.folder, "deployment.json"))];
    const chain = { provider, deployment, contracts: contractsAt(deployment.addresses, provider) };
    return listLaunchStops(chain, data.replace(asset.slice(2).toLowerCase(), token.slice(2).toLowerCase()));
  }
  const system = () =>
    `deploy --chain-id ${CHAIN_ID} --asset ${asset} --oracles ${SIGNERS.join()} --auditor ${AUDITOR}`;

  before(async () => {
    stage = await startDeployStage(CHAIN_ID);
    for (const { address } of [DEPLOYER, ADMIN, STAFF]) await stage.fund(address, 10n);
    const token = await deployed(new TestStable__factory(DEPLOYER.connect(stage.provider)).deploy());
    asset = await token.getAddress();
    testCode = await stage.provider.getCode(asset);
    await stage.provider.send("anvil_setCode", [asset, `${testCode}00`]);
    const { code } = blocks(readFileSync("docs/guide/first-deal.md", "utf8")).find(({ info }) => info === "sh launch")!;
    launch = code.replaceAll("\\\n", "").split("\n");
  });
  after(() => stage.stop());

  it("has no default for the category, and none for the treasury of real money", async () => {
    expect(await refusal(DEPLOYER, system())).to.match(/give --min-category .*, and --treasury/);
    expect(await refusal(DEPLOYER, `${system()} --min-category Retail`)).to.contain("give --treasury");
    await withTestMoney(async () => {
      expect(await refusal(DEPLOYER, system()))
        .to.contain("--min-category")
        .and.not.contain("--treasury");
      expect(await run(DEPLOYER, `${system()} --min-category Retail --dry-run`)).to.contain("isGuarded: true");
    });
  });

  it("takes no treasury for real money that was never used on this chain, unless that is accepted", async () => {
    const line = `${system()} --min-category Retail --treasury ${STAFF.address} --dry-run`;
    expect(await refusal(DEPLOYER, line)).to.contain("add --accept-unused-address.");
    await run(DEPLOYER, `${line} --accept-unused-address`);
    await withTestMoney(() => run(DEPLOYER, line));
    for (const { address } of [ADMIN, STAFF]) await stage.provider.send("anvil_setNonce", [address, "0x1"]);
  });

  it("is guarded without a flag, shuts out retail investors, and lets only the markets hold shares", async () => {
    await follow(launch.slice(0, 2));
    const { gate, bonds } = as(DEPLOYER);
    expect(INVESTOR_CATEGORIES[Number(await gate.minCategory())]).to.equal("Professional");
    expect(await bonds.treasury()).to.equal(STAFF.address);
    for (const [name, address] of Object.entries(addresses()))
      expect(await gate.canReceive(address), name).to.equal(name === "markets");
    expect(await run(DEPLOYER, "deploy verify"))
      .to.match(/unsafeFacilities: closed\s+lending: open\s+spot: closed\s+auctions: closed\s+power: closed/)
      .and.contain("isHandedOver: false");
  });

  it("takes a plain key in no command and no service", async () => {
    const key = `plain:${DEPLOYER.privateKey}`;
    const keys = { RACKBOND_GAS_KEY: key, RACKBOND_REPORT_KEY: key, RACKBOND_PEERS: "http://127.0.0.1:1" };
    const lines = [system(), "govern call facilities.pause", "prove --files published", "keeper --once", "oracle"];
    for (const line of lines)
      expect(await refusal(DEPLOYER, line, keys), line).to.contain("plain-text keys are refused");
  });

  it("fails the verification if a module was never guarded, but not if the administrator opens it", async () => {
    const { authority, compute } = as(DEPLOYER);
    await tryOut(async () => {
      await run(DEPLOYER, `govern grant SELLER ${STAFF.address}`);
      expect(await run(DEPLOYER, "deploy verify")).to.contain("spot: limited");
      await send(authority.setTargetFunctionRole(compute!, [selectorOf(PERMITS.SELLER)], ROLES.ADMIN.roleId));
      expect(await refusal(DEPLOYER, "deploy verify")).to.contain("Fault: the permit sellHours is held by everybody");
    });
  });

  it("creates no facility before the hand-over and the bonds, unless that is accepted or the money is for tests", async () => {
    await openDealLot(stage.folder, stage.provider, "2026-03-01");
    const flags = "--accept-no-handover --accept-unbonded-oracles";
    expect(await refusal(DEPLOYER, creation()))
      .to.contain('"rackbond deploy handover"')
      .and.contain(`add ${flags}.`);
    await withTestMoney(() => run(DEPLOYER, creation()));
    await tryOut(async () => {
      const saved = readFileSync(join(stage.folder, "deployment.json"));
      await run(DEPLOYER, `${creation().replace("facility.json --dry-run", "early.json")} ${flags}`);
      expect(await refusal(DEPLOYER, "deploy verify")).to.contain("Fault: The roles are not handed over");
      writeFileSync(join(stage.folder, "deployment.json"), saved);
    });

    const { steps } = JSON.parse(readFileSync(join(stage.folder, "early.json"), "utf8")) as StepState;
    const { to, data } = Transaction.from(steps.find(({ name }) => name === "facility")!.raw);
    const batch = batchText({ chainId: CHAIN_ID, from: DEPLOYER.address, calls: [{ to: to!, data }] });
    writeFileSync(join(stage.folder, "creation.json"), batch);
    expect(await refusal(DEPLOYER, "govern send creation.json")).to.contain(`add ${flags}.`);
    await run(DEPLOYER, `govern send creation.json --dry-run ${flags}`);
  });

  it("appoints no oracle whose bond is missing or cannot be checked, except in an emergency", async () => {
    const signers = SIGNERS.with(0, NEWCOMER.address).toSorted((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1));
    const line = `govern call telemetry.setConfig ${signers.join()} 1 2027-01-01 --dry-run`;
    expect(await refusal(DEPLOYER, line)).to.match(/lacks its bond.* add --accept-unbonded-oracles/);
    await run(DEPLOYER, `${line} --accept-unbonded-oracles`);
    await withTestMoney(() => run(DEPLOYER, line));
    const cards = ORACLES.with(0, NEWCOMER).map(
      async (key, n) => [`${n}.json`, await cardOf(key, `f${n}`, { chainId: CHAIN_ID })] as const,
    );
    writeCards(stage.folder, Object.fromEntries(await Promise.all(cards)));
    const relisting = "deploy oracles --oracle-cards cards --dry-run";
    expect(await refusal(DEPLOYER, relisting)).to.match(/The appointment has to wait.*add --accept-unbonded-oracles/);
    await run(DEPLOYER, `${relisting} --accept-unbonded-oracles`);
    await postBond(NEWCOMER.address);
    expect(await refusal(DEPLOYER, line)).to.contain("first send that much");
    await send(
      TestStable__factory.connect(asset, DEPLOYER.connect(stage.provider)).mint(addresses().authority, 10_000),
    );
    await run(DEPLOYER, line);
    const [to, data] = [
      addresses().telemetry,
      as(DEPLOYER).telemetry.interface.encodeFunctionData("setConfig", [signers, 1, 1_800_000_000]),
    ];
    writeFileSync(
      join(stage.folder, "bare.json"),
      batchText({ chainId: CHAIN_ID, from: DEPLOYER.address, calls: [{ to, data }] }),
    );
    expect(await refusal(DEPLOYER, "govern send bare.json")).to.match(
      /lacks the calls.* add --accept-unbonded-oracles/,
    );
  });

  it("hands over only to an administrator without another seat, and leaves the deployer no office", async () => {
    write("seats.json", { ...SEATS, ADMIN: STAFF.address });
    expect(await refusal(DEPLOYER, "deploy handover --seats seats.json")).to.contain(
      "give ADMIN an account of its own",
    );
    write("seats.json", { ...SEATS, ADMIN: NEWCOMER.address });
    expect(await refusal(DEPLOYER, "deploy handover --seats seats.json")).to.contain("add --accept-unused-address.");
    await run(DEPLOYER, "deploy handover --seats seats.json --dry-run --accept-unused-address");
    write("seats.json", SEATS);
    expect(await follow(launch.slice(2))).to.contain("marketCreation: restricted");
    const { authority, gate } = as(DEPLOYER);
    expect(await gate.isProvider(STAFF)).to.equal(true);
    for (const role of [...OFFICES, "ENFORCER"] as const)
      expect((await authority.hasRole(ROLES[role].roleId, DEPLOYER)).isMember, role).to.equal(false);
    expect([...(await authority.hasRole(ROLES.ENFORCER.roleId, STAFF))]).to.deep.equal([true, 7n * 86_400n]);
    for (const line of [`grant AGENT ${ADMIN.address}`, `grant ADMIN ${STAFF.address}`])
      expect(await refusal(ADMIN, `govern ${line}`)).to.contain("nobody else could cancel");
    for (const line of [
      `replace ADMIN ${ADMIN.address} ${NEWCOMER.address}`,
      `propose authority.grantRole ADMIN ${NEWCOMER.address} 0`,
    ]) {
      expect(await refusal(ADMIN, `govern ${line}`)).to.contain("add --accept-unused-address.");
      await run(ADMIN, `govern ${line} --dry-run --accept-unused-address`);
    }
  });

  it("then waits only for the bonds", async () => {
    expect(await refusal(STAFF, creation())).to.contain("add --accept-unbonded-oracles.");
    for (const signer of SIGNERS) await postBond(signer);
    await run(STAFF, creation());
  });

  it("takes no bonds in test money for a facility in a real token", async () => {
    await withTestMoney(async () => {
      const stops = await listStops(addresses().bonds);
      expect(stops.map(({ loss }) => loss)).to.deep.equal(["unbondedOracles"]);
    });
  });

  it("stops a facility and the verification if an account gets more power than the hand-over gave", async () => {
    const { authority } = as(ADMIN);
    const grants = [
      [ROLES.RISK.roleId, NEWCOMER.address, 0],
      [ROLES.SLASHER.roleId, DEPLOYER.address, 0],
      [ROLES.GUARDIAN.roleId, ADMIN.address, 0],
    ].map((values) => authority.interface.encodeFunctionData("grantRole", values as [bigint, string, number]));
    for (const data of grants) await send(authority.schedule(authority, data, 0));
    const { timestamp } = (await stage.provider.getBlock("latest"))!;
    await stage.provider.send("evm_mine", [timestamp + 5 * DAY_SEC]);
    await send(authority.multicall(grants));
    for (const line of [creation(), "deploy verify"])
      expect(await refusal(STAFF, line), line)
        .to.contain("holds RISK without the full delay")
        .and.contain("holds SLASHER")
        .and.contain("also holds GUARDIAN");

    // A portal names only one harmless grant.
    await stage.provider.send("anvil_mine", [400]);
    const [log] = await authority.queryFilter(authority.filters.RoleGranted(ROLES.GUARDIAN.roleId, STAFF));
    const portal = () => Promise.resolve([{ blockNumber: log!.blockNumber }]);
    const readAt = ({ address }: { address: string }) => Promise.resolve(address === log!.address ? [log!] : undefined);
    giveShortcuts(stage.provider, { hints: { portal, readAt } });
    expect((await listStops(asset)).map(({ loss }) => loss)).to.include("noHandover");
  });
});
