import type { Command } from "commander";

import { apiAt, type ApiClient } from "../../base/apiClient.ts";
import { printResult, withContext, withKey, type CommandContext, type SendingOptions } from "../commandContext.ts";

// What the commands share that hand signed papers to the portal's API.

export interface PaperOptions extends SendingOptions {
  readonly api: string;
}

/** A verb's result: for programs, and as lines for people. Without lines, people get one line for each field. */
export interface Told {
  readonly result: object;
  readonly lines?: readonly string[];
}

export type Verb<Options> = (options: Options, context: CommandContext, api: ApiClient) => Promise<Told>;

/** Makes a command run a verb with a key, the chain and the API. */
export function withVerb<Options extends PaperOptions>(command: Command, whose: string, verb: Verb<Options>): Command {
  return withKey(command, whose)
    .requiredOption("--api <url>", "address of the portal")
    .action(async (options: Options) => {
      const print = (told: object, isJson: boolean) => {
        const { result, lines } = told as Told;
        if (options.dryRun === true) printResult({ dryRun: true, ...result }, isJson);
        else if (isJson || lines === undefined) printResult(result, isJson);
        else process.stdout.write(`${lines.join("\n")}\n`);
      };
      await withContext(options, command, (context) => verb(options, context, apiAt(options.api)), print);
    });
}
