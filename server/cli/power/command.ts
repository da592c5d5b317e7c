import { Command, InvalidArgumentError, Option } from "commander";
import { getAddress, isAddress } from "ethers";

import { Failure } from "../../base/failure.ts";
import { readSecret } from "../../keys/secrets.ts";
import type { ProgrammeKind } from "../../protocol/api/power.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { amountOf } from "../../actions/fields.ts";
import { wholeNumber, withKey, withPlace, type SendingOptions } from "../commandContext.ts";
import { compare } from "./compare.ts";
import { commitmentIn, lotIn, openProgrammes, type PowerContext } from "./context.ts";
import { withDispatch } from "./dispatch.ts";
import { countFrom, energyWhIn, epochIn, numberFrom } from "./numbers.ts";
import { fetchedPlan, settledReport } from "./openAdr.ts";
import {
  allowPlan,
  announcePlan,
  announcedAs,
  checkAnnouncement,
  commitPlan,
  joinPlan,
  openPlan,
  ownProgramme,
  reclaimPlan,
  settlePlan,
  type Party,
} from "./plans.ts";
import { runReading, runSending, type Work } from "./running.ts";
import { openVen, type Ven } from "./ven.ts";
import { checkWindows, writeWindows } from "./windows.ts";

// `rackbond power`: the verbs of payers, operators and lessees in power programmes (docs/guide/power.md).

const KINDS = {
  "demand-response": "DemandResponse",
  "energy-sale": "EnergySale",
  mining: "Mining",
} as const satisfies Record<string, ProgrammeKind>;

interface Options extends SendingOptions {
  readonly site?: bigint;
  readonly programme: bigint;
  readonly event: bigint;
  readonly commitment: bigint;
  readonly lease: bigint;
  readonly lot: bigint;
  readonly lots: readonly bigint[];
  readonly kind: keyof typeof KINDS;
  readonly name: string;
  readonly cap: string;
  readonly evidenceClass: number;
  readonly tolerance: number;
  readonly utcOffset: number;
  readonly from?: bigint;
  readonly hours?: number;
  readonly kwh?: bigint;
  readonly price?: string;
  readonly to?: string;
  readonly windows: string;
  readonly record: string;
  readonly limit: number;
  readonly vtn?: string;
  readonly program?: string;
  readonly budget?: string;
  readonly shedKw?: number;
  readonly loadKw?: number;
  readonly clientId?: string;
  readonly clientSecretFile?: string;
  readonly tokenUrl?: string;
  readonly scope?: string;
  readonly targets?: readonly string[];
  readonly allowPrivate?: boolean;
}

const PROGRAMME = ["--programme <id>", "id of the programme", wholeNumber] as const;
const EVENT = ["--event <id>", "id of the event", wholeNumber] as const;
const LOT = ["--lot <id>", "id of the lot", wholeNumber] as const;
const WINDOWS = ["--windows <file>", "file that tells agents the committed hours", "rackbond-windows.json"] as const;
const VTN_TIMEOUT_MS = 30_000;

