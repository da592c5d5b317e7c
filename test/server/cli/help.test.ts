import { execFileSync, spawnSync } from "node:child_process";
import { tmpdir } from "node:os";

import { expect } from "chai";
import type { Command } from "commander";

import { ROOT, fileText } from "../../../scripts/packages/files.ts";
import { EXAMPLES } from "../../../server/cli/examples.ts";
import { program, programFor } from "../../../server/cli/program.ts";
import { VERB_GROUPS } from "../../../server/cli/verbGroups.ts";
import { EXAMPLE, readOptions } from "../../../world/options.ts";
import { runHere } from "../../worlds/commands.ts";

/** A module that makes Node fail when it loads a command's folder or ethers. */
const NO_COMMANDS = String.raw`import { registerHooks } from "node:module";
registerHooks({ load(url, context, next) {
  if (/server\/cli\/\w+\/|node_modules\/ethers/.test(url)) throw new Error(url);
  return next(url, context);
} });`;

const treeOf = (command: Command): Command[] => [command, ...command.commands.flatMap(treeOf)];

const commandAt = (root: Command, name: string) =>
  name.split(" ").reduce((parent, word) => parent.commands.find((one) => one.name() === word)!, root);

/** All that `--help` prints on a terminal of this width. */
function printedHelp(command: Command, width = 80): string {
  let text = "";
  command.configureOutput({ getOutHelpWidth: () => width, writeOut: (part) => void (text += part) }).outputHelp();
  return text;
}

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
    expect(await helpOf("agent")).to.match(/--key \S+ \(required without --settings\)/);
    expect(await helpOf("deploy", "system")).to.contain("--rpc <url> (required without --network)");
    expect(await helpOf("invest", "subscribe")).to.contain("--gas-key <uri> (required without --as)");
  });
});

describe("the layout of help", () => {
  for (const width of [60, 80, 120])
    it(`fits a terminal of ${width} columns`, async () => {
      // A usage line stays whole, and so does a single word.
      const lines = treeOf(await program()).flatMap((command) => printedHelp(command, width).split("\n").slice(1));
      expect(lines.filter((line) => line.length > width && /\S \S/.test(line))).to.deep.equal([]);
    });

  it("lists each verb once, and at most 15 under one heading", async () => {
    for (const command of treeOf(await program()).slice(1)) {
      const sections = command.helpInformation().split("\n\n").slice(2);
      const lists = sections.map((section) => section.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? []);
      const verbs = command.commands.map((verb) => verb.name());
      const listed = lists.flat().filter((name) => verbs.includes(name));
      expect(listed, command.name()).to.have.members(verbs);
      for (const list of lists) expect(list, `${command.name()}: add it to VERB_GROUPS`).to.have.length.below(16);
    }
  });

  it("groups only verbs that exist", async () => {
    const root = await program();
    for (const [name, groups] of Object.entries(VERB_GROUPS)) {
      const verbs = commandAt(root, name).commands.map((verb) => verb.name());
      expect(verbs).to.include.members(Object.values(groups).join(" ").split(" "));
    }
  });
});

describe("the example at the end of a command's help", () => {
  const ADDRESS = `0x${"12".repeat(20)}`;
  const VARIABLES = {
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: "https://node.example",
    RACKBOND_API: "https://portal.example",
    RACKBOND_GAS_KEY: "keystore:key.json",
  };

  /** The words that a shell makes of the printed lines. Each variable in them holds an address. */
  function wordsOf(help: string): string[] {
    const lines = help.split(/^Example.*:\n/m)[1]!.replace(/\$[A-Z_]+/g, ADDRESS);
    return execFileSync("bash", ["-c", `printf '%s\\n' ${lines}`], { encoding: "utf8" })
      .trimEnd()
      .split("\n");
  }

  for (const name of Object.keys(EXAMPLES))
    it(`${name}: is accepted by the parser`, async () => {
      const root = await program(name.split(" ")[0]);
      const [first, ...args] = wordsOf(printedHelp(commandAt(root, name)));
      const reached: Command[] = [];
      for (const command of treeOf(root).slice(1)) command.action(() => void reached.push(command));
      const { code, said } = await runHere(tmpdir(), VARIABLES, args, () => Promise.resolve(root));
      expect([first, code, said]).to.deep.equal(["rackbond", 0, ""]);
      // `deploy` runs its default verb.
      expect(reached).to.deep.equal([commandAt(root, name === "deploy" ? "deploy system" : name)]);
    });

  it("start: is accepted by the parser, and the help has no word of the source", () => {
    const help = execFileSync(process.execPath, ["scripts/start.ts", "--help"], { cwd: ROOT, encoding: "utf8" });
    expect(wordsOf(help).join(" ")).to.equal(`npm start -- ${EXAMPLE}`);
    expect(readOptions(EXAMPLE.split(" "))).to.include({ historyMonths: 3 });
    expect(help).not.to.match(/main\s+job|world/);
  });
});
