import type { Command } from "commander";

import { helpWidthOf } from "./help.ts";

/** The arguments with which the help of a command ends: for those that the guides use most, and a newcomer's first. */
export const EXAMPLES: Readonly<Record<string, string>> = {
  api: "",
  "archive check": "--files oracle-copy --quick",
  attest: "--lot 1 --identities identities.ndjson --files https://oracle.example --every 24",
  audit: "--files https://oracle.example",
  "auditor hour": "--proof working-papers/proofs/001.json",
  "auditor inventory": "--lot 4 --list inventory.csv --dry-run",
  "auditor payments": '--facility "Rackbond One"',
  "compute buy": '--series 1 --from "tomorrow 09:00" --hours 8 --gpus 4 --price 2.10',
  "compute offer": "--lot 3 --from tomorrow --days 7 --price 2.00 --floor 1.50 --dry-run",
  "compute rent": "--series 1 --hours 4 --price 2.50",
  "compute stop": "--allocation 1 --dry-run",
  deal: "--template deal.json",
  "deal report": "deal.json --pdf report.pdf --xlsx report.xlsx",
  deploy:
    "--chain-id 11155111 --asset $STABLECOIN --oracles $ORACLES --auditor $AUDITOR --treasury $TREASURY --min-category Professional --dry-run",
  "deploy verify": "--sourcify",
  facility: "--deal deal.json --sponsor $SPONSOR --lots 1,2 --dry-run",
  "govern call": "gate.listProvider $KYC_PROVIDER true",
  "invest borrow": "--class RB1A --amount 40",
  "invest buy": "--class RB1A --shares 50 --limit-price 1.01",
  "invest claim": "--class RB1A",
  "invest subscribe": "--class RB2A --amount 10000 --dry-run",
  "monitor init": "fleet --prometheus http://prometheus:9090",
  notify: "--config notify.json --once",
  "operator borrow": "--lot 1 --months 24 --save deal.json",
  "operator pledge": "--lot 1 --facility $FACILITY",
  "operator publish": "--lot 1 --oracles https://oracle.example",
  "operator register":
    '--devices fleet.csv --site 1 --model "NVIDIA H100 80GB HBM3" --cost 240000 --commissioned 2025-12-01 --dry-run',
  "oracle init":
    'oracle --name "Firm A" --chain-id 84532 --rpc $NODE --url https://oracle.example --peer-url https://peers.example',
  prove: "--files https://oracle.example --dry-run",
  "sponsor show": "--application 1",
};

/** The variables that the guides set once, instead of giving their options to each command. */
const VARIABLES = ["RACKBOND_DEPLOYMENT", "RACKBOND_RPC_URL", "RACKBOND_API", "RACKBOND_GAS_KEY"];

/** Ends the help of a command and of its verbs with their examples. */
export function withExamples(command: Command, name = command.name()): Command {
  for (const verb of command.commands) withExamples(verb, `${name} ${verb.name()}`);
  const example = EXAMPLES[name];
  if (example === undefined) return command;
  return command.addHelpText("after", () => {
    const width = helpWidthOf(command);
    const options = [command, ...command.commands].flatMap((one) => one.options);
    const isAssumed = example === "" || options.some(({ envVar = "" }) => VARIABLES.includes(envVar));
    const heading = isAssumed ? "Example, with the variables of docs/reference/commands.md:" : "Example:";
    return `\n${command.createHelp().boxWrap(heading, width)}\n${shellLines(`rackbond ${name} ${example}`, width)}`;
  });
}

/** Breaks a command before its options, so that a shell still reads it as one line. */
function shellLines(line: string, width: number): string {
  const [start, ...options] = line.trim().split(/ (?=--)/);
  const lines = [`  ${start}`];
  for (const option of options) {
    const longer = `${lines.at(-1)} ${option}`;
    if (`${longer} \\`.length <= width) lines[lines.length - 1] = longer;
    else lines.push(`    ${option}`);
  }
  return lines.join(" \\\n");
}
