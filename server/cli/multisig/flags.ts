import { InvalidArgumentError, Option, type Command } from "commander";

import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { parseDeployment } from "../../protocol/deployment.ts";
import { typedAccount, typedAccountOn } from "../../wording/typedAddress.ts";
import { wholeIn } from "../../wording/typedAmount.ts";
import { markRequired } from "../help.ts";
import { argumentOf } from "../typedArgument.ts";

/** The options of an account whose key is not at hand: a multisig, or an account at a custodian. */
export interface KeylessOptions {
  readonly as?: string;
  readonly safeFile?: string;
  readonly signature?: readonly string[];
  readonly signingDays?: bigint;
  readonly session?: string;
  readonly again?: boolean;
}

export const KEYLESS_OPTIONS = ["as", "safeFile", "signature", "signingDays", "session", "again"];
export const SESSION_OPTION = [
  "--session <file>",
  "private file with the account's sign-in and what waits for its signers; default: in ~/.rackbond/accounts",
] as const;

const HEADING = "For a multisig or a custodian (docs/guide/multisig.md):";
const MAX_SIGNING_DAYS = 30n;

/** Lets a verb work without a key. */
export function withKeyless(command: Command): Command {
  const options = [
    accountOption(command),
    new Option("--safe-file <file>", "new file for the calls, in the format of Safe's Transaction Builder"),
    new Option(
      "--signature <hex>",
      "signature of a saved message, or those of a Safe's owners, comma-separated",
    ).argParser(signaturesIn),
    new Option("--signing-days <count>", "days of signing that limits and approvals allow for; default: 7").argParser(
      daysIn,
    ),
    new Option(...SESSION_OPTION),
    new Option("--again", "start anew, although this command's last batch or message still waits"),
  ];
  for (const option of options) command.addOption(option.helpGroup(HEADING));
  return command.hook("preAction", () => {
    // Otherwise the key in the environment would send what was meant for a file.
    const stray = options.find((option) => command.getOptionValue(option.attributeName()) !== undefined);
    if (stray !== undefined && command.getOptionValue("as") === undefined)
      throw new Failure("Config_SafeFile", `${stray.long!} needs the Safe's address in --as; add that option`);
    removeOwnPrefix(command);
  });
}

/** Reads `--as`. An address with a chain's prefix is left to `removeOwnPrefix`, because the chain is not known yet. */
export function prefixedAccountIn(text: string): string {
  return text.includes(":") ? text : argumentOf(typedAccount(text));
}

/** Takes the prefix of the deployment's chain off `--as`, and refuses any other. */
export function removeOwnPrefix(command: Command): void {
  const { as, deployment } = command.opts<{ as?: string; deployment?: string }>();
  if (as?.includes(":") !== true) return;
  try {
    const chainId = deployment === undefined ? undefined : parseDeployment(readJsonFile(deployment)).chainId;
    command.setOptionValue("as", argumentOf(chainId === undefined ? typedAccount(as) : typedAccountOn(as, chainId)));
  } catch (error) {
    command.error(`error: the account cannot be matched with the deployment's chain. ${messageOf(error)}`);
  }
}

/** Refuses `--as` for a verb that cannot work without a key. */
export function withoutKeyless(command: Command, causeAndRemedy: string): Command {
  return command.addOption(
    new Option("--as <address>").hideHelp().argParser(() => {
      throw new Failure("Config_NeedsKey", causeAndRemedy);
    }),
  );
}

function accountOption(command: Command): Option {
  const key = command.options.find(({ long }) => long === "--gas-key");
  if (key?.mandatory === true) markRequired(key, "--as");
  return new Option("--as <address>", "use no key: save what this account has to send or sign").argParser((text) => {
    command.options.find(({ long }) => long === "--gas-key")?.makeOptionMandatory(false);
    return prefixedAccountIn(text);
  });
}

function signaturesIn(text: string, earlier: readonly string[] = []): string[] {
  const signatures = text.trim().split(/[\s,]+/);
  if (!signatures.every((one) => /^0x([0-9a-f]{2}){0,4096}$/i.test(one)))
    throw new InvalidArgumentError("not 0x and up to 4,096 whole bytes in hexadecimal");
  return [...earlier, ...signatures.map((one) => one.toLowerCase())];
}

function daysIn(text: string): bigint {
  const dayCount = wholeIn(text);
  if (dayCount === undefined || dayCount > MAX_SIGNING_DAYS)
    throw new InvalidArgumentError(`not a whole number from 0 to ${MAX_SIGNING_DAYS}`);
  return dayCount;
}
