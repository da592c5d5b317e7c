import { hash } from "node:crypto";
import { serialize } from "node:v8";

import { LRUCache } from "lru-cache";

import { exactText } from "../../audit/exactAmounts.ts";
import { openApart } from "../../base/apart.ts";
import { utcText } from "../../protocol/calendar.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { counted } from "../../protocol/plural.ts";
import { demand } from "../../protocol/refusal.ts";
import { subtractMeter } from "../../protocol/telemetry/meter.ts";
import { isSealed } from "../../protocol/telemetry/reading.ts";
import { DAY_SEC, MJ_PER_WH, epochEndAt, epochStartAt, parseAssets } from "../../protocol/units.ts";
import { LIFE_MONTH_COUNT, SAMPLE_COUNT, type CollateralQuery } from "../../schemas/papers.ts";
import type { ArchivePlace } from "../../store/archive/archive.ts";
import { noteGap } from "../asOf.ts";
import type { PapersOptions } from "../audit/papers.ts";
import { assetsIn, columnsOf, type Papers, type PaperTable } from "../audit/paperTable.ts";
import { populationTable, sampleTable, type SampleSources } from "../audit/sampleTables.ts";
import type { FiledHour } from "../telemetry/epochs.ts";
import { pastMetersOf, type PastMeters } from "../telemetry/pastMeters.ts";
import { collateralFacts, type CollateralFacts } from "./facts.ts";
import * as tables from "./tables.ts";
import { covers, type Tally, type TallyPlan } from "./tally.ts";
import type { TallyJobs } from "./tallyThread.ts";
import { valuedLot, type GpuState, type ValuedLot } from "./valuation.ts";

// The collateral report of a lien holder or a lot (docs/guide/collateral.md). It has public data only. Once the period's
// hours are reported, every server that has the record computes the same tables at any later time.

export interface CollateralReport extends Omit<Papers, "facility"> {
  readonly asOfAt: bigint;
  /** The period is over, and none of its reports can be challenged any more. */
  readonly isFinal: boolean;
}

/** Anyone can ask for a report, so its work is limited. A month is allowed however many readings it has. */
const MAX_GPU_COUNT = 200_000;
const MAX_READ_COUNT = 10_000_000;
const MONTH_SEC = 31n * DAY_SEC;

const tallyThread = openApart<TallyJobs>(new URL("./tallyThread.ts", import.meta.url));
/** Another form, rate or name needs no second pass over the readings. */
const tallies = new LRUCache<string, Tally>({ max: 4, ttl: 600_000, ttlAutopurge: true });

