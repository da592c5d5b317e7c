import { Command } from "commander";

import { VERSION } from "../base/version.ts";
import { DESCRIPTIONS, type CommandName } from "./descriptions.ts";
import { withExamples } from "./examples.ts";
import { withHelpLayout } from "./help.ts";
import { fillInDeployment, withPortalDefault } from "./portalDefault.ts";

const PLATFORM = "For those who run the platform:";

/**
 * The commands by name, under their headings in `--help`. Each loads only its own parts, so that a start does not take
 * longer than the command needs.
 */
const GROUPS: Readonly<Record<string, Partial<Record<CommandName, () => Promise<Command>>>>> = {
  "For investors:": {
    invest: async () => (await import("./invest/command.ts")).investCommand(),
    credential: async () => (await import("./papers/credential.ts")).credentialCommand(),
    document: async () => (await import("./papers/document.ts")).documentCommand(),
    profile: async () => (await import("./invest/profile.ts")).profileCommand(),
    multisig: async () => (await import("./multisig/command.ts")).multisigCommand(),
    exit: async () => (await import("./exit/command.ts")).exitCommand(),
  },
  "For sponsors and issuers:": {
    deal: async () => (await import("./deal/command.ts")).dealCommand(),
    sponsor: async () => (await import("./sponsor/command.ts")).sponsorCommand(),
    prospectus: async () => (await import("./papers/prospectus.ts")).prospectusCommand(),
    facility: async () => (await import("./deploy/command.ts")).facilityCommand(),
    workout: async () => (await import("./workout/command.ts")).workoutCommand(),
  },
  "For GPU operators and their customers:": {
    monitor: async () => (await import("./monitor/command.ts")).monitorCommand(),
    operator: async () => (await import("./operator/command.ts")).operatorCommand(),
    lessee: async () => (await import("./lessee/command.ts")).lesseeCommand(),
    compute: async () => (await import("./compute/command.ts")).computeCommand(),
    power: async () => (await import("./power/command.ts")).powerCommand(),
    agent: async () => (await import("./agent/command.ts")).agentCommand(),
    gateway: async () => (await import("./gateway/command.ts")).gatewayCommand(),
    provider: async () => (await import("./provider/command.ts")).providerCommand(),
    seal: async () => (await import("./seal/command.ts")).sealCommand(),
  },
  "For auditors:": {
    auditor: async () => (await import("./auditor/command.ts")).auditorCommand(),
    audit: async () => (await import("./audit/command.ts")).auditCommand(),
    attest: async () => (await import("./attest/command.ts")).attestCommand(),
    prove: async () => (await import("./prove/command.ts")).proveCommand(),
    dispute: async () => (await import("./dispute/command.ts")).disputeCommand(),
  },
  "For every role:": {
    deadlines: async () => (await import("./deadlines/command.ts")).deadlinesCommand(),
  },
  [PLATFORM]: {
    deploy: async () => (await import("./deploy/command.ts")).deployCommand(),
    staff: async () => (await import("./staff/command.ts")).staffCommand(),
    govern: async () => (await import("./govern/command.ts")).governCommand(),
    index: async () => (await import("./marketData/command.ts")).indexCommand(),
    oracle: async () => (await import("./oracle/command.ts")).oracleCommand(),
    intake: async () => (await import("./intake/command.ts")).intakeCommand(),
    keeper: async () => (await import("./keeper/command.ts")).keeperCommand(),
    api: async () => (await import("./api/command.ts")).apiCommand(),
    notify: async () => (await import("./notify/command.ts")).notifyCommand(),
    archive: async () => (await import("./archive/command.ts")).archiveCommand(),
    backup: async () => (await import("./backup/command.ts")).backupCommand(),
    measure: async () => (await import("./measure/command.ts")).measureCommand(),
  },
};

const COMMANDS = Object.entries(GROUPS).flatMap(([heading, commands]) =>
  Object.entries(commands).map(([name, load]) => ({ name: name as CommandName, heading, load })),
);

const isCommand = (word: string) => COMMANDS.some(({ name }) => name === word);

/** The platform has the deployment file, and some of its commands change it. `exit` and `prove` rely on no portal. */
function needsOwnFile({ name, heading }: (typeof COMMANDS)[number]): boolean {
  return heading === PLATFORM || ["facility", "exit", "prove"].includes(name);
}

/** The `rackbond` command line: one folder here for each command. Given the name of a command, it has only that one. */
export async function program(name = ""): Promise<Command> {
  const commands: Command[] = [];
  for (const one of COMMANDS) {
    if (isCommand(name) && one.name !== name) continue;
    const command = (await one.load()).helpGroup(one.heading);
    commands.push(needsOwnFile(one) ? command : withPortalDefault(command));
  }
  const root = rootOf(commands.map((command) => withExamples(withHelpLayout(command))));
  return root.hook("preAction", (_, verb) => fillInDeployment(verb));
}

/** As much of `program` as these arguments need. If they name no command, the commands are only listed, and not loaded. */
export async function programFor(args: readonly string[]): Promise<Command> {
  const word = args.find((one) => one !== "help" && one !== "--") ?? "";
  if (isCommand(word)) return await program(word);
  return rootOf(
    COMMANDS.map(({ name, heading }) => new Command(name).description(DESCRIPTIONS[name]).helpGroup(heading)),
  );
}

function rootOf(commands: readonly Command[]): Command {
  const root = withHelpLayout(new Command("rackbond"))
    .description("run and check GPU leases: telemetry, rent and payments to investors")
    .version(VERSION, "--version")
    .enablePositionalOptions();
  for (const command of commands) root.addCommand(command);
  return root.commandsGroup("Help:").helpCommand(true);
}
