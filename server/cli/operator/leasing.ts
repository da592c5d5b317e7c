import { InvalidArgumentError, Option, type Command } from "commander";

import { Failure } from "../../base/failure.ts";
import type { Invoice, Lease } from "../../protocol/api/leases.ts";
import type { Maintenance } from "../../protocol/api/operators.ts";
import { approvals } from "../../protocol/approvals.ts";
import { momentReadings } from "../../protocol/files/readings.ts";
import {
  MAINTENANCE_REASONS,
  MAX_MAINTENANCE_HOUR_COUNT,
  WINDOW_FAULT_WORDS,
  downGpuSecOf,
  earliestWindowAt,
  windowFaultText,
  windowFrom,
  type MaintenanceWindow,
} from "../../protocol/leasing/maintenance.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { EPOCH_SEC, formatAssets } from "../../protocol/units.ts";
import { wholeNumber, withKey, type SendingOptions } from "../commandContext.ts";
import { addDrafting, linesOfTerms } from "./drafting.ts";
import { apiAt } from "../../base/apiClient.ts";
import { apiOption, chainTimeAt, lookOf, runVerb, timeText, type Formatter } from "./verb.ts";

// `rackbond operator lease`: a lease from its draft to its last invoice, for both parties.

type LeaseOptions = SendingOptions & { readonly lease: bigint };

/** Adds `lease` with its verbs. */
export function addLeasing(command: Command): void {
  const lease = command.command("lease").description("draft, sign, open and follow leases, and announce maintenance");
  addDrafting(lease);
  const verb = (name: string, whose: string) =>
    withKey(lease.command(name), whose).requiredOption("--lease <id>", "id of the lease", wholeNumber);
  verb("show", "operator")
    .description("show the terms of a lease, its maintenance and its invoices; sends nothing")
    .addOption(apiOption("which has the invoices").makeOptionMandatory())
    .action(show);
  verb("settle", "operator")
    .description("invoice the next month, once it is over and final; anyone may")
    .action(settle);
  verb("pay", "lessee")
    .description("pay what is left of an invoice, with its late fee")
    .requiredOption("--month <number>", "month of the lease; the first is 1", wholeNumber)
    .action(pay);
  verb("terminate", "lessee").description("give notice as the lessee; the termination fee falls due").action(terminate);
  verb("agree", "lessee")
    .description("agree to hours of announced maintenance in each year, as the lessee; they can never be lowered")
    .requiredOption("--hours <count>", `hours a year, at most ${MAX_MAINTENANCE_HOUR_COUNT}`, wholeNumber)
    .action(agree);
  verb("announce", "operator")
    .description("announce a window of maintenance, at least two days ahead; it cannot be taken back")
    .requiredOption("--from <time>", 'its start at a full hour, such as 2026-03-14T02:00 (UTC), or "earliest"', timeOf)
    .requiredOption("--hours <count>", "its length", wholeNumber)
    .addOption(
      new Option("--reason <reason>", "why the lot will be down")
        .choices(MAINTENANCE_REASONS.map((reason) => reason.toLowerCase()))
        .makeOptionMandatory(),
    )
    .action(announce);
}

function timeOf(text: string): bigint | "earliest" {
  if (text === "earliest") return text;
  const { first, second } = momentReadings(text);
  if (first === undefined || first.ms !== second?.ms)
    throw new InvalidArgumentError("must be a day and a time, such as 2026-03-14T02:00");
  return BigInt(Math.floor(first.ms / 1000));
}

async function show(options: LeaseOptions & { readonly api: string }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const portal = apiAt(options.api);
    const path = `v1/leases/${options.lease}`;
    const lease = await portal.request<Lease>("GET", path);
    const maintenance = await portal.request<Maintenance>("GET", `${path}/maintenance`);
    const invoices = await portal.list<Invoice>(`${path}/invoices`, "after");
    const look = await lookOf(context, lease.asset);
    return {
      result: { lease, maintenance, invoices },
      lines: [
        `lease ${lease.leaseId}: ${lease.state.toLowerCase()}, ${lease.settledCount} of ${lease.endCount} months invoiced`,
        ...linesOfTerms(lease, look),
        `maintenance: ${maintenance.agreedHourCount} hours a year are agreed`,
        ...maintenance.windows.map(
          ({ fromAt, untilAt, reason }) => `  ${timeText(fromAt)} to ${timeText(untilAt)}: ${reason.toLowerCase()}`,
        ),
        ...invoices.map((invoice) => invoiceLine(invoice, maintenance, look)),
      ],
    };
  });
}

