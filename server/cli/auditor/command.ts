import { Command, InvalidArgumentError, Option } from "commander";

import { ATTESTING_LOSSES } from "../../actions/auditor/gate.ts";
import { CollateralQuerySchema, LIFE_MONTH_COUNT, MAX_SAMPLE_COUNT, SAMPLE_COUNT } from "../../schemas/papers.ts";
import { OPINIONS } from "../../protocol/auditStatement.ts";
import { INVENTORY_DAYS, MAX_INVENTORY_DAYS } from "../../audit/inventory.ts";
import { BPS, EPOCH_SEC, formatAssets } from "../../protocol/units.ts";
import { typedAddress } from "../../wording/typedAddress.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { typedDay, typedTime } from "../../wording/typedTime.ts";
import { withAccepting } from "../accepting.ts";
import { apiOption, usingDefaultApiIf } from "../apiOption.ts";
import { wholeNumber, wholeOption, withKey, withPlace, type SendingOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withListSources } from "../deviceLists.ts";
import { argumentOf } from "../typedArgument.ts";
import { addActions } from "../groupVerbs.ts";
import { flatJson, printVerbResult, runSending, type VerbContext, type VerbResult, type VerbStyle } from "../verb.ts";
import { checkEnergy, monthIn } from "./energy.ts";
import { proveOneHour } from "./hour.ts";
import { attestInventory } from "./inventory.ts";
import { checkPayments, checkReserves, listAccess, searchBoard } from "./lookups.ts";
import { savePapers } from "./papers.ts";
import { withApi } from "./portalApi.ts";
import { listStatements, publishText, recordStatement } from "./statements.ts";

const AUDITOR: VerbStyle = {
  whose: "auditor",
  json: (json) => ({ ...flatJson(json), txHash: json.dryRun ? null : json.transactions[0] }),
};

const FACILITY = ["--facility <address or name>", "the facility; needed if there are several"] as const;
const FINDINGS = ["--findings <file>", "text file with your findings"] as const;
const INVOICES = [
  "--invoices <files...>",
  "a list (CSV) with the columns lot, invoice and amount, and the invoices themselves; checks the registered cost",
] as const;
const NAME_RULE = "give one line of up to 200 characters";
const GPU = ["--gpu <name>", "UUID, serial or attestation id of a GPU"] as const;

