import { Command } from "commander";

import type { CommandContext, SendingOptions } from "../commandContext.ts";
import { addressIn, AMOUNT, assetsIn, classIn, investorOf, SHARES, unitsIn, withClass } from "./given.ts";
import { addReading } from "./reading.ts";
import { addTrading } from "./trading.ts";
import { decimalsOf, keyedVerb, sendingVerb, type Work } from "./verb.ts";
import { positionsOf } from "./markets.ts";
import { addActions } from "../verb.ts";
import { INVEST } from "./style.ts";
import {
  cancelRedemptionPlan,
  claimPlan,
  depositPlan,
  redeemPlan,
  refundPlan,
  subscribePlan,
  takePlan,
  transferPlan,
} from "./plans.ts";

// `rackbond invest`: what a holder of shares does (docs/guide/investor.md). Each verb first shows what it will do.
// Where the portal has another word for a verb, that word works too.

interface Options extends SendingOptions {
  readonly facility?: string;
  readonly class: string;
  readonly amount: string;
  readonly shares?: string;
  readonly to: string;
  readonly account?: string;
  readonly market?: string;
}

/** `rackbond invest` and its verbs. */
export function investCommand(): Command {
  const command = new Command("invest").description(
    "invest in the classes of facilities and in the income vault: buy, trade, lend and borrow",
  );
  const verb = (
    name: string,
    description: string,
    plan: (context: CommandContext, options: Options) => Promise<Work>,
  ) => sendingVerb(command.command(name).description(description), plan);
  keyedVerb(command.command("positions"), positions)
    .description("show what an account has, from the chain alone: class shares, payments to claim, vault shares, loans")
    .option("--account <address>", "account to show instead of the key's own");
  addReading(command);
  withClass(verb("subscribe", "buy new shares of a class while the facility raises money", subscribe)).requiredOption(
    ...AMOUNT,
  );
  withClass(verb("refund", "take back your subscriptions to the facility of a class, after its raise failed", refund));
  withClass(verb("claim", "claim the payments of a class", claim));
  withClass(verb("transfer", "send shares to another holder", transfer))
    .requiredOption(...SHARES)
    .requiredOption("--to <address>", "address that receives the shares");
  addTrading(command);
  verb("deposit", "deposit money in the income vault", deposit).requiredOption(...AMOUNT);
  verb("redeem", "ask the vault to buy back shares; default: all of them", redeem).option(...SHARES);
  verb("cancel-redemption", "take back the shares that still wait in the vault's queue", (context) =>
    cancelRedemptionPlan(investorOf(context)),
  );
  verb("take", "claim the money that the vault paid for your redeemed shares", (context) =>
    takePlan(investorOf(context)),
  ).alias("claim-redemption");
  addActions(command, INVEST);
  return command;
}

async function positions(context: CommandContext, options: Options): Promise<object> {
  const investor = investorOf(context);
  const shown = await positionsOf(
    investor,
    options.account === undefined ? investor.account : addressIn(options.account),
  );
  return { ...shown, decimals: await decimalsOf(context) };
}

async function subscribe(context: CommandContext, options: Options): Promise<Work> {
  const { place, classIndex } = await classIn(context, options);
  return await subscribePlan(investorOf(context), place, classIndex, await assetsIn(context, options.amount));
}

async function refund(context: CommandContext, options: Options): Promise<Work> {
  return await refundPlan(investorOf(context), (await classIn(context, options)).place);
}

async function claim(context: CommandContext, options: Options): Promise<Work> {
  return await claimPlan(investorOf(context), (await classIn(context, options)).token);
}

async function transfer(context: CommandContext, options: Options): Promise<Work> {
  const { token } = await classIn(context, options);
  const shares = await unitsIn(context, token, options.shares ?? "");
  return await transferPlan(investorOf(context), token, addressIn(options.to), shares);
}

async function deposit(context: CommandContext, options: Options): Promise<Work> {
  return await depositPlan(investorOf(context), await assetsIn(context, options.amount));
}

async function redeem(context: CommandContext, options: Options): Promise<Work> {
  const { vault } = context.deployment.addresses;
  return await redeemPlan(
    investorOf(context),
    options.shares === undefined ? undefined : await unitsIn(context, vault, options.shares),
  );
}
