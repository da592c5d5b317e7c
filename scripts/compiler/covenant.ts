import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

import { ContractFactory, type InterfaceAbi } from "ethers";

import type { ReadImport } from "./solc.ts";

// The example of another party's contract that reads the telemetry feed. It is compiled with solc 0.8.19.

const ROOT = join(import.meta.dirname, "../..");
const PATH = "test/contracts/telemetry/UptimeCovenant.sol";

interface Output {
  readonly errors?: readonly { readonly formattedMessage: string }[];
  readonly contracts: Record<string, Record<string, { abi: InterfaceAbi; evm: { bytecode: { object: string } } }>>;
}

let factory: ContractFactory | undefined;

export function covenantFactory(): ContractFactory {
  return (factory ??= compile());
}

function compile(): ContractFactory {
  const solc = createRequire(import.meta.url)("solc-0819") as {
    compile(input: string, callbacks: { import: ReadImport }): string;
  };
  const read: ReadImport = (path) => ({ contents: readFileSync(join(ROOT, path), "utf8") });
  const input = {
    language: "Solidity",
    sources: { [PATH]: { content: readFileSync(join(ROOT, PATH), "utf8") } },
    settings: {
      optimizer: { enabled: true, runs: 10_000 },
      outputSelection: { [PATH]: { UptimeCovenant: ["abi", "evm.bytecode.object"] } },
    },
  };
  const { errors = [], contracts } = JSON.parse(solc.compile(JSON.stringify(input), { import: read })) as Output;
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join("\n"));
  const { abi, evm } = contracts[PATH]!["UptimeCovenant"]!;
  return new ContractFactory(abi, evm.bytecode.object);
}
