import { dirname } from "node:path";

import { HDNodeWallet, computeAddress } from "ethers";
import type { HttpNetworkConfig, HttpNetworkUserConfig, SensitiveString } from "hardhat/types/config";
import type { HardhatRuntimeEnvironment } from "hardhat/types/hre";

import { Failure, messageOf } from "../../base/failure.ts";

// Reads a network of the user's Hardhat configuration. Hardhat resolves its variables, from the environment or its
// keystore. No other file of the server loads Hardhat.

export interface HardhatNetwork {
  readonly url: string;
  readonly chainId: number | undefined;
  readonly key: NetworkKey | undefined;
}

interface NetworkKey {
  readonly privateKey: string;
  /** Whether it came from a keystore, and not as plain text from the configuration or the environment. */
  readonly isStored: boolean;
}

/** `running` is the Hardhat that runs this process, if one does. */
export async function hardhatNetwork(
  name: string,
  isKeyWanted: boolean,
  running?: HardhatRuntimeEnvironment,
): Promise<HardhatNetwork> {
  try {
    const { config, userConfig: written } = running ?? (await hardhatOfFolder());
    const network = config.networks[name];
    if (network?.type !== "http") {
      const names = Object.keys(config.networks).filter((one) => config.networks[one]?.type === "http");
      throw new Error(
        `${config.paths.config ?? "the configuration"} has no such network of the type http; it has ${names.join(", ")}`,
      );
    }
    if (Object.keys(network.httpHeaders).length > 0)
      throw new Error("httpHeaders are not sent; use a URL that contains the provider's key");
    // Hardhat's own checks of URLs and keys repeat a wrong value in their message, and these are secrets.
    const url = await network.url.get();
    if (!/^https?:\/\//.test(url)) throw new Error("its url does not begin with https:// or http://");
    const { accounts } = (written.networks?.[name] ?? {}) as Partial<HttpNetworkUserConfig>;
    return { url, chainId: network.chainId, key: isKeyWanted ? await keyOf(network, accounts) : undefined };
  } catch (error) {
    throw new Failure("Config_Network", `--network ${name}: ${messageOf(error)}`);
  }
}

async function hardhatOfFolder(): Promise<HardhatRuntimeEnvironment> {
  const { createHardhatRuntimeEnvironment, importUserConfig, resolveHardhatConfigPath } = await import("hardhat/hre");
  const file = await resolveHardhatConfigPath();
  return await createHardhatRuntimeEnvironment(await importUserConfig(file), { config: file }, dirname(file));
}

/** The account that the network names in `from`, or else its first. Undefined if the node keeps the accounts. */
async function keyOf(
  { accounts, from }: HttpNetworkConfig,
  written: HttpNetworkUserConfig["accounts"],
): Promise<NetworkKey | undefined> {
  if (accounts === "remote" || typeof written !== "object") return undefined;
  const count = Array.isArray(accounts) ? accounts.length : accounts.count;
  for (let index = 0; index < count; index++) {
    const { address, privateKey } = await accountAt(accounts, index);
    if (from !== undefined && from.toLowerCase() !== address.toLowerCase()) continue;
    return { privateKey, isStored: isStored(Array.isArray(written) ? written[index] : written.mnemonic) };
  }
  if (from === undefined) return undefined;
  throw new Error(`none of its accounts is ${from}, which it names in from`);
}

async function accountAt(accounts: Exclude<HttpNetworkConfig["accounts"], "remote">, index: number) {
  const isList = Array.isArray(accounts);
  const secret = (await (isList ? accounts[index]! : accounts.mnemonic).get()).trim();
  const passphrase = isList ? "" : await accounts.passphrase.get();
  try {
    const privateKey = isList
      ? secret.replace(/^(0x)?/, "0x")
      : HDNodeWallet.fromPhrase(secret, passphrase, accounts.path.replace(/\/?$/, `/${accounts.initialIndex + index}`))
          .privateKey;
    return { privateKey, address: computeAddress(privateKey) };
  } catch {
    throw new Error(isList ? `its account ${index} is no private key` : "its mnemonic or its path is not valid");
  }
}

function isStored(secret: SensitiveString | undefined): boolean {
  return typeof secret === "object" && secret.default === undefined && process.env[secret.name] === undefined;
}
