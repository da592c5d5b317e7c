import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { Option, type Command } from "commander";
import { hexlify, randomBytes, ZeroAddress } from "ethers";

import { apiAt, type ApiClient } from "../../base/apiClient.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { assetsAt, bookOf, MAX_ACCRUED_PARTS, planOf, priceWad } from "../../model/book.ts";
import { maxAccruedWadOf, offerOf, orderOfTerms, termsOf, type SignedOffer } from "../../model/offers.ts";
import { classPlanOf, quoteOfClean } from "../../model/quote.ts";
import type { OrderRecord, SignedOrder } from "../../protocol/api/exchange.ts";
import type { CalendarDate } from "../../protocol/api/facilities.ts";
import type { FacilityValue } from "../../protocol/api/values.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { orderHash, signOrder, type Order } from "../../protocol/order.ts";
import { demand } from "../../protocol/refusal.ts";
import { domainOf } from "../../protocol/typed.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { amountOf } from "../../actions/fields.ts";
import { wholeOption, type CommandContext, type SendingOptions } from "../commandContext.ts";
import { fillPlan, fillsPlan, orderPlan } from "./plans.ts";
import { API, assetsIn, classIn, investorOf, SHARES, unitsIn, withClass, type ClassOptions } from "./given.ts";
import { asText } from "./lines.ts";
import { demandWritable } from "./outFile.ts";
import { decimalsOf, keyedVerb, sendingVerb, type Work } from "./verb.ts";

// The verbs of the exchange: orders in files, and the order book of a portal. As in the portal, a price is that of one
// share without accrued interest, unless its flag says "total".

const PRICE_DECIMALS = 18;
const MAX_BOOK_DAY_COUNT = 90n;
const POST_ATTEMPTS = 60;
const POST_WAIT_MS = 1000;

interface Options extends SendingOptions, ClassOptions {
  readonly api?: string;
  readonly side: "sell" | "buy";
  readonly shares?: string;
  readonly pricePerShare?: string;
  readonly totalPrice?: string;
  readonly price?: string;
  readonly limitPrice: string;
  readonly withAccrued?: boolean;
  readonly accrued: string;
  readonly days: bigint;
  readonly out: string;
  readonly order?: string;
  readonly hash?: string;
  readonly all?: boolean;
}

/** Adds the verbs of the exchange. */
export function addTrading(invest: Command): void {
  const verb = (name: string, description: string) => invest.command(name).description(description);
  withClass(
    keyedVerb(verb("book", "show the order book of a class, with the yield at each price"), book),
  ).requiredOption(...API);
  for (const side of ["buy", "sell"] as const)
    withClass(
      sendingVerb(verb(side, `${side} shares now, with the best orders of the book`), (context, options: Options) =>
        trade(context, options, side),
      ),
    )
      .requiredOption(...SHARES)
      .requiredOption(
        "--limit-price <amount>",
        `${side === "buy" ? "highest" : "lowest"} price of one share, without accrued interest`,
      )
      .requiredOption(...API);
  withClass(sendingVerb(verb("order", "sign an order to sell or buy shares, which anyone can then fill"), order))
    .addOption(new Option("--side <side>", "whether you sell or buy").choices(["sell", "buy"]).makeOptionMandatory())
    .requiredOption(...SHARES)
    .addOption(
      new Option("--price-per-share <amount>", "price of one share, without accrued interest").conflicts([
        "totalPrice",
        "price",
      ]),
    )
    .addOption(
      new Option("--total-price <amount>", "price of all the shares together, without accrued interest").conflicts(
        "price",
      ),
    )
    .option("--price <amount>", "older name of --total-price: not the price of one share")
    .addOption(
      new Option("--with-accrued", "the buyer also pays the accrued interest, at most 2 % of the price").conflicts(
        "accrued",
      ),
    )
    .option(
      "--accrued <amount>",
      "most accrued interest for all the shares that the buyer pays on top; 0 for none",
      "0",
    )
    .addOption(wholeOption("--days <count>", "days for which the order is valid", 7n))
    .option("--out <file>", "file for the signed order", "order.json")
    .option(API[0], "address of the portal; with it, the order is also published in the book");
  sendingVerb(verb("fill", "fill an order that somebody else signed"), fill)
    .requiredOption("--order <file>", "file with the signed order")
    .option("--shares <amount>", "how many shares to trade; default: all that the order still offers");
  keyedVerb(verb("orders", "show your orders in the book, with their state"), orders).requiredOption(...API);
  sendingVerb(verb("cancel", "cancel one of your orders, or all"), cancel)
    .addOption(new Option("--order <file>", "file with the signed order").conflicts(["hash", "all"]))
    .addOption(new Option("--hash <hash>", "hash of an order in the book; needs --api").conflicts("all"))
    .option("--all", "every order that you have signed so far")
    .option(...API);
}

