// Leaves out of a job the code that Hardhat would throw away. Hardhat asks for the code of every file that is imported,
// but keeps that of a file only from the job with the file's own settings.
import { basename } from "node:path/posix";
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";

/** What the compiler gives for an interface. The simulated chain reads these fields of every contract. */
const NO_CODE = { object: "", opcodes: "", sourceMap: "", linkReferences: {} };
const WITHOUT_CODE = ["abi", "evm.methodIdentifiers"];

/**
 * Compiles an input, with code only for the job's own files and for each file whose name follows a `new`. The compiler
 * makes the code of a created contract anyway, and the simulated chain needs it to name that contract's errors.
 */
export async function compileOwn(
  input: CompilerInput,
  isOwn: (source: string) => boolean,
  compile: (input: CompilerInput) => Promise<CompilerOutput>,
): Promise<CompilerOutput> {
  // Without this check, a Hardhat that names files or settings differently would give contracts without code.
  if (!Object.keys(input.sources).some(isOwn)) throw new Error("a job of the compiler has no file with its settings");
  const texts = Object.values(input.sources).map(({ content }) => content);
  const created = new Set(texts.flatMap((text) => [...text.matchAll(/\bnew (\w+)/g)].map(([, name]) => name)));
  const asked = input.settings.outputSelection["*"] ?? {};
  const selections = Object.keys(input.sources).map((source) => {
    const hasCode = isOwn(source) || created.has(basename(source, ".sol"));
    return [source, hasCode ? asked : { ...asked, "*": WITHOUT_CODE }] as const;
  });
  const settings = { ...input.settings, outputSelection: Object.fromEntries(selections) };
  const output = await compile({ ...input, settings });
  for (const contract of Object.values(output.contracts ?? {}).flatMap((inFile) => Object.values(inFile)))
    contract.evm = { bytecode: NO_CODE, deployedBytecode: NO_CODE, methodIdentifiers: {}, ...contract.evm };
  return output;
}
