import { pinned } from "../../actions/action.ts";
import { findingsWithCosts } from "../../actions/auditor/costs.ts";
import { planStatement, publishFindings } from "../../actions/auditor/statements.ts";
import { Failure } from "../../base/failure.ts";
import type { Statement } from "../../schemas/access.ts";
import { MAX_FINDINGS_LENGTH } from "../../schemas/papers.ts";
import type { Opinion } from "../../protocol/auditStatement.ts";
import { utcText } from "../../protocol/calendar.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { readBounded } from "../attest/boundedFiles.ts";
import { keepEvidence } from "../attest/evidenceFile.ts";
import type { SendingOptions } from "../commandContext.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { invoiceFilesAt } from "./invoiceFiles.ts";
import { facilityNamed, openApi, type ApiOptions } from "./portalApi.ts";

// The verbs of `rackbond auditor` that record, publish and list statements.

export interface StatementOptions extends SendingOptions, ApiOptions {
  readonly subject: string;
  readonly from?: bigint;
  readonly to?: bigint;
  readonly opinion: Opinion;
  readonly findings: string;
  readonly invoices?: readonly string[];
  readonly out: string;
}

export async function recordStatement(context: VerbContext, options: StatementOptions): Promise<VerbResult> {
  const { contracts, deployment } = context;
  const written = await findingsIn(options.findings);
  const invoiceFiles = options.invoices && (await invoiceFilesAt(options.invoices));
  const api = openApi(options, context.provider);
  await api.answer("GET", "/v1/statements?limit=1"); // nothing is recorded whose text could not be published
  const { subject: given, opinion } = options;
  // Only an older deployment has a vault.
  const contract = given === "telemetry" || given === "vault" ? deployment.addresses[given] : undefined;
  const subject = contract ?? (await checkedFacility(context, (await facilityNamed(api, given)).address, given));
  const toEpoch = options.to ?? pinned(context, "toEpoch", await contracts.telemetry.lastEpoch());
  const stating = { subject, subjectName: subject, fromEpoch: options.from, toEpoch, opinion, findings: written };
  if (invoiceFiles === undefined) return await context.carryOut(() => planStatement(context, stating));

  const findings = await findingsWithCosts(context, stating, invoiceFiles);
  const makePlan = () => planStatement(context, { ...stating, findings });
  const plan = await makePlan();
  // The signed text differs from the auditor's file, and `auditor publish` needs it to the byte.
  const file = await keepEvidence(options.out, keccakText(findings), findings, "txt");
  const added = findings.slice(written.trimEnd().length).trim().split("\n");
  if (!context.isJson) process.stdout.write(plainLines([...added, `the whole text is in ${file}`]));
  return await context.carryOut(makePlan, { ...plan, preview: { ...plan.preview, file } });
}

/** The portal finds a facility by its name, and the chain must agree. */
async function checkedFacility({ contracts }: VerbContext, address: string, given: string): Promise<string> {
  if (address.toLowerCase() === given.toLowerCase()) return address;
  const facility = contracts.facility(address);
  const length = (await contracts.facilities.isFacility(address)) ? Number(await facility.classCount()) : 0;
  const names = Array.from({ length }, async (_, at) => contracts.classToken(await facility.classToken(at)).name());
  if (length > 0 && facilityNameOf(await Promise.all(names)).toLowerCase() === given.toLowerCase()) return address;
  throw new Failure(
    "Config_Facility",
    "the portal gives this name to a contract that has another one on the chain; name the facility by its address",
  );
}

export async function publishText(options: ApiOptions & { readonly findings: string }): Promise<VerbResult> {
  const text = await findingsIn(options.findings);
  await publishFindings(openApi(options), text, 0);
  const findingsHash = keccakText(text);
  return { json: { findingsHash }, lines: [`published at /v1/findings/${findingsHash}`] };
}

export async function listStatements(options: ApiOptions): Promise<VerbResult> {
  const statements = await openApi(options).list<Statement>("/v1/statements", "before");
  const isTrue = ({ findings, findingsHash }: Statement) => findings === null || keccakText(findings) === findingsHash;
  const lines = statements.flatMap((one) => {
    const state =
      one.withdrawnAt !== null
        ? "withdrawn"
        : one.isHeadOnChain
          ? "valid"
          : "about a report that the chain does not have";
    const text = isTrue(one)
      ? (one.findings ?? "(the text is not published here)")
      : "(the API gives a text that has another hash)";
    return [
      `${one.statementHash}: ${one.opinion}, ${state}`,
      `  by ${one.auditor} about ${one.subject}, ${hoursText(BigInt(one.fromEpoch), BigInt(one.toEpoch))}`,
      ...text
        .trimEnd()
        .split(/\r?\n/)
        .map((line) => `  | ${line}`),
    ];
  });
  return {
    json: { statements },
    lines: [...lines, `statements: ${statements.length}`],
    isAmiss: !statements.every(isTrue),
  };
}

async function findingsIn(file: string): Promise<string> {
  const text = await readBounded(file, 4 * MAX_FINDINGS_LENGTH);
  if (text.trim() === "" || text.length > MAX_FINDINGS_LENGTH)
    throw new Failure(
      "Findings_BadLength",
      `${file} must have a text of 1 to ${MAX_FINDINGS_LENGTH} characters; name a longer report by its hash`,
    );
  return text;
}

function hoursText(fromEpoch: bigint, toEpoch: bigint): string {
  return `the hours from ${utcText(epochStartAt(fromEpoch))} to ${utcText(epochStartAt(toEpoch))}`;
}
