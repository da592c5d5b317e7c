import { Command, Option } from "commander";

import { Telemetry__factory } from "../../../types/factories/telemetry/Telemetry__factory.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { isSignedBy, keyOf } from "../../attestation/nodekey.ts";
import { unreached } from "../../audit/missingEvent.ts";
import { chainReader } from "../../chain/chainReader.ts";
import { auditIncome, type Income, type IncomeTotals } from "../../model/income/audit.ts";
import { INCOME_CONTRACTS, type IncomeEvent } from "../../model/income/facts.ts";
import { OLDER_MARKET_RULES, SEPARATE_SERIES_RULES, TENTH_FEE_RULES } from "../../older/compute.ts";
import { OLDER_POWER_RULES } from "../../older/power.ts";
import { OLDER_RENT_RULES } from "../../older/rent.ts";
import { fileSources } from "../../store/fileSources.ts";
import { startAudit, type AuditOptions, type AuditTotals } from "../../audit/audit.ts";
import { telemetryHistory, type Difference, type FiledEpoch } from "../../audit/auditHistory.ts";
import { parseDeployment, type Deployment } from "../../protocol/deployment.ts";
import { isAccepted, nameFlag, type Accepting } from "../../protocol/losses.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import type { ContractEvent, RegisteredNode } from "../../audit/registryHistory.ts";
import { structOf } from "../../protocol/typed.ts";
import { formatAssets, parseU64 } from "../../protocol/units.ts";
import { INCOME_CATEGORIES } from "../../protocol/leasing/incomeCategories.ts";
import { readViewingKeys } from "../../keys/viewingKeys.ts";
import { withAccepting } from "../accepting.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { portalOracles } from "../portalOracles.ts";
import { portalOf } from "../portalDefault.ts";
import { startRecomputing } from "./recomputing.ts";
import {
  compareRecords,
  describeExtent,
  describeUnchecked,
  fetchRecord,
  recordLines,
  writingRecord,
  type RecordResult,
  type Table,
} from "./record.ts";
import { describeUnopened, disputeLines, sealedLines, writingOpened } from "./sealed.ts";
import { keepMonths } from "../../schemas/record.ts";

/** The parameters of an audit. */
export interface AuditRequest extends Pick<AuditOptions, "viewingKeys" | "onOpened"> {
  readonly deployment: Deployment;
  readonly rpcUrl: string;
  /** Without a source, the reports are taken as they were signed, and only the income is recomputed. */
  readonly sources: readonly string[];
  readonly isPrivateAllowed: boolean;
  readonly fromEpoch?: bigint;
  readonly toEpoch?: bigint;
  /** The audit ends after this many differences. */
  readonly maxDifferences: number;
  readonly onProgress: (text: string) => void;
  /** Called for each epoch after its check. */
  readonly onAudited?: (filed: FiledEpoch) => void;
  /** A lot whose service record is recomputed, saved, and compared with a server's. */
  readonly record?: {
    readonly lotId: bigint;
    readonly served: Table | undefined;
    readonly save: (rows: Table["rows"]) => void;
  };
}

/** The result of an audit. */
export interface AuditResult extends AuditTotals {
  readonly differences: readonly Difference[];
  readonly firstEpoch: bigint | undefined;
  readonly lastEpoch: bigint | undefined;
  readonly rolledBackCount: number;
  readonly recordedCount: number;
  /** Undefined if the audit ended before it, with enough differences. */
  readonly income: (IncomeTotals & { readonly decimalCount: number }) | undefined;
  /** With viewing keys: the scopes of those that covered no sealed reading. */
  readonly unusedKeys?: readonly string[];
  /** What could not be checked of the lots that a viewing key or the record names. */
  readonly unchecked: readonly string[];
  /** If a record was asked for; null if differences kept it from being made. */
  readonly record?: RecordResult | null;
  readonly byteCount: number;
  readonly seconds: number;
}

/** Thrown to end an audit that has found enough differences. */
class DifferenceLimitReached extends Error {}

