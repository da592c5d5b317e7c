import type { Command } from "commander";
import { isError, type TransactionReceipt } from "ethers";

import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import { approvals } from "../../protocol/approvals.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { formatAssets } from "../../protocol/units.ts";
import { readDeployment, withContext, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import type { Call, Sender } from "../sender.ts";
import { openMarket, type MarketContext, type AccountContext } from "./context.ts";
import { inWords, jsonOf, textOf } from "./words.ts";

// Runs a verb of `rackbond compute`. One that sends is first tried on the chain, then shown, and only then sent.

/** The transactions of a verb and their effect. */
export interface Plan {
  readonly preview: object;
  /** None of them depends on another. */
  readonly calls: readonly Call[];
  /** What the calls take from the account, and the most that they may take. */
  readonly paying?: { readonly assets: bigint; readonly mostAssets?: bigint };
  /** Tried in place of the calls while the market may not take the money: a call that pays for its parts one by one. */
  readonly trials?: readonly Call[];
  /** What only the transactions can tell, such as a new id. */
  readonly resultOf?: (last: TransactionReceipt) => object;
}

/** Runs a verb that only reads. A text that it returns is printed as it is. */
export async function read(
  options: PlaceOptions,
  work: (desk: MarketContext) => Promise<object | string>,
): Promise<void> {
  const deployment = readDeployment(options.deployment);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const desk = await openMarket(deployment, provider);
    const result = await work(desk).catch((error: unknown) => Promise.reject(inWords(error, desk.asset) as Error));
    const print = options.json === true ? jsonOf : textOf;
    process.stdout.write(typeof result === "string" ? result : print(result, desk.asset));
  } finally {
    provider.destroy();
  }
}

/** Runs a verb with a key. It has no sender in a dry run. */
export async function withDesk(
  options: SendingOptions,
  command: Command,
  work: (desk: AccountContext, sender: Sender | undefined) => Promise<object>,
): Promise<void> {
  let text = "";
  await withContext(
    options,
    command,
    async (context) => {
      const sender = options.dryRun === true ? undefined : context.sender();
      const resumed = await sender?.resume();
      // Running the verb again could buy the same hours twice.
      if (resumed !== undefined && resumed.to !== context.deployment.addresses.asset)
        throw new Failure(
          "Compute_Resumed",
          `the transaction ${resumed.hash} of an interrupted command has now taken effect, and nothing else was sent; look at "rackbond compute positions" before you repeat the command`,
        );
      const desk = { ...(await openMarket(context.deployment, context.provider)), account: context.signer.address };
      const result = await work(desk, sender).catch((error: unknown) =>
        Promise.reject(inWords(error, desk.asset) as Error),
      );
      text = (options.json === true ? jsonOf : textOf)(result, desk.asset);
      return result;
    },
    () => process.stdout.write(text),
  );
}

/** Tries a plan, shows it, and sends it. For people, the effect is shown before the first transaction. */
export async function carryOut(
  desk: AccountContext,
  plan: Plan,
  sender: Sender | undefined,
  isJson: boolean,
): Promise<object> {
  const { preview, calls, paying = { assets: 0n }, trials = calls, resultOf } = plan;
  const { asset: token, compute } = desk.deployment.addresses;
  const heldAssets = await desk.contracts.classToken(token).balanceOf(desk.account);
  const allowing = await approvals(desk, token, compute!, paying.mostAssets ?? paying.assets);
  const mayNotPay = allowing.length > 0 || heldAssets < paying.assets;
  for (const call of mayNotPay ? trials : calls) await attempt(desk, call, mayNotPay);
  if (heldAssets < paying.assets) {
    const [needed, held] = [paying.assets, heldAssets].map((assets) => formatAssets(assets, desk.asset.decimalCount));
    throw new Failure("Compute_NoMoney", `this takes ${needed} ${desk.asset.symbol}, and ${desk.account} has ${held}`);
  }
  const all = [...allowing, ...calls];
  if (sender === undefined)
    return isJson ? { dryRun: true, preview, transactionCount: all.length } : { ...preview, sent: "nothing (dry run)" };
  if (!isJson) process.stdout.write(textOf(preview, desk.asset));
  const receipts: TransactionReceipt[] = [];
  for (const call of all) receipts.push(await sender.send(call));
  const result = { ...resultOf?.(receipts.at(-1)!), transactions: receipts.map(({ hash }) => hash) };
  return isJson ? { dryRun: false, preview, ...result } : result;
}

/**
 * Throws what the chain would refuse. The market takes money last, so a call that only the token refuses has passed all
 * the market's checks.
 */
async function attempt({ provider, account }: AccountContext, call: Call, mayNotPay: boolean): Promise<void> {
  try {
    await provider.call({ from: account, ...call });
  } catch (error) {
    const code = explainRevert(error)?.code ?? "Error";
    const isOfToken = isError(error, "CALL_EXCEPTION") && /^(ERC20|SafeERC20|Error$|Panic$)/.test(code);
    if (!(mayNotPay && isOfToken)) throw error;
  }
}
