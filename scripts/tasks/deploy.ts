import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";

import { HDNodeWallet } from "ethers";
import type { HardhatRuntimeEnvironment } from "hardhat/types/hre";
import type { EthereumProvider } from "hardhat/types/providers";

import { openClosing, type Closing } from "../../server/base/closing.ts";
import { Failure } from "../../server/base/failure.ts";
import { isLocalChain } from "../../server/chain/pace.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { deployCommand } from "../../server/cli/deploy/command.ts";
import { TEST_ASSET } from "../../server/cli/deploy/flags.ts";
import { hardhatNetwork, type HardhatNetwork } from "../../server/cli/deploy/hardhatNetwork.ts";
import { readState } from "../../server/cli/deploy/state.ts";
import { FROM_KEYSTORE } from "../../server/cli/gasKey.ts";
import { reportFailure, throwing } from "../../server/cli/runProgram.ts";
import { shellWord } from "../../server/protocol/shellWord.ts";
import { argumentsOf, type TaskOptions } from "./options.ts";

// `hardhat deploy`: runs `rackbond deploy` on Hardhat's network, and fills in what a local chain needs.

/** Hardhat and anvil fund the accounts of this public phrase. */
const TEST_ROOT = HDNodeWallet.fromPhrase(`${"test ".repeat(11)}junk`, "", "m/44'/60'/0'/0");
const TEST_ACCOUNTS = Array.from({ length: 20 }, (_, index) => TEST_ROOT.deriveChild(index));
const TEST_OPTIONS = {
  asset: TEST_ASSET,
  oracles: TEST_ACCOUNTS.slice(1, 5)
    .map(({ address }) => address)
    .join(),
  auditor: TEST_ACCOUNTS[5]!.address,
};

type Files = Record<"deployment" | "state", string>;

const say = (line: string) => void process.stderr.write(`${line}\n`);

export async function deploy(options: TaskOptions, hre: HardhatRuntimeEnvironment): Promise<void> {
  const name = hre.globalOptions.network || "default";
  const deployThere = hre.config.networks[name]?.type === "edr-simulated" ? deployInProcess : deployToNode;
  const closing = openClosing();
  try {
    await deployThere(name, options, hre, closing);
  } catch (error) {
    await reportFailure(error);
  } finally {
    await closing.close();
  }
}

async function deployInProcess(name: string, options: TaskOptions, hre: HardhatRuntimeEnvironment, closing: Closing) {
  const remedy = 'start "npx hardhat node" and add --network localhost';
  if ("deployment" in options || "state" in options)
    throw new Failure("Config_Network", `this network ends with the command, so no file is kept; ${remedy}`);
  const server = await hre.network.createServer(name, "127.0.0.1", 0);
  const { port } = await server.listen();
  closing.add(() => server.close());
  const network = {
    url: `http://127.0.0.1:${port}`,
    chainId: hre.config.networks[name]!.chainId,
    key: testKeyOf(TEST_ACCOUNTS[0]!.address),
  };
  await runCommand(network, { ...withTestOptions(options), ...temporaryFiles(closing) });
  say(`That was a trial: the chain and its files end with this command. To keep them, ${remedy}.`);
}

async function deployToNode(name: string, options: TaskOptions, hre: HardhatRuntimeEnvironment, closing: Closing) {
  const isKeyWanted = (options["gasKey"] ?? process.env["RACKBOND_GAS_KEY"]) === undefined;
  const network = await hardhatNetwork(name, isKeyWanted, hre);
  const connection = await hre.network.create(name);
  closing.add(() => connection.close());
  const { provider, networkConfig } = connection;
  const chainId = network.chainId ?? Number(await provider.request({ method: "eth_chainId" }));
  let files = filesOf(options, relative(".", join(hre.config.paths.root, "deployments", name)));
  let { key } = network;
  if (isLocalChain(chainId)) {
    options = withTestOptions(options);
    if (isKeyWanted) key ??= testKeyOf(networkConfig.from ?? TEST_ACCOUNTS[0]!.address);
    if (await isLost(files, chainId, provider)) {
      if ("dryRun" in options) files = temporaryFiles(closing);
      else setAside(files);
    }
  } else if (missingIn(options) !== "")
    throw new Failure(
      "Config_Missing",
      `chain ${chainId} is not a local one, so it gets no test values; give ${missingIn(options)} to: npx hardhat deploy --network ${name}`,
    );
  if (isKeyWanted && key === undefined)
    throw new Failure(
      "Config_Network",
      `the network ${name} has no key to deploy with; add its accounts to the Hardhat configuration, or set RACKBOND_GAS_KEY`,
    );
  mkdirSync(dirname(files.deployment), { recursive: true });
  await runCommand({ ...network, chainId, key }, { ...options, ...files });
  if (!("dryRun" in options))
    say(`In a clone: npm run rackbond -- deploy verify --network ${name} --deployment ${shellWord(files.deployment)}`);
}

async function runCommand({ url, chainId, key }: HardhatNetwork, options: TaskOptions): Promise<void> {
  const system = throwing(deployCommand().commands.find((verb) => verb.name() === "system")!);
  if (key !== undefined)
    system.setOptionValueWithSource("gasKey", `plain:${key.privateKey}`, key.isStored ? FROM_KEYSTORE : "implied");
  await system.parseAsync(argumentsOf({ ...options, rpc: url, chainId: String(chainId) }), { from: "user" });
}

/** The flags without a default that were not given. */
function missingIn(options: TaskOptions): string {
  return Object.keys(TEST_OPTIONS)
    .flatMap((name) => (name in options ? [] : [`--${name}`]))
    .join(", ");
}

function withTestOptions(options: TaskOptions): TaskOptions {
  if (missingIn(options) === "") return options;
  say(
    `This local chain gets test values for ${missingIn(options)}. Anyone can mint the test token and use the test accounts.`,
  );
  return { ...TEST_OPTIONS, ...options };
}

/** The command stores each transaction before it sends it, so it cannot leave the signing to the node. */
function testKeyOf(account: string): HardhatNetwork["key"] {
  const wallet = TEST_ACCOUNTS.find(({ address }) => address.toLowerCase() === account.toLowerCase());
  return wallet && { privateKey: wallet.privateKey, isStored: false };
}

function filesOf(options: TaskOptions, folder: string): Files {
  const deployment = String(
    options["deployment"] ?? process.env["RACKBOND_DEPLOYMENT"] ?? join(folder, "deployment.json"),
  );
  return { deployment, state: String(options["state"] ?? deployment.replace(/(\.json)?$/, ".state.json")) };
}

function temporaryFiles(closing: Closing): Files {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-deploy-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  return { deployment: join(folder, "deployment.json"), state: join(folder, "state.json") };
}

/** Whether the files describe contracts that this local chain no longer has, as after a restart of its node. */
async function isLost(files: Files, chainId: number, provider: EthereumProvider): Promise<boolean> {
  const state = readState(files.state);
  if (state?.chainId !== chainId) return false;
  if (existsSync(files.deployment) && readDeployment(files.deployment).id !== state.deploymentId) return false;
  const last = state.steps.findLast(({ address }) => address !== null);
  return (
    last !== undefined && (await provider.request({ method: "eth_getCode", params: [last.address, "latest"] })) === "0x"
  );
}

/** The files are kept, because their chain may only be stopped. */
function setAside({ deployment, state }: Files): void {
  const ending = `.${Date.now()}.old`;
  for (const file of [deployment, state]) if (existsSync(file)) renameSync(file, file + ending);
  say(
    `This chain does not have the contracts of ${deployment}, so they are deployed again. The earlier files now end in ${ending}.`,
  );
}
