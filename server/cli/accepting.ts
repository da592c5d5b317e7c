import type { Command } from "commander";

import { LOSSES, nameFlag, type Loss } from "../protocol/losses.ts";

/** Gives a command the flag of each loss that can stop it. No flag that begins with `--accept-` is made elsewhere. */
export function withAccepting(command: Command, ...losses: readonly Loss[]): Command {
  for (const loss of losses) command.option(nameFlag(loss), `go on although ${LOSSES[loss]}`);
  return command;
}
