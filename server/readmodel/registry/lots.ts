import type { LotDetail, LotMeterRecord } from "../../schemas/api.ts";
import { countryText, type Hex } from "../../protocol/bytes.ts";
import { MAX_LOT_DEVICES } from "../../protocol/telemetry/identityTree.ts";
import { emptyMeter, ratiosOf, subtractMeter, unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { ALL, type PageAfter } from "../pages.ts";
import { type EventArgs, eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { filedSql, finality, isStanding } from "../telemetry/epochs.ts";
import { figuresOf } from "../telemetry/figures.ts";
import { daysOf } from "../telemetry/lotDays.ts";
import type { MetricGaps } from "../telemetry/metricGaps.ts";
import { gapsWithin } from "../telemetry/telemetry.ts";
import { END_COUNT } from "../lease/leases.ts";

// Lots and their meters, computed from events.

interface LotRow {
  lotId: bigint;
  block: bigint;
  siteId: string;
  operator: string;
  entry: EventArgs<"registry", "LotRegistered">["lot"];
  modelName: string;
  identityRoot: Hex;
  levels: { level: number; expiresAt: string }[];
  graces: { level: number; expiresAt: string }[];
  isFrozen: boolean;
  isRetired: boolean;
  lienHolder: string | null;
}

interface LeaseRow {
  lotId: string;
  leaseId: string;
  endCount: string;
  settledCount: number;
  isBought: boolean;
}

// The events of a lot in SQL: `l` registered the lot, and `e` is any event of the lot, the first one included.
const registered = eventSql("registry", "LotRegistered", "l");
const LOT_ID = registered.text("lotId");
const swapped = eventSql("registry", "DevicesSwapped", "e");
const attested = eventSql("registry", "Attested", "e");
const duplicateProven = eventSql("registry", "DuplicateProven", "e");
const lienTaken = eventSql("registry", "LienTaken", "e");
const anyPlace = eventSql("registry", ["LotRegistered", "LotMoved"], "e");
const anyOwner = eventSql("registry", ["LotRegistered", "LotPassed"], "e");
const anyRoot = eventSql("registry", ["LotRegistered", "DevicesSwapped"], "e");
const anyLevel = eventSql("registry", ["Attested", "AttestationVoided"], "e");
const graceSet = eventSql("registry", "GraceSet", "e");
const anyFreeze = eventSql("registry", ["DuplicateProven", "Unfrozen"], "e");
const anyLien = eventSql("registry", ["LienTaken", "LienReleased"], "e");
const lienOffered = eventSql("registry", "LienOffered", "e");
const anyOffer = eventSql("registry", ["LienOffered", "LienTaken"], "e");

/** An event, or several, that name their lot. */
interface OfLot {
  readonly is: string;
  text(field: "lotId"): string;
}

/**
 * `value` from the newest of these events on the lot `l`. Without the `+ 0`, PostgreSQL walks back through all events
 * for each lot, instead of using the index of lots.
 */
const newest = (event: OfLot, value: string) =>
  `(select ${value} from events e where ${event.is}
     and ${event.text("lotId")} = ${LOT_ID} order by e.block + 0 desc, e.log_index desc limit 1)`;

const retired = eventSql("registry", "LotRetired", "r");

/** The condition that a lot is retired. */
export function lotIsRetired(lotId: string): string {
  return `exists (select 1 from events r where ${retired.is} and ${retired.text("lotId")} = ${lotId})`;
}

/** The site where the lot `l` is now. */
export const SITE = newest(anyPlace, anyPlace.text("siteId"));

const IDENTITY_ROOT = newest(
  anyRoot,
  `coalesce(${eventSql("registry", "LotRegistered", "e").text("lot.identityRoot")}, ${swapped.text("identityRoot")})`,
);

/** The newest attestation of each level that is not void. */
const LEVELS = `select coalesce(
      jsonb_agg(jsonb_build_object('level', a.level, 'expiresAt', a."expiresAt") order by a.level), '[]')
    from (select distinct on (${anyLevel.text("level")}) ${anyLevel.text("level")}::int level,
        ${attested.text("expiresAt")} "expiresAt"
      from events e where ${anyLevel.is} and ${anyLevel.text("lotId")} = ${LOT_ID}
      order by ${anyLevel.text("level")}, e.block desc, e.log_index desc) a where a."expiresAt" is not null`;

/** Until when each voided level counts in values. Older registries give no grace. */
const GRACES = `select coalesce(jsonb_agg(to_jsonb(g)), '[]')
    from (select distinct on (${graceSet.text("level")}) ${graceSet.text("level")}::int level,
        ${graceSet.text("untilAt")} "expiresAt"
      from events e where ${graceSet.is} and ${graceSet.text("lotId")} = ${LOT_ID}
      order by ${graceSet.text("level")}, e.block desc, e.log_index desc) g`;

const siteRegistered = eventSql("registry", "SiteRegistered", "s");
const modelAdded = eventSql("registry", "ModelAdded", "m");
const opened = eventSql("leases", "Opened", "o");
const invoiced = eventSql("leases", "Invoiced", "i");
const purchased = eventSql("leases", "Purchased", "i");
const anyPurchase = eventSql("leases", ["Purchased", "HandedOver", "PurchaseUndone"], "i");

/** The newest lease of each of some lots ($1). */
const LEASES = `select ${opened.text("lotId")} "lotId", ${opened.text("leaseId")} "leaseId", ${END_COUNT} "endCount",
      (select count(*)::int4 from events i where ${invoiced.is}
        and ${invoiced.text("leaseId")} = ${opened.text("leaseId")}) "settledCount",
      coalesce((select ${purchased.is} from events i where ${anyPurchase.is}
        and ${anyPurchase.text("leaseId")} = ${opened.text("leaseId")}
        order by i.block + 0 desc, i.log_index desc limit 1), false) "isBought"
    from (select distinct on (${opened.text("lotId")}) o.* from events o
      where ${opened.is} and ${opened.text("lotId")} = any($1)
      order by ${opened.text("lotId")}, o.block desc, o.log_index desc) o`;

const OPERATOR = newest(anyOwner, anyOwner.text("operator"));
const IS_FROZEN = `coalesce(${newest(anyFreeze, duplicateProven.is)}, false)`;
const LIEN_HOLDER = newest(anyLien, `case when ${lienTaken.is} then ${lienTaken.text("holder")} end`);

const LOT = `select ${LOT_ID}::int8 "lotId", l.block, ${registered.json("lot")} entry, ${SITE} "siteId",
    ${OPERATOR} operator,
    (select ${modelAdded.text("name")} from events m where ${modelAdded.is}
      and ${modelAdded.text("modelId")} = ${registered.text("lot.modelId")}) "modelName",
    ${IDENTITY_ROOT} "identityRoot", (${LEVELS}) levels, (${GRACES}) graces, ${IS_FROZEN} "isFrozen",
    ${lotIsRetired(LOT_ID)} "isRetired", ${LIEN_HOLDER} "lienHolder"
  from events l where ${registered.is}`;

/** The condition that the lot `l` has ever had such an event. One scan answers it for all lots. */
export const lotHad = (event: OfLot, condition = "true") =>
  `(${LOT_ID} in (select ${event.text("lotId")} from events e where ${event.is} and ${condition})) is true`;

/**
 * The condition that the lot `l` counts in totals. Anyone can register a lot with any figures and pass it to any
 * account, so it counts only once an auditor has attested it. For one `operator`, a lot at that operator's own site
 * counts too, because nobody else can put it there. A lot that is too large for the oracles never counts.
 */
export function lotCounts(operator?: string): string {
  const sites = `select ${siteRegistered.text("siteId")} from events s where ${siteRegistered.is}
    and ${siteRegistered.text("operator")} = ${operator}`;
  const isOwn = operator === undefined ? "false" : `${SITE} in (${sites})`;
  return `(${registered.text("lot.gpuCount")}::int8 <= ${MAX_LOT_DEVICES} and (${lotHad(attested)} or ${isOwn}))`;
}

/** Which lots to return. A field that is not given does not restrict them. */
export interface LotFilter {
  readonly siteId?: bigint | undefined;
  readonly operator?: string | undefined;
  readonly modelId?: Hex | undefined;
  /** The holder of the lien on the lot. */
  readonly facility?: string | undefined;
  /** The address to which the lien is offered. */
  readonly offeredTo?: string | undefined;
  readonly isFrozen?: boolean | undefined;
  readonly isRetired?: boolean | undefined;
  /** The lowest class to return. */
  readonly evidenceClass?: number | undefined;
  /** Whether it counts in the totals of `operator`, or else of all operators: see `lotCounts`. */
  readonly isCounted?: boolean | undefined;
  /** Whether an auditor has ever attested it. */
  readonly wasAttested?: boolean | undefined;
  /** Whether anybody holds a lien on it. */
  readonly isPledged?: boolean | undefined;
}

type ListedLot = Pick<LotDetail, "lotId" | "isRetired">;

/** Like `lotsAfter`, without the details, which take several queries for each lot. */
export async function listLots(
  { db }: View,
  filter: Omit<LotFilter, "evidenceClass">,
  { limit, after = -1n }: PageAfter<bigint> = { limit: ALL },
): Promise<ListedLot[]> {
  const values: (string | boolean | bigint | number)[] = [after, limit];
  const bound = (value: string | boolean) => `$${values.push(value)}`;
  const where = (value: string | boolean | undefined, condition: (parameter: string) => string) =>
    value === undefined ? [] : [condition(bound(value))];
  const { operator } = filter;
  // `lotHad` spares most lots the search for their newest event.
  const conditions = [
    ...where(
      filter.siteId?.toString(),
      (id) => `${lotHad(anyPlace, `${anyPlace.text("siteId")} = ${id}`)} and ${SITE} = ${id}`,
    ),
    ...where(operator, (to) => `${lotHad(anyOwner, `${anyOwner.text("operator")} = ${to}`)} and ${OPERATOR} = ${to}`),
    ...where(filter.modelId, (id) => `${registered.text("lot.modelId")} = ${id}`),
    ...where(
      filter.facility,
      (to) => `${lotHad(lienTaken, `${lienTaken.text("holder")} = ${to}`)} and ${LIEN_HOLDER} = ${to}`,
    ),
    ...where(
      filter.offeredTo,
      (to) => `${lotHad(lienOffered)} and ${newest(anyOffer, lienOffered.text("to"))} = ${to}`,
    ),
    ...where(filter.isFrozen, (is) => `(${lotHad(duplicateProven)} and ${IS_FROZEN}) = ${is}`),
    ...where(filter.isPledged, (is) => `(${lotHad(lienTaken)} and ${LIEN_HOLDER} is not null) = ${is}`),
    ...where(filter.isRetired, (is) => `${lotIsRetired(LOT_ID)} = ${is}`),
    ...where(filter.wasAttested, (is) => `(${lotHad(attested)}) = ${is}`),
    ...where(filter.isCounted, (is) => `${lotCounts(operator && bound(operator))} = ${is}`),
  ];
  const { rows } = await db.query<ListedLot>(
    `select ${LOT_ID} "lotId", ${lotIsRetired(LOT_ID)} "isRetired"
     from events l where ${[registered.is, `${LOT_ID}::int8 > $1`, ...conditions].join(" and ")}
     order by ${LOT_ID}::int8 limit $2`,
    values,
  );
  return rows;
}

/** One page of the lots that match a filter, sorted by id. */
export async function lotsAfter(view: View, page: PageAfter<bigint>, filter: LotFilter = {}): Promise<LotDetail[]> {
  const { evidenceClass = 0 } = filter;
  const narrowed = evidenceClass > 0 ? { ...filter, wasAttested: true } : filter;
  const found: LotDetail[] = [];
  for (let after = page.after ?? -1n; found.length < page.limit;) {
    const lotIds = (await listLots(view, narrowed, { limit: page.limit, after })).map(({ lotId }) => lotId);
    found.push(...(await lotsWith(view, lotIds)).filter((lot) => lot.evidenceClass >= evidenceClass));
    if (lotIds.length < page.limit) break;
    after = BigInt(lotIds.at(-1)!);
  }
  return found.slice(0, page.limit);
}

export async function lotAt(view: View, lotId: bigint): Promise<LotDetail | undefined> {
  return (await lotsWith(view, [String(lotId)]))[0];
}

/** The site where a lot was at a time; undefined before it was registered. */
export async function siteOfLotAt(
  { db }: View,
  lotId: bigint,
  timeAt: bigint,
): Promise<{ siteId: string } | undefined> {
  const { rows } = await db.query<{ siteId: string }>(
    `select ${anyPlace.text("siteId")} "siteId" from events e join blocks b on b.number = e.block
     where ${anyPlace.is} and ${anyPlace.text("lotId")} = $1 and b.time <= $2
     order by e.block + 0 desc, e.log_index desc limit 1`,
    [String(lotId), timeAt],
  );
  return rows[0];
}

/** The lots with these ids, sorted by id. */
export async function lotsWith(view: View, lotIds: readonly string[]): Promise<LotDetail[]> {
  if (lotIds.length === 0) return [];
  const { rows } = await view.db.query<LotRow>(`${LOT} and ${LOT_ID} = any($1) order by ${LOT_ID}::int8`, [lotIds]);
  // No index finds a site by its id, or a lease by its lot, so each is searched once for all lots.
  const { rows: sites } = await view.db.query<{ siteId: string; country: Hex }>(
    `select ${siteRegistered.text("siteId")} "siteId", ${siteRegistered.text("country")} country from events s
     where ${siteRegistered.is} and ${siteRegistered.text("siteId")} = any($1)`,
    [[...new Set(rows.map(({ siteId }) => siteId))]],
  );
  const countries = new Map(sites.map(({ siteId, country }) => [siteId, country]));
  const leases = new Map((await view.db.query<LeaseRow>(LEASES, [lotIds])).rows.map((lease) => [lease.lotId, lease]));
  return rows.map((row) => lotOf(view, row, countries.get(row.siteId)!, leases.get(String(row.lotId))));
}

async function rowOf({ db }: View, lotId: bigint): Promise<LotRow | undefined> {
  const { rows } = await db.query<LotRow>(`${LOT} and ${LOT_ID} = $1`, [String(lotId)]);
  return rows[0];
}

function lotOf({ head }: View, row: LotRow, country: Hex, lease: LeaseRow | undefined): LotDetail {
  const { entry, levels, graces, isFrozen, isRetired } = row;
  const isLeased = lease !== undefined && (lease.isBought || lease.settledCount < Number(lease.endCount));
  return {
    lotId: String(row.lotId),
    siteId: row.siteId,
    operator: row.operator,
    country: countryText(country),
    modelId: entry.modelId,
    modelName: row.modelName,
    gpuCount: Number(entry.gpuCount),
    tdpW: Number(entry.tdpW),
    costAssets: entry.costAssets,
    commissionedAt: entry.commissionedAt,
    identityRoot: row.identityRoot,
    evidenceClass: isFrozen || isRetired ? 0 : classOf(levels, head.time),
    valuedEvidenceClass: isFrozen || isRetired ? 0 : classOf([...levels, ...graces], head.time),
    levels,
    isFrozen,
    isRetired,
    lienHolder: row.lienHolder,
    leaseId: isLeased ? lease.leaseId : null,
  };
}

/** The evidence class: the highest k for which none of the levels 1 to k is missing or expired. */
function classOf(levels: LotRow["levels"], nowAt: bigint): number {
  const isInForce = (level: number) => levels.some((entry) => entry.level === level && BigInt(entry.expiresAt) > nowAt);
  let evidenceClass = 0;
  while (isInForce(evidenceClass + 1)) evidenceClass++;
  return evidenceClass;
}

/** The GPUs of all lots that count, retired ones included. */
export async function gpuCountOf({ db }: View): Promise<bigint> {
  const { rows } = await db.query<{ gpuCount: bigint }>(
    `select coalesce(sum(${registered.text("lot.gpuCount")}::numeric), 0) "gpuCount" from events l
     where ${registered.is} and ${lotCounts()}`,
  );
  return rows[0]?.gpuCount ?? 0n;
}

interface MeterRow {
  epoch: bigint;
  name: string;
  submittedAt: bigint;
  meter: { timeWord: Hex; energyWord: Hex; resourceWord: Hex } | null;
}

const filed = filedSql("e");
const submitted = eventSql("telemetry", "Submitted", "e");
const EPOCH = `${filed.text("epoch")}::int8`;

/** Meters of a lot ($1) after reports and skips. Each query adds which of the two it reads. */
const METER = `select ${EPOCH} epoch, e.name, ${filed.text("submittedAt")}::int8 "submittedAt",
    (select jsonb_build_object('timeWord', w -> 4 * i + 1, 'energyWord', w -> 4 * i + 2, 'resourceWord', w -> 4 * i + 3)
     from (select ${submitted.json("report.meterWords")} w) r, generate_series(0, jsonb_array_length(w) / 4 - 1) i
     where substr(w ->> 4 * i, 43, 16) = $1) meter
  from events e where ${isStanding("e")}`;

// A lot's id as it is written in the first of the lot's meter words: 16 hex digits, before the 8 digits of the design
// power.
function lotDigits(lotId: bigint): string {
  return lotId.toString(16).padStart(16, "0");
}

export interface MeterRange {
  readonly fromEpoch: bigint;
  readonly toEpoch: bigint;
  readonly limit: number;
}

/**
 * A lot's meter after each epoch from `fromEpoch` to `toEpoch`, both included, in order, at most `limit`. Epochs filed
 * before the lot was registered are left out. In a skipped epoch no counter changes. Undefined for an unknown lot.
 */
export async function metersOf(
  view: View,
  lotId: bigint,
  { fromEpoch, toEpoch, limit }: MeterRange,
): Promise<LotMeterRecord[] | undefined> {
  const lot = await rowOf(view, lotId);
  if (lot === undefined) return undefined;
  const { rows: before } = await view.db.query<MeterRow>(
    `${METER} and ${submitted.is} and ${EPOCH} < $2 order by ${EPOCH} desc limit 1`,
    [lotDigits(lotId), fromEpoch],
  );
  const { rows } = await view.db.query<MeterRow>(
    `${METER} and ${filed.is} and ${EPOCH} between $2 and $3 and e.block > $4 order by ${EPOCH} limit $5`,
    [lotDigits(lotId), fromEpoch, toEpoch, lot.block, limit],
  );
  const isFinal = await finality(view);
  const first = before[0]?.meter ?? null;
  let last: Meter = first === null ? emptyMeter(BigInt(lot.entry.gpuCount)) : unpackMeter(first);
  return rows.map(({ epoch, name, submittedAt, meter }) => {
    const now = meter === null ? { ...last, reportingCount: 0n } : unpackMeter(meter);
    const growth = subtractMeter(now, last);
    last = now;
    return {
      epoch: String(epoch),
      state: name === "Skipped" ? "Skipped" : isFinal({ epoch, submittedAt }) ? "Final" : "Submitted",
      meter: shownMeter(now),
      ratios: shownRatios(growth),
      figures: figuresOf(String(lotId), growth, meter === null ? 0 : 1),
    };
  });
}

/** Like `metersOf`, by UTC day. Days whose last report does not name the lot are left out. */
export async function dailyMetersOf(
  view: View,
  lotId: bigint,
  { fromEpoch, toEpoch, limit }: MeterRange,
  gaps?: MetricGaps,
): Promise<LotMeterRecord[] | undefined> {
  if ((await rowOf(view, lotId)) === undefined) return undefined;
  const id = String(lotId);
  const records: LotMeterRecord[] = [];
  // A page that is not full is the last one, so days without the lot must not shorten it.
  for (let from = fromEpoch; records.length < limit;) {
    const days = await daysOf(view, new Set([id]), { fromEpoch: from, toEpoch, limit: limit - records.length });
    if (days.length === 0) break;
    from = days.at(-1)!.toEpoch + 1n;
    for (const day of days) {
      if (!day.lots.has(id)) continue;
      const { meter, growth, observedHourCount } = day.lots.get(id)!;
      records.push({
        epoch: String(day.toEpoch),
        state: observedHourCount === 0 ? "Skipped" : day.isFinal ? "Final" : "Submitted",
        meter: shownMeter(meter),
        ratios: shownRatios(growth),
        figures: figuresOf(id, growth, observedHourCount, gapsWithin(day, gaps)),
      });
    }
  }
  return records;
}

/** A lot's meter in the newest report; null if that does not name the lot. */
export async function newestMeterOf({ db }: View, lotId: bigint): Promise<Meter | null> {
  const { rows } = await db.query<MeterRow>(`${METER} and ${submitted.is} order by ${EPOCH} desc limit 1`, [
    lotDigits(lotId),
  ]);
  const words = rows[0]?.meter ?? null;
  return words && unpackMeter(words);
}

function shownMeter({ gpuCount, reportingCount, ...counters }: Meter): LotMeterRecord["meter"] {
  const shown = Object.fromEntries(Object.entries(counters).map(([name, value]) => [name, String(value)]));
  const counts = { gpuCount: Number(gpuCount), reportingCount: Number(reportingCount) };
  return { ...counts, ...(shown as Omit<LotMeterRecord["meter"], keyof typeof counts>) };
}

function shownRatios(growth: Meter): LotMeterRecord["ratios"] {
  const { allocationBps, smActiveBps, pueE4, gpuHoursPerMWh, cfeBps, gCO2ePerKWh, coverageBps } = ratiosOf(growth);
  return {
    allocationBps: Number(allocationBps),
    smActiveBps: Number(smActiveBps),
    pueE4: Number(pueE4),
    gpuHoursPerMWh: String(gpuHoursPerMWh),
    cfeBps: Number(cfeBps),
    gCO2ePerKWh: String(gCO2ePerKWh),
    coverageBps: Number(coverageBps),
  };
}
