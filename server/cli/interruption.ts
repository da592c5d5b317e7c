import { existsSync, readFileSync, rmSync } from "node:fs";

import type { Command } from "commander";
import { id } from "ethers";

import { replaceFileSync } from "../base/disk.ts";
import { codeOf, Failure, messageOf } from "../base/failure.ts";
import { indented, jsonText, plainLines } from "./printer.ts";
import type { Invocation, RecordingSender, Sender } from "./sender.ts";

// The rule for commands that did not end well. What a command does is recorded in its state file until it has printed its
// result. The next command that finds such a record says what has taken effect, and sends nothing, whatever it was asked:
// it cannot know whether it is meant as a repetition. It moves the record to a note beside the state file. The
// interrupted command itself stays refused until a person deletes that note, so a script that retries never pays twice.
// Only a verb that reads from the chain what is still to do goes on by itself. Approvals are not recorded, because
// sending one twice does no harm.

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

/** The options that say how a command runs. With other values it is still the same command. */
const MANNER = ["api", "confirmations", "deployment", "dryRun", "gasKey", "json", "rpc", "state", "yes"];

/** Identifies what a command asks of one account in one deployment. */
export function invocationOf(command: Command, deploymentId: string, account: string): Invocation {
  const verb = verbName(command);
  const options = command.opts<Record<string, unknown>>();
  const names = Object.keys(options).filter((name) => !MANNER.includes(name));
  const asked = [deploymentId, account, verb, command.args, names.sort().map((name) => [name, options[name]])];
  return { verb, digest: id(jsonText(asked)).slice(2, 14) };
}

/** The words that name a verb, such as "invest transfer". */
function verbName(command: Command): string {
  const { parent } = command;
  return parent?.parent ? `${verbName(parent)} ${command.name()}` : command.name();
}

/** The file that says what an interrupted command has done. */
export function noteOf(stateFile: string, { digest }: Invocation): string {
  return `${stateFile}.${digest}.txt`;
}

export function guardedSender(
  sender: RecordingSender,
  stateFile: string,
  own: Invocation,
  isRepeatable: boolean,
): VerbSender {
  const note = noteOf(stateFile, own);
  const stop = () => {
    const code = CODES[own.verb.split(" ")[0]!] ?? "Send_Resumed";
    const remedy = existsSync(note)
      ? `To have this command carried out once more, in full, delete ${note} first`
      : "If you run this command again, it is carried out in full";
    return new Failure(
      code,
      `an interrupted command has taken effect, or may have (${code}). Nothing else was sent. ` +
        `Check what is listed above: if that is what you wanted, you are done. ${remedy}`,
    );
  };
  const resume = async () => {
    if (sender.isBegun()) return undefined;
    const receipt = await sender.resume().catch((error: unknown) => {
      if (codeOf(error) !== "Transaction_Reverted") throw error;
      process.stderr.write(`The last transaction of an interrupted command had no effect (${messageOf(error)}).\n`);
      return undefined;
    });
    // The state files of older versions do not name their command.
    const { command: earlier, effects } = sender.unreported();
    if (effects.length > 0) {
      const name = earlier === undefined ? "An earlier command" : `"rackbond ${earlier.verb}"`;
      const report = plainLines([`${name} did not come to its end. This has happened:`, ...indented(effects)]);
      const goesOn = isRepeatable && (earlier ?? own).verb === own.verb;
      if (earlier !== undefined && !goesOn) replaceFileSync(noteOf(stateFile, earlier), report);
      process.stderr.write(goesOn ? `${report}Going on with what is left.\n` : report);
      sender.reported();
      if (!goesOn) throw stop();
    }
    if (isRepeatable) rmSync(note, { force: true });
    else if (existsSync(note)) {
      process.stderr.write(readFileSync(note, "utf8"));
      throw stop();
    }
    sender.begin(own);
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
