import { writeFileSync } from "node:fs";

import { Command, Option } from "commander";
import { formatUnits, getAddress, hexlify, randomBytes, ZeroAddress } from "ethers";

import { Failure, messageOf } from "../failure.ts";
import { readJsonFile } from "../jsonFile.ts";
import { MARKET_VERBS, type MarketVerb } from "../model/market.ts";
import { decimalCountOf } from "../chain/provider.ts";
import type { Hex } from "../protocol/bytes.ts";
import { explainRevert } from "../protocol/contracts.ts";
import { orderHash, signOrder, type Order } from "../protocol/order.ts";
import { demand } from "../protocol/refusal.ts";
import { domainOf } from "../protocol/typed.ts";
import { DAY_SEC } from "../protocol/units.ts";
import {
  amountOf,
  wholeNumber,
  wholeOption,
  withContext,
  withKey,
  type CommandContext,
  type SendingOptions,
} from "./commandContext.ts";
import { marketOf, marketPlan, positionsOf } from "./investMarkets.ts";
import {
  claimPlan,
  classTokenOf,
  depositPlan,
  facilityOf,
  fillPlan,
  orderPlan,
  redeemPlan,
  subscribePlan,
  takePlan,
  transferPlan,
  type Investor,
  type Plan,
} from "./investPlans.ts";

// `rackbond invest`: the transactions of a holder of shares (docs/guide/investor.md). Each verb first shows what it
// will do.

interface Options extends SendingOptions {
  readonly facility?: string;
  readonly class: bigint;
  readonly amount: string;
  readonly shares?: string;
  readonly to: string;
  readonly account?: string;
  readonly market?: string;
  readonly side: "sell" | "buy";
  readonly price: string;
  readonly accrued: string;
  readonly days: bigint;
  readonly out: string;
  readonly order: string;
}

/** The plan of a verb, and its results besides the transactions. */
interface Work extends Plan {
  readonly result?: Readonly<Record<string, unknown>>;
  /** Called after everything was sent; not in a dry run. */
  readonly finish?: () => Promise<void>;
}

const MARKET_TEXT: Record<MarketVerb, string> = {
  supply: "lend to a market",
  withdraw: "withdraw what you lent; --amount all for everything",
  supplyCollateral: "deposit shares as collateral for loans",
  withdrawCollateral: "withdraw collateral; --shares all for everything",
  borrow: "borrow against your collateral",
  repay: "repay a loan; --amount all for everything",
};

/** `rackbond invest` and its verbs. */
export function investCommand(): Command {
  const command = new Command("invest").description(
    "invest in the classes of facilities and in the income vault: buy, trade, lend and borrow",
  );
  const verb = (
    name: string,
    description: string,
    plan: (context: CommandContext, options: Options) => Promise<Work>,
  ) =>
    withKey(command.command(name), "investor")
      .description(description)
      .action((options: Options, own: Command) =>
        withContext(options, own, (context) => carryOut(context, options, plan), printForPeople),
      );
  withKey(command.command("positions"), "investor")
    .description("show what an account has: class shares, payments to claim, vault shares, loans")
    .option("--account <address>", "account to show instead of the key's own")
    .action((options: Options, own: Command) =>
      withContext(
        options,
        own,
        (context) => {
          const investor = investorOf(context);
          return positionsOf(investor, options.account === undefined ? investor.account : addressIn(options.account));
        },
        printForPeople,
      ),
    );
  withClass(verb("subscribe", "buy new shares of a class while the facility raises money", subscribe)).requiredOption(
    ...AMOUNT,
  );
  withClass(verb("claim", "claim the payments of a class", claim));
  withClass(verb("transfer", "send shares to another holder", transfer))
    .requiredOption(...SHARES)
    .requiredOption("--to <address>", "address that receives the shares");
  withClass(verb("order", "sign an order to sell or buy shares, which anyone can then fill", order))
    .addOption(new Option("--side <side>", "whether you sell or buy").choices(["sell", "buy"]).makeOptionMandatory())
    .requiredOption(...SHARES)
    .requiredOption(
      "--price <amount>",
      "price of all the shares together, in the settlement asset, without accrued interest",
    )
    .option("--accrued <amount>", "most accrued interest that the buyer pays on top; 0 for none", "0")
    .addOption(wholeOption("--days <count>", "days for which the order is valid", 7n))
    .option("--out <file>", "file for the signed order", "order.json");
  verb("fill", "fill an order that somebody else signed", fill)
    .requiredOption("--order <file>", "file with the signed order")
    .option("--shares <amount>", "how many shares to trade; default: all that the order still offers");
  verb("cancel", "cancel one of your orders", cancel).requiredOption("--order <file>", "file with the signed order");
  verb("deposit", "deposit money in the income vault", deposit).requiredOption(...AMOUNT);
  verb("redeem", "ask the vault to buy back shares; default: all of them", redeem).option(...SHARES);
  verb("take", "collect the money that the vault paid for your redeemed shares", (context) =>
    takePlan(investorOf(context)),
  );
  for (const name of MARKET_VERBS) {
    const isCollateral = name === "supplyCollateral" || name === "withdrawCollateral";
    verb(nameOf(name), MARKET_TEXT[name], (context, options) => onMarket(context, options, name))
      .requiredOption(isCollateral ? SHARES[0] : AMOUNT[0], isCollateral ? SHARES[1] : AMOUNT[1])
      .option("--market <id>", "id of the market; needed if there are several");
  }
  return command;
}

