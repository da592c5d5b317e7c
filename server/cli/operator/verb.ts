import { Option, type Command } from "commander";
import type { TransactionReceipt } from "ethers";

import { Failure } from "../../base/failure.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { exactSpan } from "../../protocol/leasing/termLines.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { OPERATOR_REFUSALS } from "../../protocol/refusals/operator.ts";
import { ENGLISH_REFUSALS } from "../../protocol/refusals/sentences.ts";
import { sentenceOf } from "../../protocol/refusals/telling.ts";
import { formatAssets } from "../../protocol/units.ts";
import { amountWords } from "../../protocol/wording/amountWords.ts";
import { countryName } from "../../protocol/wording/countries.ts";
import { amountIn } from "../../protocol/wording/typedAmount.ts";
import { printResult, wholeNumber, withContext, type CommandContext, type SendingOptions } from "../commandContext.ts";
import type { VerbSender } from "../interruption.ts";

// What the verbs of `rackbond operator` share: one way to send or only to try, and one way to write figures.

/** A call to a contract. */
export interface ContractCall {
  readonly to: string;
  readonly data: string;
}

export interface VerbContext extends CommandContext {
  readonly isDryRun: boolean;
  /** Sends a call. In a dry run the contract is only asked, so that it refuses what it would refuse. */
  send(call: ContractCall | Promise<ContractCall>): Promise<TransactionReceipt | undefined>;
  /** Asks a contract whether it would accept a call of this key, and throws its error. */
  attempt(call: ContractCall): Promise<void>;
  /** Refuses a key that cannot pay for a transaction. */
  demandGas(): Promise<void>;
  /** Settles what an interrupted run left. Call it before the chain is asked what is still to do. */
  resume(): Promise<void>;
}

/** A verb's result: for programs, and as lines for people. Without lines, people get one line for each field. */
export interface Told {
  readonly result: object;
  readonly lines?: readonly string[];
}

/** Runs a verb with key and chain, and prints what it tells. */
export async function runVerb(
  options: SendingOptions,
  command: Command,
  work: (context: VerbContext) => Promise<Told>,
): Promise<void> {
  const isDryRun = options.dryRun === true;
  const print = (told: object, isJson: boolean) => {
    const { result, lines } = told as Told;
    if (isJson || lines === undefined) printResult(isDryRun ? { dryRun: true, ...result } : result, isJson);
    else process.stdout.write([...lines, ...(isDryRun ? ["dry run: nothing was sent"] : []), ""].join("\n"));
  };
  const run = (context: CommandContext) =>
    work(verbContext(context, isDryRun)).catch(async (error: unknown) => {
      throw await inWords(error, context);
    });
  await withContext(options, command, run, print);
}

const SENTENCES = { ...OPERATOR_REFUSALS, ...ENGLISH_REFUSALS };

/** A contract's refusal with a sentence before its code and figures. Other errors stay as they are. */
async function inWords(error: unknown, context: CommandContext): Promise<unknown> {
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  if (refusal === undefined) return error;
  const { unit: symbol, decimalCount } = await lookOf(context, context.deployment.addresses.asset);
  const sentence = sentenceOf(SENTENCES, refusal, { asset: { symbol, decimalCount } });
  return sentence === undefined ? refusal : new Failure(refusal.code, `${sentence} (${refusal.message})`);
}

function verbContext(context: CommandContext, isDryRun: boolean): VerbContext {
  let opened: VerbSender | undefined;
  const sender = (isRepeatable?: boolean) => (opened ??= context.sender(isRepeatable));
  const attempt = async ({ to, data }: ContractCall) => {
    await context.provider.call({ from: context.signer.address, to, data }).catch((error: unknown) => {
      throw explainRevert(error) ?? error;
    });
  };
  const demandGas = async () => {
    const { address } = context.signer;
    if ((await context.provider.getBalance(address)) === 0n)
      throw new Failure("Operator_NoGas", `${address} has none of the chain's coin to pay for gas; send it some`);
  };
  return {
    ...context,
    isDryRun,
    sender,
    attempt,
    demandGas,
    async resume() {
      await demandGas();
      if (!isDryRun) await sender().resume();
    },
    async send(call) {
      if (!isDryRun) return await sender().send(await call);
      await attempt(await call);
      return undefined;
    },
  };
}

/** Adds `--lot`. */
export function withLot(command: Command): Command {
  return command.requiredOption("--lot <id>", "id of the lot", wholeNumber);
}

/** The option that names the portal's server. */
export function apiOption(purpose: string): Option {
  return new Option("--api <url>", `address of the portal, ${purpose}`);
}

/** A token, with the ways to read and write its amounts and the other figures of a sentence. */
export type Formatter = Awaited<ReturnType<typeof lookOf>>;

export async function lookOf({ contracts }: Pick<CommandContext, "contracts">, asset: string) {
  const token = contracts.classToken(asset); // only functions that every ERC-20 has are used
  const [decimals, unit] = await Promise.all([token.decimals(), token.symbol()]);
  const decimalCount = Number(decimals);
  const amount = (assets: bigint | string) => `${formatAssets(BigInt(assets), decimalCount)} ${unit}`;
  return {
    asset,
    unit,
    decimalCount,
    amount,
    /** An amount in digits and in words, for where it is final. */
    inWords: (assets: bigint) => `${amount(assets)} (${amountWords(assets, decimalCount, "en")})`,
    time: timeText,
    span: (sec: number) => exactSpan(sec, "en"),
    country: (code: string) => countryName(code, "en"),

    /** The amount of an option. Refuses a text that can mean two amounts, such as 240.000. */
    read(text: string, flag: string): bigint {
      // A single point is the decimal mark, as in all other commands.
      const typed = amountIn(text, decimalCount, /^\d+\.\d+$/.test(text) ? "en" : undefined);
      if (typed.kind === "amount") return typed.units;
      throw new Failure(
        "Amount_Malformed",
        typed.kind === "two"
          ? `${flag} ${twoMeanings(typed.meanings)}`
          : `${flag} must be an amount of ${unit} with at most ${decimalCount} decimals, such as 240000 or 240000.50`,
      );
    },

    /** Refuses if an account has less than it is about to pay. */
    async demandBalance(account: string, assets: bigint): Promise<void> {
      const balance = await token.balanceOf(account);
      if (balance < assets)
        throw new Failure("Operator_LacksAssets", `you need ${amount(assets)}; ${account} has ${amount(balance)}`);
    },
  };
}

export function twoMeanings([one, other]: readonly [string, string]): string {
  return `can mean ${one} or ${other}; leave out the marks between thousands, or add a zero after the decimals`;
}

export function timeText(at: bigint | string): string {
  return `${new Date(Number(at) * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** The time of the chain's newest block. */
export async function chainTimeAt({ provider }: Pick<CommandContext, "provider">): Promise<bigint> {
  return BigInt((await provider.getBlock("latest"))?.timestamp ?? 0);
}