/** The open orders of a class. The server is not trusted to send only those that were asked for. */
async function bookIn(api: ApiClient, shareToken: string, asset: string) {
  const records = await api.list<OrderRecord>("v1/orders", "before", { shareToken });
  const offers = records.toReversed().map(offerOf);
  return bookOf(offers.filter(({ order: one }) => one.shareToken === shareToken && one.asset === asset));
}

async function book(context: CommandContext, options: Options): Promise<object> {
  const api = apiAt(options.api!);
  const { place, classIndex, token } = await classIn(context, options);
  const { asks, bids } = await bookIn(api, token, context.deployment.addresses.asset);
  const value = await api.request<FacilityValue>("GET", `v1/facilities/${place.address}/value`);
  const { items } = await api.request<{ items: CalendarDate[] }>("GET", `v1/facilities/${place.address}/calendar`);
  const own = value.classes[Number(classIndex)]!;
  // While a facility raises, its calendar is that of the whole target, and gives no yield for the shares so far.
  const isRaising = FACILITY_STATES[Number(await context.contracts.facility(place.address).state())] === "Raising";
  const plan = classPlanOf(own, isRaising ? [] : items, BigInt(value.asOfAt));
  const shown = (offer: SignedOffer) => {
    const { cleanWad, dirtyWad, yieldBps } = quoteOfClean(plan, priceWad(offer.order), maxAccruedWadOf(offer.order));
    return { pricePerShareWad: cleanWad, withAccruedWad: dirtyWad, yieldBps, shares: offer.fillableShares };
  };
  return { symbol: own.symbol, asks: asks.map(shown), bids: bids.map(shown), decimals: await decimalsOf(context) };
}

async function trade(context: CommandContext, options: Options, side: "buy" | "sell"): Promise<Work> {
  const { token } = await classIn(context, options);
  const shares = await unitsIn(context, token, options.shares ?? "");
  demand(shares > 0n, "Order_NoShares", {});
  const limitWad = amountOf(options.limitPrice, PRICE_DECIMALS);
  const { asks, bids } = await bookIn(apiAt(options.api!), token, context.deployment.addresses.asset);
  const plan = planOf(side === "buy" ? asks : bids, shares, limitWad, 0n, context.signer.address);
  demand(plan.missingShares === 0n, "Invest_BookTooThin", { token, askedShares: shares, offeredShares: plan.shares });
  const fills = plan.fills.map(({ offer, fillShares }) => ({ ...offer, shares: fillShares }));
  return await fillsPlan(investorOf(context), fills);
}

async function order(context: CommandContext, options: Options): Promise<Work> {
  const { contracts, signer, deployment, provider } = context;
  const { token: shareToken } = await classIn(context, options);
  const isSell = options.side === "sell";
  const shares = await unitsIn(context, shareToken, options.shares ?? "");
  const assets = await totalPriceIn(context, options, shares);
  demand(shares > 0n, "Order_NoShares", {});
  demandWritable(options.out);
  const nowAt = BigInt((await provider.getBlock("latest"))?.timestamp ?? 0);
  const terms: Order = {
    maker: signer.address,
    taker: ZeroAddress,
    shareToken,
    asset: deployment.addresses.asset,
    isSell,
    shares,
    assets,
    maxAccruedAssets:
      options.withAccrued === true ? assets / MAX_ACCRUED_PARTS : await assetsIn(context, options.accrued),
    maxFeeBps: await contracts.exchange.feeBps(),
    expiresAt: nowAt + options.days * DAY_SEC,
    nonce: await contracts.exchange.minNonce(signer.address),
    salt: hexlify(randomBytes(32)),
  };
  const domain = domainOf(await contracts.exchange.eip712Domain());
  const plan = await orderPlan(investorOf(context), terms);
  const api = options.api === undefined ? undefined : apiAt(options.api);
  if (api !== undefined) await demandPublishable(context, api, terms, options.days);
  // A buyer does not pay for principal that is repaid to the seller before the order is filled.
  const maxRepaidRay = isSell ? undefined : await contracts.classToken(shareToken).principalPerShareRay();
  return {
    ...plan,
    result: { orderHash: orderHash(domain, terms), file: options.out, isForBook: api !== undefined },
    finish: async () => {
      // The file is also the body of `POST /v1/orders`.
      const signed = { order: termsOf(terms), signature: await signOrder(signer, domain, terms, maxRepaidRay) };
      writeFileSync(options.out, `${JSON.stringify(signed, asText, 2)}\n`);
      if (api !== undefined) await publish(api, signed);
    },
  };
}