const AMOUNT = ["--amount <amount>", "amount in the settlement asset"] as const;
const SHARES = ["--shares <amount>", "number of shares, with decimals"] as const;

// supplyCollateral → supply-collateral
function nameOf(verb: MarketVerb): string {
  return verb.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function withClass(command: Command): Command {
  return command
    .option("--facility <address>", "address of the facility; needed if there are several")
    .addOption(
      new Option("--class <index>", "index of the class; 0 is the most senior").argParser(wholeNumber).default(0n, "0"),
    );
}

// Verbs

async function subscribe(context: CommandContext, options: Options): Promise<Work> {
  const place = facilityOf(context.deployment, options.facility);
  return await subscribePlan(investorOf(context), place, options.class, await assetsIn(context, options.amount));
}

function claim(context: CommandContext, options: Options): Promise<Work> {
  return claimPlan(investorOf(context), tokenOf(context, options));
}

async function transfer(context: CommandContext, options: Options): Promise<Work> {
  const token = tokenOf(context, options);
  const shares = await unitsIn(context, token, options.shares ?? "");
  return await transferPlan(investorOf(context), token, addressIn(options.to), shares);
}

async function order(context: CommandContext, options: Options): Promise<Work> {
  const { contracts, signer, deployment, provider } = context;
  const shareToken = tokenOf(context, options);
  const nowAt = BigInt((await provider.getBlock("latest"))?.timestamp ?? 0);
  const terms: Order = {
    maker: signer.address,
    taker: ZeroAddress,
    shareToken,
    asset: deployment.addresses.asset,
    isSell: options.side === "sell",
    shares: await unitsIn(context, shareToken, options.shares ?? ""),
    assets: await assetsIn(context, options.price),
    maxAccruedAssets: await assetsIn(context, options.accrued),
    maxFeeBps: await contracts.exchange.feeBps(),
    expiresAt: nowAt + options.days * DAY_SEC,
    nonce: await contracts.exchange.minNonce(signer.address),
    salt: hexlify(randomBytes(32)),
  };
  const domain = domainOf(await contracts.exchange.eip712Domain());
  const plan = await orderPlan(investorOf(context), terms);
  // A buyer does not pay for principal that is repaid to the seller before the order is filled.
  const maxRepaidRay = terms.isSell ? undefined : await contracts.classToken(shareToken).principalPerShareRay();
  return {
    ...plan,
    result: { orderHash: orderHash(domain, terms), file: options.out },
    finish: async () => {
      const signature = await signOrder(signer, domain, terms, maxRepaidRay);
      // The file is also the body of `POST /v1/orders`, which takes the fee as a number.
      const signed = { order: { ...terms, maxFeeBps: Number(terms.maxFeeBps) }, signature };
      writeFileSync(options.out, `${JSON.stringify(signed, asText, 2)}\n`);
    },
  };
}

async function fill(context: CommandContext, options: Options): Promise<Work> {
  const signed = orderIn(options.order);
  const shares =
    options.shares === undefined ? undefined : await unitsIn(context, signed.order.shareToken, options.shares);
  return await fillPlan(investorOf(context), signed.order, signed.signature, shares);
}

function cancel({ contracts, deployment, signer }: CommandContext, options: Options): Promise<Work> {
  const { order: own } = orderIn(options.order);
  demand(own.maker.toLowerCase() === signer.address.toLowerCase(), "Invest_NotMaker", { maker: own.maker });
  const data = contracts.exchange.interface.encodeFunctionData("cancel", [own]);
  return Promise.resolve({
    calls: [{ to: deployment.addresses.exchange, data }],
    preview: { token: own.shareToken, cancelledShares: own.shares },
  });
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

async function onMarket(context: CommandContext, options: Options, verb: MarketVerb): Promise<Work> {
  const place = marketOf(context.deployment, options.market);
  const isCollateral = verb === "supplyCollateral" || verb === "withdrawCollateral";
  const text = (isCollateral ? options.shares : options.amount) ?? "";
  const token = isCollateral ? place.params.collateralToken : place.params.loanToken;
  const isAll = text === "all" && (verb === "repay" || verb.startsWith("withdraw"));
  return await marketPlan(investorOf(context), place, verb, isAll ? "all" : await unitsIn(context, token, text));
}

// Shared by the verbs

/**
 * Shows the effect, then sends the calls. A dry run sends nothing, but asks the chain whether the first call would
 * succeed.
 */
async function carryOut(
  context: CommandContext,
  options: Options,
  plan: (context: CommandContext, options: Options) => Promise<Work>,
): Promise<object> {
  const isDryRun = options.dryRun === true;
  const sender = isDryRun ? undefined : context.sender();
  await sender?.resume();
  const { calls, preview, result = {}, finish } = await plan(context, options);
  const decimals = await decimalsOf(context);
  if (sender === undefined) {
    const [first] = calls;
    if (first !== undefined)
      await context.provider.estimateGas({ from: context.signer.address, ...first }).catch((error: unknown) => {
        throw explainRevert(error) ?? error;
      });
    return { dryRun: true, preview, ...result, transactionCount: calls.length, decimals };
  }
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

/** The decimals of amounts, for printing them. */
interface Decimals {
  readonly assets: number;
  readonly shares: number;
  readonly vaultShares: number;
}

async function decimalsOf({ provider, deployment }: CommandContext): Promise<Decimals> {
  const { asset, vault } = deployment.addresses;
  const token = deployment.facilities[0]?.classTokens[0];
  const assets = await decimalCountOf(provider, asset);
  const shares = token === undefined ? assets : await decimalCountOf(provider, token);
  return { assets, shares, vaultShares: await decimalCountOf(provider, vault) };
}

function printForPeople(result: object, isJson: boolean): void {
  const text = isJson ? JSON.stringify(result, asText) : linesOf(result).join("\n");
  process.stdout.write(`${text}\n`);
}

/** One line per field: amounts with their decimals, times in UTC, nested objects indented. */
function linesOf(result: object, given?: Decimals, indent = ""): string[] {
  const decimals = given ?? (result as { decimals?: Decimals }).decimals ?? { assets: 6, shares: 6, vaultShares: 12 };
  return Object.entries(result).flatMap(([name, value]: [string, unknown]) => {
    if (name === "decimals" || (Array.isArray(value) && value.length === 0)) return [];
    if (Array.isArray(value) && typeof value[0] !== "object") return [`${indent}${name}: ${value.join(" ")}`];
    if (Array.isArray(value))
      return value.flatMap((one: object) => [`${indent}${name}:`, ...linesOf(one, decimals, `${indent}  `)]);
    if (typeof value === "object" && value !== null)
      return [`${indent}${name}:`, ...linesOf(value, decimals, `${indent}  `)];
    return [`${indent}${name}: ${shown(name, value, decimals)}`];
  });
}

function shown(name: string, value: unknown, { assets, shares, vaultShares }: Decimals): string {
  if (typeof value !== "bigint") return value === null ? "none" : `${value as string | number | boolean}`;
  if (/Assets$|^assets$/.test(name)) return formatUnits(value, assets);
  if (/VaultShares$|^vaultShares$/.test(name)) return formatUnits(value, vaultShares);
  if (/supplyShares$/.test(name)) return String(value); // a part of a market's total, without a unit of its own
  if (/Shares$|^shares$/.test(name)) return formatUnits(value, shares);
  if (name.endsWith("Wad")) return formatUnits(value, 18);
  if (name.endsWith("Bps")) return `${formatUnits(value, 2)} %`;
  if (name.endsWith("At")) return value === 0n ? "never" : new Date(Number(value) * 1000).toISOString();
  return String(value);
}

function asText(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? String(value) : value;
}

function investorOf({ deployment, contracts, signer }: CommandContext): Investor {
  return { deployment, contracts, account: signer.address };
}

function tokenOf({ deployment }: CommandContext, options: Options): string {
  return classTokenOf(facilityOf(deployment, options.facility), options.class);
}

function assetsIn(context: CommandContext, text: string): Promise<bigint> {
  return unitsIn(context, context.deployment.addresses.asset, text);
}

async function unitsIn({ provider }: CommandContext, token: string, text: string): Promise<bigint> {
  return amountOf(text, await decimalCountOf(provider, token));
}

function addressIn(text: string): string {
  try {
    return getAddress(text);
  } catch {
    throw new Failure("Config_NoAddress", `${text.slice(0, 60)} is not an address`);
  }
}

/** Reads a signed order from a file that `order` wrote. */
function orderIn(file: string): { order: Order; signature: Hex } {
  try {
    const { order: given, signature } = readJsonFile(file) as {
      order: Record<string, string | boolean>;
      signature: Hex;
    };
    const whole = ["shares", "assets", "maxAccruedAssets", "maxFeeBps", "expiresAt", "nonce"];
    const fields = Object.entries(given).map(([name, value]) => [
      name,
      whole.includes(name) ? BigInt(value as string) : value,
    ]);
    return { order: Object.fromEntries(fields) as Order, signature };
  } catch (error) {
    throw new Failure("Config_NoOrder", `${file} is not a signed order: ${messageOf(error)}`);
  }
}
