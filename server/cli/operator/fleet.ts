import { Option, type Command } from "commander";

import type { EpochDetail, LotDetail, Summary } from "../../protocol/api/api.ts";
import type { Comparison } from "../../protocol/api/operators.ts";
import { LOT_STATUS_WORDS, lotStatus, reportingCounts } from "../../protocol/wording/lotStatus.ts";
import { E4, formatAssets } from "../../protocol/units.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { apiAt, printable } from "../../base/apiClient.ts";
import { apiOption, lookOf, runVerb, withLot } from "./verb.ts";

// How an operator's lots are doing, by themselves and beside others.

type FleetOptions = SendingOptions & { readonly api: string };

/** Adds the verbs `status` and `compare`. */
export function addFleet(command: Command): void {
  const verb = (name: string) =>
    withKey(command.command(name), "operator").addOption(apiOption("which has the reports").makeOptionMandatory());
  verb("status")
    .description("show how far each lot of this key is, and the rent that waits; sends nothing")
    .action(status);
  withLot(verb("compare"))
    .description("compare a lot with all lots of the same GPU model; sends nothing")
    .addOption(new Option("--days <count>", "days to look back").choices(["1", "7", "30", "90"]).default("30"))
    .action(compare);
}

async function status(options: FleetOptions, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const portal = apiAt(options.api);
    const operator = context.signer.address;
    const { lastEpoch, asset } = await portal.request<Summary>("GET", "v1/summary");
    const epoch = lastEpoch === null ? undefined : await portal.request<EpochDetail>("GET", `v1/epochs/${lastEpoch}`);
    const counts = reportingCounts(epoch);
    const look = await lookOf(context, asset);
    const waitingAssets = await context.contracts.leases.collectableAssets(operator, asset);
    const lots = (await portal.list<LotDetail>("v1/lots", "after", { operator })).map((lot) => ({
      ...lot,
      reportingCount: counts.get(lot.lotId) ?? 0,
    }));
    const lines = lots.map(
      (lot) =>
        `lot ${lot.lotId}: ${lotStatus(lot, lot.reportingCount, LOT_STATUS_WORDS, String)} · ${printable(lot.modelName)} · ` +
        `${look.country(lot.country)} · cost ${look.amount(lot.costAssets)}`,
    );
    return {
      result: { operator, lots, waitingAssets: String(waitingAssets) },
      lines: [
        ...(lots.length === 0 ? [`${operator} has no lots`] : lines),
        `rent to collect: ${look.amount(waitingAssets)}`,
      ],
    };
  });
}

async function compare(options: FleetOptions & { lot: bigint; days: string }, command: Command): Promise<void> {
  await runVerb(options, command, async (context) => {
    const path = `v1/lots/${options.lot}/comparison?dayCount=${options.days}`;
    const comparison = await apiAt(options.api).request<Comparison>("GET", path);
    const look = await lookOf(context, context.deployment.addresses.asset);
    const percent = (bps: number) => `${formatAssets(BigInt(bps), 2)}%`;
    const rows = comparison.lots.map((lot) => [
      lot.lotId === comparison.lotId ? `${lot.lotId} *` : lot.lotId,
      String(lot.gpuCount),
      percent(lot.availabilityBps),
      percent(lot.allocationBps),
      percent(lot.smActiveBps),
      lot.pueE4 === 0 ? "-" : (lot.pueE4 / Number(E4)).toFixed(2),
      lot.whPerGpuHour ?? "-",
      lot.gpuHourAssets === null ? "-" : look.amount(lot.gpuHourAssets),
    ]);
    const head = ["lot", "GPUs", "available", "allocated", "SM active", "PUE", "Wh/GPU-hour", "earnings/GPU-hour"];
    const widths = head.map((name, at) => Math.max(name.length, ...rows.map((row) => row[at]!.length)));
    const isReported = comparison.lots.some(({ lotId }) => lotId === comparison.lotId);
    return {
      result: comparison,
      lines: [
        `${printable(comparison.modelName)}, the last ${options.days} days`,
        ...[head, ...rows].map((row) => row.map((cell, at) => cell.padStart(widths[at]!)).join("  ")),
        ...(isReported ? [] : [`lot ${options.lot} is in no report yet`]),
      ],
    };
  });
}
