import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";

import { Option, type Command } from "commander";
import { id, type TransactionResponse } from "ethers";

import type { Closing } from "../base/closing.ts";
import { replaceFileSync } from "../base/disk.ts";
import { codeOf, Failure, messageOf } from "../base/failure.ts";
import type { AccountIndex } from "./accountIndex.ts";
import { KEYLESS_OPTIONS } from "./multisig/flags.ts";
import { indented, jsonText, plainLines } from "./printer.ts";
import {
  markOf,
  openSender,
  unfinishedIn,
  type Call,
  type Invocation,
  type RecordingSender,
  type Sender,
  type SendingRules,
} from "./sender.ts";

// The rule for commands that did not end well. What a command does is recorded in its state file until it has printed
// its result. The next command of the account finds that record through the account's index, says what has taken
// effect, and sends nothing, whatever it was asked: it cannot know whether it is meant as a repetition. It moves the
// record to a note. The interrupted command itself stays refused until a person deletes that note, so a script that
// retries never pays twice. Only a verb that reads from the chain what is still to do goes on by itself. Approvals are
// not recorded, because sending one twice does no harm.

/** The sender of a verb. What interrupted commands left is settled before the verb gets it. */
export type VerbSender = Sender & Pick<RecordingSender, "during" | "reported">;

/** A command that is about to send, and the places where earlier commands may have left work. */
export interface Attempt {
  readonly rules: SendingRules;
  readonly own: Asked;
  readonly stateFile: string;
  /** The state file that the command has without `--state`. Version 0.3.0 listed it in no index. */
  readonly defaultFile: string;
  /** Undefined for a service, which keeps to its own state file. */
  readonly index: AccountIndex | undefined;
}

interface Asked extends Invocation {
  /** The digest of the options exactly as they were spelt, by which version 0.3.0 named a command. */
  readonly literalDigest: string;
}

/** The commands that have a code of their own for this. */
const CODES: Readonly<Record<string, string>> = {
  compute: "Compute_Resumed",
  govern: "Govern_Resumed",
  power: "Power_Resumed",
};

/** The options that say how a command runs. With other values it is still the same command. */
const MANNER = [
  "addsFacilities",
  "api",
  "confirmations",
  "deployment",
  "dryRun",
  "gasKey",
  "json",
  "portal",
  "rpc",
  "state",
  "yes",
];
/** Further such options, which, like the flags that accept a loss, are part of the literal digest. */
const FURTHER_MANNER = ["folder", "out", "wait"];

/** An option that changes nothing of what this verb asks, although it does in other verbs. */
export class MannerOption extends Option {}

/** Identifies what a command asks of one account in one deployment. */
export function invocationOf(command: Command, deploymentId: string, account: string): Asked {
  const verb = verbName(command);
  const options = command.opts<Record<string, unknown>>();
  const ownManner = command.options.flatMap((one) => (one instanceof MannerOption ? one.attributeName() : []));
  const names = Object.keys(options)
    .filter((name) => !MANNER.includes(name) && !ownManner.includes(name) && !KEYLESS_OPTIONS.includes(name))
    .sort();
  const files = command.options.filter(({ flags }) => flags.includes("<file")).map((one) => one.attributeName());
  const literal = names.map((name) => [name, options[name]]);
  const normal = names
    .filter((name) => !FURTHER_MANNER.includes(name) && !/^accept[A-Z]/.test(name))
    .map((name) => [name, normalised(options[name], files.includes(name))]);
  const digestOf = (...asked: unknown[]) => id(jsonText([deploymentId, account, verb, ...asked])).slice(2, 14);
  return {
    verb,
    digest: digestOf(normalised(command.args, false), normal),
    literalDigest: digestOf(command.args, literal),
  };
}

/** One spelling for a value: a file without its folder, hex in lower case, and a number without needless zeros. */
function normalised(value: unknown, isFile: boolean): unknown {
  if (Array.isArray(value)) return value.map((one) => normalised(one, isFile));
  if (typeof value !== "string") return value;
  if (isFile) return basename(value);
  const [, whole, fraction = ""] = /^0*(\d+)(?:\.(\d*?)0*)?$/.exec(value) ?? [];
  return whole === undefined ? value.replace(/0x[0-9a-f]+/gi, (hex) => hex.toLowerCase()) : `${whole}.${fraction}`;
}

/** The words that name a verb, such as "invest transfer". */
function verbName(command: Command): string {
  const { parent } = command;
  return parent?.parent ? `${verbName(parent)} ${command.name()}` : command.name();
}

