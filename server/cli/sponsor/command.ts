import { writeFileSync } from "node:fs";

import { Command } from "commander";

import type { Plan } from "../../actions/action.ts";
import { drawOnLot, START_ACTIONS } from "../../actions/operator/financing.ts";
import { listApplications } from "../../actions/openLists.ts";
import {
  hashApplication,
  isApplicationHash,
  isBindingName,
  readApplicationId,
} from "../../actions/sponsor/applicationHash.ts";
import { planClosing, planDrafting, planSubmission } from "../../actions/sponsor/applying.ts";
import { planApproval } from "../../actions/sponsor/approval.ts";
import { dossierOf, type Dossier } from "../../actions/sponsor/dossier.ts";
import { LAUNCH_LOSSES } from "../../actions/sponsor/launchStops.ts";
import { progressOf, STAGE_TITLES, type Stage } from "../../actions/sponsor/progress.ts";
import { planProspectus } from "../../actions/sponsor/prospectus.ts";
import { compareLots, demandShownLots, rememberLots } from "../../actions/sponsor/seenApplications.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { defaultPayeesOf, payeesOf } from "../../model/deal/budget.ts";
import { isReadOtherwise, rulesOf } from "../../model/deal/application.ts";
import { withDocuments } from "../../model/deal/documents.ts";
import { apiOption } from "../apiOption.ts";
import { wholeNumber, withKey, type SendingOptions } from "../commandContext.ts";
import { withAccepting } from "../accepting.ts";
import { readDealWithNotes } from "../deploy/facilityDeal.ts";
import { accountIn, accountsIn, lotsIn } from "../deploy/flags.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { DOCUMENTS_OPTION, readDocument, readDocuments } from "../papers/documentFile.ts";
import { indented, tableLines } from "../printer.ts";
import {
  addAction,
  flatJson,
  runSending,
  runWithKey,
  signedIn,
  type KeyContext,
  type VerbResult,
  type VerbStyle,
} from "../verb.ts";
import { statusCommand } from "./status.ts";

const SPONSOR: VerbStyle = {
  whose: "sponsor",
  titles: { applicationId: "applicationId", applicationHash: "applicationHash" },
  json: flatJson,
  isRepeatable: true,
};

/** Each verb reads only the flags that it declares. */
interface Flags extends SendingOptions {
  readonly api: string;
  /** Its id or its hash. */
  readonly application: bigint | string;
  readonly deal: string;
  readonly lessees: string[];
  readonly operator?: string;
  readonly payees?: string[];
  readonly asset?: string;
  readonly contracts?: string[];
  readonly documents?: string[];
  readonly lots: bigint[];
  readonly reason: string;
  readonly save?: string;
}

