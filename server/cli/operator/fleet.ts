import { Option, type Command } from "commander";

import { formatterOf } from "../../actions/operator/amounts.ts";
import type { EpochDetail, Facility, LotDetail, Summary } from "../../schemas/api.ts";
import type { Comparison } from "../../schemas/operators.ts";
import { EFFICIENCY_NAME, efficiencyNote } from "../../wording/efficiency.ts";
import { LOT_STATUS_WORDS, lotStatus, reportingCounts } from "../../wording/lotStatus.ts";
import { TRIGGER_WORDS } from "../../wording/triggerNames.ts";
import { counted } from "../../protocol/plural.ts";
import type { Basis } from "../../protocol/telemetry/basis.ts";
import { E4, formatAssets } from "../../protocol/units.ts";
import { apiOption } from "../apiOption.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { tableLines } from "../printer.ts";
import { runWithKey } from "../verb.ts";
import { OPERATOR, withLot } from "./style.ts";

// How an operator's lots are doing, by themselves and beside others.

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

async function status(options: SendingOptions, command: Command): Promise<void> {
  await runWithKey(options, command, OPERATOR, async (context) => {
    const portal = context.api!;
    const operator = context.signer.address;
    const { lastEpoch, asset } = await portal.request<Summary>("GET", "v1/summary");
    const epoch = lastEpoch === null ? undefined : await portal.request<EpochDetail>("GET", `v1/epochs/${lastEpoch}`);
    const counts = reportingCounts(epoch);
    const format = formatterOf(context.asset);
    const waitingAssets = await context.contracts.leases.collectableAssets(operator, asset);
    const lots = (await portal.list<LotDetail>("v1/lots", "after", { operator })).map((lot) => ({
      ...lot,
      reportingCount: counts.get(lot.lotId) ?? 0,
    }));
    const lines = lots.map(
      (lot) =>
        `lot ${lot.lotId}: ${lotStatus(lot, lot.reportingCount, LOT_STATUS_WORDS, String)} · ${lot.modelName} · ` +
        `${format.country(lot.country)} · cost ${format.amount(lot.costAssets)}`,
    );
    const holders = new Set(lots.flatMap(({ lienHolder }) => lienHolder ?? []));
    const facilities = holders.size === 0 ? [] : await portal.list<Facility>("v1/facilities", "after");
    const lenders = facilities.filter(({ address }) => holders.has(address));
    const breaches = lenders.flatMap(({ address, breaches: open }) =>
      open.map((one) => ({ facility: address, ...one })),
    );
    const breachLines = breaches.map(
      ({ facility, trigger, subjectId, openedAt }) =>
        `Covenant broken: ${TRIGGER_WORDS[trigger]}${subjectId === "0" ? "" : `, lot ${subjectId}`}, ` +
        `since ${format.time(openedAt)}; see rackbond sponsor status --facility ${facility}`,
    );
    return {
      json: { operator, lots, waitingAssets: String(waitingAssets), breaches },
      lines: [
        ...(lots.length === 0 ? [`${operator} has no lots`] : lines),
        ...breachLines,
        `rent to collect: ${format.amount(waitingAssets)}`,
      ],
    };
  });
}

async function compare(options: SendingOptions & { lot: bigint; days: string }, command: Command): Promise<void> {
  await runWithKey(options, command, OPERATOR, async (context) => {
    const path = `v1/lots/${options.lot}/comparison?dayCount=${options.days}`;
    const comparison = await context.api!.request<Comparison>("GET", path);
    const format = formatterOf(context.asset);
    const percent = (bps: number) => `${formatAssets(BigInt(bps), 2)}%`;
    const marked = (text: string, basis?: Basis) => (basis === "absent" ? basis : `${text} ${basis ?? ""}`.trimEnd());
    const rows = comparison.lots.map((lot) => [
      lot.lotId === comparison.lotId ? `${lot.lotId} *` : lot.lotId,
      String(lot.gpuCount),
      `${lot.hourCount - (lot.unobservedCount ?? 0)} of ${lot.hourCount}`,
      ...(["availabilityBps", "allocationBps", "smActiveBps"] as const).map((key) =>
        marked(percent(lot[key]), lot.basis?.[key]),
      ),
      marked(lot.pueE4 === 0 ? "-" : (lot.pueE4 / Number(E4)).toFixed(2), lot.basis?.pueE4),
      lot.activeGpuHoursPerMWh ?? "not known",
      lot.gpuHourAssets === null ? "absent" : format.amount(lot.gpuHourAssets),
    ]);
    const head = [
      "lot",
      "GPUs",
      "hours observed",
      "available",
      "allocated",
      "compute activity",
      "PUE",
      EFFICIENCY_NAME.en,
      "earnings/GPU-hour",
    ];
    const hourCount = comparison.toEpoch === null ? 0 : Number(comparison.toEpoch) - Number(comparison.fromEpoch) + 1;
    const span =
      hourCount < 24 * Number(options.days)
        ? `${counted(hourCount, "hour")} so far`
        : `the last ${counted(Number(options.days), "day")}`;
    const isReported = comparison.lots.some(({ lotId }) => lotId === comparison.lotId);
    return {
      json: comparison,
      lines: [
        `${comparison.modelName}, ${span}`,
        ...tableLines(head, rows),
        "Unobserved hours are no downtime here, although the feed and invoices count one that was not skipped. The PUE is a setting, and the MWh include it. Dedicated hosts count as always allocated.",
        ...comparison.lots.flatMap((lot) => {
          const note = efficiencyNote(lot, "en");
          return note === undefined ? [] : [`${EFFICIENCY_NAME.en} of lot ${lot.lotId}: ${note}`];
        }),
        ...(isReported ? [] : [`lot ${options.lot} is in no report yet`]),
      ],
    };
  });
}
