import type { Command } from "commander";

import { Failure, messageOf } from "../base/failure.ts";
import { outliveReaders } from "../base/signals.ts";
import { printable } from "../protocol/printable.ts";
import { Refusal } from "../protocol/refusal.ts";

/**
 * The documented exit codes: 0 done · 1 a difference or a refusal was found · 2 the command or its settings are wrong.
 */
const EXIT = { refused: 1, wrongUse: 2 } as const;

// A reader such as `head` may close the pipe early. The command then ends as it would have, with its own exit code.
outliveReaders();

/** Runs the command that the process was started with, and sets the exit code. */
export async function runProgram(program: Command): Promise<void> {
  try {
    await throwing(program).parseAsync(process.argv);
  } catch (error) {
    await reportFailure(error);
  }
}

/** Prints why a command failed, and sets the exit code. */
export async function reportFailure(error: unknown): Promise<void> {
  process.exitCode = exitCodeOf(error);
  if (error instanceof Refusal) await explain(error);
}

/** Makes a command and its subcommands throw. Otherwise commander would end the process with its own exit code. */
export function throwing(command: Command): Command {
  command.commands.forEach(throwing);
  return command.exitOverride().configureOutput({ outputError: (text, write) => write(withHostsOnly(text)) });
}

/** Commander repeats an unknown option or a wrong value, which can be a node's address with its provider's key. */
function withHostsOnly(text: string): string {
  return text.replace(
    /\b((?:http|ws)s?:\/\/)(?:\S*@)?([^\s/?#']*)([/?#]\S*?(?='?[.:,]?(?:\s|$)))?/gi,
    (_, scheme: string, host: string, rest?: string) => `${scheme}${host}${rest === undefined ? "" : "/…"}`,
  );
}

function exitCodeOf(error: unknown): number {
  if (error instanceof Error && "exitCode" in error) return error.exitCode === 0 ? 0 : EXIT.wrongUse; // commander said why
  // A failure that the API may show to anybody keeps its private details in its cause.
  const details = error instanceof Failure && typeof error.cause === "string" ? ` (${error.cause})` : "";
  const isSentence = error instanceof Refusal && "en" in error.facts;
  const message = isSentence ? printable(`${error.facts["en"]} (${error.code})`) : messageOf(error);
  process.stderr.write(`rackbond: ${message}${details}\n`);
  return error instanceof Failure && error.code.startsWith("Config_") ? EXIT.wrongUse : EXIT.refused;
}

/** Prints a refusal's cause and remedy. The texts load only now, so that commands start quickly. */
async function explain(refusal: Refusal): Promise<void> {
  const { explanationOf } = await import("../wording/refusals/explain.ts");
  const explanation = explanationOf(refusal);
  if (explanation !== undefined) process.stderr.write(`  ${explanation}\n`);
}
