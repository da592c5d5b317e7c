import { createInterface } from "node:readline/promises";

import type { Command } from "commander";

import { openHolder, type Exit, type Step } from "../../exit/steps.ts";
import { Failure } from "../../base/failure.ts";
import { printResult, withContext, type CommandContext, type SendingOptions } from "../commandContext.ts";

export interface ExitOptions extends SendingOptions {
  readonly yes?: boolean;
}

/** Runs an exit verb: shows each step, asks, and sends it. The exit code is 1 if something has to wait. */
export async function runInTerminal(
  options: ExitOptions,
  command: Command,
  run: (exit: Exit) => Promise<void>,
): Promise<void> {
  const { dryRun = false, yes = false } = options;
  if (!dryRun && !yes && !process.stdin.isTTY)
    throw new Failure(
      "Config_NoTerminal",
      "there is no terminal to ask in; add --dry-run to see the steps, or --yes to send them",
    );
  const steps: (Step & { readonly hash: string | null })[] = [];
  const waiting = new Set<string>();
  const say = (line: string) => (options.json === true ? process.stderr : process.stdout).write(`${line}\n`);

  const work = async (context: CommandContext) => {
    const holder = await openHolder(context.deployment, context.provider, context.signer.address);
    const sender = dryRun ? undefined : context.sender(true);
    await sender?.resume();
    await run({
      ...holder,
      async offer(step) {
        say(`Step: ${step.text}\n  to ${step.to}`);
        const hash = sender !== undefined && (yes || (await agrees())) ? (await sender.send(step)).hash : null;
        say(hash === null ? "  not sent" : `  sent: ${hash}`);
        steps.push({ ...step, hash });
        return hash !== null;
      },
      note(text) {
        if (!waiting.has(text)) say(`${text}.`);
        waiting.add(text);
      },
    });
    return { dryRun, steps, waiting: [...waiting] };
  };
  const print = (result: object, isJson: boolean) => {
    if (isJson) printResult(result, true);
    else if (steps.length + waiting.size === 0) say("There is nothing to do.");
    else if (steps.some(({ hash }) => hash === null)) say("More steps may follow once these are sent.");
  };
  await withContext(options, command, work, print);
  if (waiting.size > 0) process.exitCode = 1;
}

async function agrees(): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(?:es)?$/i.test((await terminal.question("  Send it? [y/N] ")).trim());
  } finally {
    terminal.close();
  }
}
