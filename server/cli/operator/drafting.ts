import { randomBytes } from "node:crypto";

import { InvalidArgumentError, Option, type Command } from "commander";
import { ZeroAddress } from "ethers";

import { Failure } from "../../base/failure.ts";
import type { LeaseDraft, LeaseTermsJson } from "../../protocol/api/drafts.ts";
import { approvals } from "../../protocol/approvals.ts";
import { countryText, hexOf } from "../../protocol/bytes.ts";
import { EFFICIENCY_METRICS, PRICINGS } from "../../protocol/lease.ts";
import { contractTerms, openingAssets, signTerms, termsDigest, termsFaults } from "../../protocol/leaseTerms.ts";
import { DRAFT_FAULT_WORDS } from "../../protocol/leasing/draftFaultWords.ts";
import {
  USUAL,
  fieldOf,
  termsFromFields,
  type DraftFields,
  type DraftField,
  type StepFields,
} from "../../protocol/leasing/draftFields.ts";
import { TERM_WORDS, termLines, type ShownTerms } from "../../protocol/leasing/termLines.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { domainOf } from "../../protocol/typed.ts";
import { wholeNumber, withKey, type SendingOptions } from "../commandContext.ts";
import { knownLot } from "./enrol.ts";
import { apiAt, type ApiClient } from "../../base/apiClient.ts";
import {
  apiOption,
  chainTimeAt,
  lookOf,
  runVerb,
  twoMeanings,
  withLot,
  type Formatter,
  type VerbContext,
} from "./verb.ts";

// A lease before it is on the chain: the operator drafts it, the lessee signs it, and the operator opens it. The portal's
// server keeps the draft, so either party may use the portal or the command line.

type ApiOptions = SendingOptions & { readonly api: string };
type ChoiceOptions = ApiOptions & { readonly draft?: string; readonly lot?: bigint };

/** The options for the fields of a draft. They are named as the fields of the portal's form, and have its defaults. */
const FIELD_OPTIONS: Readonly<Record<Exclude<DraftField, "lotId">, readonly [flags: string, what: string]>> = {
  lessee: ["--lessee <address>", "account of the lessee"],
  startDay: ["--start <date>", "first day, YYYY-MM-DD (UTC); default: tomorrow"],
  months: ["--months <count>", "length of the lease"],
  pricing: ["--pricing <kind>", "fixed rent, by use, or by use at the compute index"],
  baseRent: ["--rent <amount>", "TakeOrPay: rent per month"],
  prepaidMonths: ["--prepaid-months <count>", "TakeOrPay: months paid in advance"],
  gpuHourRate: ["--rate <amount>", "Metered: rate per GPU-hour"],
  indexShare: ["--index-share <percent>", "IndexLinked: share of the index"],
  indexFloor: ["--index-floor <amount>", "IndexLinked: lowest rate per GPU-hour"],
  indexCap: ["--index-cap <amount>", "IndexLinked: highest rate per GPU-hour"],
  deposit: ["--deposit <amount>", "deposit"],
  dueDays: ["--due-days <count>", "time to pay"],
  lateFee: ["--late-fee <percent>", "late fee per year"],
  cureDays: ["--grace-days <count>", "grace period before default"],
  sla: ["--service-levels <list>", 'availability:credit in percent, or "none" (default: 99:10,95:25)'],
  metric: ["--efficiency <metric>", "metric of the efficiency target"],
  target: ["--target <number>", "target value of that metric"],
  sharedSaving: ["--shared <percent>", "shared part of the cost difference"],
  maxSaving: ["--max-shared <percent>", "at most, of the rent"],
  kWhRate: ["--kwh-price <amount>", "price per kWh"],
  minMonths: ["--min-months <count>", "earliest end"],
  noticeDays: ["--notice-days <count>", "notice"],
  terminationFee: ["--termination-fee <amount>", "fee per remaining month"],
  renewalMonths: ["--renewal-months <count>", "possible renewal"],
  renewalRent: ["--renewal-rent <percent>", "rent after the renewal"],
  purchase: ["--purchase-price <amount>", "price at which the lessee may buy the lot; 0 for none"],
  countries: ["--countries <names>", "allowed countries, separated by commas; default: all"],
  bucket: ["--rating <count>", "credit rating of the lessee; 0 is the best"],
  isTripleNet: ["--triple-net", "the lessee pays the operating costs"],
  isRelated: ["--related", "the lessee is a related party"],
  documentHash: ["--document-hash <hash>", "keccak256 of the legal contract"],
};

