import type { Command } from "commander";

import { feeRulesOf, type FeeRules } from "../chain/fees.ts";
import { loadConfig, type Config } from "../base/config.ts";
import { Failure } from "../base/failure.ts";
import { deriveKeyRules, openSigner } from "../keys/signer.ts";

/** The source of a `--gas-key` that Hardhat took from its keystore. It is plain text only in this process. */
export const FROM_KEYSTORE = "keystore";

/**
 * Opens the key that pays for a command's transactions. Refuses a plain key on the command line, because the list of
 * processes shows it.
 */
export async function openGasKey(uri: string, command: Command, chainId: number): ReturnType<typeof openSigner> {
  const source = command.getOptionValueSource("gasKey");
  if (source === "cli" && uri.startsWith("plain:"))
    throw new Failure(
      "Config_PlainKey",
      "other users can see a key on the command line; put it in RACKBOND_GAS_KEY, or use the URI of a key file",
    );
  const rules = deriveKeyRules(settings(), chainId);
  return await openSigner(uri, source === FROM_KEYSTORE ? { ...rules, isProduction: false } : rules, "the gas key");
}

/** The limits on gas fees for a command's transactions. */
export function feeRules(): FeeRules {
  return feeRulesOf(settings());
}

// Variables that the options of these commands read themselves. They are no settings of the server.
const OPTION_VARIABLES = [
  "RACKBOND_DEPLOYMENT",
  "RACKBOND_RPC_URL",
  "RACKBOND_GAS_KEY",
  "RACKBOND_AUDITOR_KEY",
  "RACKBOND_ORACLE_URLS",
];

/** The settings for a command of a person with a key. */
export function settings(): Config {
  return loadConfig(
    Object.fromEntries(Object.entries(process.env).filter(([name]) => !OPTION_VARIABLES.includes(name))),
  );
}
