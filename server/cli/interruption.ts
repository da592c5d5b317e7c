import type { Command } from "commander";

import { printable } from "../base/apiClient.ts";
import { codeOf, Failure, messageOf } from "../base/failure.ts";
import type { RecordingSender, Sender } from "./sender.ts";

// The rule for commands that did not end well. What a command does is recorded in its state file until it has printed its
// result. The next command that finds such a record says what has taken effect, and sends nothing, whatever it was asked:
// it cannot know whether it is meant as a repetition. Only the same verb goes on, if it reads from the chain what is
// still to do. Approvals are not recorded, because sending one twice does no harm.

/** The sender of a verb. Its `resume` follows the rule above. */
export interface VerbSender extends Sender {
  /** Runs a step that takes effect without a transaction, such as handing in a signed order. */
  during<T>(what: string, work: () => Promise<T>): Promise<T>;
}

/** The commands that have a code of their own for this. */
const CODES: Readonly<Record<string, string>> = {
  compute: "Compute_Resumed",
  govern: "Govern_Resumed",
  power: "Power_Resumed",
};

/** The words that name a verb, such as "invest transfer". */
export function verbName(command: Command): string {
  return command.parent?.parent == null ? command.name() : `${verbName(command.parent)} ${command.name()}`;
}

export function guardedSender(sender: RecordingSender, verb: string, isRepeatable: boolean): VerbSender {
  let isResumed = false;
  const resume = async () => {
    if (isResumed) return undefined;
    const receipt = await sender.resume().catch((error: unknown) => {
      if (codeOf(error) !== "Transaction_Reverted") throw error;
      process.stderr.write(`The last transaction of an interrupted command had no effect (${messageOf(error)}).\n`);
      return undefined;
    });
    const { verb: earlier, effects } = sender.unreported();
    if (effects.length > 0) {
      const name = earlier === undefined ? "An earlier command" : `"rackbond ${earlier}"`;
      const lines = [`${name} did not come to its end. This has happened:`, ...effects];
      process.stderr.write(`${lines.map(printable).join("\n  ")}\n`);
      sender.reported();
      // The state files of older versions do not name their verb.
      if (!isRepeatable || (earlier ?? verb) !== verb) {
        const code = CODES[verb.split(" ")[0]!] ?? "Send_Resumed";
        throw new Failure(
          code,
          "the work of an interrupted command has now taken effect, in whole or in part. Nothing else was sent. " +
            "Check the transactions above. If they did what you wanted, you are done; if you run this command again, it is carried out in full",
        );
      }
      process.stderr.write("Going on with what is left.\n");
    }
    sender.begin(verb);
    isResumed = true;
    return receipt;
  };
  return {
    address: sender.address,
    close: () => sender.close(),
    resume,
    async send(call) {
      await resume();
      return await sender.send(call);
    },
    async during(what, work) {
      await resume();
      return await sender.during(`the step "${what}" was begun, and may have taken effect`, work);
    },
  };
}