/** `rackbond sponsor`: the way from a deal file to a facility that has drawn, for all who take part in it. */
export function sponsorCommand(): Command {
  const command = new Command("sponsor").description(DESCRIPTIONS.sponsor);
  const verb = (name: string, about: string) =>
    withKey(command.command(name).description(about), SPONSOR.whose).addOption(apiOption().makeOptionMandatory());
  const verbOfOne = (name: string, about: string) =>
    verb(name, about).requiredOption(
      "--application <id>",
      "hash that the submission printed; its id is enough to show or close it, or on a local chain",
      (text) => (isApplicationHash(text.toLowerCase()) ? text.toLowerCase() : wholeNumber(text)),
    );

  withAccepting(verb("submit", "submit a deal file to the risk manager and the issuer"), "inDefault")
    .requiredOption("--deal <file>", "deal file; `rackbond deal` writes and checks one")
    .requiredOption("--lessees <addresses>", "account of each lease's lessee, comma-separated", accountsIn)
    .option("--operator <address>", "account that registers and runs the lots; default: this key", accountIn)
    .option(
      "--payees <addresses>",
      "account of each fee's payee, comma-separated; default: this key, and the operator for operating costs",
      accountsIn,
    )
    .option("--asset <address>", "the deal's token, if several are listed for its currency", accountIn)
    .option(
      "--lots <ids>",
      "compare the file with these lots now, one for each of its lots; default: when they are named",
      lotsIn,
    )
    .option("--contracts <files...>", "legal contract of each lease, or the word none; only its hash is sent")
    .option(...DOCUMENTS_OPTION)
    .action(sending(submission));
  verb("list", "list this key's applications; the staff see all").action(reading(list));
  verbOfOne("show", "say how far an application has come, and whose turn it is")
    .option("--save <file>", "write its deal to this new file")
    .action(reading(show));
  withAccepting(
    verbOfOne("draft", "name the deal's lots, and draft their leases from its file; needs the operator's key"),
    "unallocated",
  )
    .requiredOption("--lots <ids>", "one id for each lot of the deal, comma-separated", lotsIn)
    .action(sendingFor((context, dossier, { lots }) => planDrafting(context, dossier, lots.map(String))));
  withAccepting(
    verbOfOne("approve", "propose what an application asks of this key's role, or make the call after the delay"),
    ...LAUNCH_LOSSES,
  ).action(
    sendingFor(async (context, dossier) => {
      await demandShownLots(context, dossier);
      return await planApproval(context, dossier);
    }),
  );
  verbOfOne("close", "withdraw or decline an application")
    .requiredOption("--reason <text>", "one line for the other parties")
    .action(
      sending((context, { application, reason }) =>
        planClosing(context, readApplicationId(String(application)), reason),
      ),
    );
  verbOfOne("prospectus", "sign and publish a first prospectus that is made from the deal file")
    .option(...DOCUMENTS_OPTION)
    .action(
      sendingFor(async (context, dossier, flags) =>
        planProspectus(context, dossier, await readDocuments(flags.documents)),
      ),
    );
  for (const action of [...START_ACTIONS, drawOnLot]) addAction(command, SPONSOR, action);
  return command.addCommand(statusCommand());
}

function sending(planOf: (context: KeyContext, flags: Flags) => Promise<Plan>) {
  return (flags: Flags, own: Command) =>
    runSending(flags, own, SPONSOR, async (context) => {
      await signedIn(context);
      return await context.carryOut(() => planOf(context, flags));
    });
}

/** For a verb whose plan is made from an application. */
function sendingFor(planOf: (context: KeyContext, dossier: Dossier, flags: Flags) => Promise<Plan>) {
  return sending(async (context, flags) => {
    if (!isBindingName(context, String(flags.application)))
      throw new Failure(
        "Config_ApplicationHash",
        "under an application's id, a false portal could give you another deal or other parties; give --application the applicationHash that its submission printed, which you get from the sponsor",
      );
    const dossier = await dossierOf(context, String(flags.application));
    const { warnings = [], ...plan } = await planOf(context, dossier, flags);
    return { ...plan, warnings: [...warnings, ...(await compareLots(context, dossier))] };
  });
}

function reading(work: (context: KeyContext, flags: Flags) => Promise<VerbResult>) {
  return (flags: Flags, own: Command) =>
    runWithKey(flags, own, SPONSOR, async (context) => {
      await signedIn(context);
      return await work(context, flags);
    });
}

async function submission(context: KeyContext, flags: Flags): Promise<Plan> {
  const deal = readDealWithNotes(flags.deal);
  const { leases } = deal;
  const { lessees, operator = context.account } = flags;
  const payees = payeesOf(deal, flags.payees ?? defaultPayeesOf(deal, context.account, operator), operator);
  const { contracts = leases.map(() => "none") } = flags;
  if (contracts.length !== leases.length)
    throw new Failure(
      "Config_Document",
      `--contracts needs one file, or the word none, for each lease (${leases.length}), with spaces between them; give them in the order of the leases`,
    );
  const files = {
    contracts: await Promise.all(
      contracts.map(async (file) => (file === "none" ? undefined : await readDocument(file))),
    ),
    documents: await readDocuments(flags.documents),
  };
  return await planSubmission(
    context,
    { deal: withDocuments(JSON.stringify(readJsonFile(flags.deal), null, 2), files), operator, lessees, payees },
    flags.asset,
    flags.lots,
  );
}

/** Anybody can submit applications. */
const MAX_LISTED_COUNT = 10_000;