/** The file that says what an interrupted command has done. */
function noteOf(stateFile: string, digest: string): string {
  return `${stateFile}.${digest}.txt`;
}

function notesBeside(stateFile: string): string[] {
  const folder = dirname(stateFile);
  const files = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  return files.filter((file) => file === noteOf(stateFile, file.split(".").at(-2) ?? ""));
}

function workIn({ rules }: Attempt, file: string) {
  return unfinishedIn(file, rules.chainId, rules.signer.address);
}

function digestsOf({ own }: Attempt): string[] {
  return [own.digest, own.literalDigest];
}

/** The state files that concern a command, its own first. Each copy comes after its original. */
function filesOf(attempt: Attempt): string[] {
  const { stateFile, defaultFile, index } = attempt;
  if (index === undefined) return [stateFile];
  // Work in a file that is not listed may be that of another chain with the same id, unless it is this very command.
  const hasDefault = digestsOf(attempt).some(
    (digest) => workIn(attempt, defaultFile)?.command?.digest === digest || existsSync(noteOf(defaultFile, digest)),
  );
  const listed = index.entries("verb").flatMap((entry) => [entry.stateFile, entry.copyFile]);
  return [...new Set([stateFile, ...(hasDefault ? [defaultFile] : []), ...listed])];
}

/** The notes that refuse this command. */
function ownNotes(attempt: Attempt): string[] {
  const notes = filesOf(attempt).flatMap((file) => digestsOf(attempt).map((digest) => noteOf(file, digest)));
  return notes.filter((note) => existsSync(note));
}

/** Whether an interrupted command may stop this one. */
export function isInDoubt(attempt: Attempt): boolean {
  return ownNotes(attempt).length > 0 || filesOf(attempt).some((file) => workIn(attempt, file) !== undefined);
}

/** Locks the account, and opens the command's own state file. */
export function openOwn(attempt: Attempt, closing: Closing): RecordingSender {
  const { index } = attempt;
  if (index !== undefined) {
    closing.add(index.lock());
    closing.add(() => {
      const isNeeded = (file: string) => workIn(attempt, file) !== undefined || notesBeside(file).length > 0;
      try {
        for (const entry of index.entries("verb"))
          if (![entry.stateFile, entry.copyFile].some(isNeeded)) entry.remove();
      } catch {
        // An entry that stays does no harm, but a command that fails after it has paid would be repeated.
      }
    });
  }
  const sender = openListed(attempt, attempt.stateFile);
  closing.add(() => sender.close());
  return sender;
}

/** Lists a state file in the index, and returns the place of its copy. A copy has none. */
function copyOf({ index }: Attempt, stateFile: string): string | undefined {
  const isCopy = index?.entries("verb").some(({ copyFile }) => copyFile === stateFile);
  return isCopy ? undefined : index?.add("verb", stateFile)?.copyFile;
}

function openListed(attempt: Attempt, stateFile: string): RecordingSender {
  return openSender({ ...attempt.rules, stateFile, copyFile: copyOf(attempt, stateFile), isRecording: true });
}

/** Applies the rule above. Throws if the command must not go on, and otherwise returns its sender. */
export async function guardedSender(
  sender: RecordingSender,
  attempt: Attempt,
  isRepeatable: boolean,
): Promise<VerbSender> {
  const { own, stateFile } = attempt;
  let goesOn = await settle(sender, stateFile, own, isRepeatable);
  for (const file of filesOf(attempt)) if (!(await settleOther(attempt, file, isRepeatable))) goesOn = false;
  const notes = ownNotes(attempt);
  if (!goesOn) throw stopped(own, notes[0]);
  for (const note of notes) {
    if (isRepeatable) rmSync(note, { force: true });
    else refuse(own, note);
  }
  sender.begin({ verb: own.verb, digest: own.digest });
  return {
    ...sender,
    async send(call) {
      if (isRepeatable) return await sender.send(call);
      await demandNotNoted(attempt, call);
      return await sender.send(call).catch(async (error: unknown) => {
        if (codeOf(error) === "Send_NonceTaken") await noteIfPending(attempt, call);
        throw error;
      });
    },
    during: (what, work) => sender.during(`the step "${what}" was begun, and may have taken effect`, work),
  };
}

