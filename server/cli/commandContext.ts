import { resolve } from "node:path";

import { InvalidArgumentError, Option, type Command } from "commander";
import type { JsonRpcProvider } from "ethers";

import { openClosing } from "../base/closing.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { GasSigner } from "../keys/gasSigner.ts";
import { FINAL_TAGS, finalityOf, type Finality, type FinalTag } from "../chain/finality.ts";
import { connectFirst } from "../chain/provider.ts";
import { contractsAt, type Contracts } from "../protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { wholeIn } from "../wording/typedAmount.ts";
import type { Accepting } from "../protocol/losses.ts";
import { accountIndex, catchUp } from "./accountIndex.ts";
import { portalIn } from "./apiOption.ts";
import { feeRules, openGasKey } from "./gasKey.ts";
import { guardedSender, invocationOf, isInDoubt, openOwn, type Attempt, type VerbSender } from "./interruption.ts";
import { withKeyless, withoutKeyless, type KeylessOptions } from "./multisig/flags.ts";
import type { RecordingSender } from "./sender.ts";

// Shared by the commands of a person with a key: their options, and what is opened for a verb.

/** The options that name the chain, and the form of the result. */
export interface PlaceOptions {
  readonly deployment: string;
  readonly rpc: string;
  readonly json?: boolean;
}

/** Further options of a verb that sends transactions. */
export interface SendingOptions extends PlaceOptions, KeylessOptions, Accepting {
  readonly gasKey: string;
  readonly state: string;
  readonly confirmations: bigint | FinalTag;
  readonly dryRun?: boolean;
}

/** The open key and connections with which a verb works. */
export interface CommandContext {
  readonly deployment: Deployment;
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
  readonly signer: GasSigner;
  /** Settles what interrupted commands left, and opens the sender. */
  readonly sender: (style: SendingStyle) => Promise<VerbSender>;
}

export interface SendingStyle {
  /** The verb reads from the chain what is still to do, so it goes on after it was interrupted. */
  readonly isRepeatable?: boolean | undefined;
  /**
   * The verb runs for hours beside other commands, so it does not lock the account. If it pays more than gas, it must
   * read from the chain what it has paid already.
   */
  readonly isService?: boolean;
}

/** The options of a verb that reads the chain. */
export function withPlace(command: Command): Command {
  return command
    .addOption(
      new Option("--deployment <file>", "deployment file, which has the addresses of the contracts")
        .env("RACKBOND_DEPLOYMENT")
        .makeOptionMandatory(),
    )
    .addOption(
      new Option("--rpc <url>", "JSON-RPC addresses of the chain, comma-separated; the first that works is used")
        .env("RACKBOND_RPC_URL")
        .makeOptionMandatory(),
    )
    .option("--json", "print the result as one line of JSON");
}

/** The options of a verb that sends. `whose` names the key's owner, and with it the file for unsettled transactions. */
export function withKey(command: Command, whose: string, stateFile?: string): Command {
  return withKeyless(withSending(command, whose, stateFile));
}

/** Like `withKey`, for a verb that no multisig can run. `refusal` has the cause and the remedy. */
export function withOwnKey(command: Command, refusal: string, whose: string, stateFile?: string): Command {
  return withoutKeyless(withSending(command, whose, stateFile), refusal);
}

function withSending(command: Command, whose: string, stateFile = `rackbond-${whose}.json`): Command {
  return withPlace(command)
    .addOption(
      new Option("--gas-key <uri>", `URI of the ${whose}'s key, which signs and pays (docs/guide/running/keys.md)`)
        .env("RACKBOND_GAS_KEY")
        .makeOptionMandatory(),
    )
    .option(
      "--state <file>",
      "file that keeps unfinished transactions, so that none is sent twice after an interruption",
      stateFile,
    )
    .addOption(
      new Option(
        "--confirmations <count>",
        "blocks until a transaction counts as final; or safe or finalized, if the chain names such a block",
      )
        .argParser(finalityIn)
        .default(1n, "1"),
    )
    .option("--dry-run", "show what would be done, but send nothing");
}

