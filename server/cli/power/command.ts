import { Command } from "commander";

import { withDispatch } from "./dispatch.ts";

/** `rackbond power` and its verbs. */
export function powerCommand(): Command {
  const command = new Command("power").description(
    "earn from a site's power: demand response, energy sales, and mining with idle power",
  );
  withDispatch(command.command("dispatch"));
  return command;
}
