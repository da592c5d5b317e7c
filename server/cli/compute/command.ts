import { Command, type Option } from "commander";
import { ZeroAddress } from "ethers";

import { defineAction, type Action, type Field, type Fields, type Input } from "../../actions/action.ts";
import { CATALOGUE } from "../../actions/catalogue.ts";
import { marketOf } from "../../actions/compute/book.ts";
import { BUY, FILL, ONE_SOURCE, ORDER, planBuying, spotPlan } from "../../actions/compute/buying.ts";
import { GPUS, SERIES, SPAN } from "../../actions/compute/fields.ts";
import { optional, readFields, switchField } from "../../actions/fields.ts";
import { codeOf, messageOf } from "../../base/failure.ts";
import { demand } from "../../protocol/refusal.ts";
import { apiOption } from "../apiOption.ts";
import { readBounded } from "../attest/boundedFiles.ts";
import { withKey, withOwnKey, withPlace, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import { accountIn } from "../deploy/flags.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { plainLines } from "../printer.ts";
import { addActions } from "../groupVerbs.ts";
import {
  addAction,
  runReading,
  runSending,
  runWithKey,
  textsOf,
  withFields,
  type ChainContext,
  type VerbResult,
  type VerbStyle,
} from "../verb.ts";
import { openAlerts, type Alerts } from "./alerts.ts";
import { keyOptions, type KeyOptions } from "./identities.ts";
import { CONDITIONS, MATCH, matched, MODEL, shownMatch } from "./matching.ts";
import { rent, RENT_FIELDS } from "./rent.ts";
import { askBastions, withSellerChecked } from "./seller.ts";
import { settle } from "./settling.ts";
import { ssh, SSH_FIELDS } from "./ssh.ts";
import { ALLOCATIONS, allocations, LIST, list, positions, quote, withMarket, type MarketContext } from "./views.ts";
import { watch, WATCH_FIELDS, type WatchOptions } from "./watch.ts";

// `rackbond compute`: the verbs of buyers and sellers of GPU-hours (docs/guide/compute.md). Those that send are the
// actions of server/actions/compute.

const STYLE: VerbStyle = {
  whose: "account",
  stateFile: "rackbond-compute.json",
  json: (json, context) => resultOf(json, context).json,
  titles: {
    // Ids of 77 digits are for programs. People get the short names beside them.
    seriesId: null,
    rightId: null,
    rightIds: null,
    dryRun: null,
    decimalCount: null,
    allocationIds: "allocations",
    provenGpuSec: "proven GPU time",
    hostGpuCount: "GPUs per host",
    maintenanceCount: "maintenance windows",
    maintenanceSec: "longest maintenance",
    keptAssets: "refused payments",
    machine: "each host, as stated by the seller",
    machines: "each host, as stated by its seller",
    cpu: "CPU",
    cuda: "CUDA",
    isInterruptible: "interruptible by power events",
    hasBastion: "bastion",
    premiumAssets: "premium at your risk",
    weekAvailabilityBps: "available and not curtailed, 7 days",
    fourWeekAvailabilityBps: "28 days",
  },
};

const FINDS_HOURS = "which finds the cheapest hours";
const WATCH_FILE = "rackbond-watch.json";
/** A watch that has failed waits no longer for its alerts, because only its end lets a supervisor restart it. */
const LAST_ALERTS_MS = 60_000;
const MAX_KEY_FILE_BYTES = 16_384;

/** An action whose keys are read from the files that its flags name. */
function withKeyFiles(action: Action): Action {
  const fromFile = (field: Field): Field => ({
    ...field,
    read: async (file, context, earlier) => field.read(await readBounded(file, MAX_KEY_FILE_BYTES), context, earlier),
  });
  const fields = Object.entries(action.fields).map(
    ([name, one]) => [name, one.kind === "file" ? fromFile(one) : one] as const,
  );
  return { ...action, fields: Object.fromEntries(fields) };
}

const BUY_OR_MATCH = defineAction({
  ...BUY,
  fields: {
    ...BUY.fields,
    model: optional({ ...MODEL, about: "buy what matching finds for this model: all of it, or nothing" }),
    ...CONDITIONS,
  },
  async plan(context, { model, ...input }) {
    if (model === undefined) return await planBuying(context, input, askBastions(context));
    demand((input.series ?? input.listing) === undefined, "Config_NoSource", ONE_SOURCE);
    return await spotPlan(context, await matched(context, { ...input, model }), askBastions(context));
  },
});

/** A command asks the seller's bastion itself, where the portal asks its API. */
const CHECKED_ACTIONS: readonly Action[] = [
  defineAction({
    ...ORDER,
    plan: async (context, input) => withSellerChecked(context, input.series.seriesId, await ORDER.plan(context, input)),
  }),
  defineAction({
    ...FILL,
    async plan(context, input) {
      const plan = await FILL.plan(context, input);
      return await withSellerChecked(context, (await marketOf(context).orderOf(input.order)).terms.seriesId, plan);
    },
  }),
];

/** `rackbond compute` and its verbs. */
export function computeCommand(): Command {
  const command = new Command("compute").description(DESCRIPTIONS.compute);
  addViews(command);
  addHostVerbs(command);
  addBuy(command);
  for (const actions of [CHECKED_ACTIONS, CATALOGUE]) addActions(command, STYLE, actions.map(withKeyFiles));
  const fields = {
    series: SERIES,
    void: switchField(
      { en: "Void", ja: "無効にする" },
      "also void the series if its lot lacks the evidence; this cannot be undone",
    ),
  };
  const about = "clear or void a series, record its meters and settle its days, as the keeper does";
  withFields(keyed(command, "settle", about), fields).action((options: SendingOptions, own: Command) =>
    runSending(options, own, { ...STYLE, isRepeatable: true }, async (context) => {
      const { series, void: mayVoid } = await readFields(fields, context, textsOf(options, fields));
      return resultOf(await settle(context, series, mayVoid === true), context);
    }),
  );
  return command;
}

function resultOf(fields: object, { asset }: ChainContext): VerbResult {
  return { json: { ...fields, decimalCount: asset.decimalCount } };
}

function keyed(parent: Command, name: string, about: string): Command {
  return withKey(parent.command(name).description(about), STYLE.whose, STYLE.stateFile);
}

function optionOf(verb: Command, name: string): Option {
  return verb.options.find((option) => option.attributeName() === name)!;
}

/** The verbs that run ssh. */
function addHostVerbs(parent: Command): void {
  const withOwn = (verb: Command, fields: Fields) =>
    keyOptions().reduce((all, one) => all.addOption(one), withFields(verb, fields));

  const renting = withOwn(
    keyed(parent, "rent", "pay for hosts from the next hour on, and print a working ssh line"),
    RENT_FIELDS,
  );
  optionOf(renting, "series").conflicts(Object.keys(CONDITIONS));
  renting
    .addOption(apiOption(FINDS_HOURS))
    .action((options: SendingOptions & KeyOptions) =>
      runSending(options, renting, STYLE, async (context) =>
        rent(context, await readFields(RENT_FIELDS, context, textsOf(options, RENT_FIELDS)), options),
      ),
    );

  withOwn(withPlace(parent.command("ssh").description("log in on a rented host, or run a command there")), SSH_FIELDS)
    .argument("[command...]", "command for the host, after --")
    .action((words: string[], options: PlaceOptions & KeyOptions) =>
      runReading(options, STYLE, async (chain) => {
        const input = await readFields(SSH_FIELDS, { ...chain, account: ZeroAddress }, textsOf(options, SSH_FIELDS));
        return await ssh(chain, input, options, words);
      }),
    );

  // It runs for days, so it has a state file of its own: other verbs can send meanwhile.
  const about = "prove missing hours, leave a host that never opens, send alerts, and extend within a budget";
  const refusal = "a watch sends by itself, so it needs --gas-key. A multisig uses compute prove and compute stop";
  const watching = withOwn(
    withOwnKey(parent.command("watch").description(about), refusal, STYLE.whose, WATCH_FILE),
    WATCH_FIELDS,
  );
  watching.addOption(apiOption("which has the measured hours").makeOptionMandatory());
  watching.option("--alert <program>", "program that gets each alert as a line on standard input");
  const run = (options: SendingOptions & WatchOptions, alerts: Alerts): Promise<void> =>
    runSending(options, watching, { ...STYLE, isRepeatable: true, isService: true }, async (context) =>
      watch(context, await readFields(WATCH_FIELDS, context, textsOf(options, WATCH_FIELDS)), options, alerts),
    ).catch((error: unknown) => {
      // A start sees an earlier transaction to its end.
      if (codeOf(error) !== "Send_Unsettled") throw error;
      return run(options, alerts);
    });
  watching.action(async (options: SendingOptions & WatchOptions) => {
    const alerts = openAlerts(options.alert);
    await run(options, alerts).catch(async (error: unknown) => {
      alerts.add(plainLines([`ALERT: the watch has ended; start it again: ${messageOf(error).replaceAll("\n", " ")}`]));
      await alerts.delivered(LAST_ALERTS_MS);
      throw error;
    });
    await alerts.delivered();
  });
}

function addBuy(parent: Command): void {
  const verb = addAction(parent, STYLE, BUY_OR_MATCH).addOption(apiOption(FINDS_HOURS));
  for (const name of ["series", "listing"]) optionOf(verb, name).conflicts(Object.keys(CONDITIONS));
}

/** Adds a verb that only reads. A list of lines that it returns is printed as it is. */
function addView<Of extends Fields>(
  parent: Command,
  name: string,
  about: string,
  fields: Of,
  view: (context: MarketContext, input: Input<Of>) => object | Promise<object>,
): Command {
  return withFields(withPlace(parent.command(name).description(about)), fields).action((options: PlaceOptions) =>
    runReading(options, STYLE, async (chain) => {
      const context = await withMarket(chain, ZeroAddress);
      const result = await view(context, await readFields(fields, context, textsOf(options, fields)));
      return Array.isArray(result) ? { json: {}, lines: result as string[] } : resultOf(result, chain);
    }),
  );
}

function addViews(parent: Command): void {
  addView(parent, "list", "show the series, auctions and resales that have hours to come", LIST, list);
  const hours = { series: SERIES, ...SPAN, gpus: GPUS };
  addView(parent, "quote", "show the price and the terms of some hours", hours, quote);
  addView(parent, "match", "find the cheapest hours that meet a request", MATCH, shownMatch).addOption(
    apiOption(FINDS_HOURS),
  );
  const about = "show who may use which GPUs, with their access keys";
  optionOf(addView(parent, "allocations", about, ALLOCATIONS, allocations), "authorizedKeys").conflicts("json");

  const verb = keyed(parent, "positions", "show an account's rights, allocations, orders, bids, series and refunds");
  optionOf(verb, "gasKey").makeOptionMandatory(false);
  const shown = async (chain: ChainContext, account: string) =>
    resultOf(await positions(await withMarket(chain, account)), chain);
  verb
    .option("--account <address>", "account to show; then no key is needed", accountIn)
    .action((options: SendingOptions & { account?: string }) => {
      const { account } = options;
      if (account !== undefined) return runReading(options, STYLE, (chain) => shown(chain, account));
      if (!Object.hasOwn(options, "gasKey") && options.as === undefined)
        verb.error("error: name an account with --account or --gas-key");
      return runWithKey(options, verb, STYLE, (context) => shown(context, context.account));
    });
}