/** Audits a deployment from the chain's events and the published files alone. */
export async function audit(request: AuditRequest): Promise<AuditResult> {
  const { deployment, fromEpoch = 0n, toEpoch, maxDifferences, onProgress } = request;
  const startedMs = Date.now();
  const differences: Difference[] = [];
  const onDifference = (difference: Difference) => {
    differences.push(difference);
    if (differences.length >= maxDifferences) throw new DifferenceLimitReached();
  };
  const { telemetry } = deployment.addresses;
  const chainId = BigInt(deployment.chainId);
  const chain = chainReader({ rpcUrl: request.rpcUrl, deployment, contracts: ["telemetry", ...INCOME_CONTRACTS] });
  const files = request.sources.length === 0 ? undefined : await fileSources(request);
  const names = {
    chainId,
    telemetry,
    domain: { name: "Rackbond Telemetry", version: "1", chainId, verifyingContract: telemetry },
    reportStruct: structOf(Telemetry__factory.abi, "submit", "report"),
    skipStruct: structOf(Telemetry__factory.abi, "skip", "notice"),
  };
  const keys = new WeakMap<RegisteredNode, ReturnType<typeof keyOf>>();
  const events = await chain.completeEvents((block, head) => onProgress(`reading events: block ${block} of ${head}`));
  let recomputing: ReturnType<typeof startRecomputing> | undefined;
  const auditor = startAudit({
    names,
    onDifference,
    viewingKeys: request.viewingKeys,
    onOpened: request.onOpened,
    // A false report can have counters that fall.
    onReport: (report, readings) => (differences.length === 0 ? recomputing?.addReport(report, readings) : undefined),
    domain: readingDomain(chainId, telemetry),
    registryEvents: events.filter(({ contract }) => contract === "registry"),
    file: (kind, hash, check) => files!.file(kind, hash, check),
    call: (one) => chain.callOf(one),
    isSigned: (node, hash, signature) => {
      const key = keys.get(node) ?? keyOf(node);
      keys.set(node, key);
      return isSignedBy(key, hash, signature);
    },
  });
  let counts = { rolledBackCount: 0, recordedCount: 0 };
  let audited: readonly { epoch: bigint }[] = [];
  let income: AuditResult["income"];
  let record: RecordResult | null = null;
  try {
    const ofTelemetry = events.filter(({ contract }) => contract === "telemetry");
    const { filed, rolledBackCount, recordedCount, findFinalEpoch } = telemetryHistory(
      ofTelemetry,
      names,
      onDifference,
    );
    counts = { rolledBackCount, recordedCount };
    if (request.record !== undefined) {
      const { lotId, served } = request.record;
      const finalEpoch = findFinalEpoch(await chain.readHeadAt());
      recomputing = startRecomputing({ lotId, events, files: files!, finalEpoch, served: served?.record });
    }
    const published = files === undefined ? [] : filed;
    await auditor.startAfter(published.filter(({ epoch }) => epoch < fromEpoch));
    const chosen = published.filter(({ epoch }) => epoch >= fromEpoch && (toEpoch === undefined || epoch <= toEpoch));
    for (const [place, one] of chosen.entries()) {
      onProgress(
        `checking epoch ${one.epoch} (${place + 1} of ${chosen.length}); ${auditor.totals.readingCount} readings so far`,
      );
      audited = chosen.slice(0, place + 1);
      await auditor.audit(one);
      request.onAudited?.(one);
    }
    if (recomputing !== undefined && differences.length === 0) {
      const { served, save } = request.record!;
      const own = recomputing.tabulateWhole();
      const months = keepMonths(own.rows);
      save(months);
      record = {
        rowCount: months.length,
        ...describeExtent(own.record),
        served: served ? describeExtent(served.record) : null,
      };
      if (served !== undefined) compareRecords(recomputing.tabulateAsServed(), served, onDifference);
    }
    const { asset, computeIndex } = deployment.addresses;
    const decimalCount = await chain.decimalCountOf(asset);
    const totals = auditIncome({
      events: events.filter(({ contract }) => contract !== "telemetry") as unknown as IncomeEvent[],
      filed,
      money: { asset, computeIndex, oneAssets: 10n ** BigInt(decimalCount) },
      facilities: deployment.facilities.map(({ address }) => address),
      rentRules: (await chain.hasOlderLeases()) ? OLDER_RENT_RULES : undefined,
      marketRules: (await chain.hasOlderMarket())
        ? OLDER_MARKET_RULES
        : (await chain.lacksPremiums())
          ? SEPARATE_SERIES_RULES
          : (await chain.hasTenthFee())
            ? TENTH_FEE_RULES
            : undefined,
      powerRules: (await chain.hasOlderPower()) ? OLDER_POWER_RULES : undefined,
      onDifference,
    });
    income = { ...totals, decimalCount };
  } catch (error) {
    if (!(error instanceof DifferenceLimitReached)) throw error;
  }
  const late = unreached(events, request.fromEpoch);
  if (late !== undefined && differences.length === 0) throw late;
  warnIfUnreached(events, toEpoch);
  return {
    differences,
    ...counts,
    ...auditor.totals,
    ...(request.viewingKeys && { unusedKeys: [...auditor.unusedKeys] }),
    unchecked: [...describeUnopened(auditor.unopenedCounts), ...describeUnchecked(record)],
    income,
    ...(request.record && { record }),
    firstEpoch: audited[0]?.epoch,
    lastEpoch: audited.at(-1)?.epoch,
    byteCount: chain.byteCount() + (files?.byteCount() ?? 0),
    seconds: Math.round((Date.now() - startedMs) / 100) / 10,
  };
}

