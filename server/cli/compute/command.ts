import { Command, Option } from "commander";

import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { MAINTENANCE_REASONS } from "../../protocol/leasing/maintenance.ts";
import { withKey, withPlace, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import { bid, buy, cancel, fill, match, order, quote } from "./buying.ts";
import type { MarketContext, AccountContext } from "./context.ts";
import { assign, collect, refund, resell, split, transfer, use } from "./holding.ts";
import { addressIn, countFrom, hourIn, lengthIn, percentFrom, placeAmong, powerPricesIn } from "./input.ts";
import { carryOut, read, withDesk, type Plan } from "./running.ts";
import { bond, floor, maintenance, offer, reclaim } from "./selling.ts";
import { settle } from "./settling.ts";
import { allocations, list, positions } from "./views.ts";

// `rackbond compute`: the verbs of buyers and sellers of GPU-hours (docs/guide/compute.md).

const idIn = countFrom(1, Number.MAX_SAFE_INTEGER);
const gpusIn = countFrom(1, 65_535);
const SERIES = ["--series <name>", 'name or id of the series, as "list" shows it'] as const;
const KEY = ["--key <file>", "public SSH key that the operator lets onto the devices; everybody can see it"] as const;
const POWER = [
  "--power-price <dollars>",
  "power price of the site for a MWh: one, or 24 by UTC hour",
  powerPricesIn,
] as const;
const MATCHING = ["countries", "interconnect", "evidence", "efficiency", "oneSite", "unbroken"];

/** `rackbond compute` and its verbs. */
export function computeCommand(): Command {
  const command = new Command("compute").description("buy, resell and use GPU-hours, and sell those of your lots");
  addLooking(command);
  addBuying(command);
  addHolding(command);
  addOffer(command);
  addSelling(command);
  return command;
}

function reading(
  parent: Command,
  name: string,
  about: string,
  work: (context: MarketContext, options: never) => unknown,
): Command {
  return withPlace(parent.command(name).description(about)).action((options: PlaceOptions) =>
    read(options, async (context) => (await work(context, options as never)) as object | string),
  );
}

function keyed(parent: Command, name: string, about: string): Command {
  return withKey(parent.command(name).description(about), "account", "rackbond-compute.json");
}

function sending(
  parent: Command,
  name: string,
  about: string,
  plan: (context: AccountContext, options: never) => Promise<Plan>,
) {
  return keyed(parent, name, about).action((options: SendingOptions, own: Command) =>
    withDesk(options, own, async (context, sender) =>
      carryOut(context, await plan(context, options as never), sender, options.json === true),
    ),
  );
}

function withDefault(flags: string, about: string, parse: (text: string) => unknown, text: string): Option {
  return new Option(flags, about).argParser(parse).default(parse(text), text);
}

function withHours(command: Command): Command {
  return command
    .option("--from <time>", 'first hour, such as "2027-01-04 14:00" or "tomorrow 09:00"; default: the next', hourIn)
    .option("--hours <count>", "number of hours", countFrom(1, 744))
    .option("--until <time>", "end of the last hour, in place of --hours", hourIn);
}

function withGpus(command: Command): Command {
  return command.addOption(withDefault("--gpus <count>", "number of GPUs", gpusIn, "1"));
}

function withRequest(command: Command): Command {
  return withGpus(withHours(command))
    .option("--api <url>", "address of the portal, which finds the cheapest hours")
    .option("--countries <codes>", "countries in which the GPUs may be, such as US,CA")
    .option("--interconnect <kind>", `slowest network: ${INTERCONNECTS.join(", ")}`, placeAmong(INTERCONNECTS))
    .option("--evidence <class>", "lowest evidence class, 1 to 4", countFrom(1, 4))
    .option("--efficiency <count>", "fewest GPU-hours for a MWh at the wall", countFrom(1, 1_000_000))
    .option("--one-site", "all GPUs are at one site")
    .option("--unbroken", "each GPU is the same for all hours");
}

function withRight(command: Command): Command {
  return command
    .requiredOption("--right <name>", 'name or id of the right, as "positions" shows it')
    .option("--gpus <count>", "number of its GPUs; default: all", gpusIn);
}

function addLooking(parent: Command): void {
  reading(parent, "list", "show the series, auctions and resales that have hours to come", list)
    .option("--model <name>", "only this model; a part of its name is enough")
    .option("--all", "also series that have ended");
  withGpus(withHours(reading(parent, "quote", "show the price and the terms of some hours", quote))).requiredOption(
    ...SERIES,
  );
  withRequest(reading(parent, "match", "find the cheapest hours that meet a request", match))
    .requiredOption("--model <name>", "model of the GPUs; a part of its name is enough")
    .option("--price <amount>", "most to pay for one GPU-hour");
  const own = keyed(parent, "positions", "show an account's rights, allocations, orders, bids, series and refunds");
  own.options.find(({ long }) => long === "--gas-key")!.makeOptionMandatory(false);
  own
    .option("--account <address>", "account to show; then no key is needed", addressIn)
    .action((options: SendingOptions & { account?: string }) => {
      const { account } = options;
      if (account !== undefined) return read(options, (context) => positions(context, account));
      if (!Object.hasOwn(options, "gasKey")) own.error("error: name an account with --account or --gas-key");
      return withDesk({ ...options, dryRun: true }, own, (context) => positions(context, context.account));
    });
}

function addBuying(parent: Command): void {
  withRequest(sending(parent, "buy", "buy hours of a series, the cheapest of a model, or a resale", buy))
    .addOption(new Option(...SERIES).conflicts(MATCHING))
    .option("--model <name>", "buy what matching finds for this model: all of it, or nothing")
    .addOption(
      new Option("--listing <id>", "buy from another holder")
        .argParser(idIn)
        .conflicts([...MATCHING, "from", "hours", "until"]),
    )
    .requiredOption("--price <amount>", "most to pay for one GPU-hour");
  withGpus(
    sending(parent, "order", "place a standing order, which buys and allocates as soon as the price allows", order),
  )
    .requiredOption(...SERIES)
    .requiredOption("--hours <count>", "number of hours, from the next one after it is filled", countFrom(1, 168))
    .requiredOption("--price <amount>", "most to pay for one GPU-hour")
    .requiredOption(...KEY)
    .option("--expires <time>", "when the order ends; default: a day after its first possible hour", hourIn)
    .option("--all-or-none", "buy all the GPUs at once, or none");
  sending(parent, "fill", "fill a standing order without waiting for the keeper", fill).requiredOption(
    "--order <id>",
    "id of the order",
    idIn,
  );
  sending(parent, "cancel", "close an order and return its money, or withdraw a resale", cancel)
    .option("--order <id>", "id of the order", idIn)
    .option("--listing <id>", "id of the resale", idIn);
  withGpus(sending(parent, "bid", "bid for GPUs over the whole window of a series; a bid cannot be withdrawn", bid))
    .requiredOption(...SERIES)
    .requiredOption("--price <amount>", "most to pay for one GPU-hour");
}

function addHolding(parent: Command): void {
  withRight(sending(parent, "split", "divide a right into an earlier and a later one", split)).requiredOption(
    "--at <time>",
    "first hour of the later right",
    hourIn,
  );
  withRight(sending(parent, "resell", "offer a right to other buyers until it begins", resell)).requiredOption(
    "--price <amount>",
    "price of one GPU-hour",
  );
  withRight(sending(parent, "transfer", "give a right to another account", transfer)).requiredOption(
    "--to <address>",
    "account that gets it",
    addressIn,
  );
  withRight(
    sending(parent, "use", "turn a right into an allocation of devices; this cannot be undone", use),
  ).requiredOption(...KEY);
  sending(parent, "assign", "name the devices of an allocation without waiting for the keeper", assign).requiredOption(
    "--allocation <id>",
    "id of the allocation",
    idIn,
  );
  sending(parent, "refund", "have your refunds for missed hours paid", refund).option(
    SERIES[0],
    "have the refunds of all holders of this series paid, which frees its bond",
  );
  sending(parent, "collect", "take your income, and payments that the token once refused", collect).option(
    "--to <address>",
    "account that gets the refused payments, if yours is still frozen",
    addressIn,
  );
}

function addOffer(parent: Command): void {
  const percent = (flags: string, about: string, [least, most]: [number, number], text: string) =>
    withDefault(`${flags} <percent>`, about, percentFrom(least, most), text);
  sending(parent, "offer", "issue a series: GPUs of your lot for whole days; its terms never change", offer)
    .requiredOption("--lot <id>", "id of the lot", idIn)
    .requiredOption("--from <day>", "first UTC day, such as 2027-01-04 or tomorrow", hourIn)
    .requiredOption("--days <count>", "number of days, at most 31", countFrom(1, 31))
    .requiredOption("--price <amount>", "price of one GPU-hour at the start")
    .option("--floor <amount>", "least price of one GPU-hour; default: half of --price")
    .option("--cap <amount>", "highest price of one GPU-hour; default: twice --price")
    .option(...POWER)
    .option("--gpus <count>", "number of GPUs; default: all from the first device on", gpusIn)
    .addOption(withDefault("--first-device <index>", "index of the first device", countFrom(0, 2 ** 32 - 1), "0"))
    .option("--evidence <class>", "lowest evidence class that you promise; default: the lot's", countFrom(1, 4))
    .addOption(withDefault("--interconnect <kind>", INTERCONNECTS.join(", "), placeAmong(INTERCONNECTS), "Ethernet"))
    .addOption(percent("--target", "utilization toward which the price moves", [0.01, 99.99], "80"))
    .addOption(percent("--step", "largest move of the price in an hour", [0, 5], "2"))
    .addOption(percent("--availability", "a day below this is penalised", [0, 100], "99"))
    .addOption(percent("--flexibility", "part of a day's GPU time that may be curtailed", [0, 50], "0"))
    .addOption(percent("--refund-cap", "largest refund, as a part of the price paid", [100, 200], "150"))
    .addOption(percent("--penalty", "penalty, as a part of the price paid", [0, 100], "10"))
    .addOption(withDefault("--notice <length>", "notice before sold hours are taken back", lengthIn, "24h"))
    .addOption(withDefault("--maintenance-windows <count>", "number of windows of maintenance", countFrom(0, 72), "1"))
    .addOption(withDefault("--maintenance-length <length>", "longest window of maintenance", lengthIn, "4h"))
    .option("--auction-gpus <count>", "GPUs that are auctioned for the whole window", gpusIn)
    .option("--auction-closes <time>", "end of the bidding; default: a day before the window", hourIn)
    .option("--bond <amount>", "first bond; default: enough for the auction, and for all other hours at --price");
}

function addSelling(parent: Command): void {
  sending(parent, "floor", "set the least price and the power prices of your series", floor)
    .requiredOption(...SERIES)
    .option("--price <amount>", "least price of one GPU-hour")
    .option(...POWER);
  sending(parent, "bond", "add to the bond of your series, or withdraw what is free", bond)
    .requiredOption(...SERIES)
    .option("--add <amount>", "amount to add")
    .option("--withdraw <amount>", "amount to withdraw, or all");
  withHours(sending(parent, "maintenance", "announce maintenance, at least a day ahead", maintenance))
    .requiredOption(...SERIES)
    .requiredOption("--reason <kind>", MAINTENANCE_REASONS.join(", "), placeAmong(MAINTENANCE_REASONS));
  sending(parent, "reclaim", "take back all hours from a time on; sold ones are refunded", reclaim)
    .requiredOption(...SERIES)
    .requiredOption("--from <time>", "first hour that is taken back", hourIn);
  reading(parent, "allocations", "show who may use which devices, with their access keys", allocations)
    .option("--lot <id>", "id of the lot", idIn)
    .option(...SERIES)
    .option("--device <index>", "only the allocations of this device", countFrom(0, 2 ** 32 - 1))
    .addOption(new Option("--authorized-keys", "print the key that has the device now, for sshd").conflicts("json"));
  keyed(parent, "settle", "clear, doubt or void a series, record its meters and settle its days, as the keeper does")
    .requiredOption(...SERIES)
    .action((options: SendingOptions & { series: string }, own: Command) => {
      const say = (text: string) => void (options.json === true ? process.stderr : process.stdout).write(`${text}\n`);
      return withDesk(options, own, (context, sender) => settle(context, options.series, sender, say));
    });
}