/** Adds the verbs for drafts to `rackbond operator lease`. */
export function addDrafting(lease: Command): void {
  const verb = (name: string, whose: string) =>
    withKey(lease.command(name), whose).addOption(apiOption("which keeps the drafts").makeOptionMandatory());
  const chosen = (command: Command) =>
    command
      .option("--draft <id>", "id of the draft", draftIdOf)
      .option("--lot <id>", "in place of --draft: the only such draft of this lot", wholeNumber);
  const drafting = withLot(verb("draft", "operator"))
    .description("draft a lease, for its lessee to sign")
    .action(draft);
  for (const [field, [flags, what]] of Object.entries(FIELD_OPTIONS))
    drafting.addOption(fieldOption(field, flags, what));
  verb("drafts", "operator")
    .description("show the drafts of this key with all their terms; sends nothing")
    .action(list);
  verb("sign", "lessee")
    .description("sign a draft as its lessee, and allow the lease contract to take deposit and advance rent")
    .requiredOption("--draft <id>", "id of the draft, which is the hash of its terms", draftIdOf)
    .action(sign);
  chosen(verb("open", "operator")).description("open a lease that its lessee has signed").action(open);
  chosen(verb("withdraw", "operator"))
    .description("withdraw a draft as either party; a lessee that has signed also voids its signature on the chain")
    .action(withdraw);
}

function fieldOption(field: string, flags: string, what: string): Option {
  const option = new Option(flags, what);
  option.attributeName = () => field;
  if (field === "sla") return option.argParser(stepsOf);
  if (field === "lessee") return option.makeOptionMandatory();
  if (field === "pricing" || field === "metric") option.choices(field === "pricing" ? PRICINGS : EFFICIENCY_METRICS);
  const usual = USUAL[field as DraftField];
  return typeof usual === "string" && usual !== "" ? option.default(usual) : option;
}

function stepsOf(text: string): StepFields[] {
  if (text === "none") return [];
  return text.split(",").map((step) => {
    const [availability, credit, ...rest] = step.split(":");
    if (availability === undefined || credit === undefined || rest.length > 0)
      throw new InvalidArgumentError('must be pairs such as 99:10,95:25, or "none"');
    return { availability, credit };
  });
}

function draftIdOf(text: string): string {
  if (!/^0x[0-9a-f]{64}$/i.test(text)) throw new InvalidArgumentError("must be 0x and 64 hexadecimal digits");
  return text.toLowerCase();
}

/** All terms as lines for people. */
export function linesOfTerms(terms: ShownTerms, look: Formatter): string[] {
  return termLines(terms, { ...look, words: TERM_WORDS }).map(({ label, text }) => `  ${label}: ${text}`);
}

async function draft(options: ApiOptions & Partial<DraftFields> & { lot: bigint }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const portal = await signedIn(options, context);
    const look = await lookOf(context, context.deployment.addresses.asset);
    const terms = await checkedTerms(context, options, look);
    const draftId = termsDigest(domainOf(await context.contracts.leases.eip712Domain()), terms);
    if (!context.isDryRun) await portal.request("POST", "v1/lease-drafts", { terms });
    return { result: { draftId, terms }, lines: [`draftId: ${draftId}`, ...linesOfTerms(terms, look)] };
  });
}

/** The terms that the options say. Refuses them with all that is wrong, each fault under its option. */
async function checkedTerms(context: VerbContext, options: Partial<DraftFields> & { lot: bigint }, look: Formatter) {
  const { contracts, deployment, signer } = context;
  const { registry } = contracts;
  const { lot: lotId } = options;
  const { operator } = await knownLot(contracts, lotId);
  demand(operator === signer.address, "Draft_NotOperator", { lotId, address: signer.address, operator });
  const [holder, nowAt] = [await registry.lienHolder(lotId), await chainTimeAt(context)];
  const payee = holder === ZeroAddress ? operator : holder;
  const tomorrow = new Date((Number(nowAt) + 86_400) * 1000).toISOString().slice(0, 10);
  const assetDecimalCount = look.decimalCount;
  const terms = termsFromFields(
    { ...USUAL, startDay: tomorrow, ...options, lotId: String(lotId) },
    {
      payee,
      assetDecimalCount,
      asset: look.asset,
      indexSource: deployment.addresses.computeIndex,
      salt: hexOf(randomBytes(32)),
    },
  );
  const refuse = (faults: readonly (readonly [DraftField, string])[]) => {
    const flagOf = (field: DraftField) => (field === "lotId" ? "--lot" : FIELD_OPTIONS[field][0].split(" ")[0]);
    return new Failure("Config_Terms", faults.map(([field, what]) => `${flagOf(field)}: ${what}`).join("\n"));
  };
  if (Array.isArray(terms))
    throw refuse(
      terms.map(({ at, what, meanings }) => [at, meanings ? twoMeanings(meanings) : DRAFT_FAULT_WORDS[what]]),
    );
  const [country, isRetired] = [countryText(await registry.country(lotId)), await registry.isRetired(lotId)];
  const faults = termsFaults(terms, { nowAt, payee, country, isRetired, assetDecimalCount });
  const sentences: Partial<Record<string, string>> = DRAFT_FAULT_WORDS;
  if (faults.length > 0) throw refuse(faults.map(({ at, code }) => [fieldOf(at), sentences[code] ?? code]));
  return terms;
}