function invoiceLine(invoice: Invoice, { excused }: Maintenance, look: Formatter): string {
  const money = `due ${look.amount(invoice.dueAssets)}, still to pay ${look.amount(invoice.leftAssets)}`;
  if (invoice.kind !== "Rent") return `month ${invoice.periodIndex + 1} (termination fee): ${money}`;
  const gpuHours = (gpuSec: bigint) => `${formatAssets((gpuSec * 100n) / EPOCH_SEC, 2)} GPU-hours`;
  const excusedGpuSec = BigInt(excused.find(({ periodIndex }) => periodIndex === invoice.periodIndex)?.gpuSec ?? 0);
  return (
    `month ${invoice.periodIndex + 1}: availability ${formatAssets(BigInt(invoice.availabilityBps), 2)}%, ` +
    `maintenance ${gpuHours(excusedGpuSec)}, downtime ${gpuHours(downGpuSecOf(invoice))}, ` +
    `credit ${look.amount(invoice.slaCreditAssets)}, ${money}`
  );
}

async function settle(options: LeaseOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { leases } = context.contracts;
    await context.resume();
    const { settledCount } = (await leases.lease(options.lease)).status;
    await context.send(leases.settle.populateTransaction(options.lease, settledCount));
    return { result: { leaseId: String(options.lease), month: Number(settledCount) + 1, settled: !context.isDryRun } };
  });
}

async function pay(options: LeaseOptions & { readonly month: bigint }, command: Command): Promise<void> {
  if (options.month === 0n) throw new Failure("Config_Month", "--month counts from 1");
  await runVerb(options, command, async (context) => {
    const { contracts, deployment, signer } = context;
    const { leases } = contracts;
    const periodIndex = options.month - 1n;
    await context.resume();
    const look = await lookOf(context, await leases.assetOf(options.lease));
    const [leftAssets, , lateFeeAssets] = await leases.receivable(options.lease, periodIndex);
    const assets = leftAssets + lateFeeAssets;
    await look.demandBalance(signer.address, assets);
    if (assets > 0n && !context.isDryRun) {
      const owner = { contracts, account: signer.address };
      for (const call of await approvals(owner, look.asset, deployment.addresses.leases, assets))
        await context.send(call);
      await context.send(leases.pay.populateTransaction(options.lease, periodIndex, assets));
    }
    return {
      result: { leaseId: String(options.lease), dueAssets: String(assets), paid: assets > 0n && !context.isDryRun },
      lines: [assets > 0n ? `payment: ${look.inWords(assets)}` : `nothing is to pay for month ${options.month}`],
    };
  });
}

async function terminate(options: LeaseOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    await context.resume();
    await context.send(context.contracts.leases.terminate.populateTransaction(options.lease));
    return { result: { leaseId: String(options.lease), terminated: !context.isDryRun } };
  });
}

async function agree(options: LeaseOptions & { readonly hours: bigint }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const maintenance = demandContract(context.contracts, "maintenance");
    await context.resume();
    if ((await maintenance.agreedHourCount(options.lease)) !== options.hours)
      await context.send(maintenance.agree.populateTransaction(options.lease, options.hours));
    return { result: { leaseId: String(options.lease), agreedHourCount: Number(options.hours) } };
  });
}

async function announce(
  options: LeaseOptions & { readonly from: bigint | "earliest"; readonly hours: bigint; readonly reason: string },
  command: Command,
): Promise<void> {
  await runVerb(options, command, async (context) => {
    const { lease: leaseId, hours } = options;
    const maintenance = demandContract(context.contracts, "maintenance");
    await context.resume();
    const { terms, status } = await context.contracts.leases.lease(leaseId);
    const nowAt = await chainTimeAt(context);
    const from = options.from === "earliest" ? earliestWindowAt(terms.startAt, nowAt) : options.from;
    const endCount = Number(status.endCount);
    const periods = Array.from({ length: endCount }, async (_, periodIndex): Promise<MaintenanceWindow[]> => {
      const found = await maintenance.windowsOf(leaseId, periodIndex);
      return [...found].map(({ fromAt, untilAt }) => ({ periodIndex, fromAt, untilAt }));
    });
    const windows = (await Promise.all(periods)).flat();
    const result = { leaseId: String(leaseId), from: timeText(from), until: timeText(from + hours * EPOCH_SEC) };
    if (windows.some(({ fromAt, untilAt }) => fromAt === from && untilAt === from + hours * EPOCH_SEC))
      return { result };
    const agreedHourCount = Number(await maintenance.agreedHourCount(leaseId));
    const lease = { startAt: terms.startAt, endCount, agreedHourCount, windows };
    const window = windowFrom(lease, from, Number(hours), nowAt);
    if ("code" in window)
      throw new Failure("Maintenance_BadWindow", windowFaultText(window, WINDOW_FAULT_WORDS, timeText));
    const reason = MAINTENANCE_REASONS.findIndex((one) => one.toLowerCase() === options.reason);
    const { periodIndex, fromAt, untilAt } = window;
    await context.send(maintenance.announce.populateTransaction(leaseId, periodIndex, fromAt, untilAt, reason));
    return { result };
  });
}