/** `rackbond power` and its verbs. */
export function powerCommand(): Command {
  const command = new Command("power").description(
    "earn from a site's power: demand response, energy sales, and mining with idle power",
  );
  const sending = (
    name: string,
    whose: string,
    about: string,
    plan: (party: Party, options: Options) => Promise<Work>,
  ) =>
    withKey(command.command(name), whose)
      .description(about)
      .action((options: Options, own: Command) => runSending(options, own, (party) => plan(party, options)));
  const reading = (
    name: string,
    about: string,
    work: (context: PowerContext, options: Options) => object | Promise<object>,
  ) =>
    withPlace(command.command(name))
      .description(about)
      .action((options: Options) => runReading(options, (context) => work(context, options)));

  sending("open", "payer", "offer a programme to a site", open)
    .requiredOption("--site <id>", "id of the site", wholeNumber)
    .addOption(new Option("--kind <kind>", "what is paid for").choices(Object.keys(KINDS)).makeOptionMandatory())
    .requiredOption("--cap <amount>", "highest price of an event, for a MWh")
    .option("--name <text>", "name of the programme, such as that of its OpenADR program", "")
    .option(
      "--evidence-class <class>",
      "lowest evidence class of a lot; 3 has an independent meter",
      countFrom(1, 4),
      3,
    )
    .option("--tolerance <percent>", "baselines that differ by more are flagged", numberFrom(0, 100), 20)
    .option(
      "--utc-offset <hours>",
      "the site's clock against UTC, which says what a weekend is",
      numberFrom(-14, 14),
      0,
    );
  sending("join", "operator", "join a programme that is offered to your site", (party, { programme }) =>
    joinPlan(party, programme, true),
  ).requiredOption(...PROGRAMME);
  sending("leave", "operator", "leave a programme; what is committed is still settled", (party, { programme }) =>
    joinPlan(party, programme, false),
  ).requiredOption(...PROGRAMME);
  sending("allow", "lessee", "say for how many more hours the lot of your lease can be committed", (party, options) =>
    allowPlan(party, options.lease, BigInt(options.hours!)),
  )
    .requiredOption("--lease <id>", "id of the lease", wholeNumber)
    .requiredOption("--hours <count>", "number of hours; 0 for none", countFrom(0, 1_000_000));
  withServer(sending("announce", "payer", "announce and pay for an event, or for those of an OpenADR server", announce))
    .requiredOption(...PROGRAMME)
    .option("--price <amount>", "price of a MWh; with --vtn, for events that have none")
    .addOption(byHand("--from <time>", "first hour, such as 2026-08-17T21:00Z").argParser(epochIn))
    .addOption(byHand("--hours <count>", "number of hours").argParser(countFrom(1, 24)))
    .addOption(byHand("--kwh <energy>", "energy that is wanted over all hours").argParser(energyWhIn))
    .addOption(byHand("--name <text>", "name of the event; a name is announced only once").default(""))
    .option("--program <name>", "with --vtn: id or name of the server's program; default: the programme's name")
    .option("--budget <amount>", "with --vtn: the most that this run pays into escrow")
    .option("--shed-kw <power>", "with --vtn: what the site can shed, for levels and alerts", numberFrom(0, 1e8))
    .option("--load-kw <power>", "with --vtn: the site's usual load, for setpoints and limits", numberFrom(0, 1e8));
  sending("commit", "operator", "commit a lot to an event that has not begun", commit)
    .requiredOption(...EVENT)
    .requiredOption(...LOT)
    .requiredOption("--kwh <energy>", "most energy for which the lot is paid, over all hours", energyWhIn)
    .option(...WINDOWS);
  reading("windows", "write the file that tells agents and gateways the committed hours", windows)
    .requiredOption("--lots <ids>", "ids of the lots, comma-separated", (text) => text.split(",").map(wholeNumber))
    .option(...WINDOWS);
  sending(
    "settle",
    "sender",
    "measure a commitment and pay it; anyone can, and the keeper does",
    settle,
  ).requiredOption("--commitment <id>", "id of the commitment", wholeNumber);
  sending("reclaim", "payer", "take back the escrow that no lot can earn; this closes the event", (party, options) =>
    reclaimPlan(party, options.event, options.to ?? party.account),
  )
    .requiredOption(...EVENT)
    .option("--to <address>", "address that gets the money instead of the key's own", addressIn);
  withServer(reading("report", "report a settled event's baseline and usage to its OpenADR server", report))
    .requiredOption(...EVENT)
    .option("--dry-run", "show what would be reported, but send nothing");
  reading("list", "show the newest programmes, events and commitments", list)
    .option("--site <id>", "only those of this site", wholeNumber)
    .option("--limit <count>", "most rows of each list", countFrom(1, 100_000), 20);
  withDispatch(command.command("dispatch"));
  reading("compare", "compare the record of dispatch with a lot's commitments and meters", (context, options) =>
    compare(context, options.record, options.lot, options.hours!),
  )
    .requiredOption("--record <file>", "file that rackbond power dispatch wrote")
    .requiredOption(...LOT)
    .option("--hours <count>", "how many of the newest hours", countFrom(1, 744), 168);
  return command;
}

