import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

import { messageOf } from "../../server/base/failure.ts";
import { launch } from "../../world/launch.ts";

// The packages that only this part of the release check needs. They are installed in cache/, and run no scripts.

export const FOLDER = join(import.meta.dirname, "../../cache/wallets");

/** Later versions of the controllers need packages that are not published. */
const PACKAGES = {
  "@metamask/delegation-abis": "2.0.0",
  "@metamask/eip-5792-middleware": "2.0.0",
  "@metamask/eth-json-rpc-middleware": "21.0.0",
  "@metamask/eth-simple-keyring": "11.0.0",
  "@metamask/json-rpc-engine": "10.5.0",
  "@metamask/messenger": "0.3.0",
  "@metamask/network-controller": "25.0.0",
  "@metamask/providers": "22.1.1",
  "@metamask/signature-controller": "37.0.0",
  "@metamask/transaction-controller": "61.2.0",
  "puppeteer-core": "25.16.0",
  // The packages above use these without installing them.
  "@babel/runtime": "7.29.20",
  "@metamask/approval-controller": "8.0.0",
  "@metamask/gas-fee-controller": "25.0.0",
  "@metamask/keyring-controller": "24.0.0",
  "@metamask/logging-controller": "7.0.0",
  buffer: "6.0.3",
  deepmerge: "4.3.1",
  events: "3.3.0",
  process: "0.11.10",
  "readable-stream": "3.6.2",
  util: "0.12.5",
};

export async function installPackages(): Promise<void> {
  const [manifest, doneFile] = [JSON.stringify({ private: true, dependencies: PACKAGES }), join(FOLDER, "installed")];
  if (existsSync(doneFile) && readFileSync(doneFile, "utf8") === manifest) return;
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(join(FOLDER, "package.json"), manifest);
  const flags = ["--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"];
  try {
    await launch(["npm", "install", "--prefix", FOLDER, ...flags], { folder: FOLDER }).output();
  } catch (cause) {
    const remedy = "check that npm reaches its registry";
    throw new Error(`MetaMask's packages could not be installed; ${remedy}.\n${messageOf(cause)}`, { cause });
  }
  writeFileSync(doneFile, manifest);
}

/** One of these packages, or a file of theirs. The type checker does not see them, so the caller describes what it uses. */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters
export const load = createRequire(join(FOLDER, "package.json")) as <Module>(name: string) => Module;
