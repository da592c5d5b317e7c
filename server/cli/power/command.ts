import { Command } from "commander";

import type { Action, Plan } from "../../actions/action.ts";
import { amountOf, planFromTexts, readFields } from "../../actions/fields.ts";
import { lotIn, PROGRAMME, readProgrammes, type Programmes } from "../../actions/power/book.ts";
import { ALLOW, COMMIT, JOIN, LEAVE, SETTLE, UNCOMMIT } from "../../actions/power/delivering.ts";
import { ANNOUNCE } from "../../actions/power/paying.ts";
import { Failure } from "../../base/failure.ts";
import { readSecret } from "../../keys/secrets.ts";
import { formatAssets } from "../../protocol/units.ts";
import { wholeNumber, withPlace, type SendingOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { addActions } from "../groupVerbs.ts";
import { addAction, runReading, runSending, textsOf, type ChainContext, type VerbContext } from "../verb.ts";
import { compare } from "./compare.ts";
import { withDispatch } from "./dispatch.ts";
import { countFrom, numberFrom } from "./numbers.ts";
import { fetchedPlan, settledReport } from "./openAdr.ts";
import { openVen, type Ven } from "./ven.ts";
import { readBook } from "../../protocol/systemEvents.ts";
import { checkWindows, writeWindows } from "./windows.ts";

// `rackbond power`: the verbs of payers, operators and lessees in power programmes (docs/guide/power.md). Those that send
// are the actions of server/actions/power.

/** The flags that are not the fields of an action. */
interface Options extends SendingOptions {
  readonly site?: bigint;
  readonly event: bigint;
  readonly lot: bigint;
  readonly lots: readonly bigint[];
  readonly hours: number;
  readonly windows: string;
  readonly record: string;
  readonly limit: number;
  readonly vtn?: string;
  readonly program?: string;
  readonly budget?: string;
  readonly shedKw?: number;
  readonly positiveReduces?: boolean;
  readonly loadKw?: number;
  readonly clientId?: string;
  readonly clientSecretFile?: string;
  readonly tokenUrl?: string;
  readonly scope?: string;
  readonly targets?: readonly string[];
  readonly allowPrivate?: boolean;
}

/** The fields of an event that an OpenADR server gives otherwise. */
const BY_HAND = ["from", "hours", "kwh", "name"];
const WINDOWS = ["--windows <file>", "file that tells agents the committed hours", "rackbond-windows.json"] as const;
const VTN_TIMEOUT_MS = 30_000;

/** `rackbond power` and its verbs. */
export function powerCommand(): Command {
  const command = new Command("power").description(DESCRIPTIONS.power);
  const planned = (whose: string, action: Action, plan: (context: VerbContext, options: Options) => Promise<Plan>) =>
    addAction(command, { whose }, action).action((options: Options, own: Command) =>
      // A server's events that are on the chain already are left out.
      runSending(options, own, { whose, isRepeatable: options.vtn !== undefined }, async (context) =>
        context.carryOut(() => plan(context, options)),
      ),
    );
  type View = (book: Programmes, options: Options, chain: ChainContext) => object | Promise<object>;
  const reading = (name: string, about: string, view: View) =>
    withPlace(command.command(name))
      .description(about)
      .action((options: Options) =>
        runReading(options, {}, async (chain) => ({ json: await view(await readProgrammes(chain), options, chain) })),
      );

  addAction(command, { whose: "operator" }, JOIN);
  addAction(command, { whose: "operator" }, LEAVE);
  addAction(command, { whose: "lessee" }, ALLOW);
  addAction(command, { whose: "sender" }, SETTLE);
  planned("operator", COMMIT, commit).option(...WINDOWS);
  planned("operator", UNCOMMIT, uncommit).option(...WINDOWS);
  const announcing = withServer(planned("payer", ANNOUNCE, announce))
    .option("--program <name>", "with --vtn: id or name of the server's program; default: the programme's name")
    .option("--budget <amount>", "with --vtn: the most that this run pays into escrow")
    .option("--positive-reduces", "with --vtn: a positive relative setpoint asks for less power, not a negative one")
    .option("--shed-kw <power>", "with --vtn: what the site can shed, for levels and alerts", numberFrom(0, 1e8))
    .option("--load-kw <power>", "with --vtn: the site's usual load, for setpoints and limits", numberFrom(0, 1e8));
  for (const option of announcing.options) {
    if ([...BY_HAND, "price"].includes(option.name())) option.makeOptionMandatory(false);
    if (BY_HAND.includes(option.name())) option.conflicts("vtn");
  }
  addActions(command, { whose: "payer" });
  reading("windows", "write the file that tells agents and gateways the committed hours", windows)
    .requiredOption("--lots <ids>", "ids of the lots, comma-separated", (text) => text.split(",").map(wholeNumber))
    .option(...WINDOWS);
  withServer(reading("report", "report a settled event's baseline and usage to its OpenADR server", report))
    .requiredOption("--event <id>", "id of the event", wholeNumber)
    .option("--dry-run", "show what would be reported, but send nothing");
  reading("list", "show the newest programmes, events and commitments", list)
    .option("--site <id>", "only those of this site", wholeNumber)
    .option("--limit <count>", "most rows of each list", countFrom(1, 100_000), 20);
  withDispatch(command.command("dispatch"));
  reading("compare", "compare the record of dispatch with a lot's commitments and meters", (book, options, chain) =>
    compare(chain, book, options.record, options.lot, options.hours),
  )
    .requiredOption("--record <file>", "file that rackbond power dispatch wrote")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .option("--hours <count>", "how many of the newest hours", countFrom(1, 744), 168);
  return command;
}

function withServer(command: Command): Command {
  return command
    .option("--vtn <url>", "address of an OpenADR 3.1 server, below which it has /events")
    .option("--client-id <id>", "id of this client at the server")
    .option("--client-secret-file <file>", "file with the client's secret, which only you can read")
    .option("--token-url <url>", "address that issues tokens, if it is on another host than the server")
    .option("--scope <scopes>", "scopes of the token, separated by spaces")
    .option("--targets <names>", "targets that the server granted, comma-separated", (text) => text.split(","))
    .option("--allow-private", "allow a server on this machine or in a private network");
}

/** The value of an option that this use of a verb needs. */
function needed<T>(value: T | undefined, flag: string, when: string): T {
  if (value === undefined) throw new Failure("Config_Missing", `set ${flag} ${when}`);
  return value;
}

function venOf(options: Options): Ven {
  const when = "to reach an OpenADR server";
  return openVen({
    url: needed(options.vtn, "--vtn", when),
    clientId: needed(options.clientId, "--client-id", when),
    clientSecret: readSecret(needed(options.clientSecretFile, "--client-secret-file", when), "the client's secret"),
    tokenUrl: options.tokenUrl,
    scope: options.scope,
    targets: options.targets,
    isPrivateAllowed: options.allowPrivate === true,
    timeoutMs: VTN_TIMEOUT_MS,
  });
}

async function announce(context: VerbContext, options: Options): Promise<Plan> {
  const texts = textsOf(options, ANNOUNCE.fields);
  if (options.vtn === undefined) {
    for (const name of ["from", "hours", "kwh", "price"])
      needed(texts[name], `--${name}`, "to announce an event by hand, or name an OpenADR server with --vtn");
    return await planFromTexts(ANNOUNCE, context, texts);
  }
  const { program, shedKw: shedKW, loadKw: loadKW } = options;
  const { price } = texts;
  const budget = needed(options.budget, "--budget", "to limit what the server's events may cost");
  const { decimalCount, symbol } = context.asset;
  const priceAssets = price === undefined ? undefined : amountOf(price, decimalCount, symbol);
  return await fetchedPlan(context, venOf(options), {
    ...(await readFields({ programme: PROGRAMME }, context, texts)),
    program,
    agreed: {
      shedKW,
      loadKW,
      isPositiveLess: options.positiveReduces,
      priceUsdPerMWh: priceAssets === undefined ? undefined : Number(formatAssets(priceAssets, decimalCount)),
    },
    budgetAssets: amountOf(budget, decimalCount, symbol),
  });
}

async function commit(context: VerbContext, options: Options): Promise<Plan> {
  checkWindows(options.windows);
  const input = await readFields(COMMIT.fields, context, textsOf(options, COMMIT.fields));
  return withWindows(context, await COMMIT.plan(context, input), options.windows, input.lot);
}

async function uncommit(context: VerbContext, options: Options): Promise<Plan> {
  checkWindows(options.windows);
  const input = await readFields(UNCOMMIT.fields, context, textsOf(options, UNCOMMIT.fields));
  return withWindows(context, await UNCOMMIT.plan(context, input), options.windows, BigInt(input.commitment.lotId));
}

/** A plan that ends with telling the agents of a lot its committed hours. */
function withWindows(context: VerbContext, plan: Plan, windowsFile: string, lotId: bigint): Plan {
  return {
    ...plan,
    async outcome(receipts) {
      writeWindows(await readProgrammes(context), await seriesIn(context), windowsFile, [lotId]);
      return { ...(await plan.outcome?.(receipts)), windowsFile };
    },
  };
}

async function seriesIn({ provider, deployment }: Pick<ChainContext, "provider" | "deployment">) {
  return deployment.addresses.compute === undefined ? [] : [...(await readBook(provider, deployment)).series.values()];
}

async function windows(book: Programmes, { lots, windows: file }: Options, chain: ChainContext): Promise<object> {
  for (const lotId of lots) await lotIn(chain, lotId);
  checkWindows(file);
  return { windowsFile: file, windowCount: writeWindows(book, await seriesIn(chain), file, lots).length };
}

async function report(book: Programmes, options: Options, { deployment }: ChainContext): Promise<object> {
  const ven = venOf(options);
  const settled = await settledReport(book, ven, deployment.chainId, options.event, options.clientId!);
  const shown = {
    dryRun: options.dryRun === true,
    openAdrEvent: settled.report.eventID,
    lots: settled.lots,
    unanswered: settled.unanswered,
  };
  return shown.dryRun ? shown : { ...shown, ...(await ven.report(settled.report)) };
}

/** With `--json`, the items are those of the API. A terminal has room for only some of their fields. */
function list(book: Programmes, { site, limit, json }: Options): object {
  const newest = <Item extends { siteId: string }>(items: readonly Item[], fields: readonly (keyof Item)[]) =>
    items
      .filter(({ siteId }) => site === undefined || BigInt(siteId) === site)
      .slice(-limit)
      .reverse()
      .map((item) => (json === true ? item : Object.fromEntries(fields.map((field) => [field, item[field]]))));
  return {
    programmes: newest(book.programmes, ["programmeId", "siteId", "kind", "isJoined", "mwhCapAssets", "payer", "name"]),
    events: newest(book.events, [
      "eventId",
      "programmeId",
      "state",
      "fromAt",
      "untilAt",
      "mwhPriceAssets",
      "openWh",
      "reclaimableAssets",
      "name",
    ]),
    commitments: newest(book.commitments, [
      "commitmentId",
      "eventId",
      "lotId",
      "state",
      "offeredWh",
      "sameDayWh",
      "likeDaysWh",
      "usedWh",
      "isFlagged",
      "paidAssets",
    ]),
  };
}