/** `rackbond auditor`: what the auditor's pages of the portal do (docs/guide/auditor.md). */
export function auditorCommand(): Command {
  const command = new Command("auditor").description(DESCRIPTIONS.auditor);
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- each verb has options of its own
  const sending = <O extends SendingOptions>(
    name: string,
    description: string,
    work: (context: VerbContext, options: O) => Promise<VerbResult>,
  ) =>
    withApi(withKey(command.command(name), AUDITOR.whose))
      .description(description)
      .action((options: O, own: Command) => runSending(options, own, AUDITOR, (context) => work(context, options)));
  const printing =
    <O extends { readonly json?: boolean }>(work: (options: O) => Promise<VerbResult>) =>
    async (options: O) =>
      printVerbResult(await work(options), options.json === true);
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- each verb has options of its own
  const reading = <O extends { readonly json?: boolean }>(
    name: string,
    description: string,
    work: (options: O) => Promise<VerbResult>,
  ) =>
    withApi(command.command(name))
      .description(description)
      .option("--json", "print the result as one line of JSON")
      .action(printing(work));

  const inventory = sending(
    "inventory",
    "compare your own list of GPUs with a lot, and attest level 1 if nothing differs",
    attestInventory,
  )
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .requiredOption("--list <file>", "your list (CSV) with the columns uuid and serial; a row for each GPU")
    .option(...INVOICES)
    .addOption(
      wholeOption(
        "--valid-days <n>",
        `days that the attestation counts; at most ${MAX_INVENTORY_DAYS}`,
        BigInt(INVENTORY_DAYS),
      ),
    )
    .option("--out <folder>", "folder for the evidence; its hash is the file's name", "evidence");
  withAccepting(withListSources(inventory), ...ATTESTING_LOSSES);
  reading("search", "show the lots in which a GPU is and was registered", searchBoard).requiredOption(...GPU);
  withPlace(command.command("hour"))
    .description("prove one GPU's hour against your own node of the chain")
    .option("--proof <file>", "a proof file, from the portal or from working papers")
    .addOption(new Option(...GPU).conflicts("proof"))
    .addOption(
      new Option("--hour <time>", "hour in UTC, as 2026-01-31T13:00; default: the newest")
        .argParser(hourIn)
        .conflicts("proof"),
    )
    .addOption(apiOption("which gives the proof for --gpu, and the lot's identities"))
    .option("--out <file>", "save the proof in this file")
    .hook(
      "preAction",
      usingDefaultApiIf((own) => own.getOptionValue("proof") === undefined),
    )
    .action(printing(proveOneHour));
  reading("payments", "recompute a facility's payment dates, with the formula of each step", checkPayments).option(
    ...FACILITY,
  );
  withApi(withPlace(command.command("energy")))
    .description("recompute a month's budgeted and metered energy from your own node and the signed budget")
    .option(...FACILITY)
    .option(
      "--month <month>",
      "month in UTC, as 2026-01; default: the newest, or the one before in its first week",
      monthIn,
    )
    .action(printing(checkEnergy));
  const reserves = reading(
    "reserves",
    "compare what each contract owes with the tokens that it holds, and each attested lot with its registration",
    checkReserves,
  );
  withAccepting(reserves, "partial");
  reading("access", "list who may call each restricted function, and after which delay", listAccess);
  sending("statement", "sign a statement, record it on the chain, and publish its text", recordStatement)
    .requiredOption("--subject <what>", "telemetry, or the address or name of a facility")
    .addOption(new Option("--opinion <opinion>", "your opinion").choices(OPINIONS).makeOptionMandatory())
    .requiredOption(...FINDINGS)
    .option(...INVOICES)
    .option("--out <folder>", "with --invoices: folder for the whole text; its hash is the file's name", "evidence")
    .option(
      "--from <hour>",
      "first hour in UTC, as 2026-01-01T00:00; default: 23 hours before the last, or the subject's first",
      hourIn,
    )
    .option("--to <hour>", "last hour in UTC; default: the newest that is reported", hourIn);
  reading("statements", "list the recorded statements with their texts", listStatements);
  reading("publish", "publish the text of a statement that is recorded already", publishText).requiredOption(
    ...FINDINGS,
  );
  reading(
    "papers",
    "save a facility's working papers, or the collateral report of a lien holder or lot: a PDF, a workbook, CSV files and proofs",
    savePapers,
  )
    .addOption(new Option(...FACILITY).conflicts(["holder", "lot"]))
    .option("--holder <address>", "save the collateral report of this lien holder", (text) =>
      argumentOf(typedAddress(text)),
    )
    .option("--lot <id>", "save the collateral report of this lot", (text) => String(wholeNumber(text)))
    .option(
      "--from <day>",
      "first day in UTC, as 2026-01-01; default: the facility's first, or for collateral the month's",
      dayIn,
    )
    .option(
      "--to <day>",
      "last day in UTC, which the balances are of; default: the chain's today, or for collateral the month's last",
      dayIn,
    )
    .option(
      "--life-months <count>",
      `months over which collateral is depreciated; default: ${LIFE_MONTH_COUNT}`,
      asQuery("lifeMonths", "name a whole number from 1 to 999"),
    )
    .option("--advance-rate <percent>", "share of the eligible collateral that may be borrowed, as 65%", advanceRateIn)
    .option("--lender <name>", "the lien holder's name; default: that of its profile", asQuery("lender", NAME_RULE))
    .option("--borrower <name>", "the operator's name; default: that of its profile", asQuery("borrower", NAME_RULE))
    .option(
      "--samples <count>",
      `GPU-hours in the sample; default: ${SAMPLE_COUNT}`,
      asQuery("samples", `name a whole number up to ${MAX_SAMPLE_COUNT}`),
    )
    .option(
      "--seed <text>",
      "text from which the sample is drawn; default: the hash of the period's last report",
      asQuery("seed", "use up to 80 letters, digits, dots and hyphens"),
    )
    .option("--out <folder>", "a new folder for the papers", "working-papers");
  addActions(command, AUDITOR);
  return command;
}

/** A bare 0.65 is refused, because it is more likely meant as 65 % than as 0.65 %. */
function advanceRateIn(text: string): string {
  const typed = bpsIn(text);
  if (typed.kind === "amount" && typed.units > 100n && typed.units <= BPS) return formatAssets(typed.units, 2);
  throw new InvalidArgumentError("name a percentage above 1 and up to 100, as 65%");
}

function dayIn(text: string): string {
  return argumentOf(typedDay(text));
}

/** Checks an option as the API checks the parameter of the same name. */
function asQuery(name: keyof typeof CollateralQuerySchema.properties, remedy: string): (text: string) => string {
  const { pattern } = CollateralQuerySchema.properties[name] as unknown as { pattern: string };
  return (text) => {
    if (!new RegExp(pattern).test(text)) throw new InvalidArgumentError(remedy);
    return text;
  };
}

/** The epoch of an hour in UTC, such as 2026-01-31T13:00, or of its number. */
export function hourIn(text: string): bigint {
  if (/^[1-9][0-9]{5}$/.test(text)) return BigInt(text);
  const { value: at = 0, fault, meanings } = typedTime(text.replace(/(?<=-\d\d[T ]\d\d)Z?$/, ":00"));
  if (meanings !== undefined) throw new InvalidArgumentError(fault.en);
  if (at === 0 || BigInt(at) % EPOCH_SEC !== 0n)
    throw new InvalidArgumentError("name a whole hour in UTC, as 2026-01-31T13:00, or the number of its epoch");
  return BigInt(at) / EPOCH_SEC;
}
