import { readFileSync } from "node:fs";

import { expect } from "chai";
import type { Command, CommanderError } from "commander";

import { program } from "../../server/cli/program.ts";

// Scripts were written from the guides of 0.8.0 and 0.9.0. releasedLines.txt has what follows `rackbond` in each of their
// blocks, except for `start` and `trial`, which the package's launcher reads. test/server/signing runs those that sign what
// a portal supplies.

const LINES = readFileSync(new URL("releasedLines.txt", import.meta.url), "utf8")
  .trimEnd()
  .split("\n");
/** A variable, a word in capitals or a shortened value, which the reader replaces, or a file of its own. */
const PLACEHOLDER = /\$|…|^[A-Z_,]+$|\.txt$/;

/** Parses a line with the real program, whose actions are taken away. What a variable can give counts as given. */
async function parse(line: string): Promise<void> {
  const words = [...line.matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)].map(([word]) => word.replace(/^(["'])(.*)\1$/, "$2"));
  const disarm = (command: Command): void => {
    command.exitOverride().configureOutput({ writeErr: () => undefined, writeOut: () => undefined });
    Reflect.set(command, "_lifeCycleHooks", {});
    for (const option of command.options) if (option.envVar !== undefined) option.makeOptionMandatory(false);
    for (const input of [...command.options, ...command.registeredArguments]) {
      const read = input.parseArg?.bind(input);
      if (read)
        input.parseArg = <T>(text: string, was: T) => (PLACEHOLDER.test(text) ? was : read(text, was)) ?? (text as T);
    }
    if (Reflect.get(command, "_actionHandler") !== null) command.action(() => undefined);
    command.commands.forEach(disarm);
  };
  const root = await program(words[0]);
  disarm(root);
  await root.parseAsync(words, { from: "user" }).catch((error: unknown) => {
    if ((error as CommanderError).exitCode !== 0) throw error;
  });
}

describe("the command lines of released guides", () => {
  it("are all understood", async () => {
    const faults: string[] = [];
    for (const line of LINES) await parse(line).catch((error: unknown) => faults.push(`${line}: ${String(error)}`));
    expect(LINES).to.have.length.above(200);
    expect(faults.join("\n")).to.equal("");
  });

  it("would not be with a flag that is gone, a new required one, or a value that is refused", async () => {
    for (const line of ["lessee pay --gone 1", "invest fill", "sponsor show --application x", "lessee gone"])
      expect(await parse(line).then(String, () => "refused"), line).to.equal("refused");
  });
});
