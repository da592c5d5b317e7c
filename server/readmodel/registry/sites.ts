import type { Model, NodeRecord, Site } from "../../schemas/registry.ts";
import { isUnknown } from "../../schemas/unknownNode.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { isPublished } from "../../protocol/financing/referenceDay.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import type { PageAfter } from "../pages.ts";
import { int8Array } from "../../store/arrays.ts";
import type { Db } from "../../store/db.ts";
import { reportedLots, type Directory } from "../../chain/registry.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { newestRate } from "../markets/prices.ts";
import { newestEpochs } from "../telemetry/epochs.ts";
import { isPresent, LOOKED_AT_HOURS, type Presence } from "../telemetry/presence.ts";
import { lotCounts, lotHad, lotIsRetired, SITE } from "./lots.ts";

// Sites, nodes and models, from the registry's events. A node's newest reading comes from what the oracles store in this
// database, or else from what they published.

/** The least number of nodes in one query when only some of them are wanted. */
const MIN_ROUND_COUNT = 500;

const TEXT = (hex: string) => Buffer.from(hex.slice(2), "hex").toString("utf8").replaceAll("\0", "");

const lotRegistered = eventSql("registry", "LotRegistered", "l");
const nodeRevoked = eventSql("registry", "NodeRevoked", "r");

const siteRegistered = eventSql("registry", "SiteRegistered", "s");

const IS_STANDING = `${lotRegistered.is} and not ${lotIsRetired(lotRegistered.text("lotId"))}`;
const placed = eventSql("registry", ["LotRegistered", "LotMoved"], "p");
const attested = eventSql("registry", "Attested", "a");
/** The sites at which an attested lot is or was. */
const COUNTED_SITES = `select ${placed.text("siteId")} from events p where ${placed.is}
  and ${placed.text("lotId")} in (select ${attested.text("lotId")} from events a where ${attested.is})`;
const GPU_COUNT = `${lotRegistered.text("lot.gpuCount")}::int8`;

/** The condition that a node is revoked. */
const nodeIsRevoked = (nodeId: string) =>
  `exists (select 1 from events r where ${nodeRevoked.is} and ${nodeRevoked.text("nodeId")} = ${nodeId})`;

/** Sites by id. Only a site's operator can put lots and nodes there, so its figures are that operator's own. */
export async function sitesAfter(
  { db }: View,
  { limit, after }: PageAfter<bigint>,
  operator?: string,
  isCounted = false,
): Promise<Site[]> {
  const siteId = siteRegistered.text("siteId");
  const { rows } = await db.query<{ args: EventArgs<"registry", "SiteRegistered">; at: bigint }>(
    `select s.args, b.time at from events s join blocks b on b.number = s.block where ${siteRegistered.is}
       and ${siteId}::int8 > $1 and ($2::text is null or ${siteRegistered.text("operator")} = $2)
       and (not $4 or ${siteId} in (${COUNTED_SITES}))
     order by ${siteId}::int8 limit $3`,
    [after ?? -1n, operator ?? null, limit, isCounted],
  );
  const bySite = async <Row>(sql: string) => {
    const found = await db.query<Row & { siteId: string }>(sql, [rows.map(({ args }) => args.siteId)]);
    return new Map(found.rows.map((row) => [row.siteId, row]));
  };
  const node = eventSql("registry", "NodeRegistered", "n");
  const nodes = await bySite<{ count: bigint }>(
    `select ${node.text("siteId")} "siteId", count(*) from events n
     where ${node.is} and ${node.text("siteId")} = any($1) and not ${nodeIsRevoked(node.text("nodeId"))} group by 1`,
  );
  const anyPlace = eventSql("registry", ["LotRegistered", "LotMoved"], "e");
  const lots = await bySite<{ count: bigint; gpuCount: bigint }>(
    `select ${SITE} "siteId", count(*), sum(${GPU_COUNT}) "gpuCount" from events l
     where ${IS_STANDING} and ${lotHad(anyPlace, `${anyPlace.text("siteId")} = any($1)`)} group by 1`,
  );
  return rows.map(({ args, at }) => ({
    siteId: args.siteId,
    operator: args.operator,
    country: TEXT(args.country),
    gridZone: TEXT(args.gridZone),
    registeredAt: String(at),
    nodeCount: Number(nodes.get(args.siteId)?.count ?? 0),
    lotCount: Number(lots.get(args.siteId)?.count ?? 0),
    gpuCount: String(lots.get(args.siteId)?.gpuCount ?? 0),
  }));
}