const STATES = {
  Drafted: "waiting for the lessee",
  Signed: "signed",
  Opened: "opened",
  Withdrawn: "withdrawn",
} as const;

async function list(options: ApiOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const drafts = await (await signedIn(options, context)).list<LeaseDraft>("v1/lease-drafts", "before");
    const lines: string[] = [];
    for (const { draftId, state, terms } of drafts) {
      lines.push(`draft ${draftId} of lot ${terms.lotId}: ${STATES[state]}`);
      if (state === "Drafted" || state === "Signed")
        lines.push(...linesOfTerms(terms, await lookOf(context, terms.asset)));
    }
    return { result: { drafts }, lines: drafts.length === 0 ? ["there are no drafts"] : lines };
  });
}

async function sign(options: ChoiceOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { contracts, deployment, signer } = context;
    const portal = await signedIn(options, context);
    const { draftId, terms } = await draftIn(portal, context, options, ["Drafted", "Signed"]);
    demand(terms.lessee === signer.address, "Draft_NotLessee", { lessee: terms.lessee, address: signer.address });
    const look = await lookOf(context, terms.asset);
    const assets = openingAssets(terms);
    await look.demandBalance(signer.address, assets);
    await context.resume();
    if (!context.isDryRun) {
      const owner = { contracts, account: signer.address };
      for (const call of await approvals(owner, terms.asset, deployment.addresses.leases, assets))
        await context.send(call);
      const signature = await signTerms(signer, domainOf(await contracts.leases.eip712Domain()), terms);
      await portal.request("POST", `v1/lease-drafts/${draftId}/signature`, { signature });
    }
    return {
      result: { draftId, terms, openingAssets: String(assets), signed: !context.isDryRun },
      lines: [`draftId: ${draftId}`, ...linesOfTerms(terms, look), `to pay at the start: ${look.inWords(assets)}`],
    };
  });
}

async function open(options: ChoiceOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { leases } = context.contracts;
    const { draftId, terms, signature } = await draftIn(await signedIn(options, context), context, options, ["Signed"]);
    await context.resume();
    await context.send(leases.open.populateTransaction(contractTerms(terms), signature ?? "0x"));
    return { result: { draftId, leaseId: context.isDryRun ? null : String(await leases.leaseOf(terms.lotId)) } };
  });
}

async function withdraw(options: ChoiceOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const portal = await signedIn(options, context);
    const { draftId, terms, signedAt } = await draftIn(portal, context, options, ["Drafted", "Signed", "Withdrawn"]);
    if (signedAt !== null && terms.lessee === context.signer.address) await voidSignature(context, terms);
    if (!context.isDryRun) await portal.request("DELETE", `v1/lease-drafts/${draftId}`);
    return { result: { draftId, withdrawn: !context.isDryRun } };
  });
}

async function voidSignature(context: VerbContext, terms: LeaseTermsJson): Promise<void> {
  await context.resume();
  const call = context.contracts.leases.withdrawTerms.populateTransaction(contractTerms(terms));
  const answer = await answerOrRefusal(context.send(call));
  if (answer instanceof Refusal && answer.code !== "Lease_TermsWithdrawn") throw answer;
}

async function signedIn({ api }: ApiOptions, { signer }: VerbContext): Promise<ApiClient> {
  const portal = apiAt(api);
  await portal.signIn(signer);
  return portal;
}

/** The draft that the options name, in one of some states. Its terms are checked against its id. */
async function draftIn(
  portal: ApiClient,
  { contracts }: VerbContext,
  { draft: draftId, lot }: ChoiceOptions,
  states: readonly LeaseDraft["state"][],
): Promise<LeaseDraft> {
  if ((draftId === undefined) === (lot === undefined)) throw new Failure("Config_Missing", "give --draft or --lot");
  const named =
    draftId === undefined
      ? (await portal.list<LeaseDraft>("v1/lease-drafts", "before", { lotId: String(lot) })).filter(
          ({ state }) => state === "Drafted" || state === "Signed",
        )
      : [await portal.request<LeaseDraft>("GET", `v1/lease-drafts/${draftId}`)];
  const [found, ...others] = named.filter(({ state }) => states.includes(state));
  if (found === undefined || others.length > 0) {
    const there = named.map((one) => `draft ${one.draftId} is ${STATES[one.state]}`).join("; ");
    const remedy = found === undefined ? "" : "; name one with --draft";
    throw new Failure("Draft_NotFitting", `${there || `lot ${lot} has no open draft`}${remedy}`);
  }
  const digest = termsDigest(domainOf(await contracts.leases.eip712Domain()), found.terms);
  if (digest !== (draftId ?? found.draftId))
    throw new Failure("Draft_OtherTerms", "the server gave terms that are not those of this draft; nothing was signed");
  return found;
}
