import { once } from "node:events";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect } from "chai";
import { HDNodeWallet, Wallet, id } from "ethers";
import type { RpcCall } from "../../scripts/rehearse/limits.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { OFFICES, ROLES } from "../../server/deploy/governance.ts";
import { INTERFACES, contractsAt, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import {
  AUDITOR,
  DEPLOYER,
  ORACLES,
  deployArgs,
  facilityArgs,
  openDealLot,
  startDeployStage,
  type DeployStage,
} from "../worlds/deploying.ts";
import { runHere } from "../worlds/commands.ts";

/** A contract without a key. It is the administrator and risk governance. */
const MULTISIG = new Wallet(id("multisig")).address;
const COLLEAGUE = new Wallet(id("colleague"));
/** Holds all other offices. */
const OFFICER = new Wallet(id(`officer of process ${process.pid}`));

interface Printed {
  readonly calls: { id: string; earliest: string }[];
  readonly proposals: { id: string; status: string }[];
  readonly transaction: { to: string; data: string };
  readonly open: { step: string; next: string }[];
  readonly toSign: { from: string; safeFile: string }[];
  readonly [name: string]: unknown;
}

describe("governing by command", function () {
  this.timeout(600_000);
  let stage: DeployStage;
  let snapshot: unknown;
  let handedOver: string;
  let hasOverrides = true;
  const file = (name: string) => join(stage.folder, name);
  const deployment = () => readDeployment(file("deployment.json"));
  const contracts = () => contractsAt(deployment().addresses, stage.provider);

  /** Answers as a free provider does: the events of ten blocks at a time. */
  async function answer(call: RpcCall): Promise<unknown> {
    const refused = (message: string) => ({ jsonrpc: "2.0", id: call.id, error: { code: -32602, message } });
    const { fromBlock, toBlock } = Object(call.params[0]) as Record<string, string>;
    if (Number(toBlock) - Number(fromBlock) >= 10) return refused("up to a 10 block range");
    if (call.method === "eth_call" && call.params.length > 2 && !hasOverrides) return refused("too many arguments");
    const headers = { "content-type": "application/json" };
    return await (await fetch(stage.chain.url, { method: "POST", headers, body: JSON.stringify(call) })).json();
  }
  const node = createServer((request, response) => {
    json(request)
      .then((body) => (Array.isArray(body) ? Promise.all(body.map(answer)) : answer(body as RpcCall)))
      .then(
        (body) => response.end(JSON.stringify(body)),
        () => response.destroy(),
      );
  });

  /** Runs a command with a key, for the address of an account that signs elsewhere, or as a mere reader. */
  function run(who: Wallet | string | undefined, args: readonly string[]) {
    const env: Record<string, string> = who instanceof Wallet ? { RACKBOND_GAS_KEY: `plain:${who.privateKey}` } : {};
    const from = typeof who === "string" ? ["--as", who] : [];
    const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
    return runHere(stage.folder, { RACKBOND_DEPLOYMENT: "deployment.json", ...env }, [
      ...args,
      ...from,
      "--network",
      url,
    ]);
  }
  async function govern(who: Wallet | string | undefined, line: string): Promise<Printed> {
    const { code, said, out } = await run(who, ["govern", ...line.split(" "), "--json"]);
    expect(code, said).to.equal(0);
    return JSON.parse(out) as Printed;
  }
  /** What a refused command says. Its dry run must say the same. */
  async function refusal(who: Wallet | string, line: string): Promise<string> {
    const args = ["govern", ...line.split(" ")];
    const dry = await run(who, [...args, "--dry-run"]);
    expect(dry.code, line).not.to.equal(0);
    expect(await run(who, args)).to.deep.equal(dry);
    return dry.said;
  }
  async function sendAsMultisig({ to, data }: Printed["transaction"]): Promise<void> {
    const { provider } = stage;
    const hash = (await provider.send("eth_sendTransaction", [{ from: MULTISIG, to, data }])) as string;
    await send(Promise.resolve({ hash, provider }));
  }
  async function importIntoSafe(name: string): Promise<void> {
    const { transactions } = JSON.parse(readFileSync(file(name), "utf8")) as { transactions: Printed["transaction"][] };
    for (const one of transactions) await sendAsMultisig(one);
  }
  async function passDays(dayCount: number): Promise<void> {
    const { timestamp } = (await stage.provider.getBlock("latest"))!;
    await stage.provider.send("evm_mine", [timestamp + dayCount * DAY_SEC]);
  }

  before(async () => {
    stage = await startDeployStage();
    await once(node.listen(0, "127.0.0.1"), "listening");
    for (const account of [DEPLOYER.address, OFFICER.address, COLLEAGUE.address, MULTISIG])
      await stage.fund(account, 1n);
    await stage.provider.send("anvil_setCode", [MULTISIG, "0x00"]);
    await stage.provider.send("anvil_impersonateAccount", [MULTISIG]);
    const deployed = await run(DEPLOYER, deployArgs());
    expect(deployed.code, deployed.said).to.equal(0);
    await openDealLot(stage.folder, stage.provider, "2026-03-01");
    const seats = Object.fromEntries(OFFICES.map((office) => [office, OFFICER.address]));
    writeFileSync(
      file("seats.json"),
      JSON.stringify({
        ...seats,
        ADMIN: MULTISIG,
        RISK: MULTISIG,
        AGENT: COLLEAGUE.address,
        drop: [`AUDITOR ${AUDITOR}`],
      }),
    );
    await govern(DEPLOYER, "handover --seats seats.json");
    handedOver = readFileSync(file("deployment.json"), "utf8");
  });
  beforeEach(async () => {
    snapshot = await stage.provider.send("evm_snapshot", []);
  });
  afterEach(async () => {
    hasOverrides = true;
    writeFileSync(file("deployment.json"), handedOver);
    await stage.provider.send("evm_revert", [snapshot]);
  });
  after(async () => {
    node.close().closeAllConnections();
    await stage.stop();
  });

  it("makes a call without a delay, and refuses what the chain would refuse", async () => {
    expect(await refusal(DEPLOYER, "call facilities.pause")).to.contain("needs the role GUARDIAN");
    expect(await refusal(OFFICER, "propose facilities.pause")).to.contain("has no delay");
    expect(await govern(OFFICER, "call facilities.pause --dry-run")).to.include({ isSent: false });
    expect(await contracts().facilities.isPaused()).to.equal(false);
    await govern(OFFICER, "call facilities.pause");
    expect(await refusal(OFFICER, "call registry.revokeAttestation 2 1")).to.contain("Registry_");
    await stage.fund(OFFICER.address, 0n);
    const dry = await run(OFFICER, ["govern", "call", "facilities.pause", "--dry-run"]);
    expect(dry.out).to.contain("function: pause");
    expect(dry).to.include({ code: 1 }).and.property("said").contains("of the chain's coins and needs");
    expect(await run(OFFICER, ["govern", "call", "facilities.pause"])).to.deep.equal({ ...dry, out: "" });
  });

  it("proposes, shows and executes a call after its delay, once", async () => {
    const call = `gate.listProvider ${AUDITOR} true`;
    expect(await refusal(OFFICER, `call ${call}`)).to.contain("has a delay of 2 days");
    expect(await refusal(OFFICER, `propose ${call} --at 2026-01-02`)).to.contain("name a time after 2026-01-03");
    const { id, earliest } = (await govern(OFFICER, `propose ${call}`)).calls[0]!;
    expect(Date.parse(earliest) / 1000).to.equal(Number(await contracts().authority.getSchedule(id)));
    expect(await govern(undefined, `show ${id}`)).to.deep.include({
      status: "waiting",
      role: "COMPLIANCE",
      delay: "2 days",
      expires: earliest.replace("01-03", "01-10"),
      arguments: { provider: AUDITOR, listed: "true" },
    });
    expect(await refusal(OFFICER, `propose ${call}`)).to.contain("is proposed already");
    expect(await refusal(OFFICER, `execute ${id}`)).to.contain(`from ${earliest} on`);
    await passDays(2);
    expect(await refusal(COLLEAGUE, `execute ${id}`)).to.contain(`only ${OFFICER.address}`);
    await govern(OFFICER, `execute ${id}`);
    expect(await refusal(OFFICER, `execute ${id}`)).to.contain("is executed");
  });

  it("lists what is cancelled, expired and open, also beside a proposal that is no call", async () => {
    const propose = async () => (await govern(OFFICER, "propose gate.blockCountry KP true")).calls[0]!.id;
    const id = await propose();
    expect(await refusal(COLLEAGUE, `cancel ${id}`)).to.contain("AccessManagerUnauthorizedCancel");
    await sendAsMultisig((await govern(MULTISIG, `cancel ${id}`)).transaction);
    await propose();
    await passDays(9);
    expect(await refusal(OFFICER, `execute ${id}`)).to.contain("is expired");
    const { authority, gate } = deployment().addresses;
    const junk = INTERFACES.gate.getFunction("listProvider").selector;
    const data = INTERFACES.authority.encodeFunctionData("schedule", [gate, junk, 2 ** 47]);
    await send(OFFICER.connect(stage.provider).sendTransaction({ to: authority, data }));
    const { proposals } = await govern(undefined, "list --all");
    expect(proposals.map(({ status }) => status)).to.deep.equal(["cancelled", "expired", "waiting"]);
    await govern(OFFICER, `cancel ${proposals[2]!.id}`);
    expect((await govern(undefined, "list")).proposals).to.deep.equal([]);
  });

  it("tries a call before it is proposed, and gives a multisig its transactions", async () => {
    const oracles = ORACLES.map(({ address }) => address).join();
    const tooFew = `propose telemetry.setConfig ${oracles} 2 2026-06-01`;
    expect(await refusal(MULTISIG, tooFew)).to.contain("would fail if its delay were over now: Telemetry_");
    await govern(MULTISIG, `${tooFew} --no-rehearsal`);
    const line = `propose telemetry.setConfig ${oracles} 1 2026-06-01 --safe-file`;
    expect(await refusal(MULTISIG, `${line} deployment.json`)).to.contain("is not a file as --safe-file writes it");
    const { calls, transaction, rehearsal } = await govern(MULTISIG, `${line} safe.json`);
    expect(rehearsal).to.contain("would succeed");
    expect(await govern(undefined, `decode ${MULTISIG} ${transaction.to} ${transaction.data}`)).to.deep.equal({
      calls,
    });
    await importIntoSafe("safe.json");
    await passDays(5);
    await govern(MULTISIG, `execute ${calls[0]!.id} --safe-file safe.json`);
    await importIntoSafe("safe.json");
    expect(await govern(undefined, `show ${calls[0]!.id}`)).to.include({ status: "executed" });
    hasOverrides = false;
    expect((await govern(MULTISIG, tooFew))["rehearsal"]).to.contain("not tried");
  });

  it("changes offices, but never removes the last administrator", async () => {
    expect(await refusal(MULTISIG, `revoke RISK ${AUDITOR}`)).to.contain("does not hold the role RISK");
    for (const line of ["renounce ADMIN", `revoke ADMIN ${MULTISIG}`])
      expect(await refusal(MULTISIG, line)).to.contain("without an administrator");
    const { calls, transaction } = await govern(MULTISIG, `replace ADMIN ${MULTISIG} ${DEPLOYER.address}`);
    await sendAsMultisig(transaction);
    await passDays(5);
    const [grant, revoke] = calls.map(({ id }) => id);
    expect(await refusal(MULTISIG, `execute ${revoke}`)).to.contain("without an administrator");
    await sendAsMultisig((await govern(MULTISIG, `execute ${revoke} ${grant}`)).transaction);
    await govern(OFFICER, "renounce RATER");
    const offices = await govern(undefined, "offices");
    expect(offices).to.nested.include({
      "ADMIN.length": 1,
      "ADMIN[0].account": DEPLOYER.address,
      "ADMIN[0].delay": "5 days",
      "RATER.length": 0,
      "HALTER[0].contract": "faults",
    });
    expect(await refusal(DEPLOYER, "handover --seats seats.json")).to.contain("have been handed over before");
  });

  it("does not repeat a call whose command was killed", async () => {
    const { calls, transaction } = await govern(MULTISIG, `grant GUARDIAN ${DEPLOYER.address}`);
    await sendAsMultisig(transaction);
    await passDays(5);
    await sendAsMultisig((await govern(MULTISIG, `execute ${calls[0]!.id}`)).transaction);
    const nonce = await stage.provider.getTransactionCount(DEPLOYER.address);
    const args = ["govern", "call", "facilities.pause"];
    await stage.run(args, { atRequest: 1, method: "eth_sendRawTransaction", when: "before" });
    expect((await run(DEPLOYER, args)).said).to.contain("Nothing else was sent");
    expect(await contracts().facilities.isPaused()).to.equal(true);
    expect(await stage.provider.getTransactionCount(DEPLOYER.address)).to.equal(nonce + 1);
  });

  it("creates no facility without an agent, or whose raise would end before it has its roles", async () => {
    const create = async (startOn: string) =>
      (await run(OFFICER, [...facilityArgs(stage.folder, startOn), "--state", "refused.json", "--dry-run"])).said;
    await passDays(53);
    expect(await create("2026-03-01")).to.contain("until the administrator has given the facility its roles");
    await govern(COLLEAGUE, "renounce AGENT");
    expect(await create("2026-03-01")).to.contain("govern grant AGENT ADDRESS");
  });

  for (const [who, payer] of [
    ["the issuer", OFFICER],
    ["a key without an office", DEPLOYER],
  ] as const)
    it(`creates a facility after the hand-over, run by ${who}`, async () => {
      const state = `${payer.address}.json`;
      const options = ["--state", state, "--json"];
      if (payer === DEPLOYER) options.push("--seats", "seats.json");
      const args = [...facilityArgs(stage.folder, "2026-03-01"), ...options];
      expect((await run(payer, [...args, "--dry-run"])).out)
        .to.contain(`"holder":"${MULTISIG}"`)
        .and.contain("0 (LevelPay)");
      expect(existsSync(file(state))).to.equal(false);
      /** Runs the command and signs what it asks for, until all steps wait. Returns these. */
      const advance = async (): Promise<string[]> => {
        const { out, said, code } = await run(payer, args);
        expect(out, said).to.not.equal("");
        const { toSign, open } = JSON.parse(out) as Printed;
        expect(code).to.equal(open.length > 0 ? 1 : 0);
        for (const { from, safeFile } of toSign)
          await (from === MULTISIG ? importIntoSafe(safeFile) : govern(OFFICER, `send ${safeFile}`));
        return toSign.length > 0 ? await advance() : [...new Set(open.map(({ step }) => step.split(" ")[0]!))];
      };
      expect(await advance()).to.deep.equal(["curve", "facility"]);
      await passDays(2);
      expect(await advance()).to.deep.equal(["facility"]);
      await passDays(2);
      expect(await advance()).to.deep.equal(["access"]);
      await passDays(5);
      expect(await advance()).to.deep.equal([]);
      expect(readdirSync(file(`${payer.address}-to-sign`))).to.deep.equal([]);

      const { facilities, authority, registry } = contracts();
      const created = await facilities.queryFilter(facilities.filters.FacilityCreated());
      expect(deployment().facilities.map(({ address }) => address)).to.deep.equal(
        created.map(({ args }) => args.facility),
      );
      expect(created).to.have.length(1);
      const { classTokens } = deployment().facilities[0]!;
      expect((await registry.models(id("NVIDIA GB200"))).tdpW).to.equal(1200n);
      await govern(OFFICER, `call facility1.class1.setFrozenTokens ${AUDITOR} 1`);
      await passDays(5);
      expect(await authority.getTargetAdminDelay(classTokens[0]!)).to.equal(BigInt(ROLES.ADMIN.delaySec));
    });

  it("takes URL, chain id and account from a network of the Hardhat configuration", async () => {
    const { phrase } = Wallet.createRandom().mnemonic!;
    const second = HDNodeWallet.fromPhrase(phrase, "", "m/44'/60'/0'/0/1").address;
    writeFileSync(file("package.json"), '{"type":"module"}');
    writeFileSync(
      file("hardhat.config.js"),
      `import { configVariable } from "${import.meta.resolve("hardhat/config")}";
      const ours = { type: "http", chainId: 31337, url: configVariable("OUR_URL"), accounts: [configVariable("OUR_KEY")] };
      const words = { ...ours, from: "${second}", accounts: { mnemonic: "${phrase}" } };
      export default { networks: { ours, words, other: { ...ours, chainId: 1 } } };`,
    );
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      HARDHAT_CONFIG: file("hardhat.config.js"),
      OUR_URL: stage.chain.url,
      OUR_KEY: OFFICER.privateKey,
    };
    const on = (name: string, env = {}, args = ["govern", "call", "facilities.pause"]) =>
      runHere(stage.folder, { ...variables, ...env }, [...args, "--network", name]);
    expect((await on("other")).said).to.contain("is chain 1, but deployment.json names chain 31337");
    expect((await on("default")).said)
      .to.contain("has no such network")
      .and.contain("ours, words, other");
    expect((await on("words")).said).to.contain(`which ${second} does not hold`);
    expect((await on("ours", { OUR_KEY: "my-secret" })).said)
      .to.contain("no private key")
      .and.not.contain("my-secret");
    expect((await on("ours", { OUR_URL: "my-secret" })).said).to.not.contain("my-secret");
    expect((await on("words", { RACKBOND_MODE: "production", OUR_KEY: "" })).said).to.contain(
      "plain-text keys are refused",
    );
    expect((await on(stage.chain.url)).said).to.contain("required option '--gas-key");
    const deploy = deployArgs("--dry-run", "--deployment", "new.json", "--state", "new-state.json").toSpliced(2, 2);
    expect((await on("ours", {}, deploy)).out).to.contain(`"chainId":31337,"deployer":"${OFFICER.address}"`);
    await on("ours");
    expect(await contracts().facilities.isPaused()).to.equal(true);
  });
});