/** The registrations of some sites, by id. No index has them, so one scan finds them all. */
export async function readSites({ db }: View, siteIds: readonly string[]) {
  const { rows } = await db.query<{ args: EventArgs<"registry", "SiteRegistered"> }>(
    `select s.args from events s where ${siteRegistered.is} and ${siteRegistered.text("siteId")} = any($1)`,
    [[...new Set(siteIds)]],
  );
  return new Map(rows.map(({ args }) => [args.siteId, { operator: args.operator, gridZone: TEXT(args.gridZone) }]));
}

/** Models by id, with the lots that count and are not retired. */
export async function modelsAfter({ db, head }: View, { limit, after }: PageAfter<Hex>): Promise<Model[]> {
  const modelAdded = eventSql("registry", "ModelAdded", "e");
  const modelId = modelAdded.text("modelId");
  const [curveSet, listed] = [eventSql("valuation", "CurveSet", "c"), eventSql("computeIndex", "PublisherListed", "p")];
  const { rows } = await db.query<{
    args: EventArgs<"registry", "ModelAdded">;
    lotCount: bigint;
    gpuCount: bigint;
    newest: EventArgs<"computeIndex", "Fixed"> | null;
    set: EventArgs<"valuation", "CurveSet"> | null;
    publisherCount: string | null;
  }>(
    `with lots as (select ${GPU_COUNT} "gpuCount", ${lotRegistered.text("lot.modelId")} "modelId" from events l
       where ${IS_STANDING} and ${lotCounts()})
     select e.args, (select count(*) from lots where "modelId" = ${modelId}) "lotCount",
       (select coalesce(sum("gpuCount"), 0) from lots where "modelId" = ${modelId}) "gpuCount",
       ${newestRate(modelId)} newest,
       (select c.args from events c where ${curveSet.is} and ${curveSet.text("modelId")} = ${modelId}
         order by c.block desc, c.log_index desc limit 1) "set",
       (select ${listed.text("publisherCount")} from events p where ${listed.is}
         order by p.block desc, p.log_index desc limit 1) "publisherCount"
     from events e where ${modelAdded.is} and ${modelId} > $1 order by ${modelId} limit $2`,
    [after ?? "", limit],
  );
  return rows.map(({ args, lotCount, gpuCount, newest, set, publisherCount }) => ({
    modelId: args.modelId,
    name: args.name,
    tdpW: Number(args.tdpW),
    lotCount: Number(lotCount),
    gpuCount: String(gpuCount),
    rateWad: newest?.rateWad ?? null,
    rateDayAt: newest?.dayAt ?? null,
    isIndexLive: newest !== null && isPublished(Number(newest.dayAt), Number(publisherCount), Number(head.time)),
    followsIndex: set !== null && BigInt(set.curve.referenceWad) > 0n,
  }));
}

/** By node: the lot that it reports for, and how many of the lot's devices it has. */
export type NodePlaces = ReadonlyMap<bigint, { readonly lotId: bigint; readonly deviceCount: number }>;

const known = new WeakMap<Directory, NodePlaces>();

export function placesOf(directory: Directory): NodePlaces {
  const kept = known.get(directory);
  if (kept !== undefined) return kept;
  const places = new Map<bigint, { lotId: bigint; deviceCount: number }>();
  for (const [lotId, { devices }] of directory.lots) {
    for (const { nodeId } of devices) {
      const place = places.get(nodeId);
      if (place === undefined) places.set(nodeId, { lotId, deviceCount: 1 });
      else if (place.lotId === lotId) place.deviceCount += 1;
    }
  }
  known.set(directory, places);
  return places;
}

interface NodeRow {
  nodeId: bigint;
  siteId: string;
  publicX: Hex;
  publicY: Hex;
  operator: string;
  at: bigint;
  isRevoked: boolean;
}

/** Which nodes to return. A field that is not given does not restrict them. */
export interface NodeFilter {
  readonly operator?: string | undefined;
  readonly siteId?: bigint | undefined;
  readonly lotId?: bigint | undefined;
  readonly isMissing?: boolean | undefined;
  readonly isSilent?: boolean | undefined;
  readonly isUnknown?: boolean | undefined;
  /** Only the nodes of sites at which an attested lot is or was. */
  readonly isCounted?: boolean | undefined;
}

