// Splits a large job, so that several cores can work on it. Each part reads all of the job's sources, and makes the
// output of some of them, so the code is the same.
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";

/** Characters of source with code. Each part analyses all sources again, so more parts would slow two cores down. */
const PART_SIZE = 400_000;

/** Compiles an input that selects its output by source, as `compileOwn` makes it. */
export async function compileInParts(
  input: CompilerInput,
  compile: (input: CompilerInput) => Promise<CompilerOutput>,
  partSize = PART_SIZE,
): Promise<CompilerOutput> {
  const selections = Object.entries(input.settings.outputSelection);
  const sizes = selections.map(([source, { "*": asked = [] }]) =>
    asked.some((name) => name.includes("bytecode")) ? input.sources[source]!.content.length : 0,
  );
  const totalSize = sizes.reduce((sum, size) => sum + size, 0);
  const partCount = Math.ceil(totalSize / partSize);
  // Through the intermediate language, a contract's code can depend on what else is compiled.
  if (partCount <= 1 || input.settings.viaIR === true) return await compile(input);

  // Neighbours stay together, because a factory's code contains that of the contract which it creates.
  let doneSize = 0;
  const parts = Map.groupBy(selections, (_, index) => {
    const part = Math.min(Math.floor((doneSize * partCount) / totalSize), partCount - 1);
    doneSize += sizes[index]!;
    return part;
  });
  const outputs = await Promise.all(
    [...parts.values()].map((part) =>
      compile({ ...input, settings: { ...input.settings, outputSelection: Object.fromEntries(part) } }),
    ),
  );
  return joinOutputs(outputs);
}

function joinOutputs(outputs: readonly CompilerOutput[]): CompilerOutput {
  const sources: CompilerOutput["sources"] = {};
  // Each part numbers all sources, and has the syntax trees of its own.
  for (const output of outputs)
    for (const [name, source] of Object.entries(output.sources)) sources[name] = { ...sources[name], ...source };
  const errors = new Map(outputs.flatMap((one) => one.errors ?? []).map((error) => [JSON.stringify(error), error]));
  const contracts = Object.fromEntries(outputs.flatMap((one) => Object.entries(one.contracts ?? {})));
  return { sources, contracts, ...(errors.size > 0 && { errors: [...errors.values()] }) };
}
