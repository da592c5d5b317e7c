// Gives the released contracts types, as Hardhat does for today's.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Interface } from "ethers";
import { runTypeChain } from "typechain";

import RELEASED_ABI from "../../server/protocol/releasedAbi.json" with { type: "json" };

/** Writes `types/released`. TypeChain reads an ABI only from a file of its own, in the compiler's format. */
export async function writeReleasedTypes(root: string): Promise<void> {
  const folder = join(root, "cache", "releasedAbi");
  mkdirSync(folder, { recursive: true });
  const files = Object.entries(RELEASED_ABI).map(([name, lines]) => {
    const file = join(folder, `${name}.json`);
    const abi = new Interface(lines).fragments.map((fragment) => JSON.parse(fragment.format("json")) as object);
    // ethers leaves out the commonest mutability, which TypeChain needs.
    writeFileSync(file, JSON.stringify(abi.map((entry) => ({ stateMutability: "nonpayable", ...entry }))));
    return file;
  });
  await runTypeChain({
    cwd: root,
    allFiles: files,
    filesToProcess: files,
    outDir: "types/released",
    target: "ethers-v6",
    flags: {
      alwaysGenerateOverloads: false,
      discriminateTypes: false,
      tsNocheck: true,
      environment: undefined,
      node16Modules: true,
    },
  });
  // An event's arguments can be inferred only from the same declaration as that of today's contracts.
  writeFileSync(join(root, "types/released/common.ts"), 'export type * from "../common.ts";\n');
}