/** Opens key and chain for a verb, prints its result, and closes them. */
export async function withContext(
  options: SendingOptions,
  command: Command,
  work: (context: CommandContext) => Promise<object>,
  print = printResult,
): Promise<void> {
  const closing = openClosing();
  const opened: RecordingSender[] = [];
  const stateFile = resolve(options.state);
  const tellEffects = (lead: string) => {
    const effects = opened.flatMap((own) => [...own.unreported().effects, ...own.unsettled()]);
    if (effects.length === 0) return;
    process.stderr.write(`${[lead, ...effects].join("\n  ")}\nThis is kept in ${stateFile}.\n`);
  };
  const onInterrupt = () => {
    tellEffects("The command was stopped after this:");
    process.kill(process.pid, "SIGINT");
  };
  try {
    const deployment = readDeployment(options.deployment);
    const key = await openGasKey(options.gasKey, command, deployment.chainId);
    closing.add(() => key.close());
    const provider = await connectFirst(options.rpc, deployment, { portal: portalIn(options) });
    closing.add(() => provider.destroy());
    const signer = new GasSigner(key, provider);
    const { chainId } = deployment;
    await catchUp(provider, chainId);
    const byDefault = command.options.find(({ long }) => long === "--state")?.defaultValue as string | undefined;
    const attemptOf = async (isService = false): Promise<Attempt> => {
      const index = await accountIndex(provider, chainId, signer.address);
      return {
        rules: { provider, signer, chainId, lastSent: index.lastSent, ...finalityAsked(options), ...feeRules() },
        own: invocationOf(command, deployment.id, signer.address),
        stateFile,
        defaultFile: resolve(byDefault ?? stateFile),
        index: isService ? undefined : index,
      };
    };
    if (options.dryRun === true && isInDoubt(await attemptOf()))
      process.stderr.write("An interrupted command may have taken effect. Without --dry-run you are told more.\n");
    const sender = async ({ isRepeatable = false, isService }: SendingStyle) => {
      const attempt = await attemptOf(isService);
      const own = openOwn(attempt, closing);
      opened.push(own);
      process.once("SIGINT", onInterrupt);
      return await guardedSender(own, attempt, isRepeatable);
    };
    const contracts = contractsAt(deployment.addresses, provider);
    print(await work({ deployment, provider, signer, contracts, sender }), options.json === true);
    await flushed(process.stdout);
    for (const own of opened) own.reported();
  } catch (error) {
    tellEffects("The command failed after this:");
    throw error;
  } finally {
    process.off("SIGINT", onInterrupt);
    await closing.close();
  }
}

/** Waits until a stream has taken all that was written to it. Throws if it could not, such as a closed pipe. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((done, fail) => void stream.write("", (error) => (error ? fail(error) : done())));
}

/** What `--confirmations` asks for. */
export function finalityAsked({ confirmations }: Pick<SendingOptions, "confirmations">): Finality {
  if (typeof confirmations === "bigint") return { confirmationCount: Number(confirmations) };
  return finalityOf(0, { confirmationCount: undefined, finality: confirmations });
}

/** The deployment in a file that a command was given. */
export function readDeployment(file: string): Deployment {
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure(
      "Config_Deployment",
      `cannot read the deployment file ${file}: ${messageOf(error)}; give the file that the platform publishes`,
    );
  }
  return parseDeployment(json);
}

/** Prints a result on standard output: one line of JSON, or one line per field. */
export function printResult(result: object, isJson: boolean): void {
  const lines = Object.entries(result).map(([name, value]) => `${name}: ${String(value)}`);
  process.stdout.write(isJson ? `${JSON.stringify(result)}\n` : `${lines.join("\n")}\n`);
}

/** An option that takes a whole number. */
export function wholeOption(flags: string, description: string, byDefault: bigint): Option {
  return new Option(flags, description).argParser(wholeNumber).default(byDefault, String(byDefault));
}

/** A number of blocks, or the name of a final block. */
function finalityIn(text: string): bigint | FinalTag {
  return FINAL_TAGS.find((tag) => tag === text) ?? wholeNumber(text);
}

/** A whole number on the command line. */
export function wholeNumber(text: string): bigint {
  const whole = wholeIn(text);
  if (whole === undefined) throw new InvalidArgumentError("not a whole number");
  return whole;
}
