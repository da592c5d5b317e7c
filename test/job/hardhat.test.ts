import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { ROOT } from "../../scripts/packages/files.ts";
import { launch } from "../../world/launch.ts";
import { startEmptyChain, type OwnSite } from "../worlds/chain.ts";
import { runHere } from "../worlds/commands.ts";
import { writeKeystore } from "../worlds/keystores.ts";

// The tasks and scripts, through Hardhat's own command line.

const FIRST_TEST_ACCOUNT = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";
const OWN = new Wallet(id("a network's own account"));

describe("Hardhat", () => {
  let folder: string;
  let site: OwnSite;
  const file = () => join(folder, "out/deployment.json");

  async function startNode() {
    site = await startEmptyChain({ genesisAt: Date.UTC(2026, 0, 1) / 1000 });
    const node = { type: "http", url: site.chain.url };
    const networks = { localhost: node, own: { ...node, accounts: [OWN.privateKey] } };
    writeFileSync(
      join(folder, "hardhat.config.js"),
      `import config from "${import.meta.resolve("../../hardhat.config.ts")}";
      export default { ...config, networks: { ...config.networks, ...${JSON.stringify(networks)} } };`,
    );
    for (const account of [OWN.address, FIRST_TEST_ACCOUNT])
      await site.provider.send("anvil_setBalance", [account, `0x${"f".repeat(20)}`]);
  }

  function start(line: string) {
    const words = [...line.split(" "), "--no-compile", "--config", join(folder, "hardhat.config.js")];
    const variables = { RACKBOND_DEPLOYMENT: file() };
    return launch([process.execPath, "node_modules/hardhat/dist/src/cli.js", ...words], { folder: ROOT, variables });
  }
  const hardhat = (line: string) => start(line).ended;

  beforeEach(async () => {
    // Hardhat accepts a configuration only inside a project that has it installed.
    folder = mkdtempSync(join(ROOT, "cache/hardhat-"));
    await startNode();
  });
  afterEach(async () => {
    await site.stop();
    rmSync(folder, { recursive: true });
  });

  it("deploys once to a local node, and again when that has lost the contracts", async () => {
    const deploy = () => hardhat("run scripts/deploy.ts --network localhost");
    const first = await deploy();
    expect(first.out, first.said).to.contain(`deployer: ${FIRST_TEST_ACCOUNT}`);
    expect(first.said).to.contain("test values for --asset, --oracles, --auditor");
    const earlier = readFileSync(file(), "utf8");
    const repeated = await deploy();
    expect([repeated.code, repeated.said.includes("is complete")]).to.deep.equal([1, true]);

    await site.stop();
    await startNode();
    const { code, said } = await deploy();
    expect(code, said).to.equal(0);
    expect(readFileSync(file() + /now end in (\S+old)/.exec(said)![1]!, "utf8")).to.equal(earlier);
    const verified = await runHere(folder, {}, ["deploy", "verify", "--rpc", site.chain.url, "--deployment", file()]);
    expect(verified.code, verified.said).to.equal(0);
  });

  it("runs the contracts' tests if no file is named", async () => {
    for (const task of ["test", "test mocha"]) {
      const { code, out, said } = await hardhat(`${task} --grep ^Registry:.duplicates`);
      expect(code, out + said).to.equal(0);
      expect(out).to.match(/ [1-9]\d* passing/);
    }
  });

  it("gives a public chain neither test values nor a test key, and takes its network's account only from a keystore", async () => {
    await site.provider.send("anvil_setChainId", [11_155_111]);
    const refused = await hardhat("run scripts/deploy.ts --network own");
    expect(refused.said).to.contain("give --asset, --oracles, --auditor to: npx hardhat deploy --network own");
    expect(refused.code).to.equal(2);
    const oracles = ["1", "2", "3", "4"].map((seed) => new Wallet(id(seed)).address).join();
    const task = `deploy --asset test --oracles ${oracles} --auditor ${OWN.address} --min-category Professional --dry-run --json`;
    expect((await hardhat(`${task} --network localhost`)).said).to.contain("has no key to deploy with");
    expect((await hardhat(`${task} --network own`)).said).to.contain("plain-text keys are refused");
    const { out } = await hardhat(`${task} --network own --gas-key ${writeKeystore(folder, OWN)}`);
    expect(JSON.parse(out)).to.include({
      chainId: 11_155_111,
      deployer: OWN.address,
      minCategory: "Professional",
      isGuarded: true,
    });
  });

  it("keeps no file without --network, and says so", async () => {
    const { code, said } = await hardhat("deploy");
    expect(code, said).to.equal(0);
    expect(said).to.contain("add --network localhost");
    expect(readdirSync(folder)).to.deep.equal(["hardhat.config.js"]);
  });

  it("passes the task's options to the simulation", async () => {
    const { out } = await hardhat("simulate --deal ddtl --paths 3 --json");
    expect(JSON.parse(out)).to.include({ deal: "ddtl" }).and.to.have.property("paths");
  });

  it("runs the simulation's script on an example, up to its first payment date", async () => {
    const running = start("run scripts/simulate.ts");
    await running.ready(/(DSCR)/, 180_000);
    expect((await running.stop()).said).to.contain("Simulating equipment-abs");
  });
});