interface AuditFlags extends Accepting {
  deployment: string;
  rpc: string;
  files?: string[];
  incomeOnly?: boolean;
  from?: string;
  to?: string;
  continue?: string | true;
  allowPrivate?: boolean;
  viewingKey?: string;
  opened?: string;
  lot?: string;
  record?: string;
  json?: boolean;
}

const LISTED_COUNT = 100;
const PROGRESS_MS = 1_000;

export function auditCommand(): Command {
  return withAccepting(new Command("audit"), "partial")
    .description(DESCRIPTIONS.audit)
    .addOption(new Option("--deployment <file>", "deployment file").env("RACKBOND_DEPLOYMENT").makeOptionMandatory())
    .addOption(
      new Option("--rpc <url>", "JSON-RPC address of a node of the chain that you trust")
        .env("RACKBOND_RPC_URL")
        .makeOptionMandatory(),
    )
    .option(
      "--files <source...>",
      "source of the published files: addresses of oracles, or a folder; default: the oracles of --api",
    )
    .addOption(
      new Option("--income-only", "take the reports as they were signed, which needs no files").conflicts([
        "files",
        "from",
        "to",
        "viewingKey",
      ]),
    )
    .option("--from <epoch>", "first epoch to check; the state before it is trusted as published")
    .option("--to <epoch>", "last epoch to check")
    .option(
      "--continue [count]",
      `go on after the first difference, and list up to ${LISTED_COUNT} or the given number`,
    )
    .option("--viewing-key <file>", "file of keys; opens and checks the sealed readings that they cover")
    .option("--opened <file>", "with --viewing-key: save the opened figures in this new CSV file")
    .option("--lot <id>", "with --record: the lot")
    .addOption(
      new Option(
        "--record <file>",
        "save the lot's service record in this new CSV file, and compare it with that of --api",
      ).conflicts(["from", "to", "incomeOnly"]),
    )
    .option("--allow-private", "allow files from this machine and from private networks")
    .option("--json", "print the result as JSON")
    .action(async (given: AuditFlags, own: Command) => {
      if ((given.lot === undefined) !== (given.record === undefined) || !/^[1-9][0-9]{0,18}$/.test(given.lot ?? "1"))
        throw new Failure(
          "Config_Record",
          "a service record needs a lot's number and a file; give both, as in --lot 1 --record lot-1.csv",
        );
      const needsSources = given.files === undefined && given.incomeOnly !== true;
      const oracles = needsSources ? await portalOracles(own, "--files") : undefined;
      if (needsSources && oracles === undefined)
        throw new Failure("Config_NoFiles", "name a source of the published files with --files, or use --income-only");
      if (given.opened !== undefined && given.viewingKey === undefined)
        throw new Failure("Config_Opened", "--opened needs keys; name their file with --viewing-key");
      const request: AuditRequest = {
        deployment: deploymentIn(given.deployment),
        rpcUrl: given.rpc,
        sources: given.files ?? oracles?.urls ?? [],
        isPrivateAllowed: oracles?.isPrivateAllowed ?? given.allowPrivate === true,
        ...(given.from === undefined ? {} : { fromEpoch: epochIn(given.from) }),
        ...(given.to === undefined ? {} : { toEpoch: epochIn(given.to) }),
        maxDifferences: countIn(given.continue),
        onProgress: progress("audit"),
        viewingKeys: given.viewingKey === undefined ? undefined : readViewingKeys(given.viewingKey),
      };
      const run = (record?: AuditRequest["record"]) =>
        given.opened === undefined
          ? audit({ ...request, record })
          : writingOpened(given.opened, (onOpened) => audit({ ...request, record, onOpened }));
      const result =
        given.record === undefined
          ? await run()
          : await writingRecord(given.record, async (save) => {
              const [lotId, portal] = [BigInt(given.lot!), portalOf(own)];
              return await run({
                lotId,
                save,
                served: portal === undefined ? undefined : await fetchRecord(portal, lotId),
              });
            });
      process.stdout.write(`${given.json === true ? jsonOf(result) : resultText(result)}\n`);
      const isPartial = result.unchecked.length > 0 && !isAccepted(given, "partial");
      if (isPartial)
        process.stderr.write(
          `The audit is incomplete. If you mean to check only a part, add ${nameFlag("partial")}.\n`,
        );
      if (result.differences.length > 0 || isPartial) process.exitCode = 1;
    });
}

