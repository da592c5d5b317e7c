import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { expect } from "chai";
import { Wallet, id, parseEther } from "ethers";

import { readDeployment } from "../../../../server/cli/commandContext.ts";
import { ROLES } from "../../../../server/deploy/governance.ts";
import { contractsAt, send } from "../../../../server/protocol/contracts.ts";
import type { OracleCard } from "../../../../server/protocol/oracleCards.ts";
import { AUDITOR, DEPLOYER, ORACLES, startDeployStage, type DeployStage } from "../../../worlds/deploying.ts";
import { ISSUED_AT, cardOf, writeCards } from "./signed.ts";

const KEEPER = new Wallet(id("keeper")).address;
const MODEL = "NVIDIA H100 80GB HBM3";
const FILE = "network/deployment.json";
const FUND_WEI = parseEther("2");
const DAY_SEC = 86_400;
const ARGS = [
  ...`deploy --json --chain-id 31337 --asset test --deployment ${FILE} --oracle-cards cards`.split(" "),
  ...`--auditor ${AUDITOR} --keeper ${KEEPER} --fund 2`.split(" "),
  "--model=H100 SXM",
  `--model=${MODEL}`,
];

describe("rackbond deploy, with the oracles' cards", function () {
  this.timeout(600_000);
  let stage: DeployStage;
  let files: Record<string, OracleCard>;
  const contracts = () =>
    contractsAt(readDeployment(join(stage.folder, FILE)).addresses, DEPLOYER.connect(stage.provider));
  const listed = () =>
    (JSON.parse(readFileSync(join(stage.folder, "network/oracles.json"), "utf8")) as { cards: OracleCard[] }).cards;
  const signers = async () => [...(await contracts().telemetry.signers())];
  const sentCount = () => stage.provider.getTransactionCount(DEPLOYER.address, "pending");

  async function succeeding(...args: string[]) {
    const ended = await stage.run([...args, "--json", "--deployment", FILE]);
    expect(ended.code, ended.said).to.equal(0);
    return ended;
  }
  async function change(...args: string[]) {
    const { result, said } = await succeeding("deploy", "oracles", "--oracle-cards", "cards", ...args);
    const { changes, steps, toSign } = result as { changes: string[]; steps: string[]; toSign: { safeFile: string }[] };
    return { result, said, changes: changes.join("\n"), steps: steps.join("\n"), safeFile: toSign[0]?.safeFile };
  }

  before(async () => {
    stage = await startDeployStage();
    files = {
      "a.json": await cardOf(ORACLES[0]!, "a"),
      "b/card.json": await cardOf(ORACLES[1]!, "b"),
      "c.json": await cardOf(ORACLES[2]!, "c"),
      "d.json": await cardOf(ORACLES[3]!, "d"),
    };
  });
  after(() => stage.stop());

  it("refuses each bad card by its file, and sends nothing", async () => {
    await stage.fund(DEPLOYER.address, 100n);
    const [a, d, key] = [files["a.json"]!, files["d.json"]!, ORACLES[3]!];
    const faults: [OracleCard | undefined, RegExp][] = [
      [{ ...d, gasAddress: KEEPER }, /d\.json: .*sign/],
      [await cardOf(key, "d", { chainId: 1 }), /d\.json: .*chain 1\b/],
      [{ ...d, url: "http://d.example" }, /d\.json: .*https/i],
      [await cardOf(ORACLES[0]!, "d"), /d\.json: its report key .* the report key in cards\/a\.json/],
      [await cardOf(key, "d", { gasAddress: a.gasAddress }), /d\.json: its gas key .* the gas key in cards\/a/],
      [await cardOf(key, "d", { gasAddress: a.reportAddress }), /d\.json: its gas key .* the report key in cards\/a/],
      [await cardOf(key, "d", { gasAddress: DEPLOYER.address }), /d\.json: its gas key .* the deployer's key/],
      [await cardOf(key, "d", { gasAddress: KEEPER }), /d\.json: its gas key .* the keeper's key/],
      [await cardOf(key, "d", { peerUrl: a.url }), /d\.json: its peer URL .* the URL in cards\/a/],
      [await cardOf(key, "d", { name: "FIRM A" }), /d\.json: its name .* the name in cards\/a/],
      [undefined, /cards has 3 cards; the number must be 3f\+1/],
    ];
    for (const [card, expected] of faults) {
      writeCards(stage.folder, { ...files, "d.json": card });
      const { code, said } = await stage.run([...ARGS, "--yes"]);
      expect(code, said).to.be.above(0);
      expect(said).to.match(expected);
    }
    expect(await sentCount()).to.equal(0);
  });

  it("counts the funding in a dry run and in the balance, and needs consent", async () => {
    writeCards(stage.folder, files);
    await stage.fund(DEPLOYER.address, 11n);
    const dry = await stage.run([...ARGS, "--dry-run"]);
    expect(dry.result).to.include({ fundWei: String(6n * FUND_WEI), isBalanceEnough: false });
    expect(dry.said).to.contain("of which 12.0 are for --fund").and.contain(`report key ${ORACLES[1]!.address}`);
    await stage.fund(DEPLOYER.address, 100n);
    expect((await stage.run(ARGS)).said).to.contain("no terminal to ask in");
    expect(await sentCount()).to.equal(0);
    expect(existsSync(join(stage.folder, "network"))).to.equal(false);
  });

  it("pays each key once, although it is killed while it pays", async () => {
    const stepCount = (await stage.run([...ARGS, "--dry-run"])).result["transactionCount"] as number;
    const killed = await stage.run([...ARGS, "--yes"], { atRequest: 1, fromNonce: stepCount - 3, when: "after" });
    expect(killed.code, killed.said).to.equal(null);
    const { code, said, result } = await stage.run([...ARGS, "--yes"]);
    expect(code, said).to.equal(0);
    expect(result).to.include({ fundedCount: 6, transactionCount: stepCount });
    const cards = Object.values(files);
    for (const account of [...cards.map(({ gasAddress }) => gasAddress), KEEPER, AUDITOR])
      expect(await stage.provider.getBalance(account)).to.equal(FUND_WEI);
    expect(listed()).to.deep.equal(cards);
    expect(await signers()).to.deep.equal(ORACLES.map(({ address }) => address));
    expect((await contracts().registry.models(id(MODEL))).tdpW).to.equal(700n);
  });

  it("takes a firm's newest card after a move, also if an older one comes later", async () => {
    const moved = await cardOf(ORACLES[0]!, "a", { url: "https://moved.example", issuedAt: ISSUED_AT + 1 });
    writeCards(stage.folder, { ...files, "a2.json": moved });
    const { changes, steps, safeFile } = await change();
    expect(changes).to.contain("changes its url from https://a.example to https://moved.example");
    expect(steps).to.contain("rackbond operator agents");
    expect(safeFile).to.equal(undefined);
    writeCards(stage.folder, files);
    expect((await change()).said).to.contain("a.json is not used, because its key has signed a newer card");
    expect(listed()[0]).to.deep.equal(moved);
  });

  it("lists both firms until the administrator replaces one, and pays the new gas key once", async () => {
    const coming = await cardOf(new Wallet(id("oracle e")), "e");
    writeCards(stage.folder, { ...files, "d.json": coming });
    await change("--fund", "1", "--dry-run");
    expect(listed()).to.have.length(4);
    expect((await change("--fund", "1", "--yes")).result["funded"]).to.deep.equal([coming.gasAddress]);
    const { safeFile, changes } = await change("--fund", "1", "--yes");
    expect(await stage.provider.getBalance(coming.gasAddress)).to.equal(parseEther("1"));
    expect(changes).to.match(/Firm e .* is to become a signer\.\nFirm d .* is to be no signer/);
    expect(listed()).to.have.length(5);
    expect(await signers()).to.not.include(coming.reportAddress);

    await succeeding("govern", "send", safeFile!);
    expect((await change()).result).to.deep.include({ isComplete: true, toSign: [] });
    expect(listed().map(({ reportAddress }) => reportAddress)).to.deep.equal(await signers());
    expect(await signers()).to.include(coming.reportAddress);
  });

  it("has an administrator with a delay propose, and execute the same call days later", async () => {
    await send(contracts().authority.grantRole(ROLES.ADMIN.roleId, DEPLOYER.address, 5 * DAY_SEC));
    writeCards(stage.folder, files);
    const first = await change();
    expect(first.steps).to.contain("proposes the oracles");
    expect(readFileSync(resolve(stage.folder, first.safeFile!), "utf8")).to.contain("startUnbonding");
    await succeeding("govern", "send", first.safeFile!);
    expect((await change()).safeFile).to.equal(undefined);
    const { timestamp } = (await stage.provider.getBlock("latest"))!;
    await stage.provider.send("evm_mine", [timestamp + 5 * DAY_SEC + 60]);
    const last = await change();
    expect(last.steps).to.contain("executes its proposal");
    await succeeding("govern", "send", last.safeFile!);
    expect(await signers()).to.deep.equal(ORACLES.map(({ address }) => address));
  });
});

describe("rackbond deploy oracles, with real money before the hand-over", function () {
  this.timeout(600_000);
  const chainId = 84_532;
  let stage: DeployStage;
  before(async () => void (stage = await startDeployStage(chainId)));
  after(() => stage.stop());

  it("lists a newcomer without a bond, but writes no file that appoints it", async () => {
    const fileCards = async (keys: readonly Wallet[]) => {
      const cards = keys.map(async (key, n) => [`${n}.json`, await cardOf(key, `f${n}`, { chainId })] as const);
      writeCards(stage.folder, Object.fromEntries(await Promise.all(cards)));
    };
    const run = async (line: string, code = 0) => {
      const ended = await stage.run(`deploy ${line} --oracle-cards cards --json`.split(" "));
      expect(ended.code, ended.said).to.equal(code);
      return ended;
    };
    await stage.fund(DEPLOYER.address, 10n);
    await fileCards(ORACLES);
    await run(`system --chain-id ${chainId} --asset test --auditor ${AUDITOR} --min-category Retail --yes`);
    const { asset } = readDeployment(join(stage.folder, "deployment.json")).addresses;
    // A token with other code than the test token's counts as real money.
    await stage.provider.send("anvil_setCode", [asset, `${await stage.provider.getCode(asset)}00`]);
    const newcomer = new Wallet(id("oracle e"));
    await fileCards(ORACLES.with(0, newcomer));

    const { result, said } = await run("oracles", 1);
    expect(result).to.deep.include({ isComplete: false, toSign: [] });
    expect(String(result["steps"])).to.match(/rackbond oracle bond.*run this command again/);
    expect(said).to.contain("add --accept-unbonded-oracles");
    expect(readFileSync(join(stage.folder, "oracles.json"), "utf8")).to.contain(newcomer.address);
    expect((await run("oracles --accept-unbonded-oracles")).result["toSign"]).to.have.length(1);
  });
});
