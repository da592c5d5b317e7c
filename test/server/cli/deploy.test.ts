import { existsSync, readFileSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { expect } from "chai";
import { Wallet, getCreateAddress, id, parseUnits } from "ethers";
import { withRun } from "../../../server/cli/deploy/run.ts";
import type { StepState } from "../../../server/cli/deploy/state.ts";
import { compareCode } from "../../../server/deploy/compare.ts";
import { costOf } from "../../../server/deploy/cost.ts";
import { OFFICES, ROLES } from "../../../server/deploy/governance.ts";
import { BONDS, amountIn } from "../../../server/deploy/parameters.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { parseDeployment } from "../../../server/protocol/deployment.ts";
import { parseMethodology } from "../../../server/protocol/telemetry/methodology.ts";
import { gateCredential, signCredential } from "../../../server/wording/papers/credential.ts";
import {
  AUDITOR,
  DEPLOYER,
  GENESIS_AT,
  deployArgs,
  facilityArgs,
  openDealLot,
  startDeployStage,
  type DeployStage,
} from "../../worlds/deploying.ts";

const [STEP_COUNT, CONTRACT_COUNT] = [55, 45];
/** A contract that returns 5 to every call, as a token with five decimals does. */
const RETURNS_FIVE = "0x600560005260206000f3";

describe("rackbond deploy", function () {
  this.timeout(600_000);
  let stage: DeployStage;
  const file = (name: string) => join(stage.folder, name);
  const deployment = () => parseDeployment(JSON.parse(readFileSync(file("deployment.json"), "utf8")));

  before(async () => {
    stage = await startDeployStage();
  });
  after(() => stage.stop());

  /** What a refused command says. */
  async function refusalOf(args: readonly string[], stateFile = "rackbond-deployment.json"): Promise<string> {
    const { code, said } = await stage.run([...args, "--state", stateFile]);
    expect(code, said).to.be.above(0);
    return said;
  }

  it("refuses what cannot work, and writes and sends nothing", async () => {
    expect(await refusalOf(deployArgs())).to.match(/has 0\.0 of the chain's coins and needs 0\.\d+; send it 0\.\d+/);
    await stage.fund(DEPLOYER.address, 1n);
    const given = (name: string, value: string) => {
      const args = deployArgs();
      return args.with(args.indexOf(name) + 1, value);
    };
    expect(await refusalOf(given("--chain-id", "1337"))).to.contain("Chain_WrongId");
    const five = [1, 2, 3, 4, 5].map((index) => new Wallet(id(`five ${index}`)).address);
    expect(await refusalOf(given("--oracles", five.join(",")))).to.contain(
      "names 5 addresses; the number must be 3f+1",
    );
    expect(await refusalOf(given("--oracles", five.with(4, five[0]!).join(",")))).to.contain("names an address twice");
    expect(await refusalOf(given("--auditor", AUDITOR.slice(0, -1)))).to.contain("is not an address");
    expect(await refusalOf(deployArgs("--start-epoch", String(GENESIS_AT)))).to.contain("it is hour 490896 since 1970");
    expect(await refusalOf(deployArgs("--min-category", "None"))).to.contain("Retail, Professional or Institutional");
    const token = new Wallet(id("token")).address;
    expect(await refusalOf(given("--asset", token))).to.contain("there is no contract at this address");
    await stage.provider.send("anvil_setCode", [token, RETURNS_FIVE]);
    expect(await refusalOf(given("--asset", token))).to.contain("has 5 decimals; the contracts need 6 to 18");
    expect(await stage.provider.getTransactionCount(DEPLOYER.address, "pending")).to.equal(0);
    expect(readdirSync(stage.folder).filter((name) => !name.startsWith("chain"))).to.deep.equal([]);
  });

  it("lets one run at a time use the state file and the key", async () => {
    const flags = {
      gasKey: `plain:${DEPLOYER.privateKey}`,
      rpc: stage.chain.url,
      deployment: file("deployment.json"),
      state: file("running.json"),
      confirmations: 1n,
    };
    await withRun(flags, new Command(), { chainId: stage.chain.chainId, startBlock: 0 }, async () => {
      expect(await refusalOf(deployArgs(), "running.json")).to.contain("running.json is in use by process");
      expect(await refusalOf(deployArgs())).to.contain(`the key of ${DEPLOYER.address} is in use by process`);
    });
  });

  it("counts bonds in the decimals of the token", () => {
    for (const decimalCount of [6, 18])
      expect(amountIn(BONDS.oracleBondAssets, decimalCount)).to.equal(parseUnits("100000", decimalCount));
  });

  it("says in a dry run what would be sent, and what that costs", async () => {
    const { code, said, result } = await stage.run(deployArgs("--dry-run"));
    expect(code, said).to.equal(0);
    const counts = { transactionCount: STEP_COUNT, contractCount: CONTRACT_COUNT };
    // The chain is in hour 490896.
    expect(result).to.include({ dryRun: true, isBalanceEnough: true, startEpoch: "490897", l1FeeWei: null, ...counts });
    expect(BigInt(result["costWei"] as string)).to.equal(
      BigInt(result["gasUnits"] as string) * BigInt(result["feePerGasWei"] as string),
    );
    expect(said).to.contain("which is not included");
    expect(result["minCategory"]).to.equal("Retail");
    expect(result["isGuarded"], "a local chain is guarded only if asked").to.equal(false);
    expect(existsSync(file("rackbond-deployment.json"))).to.equal(false);
  });

  it("adds the fee for data on L1, and that of the chain's operator, where the chain tells them", async () => {
    const step = { name: "one", to: AUDITOR, data: "0x", gasUnits: 100n };
    const cost = () => costOf(stage.provider, [step, step], { paidWei: 2n, offeredWei: 3n });
    expect(await cost()).to.deep.equal({
      gasUnits: 200n,
      l1FeeWei: undefined,
      costWei: 400n,
      sentWei: 0n,
      neededWei: 750_540n,
    });
    const predeploy = "0x420000000000000000000000000000000000000F";
    await stage.provider.send("anvil_setCode", [predeploy, RETURNS_FIVE]);
    expect(await cost()).to.deep.equal({
      gasUnits: 200n,
      l1FeeWei: 10n,
      costWei: 420n,
      sentWei: 0n,
      neededWei: 750_558n,
    });
    await stage.provider.send("anvil_setCode", [predeploy, "0x"]);
  });

  it("goes on after it was killed, sends each step once, and writes the deployment file", async () => {
    // The chain has the ninth transaction, and the program does not know it.
    const killing = { atRequest: 9, method: "eth_sendRawTransaction", when: "after" } as const;
    const killed = await stage.run(deployArgs(), killing);
    expect(killed.code, killed.said).to.equal(null);
    expect(await stage.provider.getTransactionCount(DEPLOYER.address)).to.equal(9);
    expect(await refusalOf(deployArgs("--treasury", AUDITOR))).to.contain("was begun with another treasury");
    expect(await refusalOf(deployArgs(), "elsewhere.json")).to.match(/go on with --state \S+rackbond-deployment.json/);
    // The category is corrected before the gate is sent, and then stays.
    await stage.run(deployArgs("--min-category", "professional"), { ...killing, atRequest: 1, fromNonce: 25 });
    expect(await refusalOf(deployArgs("--min-category", "Retail"))).to.contain("another minCategory (Professional)");
    const { code, said, result } = await stage.run(deployArgs());
    expect(code, said).to.equal(0);
    expect(result).to.include({ transactionCount: STEP_COUNT, contractCount: CONTRACT_COUNT });
    expect(await stage.provider.getTransactionCount(DEPLOYER.address)).to.equal(STEP_COUNT);
    const { addresses, chainId } = deployment();
    expect(chainId).to.equal(31_337);
    expect(addresses.authority).to.equal(getCreateAddress({ from: DEPLOYER.address, nonce: 0 }));
    parseMethodology(readFileSync(file("methodology.json"), "utf8"));
  });

  it("deploys all contracts again if another version began the deployment", async () => {
    const state = JSON.parse(readFileSync(file("rackbond-deployment.json"), "utf8")) as StepState;
    // The authority's code stands in for a registry of another version.
    const [first] = state.steps;
    const steps = state.steps.map((step) => (step.name === "registry" ? { ...step, raw: first!.raw } : step));
    writeFileSync(file("other.json"), JSON.stringify({ ...state, steps, isComplete: false }));
    const { code, said } = await stage.run(deployArgs("--state", "other.json", "--deployment", "again.json"));
    expect([code, said.includes("Another version began")], said).to.deep.equal([0, true]);
    const again = parseDeployment(JSON.parse(readFileSync(file("again.json"), "utf8")));
    expect(again.id).to.equal(state.deploymentId);
    expect(Object.values(again.addresses)).not.to.include(deployment().addresses.authority);
    expect(await contractsAt(again.addresses, stage.provider).leases.factory()).to.equal(again.addresses.facilities);
  });

  it("refuses to deploy again with the same files", async () => {
    expect(await refusalOf(deployArgs())).to.contain("is complete, and its addresses are in");
    renameSync(file("rackbond-deployment.json"), file("kept.json"));
    expect(await refusalOf(deployArgs())).to.contain("has the addresses of another deployment");
    writeFileSync(file("rackbond-deployment.json"), "{}");
    expect(await refusalOf(deployArgs())).to.contain("is not the state file of a deployment");
    renameSync(file("kept.json"), file("rackbond-deployment.json"));
  });

  it("adds a facility from a deal file, with its prices, and leaves its market to the risk manager", async () => {
    await openDealLot(stage.folder, stage.provider, "2026-03-01");
    const args = (startOn: string) => ["deploy", ...facilityArgs(stage.folder, startOn)];
    expect(await refusalOf(args("2025-12-01"), "facility.json")).to.contain("begins on 2025-12-01, which has passed");
    const { code, said, result } = await stage.run([...args("2026-03-01"), "--state", "facility.json", "--json"]);
    expect(code, said).to.equal(0);
    const { facilities, indexFeeds, addresses } = deployment();
    expect(facilities.map(({ address }) => address)).to.deep.equal([result["facility"]]);
    expect(indexFeeds.map(({ model }) => model)).to.deep.equal(["NVIDIA GB200"]);
    const contracts = contractsAt(addresses, stage.provider);
    const [{ address, classTokens, prices, markets } = expect.fail("no facility")] = facilities;
    expect(await contracts.facility(address).sponsor()).to.equal(AUDITOR);
    expect([classTokens.length, prices.length, markets.length]).to.deep.equal([2, 2, 1]);
    expect((await contracts.markets.market(markets[0]!.id)).lastUpdateAt).to.equal(0n);
    expect((await contracts.registry.models(id("NVIDIA GB200"))).tdpW).to.equal(1200n);
    expect(await contracts.facility(address).isListed(1)).to.equal(true);
    expect(await refusalOf(args("2026-03-01"), "facility.json")).to.contain("is complete");
  });

  it("refuses a retail investor, says what it can do, and admits a professional one", async () => {
    const { addresses, facilities } = deployment();
    const { gate } = contractsAt(addresses, DEPLOYER.connect(stage.provider));
    const [holder, facility] = [DEPLOYER.address, facilities[0]!.address];
    await send(gate.listProvider(holder, true));
    const subscribeAs = async (category: "Retail" | "Professional", at: number) => {
      const credential = {
        holder,
        provider: holder,
        country: "US",
        category,
        issuedAt: String(at),
        expiresAt: String(2 * at),
      };
      await send(
        gate.present(gateCredential(credential), (await signCredential(DEPLOYER, gate, credential)).signature),
      );
      expect(await gate.canReceive(holder)).to.equal(category === "Professional");
      return await refusalOf(
        ["invest", "subscribe", "--facility", facility, "--class", "0", "--amount", "1"],
        "investor.json",
      );
    };
    expect(await subscribeAs("Retail", GENESIS_AT)).to.match(/retail investors cannot.*ask a KYC provider/);
    expect(await subscribeAs("Professional", GENESIS_AT + 1), "it only lacks the money").to.contain("NotEnough");
  });

  it("verifies code, libraries and immutables, and names what differs", async () => {
    const { provider } = stage;
    const compared = await compareCode(provider, deployment());
    expect(compared.filter(({ isSame }) => !isSame)).to.deep.equal([]);
    const addressOf = (name: string) => compared.find((one) => one.name === name)!.address;
    expect(compared.map(({ name }) => name)).to.include.members(
      ["telemetry", "Payments", "ClassToken", "LotValue"].concat([
        "facility 1",
        "facility 1 class 1",
        "facility 1 price 0",
        "index of NVIDIA GB200",
      ]),
    );
    const changed = async (address: string, from: string, to: string) => {
      const code = await provider.getCode(address);
      expect(code).to.contain(from);
      await provider.send("anvil_setCode", [address, code.replace(from, to)]);
      return () => provider.send("anvil_setCode", [address, code]);
    };
    const { registry, bonds, authority } = deployment().addresses;
    const plain = (address: string) => address.slice(2).toLowerCase();
    const mend = [
      await changed(addressOf("faults"), plain(bonds), plain(registry)), // an immutable
      await changed(addressOf("Payments"), "0x73", "0x74"), // a library
      await changed(authority, "6080", "6081"),
    ];
    const { code, result } = await stage.run(["deploy", "verify", "--json"]);
    expect(code).to.equal(1);
    expect(result["minCategory"]).to.equal("Professional");
    expect(result["differing"]).to.have.members(["faults", "Payments", "authority"]);
    for (const one of mend) await one();
  });

  it("shows all modules as open without --guarded, and warns that a permit changes nothing", async () => {
    const { said } = await stage.run(["govern", "grant", "SELLER", DEPLOYER.address, "--dry-run", "--json"]);
    expect(said).to.contain("asks nobody for the role SELLER");
    const { result } = await stage.run(["deploy", "verify", "--json"]);
    expect(Object.values(result["modules"] as object)).to.deep.equal(Array<string>(5).fill("open"));
    expect(result["underbondedOracles"], "no oracle has posted its bond").to.have.length(4);
  });

  it("hands every office over, with its delay", async () => {
    const seats = Object.fromEntries(OFFICES.map((office) => [office, new Wallet(id(office)).address]));
    const { ADMIN: _, ...others } = seats;
    const handOver = (accounts: object) => {
      writeFileSync(file("seats.json"), JSON.stringify(accounts));
      return ["deploy", "handover", "--seats", file("seats.json")];
    };
    expect(await refusalOf(handOver(others))).to.contain("ADMIN has no valid address");
    expect(await refusalOf(handOver({ ...seats, RISK: DEPLOYER.address }))).to.contain("RISK is the deployer itself");
    expect(await refusalOf(handOver({ ...seats, AGENT: "nobody" }))).to.contain("AGENT has no valid address");
    expect(await refusalOf(handOver({ ...seats, CURATOR: AUDITOR }))).to.contain("remove CURATOR from the file");
    expect(await refusalOf(handOver({ ...seats, keep: "PROVIDER" }))).to.contain("keep must be a list");
    expect(await refusalOf(["govern", "grant", "LIMITER", AUDITOR], "govern.json")).to.contain("is a role of a vault");
    const { code, said } = await stage.run([
      ...handOver({ ...seats, drop: [`AUDITOR ${AUDITOR}`, `PROVIDER ${DEPLOYER.address}`] }),
      "--json",
    ]);
    expect(code, said).to.equal(0);
    const { authority } = contractsAt(deployment().addresses, stage.provider);
    for (const office of OFFICES) {
      const { roleId, delaySec } = ROLES[office];
      expect([...(await authority.hasRole(roleId, seats[office]!))], office).to.deep.equal([true, BigInt(delaySec)]);
      expect((await authority.hasRole(roleId, DEPLOYER.address)).isMember, office).to.equal(false);
    }
  });
});
