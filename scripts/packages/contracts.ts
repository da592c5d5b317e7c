import { basename } from "node:path/posix";

import { messageOf } from "../../server/base/failure.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { parseDeployment, type PublicDeployment } from "../../server/protocol/deployment.ts";
import { isShipped, shippedArtifacts } from "./artifacts.ts";
import { pathsOf, fileText } from "./files.ts";
import type { Library } from "./library.ts";

/** The package rackbond-contracts, with the addresses in these deployment files. */
export function contractsLibrary(deploymentFiles: readonly string[]): Library {
  const deployments = JSON.stringify(deploymentsIn(deploymentFiles), null, 2);
  const files: Record<string, string> = { "deployments.json": deployments };
  for (const path of pathsOf("contracts/**/*.sol", "types/common.ts").filter(isShipped)) files[path] = fileText(path);
  const abis: string[] = [];
  for (const { contractName, abi } of shippedArtifacts()) {
    const path = `abi/${contractName}.json`;
    if (path in files) throw new Error(`two contracts are called ${contractName}; rename one`);
    if (abi.length === 0) continue;
    files[path] = JSON.stringify(abi);
    abis.push(`export const ${contractName}Abi = ${files[path]} as const;`);
  }
  // These two import nothing, so they need no ethers. viem takes its types from their literal ones.
  files["abis.ts"] = abis.join("\n");
  files["deployments.ts"] = `/** The addresses by chain id. */\nexport const deployments = ${deployments} as const;`;
  const entry = ['export { deployments } from "./deployments.js";'];
  for (const factory of pathsOf("types/factories/**/*__factory.ts").filter(isShipped)) {
    const type = factory.replace("factories/", "").replace("__factory", "");
    const named = (path: string) => `{ ${basename(path, ".ts")} } from "./${path.replace(/ts$/, "js")}";`;
    entry.push(`export ${named(factory)}`, `export type ${named(type)}`);
    files[type] = fileText(type);
    // Without the type, the declaration would hold the whole bytecode again.
    files[factory] = fileText(factory).replace("const _bytecode =", "const _bytecode: string =");
  }
  files["contracts.ts"] = entry.join("\n");
  return { name: "contracts", files, dependencies: ["@openzeppelin/contracts"] };
}

function deploymentsIn(files: readonly string[]): Record<number, PublicDeployment> {
  const byChain: Record<number, PublicDeployment> = {};
  for (const file of files) {
    const deployment = publicPartOf(file);
    if (deployment.chainId in byChain)
      throw new Error(`${file} is a second deployment on chain ${deployment.chainId}; name one for each chain`);
    byChain[deployment.chainId] = deployment;
  }
  return byChain;
}

function publicPartOf(file: string): PublicDeployment {
  try {
    const json = readJsonFile(file) as { deployment?: unknown }; // the main job's world.json holds one
    const { identities, ...rest } = parseDeployment(json.deployment ?? json);
    return rest;
  } catch (error) {
    throw new Error(`${file}: ${messageOf(error)}; name a file that rackbond deploy wrote`, { cause: error });
  }
}
