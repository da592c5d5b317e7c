import { execFileSync, spawnSync } from "node:child_process";

import { expect } from "chai";
import type { Command } from "commander";

import { ROOT, fileText } from "../../../scripts/packages/files.ts";
import { program, programFor } from "../../../server/cli/program.ts";

/** A module that makes Node fail when it loads a command's folder or ethers. */
const NO_COMMANDS = String.raw`import { registerHooks } from "node:module";
registerHooks({ load(url, context, next) {
  if (/server\/cli\/\w+\/|node_modules\/ethers/.test(url)) throw new Error(url);
  return next(url, context);
} });`;

const treeOf = (command: Command): Command[] => [command, ...command.commands.flatMap(treeOf)];

describe("rackbond --help", () => {
  let grouped: string[];
  let others: string[];

  before(() => {
    const args = ["packages/rackbond/program.ts", "--help"];
    const sections = execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }).split("\n\n");
    const namesIn = (section: string) => section.match(/(?<=^ {2})[a-z]+/gm) ?? [];
    grouped = sections.filter((section) => section.startsWith("For ")).flatMap(namesIn);
    others = sections.filter((section) => !section.startsWith("For ")).flatMap(namesIn);
  });

  it("lists every command once, under a role", async () => {
    const { commands } = await program();
    expect(grouped).to.have.members([...commands.map((one) => one.name()), "start", "trial", "simulate"]);
    expect(others).to.deep.equal(["help"]);
  });

  it("lists the same commands as the manual", () => {
    expect(fileText("docs/reference/command-list.md").match(/(?<=^- `)[a-z]+(?=`)/gm)).to.have.members(grouped);
  });

  it("describes each command as its own help does", async () => {
    const listOf = ({ commands }: Command) => commands.map((one) => [one.name(), one.aliases(), one.description()]);
    expect(listOf(await programFor(["--help"]))).to.deep.equal(listOf(await program()));
  });

  for (const [args, code, text] of [
    [["--help"], 0, "For investors:"],
    [["help"], 0, "For investors:"],
    [[], 2, "For investors:"],
    [["invst"], 2, "Did you mean invest?"],
  ] as const)
    it(`loads no command for: ${["rackbond", ...args].join(" ")}`, () => {
      const words = [
        "--import",
        `data:text/javascript,${encodeURIComponent(NO_COMMANDS)}`,
        "packages/rackbond/program.ts",
        ...args,
      ];
      const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
      expect(stdout + stderr).to.contain(text);
      expect(status).to.equal(code);
    });
});

describe("the help of a command", () => {
  async function helpOf(name: string, verb = name): Promise<string> {
    return treeOf(await programFor(["help", name]))
      .find((one) => one.name() === verb)!
      .helpInformation()
      .replace(/\s+/g, " ");
  }

  it("lists each option once, and marks every one that the parser demands", async () => {
    for (const command of treeOf(await program())) {
      const help = command.helpInformation();
      for (const { flags, mandatory, defaultValue } of command.options.filter(({ hidden }) => !hidden)) {
        const [, ...after] = help.split(`\n  ${flags}  `);
        expect(after, `${command.name()} ${flags}`).to.have.length(1);
        if (mandatory && defaultValue === undefined) expect(after[0]).to.match(/^ *\(required/);
      }
    }
  });

  it("begins with the required options, and ends with the shared ones", async () => {
    expect(await helpOf("invest", "subscribe")).to.match(
      /Options: --amount <amount> \(required\).* --facility <address> address.* --as <address>.* Shared options \S+ --api .* --deployment .* --json /,
    );
  });

  it("marks the options that a command demands by itself, and names what stands in for one", async () => {
    expect(await helpOf("agent")).to.match(/--key \S+ \(required\)/);
    expect(await helpOf("deploy", "system")).to.contain("--rpc <url> (required without --network)");
    expect(await helpOf("invest", "subscribe")).to.contain("--gas-key <uri> (required without --as)");
  });
});
