import { readFileSync } from "node:fs";
import { expect } from "chai";
import type { Command } from "commander";

import { program } from "../../server/cli/program.ts";
import { blocks } from "./markdown.ts";

const guide = readFileSync("docs/guide/first-deal.md", "utf8");

const addressOf = (digit: number) => `0x${String(digit).repeat(40)}`;
/** Every other variable of the guide is an address. */
const VALUES: Record<string, string> = {
  API: "http://127.0.0.1:3000",
  CHAIN_ID: "31337",
  HASH: `0x${"2".repeat(64)}`,
  INVOICE: "RB-1-001",
  PROPOSAL: `0x${"1".repeat(64)}`,
  ORACLES: [1, 2, 3, 4].map(addressOf).join(),
};
const ENVIRONMENT: Record<string, string> = {
  RACKBOND_DEPLOYMENT: "deployment.json",
  RACKBOND_RPC_URL: "http://127.0.0.1:8545",
  RACKBOND_GAS_KEY: "keystore:deployer.json?password-file=deployer.password",
};

/** Parses a line as `rackbond` does, without running it. */
async function parse(line: string): Promise<void> {
  const filled = line.replace(/"\$(\w+)"/g, (_, name: string) => VALUES[name] ?? addressOf(5));
  const [, ...words] = filled.split(/ +/);
  const disarm = (command: Command) => {
    command.exitOverride().configureOutput({ writeErr: () => undefined });
    if (command.commands.length === 0 || command.registeredArguments.length > 0) command.action(() => undefined);
    for (const option of command.options) {
      const value = ENVIRONMENT[option.envVar ?? ""];
      if (value !== undefined) command.setOptionValueWithSource(option.attributeName(), value, "env");
    }
    command.commands.forEach(disarm);
    return command;
  };
  await disarm(await program(words[0])).parseAsync(words, { from: "user" });
}

const faultOf = (line: string) => parse(line).then(() => "", String);

describe("the guide to a first deal", () => {
  it("has only commands that the program accepts", async () => {
    const lines = blocks(guide).flatMap(({ code }) => code.replaceAll("\\\n", "").trim().split("\n"));
    expect(lines.length).to.be.above(12);
    for (const line of lines) expect(await faultOf(line), line).to.equal("");
    expect(await faultOf('rackbond sponsor status --api "$API"')).to.contain("--facility");
    expect(await faultOf('rackbond deadlines --api "$API" --soon')).to.contain("--soon");
  });

  it("names only verbs that exist", async () => {
    const named = [...guide.matchAll(/`([a-z]+) ([a-z-]+)`/g)];
    expect(named.length).to.be.at.least(9);
    for (const [text, group, verb] of named) {
      const command = (await program(group)).commands.find((one) => one.name() === group);
      expect(
        command?.commands.map((one) => one.name()),
        text,
      ).to.include(verb);
    }
  });
});