/** Sees a sender's work to its end, reports it, and notes it beside `file`. Returns whether the command may go on. */
async function settle(sender: RecordingSender, file: string, own: Invocation, isRepeatable: boolean): Promise<boolean> {
  await sender.resume().catch((error: unknown) => {
    if (codeOf(error) !== "Transaction_Reverted") throw error;
    process.stderr.write(`The last transaction of an interrupted command had no effect (${messageOf(error)}).\n`);
  });
  // The state files of older versions do not name their command.
  const { command: earlier, effects } = sender.unreported();
  if (effects.length === 0) return true;
  const report = plainLines([`${nameOf(earlier)} did not come to its end. This has happened:`, ...indented(effects)]);
  const goesOn = isRepeatable && (earlier ?? own).verb === own.verb;
  if (earlier !== undefined) replaceFileSync(noteOf(file, earlier.digest), report);
  process.stderr.write(goesOn ? `${report}Going on with what is left.\n` : report);
  sender.reported();
  return goesOn;
}

/** Does the same for the state file of another command. */
async function settleOther(attempt: Attempt, file: string, isRepeatable: boolean): Promise<boolean> {
  const work = workIn(attempt, file);
  if (work === undefined) return true;
  let other: RecordingSender;
  try {
    other = openListed(attempt, file);
  } catch (error) {
    // A service can be at work with this file, because it does not lock the account.
    if (codeOf(error) === "Send_Locked" && work.command?.verb !== attempt.own.verb) return true;
    throw new Failure(
      "Send_State",
      `${file} keeps unfinished work of this account; run the command again when it can write there (${messageOf(error)})`,
    );
  }
  process.stderr.write(`This account has unfinished work in ${file}.\n`);
  // The note lies in the index, because whoever clears the other folder has not been told of it.
  return await settle(other, copyOf(attempt, file) ?? file, attempt.own, isRepeatable).finally(() => other.close());
}

/** If this very call is pending, another machine has sent it. A note keeps the command refused after it is mined. */
async function noteIfPending(attempt: Attempt, call: Call): Promise<void> {
  const { rules, stateFile, own } = attempt;
  const block = await rules.provider.getBlock("pending", true).catch(() => null); // not every node has one
  const sent = block?.prefetchedTransactions.find((one) => isSameCall(attempt, one, call));
  if (sent !== undefined)
    replaceFileSync(
      noteOf(stateFile, own.digest),
      `${nameOf(own)} was sent from elsewhere, as transaction ${sent.hash} ${markOf(rules.chainId, sent.from, call)}.\n`,
    );
}

/** Refuses a call that a note of the same verb lists. Options with different digests can mean the same call. */
async function demandNotNoted(attempt: Attempt, call: Call): Promise<void> {
  for (const note of filesOf(attempt).flatMap(notesBeside)) {
    const report = readFileSync(note, "utf8");
    if (report.startsWith(nameOf(attempt.own)) && (await listsCall(attempt, report, call)))
      refuse(attempt.own, note, "It was not sent again");
  }
}

async function listsCall(attempt: Attempt, report: string, call: Call): Promise<boolean> {
  const { provider, chainId, signer } = attempt.rules;
  if (report.includes(markOf(chainId, signer.address, call))) return true;
  for (const [, hash, blockNumber] of report.matchAll(/(0x[0-9a-f]{64})(?: took effect in block (\d+))?/g)) {
    let sent = await provider.getTransaction(hash!);
    // A node forgets old hashes, but keeps their blocks.
    if (sent === null && blockNumber !== undefined) {
      const block = await provider.getBlock(Number(blockNumber), true);
      sent = block?.prefetchedTransactions.find((one) => one.hash === hash) ?? null;
    }
    if (sent !== null && isSameCall(attempt, sent, call)) return true;
  }
  return false;
}

function isSameCall({ rules }: Attempt, sent: TransactionResponse, { to, data }: Call): boolean {
  return sent.from === rules.signer.address && sent.data === data && sent.to?.toLowerCase() === to?.toLowerCase();
}

function nameOf(command: Invocation | undefined): string {
  return command === undefined ? "An earlier command" : `"rackbond ${command.verb}"`;
}

function refuse(own: Invocation, note: string, outcome?: string): never {
  process.stderr.write(readFileSync(note, "utf8"));
  throw stopped(own, note, outcome);
}

function stopped({ verb }: Invocation, note: string | undefined, outcome = "Nothing else was sent"): Failure {
  const code = CODES[verb.split(" ")[0]!] ?? "Send_Resumed";
  const remedy =
    note === undefined
      ? "If you run this command again, it is carried out in full"
      : `To have this command carried out once more, in full, delete ${note} first`;
  return new Failure(
    code,
    `an interrupted command has taken effect, or may have (${code}). ${outcome}. ` +
      `Check what is listed above: if that is what you wanted, you are done. ${remedy}`,
  );
}
