import { Command } from "commander";

import { attestCommand } from "../../../server/cli/attest/command.ts";

/**
 * The command line with an `attest` that trusts the root certificate of a test's own maker of GPUs. The released command
 * has no way to name another root.
 */
export function trusting(rootFingerprint: string): () => Promise<Command> {
  return () => Promise.resolve(new Command("rackbond").addCommand(attestCommand(rootFingerprint)));
}
