import { Command } from "commander";

/** The commands by name. Each loads only its own parts, so that a start does not take longer than the command needs. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  agent: async () => (await import("./agent/command.ts")).agentCommand(),
  api: async () => (await import("./api/command.ts")).apiCommand(),
  attest: async () => (await import("./attest/command.ts")).attestCommand(),
  audit: async () => (await import("./audit/command.ts")).auditCommand(),
  auditor: async () => (await import("./auditor/command.ts")).auditorCommand(),
  backup: async () => (await import("./backup/command.ts")).backupCommand(),
  compute: async () => (await import("./compute/command.ts")).computeCommand(),
  credential: async () => (await import("./papers/credential.ts")).credentialCommand(),
  deal: async () => (await import("./deal/command.ts")).dealCommand(),
  deploy: async () => (await import("./deploy/command.ts")).deployCommand(),
  dispute: async () => (await import("./dispute/command.ts")).disputeCommand(),
  exit: async () => (await import("./exit/command.ts")).exitCommand(),
  facility: async () => (await import("./deploy/command.ts")).facilityCommand(),
  gateway: async () => (await import("./gateway/command.ts")).gatewayCommand(),
  govern: async () => (await import("./govern/command.ts")).governCommand(),
  intake: async () => (await import("./intake/command.ts")).intakeCommand(),
  invest: async () => (await import("./invest/command.ts")).investCommand(),
  keeper: async () => (await import("./keeper/command.ts")).keeperCommand(),
  measure: async () => (await import("./measure/command.ts")).measureCommand(),
  notify: async () => (await import("./notify/command.ts")).notifyCommand(),
  operator: async () => (await import("./operator/command.ts")).operatorCommand(),
  oracle: async () => (await import("./oracle/command.ts")).oracleCommand(),
  power: async () => (await import("./power/command.ts")).powerCommand(),
  profile: async () => (await import("./invest/profile.ts")).profileCommand(),
  prospectus: async () => (await import("./papers/prospectus.ts")).prospectusCommand(),
  prove: async () => (await import("./prove/command.ts")).proveCommand(),
  provider: async () => (await import("./provider/command.ts")).providerCommand(),
  seal: async () => (await import("./seal/command.ts")).sealCommand(),
  sponsor: async () => (await import("./sponsor/command.ts")).sponsorCommand(),
};

/** The `rackbond` command line: one folder here for each command. Given the name of a command, it has only that one. */
export async function program(name = ""): Promise<Command> {
  const names = Object.hasOwn(COMMANDS, name) ? [name] : Object.keys(COMMANDS);
  const all = new Command("rackbond").description(
    "run and check GPU leases: telemetry, rent and payments to investors",
  );
  for (const one of names) all.addCommand(await COMMANDS[one]!());
  return all;
}