async function list({ api }: KeyContext): Promise<VerbResult> {
  const newest = await listApplications(api!, {}, MAX_LISTED_COUNT + 1);
  const applications = newest.slice(0, MAX_LISTED_COUNT);
  if (newest.length > MAX_LISTED_COUNT) {
    const lastId = BigInt(applications.at(-1)!.applicationId);
    const known = await listApplications(api!, { sponsorHasFacility: "true" });
    applications.push(...known.filter(({ applicationId }) => BigInt(applicationId) < lastId));
    process.stderr.write(
      `Note: Beyond the newest ${MAX_LISTED_COUNT} applications, only those of sponsors with a facility are listed. GET /v1/applications has all.\n`,
    );
  }
  const rows = applications.map((one) => [
    one.applicationId,
    one.title,
    one.sponsor,
    one.facility ?? (one.closing === null ? "open" : "closed"),
  ]);
  const lines =
    rows.length === 0 ? ["There is no application."] : tableLines(["id", "deal", "sponsor", "facility"], rows);
  return { json: { applications }, lines };
}

async function show(context: KeyContext, { application, api, save }: Flags): Promise<VerbResult> {
  const dossier = await dossierOf(context, String(application));
  const { deal: _deal, unit: _unit, hash, file, ...facts } = dossier;
  const { stages, warnings: differences } = await progressOf(context, dossier);
  const otherLots = await compareLots(context, dossier);
  const warnings = [...differences, ...otherLots];
  // An operator keeps being told if the portal has other lots than it named, and gets no steps to let them.
  const isOperator = dossier.operator === context.account;
  const hasMoves = !isOperator || dossier.facility !== null || otherLots.length === 0;
  if (dossier.lotIds.length > 0 && !isOperator) rememberLots(context, dossier.applicationId, dossier.lotIds);
  try {
    if (save !== undefined && !context.isDryRun) writeFileSync(save, `${file.trimEnd()}\n`, { flag: "wx" });
  } catch (error) {
    throw new Failure("Config_Deal", `cannot write the deal (${messageOf(error)}); give --save a new file`);
  }
  if (save !== undefined && isReadOtherwise(file, rulesOf(dossier)))
    process.stderr.write(
      "Warning: This application keeps the deal that an earlier version read from its file. Commands read the saved file by today's rules, so take its credit report from the application's page in the portal.\n",
    );
  // The hash of the portal's own answer checks nothing, unless the reader has the deal that it stands for.
  const hasDeal = isBindingName(context, String(application)) || save !== undefined;
  const applicationHash = hash ?? (hasDeal ? hashApplication({ ...dossier, deal: file }) : undefined);
  const told = stages.map((stage) => ({
    name: stage.name,
    state: stage.state,
    lines: stageLines(hasMoves ? stage : { ...stage, moves: [] }, api),
  }));
  return {
    json: { ...facts, applicationHash, stages: told, warnings: warnings.map(({ en }) => en) },
    lines: [
      `${dossier.deal.title}, sponsored by ${facts.sponsor}`,
      `operator: ${facts.operator}; lessees: ${facts.lessees.join(", ") || "none"}; payees: ${facts.payees.join(", ") || "none"}`,
      ...(applicationHash === undefined ? [] : [`hash of this deal and these parties: ${applicationHash}`]),
      `facility: ${facts.facility ?? "none"}`,
      `lots: ${facts.lotIds.join() || "none"}`,
      ...told.flatMap(({ name, state, lines }) => [`[${state}] ${STAGE_TITLES[name].en}`, ...indented(lines)]),
      ...(stages.at(-1)?.state === "done"
        ? [`Payments and covenants: rackbond sponsor status --facility ${facts.facility} --api ${api}`]
        : []),
      ...warnings.map(({ en }) => `Note: ${en}`),
    ],
  };
}

function stageLines({ lines = [], clauses = [], moves = [], preparations = [] }: Stage, api: string): string[] {
  return [
    ...clauses.map(({ label, text }) => `${label.en}: ${text.en}`),
    ...lines.map(({ en }) => en),
    ...preparations.flatMap(({ by, text, hint, commands }) => [
      hint === undefined ? text.en : `${text.en} ${hint.en}`,
      ...commands.map((command) => `Meanwhile (${by}): rackbond ${command.replace("$API", () => api)}`),
    ]),
    ...moves.map(({ by, command }) => `Next (${by}): rackbond ${command.replace(/ --api$/, () => ` --api ${api}`)}`),
  ];
}
