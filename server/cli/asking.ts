import { createInterface } from "node:readline/promises";

import { askAbout, type Asked, type Sender } from "../actions/changes.ts";
import { Failure } from "../base/failure.ts";

// For the verbs that ask before they send.

/** Refuses a command that would have to ask, and cannot. A batch is decided on by its signers. */
export function demandTerminal({
  dryRun = false,
  yes = false,
  as,
}: {
  dryRun?: boolean;
  yes?: boolean;
  as?: string;
}): void {
  if (!dryRun && !yes && as === undefined && !process.stdin.isTTY)
    throw new Failure(
      "Config_NoTerminal",
      "there is no terminal to ask in; add --dry-run to see the steps, or --yes to send them",
    );
}

/** A script is not asked for consent, so that a new question does not stop it. */
export const isAtTerminal = () => process.stdin.isTTY && process.stderr.isTTY;

export async function demandConsent(sender: Sender, asked?: Asked): Promise<void> {
  if (!(await agrees(sender, asked)))
    throw new Failure(
      "Send_Declined",
      "you did not agree, so nothing was sent; run the command again to be asked again",
    );
}

/** Asks whether to send. A yes counts only for what was shown. */
export function agrees(sender: Sender, asked?: Asked): Promise<boolean> {
  return askAbout(sender, asked, readAnswer);
}

async function readAnswer(): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(?:es)?$/i.test((await terminal.question("  Send it? [y/N] ")).trim());
  } finally {
    terminal.close();
  }
}
