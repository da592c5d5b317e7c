import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import type { Command } from "commander";
import { program } from "../../../server/cli/program.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { AUDITOR } from "./deployStage.ts";

// Runs `rackbond` in the test's own process: a story of fifty commands would otherwise spend minutes on starting Node.

export interface Outcome {
  readonly out: string;
  readonly said: string;
  readonly isFailed: boolean;
}

/** Runs a command in a folder, with these variables added to the environment. */
export async function runHere(folder: string, env: Record<string, string>, args: readonly string[]): Promise<Outcome> {
  const command = await program(args[0]);
  const throwing = (one: Command): void => one.exitOverride().commands.forEach(throwing);
  throwing(command);
  const [folderBefore, envBefore] = [process.cwd(), process.env];
  let [out, said] = ["", ""];
  const writers = [
    mock.method(process.stdout, "write", (text: string) => Boolean((out += text))),
    mock.method(process.stderr, "write", (text: string) => Boolean((said += text))),
  ];
  process.env = { ...envBefore, RACKBOND_DEPLOYMENT: "deployment.json", ...env };
  process.chdir(folder);
  try {
    await command.parseAsync(args, { from: "user" });
    return { out, said, isFailed: process.exitCode === 1 };
  } catch (error) {
    return { out, said: said + messageOf(error), isFailed: true };
  } finally {
    for (const writer of writers) writer.mock.restore();
    process.exitCode = undefined;
    process.env = envBefore;
    process.chdir(folderBefore);
  }
}

/** Writes a deal that begins on a day, and returns the command that creates its facility. */
export function facilityArgs(folder: string, startOn: string): string[] {
  const deal = readFileSync(join(import.meta.dirname, "../../../simulate/deals/xai-2026.json"), "utf8");
  writeFileSync(join(folder, "deal.json"), deal.replace('"2026-01-01"', `"${startOn}"`));
  return ["facility", "--deal", "deal.json", "--sponsor", AUDITOR, "--payees", `${AUDITOR},${AUDITOR}`];
}