export async function collateralOf(
  { view, deployment, tokens, sample }: PapersOptions,
  place: ArchivePlace,
  query: CollateralQuery,
): Promise<CollateralReport> {
  demand(query.holder !== undefined || query.lot !== undefined, "Collateral_NoSubject", {});
  const facts = await view((now) => collateralFacts(now, query));
  const { fromDay, toDay, asOfAt, isFinal, head } = facts;
  const hours = facts.hours.filter(({ epoch }) => facts.lots.some(({ spans }) => covers(spans, epoch)));
  const observed = hours.filter(({ isObserved }) => isObserved);
  const plan = planOf(facts, observed);
  const key = hash("sha256", serialize([place, plan]));
  const tally = tallies.get(key) ?? (await tallyThread.run("tally", place, plan));

  const lifeMonthCount = BigInt(query.lifeMonths ?? LIFE_MONTH_COUNT);
  const advanceBps = query.advanceRate === undefined ? undefined : parseAssets(query.advanceRate, 2);
  const { decimalCount } = await tokens.factsOf(deployment.addresses.asset, head);
  const lots = facts.lots.map((lot, at) =>
    valuedLot({ ...lot, ...tally.lots[at]! }, facts, { lifeMonthCount, decimalCount }),
  );
  const held = lots.filter(({ isHeld }) => isHeld);
  const certificate = tables.certificateTable(held, lifeMonthCount, advanceBps);

  const meters = pastMetersOf(view, null);
  const differing: bigint[] = [];
  for (const lot of lots) if (!(await agreesWith(meters, lot))) differing.push(lot.lotId);
  // A damaged or missing file may be restored before the next request.
  if (differing.length === 0 && lots.every(({ gpus }) => gpus.length > 0)) tallies.set(key, tally);
  else noteGap();

  const spans = lots.flatMap((lot) =>
    tables.runsOf(observed, ({ epoch }) => covers(lot.spans, epoch)).map((run) => ({ ...lot.spans[0]!, ...run })),
  );
  const [last, attachments] = [facts.hours.at(-1), new Map<string, string>()];
  const drawing = {
    spans,
    seed: query.seed ?? last?.reportHash ?? "none",
    count: Number(query.samples ?? SAMPLE_COUNT),
  };
  const sampled = await sampleTable(timeless(sample), drawing, attachments);

  const named = (given: string | undefined, accounts: readonly string[]) => {
    const [first, ...others] = new Set(accounts);
    if (first === undefined) return "none";
    const rest = others.length === 0 ? [] : `and ${others.length} more (see the workbook's lots)`;
    return [given ?? facts.names.get(first) ?? [], first, rest].flat().join(", ");
  };
  const holders = query.holder === undefined ? lots.flatMap((lot) => lot.lienHolder ?? []) : [query.holder];
  const operators = (held.length > 0 ? held : lots).map(({ operator }) => operator);
  const availability = tables.availabilityOf(tally.total);
  const firstAt = epochStartAt(hours[0]?.epoch ?? 0n);
  const left = lots.filter(({ isHeld }) => !isHeld);
  const leftGpus = counted(
    left.reduce((sum, lot) => sum + lot.gpuCount, 0),
    "GPU",
  );
  const leftCost = exactText(
    left.reduce((sum, lot) => sum + lot.cents.cost, 0n),
    2,
  );
  // Only figures are hashed, so that a later version may word its reports differently.
  const certified = [
    [fromDay, toDay, last?.reportHash, lifeMonthCount, advanceBps],
    ...held.map((lot) => [
      lot.lotId,
      lot.lienHolder,
      lot.gpuCount,
      lot.costAssets,
      lot.commissionedAt,
      lot.cents.eligible,
      JSON.stringify(lot.modelName),
    ]),
  ];
  const summary = {
    Borrower: named(query.borrower, operators),
    "Lien holder": named(query.lender, holders),
    Period: `${fromDay} to ${toDay}, UTC${asOfAt < facts.untilAt ? `; so far only up to ${utcText(asOfAt)}` : ""}`,
    GPUs: countsText(held),
    ...(left.length > 0 && {
      "Left out": `${counted(left.length, "lot")} released or retired in the period, with ${leftGpus} at a cost of ${leftCost} USD`,
    }),
    Value: valueText(certificate),
    Availability:
      availability === "absent"
        ? availability
        : `${availability.count.toFixed(2)} % of the observed GPU-hours, measured`,
    Hours: `${observed.length} observed, ${hours.length - observed.length} unobserved${firstAt > facts.fromAt ? `, counted from ${utcText(firstAt)}` : ""}`,
    Checks: checksText(differing, sampled.table.rows.length, sampled.exceptionCount),
    "Certificate hash": `0x${hash("sha256", certified.join("\n"))}`,
    "Last report hash": last?.reportHash ?? "none",
    "Previous report hash": facts.previous?.reportHash ?? "none",
  };
  const subject = query.lot === undefined ? "Pledged GPUs" : `Lot ${query.lot}`;
  const source = `Chain ${deployment.chainId}, registry ${deployment.addresses.registry}.`;
  return {
    name: subject,
    fromDay,
    toDay,
    asOfAt,
    isFinal,
    assetSymbol: "USD",
    assetDecimalCount: 2,
    block: head,
    exceptionCount: differing.length + sampled.exceptionCount,
    attachments,
    tables: [
      certificate,
      itemsTable("summary", "Summary", source, summary),
      itemsTable("limits", "What this report proves, and what it does not", "", limitsOf(deployment.chainId)),
      tables.lotsTable(lots, asOfAt),
      tables.valuesTable(held),
      tables.gpusTable(held),
      tables.replacementsTable(held),
      tables.useTable(lots, tally.total),
      tables.daysTable(hours, tally),
      tables.coverageTable(hours),
      { ...populationTable(spans), lead: "The observed hours of each lot." },
      sampled.table,
    ],
  };
}

function planOf({ lots, lastObserved, fromAt, asOfAt }: CollateralFacts, observed: readonly FiledHour[]): TallyPlan {
  const hours = [...observed.filter(({ epoch }) => epoch < lastObserved[0]!.epoch), ...lastObserved];
  const gpuCount = lots.reduce((sum, lot) => sum + lot.gpuCount, 0);
  const readCount = hours.reduce((sum, hour) => sum + hour.reportingCount, 0);
  const isBounded = gpuCount <= MAX_GPU_COUNT && (readCount <= MAX_READ_COUNT || asOfAt - fromAt <= MONTH_SEC);
  demand(isBounded, "Collateral_TooLarge", { maxGpuCount: MAX_GPU_COUNT });
  return { lots, hours: hours.map(({ epoch, dataHash }) => ({ epoch, dataHash: dataHash! })) };
}

