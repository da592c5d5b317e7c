import { createRequire } from "node:module";
import { join } from "node:path";

import hardhatEthers from "@nomicfoundation/hardhat-ethers";
import { createHardhatRuntimeEnvironment } from "hardhat/hre";
import type { EdrNetworkUserConfig } from "hardhat/types/config";
import type { NetworkManager } from "hardhat/types/network";

/**
 * Hardhat with one simulated network. It reads no configuration file and no build, so it works in any folder, also out
 * of the installed package.
 */
export async function hardhatNetwork(settings: Omit<EdrNetworkUserConfig, "type">): Promise<NetworkManager> {
  requireEvm();
  const { network } = await createHardhatRuntimeEnvironment(
    {
      plugins: [hardhatEthers],
      paths: { artifacts: import.meta.dirname }, // a folder that exists and has none
      networks: { default: { type: "edr-simulated", chainType: "l1", hardfork: "prague", ...settings } },
    },
    { network: "default" },
    join(import.meta.dirname, ".."),
  );
  return network;
}

function requireEvm(): void {
  try {
    createRequire(import.meta.resolve("hardhat"))("@nomicfoundation/edr");
  } catch (error) {
    throw new Error(
      "Hardhat's EVM is not installed for this platform: npm leaves it out under Node 20. " +
        'Run `npx -c "npm install"` where rackbond is installed, which uses the Node 24 there',
      { cause: error },
    );
  }
}
