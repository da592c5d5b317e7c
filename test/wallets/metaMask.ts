import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { ContractFactory, id, type InterfaceAbi, type Wallet } from "ethers";
import type { Page } from "playwright-core";
import { build } from "rolldown";

import { send } from "../../server/protocol/contracts.ts";
import type { Setting, Told } from "./background.ts";
import { FOLDER, load } from "./packages.ts";

// Puts MetaMask's published provider into a page, and connects its stream to background.ts.

/** The script that the extension puts into each page. */
const INPAGE = `
  import { initializeProvider } from "@metamask/providers/initializeInpageProvider";
  import { Duplex } from "readable-stream";
  const write = (message, _, done) => (window.toWallet(message), done());
  const stream = new Duplex({ objectMode: true, read() {}, write });
  window.fromWallet = (message) => stream.push(message);
  const icon = "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg'/>";
  const providerInfo = { uuid: crypto.randomUUID(), name: "MetaMask", icon, rdns: "io.metamask" };
  initializeProvider({ connectionStream: stream, shouldSendMetadata: false, shouldAnnounceCaip294: false, providerInfo });
`;

export interface MetaMask {
  /** What the person was asked, in order. */
  readonly prompts: string[];
  /** The errors that ended its thread. */
  readonly faults: string[];
  /** How many answers of its node were lost. */
  droppedCount: number;
}

async function inpageScript(): Promise<string> {
  const input = join(FOLDER, "inpage.js");
  writeFileSync(input, INPAGE);
  const { output } = await build({
    input,
    cwd: FOLDER,
    platform: "browser",
    write: false,
    logLevel: "silent",
    transform: { define: { global: "globalThis" }, inject: { process: "process/browser.js" } },
    output: { format: "iife" },
  });
  return output[0].code;
}

/** Gives a page the wallet, from its next address on. The wallet begins on Ethereum, and does not know the test's chain. */
export async function injectMetaMask(page: Page, setting: Setting): Promise<MetaMask> {
  const wallet: MetaMask = { prompts: [], faults: [], droppedCount: 0 };
  const worker = new Worker(join(import.meta.dirname, "background.ts"), { workerData: setting, execArgv: [] });
  page.context().once("close", () => void worker.terminate());
  worker.on("error", (error) => wallet.faults.push(String(error)));
  worker.on("message", (told: Told) => {
    if ("prompt" in told) wallet.prompts.push(told.prompt);
    else if ("isDropped" in told) wallet.droppedCount++;
    // A page that was left takes no answer.
    else page.evaluate(`fromWallet(${JSON.stringify(told.toPage)})`).catch(() => undefined);
  });
  await page.exposeFunction("toWallet", (message: object) => worker.postMessage(message));
  await page.addInitScript(await inpageScript());
  return wallet;
}

/**
 * Upgrades an account to MetaMask's contract (EIP-7702), and returns its address. The published controller cannot do that:
 * its library of transactions has a draft of the standard.
 */
export async function upgrade(account: Wallet): Promise<string> {
  const name = "EIP7702StatelessDeleGator";
  const abi = load<Record<string, InterfaceAbi>>("@metamask/delegation-abis")[name]!;
  const bytecode = load<Record<string, string>>("@metamask/delegation-abis/bytecode")[name]!;
  // It names a manager of delegations and an entry point, which a batch does not use.
  const unused = id("unused").slice(0, 42);
  const contract = await new ContractFactory(abi, bytecode, account).deploy(unused, unused);
  await send(Promise.resolve(contract.deploymentTransaction()!));
  const [address, nonce] = await Promise.all([contract.getAddress(), account.getNonce()]);
  const authorizationList = [await account.authorize({ address, nonce: nonce + 1 })];
  await send(account.sendTransaction({ type: 4, to: account.address, nonce, authorizationList, gasLimit: 200_000 }));
  return address;
}