/** Whether a lot's readings add up to its meter on the chain. A meter carries parts of a Wh or second to the next hour. */
async function agreesWith(meters: PastMeters, { lotId, spans, use }: ValuedLot): Promise<boolean> {
  let [availableSec, allocatedSec] = [BigInt(use.availableSec), BigInt(use.allocatedSec)];
  let [activeSec, energyWh] = [BigInt(use.activeMilliSec) / 1000n, use.energyMJ / MJ_PER_WH];
  for (const { fromEpoch, toEpoch } of spans) {
    const growth = subtractMeter(
      await meters.at(lotId, epochEndAt(toEpoch)),
      await meters.at(lotId, epochStartAt(fromEpoch)),
    );
    availableSec -= growth.availableGpuSec;
    allocatedSec -= growth.allocatedGpuSec;
    activeSec -= growth.smActiveGpuSec;
    energyWh -= growth.gpuEnergyWh;
  }
  const isCarried = (rest: bigint) => Math.abs(Number(rest)) <= spans.length;
  return availableSec === 0n && (isSealed(use) || (allocatedSec === 0n && isCarried(activeSec) && isCarried(energyWh)));
}

/** The report as a whole says whether it is final. In the sample's rows, that would change with the time of asking. */
function timeless(sample: SampleSources): SampleSources {
  return { ...sample, epoch: (epoch) => sample.epoch(epoch).then((filed) => filed && { ...filed, state: "Final" }) };
}

function countsText(lots: readonly ValuedLot[]): string {
  const count = (state: GpuState) => lots.reduce((sum, { counts }) => sum + counts[state], 0);
  const states: GpuState[] = [
    "present",
    "replaced",
    "missing",
    ...(count("unverified") > 0 ? ["unverified" as const] : []),
  ];
  const silent = lots.flatMap(({ gpus }) =>
    gpus.filter(({ state, isSilent }) => isSilent && (state === "present" || state === "replaced")),
  );
  const warning = silent.length === 0 ? "" : `; ${silent.length} still counted, but not seen in the last observed hour`;
  return states.map((state) => `${exactText(BigInt(count(state)), 0)} ${state}`).join(", ") + warning;
}

function valueText({ rows }: PaperTable): string {
  const [, eligible, base] = rows.filter(({ isTotal }) => isTotal).map(({ cells }) => assetsIn(cells[3] ?? null));
  return `eligible collateral ${exactText(eligible!, 2)} USD${base === undefined ? "" : `, borrowing base ${exactText(base, 2)} USD`}`;
}

function checksText(differing: readonly bigint[], sampleCount: number, failedCount: number): string {
  const sums =
    differing.length === 0
      ? "the readings add up to the meters on the chain"
      : `EXCEPTION: the readings of lot ${differing.join(", ")} do not add up to the meters on the chain`;
  return `${sums}; ${counted(sampleCount, "GPU-hour")} sampled, ${failedCount === 0 ? "no exceptions" : `EXCEPTIONS: ${failedCount}`}`;
}

function limitsOf(chainId: number): Record<string, string> {
  return {
    "It shows":
      "The measured figures follow from signed hourly readings. The last report hash covers the readings of all earlier hours, and returns in the next report as the previous one. The certificate hash also covers the lots and terms. Keep them, because with them an auditor notices a rewritten history.",
    "It does not prove":
      "Nothing shows that Prometheus or the hosts' exporters told the truth. Nor does the report prove the GPUs' location, ownership, cost or market value. It is no auditor's opinion.",
    "The lien":
      "The lien is only a note in this registry. It neither perfects a security interest nor reveals pledges made elsewhere.",
    "The keys": isLocalChain(chainId)
      ? "One party keeps this record and holds all keys, so its attestations are self-declared, and it could sign false readings. Preferably that party is the lender."
      : "The operator holds the hosts' keys. The oracles and auditors are only as independent as those who hold theirs.",
  };
}

function itemsTable(name: string, title: string, lead: string, items: Readonly<Record<string, string>>): PaperTable {
  const rows = Object.entries(items).map((cells) => ({ cells }));
  return { name, title, lead, columns: columnsOf({ Item: 1, Value: 4.6 }), rows };
}