function byHand(flags: string, description: string): Option {
  return new Option(flags, `by hand: ${description}`).conflicts("vtn");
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

function addressIn(text: string): string {
  if (isAddress(text) && BigInt(getAddress(text)) !== 0n) return getAddress(text);
  throw new InvalidArgumentError("It must be an address, with the right checksum if it has capital letters.");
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

// Verbs

async function open(party: Party, options: Options): Promise<Work> {
  const plan = await openPlan(party, {
    siteId: options.site!,
    kind: KINDS[options.kind],
    name: options.name,
    mwhCapAssets: amountOf(options.cap, party.asset.decimalCount),
    minEvidenceClass: BigInt(options.evidenceClass),
    toleranceBps: BigInt(Math.round(options.tolerance * 100)),
    utcOffsetSec: BigInt(Math.round(options.utcOffset * HOUR_SEC)),
  });
  return {
    ...plan,
    finish: (events) => ({ programmeId: events.find((one) => one.name === "ProgrammeOpened")?.args.programmeId }),
  };
}

async function announce(party: Party, options: Options): Promise<Work> {
  const plan = await (options.vtn === undefined ? announceByHand : announceFetched)(party, options);
  return {
    ...plan,
    finish: (events) => ({
      eventIds: events.flatMap((one) => (one.name === "EventAnnounced" ? one.args.eventId : [])),
    }),
  };
}

async function announceByHand(party: Party, options: Options): Promise<Work> {
  const when = "to announce an event by hand, or name an OpenADR server with --vtn";
  const event = {
    name: options.name,
    startEpoch: needed(options.from, "--from", when),
    hourCount: BigInt(needed(options.hours, "--hours", when)),
    wantedWh: needed(options.kwh, "--kwh", when),
    mwhPriceAssets: amountOf(needed(options.price, "--price", when), party.asset.decimalCount),
  };
  const programme = ownProgramme(party, options.programme);
  const known = announcedAs(party, programme, event.name);
  if (known !== undefined)
    throw new Failure("Power_Announced", `event ${known.eventId} has this name already; give a new event another name`);
  checkAnnouncement(party, programme, event);
  return await announcePlan(party, programme, [event]);
}

async function announceFetched(party: Party, options: Options): Promise<Work> {
  const { price, program, shedKw: shedKW, loadKw: loadKW } = options;
  const budget = needed(options.budget, "--budget", "to limit what the server's events may cost");
  if (price !== undefined) amountOf(price, party.asset.decimalCount); // refuses what is no amount
  return await fetchedPlan(party, venOf(options), {
    programmeId: options.programme,
    program,
    agreed: { shedKW, loadKW, priceUsdPerMWh: price === undefined ? undefined : Number(price) },
    budgetAssets: amountOf(budget, party.asset.decimalCount),
  });
}

async function commit(party: Party, { event, lot, kwh, windows: file }: Options): Promise<Work> {
  checkWindows(file);
  return {
    ...(await commitPlan(party, event, lot, kwh!)),
    finish: async (events) => {
      writeWindows(await openProgrammes(party.provider, party.deployment), file, [lot]);
      return { commitmentId: events.find((one) => one.name === "LotCommitted")?.args.commitmentId, windowsFile: file };
    },
  };
}

async function windows(context: PowerContext, { lots, windows: file }: Options): Promise<object> {
  for (const lotId of lots) await lotIn(context, lotId);
  checkWindows(file);
  return { windowsFile: file, windowCount: writeWindows(context, file, lots).length };
}

async function settle(party: Party, { commitment }: Options): Promise<Work> {
  return {
    ...(await settlePlan(party, commitment)),
    finish: async () => ({
      commitment: commitmentIn(await openProgrammes(party.provider, party.deployment), commitment),
    }),
  };
}

async function report(context: PowerContext, options: Options): Promise<object> {
  const ven = venOf(options);
  const settled = settledReport(context, options.event, options.clientId!);
  const shown = { dryRun: options.dryRun === true, openAdrEvent: settled.report.eventID, lots: settled.lots };
  return shown.dryRun ? shown : { ...shown, ...(await ven.report(settled.report)) };
}

/** With `--json`, the items are those of the API. A terminal has room for only some of their fields. */
function list({ book }: PowerContext, { site, limit, json }: Options): object {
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
