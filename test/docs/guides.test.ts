import { expect } from "chai";
import type { Command } from "commander";
import { program } from "../../server/cli/program.ts";
import { read } from "../architecture/project.ts";

/** Commands of the guides, each as its words, quotes kept together. */
const commands = read("docs/guide/", ".md").flatMap(({ path, text }) =>
  [...text.matchAll(/npm run rackbond -- (.+?)(?: +#.*)?$/gm)].map(([, line]) => ({
    path,
    words: line!.match(/"[^"]*"|\S+/g) ?? [],
  })),
);

/** The command that the words name, or its default verb. If a command takes arguments, the words after it are those. */
function commandOf(parent: Command, [word, ...rest]: string[]): Command | undefined {
  const verb = (name?: string) => parent.commands.find((one) => name && [one.name(), ...one.aliases()].includes(name));
  if (word === undefined || word.startsWith("-"))
    return verb((parent as { _defaultCommandName?: string })._defaultCommandName) ?? parent;
  const named = verb(word);
  if (named !== undefined) return commandOf(named, rest);
  return parent.registeredArguments.length > 0 ? parent : undefined;
}

describe("the guides of the roles", () => {
  it("name only commands and options that exist, and every required option", async () => {
    expect(commands.length).to.be.above(20);
    for (const { path, words } of commands) {
      const command = commandOf(await program(words[0]), words);
      const where = `${path}: ${words.join(" ")}`;
      expect(command, where).not.to.equal(undefined);
      const given = words.filter((word) => word.startsWith("--"));
      for (const option of given)
        expect(
          command!.options.map(({ long }) => long),
          where,
        ).to.include(option);
      const needed = command!.options.filter(({ mandatory, envVar }) => mandatory && envVar === undefined);
      for (const { long } of needed) expect(given, where).to.include(long);
    }
  });
});
