import type { Command } from "commander";

import { decimalCountOf } from "../../chain/provider.ts";
import { demandPossible } from "../../protocol/approvals.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { demand } from "../../protocol/refusal.ts";
import { withContext, withKey, type CommandContext, type SendingOptions } from "../commandContext.ts";
import { feeRules } from "../gasKey.ts";
import type { Plan } from "./plans.ts";
import { affordableFees, type Call } from "../sender.ts";
import { inWords } from "./inWords.ts";
import { linesOf, printForPeople, type Decimals } from "./lines.ts";

// The path of every verb: its plan is checked against the chain and shown, and only then sent.

/** The plan of a verb, and its results besides the transactions. */
export interface Work extends Plan {
  readonly result?: Readonly<Record<string, unknown>>;
  /** Called after everything was sent; not in a dry run. */
  readonly finish?: () => Promise<void>;
}

/** Makes a command a verb that sends what its plan says. `whose` names the key's owner. */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- each verb has options of its own
export function sendingVerb<Options extends SendingOptions>(
  command: Command,
  plan: (context: CommandContext, options: Options) => Promise<Work>,
  whose = "investor",
): Command {
  return keyedVerb(
    command,
    (context, options: Options) => carryOut(context, options, () => plan(context, options)),
    whose,
  );
}

/** Makes a command a verb that has a key and the chain, prints its result, and tells a refusal in words. */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- each verb has options of its own
export function keyedVerb<Options extends SendingOptions>(
  command: Command,
  work: (context: CommandContext, options: Options) => Promise<object>,
  whose = "investor",
): Command {
  return withKey(command, whose).action((options: Options, own: Command) =>
    withContext(options, own, (context) => inWords(context, () => work(context, options)), printForPeople),
  );
}

async function carryOut(context: CommandContext, options: SendingOptions, plan: () => Promise<Work>): Promise<object> {
  const sender = options.dryRun === true ? undefined : context.sender();
  await sender?.resume();
  const { calls, preview, result = {}, finish } = await plan();
  await demandSendable(context, calls);
  const decimals = await decimalsOf(context);
  if (sender === undefined) return { dryRun: true, preview, ...result, transactionCount: calls.length, decimals };
  if (options.json !== true) process.stderr.write(`${linesOf({ preview, decimals }).join("\n")}\n`);
  const transactions: string[] = [];
  let gasUsed = 0n;
  for (const call of calls) {
    const receipt = await sender.send(call);
    transactions.push(receipt.hash);
    gasUsed += receipt.gasUsed;
  }
  await finish?.();
  return { dryRun: false, preview, ...result, transactions, gasUsed, decimals };
}

const APPROVE = INTERFACES.classToken.getFunction("approve").selector;
/** No transaction needs less. */
const LEAST_GAS_UNITS = 21_000n;

/**
 * Refuses calls that the chain would refuse, or whose gas the account cannot pay. A dry run and a run both do this, so
 * they refuse the same, and no approval is given for a verb that then fails.
 */
async function demandSendable({ provider, signer }: CommandContext, calls: readonly Call[]): Promise<void> {
  const [first] = calls;
  if (first === undefined) return;
  const from = signer.address;
  const main = calls.find(({ data }) => !data.startsWith(APPROVE)) ?? first;
  await demandPossible(provider.call({ from, ...main }), main === first);
  const [heldWei, { baseFeeWei }] = await Promise.all([
    provider.getBalance(from),
    affordableFees(provider, feeRules().maxFeePerGasWei),
  ]);
  const demandGas = (gasUnits: bigint) =>
    demand(heldWei >= gasUnits * baseFeeWei, "Invest_NoGas", { account: from, heldWei });
  demandGas(LEAST_GAS_UNITS * BigInt(calls.length));
  demandGas(await provider.estimateGas({ from, ...first }));
}

export async function decimalsOf({ provider, deployment }: CommandContext): Promise<Decimals> {
  const { asset, vault } = deployment.addresses;
  const token = deployment.facilities[0]?.classTokens[0];
  const assets = await decimalCountOf(provider, asset);
  const shares = token === undefined ? assets : await decimalCountOf(provider, token);
  return { assets, shares, vaultShares: await decimalCountOf(provider, vault) };
}
