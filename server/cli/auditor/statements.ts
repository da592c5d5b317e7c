import { setTimeout as sleep } from "node:timers/promises";

import { ZeroHash } from "ethers";

import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import type { Statement } from "../../protocol/api/access.ts";
import { MAX_FINDINGS_LENGTH } from "../../protocol/api/papers.ts";
import {
  OPINIONS,
  signStatement,
  statementCall,
  statementHash,
  type Opinion,
} from "../../protocol/audit/auditStatement.ts";
import { utcText } from "../../protocol/calendar.ts";
import { INTERFACES, type Contracts } from "../../protocol/contracts.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { domainOf } from "../../protocol/typed.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { readBounded } from "../attest/boundedFiles.ts";
import type { CommandContext, SendingOptions } from "../commandContext.ts";
import { sendOrTry, sentText, type Outcome } from "./outcome.ts";
import { facilityNamed, openApi, type ApiOptions, type PortalApi } from "./portalApi.ts";

// The verbs of `rackbond auditor` that record, publish, list and withdraw statements.

/** How long the API is given to see the block of a new statement. */
const PATIENCE_MS = 120_000;
const RETRY_MS = 1_000;
const DAY_HOURS = 24n;

export interface StatementOptions extends SendingOptions, ApiOptions {
  readonly subject: string;
  readonly from?: bigint;
  readonly to?: bigint;
  readonly opinion: Opinion;
  readonly findings: string;
}

export async function recordStatement(context: CommandContext, options: StatementOptions): Promise<Outcome> {
  const { contracts, deployment, provider, signer } = context;
  const text = await findingsIn(options.findings);
  const api = openApi(options);
  await api.answer("GET", "/v1/statements?limit=1"); // nothing is recorded whose text could not be published
  const { subject: given, opinion } = options;
  const subject =
    given === "telemetry" || given === "vault"
      ? deployment.addresses[given]
      : (await facilityNamed(api, given)).address;
  const toEpoch = options.to ?? (await contracts.telemetry.lastEpoch());
  const fromEpoch = options.from ?? toEpoch - DAY_HOURS + 1n;
  if (fromEpoch > toEpoch) throw new Failure("Config_Hours", "--from must not be later than --to");
  const statement = {
    auditor: signer.address,
    subject,
    fromEpoch,
    toEpoch,
    headHash: await reportHashOf(contracts, toEpoch),
    findingsHash: keccakText(text),
    opinion: BigInt(OPINIONS.indexOf(opinion)),
    signedAt: BigInt((await provider.getBlock("latest"))?.timestamp ?? 0),
  };
  const domain = domainOf(await contracts.statements.eip712Domain());
  // Anyone who sees a signature can record it, so a dry run makes none: the contract checks the signature last.
  const isDryRun = options.dryRun === true;
  const signature = isDryRun ? "0x" : await signStatement(signer, domain, statement);
  const data = INTERFACES.statements.encodeFunctionData("record", [statement, signature]);
  const txHash = await sendOrTry(context, options, { to: deployment.addresses.statements, data }).catch(
    (error: unknown) => {
      if (isDryRun && codeOf(error) === "AuditStatements_BadSignature") return null;
      throw error;
    },
  );
  if (txHash !== null)
    await publish(api, text, PATIENCE_MS).catch((error: unknown) => {
      const remedy = `publish it with: rackbond auditor publish --findings ${options.findings}`;
      throw new Failure(
        "Findings_NotPublished",
        `the statement was recorded in ${txHash}, but its text was not taken (${messageOf(error)}); ${remedy}`,
      );
    });
  const hash = statementHash(domain, statement);
  return {
    result: { statementHash: hash, ...statement, opinion, txHash },
    lines: [`statement ${hash}: ${opinion}, about ${subject}, ${hoursText(fromEpoch, toEpoch)}`, sentText(txHash)],
  };
}

export async function publishFindings(options: ApiOptions & { readonly findings: string }): Promise<Outcome> {
  const text = await findingsIn(options.findings);
  await publish(openApi(options), text, 0);
  const findingsHash = keccakText(text);
  return { result: { findingsHash }, lines: [`published at /v1/findings/${findingsHash}`] };
}

export async function listStatements(options: ApiOptions): Promise<Outcome> {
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
    result: { statements },
    lines: [...lines, `statements: ${statements.length}`],
    isAmiss: !statements.every(isTrue),
  };
}

export async function withdrawStatement(
  context: CommandContext,
  options: SendingOptions & ApiOptions & { readonly statement: string },
): Promise<Outcome> {
  const { address } = context.signer;
  const own = await openApi(options).list<Statement>("/v1/statements", "before", { auditor: address });
  const domain = domainOf(await context.contracts.statements.eip712Domain());
  const statement = own
    .map(statementCall)
    .find((one) => statementHash(domain, one) === options.statement.toLowerCase());
  if (statement === undefined)
    throw new Failure(
      "Statement_Unknown",
      `${address} has recorded no statement with this hash; list them with: rackbond auditor statements`,
    );
  const data = INTERFACES.statements.encodeFunctionData("withdraw", [statement, ZeroHash]);
  const txHash = await sendOrTry(context, options, { to: context.deployment.addresses.statements, data });
  return {
    result: { statementHash: options.statement, txHash },
    lines: [`withdrawal of ${options.statement}`, sentText(txHash)],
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

/** The hash of an hour's report, or of its skip, from the chain's own events. */
async function reportHashOf({ telemetry }: Contracts, epoch: bigint): Promise<string> {
  const [submitted, skipped, lastEpoch] = await Promise.all([
    telemetry.queryFilter(telemetry.filters.Submitted(epoch)),
    telemetry.queryFilter(telemetry.filters.Skipped(epoch)),
    telemetry.lastEpoch(),
  ]);
  const filed = [
    ...submitted.map(({ blockNumber, args }) => ({ blockNumber, hash: args.reportHash })),
    ...skipped.map(({ blockNumber, args }) => ({ blockNumber, hash: args.skipHash })),
  ];
  const newest = filed.toSorted((a, b) => a.blockNumber - b.blockNumber).at(-1); // a rollback may have removed earlier ones
  if (newest === undefined || epoch > lastEpoch)
    throw new Failure(
      "Statement_NoReport",
      `there is no report for ${utcText(epochStartAt(epoch))}; name an hour that is reported with --to`,
    );
  return newest.hash;
}

async function publish(api: PortalApi, text: string, patienceMs: number): Promise<void> {
  const untilMs = Date.now() + patienceMs;
  for (;;) {
    try {
      await api.request("PUT", `/v1/findings/${keccakText(text)}`, { text });
      return;
    } catch (error) {
      if (codeOf(error) !== "Findings_NotRecorded" || Date.now() >= untilMs) throw error;
    }
    await sleep(RETRY_MS);
  }
}

function hoursText(fromEpoch: bigint, toEpoch: bigint): string {
  return `the hours from ${utcText(epochStartAt(fromEpoch))} to ${utcText(epochStartAt(toEpoch))}`;
}