async function totalPriceIn(context: CommandContext, options: Options, shares: bigint): Promise<bigint> {
  const total = options.totalPrice ?? options.price;
  if (total !== undefined) return await assetsIn(context, total);
  if (options.pricePerShare === undefined)
    throw new Failure("Config_NoPrice", "give --price-per-share or --total-price");
  const assets = assetsAt(shares, amountOf(options.pricePerShare, PRICE_DECIMALS), options.side === "sell");
  demand(assets > 0n || shares === 0n, "Order_NoPrice", {});
  return assets;
}

/** Refuses what the book would refuse, before an approval is given for it. */
async function demandPublishable(
  { contracts, deployment }: CommandContext,
  api: ApiClient,
  terms: Order,
  dayCount: bigint,
) {
  demand(dayCount > 0n, "Order_TooShort", {});
  demand(dayCount <= MAX_BOOK_DAY_COUNT, "Order_TooLong", {});
  const { id } = await api.request<{ id: string }>("GET", "v1/deployment");
  if (id !== deployment.id)
    throw new Failure("Config_OtherDeployment", "the portal at --api serves another deployment than the file");
  const [token, account] = [contracts.classToken(terms.shareToken), terms.maker];
  if (terms.isSell) demand(await token.canSend(account), "ERC7943CannotSend", { account });
  else demand(await token.canReceive(account), "ERC7943CannotReceive", { account });
}

async function publish(api: ApiClient, signed: SignedOrder): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await api.request("POST", "v1/orders", signed);
      return;
    } catch (error) {
      // The API uses the last block that it has read. The approval may be in a later one.
      if (!messageOf(error).includes("MakerShort") || attempt === POST_ATTEMPTS) throw error;
      await sleep(POST_WAIT_MS);
    }
  }
}

async function fill(context: CommandContext, options: Options): Promise<Work> {
  const signed = orderIn(options.order!);
  const shares =
    options.shares === undefined ? undefined : await unitsIn(context, signed.order.shareToken, options.shares);
  return await fillPlan(investorOf(context), signed.order, signed.signature, shares);
}

async function orders(context: CommandContext, options: Options): Promise<object> {
  const query = { maker: context.signer.address, status: "all" };
  const records = await apiAt(options.api!).list<OrderRecord>("v1/orders", "before", query);
  const shown = records.map(({ orderHash: hash, order: terms, status, filledShares }) => ({
    hash,
    status,
    side: terms.isSell ? "sell" : "buy",
    token: terms.shareToken,
    pricePerShareWad: priceWad(orderOfTerms(terms)),
    shares: terms.shares,
    filledShares,
    expiresAt: terms.expiresAt,
  }));
  return { orderCount: shown.length, orders: shown, decimals: await decimalsOf(context) };
}

async function cancel({ contracts, deployment, signer }: CommandContext, options: Options): Promise<Work> {
  const { exchange } = contracts;
  const to = deployment.addresses.exchange;
  if (options.all === true) {
    const nonce = (await exchange.minNonce(signer.address)) + 1n;
    return {
      calls: [{ to, data: exchange.interface.encodeFunctionData("cancelBelow", [nonce]) }],
      preview: { cancelled: "all orders" },
    };
  }
  const own = options.order === undefined ? await orderInBook(options) : orderIn(options.order).order;
  demand(own.maker.toLowerCase() === signer.address.toLowerCase(), "Invest_NotMaker", { maker: own.maker });
  return {
    calls: [{ to, data: exchange.interface.encodeFunctionData("cancel", [own]) }],
    preview: { token: own.shareToken, cancelledShares: own.shares },
  };
}

async function orderInBook({ api, hash = "" }: Options): Promise<Order> {
  if (api === undefined || !/^0x[0-9a-f]{64}$/.test(hash))
    throw new Failure("Config_NoOrder", "give --order with a file, or --hash with an order's hash and --api, or --all");
  return orderOfTerms((await apiAt(api).request<OrderRecord>("GET", `v1/orders/${hash}`)).order);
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
