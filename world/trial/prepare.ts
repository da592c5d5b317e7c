import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import {
  Wallet,
  encodeBytes32String,
  hexlify,
  id,
  parseEther,
  toQuantity,
  toUtf8Bytes,
  type JsonRpcProvider,
} from "ethers";

import { openClosing } from "../../server/base/closing.ts";
import { replaceFileSync } from "../../server/base/disk.ts";
import { contractsAt, send, type Contracts } from "../../server/protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../../server/protocol/deployment.ts";
import { gateCredential, signCredential } from "../../server/wording/papers/credential.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { shellWord } from "../../server/protocol/shellWord.ts";
import { LOCAL_CHAIN_ID } from "../chain.ts";
import { SETTINGS_FILE, addressOf, openOrMakeTrial, urlOf, type Trial } from "./folder.ts";
import { HEAD_START_SEC, agentFilesOf, countHostGpus, startCommand, startTrialChain } from "./network.ts";

// Prepares a trial network: keys, a chain with the contracts, a site, an investor with money, and a small deal.

const MODEL = { name: "NVIDIA H100 80GB HBM3", tdpW: 700 };
const USUAL_GPU_COUNT = 8;

/** Prepares the folder, or finishes that, and returns the settings as lines for a shell. */
export async function prepareTrial(folder: string, say: (line: string) => void): Promise<string> {
  const trial = await openOrMakeTrial(folder);
  if (existsSync(trial.at(SETTINGS_FILE))) return readFileSync(trial.at(SETTINGS_FILE), "utf8");
  const closing = openClosing();
  let deployment: Deployment;
  try {
    const provider = await startTrialChain(trial, closing);
    const { keys, oracles } = trial;
    for (const key of [...Object.values(keys), ...oracles.map(({ gasKey }) => gasKey)])
      await provider.send("anvil_setBalance", [addressOf(key), toQuantity(parseEther("1000"))]);
    const run = (...args: string[]) =>
      startCommand(trial, closing, "prepare", args, { RACKBOND_GAS_KEY: `plain:${keys.deployer}` }).ended;
    if (!existsSync(trial.at("deployment.json"))) {
      say("deploying the contracts");
      const signers = oracles.map(({ reportKey }) => addressOf(reportKey)).join();
      const { timestamp } = (await provider.getBlock(0))!;
      const firstEpoch = String(Math.floor((timestamp + HEAD_START_SEC) / HOUR_SEC));
      await run(
        "deploy",
        "--chain-id",
        String(LOCAL_CHAIN_ID),
        "--asset",
        "test",
        "--oracles",
        signers,
        "--auditor",
        addressOf(keys.auditor),
        "--start-epoch",
        firstEpoch,
      );
    }
    deployment = parseDeployment(JSON.parse(readFileSync(trial.at("deployment.json"), "utf8")));
    await seed(trial, deployment, provider);
    for (const key of [keys.investor, keys.operator])
      await run("invest", "mint", "--amount", "1000000", "--to", addressOf(key));
  } finally {
    await closing.close();
  }
  // `facility` refuses a lot that has another number of GPUs than the file.
  const gpuCount = await countHostGpus(trial);
  if (gpuCount === 0)
    say(`no exporter shows a GPU, so ${trial.at("deal.json")} has ${USUAL_GPU_COUNT}; set its gpuCount to your host's`);
  writeFileSync(trial.at("deal.json"), `${JSON.stringify(smallDeal(gpuCount || USUAL_GPU_COUNT), null, 2)}\n`);
  const settings = settingsOf(trial, deployment);
  replaceFileSync(trial.at(SETTINGS_FILE), settings);
  say(`${trial.at()} is prepared; start it with: rackbond trial start ${shellWord(folder)}`);
  return settings;
}

/** What a platform has before its first operator comes. Each step is left out if an earlier run did it. */
async function seed({ keys }: Trial, { addresses }: Deployment, provider: JsonRpcProvider): Promise<void> {
  const deployer = new Wallet(keys.deployer, provider);
  const { registry, gate } = contractsAt(addresses, deployer);
  if ((await registry.models(id(MODEL.name))).tdpW === 0n) await send(registry.addModel(MODEL.name, MODEL.tdpW));
  if ((await registry.siteCount()) === 0n) {
    const asOperator = contractsAt(addresses, new Wallet(keys.operator, provider)).registry;
    await send(asOperator.registerSite(hexlify(toUtf8Bytes("US")), encodeBytes32String("US-ERCOT")));
  }
  if (!(await gate.isProvider(deployer.address))) await send(gate.listProvider(deployer.address, true));
  // The operator borrows, so it holds the equity.
  for (const holder of [keys.investor, keys.operator].map((key) => addressOf(key)))
    if (!(await gate.isVerified(holder))) await admitHolder(deployer, gate, holder);
}

async function admitHolder(deployer: Wallet, gate: Contracts["gate"], holder: string): Promise<void> {
  const issuedAt = (await deployer.provider!.getBlock("latest"))!.timestamp;
  const { credential, signature } = await signCredential(deployer, gate, {
    holder,
    provider: deployer.address,
    country: "US",
    category: "Institutional",
    issuedAt: String(issuedAt),
    expiresAt: String(issuedAt + 365 * DAY_SEC),
  });
  await send(gate.present(gateCredential(credential), signature));
}

/** A shipped loan cut down to one host, which begins in four to eight weeks. */
function smallDeal(gpuCount: number): object {
  const file = join(import.meta.dirname, "../../simulate/deals/crusoe-2023.json");
  const shipped = JSON.parse(readFileSync(file, "utf8")) as { lots: [object]; classes: [object] };
  const now = new Date(Date.now());
  const startOn = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 2)).toISOString().slice(0, 10);
  return {
    ...shipped,
    name: "trial",
    title: "Trial",
    about: "One host, for a trial network.",
    startOn,
    lots: [{ ...shipped.lots[0], name: "one host", gpuCount, cost: "240000", evidenceClass: 1 }],
    // The lot is up to two months old at the start. At the shipped coupon, the loan would then have a gap.
    classes: [{ ...shipped.classes[0], target: "130000", couponBps: 600 }],
    residual: { target: "120000" },
    reserve: { target: "10000", initial: "10000" },
    fees: [],
  };
}

function settingsOf(trial: Trial, { chainId, addresses }: Deployment): string {
  const { keys, oracles, chainPort, apiPort } = trial;
  const oracleUrls = oracles.map(({ port }) => urlOf(port)).join();
  const settings = {
    RACKBOND_DEPLOYMENT: trial.at("deployment.json"),
    RACKBOND_RPC_URL: urlOf(chainPort),
    RACKBOND_ORACLE_URLS: oracleUrls,
    RACKBOND_GAS_KEY: `plain:${keys.operator}`,
    AUDITOR_KEY: `plain:${keys.auditor}`,
    ...agentFilesOf(trial),
    RACKBOND_AGENT_NODE_ID: "auto",
    RACKBOND_AGENT_CHAIN_ID: String(chainId),
    RACKBOND_AGENT_TELEMETRY: addresses.telemetry,
    RACKBOND_AGENT_ORACLE: oracleUrls,
    RACKBOND_AGENT_ALLOW_PRIVATE: "yes",
    PORTAL: urlOf(apiPort),
    OPERATOR: addressOf(keys.operator),
    ISSUER_KEY: `plain:${keys.deployer}`,
    INVESTOR_KEY: `plain:${keys.investor}`,
  };
  return Object.entries(settings)
    .map(([name, value]) => `export ${name}='${value.replaceAll("'", "'\\''")}'\n`)
    .join("");
}