/** What is read about nodes before a view is opened. */
export interface NodeFacts {
  /** The registry at the view's head. */
  readonly directory: Directory;
  /** The nodes of lots that do not report. */
  readonly waiting?: NodePlaces;
  /** Undefined if an oracle stores its readings in this database. */
  readonly presence?: Presence | undefined;
}

/** Nodes by id. */
export async function nodesAfter(
  view: View,
  { directory, waiting = new Map(), presence }: NodeFacts,
  page: PageAfter<bigint>,
  filter: NodeFilter,
): Promise<NodeRecord[]> {
  // Only the node of a lot can be missing, silent or unknown, so the others need not be read for these.
  const isOfLots = filter.lotId !== undefined || [filter.isMissing, filter.isSilent, filter.isUnknown].includes(true);
  const nodeIds = isOfLots ? nodesOfLots([...placesOf(directory), ...waiting], filter.lotId) : undefined;
  if (nodeIds?.length === 0) return [];
  const { lastEpoch } = await newestEpochs(view);
  const found: NodeRecord[] = [];
  const isSifted = (filter.isMissing ?? filter.isSilent ?? filter.isUnknown) !== undefined;
  const limit = isSifted ? Math.max(page.limit, MIN_ROUND_COUNT) : page.limit;
  for (let after = page.after ?? -1n; found.length < page.limit;) {
    const rows = await nodeRows(view, { limit, after }, filter, nodeIds);
    const stateOf =
      presence === undefined
        ? await receivedStates(view.db, directory, lastEpoch, rows)
        : publishedStates(presence, directory);
    for (const row of rows) {
      const place = placesOf(directory).get(row.nodeId) ?? waiting.get(row.nodeId);
      const record = { ...shownNode(row, place), ...stateOf(row, place?.lotId) };
      if (filter.isUnknown !== undefined && isUnknown(record) !== filter.isUnknown) continue;
      // A node of which nothing is known is neither among the missing ones nor among the others.
      if (isUnknown(record) && (filter.isMissing ?? filter.isSilent) !== undefined) continue;
      if (filter.isMissing !== undefined && record.isMissing !== filter.isMissing) continue;
      if (filter.isSilent !== undefined && record.isSilent !== filter.isSilent) continue;
      found.push(record);
    }
    const last = rows.at(-1);
    if (last === undefined || rows.length < limit) break;
    after = last.nodeId;
  }
  return found.slice(0, page.limit);
}

function nodesOfLots(places: readonly [bigint, { readonly lotId: bigint }][], lotId?: bigint): bigint[] {
  return places.flatMap(([nodeId, place]) => (lotId === undefined || place.lotId === lotId ? [nodeId] : []));
}

async function nodeRows(
  view: View,
  { limit, after }: PageAfter<bigint>,
  { operator, siteId, isCounted = false }: NodeFilter,
  nodeIds: readonly bigint[] | undefined,
): Promise<NodeRow[]> {
  const nodeRegistered = eventSql("registry", "NodeRegistered", "e");
  const nodeId = nodeRegistered.text("nodeId");
  const { rows } = await view.db.query<Omit<NodeRow, "operator">>(
    `select ${nodeId}::int8 "nodeId", ${nodeRegistered.text("siteId")} "siteId",
       ${nodeRegistered.text("publicX")} "publicX", ${nodeRegistered.text("publicY")} "publicY", b.time at,
       ${nodeIsRevoked(nodeId)} "isRevoked"
     from events e join blocks b on b.number = e.block
     where ${nodeRegistered.is} and ${nodeId}::int8 > $1
       and ($2::text is null or ${nodeRegistered.text("siteId")} in (select ${siteRegistered.text("siteId")}
         from events s where ${siteRegistered.is} and ${siteRegistered.text("operator")} = $2))
       and ($3::text is null or ${nodeRegistered.text("siteId")} = $3)
       and ($4::int8[] is null or ${nodeId}::int8 = any ($4))
       and (not $6 or ${nodeRegistered.text("siteId")} in (${COUNTED_SITES}))
     order by ${nodeId}::int8 limit $5`,
    [
      after,
      operator ?? null,
      siteId === undefined ? null : String(siteId),
      nodeIds === undefined ? null : int8Array(nodeIds),
      limit,
      isCounted,
    ],
  );
  const sites = await readSites(
    view,
    rows.map((row) => row.siteId),
  );
  return rows.map((row) => ({ ...row, operator: sites.get(row.siteId)!.operator }));
}