export function deploymentIn(file: string): Deployment {
  try {
    const json = readJsonFile(file) as { deployment?: unknown };
    return parseDeployment(json.deployment ?? json);
  } catch (error) {
    const message = `${file} is not a deployment file: ${codeOf(error) ?? ""} ${messageOf(error)}; give the file that the platform publishes`;
    throw new Failure("Config_NoDeployment", message, { cause: error });
  }
}

/** `--to` is only a bound, which scripts may set beyond the last report. */
export function warnIfUnreached(events: readonly ContractEvent[], toEpoch: bigint | undefined): void {
  const late = unreached(events, toEpoch);
  if (late !== undefined) process.stderr.write(`Warning: the hours end before --to. The rest of ${late.message}\n`);
}

/** The epoch that an option names. */
export function epochIn(text: string): bigint {
  try {
    return parseU64(text, "epoch");
  } catch (error) {
    throw new Failure("Config_NoEpoch", messageOf(error), { cause: error });
  }
}

function countIn(given: string | true | undefined): number {
  if (given === undefined) return 1;
  if (given === true) return LISTED_COUNT;
  if (!/^[1-9][0-9]{0,5}$/.test(given))
    throw new Failure("Config_NoCount", `--continue ${given.slice(0, 40)}; give a whole number above 0`);
  return Number(given);
}

/** Reports the progress on standard error, about once a second. */
export function progress(name: string): (text: string) => void {
  let lastMs = Date.now();
  return (text) => {
    if (Date.now() < lastMs + PROGRESS_MS) return;
    lastMs = Date.now();
    process.stderr.write(`${name}: ${text}\n`);
  };
}

function jsonOf(result: AuditResult): string {
  return JSON.stringify(result, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
}

function incomeLines(income: AuditResult["income"]): string[] {
  if (income === undefined) return [];
  const { lots, payees, invoiceCount, dayCount, refundCount, commitmentCount, decimalCount } = income;
  const sums = (one: Income) =>
    INCOME_CATEGORIES.filter((category) => one[`${category}Assets`] > 0n)
      .map((category) => {
        const words = category.replace(/[A-Z]/, (letter) => ` ${letter.toLowerCase()}`);
        return `${words} ${formatAssets(one[`${category}Assets`], decimalCount)}`;
      })
      .join(", ") || "none";
  return [
    ...lots.map((one) => `income of lot ${one.lotId}: ${sums(one)}`),
    ...payees.map((one) => `income for ${one.payee}: ${sums(one)}`),
    ...(income.otherRents ?? []).map(
      (one) => `rent in the token ${one.token}: ${formatAssets(one.assets, one.decimalCount)} ${one.code}`,
    ),
    `income: ${invoiceCount} invoices, ${dayCount} days of series, ${refundCount} refunds, ${commitmentCount} power commitments`,
  ];
}

function resultText(result: AuditResult): string {
  const { differences, firstEpoch, lastEpoch, reportCount, skipCount, byteCount, seconds } = result;
  const lines = differences.map(
    ({ epoch, subject, expected, found, where }) =>
      `${epoch === undefined ? "" : `epoch ${epoch}: `}${subject}\n  expected ${expected}\n  found    ${found}\n  in       ${where}`,
  );
  const range = firstEpoch === undefined ? "no epochs" : `epochs ${firstEpoch} to ${lastEpoch}`;
  const took = `${(byteCount / 1e6).toFixed(1)} MB, ${seconds} s`;
  const outcome = differences.length === 0 ? "no differences" : `${differences.length} differences, the earliest first`;
  if (result.unseenCount > 0)
    lines.push(
      `${result.unseenCount} reports or skips were sent through another contract; only the telemetry contract checked their signatures`,
    );
  if (result.engineBusyCount > 0)
    lines.push(
      `${result.engineBusyCount} GPU-hours have engine-busy time in place of SM-active time, which their exporters do not measure`,
    );
  lines.push(
    ...disputeLines(differences),
    ...sealedLines(result, result.unusedKeys),
    ...recordLines(result.record),
    ...incomeLines(result.income),
    ...result.unchecked.map((text) => `not checked: ${text}`),
    `${range}: ${reportCount} reports, ${skipCount} skips, ${result.rolledBackCount} rolled back, ` +
      `${result.readingCount} readings, ${result.deviceHourCount} GPU-hours, ` +
      `${result.recordedCount} recorded meters; ${took}: ${outcome}`,
    "payments of facilities are not part of this audit",
  );
  return lines.join("\n");
}