function shownNode({ nodeId, at, ...row }: NodeRow, place: ReturnType<NodePlaces["get"]>) {
  return {
    ...row,
    nodeId: String(nodeId),
    nodeKeyHash: nodeKeyHash(row.publicX, row.publicY),
    registeredAt: String(at),
    lotId: place === undefined ? null : String(place.lotId),
    deviceCount: place?.deviceCount ?? 0,
  };
}

type StateOf = (
  row: NodeRow,
  lotId: bigint | undefined,
) => Pick<NodeRecord, "lastEpoch" | "lastReceivedAt" | "isMissing" | "isSilent" | "unknownFields">;

/** The states of nodes by the published reports, which say nothing of a lot whose readings do not count. */
function publishedStates(presence: Presence, directory: Directory): StateOf {
  const places = placesOf(directory);
  return ({ nodeId, isRevoked }, lotId) => {
    const isExpected = lotId !== undefined && !isRevoked;
    const isThere = isExpected && places.has(nodeId) ? isPresent(presence, nodeId, lotId) : undefined;
    const lastEpoch = isThere === true ? presence.epoch : (presence.heard?.lastEpochs.get(nodeId) ?? null);
    const isOpen = isExpected && isThere === undefined;
    const isLastKnown = lastEpoch !== null || (!isOpen && presence.heard?.isComplete === true);
    return {
      lastEpoch: lastEpoch === null ? null : String(lastEpoch),
      lastReceivedAt: null,
      isMissing: isThere === false,
      isSilent: isThere === false,
      unknownFields: [
        ...(isLastKnown ? [] : (["lastEpoch"] as const)),
        "lastReceivedAt",
        ...(isOpen ? (["isMissing", "isSilent"] as const) : []),
      ],
    };
  };
}

/** The states of some nodes by the readings that an oracle received. */
async function receivedStates(
  db: Db,
  directory: Directory,
  lastEpoch: bigint | null,
  rows: readonly NodeRow[],
): Promise<StateOf> {
  const places = placesOf(directory);
  const periodEndAt = ((lastEpoch ?? 0n) + 1n) * 3600n;
  const reported = new Set(lastEpoch === null ? [] : reportedLots(directory, periodEndAt).map(({ lotId }) => lotId));
  const newest = await newestReadings(
    db,
    lastEpoch,
    rows.map(({ nodeId }) => nodeId),
  );
  return ({ nodeId, isRevoked }, lotId) => {
    const last = newest.get(nodeId);
    const isSilent = lotId !== undefined && !isRevoked && (last === undefined || last.epoch < (lastEpoch ?? 0n));
    return {
      lastEpoch: last === undefined ? null : String(last.epoch),
      lastReceivedAt: last === undefined ? null : String(last.receivedAt),
      isMissing: isSilent && places.has(nodeId) && reported.has(lotId),
      isSilent,
    };
  };
}

/** The newest reading of each node within the last hours, as stored by the first oracle in this database. */
async function newestReadings(
  db: Db,
  lastEpoch: bigint | null,
  nodeIds: readonly bigint[],
): Promise<Map<bigint, { epoch: bigint; receivedAt: bigint }>> {
  if (nodeIds.length === 0) return new Map();
  const until = (lastEpoch ?? 0n) + 2n;
  const { rows } = await db.query<{ nodeId: bigint; epoch: bigint; receivedAt: bigint }>(
    `select distinct on (n.id) n.id "nodeId", r.epoch, r.received_at "receivedAt"
     from unnest($1::int8[]) n (id) cross join generate_series($2::int8, $3::int8) h (epoch)
       join readings r on r.oracle_id = (select min(oracle_id) from readings) and r.epoch = h.epoch and r.node_id = n.id
     order by n.id, r.epoch desc`,
    [int8Array(nodeIds), until - LOOKED_AT_HOURS, until],
  );
  return new Map(rows.map(({ nodeId, ...last }) => [nodeId, last]));
}
